"""Cluster files and specs as tests: `pytest cluster.toml` runs a test for each claim.

A file is collected if it is named on the command line, or if its name matches a pattern in the
setting `quorate_files`. A test fails if its claim should hold and is refuted, and the failure shows
the run. It also fails if the claim was not decided. It is skipped if the claim is about something
that never happens. If nothing was promised about the claim, it passes, and the report has the
answer. A refutation that the file accepts is an expected failure.
"""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatch
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

import quorate
from quorate.errors import InputError
from quorate.text import inert

if TYPE_CHECKING:
    from quorate.checker.results import Result

SUFFIXES = {".toml", ".json"}

_SPEC = re.compile(rb"^class \w+\(.*\b(Spec|violates)\b", re.MULTILINE)
_TESTS = re.compile(rb"^((async )?def test|class Test|CLAIMS\b)", re.MULTILINE)


def pytest_addoption(parser: pytest.Parser) -> None:
    """Adds the setting that names the files to collect."""
    parser.addini(
        "quorate_files",
        "patterns of the names of cluster files, exports and specs, each claim about them a test",
        type="args",
        default=[],
    )


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> "ClusterFile | None":
    """Collects a cluster file that was asked for."""
    if file_path.suffix not in {*SUFFIXES, ".py"} or file_path.name == "pyproject.toml":
        return None
    patterns: list[str] = parent.config.getini("quorate_files")
    named = parent.session.isinitpath(file_path)
    if not named and not any(fnmatch(file_path.name, pattern) for pattern in patterns):
        return None
    if file_path.suffix == ".py" and not _defines_specs(file_path):
        return None
    # pytest gives all files outside its root folder the same empty id.
    is_inside = file_path.is_relative_to(parent.config.rootpath)
    nodeid = None if is_inside else _one_line(file_path.as_posix())
    collector: ClusterFile = ClusterFile.from_parent(parent, path=file_path, nodeid=nodeid)
    return collector


def _defines_specs(path: Path) -> bool:
    """By its text: a module of tests must not be run twice, and its specs are fixtures."""
    source = path.read_bytes()
    return b"quorate" in source and bool(_SPEC.search(source)) and not _TESTS.search(source)


class ClusterFile(pytest.File):
    """The claims about the cluster in a file. All selected claims are decided together, when the
    first of them runs."""

    def collect(self) -> Iterator["ClaimItem"]:
        try:
            loaded = quorate.load(self.path)
        except InputError as error:
            raise self.CollectError(_one_line(str(error))) from None
        for claim in loaded.family.claims(loaded.config):
            subject = claim.subject.name if self.path.suffix == ".py" else ""
            name = f"{claim.title}[{subject}]" if subject else claim.title
            item = ClaimItem.from_parent(self, name=_one_line(name))
            item.title, item.subject = claim.title, subject
            yield item

    @cached_property
    def results(self) -> "Sequence[Result]":
        """Those of the selected claims and of their covers. Warns of what the check adds to the
        notes: acceptances that match nothing."""
        items = [item for item in self.session.items if isinstance(item, ClaimItem)]
        titles = [item.title for item in items if item.parent is self]
        [checked] = quorate.check(self.path, claims=titles).clusters
        for note in checked.loaded.notes[len(quorate.load(self.path).notes) :]:
            self.warn(pytest.PytestWarning(_one_line(f"{note.where}: {note.text}")))
        return checked.results


class ClaimItem(pytest.Item):
    """One claim about the cluster."""

    parent: ClusterFile
    title: str
    subject: str
    """The spec and its size; empty for a cluster."""

    def runtest(self) -> None:
        results = [
            r
            for r in self.parent.results
            if r.claim.title == self.title
            and self.subject in {"", r.claim.subject.name}
            and not r.is_implied
        ]
        if self.subject and not results:
            pytest.skip("it is refuted for a smaller size")
        if any(not r.is_promised and r.verdict == "never reached" for r in results if r.is_claim):
            pytest.skip("the action can never happen")
        outcomes = {result.outcome for result in results}
        if outcomes & {quorate.Outcome.NOT_AS_EXPECTED, quorate.Outcome.UNDECIDED}:
            raise ClaimFailed("\n\n".join(map(_explanation, results)))
        for result in (result for result in results if result.accepted):
            pytest.xfail(_one_line(f"accepted: {result.accepted}"))
        if quorate.Outcome.NEVER_HAPPENS in outcomes:
            pytest.skip(_one_line("; ".join(result.reason for result in results)))
        if quorate.Outcome.OPEN in outcomes:
            self.add_report_section("call", "found", "\n\n".join(map(_explanation, results)))

    def repr_failure(self, excinfo: pytest.ExceptionInfo[BaseException], *args: Any) -> Any:
        if isinstance(excinfo.value, ClaimFailed):
            return str(excinfo.value)
        return super().repr_failure(excinfo, *args)

    def reportinfo(self) -> tuple[Path, int | None, str]:
        return self.path, None, f"{self.name} ({self.parent.nodeid})"


class ClaimFailed(Exception):
    """A claim is not as expected, or was not decided. The message is the complete explanation."""


def _explanation(result: "Result") -> str:
    lines = [f"{result.title}: {result.verdict_text}"]
    lines += [result.reason] if result.reason else []
    if result.run is not None:
        lines = [result.run.text]
        lines += result.run.replay
    return "\n".join(map(_one_line, "\n".join(lines).split("\n")))


def _one_line(text: str) -> str:
    """The text without anything that a terminal or a build server would obey."""
    return inert(text.replace("\n", "\\n"))
