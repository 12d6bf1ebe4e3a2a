"""The same files get the same answer as arguments, in a folder and in one transcript.

The answers are compared before any solver runs, which is where the three forms can differ.
"""

import re
from pathlib import Path, PurePosixPath
from typing import NamedTuple

import pytest

from benchmarks.databases import written
from quorate.analysis.check import read_for_check
from quorate.checker.claim import Expectation
from quorate.checker.qualifiers import why_unproved
from quorate.checker.selection import Selection
from quorate.checker.specs.files import Settings
from quorate.checker.status_only import STATUS_ONLY
from quorate.errors import InputError
from quorate.inputs.present_state import with_state
from tests.families import health_outputs
from tests.families.edited import FAMILIES, example
from tests.families.lone_statuses import CASES, DEGRADED, DOWN
from tests.sweeping import more

pytestmark = pytest.mark.slow

LINUX = ("corosync", "pacemaker", "proxmox")
FAMILIES_OF_COMMANDS = {
    "etcdctl": ("etcd", "patroni"),
    "patronictl": ("patroni",),
    "-cli": ("sentinel",),
    "^(pcs|crm)": ("pacemaker",),
    "^(pvecm|ha-manager|ceph)": ("proxmox",),
    "^Get-": (),
    "": LINUX,
}
QUORUM = next(case for case in CASES if case.command == "corosync-quorumtool")


class Status(NamedTuple):
    command: str
    text: str
    state: str | None
    """The state that the status shows alone, if the sample states it."""

    @property
    def families(self):
        matches = (
            own for sign, own in FAMILIES_OF_COMMANDS.items() if re.search(sign, self.command)
        )
        return next(matches)


def of_members():
    for case in CASES:
        yield Status(case.command, case.pasted, case.state)
        for edit, state in case.edits.items():
            yield Status(case.command, case.pasted.replace(*edit, 1), state)


def of_components():
    for sample in health_outputs.SAMPLES:
        pasted = f"{health_outputs.PROMPT}{sample.command}\n{sample.text}"
        yield Status(sample.command, pasted, None)
        for old, new in sample.faults.items():
            yield Status(sample.command, new.join(pasted.rsplit(old, 1)), None)


STATUSES = {"members": [*of_members()], "components": [*of_components()]}
every_kind = pytest.mark.parametrize("kind", ["members", *more(["components"])])


class Answer(NamedTuple):
    may_pass: bool
    states: frozenset[str]


REFUSED = Answer(False, frozenset({"refused"}))


def answer(*paths):
    try:
        inputs = read_for_check(paths, None, Settings(), None)
    except InputError:
        return REFUSED
    if inputs.unreadable:
        return REFUSED
    clusters = [*map(with_state, inputs.loaded)]
    states = frozenset(
        loaded.unhealthy_state.state for loaded in clusters if loaded.unhealthy_state
    )
    return Answer(all(map(may_pass, clusters)), states & {DOWN, DEGRADED})


def may_pass(loaded):
    if loaded.family is STATUS_ONLY or loaded.state_prevents_pass or loaded.defects:
        return False
    required = (c for c in Selection.of(loaded).claims() if c.expectation is Expectation.HOLDS)
    return not any(why_unproved(loaded.qualifiers(claim)) for claim in required)


def transcript(files):
    parts = []
    for name, text in files.items():
        path = PurePosixPath(name)
        if re.search(r"(?m)^root@", text):
            parts.append(text)
        elif "storage.cfg" in files:
            parts.append(f"{health_outputs.PROMPT}cat /etc/pve/{path}\n{text}")
        else:
            parts.append(f"root@{path.parent.name or 'a'}:~# cat {path.name}\n{text}")
    if "storage.cfg" in files:
        # Unlike a folder, a transcript has to show that a file does not exist.
        for name in sorted({"ha/rules.cfg", "ha/groups.cfg", "datacenter.cfg"} - files.keys()):
            error = f"cat: /etc/pve/{name}: No such file or directory"
            parts.append(f"{health_outputs.PROMPT}cat /etc/pve/{name}\n{error}\n")
    return "\n".join(parts)


def answers(files, folder):
    """Return the answer in each form. A settings file stays a file of its own."""
    settings = {name: text for name, text in files.items() if name.endswith(".toml")}
    texts = {name: text for name, text in files.items() if name not in settings}
    written(folder / "files", files)
    written(folder / "pasted", {"all.txt": transcript(texts), **settings})
    return {
        "arguments": answer(*(folder / "files" / name for name in files)),
        "folder": answer(folder / "files"),
        "transcript": answer(*sorted((folder / "pasted").iterdir())),
    }


def disagreements(inputs, folder):
    for number, (status, files) in enumerate(inputs):
        # A status that names another cluster is checked separately, unless it is pasted.
        text = re.sub(r"(?m)^Name:.*\n", "", status.text) if files else status.text
        by_form = answers({**files, "saved.txt": text}, folder / str(number))
        is_wrong = status.state == DOWN and any(own.may_pass for own in by_form.values())
        if is_wrong or len({*by_form.values()}) > 1:
            yield status.command, status.state, [*files], by_form


@every_kind
def test_statuses_without_a_configuration(kind, tmp_path):
    inputs = [(status, {}) for status in STATUSES[kind]]
    # Two files with votes are two clusters, because nothing shows that they belong together.
    others = (s for s in STATUSES[kind] if "Quorate:" not in s.text and {*s.families} & {*LINUX})
    inputs += ((status, {"votes.txt": QUORUM.pasted}) for status in others)
    assert not [*disagreements(inputs, tmp_path)]


def examples():
    """The examples of a family have the same kinds of file, so CI takes the first."""
    for family in (*LINUX, "etcd", "patroni", "sentinel"):
        first, *others = sorted(path.name for path in Path(FAMILIES, family, "examples").iterdir())
        yield family, first
        yield from more((family, name) for name in others)


@every_kind
@pytest.mark.parametrize(("family", "name"), [*examples()])
def test_statuses_beside_an_example(family, name, kind, tmp_path):
    files = example(name).files()
    inputs = [(status, files) for status in STATUSES[kind] if family in status.families]
    assert not [*disagreements(inputs, tmp_path)]
