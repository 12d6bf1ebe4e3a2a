"""Claim files: Python files with specs or a tuple CLAIMS, loaded by path as pytest loads tests;
and VMT files."""

import contextlib
import io
import sys
import traceback
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import module_from_spec
from itertools import filterfalse
from pathlib import Path
from typing import Any, NoReturn

from quorate.checker.claim import Claim
from quorate.checker.claim_syntax import FOLDERS, can_define_claims
from quorate.checker.failures import bug_remark, is_own, what_and_where
from quorate.checker.family import Family, Loaded, Quotable
from quorate.checker.model import Mutant
from quorate.checker.query import Query, queries_about
from quorate.checker.specs.files import (
    Settings,
    place_of_claim,
    spec_claims,
    specs_in,
    specs_of,
)
from quorate.errors import Ended, InputError, Place, QuorateError, input_arguments
from quorate.files.folder import peek, take
from quorate.naming import digest
from quorate.spec.instance import SpecInstance
from quorate.spec.language import Spec
from quorate.spec.siblings import imported_files, importing_from
from quorate.text import escaped
lazy from quorate.checker.vmt_files import vmt_claims

_NO_CLAIMS = "CLAIMS is empty, so there is nothing to check"

VMT = ".vmt"
SUFFIXES = (".py", VMT)

SPECS = "specs"
"""The subfolder whose files belong to a folder of claim files."""


class NoClaimsError(InputError):
    """Raised for a Python file that defines neither a spec nor CLAIMS."""


@dataclass(frozen=True)
class ClaimFiles:
    """The claims of `path`, each with its file. Another process loads them again."""

    path: Path
    loaded: Mapping[Claim, Path] | None = field(default=None, compare=False)
    settings: Settings = field(default_factory=Settings)

    def __getstate__(self) -> dict[str, object]:
        return {"path": self.path, "loaded": None, "settings": self.settings}

    @cached_property
    def files(self) -> Mapping[Claim, Path]:
        """The file that defines each claim. Raises `InputError` as `load_claims` does. What the
        files print was printed before."""
        with contextlib.redirect_stdout(io.StringIO()):
            return self.loaded or claims_with_files(self.path, self.settings)

    @property
    def name(self) -> str:
        names = {claim.subject.name for claim in self.files}
        return names.pop() if len(names) == 1 else self.path.name

    @property
    def not_run(self) -> list[Path]:
        """The Python files of a folder that were left out, because they cannot define claims."""
        folders = {self.path, *(file.parent for file in self.files.values())}
        files = {file for folder in folders for file in _python_files_in(folder)}
        return sorted(filterfalse(can_define_claims, files)) if self.path.is_dir() else []

    def queries(self) -> Sequence[Query]:
        return queries_of(self.files)


class _ClaimFileFamily(Family[ClaimFiles]):
    """Lets every command take a claim file. It is not registered, so only a file that the user
    names is run."""

    name = "claim files"
    quotable = Quotable("def class q")

    def recognises(self, path: Path, head: bytes) -> bool:
        return path.suffix.lower() in SUFFIXES and not path.is_dir()

    def read(
        self, path: Path, supplement: Path | None, settings: Settings | None = None
    ) -> Loaded[ClaimFiles]:
        if supplement is not None:
            raise InputError(
                "a claim file cannot be used with a settings file; remove --with", Place.of(path)
            )
        files = ClaimFiles(path, claims_with_files(path, settings), settings or Settings())
        return Loaded(self, files, Place.of(path).source)

    def claims(self, config: ClaimFiles) -> Iterable[Claim]:
        return config.files

    def describe(self, config: ClaimFiles) -> str:
        return escaped(f"{config.name}: the claims of {Place.of(config.path)}")

    def dump(self, config: ClaimFiles) -> str:
        files = dict.fromkeys(config.files.values())
        return "".join(peek(file).skimmed for file in files)

    def places(self, config: ClaimFiles, claims: Sequence[Claim]) -> Sequence[Place]:
        return [place_of_claim(claim) or Place.of(config.files[claim]) for claim in claims]

    def encode(self, scenario: object) -> NoReturn:
        raise TypeError("a scenario of a claim file is stored by the title of its claim")

    def decode(self, data: Mapping[str, object]) -> NoReturn:
        raise TypeError("a scenario of a claim file is stored by the title of its claim")


CLAIM_FILES = _ClaimFileFamily()


def queries_of(claims: Iterable[Claim]) -> Sequence[Query]:
    """Whether each claim holds, whether its mutants are refuted, and whether its cover can be
    reached."""
    return [query for claim in claims for query in queries_about(claim, thorough=True)]


def load_claims(path: Path, settings: Settings | None = None) -> Iterator[Claim]:
    """The claims of the file `path`, or of every claim file in the folder `path` by name. Nothing
    but Python is run. Raises `InputError` for a path without claims, and for claims that cannot be
    asked."""
    yield from claims_with_files(path, settings)


def load_specs(path: Path) -> list[type[Spec]]:
    """The specs that a file defines, in its order. Raises `InputError` if there is none."""
    if not path.is_file() or path.suffix.lower() != ".py":
        what = "this is not a Python file" if path.exists() else "there is no such Python file"
        raise InputError(f"{what}; name the file of a spec", Place.of(path))
    specs = specs_in(_run(path))
    if not specs:
        raise InputError("the file defines no spec; derive a class from q.Spec", Place.of(path))
    return specs


def claims_with_files(path: Path, settings: Settings | None = None) -> dict[Claim, Path]:
    """The same, each with the first file that makes it."""
    if not path.exists():
        raise InputError("there is no such file or folder", str(path))
    if path.is_dir() and not claim_files_in(path):
        raise InputError(
            "the folder contains no claim files (*.py with a spec or CLAIMS); if it describes a "
            f"cluster, use quorate check {input_arguments(str(path), None)}",
            str(path),
        )
    if path.is_file() and path.suffix.lower() not in SUFFIXES:
        raise InputError(
            "this is not a claim file (*.py with CLAIMS); if it describes a cluster, use quorate "
            f"check {input_arguments(str(path), None)}",
            str(path),
        )
    claims = _together(path, settings or Settings())
    if not claims:
        raise InputError(_NO_CLAIMS, str(path))
    if settings and not settings.free and path.suffix.lower() != VMT:
        settings.check_names(specs_of(claims), Place.of(path))
    return claims


def _python_files_in(folder: Path) -> list[Path]:
    paths = [*sorted(folder.glob("*.py")), *sorted(folder.glob(f"{SPECS}/*.py"))]
    return [path for path in paths if not path.is_dir()]


def claim_files_in(folder: Path) -> list[Path]:
    """Return the Python files of a folder that may be run."""
    return [*filter(can_define_claims, _python_files_in(folder))]


def _listed_files(names: object, file: Path) -> Iterator[Path]:
    """Yield the claim files in the subfolders that `file` lists."""
    if not (isinstance(names, tuple) and names and all(isinstance(name, str) for name in names)):
        raise InputError(f'{FOLDERS} is not a tuple of folder names; write ("NAME",)', str(file))
    for name in names:
        folder = file.parent / name
        files = claim_files_in(folder) if folder.is_dir() else []
        # Only subfolders are allowed, so that two folders cannot list each other.
        if not files or file.parent.resolve() not in folder.resolve().parents:
            reason = f"{name!r} is not a subfolder with claim files; correct {FOLDERS}"
            raise InputError(reason, str(file))
        yield from files


def _claims_by_file(path: Path, settings: Settings) -> Iterator[tuple[Path, Iterable[Claim]]]:
    """Yield each file with its claims. A folder's own files precede those of listed subfolders."""
    pending = claim_files_in(path) if path.is_dir() else [path]
    for file in pending:
        if file.suffix.lower() == VMT:
            yield file, vmt_claims(file, settings)
            continue
        scope = _run(file)
        if FOLDERS in scope:
            if not path.is_dir():
                raise InputError(f"{FOLDERS} applies to a folder; verify the folder", str(file))
            pending += _listed_files(scope[FOLDERS], file)
        if FOLDERS not in scope or "CLAIMS" in scope or specs_in(scope):
            yield file, _claims_in(scope, file, settings)


def _together(path: Path, settings: Settings) -> dict[Claim, Path]:
    """A claim that is made several times, once, with all the mutants that it was given."""
    made: dict[Claim, tuple[Path, tuple[Mutant, ...]]] = {}
    for file, claims in _claims_by_file(path, settings):
        for claim in claims:
            bare = claim.with_mutants()
            first, known = made.get(bare, (file, ()))
            made[bare] = (
                first,
                (*known, *(mutant for mutant in claim.mutants if mutant not in known)),
            )
    return {claim.with_mutants(*mutants): file for claim, (file, mutants) in made.items()}


def _run(file: Path) -> dict[str, Any]:
    """The names that the file defines. It can import the files beside it. If it defines a spec, it
    stays a module, since annotations and source are found through that."""
    name = f"_quorate_file_{digest(str(file.resolve()))}"
    # Looking up the source of a module without a loader warns.
    module = module_from_spec(ModuleSpec(name, SourceFileLoader(name, str(file))))
    module.__file__, source = str(file), take(file).content
    sys.modules[module.__name__] = module
    try:
        with importing_from(file.resolve().parent):
            exec(compile(source, str(file), "exec", dont_inherit=True), vars(module))
    except QuorateError, KeyboardInterrupt, Ended:
        raise
    except BaseException as error:
        if isinstance(error, SyntaxError) and error.filename:
            peek(Path(error.filename))
        if b"class " in source and b"CLAIMS" not in source:
            raise _refusal(error, file) from error
        reason = f"the claim file does not run: {what_and_where(error)}"
        raise InputError(reason, str(file)) from error
    finally:
        for imported in imported_files(file.resolve().parent):
            peek(imported)  # Python has read it, so --watch has to know it.
        if not specs_in(vars(module)):
            del sys.modules[module.__name__]
    return vars(module)


def _refusal(error: BaseException, file: Path) -> InputError:
    """The error at its line and column in a file of the user."""
    text, place = " ".join(str(error).split()), Place.of(file)
    frames = [f for f in traceback.extract_tb(error.__traceback__) if is_own(f.filename)]
    if isinstance(error, SyntaxError):
        text, place = (
            error.msg,
            Place(error.filename or str(file), error.lineno, column=error.offset),
        )
    elif frames:
        place = Place(frames[-1].filename, frames[-1].lineno, column=(frames[-1].colno or 0) + 1)
    what = ": ".join(filter(None, (type(error).__name__, text)))
    remedy = "; ".join(filter(None, ("correct this line", bug_remark(error))))
    return InputError(f"the file does not run ({what}); {remedy}", place)


def _claims_in(scope: dict[str, Any], file: Path, settings: Settings) -> tuple[Claim, ...]:
    if "CLAIMS" not in scope and (specs := specs_in(scope)):
        refined = {abstract for spec in specs for abstract in SpecInstance(spec).refined}
        each = (spec_claims(spec, settings, is_refined=spec in refined) for spec in specs)
        return tuple(claim for own in each for claim in own)
    claims = scope.get("CLAIMS")
    if not isinstance(claims, tuple) or not all(isinstance(c, Claim) for c in claims):
        raise (InputError if "CLAIMS" in scope else NoClaimsError)(
            "a claim file defines CLAIMS, a tuple of claims, or a class derived from q.Spec",
            str(file),
        )
    if not claims:
        raise InputError(_NO_CLAIMS, str(file))
    for claim in claims:
        _refuse_unusable(claim, file)
    return claims


def _refuse_unusable(claim: Claim, file: Path) -> None:
    """Claims are compared, and grouped by what they are about: what they hold must be hashable.
    Nobody checks the types in a claim file, so the usual slips are named here."""
    for what, value in (
        ("its scenario", claim.scenario),
        ("one of its mutants", claim.mutants),
        ("one of its parts", claim),
    ):
        try:
            hash(value)
        except TypeError as error:
            raise InputError(
                f"the claim {claim.name!r} cannot be compared, since {what} cannot be hashed "
                f"({error}); use frozen dataclasses, and tuples for lists",
                str(file),
            ) from error
    if not isinstance(claim.mutants, tuple):
        raise InputError(
            f"the mutants of {claim.name!r} are not a tuple; write (MUTANT,)", str(file)
        )
    if not all(hasattr(claim.scenario, part) for part in ("sentences", "model")):
        raise InputError(
            f"the scenario of {claim.name!r} does not provide a model; give it the methods model "
            "and sentences, or use a scenario of a family",
            str(file),
        )
