"""What is left of a cluster after faults whose targets are named. Since the lost parts are known,
nothing has to be counted."""

from collections.abc import Iterator

import z3

from quorate.counting.marks import marks_are
from quorate.counting.sets import some
from quorate.system import Formula, Lemma
from quorate.system.connectives import And, Or
from quorate.windows.membership.rules.adjusting import met_at_first
from quorate.windows.membership.rules.on_a_node import may_be_reached
from quorate.windows.membership.state import MembershipState, Spent
from quorate.windows.membership.verbs import Verb


def named_lemmas(state: MembershipState, spent: Spent) -> Iterator[Lemma]:
    """Who is up after each of the faults, and that the votes are those of the start."""
    stages = range(len(state.assumptions.in_order) + 1)
    known = Or(*(_after(state, spent, place) for place in stages))
    yield Lemma("who is gone is known", known, written_out=True)
    changing, witness = state.changing, state.witness
    if changing is not None:
        yield Lemma("no vote changes", met_at_first(state, changing), written_out=True)
    if witness is not None:
        reached = And(state.witness_up, some(state.running & state.paths))
        yield Lemma("who reaches the witness has it held", z3.Implies(reached, some(state.holder)))


def _after(state: MembershipState, spent: Spent, place: int) -> Formula:
    """This many of the faults have happened, and this is left. Which side continues after a cut is
    open."""
    assumed, witness = state.assumptions, state.cluster.witness
    happened = list(zip(assumed.in_order[:place], assumed.whom, strict=False))
    verbs = [verb for verb, _ in happened]

    def befallen(fault: Verb) -> set[str]:
        return {name for verb, whom in happened if verb is fault for name in whom[0]}

    sites = befallen(Verb.SITE_FAILURE)
    inside = {node.name for node in state.cluster.nodes if node.site in sites}
    gone = befallen(Verb.CRASH) | inside
    up = ~state.sets.of(gone)
    parts = [marks_are(c.term, verbs.count(verb)) for verb, c in spent.counters.items()]
    parts.append(state.up == up)
    if witness is not None:
        works = Verb.WITNESS_FAILURE not in verbs and state.cluster.site_of_witness not in sites
        works = works and witness.on_node not in gone
        paths = may_be_reached(state) & ~state.sets.of(befallen(Verb.PATH_FAILURE))
        parts += [state.witness_up == z3.BoolVal(works), state.paths == paths]
    if _CUTS.isdisjoint(verbs):
        parts.append(state.islands[0] == state.first_members & up)
    return And(*parts)


_CUTS = frozenset({Verb.PARTITION, Verb.LINK_FAILURE})
