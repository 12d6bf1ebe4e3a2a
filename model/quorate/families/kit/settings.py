"""Tables of the settings that a family knows. A setting is unknown until a table says what it is.

A reader looks up every setting that it meets. `S` is the family's own type for a set of claims,
such as those about one resource.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import KW_ONLY, dataclass, field
from fnmatch import fnmatchcase
from functools import cached_property
from pathlib import PurePath
from typing import Any, Literal

from quorate.checker.claim import Claim
from quorate.checker.property_types import is_covered
from quorate.errors import Place
from quorate.families.kit.stored import optional, unstored_place
from quorate.families.kit.value_types import TEXT, AddNote, ValueType
from quorate.text import escaped
lazy from quorate.families.kit.origin import shortened

type Version = tuple[int, ...]
"""A program version, which is empty if the files do not show it."""
type Cause = Literal["setting", "incomplete-input", "set-at-startup"]


@dataclass(frozen=True)
class Unmodelled:
    """A setting of one cluster that the model does not read. `reason` is a sentence without its
    full stop. It makes the `claims` UNKNOWN, which are named without their arguments; all, if there
    are none. A family with other ways to say what is affected derives a class. A setting that
    `only_spoils` the claims leaves their refutations valid, and the answers of `what-if`. If the
    setting `erases_data` in a reboot, steps that start a node are UNKNOWN in any case."""

    reason: str
    _: KW_ONLY
    claims: tuple[str, ...] = optional(())
    only_spoils: bool = optional(False)
    erases_data: bool = optional(False)
    place: Place | None = unstored_place()
    cause: Cause = field(default="setting", compare=False, repr=False)

    def affects(self, claim: Claim) -> bool:
        return not self.claims or is_covered(claim.name, self.claims, None)

    def told(self) -> str:
        """The reason, with the line that has the setting."""
        if self.place is None or self.place.line is None:
            return self.reason
        file = escaped(PurePath(self.place.source).name)
        return f"{self.reason} ({file}, line {self.place.line})"


@dataclass(frozen=True)
class Condition:
    """An assumption that the files cannot confirm, and that proofs of the `claims` depend on.

    `what` is a clause that follows "if". The claims are named as for `Unmodelled`. If the
    condition `is_prescribed`, a good design has it too, so reports state it without a warning.
    """

    what: str
    claims: tuple[str, ...] = ()
    is_prescribed: bool = optional(default=False)


@dataclass(frozen=True)
class Modelled:
    """Marks a setting that the model uses. `rule` identifies its rule in the manual.

    Without a `type`, the reader gets the setting's text as it is.
    """

    rule: str
    type: ValueType[Any] | None = None


@dataclass(frozen=True)
class Harmless:
    """Marks a setting that cannot change any verdict."""

    reason: str


@dataclass(frozen=True)
class Touches[S]:
    """Marks a setting that makes the `claims` UNKNOWN, unless its lowercase value is `harmless`.

    A value that matches the regular expression `harmless_form` is harmless too. The expression
    lists what is harmless instead of excluding what is harmful, as a number has many spellings.
    """

    claims: S
    harmless: tuple[str, ...] = ()
    harmless_form: str | None = None

    def allows(self, value: str) -> bool:
        has_form = self.harmless_form and re.fullmatch(self.harmless_form, value.lower())
        return value.lower() in self.harmless or bool(has_form)


@dataclass(frozen=True)
class Entry[S]:
    """A group of settings with the same effect.

    `names` are separated by blanks, and may be patterns of `fnmatch`. They exist from the version
    `since`, and no longer in the version `removed`.
    """

    names: str
    effect: Modelled | Harmless | Touches[S]
    since: Version = ()
    removed: Version = ()

    def exists_in(self, version: Version) -> bool:
        """Return whether the settings exist in a version, or True if the version is unknown."""
        is_removed = bool(self.removed) and version >= self.removed
        return not version or (version >= self.since and not is_removed)


@dataclass(frozen=True)
class Default:
    """The `value` that the program uses if the setting `name` is absent.

    The value is written as in a configuration file. It applies from the version `since` up to, but
    not including, the version `until`.
    """

    name: str
    value: str
    since: Version = ()
    until: Version = ()

    def applies_to(self, version: Version) -> bool:
        """Return whether the default applies to a version, or True if the version is unknown."""
        is_over = bool(self.until) and version >= self.until
        return not version or (version >= self.since and not is_over)


@dataclass(frozen=True)
class Lookup:
    """A setting or command that a reader has met.

    The reader does not understand a `skipped` part, and assumes that it leaves the cluster alone.
    """

    name: str
    value: str = field(repr=False)
    outcome: Literal["harmless", "judged", "skipped"]
    place: Place = field(default=Place(""), compare=False)

    @property
    def key(self) -> str:
        """The name without its sections."""
        return self.name.rpartition(".")[2]

    def record(self) -> None:
        if (lookups := _LOOKUPS.get()) is not None:
            lookups[self] += 1


NESTED_VALUE = "..."
"""What a reader looks up in place of a list or a mapping."""
_LOOKUPS = ContextVar[Counter[Lookup] | None]("lookups", default=None)


@contextmanager
def recording_lookups() -> Iterator[Counter[Lookup]]:
    lookups = Counter[Lookup]()
    token = _LOOKUPS.set(lookups)
    try:
        yield lookups
    finally:
        _LOOKUPS.reset(token)


def dotted(version: Version) -> str:
    return ".".join(map(str, version))


def within(section: str, keys: str) -> str:
    """The `Entry.names` of these keys of a section."""
    return " ".join(f"{section}.{key}" for key in keys.split())


@dataclass(frozen=True)
class SettingsTable[S]:
    """The known settings of one kind, with their effects and defaults.

    `kind` names one of its settings, such as "cluster option". A setting without an entry touches
    the claims `unknown`: all that settings of this kind can affect.

    An absent setting is treated exactly like its value in `defaults`. The program does not work
    without the `required` settings.
    """

    kind: str
    unknown: S
    entries: Sequence[Entry[S]]
    defaults: Sequence[Default] = ()
    required: Sequence[str] = ()

    def default_values(self, name: str, version: Version = ()) -> list[str]:
        """The values that an absent setting may have: several if an unknown version matters."""
        return [d.value for d in self.defaults if d.name == name and d.applies_to(version)]

    def names(self) -> Iterator[tuple[str, Entry[S]]]:
        return ((name, entry) for entry in self.entries for name in entry.names.split())

    def entry(self, name: str) -> Entry[S] | None:
        """The entry with this exact name, or else the first with a pattern that matches."""
        matching = (entry for pattern, entry in self._patterns if fnmatchcase(name, pattern))
        return self._by_name.get(name) or next(matching, None)

    def type_of(self, name: str) -> ValueType[Any]:
        """The type of a modelled setting. Any other setting takes any text."""
        effect = entry.effect if (entry := self.entry(name)) else None
        return effect.type if isinstance(effect, Modelled) and effect.type else TEXT

    def parsed(self, name: str, text: str, place: Place, add_note: AddNote) -> Any:
        """The value that the program uses for a setting, or None if it rejects the text."""
        return self.type_of(name).read(name, text, place, add_note)

    def touched(self, name: str, value: str) -> S | None:
        """The claims that this setting makes UNKNOWN, if any."""
        entry = self.entry(name)
        is_harmless = entry and isinstance(entry.effect, Harmless)
        Lookup(name, value, "harmless" if is_harmless else "judged").record()
        if entry is None:
            return self.unknown
        if isinstance(entry.effect, Touches) and not entry.effect.allows(value):
            return entry.effect.claims
        return None

    @cached_property
    def _by_name(self) -> Mapping[str, Entry[S]]:
        return dict(self.names())

    @cached_property
    def _patterns(self) -> Sequence[tuple[str, Entry[S]]]:
        return [(name, entry) for name, entry in self.names() if set(name) & set("*?[")]


def unmodelled(
    table: SettingsTable[tuple[str, ...]], name: str, value: str, place: Place
) -> Unmodelled | None:
    """Look up a setting, and return an `Unmodelled` if it affects any property.

    The reason omits the value, which may be a password.
    """
    claims = table.touched(name, value)
    if claims is None:
        return None
    verb = "know" if table.entry(name) is None else "model"
    reason = f"quorate does not {verb} the {table.kind} {quoted_key(name)}"
    return Unmodelled(reason, claims=claims, place=place)


def quoted_key(name: str) -> str:
    """A key for a message. If its separator is mistyped, the key includes a part of the value."""
    return shortened(re.split(r"[\s:=]", name.strip(), maxsplit=1)[0])


def awk_pattern(names: Iterable[str]) -> str:
    """Translate a table's name patterns into an awk regular expression."""
    options = (name.replace(".", "[.]").replace("*", ".*") for name in names)
    return f"/^({'|'.join(options)})$/"


def exported_names(table: SettingsTable[Any], *, harmless: bool) -> str:
    """The pattern of the settings that an export leaves out, or of those that it copies."""
    return awk_pattern(
        name for name, entry in table.names() if isinstance(entry.effect, Harmless) == harmless
    )
