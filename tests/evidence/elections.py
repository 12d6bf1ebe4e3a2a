"""Small first-order systems about majorities, with the lemmas that prove them."""

from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FirstOrderSystem, Invariant, Symbol, Transition

NODE, BOOL = fo.Members("Node"), fo.Truth()
ZERO, ONE = fo.number(0), fo.number(1)


def size(members, weight=lambda _: ONE):
    return fo.sum_(NODE, lambda x: fo.if_(members(x), weight(x), ZERO))


def majority(members, weight=lambda _: ONE, *, or_half=False):
    twice, total = fo.multiply(fo.number(2), size(members, weight)), fo.sum_(NODE, weight)
    return fo.not_(fo.less(twice, total)) if or_half else fo.less(total, twice)


def every(body):
    """The formula for all nodes that `body` takes."""
    return fo.closed(body(*(fo.fresh(NODE) for _ in range(body.__code__.co_argcount))))


def with_row(relation, *row):
    same = (fo.equal(x, value) for x, value in zip(relation.parameters, row, strict=True))
    return fo.or_(relation(*relation.parameters), fo.and_(*same))


def election(*, or_half=False, weights=None):
    """Each node votes once; a node counts its votes and leads with a majority. Returns the system
    and the claim. `weights` is the domain of constant weights."""
    choice = Symbol("choice", (NODE,), fo.Maybe(NODE))
    votes, leader = Symbol("votes", (NODE, NODE), BOOL), Symbol("leader", (NODE,), BOOL)
    weight = Symbol("weight", (NODE,), weights) if weights else lambda _: ONE
    voter, candidate = Symbol("voter", (), NODE), Symbol("candidate", (), NODE)
    v, c, [x] = voter(), candidate(), choice.parameters
    none = fo.literal(None, choice.result)
    has_votes = majority(lambda y: fo.or_(votes(c, y), fo.equal(y, v)), weight, or_half=or_half)
    claim = Invariant(
        "one leader", every(lambda a, b: fo.implies(fo.and_(leader(a), leader(b)), fo.equal(a, b)))
    )
    system = FirstOrderSystem(
        "election",
        (NODE,),
        (choice, votes, leader, *([weight] if weights else [])),
        every(
            lambda a, b: fo.and_(
                fo.equal(choice(a), none), fo.not_(votes(a, b)), fo.not_(leader(a))
            )
        ),
        (
            Transition(
                "vote",
                (voter, candidate),
                fo.equal(choice(v), none),
                {choice: fo.if_(fo.equal(x, v), fo.some(c), choice(x))},
            ),
            Transition(
                "count",
                (voter, candidate),
                fo.equal(choice(v), fo.some(c)),
                {
                    votes: with_row(votes, c, v),
                    leader: fo.or_(leader(x), fo.and_(fo.equal(x, c), has_votes)),
                },
            ),
        ),
        (
            Invariant(
                "votes were cast",
                every(lambda a, b: fo.implies(votes(a, b), fo.equal(choice(b), fo.some(a)))),
            ),
            Invariant(
                "leaders have a majority",
                every(
                    lambda a: fo.implies(
                        leader(a), majority(lambda y: votes(a, y), weight, or_half=or_half)
                    )
                ),
            ),
        ),
    )
    return system, claim
