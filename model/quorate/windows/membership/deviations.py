"""The ways to get the rules wrong, in words. What each does to the model is in `broken.py`."""

import enum
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from quorate.windows.membership.model import Membership


class Deviation(enum.Enum):
    """One rule that is broken on purpose. A claim's broken twin has one; the real rules have
    none."""

    HALF_IS_ENOUGH = "half of the votes is enough"
    VOTES_OF_THE_LIVING = "only the votes of nodes that are up are counted in the total"
    WITNESS_COUNTS_TWICE = "the witness votes for every island that can reach it"
    RUNS_WITHOUT_QUORUM = "an island that loses quorum keeps running"
    COUNTS_NEIGHBOURS = "a node counts every node that it can reach, even outside its island"
    SHARE_TAG_IGNORED = "the file share's tag is ignored when a cluster forms"
    DISK_COPY_IGNORED = "the disk's copy of the configuration is ignored when a cluster forms"
    COMMITS_WITHOUT_MAJORITY = "a change is committed although no majority has accepted it"
    ADJUSTS_BY_A_MINORITY = "votes change although no majority of the old votes has accepted it"
    ADJUSTS_TO_A_MINORITY = "votes change although no majority of the new votes has accepted it"
    JOINER_KEEPS_REPLICA = "a joining node keeps its own configuration"
    STOPS_ON_ANY_LOSS = "an island stops whenever it loses a member or the witness"
    JOINS_STRANGERS = "a node joins an island although it cannot reach every member"
    JOINS_WITHOUT_DISK = "a node that cannot reach the disk joins or forms a cluster"
    STOPS_WITHOUT_ASKING = "a planned stop is allowed although the other nodes lose quorum"
    LEAVES_WITNESS = "no node takes a witness that is free"
    FORCED_FOR_EVER = "an island that was started with forced quorum never needs a majority again"
    CRASHES_IN_PASSING = "a node that crashes is up again at once"
    CRASHES_NOT_COUNTED = "a crash does not count towards the limit on crashes"
    FIRST_NEVER_CRASHES = "the first node cannot crash"
    WITNESS_NOT_WRITTEN = "a node that takes the witness does not write to it"
    FORMS_AS_NEWEST = "nodes that form a cluster take their own configuration for the newest"
    FORCED_OUTRANKS_NOBODY = "a forced start does not overrule the configuration of other nodes"
    PREVENTED_FORM = "a node that was started with prevent quorum still forms a cluster"
    NEVER_GIVES_WAY = "an island that was overruled keeps running beside the forced one"
    NEVER_JOINS = "a node that is up does not join an island by itself"
    DOES_NOT_LISTEN = "nodes that lost quorum do not form a cluster again by themselves"

    @property
    def sentence(self) -> str:
        """What is done instead of the rule."""
        return str(self.value)

    def twin(self, model: "Membership") -> "Membership":
        """`model` with the rule broken. Raises `ValueError` if the model does not use the rule,
        because then nothing would change."""
        from quorate.windows.membership.broken import twin  # noqa: PLC0415 - only twins need it

        return twin(model, self)
