"""Searches for configuration changes that fix failing claims.

Edits are tried alone, then for one failure after another, then in pairs. An edit counts as a fix
only after all requirements have been checked again.
"""

import difflib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from math import inf
from typing import Any, NamedTuple, Protocol, runtime_checkable

from quorate.checker.budget import NO_TIME, Budget
from quorate.checker.claim import Claim, Expectation
from quorate.checker.comparison import Comparison, by_title, changed_lines
from quorate.checker.cross_check import cross_checked
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.deciding.solve import solve
from quorate.checker.failures import attempted
from quorate.checker.family import ByHand, Command, Commands, Edit, Family, Loaded
from quorate.checker.objectives import takeovers_of
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.qualifiers import Qualifier, qualifiers
from quorate.checker.query import QueryKind
from quorate.checker.results import IMPORTER, Outcome, Result
from quorate.checker.selection import Selection
from quorate.errors import ALL_AS_EXPECTED, NOT_AS_EXPECTED, UNDECIDED, Place
from quorate.system import Trace, Unknown
from quorate.text import escaped

type _Decide = Callable[[Selection], Sequence[Result]]

MOST_DECISIONS = 2
"""With more decisions, there are too many combinations to prove. More are combined only if each
repairs a claim."""

MANY = 10
"""If several changes are equally small, this many are enough to choose from."""

ALL_TRIED = "quorate tried every change that it knows, alone and in pairs"
NO_EDITS = "quorate has no fixes to try for this configuration."

_NOT_A_FILE = ("quorate's summary of the configuration (not your file)", "after this change")


@dataclass(frozen=True)
class Repair:
    """A verified fix: the changed `config`, and the `decisions` that produce it.

    The claims in `repaired` fail now and no longer do afterwards. Those in `still_refuted` are
    refuted afterwards, which is a new warning, since nothing is promised about them. `verdicts` has
    the titles of the promises whose verdict changes, with the verdicts before and after; None if a
    claim applies to only one of the two. The promises in `unsettled` are undecided afterwards, or
    never happen.

    `reason`, `cost` and the vendor's `guidance` are sentences. If it `changes_promise`, less is
    promised afterwards. `diff` is a unified diff, and `patch` has its lines without the headers.
    For an `Adviser`, it is of the user's file; otherwise its headers say that it is of a summary.
    """

    config: Any
    decisions: tuple[str, ...]
    repaired: frozenset[str]
    verdicts: Mapping[str, tuple[str | None, str | None]]
    commands: Commands
    patch: str
    still_refuted: tuple[str, ...] = ()
    unsettled: tuple[str, ...] = ()
    reason: str = ""
    cost: str = ""
    guidance: tuple[str, ...] = ()
    changes_promise: bool = False
    diff: str = ""
    is_summarised: bool = False
    edits: tuple[Edit[Any], ...] = field(default=(), compare=False)
    """The family's edits behind the `decisions`."""
    needs: Mapping[str, tuple[str, ...]] = field(default_factory=dict, compare=False)
    """For some titles, a part of the `decisions` that is proved to repair that claim by itself.
    Only the first repair is divided into parts."""
    estimate: str = ""
    """The longest wait and the worst data answer afterwards, if the repair is for an objective."""
    parts: Mapping[tuple[str, ...], Any] = field(default_factory=dict, compare=False)
    """The configuration after each part in `needs` that is verified to do no harm by itself."""

    def decisions_for(self, title: str) -> tuple[str, ...]:
        """The decisions that repair the claim with this title; none if it still fails."""
        if title not in self.repaired:
            return ()
        if (part := self.needs.get(title, self.decisions)) in self.parts:
            return part
        # A decision that no failing claim needs keeps the other decisions from doing harm.
        needed = {text for own in self.repaired for text in self.needs.get(own, self.decisions)}
        return tuple(text for text in self.decisions if text in part or text not in needed)

    @property
    def shows_diff(self) -> bool:
        """Whether to show the diff. Commands are more useful than a diff of quorate's summary."""
        return not (self.is_summarised and self.commands.make)

    @property
    def phrases(self) -> list[str]:
        """The decisions as parts of one sentence, such as "add a member on A", "another on B"."""
        phrases, previous = [], ""
        for decision in self.decisions:
            what, _, where = decision.partition(" on ")
            is_repeated = where and what == previous and what.startswith(("add a ", "add an "))
            phrases.append(f"another on {where}" if is_repeated else decision)
            previous = what
        return phrases

    def to_json(self) -> dict[str, Any]:
        def step(step: Command | ByHand) -> dict[str, str]:
            return {"command" if isinstance(step, Command) else "by_hand": step.text}

        return {
            "decisions": list(self.decisions),
            "reason": self.reason,
            "cost": self.cost,
            **({"estimate": self.estimate} if self.estimate else {}),
            "guidance": list(self.guidance),
            "changes_promise": self.changes_promise,
            "repaired": sorted(self.repaired),
            "still_refuted": list(self.still_refuted),
            "unsettled": list(self.unsettled),
            "verdicts": {
                title: {"before": before, "after": after}
                for title, (before, after) in self.verdicts.items()
            },
            "patch": self.patch,
            "diff": self.diff,
            "shell": self.commands.shell.name,
            "make": [*map(step, self.commands.make)],
            "undo": [*map(step, self.commands.undo)],
        }


@dataclass(frozen=True)
class Advice:
    """The result of `advise`: the possible `repairs`, best first.

    `failing` are the titles of the claims that fail now, and `undecided` those of the undecided
    promises, by reason. Those in `never_happen` are about something that cannot happen. `tried`
    says how far the search went for those that no repair helps; for some, it may have been
    `not_finished` within its limit. `forgotten` is a change that no claim needs.
    """

    loaded: Loaded[Any]
    failing: tuple[str, ...]
    undecided: Mapping[str, Sequence[str]] = field(default_factory=dict)
    repairs: tuple[Repair, ...] = ()
    tried: str = ""
    not_finished: tuple[str, ...] = ()
    forgotten: Repair | None = None
    never_happen: tuple[str, ...] = ()
    conditions: tuple[str, ...] = ()

    @property
    def not_helped(self) -> list[str]:
        """The titles of the claims that still fail after these changes."""
        return [t for t in self.failing if not any(t in repair.repaired for repair in self.repairs)]

    @property
    def exit_code(self) -> int:
        """1 if something fails and nothing repairs all of it; 3 if a promise is undecided."""
        if self.not_helped or self.loaded.defects:
            return NOT_AS_EXPECTED
        return UNDECIDED if self.undecided else ALL_AS_EXPECTED

    def to_json(self) -> dict[str, Any]:
        return {
            "cluster": self.loaded.config.name,
            "failing": list(self.failing),
            "defects": [note.text for note in self.loaded.defects],
            "undecided": [title for titles in self.undecided.values() for title in titles],
            "never_happen": list(self.never_happen),
            "conditions": list(self.conditions),
            "advice": [repair.to_json() for repair in self.repairs],
            "forgotten": self.forgotten and self.forgotten.to_json(),
        }


@dataclass(frozen=True)
class Request:
    """A search for fixes, which ends at `until` on the monotonic clock.

    `known` are the results so far. `is_worse` takes a changed configuration and the results before
    and after the change, and tells whether `compare` would reject the change.
    """

    loaded: Loaded[Any]
    limits: Limits
    known: Sequence[Result] | None
    until: float
    progress: Progress
    is_worse: Callable[[Any, Sequence[Result], Sequence[Result]], bool]


@runtime_checkable
class Adviser(Protocol):
    """A family with too many edits to try them all, which has a search of its own."""

    def advise(self, request: Request) -> Advice: ...


@runtime_checkable
class Repeatable(Protocol):
    """A `Claim.make_property` that can try a counterexample without building a system."""

    def is_broken_again(self, model: Any, old: Any, trace: Trace) -> bool:
        """Whether a run like this trace of the `old` model certainly breaks the property."""


def for_search(limits: Limits) -> Limits:
    """The limits for changed configurations, whose cover traces and invariants nobody reads."""
    kinds = QueryKind.CLAIM, QueryKind.COVER
    return replace(limits, hints=None, render=False, borrowing=kinds)


def search(request: Request) -> Advice:
    """Try the family's edits, first alone, then for one failure after another, then in pairs."""
    loaded, limits, known, progress = (
        request.loaded,
        request.limits,
        request.known,
        request.progress,
    )
    family = loaded.family
    if isinstance(family, Adviser):
        return family.advise(replace(request, limits=for_search(limits)))
    budget = Budget(limits.first_fix_within or inf, request.until)
    shared = SharedAnswers(known or ())
    everything = Selection(family, loaded.config)
    if known is None or not _is_complete(everything, known):
        known = solve(everything, limits, progress, shared=shared)
    advice = starting_advice(request, known)
    if not has_edits(loaded) and (advice.failing or not any(family.precautions(loaded.config))):
        return replace(advice, tried=NO_EDITS, not_finished=())

    unknown = {result.title: result.reason for result in known if result.is_undecided}
    reasons = frozenset(unknown.values()).union(note.text for note in loaded.notes)

    def decide(wanted: Selection) -> Sequence[Result]:
        selection = _DespiteDoubts(
            family, wanted.config, wanted.names, reasons=reasons, unknown=frozenset(unknown)
        )
        new = {query for query in selection.queries() if query not in shared}
        results = solve(selection, for_search(limits), progress, shared=shared)
        budget.charge(result for result in results if result.query in new)
        return results

    def is_worse(config: Any) -> bool:
        return request.is_worse(config, known, decide(Selection(family, config)))

    trials = _Trials(loaded, known, decide, is_worse, budget)
    if not advice.failing:
        # A precaution would distract from a defect, which may also make its commands fail.
        forgotten = None if loaded.defects or limits.first_fix_within else _precaution(trials)
        return replace(advice, tried=f"{ALL_TRIED}.", not_finished=(), forgotten=forgotten)
    advice = _with_repairs(advice, trials, 1 if limits.first_fix_within else MANY)
    first = (_with_parts(repair, trials) for repair in advice.repairs[:1])
    return replace(advice, repairs=(*first, *advice.repairs[1:]))


@dataclass(frozen=True)
class _DespiteDoubts(Selection):
    """Also asks the claims that an edit brings under one of the input's `reasons` for UNKNOWN.

    Otherwise a second mistake would hide the fix for the first. Claims that were `unknown` before
    the edit stay so, and `repair_of` reports all of them as unsettled.
    """

    reasons: frozenset[str] = frozenset()
    unknown: frozenset[str] = frozenset()

    def claims(self) -> Sequence[Claim]:
        return [replace(c, doubt="") if self._excuses(c, c.doubt) else c for c in super().claims()]

    def _why_unknown(self, claim: Claim) -> str | None:
        reason = super()._why_unknown(claim)
        return None if self._excuses(claim, reason) else reason

    def _excuses(self, claim: Claim, reason: str | None) -> bool:
        return reason in self.reasons and claim.title not in self.unknown


class _Trials(NamedTuple):
    """A cluster with its `results`, and the means to try changes of it."""

    loaded: Loaded[Any]
    results: Sequence[Result]
    decide: _Decide
    is_worse: Callable[[Any], bool]
    budget: Budget


def _is_complete(selection: Selection, results: Sequence[Result]) -> bool:
    """Whether the results answer exactly what solving the selection would ask."""
    refuted = {result.claim for result in results if result.counterexample is not None}
    asked = {query for query in selection.queries() if query.claim.unless_refuted not in refuted}
    unmodelled = {result.query for result in selection.not_asked()}
    return asked | unmodelled == {result.query for result in results}


def _with_repairs(advice: Advice, trials: _Trials, most: int) -> Advice:
    """The advice with up to `most` of the smallest repairs, or else with a partial one."""
    loaded, results, decide, is_worse, budget = trials
    family, repairs, is_decided = loaded.family, list[Repair](), True
    in_turn = cache(partial(_one_by_one, trials))
    is_several = len(advice.failing) > 1
    for edits in _edited(loaded, results):
        if len(edits) > 1 and is_several and not repairs:
            repairs += (repair for repair in in_turn() if repair.repaired == {*advice.failing})
        # If a repair needs more changes than a pair has, the failures are most likely independent,
        # and trying every pair would take minutes and find nothing.
        is_other_size = repairs and len(edits) != len(repairs[0].decisions)
        if len(repairs) == most or is_other_size or budget.is_spent:
            break
        budget.charge_candidate()
        if _fails_again(family, edits[-1].config, results, decide):
            continue
        after = decide(Selection(family, edits[-1].config))
        comparison = Comparison(by_title(results), by_title(after))
        is_decided &= not any(result.outcome is Outcome.UNDECIDED for result in after)
        if is_repaired(comparison, after) and not is_worse(edits[-1].config):
            repair = repair_of(loaded, edits, comparison, advice.failing)
            if all((repair.config, repair.diff) != (r.config, r.diff) for r in repairs):
                repairs.append(repair)
    if not repairs and is_several:
        repairs += in_turn()
    advice = replace(advice, repairs=tuple(repairs))
    if advice.not_helped and budget.is_spent:
        return replace(advice, tried=budget.why_spent, not_finished=tuple(advice.not_helped))
    tried = f"{ALL_TRIED}{'' if is_decided else ', but some results are unknown'}."
    return replace(advice, tried=tried, not_finished=())


def _with_parts(repair: Repair, trials: _Trials) -> Repair:
    """Find out which claims are safely repaired by one decision alone, or by the first few."""
    if len(repair.decisions) == 1 or len(repair.repaired) == 1:
        return repair
    family, config, before = trials.loaded.family, trials.loaded.config, by_title(trials.results)
    needs, parts = dict[str, tuple[str, ...]](), {}
    alone = [(edit,) for edit in family.edits(config) if edit.decision in repair.decisions]
    for edits in (*alone, *(repair.edits[:count] for count in range(2, len(repair.edits)))):
        failing = {title: before[title] for title in repair.repaired - needs.keys()}
        titles = _repaired_by(family, edits[-1], failing, trials.decide)
        if titles and not (
            breaks_timer(trials.loaded, edits[-1]) or trials.is_worse(edits[-1].config)
        ):
            decisions = tuple(edit.decision for edit in edits)
            needs |= dict.fromkeys(titles, decisions)
            parts[decisions] = edits[-1].config
    return replace(repair, needs=needs, parts=parts)


def _repaired_by(
    family: Family[Any], edit: Edit[Any], failing: Mapping[str, Result], decide: _Decide
) -> list[str]:
    """The titles of the `failing` claims that hold after the edit."""
    names = tuple(
        claim.title
        for claim in Selection(family, edit.config).claims()
        if claim.title in failing and not _is_broken_again(claim, failing[claim.title])
    )
    after = by_title(decide(Selection(family, edit.config, names))) if names else {}
    return [title for title in names if title in after and after[title].as_expected]


def _precaution(trials: _Trials) -> Repair | None:
    loaded, results, decide, is_worse, budget = trials
    before = by_title(results)
    for edit, reason in loaded.family.precautions(loaded.config):
        if budget.is_spent:
            break
        if breaks_timer(loaded, edit):
            continue
        after = decide(Selection(loaded.family, edit.config))
        # Some properties are reported only while a setting would help. A warning that the edit
        # hides must still be decided, and one that it brings into view may have been there before.
        if gone := _warnings(before) - by_title(after).keys():
            hidden = loaded.family.claims_on_request(edit.config)
            if names := tuple(claim.title for claim in hidden if claim.title in gone):
                after = [*after, *decide(Selection(loaded.family, edit.config, names))]
        comparison = Comparison(before, by_title(after))
        warnings = _warnings(comparison.after)
        if new := warnings - before.keys():
            known = loaded.family.claims_on_request(loaded.config)
            if names := tuple(claim.title for claim in known if claim.title in new):
                warnings -= _warnings(
                    by_title(decide(Selection(loaded.family, loaded.config, names)))
                )
        helps = warnings < _warnings(before) and is_repaired(comparison, after)
        if helps and not is_worse(edit.config):
            return replace(repair_of(loaded, [edit], comparison, ()), reason=reason)
    return None


def _warnings(results: Mapping[str, Result]) -> set[str]:
    return {title for title, result in results.items() if result.outcome is Outcome.OPEN}


def _one_by_one(trials: _Trials) -> list[Repair]:
    """One repair, or none: edits of which each repairs some more of the claims and harms none. Some
    claims may still fail after all of them."""
    loaded, results, decide, is_worse, budget = trials
    family, config, now = loaded.family, loaded.config, by_title(results)
    edits, untried = list[Edit[Any]](), _relevant(family.edits(config), results)
    while _failing(now) and not budget.is_spent and (edit := next(untried, None)):
        budget.charge_candidate()
        failing = {title: now[title] for title in _failing(now)}
        if breaks_timer(loaded, edit) or not _repaired_by(family, edit, failing, decide):
            continue
        after = decide(Selection(family, edit.config))
        left = {*_failing(now)} & {*_failing(by_title(after))}
        if (
            len(left) < len(_failing(now))
            and is_repaired(Comparison(now, by_title(after)), after, left)
            and not is_worse(edit.config)
        ):
            edits.append(edit)
            now, untried = by_title(after), _relevant(family.edits(edit.config), after)
    if not edits:
        return []
    before = by_title(results)
    repaired = [title for title in _failing(before) if title not in _failing(now)]
    return [repair_of(loaded, edits, Comparison(before, now), repaired)]


def _failing(results: Mapping[str, Result]) -> list[str]:
    return [title for title, result in results.items() if result.as_expected is False]


def _fails_again(
    family: Family[Any], config: Any, before: Sequence[Result], decide: _Decide
) -> bool:
    """Whether the last failing claim still fails after an edit. Most edits repair no claim, and one
    claim is quicker to decide than all."""
    failing = _failing(by_title(before))
    claims = Selection(family, config).claims()
    claim = next((claim for claim in claims if claim.title == failing[-1]), None)
    if claim is None:
        return False
    if _is_broken_again(claim, by_title(before)[claim.title]):
        return True
    again = by_title(decide(Selection(family, config, (failing[-1],)))).get(failing[-1])
    return again is not None and again.is_promised and again.as_expected is False


def _is_broken_again(claim: Claim, old: Result) -> bool:
    """Whether the `old` counterexample is known to refute the claim about an edited cluster."""
    made, trace = claim.make_property, old.counterexample
    if trace is None or not isinstance(made, Repeatable):
        return False
    model = claim.scenario.model
    return attempted(lambda: made.is_broken_again(model(), old.query.model(), trace)) is True


def has_edits(loaded: Loaded[Any]) -> bool:
    """Whether there is anything for `search` to try."""
    return isinstance(loaded.family, Adviser) or any(True for _ in _edited(loaded))


def starting_advice(request: Request, results: Sequence[Result]) -> Advice:
    """Say what fails or is undecided, as `check` does. A failing check has said that already."""
    loaded = request.loaded
    if not request.limits.first_fix_within:
        results = cross_checked(loaded, results, lambda: takeovers_of(loaded, required_only=True))
    return without_search(loaded, results)


def without_search(loaded: Loaded[Any], results: Sequence[Result]) -> Advice:
    """What fails and what is undecided."""
    claims = by_title(results)
    failing = tuple(sorted(_failing(claims)))
    undecided: dict[str, list[str]] = {}
    for title, result in claims.items():
        if result.outcome is Outcome.UNDECIDED:
            undecided.setdefault(result.reason, []).append(title)
    never = tuple(t for t, result in claims.items() if result.outcome is Outcome.NEVER_HAPPENS)
    # A condition that another property decides is checked, and not assumed.
    assumed = (q.text for r in results if r.is_promised for q in r.qualifiers if not q.decided_by)
    return Advice(
        loaded,
        failing,
        undecided,
        tried=NO_TIME,
        not_finished=failing,
        never_happen=never,
        conditions=(*dict.fromkeys((*loaded.conditions, *assumed)),),
    )


def unsettled(results: Mapping[str, Result]) -> tuple[str, ...]:
    """The titles of the promises that are undecided or never happen."""
    neither = {Outcome.UNDECIDED, Outcome.NEVER_HAPPENS}
    return tuple(title for title, result in results.items() if result.outcome in neither)


def _relevant(edits: Iterable[Edit[Any]], results: Sequence[Result]) -> Iterator[Edit[Any]]:
    """Leave out the edits that can help no failure. Without results, any edit may help."""
    failing = {result.claim.name for result in results if result.as_expected is False}
    return (e for e in edits if not (results and e.only_for and failing.isdisjoint(e.only_for)))


def _edited(loaded: Loaded[Any], results: Sequence[Result] = ()) -> Iterator[tuple[Edit[Any], ...]]:
    """The shortest sequence of edits to each configuration, the shortest first."""
    # Equality ignores settings that no trace stores, such as corosync's links.
    seen = {(loaded.config, loaded.family.dump(loaded.config))}
    frontier: list[tuple[Edit[Any], ...]] = [()]
    for _ in range(MOST_DECISIONS):
        paths, frontier = frontier, []
        for path in paths:
            config = path[-1].config if path else loaded.config
            for edit in _relevant(loaded.family.edits(config), results):
                if (key := (edit.config, loaded.family.dump(edit.config))) not in seen:
                    seen.add(key)
                    frontier.append((*path, edit))
                    if not breaks_timer(loaded, edit):
                        yield frontier[-1]


def _broken_timers(loaded: Loaded[Any], config: Any) -> set[str]:
    return {note.id for note in loaded.family.timer_notes(config, Place(loaded.source))}


def breaks_timer(loaded: Loaded[Any], edit: Edit[Any]) -> bool:
    return not _broken_timers(loaded, edit.config) <= _broken_timers(loaded, loaded.config)


def _side_conditions(limits: Iterable[Qualifier]) -> set[tuple[str, str]]:
    """Return each clause of a side condition with the property that decides it, if any."""
    return {(limit.text, limit.decided_by) for limit in limits if limit.side_condition}


def is_repaired(
    comparison: Comparison, results: Sequence[Result], left: Collection[str] = ()
) -> bool:
    """Whether every promise is still made, in the same words, and is kept; only one that was not
    decided before may stay so, and those that are `left` may still fail. `results` are those
    afterwards, with the covers: a proof about a situation that was not reached may say nothing.

    A promise may come to share an assumption of another, as a file system does with the disk that
    it is made to follow."""

    def is_same(old: Claim, new: Claim) -> bool:
        same_words = (old.expectation, old.sentence) == (new.expectation, new.sentence)
        return same_words and _side_conditions(qualifiers(new)) <= _side_conditions(qualifiers(old))

    def assumptions(claim: Claim) -> set[str]:
        if claim.is_assumption_checked:
            return set()
        return set(claim.assumptions or [claim.assuming]) - {""}

    before, after = comparison.before, comparison.after
    assumed = {*assumptions(old.claim) for old in before.values() if old.is_promised}
    undecided = {result.claim for result in results if result.outcome is Outcome.UNDECIDED}
    for title, old in before.items():
        is_made = title in after and is_same(old.claim, after[title].claim)
        if old.is_promised and not (is_made and assumptions(after[title].claim) <= assumed):
            return False
        is_failing = old.as_expected is False and title not in left
        if is_failing and old.claim.expectation is Expectation.REFUTED:
            # A change after which more can go wrong is no repair.
            return False
    for title, new in after.items():
        was = before.get(title)
        is_kept = new.as_expected is True and new.claim not in undecided
        # A refuted result lists no conditions, although its claim may have one from the files.
        earlier = (
            (*was.qualifiers, *(q for q in qualifiers(was.claim) if not q.decided_by))
            if was
            else ()
        )
        if not _side_conditions(new.qualifiers) <= _side_conditions(earlier):
            is_kept = False
        was_open = was is not None and was.as_expected is None and new.outcome is was.outcome
        if new.is_promised and not (is_kept or was_open or title in left):
            return False
    return True


def repair_of(
    loaded: Loaded[Any], edits: Sequence[Edit[Any]], comparison: Comparison, failing: Sequence[str]
) -> Repair:
    before, after = map(loaded.family.dump, (loaded.config, edits[-1].config))
    old, new = (text.removesuffix("\n").split("\n") for text in (before, after))
    diff = difflib.unified_diff(old, new, *_NOT_A_FILE, n=2, lineterm="")
    comparison = replace(comparison, after=_with_doubts(loaded.family, edits[-1], comparison.after))
    return Repair(
        edits[-1].config,
        tuple(edit.decision for edit in edits),
        frozenset(failing),
        {title: (old, new) for title, (old, new) in comparison.verdicts.items() if old != new},
        Commands(
            edits[0].commands.shell,
            tuple(_visible(step) for edit in edits for step in edit.commands.make),
            tuple(_visible(step) for edit in reversed(edits) for step in edit.commands.undo),
        ),
        changed_lines(before, after),
        unsettled=unsettled(comparison.after),
        diff="".join(f"{line}\n" for line in diff),
        is_summarised=True,
        edits=tuple(edits),
    )


def _with_doubts(
    family: Family[Any], edit: Edit[Any], results: Mapping[str, Result]
) -> dict[str, Result]:
    """Withdraw the proofs that only `_DespiteDoubts` has allowed."""
    claims = Selection(family, edit.config).claims()
    reasons = {c.title: family.why_unknown(edit.config, c) or c.doubt for c in claims}
    return {
        title: replace(result, answer=Unknown(reason, IMPORTER))
        if (reason := reasons.get(result.claim.whole_title)) and result.trace is None
        else result
        for title, result in results.items()
    }


def _visible(step: Command | ByHand) -> Command | ByHand:
    """A command with invisible characters would do more than its reader sees."""
    return step if escaped(step.text) == step.text else ByHand(escaped(step.text))
