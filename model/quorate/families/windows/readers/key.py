"""Describes one key of the native format, its path, and the error for one that cannot be read."""

import enum
from dataclasses import dataclass

from quorate.errors import QuorateError
from quorate.families.kit.origin import (
    KeyPath as KeyPath,  # noqa: PLC0414
    shortened as shortened,  # noqa: PLC0414
    written as written,  # noqa: PLC0414
)
from quorate.families.windows.config import Attribute, Element, Item, PathPart


class Shape(enum.Enum):
    """The type of a value, in the words of error messages."""

    TEXT = "text"
    NUMBER = "a whole number"
    BOOLEAN = "true or false"
    TEXTS = "an array of strings"
    TABLE = "a table"
    TABLES = "an array of tables"
    PERCENT = "a percentage"
    TIME = "a time"


@dataclass(frozen=True)
class Key:
    """One key of the native format.

    `path` is dotted; [] marks the elements of an array. `default` is the value of an absent key if
    it is always the same; `otherwise` says in words what an absent key means if that varies. A
    `required` key has neither. `most` is the maximum of a number, whose minimum is 0, or of the
    length of an array; `least` is the length below which `Cluster` refuses an array. `choices` are
    the allowed texts; `other_words` are pairs of another text and the choice that it means, in any
    case and spacing. `other_names` are what Windows calls the key. They are not accepted, but the
    error message names the right key.

    An empty text is the same as an absent one if it `may_be_empty`. If it `is_dependency`, it
    contains names of resources. The texts of an array must differ, unless it `repeats` them. In an
    array of tables, a row may be just a name, unless it `has_more` to say.
    """

    path: str
    shape: Shape
    meaning: str
    example: str
    required: bool = False
    default: bool | int | str | None = None
    otherwise: str = ""
    unit: str = ""
    least: int = 0
    most: int | None = None
    choices: tuple[str, ...] = ()
    other_words: tuple[tuple[str, str], ...] = ()
    other_names: tuple[str, ...] = ()
    may_be_empty: bool = False
    is_dependency: bool = False
    repeats: bool = False
    has_more: bool = False

    @property
    def name(self) -> str:
        return self.path.rpartition(".")[2]

    @property
    def table(self) -> str:
        """The path of the table that the key belongs to; empty for the top level."""
        return self.path.rpartition(".")[0]


def key_path(element: Element) -> KeyPath:
    """The path of the key that describes `element` of a cluster."""
    return tuple(part for step in element for part in _keys_of(step))


def _keys_of(step: PathPart) -> KeyPath:
    match step:
        case Item():
            return (*_keys_of(step.of), step.index)
        case Attribute():
            return _KEY_PATHS.get(step, (step.value,))


_KEY_PATHS: dict[Attribute, KeyPath] = {
    Attribute.RULE: ("quorum", "mode"),
    Attribute.ENFORCED_ANTI_AFFINITY: ("failover", Attribute.ENFORCED_ANTI_AFFINITY.value),
    Attribute.LOWER_PRIORITY: ("quorum", Attribute.LOWER_PRIORITY.value),
    Attribute.PREFERRED_SITE: ("quorum", Attribute.PREFERRED_SITE.value),
    Attribute.WINDOW: ("failback_window",),
    Attribute.REQUIREMENTS: ("survives",),
    Attribute.PROMISES: ("survives",),
}
"""The paths of the attributes whose key has another name or is in another table."""


class RefusedKeyError(QuorateError):
    """The error for a wrong key of the native format.

    `path` leads to the key, or to where it is missing. `reason` is the same as in `InputError`.
    `belongs` is the path that the key should probably have, and `meant` the value that was probably
    intended; for a missing key, `meant` is any value with which the rest can be read. Both are
    empty or None if nobody can tell. This error stays within the readers, which know the file and
    turn it into an `InputError`.
    """

    def __init__(
        self, path: KeyPath, reason: str, *, belongs: KeyPath = (), meant: object = None
    ) -> None:
        super().__init__(reason)
        self.path = path
        self.reason = reason
        self.belongs = belongs
        self.meant = meant


class Touches(enum.Enum):
    """The kinds of claim that a setting can affect."""

    VOTES = "votes"
    """Claims about membership, and claims about groups that depend on which nodes may continue."""
    MEMBERSHIP = "membership"
    SURVIVAL = "survival"
    """Claims that the cluster survives the promised faults."""
    GROUPS = "groups"
