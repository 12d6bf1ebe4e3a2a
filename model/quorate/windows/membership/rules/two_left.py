"""The last two nodes with a vote, beside a witness: either may fail, and the other goes on with the
witness, for which it needs the latest configuration (rule Q13)."""

from collections.abc import Sequence

from quorate.counting.marks import marks_of
from quorate.counting.sets import Members, subset
from quorate.counting.votes import Votes
from quorate.system import Formula, Instance
from quorate.system.connectives import Or
from quorate.windows.membership.assumptions import UNLIMITED
from quorate.windows.membership.state import MembershipState
from quorate.windows.membership.verbs import Verb

TAKE_A_NODE = (Verb.CRASH, Verb.ISOLATION, Verb.PLANNED_STOP, Verb.LINK_FAILURE)
"""The faults that cost an island one node."""


def leaves_at_most(number: int, state: MembershipState) -> bool:
    """The faults may leave at most `number` nodes with a vote before the last of them happens."""
    spent, together = state.spent, state.assumptions.at_most
    if spent is None:
        return False
    counters = spent.counters
    most = sum(len(marks_of(counters[verb].term)) for verb in TAKE_A_NODE if verb in counters)
    if together is not UNLIMITED:
        most = min(most, together)
    return sum(1 for votes in state.cluster.votes.nodes.values() if votes) - most < number


def both_know(state: MembershipState, votes: Votes, voters: Members) -> Formula:
    """Both voters have the latest configuration, if there are only two; of more, enough remain that
    have it."""
    return Or(votes.votes(voters) > 2, subset(voters, state.current))


def both_accept(
    votes: Votes, before: Members, after: Members, acceptors: Members
) -> Sequence[Instance]:
    """Theorems for the step from three voters to two: a majority of the three is both of these."""
    return [
        votes.odd_is_not_two(after),
        *(
            instance
            for one, other in ((before, after), (after, acceptors))
            for instance in (
                votes.a_voter_has_votes(one & ~other),
                votes.disjoint_share_within(other, ~other, one),
            )
        ),
    ]
