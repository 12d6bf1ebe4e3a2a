"""Turns the bytes of an input into the text that every recogniser and reader sees."""

import re

lazy import chardet

WINDOWS_1252 = "cp1252"

_ENCODINGS = ("ascii", "utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "cp1252")
"""PowerShell and Notepad write these. With more code pages, chardet misreads Western names."""
_FENCED = r"(\s*+)```\w*+([^`]*+)(?:```\s*)?"
_TERMINAL_CODE = re.compile(r"\x1b\[[\d;?]*+[mhlK]|\x1b\]0;[^\x07\x1b]*+\x07")
"""Colours, modes and the window's title."""
_PUTTY_HEADING = re.compile(r"(?:=~){11}= PuTTY log [\d.: ]++(?:=~){11}=")


def encoding_of(content: bytes) -> str:
    """Return the name of the codec. Binary content gets UTF-8, in which it fails to decode."""
    result = chardet.detect(
        content,
        max_bytes=len(content) + 1,
        include_encodings=_ENCODINGS,
        no_match_encoding=None,
        compat_names=False,
    )
    return result["encoding"] or "utf-8"


def plain(text: str) -> str:
    """Remove what editors, terminals, mails and web pages add to a text.

    Files that were joined have a byte order mark each, and Excel for macOS ends lines with CR.
    """
    text = text.replace("\ufeff", "").replace("\u00a0", " ")
    text = text.replace("\r\r\n", "\n").replace("\r\n", "\n")
    if "\n" not in text.rstrip():
        text = text.replace("\r", "\n")
    if "```" in text[:100] and (fenced := re.fullmatch(_FENCED, text)):
        text = fenced[1] + fenced[2]
    return _TERMINAL_CODE.sub("", _PUTTY_HEADING.sub("", text))
