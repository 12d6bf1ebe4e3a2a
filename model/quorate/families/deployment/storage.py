"""Recognises data directories that do not outlast a reboot."""

import posixpath
import re
from pathlib import PurePosixPath

_IN_MEMORY = ("/dev/shm", "/run", "/var/run")
_TELLING_NAMES = re.compile(r"(tmpfs|ram[-_]?(fs|disk|drive))\d*", re.IGNORECASE)


def is_in_memory(path: str) -> bool:
    """Whether a path is on a usual memory file system of Linux."""
    own = PurePosixPath(posixpath.normpath(path).replace("//", "/"))
    if own.is_relative_to("/run/media"):  # Removable disks are mounted here.
        return False
    is_named_so = any(map(_TELLING_NAMES.fullmatch, own.parts))
    return is_named_so or any(map(own.is_relative_to, _IN_MEMORY))
