"""What each property is: which doubts reach it, its fault, and whether it is a guarantee.

Every family has a table of its property types by name. Every doubt reaches a property that the
table lacks, so a new property cannot be proved beside an unknown setting by mistake.
"""

import enum
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from fnmatch import fnmatchcase

from quorate.checker.faults import FAULT_STEPS


@dataclass(frozen=True)
class Independent:
    """No doubt about another property reaches this property, for the given `reason`."""

    reason: str


class Promised(enum.Enum):
    """What a survival property promises after its fault."""

    QUORUM = enum.auto()
    SERVICE = enum.auto()
    """The service runs again, so the cluster does too."""
    SERVICE_GIVEN_QUORUM = enum.auto()
    SECONDARIES = enum.auto()
    """Enough secondaries remain for a primary to commit."""
    COPY = enum.auto()
    """A copy of the data remains, for faults that need an automatic recovery."""
    COPY_FOR_OPERATOR = enum.auto()
    """A copy of the data remains, for faults after which the recovery is manual."""


@dataclass(frozen=True)
class PropertyType:
    """The facts about a property that its formula does not show.

    A doubt reaches the property if it names the property or one of those that it is `doubted_as`.
    `fault` is the kind of what-if step that the property is about, if there is only one. If the
    property `is_guarantee`, `compare` fails when a change ends it. Other properties, such as
    `survives-witness`, may end with their subject.

    If the property `promises` to survive a fault, its proofs are compared with the outcomes of that
    fault, unless the type says `why_uncompared`.
    """

    doubted_as: tuple[str, ...] | Independent
    fault: str | None = None
    is_guarantee: bool = False
    promises: Promised | None = None
    why_uncompared: str = ""


type PropertyTypes = Mapping[str, PropertyType]
"""A family's table. Each key is a property's name without its arguments, or a pattern with `*`."""

NAMED_BY_DOUBTS = Independent("the family's notes and settings name this property")

SURVIVAL = (
    *(f"survives-{fault}" for fault in ("crash", "isolation", "partition", "planned-stop")),
    "comes-back-after-crash",
)
"""Whatever keeps a database from surviving these faults may also affect a partial fault."""


def type_of(name: str, types: PropertyTypes | None) -> PropertyType | None:
    """Return the type of a property, or None if its family's table does not declare it.

    `types` is None for a plugin that has no table.
    """
    name = name.partition("(")[0]
    if types is None:
        return type_from_name(name)
    matching = (types[key] for key in types if "*" in key and fnmatchcase(name, key))
    return types.get(name) or next(matching, None)


def is_covered(name: str, patterns: Iterable[str], types: PropertyTypes | None) -> bool:
    """Return whether a doubt about the properties in `patterns` reaches the named property."""
    declared = type_of(name, types)
    if declared is None:
        return True
    others = () if isinstance(declared.doubted_as, Independent) else declared.doubted_as
    names = (name.partition("(")[0], *others)
    return any(fnmatchcase(candidate, pattern) for pattern in patterns for candidate in names)


def fault_kind(name: str, types: PropertyTypes | None = None) -> str | None:
    """Return the kind of fault that an [[accept]] entry for this property can name, if any.

    An argument other than 1 either counts several faults or already names the fault.
    """
    declared = type_of(name, types)
    return declared.fault if declared and name.partition("(")[2] in {"", "1)"} else None


def promise_of(name: str, types: PropertyTypes | None) -> Promised | None:
    declared = type_of(name, types)
    return declared.promises if declared else None


def is_about_writes(name: str, types: PropertyTypes | None) -> bool:
    """Return whether a counterexample to the property shows a lost write."""
    return is_covered(name, ("no-lost-write", "no-loss-on-restart"), types)


def is_guarantee(name: str, types: PropertyTypes | None) -> bool:
    """Return whether a cluster must not lose the property."""
    declared = type_of(name, types)
    return declared is None or declared.is_guarantee


_FAULT_IN_NAME = re.compile(r"(survives|[a-z-]+(?=-after))(?:-after)?-([a-z-]+)")
_PARTIAL_FAULTS = ("freeze", "stalled-disk", "cut", "kill", "rolling-restart")
_GUARANTEES = (
    *("survives-crash", "survives-site", "comes-back-after-crash", "data-in-reach"),
    *("no-split-brain", "no-dual-activity", "no-lost-write", "no-loss-on-restart"),
)


def type_from_name(name: str) -> PropertyType:
    """Infer the type of a property whose family has no table, as in a plugin or a spec."""
    match = _FAULT_IN_NAME.fullmatch(name.partition("-if-")[0])
    base, fault = match.groups() if match else ("", "")
    doubted_as: tuple[str, ...] = ()
    if fault in _PARTIAL_FAULTS:
        doubted_as = SURVIVAL if base == "survives" else (base,)
    if (base, fault) == ("no-lost-write", "kill"):
        doubted_as += ("no-loss-on-restart",)
    promises = {
        "survives": Promised.QUORUM,
        "comes-back": Promised.SERVICE if fault == "crash" else Promised.SERVICE_GIVEN_QUORUM,
        "can-run": Promised.SERVICE_GIVEN_QUORUM,
    }
    return PropertyType(
        doubted_as or NAMED_BY_DOUBTS,
        FAULT_STEPS.get(fault),
        is_guarantee=name in _GUARANTEES,
        promises=promises.get(base),
    )
