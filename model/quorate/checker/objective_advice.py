"""Searches for timers and replication modes that meet a cluster's objectives."""

from collections.abc import Generator, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import islice
from math import inf
from typing import Any

from quorate.checker.advice import (
    Advice,
    Repair,
    Request,
    breaks_timer,
    for_search,
    is_repaired,
    repair_of,
)
from quorate.checker.comparison import Comparison, by_title
from quorate.checker.data_loss import DataLoss
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Edit, Loaded
from quorate.checker.layout import Mappable
from quorate.checker.objectives import Estimate
from quorate.checker.results import Mark, Result
from quorate.checker.selection import Selection
from quorate.checker.takeovers import DATA_LOSS, RIDE_OUT, TAKEOVER
from quorate.checker.waits import duration
from quorate.errors import Place

MOST_EDITS = 4
MOST_VERIFIED = 3
"""Each candidate that meets an objective costs a whole check."""

_CONFLICT = "The settings that would meet the objective make another check worse."

_UNSUPPORTED = "No supported setting meets this objective."

_Changes = tuple[tuple[Edit[Any], str], ...]
"""Successive edits, each with its cost."""


def with_objectives(advice: Advice, request: Request) -> Advice:
    """Add the objectives to the advice about the properties."""
    estimate = Estimate(request.loaded)
    if not estimate.objectives:
        return advice
    missed = estimate.marked(Mark.FAIL)
    unknown = {one.text: [one.id] for one in estimate.results if one.mark is Mark.UNKNOWN}
    repairs, tried = _compatible(advice.repairs, estimate), advice.tried
    if advice.repairs and not repairs:
        tried = "The changes that quorate found would miss an objective."
    first = repairs[0] if repairs else None
    if request.loaded.defects:
        tried = tried if advice.not_helped else "Correct the errors in the files first."
    elif missed and not (first and first.repaired.issuperset(missed)):
        search = _Search(_after(estimate, first.config) if first else estimate, request)
        for further in search.repairs():
            repairs = [_joined(first, further, request.loaded) if first else further]
        left = (name for name in missed if all(name not in one.repaired for one in repairs))
        obstacles = dict.fromkeys(search.obstacles.get(name, _CONFLICT) for name in left)
        tried = " ".join([tried, *obstacles] if advice.not_helped else obstacles)
    precautions = _compatible([advice.forgotten] if advice.forgotten else [], estimate)
    return replace(
        advice,
        failing=(*advice.failing, *missed),
        undecided={**advice.undecided, **unknown},
        repairs=tuple(repairs),
        tried=tried,
        forgotten=precautions[0] if precautions and not missed else None,
    )


def _joined(first: Repair, further: Repair, loaded: Loaded[Any]) -> Repair:
    """Return the repair of the properties, followed by that of the objectives."""
    steps = [Edit(one.config, "", one.commands) for one in (first, further)]
    both = _with_file_diff(repair_of(loaded, steps, Comparison({}, {}), ()), loaded)
    needs = {title: one.decisions_for(title) for one in (first, further) for title in one.repaired}
    return replace(
        both,
        decisions=(*first.decisions, *further.decisions),
        repaired=frozenset(needs),
        needs=needs,
        parts={**first.parts, first.decisions: first.config},
        verdicts=first.verdicts,
        still_refuted=(*first.still_refuted, *further.still_refuted),
        unsettled=(*first.unsettled, *further.unsettled),
        reason=first.reason,
        guidance=first.guidance,
        cost=f"{first.cost} {further.cost}".strip(),
        changes_promise=first.changes_promise,
        estimate=further.estimate,
        edits=first.edits and (*first.edits, *further.edits),
    )


def _with_file_diff(repair: Repair, loaded: Loaded[Any]) -> Repair:
    if edited := loaded.family.file_diff(loaded.config, repair.config):
        return replace(repair, patch=edited[0], diff=edited[1], is_summarised=False)
    return repair


def _after(estimate: Estimate, config: Any) -> Estimate:
    return Estimate(replace(estimate.loaded, config=config))


def _compatible(repairs: Sequence[Repair], estimate: Estimate) -> list[Repair]:
    """Keep the repairs that meet the most objectives, unless they make one worse."""
    met_after = []
    for repair in repairs:
        after = _after(estimate, repair.config)
        pairs = zip(estimate.results, after.results, strict=True)
        if all(new.mark.rank >= old.mark.rank for old, new in pairs):
            unsettled = (*repair.unsettled, *after.marked(Mark.UNKNOWN))
            met = {*estimate.marked(Mark.FAIL)} - {*after.marked(Mark.FAIL)}
            needs = {**repair.needs}
            for part in sorted(repair.parts, key=len, reverse=True) if met else ():
                met_by_part = met.intersection(
                    _after(estimate, repair.parts[part]).marked(Mark.PASS)
                )
                needs |= dict.fromkeys(met_by_part, part)
            met_after.append((replace(repair, unsettled=unsettled, needs=needs), met))
    best = max((met for _, met in met_after), key=len, default=set())
    return [replace(one, repaired=one.repaired | met) for one, met in met_after if met == best]


def _shortfall(estimate: Estimate, objective: str) -> float:
    """How far the cluster is from an objective, summed over the faults."""
    if objective == DATA_LOSS:
        answers = (answer for one in estimate.takeovers for answer in one.losses.values())
        return sum(answer.loss is not DataLoss.NONE for answer in answers)
    limit = estimate.objectives.takeover or 0
    return sum(inf if one.outages else max(one.wait.most - limit, 0) for one in estimate.automatic)


def _why_too_slow(closest: Estimate) -> str:
    """Explain why the best configuration that the search found misses the takeover objective."""
    sentences, wait = [_UNSUPPORTED], closest.wait
    if wait.most > (closest.objectives.takeover or 0):
        longest_first = sorted(wait.parts, key=lambda part: -part.most)
        largest = longest_first[0].setting or "a built-in timer"
        sentences.append(f"At best, the estimate is {wait.known_time}.")
        sentences.append(f"Its largest part comes from {largest}.")
        sentences += dict.fromkeys(part.obstacle for part in longest_first if part.obstacle)
    return " ".join(sentences)


def _why_too_hasty(estimate: Estimate, edits: Sequence[Edit[Any]], seconds: float) -> str:
    """Explain why none of the `edits` lets the cluster ride out `seconds`."""
    loaded, tolerance = estimate.loaded, estimate.tolerance
    family, place = loaded.family, Place(loaded.source)
    known = {note.id for note in family.timer_notes(loaded.config, place)}
    reasons = [
        f"To {edit.decision} would cause another problem: {family.note_types[note.id].meaning}"
        for edit in edits
        for note in family.timer_notes(edit.config, place)
        if note.id in family.note_types.keys() - known
    ]
    best = _after(estimate, edits[0].config).tolerance if edits else tolerance
    if best.earliest:
        timer = best.earliest.setting or "a built-in timer"
        reasons.append(f"It would take more than the highest value of {timer}.")
    return " ".join([_UNSUPPORTED, *reasons[:1], tolerance.consolation(seconds)]).strip()


@dataclass(frozen=True)
class _Search:
    estimate: Estimate
    request: Request
    obstacles: dict[str, str] = field(default_factory=dict)
    """Why the search for each objective has not succeeded so far."""

    @property
    def _loaded(self) -> Loaded[Any]:
        return self.estimate.loaded

    def repairs(self) -> list[Repair]:
        """Return one repair that meets as many objectives as it can, or none."""
        repairs, changes = list[Repair](), _Changes()
        # The takeover comes last, because what meets the other objectives can lengthen a wait.
        for objective in reversed(self.estimate.marked(Mark.FAIL)):
            if objective in self.obstacles or (repairs and objective in repairs[0].repaired):
                continue
            for candidate in islice(self._candidates(changes, objective), MOST_VERIFIED):
                if verified := _compatible([*self._verified(candidate)], self.estimate):
                    repairs, changes = verified, candidate
                    break
                self.obstacles[objective] = _CONFLICT
        return repairs

    def _with(self, changes: _Changes) -> Estimate:
        return _after(self.estimate, changes[-1][0].config) if changes else self.estimate

    def _candidates(self, changes: _Changes, objective: str) -> Iterator[_Changes]:
        """Yield the changes that meet the objective, and then record why there are no more."""
        if objective == DATA_LOSS:
            yield from self._descent(changes, DATA_LOSS)
            obstacle = (
                "No setting that quorate can change prevents the loss of data within the vendor's "
                "limits, such as that on the number of synchronous replicas."
            )
        elif (seconds := self.estimate.objectives.ride_out) is None:
            obstacle = _why_too_slow((yield from self._descent(changes, TAKEOVER)))
        else:
            obstacle = yield from self._balanced(changes, objective, seconds)
        self.obstacles.setdefault(objective, obstacle)

    def _balanced(
        self, changes: _Changes, objective: str, seconds: float
    ) -> Generator[_Changes, None, str]:
        """Yield the changes that ride out `seconds` and take over in time. Return the obstacle."""
        now, limit = self._with(changes), self.estimate.objectives.takeover
        edits = [*self._loaded.family.ride_out_edits(now.loaded.config, seconds)]
        starts = []
        for edit in (edit for edit in edits if not breaks_timer(self._loaded, edit)):
            least = self._with((*changes, (edit, ""))).tolerance.least
            unnoticed = duration(least if least < inf else seconds, is_lower_end=True)
            cost = f"A real failure then also goes unnoticed for at least {unnoticed}."
            starts += [(*changes, (edit, cost))] if least >= seconds else []
        if objective == TAKEOVER:
            starts.insert(0, changes)
        if not starts:
            return _why_too_hasty(now, edits, seconds)
        # Timers that are already short enough make a simpler change than a further descent.
        in_time = [s for s in starts if limit is None or not _shortfall(self._with(s), TAKEOVER)]
        yield from in_time
        if in_time:
            return _CONFLICT
        reached = []
        for start in starts:
            kept = min(seconds, self._with(start).tolerance.least)
            reached.append((yield from self._descent(start, TAKEOVER, ride_out=kept)))
        closest = min(reached, key=lambda estimate: estimate.wait.most)
        trigger = closest.tolerance.earliest
        if _shortfall(now, TAKEOVER) and not any(self._descent(changes, TAKEOVER)):
            yield from starts if objective == RIDE_OUT else ()
            return _why_too_slow(closest)
        conflict = (
            "The objectives conflict, because a crash looks like an interruption until the timers "
            f"expire. If {trigger.setting if trigger else 'each timer'} is just long enough to "
            f"ride out {duration(seconds)}, a takeover waits {closest.wait.known_time}. Raise "
            "takeover, or lower ride_out."
        )
        return self.obstacles.setdefault(TAKEOVER, conflict)

    def _descent(
        self, changes: _Changes, objective: str, ride_out: float = 0
    ) -> Generator[_Changes, None, Estimate]:
        """Yield each further edit that is enough. Then go on from the edit that helps most.

        Every edit has to keep the `ride_out` time. Returns the best estimate that fell short.
        """
        for _ in range(MOST_EDITS):
            now = self._with(changes)
            best, least = None, _shortfall(now, objective)
            for edit, cost in self._loaded.family.objective_edits(now.loaded.config):
                after = _after(now, edit.config)
                if breaks_timer(self._loaded, edit) or after.tolerance.least < ride_out:
                    continue
                shortfall = _shortfall(after, objective)
                if not shortfall:
                    yield (*changes, (edit, cost))
                elif shortfall < least:
                    best, least = (edit, cost), shortfall
            if best is None:
                break
            changes = (*changes, best)
        return self._with(changes)

    def _verified(self, changes: _Changes) -> Iterator[Repair]:
        """Yield the repair if it loses no proof, and makes nothing else worse."""
        edits, costs = zip(*changes, strict=True)
        before, results = by_title(self._before), self._solved(edits[-1].config)
        comparison = Comparison(before, by_title(results))
        failing = [title for title, old in before.items() if old.as_expected is False]
        refuted = [title for title, new in comparison.after.items() if new.verdict == "refuted"]
        loses_proof = any(before[title].verdict != "refuted" for title in before.keys() & refuted)
        kept = self._allowing_for_size(comparison, edits[-1].config)
        if loses_proof or not is_repaired(kept, results, failing):
            return
        original = self._solved(self.request.loaded.config)
        if not self.request.is_worse(edits[-1].config, original, results):
            yield replace(
                _with_file_diff(repair_of(self._loaded, edits, comparison, ()), self._loaded),
                estimate=_after(self.estimate, edits[-1].config).summary(),
                cost=" ".join(dict.fromkeys(costs)),
                still_refuted=tuple(title for title in refuted if title not in before),
            )

    def _allowing_for_size(self, comparison: Comparison, config: Any) -> Comparison:
        """Accept the new wording of proofs in a larger cluster, whose defaults follow its size."""
        family = self._loaded.family
        if not isinstance(family, Mappable):
            return comparison
        if len(family.layout(config).nodes) <= len(family.layout(self._loaded.config).nodes):
            return comparison
        proved = {title: one for title, one in comparison.after.items() if one.verdict == "proved"}
        return Comparison({**comparison.before, **proved}, comparison.after)

    @cached_property
    def _before(self) -> list[Result]:
        return self._solved(self._loaded.config)

    @cached_property
    def _shared(self) -> SharedAnswers:
        return SharedAnswers(self.request.known or ())

    def _solved(self, config: Any) -> list[Result]:
        selection, limits = Selection(self._loaded.family, config), for_search(self.request.limits)
        return solve(selection, limits, self.request.progress, shared=self._shared)
