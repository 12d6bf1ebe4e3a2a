"""Reads the files of a Pacemaker cluster.

`elements`, `crm` and `pcs` turn each form of the configuration into the elements of a CIB. `cib`
evaluates those as Pacemaker does, and `resources` and `constraints` convert them. `files` puts a
cluster together. Every command loads this module, so it imports the others late.
"""

# ruff: noqa: PLC0415

import re
from collections.abc import Iterable, Iterator, Sequence
from importlib import resources as package_files
from pathlib import Path
from typing import TYPE_CHECKING, Literal, TypeAlias

from quorate.checker.family import ConfigFile, Family, Loaded, head_of
from quorate.checker.files import beginning, shown
from quorate.families.common.votequorum import is_conf, is_status

if TYPE_CHECKING:
    from quorate.families.pacemaker.config import Config

Form: TypeAlias = Literal["xml", "crm", "pcs", "sbd", "corosync", "votes"]
CIB_FORMS: tuple[Form, ...] = ("xml", "crm", "pcs")
"""The one that tells most is first."""

_SIGNS: dict[Form, str] = {
    "pcs": r"Corosync Nodes:|Stonith Devices:|Resource: \S++ \(class=",
    "crm": r"node (?:\$id=\S++ |\d++: )\S|node \S++ \\|primitive [\w.-]++ [\w@:.-]++(?: \\| "
    r"params | op | meta |$)|property (?:\$id=|cib-bootstrap-options:)",
    "xml": r"(?:<\?xml[^>]*+>\s*+)?<(?:!DOCTYPE )?cib[\s>]|<configuration>\s*+<crm_config",
    "sbd": r"(?:export )?SBD_[A-Z_]++=|==Dumping header on disk",
}
_OTHER_SUFFIXES = {".toml", ".json", ".csv", ".md", ".py", ".sh", ".html", ".yml", ".yaml"}
_USUAL_PATHS = (
    "cib.xml",
    "cib.txt",
    "var/lib/pacemaker/cib/cib.xml",
    "sos_commands/pacemaker/crm_report/cib.xml",
    "sos_commands/pacemaker/crm_report/*/cib.xml",
    "sos_commands/pacemaker/pcs_config*",
    "sos_commands/cluster/crm_report/*/cib.xml",
)


def form_of(path: Path, head: bytes) -> Form | None:
    if path.suffix.lower() in _OTHER_SUFFIXES:
        return None
    text = beginning(head, len(head)).replace("\r", "\n")
    for form, sign in _SIGNS.items():
        if re.search(rf"(?m)^[ \t]*+(?:{sign})", text):
            return form
    if is_status(head):
        return "votes"
    if is_conf(path, text.encode("utf-8", "replace")):
        return "corosync"
    names: dict[str, Form] = {"cib.xml": "xml", "sbd": "sbd"}
    return names.get(path.name) if path.is_file() else None


def forms_of(paths: Iterable[Path]) -> dict[Path, Form]:
    return {path: form for path in paths if (form := form_of(path, head_of(path)))}


def cibs_in(folder: Path) -> list[Path]:
    """The forms of the CIB in a folder, or where crm_report and sos put them; the best first."""
    try:
        usual = [path for pattern in _USUAL_PATHS for path in sorted(folder.glob(pattern))]
        if any((folder / name).exists() for name in ("analysis.txt", "description.txt")):
            usual += sorted(folder.glob("*/cib.xml"))
        forms = forms_of([*usual, *sorted(folder.iterdir())])
    except OSError:
        return []
    # The copy on disk has no status.
    return sorted(
        (path for path, form in forms.items() if form in CIB_FORMS),
        key=lambda path: (CIB_FORMS.index(forms[path]), path.match("lib/pacemaker/cib/*")),
    )


def _groups(paths: Sequence[Path]) -> Iterator[list[Path]]:
    """Each CIB with the other files that can only be of its cluster: all, if there is one CIB and
    no second corosync.conf, or else those in its folder or with its stem."""
    forms = forms_of(paths)
    cibs = [path for path, form in forms.items() if form in CIB_FORMS]
    others = [path for path in forms if path not in cibs]
    for cib in cibs:
        near = [path for path in others if path.parent == cib.parent]
        named = [path for path in near if path.stem == cib.stem]
        choices = [others] * (len(cibs) == 1) + [named] * bool(named) + [near, []]
        yield [cib, *next(c for c in choices if [forms[p] for p in c].count("corosync") <= 1)]


class PacemakerFiles(Family["Config"]):
    name = "pacemaker"

    def recognises(self, path: Path, head: bytes) -> bool:
        if path.is_dir():
            return bool(cibs_in(path))
        return form_of(path, head) in (*CIB_FORMS, "sbd")

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        return [group for group in _groups(paths) if group[1:]]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterator[ConfigFile]:
        for first, *others in _groups(files):
            supplement = first.with_name(f"{first.stem}.with.toml")
            yield ConfigFile(first, supplement if supplement in files else None, tuple(others))

    def read(self, path: Path, supplement: Path | None) -> Loaded["Config"]:
        return self.read_together([path], supplement)

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded["Config"]:
        from quorate.families.pacemaker.readers.files import read_files

        config, notes = read_files(paths, supplement)
        first, *others = map(shown, paths)
        beside = shown(supplement) if supplement else None
        return Loaded(self, config, first, tuple(notes), beside, tuple(others))

    def export_script(self) -> str:
        return (package_files.files(__package__) / "export.sh").read_text(encoding="utf-8")
