"""Links notes and properties to the proofs of the timer rules that they rely on."""

_TIMER_PROOFS = (
    ("sql_lease", "L1", {("Windows", "lease-too-long"), ("Windows roles", "no-dual-activity")}),
    ("sbd_msgwait", "B7", {("Pacemaker", "short-msgwait"), ("Pacemaker", "no-dual-activity")}),
    ("patroni_ttl", "P3", {("Patroni", "short-ttl"), ("Patroni", "no-dual-activity")}),
)


def timer_proof(scope: str, name: str) -> str:
    """Return where the timer rule behind a note or property is proved; empty if there is none."""
    for file, rule, ids in _TIMER_PROOFS:
        if (scope, name) in ids:
            return f"proofs/timers/{file}.py (`quorate explain {rule}` lists its assumptions)"
    return ""
