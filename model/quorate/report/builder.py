"""Sorts results into the findings, proofs and conditions of a `Report`."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.comparison import Differences
from quorate.checker.family import Family, Loaded, Waiver
from quorate.checker.fault_scope import FaultScope
from quorate.checker.faults import quoted
from quorate.checker.note_types import InConfig
from quorate.checker.notes import Note, NoteKind, worst_first
from quorate.checker.objectives import Estimate
from quorate.checker.property_types import Promised, PropertyTypes, is_about_writes, promise_of
from quorate.checker.qualifiers import Qualifier
from quorate.checker.query import NeverHappens
from quorate.checker.results import Mark, Outcome, Result, exit_code
from quorate.checker.single_faults import fault_in, restricted
from quorate.checker.status_only import STATUS_ONLY, description_of
from quorate.errors import NOT_AS_EXPECTED, STANDARD_INPUT, UNDECIDED, Place, worst_exit_code
from quorate.report.excerpts import Vocabulary
from quorate.report.findings import Finding, Report, tally
from quorate.report.text import specs
from quorate.report.text.results import FEW, Folded, is_shown_by, some
from quorate.text import LISTED, abridged, capital, enumerated, escaped
lazy from quorate.checker.advice import has_edits
lazy from quorate.report.boundary import OUT_OF_SCOPE, unread_files
lazy from quorate.report.text.notes import as_sentence, state_sentences, supplement_lines

_OUTAGES = {Promised.QUORUM, Promised.SERVICE, Promised.SERVICE_GIVEN_QUORUM}
_ANY_SETTINGS_FILE = "a settings file (--with)"
"""Stands for the file's name in the remedies of a family, which does not know the input's paths."""


@dataclass(frozen=True)
class Question:
    """A check, which is a question whose good answer is yes, with the `results` that answer it."""

    text: str
    results: Sequence[Result]

    @property
    def mark(self) -> Mark:
        return Mark.worst(self.results)


def is_part_of_check(result: Result) -> bool:
    """Whether a result counts. One that only -v decides must not change the checks' marks."""
    is_silent = result.is_optional and result.mark in {Mark.LIMIT, Mark.NOTE, Mark.PASS}
    return not (is_silent or result.is_implied or result.has_no_fault)


def questions(results: Iterable[Result]) -> list[Question]:
    """Return the checks, by rank and then in the order of their claims."""
    topics: dict[str, list[Result]] = {}
    for result in sorted(filter(is_part_of_check, results), key=lambda r: r.claim.topic_rank):
        topic = result.claim.topic or f"Does {result.claim.title} hold?"
        topics.setdefault(topic, []).append(result)
    return [Question(escaped(text), same) for text, same in topics.items()]


def check_exit_code(
    loaded: Loaded[Any], results: Iterable[Result], estimate: Estimate | None = None
) -> int:
    """Return the exit code of `check`, where an unknown result counts only if it is required."""
    code = _code_of_design(loaded, results, estimate)
    is_held = loaded.family is STATUS_ONLY or loaded.state_prevents_pass
    return worst_exit_code([code, UNDECIDED]) if is_held else code


def _code_of_design(
    loaded: Loaded[Any], results: Iterable[Result], estimate: Estimate | None
) -> int:
    if loaded.defects or (estimate and estimate.marked(Mark.FAIL)):
        return NOT_AS_EXPECTED
    code = exit_code(result for result in results if result.outcome is not Outcome.OPEN)
    return UNDECIDED if not code and estimate and estimate.marked(Mark.UNKNOWN) else code


@dataclass(frozen=True)
class ReportBuilder:
    """Builds the report about one input. `complete` is false if the user chose the properties."""

    loaded: Loaded[Any]
    results: Sequence[Result]
    differences: Sequence[Differences] = ()
    complete: bool = True
    estimate: Estimate | None = None

    def report(self) -> Report:
        family, config = self.loaded.family, self.loaded.config
        report = Report(
            name=str(config.name),
            description=escaped(description_of(self.loaded)),
            place=self._file,
            exit_code=check_exit_code(self.loaded, self.results, self.estimate),
            listed_as=self.loaded.listed_as,
            is_baseline=self.loaded.is_baseline,
            conditions=self._conditions(),
            notes=worst_first(self.loaded.notes),
            results=[result for result in self.results if not result.is_implied],
            snapshot=self.loaded.snapshot,
            state=self.loaded.unhealthy_state.state if self.loaded.unhealthy_state else None,
        )
        if family is STATUS_ONLY:
            text = "A status does not show the settings that decide what happens after a fault."
            finding = Finding(Mark.UNKNOWN, text, self._file)
            last = "; ".join(("nothing is proved or refuted", *report.state_clauses))
            return replace(report, findings=[finding], status_finding=finding, tally=last)
        if specs.are_of_specs(self.results):
            return self._with_vocabulary(specs.completed(report))
        report = replace(
            report,
            findings=self._findings(),
            proved=[*self._proved()],
            unknown_checks=sum(map(_is_unknown, self._questions)),
            skipped=[*family.not_checked(config)] if self.complete else (),
            versions=[*self._other_versions()],
            scope=[*self._scope()],
            caveat=family.caveat,
        )
        if not report.exit_code:
            report = replace(report, scope=[*report.scope, *self._boundary()])
        if self.estimate:
            report = self._with_estimate(report, self.estimate)
        if report.exit_code != _code_of_design(self.loaded, self.results, self.estimate):
            finding = self._status_finding()
            report = replace(report, findings=[finding, *report.findings], status_finding=finding)
        parts = [] if self.complete or report.exit_code else [*self._harmless_refutations()]
        if report.proved or not parts:
            parts.append(tally([report]))
        parts += report.state_clauses
        return self._with_vocabulary(replace(report, tally="; ".join(parts)))

    def _status_finding(self) -> Finding:
        """Explain why a design without a failure does not pass."""
        shown = self.loaded.unhealthy_state
        assert shown
        # The details of a status without its configuration are at the top of the report.
        state = f"{shown.opening}." if self.loaded.snapshot else shown.text
        text = f"{state} The check can pass only when the status shows no fault."
        return Finding(Mark.UNKNOWN, text, self._file)

    def _with_estimate(self, report: Report, estimate: Estimate) -> Report:
        """Add the objectives. Only a met objective puts its conditions into the verdict."""
        findings = [
            Finding(
                result.mark,
                result.text,
                result.place,
                why=result.details,
                advise=self._advise_command if result.mark is Mark.FAIL else "",
                objective=result.id,
            )
            for result in estimate.results
            if result.mark is not Mark.PASS
        ]
        met = [result.text for result in estimate.results if result.mark is Mark.PASS]
        worded = map(self._worded, estimate.conditions)
        conditions = {text: "" for text in worded if text not in report.conditions}
        assumed = [f"This assumes that {', and that '.join(conditions)}."] if conditions else []
        types = self.loaded.family.property_types
        is_data_at_risk = any(_risks_data(result, types) for result in self._counted)
        summary = estimate.summary(is_data_at_risk=is_data_at_risk)
        return replace(
            report,
            findings=sorted((*report.findings, *findings), key=lambda finding: finding.mark.rank),
            unknown_checks=report.unknown_checks + len(estimate.marked(Mark.UNKNOWN)),
            conditions={**report.conditions, **(conditions if met else {})},
            estimate=" ".join((summary, *(met or assumed))).strip(),
            objectives=estimate.results,
            timers=[*estimate.part_lines()],
        )

    def _with_vocabulary(self, report: Report) -> Report:
        """Let the failures quote their lines."""
        if not report.marked(Mark.FAIL):
            return report
        vocabulary = Vocabulary.of(self.loaded)
        findings = [replace(finding, vocabulary=vocabulary) for finding in report.findings]
        return replace(report, findings=findings)

    @cached_property
    def _file(self) -> Place:
        return Place(self.loaded.source).relative()

    @cached_property
    def _questions(self) -> list[Question]:
        return questions(self.results)

    @cached_property
    def _counted(self) -> list[Result]:
        return [result for question in self._questions for result in question.results]

    def _marked(self, mark: Mark) -> list[Result]:
        return [result for result in self._counted if result.mark is mark]

    def _worded(self, text: str) -> str:
        """Return a clause in the terms that the family's users know."""
        return self.loaded.family.wording(self.loaded.config, escaped(text)).rstrip(".")

    @cached_property
    def _failed(self) -> set[tuple[str, str]]:
        return {(r.claim.subject.name, r.title) for r in self._marked(Mark.FAIL)}

    def _is_void(self, result: Result) -> bool:
        """Whether a failure in this report refutes a condition of the result's proof."""
        subject = result.claim.subject.name
        return any((subject, limit.decided_by) in self._failed for limit in result.qualifiers)

    def _scope(self) -> Iterator[str]:
        if self.loaded.supplement:
            yield escaped(f"Settings file: {Place(self.loaded.supplement).relative()}")
        yield from state_sentences(self.loaded)

    def _boundary(self) -> Iterator[str]:
        if self.loaded.family is not CLAIM_FILES:
            yield OUT_OF_SCOPE
            if unread := unread_files(self.loaded):
                yield escaped(f"Not read: {enumerated(abridged(unread, 2 * LISTED))}.")

    def _conditions(self) -> dict[str, str]:
        proofs = (result for result in self._counted if not self._is_void(result))
        limits = (q for r in proofs for q in r.qualifiers if not _is_stated_with(r, q))
        return {self._worded(q.text): q.id for q in sorted(limits, key=lambda q: q.is_likely)}

    def _proved(self) -> Iterator[str]:
        if not self.complete:
            # The statement of a whole check would say more than the chosen properties do.
            proofs = Folded([r for r in self._marked(Mark.PASS) if not self._is_void(r)])
            for result in proofs.unfolded:
                statement = f"{self._whose(result)}{result.title}: {result.sentence}."
                yield escaped(statement) + _also(proofs.folded_into(result))
            return
        refuted = {r.claim.name for r in self.results if r.counterexample is not None}
        for question in self._questions:
            faults = {r.claim.fault for r in question.results if r.accepted and r.claim.fault}
            others = [r for r in question.results if not (r.accepted and r.claim.fault)]
            if others and Mark.worst(others) is Mark.PASS and not any(map(self._is_void, others)):
                topic = others[0].claim.topic
                exception = escaped(f", except for {quoted(sorted(faults))}") if faults else ""
                if not refuted.isdisjoint(others[0].claim.data_loss_claims):
                    continue  # The statement would read as a promise that the step is safe.
                if isinstance(topic, Topic):
                    yield escaped(f"{topic.opening} {topic.ending}") + f"{exception}."
                else:
                    yield f"{question.text} Yes{exception}."

    def _findings(self) -> list[Finding]:
        found = [*self._defects(), *self._refutations(), *self._undecided()]
        for note in self.loaded.notes:
            if note.kind is NoteKind.WARNING and all(own.note != note for own in found):
                mark = Mark.ACCEPTED if note.accepted else Mark.WARNING
                text = as_sentence(self._worded(note.text)) + _reason(note.accepted)
                repeats = [finding for finding in found if self._repeats(finding, note)]
                results = [result for finding in repeats for result in finding.results]
                found = [finding for finding in found if finding not in repeats]
                found.append(self._finding(mark, text, results, note))
        if self.complete and self.loaded.snapshot and self.loaded.snapshot.omissions:
            # These would be the limits of assumed settings.
            found = [finding for finding in found if finding.mark is not Mark.LIMIT]
        # A warning about a line in the user's files comes before the trade-offs of the design.
        return sorted(found, key=lambda f: (f.mark.rank, f.mark is Mark.WARNING and not f.note))

    def _repeats(self, finding: Finding, note: Note) -> bool:
        """Whether the finding only shows the counterexample that the note already warns about."""
        declared = self.loaded.family.note_types.get(note.id)
        if finding.mark is not Mark.WARNING or finding.note or note.accepted or not declared:
            return False
        refuted = declared.effect.properties if isinstance(declared.effect, InConfig) else ()
        claims = [result.claim for result in finding.results]
        return bool(claims) and all(c.name in refuted and c.about in note.subjects for c in claims)

    def _defects(self) -> Iterator[Finding]:
        """Yield a failure for each defect, with the results that it leaves without a proof."""
        for note in self.loaded.defects:
            results = [result for result in self._counted if _defect_of(result) == note]
            yield self._finding(Mark.FAIL, as_sentence(self._worded(note.text)), results, note)

    def _finding(
        self, mark: Mark, text: str, results: Sequence[Result], note: Note | None = None
    ) -> Finding:
        if note is None:
            place = results[0].place or self._file
            return Finding(mark, self._whose(results[0]) + text, place, results)
        remedies = [] if note.accepted else [*supplement_lines(self.loaded, note)]
        if note.other_places and note.is_warning:
            places = [str(place.relative()) for place in note.other_places]
            remedies.insert(0, _also(places).strip())
        return Finding(mark, text, note.place.relative(), results, note, remedies=remedies)

    def _whose(self, result: Result) -> str:
        """Return a prefix with the result's subject, if the input has several subjects."""
        subject = result.claim.subject.name
        return f"{escaped(subject)}: " if self._has_several_subjects else ""

    @cached_property
    def _has_several_subjects(self) -> bool:
        return {result.claim.subject.name for result in self.results} != {self.loaded.config.name}

    def _refutations(self) -> Iterator[Finding]:
        refuted = [result for result in self._counted if result.counterexample is not None]
        for mark in (Mark.FAIL, Mark.WARNING, Mark.ACCEPTED):
            marked = [result for result in refuted if result.mark is mark]
            if mark is Mark.WARNING:
                marked.sort(key=lambda result: not result.claim.remedy)
            yield from map(self._refutation, distinct_problems(marked, self.loaded.family))
        # These take one line each, so their counterexamples need not be explained.
        expected: dict[tuple[Mark, str, str], list[Result]] = {}
        for result in (result for result in refuted if result.mark in {Mark.LIMIT, Mark.NOTE}):
            text = result.claim.limit or f"{result.claim.name} is refuted, as expected."
            expected.setdefault((result.mark, text, self._whose(result)), []).append(result)
        for (mark, text, _), same in expected.items():
            yield self._finding(mark, escaped(text), same)

    def _refutation(self, same: Sequence[Result]) -> Finding:
        family, config = self.loaded.family, self.loaded.config
        first, claim = same[0], same[0].claim
        text = f"{self._worded(ending(first, family))}."
        usual = (other.claim.assuming for other in self._counted if other.is_promised)
        if claim.assuming and claim.assuming not in usual:
            assumed = ", and that ".join(claim.assumptions or [claim.assuming])
            text += f" This assumes that {self._worded(assumed)}."
        text += _also([*dict.fromkeys(r.claim.about for r in same if r.claim.about)][1:])
        finding = self._finding(first.mark, text + _covered(same) + _reason(first.accepted), same)
        if outline := first.run and first.run.outline:
            steps = replace(outline, notes=()).lines()[:-1]
            why = [f"Why: {' '.join(outline.conclusion[1:])}"] if outline.conclusion[1:] else []
            why += (f"Note: {note}" for note in outline.notes)
            steps, why = ([family.wording(config, line) for line in own] for own in (steps, why))
            finding = replace(finding, steps=steps, why=why)
        if first.mark is Mark.WARNING and claim.remedy:
            return replace(finding, remedies=[escaped(claim.remedy)])
        if first.mark is not Mark.FAIL:
            return finding
        claims = [_narrowest(own) for own in same if own.claim.about == claim.about]
        remedies = [*map(self._with_file_name, family.remedies(config, claims))]
        return replace(finding, remedies=remedies, advise=self._advise)

    def _with_file_name(self, remedy: str) -> str:
        named = remedy.replace(_ANY_SETTINGS_FILE, escaped(self._settings_file))
        return Waiver(named) if isinstance(remedy, Waiver) else named

    @cached_property
    def _settings_file(self) -> str:
        """The settings file in use, or else the one that a scan of the repository would find."""
        if self.loaded.supplement:
            return str(Place(self.loaded.supplement).relative())
        if self.loaded.source == STANDARD_INPUT:
            return "a new file cluster.with.toml (pass it with --with)"
        source = Path(self._file.source)
        file = source / "cluster.with.toml" if source.is_dir() else source.with_suffix(".with.toml")
        return f"a new file {Place.of(file)}"

    @cached_property
    def _advise(self) -> str:
        return self._advise_command if has_edits(self.loaded) else ""

    @property
    def _advise_command(self) -> str:
        return escaped(f"quorate advise {self.loaded.arguments}")

    def _undecided(self) -> Iterator[Finding]:
        """Yield a finding for each reason why results without a counterexample do not pass."""
        of_requirements = {*map(_why, self._marked(Mark.UNKNOWN))}
        groups: dict[tuple[Mark, str, str], list[Result]] = {}
        for result in sorted(self._counted, key=lambda r: (r.mark.rank, not r.is_undecided)):
            is_reported = result.counterexample is not None or _defect_of(result)
            if result.mark is not Mark.PASS and not is_reported:
                # A property that is unknown for the same reason as a requirement is no warning.
                why = _why(result)
                mark: Mark = Mark.UNKNOWN if why in of_requirements else result.mark
                groups.setdefault((mark, why, self._whose(result)), []).append(result)
        for (mark, why, _), same in groups.items():
            note = next((note for note in self.loaded.notes if note.text == why), None)
            parts = [*dict.fromkeys(result.claim.about for result in same)]
            about = f"{some(parts)}: " if all(parts) else ""
            text = about + as_sentence(self._worded(why))
            if note:
                names = [*dict.fromkeys(result.claim.name for result in same)]
                text += f" This leaves {some(names)} unknown."
            finding = self._finding(mark, text, same, note)
            remedy = "" if same[0].reason else same[0].claim.remedy
            yield replace(finding, remedies=[escaped(remedy)]) if remedy else finding

    def _other_versions(self) -> Iterator[str]:
        versions: dict[str, list[str]] = {}
        for differences in self.differences:
            new = (result for result in differences.only_there if result.mark is not Mark.PASS)
            changed = questions([*differences.changed, *new])
            if answers := " ".join(f"{q.text} {_answer(q)} ({q.mark.value})." for q in changed):
                versions.setdefault(answers, []).append(differences.variant.title)
        for answers, names in versions.items():
            yield f"Results differ with {enumerated(names)}: {answers}"

    def _harmless_refutations(self) -> Iterator[str]:
        """Name the refuted claims among those that the user chose, and why they fail nothing."""
        by_reason: dict[str, dict[str, None]] = {}
        for result in (r for r in self._counted if r.is_claim and r.counterexample is not None):
            claim = result.claim
            if result.accepted:
                why = "the file accepts it"
            elif claim.expectation is Expectation.REFUTED:
                why = "this is expected" + (f" if {claim.assuming}" if claim.assuming else "")
            else:
                why = "this is not a requirement (to require it, add it to survives.properties)"
            by_reason.setdefault(escaped(why), {})[result.title] = None
        for why, titles in by_reason.items():
            verb = "is" if len(titles) == 1 else "are"
            yield f"{some([*titles])} {verb} refuted, but the check still passes because {why}"


def _is_stated_with(result: Result, limit: Qualifier) -> bool:
    """Whether the result's own line states a condition, as a restriction or a matter of chance."""
    is_chance = limit.side_condition is not None and limit.side_condition.is_chance
    return limit == result.restriction or (is_chance and result.mark is Mark.WARNING)


def _defect_of(result: Result) -> Note | None:
    """Return the defect that is the reason why a result is not a proof, if there is one."""
    notes = (doubt.note for doubt in result.doubts if doubt.is_failure)
    return next((note for note in notes if note.text == result.reason), None)


def _risks_data(result: Result, types: PropertyTypes | None) -> bool:
    """Whether a counterexample shows more than an outage, such as a lost write or a wrong order."""
    if is_about_writes(result.claim.name, types):
        return result.mark in {Mark.FAIL, Mark.WARNING, Mark.ACCEPTED}
    return result.mark is Mark.FAIL and promise_of(result.claim.name, types) not in _OUTAGES


def _is_unknown(question: Question) -> bool:
    """Whether a check is unknown for another reason than a defect, which counts as a failure."""
    marks = [result.mark for result in question.results if not _defect_of(result)]
    return question.mark is Mark.UNKNOWN and Mark.UNKNOWN in marks


def _answer(question: Question) -> str:
    if any(result.counterexample is not None for result in question.results):
        return "No"
    return "Yes" if question.mark is Mark.PASS else "Not proved"


def _also(others: Sequence[str]) -> str:
    return f" The same applies to {some(others)}." if others else ""


def _covered(same: Sequence[Result]) -> str:
    """Return a sentence with the faults that an entry without a `fault` accepts, if it has any."""
    faults = sorted({fault for result in same for fault in result.accepted_faults})
    if not faults:
        return ""
    broad = (result for result in same if not result.claim.fault)
    more = "" if all(result.lists_all_faults for result in broad) else "at least "
    return escaped(f" The entry has no fault key, and currently covers {more}{quoted(faults)}.")


def _narrowest(result: Result) -> Claim:
    """Return the claim for the counterexample's fault alone, so that remedies accept no more."""
    trace = result.counterexample
    fault = None if trace is None else fault_in(result.claim, trace)
    return restricted(result.claim, FaultScope((fault,))) if fault else result.claim


def _reason(accepted: str) -> str:
    return f" Reason: {escaped(accepted)}" if accepted else ""


def _why(result: Result) -> str:
    """Explain why a result without a counterexample is not a pass."""
    if isinstance(result.answer, NeverHappens):
        return f"the check is vacuous, because {result.reason}"
    if result.is_undecided and not result.is_claim:
        return f"it is unknown whether the situation is reachable: {result.reason}"
    if result.as_expected is False:
        wanted = result.query.expectation.value
        return f"the file expects '{wanted}' for {result.title}, but it is {result.verdict_text}"
    chance = f"it is left to chance whether {result.sentence}"
    if result.claim.provided:
        chance = f"{result.claim.violation}, unless {result.claim.provided.what}"
    return result.reason or result.refused or chance


def ending(result: Result, family: Family[Any]) -> str:
    """Return the trigger and the consequence of a counterexample, in one sentence."""
    outline = result.run and result.run.outline
    wrong = escaped(outline.conclusion[0] if outline else f"{capital(result.claim.violation)}.")
    transient = family.transient(result.claim)
    return f"{transient.during}: {wrong}" if transient else wrong


def distinct_problems(refuted: Sequence[Result], family: Family[Any]) -> Iterator[list[Result]]:
    """Group the refutations that show the same problem, with the shortest counterexample first."""
    unfolded = Folded(refuted).unfolded
    leading = [r for r in unfolded if not any(is_shown_by(r, other) for other in unfolded)]
    counts = Counter(result.claim.name for result in leading if result.claim.about)
    groups: dict[object, list[Result]] = {}
    for result in leading:
        # A warning about many roles is explained for only one of them.
        is_common = not result.is_promised and counts[result.claim.name] > FEW
        problem = result.claim.name if is_common else ending(result, family)
        key = (problem, result.claim.subject.name, result.accepted, result.claim.fault)
        groups.setdefault(key, []).append(result)
    for same in groups.values():
        same.sort(key=lambda result: result.depth or 0)
        same += [r for r in unfolded if any(is_shown_by(r, own) for own in same)]
        shown = {result.query for result in same}
        copies = (r for r in refuted if r.decided_as in shown)
        yield same + [r for r in copies if not any(r is own for own in unfolded)]
