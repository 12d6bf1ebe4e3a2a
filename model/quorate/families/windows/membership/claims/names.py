"""The names of the claims about membership that may be asked about a cluster file."""

import enum

from quorate.families.windows.config import Fault
from quorate.families.windows.config.requirements import PARTIAL_FAULTS


class ClaimName(enum.Enum):
    """The names of the membership claims, without numbers or arguments. The claims take their names
    from here, so a file can name each of them before any is built."""

    NO_SPLIT_BRAIN = "no-split-brain"
    NO_SPLIT_BRAIN_IF_FORCED = "no-split-brain-if-forced"
    NO_MINORITY_RULE = "no-minority-rule"
    MEMBERS_CONNECTED = "members-connected"
    NO_PARTITION_IN_TIME = "no-partition-in-time"
    NO_PARTITION_IN_TIME_IF_TAKEN_UNREAD = "no-partition-in-time-if-taken-unread"
    COMMITS_BUILD_ON_LATEST = "commits-build-on-latest"
    CHANGES_ARE_GIVEN = "changes-are-given"
    JOINER_IS_CURRENT = "joiner-is-current"
    WITNESS_REMEMBERS = "witness-remembers"
    WITNESS_IS_TAKEN = "witness-is-taken"
    PLANNED_STOP_KEEPS_QUORUM = "planned-stop-keeps-quorum"
    PLANNED_STOP_KEEPS_QUORUM_IF_VOTES_ALONE_ARE_ASKED = (
        "planned-stop-keeps-quorum-if-votes-alone-are-asked"
    )
    FORCE_ENDS = "force-ends"
    FORCE_OUTRANKS = "force-outranks"
    OVERRULED_SIDE_GIVES_WAY = "overruled-side-gives-way"
    FORCED_SIDE_WINS = "forced-side-wins"
    FORCED_SIDE_WINS_IF_NOBODY_IS_PREVENTED = "forced-side-wins-if-nobody-is-prevented"
    ONLY_WITH_DISK = "only-with-disk"
    FAULTS_TAKE_EFFECT = "faults-take-effect"
    RECOVERS = "recovers"
    ALL_JOIN = "all-join"
    LAST_MAN_STANDS = "last-man-stands"
    LAST_MAN_STANDS_BY_PLAN = "last-man-stands-by-plan"
    TIE_IS_BROKEN = "tie-is-broken"
    SURVIVES_AT_ONCE = "survives-at-once"
    SURVIVES_RISK = "survives-risk"
    SURVIVES_STEPS = "survives-steps"
    SURVIVES_WITNESS_HOST = "survives-witness-host"
    SURVIVES_ANY_TWO_FAULTS = "survives-any-two-faults"
    SURVIVES_TWO_HARMLESS_FAULTS = "survives-two-harmless-faults"
    SURVIVES_TWO_HARMLESS_FAULTS_BUT_OF_SITES = "survives-two-harmless-faults-but-of-sites"


SURVIVES = "survives-"

CAN_RUN_AFTER = "can-run-after-"

OF_ROLES = f"{CAN_RUN_AFTER}*"
"""The pattern for the claims about a role that the membership model decides."""

OF_MEMBERSHIP = (
    *(name.value for name in ClaimName),
    *(SURVIVES + fault.value for fault in Fault),
    *(SURVIVES + fault for fault in PARTIAL_FAULTS),
)


def is_of_membership(name: str) -> bool:
    """Whether a claim about membership has this name. Those about faults in order have any number
    of faults in theirs."""
    faults = {*name.removeprefix(SURVIVES).split("-then-")}
    in_order = name.startswith(SURVIVES) and faults <= {fault.value for fault in Fault}
    return in_order or name in OF_MEMBERSHIP


def is_of_roles(name: str) -> bool:
    """Whether a user has named a claim about a role that the membership model decides."""
    return name.startswith(CAN_RUN_AFTER) and is_of_membership(quorum_name(name))


def quorum_name(name: str) -> str:
    """The claim about quorum that belongs to the claim about a role which a user has named."""
    return name.replace(CAN_RUN_AFTER, SURVIVES, 1)
