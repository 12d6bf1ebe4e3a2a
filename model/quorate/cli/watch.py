"""Checks again whenever a file is saved."""

import os
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from signal import SIGINT

from quorate.cli.streams import complain
from quorate.errors import NOT_USABLE, Ended, QuorateError
from quorate.files.folder import SourceFolder, stamp_of
from quorate.inputs.paths import is_in

EVERY = 0.25
"""Seconds between two looks at the files. They also have to stay unchanged for this long."""


def watch(
    check: Callable[[Callable[[int], object]], int], paths: Sequence[Path], outputs: Sequence[Path]
) -> int:
    """Call `check` after each change to the `paths` or to a file that it read, until an interrupt.

    The exit code is that of the last check, which passes it to its argument before it prints
    anything, because a reader may interrupt at once.
    """
    codes = list[int]()
    try:
        while True:
            # A settings file may appear beside a path, or beside the folder that it is in.
            parents = [Path(os.path.abspath(path)).parent for path in paths]
            watched = (*paths, *parents, *(Path(f"{parent}.with.toml") for parent in parents))
            folder = SourceFolder(stamps={path: stamp_of(path) for path in watched})
            try:
                with folder.in_use():
                    codes.append(check(codes.append))
            except QuorateError as error:
                codes.append(NOT_USABLE)
                complain(str(error))
            wait_for_change(folder, paths, outputs)
    except Ended as end:
        if end.number != SIGINT or not codes:
            raise
        return codes[-1]


def wait_for_change(folder: SourceFolder, named: Sequence[Path], outputs: Sequence[Path]) -> None:
    """Wait until a file differs from what was read, and is no longer being written."""

    def is_output(path: Path) -> bool:
        """The folder for the outputs may have the cluster's files too."""
        holders = [own for own in outputs if is_in(path, own)]
        return any(os.path.isfile(own) or path not in folder.taken for own in holders)

    files = [path for path in folder.stamps if not is_output(path)]
    before = now = [folder.stamps[path] for path in files]
    while True:
        time.sleep(EVERY)
        last, now = now, [*map(stamp_of, files)]
        if now == last != before and all(map(os.path.exists, named)):
            return
