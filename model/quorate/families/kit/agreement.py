"""Compares the members' settings, which must agree unless they are declared to be per member."""

from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from fnmatch import fnmatchcase
from pathlib import PurePath
from typing import Any, Literal, NamedTuple

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.kit.settings import Harmless, SettingsTable, Touches, Version, quoted_key
from quorate.families.kit.value_types import TEXT
from quorate.text import LISTED, abridged, enumerated, written


@dataclass(frozen=True)
class MemberSettings:
    """One member's settings, each with its text and place. A text of None cannot be compared.

    If a setting occurs in several sections, its key is followed by " of " and the section's name.
    Absent settings have their defaults only if the input `is_whole`.
    """

    member: str
    place: Place
    values: Mapping[str, tuple[str | None, Place]] = field(repr=False)
    version: Version = ()
    is_whole: bool = True
    implied: Mapping[str, str] = field(default_factory=dict)
    """The defaults that depend on this member's other settings."""


class _Difference(NamedTuple):
    """The members whose value is not the `usual` members' value.

    The difference is only possible if it depends on a default that no table has.
    """

    deviating: tuple[str, ...]
    usual: tuple[str, ...]
    severity: Literal["doubt", "warning", "possible"]


@dataclass(frozen=True)
class Agreement:
    """How to compare the settings of a `table`. Names are written as in its entries.

    The settings that are `per_member` may differ, and the reader has its own rules for those that
    are `checked_elsewhere`. Proofs rest on the `essential` ones, and on all but the harmless ones
    if the model `reads_one_copy`. `defaults` adds to the table's defaults, and `meanings` replaces
    its types with functions that return None for a text that cannot be compared.
    """

    table: SettingsTable[Any]
    _: KW_ONLY
    per_member: str
    checked_elsewhere: str = ""
    essential: str = ""
    reads_one_copy: bool = False
    defaults: Mapping[str, str] = field(default_factory=dict)
    meanings: Mapping[str, Callable[[str], Hashable]] = field(default_factory=dict)
    untyped: Callable[[str], Hashable] = str
    """Gives equal values one spelling, for the settings that have no type."""

    def is_compared(self, name: str) -> bool:
        if self.table.entry(name) is None:
            return self.reads_one_copy  # Otherwise the reader has already doubted it.
        is_exempt = _is_among(name, f"{self.per_member} {self.checked_elsewhere}")
        return _is_among(name, self.essential) or not is_exempt

    def is_essential(self, name: str) -> bool:
        entry = self.table.entry(name)
        is_tuning = entry and isinstance(entry.effect, Touches) and entry.effect.harmless_form
        is_read_once = self.reads_one_copy and not (is_tuning or self._is_harmless(name))
        return is_read_once or _is_among(name, self.essential)

    def notes(self, members: Sequence[MemberSettings]) -> Iterator[Note]:
        """Yield a note for each group of deviating members. No note quotes a value."""
        groups: dict[_Difference, list[str]] = {}
        for key in dict.fromkeys(key for own in members for key in own.values):
            if difference := self._difference(key, members):
                groups.setdefault(difference, []).append(key)
        for difference, keys in groups.items():
            first = next(own for own in members if own.member in difference.deviating)
            places = (first.values[key][1] for key in keys if key in first.values)
            yield _note(difference, keys, next(places, first.place))

    def _is_harmless(self, name: str) -> bool:
        entry = self.table.entry(name)
        return entry is not None and isinstance(entry.effect, Harmless)

    def _may_go_unjudged(self, name: str, text: str | None) -> bool:
        """Whether a value is harmful, and may be in a copy that the model does not read."""
        entry = self.table.entry(name)
        if not (self.reads_one_copy and entry and isinstance(entry.effect, Touches)):
            return False
        return text is not None and not entry.effect.allows(text)

    def _difference(self, key: str, members: Sequence[MemberSettings]) -> _Difference | None:
        name = key.partition(" of ")[0]
        if not self.is_compared(name):
            return None
        holders: dict[Hashable, list[str]] = {}
        for own in members:
            for value in self._possible_values(key, name, own):
                holders.setdefault(value, []).append(own.member)
        usual = max(holders.values(), key=len, default=[])
        deviating = {member for group in holders.values() for member in group} - {*usual}
        if not deviating:
            return None
        difference = _Difference(tuple(sorted(deviating)), tuple(usual), "warning")
        texts = (own.values[key][0] for own in members if key in own.values)
        if self.is_essential(name) or any(self._may_go_unjudged(name, text) for text in texts):
            return difference._replace(severity="doubt")
        has_default = name in self.defaults or self.table.default_values(name)
        if self._is_harmless(name) and not has_default and len(holders.keys() - {""}) == 1:
            return difference._replace(severity="possible")
        return difference

    def _possible_values(self, key: str, name: str, own: MemberSettings) -> list[Hashable]:
        """An absent setting has several possible values if an unknown version matters."""
        texts: Sequence[str | None] = ()
        if key in own.values:
            texts = [own.values[key][0]]
        elif key in own.implied:
            texts = [own.implied[key]]
        elif own.is_whole:
            texts = self.table.default_values(name, own.version) or [self.defaults.get(name, "")]
        values = dict.fromkeys(self._meaning(name, text) for text in texts if text is not None)
        return [value for value in values if value is not None]

    def _meaning(self, name: str, text: str) -> Hashable:
        value_type = self.table.type_of(name)
        usual = self.untyped if value_type is TEXT else value_type.parse
        special = (parse for names, parse in self.meanings.items() if _is_among(name, names))
        try:
            return next(special, usual)(text)
        except ValueError:
            return text


def member_names(hosts: Sequence[str], places: Sequence[Place]) -> list[str]:
    """Name the copies of a file after their hosts, or else after what tells their places apart."""
    paths = [PurePath(place.source).parts for place in places]
    files = [f"{path[-1]}:{place.line or 1}" for path, place in zip(paths, places, strict=True)]
    levels = (level for level in zip(*paths, strict=False) if len({*level}) > 1)
    for labels in (*levels, files):
        names = [host or label for host, label in zip(hosts, labels, strict=True)]
        if len({*names}) == len(names):
            return names
    return files if len({*files}) == len(files) else [*map(str, places)]


def _is_among(name: str, patterns: str) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns.split())


def _note(difference: _Difference, keys: Sequence[str], place: Place) -> Note:
    names = tuple(" of ".join(map(quoted_key, key.split(" of ", 1))) for key in keys)
    settings = enumerated(abridged(names, LISTED))
    deviating, usual = (
        enumerated(abridged([*map(written, group)], LISTED))
        for group in (difference.deviating, difference.usual)
    )
    kind, verb = NoteKind.WARNING, "differ" if keys[1:] else "differs"
    if difference.severity == "possible":
        kind, verb = NoteKind.DOUBTFUL, "may differ"
    values = "values" if keys[1:] else "value"
    problem = f"the {values} of {settings} on {deviating} {verb} from the {values} on {usual}"
    remedy = f"use the same {values} on all members"
    if difference.severity == "doubt":
        text = f"{problem}, so the members may not work as one cluster; {remedy}"
        return Note(kind, place, text, id="members-conflict", subjects=names)
    return Note(kind, place, f"{problem}; {remedy}", id="members-differ", subjects=names)
