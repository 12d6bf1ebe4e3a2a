"""The interface by which Compose, Kubernetes and Ansible plug into the database families.

Every command loads this module and each source's recogniser, so they import no reader.
"""

from abc import ABC, abstractmethod
from collections.abc import Collection, Mapping, Sequence
from functools import cache, lru_cache
from importlib import import_module
from pathlib import Path
from typing import ClassVar, Protocol

from quorate.errors import InputError
from quorate.files.source import Limit
lazy from quorate.families.deployment.records import Text

_PACKAGES: tuple[str, ...] = ("exported", "kubernetes", "compose", "ansible")
"""The packages beside this module whose `recognition` module has a `SOURCE`."""
MOST_TEXTS = 2000
"""Recognisers ask about the same texts again and again, so this many answers are kept."""
LIMIT = Limit(1024 * 1024, "pass only the configuration and the output of the health commands")


class FamilyFiles(Protocol):
    """What a source may know about the files of the family that is being read."""

    product: ClassVar[str]
    telling: ClassVar[Sequence[str]]
    signs: ClassVar[Mapping[str, str]]
    configurations: ClassVar[Mapping[str, Sequence[str]]]


class OtherFamilyError(InputError):
    """The settings file selects a cluster of another family in the same input."""

    family = ""


class Source(ABC):
    """A way to deploy databases."""

    kind: ClassVar[str]
    """The `kind` of this source's texts."""
    reader: ClassVar[str]
    """The module whose `read(texts, reading)` returns the `Deployment` of `reading.programs`."""
    limit: ClassVar[Limit] = LIMIT
    suffixes: ClassVar[Collection[str]] = ()
    """Further suffixes of the files that are read from folders, such as ".ini"."""

    @abstractmethod
    def recognises(self, text: str) -> bool:
        """Whether a file or a command's output belongs to this source. Only its start is given."""

    @abstractmethod
    def deploys(self, family: str, path: Path, text: str) -> bool:
        """Whether a recognised file runs the family "etcd", "patroni" or "sentinel"."""

    def why_unusable(self, path: Path, *, is_recognised: bool) -> InputError | None:
        """Return a better error for refused input, whether or not a family has recognised it."""
        return None

    def alternatives(self, paths: Sequence[Path]) -> Sequence[Path]:
        """Given the files that deploy a family, return one path to check for each deployment."""
        return [*dict.fromkeys(path.parent for path in paths)]

    def companions(self, path: Path, paths: Sequence[Path]) -> Sequence[Path]:
        """Return the files that are checked together with one of the `alternatives`, and itself."""
        return [path]

    def entry_points(self, folder: Path) -> Sequence[Path]:
        """If the folder is a checkout of a deployment tool, return the files that stand for it."""
        return ()

    def reclassified(self, texts: Sequence[Text], family: FamilyFiles) -> list[Text]:
        """Return all input texts, with any kinds corrected that depend on the other files."""
        return [*texts]


@cache
def sources() -> Sequence[Source]:
    return [import_module(f"{__package__}.{name}.recognition").SOURCE for name in _PACKAGES]


def entry_points(path: Path) -> list[Path]:
    return [entry for source in sources() for entry in source.entry_points(path)]


@lru_cache(maxsize=MOST_TEXTS)
def source_of(text: str) -> Source | None:
    return next((source for source in sources() if source.recognises(text)), None)
