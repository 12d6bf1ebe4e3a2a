"""What the search of a repository asks a family, beyond which files are its own."""

from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import ClassVar

from quorate.checker.family import Recogniser
from quorate.checker.installed import families
from quorate.families import RECOGNISERS


class BuiltInFiles(Recogniser):
    """The recogniser of a built-in family. Its defaults also answer for Windows and for plugins."""

    shows_votes: ClassVar[bool] = False
    """Whether a status shows the votes of corosync, from which a model can be made."""
    reads_one_configuration: ClassVar[bool] = False
    """Whether the reader of a folder takes one configuration, and skips any others."""
    continues_scripts: ClassVar[bool] = False
    """Whether the reader takes several build scripts, in the order in which they run."""

    def recognises(self, path: Path, head: bytes) -> bool:
        return False

    def is_archive(self, folder: Path) -> bool:
        """Whether a folder is a support archive, which has thousands of unrelated files."""
        return False

    def has_copies_below(self, folder: Path) -> bool:
        """Whether a folder has the configuration once for each node, as a support archive does."""
        return False

    def copies_in(self, folder: Path) -> Sequence[Path]:
        """Return the copies of the configuration that come from particular nodes."""
        return ()

    def is_copy_on_node(self, folder_name: str, path: Path, nodes: set[str]) -> bool:
        """Whether a configuration with these nodes is filed under the name of a machine."""
        return False

    def statuses_below(self, folder: Path) -> Sequence[Path]:
        """Return the saved statuses in and below the folder of a cluster."""
        return ()

    def refuse_lone_backup(self, folder: Path) -> None:
        """Raise `InputError` if a folder has a part of the configuration only as a backup."""

    def has_configuration(self, text: str) -> bool:
        """Whether saved output includes a part of the configuration."""
        return False

    def is_status(self, text: str) -> bool:
        """Whether the family's `readers.snapshot` should judge the output of a command."""
        return False


@cache
def recogniser_of(family: str) -> BuiltInFiles:
    """Return a family's recogniser, without importing the rest of the family."""
    recogniser = families().recogniser(family) if family in RECOGNISERS else BuiltInFiles()
    assert isinstance(recogniser, BuiltInFiles)
    return recogniser
