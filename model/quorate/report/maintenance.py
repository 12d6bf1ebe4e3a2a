"""Asks `what-if` what taking each node out costs, and which further faults would then do harm."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.checker.data_loss import DataLoss
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step, Steps, steps_in
from quorate.checker.layout import Layout
from quorate.checker.parallel.run import Limits
from quorate.checker.procedure import Procedure
from quorate.checker.results import MORE_TIME
from quorate.errors import InputError
from quorate.report.faults import single_faults
from quorate.report.text.what_if import Simulator, WhatIf
from quorate.report.topology import Host, hosts_of
from quorate.workers.pool import NoResult, keeping_workers, map_within

POOL = "the storage pool"
_TIMEOUTS = 5
"""Each round of questions may use this many times the CPU time that is allowed for one."""
_OUT_OF_TIME = NoResult(f"the time limit was reached; {MORE_TIME}")


@dataclass(frozen=True)
class Effect:
    """The harm in any outcome of some steps. A service is "" if the whole cluster is meant.

    `doubts` says why the fate of a service is unknown, `data_doubts` why that of its data is, and
    `hosts` where it may run.
    """

    stopped: frozenset[str] = frozenset()
    losses: Mapping[str, DataLoss] = field(default_factory=dict)
    violations: frozenset[str] = frozenset()
    doubts: Mapping[str, str] = field(default_factory=dict)
    hosts: Mapping[str, frozenset[str]] = field(default_factory=dict, compare=False)
    conditions: Sequence[str] = field(default=(), compare=False)
    data_doubts: Mapping[str, str] = field(default_factory=dict, compare=False)
    is_possible: bool = True

    @classmethod
    def of(cls, answer: WhatIf) -> Effect:
        stopped, losses, hosts = set[str](), dict[str, DataLoss](), dict[str, frozenset[str]]()
        doubts, data_doubts = {"": answer.reason} if answer.reason else {}, {}
        for outcome in answer.outcomes:
            unknown = {s.name: s.why_unknown for s in outcome.services if s.why_unknown}
            doubts |= unknown
            outages = replace(outcome, has_storage=True).outages
            stopped.update(name for name in outages if name not in unknown)
            if outcome.running and not outcome.has_storage:
                stopped.add(POOL)
            for name, data in outcome.losses.items():
                if data.loss is DataLoss.UNKNOWN:
                    data_doubts[name] = data.why
                elif data.loss.rank > losses.get(name, DataLoss.NONE).rank:
                    losses[name] = data.loss
            for service in (service for service in outcome.services if not service.is_cloned):
                hosts[service.name] = hosts.get(service.name, frozenset()).union(service.nodes)
        violations = frozenset(v.kind for outcome in answer.outcomes for v in outcome.violations)
        return cls(
            frozenset(stopped), losses, violations, doubts, hosts, answer.conditions, data_doubts
        )

    @property
    def has_harm(self) -> bool:
        return bool(self.stopped or self.losses or self.violations)

    def beyond(self, usual: Effect) -> Effect:
        """Return the harm that `usual` does not have too."""
        return replace(
            self,
            stopped=frozenset() if "" in usual.stopped else self.stopped - usual.stopped,
            losses={
                name: loss
                for name, loss in self.losses.items()
                if loss.rank > usual.losses.get(name, DataLoss.NONE).rank
            },
            violations=self.violations - usual.violations,
        )


@dataclass(frozen=True)
class NodeOut:
    """What happens if a `host` is taken out by the `steps`, and brought back by `return_steps`.

    `exposures` has the further faults that do harm meanwhile, or whose effect is unknown.
    """

    host: Host
    steps: Steps
    return_steps: Steps
    moves: Sequence[str]
    cost: Effect
    exposures: Mapping[Step, Effect]

    @property
    def exposed_to(self) -> list[Step]:
        return [fault for fault, effect in self.exposures.items() if effect.has_harm]


@dataclass(frozen=True)
class Planner:
    """Simulates the maintenance of each node. With `now`, it starts from the recorded state."""

    loaded: Loaded[Any]
    layout: Layout
    procedure: Procedure
    limits: Limits
    now: bool = False

    def effect(self, steps: Steps) -> Effect:
        family = self.loaded.family
        assert isinstance(family, Simulator)
        try:
            answer = family.what_if(self.loaded, steps, now=self.now, detail=Detail.OUTCOMES)
        except InputError as error:
            if not steps:
                raise
            return Effect(doubts={"": error.reason}, is_possible=False)
        return Effect.of(answer.with_doubts(now=self.now))

    def nodes_out(self, start: Effect) -> Iterator[NodeOut]:
        """Yield a row for each node that is up. `start` is the effect of no step."""
        faults = (f for f in single_faults(self.layout) if f.kind == "link" or not f.is_partial)
        # "split A" and "split B" can have the same sides, but differ in who reaches the witness.
        further = steps_in(dict.fromkeys(f.step for f in faults if f.single.kind != "shutdown"))
        effects: dict[Steps, Effect] = {}
        with keeping_workers():
            plans = self._plans(effects)
            # The costs come first, because the time limit may end the questions.
            questions = [steps for out, back in plans.values() for steps in _stages(out, back)]
            questions += ((fault,) for fault in further)
            questions += ((*out, fault) for out, _ in plans.values() for fault in further)
            effects |= self._effects([steps for steps in questions if steps not in effects])
        for host in hosts_of(self.layout):
            out, back = plans[host.name]
            while_out = effects[out]
            if self.now and not while_out.is_possible:
                continue  # The node is down already.
            exposures = {
                fault: effect
                for fault in further
                if (effect := _exposure(effects[fault,], while_out, effects[*out, fault]))
            }
            left_behind = Effect(frozenset(self.procedure.left_behind.get(host.name, ())))
            stages = (effects[steps] for steps in _stages(out, back))
            cost = _cost([*stages, left_behind]).beyond(start)
            leaving = (name for name, nodes in start.hosts.items() if nodes & host.names)
            moves = [name for name in leaving if while_out.hosts.get(name)]
            yield NodeOut(host, out, back, moves, cost, exposures)

    def _plans(self, effects: dict[Steps, Effect]) -> dict[str, tuple[Steps, Steps]]:
        """Return the steps that take each node out and bring it back, and add their `effects`."""
        hosts, procedure, plans = hosts_of(self.layout), self.procedure, {}
        if self.now:
            effects |= self._effects([*filter(None, procedure.drain.values())])
        for name in (host.name for host in hosts):
            drain, resume = procedure.drain.get(name, ()), procedure.resume.get(name, ())
            if drain in effects and not effects[drain].is_possible:
                drain = resume = ()  # The node is drained already, or down.
            plans[name] = (*drain, Step.of("shutdown", [name])), (Step.of("start", [name]), *resume)
        effects |= self._effects([out for out, _ in plans.values()])
        for host in hosts:
            out, back = plans[host.name]
            if any(nodes & host.names for nodes in effects[out].hosts.values()):
                # The shutdown waits for a service that cannot move, until the node is switched off.
                plans[host.name] = (*out, Step.of("crash", [host.name])), back
        return plans

    def _effects(self, questions: Sequence[Steps]) -> dict[Steps, Effect]:
        processes, seconds = self.limits.processes, self.limits.seconds
        found = map_within(self.effect, questions, processes, seconds, _TIMEOUTS * seconds)
        return {
            steps: Effect(doubts={"": effect.reason}) if isinstance(effect, NoResult) else effect
            for steps, effect in (dict.fromkeys(questions, _OUT_OF_TIME) | found).items()
        }


def _stages(out: Steps, back: Steps) -> list[Steps]:
    """Return the steps until the node is drained, until it is down, and until it is back."""
    return [*filter(None, (out[:-1], out, out + back))]


def _exposure(alone: Effect, while_out: Effect, both: Effect) -> Effect | None:
    """Return the further harm of a fault that the cluster survives `alone`, if there is any."""
    if not (alone.is_possible and both.is_possible) or "" in alone.stopped:
        return None
    known = alone.data_doubts.keys() | while_out.data_doubts.keys()
    doubts = {name: why for name, why in both.data_doubts.items() if name not in known}
    doubts |= {name: why for name, why in both.doubts.items() if name not in while_out.doubts}
    effect = replace(both.beyond(alone).beyond(while_out), doubts=doubts)
    return effect if effect.has_harm or doubts else None


def _cost(stages: Sequence[Effect]) -> Effect:
    """Add up the harm. A node that is shut down keeps its copies, so only writes can be lost."""
    losses = (pair for stage in stages for pair in stage.losses.items())
    return Effect(
        frozenset[str]().union(*(stage.stopped for stage in stages)),
        {name: loss for name, loss in losses if loss is DataLoss.RECENT_WRITES},
        frozenset[str]().union(*(stage.violations for stage in stages)),
        {name: why for stage in reversed(stages) for name, why in stage.doubts.items()},
        conditions=[text for stage in stages for text in stage.conditions],
    )
