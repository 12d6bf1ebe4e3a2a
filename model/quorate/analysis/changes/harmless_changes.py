"""Tells whether two revisions of a cluster differ only in passwords and harmless settings.

The readers record each setting that they look up. The harmless ones are removed from the text of
both revisions, and everything that remains must be equal.
"""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.selection import Selection
from quorate.errors import InputError
from quorate.families.kit.settings import NESTED_VALUE, Lookup, recording_lookups
from quorate.inputs.arguments import read_as_one
from quorate.inputs.footprint import cluster_contents, files_of
from quorate.inputs.found import settings_text

_PASSWORD = re.compile(
    r"""(?ix)
    ( auth-pass\ \S+\  | -cli\ (?:\S+\ ){0,6}?-a\  | ://[\w.-]*:(?=[^\s/]+@)
    | pcs\ \w+\ auth\ .{0,500}?-p\  | echo\ (?:["']?\w+:)?(?=\S+\ ?\|\ ?(?:sudo\ )?(?:ch)?passwd)
    | (?:-AccessKey|ConvertTo-SecureString)[ ]
    | (?:passw(?:or)?d|(?:require|[_-])pass|(?:master|primary|cli_)auth)
      (?:"\ value=|\n\ +value:\ |["']?(?:\ *[:=]\ *|\ +)) )
    ["']?(?!(?:yes|no|on|off|true|false|null|\d)\b)(\w[\w!%*+./=?^~#@-]*+)["']?(?![(:])
    """
)
"""Matches what introduces a password, and then the password. A switch or a variable is none."""
_WITHOUT_EFFECT = re.compile(
    r"""(?mx)^\ *
    (?: - | pcs\ property\ set | crm\ configure\ property  # Its only setting was harmless.
    | (?:Write-Host|Write-Verbose|Start-Sleep|Set-ClusterLog|sleep) \ [^(){};&|>`\n]*
    | (?:sudo\ )?(?:dnf|yum|zypper|apt(?:-get)?)\ (?:-\S+\ )*install\ [\w\ -]*
    | echo\ ["'][=* -]*[A-Z][a-z][^(){};&|>`=\n]*  # a message for people
    )?\ *(?:\n|\Z)"""
)


def reading(loaded: Loaded[Any]) -> object:
    """Return all that the reader made of the files, without line numbers."""
    notes = [(note.id, note.about, bool(note.accepted)) for note in loaded.notes_as_accepted()]
    claims = [(c.title, c.expectation, c.given) for c in Selection.of(loaded).claims()]
    family, config = loaded.family, loaded.config
    settings = re.sub(r"\bline \d+", "", settings_text(loaded))
    return settings, notes, claims, family.safeguards(config), family.objectives(config)


@dataclass(frozen=True)
class Inventory:
    """The `contents` of a cluster's files, and the settings that its reader has looked up."""

    reading: object
    files: Mapping[Path | str, Path]
    contents: Mapping[Path | str, object]
    lookups: Counter[Lookup]

    @classmethod
    def of(cls, loaded: Loaded[Any]) -> Inventory:
        sources = [loaded.source, *loaded.others]
        with recording_lookups() as lookups, suppress(InputError):
            read_as_one(sources, loaded.supplement)
        return cls(reading(loaded), files_of(loaded), cluster_contents(loaded), lookups)

    def significant_changes(self, other: Inventory) -> list[Path] | None:
        """Return None if only harmless things differ, or else the `other` files that do."""
        nested = [one for one in self.lookups if one.value == NESTED_VALUE]
        changed = [*(self.lookups - other.lookups), *(other.lookups - self.lookups), *nested]
        # A key may be harmless in one section, and matter in another.
        other_keys = {one.key for one in changed if one.outcome != "harmless"}
        harmless = [one for one in changed if one.key not in other_keys]
        old, new = self._rest(harmless), other._rest(harmless)
        if (self.reading, old) == (other.reading, new):
            return None
        return [file for key, file in other.files.items() if old.get(key) != new.get(key)]

    def _rest(self, harmless: Sequence[Lookup]) -> Mapping[Path | str, object]:
        """Return the contents without the `harmless` settings, and with a number for each password.

        The numbers stay the same only if a password is replaced everywhere alike.
        """
        numbers: dict[str, int] = {}

        def numbered(match: re.Match[str]) -> str:
            return f"{match[1]}<{numbers.setdefault(match[2], len(numbers))}>"

        rest = dict(self.contents)
        for key in sorted(rest, key=str):
            if isinstance(text := rest[key], str):
                text = re.sub(r" *\\\n\s*|(?<=\S)  +", " ", text)
                for setting in harmless:
                    text = _without_setting(text, setting)
                rest[key] = _PASSWORD.sub(numbered, _WITHOUT_EFFECT.sub("", text)).rstrip()
        return rest


def _without_setting(text: str, setting: Lookup) -> str:
    """Remove a setting in any of the syntaxes that the readers know."""
    key = re.sub(r"\\-|_", "[-_]", re.escape(setting.key))
    if re.search(rf"(?:\$\{{?|\{{[{{%][^}}\n]*\b){key}\b", text):
        return text  # Another setting uses this value.
    if setting.value == NESTED_VALUE:
        # An anchor would let another setting use a part of the value.
        return re.sub(rf"(?m)^( *){key}:[^&\n]*(?:\n\1[ -][^&\n]*)*$", "", text)
    value = rf"""["']?{re.escape(setting.value)}["']?"""
    name = rf"(?:(?:ETCD|PATRONI)_(?:\w+_)?)?{key}"
    forms = (
        rf'<nvpair (?:id="[^"]*" )?name="{key}" value={value}(?: id="[^"]*")? ?/>',
        rf"^ *(?:- name: {name}\n *value|(?:export )?{name}) *[:=] *{value}(?: +#.*)?$",
        rf"^\t+{key}:? {value}$|^(?:sentinel )?{key} {value}[\w .-]*$",
        rf"""(?:\s+|(?<=["']))(?:--{key}[= ]|{name}=){value}(?=[\s,>\]]|$)""",
    )
    text = re.sub(f"(?im){'|'.join(forms)}", "", text)
    for section in map(re.escape, reversed(setting.name.split(".")[:-1])):
        text = re.sub(rf"(?m)^( *){section}(?: *\{{\s*\}}|:$(?!\n+\1[ -]))", "", text)
    return text
