"""Divides the text of a Unix terminal into its commands and what each has printed."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

_LONGEST_COMMAND = 2000
_PROMPT = re.compile(
    r"[ \t]*+(?:\([\w.-]++\) )?(?:"
    r"\[[\w.-]++@(?P<redhat>[\w.-]++)[ :][^\]]*+\] ?"  # [root@oak ~]#
    r"|\[(?P<named>[\w.-]++)(?: [^\]]*+)?\]"  # [oak]#
    r"|[\w.-]++@(?P<debian>[\w.-]++)(?:[: ] ?[~/][^#$>]*+| ?)"  # root@oak:~#
    r"|(?P<suse>[\w.-]++):[~/][^\s#>]*+ ?"  # oak:~ #
    r"|(?:ba|z)?sh-[\d.]++"
    r"|(?=\$(?: |$))"
    r")[#$>](?: ++|$)"
)
_CRM_PROMPT = re.compile(r"[ \t]*+crm\([\w.-]++(?:/(?P<host>[\w.-]++))?\)(?P<level>[\w ]*+)#")
_BARE_PROMPT = re.compile(r"[ \t]*+[\w.-]*+ ?[#$%>] ++")
_REMOTE = re.compile(
    r"ssh (?:-[ilop] \S++ |-\w++ )*+(?:\S+@)?(?:(?P<host>[A-Za-z]\S*+)|\S++) "
    r"""["']?(?P<command>.+?)["']?"""
)
_ASKS_FOR_PASSWORD = re.compile(r"^\s*+\[sudo\] password for [\w.@-]++:\s*+$")
_HEADING = re.compile(r"([=#-])\1++ ?\w[\w .,@:/()-]{0,80} ?\1{2,}|##++ \w[\w .-]{0,80}")
_PREFIXES = re.compile(r"(?:(?:sudo(?: -[EHin]| -u root)*+|[A-Z_]++=\S*+) )*+(?:/(?:usr/)?s?bin/)?")


@dataclass(frozen=True)
class Output:
    """What a `command` printed, from the `line` with this number on. The command has single blanks
    and no sudo, and is empty for text before the first prompt or after an empty one. `host` is
    empty if the prompt names none."""

    command: str
    host: str
    line: int
    text: str

    @property
    def in_place(self) -> str:
        """The text, padded with empty lines to preserve its line numbers."""
        return "\n" * (self.line - 1) + self.text


def outputs_in(text: str, known: re.Pattern[str]) -> Iterator[Output]:
    """Split a terminal transcript into commands and their output.

    A text without a prompt is one output. A bare # also begins comments, so such a prompt counts
    only before a command that `known` matches. The indentation of a copy from a page is removed.
    """
    command, host, first, lines = "", "", 1, list[str]()
    for number, printed in enumerate(re.split(r"\r\n|\r|\n", text), 1):
        line = _ASKS_FOR_PASSWORD.sub("", printed)
        typed = _typed_in(line[:_LONGEST_COMMAND], known)
        if typed is None:
            lines.append(line)
            continue
        _drop_heading(lines)
        if command or any(map(str.strip, lines)):
            yield Output(command, host, first, _dedented(lines))
        (command, host), first, lines = typed, number + 1, []
    if command or any(map(str.strip, lines)):
        yield Output(command, host, first, _dedented(lines))


def _drop_heading(lines: list[str]) -> None:
    """Blank a title such as `=== quorum ===` that a user has put above the next command."""
    last = max((index for index, line in enumerate(lines) if line.strip()), default=None)
    if last is not None and _HEADING.fullmatch(lines[last].strip()):
        lines[last] = ""


def without_ssh(output: Output) -> Output:
    """Attribute the output of `ssh HOST COMMAND` to that command and host."""
    if remote := _REMOTE.fullmatch(output.command):
        return replace(output, command=_plain(remote["command"]), host=remote["host"] or "")
    return output


def after_prompt(line: str, *, bare: bool) -> tuple[str, str, bool] | None:
    """Return the text after a prompt, the prompt's host, and whether the prompt is crmsh's.

    A prompt that could also begin a comment, such as #, counts only with `bare`.
    """
    if prompt := _PROMPT.match(line):
        return line[prompt.end() :], "".join(prompt.groups("")), False
    if prompt := _CRM_PROMPT.match(line):
        return f"crm {prompt['level']} {line[prompt.end() :]}", prompt["host"] or "", True
    if bare and (prompt := _BARE_PROMPT.match(line)):
        return line[prompt.end() :], "", False
    return None


def _typed_in(line: str, known: re.Pattern[str]) -> tuple[str, str] | None:
    """Return the command and the host if the line starts with a prompt."""
    if found := after_prompt(line, bare=False):
        return _plain(found[0]), found[1]
    if (prompt := _BARE_PROMPT.match(line)) and known.match(typed := _plain(line[prompt.end() :])):
        return typed, ""
    return None


def _plain(command: str) -> str:
    return _PREFIXES.sub("", " ".join(command.split()), count=1)


def _dedented(lines: list[str]) -> str:
    margins = (len(line) - len(line.lstrip(" ")) for line in lines if line.strip())
    margin = min(margins, default=0)
    return "".join(f"{line[margin:]}\n" for line in lines)
