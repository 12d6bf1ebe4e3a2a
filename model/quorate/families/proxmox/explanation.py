"""Tells and draws what happens to nodes and guests, and names the cause of a bad end."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from quorate.checker.explanation import Outline, OutlineStep, heading
from quorate.checker.model import Context
from quorate.drawing.captions import box_meaning, captioned, fitted, titled
from quorate.drawing.metrics import LEADING
from quorate.drawing.rows import Rows
from quorate.drawing.shapes import WRONG, Block, Box, Shape, Words
from quorate.families.corosync import explanation as quorum
from quorate.families.corosync.explanation import Standings
from quorate.families.proxmox.config import Config, NodeRule, ResourceRule
from quorate.families.proxmox.model import Rules, ask
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.spec.language import Sort
from quorate.text import LISTED, agreeing, capital, enumerated, number_of, written

_FEW = 4


def called(config: Config, guests: Iterable[Any]) -> str:
    """Such as "vm:100 (mail) and ct:101"."""
    every = [config.guest[getattr(guest, "name", guest)] for guest in guests]
    if len(every) > _FEW:
        first = [written(guest.id) for guest in every[: _FEW - 1]]
        return enumerated([*first, f"{len(every) - len(first)} others"])
    return enumerated([written(f"{g.id} ({g.name})" if g.name else g.id) for g in every])


def rule_name(rule: NodeRule | ResourceRule) -> str:
    if isinstance(rule, NodeRule) and rule.is_group:
        return f"the {'restricted ' * rule.strict}group {written(rule.name)}"
    return (
        f"the {'strict ' * (isinstance(rule, NodeRule) and rule.strict)}rule {written(rule.name)}"
    )


def why_down(
    config: Config, instance: SpecInstance, state: SpecState, guest: Any, name: str
) -> str:
    """Why a guest does not work in a state of rest, as the rest of a sentence that begins with it.
    `guest` is the member of the spec that stands for the guest `name`."""
    cluster, status = config.cluster, state["status"][guest]
    node = min(state["runs"][guest], default=state["located"][guest])
    where = quorum.listed(cluster, [node])
    if state["runs"][guest] or status == "error":
        cause = ask(instance, state, lambda rules: _without_disks(config, rules, guest, name, node))
        if status == "error":
            return f"cannot start on {where}, and ends in the state error: {cause}"
        return f"has no disk on {where}: {cause}"
    if status == "freeze":
        return f"is frozen until {where} is back, by the shutdown policy {config.shutdown_policy}"
    if not state["quorate"]:
        return "stays down, because no node is quorate"
    if status == "recovery":
        cause = ask(instance, state, lambda rules: _without_node(config, rules, guest, name))
        return f"stays in the state recovery, because the manager finds no node: {cause}"
    if node in state["running"] and state["ring"][node] & state["quorate"]:
        return f"stays down on {where}, which is not quorate, although its ring has a manager"
    return "stays down, because HA is disarmed"


def _without_disks(config: Config, rules: Any, guest: Any, name: str, node: Any) -> str:
    own, facts, nodes = config.guest[name], Rules.of(config), config.cluster
    if node not in rules.disks[guest]:
        for storage in (config.storage[storage] for storage in own.storages):
            if storage.nodes is not None and node.name not in storage.nodes:
                return f"that node does not have the storage {written(storage.name)}"
        if own.tied_by:
            return f"it needs {written(own.tied_by[0])} of {quorum.listed(nodes, [own.node])}"
        local = facts.not_replicated(own) or [
            s for s in own.storages if not config.storage[s].shared
        ]
        having = rules.disks[guest]
        copies = f"only {quorum.listed(nodes, having)} {agreeing(having, 'has', 'have')}"
        return f"the storage {written(local[0])} is not shared, and {copies} its disks"
    causes = []
    if not rules.has_monitors(node):
        left = len(rules.monitors & rules.ring[node]) + rules.other_monitors
        every = len(rules.monitors) + rules.other_monitors
        vote = " (the QDevice has no vote there)" * bool(nodes.device)
        causes.append(f"{left} of {number_of(every, 'Ceph monitor')} is no majority{vote}")
    zoned = sorted(rules.pools[guest]) if facts.needs(name).zoned else []
    if inactive := [pool for pool in zoned if not rules.is_active(pool, node)]:
        left, least = max(0, rules.copies_left(inactive[0], node)), rules.min_size[inactive[0]]
        causes.append(
            f"by its CRUSH rule, Ceph may have only {left} of {rules.copies[inactive[0]]} copies, "
            f"and min_size is {least}"
            if left < least
            else "in stretch mode, Ceph needs a copy in each site that is not wholly down"
        )
    elif not rules.has_copies(guest, node):
        pool = min(facts.pools(own), key=facts.spare_copies)
        left = max(
            0, min(pool.size, len(rules.osd_hosts)) - len(rules.osd_hosts - rules.ring[node])
        )
        causes.append(
            f"Ceph may have only {left} of {pool.size} copies, and min_size is {pool.min_size}"
        )
    return "; also, ".join(causes) or "Ceph did not answer when it was started"


def _without_node(config: Config, rules: Any, guest: Any, name: str) -> str:
    facts, allowed = Rules.of(config), rules.eligible(guest)
    node_rule = facts.node_rule.get(name)
    if not rules.managed() - rules.maintenance or not (allowed or node_rule):
        return "all that are left are in maintenance mode"
    if not allowed:
        return f"no node of {rule_name(node_rule)} is available" if node_rule else ""
    partners = facts.bundle[name] | facts.needs(name).apart
    apart = [
        rule_name(rule)
        for rule in config.resource_rules
        if not (rule.together or rule.dropped) and len(partners.intersection(rule.guests)) > 1
    ]
    taken = quorum.listed(config.cluster, rules.taken(guest) & allowed)
    only = f", and {rule_name(node_rule)} leaves no other" if node_rule else ""
    return f"{enumerated(apart[:_FEW])} {agreeing(apart, 'keeps', 'keep')} it off {taken}{only}"


@dataclass(frozen=True)
class Moment:
    """What happened, what the running nodes count, which are armed or were just `reset`, and the
    words in the box of each node."""

    event: str
    now: Standings
    counts: str = ""
    armed: frozenset[str] = frozenset()
    reset: frozenset[str] = frozenset()
    labels: Mapping[str, Sequence[str]] = field(default_factory=dict)


def _renamed(value: Any, instance: SpecInstance) -> Any:
    match value:
        case Sort():
            return instance.members[type(value)][value.index]
        case dict():
            return {_renamed(k, instance): _renamed(v, instance) for k, v in value.items()}
        case set() | frozenset() | tuple():
            return type(value)(_renamed(item, instance) for item in value)
    return value


def _names(members: Iterable[Any]) -> frozenset[str]:
    return frozenset(member.name for member in members)


@dataclass(frozen=True)
class GuestExplanation:
    config: Config
    instance: SpecInstance
    run: SpecRun
    context: Context

    @classmethod
    def of(
        cls, config: Config, instance: SpecInstance, run: SpecRun, context: Context
    ) -> "GuestExplanation":
        """The run is one of an instance that differs from this one only in names."""
        steps = (
            SpecStep(s.action, _renamed(s.arguments, instance), _renamed(s.state, instance))
            for s in run.steps
        )
        return cls(config, instance, SpecRun(_renamed(run.initial, instance), (*steps,)), context)

    def _nodes(self, nodes: Iterable[Any], singular: str = "", plural: str = "") -> str:
        every = [*nodes]
        names = quorum.listed(self.config.cluster, every)
        return f"{names} {agreeing(every, singular, plural)}".strip()

    @cached_property
    def _states(self) -> list[SpecState]:
        return [self.run.initial, *(step.state for step in self.run.steps)]

    @cached_property
    def moments(self) -> list[Moment]:
        result, states = [], self._states
        votes = quorum.moments(self.config.cluster, self.instance, self.run)
        for number, (state, moment) in enumerate(zip(states, votes, strict=True)):
            step, before = self.run.steps[number - 1] if number else None, states[number - 1]
            is_reset = step is not None and step.action == "reset"
            reset = _names(before["running"] - state["running"] if is_reset else ())
            event = (self._event(step, before, reset) or moment.event) if step else self._start()
            counts, armed = moment.counts if step else "", _names(state["watched"])
            result.append(Moment(event, moment.now, counts, armed, reset, self._labels(state)))
        return result

    def _start(self) -> str:
        state, config = self.run.initial, self.config
        if "located" not in state:
            watched = self._nodes(state["watched"], "has", "have")
            return f"All nodes run. {watched} HA guests, and so an armed watchdog."
        places = [
            f"{called(config, [guest])} runs on {self._nodes([node])}"
            for guest, node in state["located"].items()
        ]
        more = [f"{len(places) - _FEW} more run"] if places[_FEW:] else []
        resting = self._nodes(state["maintenance"], "is", "are")
        return f"{enumerated([*places[:_FEW], *more])}." + (
            f" {resting} in maintenance mode." if state["maintenance"] else ""
        )

    def _event(self, step: SpecStep, before: SpecState, reset: frozenset[str]) -> str:
        given, after = step.arguments, step.state
        node = self._nodes([given["node"]]) if "node" in given else ""
        guest = called(self.config, [given["guest"]]) if "guest" in given else ""
        if step.action == "start_guest":
            node = self._nodes([after["located"][given["guest"]]])
            has_failed = after["status"][given["guest"]] == "error"
            return f"{guest} {'fails to start' if has_failed else 'starts'} on {node}."
        if step.action == "reset":
            they = self._nodes(
                reset, "resets itself, with all its", "reset themselves, with all their"
            )
            return f"After 60 s without quorum, {they} guests."
        manager = "The manager"
        if "manager" in after and len({frozenset(after["ring"][n]) for n in after["quorate"]}) > 1:
            manager += f" on {self._nodes([after['manager']])}"
        return {
            "fence": f"{manager} gets the lock of {node} after 120 s, and takes it for fenced.",
            "recover": f"{manager} recovers {guest} to {node}.",
            "move": f"{manager} migrates {guest} to {node}.",
            "rebalance": f"{manager} migrates {guest} to {node}, to balance the load.",
            "migrate": f"An operator migrates {guest} to {node}.",
            "take_over": f"{node} becomes the manager of its partition.",
            "go_idle": f"The agent of {node} goes idle, and closes its watchdog.",
            "enter_maintenance": f"{node} enters maintenance mode.",
            "leave_maintenance": f"{node} leaves maintenance mode.",
            "rejoin": f"{node} starts, and joins the others.",
            "set_expected": f"An operator runs pvecm expected on {node}.",
        }.get(step.action, "")

    def _labels(self, state: SpecState) -> dict[str, list[str]]:
        labels = {node.name: ["maintenance"] for node in state.get("maintenance", ())}
        for guest, node in state.get("located", {}).items():
            status = state["status"][guest]
            for place in state["runs"][guest]:
                works = ask(self.instance, state, lambda s, g=guest, n=place: s.has_disks(g, n))  # type: ignore[misc]
                labels.setdefault(place.name, []).append(
                    f"{guest} {'runs' if works else 'no disk'}"
                )
            if node not in state["runs"][guest]:
                word = "down" if status == "placed" else status
                labels.setdefault(node.name, []).append(f"{guest} {word}")
        return labels

    @cached_property
    def conclusion(self) -> tuple[str, ...]:
        state, config = self._states[-1], self.config
        if "located" not in state:
            return (*self._about_resets(),)
        asked = sorted(state["asked"], key=lambda guest: guest.index)
        guest, name = asked[0], called(config, asked[:1])
        if "manager" in state:
            twice = f"{name} runs on {self._nodes(state['runs'][guest])} at once."
            why = "Both partitions are quorate, so each has its own locks (rules Q4 and Q5)."
            return (twice,) if self.context.mutant else (twice, why)
        if "named" in state:
            return self._about_rules(asked)
        return (
            f"{name} {why_down(config, self.instance, state, guest, guest.name)}.",
            *self._why(),
        )

    def _why(self) -> Iterator[str]:
        state, now = self._states[-1], self.moments[-1].now
        if self.context.mutant:
            return
        if not state["quorate"] and now:
            best, names = max(quorum.alike(now).items(), key=lambda pair: pair[0].total)
            votes = quorum.arithmetic(self.config.cluster, best)
            yield f"{self._nodes(names, 'has', 'have')} {votes}."
            armed = Rules.of(self.config).armed & now.keys()
            if armed and not self.config.disarmed:
                verb = "resets itself, with all its", "reset themselves, with all their"
                yield f"After 60 s, {self._nodes(armed, *verb)} guests (rule W8)."
        elif any(state["status"][g] == "error" for g in state["asked"]):
            yield "The manager chooses by load and name, not by where the disks are (rule S2)."

    def _about_resets(self) -> Iterator[str]:
        config, fault = self.config, self.run.steps[0].arguments
        when = f"If {self._nodes([fault['node']])} is down"
        if fault["kind"] == "partition":
            sides = fault["side"], self.run.initial["running"] - fault["side"]
            when = f"If the network splits into {' | '.join(map(self._nodes, sides))}"
        reset = self.moments[-1].reset
        if not self.run.steps[0].state["quorate"]:
            when, reset = f"{when}, no node is quorate", self.moments[1].armed
        # Only stopped HA guests may not have armed it.
        reset, may = (
            (certain, "") if (certain := reset & Rules.of(config).armed) else (reset, "may ")
        )
        they = self._nodes(reset, f"{may}reset{'s' * (not may)} itself", f"{may}reset themselves")
        here = (guest for guest in config.guests if guest.node in reset)
        guests = [guest.id for guest in here if guest.state not in {"stopped", "disabled"}]
        yield f"{when}, and {they}{f', with {called(config, guests)}' if guests else ''}."
        yield "An armed watchdog is fed only while its node is quorate (rule W2)."

    def _about_rules(self, asked: Sequence[Any]) -> tuple[str, ...]:
        state, config = self._states[-1], self.config
        rule: NodeRule | ResourceRule
        if asked[1:]:
            rule = next(r for r in config.resource_rules if r.name == self.context.about)
            node, guests = next(
                (node, here)
                for node in sorted(state["running"])
                if (here := [guest for guest in asked if node in state["runs"][guest]])[1:]
            )
            wrong = f"{called(config, guests)} run together on {self._nodes([node])}"
        else:
            nodes = _names(state["runs"][asked[0]])
            rule = next(
                r
                for r in config.node_rules
                if r.strict and asked[0].name in r.guests and not nodes <= dict(r.nodes).keys()
            )
            wrong = f"{called(config, asked)} runs on {self._nodes(nodes)}"
        if rule.dropped:
            why = f"It does so because {rule.dropped} (rule R5)."
            return f"{wrong}: the manager drops {rule_name(rule)}.", why
        return (f"{wrong} now, against {rule_name(rule)}.", "The manager migrates it if it can.")

    def outline(self) -> Outline:
        def facts(moment: Moment, node: str) -> object:
            return moment.now.get(node), moment.labels.get(node)

        names, moments = self.config.cluster.names, self.moments
        steps = tuple(
            OutlineStep(
                f"{moment.event} {moment.counts}".strip(),
                tuple(node for node in names if facts(before, node) != facts(moment, node)),
            )
            for before, moment in zip([moments[0], *moments], moments, strict=False)
        )
        title = heading(self.context, self.config.name, len(self.run.steps), None)
        return Outline(title, steps, self.conclusion, actors=names)

    def text(self) -> str:
        return self.outline().text().removesuffix("\n")

    def data(self) -> dict[str, Any]:
        actions = [None, *(step.action for step in self.run.steps)]
        rows = zip(actions, self.outline().steps, self.moments, self._states, strict=True)
        steps = [
            {
                "number": number,
                "action": action,
                "sentences": [step.text],
                "nodes": quorum.as_json(moment.now),
                "armed": sorted(moment.armed),
                "guests": {
                    guest.name: {
                        "node": node.name,
                        "state": state["status"][guest],
                        "runs_on": sorted(_names(state["runs"][guest])),
                    }
                    for guest, node in state.get("located", {}).items()
                },
            }
            for number, (action, step, moment, state) in enumerate(rows)
        ]
        conclusion = {"sentences": list(self.conclusion)}
        return {
            "title": self.context.title,
            "loop_start": None,
            "steps": steps,
            "conclusion": conclusion,
        }

    def picture(self) -> str:
        outline = self.outline()
        return captioned(
            _table(self.config, self.moments, is_refutation=True),
            outline.heading,
            self.conclusion[0],
            steps=[step.text for step in outline.steps],
            reasons=self.conclusion[1:],
        ).source()


def picture_of(config: Config, course: Sequence[Moment], title: str) -> str:
    """Of a run that refutes nothing."""
    body = _table(config, course, is_refutation=False)
    return titled(body, [capital(title)], [moment.event for moment in course]).source()


_SIZE, _LANE, _GAP = 9.5, 108.0, 3.0
_QUORATE = box_meaning("quorate", 1, "#CFE8CF", "#2E7D32")
_BLOCKED = box_meaning("no quorum", 2, "#FBE9C6", "#9A6700")
_WAITING = box_meaning("has not decided yet", 3, "white", "#8A8A8A")
_RESET = box_meaning("reset by its watchdog", 4, "#E3D7F0", "#5E3C99")
_WRONG = box_meaning("refutes the claim", 90, "transparent", WRONG, 2.4)


def _cell(moment: Moment, node: str) -> tuple[Any, tuple[str, ...]]:
    """The meaning of the node's box, None if it has none, and its lines."""
    standing, labels = moment.now.get(node), [*map(written, moment.labels.get(node, ()))]
    labels = (
        labels if len(labels) <= _FEW else [*labels[: _FEW - 1], f"{len(labels) - _FEW + 1} more"]
    )
    if node in moment.reset or standing is None:
        return (_RESET, ("reset", *labels)) if node in moment.reset else (None, ("down", *labels))
    meaning, word = (_QUORATE, "quorate") if standing.is_quorate else (_BLOCKED, "no quorum")
    meaning, word = (meaning, word) if standing.is_decided else (_WAITING, "undecided")
    rings = [*dict.fromkeys(other.ring for other in moment.now.values() if other.is_decided)]
    side = (
        [f"partition {rings.index(standing.ring) + 1}"] if rings[1:] and standing.is_decided else []
    )
    return meaning, (word + ", armed" * (node in moment.armed), *side, *labels)


def _table(config: Config, course: Sequence[Moment], *, is_refutation: bool) -> Block:
    """A row for each moment and a column for each node. In a large cluster, nodes that fare alike
    share one."""
    names = config.cluster.names
    lanes: dict[object, list[str]] = {}
    for name in names:
        history = tuple(_cell(moment, name)[1] for moment in course)
        lanes.setdefault(history if len(names) > LISTED else name, []).append(name)
    heads = [
        fitted([quorum.listed(config.cluster, n)], _LANE - 4, _SIZE, True) for n in lanes.values()
    ]
    cells = [[_cell(moment, nodes[0]) for nodes in lanes.values()] for moment in course]
    line = _SIZE * LEADING
    rows = Rows.of((moment.event for moment in course), max(map(len, heads)) * line + 6, wide=190)
    heights = (max(2, *(len(lines) for _, lines in row)) * line + 12 for row in cells)
    rows = replace(rows, needed=tuple(heights))
    left, room = rows.right + 8, _LANE - 2 * _GAP
    width = left + _LANE * len(lanes)
    shapes: list[Shape] = [*rows.shapes(width)]
    for number, head in enumerate(heads):
        shapes.append(Words(f"node {number}", left + number * _LANE, 0, _LANE, head, _SIZE, True))
    for row, boxes in enumerate(cells):
        y, height = rows.tops[row] + _GAP, rows.tops[row + 1] - rows.tops[row] - 2 * _GAP
        for column, (meaning, lines) in enumerate(boxes):
            key, x = f"cell {row} {column}", left + column * _LANE + _GAP
            if meaning:
                box = replace(meaning.sample[0], key=key, x=x, y=y, width=room, height=height)
                shapes.append(replace(box, meaning=meaning))
            middle = y + (height - len(lines) * line) / 2
            shapes.append(Words(f"{key} words", x, middle, room, lines, _SIZE))
    if is_refutation:
        y = rows.tops[-2]
        frame = Box("violated", 0, y, width, rows.bottom - y, "transparent", WRONG, 2.4)
        shapes.append(replace(frame, meaning=_WRONG))
    return Block(width, rows.bottom, tuple(shapes))
