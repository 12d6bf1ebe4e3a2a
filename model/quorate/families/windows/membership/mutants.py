"""The mutants of the membership model: each breaks one rule, and keeps all others."""

import enum
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Self

import z3

from quorate.families.windows.membership.labels import ActionLabel, Miscounting
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.rules import dynamic_quorum, spec, witness
from quorate.families.windows.membership.rules.quorum import Quorum
from quorate.families.windows.membership.rules.step import (
    MembershipAction,
    Part,
    Regrouping,
    chosen_members,
    reached_by,
    winner,
)
from quorate.system import Formula, System
from quorate.system.connectives import And, Not
from quorate.system.counting.sets import Members, disjoint, empty, meets, some, subset
from quorate.system.transforms.mutation import instead, without, without_updates

_TRUE = z3.BoolVal(True)


_Change = Callable[[Membership], Membership]


def _with_rule(rule: type[Quorum]) -> _Change:
    return lambda model: replace(model, rule=rule)


def _rewriting(rewrite: Callable[[Membership, System], System]) -> _Change:
    return lambda model: replace(model, rewriting=lambda system: rewrite(model, system))


def _without(label: ActionLabel) -> _Change:
    return _rewriting(lambda _, system: without(system, label))


@dataclass(frozen=True, eq=False)
class HalfIsEnough(Quorum):
    def enough(self, members: Members, holds: Formula) -> Formula:
        return And(some(members), 2 * self.tally(members, holds) >= self.total)


@dataclass(frozen=True, eq=False)
class VotesOfTheLiving(Quorum):
    def enough(self, members: Members, holds: Formula) -> Formula:
        there = self.configured.of(self.voting(members)) + self.configured.witness
        return And(some(members), 2 * self.tally(members, holds) > there)


@dataclass(frozen=True, eq=False)
class RunsWithoutQuorum(Quorum):
    def may_stay(self, members: Members, holds: Formula) -> Formula:
        return some(members)


def _regrouping(
    model: Membership, system: System, rule: Callable[[MembershipAction, Regrouping, Part], Formula]
) -> System:
    """Replaces the rule that says which parts continue after a fault."""
    faults = [(step, step.regrouping) for step in model.steps if step.regrouping is not None]
    if not faults:
        raise ValueError("nothing ever happens that a partition could stop for")
    for step, regrouping in faults:
        rules = [(part.quorate, rule(step, regrouping, part)) for part in regrouping.parts]
        system = instead(system, *rules, labels=[step.label], about=step.about)
    return system


def _witness_counts_twice(model: Membership, system: System) -> System:
    """Every part that reaches the witness counts it, and so do nodes that form."""
    quorum, state = model.quorum, model.state

    def stays(step: MembershipAction, _: Regrouping, part: Part) -> Formula:
        works, paths = state.witness_up, state.paths
        if state.witness is not None:
            works, paths = step.after(state.witness.up), step.after(state.witness.paths)
        return quorum.may_stay(part.members, And(works, meets(part.members, paths)))

    system = _regrouping(model, system, stays)
    if ActionLabel.FORM in model.lacking:
        return system
    members = state.side.term
    forms = quorum.may_form(members, And(state.witness_up, meets(members, state.paths)))
    return instead(system, (spec.enough_to_form(state, quorum), forms), labels=[ActionLabel.FORM])


def _counts_neighbours(model: Membership, system: System) -> System:
    """A node that lost its connection to another member still counts those that it reaches."""
    cut = next((s.regrouping for s in model.steps if s.label is ActionLabel.LINK_FAILURE), None)
    if cut is None:
        raise ValueError("there is nothing to rewrite: 'link failure'")
    dropped, _ = cut.parts
    neighbours = cut.members & ~model.state.peer.term
    counted = And(some(dropped.members), model.quorum.majority(neighbours, dropped.holds))
    return instead(system, (dropped.quorate, counted), labels=[ActionLabel.LINK_FAILURE])


def _stops_on_any_loss(model: Membership, system: System) -> System:
    """Only a partition without any loss continues, which also still has the witness."""

    def stays(_: MembershipAction, regrouping: Regrouping, part: Part) -> Formula:
        lost = And(meets(model.state.holder, regrouping.members), empty(winner(model.state)))
        return And(part.quorate, part.members == regrouping.members, Not(lost))

    return _regrouping(model, system, stays)


def _tag_ignored(model: Membership, system: System) -> System:
    rule = witness.tag_allows(model.state, model.state.side.term)
    return instead(system, (rule, _TRUE), labels=[ActionLabel.FORM])


def _copy_ignored(model: Membership, system: System) -> System:
    state, members = model.state, model.state.side.term
    rule = (witness.start_from_latest(state, members), meets(members, state.current))
    return instead(system, rule, labels=[ActionLabel.FORM])


def _any_member_accepts(label: ActionLabel) -> _Change:
    def rewrite(model: Membership, system: System) -> System:
        rule = (spec.majority_accepts(model.state, model.quorum), some(model.state.side.term))
        return instead(system, rule, labels=[label])

    return _rewriting(rewrite)


def _adjusts_to_a_minority(model: Membership, system: System) -> System:
    if model.state.changing is None:
        raise ValueError("nothing changes the votes")
    rule = dynamic_quorum.new_majority_accepts(model.state, model.quorum, model.state.changing)
    return instead(system, (rule, _TRUE), labels=[ActionLabel.ADJUST_VOTES])


def _joiner_keeps_replica(model: Membership, system: System) -> System:
    return without_updates(system, model.state.current_variable.name, labels=[ActionLabel.JOIN])


def _joins_strangers(model: Membership, system: System) -> System:
    """It is enough to reach one member."""
    members, reached = chosen_members(model.state), reached_by(model.state, model.state.node.term)
    rule = (subset(members, reached), meets(members, reached))
    return instead(system, rule, labels=[ActionLabel.JOIN])


def _joins_without_disk(model: Membership, system: System) -> System:
    rule = (model.state.may_belong, model.state.sets.everything)
    return instead(system, rule, labels=[ActionLabel.FORM, ActionLabel.JOIN])


def _stops_without_asking(model: Membership, system: System) -> System:
    rule = spec.rest_keeps_quorum(dynamic_quorum.Leaving(model.state, model.quorum))
    return instead(system, (rule, _TRUE), labels=[ActionLabel.PLANNED_STOP])


def _crashes_in_passing(model: Membership, system: System) -> System:
    return without_updates(system, model.state.up_variable.name, labels=[ActionLabel.CRASH])


def _crashes_not_counted(model: Membership, system: System) -> System:
    spent = model.state.spent
    if spent is None or ActionLabel.CRASH not in spent.counters:
        raise ValueError("nothing limits crashes")
    return without_updates(
        system, spent.counters[ActionLabel.CRASH].name, labels=[ActionLabel.CRASH]
    )


def _first_never_crashes(model: Membership, system: System) -> System:
    node, others = model.state.node.term, model.state.sets.of(model.state.names[1:])
    return instead(system, (some(node), meets(node, others)), labels=[ActionLabel.CRASH])


def _witness_not_written(model: Membership, system: System) -> System:
    if model.state.witness is None:
        raise ValueError("there is nothing to write to")
    return without_updates(
        system, model.state.witness.current.name, labels=[ActionLabel.TAKE_WITNESS]
    )


def _forms_as_newest(model: Membership, system: System) -> System:
    members = model.state.side.term
    rules = [(witness.start_from_latest(model.state, members), _TRUE)]
    if model.state.witness is not None and not model.state.witness.kind.keeps_configuration:
        rules.insert(0, (witness.tag_allows(model.state, members), _TRUE))
    return instead(system, *rules, labels=[ActionLabel.FORM])


def _forced_outranks_nobody(model: Membership, system: System) -> System:
    return without_updates(system, model.state.current_variable.name, labels=[ActionLabel.FORCE])


def _prevented_form(model: Membership, system: System) -> System:
    if model.state.forced_marks is None:
        raise ValueError("nobody forces quorum, and nobody is prevented")
    rule = disjoint(model.state.side.term, model.state.prevented)
    return instead(system, (rule, _TRUE), labels=[ActionLabel.FORM])


def _forced_for_ever(model: Membership, system: System) -> System:
    marks = model.state.forced_marks
    if marks is None:
        raise ValueError("nobody forces quorum")
    labels = [
        label
        for label in (ActionLabel.JOIN, ActionLabel.TAKE_WITNESS)
        if label not in model.lacking
    ]
    return without_updates(system, *(mark.name for mark in marks.variables), labels=labels)


class Mutant(enum.Enum):
    """One rule that is broken on purpose: what is done instead, how that changes the model, and
    what it counts wrongly, if anything. The value of a member is its sentence."""

    HALF_IS_ENOUGH = ("half of the votes is enough", _with_rule(HalfIsEnough), Miscounting.HALF)
    VOTES_OF_THE_LIVING = (
        "a partition leaves the votes of all other nodes out of the total",
        _with_rule(VotesOfTheLiving),
        Miscounting.LIVING,
    )
    WITNESS_COUNTS_TWICE = (
        "the witness votes for every partition that can reach it",
        _rewriting(_witness_counts_twice),
        Miscounting.WITNESS,
    )
    RUNS_WITHOUT_QUORUM = (
        "a partition that loses quorum keeps running",
        _with_rule(RunsWithoutQuorum),
    )
    COUNTS_NEIGHBOURS = (
        "a node counts every node that it can reach, even outside its partition",
        _rewriting(_counts_neighbours),
        Miscounting.NEIGHBOURS,
    )
    SHARE_TAG_IGNORED = (
        "the file share's tag is ignored when a cluster forms",
        _rewriting(_tag_ignored),
    )
    DISK_COPY_IGNORED = (
        "the disk's copy of the configuration is ignored when a cluster forms",
        _rewriting(_copy_ignored),
    )
    COMMITS_WITHOUT_MAJORITY = (
        "a change is committed although no majority has accepted it",
        _any_member_accepts(ActionLabel.COMMIT),
    )
    ADJUSTS_BY_A_MINORITY = (
        "votes change although no majority of the old votes has accepted it",
        _any_member_accepts(ActionLabel.ADJUST_VOTES),
    )
    ADJUSTS_TO_A_MINORITY = (
        "votes change although no majority of the new votes has accepted it",
        _rewriting(_adjusts_to_a_minority),
    )
    JOINER_KEEPS_REPLICA = (
        "a joining node keeps its own configuration",
        _rewriting(_joiner_keeps_replica),
    )
    STOPS_ON_ANY_LOSS = (
        "a partition stops whenever it loses a member or the witness",
        _rewriting(_stops_on_any_loss),
    )
    JOINS_STRANGERS = (
        "a node joins a partition although it cannot reach every member",
        _rewriting(_joins_strangers),
    )
    JOINS_WITHOUT_DISK = (
        "a node that cannot reach the disk joins or forms a cluster",
        _rewriting(_joins_without_disk),
    )
    STOPS_WITHOUT_ASKING = (
        "a planned stop is allowed although the other nodes lose quorum",
        _rewriting(_stops_without_asking),
    )
    LEAVES_WITNESS = ("no node takes a witness that is free", _without(ActionLabel.TAKE_WITNESS))
    FORCED_FOR_EVER = (
        "a partition that was started with forced quorum never needs a majority again",
        _rewriting(_forced_for_ever),
    )
    CRASHES_IN_PASSING = (
        "a node that crashes is up again at once",
        _rewriting(_crashes_in_passing),
    )
    CRASHES_NOT_COUNTED = (
        "a crash does not count towards the limit on crashes",
        _rewriting(_crashes_not_counted),
    )
    FIRST_NEVER_CRASHES = ("the first node cannot crash", _rewriting(_first_never_crashes))
    WITNESS_NOT_WRITTEN = (
        "a node that takes the witness does not write to it",
        _rewriting(_witness_not_written),
    )
    FORMS_AS_NEWEST = (
        "nodes that form a cluster take their own configuration for the newest",
        _rewriting(_forms_as_newest),
    )
    FORCED_OUTRANKS_NOBODY = (
        "a forced start does not overrule the configuration of other nodes",
        _rewriting(_forced_outranks_nobody),
    )
    PREVENTED_FORM = (
        "a node that was started with prevent quorum still forms a cluster",
        _rewriting(_prevented_form),
    )
    NEVER_GIVES_WAY = (
        "a partition that was overruled keeps running beside the forced one",
        _without(ActionLabel.GIVE_WAY),
    )
    NEVER_JOINS = (
        "a node that is up does not join a partition by itself",
        _without(ActionLabel.JOIN),
    )
    DOES_NOT_LISTEN = (
        "nodes that lost quorum do not form a cluster again by themselves",
        _without(ActionLabel.FORM),
    )

    _change: _Change
    miscounting: Miscounting | None

    def __new__(
        cls, sentence: str, change: _Change, miscounting: Miscounting | None = None
    ) -> Self:
        mutant = object.__new__(cls)
        mutant._value_, mutant._change, mutant.miscounting = sentence, change, miscounting
        return mutant

    @property
    def sentence(self) -> str:
        """What is done instead of the rule."""
        return str(self.value)

    def mutate(self, model: Membership) -> Membership:
        """`model` with the rule broken. Raises `ValueError` if the model does not use the rule,
        because then nothing would change."""
        mutated = replace(self._change(model), miscounting=self.miscounting)
        _ = mutated.system  # raises now, not later, if nothing is rewritten
        return mutated
