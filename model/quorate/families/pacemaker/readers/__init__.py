"""Reads the files of a Pacemaker cluster.

`pasted` sorts texts by their form. `elements`, `crm`, `pcs` and `status` turn each into the
elements of a CIB. `cib` evaluates those as Pacemaker does, and `resources` and `constraints`
convert them. `files` puts a cluster together. Every command loads this module, so it imports the
others late.
"""

# ruff: noqa: PLC0415

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.checker.family import ConfigFile, Family, Loaded
from quorate.checker.files import shown
from quorate.families.pacemaker.readers.forms import CIB_FORMS, Form, cibs_in, form_of, forms_of

if TYPE_CHECKING:
    from quorate.families.pacemaker.config import Config


def _groups(paths: Sequence[Path], instead: Form | None = None) -> Iterator[list[Path]]:
    """Each CIB with the other files that can only be of its cluster: all, if there is one CIB and
    no second corosync.conf, or else those in its folder or with its stem. Without any, a file of
    the form `instead` stands for it."""
    forms = {path: form for path, form in forms_of(paths).items() if form != "commands"}
    cibs = [path for path, form in forms.items() if form in CIB_FORMS]
    cibs = cibs or [path for path, form in forms.items() if form == instead]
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
        return form_of(path, head) in (*CIB_FORMS, "sbd", "status", "commands")

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        return [group for group in _groups(paths, "status") if group[1:]]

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
        from quorate.families.pacemaker.readers.export import export_script

        return export_script()
