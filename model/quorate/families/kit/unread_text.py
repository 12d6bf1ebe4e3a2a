"""The one rule for text that no reader understood: it matters if it uses the family's own terms.

These terms are settings, configuration files, statuses and commands that change a cluster. The rule
ignores documents, comments, messages and commands that only read.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache, cached_property, lru_cache
from hashlib import sha256
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import Any

from quorate.checker.candidates import is_inert, is_named_after_other_program, is_pipeline
from quorate.checker.notes import UnreadLine
from quorate.errors import Place
from quorate.families import BUILT_IN, BUILT_ON
from quorate.families.kit.settings import Harmless, SettingsTable
from quorate.families.kit.statements import SAVED_TEXT, Statement, block_of, expanded, statements_in
from quorate.files.folder import peek
from quorate.files.source import shown

MOST_LINES = 20
"""A file with more lines that matter is reported, and accepted, as a whole."""

_MOST_CHARACTERS, _LONGEST_COMMAND = 1024 * 1024, 300
_MOST_NULS = 8
"""A file with more of them is binary."""

END = r"""(?= ?(?:$|[|;&>)\]`]|2>)|["'])"""
"""Matches at the end of a command, whether a shell, a list or a string ends it."""

_PROGRAM = re.compile(
    r".*\.(?:sh|bash|ps[md]?1|bat|cmd|sql|mk|py|[cm]?[jt]sx?|go|java|kts?|scala|cs|rb|rs|php|pl|lua"
    r"|[ch]|cpp|service)|(?:gnu)?makefile|(?:docker|vagrant|jenkins|just)file.*|package\.json"
)
_EXPORT_SCRIPT = re.compile(
    r"(?m)^# (?:Exports (?:what quorate|.* for quorate|a running \w+ cluster from)"
    r"|for: quorate check)"
)
_SPEC = re.compile(r"(?m)^(?:import|from) quorate\b")
_REPORT = re.compile(
    r'(?m)^Replay: quorate|line \d++ has (?:\\?"|&quot;)'
    r'|^ ++"(?:findings": |never_happen": |format": "quorate )'
    r"|^(?:PASS|FAIL|UNKNOWN|UNDECIDED)[: ].{0,200}(?:prove|refute|question)"
    r"|^(?:PASS|FAIL|UNKNOWN): (?:.{0,2000}\d of )?\d++ (?:check|failure|same|better|worse)"
    r"|\A.{0,200}: (?:these properties fail:|no failure was found)"
    r"|\Aresult ++cluster ++family|^Real availability is lower\..*\s*+\Z"
)
_PROMPT = re.compile(
    r"(?m)^(?:[^\s#].{0,260}?)?(?:[$#>] ++|>)(?!\d)[a-zA-Z(./$]"
    r"|^(?:(?:\S.{0,260}?)?[%+]|(?:.{0,260} )?[^\0-\x7f](?: .{0,260}?)?)"
    r" ++(?:\S++/)?quorate [a-z]"
)
"""A usual prompt before any command, or the prompt of zsh, a theme or `set -x` before quorate.

A false match only makes a report count as unread text.
"""
_LOG = re.compile(r".{0,40}\d\d:\d\d:\d\d")

_READS = re.compile(
    r"(?i)\b(?:[ef]?grep|awk|jq|select-string|select|where|show|get|query|cat|match|src:) [^|;&>]*+"
    r"|(?:-c|--config(?:-file)?)[ =](?=[^\s=]*/)\S++"
)
_WORD = re.compile(r"[A-Za-z][\w-]*+")
_VALUE = re.compile(r"""(?i)["']?\]? ?(?:[-+]?=(?!=)|:(?!:))| (?:to )?(?:[\d$"'{]|yes|no|on|off)""")
_EDITS = re.compile(
    r"(?i)(?:\b(?:sed|perl|yq) -\w*i|\b(?:tee|rm|set-content|out-file) |>)[^|;&]*+$"
)
_COPIES = re.compile(
    r"(?i)(?:\b(?:s?cp|mv|ln|install|rsync|copy|template)|(?<![\w-])file) [^|;&]*+$|\bopen\(.*"
)
_AS_TARGET = re.compile(r"""["'}]*+(?: do| ?$| ?[|;&]|(?:, | )(?:mode=)?["']?[wa]\b)""")
_EVERYDAY = re.compile(
    r".*(?:file|dir|path|host|port|addr|address|name|user|pass|password|auth|url|version|id)"
)
"""Every program has settings with such names."""


@dataclass(frozen=True, eq=False)
class Terms:
    """A family's terms. All but `settings` are regular expressions, in which case does not matter.

    Nothing counts in a text that does not name the `product`. A setting may have one of the
    `prefixes`, as it does in the variables of an Ansible role. A report quotes what a pattern of
    the `commands` matches, or its group, so that part must not include the arguments. A command
    that is a pair needs its second pattern anywhere in the text. `statuses` count in saved text.
    """

    product: str
    settings: Collection[str] = ()
    prefixes: str = "(?!)"
    files: str = "(?!)"
    commands: Sequence[str | tuple[str, str]] = ()
    statuses: str = "(?!)"
    written: str = "(?!)"
    """Further files, which count only where something writes to them."""
    flags: str = "(?!)"
    """Settings on a server's command line, where even an everyday name is unmistakable."""

    @cached_property
    def _keys(self) -> frozenset[str]:
        return frozenset(map(_key, self.settings))

    def only_commands(self) -> Terms:
        return Terms(self.product, commands=self.commands, written=self.written)

    def is_setting(self, word: str) -> bool:
        key = _key(word)
        while key not in self._keys and (prefix := re.match(self.prefixes, key)):
            key = key[prefix.end() :]
        return key in self._keys


def _key(word: str) -> str:
    """The same setting is written as loop_wait, LOOP-WAIT or loopWait."""
    return word.lower().replace("-", "").replace("_", "")


def telling_settings(*tables: SettingsTable[Any]) -> list[str]:
    """Return the settings that can change a verdict, unless their names mean too little."""
    entries = (pair for table in tables for pair in table.names())
    names = (name for name, entry in entries if not isinstance(entry.effect, Harmless))
    keys = (name.rpartition(".")[2] for name in names)
    return [k for k in keys if re.fullmatch(r"\w+[-_][\w-]+", k) and not _EVERYDAY.fullmatch(k)]


def flags_of(server: str, table: SettingsTable[Any]) -> str:
    """Return a pattern for a server that is started with a setting that can change a verdict."""
    names = (name for name, entry in table.names() if not isinstance(entry.effect, Harmless))
    # That flag only names the file that was read.
    flags = "|".join(re.escape(name) for name in names if name != "config-file")
    return rf"""\b(?:{server})(?![\w./-])[^|;&]{{0,300}}?[ "']--({flags})(?![\w-])"""


def unless_harmless(table: SettingsTable[Any]) -> str:
    """Return a pattern that fails if a command goes on with one of the harmless settings."""
    names = (name for name, entry in table.names() if isinstance(entry.effect, Harmless))
    patterns = "|".join(re.escape(name).replace(r"\*", r"[\w-]*") for name in names)
    return rf"(?!\W{{1,4}}(?:\w+, \W)?(?:{patterns})(?![\w-]))"


@cache
def terms_of(family: str) -> tuple[Terms, ...]:
    """Return the terms of a family, and of those that it builds on. A plugin has none."""
    if family not in BUILT_IN:
        return ()
    # A corosync.conf alone does not show which cluster manager runs.
    others = ("pacemaker", "proxmox") if family == "corosync" else (BUILT_ON.get(family),)
    names = filter(None, (family, *others))
    return tuple(import_module(f"quorate.families.{name}.terms").TERMS for name in names)


def lines_in_file(path: Path, terms: Sequence[Terms]) -> Sequence[UnreadLine]:
    """Return the lines of a file that matter to a family with these terms."""
    return () if is_inert(path) else lines_in(_text(path), shown(path), terms)


def lines_in(text: str, source: str, terms: Sequence[Terms]) -> Sequence[UnreadLine]:
    """Return the lines of a text that matter, each with the first of the terms in it."""
    return _lines_in(text, source, (*terms,))


@lru_cache(maxsize=16)
def _lines_in(text: str, source: str, terms: tuple[Terms, ...]) -> Sequence[UnreadLine]:
    """Each cluster of a repository asks about the same file in turn."""
    path = Path(source)
    is_log = path.suffix == ".log" and _LOG.match(text)
    where = f"{'/'.join(path.parts[-4:])}\n{text}".lower()
    named = [own for own in terms if re.search(f"(?m){own.product}|{own.statuses}", where)]
    if not named or is_log or text.count("\0") > _MOST_NULS or is_own_text(path, text):
        return ()
    if _SPEC.search(text):
        named = [own.only_commands() for own in named]  # A spec's constants have any name.
    statements = statements_in(path.name, text)
    words = dict(pair for own in named[::-1] for pair in _terms_in(statements, path, text, own))
    blocks = {index: block_of(statements, index) for index in sorted(words)[: MOST_LINES + 1]}
    if len(blocks) > MOST_LINES:
        blocks = {min(blocks): [*statements]}
    return [
        UnreadLine(Place(source, statements[index].line), words[index], _fingerprint(path, block))
        for index, block in blocks.items()
    ]


def is_own_text(path: Path, text: str) -> bool:
    """Whether a text is one of quorate's export scripts, reports or certificates.

    A script or a terminal session may contain a report, and go on to change the cluster.
    """
    if _EXPORT_SCRIPT.search(text):
        return True
    if not _REPORT.search(text) or is_program(path, text):
        return False
    return path.suffix == ".json" or not _PROMPT.search(text)


def is_program(path: Path, text: str) -> bool:
    """Whether a file has code or commands, rather than settings or saved output."""
    return bool(_PROGRAM.fullmatch(path.name.lower()) or text.startswith("#!") or is_pipeline(path))


def code_in(path: Path) -> list[str]:
    """Return the statements of a file, without its comments and messages."""
    return [statement.text for statement in statements_in(path.name, _text(path))]


def _text(path: Path) -> str:
    return peek(path).skimmed[:_MOST_CHARACTERS]


def _terms_in(
    statements: Sequence[Statement], path: Path, text: str, terms: Terms
) -> Iterator[tuple[int, str]]:
    """Yield the index of each statement that has one of the terms, and that term."""
    name, code = path.name.lower(), "\n".join(statement.text for statement in statements)
    is_code = is_program(path, text)
    is_saved = SAVED_TEXT.fullmatch(name)
    is_of_other_program = is_named_after_other_program(path)

    pairs = ((one, "") if isinstance(one, str) else one for one in terms.commands)
    patterns = [command for command, also in pairs if re.search(also, code, re.IGNORECASE)]
    patterns += (terms.flags, terms.statuses if is_saved else "(?!)")
    commands = re.compile("|".join(patterns), re.IGNORECASE)
    # A script often keeps the path of a file in a variable.
    variables = re.findall(rf"(?im)^(?:\w+ )?\$?(\w+) ?=.{{0,200}}(?:{terms.files})", code)
    names = (terms.files, terms.written, *(rf"\b{variable}" for variable in {*variables}))
    files = re.compile(rf"(?:{'|'.join(names)})(?![\w.])", re.IGNORECASE)

    def commands_in(statement: str) -> Iterator[str]:
        for command in commands.finditer(statement):
            yield command[command.lastindex or 0].strip(" \"'`.(")

    def words_in(statement: str) -> Iterator[str]:
        yield from commands_in(statement)
        yield from (file[0] for file in files.finditer(statement) if _is_written(file))
        rest = "" if is_of_other_program else _READS.sub(" ", statement)
        if terms.settings:  # Looking at every word is slow.
            yield from _settings_in(rest, terms, is_code=is_code)
        if not is_code:
            # Playbooks and alert rules are named after a product too, but have no such path.
            yield from re.findall(rf"(?i){'' if is_saved else '/'}({terms.files})", rest)

    for index, (statement, as_run) in enumerate(zip(statements, expanded(statements), strict=True)):
        more = commands_in(as_run) if as_run != statement.text else ()
        if word := next(chain(words_in(statement.text), more), None):
            yield index, word


def _is_written(file: re.Match[str]) -> bool:
    before = file.string[max(file.start() - _LONGEST_COMMAND, 0) : file.start()]
    is_target = _COPIES.search(before) and _AS_TARGET.match(file.string, file.end())
    return bool(is_target or _EDITS.search(before))


def _settings_in(text: str, terms: Terms, *, is_code: bool) -> Iterator[str]:
    """A program names many settings only to read them, so there a setting needs a new value.

    A flag such as --force-new-cluster is its own value.
    """
    for word in (word for word in _WORD.finditer(text) if terms.is_setting(word[0])):
        before, after = text[word.start() - 1 : word.start()], text[word.end() :][:_LONGEST_COMMAND]
        is_copy = re.search(rf"""(?i)[.'"]{re.sub("[-_]", ".", word[0])}\b""", after)
        is_result = before in {"", " "} and re.match(r" ?= ?[\w.$]*+\(", after)
        is_flag = text.endswith("--", 0, word.start())
        if not is_code or is_flag or (_VALUE.match(after) and not (is_copy or is_result)):
            yield word[0]


def _fingerprint(path: Path, block: Iterable[Statement]) -> str:
    """The digest is short, so that it cannot confirm a guess at a password in the line."""
    text = "\n".join((path.name, *(statement.text for statement in block)))
    return sha256(text.encode(errors="replace")).hexdigest()[:6]
