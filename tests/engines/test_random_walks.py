import z3

from quorate.engines import random_walks
from quorate.evidence.replay import replay_refutation
from quorate.system import Action, ActionKind, Always, Bits, Boolean, Single, System, Variable

NAMES = tuple("abcdefghijklmnop")
VOTED, AGREED = Variable("voted", Bits(NAMES)), Variable("agreed", Bits(NAMES))
WHO, YES = Variable("who", Single(NAMES)), Variable("yes", Boolean())
VOTE = Action(
    "vote",
    ActionKind.CLUSTER,
    (VOTED.term & WHO.term == 0,),
    {
        "voted": VOTED.term | WHO.term,
        "agreed": z3.If(YES.term, AGREED.term | WHO.term, AGREED.term),
    },
    (WHO, YES),
)
SYSTEM = System("votes", (VOTED, AGREED), (VOTED.term == 0, AGREED.term == 0), (VOTE,))


def search(claim):
    return random_walks.search(SYSTEM, claim, {"voted": 0, "agreed": 0}, lambda: 1.0)


def test_sixteen_equal_choices_are_reached_by_the_same_run_each_time():
    claim = Always("not all agree", AGREED.term != 0xFFFF)
    refuted = search(claim)
    replay_refutation(SYSTEM, refuted.trace, claim)
    assert refuted == search(claim)


def test_an_invariant_gets_no_run():
    assert search(Always("only voters agree", AGREED.term & ~VOTED.term == 0)) is None
