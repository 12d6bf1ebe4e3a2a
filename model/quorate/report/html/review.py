"""Collects what the page of a review says, and writes it."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cached_property, partial
from math import inf
from typing import Any, Protocol, runtime_checkable

from markupsafe import Markup

from quorate.checker.advice import Advice, Repair
from quorate.checker.explanation import Outline
from quorate.checker.failures import Failed, Parts, attempted
from quorate.checker.family import Loaded
from quorate.checker.layout import ClusterState, Mappable
from quorate.checker.notes import Note, NoteKind
from quorate.checker.objectives import takeovers_of
from quorate.checker.parallel.run import Limits
from quorate.checker.query import Query
from quorate.checker.results import Mark, Outcome, Result, Run
from quorate.checker.takeovers import Takeover
from quorate.drawing.dot import Cutout
from quorate.errors import Place
from quorate.report.faults import Faults, answers_to, present_state
from quorate.report.files.renderer import Render
from quorate.report.findings import Finding, Report
from quorate.report.html.answers import Answer
from quorate.report.html.cluster_map import ClusterMap
from quorate.report.html.pages import Picture, render, render_page, today
from quorate.report.html.replays import FixResult, Replay, faults_of, on_map
from quorate.report.html.survey import MOST_NODES_IN_PAIRS, Survey, survey
from quorate.report.html.takeovers import takeovers_html
from quorate.report.maintenance import Planner
from quorate.report.reports import Checked
from quorate.report.text.availability import Estimator
from quorate.report.text.check import variant_lines
from quorate.report.text.maintenance import Maintenance
from quorate.report.text.notes import brief_caveat
from quorate.report.text.results import Folded, listed
from quorate.report.text.table import Table
from quorate.report.text.what_if import Simulator
from quorate.version import __version__

MOST_DRAWN = 12
"""Of the runs that only sections link to, this many get a picture."""

MOST_REPEATED = 4
"""Beyond its budget, the map of the fixed cluster repeats this many counterexamples."""

MAP_SECONDS = 30.0
"""The budget of each map for pairs of faults, in seconds of estimated work; see `survey`."""


@dataclass(frozen=True)
class Section:
    """A part of the page that a family adds. `title` is its name in the list of contents."""

    anchor: str
    title: str
    html: Markup


@dataclass(frozen=True)
class StepDetail:
    """What the page shows with a step: a `table`, and the part of the picture that it is in."""

    table: Table | None = None
    cutout: Cutout | None = None


@dataclass(frozen=True)
class ShownRun:
    """A counterexample with its place on the page. `picture` and `outline` are None if they could
    not be made. A run in the `background` is folded."""

    anchor: str
    result: Result
    picture: Picture | None
    outline: Outline | None
    details: Sequence[StepDetail]
    background: bool


@dataclass(frozen=True)
class Reliance:
    """A claim that is decided a second time under a special assumption. `sentence` is what is
    claimed, and `usual` is its usual verdict. `otherwise` is the special assumption, and `then` is
    the verdict under it. `anchor` is where the page shows the run; None if there is none."""

    sentence: str
    usual: str
    otherwise: str
    then: str
    anchor: str | None


@dataclass(frozen=True)
class Simplification:
    """Where a model is simpler than a real cluster. If it `is_blind`, some real runs are missing
    from the model, so what is proved may not hold for them."""

    name: str
    text: str
    is_blind: bool


@dataclass(frozen=True)
class Review:
    """Everything that the page says.

    `report` is that of `check`, and `date` is the day on which it was made.
    `plan` is a drawing of the cluster, and `drawings` are more pictures, with their titles.
    `versions` says which verdicts depend on the version, if the file names none. `assumptions` are
    sentences, each with the claims that depend on it. `missing` says what is not on the page, and
    why.
    """

    source: str
    report: Report
    answers: Sequence[Answer]
    plan: Picture | None
    configuration: Sequence[Table]
    drawings: Sequence[tuple[str, Picture]]
    notes: Sequence[Note]
    versions: Sequence[str]
    sections: Sequence[Section]
    advice: Advice
    runs: Sequence[ShownRun]
    results: Sequence[Result]
    reliances: Sequence[Reliance]
    assumptions: Sequence[tuple[str, Sequence[str]]]
    simplifications: Sequence[Simplification]
    date: date
    missing: Sequence[str] = ()
    map: ClusterMap | None = None

    @property
    def design(self) -> str:
        """The input's path, which tells several designs of one cluster apart in the title."""
        path = str(Place(self.source).relative())
        return "" if path == self.report.name else path

    @property
    def has_changes(self) -> bool:
        return bool(self.advice.failing or self.advice.forgotten)

    def anchor(self, finding: Finding) -> str | None:
        """Return where the page shows the counterexample of a finding."""
        first = finding.results[0] if finding.results else None
        return next((run.anchor for run in self.runs if run.result is first), None)

    def remedies(self, finding: Finding) -> Sequence[str]:
        """Return the family's advice on a warning, or on a failure that has no verified fix."""
        note = finding.note
        if finding.fix and finding.fix.sql_remedy:
            return finding.fix.sql_remedy
        if (finding.mark is Mark.WARNING and not finding.note) or (note and note.sql):
            return finding.remedies
        is_left = any(result.title in self.advice.not_helped for result in finding.results)
        return replace(finding, advise="", fix=None).fixes if is_left else ()


def page(review: Review) -> str:
    """The text of the file."""
    values = {"review": review, "version": __version__, "Mark": Mark}
    values["main_caveat"] = brief_caveat(review.report.caveat)
    return render_page("page.html.j2", "player.js", "wires.js", "map.js", "download.js", **values)


@dataclass(frozen=True)
class FaultOutcomes:
    """What faults do to a cluster. The page shows this, and the proofs must agree with it."""

    loaded: Loaded[Any]
    seconds: float
    processes: int

    @cached_property
    def takeovers(self) -> list[Takeover]:
        return takeovers_of(self.loaded, required_only=False)

    @cached_property
    def survey(self) -> Survey | None:
        family = self.loaded.family
        if not (isinstance(family, Mappable) and isinstance(family, Simulator)):
            return None
        layout, seconds = family.layout(self.loaded.config), min(self.seconds, MAP_SECONDS)
        return survey(self.loaded, layout, seconds, self.processes)


@dataclass(frozen=True)
class ReviewBuilder:
    """Makes the review of any family. A family adds to it by overriding the methods from `answers`
    on. Further work may take `seconds` and use `processes`; `parts` collects what could not be
    made."""

    checked: Checked
    advice: Advice
    render: Render
    seconds: float
    parts: Parts
    processes: int = 1
    known_outcomes: FaultOutcomes | None = field(default=None, kw_only=True)

    def review(self) -> Review:
        """The contents of the page, without the parts that fail."""
        checked, made = self.checked, self.parts.made
        answers = [*self.parts.listed(what, make) for what, make in self.answers().items()]
        review = Review(
            source=checked.loaded.source,
            report=self.checked.report,
            answers=[*map(self._worded, answers)],
            plan=made("the cluster diagram", self.plan, None),
            configuration=self.parts.listed("the configuration", self.configuration),
            drawings=[*self.drawings()],
            notes=[
                *(n for n in checked.notes if n.kind is NoteKind.NOW),
                *checked.report.other_notes,
            ],
            versions=[*variant_lines(checked.differences)],
            sections=[
                *self.parts.listed("the waits", self._takeovers),
                *self.parts.listed("the maintenance", self._maintenance),
                *self.parts.listed("the product-specific sections", self.sections),
            ],
            advice=self.advice,
            runs=[*map(self._shown, self._runs)],
            results=self.results,
            reliances=[*reliances(self.results, self.anchor)],
            assumptions=assumptions(self.results),
            simplifications=[*self.simplifications()],
            date=today(),
        )
        review = replace(review, map=made("the map", partial(self._map, review), None))
        return replace(review, missing=[*self.not_examined(), *self.parts.missing])

    @cached_property
    def results(self) -> Sequence[Result]:
        """The results of the claims themselves."""
        return [result for result in self.checked.results if result.is_claim]

    def anchor(self, result: Result) -> str | None:
        """Where the page shows the counterexample."""
        return self._anchors.get(result.query)

    def draw(self, dot: Callable[[], str], description: str) -> Picture | None:
        """Renders a DOT diagram, or returns None if it cannot be drawn."""
        svg = attempted(lambda: self.render(dot()))
        return None if isinstance(svg, Failed) else Picture(svg, description)

    def answers(self) -> Mapping[str, Callable[[], Iterable[Answer]]]:
        """Makers of further answers, by what the page calls them if they are missing."""
        return {}

    def states(self, run: Run) -> Sequence[ClusterState]:
        """What the map shows at the start and after each step of a counterexample."""
        family = self.checked.loaded.family
        return family.states(run.explanation) if isinstance(family, Mappable) else ()

    def timing(self, config: Any, pairs: Sequence[Faults]) -> Mapping[Faults, str]:
        """A warning for each pair of faults that does more harm in quick succession."""
        return {}

    def plan(self) -> Picture | None:
        """A drawing of the cluster."""
        return None

    def configuration(self) -> Iterable[Table]:
        """The configuration as it was read."""
        loaded = self.checked.loaded
        lines = loaded.family.dump(loaded.config).splitlines()
        return [Table("Settings", ("line",), tuple((line,) for line in lines if line.strip()))]

    def drawings(self) -> Iterable[tuple[str, Picture]]:
        """More pictures of the configuration, with their titles."""
        return ()

    def sections(self) -> Iterable[Section]:
        """What comes between the configuration and the changes."""
        loaded = self.checked.loaded
        if not isinstance(loaded.family, Estimator):
            return ()
        figures = loaded.family.availability(loaded).with_doubts()
        html = render(__package__, "figures.html.j2", figures=figures)
        return [Section("availability", "Availability", html)]

    def _takeovers(self) -> Iterator[Section]:
        if takeovers := self._outcomes.takeovers:
            yield Section("takeovers", "Waits and data loss", takeovers_html(takeovers))

    def _maintenance(self) -> Iterator[Section]:
        loaded, survey = self.checked.loaded, self._outcomes.survey
        # The table needs about as many answers as the map's pairs, so it shares their limits.
        has_pairs = survey and any(faults[1:] for faults in survey.answers)
        if survey and has_pairs and len(survey.hosts) <= MOST_NODES_IN_PAIRS:
            limits = Limits(self.seconds, self.processes)
            planner = Planner(loaded, survey.layout, loaded.family.procedure(loaded.config), limits)
            html = render(__package__, "maintenance.html.j2", plan=Maintenance.of(planner))
            yield Section("maintenance", "Maintenance", html)

    def simplifications(self) -> Iterable[Simplification]:
        return ()

    def not_examined(self) -> Iterable[str]:
        """What is left off the page because of an unmodelled setting."""
        return ()

    def is_prominent(self, result: Result) -> bool:
        """Whether the page has the counterexample even if no section links to it."""
        return result.outcome is not Outcome.AS_EXPECTED

    def more_runs(self) -> Sequence[Result]:
        """Counterexamples that the sections link to."""
        return ()

    def step_details(self, run: Run) -> Sequence[StepDetail]:
        """The details for the start and for each step of the run; may be empty."""
        return ()

    def json_keys(self) -> Mapping[str, Any]:
        """More keys for the data beside the page."""
        return {}

    @cached_property
    def _outcomes(self) -> FaultOutcomes:
        loaded = self.checked.loaded
        return self.known_outcomes or FaultOutcomes(loaded, self.seconds, self.processes)

    def _map(self, review: Review) -> ClusterMap | None:
        loaded, as_it_is = self.checked.loaded, self._outcomes.survey
        if as_it_is is None:
            return None
        as_it_is, repaired = self._timed(as_it_is, loaded.config), None
        if repair := self._repair:
            repaired = replace(self._outcomes, loaded=replace(loaded, config=repair.config)).survey
            repaired = repaired and self._timed(repaired, repair.config)
        replays = [*self._replays(review, as_it_is, repaired)]
        failures = [
            one for one in review.report.by_cause.marked(Mark.FAIL) if one.results and not one.note
        ]
        opening = (review.anchor(failures[0]) or "failure") if failures else ""
        if opening and all(replay.anchor != opening for replay in replays):
            result = failures[0].results[0]
            fix_result = FixResult.of(result, repair, review.report, ()) if repair else None
            replays.insert(
                0, Replay(opening, result.title, (), failures[0].text, fix_result=fix_result)
            )
        after_fix = {**repaired.answers} if repaired else {}
        if repair:
            wanted = dict.fromkeys(
                replay.fix_result.faults for replay in replays if replay.fix_result
            )
            missing = [faults for faults in wanted if faults not in after_fix][:MOST_REPEATED]
            after_fix |= answers_to(
                replace(loaded, config=repair.config), missing, self.processes, inf
            )
        change = listed(repair.phrases) if repair else ""
        present = present_state(loaded)
        return ClusterMap(
            as_it_is, repaired, change, replays, loaded.arguments, present, opening, after_fix
        )

    def _timed(self, found: Survey, config: Any) -> Survey:
        pairs = [faults for faults in found.answers if len(faults) == 2]
        return replace(found, timing=self.timing(config, pairs))

    @cached_property
    def _repair(self) -> Repair | None:
        """The fix that the map shows, preferably the one at the top of the page."""
        repairs = self.advice.repairs
        return next((r for r in repairs if r.commands.make or not r.changes_promise), None)

    def _replays(
        self, review: Review, as_it_is: Survey, repaired: Survey | None
    ) -> Iterator[Replay]:
        headlines = {review.anchor(own): own.text for own in review.report.findings if own.steps}
        for run in review.runs:
            result, outline = run.result, run.outline
            if not (outline and result.run and (states := self.states(result.run))):
                continue
            faults, fix_result = faults_of(result, states, as_it_is.layout), None
            if repaired and self._repair:
                fix_result = FixResult.of(
                    result, self._repair, review.report, on_map(faults, repaired.layout)
                )
            yield Replay(
                run.anchor,
                result.title,
                steps=[*zip((step.text for step in outline.steps), states, strict=True)],
                headline=headlines.get(run.anchor, outline.conclusion[0]),
                why=" ".join(outline.conclusion[1:]),
                mark=result.mark.value,
                faults=on_map(faults, as_it_is.layout),
                fix_result=fix_result,
            )

    def _worded(self, answer: Answer) -> Answer:
        """The answer in the words of the family's users, as `check` has them."""
        loaded = self.checked.loaded
        question, verdict, sentence, *more = (
            loaded.family.wording(loaded.config, text)
            for text in (answer.question, answer.verdict, answer.sentence, *answer.more)
        )
        return replace(answer, question=question, verdict=verdict, sentence=sentence, more=(*more,))

    @cached_property
    def _runs(self) -> Sequence[tuple[Result, bool]]:
        """The counterexamples, and whether each is in the background. Only failures are in
        front, each claim for one part only."""
        refuted = [result for result in self.results if result.counterexample is not None]
        prominent = [*filter(self.is_prominent, Folded(refuted).unfolded)]
        prominent.sort(key=lambda result: result.mark.rank)
        found = [
            problem.results[0]
            for problem in self.checked.report.findings
            if problem.results and problem.results[0].counterexample is not None
        ]
        failed = [result for result in found if result.mark is Mark.FAIL]
        first = {result.claim.name: result for result in reversed(failed)}
        front = [result for result in failed if first[result.claim.name] is result]
        unusual = [result for result in refuted if result.claim.assuming]
        every = {r.query: r for r in (*front, *found, *prominent, *unusual, *self.more_runs())}
        return [(result, index >= len(front)) for index, result in enumerate(every.values())]

    @cached_property
    def _anchors(self) -> Mapping[Query, str]:
        return {result.query: f"run-{n}" for n, (result, _) in enumerate(self._runs, 1)}

    def _shown(self, entry: tuple[Result, bool]) -> ShownRun:
        result, background = entry
        run, more = self.checked.report.run_of(result), self.more_runs()
        assert run is not None
        if any(result is other for other in more):
            # With many nodes, finding their causes would take longer than everything else.
            run = replace(run, with_causes=False)
        description = "Diagram of the steps listed below"
        picture = None
        if result.picture is not None:
            svg = attempted(result.picture.read_text, "utf-8")
            picture = None if isinstance(svg, Failed) else Picture(svg, description)
        elif any(result is other for other in more[:MOST_DRAWN]):
            picture = self.draw(run.picture, description)
        details = attempted(self.step_details, run)
        anchor = self._anchors[result.query]
        shown = () if isinstance(details, Failed) else details
        return ShownRun(anchor, result, picture, run.outline, shown, background)


@runtime_checkable
class Reviewer(Protocol):
    """A family that has more to say in a review."""

    review_builder: type[ReviewBuilder]


def reliances(
    results: Sequence[Result], anchor: Callable[[Result], str | None]
) -> Iterator[Reliance]:
    """Each claim with a special assumption, next to the same claim without it."""
    usual = {
        (result.claim.make_property, result.claim.about): result
        for result in reversed(results)
        if not result.claim.assuming
    }
    for result in (result for result in results if result.claim.assuming):
        if other := usual.get((result.claim.make_property, result.claim.about)):
            sentence, verdict = other.query.sentence, other.verdict_text
            yield Reliance(
                sentence, verdict, result.claim.assuming, result.verdict_text, anchor(result)
            )


def assumptions(results: Sequence[Result]) -> list[tuple[str, tuple[str, ...]]]:
    """Every assumption with the titles of the claims that depend on it, the most common first."""
    titles: dict[str, dict[str, None]] = {}
    for result in results:
        for sentence in result.query.assumptions:
            titles.setdefault(sentence, {})[result.title] = None
    return sorted(((s, tuple(names)) for s, names in titles.items()), key=lambda row: -len(row[1]))
