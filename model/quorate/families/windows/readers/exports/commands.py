"""Finds out what a command in a transcript prints: objects of which cmdlet, of which cluster, and
whether all of them. It knows the usual pipelines; of any other, nothing is assumed."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase

from quorate.families.windows.readers.exports.kinds import HEALTH_CMDLETS, Kind, canonical

MOST_LETTERS = 4000
"""Only this much of a command is looked at."""

SEVERAL = "*"
"""The target of a command that asks several computers or clusters."""

_MOST_LEVELS = 8
_WIDTHS = frozenset({79, 80, 119, 120})
_PROMPT = re.compile(
    r"\s*(?:\[(?P<host>[^\]\s]+)\]:\s*|\[PS\]\s*)?"
    r"(?:PS(?: [^>]{0,260})?>|[A-Z]:(?:\\[^>]{0,260})?>)\s*",
    re.IGNORECASE,
)
_OWN_PROMPT = re.compile(r"\s*(?:[^|;({]{0,80}?(?:[>$#%\u276f\u00bb\u03bb]|\]:?)\s*)?")
_COMMAND = re.compile(
    r"[(@]*(?:(?:\w+\\)?(?:Get|Set|Add|Remove|New|Invoke|Test|Start|Stop|Move|Import|Enter|Exit"
    r"|Suspend|Resume|Update|Enable|Disable)-\w+(?![\w-]| ?: )|\$\w+\s*(?:[.=|]|$)"
    r"|(?:icm|gwmi|gcim)\s|foreach\s*\(|cluster(?:\.exe\s|\s+(?:\S+\s+)?(?:/|(?:node|group|res"
    r"|resource)\s*(?:$|/))))",
    re.IGNORECASE,
)
_TOKEN = re.compile(r"""'[^']*'|"[^"]*"|.""", re.DOTALL)
_TYPOGRAPHY = str.maketrans("\u2010\u2011\u2013\u2014\u2018\u2019\u201c\u201d", "----''\"\"")
_ASSIGNMENT = re.compile(r"\$(\w+)\s*=(.*)", re.DOTALL)
_VARIABLE = re.compile(r"\$(\w+)")
_IN_BRACKETS = re.compile(r"[@$]?\((.*)\)(\[.*\])?(?:\.(\w+)(?:\.name)?)?", re.DOTALL)
_WHERE_METHOD = re.compile(r"([@$(][^{]*?)\.where\s*[({]")
_CMDLETS = {
    **{kind.value.casefold(): kind for kind in Kind},
    **{name.casefold(): Kind.HEALTH for name in HEALTH_CMDLETS},
    "set-clusterquorum": Kind.QUORUM,
}
_OF_ANOTHER_OBJECT = frozenset({Kind.PARAMETER, Kind.OWNERS, Kind.DEPENDENCY})
_LAYOUT = re.compile(
    r"f[lt]|format-(?:list|table)|(?:sort|select|tee)(?:-object)?|out-\w+|more|oh|clip"
    r"|convertto-(?:json|csv)"
)
_FILTER = re.compile(r"\?|where(?:-object)?|findstr|select-string|sls")
_SOME_ROWS = re.compile(r"\s-(?:f|fi|first|l|last|skip\w*|index|unique)\b")
_EXPANDED = re.compile(r"\s-exp\w*\s+['\"]?(\w+)")
_MEMBER = re.compile(r"(?:\{\s*\$_\.)?(\w+)\s*\}?")
_NEW_NAME = re.compile(r"""\b(?:n|name|l|label)\s*=\s*['"]?name\b""")
_UNKNOWN_OUTPUT = re.compile(
    r"get-content|gc|cat|type|import-c\w+|powershell.*|pwsh.*|[$&].*|\.|.*\.(?:ps1|cmd|bat)['\"]?"
)
_SWITCHES = ("-verbose", "-guid", "-debug")


@dataclass(frozen=True)
class TypedCommand:
    """One statement, in lower case. It prints objects of the `kind`, or only their `member`.
    Without a kind it prints something else if it `is_foreign`, and otherwise anything, as a script
    does. `names` select objects. `target` is the cluster or computer that it asks."""

    text: str = ""
    kind: Kind | None = None
    is_foreign: bool = False
    names: tuple[str, ...] = ()
    is_filtered: bool = False
    member: str = ""
    target: str = ""

    @property
    def subject(self) -> str | None:
        """The only object that it is about."""
        is_plain = len(self.names) == 1 and not set(self.names[0]) & set("$*?(")
        return self.names[0] if is_plain else None

    @property
    def asks_several(self) -> bool:
        return self.target == SEVERAL

    def selects(self, name: str) -> bool:
        """Whether an object was printed because it was asked for by name. Words of a sentence that
        begins with a cmdlet match no object."""
        return any(
            pattern[:1] in "$("
            or fnmatchcase(name.casefold(), pattern)
            or pattern.startswith(f"{name.casefold()}.")
            for pattern in self.names
            if pattern != "*"
        )


def typed_in(line: str) -> tuple[str, str] | None:
    """The command in a line, and the computer that the prompt names; None for any other line."""
    line = line[:MOST_LETTERS].translate(_TYPOGRAPHY)
    prompt = _PROMPT.match(line)
    if prompt is not None:
        return line[prompt.end() :], (prompt["host"] or "").casefold()
    for match in (re.match(r"[\s`*]*", line), _OWN_PROMPT.match(line)):
        if match is not None and _COMMAND.match(line, match.end()):
            text = line[match.end() :]
            return (text.strip("`*: ") if set(match[0]) & set("`*") else text), ""
    return None


def is_unfinished(text: str) -> bool:
    return text.rstrip().endswith(("|", "`", ",")) or text.count("{") > text.count("}")


def is_wrapped(above: str, line: str) -> bool:
    """Whether the console or a mail program broke a command between these lines."""
    if typed_in(line) is not None or line.strip().isdecimal():
        return False
    return len(above) in _WIDTHS or re.match(r"\s*(?:\||-[A-Za-z])", line) is not None


def with_values(text: str, variables: dict[str, str]) -> Iterator[str]:
    """The statements of a command, in lower case and with known variables replaced. Assignments are
    added to `variables`."""
    text = text[:MOST_LETTERS].translate(_TYPOGRAPHY).casefold()
    text = re.sub(r"`\s*\n|(?<=[|,])\s*\n", " ", text)
    for statement in _split(re.sub(r"\s#[^\n'\"]*(?=\n|$)", "", text), ";\n"):
        assignment = _ASSIGNMENT.match(statement)
        value = assignment[2].strip() if assignment else statement
        value = _VARIABLE.sub(lambda match: variables.get(match[1], match[0]), value)[:MOST_LETTERS]
        if assignment:
            variables[assignment[1]] = value if value[:1] in "'\"" else f"({value})"
        yield f"$null = {value}" if assignment else value


def command_of(statement: str, host: str) -> TypedCommand | None:
    """The command in a statement, or None if the statement prints nothing."""
    if _ASSIGNMENT.match(statement) or re.match(r"[^|{]*\)\.\w+\s*=", statement):
        return None
    command = _pipeline(statement, 0)
    return replace(command, text=statement, target=command.target or host)


def _pipeline(text: str, level: int) -> TypedCommand:
    command = TypedCommand()
    if level > _MOST_LEVELS:
        return TypedCommand(is_foreign=True)
    for stage in _split(text, "|"):
        command = _stage(stage, command, level)
    return command


def _stage(text: str, before: TypedCommand, level: int) -> TypedCommand:
    """What one stage of a pipeline makes of the objects `before` it."""
    foreign = TypedCommand(is_foreign=True, is_filtered=before.is_filtered or bool(before.names))
    if method := _WHERE_METHOD.match(text):
        return replace(_pipeline(method[1], level + 1), is_filtered=True)
    if inner := _IN_BRACKETS.fullmatch(text):
        command = _pipeline(inner[1], level + 1)
        is_filtered = command.is_filtered or inner[2] is not None
        return replace(command, is_filtered=is_filtered, member=canonical(inner[3] or ""))
    word, *arguments = _split(re.sub(r"^(%|\?|[\w-]+)(?=\{)", r"\1 ", text), " \t\n") or [""]
    word = word.removeprefix("failoverclusters\\").rstrip(":")
    block = next((part[1:-1] for part in arguments if part.startswith("{")), "")
    if word in _CMDLETS:
        return _cmdlet(_CMDLETS[word], arguments, before)
    if _FILTER.fullmatch(word):
        return replace(before, is_filtered=True)
    if _LAYOUT.fullmatch(word) and not _NEW_NAME.search(text):
        expanded = _EXPANDED.search(text)
        is_filtered = word.startswith("select") and _SOME_ROWS.search(text) is not None
        return replace(
            before,
            is_filtered=before.is_filtered or is_filtered,
            member=before.member or (canonical(expanded[1]) if expanded else ""),
        )
    if word in {"%", "foreach", "foreach-object"}:
        if member := _MEMBER.fullmatch(" ".join(arguments)):
            return replace(before, member=canonical(member[1]))
        command = _pipeline(block, level + 1) if len(_split(block, ";\n")) == 1 else foreign
        if command.kind is None:
            return replace(
                foreign, is_filtered=foreign.is_filtered or "if" in re.split(r"\W", block)
            )
        return replace(command, target=SEVERAL if "$" in command.target else command.target)
    if word in {"invoke-command", "icm"}:
        command = _pipeline(block, level + 1) if len(_split(block, ";\n")) == 1 else TypedCommand()
        options = _options(arguments)
        computers = [
            name
            for option in ("", "-computername", "-computer", "-cn")
            for name in options.get(option, ())
            if not name.startswith("{")
        ]
        return replace(command, target=command.target or _target(computers))
    if word in {"cluster", "cluster.exe"}:
        named = re.match(r"\S+\s+(?:/cluster:)?([\w.-]+)\s+(?:node|group|res|/)", text)
        is_named = named is not None and named[1] not in {"node", "group", "res", "resource"}
        return TypedCommand(target=named[1] if named and is_named else "")
    if _UNKNOWN_OUTPUT.fullmatch(word) or "mscluster_" in text:
        return TypedCommand(is_filtered="-filter" in text or " where " in text)
    return foreign


def _cmdlet(kind: Kind, arguments: list[str], before: TypedCommand) -> TypedCommand:
    options = _options(arguments)
    names = [*options.get("", ()), *options.get("-name", ())]
    clusters = [
        *options[option] for option in options if len(option) > 1 and "-cluster".startswith(option)
    ]
    if kind is Kind.CLUSTER or (kind is Kind.QUORUM and len(names) == 1):
        clusters, names = [*clusters, *names], []
    if kind in _OF_ANOTHER_OBJECT:
        names = [*options.get("-resource", ()), *options.get("-group", ()), *before.names]
    is_filtered = "-type" in options or "-vmid" in options
    if kind is Kind.NODE:
        is_filtered = before.kind not in {None, Kind.CLUSTER} or "-inputobject" in options
    target = SEVERAL if "-domain" in options else _target(clusters) or before.target
    return TypedCommand(kind=kind, names=tuple(names), is_filtered=is_filtered, target=target)


def _options(arguments: list[str]) -> dict[str, list[str]]:
    """The values of each parameter; those without one are under the empty name."""
    options: dict[str, list[str]] = {}
    option = ""
    for argument in _split(re.sub(r"\s*,\s*", ",", " ".join(arguments)), " "):
        if argument.startswith((">", "2>", "*>")):
            break
        if argument.startswith("-"):
            option, _, argument = argument.partition(":")  # noqa: PLW2901 - as in -Name:N1
            options.setdefault(option, [])
        if argument or option in _SWITCHES:
            options.setdefault(option, []).extend(v.strip("'\"") for v in _split(argument, ","))
            option = ""
    return options


def _target(names: list[str]) -> str:
    if len(names) > 1:
        return SEVERAL
    name = names[0] if names else ""
    inner = re.fullmatch(r"\(get-cluster\s+(?:-name\s+)?['\"]?([\w.-]+)['\"]?\)(?:\.name)?", name)
    if inner:
        return inner[1]
    if name.startswith(("(", "@(")):
        return SEVERAL if "," in name else ""
    return "" if name in {".", "localhost", "$env:computername"} else name


def _split(text: str, separators: str) -> list[str]:
    """The parts between separators that are outside quotes and brackets."""
    parts: list[list[str]] = [[]]
    depth = 0
    for token in _TOKEN.findall(text):
        depth += (token in "({") - (token in ")}")
        if depth <= 0 and token in separators:
            parts.append([])
        else:
            parts[-1].append(token)
    return [part for tokens in parts if (part := "".join(tokens).strip())]
