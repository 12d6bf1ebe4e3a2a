"""Puts the outcomes of given steps into words, data and pictures."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Any

from quorate.checker.data_loss import DataAnswer
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Steps
from quorate.checker.property_types import is_covered
from quorate.checker.waits import Wait
from quorate.errors import InputError
from quorate.families.kit.steps import PAUSE, REPAIR_KINDS, SLOW_REBOOT, UnknownStep
from quorate.families.windows.config import Group, WitnessKind
from quorate.families.windows.config.copies import may_use
from quorate.families.windows.config.exposure import links_of
from quorate.families.windows.config.groups import MOVES_ON
from quorate.families.windows.config.reach import lost_storage
from quorate.families.windows.config.steps import Snapshot, StepError, StepKind, read_steps
from quorate.families.windows.groups.claims.ownership import can_be_active_twice
from quorate.families.windows.groups.forecast import prefers_same_site
from quorate.families.windows.membership.claims.claimed_cluster import assumed_of_pool
from quorate.families.windows.membership.simulation.script import INSTANT, Script
from quorate.families.windows.membership.situation import Situation
from quorate.families.windows.note_types import OF_UNREADY_REPLICAS
from quorate.families.windows.property_types import PROPERTIES
from quorate.families.windows.readers import Imported, Unmodelled
from quorate.families.windows.readers.unmodelled import NO_DEPENDENCIES, UNREAD_LOGS
from quorate.families.windows.recovery.losses import ASSUMED, DIVERGED, UNPROTECTED, Losses
from quorate.families.windows.unmodelled import settings_about
from quorate.families.windows.waits import NO_FORMULA, Regroup, Waits, after_storage_loss
from quorate.families.windows.what_if.data import damage_of, data_answers
from quorate.families.windows.what_if.failed_resources import left_failed, resource_failures
from quorate.families.windows.what_if.further_failures import Failure
from quorate.families.windows.what_if.moves import move_conditions, move_violations, with_moves
from quorate.families.windows.what_if.outcomes import History, Moved, Outcomes, Running
from quorate.families.windows.what_if.overlaps import Overlap, overlaps
from quorate.families.windows.what_if.picture import picture
from quorate.families.windows.what_if.roles import DISK_FAILOVER, FORCED, Location, Roles
from quorate.families.windows.what_if.witness_hosts import WitnessHost, combined, witness_hosts
from quorate.report.text.what_if import (
    OutcomePicture,
    Service,
    Violation,
    WhatIf,
    WhatIfOutcome,
)
from quorate.text import LISTED, abridged, agreeing, enumerated, escaped, written

_OF_OWNERS = frozenset(
    {"next-owner", "right-owner", "anti-affinity", "never-together", "comes-back-after-crash"}
    | {"failback-happens", "failback-by-policy", "failback-needs-cause", "can-be-drained"}
)
"""A setting that affects none of these claims may keep a role offline, but does not move it."""
_IN_SNAPSHOT = {
    "node-down",
    "witness-offline",
    "current-votes",
    "not-online",
    "resource-not-ready",
    "running-together",
    "misplaced-role",
}
_NO_FAULTS = {
    *(kind for kind in StepKind if kind.value in REPAIR_KINDS),
    *(StepKind.DRAIN, StepKind.MOVE, StepKind.FORCE, StepKind.START_PREVENTED),
}
_UNTIMED = {StepKind.KILL, StepKind.FAIL, StepKind.STALL_DISK}
_NEVER_IDLE = {
    StepKind.DRAIN,
    StepKind.RESUME,
    StepKind.FAIL,
    StepKind.LOSE_STORAGE,
    StepKind.LOSE_LINK,
    StepKind.REPAIR_LINK,
    StepKind.HEAL,
    StepKind.CUT,
    StepKind.STALL_DISK,
    StepKind.REPAIR_DISK,
    StepKind.SERVICE_RECOVERY,
}
"""They happen, even if the model of membership has no action for them."""


def what_if(loaded: Loaded[Imported], given: Steps, detail: Detail, *, now: bool) -> WhatIf:
    snapshot = _snapshot(loaded) if now else None
    if now:
        # The answer starts from the exported state, so it does not assume that this is repaired.
        loaded = replace(loaded, notes=tuple(n for n in loaded.notes if n.id not in _IN_SNAPSHOT))
    try:
        return _answer(loaded, given, detail, snapshot)
    except UnknownStep as error:
        return WhatIf(loaded, given, reason=str(error))
    except StepError as error:
        raise InputError(str(error)) from None


def _answer(
    loaded: Loaded[Imported],
    given: Steps,
    detail: Detail,
    snapshot: Snapshot | None,
    host: WitnessHost | None = None,
) -> WhatIf:
    config = loaded.config
    steps = read_steps(given, config.cluster, snapshot, links_of(config.cluster, config.exposure))
    script = Script(config.cluster, steps, snapshot)
    if hosts := [*witness_hosts(config, script)]:
        cases = [
            (h, _answer(replace(loaded, config=h.config), given, detail, snapshot, h))
            for h in hosts
        ]
        return combined(WhatIf(loaded, given), cases)
    roles = {step.after.failed_role for step in steps if step.resource}
    for setting in config.unmodelled:
        if setting.affects_membership or any(_hides_dependents(setting, role) for role in roles):
            return WhatIf(loaded, given, reason=escaped(setting.reason))
    if script.why_unknown is not None:
        return WhatIf(loaded, given, reason=script.why_unknown)
    if not script.runs.first:
        raise InputError(
            "the nodes and votes in this export do not add up to a running cluster; export again "
            "once the cluster has settled, or leave out --now",
            loaded.source,
        )
    is_final = host is not None or detail is not Detail.FULL
    return _Answer(loaded, script, Outcomes(script), is_final, host).whole(given)


def _hides_dependents(setting: Unmodelled, role: str) -> bool:
    if setting.setting == UNREAD_LOGS or (setting.about and role not in setting.about):
        return False
    return not setting.claims or is_covered("online-needs-dependencies", setting.claims, PROPERTIES)


def _snapshot(loaded: Loaded[Imported]) -> Snapshot:
    if loaded.config.now is None:
        raise InputError(
            "--now needs an export that says of each node whether it is up or down; export the "
            'cluster with the State of Get-ClusterNode, or write steps such as "crash A"',
            loaded.source,
        )
    return loaded.config.now


@dataclass(frozen=True)
class _Answer:
    loaded: Loaded[Imported]
    script: Script
    outcomes: Outcomes
    is_final: bool = False
    """Whether to skip the search for the smallest further failure."""
    host: WitnessHost | None = None

    def whole(self, given: Steps) -> WhatIf:
        ends = self.outcomes.ends
        questions = (c.question for keys in ends.values() for c in self.outcomes.choices(keys[0]))
        outcomes = [*map(self._outcome, ends)]
        of_waits = (c for o in outcomes if o.wait for c in self._waits.conditions(o.wait))
        return WhatIf(
            self.loaded,
            given,
            outcomes=outcomes,
            depends_on=[*dict.fromkeys(questions)],
            course=[*self._course()],
            assumptions=[*self._assumptions(), *dict.fromkeys(of_waits), *self._conditions()],
            conditions=[*self._conditions()],
            isolated=self.script.faulty[-1].isolated,
            next_failure="" if self.is_final else self._last_sentence(),
        )

    def _conditions(self) -> Iterator[str]:
        """Yield what has to be assumed because the input omits it."""
        cluster, now = self.script.cluster, self.script.now
        if now is not None and len(now.members | now.joining) < len(cluster.nodes):
            yield "nodes that are down in the export are off, and the network works"
        if now is not None and cluster.witness is not None and now.witness_works is None:
            yield "the witness works, although the export does not say so"
        if any(setting.setting == NO_DEPENDENCIES for setting in self.loaded.config.unmodelled):
            yield "the dependencies that the export omits let each role start on any possible owner"
        end, witness_site = self.script.faulty[-1], cluster.site_of_witness
        has_disk_witness = cluster.witness and cluster.witness.kind is WitnessKind.DISK
        may_be_lost = any(witness_site in {None, site} or not site for _, site in end.lost_arrays)
        if has_disk_witness and may_be_lost and not end.witness_lost:
            yield "the witness disk is not on the failed storage; otherwise add lose-witness"
        yield from self._losses.conditions(damage_of(self.script))
        yield from move_conditions(self.script, self._with_moves.values())

    def _assumptions(self) -> Iterator[str]:
        cluster = self.script.cluster
        for sentence in self.script.sentences():
            is_late = sentence == INSTANT and any(map(any, map(self._transients, self._overlaps)))
            yield "apart from the overlaps shown, " + sentence if is_late else sentence
        if cluster.pool is not None:
            yield assumed_of_pool(cluster)
        yield from self._role_assumptions()
        if self._losses.stores:
            yield f"for the answer about data, {ASSUMED}"
        steps = self.script.steps
        if any(step.kind is StepKind.DRAIN for step in steps):
            yield (
                "a drain pauses the node, which keeps its vote, and moves the roles that can run "
                "elsewhere"
            )
        if any(step.text.casefold().startswith("pause") for step in steps):
            yield PAUSE
        if any(s.kind is StepKind.KILL for s in steps) and any(map(cluster.leases, cluster.groups)):
            yield "a lease protects the data after a kill as it does after an isolation (inferred)"
        if any(step.kind is StepKind.RESUME for step in steps):
            yield "a resumed node gets roles back as their failback settings say (-Failback Policy)"
        yield from self._failure_assumptions()
        numbers = [step.number for step in steps if step.kind is not StepKind.SERVICE_RECOVERY]
        if len({*numbers}) < len(numbers):
            yield SLOW_REBOOT

    def _role_assumptions(self) -> Iterator[str]:
        cluster, now = self.script.cluster, self.script.now
        if now is None and any(group.preferred_owners for group in cluster.groups):
            yield "a role with preferred owners starts on the first that can run it"
        if now is None and any(map(cluster.rivals, cluster.groups)):
            yield "roles with anti-affinity start on separate nodes if they can"
        if cluster.groups:
            apart = "apart from the steps, " if any(s.move for s in self.script.steps) else ""
            yield f"{apart}no role is moved by hand or to balance load"
        if cluster.groups and prefers_same_site(cluster):
            yield "the sites are fault domains in Windows, so a role tries its own site first"
        if any(group.automatic_failover_set for group in cluster.groups):
            yield "a replica is in sync once it runs in a cluster with the primary"
            yield "the cluster's health check can log in to SQL Server on every replica"
        if any(group.passed_over(cluster.nodes) for group in cluster.groups):
            yield MOVES_ON

    def _failure_assumptions(self) -> Iterator[str]:
        failures = [step for step in self.script.steps if step.kind is StepKind.FAIL]
        if any(step.may_restart for step in failures):
            yield "the killed process is any resource of the role, and its restart there may fail"
        if any(step.nodes and not step.may_restart for step in failures):
            yield "a role that is killed for good fails on that node until the node reboots"
        if any(step.resource for step in failures):
            yield "the resource keeps failing until its role leaves the node, but keeps its data"
            yield "resources that do not depend on each other may stop and start in any order"
        if any(not (step.nodes or step.resource) for step in failures):
            yield "any resource of the role fails, and keeps failing until the role leaves its node"
        if failures:
            unused = ", with no earlier failover" if self.script.now is None else ""
            yield f"all steps happen within one failover period (6 hours by default){unused}"
        if failures and failures[0] is not self.script.steps[-1]:
            yield "the failover threshold does not stop a takeover from a lost node"

    @cached_property
    def _with_moves(self) -> Mapping[History, History]:
        ends = (key for keys in self.outcomes.ends.values() for key in keys)
        return with_moves(self.script, {h for key in ends for h in self.outcomes.histories[key]})

    def _histories(self, running: Running) -> set[History]:
        ends = self.outcomes.ends[running]
        histories = {self._with_moves[h] for key in ends for h in self.outcomes.histories[key]}
        if host := self.host:
            return {replace(h, first_owners=((host.role, host.nodes),)) for h in histories}
        return histories

    def _course(self) -> Iterator[str]:
        every = [h for running in self.outcomes.ends for h in self._histories(running)]
        start = "Start" if self.script.now is None else "Now"
        lost = ", and the witness is down" if self.script.faulty[0].witness_lost else ""
        yield f"{start}: {_either({self._runs(h.running[0]) for h in every})}{lost}."
        for index, step in enumerate(self.script.steps):
            results = _either({self._result(history, index) for history in every})
            number = "  " if step.kind is StepKind.SERVICE_RECOVERY else f"{step.number}."
            yield f"{number} {written(step.text)}: {results}."

    def _result(self, history: History, index: int) -> str:
        before, after = history.running[index : index + 2]
        if move := self.script.steps[index].move:
            return self._move_result(history.move_at(index, move.role))
        if index in history.refused:
            why = "the others would lose quorum"
            if not any(self.script.steps[index].nodes & nodes for nodes in before):
                why = "the node is not in a running cluster"
            elif self.script.steps[index].nodes in before:
                why = "it is the last node"
            return f"refused, because {why}"
        step = self.script.steps[index]
        always_happens = step.kind in _NEVER_IDLE or step.nodes & self.script.faulty[index].frozen
        if index not in history.effective and not always_happens:
            is_down = step.kind in {StepKind.CRASH, StepKind.SHUTDOWN}
            return f"no effect, because it is {'down' if is_down else 'up'} already"
        pause = " after an outage" if index in history.outages and before and after else ""
        if after and (role := self.script.steps[index].after.failed_role):
            recovery = "is restarted, and then failed over, as far as its settings allow"
            if step.resource:
                recovery = f"loses {written(step.resource.name)}, if that resource is online"
            elif step.nodes:
                recovery = "is restarted or failed over if it runs there, as its settings allow"
            return f"{written(role)} {recovery}; {self._runs(after)}"
        return self._runs(after) + pause

    def _move_result(self, moved: Moved | None) -> str:
        if moved is None:
            return "refused, because the move is impossible in that case"
        target = self.outcomes.names.listed(moved.targets)
        if len(moved.targets) > 1:
            target = f"one of {target}"
        if moved.instance:
            target = f"the instance {written(moved.instance)}"
        verb = "is forced over" if moved.suspends else "is moved"
        loss = ", and data can be lost" if moved.loses_data else ""
        return f"{written(moved.role)} {verb} to {target}{loss}"

    def _runs(self, running: Running) -> str:
        names = self.outcomes.names
        clusters = [names.listed(nodes) for nodes in names.by_order(running)]
        if len(clusters) > 1:
            return f"{len(clusters)} clusters run (split brain), on {' and on '.join(clusters)}"
        return (
            f"{clusters[0]} {agreeing(next(iter(running)), 'runs', 'run')}"
            if running
            else "the cluster is down"
        )

    def _outcome(self, running: Running) -> WhatIfOutcome:
        names, ends = self.outcomes.names, self.outcomes.ends[running]
        situations = [*map(self.outcomes.situation, ends)]
        roles = self._placements[running]
        histories, pool = roles.histories, self.outcomes.volumes_online(running)
        example = [choice.answer for choice in self.outcomes.choices(ends[0])]
        example += [self.host.clause] if self.host else []
        failures, failed = [*resource_failures(roles)], left_failed(roles)
        votes = sorted({tally for seen in situations for tally in self._tallies(seen)})
        violations, brief = self._transients(running)
        faulty = self.script.faulty[-1]
        locations = self._locations(roles)
        waiting = frozenset[str]().union(*(seen.up - seen.running for seen in situations))
        forced = [
            frozenset[str]().union(*(n for n, f in zip(s.partitions, s.forced, strict=True) if f))
            for s in situations
        ]
        maybe_forced, fatal = frozenset[str]().union(*forced), self._fatal[running]
        pinned = [
            written(g.name)
            for g in self.script.cluster.groups
            if g.has_replicas and roles.is_pinned(g)
        ]
        losses = self._data_answers(running)
        details = {
            "For example if": enumerated(example),
            "Votes": self._votes(votes, running),
            "Forced state": maybe_forced
            and f"{names.listed(maybe_forced)}{'' if len({*forced}) == 1 else ', in some cases'}",
            "Up, but not a member": names.listed(waiting),
            "Frozen": names.listed(faulty.frozen),
            "Stalled disk": names.listed(faulty.stalled),
            "Storage pool": running
            and False in pool
            and f"at least one volume {'may be' if True in pool else 'is'} offline",
            **(self._roles(locations) if running else {}),
            "Can stay failed": enumerated([*map(written, failed)]),
            "No automatic failover": enumerated(pinned),
            "Next step": self._advice_on_votes(histories, locations),
            "Briefly": "; ".join(brief),
            "Next failure": len(self._fatal) > 1 and "; ".join(self._failures(fatal, running)),
        }
        data = {
            "example": example,
            "votes": [self._tally_data(tally) for tally in votes],
            "forced": names.ordered(maybe_forced),
            "waiting": names.ordered(waiting),
            "refused_steps": sorted(
                {self.script.steps[i].number for h in histories for i in h.refused}
            ),
            "interrupted": _known({bool(h.outages) for h in histories}),
            "pool_online": None if self.script.cluster.pool is None else _known(pool),
            "roles": [
                {
                    "name": name,
                    "owners": [*map(names.ordered, names.by_order(location.owners))],
                    "online": location.online,
                    "why": location.why or None,
                    "data": losses[name].to_json() if name in losses else None,
                }
                for name, location in locations.items()
            ],
            "resource_failures": [failure.to_json() for failure in failures],
            "failed_resources": failed,
            "next_failures": [
                {
                    "nodes": names.ordered(f.nodes),
                    "witness": f.witness,
                    "site": f.site,
                    "certain": c,
                }
                for f, c in fatal.items()
            ],
        }
        return WhatIfOutcome(
            [*map(names.ordered, names.by_order(running))],
            self._summary(running, locations),
            [
                *(detail for failure in failures for detail in failure.details()),
                *((label, str(text)) for label, text in details.items() if text),
            ],
            data,
            OutcomePicture(partial(picture, self.outcomes, roles)),
            [self._service(name, location) for name, location in locations.items()],
            violations=[*violations, *move_violations(self.script, histories)],
            is_degraded=False in pool
            or bool(lost_storage(self.script.cluster, damage_of(self.script)) or failed),
            wait=self._wait(running, locations),
            losses=(losses or self._losses.without_stores) if self.script.steps else {},
            has_storage=_known(pool) if False in pool else True,
            votes=[*dict.fromkeys(count for seen in situations for count in seen.vote_counts())],
        )

    def _summary(self, running: Running, locations: Mapping[str, Location]) -> str:
        """Say which nodes run, and whether the roles that were moved are online."""
        states = {True: "is online", False: "is offline", None: "may be offline"}
        moved = dict.fromkeys(step.move.role for step in self.script.steps if step.move and running)
        roles = (f"{written(role)} {states[locations[role].online]}" for role in moved)
        return "; ".join((self._runs(running), *roles))

    # Votes.

    def _tallies(self, seen: Situation) -> Iterator[_Tally]:
        """The votes that each cluster counts, or else those of the latest configuration."""
        order = self.script.cluster.node_names
        for nodes in seen.partitions or (frozenset[str](),):
            table = seen.votes_for(nodes) if nodes else seen.votes
            present = table.tally(nodes, seen.holds_witness(nodes))
            yield _Tally(
                tuple(index for index, name in enumerate(order) if name in nodes),
                tuple(index for index, name in enumerate(order) if table.nodes[name]),
                bool(table.witness),
                present,
                table.total,
                present > sum(table.nodes[name] for name in nodes),
            )

    def _advice_on_votes(
        self, histories: Collection[History], locations: Mapping[str, Location]
    ) -> str:
        """Say what to do if a forced failover has left a primary without a vote (rule L7)."""
        forced = {moved.role for history in histories for moved in history.moves if moved.suspends}
        primaries = {node for role in forced for node in locations[role].nodes}
        voteless = primaries & {node.name for node in self.script.cluster.nodes if not node.votes}
        if not voteless:
            return ""
        return (
            "Microsoft advises adjusting the votes after a forced failover, so set NodeWeight to 1 "
            f"on {self.outcomes.names.listed(voteless)} and review the other votes; this answer "
            "assumes unchanged votes"
        )

    def _named(self, indexes: Collection[int]) -> list[str]:
        return [self.script.cluster.node_names[index] for index in indexes]

    def _tally_data(self, tally: _Tally) -> dict[str, Any]:
        return {
            "counted_by": self._named(tally.members),
            "nodes": self._named(tally.voters),
            "witness": tally.witness,
            "present": tally.present,
            "total": tally.total,
        }

    def _votes(self, tallies: Sequence[_Tally], running: Running) -> str:
        names = self.outcomes.names
        similar = defaultdict[tuple[Any, ...], list[set[int]]](list)
        for t in tallies:
            similar[t.members, t.witness, t.present, t.total, t.holds_witness].append({*t.voters})
        texts = []
        for (members, witness, present, total, holds_witness), sets in similar.items():
            among = set[int]().union(*sets)
            options = [names.listed(self._named(voters)) for voters in sets]
            if len(sets) > 2 and all(len(among - voters) == 1 for voters in sets):
                losers = among - set.intersection(*sets)
                which = "one" if losers == among else f"one of {names.listed(self._named(losers))}"
                options = [f"{names.listed(self._named(among))}, except {which}"]
            voters = ", or ".join(abridged(options, LISTED, "other sets of nodes"))
            if witness:
                voters = f"{voters}, and the witness" if voters else "the witness"
            needed = f"{total // 2 + 1} needed"
            count = f"{present} of {total} present" if members else f"{total} in total"
            whose = f"for {names.listed(self._named(members))}, " if len(running) > 1 else ""
            absent = [names.listed(self._named(lost))] if (lost := among - {*members}) else []
            if witness and not holds_witness:
                absent.append("the witness")
            missing = f"; absent: {', and '.join(absent)}" if members and absent else ""
            texts.append(f"{whose}{voters} ({count}, {needed}{missing})")
        return ("; " if len(running) > 1 else "; or ").join(texts)

    # Roles.

    @cached_property
    def _placements(self) -> Mapping[Running, Roles]:
        return {
            running: Roles(self.script, running, self._histories(running), pool)
            for running in self.outcomes.ends
            for pool in [partial(self.outcomes.volumes_online, running)]
        }

    @cached_property
    def _overlaps(self) -> Mapping[Running, Sequence[tuple[Group, Overlap]]]:
        groups = self.script.cluster.groups
        return {
            running: [(group, found) for group in groups for found in overlaps(roles, group)]
            for running, roles in self._placements.items()
        }

    @cached_property
    def _losses(self) -> Losses:
        return Losses(self.loaded)

    def _data_answers(self, running: Running) -> Mapping[str, DataAnswer]:
        """Add the roles that can write in two places at once to what the copies show."""
        roles = self._placements[running]
        answers = {**data_answers(self._losses, roles)}
        twice = {g.name for g, overlap in self._overlaps[running] if self._danger(g, overlap)[0]}
        twice.update(m.role for h in roles.histories for m in h.moves if m.old_primaries)
        if any(len(clusters) > 1 for h in roles.histories for clusters in h.running):
            twice.update(
                answers.keys() - {g.name for g in self.script.cluster.groups if g.has_replicas}
            )
        for group, _ in self._overlaps[running]:
            if group.name in answers and self._losses.is_protection_unknown(group):
                answers[group.name] = DataAnswer.worst([answers[group.name], UNPROTECTED])
        return {n: DataAnswer.worst([a, DIVERGED]) if n in twice else a for n, a in answers.items()}

    @cached_property
    def _waits(self) -> Waits:
        return Waits(self.loaded.config)

    def _wait(self, running: Running, locations: Mapping[str, Location]) -> Wait | None:
        """Estimate the wait after the last step, if that is a fault."""
        cluster, roles, steps = self.script.cluster, self._placements[running], self.script.steps
        own = [n for n, step in enumerate(steps) if step.kind is not StepKind.SERVICE_RECOVERY]
        if not own or steps[last := own[-1]].kind in _NO_FAULTS:
            return None
        if len(running) != 1:
            return Wait()
        step, [members] = steps[last], running
        online = [group for group in cluster.groups if locations[group.name].online is not False]
        arrays = step.after.lost_arrays - self.script.faulty[last].lost_arrays
        if step.kind in _UNTIMED:
            return NO_FORMULA
        if arrays and any(may_use(cluster, group, arrays) for group in online):
            return after_storage_loss(cluster, damage_of(self.script))
        before = frozenset[str]().union(*(n for h in roles.histories for n in h.running[last]))
        lost, absent = before - members, frozenset(cluster.may_belong) - before
        is_orderly = step.kind in {StepKind.SHUTDOWN, StepKind.STOP}
        cut_off = lost - step.after.off - step.after.frozen
        regroup = Regroup(members, lost, cut_off, is_orderly, absent)
        moved = [group for group in online if group.auto_start and roles.has_restarted(group)]
        if last:  # An earlier step may have restarted a role that this one leaves alone.
            moved = [g for g in moved if any(s.node in lost for s in roles.states_after(g, last))]
        reasons = (location.why for location in locations.values() if not location.is_modelled)
        doubts = (Wait(unknown=why) for why in reasons if lost or why == DISK_FAILOVER)
        return Wait.either([self._waits.after(regroup, moved), *doubts])

    def _transients(self, running: Running) -> tuple[list[Violation], list[str]]:
        """Describe the overlaps that put data at risk, and the other overlaps after a thaw."""
        names, violations, others = self.outcomes.names, [], []
        together = defaultdict[tuple[Overlap, bool, str], list[str]](list)
        for group, overlap in self._overlaps[running]:
            together[overlap, *self._danger(group, overlap)].append(written(group.name))
        for ((step, old, new), is_violation, why), roles in together.items():
            left, heirs = (f"{'one of ' * (len(n) > 1)}{names.listed(n)}" for n in (old, new))
            text = (
                f"in step {step.number}, {left} can still run "
                f"{enumerated(abridged(roles, LISTED))} after {heirs} has taken over, {why}"
            )
            if is_violation:
                violations.append(Violation("dual-activity", text, names.ordered(old | new)))
            elif step.kind is StepKind.THAW:
                others.append(text)
        return violations, others

    def _danger(self, group: Group, overlap: Overlap) -> tuple[bool, str]:
        """Return whether the overlap is known to put data at risk, and a clause that says why."""
        cluster, thaws = self.script.cluster, overlap.step.kind is StepKind.THAW
        if self._losses.is_protection_unknown(group):
            return False, "and it is unknown whether the data is protected (see quorate check)"
        if group.stateless:
            return False, "but no data is kept"
        if not can_be_active_twice(cluster, group, after_freeze=thaws):
            proviso = ", provided that only one site can write" if cluster.sites[1:] else ""
            return False, f"but can no longer write to the storage{proviso}"
        for lease in cluster.leases(group).values():
            if thaws:
                return True, "so there are two primary replicas until the old one checks its lease"
            if self._losses.overlaps_only_in_fault_domains(group):
                return False, "and writes can be lost if the sites are fault domains in Windows"
            if not lease.ends_in_time:
                return True, f"so there are two primary replicas {lease.overlap}"
        return True, "and no disk reservation protects the data until the old owner stops"

    def _locations(self, roles: Roles) -> dict[str, Location]:
        """Locate every role, and pass doubts on to the roles whose forecast relied on it."""
        cluster = self.script.cluster
        own = {group.name: self._location(roles, group) for group in cluster.groups}
        locations = dict(own)
        for group in cluster.groups:
            location = own[group.name]
            peers = [own[peer.name] for peer in cluster.rivals(group)]
            unknown = [peer for peer in peers if peer.online is None and not peer.owners]
            hosts = [own[name] for name in sorted(roles.instances(group)) if name]
            if location.online and (doubts := [host for host in hosts if not host.is_modelled]):
                locations[group.name] = doubts[0]
            elif unknown and (roles.has_restarted(group) or not location.online):
                locations[group.name] = unknown[0]
            elif location.online and cluster.start_conditions(group.name):
                earlier = cluster.needed_to_start(group) if roles.has_restarted(group) else ()
                if any(own[other.name] != roles.forecast(other) for other in earlier):
                    why = "it starts only after other roles, which may not be online"
                    locations[group.name] = Location(location.owners, None, why)
        return locations

    def _location(self, roles: Roles, group: Group) -> Location:
        location = roles.with_commits(group, roles.location(group))
        if not roles.running or (location.online is False and location.why == FORCED):
            return location
        for note in self.loaded.notes:
            if note.id in OF_UNREADY_REPLICAS and group.name in note.about and location.online:
                location = Location(location.owners, None, note.text)
        for setting in settings_about(self.loaded.config, group):
            why = f"quorate does not model {setting.setting}"
            if not setting.claims or not _OF_OWNERS.isdisjoint(setting.claims):
                return Location(frozenset(), None, why, is_modelled=False)
            if location.online:
                location = Location(location.owners, None, why, is_modelled=False)
        return location

    def _service(self, name: str, location: Location) -> Service:
        nodes = self.outcomes.names.ordered(location.nodes)
        runs = location.online
        if runs and len(location.owners) > 1:
            runs = False
        doubt = "" if location.is_modelled else location.why
        return Service(name, nodes, self._where(location), runs, doubt)

    def _roles(self, locations: Mapping[str, Location]) -> dict[str, str]:
        """One line for all roles with the same location."""
        together = defaultdict[Location, list[str]](list)
        for name, location in locations.items():
            together[location].append(written(name))
        lines = {}
        for location, roles in together.items():
            label = f"{agreeing(roles, 'Role', 'Roles')} {enumerated(abridged(roles, LISTED))}"
            lines[label] = self._where(location)
        return lines

    def _where(self, location: Location) -> str:
        names, why = self.outcomes.names, escaped(location.why) or "the cluster is down"
        if not location.owners:
            return f"{'unknown' if location.online is None else 'offline'}, because {why}"
        places = " and also ".join(
            f"on {names.listed(nodes)}" if len(nodes) == 1 else f"on one of {names.listed(nodes)}"
            for nodes in names.by_order(location.owners)
        )
        if location.online:
            return places
        return f"{places}, but {'perhaps ' if location.online is None else ''}not online: {why}"

    # The smallest further failure.

    @cached_property
    def _fatal(self) -> Mapping[Running, Mapping[Failure, bool]]:
        if self.is_final:
            return {running: {} for running in self.outcomes.ends}
        return {running: self.outcomes.fatal(running) for running in self.outcomes.ends}

    @cached_property
    def _most_fragile(self) -> Running | None:
        """The running outcome that the smallest further failure stops."""
        going = (running for running in self._fatal if running and not self.is_final)
        return min(going, key=lambda running: min(map(_size, self._fatal[running])), default=None)

    def _last_sentence(self) -> str:
        if (running := self._most_fragile) is None:
            return "no further failure is needed: the cluster has stopped"
        which = f"in outcome {[*self._fatal].index(running) + 1}, " if len(self._fatal) > 1 else ""
        links = "; link failures were not checked" if self.script.cluster.sites[1:] else ""
        failures = "; ".join(self._failures(self._fatal[running], running))
        if self.script.cluster.pool and any(self.script.faulty[-1].drained & n for n in running):
            failures += "; less may be enough if a drained node's drives are in maintenance mode"
        return f"{which}{failures}{links}"

    def _failures(self, fatal: Mapping[Failure, bool], running: Running) -> Iterator[str]:
        victim = "the cluster" if self.script.cluster.pool is None else "the cluster or its pool"
        victim = victim if len(running) == 1 else "all clusters"
        names = self.outcomes.names
        for is_certain, verb in ((True, "stops"), (False, "may stop")):
            singles = [f for f, certain in fatal.items() if certain is is_certain and _size(f) == 1]
            nodes = [node for failure in singles for node in failure.nodes]
            parts = [*map(names.node, nodes)]
            if len(nodes) > LISTED:
                parts = [f"any of {names.listed(nodes)}"]
            parts += ("the witness" for failure in singles if failure.witness)
            parts += (f"site {names.site(failure.site)}" for failure in singles if failure.site)
            if parts:
                yield f"losing {enumerated(parts, 'or')} next {verb} {victim}"
        for failure, is_certain in fatal.items():
            if _size(failure) > 1:
                otherwise = "otherwise, " if len(fatal) > 1 else ""
                count = f"{'' if is_certain else 'at least '}{_size(failure)} more failures at once"
                lost = names.listed(failure.nodes) + (
                    " with the witness" if failure.witness else ""
                )
                yield f"{otherwise}it takes {count} to stop {victim}, such as losing {lost}"


@dataclass(frozen=True, order=True)
class _Tally:
    """The votes as a cluster of `members` counts them. Nodes are given by their positions."""

    members: tuple[int, ...]
    voters: tuple[int, ...]
    witness: bool
    present: int
    total: int
    holds_witness: bool


def _size(failure: Failure) -> int:
    return len(failure.nodes) + failure.witness + (failure.site is not None)


def _either(texts: Collection[str]) -> str:
    listed = sorted(texts, key=lambda text: (text == "the cluster is down", text))
    return "; or ".join(abridged(listed, LISTED, "other cases"))


def _known(values: Collection[bool]) -> bool | None:
    """The only possible value, or None if it may be either."""
    return next(iter(values)) if len(values) == 1 else None
