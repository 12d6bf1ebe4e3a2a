"""Reads `etcdctl endpoint health` and `endpoint status`, which show the members that run (E11)."""

import re
from collections.abc import Iterator, Sequence

from quorate.errors import InputError, Place
from quorate.families.deployment.reading import ALL, SURVIVAL, Reading, Text
from quorate.families.deployment.values import from_yaml, lines_of, port_of, table_rows
from quorate.families.etcd.readers.outputs import Listed
from quorate.families.kit.machines import same_machine
from quorate.families.kit.runs import named

_AGAIN = "save the output of etcdctl endpoint health --cluster 2>&1"


def read_health(reading: Reading, members: Sequence[Listed]) -> dict[Listed, bool]:
    """Whether each voter is healthy, as far as the reports say."""
    health: dict[Listed, bool] = {}
    files = reading.take("endpoint health")
    for file in files:
        if not (rows := [*_endpoints(file)]):
            raise InputError(f"this output lists no endpoint; {_AGAIN}", file.source)
        if "Error: unhealthy cluster" in file.text and all(is_up for _, is_up, _ in rows):
            reason = (
                f"etcdctl reports an unhealthy cluster, but not which endpoint failed; {_AGAIN}"
            )
            reading.unknown(SURVIVAL, Place(file.source), reason)
        _check_one_cluster(reading, file, members)
        for url, is_healthy, place in rows:
            member = _member_at(url, members)
            if member is None:
                if not is_healthy:
                    reason = f"an unhealthy endpoint matches no single etcd member; {_AGAIN}"
                    reading.unknown(SURVIVAL, place, reason)
            # A learner refuses the request with which etcdctl tests it.
            elif not member.is_learner and health.setdefault(member, is_healthy) != is_healthy:
                reason = f"the health reports disagree about {named([member.name])}"
                reading.unknown(SURVIVAL, place, reason)
    if health and not any(health.values()):
        reason = "no etcd endpoint is healthy, so etcd is down or etcdctl lacks its TLS options"
        reading.unknown(SURVIVAL, Place(files[0].source), reason)
        return {}
    # etcdctl prints failures on stderr, so a saved report may lack just the dead members.
    silent = [m.name for m in members if m.name and not m.is_learner and m not in health]
    if health and silent:
        reading.condition(SURVIVAL, f"etcd runs on {named(silent)}, which the health report omits")
    return health


def _check_one_cluster(reading: Reading, file: Text, members: Sequence[Listed]) -> None:
    """Members that have formed separate clusters are all healthy, but have their own leaders."""
    rows, known = _table(file), {member.id for member in members} - {""}
    leaders = {row.get("ID") for row, _ in rows if row.get("IS LEADER") == "true"}
    strangers = {row["ID"] for row, _ in rows if known and row.get("ID")} - known
    if len(leaders) > 1 or strangers:
        what = "an ID that is not in the member list" if strangers else "several leaders"
        reason = (
            f"etcdctl endpoint status shows {what}, so the members may have formed separate "
            "clusters; compare etcdctl member list on each host"
        )
        reading.unknown(ALL, Place(file.source), reason)


def _table(file: Text) -> list[tuple[dict[str, str], Place]]:
    table = table_rows(file.text, file.source)
    return [(dict(zip(table[0][0], cells, strict=True)), place) for cells, place in table[1:]]


def _member_at(url: str, members: Sequence[Listed]) -> Listed | None:
    found = [m for m in members if any(same_machine(url, own) for own in (*m.urls, m.name))]
    if len(found) > 1:
        found = [member for member in found if port_of(url) in map(port_of, member.urls)]
    return found[0] if len(found) == 1 else None


def _endpoints(file: Text) -> Iterator[tuple[str, bool, Place]]:
    for line in lines_of(file.text, file.source):
        if found := re.match(r"(\S+) is (\w+)(?::|$)", line.text):
            yield found[1], found[2] == "healthy", line.place
        elif found := re.match(r"Failed to get the status of endpoint (\S+)", line.text):
            yield found[1], False, line.place
    if found := re.search(r"(?ms)^\[.*\]$", file.text):
        for entry in from_yaml(found[0], file.source).items:
            yield entry["endpoint"].text, entry["health"].text == "true", entry.place
    rows = _table(file)
    # The output of endpoint status has no HEALTH column. A single row may be that of a follower.
    has_leader = len(rows) == 1 or any(row.get("IS LEADER") == "true" for row, _ in rows)
    for row, place in rows:
        has_role = has_leader and row.get("IS LEADER") in {"true", "false"}
        is_healthy = (row.get("HEALTH") == "true" or has_role) and not (
            row.get("ERROR") or row.get("ERRORS")
        )
        yield row.get("ENDPOINT", ""), is_healthy, place
