"""The reports that `check` and `verify` return."""

import warnings
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.checker.claim import Expectation
from quorate.checker.comparison import Differences
from quorate.checker.family import Loaded
from quorate.checker.installed import families
from quorate.checker.notes import Note, NoteKind, worst_first
from quorate.checker.objectives import Estimate
from quorate.checker.results import (
    MAYBE_TEXT,
    TEXT,
    TEXTS,
    Result,
    exit_code,
    object_schema,
    place_json,
)
from quorate.checker.shared_causes import SharedCauses
from quorate.checker.specs.solved_results import solution_json
from quorate.checker.status_only import description_of
from quorate.errors import NOT_USABLE, InputError, Place, worst_exit_code
from quorate.report.builder import ReportBuilder, check_exit_code
from quorate.report.coverage import GAP_SCHEMA, Gap, coverage_exit_code, coverage_reports
from quorate.report.findings import Report, report_schema
from quorate.report.text.results import summary
from quorate.report.text.specs import are_of_specs
from quorate.text import escaped
lazy from quorate.checker.advice import Advice
lazy from quorate.checker.layout import Placed, placement_of
lazy from quorate.report.boundary import unread_files
lazy from quorate.report.fixes import with_causes, with_fixes


@dataclass
class Written:
    """A record of the diagrams and certificates that were written.

    It also explains any missing files, and holds the file system error that stopped the output.
    """

    drawn: list[Path] = field(default_factory=list)
    proofs: int = 0
    failed: list[str] = field(default_factory=list)
    error: InputError | None = None


@dataclass(frozen=True)
class Diagram:
    """The answer to a request for one diagram. Its `path` is None if no file was written.

    `text` says what was drawn or why nothing was, unless the file system raised an `error`.
    """

    path: Path | None
    text: str
    error: InputError | None = None


@dataclass(frozen=True)
class Checked:
    """The results of checking one configuration.

    `results` covers its properties and their reachability checks (covers). `differences` lists
    verdicts that change under other product versions. `complete` is false if the user selected
    specific properties.
    """

    loaded: Loaded[Any]
    results: Sequence[Result]
    differences: Sequence[Differences] = ()
    complete: bool = True
    written: Written = field(default_factory=Written)
    advice: Advice | None = field(default=None, kw_only=True)
    """The result of the search for a fix, if there was one."""
    estimate: Estimate | None = field(default=None, kw_only=True, compare=False, repr=False)
    """The waits, the data answers and the objectives, if the check is `complete`."""
    causes: SharedCauses = field(default_factory=dict, kw_only=True, compare=False, repr=False)
    skips_fixes: bool = field(default=False, kw_only=True, repr=False)
    """Whether the user has turned off the search for a fix."""

    def __post_init__(self) -> None:
        # A field rather than a property, so that copies share the answers.
        if self.estimate is None and self.complete:
            object.__setattr__(self, "estimate", Estimate(self.loaded))

    @property
    def name(self) -> str:
        return str(self.loaded.config.name)

    @property
    def description(self) -> str:
        return escaped(description_of(self.loaded))

    @property
    def notes(self) -> list[Note]:
        return worst_first(self.loaded.notes)

    @property
    def safe_if(self) -> str | None:
        """The condition that `solve_for` has found and proved, as a Python expression."""
        return solution_json(self.results).get("safe_if")

    @cached_property
    def report(self) -> Report:
        """The findings, proofs and conditions, which every output format renders."""
        report = ReportBuilder(
            self.loaded, self.results, self.differences, self.complete, self.estimate
        ).report()
        if self.skips_fixes:
            report = replace(report, findings=[f.without_search() for f in report.findings])
        if not (self.advice or self.causes):
            return report
        return with_causes(with_fixes(report, self.advice) if self.advice else report, self.causes)

    def to_json(self) -> dict[str, Any]:
        placement = placement_of(self.loaded.family, self.loaded.config)
        listing = {"listed_as": self.loaded.listed_as, "baseline": self.loaded.is_baseline}
        takeovers = self.estimate.takeovers if self.estimate else ()
        tolerance = self.estimate and self.estimate.tolerance
        unread = unread_files(self.loaded)
        return {
            "cluster": self.name,
            **self.loaded.family.json_keys(self.loaded.config),
            **({"placement": [*map(_placed, placement)]} if placement else {}),
            **(listing if self.loaded.listed_as else {}),
            **solution_json(self.results),
            "report": self.report.to_json(),
            **({"takeovers": [takeover.to_json() for takeover in takeovers]} if takeovers else {}),
            **({"ride_out": tolerance.to_json()} if tolerance and tolerance.triggers else {}),
            "notes": [*map(_note, self.loaded.notes)],
            "findings": [*map(self._result_json, self.results)],
            "asked_by_name": [
                c.name for c in self.loaded.family.claims_on_request(self.loaded.config)
            ],
            "other_versions": [differences.to_json() for differences in self.differences],
            "pictures": [Place.of(path).source for path in self.written.drawn],
            **({"not_read": unread} if unread else {}),
            **({"not_drawn": self.written.failed} if self.written.failed else {}),
        }

    def _result_json(self, result: Result) -> dict[str, Any]:
        place = self.report.place_of(result)
        return result.to_json() | ({"place": place_json(place)} if place else {})


def _placed(row: Placed) -> dict[str, Any]:
    facts = {
        key: {
            "value": fact.text,
            "file": fact.place and fact.place.source,
            "line": fact.place and fact.place.line,
        }
        for key, fact in row.facts.items()
        if fact
    }
    return {"node": row.node, **facts}


def _note(note: Note) -> dict[str, Any]:
    return {
        "id": note.id,
        "kind": note.kind.value,
        "where": note.where,
        "file": note.place.source,
        "line": note.place.line,
        "key": note.place.key,
        "text": note.text,
        "supplement": list(note.supplement),
        "accepted": note.accepted or None,
    }


def checked_schemas() -> dict[str, Any]:
    """The JSON Schemas of `Checked.to_json` and of its parts, by name."""

    def array(name: str) -> dict[str, Any]:
        return {"type": "array", "items": {"$ref": f"#/$defs/{name}"}}

    row = object_schema({"claim": TEXT, "verdict": TEXT, "verdict_text": TEXT})
    rows = {"type": "array", "items": row}
    own = {k: schema for f in families().values() for k, schema in f.json_schemas().items()}
    keys = {
        "cluster": TEXT,
        "notes": array("note"),
        "findings": array("finding"),
        "asked_by_name": TEXTS,
        "other_versions": array("other_version"),
        "pictures": TEXTS,
    }
    note = {
        "kind": {"enum": [kind.value for kind in NoteKind]},
        **dict.fromkeys(("where", "file", "key", "text"), TEXT),
        "line": {"type": ["integer", "null"], "minimum": 1},
        "supplement": TEXTS,
    }
    fact = {"$ref": "#/$defs/fact"}
    figures = {"anyOf": [own.get("reliability", {}), {"type": "null"}]}
    return {
        "cluster": object_schema(
            keys,
            report={"$ref": "#/$defs/report"},
            not_drawn=TEXTS,
            not_read=TEXTS,
            not_checked={"type": "array", "items": GAP_SCHEMA},
            spec=TEXT,
            safe_if=MAYBE_TEXT,
            needed={"type": "array", "items": {"type": "object"}},
            listed_as=TEXT,
            baseline={"type": "boolean"},
            placement=array("placed"),
            takeovers=array("takeover"),
            ride_out={"type": "object", "required": ["least_seconds", "most_seconds", "unknown"]},
            **own,
        ),
        "report": report_schema(),
        "takeover": {"type": "object", "required": ["fault", "recovery", "wait", "data"]},
        "placed": object_schema(
            {"node": TEXT, "program": fact, "machine": fact}, zone=fact, storage=fact
        ),
        "fact": object_schema({"value": TEXT, "file": MAYBE_TEXT, "line": note["line"]}),
        "note": object_schema(note, id=TEXT, accepted=MAYBE_TEXT),
        "other_version": object_schema(
            {"versions": TEXTS, "changed": rows, "only_there": rows, "only_here": TEXTS}
        ),
        "availability": object_schema(
            {"cluster": TEXT, "reliability": figures, "reason": MAYBE_TEXT}
        ),
    }


@dataclass(frozen=True)
class CheckReport:
    """The result of `check`, with one entry in `clusters` for each configuration.

    `unreadable` has the error of each cluster that was found in a folder but could not be read.
    `gaps` are the paths of a repository that are not checked, each with its `reason`.
    """

    clusters: Sequence[Checked]
    unreadable: Mapping[Place, InputError] = field(default_factory=dict, kw_only=True)
    diagram: Diagram | None = field(default=None, kw_only=True)
    gaps: Sequence[Gap] = field(default=(), kw_only=True)

    def __bool__(self) -> bool:
        # `assert quorate.check(Spec)` is an easy mistake, but programs may rely on `if report:`.
        if self.exit_code:
            message = "the check did not pass, but a report is always true; test its exit_code"
            warnings.warn(message, stacklevel=2)
        return True

    @property
    def results(self) -> list[Result]:
        """The property results for all clusters, excluding reachability checks (covers)."""
        return [r for checked in self.clusters for r in checked.results if r.is_claim]

    @property
    def errors(self) -> list[InputError]:
        """The errors that prevented output files from being written."""
        errors = [checked.written.error for checked in self.clusters]
        return [*filter(None, (*errors, self.diagram.error if self.diagram else None))]

    @property
    def exit_code(self) -> int:
        """The command's exit code. An unknown result counts only if the property is required."""
        required = (checked for checked in self.clusters if not checked.loaded.is_baseline)
        codes = [check_exit_code(one.loaded, one.results, one.estimate) for one in required]
        codes.append(coverage_exit_code(self.gaps))
        return NOT_USABLE if self.errors or self.unreadable else worst_exit_code(codes)

    @property
    def reports(self) -> list[Report]:
        errors = [Report.of_error(error, place) for place, error in self.unreadable.items()]
        return [checked.report for checked in self.clusters] + errors + coverage_reports(self.gaps)

    def to_json(self) -> list[dict[str, Any]]:
        gaps = {"not_checked": [gap.to_json() for gap in self.gaps]} if self.gaps else {}
        return [checked.to_json() | gaps for checked in self.clusters]


@dataclass(frozen=True)
class VerifyReport:
    """The result of `verify`, covering properties, their mutants and their covers."""

    results: Sequence[Result]
    written: Written
    loaded: Loaded[Any]

    @property
    def notes(self) -> Sequence[Note]:
        """The spec guards that no property depends on."""
        return self.loaded.notes

    @property
    def errors(self) -> list[InputError]:
        """The errors that prevented output files from being written."""
        return [self.written.error] if self.written.error else []

    @property
    def exit_code(self) -> int:
        return NOT_USABLE if self.errors else self._verdict_code

    @property
    def _verdict_code(self) -> int:
        return exit_code(r for r in self.results if r.is_promised or not r.claim.is_sometimes)

    @cached_property
    def report(self) -> Report:
        """The report for the output formats."""
        results = [*map(_as_verified, self.results)]
        report = ReportBuilder(self.loaded, results).report()
        tally = report.tally if are_of_specs(results) else summary(results)
        return replace(report, exit_code=self._verdict_code, tally=tally, is_by_subject=True)

    def to_json(self) -> list[dict[str, Any]]:
        return [result.to_json() for result in self.results]


def _as_verified(result: Result) -> Result:
    """Return a result as `verify` rates it: unlike `check`, it needs an answer to an open claim."""
    if result.as_expected is None and not (result.is_promised or result.claim.is_sometimes):
        result = as_required(result)
    return replace(result, is_optional=False) if result.is_optional else result


def as_required(result: Result) -> Result:
    """Return an open claim's result as that of a requirement, which needs an answer."""
    if result.is_promised and not result.claim.is_warning:
        return result
    claim = replace(result.claim, expectation=Expectation.HOLDS, is_warning=False)
    return replace(result, query=replace(result.query, claim=claim))


def placed(loaded: Loaded[Any], results: Sequence[Result]) -> list[Result]:
    """Attach each property's source location to its result."""
    places = loaded.family.places(loaded.config, [result.claim for result in results])
    return [
        replace(result, place=(place or Place(loaded.source)).relative())
        for result, place in zip(results, places, strict=True)
    ]
