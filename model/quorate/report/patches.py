"""Writes a unified diff of the user's file that quotes only the lines which may be shown."""

import re
from collections.abc import Callable, Sequence
from difflib import SequenceMatcher
from itertools import takewhile

_CONTEXT = 2
_NO_NEWLINE = "\n\\ No newline at end of file\n"
_NO_CONTEXT = "# Some context is withheld. Use patch -p0, or git apply -p0 --unidiff-zero.\n"


def quotable_diff(path: str, before: str, after: str, may_show: Callable[[str], bool]) -> str:
    """Return the diff, or nothing if a changed line cannot be shown.

    A diff with a masked line would not apply, so the context ends before such a line.
    """
    old, new = (re.findall(r"[^\n]*\n|[^\n]+", text) for text in (before, after))
    changes: list[tuple[int, int, int, list[str]]] = []
    for tag, start, end, new_start, new_end in SequenceMatcher(None, old, new).get_opcodes():
        if tag == "equal":
            continue
        removed, added = old[start:end], new[new_start:new_end]
        if not all(map(may_show, removed + added)):
            return ""
        lines = _marked("-", removed) + _marked("+", added)
        gap = old[changes[-1][1] : start] if changes else []
        if 0 < len(gap) <= 2 * _CONTEXT and all(map(may_show, gap)):
            first, _, new_first, earlier = changes.pop()
            changes.append((first, end, new_first, earlier + _marked(" ", gap) + lines))
        else:
            changes.append((start, end, new_start, lines))
    hint, hunks = "", ""
    for start, end, new_start, lines in changes:
        above = [*takewhile(may_show, reversed(old[:start][-_CONTEXT:]))][::-1]
        below = [*takewhile(may_show, old[end : end + _CONTEXT])]
        leading = _marked(" ", above)
        if end + len(below) < len(old):
            # Both tools expect a hunk with too little context below it at the end of the file.
            above = above[-max(len(below), 1) :]
            leading = _marked(" ", above) if below else _marked("-", above) + _marked("+", above)
            hint = hint if below else _NO_CONTEXT
        hunk = leading + lines + _marked(" ", below)
        old_range = _range(start - len(above), sum(line[0] != "+" for line in hunk))
        new_range = _range(new_start - len(above), sum(line[0] != "-" for line in hunk))
        hunks += f"@@ -{old_range} +{new_range} @@\n{''.join(hunk)}"
    return f"{hint}--- {path}\n+++ {path}\n{hunks}" if hunks else ""


def _marked(mark: str, lines: Sequence[str]) -> list[str]:
    return [mark + line + ("" if line.endswith("\n") else _NO_NEWLINE) for line in lines]


def _range(start: int, length: int) -> str:
    return f"{start + 1 if length else start},{length}"
