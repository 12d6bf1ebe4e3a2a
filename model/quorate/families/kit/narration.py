"""Turns a run of a cluster spec into a table of events with a headline."""

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.checker.model import Context
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.partial import wording as partial_wording
from quorate.families.kit.partial.problem import (
    counted_kind,
)
from quorate.families.kit.partial.spec import PartialFaults
from quorate.families.kit.placement.wording import Hit, as_drawn
from quorate.families.kit.promises import Faults
from quorate.families.kit.runs import Cell, Counterexample, Look, Row, RunTable, Style, named
from quorate.families.kit.scenario import ask, listed, names_of
from quorate.families.kit.simulation import START
from quorate.families.kit.spec import ClusterSpec, Node
from quorate.families.kit.steps import titles_of
from quorate.spec.instance import SpecInstance, summary
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.spec.language import Role
from quorate.text import agreeing, written

_TRIGGERS = {
    "crash": "{} crashes",
    "shut_down": "{} is shut down",
    "isolate": "{} is isolated",
    "split": "a network partition separates {} from the other nodes",
    "lose_site": "site {} fails",
    "lose_risk": "{} fails",
    "evict": "node drains evict {}",
}
"""The clause for each fault of `CountedFaults` in a headline."""


@dataclass(frozen=True)
class Diagnosis:
    """The explanation of a counterexample's final state.

    The first of the `sentences` says what goes wrong, and the others say why. The diagram marks the
    `wrong` nodes, and labels nodes with their `causes`. If `consequence` is given, the headline of
    a counterexample with counted faults or given steps is "If <its faults>, <consequence>." The
    diagram leaves out the `unrelated_roles`.
    """

    sentences: Sequence[str]
    wrong: Collection[Node] = ()
    causes: Mapping[Node, str] = field(default_factory=dict)
    consequence: str = ""
    unrelated_roles: Collection[str] = ()


@dataclass(frozen=True)
class Narrator:
    """Describes the runs of one scenario, with the `service`, `style` and `cell` of its family."""

    cluster: Cluster
    faults: Faults
    service: str
    style: Style
    cell: Callable[[Any, Node], Cell]
    configured_leader: str = ""

    def counterexample(
        self, instance: SpecInstance, run: SpecRun, diagnosis: Diagnosis, context: Context
    ) -> Counterexample:
        serving = ask(instance, run.initial, lambda rules: rules.serving())
        hits = [hit for step in run.steps if (hit := Hit.of(self.cluster, step))]
        first = "".join(dict.fromkeys(f"{hit.choice}. " for hit in hits if hit.choice))
        if serving:
            first += f"{listed(serving)} {agreeing(serving, 'is', 'are')} {self.service}"
            is_as_configured = self.configured_leader in {"", *names_of(serving)}
            first += "." if is_as_configured else " after an earlier failover."
        elif not issubclass(instance.spec, PartialFaults):
            # A spec with partial faults may begin with an election, which is no outage.
            first += f"No node is {self.service}."
        absent = self.cluster.absent_members
        start = f"All members except {named(absent)} are up." if absent else START
        rows = [replace(self._row(instance, start, run.initial), detail=first)]
        reactions = {method.name for method in instance.with_role(Role.ACTION)}
        for number, step in enumerate(run.steps, 1):
            row = self._row(instance, self.event(instance, step), step.state)
            is_folded = number > 1 and step.action in reactions and row.cells == rows[-1].cells
            rows.append(replace(row, action=step.action, is_folded=is_folded))
        rows = [_without_roles(row, diagnosis.unrelated_roles) for row in rows]
        drawn = as_drawn(self.cluster, hits)
        table = RunTable(self.cluster.names, rows, self.style, drawn).marked(
            {node.name for node in diagnosis.wrong},
            {node.name: cause for node, cause in diagnosis.causes.items()},
        )
        sentences = tuple(diagnosis.sentences)
        if diagnosis.consequence and not self.faults.are_any:
            sentences = (f"{self._trigger(run)}, {diagnosis.consequence}.", *sentences[1:])
        return Counterexample(table, self.cluster.name, sentences, context)

    def _trigger(self, run: SpecRun) -> str:
        """Return the opening of a headline, which names the faults in the trace."""
        if self.faults.steps:
            return f'After the steps "{"; ".join(map(written, self.faults.steps))}"'
        if counted_kind(self.faults):
            return partial_wording.trigger(run)
        if any(step.action == "take_step" for step in run.steps):
            return f"If {written(self.faults.risk)} fails"
        faults = [
            hit.trigger
            if (hit := Hit.of(self.cluster, step))
            else _TRIGGERS[step.action].format(*map(listed, step.arguments.values()))
            for step in run.steps
            if step.action in _TRIGGERS
        ]
        return f"If {' and then '.join(faults)}" if faults else "Even without a fault"

    def table(
        self, instance: SpecInstance, events: Sequence[str], states: Sequence[SpecState]
    ) -> RunTable:
        rows = [self._row(instance, *pair) for pair in zip(events, states, strict=True)]
        return RunTable(self.cluster.names, rows, self.style, as_drawn(self.cluster))

    def event(self, instance: SpecInstance, step: SpecStep) -> str:
        """The docstring of the action, with an argument or an attribute in place of {name}."""
        if step.action == "take_step":
            if self.faults.risk:
                return f"{written(self.faults.risk)} fails."
            return titles_of(self.faults.sequence, START)[step.state["turn"]]
        is_partial = counted_kind(self.faults) or issubclass(instance.spec, PartialFaults)
        if is_partial and (clause := partial_wording.clause(step, opens_sentence=True)):
            return f"{clause}."
        if hit := Hit.of(self.cluster, step):
            return hit.event
        words = {name: listed(value) for name, value in {**step.state, **step.arguments}.items()}
        for base in instance.spec.__mro__:
            if step.action in vars(base) and (sentence := summary(vars(base)[step.action])):
                return re.sub(r"\{(\w+)\}", lambda name: words.get(name[1], name[0]), sentence)
        return f"{step.action}({', '.join(words[name] for name in step.arguments)})."

    def _row(self, instance: SpecInstance, event: str, state: SpecState) -> Row:
        cells = ask(instance, state, lambda rules: [self._cell(rules, node) for node in Node])
        pairs = zip(self.cluster.names, cells, strict=True)
        nodes = {name: [*cell.lines, *cell.roles, *_side(name, cell)] for name, cell in pairs}
        return Row(event, cells, data={"nodes": nodes})

    def _cell(self, rules: ClusterSpec, node: Node) -> Cell:
        if node not in rules.up:
            return Cell(("down",), Look.DOWN)
        cell, near = self.cell(rules, node), rules.reaches(node)
        if isinstance(rules, PartialFaults):
            # The cell names its cut links, so its partition shows only complete partitions.
            cell = partial_wording.with_faults(cell, rules, node)
            near = ClusterSpec.reaches(rules, node)
        if cell.look in {Look.ACTIVE, Look.WRONG} and node in rules.serving():
            cell = replace(cell, remark=self.style.legend.get(Look.ACTIVE, ""))
        elif cell.look is Look.WAITING and node not in rules.serving():
            cell = replace(cell, remark=self.style.legend.get(Look.WAITING, ""))
        if near == rules.up and node not in rules.isolated:
            return cell
        return replace(cell, partition=frozenset(n.name for n in near))


def _without_roles(row: Row, roles: Collection[str]) -> Row:
    cells = [
        replace(cell, roles=tuple(role for role in cell.roles if role not in roles))
        for cell in row.cells
    ]
    return replace(row, cells=cells)


def _side(name: str, cell: Cell) -> Iterator[str]:
    if cell.partition:
        yield (
            f"can reach {listed(cell.partition - {name})}"
            if len(cell.partition) > 1
            else "reaches no other node"
        )
