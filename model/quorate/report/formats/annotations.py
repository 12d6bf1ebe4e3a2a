"""Writes results as workflow commands of GitHub Actions, which annotate the lines of a pull
request.

The format is described in GitHub, *Workflow commands for GitHub Actions*: `::error
file=,line=,title=::` and the message. Characters that would end a property or a line are
percent-encoded.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.errors import Place
from quorate.report.findings import NOTHING_CHECKED, Report
from quorate.report.formats.cases import alerts, in_workspace
from quorate.report.text.summary import details, overview
from quorate.text import escaped, inert


def annotations(reports: Sequence[Report], *, only_failures: bool = False) -> Iterator[str]:
    """Yield a line for each finding that needs attention, and one for a report's remarks.

    With `only_failures`, a report that lets the command pass gets none.
    """
    if all(report.checks_nothing for report in reports):
        message = "No cluster is checked, so this result says nothing; list one in quorate.toml."
        yield _command("warning", None, f"quorate: {NOTHING_CHECKED}", message)
    for report in (one for one in reports if one.required_exit_code or not only_failures):
        for finding, level in alerts(report.by_cause):
            title = f"{report.name}: {finding.mark.value}{finding.tag}"
            command = "notice" if level == "note" else level
            yield _command(command, finding.place, title, details(report, finding))
        if report.conditions or report.estimate:
            text = overview(replace(report, findings=()))
            title = f"{report.name}: {'conditions' if report.conditions else 'estimate'}"
            yield _command("notice", report.place, title, text)


def _command(level: str, place: Place | None, title: str, message: str) -> str:
    properties = {"title": title}
    if place is not None:
        properties = {
            "file": in_workspace(place.source),
            **({"line": str(place.line)} if place.line else {}),
            **properties,
        }
    listed = ",".join(f"{name}={_property(value)}" for name, value in properties.items())
    return f"::{level} {listed}::{_data(message)}"


def _data(text: str) -> str:
    # The log shows each line of a message as a line of its own.
    return inert(text).replace("%", "%25").replace("\n", "%0A")


def _property(text: str) -> str:
    return _data(escaped(text)).replace(":", "%3A").replace(",", "%2C")
