"""What each property of a Windows cluster is, and which doubts reach it.

A setting that names no property reaches those in the area that it `Touches`.
"""

from dataclasses import replace

from quorate.checker.property_types import (
    NAMED_BY_DOUBTS,
    Independent,
    Promised,
    PropertyType,
    PropertyTypes,
)
from quorate.families.kit.property_types import (
    GUARANTEE,
    NO_STEP,
    SEVERAL_FAULTS,
    SURVIVAL_TYPES,
    recovery,
    survival,
)
from quorate.families.windows.names import (
    BY_HAND,
    COMMITS_AFTER_CRASH,
    COMMITS_WHILE_PATCHING,
    COMMITS_WITHOUT_SITE,
    MISTAKES,
    STRICT,
    YIELDING,
)

_NAMED = PropertyType(NAMED_BY_DOUBTS)
_CAN_RUN = PropertyType(("can-run-without-site",), promises=Promised.SERVICE_GIVEN_QUORUM)
_OF_RULES = PropertyType(Independent("it restates a rule of the model, which holds in any design"))


def _all(names: str, declared: PropertyType) -> PropertyTypes:
    return dict.fromkeys(names.split(), declared)


_MEMBERSHIP: PropertyTypes = {
    **SURVIVAL_TYPES,
    "survives-witness-host": PropertyType(NAMED_BY_DOUBTS, "crash", promises=Promised.QUORUM),
    "no-split-brain": GUARANTEE,
    **_all(
        "survives-at-once survives-two-harmless-faults survives-two-harmless-faults-but-of-sites",
        survival("", NAMED_BY_DOUBTS, SEVERAL_FAULTS),
    ),
    **_all(
        """
        last-man-stands last-man-stands-by-plan tie-is-broken planned-stop-keeps-quorum recovers
        all-join
        """,
        _NAMED,
    ),
    **_all(
        """
        no-minority-rule members-connected no-partition-in-time commits-build-on-latest
        changes-are-given joiner-is-current witness-remembers witness-is-taken only-with-disk
        faults-take-effect force-ends force-outranks overruled-side-gives-way forced-side-wins
        """,
        _OF_RULES,
    ),
    **{
        f"{base}-if-{assumption}": PropertyType((base,))
        for base, assumption in (
            ("no-split-brain", "forced"),
            ("no-partition-in-time", "taken-unread"),
            ("planned-stop-keeps-quorum", "votes-alone-are-asked"),
            ("forced-side-wins", "nobody-is-prevented"),
        )
    },
}

_ROLES: PropertyTypes = {
    **recovery(["crash"]),
    "comes-back-after-failure": replace(
        _CAN_RUN, doubted_as=NAMED_BY_DOUBTS, why_uncompared=NO_STEP
    ),
    "can-be-drained": PropertyType(NAMED_BY_DOUBTS, "drain"),
    "can-run-without-site": replace(_CAN_RUN, doubted_as=NAMED_BY_DOUBTS, fault="lose-site"),
    "data-in-reach": PropertyType(
        NAMED_BY_DOUBTS, "lose-site", is_guarantee=True, promises=Promised.COPY
    ),
    # These read the same settings of a role, and also depend on who keeps quorum.
    "can-run-after-partition": replace(_CAN_RUN, fault="partition"),
    **_all("can-run-after-cut can-run-after-risk", _CAN_RUN),
    **_all("no-lost-write no-dual-activity", GUARANTEE),
    # Unlike its namesakes in other families, this property allows any number of faults.
    "no-dual-activity-after-freeze": PropertyType(("no-dual-activity",)),
    **{mistake: PropertyType((ordinary,)) for mistake, ordinary in MISTAKES.items()},
    **_all(
        """
        online-needs-dependencies offline-in-reverse right-owner next-owner no-ping-pong completes
        failover-happens failover-needs-cause failback-happens not-left-failed served-again
        anti-affinity never-together planned-keeps-memory saved-is-restored failures-counted
        stale-remembered vm-runs-once isolated-machine-runs-once
        """,
        _NAMED,
    ),
    **_all(
        """
        acyclic no-stuck-pending threshold-respected restarts-limited paused-takes-nothing
        drain-empties failback-by-policy failback-needs-cause returns-remembered moves-arrive
        vm-has-disk pause-lasts commands-remembered started-by-hand one-answers answers-from-owner
        one-owner starts-in-turn
        """,
        _OF_RULES,
    ),
    "replicas-apart": PropertyType(Independent("it follows from the possible owners alone")),
}


def _after_sequence(*doubted_as: str) -> PropertyType:
    return replace(_CAN_RUN, doubted_as=doubted_as, why_uncompared=SEVERAL_FAULTS)


_SEQUENCES: PropertyTypes = {
    **_all(
        """
        can-run-after-*site* can-run-after-*partition* can-run-after-any-two-faults
        can-run-after-steps
        """,
        _after_sequence("comes-back-after-crash", "can-run-without-site", "data-in-reach"),
    ),
    "can-run-after-*": _after_sequence("comes-back-after-crash"),
}


def _commits(doubted_as: tuple[str, ...], fault: str | None = None) -> PropertyType:
    reason = "having enough secondaries does not mean that a primary runs"
    return PropertyType(doubted_as, fault, promises=Promised.SECONDARIES, why_uncompared=reason)


_OF_SITES = ("can-run-without-site", "data-in-reach")
_COPIES: PropertyTypes = {
    # A doubt about whether another node finds the role's files is stated for a crash.
    BY_HAND: PropertyType(
        (*_OF_SITES, "comes-back-after-crash"), "lose-site", promises=Promised.COPY_FOR_OPERATOR
    ),
    COMMITS_AFTER_CRASH: _commits(("comes-back-after-crash",), "crash"),
    COMMITS_WHILE_PATCHING: _commits(("can-be-drained",)),
    COMMITS_WITHOUT_SITE: _commits(_OF_SITES, "lose-site"),
}


def _in_other_readings(name: str, declared: PropertyType) -> PropertyTypes:
    """Return the variants of a role's property for each reading of the affinity rules."""
    others = () if isinstance(declared.doubted_as, Independent) else declared.doubted_as
    variant = replace(declared, doubted_as=(name, *others), is_guarantee=False)
    return {name + STRICT: variant, name + YIELDING: variant}


PROPERTIES: PropertyTypes = {
    **_MEMBERSHIP,
    **_ROLES,
    **_COPIES,
    **_SEQUENCES,
    **{key: row for name in _ROLES for key, row in _in_other_readings(name, _ROLES[name]).items()},
}
