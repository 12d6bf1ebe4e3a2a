"""Tells and draws what happens to nodes and guests, and names the cause of a bad end."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import Any

from quorate.checker.model import Context
from quorate.families.corosync import explanation as quorum
from quorate.families.corosync.explanation import Standings
from quorate.families.kit.runs import Cell, Counterexample, Look, Row, RunTable, Style
from quorate.families.kit.scenario import ask, names_of
from quorate.families.proxmox.config import Config, NodeRule, ResourceRule
from quorate.families.proxmox.model import Rules
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.spec.language import Sort
from quorate.text import abridged, agreeing, enumerated, number_of, written

_FEW = 4
STYLE = Style()


def called(config: Config, guests: Iterable[Any]) -> str:
    """Name the guests, as in "vm:100 (mail) and ct:101"."""
    every = [config.guest[getattr(guest, "name", guest)] for guest in guests]
    if len(every) > _FEW:
        return enumerated(abridged([written(guest.id) for guest in every], _FEW - 1, "others"))
    return enumerated([written(f"{g.id} ({g.name})" if g.name else g.id) for g in every])


def rule_name(rule: NodeRule | ResourceRule) -> str:
    kind = "rule"
    if isinstance(rule, NodeRule) and rule.is_group:
        kind = "restricted group" if rule.strict else "group"
    elif isinstance(rule, NodeRule) and rule.strict:
        kind = "strict rule"
    return f"the {kind} {written(rule.name)}"


def why_down(
    config: Config,
    instance: SpecInstance,
    state: SpecState,
    guest: Any,
    name: str,
    *,
    is_certain: bool = True,
) -> str:
    """Explains why a guest is down after the cluster has settled, as the predicate of a sentence.
    `guest` is the member of the spec that stands for the guest `name`."""
    stays, fails, loses = (f"{v}s" if is_certain else f"can {v}" for v in ("stay", "fail", "lose"))
    cluster, status = config.cluster, state["status"][guest]
    node = min(state["runs"][guest], default=state["located"][guest])
    where = quorum.listed(cluster, [node])
    if state["runs"][guest] or status == "error":
        cause = ask(instance, state, lambda rules: _without_disks(config, rules, guest, name, node))
        if status == "error":
            return f"{fails} to start on {where} (HA state error): {cause}"
        return f"{loses} access to its disks on {where}: {cause}"
    if status == "freeze":
        return f"{stays} frozen until {where} returns (shutdown policy {config.shutdown_policy})"
    if not state["quorate"]:
        return f"{stays} down because no node is quorate"
    if status == "recovery":
        cause = ask(instance, state, lambda rules: _without_node(config, rules, guest, name))
        return f"{stays} down with no eligible node (HA state recovery): {cause}"
    if node in state["running"] and state["ring"][node] & state["quorate"]:
        return f"{stays} down on {where}, which is in the HA manager's partition but not quorate"
    return f"{stays} down because HA is disarmed"


def _without_disks(config: Config, rules: Any, guest: Any, name: str, node: Any) -> str:
    own, facts, nodes = config.guest[name], Rules.of(config), config.cluster
    if node not in rules.disks[guest]:
        for storage in (config.storage[storage] for storage in own.storages):
            if storage.nodes is not None and node.name not in storage.nodes:
                return f"that node does not have the storage {written(storage.name)}"
        for network, allowed in own.networks:
            if node.name not in allowed:
                return f"that node does not have the network {written(network)}"
        if own.tied_by:
            return f"it needs {written(own.tied_by[0])} on {quorum.listed(nodes, [own.node])}"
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
        vote = " (the QDevice has no vote in Ceph)" if nodes.device else ""
        causes.append(f"{left} of {number_of(every, 'Ceph monitor')} is not a majority{vote}")
    zoned = sorted(rules.pools[guest]) if facts.needs(name).zoned else []
    if inactive := [pool for pool in zoned if not rules.is_active(pool, node)]:
        left, least = max(0, rules.copies_left(inactive[0], node)), rules.min_size[inactive[0]]
        causes.append(
            f"by its CRUSH rule, Ceph may have only {left} of {rules.copies[inactive[0]]} copies, "
            f"and min_size is {least}"
            if left < least
            else "in stretch mode, Ceph needs a copy in each site that is not completely down"
        )
    elif not rules.has_copies(guest, node):
        pool = min(facts.pools(own), key=facts.spare_copies)
        left = max(
            0, min(pool.size, len(rules.osd_hosts)) - len(rules.osd_hosts - rules.ring[node])
        )
        causes.append(
            f"Ceph may have only {left} of {pool.size} copies, and min_size is {pool.min_size}"
        )
    return "; also, ".join(causes) or "Ceph was unavailable when the guest was started"


def _without_node(config: Config, rules: Any, guest: Any, name: str) -> str:
    facts, allowed = Rules.of(config), rules.eligible(guest)
    node_rule = facts.node_rule.get(name)
    if not rules.managed() - rules.maintenance or not (allowed or node_rule):
        return "all remaining nodes are in maintenance mode"
    if not allowed:
        return f"no node of {rule_name(node_rule)} is available" if node_rule else ""
    apart = _keeping_apart(config, name)
    taken = quorum.listed(config.cluster, rules.taken(guest) & allowed)
    only = f", and {rule_name(node_rule)} allows no other node" if node_rule else ""
    return f"{enumerated(apart[:_FEW])} {agreeing(apart, 'keeps', 'keep')} it off {taken}{only}"


def _keeping_apart(config: Config, name: str) -> list[str]:
    facts = Rules.of(config)
    partners = facts.bundle[name] | facts.needs(name).apart
    return [
        rule_name(rule)
        for rule in config.resource_rules
        if not (rule.together or rule.dropped) and len(partners.intersection(rule.guests)) > 1
    ]


def _copies_elsewhere(config: Config, guest: Any, rules: Any) -> frozenset[str]:
    """The nodes that have the guest's disks, if it fails because its own node does not."""
    is_missing = rules.status[guest] == "error" and rules.located[guest] not in rules.disks[guest]
    own = config.guest[guest.name]
    is_about_disks = is_missing and not (own.tied_by or own.networks)
    return names_of(rules.disks[guest] if is_about_disks else ())


def _too_few_votes(now: Standings, nodes: Iterable[str]) -> dict[str, str]:
    return {
        node: f"{now[node].total} of {now[node].expected} votes, needs {now[node].quorum}"
        for node in nodes
        if now[node].total < now[node].quorum
    }


def _obstacles(config: Config, rules: Any, guest: Any) -> dict[str, str]:
    """`why_down` for the picture: what keeps the guest from working on each node."""
    status, node = rules.status[guest], min(rules.runs[guest], default=rules.located[guest])
    if rules.runs[guest] or status == "error":
        if _copies_elsewhere(config, guest, rules):
            return {node.name: f"no copy of the disks of {written(guest.name)}"}
        return {node.name: _without_disks(config, rules, guest, guest.name, node)}
    if status == "freeze":
        return {node.name: f"the shutdown policy {config.shutdown_policy}"}
    if status != "recovery":
        return {}
    node_rule, obstacles = Rules.of(config).node_rule.get(guest.name), {}
    for node in rules.managed():
        if node in rules.maintenance:
            obstacles[node.name] = "maintenance mode"
        elif node_rule and node not in rules.eligible(guest):
            obstacles[node.name] = f"not in {rule_name(node_rule)}"
        elif (apart := _keeping_apart(config, guest.name)) and node in rules.taken(guest):
            keep = agreeing(apart, "keeps", "keep")
            obstacles[node.name] = f"{enumerated(apart[:_FEW])} {keep} {written(guest.name)} off"
    return obstacles


def cells(
    config: Config,
    now: Standings,
    armed: frozenset[str],
    reset: frozenset[str],
    roles: Mapping[str, Sequence[str]],
) -> list[Cell]:
    """Return a diagram cell for each node, with its `roles` and whether it was just `reset`."""

    def cell(node: str) -> Cell:
        standing, own = now.get(node), tuple(map(written, roles.get(node, ())))
        if node in reset:
            return Cell(("reset",), Look.RESET, own, remark="by its watchdog")
        if standing is None:
            return Cell(("down",), Look.DOWN, own)
        watchdog = ", watchdog armed" if node in armed else ""
        if not standing.is_decided:
            return Cell((f"re-forming{watchdog}",), Look.IDLE, own, quorum.side_of(now, node))
        look = Look.ACTIVE if standing.is_quorate else Look.WAITING
        status = "quorate" if standing.is_quorate else "no quorum"
        return Cell((status + watchdog,), look, own, quorum.side_of(now, node))

    return [cell(node) for node in config.cluster.names]


def explain(
    config: Config, instance: SpecInstance, run: SpecRun, context: Context
) -> Counterexample:
    """Explain a trace of an instance that differs from this one only in names."""
    steps = tuple(
        SpecStep(step.action, _renamed(step.arguments, instance), _renamed(step.state, instance))
        for step in run.steps
    )
    named = _NamedRun(config, instance, SpecRun(_renamed(run.initial, instance), steps), context)
    table = RunTable(config.cluster.names, [*named.rows()], STYLE, config.cluster)
    ending = named.ending()
    if context.mutant:
        table = table.marked(ending.wrong)
    else:
        table = table.marked(ending.wrong, ending.causes, named.device_cause())
    return Counterexample(table, config.name, ending.sentences, context)


def _renamed(value: Any, instance: SpecInstance) -> Any:
    match value:
        case Sort():
            return instance.members[type(value)][value.index]
        case dict():
            return {_renamed(k, instance): _renamed(v, instance) for k, v in value.items()}
        case set() | frozenset() | tuple():
            return type(value)(_renamed(item, instance) for item in value)
    return value


@dataclass(frozen=True)
class _Ending:
    """The conclusion of a run, the nodes on which it goes `wrong`, and the cause on each."""

    sentences: tuple[str, ...]
    wrong: Collection[str]
    causes: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class _NamedRun:
    """A run in the names of the configuration."""

    config: Config
    instance: SpecInstance
    run: SpecRun
    context: Context

    def _nodes(self, nodes: Iterable[Any], singular: str = "", plural: str = "") -> str:
        every = [*nodes]
        names = quorum.listed(self.config.cluster, every)
        return f"{names} {agreeing(every, singular, plural)}".strip()

    @cached_property
    def _states(self) -> list[SpecState]:
        return [self.run.initial, *(step.state for step in self.run.steps)]

    @cached_property
    def _votes(self) -> list[quorum.Moment]:
        return quorum.moments(self.config.cluster, self.instance, self.run)

    def _reset_by(self, number: int) -> frozenset[str]:
        """The nodes that reset themselves in this step."""
        if self.run.steps[number - 1].action != "reset":
            return frozenset()
        return names_of(self._states[number - 1]["running"] - self._states[number]["running"])

    def rows(self) -> Iterator[Row]:
        yield self._row(0, self._start(), frozenset())
        votes_matter = any(
            len(quorum.quorate_rings(votes.now)) > 1
            or not all(standing.is_quorate for standing in quorum.alike(votes.now))
            for votes in self._votes
        )
        for number, step in enumerate(self.run.steps, 1):
            reset, votes = self._reset_by(number), self._votes[number]
            row = self._row(number, self._event(step, reset) or votes.event, reset)
            yield replace(row, detail=votes.counts if votes_matter else "", action=step.action)

    def _row(self, number: int, event: str, reset: frozenset[str]) -> Row:
        state, now = self._states[number], self._votes[number].now
        armed = names_of(state["watched"])
        guests = {
            guest.name: {
                "node": node.name,
                "state": state["status"][guest],
                "runs_on": sorted(names_of(state["runs"][guest])),
            }
            for guest, node in state.get("located", {}).items()
        }
        data = {"nodes": quorum.as_json(now), "armed": sorted(armed), "guests": guests}
        roles, notes = self._guests(state)
        bare = cells(self.config, now, armed, reset, roles)
        shown = [
            replace(cell, lines=(*cell.lines, *abridged(notes.get(node, []), _FEW)))
            for node, cell in zip(self.config.cluster.names, bare, strict=True)
        ]
        device = quorum.device_cell(self.config.cluster, self._votes[number])
        return Row(event, shown, data=data, witness=device)

    def _start(self) -> str:
        state, config = self.run.initial, self.config
        if "located" not in state:
            watched = self._nodes(state["watched"], "has", "have")
            return f"All nodes are up. {watched} HA guests and therefore an armed watchdog."
        places = [
            f"{called(config, [guest])} runs on {self._nodes([node])}"
            for guest, node in state["located"].items()
        ]
        start = f"{enumerated(abridged(places, _FEW, 'more run'))}."
        if state["maintenance"]:
            start += f" {self._nodes(state['maintenance'], 'is', 'are')} in maintenance mode."
        return start

    def _event(self, step: SpecStep, reset: frozenset[str]) -> str:
        given, after = step.arguments, step.state
        node = self._nodes([given["node"]]) if "node" in given else ""
        guest = called(self.config, [given["guest"]]) if "guest" in given else ""
        if step.action == "start_guest":
            node = self._nodes([after["located"][given["guest"]]])
            has_failed = after["status"][given["guest"]] == "error"
            return f"{guest} {'fails to start' if has_failed else 'starts'} on {node}."
        if step.action == "reset":
            they = self._nodes(
                reset, "self-fences, stopping all its", "self-fence, stopping all their"
            )
            return f"After 60 s without quorum, {they} guests."
        manager = "The HA manager"
        if "manager" in after and len({frozenset(after["ring"][n]) for n in after["quorate"]}) > 1:
            manager += f" on {self._nodes([after['manager']])}"
        return {
            "fence": f"{manager} acquires {node}'s lock after 120 s and considers {node} fenced.",
            "recover": f"{manager} recovers {guest} to {node}.",
            "move": f"{manager} migrates {guest} to {node}.",
            "rebalance": f"{manager} migrates {guest} to {node}, to balance the load.",
            "migrate": f"An operator migrates {guest} to {node}.",
            "take_over": f"{node} becomes the HA manager of its partition.",
            "go_idle": f"The LRM on {node} goes idle and disarms its watchdog.",
            "enter_maintenance": f"{node} enters maintenance mode.",
            "leave_maintenance": f"{node} leaves maintenance mode.",
            "rejoin": f"{node} starts and rejoins the cluster.",
            "set_expected": f"An operator runs pvecm expected on {node}.",
        }.get(step.action, "")

    def _guests(self, state: SpecState) -> tuple[dict[str, list[str]], dict[str, list[str]]]:
        """The words for what runs on each node, and for what does not."""
        roles = dict[str, list[str]]()
        notes = {node.name: ["maintenance"] for node in state.get("maintenance", ())}
        for guest, node in state.get("located", {}).items():
            status = state["status"][guest]
            for place in state["runs"][guest]:
                works = ask(self.instance, state, lambda s, g=guest, n=place: s.has_disks(g, n))  # type: ignore[misc]
                roles.setdefault(place.name, []).append(f"{guest} {'runs' if works else 'no disk'}")
            if node not in state["runs"][guest]:
                word = "down" if status == "placed" else status
                notes.setdefault(node.name, []).append(f"{written(guest.name)} {word}")
        for name in self._copies:
            notes.setdefault(name, []).append("has the disks")
        return roles, notes

    @cached_property
    def _copies(self) -> frozenset[str]:
        """Where the disks are that the guest in question lacks in the end."""
        last = self._states[-1]
        if not last.get("asked"):
            return frozenset()
        guest = min(last["asked"], key=lambda guest: guest.index)
        return ask(self.instance, last, partial(_copies_elsewhere, self.config, guest))

    def device_cause(self) -> str:
        """Explain the QDevice's part in the loss of quorum, ignoring the resets that follow."""
        moments = self._votes[-1:] if self._states[-1]["quorate"] else self._votes
        causes = (quorum.device_cause(self.config.cluster, moment) for moment in moments)
        return next(filter(None, causes), "")

    def ending(self) -> _Ending:
        state, config = self._states[-1], self.config
        if "located" not in state:
            reset = self._reset_by(len(self.run.steps))
            causes = _too_few_votes(self._votes[-2].now, reset)
            return _Ending((*self._about_resets(),), reset, causes)
        asked = sorted(state["asked"], key=lambda guest: guest.index)
        guest, name = asked[0], called(config, asked[:1])
        if "manager" in state:
            when = quorum.split_brain_trigger(self.run)
            twice = f"{when}, {name} can run on {self._nodes(state['runs'][guest])} at once."
            why = (
                "Both partitions are quorate, so each has its own HA manager and locks (rules Q4 "
                "and Q5)."
            )
            return _Ending(
                (twice,) if self.context.mutant else (twice, why),
                names_of(state["runs"][guest]),
                quorum.split_causes(config.cluster, self._votes[-1].now),
            )
        if "named" in state:
            return self._about_rules(asked)
        # Elsewhere, the outcome may depend on the node that the HA manager chooses.
        is_certain = not state["quorate"] and len(self.run.steps) <= 1
        outcome = why_down(config, self.instance, state, guest, guest.name, is_certain=is_certain)
        down = f"{quorum.fault_trigger(config.cluster, self.run)}, {name} {outcome}."
        causes = ask(self.instance, state, lambda rules: _obstacles(config, rules, guest))
        running = names_of(state["running"])
        if not state["quorate"]:
            causes = causes or _too_few_votes(self._votes[-1].now, running)
        wrong = causes.keys() & running or running or {state["located"][guest].name}
        return _Ending((down, *self._why()), wrong, causes)

    def _why(self) -> Iterator[str]:
        state, now = self._states[-1], self._votes[-1].now
        if self.context.mutant:
            return
        if not state["quorate"] and now:
            best, names = max(quorum.alike(now).items(), key=lambda pair: pair[0].total)
            votes = quorum.arithmetic(self.config.cluster, best)
            yield f"{self._nodes(names, 'has', 'have')} {votes}."
            yield from quorum.why_device_is_missed(self.config.cluster, self._votes[-1])
            armed = Rules.of(self.config).armed & now.keys()
            if armed and not self.config.disarmed:
                verb = "self-fences, stopping all its", "self-fence, stopping all their"
                yield f"After 60 s, {self._nodes(armed, *verb)} guests (rule W8)."
        elif any(state["status"][g] == "error" for g in state["asked"]):
            yield (
                "The HA manager picks a node by load and name, without checking where the disks "
                "are (rule S2)."
            )

    def _about_resets(self) -> Iterator[str]:
        config = self.config
        when = f"{quorum.fault_trigger(config.cluster, self.run)},"
        reset = self._reset_by(len(self.run.steps))
        if not self.run.steps[0].state["quorate"]:
            when, reset = (
                f"{when} no node is quorate, so",
                names_of(self.run.steps[0].state["watched"]),
            )
        # Only stopped HA guests may not have armed it.
        if certain := reset & Rules.of(config).armed:
            reset, they = certain, self._nodes(certain, "self-fences", "self-fence")
        else:
            they = self._nodes(reset, "may self-fence", "may self-fence")
        here = (guest for guest in config.guests if guest.node in reset)
        guests = [guest.id for guest in here if guest.state not in {"stopped", "disabled"}]
        yield f"{when} {they}{f', stopping {called(config, guests)}' if guests else ''}."
        yield "A node with an armed watchdog is reset if it stays without quorum (rule W2)."

    def _placement_trigger(self) -> str:
        verbs = {
            "fail": "crashes",
            "rejoin": "restarts",
            "enter_maintenance": "enters maintenance mode",
            "leave_maintenance": "leaves maintenance mode",
        }
        events = [
            f"{self._nodes([step.arguments['node']])} {verbs[step.action]}"
            for step in self.run.steps
            if step.action in verbs
        ]
        return f"If {' and then '.join(events)}" if events else "Even without a fault"

    def _about_rules(self, asked: Sequence[Any]) -> _Ending:
        state, config = self._states[-1], self.config
        rule: NodeRule | ResourceRule
        if asked[1:]:
            rule = next(r for r in config.resource_rules if r.name == self.context.about)
            node, guests = next(
                (node, here)
                for node in sorted(state["running"])
                if (here := [guest for guest in asked if node in state["runs"][guest]])[1:]
            )
            nodes = names_of([node])
            verb = "can run" if self.run.steps else "run"
            wrong = f"{called(config, guests)} {verb} together on {self._nodes([node])}"
        else:
            nodes = names_of(state["runs"][asked[0]])
            rule = next(
                r
                for r in config.node_rules
                if r.strict and asked[0].name in r.guests and not nodes <= dict(r.nodes).keys()
            )
            verb = "can run" if self.run.steps else "runs"
            wrong = f"{called(config, asked)} {verb} on {self._nodes(nodes)}"
        wrong = f"{self._placement_trigger()}, {wrong}"
        if rule.dropped:
            why = f"The rule is dropped because {rule.dropped} (rule R5)."
            causes = dict.fromkeys(nodes, f"{rule_name(rule)} is dropped")
            return _Ending(
                (f"{wrong}: the HA manager drops {rule_name(rule)}.", why), nodes, causes
            )
        against = f"{wrong}, which violates {rule_name(rule)}."
        return _Ending((against, "The HA manager corrects this by migration if it can."), nodes)
