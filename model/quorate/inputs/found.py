"""A cluster that was found in a folder or listed in quorate.toml."""

import os
from collections.abc import Callable, Sequence, Set
from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path
from typing import Any, NoReturn

from quorate.checker.failures import as_bug
from quorate.checker.family import ConfigFile, Loaded
from quorate.checker.installed import families
from quorate.checker.notes import Note, NoteKind
from quorate.checker.settings_files import named_after
from quorate.errors import InputError, Place
from quorate.files.folder import recording_reads
from quorate.inputs.reading import read_found
from quorate.text import LISTED, abridged, enumerated
lazy from quorate.checker.layout import Mappable
lazy from quorate.families.deployment.recognition import (
    COMPOSE,
    DatabaseFiles,
    text_of,
)
lazy from quorate.families.deployment.sources import source_of
lazy from quorate.inputs.project import Entry

type _Entry = Entry
"""A dataclass evaluates its annotations, which would load the lazy import without this alias."""


@dataclass(frozen=True, eq=False)
class Found:
    """A cluster of the named `family`, which is read when it is first needed.

    If a folder is read as one cluster, `whole` is that folder, and `parts` were found in it. If
    quorate.toml lists the cluster, it has an `entry`, and only reading it shows its family.
    """

    family: str
    files: ConfigFile
    read: Callable[[], Loaded[Any]]
    parts: Sequence[Found] = ()
    whole: Found | None = None
    entry: _Entry | None = None

    @classmethod
    def of(cls, family: str, files: ConfigFile) -> Found:
        return cls(family, files, partial(read_found, family, files))

    @classmethod
    def refused(cls, path: Path, reason: str) -> Found:
        def refuse() -> NoReturn:
            raise InputError(reason, Place.of(path))

        return cls("", ConfigFile(path), refuse)

    @property
    def path(self) -> Path:
        return self.files.path

    @property
    def folder(self) -> Path:
        """The folder that the cluster has to itself, or else its file."""
        return self.path.parent if self.whole and self.path.is_file() else self.path

    @cached_property
    def outcome(self) -> Loaded[Any] | InputError:
        """The cluster, or the reason why it cannot be read."""
        try:
            if self.whole:
                return self.whole.outcome
            with recording_reads() as paths:
                loaded = self.read()
            return replace(loaded, files_read=loaded.files_read or frozenset(paths))
        except InputError as error:
            return error
        except Exception as error:  # A bug in one reader must not hide the other clusters.
            return as_bug(error, Place.of(self.path))

    def require(self) -> Loaded[Any]:
        """Return the cluster. Raises `InputError` if it cannot be read."""
        if isinstance(self.outcome, InputError):
            raise self.outcome
        return self.outcome

    @property
    def loaded(self) -> Loaded[Any] | None:
        return self.outcome if isinstance(self.outcome, Loaded) else None

    @cached_property
    def files_read(self) -> set[Path]:
        """The files that were named or that the reader opened."""
        paths = {*self.files.paths, *filter(None, [self.files.supplement])}
        return paths | (self.loaded.files_read if self.loaded else set())

    @property
    def has_unread_files(self) -> bool:
        return bool(self.loaded and any(note.id == "not-read" for note in self.loaded.notes))

    @property
    def nodes(self) -> set[str]:
        return nodes_of(self.loaded) if self.loaded else set()

    @property
    def is_deployment(self) -> bool:
        """Whether Compose, Kubernetes or Ansible files describe the cluster."""
        return any(source_of(text_of(path)) for path in self.files.inside or [self.path])

    @property
    def is_compose(self) -> bool:
        sources = (source_of(text_of(path)) for path in self.files.inside or [self.path])
        return any(source and source.kind == COMPOSE for source in sources)

    @property
    def innermost(self) -> Found:
        """The only part of a folder that adds nothing to it, or else this cluster."""
        if len(self.parts) == 1 and _reading(self.parts[0]) == _reading(self):
            return self.parts[0].innermost
        return self

    def warning_of(self, unchecked: Sequence[Path]) -> Found:
        """Return this cluster with a warning about other deployments, if there are any."""
        if not unchecked:
            return self
        start = self.path if self.path.is_dir() else self.path.parent
        names = [Path(os.path.relpath(path, start)).as_posix() for path in unchecked]
        text = (
            f"quorate did not check {enumerated(abridged(names, LISTED))}; name each further "
            "deployment on the command line"
        )
        note = Note(NoteKind.WARNING, Place.of(unchecked[0]), text, id="other-services")

        def read() -> Loaded[Any]:
            loaded = self.require()
            return replace(loaded, notes=(*loaded.notes, note))

        return replace(self, read=read)

    @property
    def doubted(self) -> set[Path]:
        """The files whose unread lines have a note."""
        notes = self.loaded.notes if self.loaded else ()
        return {Path(note.place.source) for note in notes if note.lines}

    def with_lines(self, paths: Set[Path], notes: Sequence[Note]) -> Found:
        """Replace the notes about unread lines in these files, however the cluster was read."""
        old = self.loaded.notes if self.loaded else ()
        new = (*(n for n in old if not (n.lines and Path(n.place.source) in paths)), *notes)
        if not self.loaded or new == old:
            return self
        noted = replace(self.loaded, notes=new)
        parts = [part.with_lines(paths, notes) for part in self.parts]
        whole = self.whole and self.whole.with_lines(paths, notes)
        return replace(self, read=lambda: noted, parts=parts, whole=whole)

    def uses(self, settings: Path) -> bool:
        """Whether the cluster reads a settings file, or may once its errors are corrected."""
        if self.loaded:
            return self.loaded.supplement == Place.of(settings).source
        return self.path in settings.parents or settings in named_after(self.path)

    def is_at_top_of(self, folder: Path) -> bool:
        return folder == (self.path if self.path.is_dir() else self.path.parent)

    @cached_property
    def stands_alone(self) -> bool:
        """Whether the files describe a cluster, rather than one of its hosts."""
        return not is_host(self) and len(self.nodes) > (0 if self.is_deployment else 1)


def nodes_of(loaded: Loaded[Any]) -> set[str]:
    family = loaded.family
    nodes = family.layout(loaded.config).nodes if isinstance(family, Mappable) else ()
    return {node.name.lower() for node in nodes}


def settings_text(loaded: Loaded[Any]) -> str:
    """Return the configuration as text, without a name that comes from the path."""
    return loaded.family.dump(loaded.config).replace(loaded.config.name, "", 1)


def configuration_of(found: Found) -> str | None:
    return settings_text(found.loaded) if found.loaded else None


def _reading(found: Found) -> object:
    loaded = found.loaded
    return loaded and (
        configuration_of(found),
        loaded.supplement,
        [note.id for note in loaded.notes],
    )


def database_of(found: Found) -> DatabaseFiles | None:
    name = found.loaded.family.name if not found.family and found.loaded else found.family
    if name not in families() or name == families().default_name:
        return None
    recogniser = families().recogniser(name)
    return recogniser if isinstance(recogniser, DatabaseFiles) else None


def is_host(found: Found) -> bool:
    recogniser = database_of(found)
    return bool(recogniser and recogniser.are_of_one_host(found.files.inside))
