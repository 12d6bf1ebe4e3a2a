"""A cache for machine code, in a folder that only this user can write to.

Whoever loads the content executes it. So a file is read only if it is complete and its folder
belongs to this user, and it is opened through the descriptor of the folder that was checked. If
that cannot be checked, as on Windows, nothing is kept, and the code is compiled again.
"""

import contextlib
import os
import secrets
import stat
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from hashlib import sha256
from pathlib import Path

from platformdirs import user_cache_path

FOLDER = "quorate"
"""The name of the folder, below the system's folder for caches."""

_DIGEST = sha256().digest_size


def kept(name: str) -> bytes | None:
    """The content with this name. None if it does not exist, is incomplete, or could have been
    written by somebody else."""
    try:
        with _folder() as folder:
            return _whole(_read(folder, name))
    except OSError, RuntimeError:  # The second means that the user has no home.
        return None


def keep(name: str, content: bytes) -> None:
    """Stores the content, completely or not at all, and removes everything with other names. If
    that is not possible, nothing is stored."""
    try:
        _make_folder()
        with _folder() as folder:
            _write(folder, name, sha256(content).digest() + content)
            for other in os.listdir(folder):
                if other != name:
                    os.unlink(other, dir_fd=folder)
    except OSError, RuntimeError:
        return


def _make_folder() -> None:
    """Creates the cache folder, but only below a folder that belongs to this user. Somebody who
    works with another user's rights leaves nothing in that user's home."""
    place = user_cache_path(FOLDER)
    above = next(path for path in place.parents if path.exists())
    if above.stat().st_uid != _user():
        raise PermissionError("this belongs to somebody else")
    place.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    place.mkdir(mode=0o700, exist_ok=True)


@contextmanager
def _folder() -> Iterator[int]:
    """The open folder; nobody can replace it while it is used. Raises `OSError` if somebody else
    could write to it."""
    folder = _opened(user_cache_path(FOLDER))
    try:
        _refuse_foreign(os.fstat(folder))
        yield folder
    finally:
        os.close(folder)


def _opened(path: str | Path, folder: int | None = None) -> int:
    """A descriptor of the file itself. Refuses links, and does not wait for pipes."""
    if sys.platform == "win32":
        raise FileNotFoundError("the owner of a file cannot be checked here")
    return os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=folder)


def _read(folder: int, name: str) -> bytes:
    handle = _opened(name, folder)
    with os.fdopen(handle, "rb") as file:
        status = os.fstat(handle)
        _refuse_foreign(status)
        if not stat.S_ISREG(status.st_mode):
            raise FileNotFoundError("this is not a file")
        return file.read()


def _write(folder: int, name: str, content: bytes) -> None:
    draft = f"{name}.{secrets.token_hex(8)}"
    handle = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600, dir_fd=folder)
    try:
        with os.fdopen(handle, "wb") as file:
            file.write(content)
        os.replace(draft, name, src_dir_fd=folder, dst_dir_fd=folder)
    except BaseException:
        with contextlib.suppress(OSError):
            os.unlink(draft, dir_fd=folder)
        raise


def _whole(content: bytes) -> bytes | None:
    """The content after the digest, if it matches the digest."""
    digest, kept = content[:_DIGEST], content[_DIGEST:]
    return kept if sha256(kept).digest() == digest else None


def _refuse_foreign(status: os.stat_result) -> None:
    if status.st_uid != _user() or status.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
        raise PermissionError("somebody else could have written this")


def _user() -> int:
    if sys.platform == "win32":
        raise FileNotFoundError("the owner of a file cannot be checked here")
    return os.geteuid()
