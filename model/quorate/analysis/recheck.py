"""Checks saved certificates: rebuilds their obligations, and asks every installed solver, on all
cores."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import lru_cache
from os import PathLike
from os.path import isfile
from pathlib import Path
from typing import Any, assert_never

from quorate.analysis.matching import Claims, Match, compare
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Mark
from quorate.checker.specs.files import Settings, Sizes, SpecScenario
from quorate.checker.specs.python_model import PythonModel
from quorate.errors import EvidenceError, InputError, worst_exit_code
from quorate.evidence.certificates import first_format
from quorate.evidence.certificates.confirmation import (
    UNKNOWN,
    Answers,
    Confirmation,
    Gap,
    Rebuilt,
    confirmation,
    summary,
    unused_files,
)
from quorate.evidence.certificates.contents import audit
from quorate.evidence.certificates.differences import RuleComparison
from quorate.evidence.certificates.manifest import SEARCH, Manifest, manifest_of
from quorate.evidence.certificates.rebuild import Folder
from quorate.evidence.certificates.solvers import recheck as ask_solver, solvers
from quorate.evidence.certificates.texts import file_sha256
from quorate.evidence.plain_search import CONTRADICTED, PlainSearch
from quorate.inputs.paths import AnyPath, optional_path
from quorate.spec.order import order_doubt
from quorate.workers.pool import NoResult, map_unordered

_CHANGED = "one of its files was changed after the proof"

UNBOUND = (
    "Each certificate is confirmed for the model and property stored in it. To confirm that they "
    "match your file, add --against FILE."
)

INCOMPLETE = "To require a certificate for every property that should hold, add --complete."

_NO_CLUSTER = (
    "it uses format 1, which does not store the model, so its proof obligations cannot be tied "
    "to a cluster or property and may be incomplete; prove the property again"
)

_NO_CERTIFICATE = (
    "it has no certificate here, because it was not proved or its files were removed; run "
    "`quorate check` or `quorate verify` to see whether it holds"
)

_ONLY_SOLVED = (
    "it has no certificate for the spec's own values; a certificate from --solve-for does not "
    "count, so run `quorate check` without that option"
)


@dataclass(frozen=True)
class Against:
    """The input `files` that certificates must match, with an optional settings file.

    With `complete`, every property that should hold must have a certificate.
    """

    files: tuple[Path, ...] = ()
    supplement: Path | None = None
    complete: bool = False
    settings: Settings | None = None
    solved: tuple[Settings, ...] = ()
    """The conditions of the certificates that `--solve-for` has written."""


@dataclass(frozen=True)
class RecheckReport:
    """The result of `recheck`, with `results` in certificate order."""

    results: Sequence[Confirmation]
    against: Against

    @property
    def exit_code(self) -> int:
        return worst_exit_code(result.code for result in self.results)

    def to_json(self) -> list[dict[str, Any]]:
        return [result.data() for result in self.results]

    def lines(self, *, quiet: bool = False) -> Iterator[str]:
        for result in self.results:
            if result.needs_attention or not quiet:
                yield from result.lines()
        if not quiet:
            if not (self.against.complete or all(r.needs_attention for r in self.results)):
                yield INCOMPLETE if self.against.files else UNBOUND
            yield f"{Mark.of_exit_code(self.exit_code).name}: {summary(self.results)}."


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
    """Verify every certificate under a folder with fresh solver instances.

    If `against` lists files, each certificate must prove one of their properties. With `complete`,
    every property that should hold must also have a certificate. `sizes` and `constants` override
    the values in specs. Raises `InputError` for invalid input.
    """
    if isinstance(against, str | PathLike):
        against = [against]
    if supplement is not None and not against:
        raise InputError("--with applies to a single cluster; specify that cluster with --against")
    if complete and not against:
        raise InputError(
            "--complete needs the list of properties; specify their file with --against"
        )
    settings = Settings(sizes or {}, constants or {})
    if settings and not against:
        raise InputError("sizes and constants apply to a spec; specify its file with --against")
    claims = Against(tuple(map(Path, against)), optional_path(supplement), complete, settings)
    # The files may have changed since an earlier call.
    _claims.cache_clear()
    return RecheckReport(_confirmations(Path(folder), claims, limits or Limits()), claims)


def _confirmations(directory: Path, against: Against, limits: Limits) -> list[Confirmation]:
    if not directory.is_dir():
        raise InputError(
            "this is not a folder; specify the folder that contains the certificates",
            str(directory),
        )
    contents = audit(directory)
    if not (contents.listed or contents.wrong or contents.of_first_format):
        raise InputError("this folder contains no quorate certificates", str(directory))
    against = replace(against, solved=tuple(dict.fromkeys(_conditions_in(contents.manifests))))
    _claims(against)
    checked = _checked(contents.manifests, against, limits)
    changed = {wrong.path for wrong in contents.wrong}
    refuted = {key for certificate in checked for key in certificate.refuted}

    def objections(certificate: Rebuilt) -> tuple[str, ...]:
        if certificate.files & changed:
            return (_CHANGED,)
        return (CONTRADICTED,) if certificate.covered & refuted else ()

    checked = [replace(c, objections=c.objections or objections(c)) for c in checked]
    checked += (_of_first_format(path, against) for path in contents.of_first_format)
    answers = _answers(checked, limits)
    results = [
        Confirmation(wrong.path.parent, "", wrong.path.name, "", 0, {}, (wrong.what,))
        for wrong in contents.wrong or unused_files(contents.listed, checked)
    ]
    results += (
        confirmation(certificate, solver, answers)
        for certificate in checked
        for solver in _solvers(certificate)
    )
    if against.complete:
        results += _uncertified(directory, checked, against)
    return results


def _conditions_in(manifests: Iterable[Path]) -> Iterator[Settings]:
    for path in manifests:
        # A damaged certificate is reported when it is checked.
        with suppress(OSError, UnicodeError, EvidenceError, InputError):
            if '"free"' in (text := path.read_text(encoding="utf-8")):
                settings = Settings.from_stored(manifest_of(text).statement.scenario)
                yield from [settings] if settings.free else []


def _solvers(certificate: Rebuilt) -> Sequence[str]:
    return solvers() if certificate.search is None else ["CPython"]


@dataclass(frozen=True)
class _FolderTask:
    """The certificates in one folder, which share their system. `names` are those of their
    manifests; `against` are the files with the claims that they must belong to."""

    folder: Path
    names: tuple[str, ...]
    against: Against
    seconds: float


def _uncertified(
    folder: Path, checked: Sequence[Rebuilt], against: Against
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
                is_solved = against.solved and isinstance(claim.scenario, SpecScenario)
                why = _ONLY_SOLVED if is_solved else _NO_CERTIFICATE
            case Gap.UNKNOWN:
                why = f"it is UNKNOWN: {claims.not_asked[claim]}"
            case Gap.NEVER_HAPPENS:
                why = "it should hold, but its scenario is unreachable (NEVER HAPPENS)"
            case _:
                assert_never(gap)
        name = claim.subject.name
        yield Confirmation(folder, name, claim.title, "", 0, {}, (f"in {name!r}, {why}",), gap=gap)


def _checked(manifests: Sequence[Path], against: Against, limits: Limits) -> list[Rebuilt]:
    folders: dict[Path, list[str]] = {}
    for path in manifests:
        folders.setdefault(path.parent, []).append(path.name)
    tasks = [
        _FolderTask(folder, tuple(names), against, limits.seconds)
        for folder, names in folders.items()
    ]
    results: dict[int, Sequence[Rebuilt]] = {}
    for place, result in map_unordered(_rebuild_folder, tasks, limits.processes):
        match result:
            case NoResult(reason):
                lost = Rebuilt(tasks[place].folder, "", "", (), (reason,))
                results[place] = [replace(lost, claim=name) for name in tasks[place].names]
            case _:
                results[place] = result
    return [checked for place in sorted(results) for checked in results[place]]


def _rebuild_folder(task: _FolderTask) -> list[Rebuilt]:
    """Runs in another process."""
    folder = Folder(task.folder)
    return [_rebuild(folder, name, task.against, task.seconds) for name in task.names]


def _rebuild(folder: Folder, name: str, against: Against, seconds: float) -> Rebuilt:
    try:
        manifest = folder.manifest(name)
    except EvidenceError as error:
        return Rebuilt(folder.path, "", name, (), (str(error),))
    if SEARCH in manifest.claim:
        return _repeated(folder, name, manifest, against, seconds)
    statement, unfit = manifest.statement, folder.objections(manifest)
    try:
        stored = folder.system(manifest)
    except EvidenceError:
        match = Match(RuleComparison())  # `unfit` says why
    else:
        if against.files:
            match = _claims(against).match(manifest, stored, seconds)
        else:
            match = Match(compare(manifest, stored), conditions=statement.conditions)
    wrong = tuple(dict.fromkeys([*unfit, *match.comparison.objections]))
    remarks = () if wrong else match.comparison.remarks
    conditions = (f"only if {text}" for text in match.conditions)
    renewed = match.comparison.renewed
    names = (name, manifest.system, *(entry.file for entry in manifest.obligations))
    return Rebuilt(
        folder.path,
        statement.name,
        statement.claim,
        manifest.obligations,
        wrong,
        statement.also,
        frozenset(folder.path / name for name in names),
        tuple(dict.fromkeys((*statement.qualifications, *conditions, *remarks))),
        statement.never_happens,
        match.covered,
        is_rebuilt=not unfit,
        version=manifest.version,
        differences=match.comparison.differences,
        is_of_this_build=manifest.is_of_this_build,
        renewed={} if renewed is None else renewed.obligations(),
        vacuous="" if wrong else _claims(against).why_vacuous(statement, seconds),
    )


def _repeated(
    folder: Folder, name: str, manifest: Manifest, against: Against, seconds: float
) -> Rebuilt:
    """An explicit search is confirmed by another one, of the spec as it is today."""
    statement = manifest.statement
    files = frozenset((folder.path / name, folder.path / manifest.system))
    about = Rebuilt(folder.path, statement.name, statement.claim, (), (), files=files, search={})
    about = replace(about, version=manifest.version, differences="", is_of_this_build=True)
    if not against.files:
        why = (
            f"{UNKNOWN}, repeating an explicit-state search requires the spec; specify it with "
            "--against"
        )
        return replace(about, search={name: why})
    match = _claims(against).searched(statement)
    if isinstance(match, str):
        return replace(about, objections=(match,))
    key, python, method = match
    about = replace(about, covered=frozenset({key}))
    search = _plain_search(python)
    try:
        search.check(method, seconds)
        others = _claims(against).relying_on(key)
        about = replace(about, refuted=frozenset(k for k, other in others if search.finds(other)))
    except EvidenceError as error:
        return replace(about, objections=(str(error),))
    except TimeoutError:
        return replace(about, search={name: f"{UNKNOWN}, timed out; raise --timeout"})
    if doubt := order_doubt(python.instance):
        return replace(about, search={name: f"{UNKNOWN}, {doubt}"})
    about = replace(about, vacuous=_claims(against).why_vacuous(statement, seconds))
    searched = f"{search.states:,} states were searched by running the spec directly"
    bounds = (f"only within {bound}" for bound in SpecScenario(python.source).bounds)
    return replace(about, qualifications=(searched, *python.tried, *bounds))


@lru_cache(maxsize=1)
def _plain_search(python: PythonModel) -> PlainSearch:
    """The certificates about one spec share its states."""
    return PlainSearch(python.instance, keeps_order=not python.is_compiled)


def _of_first_format(path: Path, against: Against) -> Rebuilt:
    try:
        statement, obligations = first_format.read(path)
    except EvidenceError as error:
        return Rebuilt(path.parent, "", path.name, (), (str(error),), has_system=False)
    return Rebuilt(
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
    return Claims.of(against.files, against.supplement, against.settings, against.solved)


@dataclass(frozen=True)
class _Query:
    """An obligation for a solver. Its text is `script`, or else in the file at `path`."""

    path: Path
    script: str
    solver: str
    seconds: float


def _answers(checked: Sequence[Rebuilt], limits: Limits) -> Answers:
    """Asks each solver about each text once. Long texts come first, so that no core waits for the
    others at the end."""
    texts: dict[str, tuple[Path, str]] = {}
    for certificate in checked:
        for listed in certificate.to_ask:
            path, script = certificate.folder / listed.file, certificate.renewed.get(listed, "")
            if listed.sha256 not in texts and (script or _has_digest(path, listed.sha256)):
                texts[listed.sha256] = path, script
    sizes = {key: len(script) or path.stat().st_size for key, (path, script) in texts.items()}
    keys = [(digest, solver) for digest in texts for solver in solvers()]
    keys.sort(key=lambda key: (-sizes[key[0]], key))
    queries = [_Query(*texts[digest], solver, limits.seconds) for digest, solver in keys]
    answers: Answers = {}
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
        return ask_solver(query.path, query.solver, query.seconds, query.script)
    except EvidenceError as error:
        return str(error)
