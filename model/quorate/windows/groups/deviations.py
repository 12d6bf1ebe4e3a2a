"""The ways to get the rules of groups wrong, in words. What each does to the model is in
`broken.py`."""

import enum
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from quorate.windows.groups.model import Groups


class Deviation(enum.Enum):
    """One rule that is broken on purpose. A claim's broken twin has one; the real rules have
    none."""

    STARTS_UNSUPPORTED = "a resource starts whether or not what it depends on is online"
    STOPS_AT_ONCE = "a resource goes offline while one that depends on it is still stopping"
    KEEPS_DEPENDENTS = "what depends on a failed resource stays online"
    DEPENDS_ON_ITSELF = "the lowest resource depends on the highest"
    TRANSFERS_EARLY = "a group is transferred before it is offline, and nothing is reserved"
    IGNORES_POSSIBLE_OWNERS = "a group is taken over by a node that may not own it"
    IGNORES_THRESHOLD = "a group fails over any number of times"
    FORGETS_FAILOVERS = "failovers are not counted"
    FAILS_OVER_AT_ONCE = "a group fails over at the first failure of any resource"
    RESTARTS_FOR_EVER = "a resource is restarted on the same node however often it has failed"
    IGNORES_PAUSE = "a paused node receives groups and starts resources"
    KEEPS_DRAINED = "a node that is drained keeps its groups"
    IGNORES_WINDOW = "a group fails back at any hour"
    GOES_BACK_TO_ANY = "a group fails back to any preferred owner, more preferred or not"
    FORGETS_RETURNS = "a preferred owner that joins again is not noticed"
    TAKES_LAST = "a group goes to the last node in its list, not to the next one"
    GOES_ASTRAY = "a planned move goes to the next node in the list, not to the chosen one"
    NEVER_RESTARTS = "a resource that failed is not restarted"
    NEVER_FAILS = "a resource that is online never fails"
    NEVER_STARTS = "what was stopped is not started again"
    NO_FAILBACK = "a group does not fail back"
    LEAVES_LOST = "no node takes over a group whose owner is lost"
    STARTS_OUT_OF_TURN = "a group starts without waiting for the groups that start first"
    STARTS_BESIDE = "a group starts beside one that it must be kept apart from"
    IGNORES_ANTI_AFFINITY = "a group moves to the next node even if a group that it avoids is there"
    LEAVES_RESOURCES_RUNNING = "resources keep running when the cluster service stops"
    SHUTS_DOWN_MACHINES = "a virtual machine that is moved is shut down instead of saved"
    DISK_STAYS_BEHIND = "a virtual machine starts wherever its disk is"
    PENDS_FOR_EVER = "everything that is pending stays pending for ever"
    KEEPS_ADDRESS = "a client never asks for the addresses again"
    NO_RESERVATION = "a disk is brought online even if another node has reserved it"
    DOES_NOT_FENCE = "a group is taken over before the lost node is confirmed to be off"
    KEEPS_FILES = "an isolated node keeps using files that other nodes open too"

    COUNTS_FOR_ALL = "a failure counts for all resources of the group"
    START_CLEARS_COUNT = "the failures of a resource are forgotten when it starts"
    KEEPS_COUNTS = "a group keeps its counts of failures when it moves"
    ONE_FAILOVER_FEWER = "a group fails over one time less than its threshold allows"
    ANY_RETURN_CALLS = "a group fails back when any node joins"
    REBOOT_RESUMES = "a node that joins is not paused any more"
    FORGETS_COMMANDS = "only the resource that was brought online last should be online"
    BRINGS_ALONE = "a resource is brought online alone, without what it depends on"
    FORGETS_PENDING = "what is coming online on a node that is cut off is forgotten"
    LOSES_SAVED = "saved memory is thrown away when the group moves"
    MOVES_AFTERWARDS = "the operator moves a group after the one incident that a claim is about"
    STARTS_UNTOLD = "a group that waits for the operator starts when another node takes it over"

    @property
    def sentence(self) -> str:
        """What is done instead of the rule."""
        return str(self.value)

    def twin(self, model: "Groups") -> "Groups":
        """`model` with the rule broken for each of its groups. Raises `ValueError` if none of them
        uses the rule, because then nothing would change."""
        from quorate.windows.groups.broken import twin  # noqa: PLC0415 - only twins need it

        return twin(model, self)
