"""A pytest plugin that runs one test per property, as in `pytest cluster.toml`.

A file or cluster folder is collected if it is given on the command line or matches a pattern in the
`quorate_files` setting. Files that belong to one cluster are collected together, and quorate.toml
stands for all that it lists.

A test fails if its property would make `quorate check` fail, and an accepted finding is an expected
failure. The warnings and conditions of each cluster follow the test results.
"""

import os
import re
import warnings
from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from fnmatch import fnmatch
from functools import cached_property, partial
from pathlib import Path
from typing import Any

import pytest

from quorate.errors import InputError
from quorate.files.folder import peek
from quorate.text import inert
lazy from quorate.analysis.check import check_titles
lazy from quorate.checker.candidates import has_cluster_word
lazy from quorate.checker.claim import Claim
lazy from quorate.checker.claim_files import NoClaimsError
lazy from quorate.checker.family import Loaded, head_of
lazy from quorate.checker.installed import families
lazy from quorate.checker.objectives import Estimate
lazy from quorate.checker.results import Mark
lazy from quorate.checker.selection import Selection
lazy from quorate.checker.settings_files import is_settings_file
lazy from quorate.checker.specs.files import specs_in
lazy from quorate.inputs.arguments import clusters_named
lazy from quorate.inputs.loading import load, read_one
lazy from quorate.inputs.paths import project_file_for
lazy from quorate.inputs.survey import Survey, find_clusters, folder_of_all
lazy from quorate.report.coverage import not_checked
lazy from quorate.report.findings import Report, not_checked_sentence
lazy from quorate.report.text.summary import case_text, details, overview

type _Loaded = Loaded[Any]
"""A dataclass evaluates its annotations, which would load the lazy import without this alias."""

SUFFIXES = {".toml", ".json"}
"""Files that are collected whatever is in them, so that a mistake in one is reported."""

_IN_FOLDERS = {".toml", ".zip", ".yaml", ".yml", ".crm", ".ini"}
"""Files that may describe a cluster without any of the usual words."""
_PROJECT_FILE = "quorate.toml"
_MOST_LEVELS = 4

_DEFINITIONS = re.compile(r"^\s*class \S+\s*\(|^CLAIMS\b|quorate", re.MULTILINE)
_TESTS = re.compile(r"^((async )?def test|class Test\w*:|class .*TestCase)", re.MULTILINE)

_OVERVIEW = "quorate"
"""The test property that carries a cluster's report, also from a worker of pytest-xdist."""


def __dir__() -> list[str]:
    """List only the hooks. pytest reads each name in every project, which would import it."""
    return [name for name in globals() if name.startswith("pytest_")]


def pytest_addoption(parser: pytest.Parser) -> None:
    """Adds the setting that names the files to collect."""
    parser.addini(
        "quorate_files",
        "file name patterns for cluster files, exports and specs; each property becomes a test",
        type="args",
        default=[],
    )


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.File | None:
    """Collects a cluster that was asked for, at the first of its files."""
    if _FINDER not in parent.config.stash:
        parent.config.stash[_FINDER] = _Finder(parent.session)
    finder = parent.config.stash[_FINDER]
    if file_path.name == _PROJECT_FILE and finder.asks_for_project(file_path):
        run_specs = parent.session.isinitpath(file_path) or finder.matches(file_path)
        return ProjectFile.from_parent(parent, path=file_path, run_specs=run_specs)
    found = finder.cluster_of(file_path)
    if found is None:
        return None
    if found.first != file_path:
        return OtherFile.from_parent(parent, path=file_path)
    shown, root = found.path if found.path.is_dir() else file_path, parent.config.rootpath
    # pytest gives all files outside its root folder the same empty id.
    nodeid = (shown.relative_to(root) if shown.is_relative_to(root) else shown).as_posix()
    return ClusterFile.from_parent(parent, path=file_path, nodeid=_one_line(nodeid), found=found)


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, Any]:
    """Collect the broken links in a folder, which pytest never offers to plugins."""
    outcome = yield
    if isinstance(collector, getattr(pytest, "Directory", ())):  # It is new in pytest 8.
        with suppress(OSError):
            links = filter(_is_broken_link, sorted(collector.path.iterdir()))
            files = (pytest_collect_file(link, collector) for link in links if link.suffix != ".py")
            outcome.get_result().result.extend(filter(None, files))


def _is_broken_link(path: Path) -> bool:
    """Editors use hidden links as lock files, so those do not count."""
    return path.name[0] != "." and os.path.islink(path) and not os.path.exists(path)


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Print each cluster's report, because a passing test would hide warnings and conditions."""
    overviews = {
        text
        for reports in terminalreporter.stats.values()
        for report in reports
        for name, text in getattr(report, "user_properties", ())
        if name == _OVERVIEW
    }
    if overviews:
        terminalreporter.section("quorate")
        terminalreporter.line("\n\n".join(sorted(overviews)))


@dataclass(frozen=True)
class _Found:
    """A cluster or spec at `path`, which is collected at its file `first`."""

    first: Path
    path: Path
    read: Callable[[], _Loaded]


class _Finder:
    """Finds the cluster that a file belongs to.

    Importing the families takes a second, so they are consulted only for files that match a
    pattern, or that are on the command line and look like cluster files.
    """

    def __init__(self, session: pytest.Session) -> None:
        self.session, self.config = session, session.config
        self.patterns: list[str] = self.config.getini("quorate_files")
        self._projects: dict[Path, bool] = {}
        self.by_folder: dict[Path, dict[Path, _Found]] = {}

    def cluster_of(self, path: Path) -> _Found | None:
        if path.name == "pyproject.toml":
            return None
        is_named, is_matched = self.session.isinitpath(path), self.matches(path)
        alone = _Found(path, path, lambda: read_one([path]))
        if path.suffix == ".py":
            return alone if (is_named or is_matched) and self._may_define_specs(path) else None
        if is_named or path in self._named_clusters:
            return self._named_clusters.get(path)
        if any(map(self.asks_for_project, (folder / _PROJECT_FILE for folder in path.parents))):
            return None
        if not (is_matched or self._is_in_asked_folder(path)):
            return None
        is_single = is_matched and path.suffix == ".toml" and not is_settings_file(path)
        if not is_single and (found := self._around(path)):
            return found
        if is_matched and not is_settings_file(path):
            if path.suffix in SUFFIXES or _is_cluster(path):
                return alone
            reason = (
                "this file matches quorate_files but is not a cluster configuration; run quorate "
                "check on it for details"
            )
            warnings.warn(pytest.PytestWarning(_one_line(f"{path}: {reason}")), stacklevel=1)
        return None

    def asks_for_project(self, file: Path) -> bool:
        """Whether a quorate.toml is named, matches a pattern or lies in a folder that is named."""
        if file not in self._projects:
            is_named = self.session.isinitpath(file) or self.matches(file)
            is_typed = self.config.args_source is pytest.Config.ArgsSource.ARGS
            is_asked = is_named or (is_typed and self.session.isinitpath(file.parent))
            self._projects[file] = is_asked and file.is_file() and project_file_for(file) == file
        return self._projects[file]

    def _may_define_specs(self, path: Path) -> bool:
        """Whether to load a Python file as `check` does, which then finds its specs, if any.

        A test module must not run twice, and the specs inside it are fixtures.
        """
        source = peek(path).skimmed
        if any(map(path.match, self.config.getini("python_files"))) and _TESTS.search(source):
            return False
        is_support = path.name in {"conftest.py", "setup.py", "__init__.py"}
        return self.session.isinitpath(path) or bool(_DEFINITIONS.search(source) and not is_support)

    def matches(self, path: Path) -> bool:
        return any(fnmatch(path.name, pattern) for pattern in self.patterns)

    @cached_property
    def _named(self) -> list[Path]:
        """The files on the command line, and the folders there that have no Python file."""
        here = self.config.invocation_params.dir
        paths = (Path(os.path.abspath(here / arg.partition("::")[0])) for arg in self.config.args)
        is_typed = self.config.args_source is pytest.Config.ArgsSource.ARGS
        return [
            path
            for path in dict.fromkeys(paths)
            if path.suffix != ".py"
            and (path.is_file() or (is_typed and path.is_dir() and not any(path.rglob("*.py"))))
        ]

    @cached_property
    def _named_clusters(self) -> dict[Path, _Found]:
        """Map each command-line path to its cluster, grouping files as `check` does."""
        below = (*sorted(path.rglob("[!.]*")) for path in self._named if self._named[1:])
        files = [*filter(Path.is_file, (*self._named, *below))]
        first = next((p for p in files if p.suffix in SUFFIXES or _looks_like_cluster(p)), None)
        if not first:
            return {}
        with _as_collection_error():
            if folder := folder_of_all(self._named, None):
                whole = _Found(first, folder, partial(read_one, self._named))
                return dict.fromkeys((*self._named, *files), whole)
            named = clusters_named(self._named)
        clusters: dict[Path, _Found] = {}
        for config in (one.files for one in named):
            paths = [*config.paths, *filter(None, [config.supplement])]
            first = next(filter(Path.is_file, paths), None)
            if first and (config.others or first.suffix in SUFFIXES or _is_cluster(first)):
                clusters |= dict.fromkeys(paths, _Found(first, paths[0], partial(read_one, paths)))
        return clusters

    def _named_folder(self, path: Path) -> Path | None:
        folders = (folder for folder in reversed(path.parents) if folder in self._named)
        return next((folder for folder in folders if folder not in self._named_clusters), None)

    def _is_in_asked_folder(self, path: Path) -> bool:
        is_asked = self._named_folder(path) or any(map(self.matches, path.parents[:2]))
        return bool(is_asked) and (
            path.suffix in _IN_FOLDERS or _looks_like_cluster(path) or _is_broken_link(path)
        )

    def _around(self, path: Path) -> _Found | None:
        """Return the cluster that includes a file, which may lie some levels below its folder."""
        above = [p for p in path.parents[:_MOST_LEVELS] if p.is_relative_to(self.config.rootpath)]
        folder = self._named_folder(path) or (above[-1] if above else path.parent)
        folder = next((known for known in self.by_folder if known in path.parents), folder)
        if folder not in self.by_folder:
            self.by_folder[folder] = self._clusters_in(folder)
        return self.by_folder[folder].get(path)

    def _clusters_in(self, folder: Path) -> dict[Path, _Found]:
        """Map each file that was asked for to its cluster, as `check FOLDER` finds them."""
        survey = _survey(folder)
        if folder in self._named:
            _remember_gaps(self.config, survey)
        owners = {}
        # Inner clusters come last, so they keep their files.
        for cluster in survey.with_doubts().clusters:
            own = cluster.files
            for path in (*(own.inside or sorted(own.path.rglob("*")) or [own.path]), *own.others):
                is_file = path.is_file() or (path == own.path and _is_broken_link(path))
                if is_file and (self.matches(path) or self._is_in_asked_folder(path)):
                    owners[path] = cluster
        firsts = {cluster: path for path, cluster in reversed(owners.items())}
        return {path: _Found(firsts[one], one.path, one.require) for path, one in owners.items()}


_FINDER = pytest.StashKey[_Finder]()
_GAPS = pytest.StashKey[list[str]]()


def _survey(folder: Path, *, run_specs: bool = False) -> Survey:
    with _as_collection_error():
        [survey] = find_clusters([folder], run_specs=run_specs)
    return survey


@contextmanager
def _as_collection_error() -> Iterator[None]:
    try:
        yield
    except InputError as error:
        raise pytest.Collector.CollectError(_one_line(str(error))) from None


def _is_cluster(path: Path) -> bool:
    """Whether a family recognises a file, or else `check` can read it."""
    if not _looks_like_cluster(path):
        return False
    *others, default = families().values()
    with suppress(InputError):
        is_known = any(family.recognises(path, head_of(path)) for family in others)
        return is_known or bool([*default.find(path.parent, [path])] or load(path))
    return False


def _looks_like_cluster(path: Path) -> bool:
    return os.path.isfile(path) and has_cluster_word(path)


class ProjectFile(pytest.File):
    """A collector for the clusters and specs that quorate.toml lists."""

    def __init__(self, *, run_specs: bool, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.run_specs = run_specs

    def collect(self) -> Iterator[pytest.Collector]:
        survey = _survey(self.path.parent, run_specs=self.run_specs)
        _remember_gaps(self.config, survey)
        for one in survey.with_doubts().clusters:
            name = _one_line(one.entry.name if one.entry else "")
            found, nodeid = _Found(one.path, one.path, one.require), f"{self.nodeid}::{name}"
            yield ClusterFile.from_parent(
                self, path=self.path, name=name, nodeid=nodeid, found=found
            )


def _remember_gaps(config: pytest.Config, survey: Survey) -> None:
    if unlisted := [_one_line(gap.warning) for gap in survey.gaps if gap.stops_check]:
        raise pytest.Collector.CollectError("\n".join(unlisted))
    if sentence := not_checked_sentence(not_checked(survey.gaps)):
        config.stash.setdefault(_GAPS, []).append(_one_line(sentence))


class OtherFile(pytest.File):
    """A further file of a cluster. pytest stops at a named file that nothing collects."""

    def collect(self) -> Sequence[pytest.Item]:
        return ()


class ClusterFile(pytest.File):
    """A collector for a cluster's properties, which are all checked when the first test runs."""

    def __init__(self, *, found: _Found, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.found = found
        self.has_reported = False

    @cached_property
    def loaded(self) -> Loaded[Any]:
        return self.found.read()

    def _is_unrelated_module(self) -> bool:
        """Whether this is a Python file on the command line that has no specs or claims.

        pytest imports such a file anyway, so looking at the module does not run it again.
        """
        if self.path.suffix != ".py" or not self.session.isinitpath(self.path):
            return False
        uses_quorate = "quorate" in peek(self.path).skimmed
        try:
            scope = vars(pytest.Module.from_parent(self, path=self.path).obj)
        except Exception:  # pytest reports the error, but quorate can explain a mistake in a spec.
            return not uses_quorate
        claims = scope.get("CLAIMS")
        is_ours = isinstance(claims, Sequence) and any(isinstance(own, Claim) for own in claims)
        return not (specs_in(scope) or is_ours or (uses_quorate and claims is not None))

    def collect(self) -> Iterator[pytest.Item]:
        if self._is_unrelated_module():
            return
        with _as_collection_error():
            try:
                loaded = self.loaded
            except NoClaimsError:
                if self.path.name == _PROJECT_FILE:
                    raise
                return
        for note_id in dict.fromkeys(note.id for note in loaded.defects):
            yield DefectItem.from_parent(self, name=note_id)
        for objective in loaded.family.objectives(loaded.config).texts:
            yield ObjectiveItem.from_parent(self, name=objective)
        for claim in Selection.of(loaded).claims():
            subject = claim.subject.name if self.found.first.suffix == ".py" else ""
            name = f"{claim.title}[{subject}]" if subject else claim.title
            item = ClaimItem.from_parent(self, name=_one_line(name))
            item.title, item.subject = claim.title, subject
            yield item

    def tolerate_baseline(self) -> None:
        if self.loaded.is_baseline:
            pytest.xfail("quorate.toml lists this cluster as a baseline")

    @cached_property
    def report(self) -> Report:
        """The report of `check` about the properties whose tests were selected."""
        return check_titles(self.loaded, {title for title, _ in self.selected}).report

    @cached_property
    def selected(self) -> set[tuple[str, str]]:
        """The title and the subject of each test that will run."""
        items = (item for item in self.session.items if isinstance(item, ClaimItem))
        return {(item.title, item.subject) for item in items if item.parent is self}


class ClaimItem(pytest.Item):
    """A test for one property of a cluster or spec."""

    parent: ClusterFile
    title: str
    subject: str
    """The spec and its size; empty for a cluster."""

    def runtest(self) -> None:
        report = self.parent.report
        if not self.parent.has_reported:
            texts = inert(overview(report)), *self.config.stash.get(_GAPS, [])
            self.user_properties += [(_OVERVIEW, text) for text in texts]
            self.parent.has_reported = True
        sizes = [
            (r.claim.subject.name, r) for r in report.results if r.claim.whole_title == self.title
        ]
        # A size has no result if a smaller size is refuted, whose test may not be selected.
        results = [result for subject, result in sizes if self.subject in {"", subject}] or [
            result
            for subject, result in sizes
            if result.mark is Mark.FAIL and (self.title, subject) not in self.parent.selected
        ]
        if not results:
            pytest.skip("the property is already refuted at a smaller size")
        mark, text = Mark.worst(results), inert("\n\n".join(case_text(report, r) for r in results))
        if report.status_finding:
            mark, text = Mark.UNKNOWN, inert(details(report, report.status_finding))
        if mark in {Mark.FAIL, Mark.UNKNOWN}:
            self.parent.tolerate_baseline()
            raise ClaimFailed(text)
        if mark is Mark.ACCEPTED:
            reasons = dict.fromkeys(result.accepted for result in results if result.accepted)
            pytest.xfail(_one_line(f"accepted: {'; '.join(reasons)}"))
        if mark is Mark.WARNING and results[0].verdict == "never reached":
            pytest.skip("this can never happen")
        if mark is not Mark.PASS or results[0].qualifiers:
            self.add_report_section("call", "found", text)

    def repr_failure(self, excinfo: pytest.ExceptionInfo[BaseException], *args: Any) -> Any:
        if isinstance(excinfo.value, ClaimFailed):
            return str(excinfo.value)
        return super().repr_failure(excinfo, *args)

    def reportinfo(self) -> tuple[Path, int | None, str]:
        return self.path, None, f"{self.name} ({self.parent.nodeid})"


class DefectItem(pytest.Item):
    """A failing test for the defects with one id, which need not affect a required property."""

    parent: ClusterFile

    def runtest(self) -> None:
        self.parent.tolerate_baseline()
        notes = (note for note in self.parent.loaded.defects if note.id == self.name)
        pytest.fail("\n".join(_one_line(f"{n.place}: {n.text}") for n in notes), pytrace=False)

    def reportinfo(self) -> tuple[Path, int | None, str]:
        return self.path, None, f"{self.name} ({self.parent.nodeid})"


class ObjectiveItem(DefectItem):
    """A test for one key of [objectives]."""

    def runtest(self) -> None:
        [result] = (one for one in Estimate(self.parent.loaded).results if one.id == self.name)
        if result.mark is not Mark.PASS:
            self.parent.tolerate_baseline()
            lines = f"{result.place}: {result.text}", *result.details
            pytest.fail("\n".join(map(_one_line, lines)), pytrace=False)


class ClaimFailed(Exception):
    """Raised with a full explanation when a property's verdict is unexpected or unknown."""


def _one_line(text: str) -> str:
    """The text without anything that a terminal or a build server would obey."""
    return inert(text.replace("\n", "\\n"))
