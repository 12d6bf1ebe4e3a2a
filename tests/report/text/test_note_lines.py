"""A terminal shows few notes, and the gravest before any answer."""

from quorate.checker.family import Loaded
from quorate.errors import Place
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import (
    Imported,
    Note,
    NoteKind,
    Unmodelled,
    parse_native,
)
from quorate.families.windows.readers.unnamed_sites import SITES_HINT
from quorate.report.text import notes

FILE = 'nodes = ["A", "B", "C"]\nquorum.mode = "node-majority"'


def read(*notes: Note, unmodelled: tuple[Unmodelled, ...] = (), beside: str = "") -> Loaded:
    plain = parse_native(FILE, "big cluster.json")
    imported = Imported(
        plain.cluster,
        plain.requirements,
        notes,
        plain.origin,
        unmodelled,
        beside=beside or None,
    )
    return Windows().loaded(imported)


def note(kind: NoteKind, text: str = "text", line: int | None = None, *lines: str) -> Note:
    return Note(kind, Place("a.txt", line, "key"), text, lines, hint=SITES_HINT)


def test_warnings_come_first_with_the_lines_that_settle_them(golden):
    sites = note(NoteKind.WARNING, "no sites are named", None, "sites = []", "nodes = [", "]")
    first = list(notes.warnings(read(note(NoteKind.NOW), sites)))
    golden(first[0])
    assert "--with sites.toml" in first[1]
    assert first[2:7] == ["    sites = []", "    nodes = [", "    ]"]


def test_a_note_without_a_hint_says_nothing_of_sites(golden):
    zones = Note(NoteKind.WARNING, Place("a.ini"), "no zones are named", ("zones = a b",))
    hint = list(notes.warnings(read(zones)))[1]
    golden(hint)


def test_the_hint_names_an_existing_supplement():
    sites = note(NoteKind.WARNING, "no sites are named", None, "sites = []")
    assert "more.toml" in list(notes.warnings(read(sites, beside="more.toml")))[1]


def test_what_was_wrong_at_that_moment_is_one_line(golden):
    several = [note(NoteKind.NOW, "'A' is down"), note(NoteKind.NOW, "'F:' is offline")]
    [line] = notes.state_sentences(read(*several))
    golden(line)


def test_a_line_of_a_file_is_named_and_a_key_of_an_export_is_not():
    assert notes.note_line(note(NoteKind.DEFAULTED)) == "default   Text."
    assert notes.note_line(note(NoteKind.DOUBTFUL, line=7)) == "advice    Text. (a.txt:7)"
