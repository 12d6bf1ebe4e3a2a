"""Turns answers of `what-if` into the map of a review, and into its table of faults.

The script of the page only looks these up. It knows no rule of any cluster.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from string import ascii_uppercase
from typing import Any
from urllib.parse import urlencode

from quorate.checker.layout import ClusterState, Layout, PartState, VoteCount
from quorate.checker.results import Mark
from quorate.report.faults import Fate, Fault, Faults, fate_of, worst_first
from quorate.report.html.map_state import is_placed, state_after, stopped_nodes, wire_state
from quorate.report.html.replays import FixResult, Replay, with_votes
from quorate.report.html.survey import Survey
from quorate.report.text.what_if import WhatIf, WhatIfOutcome
from quorate.text import abridged, capital, enumerated, escaped, number_of, shell_word, written

MOST_ROLES, MOST_DETAILS, MOST_OUTCOMES = 4, 6, 12

_MARKS = {Fate.RUNS: "pass", Fate.UNKNOWN: "unknown", Fate.ROLE_MAY_FAIL: "warning"}
_FIX_VERDICTS = {Mark.PASS: "Fixed", Mark.FAIL: "Not fixed"}
_FATAL = {Fate.SPLIT_BRAIN, Fate.STOPS, Fate.CUT_OFF}


@dataclass(frozen=True)
class Verdict:
    """The worst `fate` among the outcomes of some faults, and whether all of them have it."""

    fate: Fate
    is_certain: bool

    @classmethod
    def of(cls, answer: WhatIf, faults: Faults) -> Verdict:
        fates = {fate_of(outcome, faults) for outcome in answer.outcomes} or {Fate.UNKNOWN}
        return cls(min(fates, key=lambda fate: fate.rank), len(fates) == 1)

    def text(self, service: str) -> str:
        fate = self.fate.value.format(service=service)
        return fate if self.is_certain else f"worst case: {fate}"

    @property
    def mark(self) -> str:
        return _MARKS.get(self.fate, "fail")


@dataclass(frozen=True)
class FaultRow:
    """A single fault in the table. `fatal` names the second faults that can stop the cluster."""

    title: str
    step: str
    verdict: Verdict
    summary: str
    fatal: str
    address: str


@dataclass(frozen=True)
class ClusterMap:
    """The interactive map of a cluster, before and after the suggested `change`.

    `arguments` name the cluster's files, and `present` is the state that they record.
    `opening` is the anchor of the replay that the map shows first, if any. `after_fix` has the
    answers of the fixed cluster to the faults of the replays.
    """

    as_it_is: Survey
    repaired: Survey | None
    change: str
    replays: Sequence[Replay]
    arguments: str
    present: WhatIf | None = None
    opening: str = ""
    after_fix: Mapping[Faults, WhatIf | str] = field(default_factory=dict)

    @property
    def service(self) -> str:
        return self.as_it_is.layout.service_noun

    @property
    def actions(self) -> list[str]:
        """What a click can do, apart from killing a program."""
        faults = [fault for survey in self.surveys for fault in survey.faults]
        actions = [f.action for f in faults if f.kind == "node" and not f.undoes]
        actions += ("disconnect" for fault in faults if fault.kind == "connection")
        return [action for action in dict.fromkeys(actions) if action not in self.kills]

    @property
    def kills(self) -> list[str]:
        actions = (fault.action for survey in self.surveys for fault in survey.faults)
        return [action for action in dict.fromkeys(actions) if action.startswith("kill ")]

    @property
    def surveys(self) -> list[Survey]:
        return [*filter(None, (self.as_it_is, self.repaired))]

    @property
    def assumptions(self) -> list[str]:
        every = (a for survey in self.surveys for a in survey.answers.values())
        return [*dict.fromkeys(t for a in every if isinstance(a, WhatIf) for t in a.assumptions)]

    @cached_property
    def rows(self) -> list[FaultRow]:
        answers, rows = self.as_it_is.answers, []
        for fault in self.as_it_is.faults:
            faults = fault.alone
            if isinstance(answer := answers.get(faults), WhatIf):
                verdict = Verdict.of(answer, faults)
                summary = answer.reason or _in_short(
                    answer.outcomes[worst_first(answer, faults)[0]]
                )
                fatal = ""
                if verdict.fate not in {*_FATAL, Fate.UNKNOWN}:
                    fatal = "not tried" if fault.is_partial else _fatal_after(self.as_it_is, faults)
                title = ", then ".join(one.title for one in faults)
                address = urlencode([("fault", one.step) for one in faults], errors="replace")
                rows.append(FaultRow(title, fault.step, verdict, summary, fatal, address))
        return [*dict.fromkeys(rows)]

    def data(self) -> dict[str, Any]:
        """What the script reads. Most answers share most of their parts, so a number stands for
        each value in `shared`."""
        shared = _Shared()
        return {
            "views": [_view(survey, self.service, shared) for survey in self.surveys],
            "present": self._other_start(shared),
            "opening": self.opening,
            "replays": {replay.anchor: self._replay(replay, shared) for replay in self.replays},
            "shared": shared.values,
        }

    def _replay(self, replay: Replay, shared: _Shared) -> dict[str, Any]:
        survey = self.as_it_is
        nodes = {node.name for node in survey.layout.nodes}
        return {
            "headline": escaped(replay.headline),
            "why": escaped(replay.why),
            "mark": replay.mark,
            "steps": [
                {
                    "text": escaped(text),
                    "faults": [*map(_fault, replay.failed_sites(state))],
                    # A trace about the order of resources has these in place of nodes.
                    "lines": [
                        escaped(f"{name}: {part.text}")
                        for name, part in state.nodes.items()
                        if name not in nodes
                    ],
                    **_drawn(survey, with_votes(state, replay.faults, survey), (), shared),
                }
                for text, state in replay.steps
            ],
            "fix_result": replay.fix_result and self._fix_result(replay.fix_result, shared),
        }

    def _fix_result(self, fix_result: FixResult, shared: _Shared) -> dict[str, Any]:
        """Combine the check with `what-if`, which alone would miss a wrong order of resources."""
        survey, faults = self.surveys[-1], fix_result.faults
        answer = self.after_fix.get(faults)
        if not isinstance(answer, WhatIf):
            faults, answer = (), survey.answers[()]
        shown = _answer(survey, faults, answer, self.service, shared)
        if not faults:
            shown["remark"] = shared.number("The map cannot repeat the steps with the fix.")
        if not faults or shown["mark"] == "pass":
            shown["mark"] = fix_result.mark.value
            shown["verdict"] = _FIX_VERDICTS.get(fix_result.mark, "Not verified")
            if faults and fix_result.mark is Mark.PASS:
                shown["verdict"] = "The cluster stays up"
        return {**shown, "faults": [*map(_fault, faults)], "check": escaped(fix_result.text)}

    def _other_start(self, shared: _Shared) -> dict[str, Any] | None:
        """Return the state in the files, unless the answer without faults looks the same."""
        survey, healthy = self.as_it_is, self.as_it_is.answers[()]
        if self.present is None or isinstance(healthy, str):
            return None
        recorded, assumed = (
            [state_after(survey.layout, (), o) for o in answer.outcomes if not o.hypothesis]
            for answer in (self.present, healthy)
        )
        return (
            None if recorded == assumed else _answer(survey, (), self.present, self.service, shared)
        )


class _Shared:
    def __init__(self) -> None:
        self.values: list[object] = []
        self._numbers: dict[str, int] = {}

    def number(self, value: object) -> int:
        number = self._numbers.setdefault(repr(value), len(self.values))
        if number == len(self.values):
            self.values.append(value)
        return number


def _fatal_after(survey: Survey, first: Faults) -> str:
    fatal, is_complete = [], not survey.left_out
    for second in survey.faults:
        if isinstance(answer := survey.answers.get((*first, second)), WhatIf):
            fate = Verdict.of(answer, (*first, second)).fate
            is_complete &= fate is not Fate.UNKNOWN
            if fate in _FATAL:
                fatal.append(second.title)
            elif survey.timing.get((*first, second)):
                fatal.append(f"{second.title} (timing)")
    if fatal:
        return " ".join(f"{title}." for title in dict.fromkeys(fatal))
    return "none" if is_complete else "none is known"


def _in_short(outcome: WhatIfOutcome) -> str:
    violations = (found.text for found in outcome.violations)
    text = "; ".join(
        (outcome.summary, *violations, *(_troubled(outcome) if outcome.running else ()))
    )
    return f"{text} (hypothetical: {outcome.hypothesis})" if outcome.hypothesis else text


def _view(survey: Survey, service: str, shared: _Shared) -> dict[str, Any]:
    numbers = {fault: str(number) for number, fault in enumerate(survey.faults)}
    return {
        "faults": [{**_fault(f), "removes": _removed(f, survey)} for f in survey.faults],
        "wires": [
            {"kind": wire.kind, "part": escaped(wire.part), "ends": [*map(escaped, wire.ends)]}
            for wire in survey.wires
        ],
        "leftOut": escaped(survey.left_out),
        "answers": {
            ",".join(numbers[fault] for fault in faults): shared.number(
                _answer(survey, faults, answer, service, shared)
            )
            for faults, answer in survey.answers.items()
        },
    }


def _removed(fault: Fault, survey: Survey) -> list[str]:
    """The parts that cannot fail after this fault, because they or one of their ends are down."""
    down = fault.takes_down
    parts = [f"node {name}" for name in sorted(down)]
    connections = (wire for wire in survey.wires if wire.kind == "connection")
    parts += (wire.part for wire in connections if any(end <= down for end in wire.sides))
    return [*map(escaped, parts), *(["witness "] if fault.takes_witness else [])]


def _fault(fault: Fault) -> dict[str, str]:
    return {
        "step": fault.step,
        "typed": shell_word(fault.step),
        "title": escaped(fault.title),
        "part": escaped(fault.target),
        "action": fault.action,
    }


def _answer(
    survey: Survey, faults: Faults, answer: WhatIf | str, service: str, shared: _Shared
) -> dict[str, Any]:
    if isinstance(answer, str):
        why = shared.number(escaped(f"{capital(answer)}."))
        return {"mark": "note", "verdict": "Not possible", "remark": why, "isRefused": True}
    verdict = Verdict.of(answer, faults)
    outcomes = [answer.outcomes[index] for index in worst_first(answer, faults)]
    if not faults:
        outcomes.sort(key=lambda outcome: bool(outcome.hypothesis))
    titles = [f"Outcome {n + 1} of {len(outcomes)}" for n in range(len(outcomes))]
    titled = zip(["Outcome"] if answer.certain else titles[:MOST_OUTCOMES], outcomes, strict=False)
    mark, text = verdict.mark, capital(verdict.text(service))
    remark = _certainty(answer, service, has_faults=bool(faults))
    if timing := verdict.fate is not Fate.STOPS and survey.timing.get(faults[:2]):
        remark = f"{timing} Otherwise, {remark[0].lower()}{remark[1:]}"
        if verdict.fate is Fate.RUNS:
            mark, text = "warning", f"{text}, but timing matters"
    return {
        "mark": mark,
        "verdict": text,
        "isHarmful": mark == "fail" or bool(timing),
        "remark": shared.number(escaped(remark)),
        "assumed": shared.number(escaped("; ".join(answer.assumptions))),
        "outcomes": [shared.number(_outcome(survey, faults, *own, shared)) for own in titled],
    }


def _outcome(
    survey: Survey, faults: Faults, title: str, outcome: WhatIfOutcome, shared: _Shared
) -> dict[str, Any]:
    violations = [f"Violation: {found.text}." for found in outcome.violations]
    return {
        "summary": escaped(f"{title}: {outcome.summary}."),
        "hypothesis": shared.number(
            outcome.hypothesis and escaped(f"Hypothetical: {outcome.hypothesis}.")
        ),
        "troubled": shared.number([*map(escaped, (*violations, *_troubled(outcome)))]),
        "lines": shared.number([*map(escaped, _lines(outcome))]),
        **_drawn(survey, state_after(survey.layout, faults, outcome), faults, shared),
    }


def _certainty(answer: WhatIf, service: str, *, has_faults: bool) -> str:
    if answer.reason is not None:
        return f"{capital(answer.reason)}."
    if answer.certain:
        [outcome] = answer.outcomes
        is_open = not (outcome.states or all(map(is_placed, outcome.services)))
        if is_open:
            return f"The same nodes always keep quorum, but {service} placement can vary."
        return "This is the only possible outcome."
    if not has_faults and any(outcome.hypothesis for outcome in answer.outcomes):
        return "The roles in the files are shown first. The roles can change over time."
    why = f" The result depends on {enumerated(answer.depends_on)}." if answer.depends_on else ""
    shown = f"Only the {MOST_OUTCOMES} worst are shown."
    if len(answer.outcomes) <= MOST_OUTCOMES:
        shown = "The worst is shown first."
    return f"There are {len(answer.outcomes)} possible outcomes.{why} {shown}"


def _troubled(outcome: WhatIfOutcome) -> list[str]:
    """The roles that are not sure to run, the worst first. Some have no node to be drawn on."""
    services = [service for service in outcome.services if not service.runs]
    services.sort(key=lambda service: service.runs is None)
    return abridged([f"{written(s.name)}: {s.text}" for s in services], MOST_ROLES)


def _lines(outcome: WhatIfOutcome) -> Iterator[str]:
    """Yield the wait, the data answer and the first details that the nodes' boxes do not show."""
    drawn = {*map(written, outcome.states)}
    yield from outcome.takeover_lines()
    details = [f"{label}: {text}" for label, text in outcome.details if label not in drawn]
    yield from abridged(details, MOST_DETAILS)


def _drawn(survey: Survey, state: ClusterState, faults: Faults, shared: _Shared) -> dict[str, Any]:
    """Return what the diagram shows of a state. The `parts` are the witness and then the nodes."""
    names = [node.name for node in survey.layout.nodes]
    sides: dict[frozenset[str], list[VoteCount]] = {}
    drawn = (count for count in state.votes if count.nodes.issubset(names))
    for count in sorted(drawn, key=lambda count: sorted(map(names.index, count.nodes))):
        if count.nodes - stopped_nodes(state):
            sides.setdefault(count.nodes, []).append(count)
    labels = dict(zip(sides, ascii_uppercase, strict=False)) if len(sides) > 1 else {}
    parts = [_part(state.witness, "")]
    for name in names:
        label = "/".join(labels[side] for side in labels if name in side)
        parts.append(_part(state.nodes.get(name), label))
    # In a partial partition the sides count the same voters, so several quorums are no split brain.
    counted = sum(counts[0].present for counts in sides.values())
    overlap = all(counted > count.total for count in state.votes)
    votes = [
        _side(survey.layout, counts, labels.get(side, ""), overlap=overlap)
        for side, counts in sides.items()
    ]
    streams = [
        (
            escaped(s.source),
            escaped(s.target),
            "synchronous" if s.is_synchronous else "asynchronous",
        )
        for s in state.streams
        if s.source in names and s.target in names
    ]
    return {
        "parts": [*map(shared.number, parts)],
        "votes": shared.number(votes),
        "streams": shared.number(streams),
        "wires": shared.number([wire_state(survey, wire, state, faults) for wire in survey.wires]),
    }


def _side(
    layout: Layout, counts: Sequence[VoteCount], label: str, *, overlap: bool
) -> Mapping[str, Any]:
    """Describe one partition. With dynamic votes, it can have several alternative `counts`."""
    nodes = [written(node.name) for node in layout.nodes if node.name in counts[0].nodes]
    quorate = "can reach a quorum" if overlap else "quorum"
    verdict, mark = (quorate, "pass") if counts[0].has_quorum else ("no quorum", "fail")
    if len({count.has_quorum for count in counts}) > 1:
        verdict, mark = "may have quorum", "warning"
    return {
        "label": label,
        "nodes": escaped(enumerated(abridged(nodes, MOST_ROLES))),
        "verdict": verdict,
        "mark": mark,
        "counts": [
            {
                "present": count.present,
                "total": count.total,
                "needed": count.needed,
                "text": ("or " if number else "") + _in_words(layout, count),
            }
            for number, count in enumerate(counts)
        ],
    }


def _in_words(layout: Layout, count: VoteCount) -> str:
    text = f"{count.present} of {number_of(count.total, layout.vote_noun)}"
    if count.from_witness and layout.witness:
        text += f" ({count.from_witness} from the {layout.witness.name})"
    text += f", {count.needed} needed"
    if count.has_quorum != (count.present >= count.needed):
        text += f", but another rule {'grants' if count.has_quorum else 'withholds'} quorum"
    return text


def _part(state: PartState | None, side: str) -> Mapping[str, Any] | None:
    if state is None:
        return None
    return {
        "look": state.look.name.lower(),
        "text": escaped(state.text),
        "roles": abridged([*map(escaped, state.roles)], MOST_ROLES),
        "cut": state.is_cut_off,
        "cause": escaped(state.cause),
        "side": side,
    }
