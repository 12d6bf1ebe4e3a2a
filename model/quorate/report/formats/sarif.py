"""Writes results as SARIF 2.1.0, which code hosts show at the lines of a file.

The format is OASIS, *Static Analysis Results Interchange Format (SARIF) Version 2.1.0*. Claims are
rules, and findings are results. A counterexample is a code flow, so that a viewer can step through
it.

GitHub ignores the `kind` of a result and makes an alert of each, so only what needs attention is
a result. The conditions and counts of a report are a notification. GitHub also requires a full
description and help for each rule, and a region for each result.
"""

import hashlib
import json
import os
import pathlib
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from quorate.checker.notes import NoteKind
from quorate.checker.query import Query
from quorate.checker.results import Mark, Result
from quorate.errors import NOT_USABLE, Place
from quorate.report.findings import Report
from quorate.report.formats.cases import alerts, in_workspace, numbered, subjects
from quorate.report.text.summary import details, overview
from quorate.text import inert
from quorate.version import __version__

SCHEMA = (
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
)

_NOTE_RULES = {
    NoteKind.DEFAULTED: ("note-defaulted", "the results depend on an assumed default value"),
    NoteKind.DOUBTFUL: ("note-doubtful", "this setting is probably unintended"),
    NoteKind.UNSUPPORTED: ("note-unsupported", "quorate does not model this setting"),
    NoteKind.NOW: ("note-now", "the cluster was not healthy when it was exported"),
    NoteKind.WARNING: ("note-warning", "the configuration has a serious error or omission"),
}


_NOTE_HELP = "This is a note about the input, not a verdict. Check the setting that it names."

_INPUT_RULE, _CHANGE_RULE = "usable-input", "no-regression"

_LONGEST_DESCRIPTION = 1024
"""GitHub's limit."""


def sarif_text(reports: Sequence[Report], command: str = "check") -> str:
    """Return the text of the file, in the category of the `command` that made the reports."""
    rules: dict[str, dict[str, Any]] = {}
    for rule in (rule for report in reports for rule in _rules(report)):
        rules.setdefault(rule["id"], rule)
    identities = numbered(
        json.dumps([name, place and place.source])
        for report in reports
        for name, place, _ in subjects(report)
    )
    results = [
        {**result, "ruleIndex": [*rules].index(result["ruleId"])}
        for report in reports
        for result in _results(report, [next(identities) for _ in subjects(report)])
    ]
    # GitHub reads only this fingerprint. Without it, all alerts on one line would be the same.
    digests = numbered(_digest(*result["partialFingerprints"].values())[:32] for result in results)
    for result, digest in zip(results, digests, strict=True):
        fingerprints = {**result["partialFingerprints"], "primaryLocationLineHash": digest}
        result["partialFingerprints"] = fingerprints
    overviews = [{"level": "note", "message": _text(overview(report))} for report in reports]
    driver = {
        "name": "quorate",
        # Semantic Versioning writes Python's 1.2.0.dev0 as 1.2.0-dev.0.
        "semanticVersion": __version__.replace(".dev", "-dev."),
        "version": __version__,
        "rules": [*rules.values()],
    }
    run = {
        "tool": {"driver": driver},
        "automationDetails": {"id": _category(command)},
        "invocations": [{"executionSuccessful": True, "toolExecutionNotifications": overviews}],
        "columnKind": "unicodeCodePoints",
        "results": results,
    }
    document = {"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}
    # ASCII, because names in an export may contain what UTF-8 cannot encode.
    return json.dumps(document, indent=2) + "\n"


def _category(command: str) -> str:
    """An upload replaces the alerts of its category, so each folder of a checkout has its own."""
    here = pathlib.Path.cwd()
    top = next((path for path in (here, *here.parents) if os.path.exists(path / ".git")), None)
    folder = here.relative_to(top) if top else in_workspace(".")
    return quote(os.fsencode(pathlib.PurePath(f"quorate-{command}", folder).as_posix())) + "/"


def _rules(report: Report) -> Iterator[dict[str, Any]]:
    """Yield a rule for each claim and for each kind of note."""
    yield from map(_claim_rule, report.results)
    for note in filter(None, (*report.notes, *(finding.note for finding in report.findings))):
        name, text = _NOTE_RULES[note.severity]
        yield _rule(name, text, text, _NOTE_HELP)
    for objective in report.objectives:
        why = "every single fault that the cluster must survive has to meet its [objectives]"
        yield _rule(objective.id, objective.id, why, why)
    if report.changes or report.not_checked or any(one.regression for one in report.findings):
        why = "a change must not make a cluster less safe, less available or less checked"
        yield _rule(_CHANGE_RULE, _CHANGE_RULE, why, why)
    if report.exit_code == NOT_USABLE or report.status_finding:
        why = "nothing can be checked until the input is readable"
        yield _rule(_INPUT_RULE, _INPUT_RULE, why, why)


def _claim_rule(result: Result) -> dict[str, Any]:
    description = result.claim.why or result.sentence or result.claim.name
    lines = [f"Why it matters: {description}"]
    lines += [f"Sources: {'; '.join(result.claim.sources)}"] if result.claim.sources else []
    return _rule(result.claim.name, result.claim.name, description, "\n\n".join(lines))


def _rule(name: str, short: str, full: str, help_text: str) -> dict[str, Any]:
    return {
        "id": name,
        "shortDescription": _text(short[:_LONGEST_DESCRIPTION]),
        "fullDescription": _text(full[:_LONGEST_DESCRIPTION]),
        "help": _text(help_text),
    }


def _results(report: Report, identities: Sequence[str]) -> Iterator[dict[str, Any]]:
    """Yield the alerts of a report, given an identity for each of its subjects.

    An accepted finding is left out, because GitHub opens an alert even for a suppressed result."""
    fingerprints: dict[Query, str] = {}
    for identity, (_, _, results) in zip(identities, subjects(report), strict=True):
        titles = numbered(result.query.stored_title for result in results)
        fingerprints |= {
            r.query: _digest(identity, t) for r, t in zip(results, titles, strict=True)
        }
    error_titles = numbered(str(finding.place) for finding in report.findings)
    for finding, level in alerts(report):
        message = _text(f"{report.name}: {details(report, finding)}")
        locations = _locations(finding.place, report.name)
        # Only this kind may have a level (3.27.9).
        alert = {"kind": "fail", "level": level, "message": message, "locations": locations}
        if note := finding.note:
            name, _ = _NOTE_RULES[note.severity]
            digest = _digest(identities[0], name, note.place.key, note.text)
            alert |= {"ruleId": name, "partialFingerprints": {"remark/v1": digest}}
            if not note.accepted:
                yield {**alert, "properties": {"note": note.id}}
        elif finding.regression:
            digest = _digest(*finding.regression)
            yield {**alert, "ruleId": _CHANGE_RULE, "partialFingerprints": {"change/v1": digest}}
        elif not finding.results:
            digest = _digest(identities[0], finding.objective or next(error_titles))
            name = finding.objective or _INPUT_RULE
            yield {**alert, "ruleId": name, "partialFingerprints": {"question/v1": digest}}
        if finding in report.defects:
            continue
        # Each requirement has its own alert, so that dismissing one cannot hide another.
        required = [r for r in finding.results if r.mark in {Mark.FAIL, Mark.UNKNOWN}]
        shown = required if required or note else finding.results[:1]
        for result in (result for result in shown if not result.accepted):
            locations = _locations(report.place_of(result) or finding.place, result.title)
            yield {
                **alert,
                "ruleId": result.claim.name,
                "locations": locations,
                "partialFingerprints": {"question/v1": fingerprints[result.query]},
                **_code_flow(result, locations),
            }


def _code_flow(result: Result, locations: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    run = result.run
    if run is None or run.outline is None:
        return {}
    steps = [_step(n, step.text, locations) for n, step in enumerate(run.outline.steps)]
    return {"codeFlows": [{"threadFlows": [{"locations": steps}]}]}


def _step(number: int, text: str, locations: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """A step happens to a cluster and not at a line. Hosts show it at the place of the result."""
    return {"executionOrder": number, "location": {**locations[0], "message": _text(text)}}


def _locations(place: Place, name: str) -> list[dict[str, Any]]:
    """What has no line is at the first line, and what has no file at the current folder."""
    region = {"region": {"startLine": place.line or 1}}
    logical = [{"fullyQualifiedName": place.key, "kind": "member"}] if place.key else []
    return [
        {
            "physicalLocation": {"artifactLocation": {"uri": _uri(place.source)}, **region},
            "logicalLocations": [*logical, {"name": name, "kind": "object"}],
        }
    ]


def _uri(source: str) -> str:
    path = pathlib.Path(in_workspace(source))
    return path.as_uri() if path.is_absolute() else quote(path.as_posix())


def _digest(*parts: str) -> str:
    return hashlib.sha256(json.dumps(parts).encode()).hexdigest()


def _text(text: str) -> dict[str, str]:
    """Braces would be placeholders (3.11.5), and `[text](address)` a link (3.11.6)."""
    return {"text": inert(text).replace("{", "{{").replace("}", "}}").replace("](", "] (")}
