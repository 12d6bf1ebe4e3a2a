"""Checks saved certificates: rebuilds their obligations, and asks every installed solver, on all
cores."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from functools import lru_cache
from os import PathLike
from os.path import isfile
from pathlib import Path
from typing import Any, assert_never

from quorate._compat import first_format
from quorate.analysis.loading import AnyPath, optional_path
from quorate.analysis.matching import Claims, Gap, Key, Match, RuleComparison, compare
from quorate.checker.parallel.pool import NoResult, map_unordered
from quorate.checker.parallel.run import Limits
from quorate.checker.query import COVER
from quorate.checker.specs.files import Settings, Sizes
from quorate.checker.specs.python_model import PythonModel
from quorate.errors import (
    ALL_AS_EXPECTED,
    NOT_AS_EXPECTED,
    SAYS_NOTHING,
    UNDECIDED,
    EvidenceError,
    InputError,
)
from quorate.evidence.certificates.contents import Wrong, audit
from quorate.evidence.certificates.manifest import SEARCH, Listed, Manifest
from quorate.evidence.certificates.rebuild import Folder
from quorate.evidence.certificates.recheck import recheck as ask_solver
from quorate.evidence.certificates.recheck import solvers
from quorate.evidence.certificates.texts import file_sha256
from quorate.evidence.obligation import SAT, UNSAT
from quorate.evidence.plain_search import PlainSearch
from quorate.text import escaped, number_of

UNKNOWN = "unknown"

_CHANGED = "one of its files was changed after the proof"

UNBOUND = (
    "Each is confirmed for the system and the claim that it contains. To confirm that these are "
    "about your file, add --against FILE."
)

INCOMPLETE = "To demand a certificate for every claim that should hold, add --complete."

_NO_CLUSTER = (
    "it has format 1, which contains no system: its obligations are bound to no cluster and no "
    "claim, and some may be missing; prove the claim again"
)

_NO_CERTIFICATE = (
    "it has no certificate here: it was not proved, or its files were removed; `quorate check` or "
    "`quorate verify` says whether it holds"
)


@dataclass(frozen=True)
class Against:
    """The `files` whose claims the certificates must belong to, and the supplement of an export.
    With `complete`, each of their claims that should hold must have a certificate."""

    files: tuple[Path, ...] = ()
    supplement: Path | None = None
    complete: bool = False
    settings: Settings | None = None


@dataclass(frozen=True)
class Confirmation:
    """What one solver says about one certificate.

    `not_confirmed` has the obligations that the solver does not confirm. `objections` is what is
    wrong with the certificate whatever solvers say. `also` are the symmetric claims that
    it covers, and `qualifications` what it does not show of them. `never_happens` says that it
    shows their cover to be out of reach. For a file that belongs to no certificate there are only
    objections, and for a claim that lacks one also the `gap`.

    `version` is that of the quorate that made it, if it says so. `rules_differ` says whether
    today's rules differ from the system that it contains, and is None if they were not compared.
    Without `has_system`, only its files are confirmed.
    """

    folder: Path
    cluster: str
    claim: str
    solver: str
    obligations: int
    not_confirmed: Mapping[str, str]
    objections: tuple[str, ...] = ()
    also: tuple[str, ...] = ()
    qualifications: tuple[str, ...] = ()
    never_happens: bool = False
    gap: Gap | None = None
    version: str | None = None
    rules_differ: bool | None = None
    has_system: bool = True

    @property
    def heading(self) -> str:
        """A plain CONFIRMED is never about other rules than today's."""
        if not self.is_confirmed:
            return "NOT CONFIRMED"
        if not self.has_system:
            return "CONFIRMED FOR NO CLUSTER"
        if self.rules_differ is None:
            return "CONFIRMED FOR ITS FORMULAS"
        return "CONFIRMED FOR OTHER RULES" if self.rules_differ else "CONFIRMED"

    @property
    def needs_attention(self) -> bool:
        return not self.is_confirmed or not self.has_system or bool(self.rules_differ)

    @property
    def is_confirmed(self) -> bool:
        return not self.not_confirmed and not self.objections

    @property
    def code(self) -> int:
        """The exit code if this were all, with the meanings that it has for `check`."""
        match self.gap:
            case Gap.UNKNOWN:
                return UNDECIDED
            case Gap.NEVER_HAPPENS:
                return SAYS_NOTHING
            case Gap.MISSING | None:
                answers = self.not_confirmed.values()
                if self.objections or not all(answer.startswith(UNKNOWN) for answer in answers):
                    return NOT_AS_EXPECTED
                return UNDECIDED if answers else ALL_AS_EXPECTED
            case _:
                assert_never(self.gap)

    def lines(self) -> Iterator[str]:
        """Escaped, since a forged text could otherwise look like a line of its own."""
        return map(escaped, self._lines())

    def _lines(self) -> Iterator[str]:
        others = f" and {number_of(len(self.also), 'symmetric claim')}" if self.also else ""
        what = f"{self.claim}{others}"
        if self.never_happens:
            what = f"{self.claim.removesuffix(COVER)}{others} NEVER HAPPENS"
        texts = [self.heading, what, str(self.folder)]
        if self.solver:
            texts += [f"{self.obligations} obligations"] if self.obligations else []
            texts.append(self.solver)
        if self.version is not None:
            texts.append(f"made by quorate {self.version}")
        yield "  ".join(texts)
        yield from (f"  {remark}" for remark in (*self.qualifications, *self.objections))
        for name, answer in self.not_confirmed.items():
            yield f"  {self.folder / name}: {answer}"

    def data(self) -> dict[str, Any]:
        return {
            **asdict(self),
            "folder": str(self.folder),
            "gap": None if self.gap is None else self.gap.value,
        }


@dataclass(frozen=True)
class RecheckReport:
    """The `results`, in the order of the certificates."""

    results: Sequence[Confirmation]
    against: Against

    @property
    def exit_code(self) -> int:
        return code(self.results)

    def to_json(self) -> list[dict[str, Any]]:
        return [result.data() for result in self.results]

    def lines(self, *, quiet: bool = False) -> Iterator[str]:
        for result in self.results:
            yield from result.lines() if result.needs_attention or not quiet else ()
        if not quiet:
            if not (self.against.complete or all(r.needs_attention for r in self.results)):
                yield INCOMPLETE if self.against.files else UNBOUND
            yield summary(self.results)


def recheck(
    folder: AnyPath,
    *,
    against: AnyPath | Sequence[AnyPath] = (),
    supplement: AnyPath | None = None,
    complete: bool = False,
    limits: Limits | None = None,
    sizes: Mapping[str, Sizes] | None = None,
    constants: Mapping[str, Any] | None = None,
) -> RecheckReport:
    """Confirms every certificate below the folder in fresh solvers.

    With files to check `against`, a certificate must prove one of their claims; with `complete`,
    each claim that should hold must have one. `sizes` and `constants` replace those of specs.
    Raises `InputError` if the input cannot be used.
    """
    if isinstance(against, str | PathLike):
        against = [against]
    if supplement is not None and not against:
        raise InputError("--with belongs to a single export; name that with --against")
    if complete and not against:
        raise InputError("--complete needs the claims; name their file with --against")
    settings = Settings(sizes or {}, constants or {})
    if settings and not against:
        raise InputError("sizes and constants belong to a spec; name its file with --against")
    claims = Against(tuple(map(Path, against)), optional_path(supplement), complete, settings)
    # The files may have changed since an earlier call.
    _claims.cache_clear()
    return RecheckReport(_confirmations(Path(folder), claims, limits or Limits()), claims)


def _confirmations(directory: Path, against: Against, limits: Limits) -> list[Confirmation]:
    if not directory.is_dir():
        raise InputError("this is not a folder; name the folder of certificates", str(directory))
    contents = audit(directory)
    if not (contents.listed or contents.wrong or contents.of_first_format):
        raise InputError("this folder contains no certificate of quorate", str(directory))
    _claims(against)
    checked = _checked(contents.manifests, against, limits)
    changed = {wrong.path for wrong in contents.wrong}
    checked = [
        replace(certificate, objections=certificate.objections or (_CHANGED,))
        if certificate.files & changed
        else certificate
        for certificate in checked
    ]
    checked += (_of_first_format(path, against) for path in contents.of_first_format)
    answers = _answers(checked, limits)
    misplaced = [
        Confirmation(wrong.path.parent, "", wrong.path.name, "", 0, {}, (wrong.what,))
        for wrong in contents.wrong or _unused(contents.listed, checked)
    ]
    return [
        *misplaced,
        *(
            _result(certificate, solver, answers)
            for certificate in checked
            for solver in _solvers(certificate)
        ),
        *(_uncertified(directory, checked, against) if against.complete else ()),
    ]


def _solvers(certificate: "_Checked") -> Sequence[str]:
    return solvers() if certificate.search is None else ["CPython"]


def code(results: Sequence[Confirmation]) -> int:
    """The exit code: 1 if something is wrong; else 3 if something was not decided; else 4 if a
    claim that should hold never happens; else 0."""
    return min({result.code for result in results} - {ALL_AS_EXPECTED}, default=ALL_AS_EXPECTED)


def summary(results: Sequence[Confirmation]) -> str:
    """How many certificates were checked, and by which solvers."""
    asked = [result for result in results if result.solver]
    used = " and ".join(dict.fromkeys(result.solver for result in asked))
    count = len({(result.folder, result.claim) for result in asked})
    if not count:
        return "nothing was asked"
    outdated = {(r.folder, r.claim) for r in asked if r.rules_differ or not r.has_system}
    warning = f"; {len(outdated)} of them not about today's rules" if outdated else ""
    return f"{number_of(count, 'certificate')}, asked of {used}{warning}"


@dataclass(frozen=True)
class _FolderTask:
    """The certificates in one folder, which share their system. `names` are those of their
    manifests; `against` are the files with the claims that they must belong to."""

    folder: Path
    names: tuple[str, ...]
    against: Against
    seconds: float


@dataclass(frozen=True)
class _Checked:
    """A certificate whose obligations were rebuilt."""

    folder: Path
    cluster: str
    claim: str
    obligations: tuple[Listed, ...]
    objections: tuple[str, ...]
    also: tuple[str, ...] = ()
    files: frozenset[Path] = frozenset()
    """Empty if its manifest cannot be read."""
    qualifications: tuple[str, ...] = ()
    never_happens: bool = False
    covered: frozenset[Key] = frozenset()
    """The queries that it answers, of the files that it was compared with."""
    is_rebuilt: bool = False
    """Its obligations are texts that were just made again, or that do nothing but ask."""
    version: str | None = None
    differences: str | None = None
    """As in `RuleComparison`."""
    is_of_this_build: bool = False
    has_system: bool = True
    search: Mapping[str, str] | None = None
    """For the certificate of an explicit search, why it could not be repeated, by its file."""


def _unused(listed: Sequence[Path], checked: Sequence[_Checked]) -> Iterator[Wrong]:
    """For each folder, one of the files that a certificate left behind when it was struck off."""
    used = {path for certificate in checked for path in certificate.files}
    reported = {certificate.folder for certificate in checked if certificate.objections}
    for path in listed:
        if path not in used and path.parent not in reported:
            reported.add(path.parent)
            yield Wrong(path, "the certificate that this file belongs to is missing")


def _uncertified(
    folder: Path, checked: Sequence[_Checked], against: Against
) -> Iterator[Confirmation]:
    covered = {key for certificate in checked for key in certificate.covered}
    objected = {
        (certificate.cluster, title)
        for certificate in checked
        if certificate.objections
        for title in (certificate.claim, *certificate.also)
    }
    claims = _claims(against)
    for claim, gap in claims.uncertified(covered, objected):
        match gap:
            case Gap.MISSING:
                why = _NO_CERTIFICATE
            case Gap.UNKNOWN:
                why = f"it is UNKNOWN: {claims.not_asked[claim]}"
            case Gap.NEVER_HAPPENS:
                why = "it should hold, but what it is about NEVER HAPPENS"
            case _:
                assert_never(gap)
        name = claim.subject.name
        yield Confirmation(folder, name, claim.title, "", 0, {}, (f"in {name!r}, {why}",), gap=gap)


def _checked(manifests: Sequence[Path], against: Against, limits: Limits) -> list[_Checked]:
    folders: dict[Path, list[str]] = {}
    for path in manifests:
        folders.setdefault(path.parent, []).append(path.name)
    tasks = [
        _FolderTask(folder, tuple(names), against, limits.seconds)
        for folder, names in folders.items()
    ]
    results: dict[int, Sequence[_Checked]] = {}
    for place, result in map_unordered(_rebuild_folder, tasks, limits.processes):
        match result:
            case NoResult(reason):
                lost = _Checked(tasks[place].folder, "", "", (), (reason,))
                results[place] = [replace(lost, claim=name) for name in tasks[place].names]
            case _:
                results[place] = result
    return [checked for place in sorted(results) for checked in results[place]]


def _rebuild_folder(task: _FolderTask) -> list[_Checked]:
    """Runs in another process."""
    folder = Folder(task.folder)
    return [_rebuild(folder, name, task.against, task.seconds) for name in task.names]


def _rebuild(folder: Folder, name: str, against: Against, seconds: float) -> _Checked:
    try:
        manifest = folder.manifest(name)
    except EvidenceError as error:
        return _Checked(folder.path, "", name, (), (str(error),))
    if SEARCH in manifest.claim:
        return _repeated(folder, name, manifest, against, seconds)
    statement, unfit = manifest.statement, folder.objections(manifest)
    try:
        stored = folder.system(manifest)
    except EvidenceError:
        match = Match(RuleComparison())  # `unfit` says why
    else:
        if against.files:
            match = _claims(against).match(manifest, stored)
        else:
            match = Match(compare(manifest, stored))
    wrong = tuple(dict.fromkeys([*unfit, *match.comparison.objections]))
    names = (name, manifest.system, *(entry.file for entry in manifest.owed))
    return _Checked(
        folder.path,
        statement.name,
        statement.claim,
        manifest.owed,
        wrong,
        statement.also,
        frozenset(folder.path / name for name in names),
        (*statement.qualifications, *(() if wrong else match.comparison.remarks)),
        statement.never_happens,
        match.covered,
        is_rebuilt=not unfit,
        version=manifest.version,
        differences=match.comparison.differences,
        is_of_this_build=manifest.is_of_this_build,
    )


def _repeated(
    folder: Folder, name: str, manifest: Manifest, against: Against, seconds: float
) -> _Checked:
    """An explicit search is confirmed by another one, of the spec as it is today."""
    statement = manifest.statement
    files = frozenset((folder.path / name, folder.path / manifest.system))
    about = _Checked(folder.path, statement.name, statement.claim, (), (), files=files, search={})
    about = replace(about, version=manifest.version, differences="", is_of_this_build=True)
    if not against.files:
        why = f"{UNKNOWN}, since an explicit search is repeated; name its spec with --against"
        return replace(about, search={name: why})
    match = _claims(against).searched(statement)
    if isinstance(match, str):
        return replace(about, objections=(match,))
    key, python, method = match
    about = replace(about, covered=frozenset({key}))
    search = _plain_search(python)
    try:
        search.check(method, seconds)
    except EvidenceError as error:
        return replace(about, objections=(str(error),))
    except TimeoutError:
        return replace(about, search={name: f"{UNKNOWN}, the time was up; raise --seconds"})
    searched = f"{search.states:,} states were searched by plain calls"
    return replace(about, qualifications=(searched, *python.tried))


@lru_cache(maxsize=1)
def _plain_search(python: PythonModel) -> PlainSearch:
    """The certificates about one spec share its states."""
    return PlainSearch(python.instance, keeps_order=not python.is_compiled)


def _of_first_format(path: Path, against: Against) -> _Checked:
    try:
        statement, obligations = first_format.read(path)
    except EvidenceError as error:
        return _Checked(path.parent, "", path.name, (), (str(error),), has_system=False)
    return _Checked(
        path.parent,
        statement.name,
        statement.claim,
        obligations,
        objections=(_NO_CLUSTER,) if against.files else (),
        qualifications=() if against.files else (_NO_CLUSTER,),
        is_rebuilt=True,
        has_system=False,
    )


@lru_cache(maxsize=1)
def _claims(against: Against) -> Claims:
    """The claims of the files, read once in each process."""
    return Claims.of(against.files, against.supplement, against.settings)


@dataclass(frozen=True)
class _Query:
    """An obligation for a solver. `path` is one of the files that have its text."""

    path: Path
    solver: str
    seconds: float


_Answers = dict[tuple[str, str], str]
"""What a solver says about a text, by the digest of the text and the name of the solver."""


def _answers(checked: Sequence[_Checked], limits: Limits) -> _Answers:
    """Asks each solver about each text once. Long texts come first, so that no core waits for the
    others at the end. Solvers execute the commands in a file, so they get only texts that were
    rebuilt or inspected."""
    paths: dict[str, Path] = {}
    for certificate in checked:
        for listed in certificate.obligations if certificate.is_rebuilt else ():
            path = certificate.folder / listed.file
            if listed.sha256 not in paths and _has_digest(path, listed.sha256):
                paths[listed.sha256] = path
    keys = [(digest, solver) for digest in paths for solver in solvers()]
    keys.sort(key=lambda key: (-paths[key[0]].stat().st_size, key))
    queries = [_Query(paths[digest], solver, limits.seconds) for digest, solver in keys]
    answers: _Answers = {}
    for place, answer in map_unordered(_solve, queries, limits.processes, limits.seconds):
        answers[keys[place]] = (
            f"{UNKNOWN}, {answer.reason}" if isinstance(answer, NoResult) else answer
        )
    return answers


def _has_digest(path: Path, digest: str) -> bool:
    return isfile(path) and file_sha256(path) == digest


def _solve(query: _Query) -> str:
    """Runs in another process."""
    try:
        return ask_solver(query.path, query.solver, query.seconds)
    except EvidenceError as error:
        return str(error)


def _result(checked: _Checked, solver: str, answers: _Answers) -> Confirmation:
    bad = dict(checked.search or {})
    for listed in checked.obligations if checked.is_rebuilt else ():
        answer = answers.get((listed.sha256, solver), "not asked")
        if answer != listed.expected:
            what = f"{answer}, not {listed.expected}" if answer in (SAT, UNSAT) else answer
            bad[listed.file] = what
    return Confirmation(
        checked.folder,
        checked.cluster,
        checked.claim,
        solver,
        len(checked.obligations),
        bad,
        checked.objections,
        checked.also,
        (*_about_rules(checked, is_valid=checked.is_rebuilt and not bad), *checked.qualifications),
        checked.never_happens,
        version=checked.version,
        rules_differ=None if checked.differences is None else bool(checked.differences),
        has_system=checked.has_system,
    )


def _about_rules(certificate: _Checked, *, is_valid: bool) -> Iterator[str]:
    if certificate.differences:
        yield f"today's rules differ from its own in {certificate.differences}"
        if is_valid:
            yield (
                "it is confirmed for the system and the formula that it contains, but nothing "
                f"shows that they describe {certificate.cluster!r}; today's rules need a new proof"
            )
    elif certificate.differences is not None and not certificate.is_of_this_build:
        yield "today's rules are the same as its own"
