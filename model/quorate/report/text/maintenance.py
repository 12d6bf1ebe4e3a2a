"""The answer of `quorate maintenance`, as text, as JSON and as the review's table."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from quorate.checker.data_loss import DataLoss
from quorate.checker.family import Loaded
from quorate.checker.faults import FAULT_STEPS, Step, quoted
from quorate.checker.notes import NoteKind
from quorate.checker.procedure import Procedure
from quorate.checker.results import Mark
from quorate.errors import ALL_AS_EXPECTED, NOT_AS_EXPECTED, UNDECIDED
from quorate.report.maintenance import Effect, NodeOut, Planner
from quorate.report.text.notes import brief_caveat, warnings
from quorate.report.text.table import flowing, labelled
from quorate.text import (
    LISTED,
    abridged,
    agreeing,
    enumerated,
    escaped,
    number_of,
    written,
)

_REQUIRED_AS = {kind: fault for fault, kind in FAULT_STEPS.items()} | {"lose-link": "partition"}
_VIOLATIONS = {
    "lost-write": "an acknowledged write can be lost",
    "dual-activity": "a service can run twice",
    "split-brain": "a split brain is possible",
}
_MOST_FAULTS = 12
_ASSUMED = "The model assumes that copies catch up at once, so it cannot tell you when to go on."
_SCOPE = (
    "A service that moves may have to restart. Partial faults, failure domains and the loss of "
    "storage are not tried."
)


@dataclass(frozen=True)
class Row:
    """The sentences about `nodes` that fare alike. Each of the `exposures` is about some faults."""

    nodes: str
    cost: str
    exposures: Sequence[str]


@dataclass(frozen=True)
class Maintenance:
    """What happens if the `nodes` are taken out in this order, one at a time.

    `start` is the effect of no step. `doubt` says why the files rule out a pass.
    """

    loaded: Loaded[Any]
    procedure: Procedure
    start: Effect
    nodes: Sequence[NodeOut]
    doubt: str

    @classmethod
    def of(cls, planner: Planner) -> Maintenance:
        loaded, procedure = planner.loaded, planner.procedure
        start = planner.effect(())
        nodes = sorted(
            planner.nodes_out(start), key=lambda node: len({*node.moves} & {*procedure.primaries})
        )
        return cls(loaded, procedure, start, nodes, next(_doubts(planner, start), ""))

    @property
    def reason(self) -> str | None:
        """Why it is undecided whether some node can be taken out."""
        reasons = (why for node in self.nodes for why in node.cost.doubts.values())
        return next(reasons, self.doubt) or None

    @property
    def exit_code(self) -> int:
        if any(node.cost.has_harm for node in self.nodes):
            return NOT_AS_EXPECTED
        return UNDECIDED if self.reason else ALL_AS_EXPECTED

    @property
    def conditions(self) -> list[str]:
        return [*dict.fromkeys(text for node in self.nodes for text in node.cost.conditions)]

    @property
    def requirement(self) -> str | None:
        """The setting with which `check` rejects the exposures that stop a service."""
        exposures = (pair for node in self.nodes for pair in node.exposures.items())
        kinds = {_REQUIRED_AS[fault.kind] for fault, effect in exposures if effect.stopped}
        entries = ", ".join(f'{{ faults = ["reboot", "{kind}"] }}' for kind in sorted(kinds))
        return f"in_order = [{entries}]" if kinds else None

    @cached_property
    def rows(self) -> list[Row]:
        groups: list[list[NodeOut]] = []
        for node in self.nodes:
            alike = (group for group in groups if all(_are_alike(node, own) for own in group))
            if (group := next(alike, None)) is None:
                groups.append(group := [])
            group.append(node)
        return [*map(self._row, groups)]

    def _row(self, nodes: Sequence[NodeOut]) -> Row:
        exposures = {fault: effect for node in nodes for fault, effect in node.exposures.items()}
        by_harm: dict[str, list[Step]] = {}
        for fault in sorted(exposures, key=lambda fault: (not exposures[fault].has_harm, fault)):
            by_harm.setdefault(_in_words(exposures[fault]), []).append(fault)
        sentences = []
        for harm, faults in by_harm.items():
            steps = abridged([quoted([fault]) for fault in faults], _MOST_FAULTS)
            sentences.append(f"After {enumerated(steps, 'or')}, {harm}.")
        names = enumerated([written(node.host.name) for node in nodes], "or")
        if not (sentences or "" in {*nodes[0].cost.stopped, *nodes[0].cost.doubts}):
            sentences.append("No fault that the cluster otherwise survives does any further harm.")
        return Row(names, self._cost(nodes), sentences)

    def _cost(self, nodes: Sequence[NodeOut]) -> str:
        cost, moves = nodes[0].cost, [*dict.fromkeys(name for node in nodes for name in node.moves)]
        harm = _in_words(cost) or "nothing stays down, and no data is lost"
        if not moves:
            return f"No service moves; {harm}."
        labels = (self.procedure.primaries.get(name, written(name)) for name in moves)
        is_certain = not nodes[1:] and all(len(self.start.hosts[name]) == 1 for name in moves)
        where = "" if is_certain else f", if {agreeing(moves, 'it is', 'they are')} on the node"
        return f"The drain moves {enumerated(abridged([*labels], LISTED))}{where}; {harm}."

    @property
    def order(self) -> str:
        labels = self.procedure.primaries
        primaries = {name: nodes for name, nodes in self.start.hosts.items() if name in labels}
        if not primaries:
            return "Take one node at a time, in any order."
        what = enumerated(abridged([labels[name] for name in primaries], LISTED))
        last = [
            node for node in self.nodes if node.host.names & frozenset().union(*primaries.values())
        ]
        first = [written(node.host.name) for node in self.nodes if node not in last]
        opening = f"start with {enumerated(abridged(first, LISTED))}, and " if first else ""
        if len(last) == 1:
            ending = f"{written(last[0].host.name)}, which has {what}"
        else:
            ending = f"the one that has {what}"
        return f"Take one node at a time; {opening}finish with {ending}."

    @property
    def verdict(self) -> str:
        if harmful := [written(node.host.name) for node in self.nodes if node.cost.has_harm]:
            names = enumerated(abridged(harmful, LISTED), "or")
            return f"Taking out {names} can stop a service or lose data."
        if self.reason:
            return escaped(f"It is unknown whether each node can be taken out: {self.reason}.")
        opening = "Any one node can be taken out without leaving a service down or losing data"
        if self.conditions:
            opening += f", on {number_of(len(self.conditions), 'condition')}"
        if any(node.exposures for node in self.nodes):
            return f"{opening}, unless something else fails meanwhile."
        return f"{opening}."

    def advice(self) -> Iterator[tuple[str, str]]:
        """Yield what to do on the night, with a label for each line."""
        yield from (("drain", command) for command in self.procedure.commands)
        for until, command in self.procedure.waits:
            yield "wait", f"Before the next node, wait until {until}: {command}"
        yield "note", _ASSUMED
        if not self.start.doubts:
            yield "order", self.order
        if self.requirement:
            yield "require", "To make quorate check reject the outages, add this under [survives]:"
            yield "", self.requirement
        yield from (("only if", text) for text in self.conditions)

    def lines(self, *, verbose: bool = False) -> Iterator[str]:
        family = self.loaded.family
        yield flowing(family.describe(self.loaded.config))
        for row in self.rows if self.nodes and "" not in self.start.doubts else ():
            yield from ("", flowing(f"Taking out {row.nodes}"), flowing(labelled("cost", row.cost)))
            yield from (flowing(labelled("exposed", text)) for text in row.exposures)
        yield ""
        for label, text in self.advice():
            # A setting stays on one line, so that it can be pasted.
            yield flowing(labelled(label, text)) if label else labelled(label, text)
        yield from warnings(self.loaded)
        for node in self.nodes if verbose else ():
            yield flowing(labelled("steps", quoted(node.steps + node.return_steps)))
        yield flowing(_SCOPE)
        if family.caveat and (verbose or brief_caveat(family.caveat)):
            yield flowing(family.caveat)
        yield flowing(f"{Mark.of_exit_code(self.exit_code).name}: {self.verdict}")

    def to_json(self) -> dict[str, Any]:
        return {
            "cluster": self.loaded.config.name,
            "nodes": [*map(_node_json, self.nodes)],
            "drain": [*self.procedure.commands],
            "wait_for": [wait._asdict() for wait in self.procedure.waits],
            "order": self.order,
            "requirement": self.requirement,
            "conditions": self.conditions,
            "warnings": [line for line in warnings(self.loaded) if line],
            "reason": self.reason,
        }


def _doubts(planner: Planner, start: Effect) -> Iterator[str]:
    """Yield what `what-if` only assumes, although the files show that it may be false."""
    for doubt in planner.loaded.doubts:
        matters = any(map(doubt.affects_property, ("survives-crash", "comes-back-after-crash")))
        # With `now`, what-if drops the conditions that its start makes unnecessary.
        if matters and doubt.prevents_proof and doubt.condition in start.conditions:
            can_start_there = doubt.note.kind is NoteKind.NOW and not planner.now
            yield doubt.note.text + ("; --now starts from that state" if can_start_there else "")
    if planner.procedure.doubt:
        yield planner.procedure.doubt
    if start.stopped:
        yield f"{_names(start.stopped)} may be down before any node is taken out"


def _are_alike(one: NodeOut, other: NodeOut) -> bool:
    """Whether each node is to the other what the other is to it, and both are so to the rest."""

    def with_peer(node: NodeOut, peer: NodeOut) -> dict[object, Effect]:
        own = ((peer.host.name,),)
        return {f.kind if f.targets == own else f: effect for f, effect in node.exposures.items()}

    has_same_cost = one.cost == other.cost and bool(one.moves) == bool(other.moves)
    return has_same_cost and with_peer(one, other) == with_peer(other, one)


def _names(services: Iterable[str]) -> str:
    names = sorted(services)
    return "the cluster" if "" in names else enumerated(abridged([*map(written, names)], LISTED))


def _in_words(effect: Effect) -> str:
    """Describe the harm and the doubts in a clause, which is empty if there are none."""
    clauses = [f"{_names(effect.stopped)} can stop"] if effect.stopped else []
    for loss, what in ((DataLoss.ALL, "all data"), (DataLoss.RECENT_WRITES, "recent writes")):
        if losers := [name for name in effect.losses if effect.losses[name] is loss]:
            whose = "" if "" in losers else f" of {_names(losers)}"
            clauses.append(f"{what}{whose} can be lost")
    repeated = {"lost-write"} if effect.losses else set()
    clauses += (_VIOLATIONS[kind] for kind in sorted(effect.violations - repeated))
    if effect.doubts and "" not in effect.stopped:
        why = escaped(next(iter(effect.doubts.values())))
        clauses.append(f"the effect on {_names(effect.doubts)} is unknown ({why})")
    return ", and ".join(clauses)


def _effect_json(effect: Effect) -> dict[str, Any]:
    return {
        "stops_cluster": "" in effect.stopped,
        "stops": sorted(effect.stopped - {""}),
        "loses_data": bool(effect.losses) or "lost-write" in effect.violations,
        "violations": sorted(effect.violations),
        "reason": next(iter(effect.doubts.values()), None),
    }


def _node_json(node: NodeOut) -> dict[str, Any]:
    return {
        "node": node.host.name,
        "steps": [step.text for step in node.steps],
        "return_steps": [step.text for step in node.return_steps],
        "moves": [*node.moves],
        **_effect_json(node.cost),
        "exposed_to": [fault.text for fault in node.exposed_to],
        "further_faults": [
            {"fault": fault.text, **_effect_json(effect)}
            for fault, effect in node.exposures.items()
        ],
    }
