"""Gives the answers of `check` and `verify` to other programs, as files and annotations."""

import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import wraps
from pathlib import Path
from typing import Any

import click

from quorate.checker.failures import as_bug
from quorate.cli.errors import is_bug
from quorate.cli.shared import path_option
from quorate.cli.streams import announce
from quorate.errors import InputError, Place
from quorate.report.findings import Report
from quorate.report.formats import Formats
lazy from quorate.report.formats.annotations import annotations


def with_formats(command: Callable[..., Any]) -> Callable[..., Any]:
    """Adds --junit, --sarif and --markdown, and passes them as `formats`."""

    @path_option("--junit", metavar="FILE", text="Also write the results as JUnit XML.")
    @path_option("--sarif", metavar="FILE", text="Also write the results as SARIF, for code hosts.")
    @path_option("--markdown", metavar="FILE", text="Also write the results as Markdown.")
    @wraps(command)
    def run(junit: Path | None, sarif: Path | None, markdown: Path | None, **rest: Any) -> Any:
        name = click.get_current_context().command.name or ""
        formats = Formats(junit, sarif, markdown, name)
        with publishing_bugs(formats):
            return command(formats=formats, **rest)

    return run


def is_annotated() -> bool:
    return os.environ.get("GITHUB_ACTIONS") == "true"


def publish(
    reports: Sequence[Report], formats: Formats, *, only_failures: bool = False
) -> list[InputError]:
    """Writes the files for other programs, and the annotations if quorate runs in GitHub Actions.
    Returns the errors of the files that could not be written."""
    errors = formats.write(reports) if formats.wanted else []
    if is_annotated():
        for line in annotations(reports, only_failures=only_failures):
            announce(line)
    return errors


@contextmanager
def publishing_errors(formats: Formats, *, as_json: bool = False) -> Iterator[None]:
    try:
        yield
    except InputError as error:
        for picture in error.pictures:
            click.echo(f"Diagram: {Place.of(picture)}", err=as_json)
        publish([Report.of_error(error)], formats)
        raise


@contextmanager
def publishing_bugs(formats: Formats) -> Iterator[None]:
    """Report a bug in the files too, so that a CI server does not show stale results."""
    try:
        yield
    except Exception as error:
        if is_bug(error):
            publish([Report.of_error(as_bug(error))], formats)
        raise
