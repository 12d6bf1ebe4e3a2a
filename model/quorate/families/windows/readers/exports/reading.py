"""Reads the files of an export as a cluster, with notes."""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from importlib import resources
from json import JSONDecodeError

from quorate.checker.notes import Note, NoteKind, unread_note
from quorate.errors import InputError, Place
from quorate.families.kit.origin import Origin
from quorate.families.kit.toml import MOST_ITEMS, screen_values
from quorate.families.kit.unread_text import lines_in
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.common_checks import with_common_checks
from quorate.families.windows.readers.detect import (
    CLUSTER_WORDS,
    EXPORT_FORMATS,
    REPLICA_QUERY,
    Format,
    format_of,
    not_read,
)
from quorate.families.windows.readers.exports.changes import after_changes
from quorate.families.windows.readers.exports.clixml import read_clixml
from quorate.families.windows.readers.exports.consistency import report_doubts
from quorate.families.windows.readers.exports.conversion import converted
from quorate.families.windows.readers.exports.csv_text import read_csv
from quorate.families.windows.readers.exports.current_state import snapshot
from quorate.families.windows.readers.exports.draft import Draft
from quorate.families.windows.readers.exports.gathering import gathered
from quorate.families.windows.readers.exports.health import note_health
from quorate.families.windows.readers.exports.json_text import (
    json_objects,
    named_parts,
    parse_json,
)
from quorate.families.windows.readers.exports.kinds import Kind
from quorate.families.windows.readers.exports.mentions import report_mentions
from quorate.families.windows.readers.exports.missing import REQUIRED, incomplete_export
from quorate.families.windows.readers.exports.omissions import (
    LostList,
    report_cut_values,
    report_failed_parameters,
    report_lost_lists,
    report_renamed_votes,
    report_skipped,
    without_cut_values,
    without_lost_lists,
)
from quorate.families.windows.readers.exports.quorum import (
    refuse_other_type,
    with_wmi_settings,
    write_preferred_site,
)
from quorate.families.windows.readers.exports.records import Objects, Record, separated
from quorate.families.windows.readers.exports.sites import site_notes, without_common_site
from quorate.families.windows.readers.exports.text import Text, read_text_records
from quorate.families.windows.readers.exports.vendor import Export
from quorate.families.windows.readers.folder import SETTING_WORDS, Skipped, skipped_text
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.key import KeyPath
from quorate.families.windows.readers.native import read_converted
from quorate.families.windows.readers.remarks import few_of, quoted
from quorate.families.windows.readers.sql_server.definitions import Definitions
from quorate.families.windows.readers.sql_server.query import query_rows, read_queries, without_rows
from quorate.families.windows.readers.sql_server.roles import add_roles, lists_replicas
from quorate.families.windows.readers.sql_server.script import (
    is_fix,
    is_group_script,
    is_setup_script,
    read_scripts,
)
from quorate.families.windows.readers.supplement import NO_SUPPLEMENT, Supplement
from quorate.families.windows.terms import OF_CLUSTER_SERVICE, OF_SQL_SERVER, TERMS
from quorate.files.source import LOOKED_AT

MOST_IN_A_LINE = 100_000
"""Characters in a line of text. Out-File -Width 4096 is wide enough for every listing."""

_LONG_LINE = re.compile(rf"(?:\A|[\r\n])[^\r\n]{{{MOST_IN_A_LINE + 1}}}")
_COMMENT = re.compile(r"^[ \t]*+(?:#++|//|::|REM\b) ?", re.MULTILINE | re.IGNORECASE)
_OF_SQL_CLIENTS = re.compile(
    r"(?m)^(?:\(\d+ rows?(?:\(s\))? affected\)|Completion time: \S+|-++(?:[,;]-++)+)(?=[ \r]*$)"
)
_NODE_STATE = re.compile(r"\b(?:Up|Down|Paused|Joining|Isolated|Quarantined)\b")
_NO_OUTPUT = "not the output of a supported cmdlet"


@dataclass(frozen=True)
class Content:
    """What one file has. `parts` are those that it names, even if they are empty. `text` is all
    that the reader of transcripts found."""

    records: list[Record] = field(default_factory=list)
    parts: frozenset[Kind] = frozenset()
    skipped: list[Skipped] = field(default_factory=list)
    lost: list[LostList] = field(default_factory=list)
    text: Text = field(default_factory=Text)


def content_of(text: str, source: str) -> Content:
    """Parse one export file. Raises `InputError` if the file is damaged, too large, or in a format
    that is not read."""
    file_format = format_of(source, text)
    if file_format not in EXPORT_FORMATS:
        raise not_read(file_format, source)
    if file_format is Format.JSON:
        try:
            parsed = parse_json(text, source)
        except InputError as error:
            if not _may_be_pasted(error, text) or not (pasted := _of_text(text, source)).records:
                raise
            return pasted
        objects, parts = json_objects(parsed, source), named_parts(parsed)
        if not objects.records and not parts:
            return Content(skipped=[_skipped(source, text)])
        return Content(objects.records, parts, _unread(objects, source))
    if re.search(REPLICA_QUERY, text[:LOOKED_AT]):
        text = _OF_SQL_CLIENTS.sub("", text)
    if file_format is Format.TEXT:
        _refuse_long_line(text, source)
        return _of_text(text, source)
    objects = (read_csv if file_format is Format.CSV else read_clixml)(text, source)
    records, lost = without_lost_lists(separated(objects.records))
    return Content(records, skipped=_unread(objects, source), lost=lost)


def _may_be_pasted(error: InputError, text: str) -> bool:
    """Whether the JSON is followed by more, or begins with something else, such as a prompt."""
    cause = error.__cause__
    return (
        isinstance(cause, JSONDecodeError)
        and (cause.msg == "Extra data" or not text[: cause.pos].strip("[ \t\r\n"))
        and not _LONG_LINE.search(text)
    )


def _of_text(text: str, source: str) -> Content:
    read = read_text_records(text, source)
    if not read.records:
        return Content(skipped=[_skipped(source, text)], text=read)
    records, lost = without_lost_lists(after_changes(read.records, read.mentions))
    unread = _unread(Objects(records, read.unread), source)
    return Content(records, skipped=unread, lost=lost, text=read)


def _unread(objects: Objects, source: str) -> list[Skipped]:
    if not objects.unread:
        return []
    places = [*dict.fromkeys(place for place, _ in objects.unread)]
    named = few_of([quoted(at) if isinstance(at, str) else f"line {at}" for at in places])
    where = f"{named} {'is' if len(places) == 1 else 'are'} " if objects.records else ""
    words = " ".join(words for _, words in objects.unread)
    return [skipped_text(source, where + _NO_OUTPUT, words)]


def _skipped(source: str, text: str) -> Skipped:
    if text.strip() in {"", "[]", "{}"}:
        return Skipped(source, "empty", may_have_settings=False)
    return skipped_text(source, _NO_OUTPUT, text)


def _refuse_long_line(text: str, source: str) -> None:
    if len(text) > MOST_IN_A_LINE and (long := _LONG_LINE.search(text)):
        raise InputError(
            f"this line has more than {MOST_IN_A_LINE:,} characters; run the script that quorate "
            "export-script prints",
            Place(source, text.count("\n", 0, long.end()) + 1),
        )


def kinds_in(text: str, source: str) -> frozenset[Kind]:
    """The cmdlets whose output is in a text. If it has their words but cannot be read, all of them,
    so that the reader will say what is wrong."""
    try:
        # Other programs also report the health of networks and disks.
        return frozenset(r.kind for r in content_of(text, source).records) - {Kind.HEALTH}
    except InputError:
        return frozenset(Kind if re.search(CLUSTER_WORDS, text) else ())


def are_a_cluster(kinds: Collection[Kind]) -> bool:
    """The output of these cmdlets gives the nodes and something about the cluster as a whole."""
    return Kind.NODE in kinds and (Kind.QUORUM in kinds or Kind.CLUSTER in kinds)


def read_export(
    files: Sequence[tuple[str, str]],
    source: str,
    supplement: Supplement | None = None,
    skipped: Sequence[Skipped] = (),
    group_files: Sequence[tuple[str, str]] = (),
) -> Imported:
    """The cluster that `files` describe together; each has its path and its text. `source` is the
    name of the whole, and `skipped` the other files of their folder. The `group_files` are
    SQL Server's scripts and query results. Raises only `InputError`."""
    contents = [content_of(text, path) for path, text in files]
    every = [record for part in contents for record in part.records]
    records, cut = without_cut_values([r for r in every if r.kind is not Kind.HEALTH])
    records = with_wmi_settings(records, supplement or NO_SUPPLEMENT)
    if sum(record.kind is Kind.NODE for record in records) > MOST_ITEMS:
        raise InputError(
            f"this export lists more than {MOST_ITEMS:,} nodes; export one cluster", source
        )
    notes = _unknown_line_notes(files, contents)
    skipped = [*skipped, *(item for content in contents for item in content.skipped)]
    parts = frozenset[Kind]().union(*(part.parts for part in contents))
    present = {record.kind for record in records} | parts.difference(REQUIRED)
    if supplement is not None and supplement.value("quorum", "mode") is not None:
        present.add(Kind.QUORUM)
    try:
        export = without_common_site(gathered(records, source, parts), supplement or NO_SUPPLEMENT)
        replicated = (r for r in every if r.kind is Kind.HEALTH and r.has("ReplicationMode"))
        export = replace(export, replication_groups=tuple(replicated))
        if notes and not export.nodes:
            _refuse_unread(Kind.NODE, files, contents)
            raise InputError(
                "this export lacks the nodes, and quorate cannot tell which cmdlet printed the "
                "text that starts on this line; write the command above it (such as "
                "Get-ClusterNode), or run the script that quorate export-script prints",
                notes[0].place,
            )
        draft = converted(export, supplement or NO_SUPPLEMENT) if export.nodes else None
    except InputError as error:
        # The error about skipped text is enough if only the nodes are missing.
        if not present.issuperset(REQUIRED) and not (notes and Kind.QUORUM in present):
            error.and_others([*error.others, incomplete_export(present, source)])
        raise
    if draft is None:
        raise incomplete_export(present - {Kind.NODE}, source)
    definitions = Definitions()
    if not lists_replicas(supplement):
        definitions, more = groups_in(group_files, every)
        notes += more
    add_roles(definitions, export, supplement or NO_SUPPLEMENT, draft)
    report_lost_lists([item for content in contents for item in content.lost], export, draft)
    report_cut_values(cut, export, draft)
    report_failed_parameters(export, draft)
    report_renamed_votes(export, draft)
    report_skipped(skipped, export, draft)
    report_mentions([*content.text.mentions for content in contents], records, draft)
    report_doubts(records, draft)
    notes += _unread_notes(files, contents, are_rows_read=bool(definitions))
    # The roles have the notes about the rows that they were read from.
    note_health([r for r in every if not (definitions and query_rows([r]))], export, draft)
    document, places, more = with_supplement(export, draft, supplement)
    if "mode" not in document.get("quorum", {}):
        _refuse_unread(Kind.QUORUM, files, contents)
        raise incomplete_export(present - {Kind.QUORUM}, source)
    return with_common_checks(
        as_imported(export, document, places, [*notes, *more, *draft.notes]),
        "the export does not give their location; add the output of Get-ClusterParameter",
        [export.cluster.domain] if export.cluster and export.cluster.domain else [],
        is_address_checked=export.quorum is not None,
    )


def groups_in(
    files: Sequence[tuple[str, str]], records: Sequence[Record] = ()
) -> tuple[Definitions, list[Note]]:
    """Read SQL Server's scripts and query results, and the rows among an export's `records`.

    The notes are about the other text in the files.
    """
    definitions = Definitions()
    scripts = [file for file in files if is_setup_script(*file)]
    queries = [file for file in files if file not in scripts]
    contents = [content_of(text, path) for path, text in queries]
    fixes = [file for file in scripts if is_fix(*file)]
    read_scripts([file for file in scripts if file not in fixes], definitions)
    read_queries([*records, *(r for content in contents for r in content.records)], definitions)
    read_scripts(fixes, definitions, are_fixes=True)
    if not definitions and any(is_group_script(*file) for file in scripts):
        why = "no script creates it; add that script, or check a query on sys.availability_replicas"
        definitions.doubt("", Place(scripts[0][0]), why)
    notes = [*_unread_notes(queries, contents, are_rows_read=True)]
    notes += _unknown_line_notes(queries, contents)
    unread = (lines_in(text, path, [OF_CLUSTER_SERVICE]) for path, text in scripts)
    return definitions, [*notes, *(unread_note(lines) for lines in unread if lines)]


def with_supplement(
    export: Export, draft: Draft, supplement: Supplement | None
) -> tuple[Table, dict[KeyPath, Place], list[Note]]:
    """Return the whole document, the place of each value, and any further notes."""
    settings = draft.unmodelled
    rows = [unmodelled.row() for unmodelled in settings]
    places = {**draft.places}
    places |= {("unmodelled", index): unmodelled.place for index, unmodelled in enumerate(settings)}
    document: Table = {**draft.document, **({"unmodelled": rows} if rows else {})}
    if supplement is not None:
        document, added = supplement.added(document, places)
        places |= added
    return document, places, write_preferred_site(export, document, places)


def as_imported(
    export: Export, document: Table, places: dict[KeyPath, Place], notes: Sequence[Note]
) -> Imported:
    """Read the document that an export was converted to."""
    # No export contains promises. `quorate convert` asks for them, so no note has to.
    document = {"survives": {}, **document}
    origin = Origin(export.source, elsewhere=places)
    screen_values(document, origin)
    whole = read_converted(document, origin)
    refuse_other_type(export, whole.cluster.rule)
    warned = site_notes(whole, export)
    accepted = {acceptance.note for acceptance in whole.acceptances}
    return replace(
        whole,
        notes=tuple(_of_export(n, accepted) for n in (*warned, *notes, *whole.notes)),
        asks=True,
        now=snapshot(export, whole.cluster),
    )


def _of_export(note: Note, accepted: Collection[str]) -> Note:
    """Turns a note about a cluster file's default into a doubt about what was not exported.

    A note keeps its general id if the supplement accepts that id.
    """
    match note.id:
        case general if general in accepted:
            return note
        case "default-version":
            return replace(note, id="unknown-version")
        case "witness-paths":
            return replace(note, id="witness-owners")
        case "lease":
            return replace(note, id="unknown-lease")
        case "unrelated-output" if "output-not-read" in accepted:
            return replace(note, id="output-not-read")
    return note


def _refuse_unread(
    kind: Kind, files: Sequence[tuple[str, str]], contents: Sequence[Content]
) -> None:
    """Raises `InputError` if a text seems to have the missing listing: in comments, or from another
    cmdlet."""
    lacking = f"this export lacks {REQUIRED[kind]}"
    for (path, text), content in zip(files, contents, strict=True):
        if content.text.unknown_lines and (line := _commented_out(kind, text, path)):
            raise InputError(
                f"{lacking}, because the output of {kind.value} is commented out; remove the "
                "comment signs at the start of its lines",
                Place(path, line),
            )
        cmdlets = content.text.other_cmdlets
        noun = "node" if kind is Kind.NODE else "quorum|cluster$"
        fitting = [name for name in cmdlets if re.search(noun, name, re.IGNORECASE)]
        if kind is Kind.NODE and content.text.unknown_lines:
            fitting += (name for name in cmdlets if cmdlets[name] == content.text.unknown_lines[0])
        if fitting:
            raise InputError(
                f"{lacking}, because quorate does not read the output of {fitting[0][:60]}; add "
                f"the output of {kind.value}, or run the script that quorate export-script prints",
                Place(path, cmdlets[fitting[0]]),
            )


def _commented_out(kind: Kind, text: str, source: str) -> int | None:
    """The line of the first such object in comments."""
    bare, comments = _COMMENT.subn("", text)
    try:
        records = read_text_records(bare, source).records if comments else []
    except InputError:
        return None
    return next((record.line for record in records if record.kind is kind), None)


def _unknown_line_notes(
    files: Sequence[tuple[str, str]], contents: Sequence[Content]
) -> list[Note]:
    return [
        _note_unknown_lines(content.text.unknown_lines, path, text)
        for (path, text), content in zip(files, contents, strict=True)
        if content.text.unknown_lines
    ]


def _note_unknown_lines(lines: Sequence[int], path: str, text: str) -> Note:
    others = f" and {len(lines) - 1} more" if len(lines) > 1 else ""
    every = re.split(r"\r\n?|\n", text)
    skipped = " ".join(every[number - 1] for number in lines)
    may_matter = SETTING_WORDS.search(skipped) or _NODE_STATE.search(skipped)
    said = (
        f"the text that starts on this line{others} was skipped, because it is not the output of "
        "a supported cmdlet"
    )
    note = Note(NoteKind.UNSUPPORTED, Place(path, lines[0]), said, id="unknown-lines")
    return note if may_matter else replace(note, id="unrelated-output")


def _unread_notes(
    files: Sequence[tuple[str, str]], contents: Sequence[Content], *, are_rows_read: bool
) -> Iterator[Note]:
    """Yield a note for each file with terms that were not read, and that may affect the cluster."""
    for (path, text), content in zip(files, contents, strict=True):
        # In a transcript, `report_mentions` accounts for the cluster's cmdlets and properties.
        if content.records or content.lost:
            terms = [OF_SQL_SERVER]
        elif path.lower().endswith("xml"):
            terms = [OF_SQL_SERVER, TERMS.only_commands()]  # Reports in XML list every setting.
        else:
            terms = [TERMS]
        is_read = any(record.has("Replicas") for record in content.records)
        rows = query_rows(content.records) if are_rows_read else []
        rest = without_rows(text, rows) if rows else text
        if not is_read and (lines := lines_in(rest, path, terms)):
            yield unread_note(lines)


def export_script() -> str:
    """The text of the script, for Windows PowerShell 3 and later."""
    file = resources.files("quorate.families.windows.readers.exports") / "export_cluster.ps1"
    return file.read_text(encoding="utf-8")
