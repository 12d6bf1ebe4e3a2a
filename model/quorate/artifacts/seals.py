"""Tells the files that quorate wrote, and that nobody has changed since, from all others.

Pictures and pages get their names from clusters and claims, so a file of the user may have the same
one. A seal is a last line with the digest of what is before it, as a comment.
"""

import hashlib
from pathlib import Path

from quorate.artifacts.files import as_written, remove, write
from quorate.errors import InputError

_DIGITS = 16


def write_sealed(path: Path, text: str) -> None:
    """Writes a DOT source, or a file in which comments are those of XML. Raises `InputError` if it
    cannot be written, or if somebody else's file is in the way."""
    refuse_foreign(path)
    body = text if text.endswith("\n") else f"{text}\n"
    write(path, body + _seal(path, body.encode()))


def remove_sealed(path: Path) -> None:
    """Removes the file, unless somebody else made or changed it."""
    if is_sealed(path):
        remove(path)


def refuse_foreign(path: Path, by: Path | None = None) -> None:
    """Raises `InputError` if the file exists without a seal. That of a file without comments is in
    the one `by` which it stands."""
    if path.is_file() and not is_sealed(by or path):
        raise InputError(
            "quorate did not write this file, or it was changed since; move it away, or name "
            "another folder",
            str(path),
        )


def is_sealed(path: Path) -> bool:
    """Whatever git has made of its ends of lines."""
    try:
        *lines, last = as_written(path).splitlines(keepends=True)
    except (OSError, ValueError):
        return False
    return last == _seal(path, b"".join(lines)).encode()


def _seal(path: Path, body: bytes) -> str:
    said = f"written by quorate, {hashlib.sha256(body).hexdigest()[:_DIGITS]}"
    return f"// {said}\n" if path.suffix == ".dot" else f"<!-- {said} -->\n"
