"""Writes the certificates of results."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path, PurePosixPath
from typing import Any

from quorate.checker.certify import manifest_path
from quorate.checker.query import Query
from quorate.checker.results import Result
from quorate.checker.trace_lines import Families
from quorate.errors import EvidenceError, InputError
from quorate.evidence.certificates.contents import (
    NAME,
    Contents,
    contents_of,
    is_manifest,
    is_written_by_quorate,
)
from quorate.evidence.certificates.manifest import manifest_of, unchecked_manifest
from quorate.evidence.certificates.texts import file_sha256, file_text, sha256
from quorate.report.files.labels import Called
from quorate.report.files.writing import remove, write


def write_certificates(
    results: Sequence[Result],
    folder: Path,
    called: Called,
    *,
    everything: bool = True,
) -> int:
    """Writes every certificate, with a folder for each subject, and returns how many proofs they
    certify. Symmetric claims share a certificate, which names all of them.

    Removes the certificates of claims that an earlier run proved and that are not proved any more,
    because they may be wrong now. `everything` says that all claims about each subject were asked;
    then other old certificates of these subjects are removed too. Only files that quorate wrote are
    removed, and only if nobody changed them. Raises `InputError` if a file that is not from quorate
    is in the way.
    """
    before = _listed(folder)
    texts = dict(_texts(results, called))
    subjects = {called(result.query.claim.subject) for result in results}
    asked = {_manifest(result, called) for result in results}
    others = {
        name
        for name in before.keys() - texts.keys() - asked
        if is_manifest(name) and not (everything and _top(name) in subjects)
    }
    needed = others.union(*(_files(folder, name) for name in others if _top(name) in subjects))
    kept = {
        name: digest
        for name, digest in before.items()
        if name in needed or _top(name) not in subjects
    }
    for name, text in texts.items():
        _refuse_to_replace(folder / name, text)
    listed = {**kept, **{name: sha256(text) for name, text in texts.items()}}
    # In this order, an interrupt leaves no file that the list does not know, and that no later run
    # would dare to remove.
    for name, digest in before.items():
        if listed.get(name) != digest:
            _remove(folder / name, digest)
    if before or texts:
        write(folder / NAME, Contents(listed).text())
    for name, text in texts.items():
        write(folder / name, text)
    certified = {result.query for result in results if result.certificate}
    return sum((result.decided_as or result.query) in certified for result in results)


def _texts(results: Sequence[Result], called: Called) -> Iterator[tuple[str, str]]:
    """The files by their paths below the folder. Manifests also say what they are bound to."""
    families = Families()
    also: dict[Query, list[str]] = {}
    for result in results:
        if result.decided_as is not None:
            also.setdefault(result.decided_as, []).append(result.query.stored_title)
    for result in results:
        query = result.query
        for name, text in result.certificate.items():
            path = f"{called(query.claim.subject)}/{name}"
            if is_manifest(name):
                written = families.written(query.claim, query.mutant)
                same = tuple(also.get(query, ()))
                yield path, _bound(text, written, same)
            else:
                yield path, text


def _bound(text: str, scenario: Mapping[str, Any], also: tuple[str, ...]) -> str:
    """The manifest, extended by the scenario of its claim and by the other claims that it
    covers."""
    manifest = unchecked_manifest(text)
    statement = replace(manifest.statement, scenario=scenario, also=also)
    return replace(manifest, statement=statement).text()


def _manifest(result: Result, called: Called) -> str:
    query = result.query
    return f"{called(query.claim.subject)}/{manifest_path(query)}"


def _top(name: str) -> str:
    """The folder of the subject."""
    return PurePosixPath(name).parts[0]


def _listed(folder: Path) -> Mapping[str, str]:
    """The digests of the files that earlier runs wrote."""
    path = folder / NAME
    if not path.exists():
        return {}
    try:
        return contents_of(file_text(path)).files
    except (OSError, UnicodeDecodeError, EvidenceError) as error:
        raise InputError(
            f"it is unclear what this folder contains: {error}; name another", str(path)
        ) from error


def _files(folder: Path, manifest: str) -> frozenset[str]:
    """The files that a certificate needs. If its manifest is damaged, everything beside it."""
    path = folder / manifest
    parent = PurePosixPath(manifest).parent
    try:
        contents = manifest_of(file_text(path))
        names = [contents.system, *(entry.file for entry in contents.owed)]
    except (OSError, UnicodeDecodeError, EvidenceError):
        names = [file.name for file in path.parent.glob("*")]
    return frozenset(f"{parent / name}" for name in names)


def _refuse_to_replace(path: Path, text: str) -> None:
    """Raises `InputError` if the file exists and quorate did not write it."""
    if path.is_file() and not is_written_by_quorate(path) and path.read_bytes() != text.encode():
        raise InputError("this file is not one of quorate's; name another folder", str(path))


def _remove(path: Path, digest: str) -> None:
    """Removes the file if it is unchanged, and its folders if they are empty then."""
    if path.is_file() and file_sha256(path) == digest:
        remove(path)
        for above in list(path.parents)[:2]:
            if not any(above.iterdir()):
                above.rmdir()
