"""A small system whose claim needs an invariant that nobody offers."""

import z3

from quorate.system import Action, ActionKind, Always, Bits, Boolean, Single, System, Variable

STEP, FREE = ActionKind.CLUSTER, Variable("free", Boolean())


def lock_server(clients):
    """Grants and releases are messages, so mutual exclusion is not inductive."""
    names = tuple(f"client {number}" for number in range(clients))
    sets = granted, held, released = [
        Variable(x, Bits(names)) for x in ("grant", "held", "release")
    ]
    who = Variable("who", Single(names))

    def passes(source, target):
        updates = {source.name: source.term & ~who.term, target.name: target.term | who.term}
        return Action(f"to {target.name}", STEP, (source.term & who.term != 0,), updates, (who,))

    grant = {"free": z3.BoolVal(False), "grant": granted.term | who.term}
    free = {"free": z3.BoolVal(True), "release": released.term & ~who.term}
    actions = (
        Action("grant", STEP, (FREE.term, who.term != 0), grant, (who,)),
        passes(granted, held),
        passes(held, released),
        Action("free", STEP, (released.term & who.term != 0,), free, (who,)),
    )
    system = System("lock", (*sets, FREE), (FREE.term, *(v.term == 0 for v in sets)), actions)
    return system, Always("exclusive", held.term & held.term - 1 == 0)
