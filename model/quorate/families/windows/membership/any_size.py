"""The membership model for any number of nodes: the same rules, built over abstract sets."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property

import z3

from quorate.families.windows.config import Cluster, DynamicVotes
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.proof import running_lemmas, version_lemmas
from quorate.families.windows.membership.rules import spec
from quorate.families.windows.membership.rules.dynamic_quorum import Leaving
from quorate.families.windows.membership.rules.quorum import Quorum
from quorate.families.windows.membership.state import Constants, SiteNodes, SpecState
from quorate.system import Action, Formula, Lemma, System, Term, Variable, action_name
from quorate.system.connectives import And, Not, replaced
from quorate.system.counting.abstract_sets import AbstractSets, size
from quorate.system.counting.sets import Members, at_most_one, some


@dataclass(frozen=True)
class AnySizeState(SpecState):
    """The state of every cluster that has the quorum mode and the way of changing votes of
    `example`, and a witness on a node if that has.

    All else of the configuration is in `parameters`, which have any values and never change. A site
    is any set of nodes, with or without the witness, chosen anew for each failure.
    """

    example: Cluster
    assumptions: Assumptions

    @cached_property
    def sets(self) -> AbstractSets:
        return AbstractSets()

    @cached_property
    def parameters(self) -> dict[str, Variable]:
        sets, witness, changes = self.sets, self.example.witness, self.example.vote_changes
        parameters = [sets.variable("may_vote")] if self.example.rule.nodes_vote else []
        if witness is not None:
            parameters.append(sets.variable("cabled"))
            parameters += [] if witness.on_node is None else [sets.single("host")]
        if isinstance(changes, DynamicVotes) and changes.keeps_odd:
            parameters += [sets.single("loses_first"), sets.variable("lose_last")]
        return {parameter.name: parameter for parameter in parameters}

    @cached_property
    def constants(self) -> Constants:
        terms = {name: parameter.term for name, parameter in self.parameters.items()}
        may_vote: Members = terms.get("may_vote", self.sets.nothing)
        witness = self.example.witness
        sites = [SiteNodes("without the witness", self.side.term, has_witness=False)]
        if witness is not None:
            sites.append(SiteNodes("with the witness", self.side.term, has_witness=True))
        return Constants(
            keys=(),
            mode=self.example.rule,
            vote_changes=self.example.vote_changes,
            witness_kind=None if witness is None else witness.kind,
            may_vote=may_vote,
            several_vote=Not(at_most_one(may_vote)),
            one_of_several_votes=And(at_most_one(may_vote), some(~may_vote)),
            cabled=terms.get("cabled", self.sets.nothing),
            host=terms.get("host"),
            loses_first=terms.get("loses_first"),
            lose_last=terms.get("lose_last"),
            sites=tuple(sites),
        )

    def assumed(self) -> Iterator[Lemma]:
        """All that is assumed of the parameters."""
        if self.example.rule.nodes_vote:
            yield Lemma("some node may vote", some(self.may_vote))


@dataclass(frozen=True)
class _OneVoteEach:
    """The electorate in which each node that may vote has one vote."""

    state: AnySizeState

    @property
    def nodes_vote(self) -> bool:
        return self.state.constants.mode.nodes_vote

    @property
    def witness(self) -> int:
        return 0 if self.state.witness is None else 1

    @property
    def total(self) -> Term:
        return self.of(self.state.sets.everything) + self.witness

    def of(self, members: Members) -> Term:
        return size(members & self.state.may_vote)

    def is_majority(self, tally: Term) -> Formula:
        return 2 * tally > self.total


@dataclass(frozen=True)
class AnySizeMembership(Membership):
    """The model of all clusters like `cluster` (`AnySizeState`). Its system is over abstract sets,
    for `abstract_sets.first_order`. Mutants that name no node apply to it.

    `cluster` must have several nodes and a site, so that no action is left out.
    """

    def __post_init__(self) -> None:
        if len(self.cluster.nodes) < 2 or not self.cluster.sites:
            raise ValueError("the example of a model of any size needs two nodes and a site")
        if self.assumptions != Assumptions():
            raise ValueError("a model of any size has the usual assumptions")

    @cached_property
    def state(self) -> AnySizeState:  # type: ignore[override]
        return AnySizeState(self.cluster, self.assumptions)

    @cached_property
    def quorum(self) -> Quorum:
        return replace(self.rule(self.cluster), electorate=_OneVoteEach(self.state))

    @cached_property
    def system(self) -> System:
        system = self.rewriting(self._rules)
        return replace(
            system, actions=tuple(case for a in system.actions for case in self._cases(a))
        )

    def _cases(self, action: Action) -> Iterator[Action]:
        """A planned stop changes the votes or not. As two actions, it is proved in a third of the
        time."""
        changes = Leaving(self.state, self.quorum).all_store
        if action.label is not ActionLabel.PLANNED_STOP or changes is None:
            yield action
            return
        for about, holds in (("new votes", True), ("same votes", False)):
            known = [(changes, z3.BoolVal(holds))]
            yield replace(
                action,
                name=action_name(action.label, about),
                about=about,
                guard=(changes == holds, *(replaced(part, known) for part in action.guard)),
                updates={name: replaced(term, known) for name, term in action.updates.items()},
            )

    @cached_property
    def _rules(self) -> System:
        state, assumed = self.state, list(self.state.assumed())
        for step in self.steps:
            if step.label is ActionLabel.SITE_FAILURE:
                step.choose(state.side)
        return System(
            name=self.cluster.name,
            variables=(*state.parameters.values(), *state.variables),
            initial=(*(lemma.formula for lemma in assumed), *spec.initial(state)),
            actions=tuple(step.build() for step in self.steps),
            lemmas=(
                *assumed,
                *running_lemmas(state, self.quorum),
                *version_lemmas(state, self.quorum),
            ),
        )
