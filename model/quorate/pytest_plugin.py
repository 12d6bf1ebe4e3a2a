"""A pytest plugin that runs one test per property, as in `pytest cluster.toml`.

A file or cluster folder is collected if it is given on the command line or matches a pattern in the
`quorate_files` setting. Files that belong to one cluster are collected together.

A test fails if its property would make `quorate check` fail, and an accepted finding is an expected
failure. The warnings and conditions of each cluster follow the test results.
"""

# pytest loads this module in every project, so quorate is imported only when it is needed.
# ruff: noqa: PLC0415

import os
import re
import warnings
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatch
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from quorate.errors import InputError
from quorate.text import inert

if TYPE_CHECKING:
    from quorate.checker.family import Loaded
    from quorate.report.findings import Report

SUFFIXES = {".toml", ".json"}
"""Files that are collected whatever is in them, so that a mistake in one is reported."""

_CLUSTER = re.compile(
    rb"(?i)corosync|pacemaker|totem|quorum|nodelist|<cib|primitive |stonith|pcs |pve|cib\.xml|"
    rb"(?:storage|resources)\.cfg|(?:get|new)-cluster|nodeweight|etcd|peerURLs|started[, |]|"
    rb"patroni|crm |restapi:|loop_wait|Member +\||sentinel"
)
_LOOKED_AT = 256 * 1024
_MOST_LEVELS = 4

_DEFINITIONS = re.compile(rb"^\s*class \S+\s*\(|^CLAIMS\b|quorate", re.MULTILINE)
_TESTS = re.compile(rb"^((async )?def test|class Test\w*:|class .*TestCase)", re.MULTILINE)

_OVERVIEW = "quorate"
"""The test property that carries a cluster's report, also from a worker of pytest-xdist."""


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
    found = parent.config.stash[_FINDER].cluster_of(file_path)
    if found is None:
        return None
    if found.first != file_path:
        return OtherFile.from_parent(parent, path=file_path)
    shown, root = found.paths[0] if found.paths[0].is_dir() else file_path, parent.config.rootpath
    # pytest gives all files outside its root folder the same empty id.
    nodeid = (shown.relative_to(root) if shown.is_relative_to(root) else shown).as_posix()
    return ClusterFile.from_parent(parent, path=file_path, nodeid=_one_line(nodeid), found=found)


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
    """The arguments of `check` for one cluster, and the file at which it is collected."""

    first: Path
    paths: tuple[Path, ...]
    supplement: Path | None = None


class _Finder:
    """Finds the cluster that a file belongs to.

    Importing the families takes a second, so they are consulted only for files that match a
    pattern, or that are on the command line and look like cluster files.
    """

    def __init__(self, session: pytest.Session) -> None:
        self.session, self.config = session, session.config
        self.patterns: list[str] = self.config.getini("quorate_files")
        self.by_folder: dict[tuple[Path, bool], dict[Path, _Found]] = {}
        self.tried: dict[Path, _Found | None] = {}

    def cluster_of(self, path: Path) -> _Found | None:
        if path.name == "pyproject.toml":
            return None
        is_named, is_matched = self.session.isinitpath(path), self._matches(path)
        alone = _Found(path, (path,))
        if path.suffix == ".py":
            return alone if (is_named or is_matched) and self._may_define_specs(path) else None
        if is_named and path in self._named_clusters:
            return self._named_clusters[path]
        if is_named:
            return alone if path.suffix in SUFFIXES else self._if_readable(path, path)
        if path.suffix == ".toml" and not path.name.endswith(".with.toml"):
            return alone if is_matched else None
        if not is_matched and not self._is_in_asked_folder(path):
            return None
        if found := self._around(path):
            return found
        if path.suffix not in SUFFIXES:
            is_whole = not is_matched and not any(map(self._around, path.parent.rglob("*.*")))
            if found := self._if_readable(path, path.parent if is_whole else path):
                return found
        if is_matched and path.suffix not in SUFFIXES:
            reason = (
                "this file matches quorate_files but is not a cluster configuration; run quorate "
                "check on it for details"
            )
            warnings.warn(pytest.PytestWarning(_one_line(f"{path}: {reason}")), stacklevel=1)
        return alone if is_matched and path.suffix in SUFFIXES else None

    def _if_readable(self, path: Path, argument: Path) -> _Found | None:
        """Return a cluster that `check` reads but no family discovers, such as a build script."""
        if argument not in self.tried and _looks_like_cluster(path):
            from quorate.analysis.loading import load

            self.tried[argument] = None
            with suppress(InputError):
                load(argument)
                self.tried[argument] = _Found(path, (argument,))
        return self.tried.get(argument)

    def _may_define_specs(self, path: Path) -> bool:
        """Whether to load a Python file as `check` does, which then finds its specs, if any.

        A test module must not run twice, and the specs inside it are fixtures.
        """
        source = path.read_bytes()
        if any(map(path.match, self.config.getini("python_files"))) and _TESTS.search(source):
            return False
        is_support = path.name in {"conftest.py", "setup.py", "__init__.py"}
        return self.session.isinitpath(path) or bool(_DEFINITIONS.search(source) and not is_support)

    def _matches(self, path: Path) -> bool:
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
        if not any(_looks_like_cluster(path) for path in self._named if path.suffix != ".toml"):
            return {}
        from quorate.checker.family import head_of
        from quorate.checker.installed import families

        *others, default = families().values()
        rest, clusters = self._named, dict[Path, _Found]()
        for family in others:
            groups = [*family.together(rest)] if len(rest) > 1 else []
            single = (p for p in rest if p.is_file() and not any(p in group for group in groups))
            groups += ([path] for path in [*single] if family.recognises(path, head_of(path)))
            for group in groups:
                rest = [path for path in rest if path not in group]
                if first := next(filter(Path.is_file, group), None):
                    beside = [p for path in group for p in path.parent.glob("*.with.toml")]
                    configs = family.find(first.parent, [*filter(Path.is_file, group), *beside])
                    supplement = next((config.supplement for config in configs), None)
                    found = _Found(first, tuple(group), supplement)
                    clusters |= dict.fromkeys(filter(None, (*group, supplement)), found)
        for path in rest:
            if (
                path.suffix not in SUFFIXES
                and path.is_file()
                and [*default.find(path.parent, [path])]
            ):
                clusters[path] = _Found(path, (path,))
        return clusters

    def _is_in_asked_folder(self, path: Path) -> bool:
        is_named = any(p in self._named and p not in self._named_clusters for p in path.parents)
        is_matched = any(map(self._matches, path.parents[:2]))
        return (is_named or is_matched) and _looks_like_cluster(path)

    def _around(self, path: Path) -> _Found | None:
        """A file may be some levels below the folder of its cluster. The outermost counts, since
        the folder of one host looks like a cluster too."""
        levels = _MOST_LEVELS if path.suffix in {".cfg", ".conf"} else 2
        roots = (self.config.rootpath, *self._named)
        above = [p for p in path.parents[1:levels] if any(map(p.is_relative_to, roots))]
        for folder in (*reversed(above), path.parent):
            key = folder, folder == path.parent
            if key not in self.by_folder:
                self.by_folder[key] = self._clusters_in(*key)
            if path in self.by_folder[key]:
                return self.by_folder[key][path]
        return None

    def _clusters_in(self, folder: Path, with_default: bool) -> dict[Path, _Found]:
        """Map each file to its cluster, discovering clusters as `audit` does."""
        from quorate.checker.installed import families

        *others, default = families().values()
        rest, clusters = sorted(filter(os.path.isfile, folder.glob("[!.]*"))), dict[Path, _Found]()
        for family in [*others, default] if with_default else others:
            for config in [*family.find(folder, rest)]:
                paths, is_folder = (config.path, *config.others), config.path == folder
                files = (config.inside or rest) if is_folder else paths
                rest = [path for path in rest if path not in files]
                asked = [
                    path for path in files if self._is_asked(path, family is default, is_folder)
                ]
                if asked:
                    found = _Found(asked[0], paths, config.supplement)
                    clusters |= dict.fromkeys(filter(None, (*files, config.supplement)), found)
        return clusters

    def _is_asked(self, path: Path, is_of_default: bool, is_folder: bool) -> bool:
        """A folder stands for a Windows cluster only if it is one export. A single cluster file or
        export is collected by its own name, and without a supplement."""
        if not is_of_default:
            return self._matches(path) or self._is_in_asked_folder(path)
        if is_folder:
            return self._is_in_asked_folder(path)
        return self._matches(path) and path.suffix not in SUFFIXES


_FINDER = pytest.StashKey[_Finder]()


def _looks_like_cluster(path: Path) -> bool:
    if _CLUSTER.search(os.fsencode(path.name)):
        return path.is_file()
    try:
        if not path.is_file():
            return False
        with path.open("rb") as file:
            return bool(_CLUSTER.search(file.read(_LOOKED_AT).replace(b"\0", b"")))
    except OSError:
        return False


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
    def loaded(self) -> "Loaded[Any]":
        from quorate.analysis.loading import load_all

        [loaded] = load_all(self.found.paths, self.found.supplement)
        return loaded

    def _is_unrelated_module(self) -> bool:
        """Whether this is a Python file on the command line that has no specs or claims.

        pytest imports such a file anyway, so looking at the module does not run it again.
        """
        if self.path.suffix != ".py" or not self.session.isinitpath(self.path):
            return False
        uses_quorate = b"quorate" in self.path.read_bytes()
        try:
            scope = vars(pytest.Module.from_parent(self, path=self.path).obj)
        except Exception:  # pytest reports the error, but quorate can explain a mistake in a spec.
            return not uses_quorate
        from quorate.checker.claim import Claim
        from quorate.checker.specs.files import specs_in

        claims = scope.get("CLAIMS")
        is_ours = isinstance(claims, Sequence) and any(isinstance(own, Claim) for own in claims)
        return not (specs_in(scope) or is_ours or (uses_quorate and claims is not None))

    def collect(self) -> Iterator["ClaimItem"]:
        if self._is_unrelated_module():
            return
        from quorate.checker.claim_files import NoClaimsError

        try:
            loaded = self.loaded
        except NoClaimsError:
            return
        except InputError as error:
            raise self.CollectError(_one_line(str(error))) from None
        for claim in loaded.family.claims(loaded.config):
            subject = claim.subject.name if self.path.suffix == ".py" else ""
            name = f"{claim.title}[{subject}]" if subject else claim.title
            item = ClaimItem.from_parent(self, name=_one_line(name))
            item.title, item.subject = claim.title, subject
            yield item

    @cached_property
    def report(self) -> "Report":
        """The report of `check` about the properties whose tests were selected."""
        from quorate.analysis.check import check_titles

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
        from quorate.checker.results import Mark
        from quorate.report.text.summary import case_text, overview

        report = self.parent.report
        if not self.parent.has_reported:
            self.user_properties.append((_OVERVIEW, inert(overview(report))))
            self.parent.has_reported = True
        sizes = [(r.claim.subject.name, r) for r in report.results if r.claim.title == self.title]
        # A size has no result if a smaller size is refuted, whose test may not be selected.
        results = [result for subject, result in sizes if self.subject in {"", subject}] or [
            result
            for subject, result in sizes
            if result.mark is Mark.FAIL and (self.title, subject) not in self.parent.selected
        ]
        if not results:
            pytest.skip("the property is already refuted at a smaller size")
        mark, text = Mark.worst(results), inert("\n\n".join(case_text(report, r) for r in results))
        if mark in {Mark.FAIL, Mark.UNKNOWN}:
            raise ClaimFailed(text)
        if mark is Mark.ACCEPTED:
            pytest.xfail(_one_line(f"accepted: {results[0].accepted}"))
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


class ClaimFailed(Exception):
    """Raised with a full explanation when a property's verdict is unexpected or unknown."""


def _one_line(text: str) -> str:
    """The text without anything that a terminal or a build server would obey."""
    return inert(text.replace("\n", "\\n"))
