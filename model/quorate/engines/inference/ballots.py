"""Guesses the lemmas about quorums with which protocols like Paxos are proved.

The central one says that if a quorum has voted for a value in one ballot, or still can, then every
later ballot proposes that value. What a vote is, and who can still vote, is read from sampled runs:
a vote is never withdrawn, and a voter who has missed a ballot never gets that chance back.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import reduce
from itertools import product

from quorate.engines.inference.atoms import Atom, Cube, Literal, as_atom, inner
from quorate.engines.inference.quorums import QUORUM, Quorums
from quorate.engines.inference.samples import Samples
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Domain, Op, Term


class Ballots:
    """The central `lemmas` that hold in the samples, and the `atoms` that say that a value was
    chosen. Both are made of the `simple` atoms."""

    def __init__(
        self, quorums: Quorums, simple: Sequence[Atom], samples: Sequence[Samples]
    ) -> None:
        self._quorums, self._simple, self._samples = quorums, simple, samples
        self._known_atoms: dict[Term, Atom] = {}
        self._numbers: dict[Term, int] = {}
        self.lemmas: list[Cube] = []
        self.atoms: dict[Atom, None] = {}
        voters = (sort for sort in quorums.system.sorts if sort in quorums.voters)
        for voter, ballot in product(map(_first, voters), map(_first, quorums.orders)):
            facts = self._distinct(x for x in _facts(simple) if {voter, ballot} <= x.free)
            votes = [x for x in facts if x.op in (Op.APPLY, Op.EQUAL) and self._grows(x)]
            chances = [x for x in facts if len(x.free) == 2 and self._grows(fo.not_(x))]
            for vote, may_vote in product(votes, chances):
                is_own_vote = all(
                    x is _first(x.domain) or x.domain == voter.domain for x in vote.free
                )
                if is_own_vote and self._grows(fo.not_(fo.or_(vote, may_vote))):
                    self._guess(voter, ballot, vote, may_vote)

    def _guess(self, voter: Term, ballot: Term, vote: Term, may_vote: Term) -> None:
        later = _second(ballot.domain)
        is_earlier = self._quorums.orders[ballot.domain](ballot, later)
        later_vote = fo.substituted(vote, {ballot: later})
        sets = (may_vote, vote, fo.or_(vote, may_vote))
        for tests in zip(*(self._quorums.tests(voter, members) for members in sets), strict=False):
            # A system may test that too few have voted, instead of enough.
            is_open, has_won, may_win = map(fo.not_, tests) if self._grows(tests[0]) else tests
            # Unlike a promise, a vote is cast only after the earlier ballots were closed.
            if self._occurs(is_earlier, later_vote, is_open):
                continue
            proposals = self._about_proposals(vote)
            if lemmas := [*self._safe_proposals(is_earlier, later, may_win, proposals)]:
                self.lemmas += lemmas
                self.atoms[self._literal(may_win).atom] = None
                self._add_chosen(has_won, ballot, proposals)

    def _about_proposals(self, vote: Term) -> list[Term]:
        """The literals about what a voter reads when it votes, and what is written with that."""
        actions, voters = self._quorums.system.actions, self._quorums.voters
        voting = [action for action in actions if vote.symbols & action.updates.keys()]
        own = {symbol for action in voting for symbol in action.updates}
        read = {symbol for action in voting for symbol in action.guard.symbols}
        proposing = [action for action in actions if (read - own) & action.updates.keys()]
        read.update(*(action.updates for action in proposing))

        def is_message(atom: Atom) -> bool:
            return atom.formula.op is Op.APPLY and own.isdisjoint(atom.formula.symbols)

        atoms = (
            atom
            for atom in self._simple
            if atom.formula.symbols <= read
            if is_message(atom) or voters.isdisjoint(x.domain for x in atom.parameters)
        )
        facts = self._distinct(_facts(atoms))
        # In an abstract model, the first vote in a ballot is its proposal.
        return facts if any(map(self._grows, facts)) else [*facts, *_facts([as_atom(vote)])]

    def _distinct(self, facts: Iterable[Term]) -> list[Term]:
        """The first of all facts that are true in the same samples."""
        distinct: dict[object, Term] = {}
        for fact in facts:
            atom, variables, positive = self._literal(fact)
            rows = self._samples[0].table(atom).items()
            meaning = frozenset((frozenset(zip(variables, row, strict=True)), x) for row, x in rows)
            distinct.setdefault((meaning, positive), fact)
        return [*distinct.values()]

    def _safe_proposals(
        self, is_earlier: Term, later: Term, may_win: Term, facts: Sequence[Term]
    ) -> Iterator[Cube]:
        """Yields what never happens in a later ballot while a quorum may still vote in this one."""
        proposed = [x for x in facts if later in x.free and self._grows(x)]
        for proposal, conflict in product(proposed, filter(self._is_about_values, facts)):
            if (
                not self._occurs(is_earlier, proposal, conflict, may_win)
                and self._occurs(is_earlier, proposal, conflict)
                and self._occurs(is_earlier, proposal, may_win)
                and self._occurs(is_earlier, conflict, may_win)
            ):
                yield self._cube(is_earlier, proposal, conflict, may_win)

    def _add_chosen(self, has_voted: Term, ballot: Term, facts: Sequence[Term]) -> None:
        """Adds the atoms that a quorum has voted in this ballot, or for a value in some ballot."""
        proposed = (
            fact
            for fact in facts
            if ballot in fact.free and not fact.free <= has_voted.free
            if all(x is _first(x.domain) for x in fact.free) and self._grows(fact)
        )
        in_some_ballot = (fo.and_(proposal, has_voted) for proposal in (fo.TRUE, *proposed))
        for chosen in (has_voted, *(fo.bind(Op.EXISTS, ballot, x) for x in in_some_ballot)):
            free = fo.free_in_order(chosen)
            hidden = (x for x in free if x.data == QUORUM or x.domain in self._quorums.voters)
            closed = reduce(lambda body, x: fo.bind(Op.EXISTS, x, body), hidden, chosen)
            self.atoms[self._literal(closed).atom] = None

    def _is_about_values(self, fact: Term) -> bool:
        """Lemmas about ballots alone invite proofs by induction over them, which z3 cannot do."""
        others = {fo.Truth(), *self._quorums.voters, *self._quorums.orders}
        return any(inner(term.domain) not in others for term in fo.subterms([fact]))

    def _grows(self, formula: Term) -> bool:
        """Whether the formula becomes true in some run, and never false again."""
        atom, _, positive = self._literal(formula)
        return self._samples[0].changes(atom) == (positive, not positive)

    def _occurs(self, *formulas: Term) -> bool:
        cube = self._cube(*formulas)
        return any(samples.satisfying(cube) for samples in self._samples)

    def _cube(self, *formulas: Term) -> Cube:
        return Cube(tuple(map(self._literal, formulas)))

    def _literal(self, formula: Term) -> Literal:
        atom, numbers = as_atom(formula), self._numbers
        variables = tuple(numbers.setdefault(x, len(numbers)) for x in fo.free_in_order(formula))
        atom = self._known_atoms.setdefault(atom.formula, atom)
        return Literal(atom, variables, formula.op is not Op.NOT)


def _facts(atoms: Iterable[Atom]) -> Iterator[Term]:
    """Yields the atoms and their negations, about one or two variables of each sort."""
    for atom in atoms:
        for row in product(*((_first(x.domain), _second(x.domain)) for x in atom.parameters)):
            if len(set(row)) == len(row):
                fact = fo.substituted(atom.formula, dict(zip(atom.parameters, row, strict=True)))
                yield from (fact, fo.not_(fact))


def _first(domain: Domain) -> Term:
    return fo.variable("$first", domain)


def _second(domain: Domain) -> Term:
    return fo.variable("$second", domain)
