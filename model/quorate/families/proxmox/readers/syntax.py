"""The syntax that the files of Proxmox VE share, and what the readers report about them.

Any line may hold a password. So messages quote only names that have the form of one, and never a
line that was not understood.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from difflib import get_close_matches
from pathlib import Path
from typing import Any, Literal

from quorate.checker.note_types import doubts_of
from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.corosync.readers.validation import PLACEHOLDER
from quorate.families.kit.settings import Harmless, Version
from quorate.families.kit.value_types import ValueType
from quorate.families.proxmox.config import MOST_GUESTS, Help, UnmodelledForGuests
from quorate.families.proxmox.note_types import NOTES
from quorate.families.proxmox.settings import Scope, Table, default, exists, modelled_types
from quorate.families.proxmox.value_types import SWITCH
from quorate.files.folder import read_text
from quorate.files.source import Limit, shown
from quorate.text import abridged, enumerated

_LIMIT = Limit(1024 * 1024, "/etc/pve cannot hold so much, so copy the file again")
"""The cluster file system holds no longer file."""
MOST_NOTES = 20
"""Of one kind, about one file or about the files of all guests."""
_MOST_REASONS = 200
_SPARED = {"placement": ("anything", "forced"), "faults": ("anything", "forced", "placement")}
"""A guest runs once wherever it is put, and a reset is a crash to the claims about rules."""


@dataclass(frozen=True)
class File:
    """The text of an input file. `first` is the number of its first line. Whitespace is unreliable
    in a text that `is_pasted`."""

    source: str = ""
    text: str = ""
    first: int = 1
    is_pasted: bool = False

    @classmethod
    def read(cls, path: Path) -> File:
        return cls(shown(path), read_text(path, _LIMIT))

    def lines(self) -> Iterator[tuple[Place, str]]:
        """The lines that are not comments, with their places. Non-Linux line endings come from
        copying the file."""
        for number, line in enumerate(re.split(r"\r{0,2}\n|\r", self.text), self.first):
            if not line.lstrip().startswith("#"):
                yield Place(self.source, number), line.rstrip() if self.is_pasted else line


@dataclass
class Report:
    """Collects notes, unmodelled settings and the `places` of a configuration."""

    version: Version = ()
    """The version of Proxmox VE, if the input shows it."""
    places: dict[str, Place] = field(default_factory=dict)
    notes: list[Note] = field(default_factory=list)
    _counts: Counter[tuple[NoteKind, str]] = field(default_factory=Counter)
    _doubts: set[tuple[str, tuple[str, ...], str]] = field(default_factory=set)
    _unmodelled: dict[UnmodelledForGuests, dict[str, Place]] = field(default_factory=dict)

    def note(
        self,
        kind: NoteKind,
        place: Place,
        text: str,
        *,
        id: str,
        is_reason: bool = False,
        about: Iterable[str] = (),
        condition: str = "",
    ) -> None:
        note = Note(
            kind, place, text, is_reason=is_reason, id=id, about=tuple(about), condition=condition
        )
        doubt = id, note.about, condition
        is_new_doubt = doubt not in self._doubts and any(doubts_of([note], NOTES))
        self._doubts.add(doubt)
        topic = kind, re.sub(r".*[0-9]\.conf$", "guests", place.source)
        if is_new_doubt and self._counts[topic] >= MOST_NOTES:
            self.notes.append(note)
            return
        self._counts[topic] += 1
        if self._counts[topic] <= MOST_NOTES:
            self.notes.append(note)
        elif self._counts[topic] == MOST_NOTES + 1:
            self.notes.append(
                Note(kind, place, "further notes of this kind are omitted", id="more-notes")
            )

    def skipped(self, place: Place, what: str, why: str) -> None:
        self.note(NoteKind.WARNING, place, f"Proxmox VE skips {what}: {why}", id="skipped-entry")

    def lacks(self, table: Table, key: str, place: Place, what: str = "this line") -> bool:
        """Report a setting that this version of Proxmox VE does not have, and so skips (P1)."""
        if exists(table, key, self.version):
            return False
        self.skipped(place, what, f"this version does not have {key}; remove it")
        return True

    def parsed(self, table: Table, key: str, text: str, place: Place) -> Any:
        """Return a parsed value, or None if Proxmox VE skips its line and carries on (rule P1)."""
        place = replace(place, key=key)
        if not text:
            self.skipped(place, "this line", "it has no value; add one")
            return None
        return table.parsed(
            key, text, place, lambda note: self.skipped(place, "this line", note.text)
        )

    def defect(self, place: Place, reason: str, *guests: str) -> None:
        """Record what is certain to break these guests' start or recovery, with its remedy."""
        setting = UnmodelledForGuests(reason, (), only_recovery=True, may_help="no", is_defect=True)
        for guest in guests:
            self._unmodelled.setdefault(setting, {}).setdefault(guest, place)

    @property
    def defects(self) -> Iterator[Note]:
        for setting, places in self._unmodelled.items():
            if setting.is_defect:
                text = f"HA cannot protect {enumerated(abridged([*places], 4))}: {setting.reason}"
                place = next(iter(places.values()))
                yield Note(NoteKind.WARNING, place, text, id="unprotected-guest", about=(*places,))

    def unknown(
        self,
        place: Place,
        reason: str,
        *guests: str,
        scope: Scope | Literal["faults"] = "all",
        may_help: Help | None = None,
    ) -> None:
        """See `UnmodelledForGuests`. Guests with the same reason share a note. What a start needs,
        and what comes of a fault, can only add failures."""
        may_help = may_help or ("no" if scope in {"start", "faults"} else "placement")
        setting = UnmodelledForGuests(
            reason, (), scope == "start", _SPARED.get(scope, ()), may_help
        )
        if setting not in self._unmodelled and len(self._unmodelled) >= _MOST_REASONS:
            reason = "the files have too many settings that quorate does not model"
            setting, guests = UnmodelledForGuests(reason), ()
        if setting not in self._unmodelled:
            self.note(NoteKind.UNSUPPORTED, place, reason, is_reason=True, id="not-modelled")
        places = self._unmodelled.setdefault(setting, {})
        for guest in guests or ("",):
            places.setdefault(guest, place)

    def look_up(self, table: Table, key: str, value: str, place: Place, *guests: str) -> None:
        """Reports the setting, if the table says that it makes claims UNKNOWN."""
        if scope := table.touched(key, value):
            self.unknown(place, why_unknown(table, key), *guests, scope=scope)

    @property
    def unmodelled(self) -> tuple[UnmodelledForGuests, ...]:
        return tuple(
            replace(setting, guests=() if "" in places else tuple(places), places=places)
            for setting, places in self._unmodelled.items()
        )


def why_unknown(table: Table, key: str) -> str:
    """What does not look like a key may be a password, and is not named."""
    kind = f"{'an' if table.kind[0] in 'aeiou' else 'a'} {table.kind}"
    if not re.fullmatch(r"[a-z][a-z0-9_.-]{0,60}", key):
        return f"quorate does not know {kind}"
    return f"quorate does not {'model' if table.entry(key) else 'know'} {key} as {kind}"


@dataclass(frozen=True)
class Keys:
    """The keys of a table that one type of section must have, and those that it cannot have."""

    required: tuple[str, ...] = ()
    excluded: tuple[str, ...] = ()


@dataclass
class Section:
    """A section of a Proxmox VE configuration file. `strange` has the keys that are neither known
    nor like a known one. Proxmox VE skips them, unless it is a later version or has a plugin.
    `values` are parsed, and `invalid` has the keys whose values could not be."""

    type: str
    name: str
    place: Place
    values: dict[str, Any] = field(default_factory=dict)
    strange: list[tuple[str, Place]] = field(default_factory=list)
    places: dict[str, Place] = field(default_factory=dict)
    invalid: dict[str, Place] = field(default_factory=dict)

    def value(self, table: Table, key: str) -> Any:
        return self.values.get(key, default(table, key))

    def is_on(self, key: str) -> bool:
        """Whether a switch that is off by default has been turned on."""
        return bool(self.values.get(key))


def sections(
    file: File,
    report: Report,
    schema: Mapping[str, Keys],
    name: ValueType[str],
    *,
    table: Table,
    most: int = MOST_GUESTS,
) -> list[Section]:
    """The sections that Proxmox VE keeps, and those of types that are not in the schema, which are
    read with its entry "*" if it has one. Reports what is skipped."""
    kept = dict[str, Section]()
    modelled = modelled_types(table).keys()
    for count, (section, body) in enumerate(_blocks(file, report)):
        place, keys = section.place, schema.get(section.type)
        if count == most:
            raise InputError(
                f"quorate reads at most {most} sections of this file; remove some", place
            )
        if keys is None and "*" not in schema and (near := _meant(section.type, schema)):
            report.skipped(place, "this section", f"its type is unknown; did you mean {near}?")
            continue
        if keys is None and "*" in schema and table.entry(section.type):
            # The section's name is then the key's value, which may be a password.
            report.skipped(place, "this section", "its type is a key; indent it in its section")
            continue
        if name.read("name", section.name, place, lambda _: None) is None:
            report.skipped(place, "this section", f"its name is invalid; use {name.accepted}")
            continue
        is_by_name = "*" in schema or (keys and section.type not in {"vm", "ct"})
        identity = section.name if is_by_name else f"{section.type}:{section.name}"
        if earlier := kept.pop(identity, None):
            why = f"line {place.line} has the same name"
            report.skipped(earlier.place, f"the section {section.name}", why)
        keys = keys or schema.get("*")
        if keys:
            for line_place, line in body:
                _add(section, modelled - {*keys.excluded}, table, (line_place, line), report)
        required = (*table.required, *keys.required) if keys else ()
        if missing := [k for k in required if k not in section.values]:
            why = f"it has no valid line {missing[0]}; add one"
            report.skipped(place, f"the section {section.name}", why)
        else:
            kept[identity] = section
    return [*kept.values()]


def _meant(word: str, known: Iterable[str]) -> str:
    """The word that is misspelt. It must be very close, or a new key would pass for a mistake."""
    return "".join(get_close_matches(word[:40].lower(), known, n=1, cutoff=0.88))


def _with_layout(file: File) -> Iterator[tuple[Place, str]]:
    """A page may have dropped or added empty lines and indentation."""
    for place, line in file.lines():
        if re.fullmatch(r"[\w-]+: *\S+", line.strip()):
            yield from ((place, ""), (place, line.strip()))
        elif line:
            yield place, f" {line}"


def _blocks(file: File, report: Report) -> Iterator[tuple[Section, list[tuple[Place, str]]]]:
    lines = _with_layout(file) if file.is_pasted else file.lines()
    for place, line in lines:
        words = line.replace(":", " ", 1).split()
        if ":" not in line or len(words) != 2 or not line.startswith(f"{words[0]}:"):
            if line.strip() and file.is_pasted:  # It may be an error, or the rest of a section.
                report.unknown(place, "quorate did not read a line that is in no section")
            elif line.strip():
                report.skipped(place, "this line", "it is in no section; begin one with type: name")
            continue
        body = []
        for entry in lines:
            if entry[1] in {"", "0"}:  # What Perl takes for false.
                break
            body.append(entry)
        yield Section(words[0].lower(), words[1], place), body


def _add(
    section: Section, keys: set[str], table: Table, at: tuple[Place, str], report: Report
) -> None:
    place, line = at
    if not line.strip():
        return
    if not line[0].isspace():
        why = "indent each setting, and put a completely empty line before a new section"
        report.skipped(place, "this line", why)
        return
    key, value = [*line.strip().split(None, 1), ""][:2]
    if report.lacks(table, key, place):
        return
    if key not in keys:
        if entry := table.entry(key):
            if not isinstance(entry.effect, Harmless):
                report.skipped(place, "this line", f"a section of this type has no key {key}")
        elif len(section.strange) >= MOST_NOTES:
            return
        elif near := _meant(key, (name for name, _ in table.names())):
            report.skipped(place, "this line", f"its key is unknown; did you mean {near}?")
        else:
            # A word by itself may be a password that has slipped to its own line.
            section.strange.append((key if value else "?", place))
        return
    value = value or ("1" if table.type_of(key) is SWITCH else "")
    if key in section.values:
        why = "only the first occurrence of a key is used; remove one of them"
        report.skipped(replace(place, key=key), "this line", why)
    elif (parsed := report.parsed(table, key, value, place)) is not None:
        section.values[key] = parsed
        section.places[key] = place
    elif not PLACEHOLDER.match(value):
        section.invalid[key] = place
