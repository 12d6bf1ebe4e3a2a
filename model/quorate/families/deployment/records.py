"""The records that every kind of database input produces, and that the families read.

A source, such as a Compose file, says which programs run where. It knows nothing about failover,
and the families know nothing about the source. Each fact carries the place that it came from.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from hashlib import sha256
from pathlib import Path, PurePosixPath
from typing import Literal, Self

from quorate.errors import Place
from quorate.families.deployment.values import Value
from quorate.families.kit.scheduling import Scheduling
from quorate.families.kit.settings import Version
from quorate.files.source import shown

type Program = Literal[
    "etcd", "patroni", "redis", "sentinel", "consul", "zookeeper", "patroni_raft_controller"
]
"""Valkey counts as "redis", and a server that is started with --sentinel as "sentinel"."""

STAND_IN = re.compile(r"\$\{COMPUTED_[0-9a-f]{6}\}", re.IGNORECASE)


@dataclass(frozen=True)
class Text:
    """A file, or what one command has printed, with the numbers of its lines kept."""

    kind: str
    text: str
    path: Path
    home: str
    command_line: int | None = None
    command: str = field(default="", repr=False)
    """The command may contain a password."""

    @classmethod
    def at(cls, place: Place, text: str) -> Self:
        """Make a file of text that is embedded in another file, or generated from it."""
        return cls("", "\n" * ((place.line or 1) - 1) + text, Path(place.source), "")

    @property
    def source(self) -> str:
        return shown(self.path)


class Files:
    """The files that a program sees, by their paths. A source with mounts subclasses this."""

    def __init__(self, texts: Mapping[str, Text] | None = None) -> None:
        self._texts = texts or {}

    def read(self, path: str) -> Text | None:
        """Return the file at this path, if the input shows it."""
        return self._texts.get(path)

    def paths(self) -> Sequence[str]:
        return [*self._texts]

    def can_write(self, path: str) -> bool:
        return True

    def is_mount_point(self, path: str) -> bool:
        """Whether the file is mounted by itself, so that no other file can be renamed to it."""
        return False

    def keeps(self, path: str) -> bool:
        """Whether the program's changes to this file are still there after a restart."""
        return True


@dataclass(frozen=True)
class Volume:
    """The storage at and below `path`."""

    path: str
    place: Place
    persists: bool | None = True
    """Whether the data outlasts the failure of its unit, or None if the input does not say."""
    description: str = ""
    """A few words for people, such as "emptyDir" or "volume pgdata"."""
    shared_as: str = ""
    """A path that identifies the storage, if other units can mount it too."""
    is_writable: bool = True
    is_anonymous: bool = False
    """Whether Docker makes up the volume's name, and so may not mount it again (K17)."""


@dataclass(frozen=True)
class Forward:
    """An outside endpoint that leads to the port `target` of a unit, such as a published port.

    An empty `address` stands for any address that no unit has.
    """

    address: str
    port: int
    target: int


@dataclass(frozen=True, eq=False)
class Unit:
    """A host, container or pod. Its programs share its addresses, and fail together.

    Without a `machine`, a host or container counts as a machine of its own, and the machine of a
    pod is unknown, unless the deployment's `scheduling` has the unit among its `unplaced`.
    """

    name: str
    kind: Literal["host", "container", "pod"]
    place: Place
    addresses: Sequence[str] = ()
    """The DNS names and IP addresses that lead only to this unit, besides its name."""
    _: KW_ONLY
    machine: Value | None = None
    zone: Value | None = None
    volumes: Sequence[Volume] = ()
    forwards: Sequence[Forward] = ()
    shared_addresses: Sequence[str] = ()
    """The addresses of load balancers, such as Services, that lead to this unit among others."""
    devices: Sequence[str] | None = None
    """The paths of the only devices that its programs can open, or None if they may open any."""


@dataclass(frozen=True, eq=False)
class Instance:
    """One running program, as it is started once any entry script or operator has done its work."""

    program: Program
    unit: Unit
    place: Place
    _: KW_ONLY
    arguments: Sequence[Value] = ()
    """The arguments after the program's name, including the path of its configuration file."""
    environment: Mapping[str, Value] = field(default_factory=dict, repr=False)
    files: Files = field(default_factory=Files)
    settings: Value | None = field(default=None, repr=False)
    """A generated configuration, which takes the place of the configuration file.

    For Patroni and etcd, this is the YAML document. For Redis and Sentinel, it is a list of
    directives, each a list of words, and `files.keeps("")` says whether rewrites last.
    """
    directory: str = ""
    """The working directory."""
    image: str = ""
    version: Version = ()
    volumes: Sequence[Volume] = ()
    """The mounts that only this program has, in addition to those of its unit."""


@dataclass(frozen=True)
class Deployment:
    """What one source says about a cluster.

    A unit without an instance only places the members that other files describe. They are matched
    by the unit's name or one of its addresses.
    """

    instances: Sequence[Instance] = ()
    units: Sequence[Unit] = ()
    """The units of the instances need not be repeated here."""
    name: str = ""
    scheduling: Scheduling | None = None
    """The rules name units. Those that run no member of the cluster are dropped later."""


def volume_at(path: str, volumes: Iterable[Volume]) -> Volume | None:
    """Return the innermost volume that contains the path."""
    around = (v for v in volumes if v.path and PurePosixPath(path).is_relative_to(v.path))
    return max(around, key=lambda volume: len(volume.path), default=None)


def generated(data: object, place: Place) -> Value:
    """Convert nested dicts, lists and scalars to a `Value`. Values within keep their places."""
    if isinstance(data, Value):
        return data
    if isinstance(data, Mapping):
        return Value({key: generated(inner, place) for key, inner in data.items()}, place)
    if isinstance(data, list | tuple):
        return Value([generated(inner, place) for inner in data], place)
    return Value(data, place)


def stand_in(*identity: str) -> str:
    """Return the text that represents a value which a start script computes."""
    return f"${{COMPUTED_{sha256(ascii(identity).encode()).hexdigest()[:6]}}}"


def readable(message: str) -> str:
    """Show each computed value in a message as a command substitution."""
    return STAND_IN.sub("$(...)", message)
