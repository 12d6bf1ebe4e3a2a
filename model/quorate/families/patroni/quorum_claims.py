"""The properties about lost writes in quorum mode, and the explanation of their counterexamples."""

from collections.abc import Iterator, Sequence
from functools import partial

from quorate.checker.claim import Claim, Topic
from quorate.families.kit.databases.family import DatabaseFamily
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.promises import Faults
from quorate.families.kit.scenario import listed
from quorate.families.kit.spec_family import Shown
from quorate.families.patroni.config import PatroniCluster
from quorate.families.patroni.quorum_spec import NeedsNoVotes, QuorumCommit, UpdatesInAnyOrder

WITH_LAG = Faults(has_lag=True)
"""The faults of the scenarios that use `QuorumCommit`."""
_ONE_FAILOVER = "no-lost-write(one-failover-no-lag)"
_LIMIT = "Quorum mode can lose a write while a standby lags; synchronous_mode: on prevents this."
_TIMELINE = "a former primary on an old timeline never wins the leader race (see check_timeline)"


def applies(config: PatroniCluster) -> bool:
    """Return whether the quorum decides about lost writes, and not `synchronous_commit`."""
    candidates = [member for member in config.members if not member.nofailover]
    waits = len(candidates) < 2 or all(member.waits for member in candidates)
    return config.dynamic.synchronous_mode == "quorum" and waits


def lost_write_claims(
    family: DatabaseFamily[PatroniCluster],
    config: PatroniCluster,
    assumptions: Sequence[str],
    conditions: Sequence[str],
) -> Iterator[Claim]:
    """Yield `no-lost-write`, and the weaker guarantee that remains with several standbys."""
    if config.unguarded:
        conditions = [*conditions, "the primary's Patroni process does not die"]
    candidates = sum(not member.nofailover for member in config.members)
    build = partial(
        family.usual,
        config,
        name="no-lost-write",
        faults=WITH_LAG,
        assuming=", and ".join(assumptions),
        assumptions=tuple(assumptions),
        mutants=[UpdatesInAnyOrder, NeedsNoVotes] if candidates > 1 else [],
        shown=Shown(family.name, "no_lost_write"),
    )
    yield build(
        "no_lost_write",
        conditions=[*conditions, _TIMELINE] if candidates > 1 else [],
        # Quorum mode is safer than asynchronous replication, so it must not get a worse result.
        is_promised=not _known_loss(config),
        is_required_if_named=True,
        limit=_LIMIT if _known_loss(config) else "",
        depth_bound=20,
        shown_along=_known_loss(config),
    )
    if candidates > 1 and len(config.members) > 2:
        yield build(
            "no_lost_write_in_one_failover",
            name=_ONE_FAILOVER,
            label="no-lost-write-one-failover-no-lag",
            cover="has_write_and_failover",
            conditions=conditions,
            topic=Topic(
                "Does one failover preserve writes, unless a standby lagged as /sync changed?",
                "One failover",
                "preserves writes, unless a standby lagged as /sync changed",
            ),
        )


def _known_loss(config: PatroniCluster) -> tuple[str, ...]:
    """Return the steps in which every standby that has the write leaves the quorum (Q4)."""
    standbys = sum(not (member.nofailover or member.nosync) for member in config.members) - 1
    copies, update = config.dynamic.synchronous_node_count, ["set_names", "set_voters"]
    if standbys < 2:
        return ()
    steps = ["commit"]
    if copies >= standbys:
        # Commits wait for every standby, so one can lag only after it has been away.
        steps = ["lose_standby", *reversed(update), "commit", "gain_standby", *update]
    steps += ["lose_standby"] * min(copies, standbys - 1)
    return (*steps, *update, "crash", "expire", "promote")


def lost_write(rules: QuorumCommit) -> Diagnosis:
    lacking = listed(rules.lacking())
    if rules.has_lagged:
        cause = "counted while lagging"
        sentences = [
            f"If a standby disconnects while {lacking} lags, and the primary then fails, an "
            "acknowledged write can be lost.",
            "In quorum mode, Patroni removes a standby from the /sync key without waiting for the "
            "others to catch up.",
        ]
    else:
        cause = "outdated /sync"
        sentences = [
            f"If a new primary fails before it updates the /sync key, {lacking} can be promoted "
            "without an acknowledged write.",
            "In quorum mode, the member that /sync names as the leader needs no votes.",
        ]
    sentences += [
        f"The other members discard the write when they follow {lacking}.",
        "Setting synchronous_mode to on prevents this loss.",
    ]
    return Diagnosis(sentences, rules.lacking(), dict.fromkeys(rules.lacking(), cause))
