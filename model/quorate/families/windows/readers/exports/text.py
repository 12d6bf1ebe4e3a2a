"""Extracts records from console text as people paste it: lists, tables and bare values of cmdlets
and cluster.exe, in any order, between commands, the output of other commands, and prose."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.errors import InputError, Place
from quorate.families.windows.readers.detect import CLUSTER_WORDS
from quorate.families.windows.readers.exports import commands
from quorate.families.windows.readers.exports.commands import TypedCommand
from quorate.families.windows.readers.exports.embedded import (
    end_of_embedded,
    is_embedded,
    read_embedded,
)
from quorate.families.windows.readers.exports.kinds import (
    HEALTH_CMDLETS,
    NO_NODE_ID,
    OF_A_SESSION,
    OF_NODES,
    WMI_NAMES,
    Kind,
    canonical,
    hinted,
    is_only_of_clusters,
    kind_of,
)
from quorate.families.windows.readers.exports.mentions import (
    Mention,
    mentions_in,
    mentions_in_command,
)
from quorate.families.windows.readers.exports.records import FULL_TEXT, Record, is_cut
from quorate.families.windows.readers.exports.tables import (
    HOST,
    NODE_STATE,
    Columns,
    Listing,
    columns_at,
    quorum_in,
)
from quorate.families.windows.readers.settings import SETTINGS

MOST_LINES = 3_000_000
"""An export of 64 nodes and 8,000 resources has a tenth of this."""

MOST_UNREAD = 50_000
MOST_MENTIONS = 2_000
"""Lines and objects that are not read, and commands or sentences that name a setting."""

_ENDS = re.compile(r"\r{0,2}\n|\r")
MOST_COMMANDS_AND_TABLES = 60_000
"""cluster.exe needs two thirds of this for the owners and dependencies of 8,000 resources."""

_MOST_REMARKS = 20
"""Lines between two rows of a table."""

_QUOTE = re.compile(r" {0,3}(?:> ?)+")
_FENCE = re.compile(
    r"^\s*(?:```+|~~~+)[\w-]*\s*$|```|</?(?:pre|code)>|\[/?code\]|\{(?:code|noformat)\}"
)
_PROPERTY = re.compile(r"\s*(?P<name>\w+)(?P<blanks>[ \t]+):(?:[ \t](?P<value>.*)|)$")
_DECORATION = re.compile(r"[\s=*#_~+-]*$")
_OMISSION = re.compile(
    r"\W{0,9}(?:\.{3}|\u2026|(?:output |rest )?(?:snip|truncated|omitted|etc)|\d+ more \w+)"
    r"\W{0,9}$|\W{0,9}-- ?More ?--",
    re.IGNORECASE,
)
_ERROR = re.compile(r"\s*Get-\w+ ?: \S")
_NO_FAULTS = re.compile(r"\s*WARNING: (?:\S+: )?There aren't any faults right now\.?\s*$")
_CMDLET = re.compile(r"\bGet-\w+", re.IGNORECASE)
_VALUE = re.compile(
    r"\b(?:\d+|true|false|on|off|zero|none|disabled)\b|[:=] *\S|\\\\", re.IGNORECASE
)
_NUMBER = re.compile(r"-?\d+|true|false", re.IGNORECASE)
_VOTES = re.compile(r"(?:node|assigned|quorum|numberofquorum)?votes?")
_NAMES = ("name", "nodename", "resource", "group", "node")
_OBJECT_OF = {Kind.PARAMETER: "object", Kind.OWNERS: "clusterobject", Kind.DEPENDENCY: "resource"}
_EMBEDDED = ("{",)
_BARE_TEXTS = frozenset({"name", "preferredsite", "quorumtype", "quorumresource"})


@dataclass
class Text:
    """The records of a text, the numbers of the lines that were not understood, from 1, and what
    the text mentions or changes. `unread` has the line and the words of other objects in JSON and
    CSV, and `other_cmdlets` the first line of each listing of a cmdlet that is not read."""

    records: list[Record] = field(default_factory=list)
    unknown_lines: list[int] = field(default_factory=list)
    mentions: list[Mention] = field(default_factory=list)
    unread: list[tuple[int | str, str]] = field(default_factory=list)
    other_cmdlets: dict[str, int] = field(default_factory=dict)


def read_text_records(text: str, source: str) -> Text:
    """Read the records in a text export. Raises `InputError` for a row that matters and cannot be
    read, and for more lines than any export has."""
    if text.count("\n") + text.count("\r") > MOST_LINES:
        raise InputError(
            f"this file has more than {MOST_LINES:,} lines; pass a cluster export instead", source
        )
    return _Reader(list(_unquoted(_ENDS.split(text))), source).read()


def _unquoted(lines: Sequence[str]) -> Iterator[str]:
    """The lines without the marks of Markdown, forums and mail. `>>` below a command stays: it is
    the prompt for the rest of that command."""
    rest_prompt = None
    for original in lines:
        line = original.replace("&gt;", ">")
        if rest_prompt is not None and line.startswith(rest_prompt):
            yield line[len(rest_prompt) - 2 :]
            continue
        quote = _QUOTE.match(line)
        marks = quote[0] if quote else ""
        line = _FENCE.sub("", line[len(marks) :])
        is_command = ">" in line and commands.typed_in(line) is not None
        rest_prompt = f"{marks}>>" if is_command else None
        yield line


@dataclass
class _Reader:
    """Reads the records in console text, line by line. `at` is the next line. `title` is the last
    line that was not part of any output, and `typed` are the statements of the last command.
    `shape` has the properties of the last object, and `first` is the index of the first record of
    its listing. Records before `marked` are known to be incomplete or not. `node_shape` has the
    properties of the last node in a list. `cmdlet` is one of the last command that is not read."""

    lines: list[str]
    source: str
    at: int = 0
    title: str = ""
    typed: Sequence[TypedCommand] = ()
    is_answered: bool = False
    shape: tuple[str, ...] = ()
    first: int = 0
    marked: int = 0
    commands_and_tables: int = 0
    node_shape: tuple[str, ...] = ()
    host: str = ""
    cmdlet: str = ""
    variables: dict[str, str] = field(default_factory=dict)
    groups: set[str] = field(default_factory=set)
    text: Text = field(default_factory=Text)

    def read(self) -> Text:
        while self.at < len(self.lines):
            line = self.lines[self.at]
            self._refuse_too_much()
            if not line.strip():
                self.at += 1
            elif _PROPERTY.match(line):
                self._list()
            elif is_embedded(line):
                self.commands_and_tables += 1
                self._embedded()
            elif quorum := quorum_in(self.lines[self.at : self.at + 3]):
                command = self.typed[-1] if self.typed else TypedCommand()
                self.at, self.is_answered = self.at + 3, True
                self._record(Kind.QUORUM, quorum, self.at, TypedCommand(target=command.target))
            elif typed := commands.typed_in(line):
                self.commands_and_tables += 1
                self._command(*typed)
            elif columns := self._columns():
                self.commands_and_tables += 1
                self._table(columns)
            else:
                self._prose(line)
        return self.text

    def _refuse_too_much(self) -> None:
        if len(self.text.unknown_lines) > MOST_UNREAD:
            excess = f"{MOST_UNREAD:,} lines are not the output of a supported cmdlet"
        elif self.commands_and_tables > MOST_COMMANDS_AND_TABLES:
            excess = f"{MOST_COMMANDS_AND_TABLES:,} commands and tables are in this file"
        elif len(self.text.mentions) > MOST_MENTIONS:
            excess = f"{MOST_MENTIONS:,} commands or sentences are about settings"
        else:
            return
        raise InputError(f"more than {excess}; paste only the listings", self._place)

    @property
    def _place(self) -> Place:
        return Place(self.source, self.at + 1)

    def _columns(self) -> Columns | None:
        """The columns of the table that starts here, if any. An underlined title is not a table."""
        columns = columns_at(self.lines, self.at, self.source)
        if columns is None or len(columns.names) > 1:
            return columns
        name = columns.names[0]
        return columns if name in SETTINGS or name == "name" or "owner" in name else None

    def _command(self, text: str, host: str) -> None:
        place = self._place
        self.at += 1
        while self.at < len(self.lines) and len(text) < commands.MOST_LETTERS:
            line = self.lines[self.at]
            if line.startswith(">>"):
                text += "\n" + line[2:]
            elif (
                not line.strip()
                or _PROPERTY.match(line)
                or self._columns()
                or (is_embedded(line) and not commands.is_unfinished(text))
            ):
                break
            elif commands.is_unfinished(text):
                text += "\n" + line
            elif commands.is_wrapped(self.lines[self.at - 1], line):
                text += line
            else:
                break
            self.at += 1
        statements = list(commands.with_values(text, self.variables))
        typed = [commands.command_of(statement, host) for statement in statements]
        until = 0
        for statement, command in zip(statements, typed, strict=True):
            self.text.mentions += mentions_in_command(statement, place, until)
            is_last = statement is statements[-1]
            if not until and not is_last and command and statement.lstrip("(").startswith("get-"):
                until = self._end_of_output()
        cmdlets = [name for name in _CMDLET.findall(text) if hinted(name) is None]
        self.cmdlet = cmdlets[0] if cmdlets else ""
        # Commands that were pasted into the console together print below the last of them.
        is_script = not self.is_answered and ">" not in self.lines[(place.line or 1) - 1]
        earlier = [c for c in self.typed[-8:] if is_script and c.kind is not None and not c.member]
        self.typed = [*earlier, *filter(None, typed)]
        self.title, self.shape, self.is_answered = text.strip(), (), False
        self.first, self.node_shape = len(self.text.records), ()
        if typed and typed[-1] is not None and typed[-1].member and len(typed) == 1:
            self.typed = [typed[-1]]
            self._bare_values(typed[-1])

    def _end_of_output(self) -> int:
        """The number of the last line before the next command."""
        rest = range(self.at, len(self.lines))
        return next((at for at in rest if commands.typed_in(self.lines[at])), len(self.lines))

    def _embedded(self) -> None:
        """JSON or CSV. Its command tells as much about it as about a table."""
        place, start = self._place, self.at
        self.at = end_of_embedded(self.lines, start)
        lines = self.lines[start : self.at]
        last = self.typed[-1] if self.typed else TypedCommand()
        is_first = not self.is_answered and len(self.typed) == 1 and not last.member
        hint = last.kind if is_first else None
        is_foreign = last.is_foreign and (is_first or len(self.typed) > 1)
        number = len(self.text.records)
        # Dots below several values, as in JSON Lines, make all of them incomplete.
        self.first = self.first if self.shape == _EMBEDDED else number
        self.is_answered, self.shape = True, _EMBEDDED
        try:
            objects = read_embedded(lines, place, hint)
        except InputError:
            if hint is not None or re.search(CLUSTER_WORDS, "\n".join(lines)):
                raise
            self.text.unknown_lines.append(start + 1)
            return
        records = [r for r in objects.records if not is_foreign or is_only_of_clusters(r.values)]
        if objects.unread and (records or not is_foreign):
            self.text.unread.append((start + 1, " ".join(words for _, words in objects.unread)))
        if not records:
            self.text.unknown_lines.append(start + 1)
            for at, line in enumerate(lines, start + 1):
                mentions = mentions_in(line, Place(self.source, at), is_value=True)
                self.text.mentions += mentions
        for record in records:
            command = next((c for c in reversed(self.typed) if c.kind is record.kind), last)
            is_part = command.is_filtered or command.member or command.asks_several
            is_whole = True if hint is record.kind and command.text else None
            if is_part or command.selects(record.uncut(*_NAMES) or ""):
                is_whole = False
            listing = number + record.listing
            self.text.records.append(
                replace(record, listing=listing, is_whole=is_whole, target=command.target)
            )

    def _bare_values(self, command: TypedCommand) -> None:
        """The values below a command such as `(Get-Cluster).DynamicQuorum`."""
        kind, member = command.kind, command.member
        start = self.at
        while start < len(self.lines) and not self.lines[start].strip():
            start += 1
        end = start
        while end < len(self.lines) and self.lines[end].strip():
            if commands.typed_in(self.lines[end]) or _PROPERTY.match(self.lines[end]):
                break
            end += 1
        if kind is None or start == len(self.lines) or is_embedded(self.lines[start]):
            return
        if _PROPERTY.match(self.lines[start]) or columns_at(self.lines, start, self.source):
            return
        values = [line.strip() for line in self.lines[start:end]]
        if kind is Kind.NODE and member == "name":
            values = [value for value in values if HOST.fullmatch(value)]
            for number, name in enumerate(values, start + 1):
                self._record(kind, {"name": name}, number, command)
        elif member in {"quorumresource", "preferredsite"} and not values:
            self._record(kind, {member: ""}, self.at, command)
        elif values and (kind in {Kind.CLUSTER, Kind.QUORUM} or command.subject is not None):
            is_text = member in _BARE_TEXTS and start == self.at and not values[0].endswith(":")
            is_list = len(values) > 1 and _NUMBER.fullmatch(values[1]) is not None
            if is_list or not (is_text or _NUMBER.fullmatch(values[0])):
                return
            self._record(kind, {member: values[0]}, start + 1, command)
            end = start + 1
        elif member == "nodeweight" and values and set(values) <= {"0", "1"}:
            # Nothing tells whose they are, which matters only if they differ.
            self.text.mentions[-1:] = [m for m in self.text.mentions[-1:] if m.text != command.text]
            if "0" in values or command.is_filtered or command.names:
                place = Place(self.source, start + 1)
                self.text.mentions += mentions_in(f"{member} {min(values)}", place, is_value=True)
        else:
            return
        self.at, self.typed, self.is_answered = end, (), True

    def _prose(self, line: str) -> None:
        """A line between outputs may say what comes next."""
        place = self._place
        self.at += 1
        if _OMISSION.match(line):
            self._mark_incomplete()
            return
        if _DECORATION.match(line):
            return
        self.title, self.shape = line.strip(), ()
        if Listing.is_title(line) or _NO_FAULTS.match(line):
            return
        if _ERROR.match(line):
            is_absent = re.search("is not recognized|No MSFT_", line)
            if not is_absent and line.partition(":")[0].strip() in HEALTH_CMDLETS:
                self._record(Kind.HEALTH, {}, self.at, TypedCommand())
            self.typed = ()
            return
        mentions = mentions_in(line[: commands.MOST_LETTERS], place, is_value=True)
        self.text.mentions += (
            mention for mention in mentions if mention.change or _VALUE.search(line)
        )
        announced = _announced(line[: commands.MOST_LETTERS])
        if self.is_answered or (announced and not self.typed):
            self.typed, self.is_answered = announced, False
        if not announced:
            self.text.unknown_lines.append(self.at)

    def _mark_incomplete(self) -> None:
        records = self.text.records
        start, self.marked = max(self.first, self.marked), len(records)
        records[start:] = [replace(record, is_whole=False) for record in records[start:]]

    def _list(self) -> None:
        """The output of Format-List: names and values, with a column of colons between them.
        Objects are separated by an empty line, and long values continue below themselves."""
        values: dict[str, list[str]] = {}
        lines: dict[str, int] = {}
        begun, last, column, is_padded = self.at, "", 0, False
        while self.at < len(self.lines):
            line = self.lines[self.at]
            if match := _PROPERTY.match(line):
                last = canonical(match["name"])
                # A web page removes the padding, and then the colons are not in one column.
                is_padded |= match["blanks"] != " " and "\t" not in match["blanks"]
                if last in values or (values and is_padded and match.end("blanks") != column):
                    break
                column = match.end("blanks")
                values[last], lines[last] = [match["value"] or ""], self.at + 1
            elif line.strip() and not line[: column + 1].strip():
                values[last].append(line[column + 1 :])
            else:
                break
            self.at += 1
        # Names that were broken within a word are still found, because blanks are ignored when
        # they are looked up.
        joined = {name: " ".join(map(str.strip, pieces)) for name, pieces in values.items()}
        names, is_next = tuple(joined), self.shape == self.node_shape
        if names == self.node_shape[: len(names)] != self.node_shape and is_next:
            self._mark_incomplete()  # The text ends in the middle of a node.
        kind, command = self._kind(names)
        if kind is None and names == self.node_shape and not command.is_foreign:
            kind = Kind.NODE
        self.node_shape = names if kind is Kind.NODE else ()
        self._add(joined, begun + 1, kind, command, lines)

    def _table(self, columns: Columns) -> None:
        self.shape = ()
        kind, command = self._kind(columns.names)
        columns.of_nodes = kind is Kind.NODE
        if command.text and command.kind is kind:
            columns.wraps = "-w" in command.text
            columns.has_one_row = kind in {Kind.CLUSTER, Kind.QUORUM} and not command.asks_several
        damaged = self._rows(columns)
        listed = list(Listing(self.title, columns, self.source, self.first).records())
        is_like_nodes = not command.is_foreign and set(columns.names) <= OF_NODES
        if damaged is not None and kind is Kind.HEALTH:
            self._record(kind, {}, damaged, TypedCommand())
            damaged = None
        if damaged is not None and kind not in {Kind.GROUP, Kind.RESOURCE}:
            row = self.lines[damaged - 1].split()
            if kind or listed or (is_like_nodes and any(map(NODE_STATE.fullmatch, row))):
                raise InputError(
                    f"two columns run into each other here, or a cell is missing; {FULL_TEXT}",
                    Place(self.source, damaged),
                )
        if damaged is not None and kind is not None:
            self.text.mentions.append(Mention(Place(self.source, damaged), kind))
        if listed:
            self.text.records += (
                replace(
                    record,
                    target=command.target,
                    is_whole=False if command.is_filtered or damaged else record.is_whole,
                )
                for record in listed
            )
            return
        if set(columns.names) - OF_A_SESSION == {"name"} and len(columns.rows) == 1:
            # Get-Cluster shows only the name by default. Below other text, the name may belong to
            # anything.
            kind = kind if self.title else Kind.CLUSTER
        for line, cells in columns.rows:
            self._add(dict(zip(columns.names, cells, strict=True)), line, kind, command, {})
        if columns.names == ("quorumresource",) and not columns.rows:
            self._add({"quorumresource": ""}, self.at, kind, command, {})
        if damaged is not None or columns.is_cut:
            self._mark_incomplete()

    def _rows(self, columns: Columns) -> int | None:
        """Reads the rows, also those after an empty line or a remark. Returns the number of the
        first line that may be a row and cannot be read."""
        # Mail programs put an empty line after each line.
        spacing = int(not self.lines[min(self.at + 1, len(self.lines) - 1)].strip())
        self.at += columns.height
        end, damaged, skipped = self.at, None, list[int]()
        while self.at < len(self.lines):
            line, is_adjacent = self.lines[self.at], self.at - end <= spacing and not skipped
            if not line.strip() or _DECORATION.match(line):
                end += not columns.rows and is_adjacent
                self.at += 1
                continue
            following = columns_at(self.lines, self.at, self.source)
            if following and (len(following.names) > 1 or not is_adjacent):
                break
            if _PROPERTY.match(line) or commands.typed_in(line) or Listing.is_title(line):
                break
            if is_embedded(line) and not is_adjacent:
                break
            if _OMISSION.match(line):
                columns.is_cut = True
            elif (is_adjacent and columns.take_wrapped(line, self._place)) or columns.take(
                line, self._place, self.groups, is_adjacent=is_adjacent
            ):
                for number in skipped:
                    self.text.unknown_lines.append(number + 1)
                    self.text.mentions += mentions_in(
                        self.lines[number], Place(self.source, number + 1)
                    )
                end, skipped = self.at + 1, []
            elif columns.resembles_row(line, is_adjacent=is_adjacent):
                damaged, end = damaged or self.at + 1, self.at + 1
            else:
                skipped.append(self.at)
                if len(skipped) > _MOST_REMARKS:
                    break
            self.at += 1
        self.at = end
        return damaged or columns.doubtful_row

    def _kind(self, names: tuple[str, ...]) -> tuple[Kind | None, TypedCommand]:
        """The cmdlet that printed objects with these properties, and the command that ran it. A
        command explains only the first listing below it, unless properties show more."""
        is_first = not self.is_answered or names == self.shape
        if names != self.shape:
            self.first = len(self.text.records)
        self.is_answered, self.shape = True, names
        kind = kind_of(names, None)
        for command in reversed(self.typed):
            if kind is not None and command.kind is kind and not command.member:
                if not is_first and len(self.typed) == 1:
                    # Its own command is missing. The selection may still apply.
                    return kind, replace(command, text="")
                return kind, command
        last = self.typed[-1] if self.typed else TypedCommand()
        if last.member:
            return kind, replace(last, is_filtered=True)
        if last.is_foreign and (is_first or len(self.typed) > 1):
            return (kind if is_only_of_clusters(names) else None), last
        if last.kind is None:
            return kind, last
        if is_first and len(self.typed) == 1 and not is_only_of_clusters(names):
            asked = OF_NODES | set(re.findall(r"\w+", last.text))
            if last.kind is not Kind.NODE or set(names) - OF_A_SESSION <= asked or "*" in last.text:
                return last.kind, last
        return kind, TypedCommand(target=last.target)

    def _add(
        self,
        values: Mapping[str, Any],
        line: int,
        kind: Kind | None,
        command: TypedCommand,
        lines: Mapping[str, int],
    ) -> None:
        if kind is Kind.NODE and not is_only_of_clusters(values) and not _may_be_node(values):
            kind = None
        if kind is None or not self._record(kind, values, line, command, lines):
            self.text.unknown_lines.append(line)
            if kind is Kind.VIRTUAL_DISK:
                self._record(Kind.HEALTH, values, line, command, lines)
            if command.is_foreign and self.cmdlet:
                self.text.other_cmdlets.setdefault(self.cmdlet, line)
            for name, value in values.items():
                setting = "nodeweight" if _VOTES.fullmatch(name) else WMI_NAMES.get(name, name)
                if setting in SETTINGS:
                    place = Place(self.source, lines.get(name, line))
                    self.text.mentions += mentions_in(f"{setting} {value}", place, is_value=True)
            self.text.mentions += mentions_in(values.get("name", ""), Place(self.source, line))
        elif kind is Kind.RESOURCE and command.member == "quorumresource":
            quorum = replace(command, is_filtered=False)
            self._record(Kind.QUORUM, {"quorumresource": values.get("name", "")}, line, quorum)

    def _record(
        self,
        kind: Kind,
        values: Mapping[str, Any],
        line: int,
        command: TypedCommand,
        lines: Mapping[str, int] | None = None,
    ) -> bool:
        """False if nothing tells what the values belong to."""
        key = _OBJECT_OF.get(kind, "name")
        keys: tuple[str, ...] = (key, "clusterobject", "resource") if kind in _OBJECT_OF else _NAMES
        if kind in {Kind.VIRTUAL_DISK, Kind.STORAGE_TIER}:
            keys = ("friendlyname", *keys)
        name = next((values[key] for key in keys if values.get(key)), "")
        subject = command.subject if command.kind is kind else None
        if subject and (not name or (is_cut(name) and subject.startswith(name[:-3].casefold()))):
            name, values = subject, {**values, key: subject}
        if not name and kind not in {Kind.CLUSTER, Kind.QUORUM, Kind.HEALTH}:
            return False
        if kind is Kind.GROUP:
            self.groups.add(name.casefold())
        target = command.target
        if command.asks_several:
            target = values.get("pscomputername", target).casefold()
        is_whole = True if command.kind is kind and command.text else None
        if kind is Kind.NODE and "all available nodes" in self.title:
            is_whole = True
        is_selected = command.selects(name) or (
            "status" in values and Listing.is_of_one(self.title)
        )
        if command.is_filtered or is_selected or target == commands.SEVERAL:
            is_whole = False
        self.text.records.append(
            Record(
                kind,
                values,
                self.source,
                line,
                "",
                is_text=True,
                lines=lines or {},
                listing=self.first,
                is_whole=is_whole,
                target=target,
            )
        )
        return True


def _announced(line: str) -> Sequence[TypedCommand]:
    """The command that a sentence quotes, or the cmdlet that a title stands for."""
    if cmdlet := _CMDLET.search(line):
        text = re.split(r"`|[.:,] |[.:]$", line[cmdlet.start() :])[0]
        if len(_CMDLET.findall(line)) > text.count("|") + 1:
            return [TypedCommand(is_filtered="|" in line)]
        typed = (commands.command_of(part, "") for part in commands.with_values(text, {}))
        return [replace(command, text="") for command in typed if command is not None]
    kind = hinted(line.strip(" \t=-*#:"))
    return [] if kind is None else [TypedCommand(kind=kind)]


def _may_be_node(values: Mapping[str, str]) -> bool:
    """Networks, machines and services also have a name, an id and a state."""
    state, number = values.get("state") or "Up", values.get("id", "")
    return (
        (NODE_STATE.fullmatch(state) is not None or state.isdecimal() or is_cut(state))
        and not NO_NODE_ID.match(number)
        and canonical(values.get("type") or "node").endswith(("node", "0", "1"))
        and not any(" " in values.get(key, "") for key in ("name", "node"))
    )
