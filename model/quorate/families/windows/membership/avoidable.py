"""Finds faults that stop a cluster, but not a better design of the same shape.

The one or two faults of a claim are tried on the models of both designs, in every possible way.
"""

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import combinations, filterfalse, islice, permutations, product
from typing import NamedTuple

from quorate.checker.claim import Claim
from quorate.checker.family import Avoidable
from quorate.families.windows.config import Exposure, Risk
from quorate.families.windows.config.best_design import improvements
from quorate.families.windows.membership.assumptions import FAULTS
from quorate.families.windows.membership.claims.properties import survives
from quorate.families.windows.membership.labels import ActionLabel, path_of
from quorate.families.windows.membership.rules.limits import settled
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.membership.simulation.incidents import alike
from quorate.families.windows.membership.simulation.moves import Successors, solutions
from quorate.families.windows.membership.simulation.node_symmetry import NodeSymmetry
from quorate.system import Step, Trace
from quorate.system.connectives import And
from quorate.system.evaluate import evaluator
from quorate.text import enumerated

_FAMILIAR = path_of(ActionLabel.PLANNED_STOP, ActionLabel.CRASH)
"""A crash during patching is the example that an owner recognises most easily."""

_OBSCURE = frozenset(path_of(ActionLabel.LINK_FAILURE, ActionLabel.PATH_FAILURE))


class _Faults(NamedTuple):
    """Successive faults, up to a renaming of interchangeable nodes.

    `targets` has the kind of each affected node, and which of the `actions` hit the node.
    """

    actions: tuple[str, ...]
    targets: tuple[tuple[int, tuple[bool, ...]], ...]

    @property
    def last(self) -> _Faults:
        targets = ((kind, (True,)) for kind, hits in self.targets if hits[-1])
        return _Faults(self.actions[-1:], tuple(targets))


def avoidable_outage(claim: Claim) -> Avoidable | None:
    """Return a counterexample that the fewest improvements rule out, if there is one."""
    scenario = claim.scenario
    if not isinstance(scenario, MembershipScenario):
        return None
    cluster = scenario.cluster
    if not (possible := [*improvements(cluster)]):
        return None
    kinds = alike(cluster, Exposure())
    actual = _Outcomes(scenario, kinds)
    for count in range(1, len(possible) + 1):
        for chosen in combinations(possible, count):
            fields = {name: value for change in chosen for name, value in change.fields.items()}
            improved = _Outcomes(replace(scenario, cluster=replace(cluster, **fields)), kinds)
            if run := next(_avoided(actual, improved), None):
                return Avoidable(run, f"To survive this, {enumerated([c.text for c in chosen])}.")
    return None


def _avoided(actual: _Outcomes, improved: _Outcomes) -> Iterator[Trace]:
    """Yield the outages that the improved design lacks, unless a single fault newly stops it."""
    fatal, still_fatal = (
        {*design.outages((action,)) for action in actual.actions} for design in (actual, improved)
    )
    if not still_fatal <= fatal:
        return
    for actions in sorted(permutations(actual.actions, actual.most_faults), key=_rank):
        for faults, run in actual.outages(actions).items():
            # A fault that stops the cluster alone has a finding of its own.
            is_reported = len(actions) > 1 and faults.last in fatal
            if not is_reported and improved.survives(faults):
                yield run


def _rank(actions: tuple[str, ...]) -> tuple[bool, int]:
    return actions != _FAMILIAR, len(_OBSCURE.intersection(actions))


class _Outcomes:
    """The runs of one design for each sequence of fault `actions`, which are found on demand."""

    def __init__(self, scenario: MembershipScenario, kinds: Mapping[str, int]) -> None:
        model = scenario.model()
        system, self._kinds = model.system, kinds
        self.most_faults = scenario.assumptions.at_most or 1
        self.actions = [action.name for action in system.actions if action.label in FAULTS]
        self._reactions = [name for name in system.action if name not in self.actions]
        self._successors = Successors(model.state, system)
        self._symmetry = NodeSymmetry(model.state, _told_apart(kinds))
        self._is_up = evaluator([survives(model).formula], system.definitions)
        self._is_settled = evaluator([And(*settled(model.state))], system.definitions)
        starts = [Trace(state, ()) for state in solutions(system.variables, system.full_initial)]
        self._runs: dict[tuple[str, ...], dict[_Faults, list[Trace]]] = {
            (): {_Faults((), ()): starts}
        }

    def outages(self, actions: tuple[str, ...]) -> dict[_Faults, Trace]:
        """Return a run for each choice of targets after which the cluster can be down."""
        return {
            faults: run
            for faults, runs in self._after(actions).items()
            for run in islice(filterfalse(self._goes_on, runs), 1)
        }

    def survives(self, faults: _Faults) -> bool:
        runs = self._after(faults.actions).get(faults)
        return runs is not None and all(map(self._goes_on, runs))

    def _goes_on(self, run: Trace) -> bool:
        return bool(self._is_up(run.final)[0])

    def _after(self, actions: tuple[str, ...]) -> Mapping[_Faults, Sequence[Trace]]:
        if actions not in self._runs:
            found = self._runs[actions] = {}
            for earlier in self._after(actions[:-1]).values():
                for run in self._extended(self._settled(earlier), actions[-1:]):
                    steps = [step for step in run.steps if step.action in self.actions]
                    found.setdefault(_faults(steps, self._kinds), []).append(run)
        return self._runs[actions]

    def _settled(self, runs: Sequence[Trace]) -> Iterator[Trace]:
        """Continue the surviving runs until the cluster has reacted, and skip symmetric ones."""
        waiting, seen = [*filter(self._goes_on, runs)], set[Hashable]()
        for run in waiting:
            if (key := self._symmetry.symmetry_class(run.final)) not in seen:
                seen.add(key)
                if self._is_settled(run.final)[0]:
                    yield run
                else:
                    waiting += self._extended([run], self._reactions)

    def _extended(self, runs: Iterable[Trace], actions: Sequence[str]) -> Iterator[Trace]:
        for run, action in product(runs, actions):
            # Nothing restarts, so it does not matter which members store a change of the votes.
            given = {"side": self._symmetry.running(run.final)}
            for step in self._successors.up_to(self._symmetry, run.final, action, given):
                yield Trace(run.initial, (*run.steps, step))


def _told_apart(kinds: Mapping[str, int]) -> Exposure:
    """Give each kind a failure domain, since an improvement can make different nodes alike."""
    members = {kind: tuple(n for n in kinds if kinds[n] == kind) for kind in kinds.values()}
    return Exposure(risks=tuple(Risk(str(kind), nodes=nodes) for kind, nodes in members.items()))


def _faults(steps: Sequence[Step], kinds: Mapping[str, int]) -> _Faults:
    hit = [int(step.inputs.get("node", 0)) | int(step.inputs.get("peer", 0)) for step in steps]
    targets = [
        (kind, hits)
        for place, kind in enumerate(kinds.values())
        if any(hits := tuple(bool(nodes >> place & 1) for nodes in hit))
    ]
    return _Faults(tuple(step.action for step in steps), tuple(sorted(targets)))
