"""The commands that take a trace line."""

from collections.abc import Callable
from pathlib import Path

import click

from quorate.analysis.conformance import pytest_source
from quorate.analysis.reproduce import reproduce as play_trace
from quorate.analysis.show import show as show_trace
from quorate.checker.specs.explanation import SpecExplanation
from quorate.cli.shared import PATH, finish, json_option, json_output
from quorate.cli.streams import StatusLine, complain
from quorate.drawing.layout import svg
from quorate.errors import InputError
from quorate.report.files.writing import json_text
from quorate.report.formats.sequence import mermaid, shiviz
from quorate.report.text.table import flowing
from quorate.system.traces import to_itf


@click.command()
@click.argument("trace")
@click.option(
    "--text", "form", flag_value="text", default=True, help="Numbered sentences (default)."
)
@click.option("--svg", "form", flag_value="svg", help="The picture.")
@click.option("--dot", "form", flag_value="dot", help="The picture's source.")
@click.option("--mermaid", "form", flag_value="mermaid", help="A sequence diagram of Mermaid.")
@click.option("--shiviz", "form", flag_value="shiviz", help="A log for ShiViz.")
@click.option("--json", "form", flag_value="json", help="The explanation and the states as JSON.")
@click.option("--itf", "form", flag_value="itf", help="The states in the Informal Trace Format.")
@click.option("--claims", type=PATH, help="The spec, claim file or folder that the run comes from.")
@click.option(
    "--pytest",
    "driver",
    metavar="MODULE:CLASS",
    help="A test that plays a run of a spec on this driver.",
)
def show(trace: str, form: str, claims: Path | None, driver: str | None) -> None:
    """Replay TRACE and explain it.

    TRACE is a line that starts with quorate1: as reports print it, a file that contains one, or -
    for the standard input. Every step is replayed before anything is shown. A run that today's
    rules no longer allow is shown with a sentence that says so.
    """
    shown = show_trace(trace, claims)
    replayed, explanation = shown.replayed, shown.explanation
    if form != "text" and replayed.why_outdated:
        complain(replayed.why_outdated)
    forms: dict[str, Callable[[], str]] = {
        "svg": lambda: svg(explanation.picture()),
        "dot": explanation.picture,
        "mermaid": lambda: mermaid(shown.outline, replayed.title),
        "shiviz": lambda: shiviz(shown.outline),
        "json": lambda: json_text(shown.to_json()),
        "itf": lambda: json_text(to_itf(replayed.system, replayed.trace)),
    }
    if isinstance(explanation, SpecExplanation):
        forms["itf"] = lambda: json_text(explanation.itf())
    if driver is None:
        click.echo(forms.get(form, shown.text)(), nl=False)
    elif isinstance(explanation, SpecExplanation) and claims:
        click.echo(pytest_source(explanation, claims, driver), nl=False)
    else:
        raise InputError("only a run of your own spec becomes a test; leave out --pytest")


@click.command()
@click.argument("trace")
@json_option
def reproduce(trace: str, as_json: bool) -> None:
    """Play TRACE on the real programs (Linux, as root).

    TRACE is given as for show, and must be about corosync's quorum or Pacemaker's fencing. The
    daemons run in namespaces of their own, without a route out; no cluster of yours is contacted,
    and no agent of yours is run. What they report is shown beside the model. The exit code is 1 if
    they go another way.
    """
    played = play_trace(trace, progress=StatusLine(shown=not as_json).write)
    finish(
        json_output(played.to_json()) if as_json else map(flowing, played.lines()), played.exit_code
    )
