"""Puts names, numbers and lists into sentences. Every character of a name stays visible, and
different names look different."""

import os
import re
import shlex
import unicodedata
from collections import Counter
from collections.abc import Callable, Collection, Sequence

LONGEST = 80
"""Longer names are shortened in the middle, because generated names differ most at their ends."""

LISTED = 6
"""Lists of more names than this are abbreviated."""

_NOT_ASCII_TEXT = re.compile(r"[^\n\t -~]")
_LOG_COMMAND = re.compile(r"^[^\S\n]*::|##[A-Za-z]{0,16}\[", re.MULTILINE)
"""`::error::` and `##[error]` of GitHub Actions, `##vso[` of Azure Pipelines, and the like."""

MASK = "***"
_NAME = re.compile(r"(?:\$\{\w++\}|[^!-~]|[A-Za-z0-9_.,/\\()\[\]<>'$+-]|[:#](?![^\W\d]))*|\W*")
_VALUE = r"""(?:(?:"[^"\n]*"|'[^'\n]*'|\{[^}\n]*\})(?:\S*\w\S?)?|\S*[^\s'",;.)\]])"""
_SECRET_KEY = r"""
    pass(?:word|wd|phrase) | (?<![a-z])(?:pass|sig) | pwd | secret | signature
    | (?:account|access|api|secret|private)[_-]?key | (?<=[?&])(?:key|code|auth)
    | (?<!cluster-)token (?![ ]?=[ ]?\d{1,6}\b)  # In corosync, the token is a timeout.
"""
_CREDENTIALS = re.compile(
    rf"""
    (?:(?<=\w://)|(?<=\w\w:/)(?!/)) \S{{1,2000}} (?=@)  # a URL's login; a path keeps one slash
    | (?<=\w:) (?<!systemd:) (?<!service:) [^\s/\\]{{1,200}} (?=@(?!sha256:))  # user:password@
    | (?<=[\w/]\?) [\w-]+={_VALUE}  # a URL's query
    | (?P<key> (?:;\w+|pass|{_SECRET_KEY})= ) {_VALUE}
    """,
    re.VERBOSE | re.IGNORECASE,
)
_SECRET = re.compile(
    rf"""
    ((?:{_SECRET_KEY}) [ ]?=[ ]?) .+  # Any character may be part of the secret, so the rest goes.
    | (//) (?-i:(?![a-z_.-]{{1,16}}\d?@)) [^\s/:@]+ (?=@)  # a token in place of a URL's user
    | (//[^\s/:\[]*:) (?!\d+[/,;.)\s]) .{{1,2000}} (?=@)  # a URL's password, but not its port
    # user:password@, but no unit, iSCSI name, IP address, time, path or image digest
    | (?<![\w:.$/-]) (?!(?:systemd|service|lsb|mailto):|iqn\.|[\d.]+:|[\da-f]*:[\da-f]*:)
      ((?:\w+/)?[\w.$-]+:) (?-i:(?![/\\]|[a-z\d_.-]+/[a-z\d_./-]+@)) \S{{1,200}} (?=@(?!sha256:))
    """,
    re.VERBOSE | re.IGNORECASE | re.DOTALL,
)
_LABELLED_SECRET = re.compile(r"(?i)((?:account|access)key:? |(?:password|secret|/user): ?).+")


def masked(value: str) -> str:
    """Mask the password, key or signature in a value that was read. Unlike `without_credentials`,
    this leaves a value alone if it merely has the form of a URL or a connection string."""
    return _SECRET.sub(rf"\1\2\3\4{MASK}", value) if "@" in value or "=" in value else value


def without_credentials(text: str) -> str:
    """Mask the credentials in the URLs and connection strings of a message."""
    return _CREDENTIALS.sub(rf"\g<key>{MASK}", text) if "@" in text or "=" in text else text


def masked_label(name: str) -> str:
    """Mask all that may be a credential, in a name that nothing is compared with."""
    return without_credentials(masked(_LABELLED_SECRET.sub(rf"\1{MASK}", name)))


def name_or_mask(value: str) -> str:
    """Return a rejected value if it could be a mistyped name, number or path, or else a mask."""
    return value if _NAME.fullmatch(value) else MASK


def inert(text: str) -> str:
    """Lines of text without anything that a terminal or the log of a build server would obey.

    The escapes are those of JSON, so a JSON document has the same value afterwards.
    """
    text = _NOT_ASCII_TEXT.sub(_json_escape, text)
    return _LOG_COMMAND.sub(lambda match: f"{match[0][:-1]}\\u{ord(match[0][-1]):04x}", text)


def without_log_commands(markup: str) -> str:
    """The same for the commands in XML or DOT, which have character references."""
    return _LOG_COMMAND.sub(lambda match: f"{match[0][:-1]}&#{ord(match[0][-1])};", markup)


def _json_escape(match: re.Match[str]) -> str:
    character = match[0]
    if character.isprintable() or unicodedata.category(character) == "Zs":
        return character
    return "\\u" + character.encode("utf-16-be", "surrogatepass").hex(" ", 2).replace(" ", "\\u")


def escaped(text: str) -> str:
    """`text` with all invisible characters as Python escapes. This includes characters that reorder
    text, so that no name can pass for another."""
    if text.isprintable():
        return text
    return "".join(sign if sign.isprintable() else repr(sign)[1:-1] for sign in text)


def shell_word(text: str) -> str:
    """Quote an argument of a suggested command, so that the user's shell passes it on unchanged.

    Double quotes work in sh, PowerShell and cmd, but only for text that none of them expands.
    """
    if os.name == "nt":
        is_plain = not re.search(r'[$`"%\u201c-\u201e]|\\$', text)
        return (
            f'"{text}"' if is_plain else "'" + re.sub("['\u2018-\u201b]", r"\g<0>\g<0>", text) + "'"
        )
    if escaped(text) != text:
        # Reports do not print invisible characters, so the shell has to make them.
        return f"\"$(printf '{''.join(map(_for_printf, text))}')\""
    return shlex.quote(text) if re.search(r'[$`"\\!\u201c-\u201e]', text) else f'"{text}"'


def _for_printf(character: str) -> str:
    if character.isalnum() or character in "./_":
        return character
    return "".join(f"\\{byte:03o}" for byte in os.fsencode(character))


def shortened(text: str, fits: Callable[[str], bool]) -> str:
    """`text`, or as much of its two ends as `fits`, with an ellipsis between them."""
    if fits(text):
        return text
    for kept in range(len(text) - 1, 1, -1):
        head = (kept + 1) // 2
        candidate = f"{text[:head]}…{text[len(text) - (kept - head) :]}"
        if fits(candidate):
            return candidate
    return f"{text[:1]}…"


def distinct_forms(names: Sequence[str], fits: Callable[[str], bool]) -> dict[str, str]:
    """A visible form of each name that `fits`. No two forms look alike: where they would, the names
    get their number in the configured order."""
    numbered: set[str] = set()
    while True:
        forms = {
            name: _form(name, f" (#{number})" if name in numbered else "", fits)
            for number, name in enumerate(names, 1)
        }
        looks = {name: unicodedata.normalize("NFKC", form) for name, form in forms.items()}
        common = Counter(looks.values())
        alike = {name for name, look in looks.items() if common[look] > 1} - numbered
        if not alike:
            return forms
        numbered |= alike


def _form(name: str, suffix: str, fits: Callable[[str], bool]) -> str:
    return shortened(escaped(name), lambda text: fits(text + suffix)) + suffix


def quoted(form: str) -> str:
    """`form`, in quotation marks if its place in a sentence would be unclear without them."""
    form = without_credentials(form)
    words = f" {form} "
    has_odd_spaces = form != form.strip() or "  " in form
    has_separator = any(mark in form for mark in ',;:"') or " and " in words or " to " in words
    plain = not (has_odd_spaces or has_separator or form.isdigit())
    return form if plain else '"' + form.replace('"', '\\"') + '"'


def enumerated(words: Sequence[str], last: str = "and") -> str:
    """Joins words as "A", "A and B" or "A, B and C". `last` is the conjunction."""
    if len(words) < 2:
        return "".join(words)
    return f"{', '.join(words[:-1])} {last} {words[-1]}"


def abridged(words: Sequence[str], most: int, rest: str = "more") -> list[str]:
    """The first `most` words, and how many others there are. With `enumerated`, this gives "A, B
    and 3 more"."""
    left_out = len(words) - most
    return [*words[:most], f"{left_out} {rest}"] if left_out > 0 else [*words]


def written(text: str) -> str:
    """Free text, such as a title or the name of a cluster, on one line and with visible
    characters."""
    return shortened(escaped(text), lambda form: len(form) <= 2 * LONGEST)


def number_of(count: int, noun: str) -> str:
    """Returns the count with its noun, as in "1 vote", "2 votes" or "2 properties"."""
    plural = re.sub(r"(?<![aeiou])y$", "ie", noun) + "s"
    return f"{count} {noun if count == 1 else plural}"


def agreeing(members: Collection[object], singular: str, plural: str) -> str:
    """The form for one member or for several."""
    return singular if len(members) == 1 else plural


def capital(text: str) -> str:
    return text[:1].upper() + text[1:]


def but_here(mutant: str | None) -> str:
    """The end of a sentence, about a rule that is broken on purpose; empty if there is none."""
    return f", but here {written(mutant)}" if mutant else ""


def not_allowed(mutant: str | None) -> str:
    """A sentence about a step that is possible only because that rule is broken."""
    here = but_here(mutant)
    return f"The rules do not allow this{here}." if here else "This is against the rules."
