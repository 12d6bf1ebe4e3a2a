"""Finds the commands in a Markdown guide, and records the changes that it only mentions."""

import re
from collections.abc import Iterator
from itertools import groupby

from quorate.errors import InputError, Place
from quorate.families.kit.markdown import with_languages
from quorate.families.kit.terminal import after_prompt
from quorate.families.pacemaker.readers.scripts import crm, pcs
from quorate.families.pacemaker.readers.scripts.build import Build, Subject
from quorate.families.pacemaker.readers.scripts.shell import TOOLS, Command, Shell
from quorate.families.pacemaker.readers.scripts.system import CONFIGURATION_FILES

_SHELLS = {"", "bash", "sh", "shell", "zsh", "console", "shell-session", "terminal", "azurecli"}
_MENTION = re.compile(
    r"\b(?:(?:pcs|crm) (?:-\w|(?:cluster|resource|stonith|constraint|property|quorum|node|conf\w*"
    r"|maintenance) )|(?:cibadmin|crm_(?:attribute|resource|standby)) -)[^`;&|]*+"
    r"|crm\(\S{1,80}\)configure#|^\s*+(?:primitive|location|colocation|order|property) .*[:=]"
)
_ONLY_A_NAME = re.compile(r"\w+ \w+(?: (?:create|setup|init|join|set|update|move|ban|primitive))?")
_SETTINGS: dict[Subject, str] = {
    "corosync.conf": r"\s*+(?:(?:totem|quorum|nodelist) \{|(?:two_node|\w+_votes|wait_for_all"
    r"|auto_tie_breaker|last_man_standing|token|consensus):)",
    "sbd": r"\s*+SBD_\w++=",
}
_EDITS = re.compile(r"(?i)(?<!you )\b(?:edit|change|modify|add|set|adjust|remove|vim?|nano|sed)\b")


def commands_in(text: str, source: str, build: Build) -> Iterator[Command]:
    """Yield the commands of a script, or of all shell blocks if the text is a guide."""
    rows = with_languages(re.split(r"\r\n?|\n", text)) if source.lower().endswith(".md") else []
    if all(language is None for language, _ in rows):
        yield from Shell(text, Place(source)).commands()
        return
    build.guide = Place(source)
    shell = Shell("\n".join(line for language, line in rows if language in _SHELLS), build.guide)
    uses_prompts, first = shell.is_session, 1
    for language, block in groupby(rows, key=lambda row: row[0]):
        lines, place = [line for _, line in block], Place(source, first)
        first += len(lines)
        _doubt_settings(build, lines, place, is_code=language in _SHELLS)
        if language in _SHELLS:
            yield from _block(shell, build, lines, place, uses_prompts=uses_prompts)
        else:
            _doubt_mentions(build, lines, place, "is outside the guide's shell code blocks")


def _block(
    shell: Shell, build: Build, lines: list[str], place: Place, *, uses_prompts: bool
) -> Iterator[Command]:
    code = "\n".join(lines)
    if not code.startswith("#!"):
        # In a guide, exit leaves su or ssh, and the reader goes on typing.
        code = re.sub(r"(?m)^exit *$", "", code)
    if not re.search(rf"\b{TOOLS}\b", code):
        # An excerpt from a file marks the lines that it leaves out.
        code = re.sub(r"(?m)^(?:\[\.{3}\]| ++\.{3}) *$", "", code)
    shell.load(code, place)
    if any(after_prompt(line, bare=uses_prompts) for line in lines[:1]):
        shell.is_session |= uses_prompts or not _MENTION.search(code)
    elif shell.is_session and not uses_prompts:
        marked = [line if line.lstrip().startswith("#") else "" for line in lines]
        _doubt_mentions(build, marked, place, "follows a # that may be a prompt or a comment")
        # Without a prompt on its first line, the block may have commands that lack one.
        shell.is_session = bool(_MENTION.search(marked[0]))
    try:
        yield from shell.commands()
    except InputError:
        # The output and the files of other programs need not be valid shell syntax.
        if re.search(rf"\b(?:{TOOLS}|sbd|corosync|pacemaker|sh)\b", code):
            raise
        shell.variables.clear()


def _doubt_mentions(build: Build, lines: list[str], start: Place, reason: str) -> None:
    for number, line in enumerate(lines, start.line or 1):
        mentions = _MENTION.findall(line)
        if build.nodes:
            # Another setup command can only be an alternative to the one that has run.
            mentions = [text for text in mentions if not text.startswith("pcs cluster setup")]
        if any(_may_change(text.split()) for text in mentions):
            build.unread.append(("quorum", Place(start.source, number), reason))


def _may_change(words: list[str]) -> bool:
    if _ONLY_A_NAME.fullmatch(" ".join(words)):
        return False
    if words[0] == "pcs":
        return not pcs.has_no_effect(words[1:])
    return words[0] != "crm" or not crm.WITHOUT_EFFECT.fullmatch(" ".join(words[1:]))


def _doubt_settings(build: Build, lines: list[str], start: Place, *, is_code: bool) -> None:
    """Record the edits that a guide leaves to its reader. The shell reads here-documents."""
    if is_code and any("<<" in line for line in lines):
        return
    for subject, pattern in _SETTINGS.items():
        for number, line in enumerate(lines, start.line or 1):
            is_named = not is_code and re.search(CONFIGURATION_FILES[subject], line)
            if re.match(pattern, line) or (is_named and _EDITS.search(line)):
                place = Place(start.source, number)
                build.unread.append((subject, place, f"may edit the file {subject}"))
                break
