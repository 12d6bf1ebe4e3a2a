"""Prepares counterexamples for the map, and repeats their faults on the fixed cluster."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

from quorate.checker.advice import Repair
from quorate.checker.faults import Step
from quorate.checker.layout import ClusterState, Layout
from quorate.checker.results import Mark, Result
from quorate.checker.single_faults import fault_in
from quorate.drawing.looks import Look
from quorate.report.faults import Fault, Faults, single_faults
from quorate.report.findings import Report
from quorate.report.html.survey import Survey
from quorate.report.text.what_if import WhatIf
from quorate.report.topology import hosts_of
from quorate.text import agreeing, capital, enumerated, written

_VERBS = {"drain": "is drained", "reboot": "reboots", "stop": "is stopped"}
"""The steps that a counterexample may take although the map has no button for them."""


@dataclass(frozen=True)
class FixResult:
    """What the suggested fix does to a counterexample.

    `mark` and `text` report the check of its property, and `faults` are its faults in the fixed
    cluster. There are none if `what-if` cannot repeat them.
    """

    mark: Mark
    text: str
    faults: Faults = ()

    @classmethod
    def of(cls, result: Result, repair: Repair, report: Report, faults: Faults) -> FixResult:
        title = result.title
        _, verdict = repair.verdicts.get(title, (None, None))
        if title in repair.unsettled:
            return cls(Mark.UNKNOWN, f"With the fix, {title} is unknown.", faults)
        if title in repair.repaired and verdict:
            # Unlike the verdict, the report's sentence states the conditions of the new proof.
            fix = finding.fix if (finding := report.finding_of(result)) else None
            proof = f"{title}: {verdict}."
            if fix and fix.changes and {*fix.changes} <= {*repair.decisions}:
                proof = fix.text
            return cls(Mark.PASS, f"{proof} {capital(result.sentence)}.", faults)
        if title in repair.repaired:
            return cls(Mark.NOTE, f"With the fix, {title} is no longer required.", faults)
        if result.mark is Mark.FAIL:
            return cls(Mark.FAIL, f"With the fix, {title} still fails.", faults)
        return cls(Mark.NOTE, "The fix is not verified against this counterexample.", faults)


@dataclass(frozen=True)
class Replay:
    """The `steps` of the counterexample at `anchor`, each with the state after it.

    There are no steps if the map cannot draw the counterexample.
    """

    anchor: str
    title: str
    steps: Sequence[tuple[str, ClusterState]]
    headline: str = ""
    why: str = ""
    mark: str = "fail"
    faults: Faults = ()
    fix_result: FixResult | None = None

    @property
    def is_drawn(self) -> bool:
        return bool(self.steps)

    @property
    def label(self) -> str:
        """The entry in the menu. Many counterexamples can refute the same property."""
        faults = " Then: ".join(f"{fault.title}." for fault in self.faults)
        return f"{faults or self.headline} [{self.title}]"

    def failed_sites(self, state: ClusterState) -> list[Fault]:
        """Return the site failures that are in effect in one of the states."""
        return [
            fault
            for fault in self.faults
            if (fault.kind, fault.action) == ("site", "fail")
            and fault.takes_down <= _down(state)
            and (fault.takes_down or _lacks_witness(state))
        ]


def faults_of(result: Result, states: Sequence[ClusterState], layout: Layout) -> list[Step]:
    """Return the faults of a counterexample, or nothing if they alone do not describe it."""
    trace = result.counterexample
    if trace is not None and (only := fault_in(result.claim, trace)):
        return [only]
    return faults_between(states, layout)


def faults_between(states: Sequence[ClusterState], layout: Layout) -> list[Step]:
    faults, has_recovered = list[Step](), False
    for before, after in pairwise(states):
        new = [after.fault] if after.fault else [*_visible_faults(before, after, layout)]
        if new and has_recovered:
            # Without the recovery between them, these faults would do more harm than they did.
            return []
        faults += new
        has_recovered |= bool(_down(before) - _down(after))
        has_recovered |= _lacks_witness(before) and not _lacks_witness(after)
        has_recovered |= not new and len(_sides(after)) == 1 < len(_sides(before))
    return faults


def _visible_faults(before: ClusterState, after: ClusterState, layout: Layout) -> Iterator[Step]:
    # A node that was cut off stops as a consequence of that, which is no further fault.
    lost = {name for name in _down(after) - _down(before) if not _is_alone(before, name)}
    loses_witness = _lacks_witness(after) and not _lacks_witness(before)
    sites = [site for site in layout.sites if lost == {*layout.nodes_in(site)}]
    if sites and len(lost) + loses_witness > 1:
        yield Step.of("lose-site", sites)
    elif lost:
        hosts = sorted(hosts_of(layout), key=lambda host: host.name)
        yield from (Step.of("crash", host.names) for host in hosts if host.names & lost)
    elif loses_witness:
        yield Step.of("lose-witness")
    elif _down(after) == _down(before) and (sides := _sides(after)) != _sides(before):
        is_split = len(sides) == 2 and not frozenset.intersection(*sides)
        if is_split:
            yield Step.of("partition", *sides)


def _down(state: ClusterState) -> set[str]:
    return {name for name, node in state.nodes.items() if node.look is Look.DOWN}


def _is_alone(state: ClusterState, name: str) -> bool:
    return state.nodes[name].is_cut_off and not state.nodes[name].reaches


def _lacks_witness(state: ClusterState) -> bool:
    return state.witness is not None and state.witness.look is Look.DOWN


def _sides(state: ClusterState) -> set[frozenset[str]]:
    down = _down(state)
    return {node.reaches - down for node in state.nodes.values()} - {frozenset()}


def on_map(faults: Sequence[Step], layout: Layout) -> Faults:
    """Return the faults as the map shows them, or nothing if it cannot show them all."""
    found = [_on_map(fault, layout) for fault in faults]
    return tuple(filter(None, found)) if all(found) else ()


def _on_map(fault: Step, layout: Layout) -> Fault | None:
    offered = [*single_faults(layout)]
    if same := next((own for own in offered if own.single == fault), None):
        return same
    if fault.kind == "partition":
        sides = [*map(frozenset, fault.targets)]
        sites = (own for own in offered if own.kind == "site" and own.cuts_off in sides)
        side = min(fault.targets, key=len)
        names = enumerated([*map(written, side)])
        title = f"{names} {agreeing(side, 'is', 'are')} cut off from the other nodes"
        step = fault.spelled(f"split {','.join(side)}")
        split = Fault("link", "", "split", step, title, cuts_off=frozenset(side))
        return next(sites, split)
    if fault.kind == "disconnect":
        one, other = (enumerated([*map(written, side)]) for side in fault.targets)
        part = " - ".join(map(",".join, reversed(fault.targets)))
        title = f"All links between {one} and {other} fail"
        return Fault("connection", part, "fail", fault, title)
    if fault.kind in _VERBS:
        [nodes] = fault.targets
        down = frozenset(nodes if fault.kind == "stop" else ())
        title = f"{enumerated([*map(written, nodes)])} {_VERBS[fault.kind]}"
        return Fault("node", nodes[0], fault.kind, fault, title, down)
    return None


def with_votes(state: ClusterState, faults: Faults, survey: Survey) -> ClusterState:
    """Complete a state of a model that counts no votes.

    The counts are those of `what-if`, if the same faults leave the same nodes running there.
    """
    absent = _down(state) | {name for name, node in state.nodes.items() if node.is_cut_off}
    losses = ((fault, fault.takes_down | fault.cuts_off) for fault in faults)
    answer = survey.answers.get(tuple(own for own, lost in losses if lost and lost <= absent))
    if state.votes or not isinstance(answer, WhatIf):
        return state
    same = (o for o in answer.outcomes if [*map(set, o.running)] == [state.nodes.keys() - absent])
    return replace(state, votes=[*dict.fromkeys(count for o in same for count in o.votes)])
