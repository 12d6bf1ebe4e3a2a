"""Every note declares its effect on the verdicts, and has that effect on a real property."""

import ast
import re
from fnmatch import fnmatchcase
from importlib import import_module
from itertools import chain
from pathlib import Path

import pytest

import quorate
from quorate.checker.installed import families
from quorate.checker.note_types import COMMON_NOTES, InConfig, NoEffect
from quorate.checker.qualifiers import Effect
from quorate.families.glossary.notes import tables
from quorate.inputs.loading import read_cluster
from tests.families.note_cases import CASES

SOURCE = Path(quorate.__file__).parent
PACKAGES = {
    "windows": ["windows"],
    "corosync": ["corosync"],
    "pacemaker": ["pacemaker", "corosync"],
    "proxmox": ["proxmox", "corosync"],
    "etcd": ["etcd", "kit/databases", "deployment"],
    "patroni": ["patroni", "etcd", "kit/databases", "deployment"],
    "sentinel": ["sentinel", "kit/databases", "deployment"],
}


def ids_below(folder):
    """The ids of the notes that the code in a folder creates."""
    for path in folder.rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        if not re.search(r"checker\.notes import|TimerRule|defect|Slip|\.unhealthy\(", source):
            continue
        for call in (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Call)):
            given = [keyword.value for keyword in call.keywords if keyword.arg == "id"]
            given += call.args[:1] if getattr(call.func, "id", "") == "TimerRule" else []
            assert given or getattr(call.func, "id", "") != "Note", f"{path}:{call.lineno}"
            choices = [(v.body, v.orelse) if isinstance(v, ast.IfExp) else (v,) for v in given]
            yield from (one.value for one in chain(*choices) if isinstance(one, ast.Constant))


@pytest.mark.slow
@pytest.mark.parametrize("family", PACKAGES)
def test_every_note_of_a_family_declares_its_effect(family):
    used = {id for package in PACKAGES[family] for id in ids_below(SOURCE / "families" / package)}
    assert used - {*families()[family].note_types, *COMMON_NOTES} == set()


@pytest.mark.slow
def test_the_tables_have_exactly_the_ids_in_use():
    assert {id for _, table in tables() for id in table} == {*ids_below(SOURCE)}


def table_of(package):
    if package == "common":
        return COMMON_NOTES
    return import_module(f"quorate.families.{package}.note_types").NOTES


def load(given, folder):
    path = given.save(folder)
    settings = next(folder.glob("given.with.toml"), None)
    if named := [*folder.glob("named.sql")]:
        return read_cluster([path, *named], settings, "check")
    return quorate.load(path, settings)


def qualifiers(loaded, title):
    [claim] = (claim for claim in loaded.family.claims(loaded.config) if claim.title == title)
    return loaded.qualifiers(claim)


def test_every_note_that_limits_a_proof_has_a_case():
    assert [*map(table_of, CASES)] == [table for _, table in tables()]
    for package, groups in CASES.items():
        limiting = {
            id
            for id, note in table_of(package).items()
            if not isinstance(note.effect, NoEffect)
            and not (isinstance(note.effect, InConfig) and note.effect.outcome == "fail")
        }
        assert {id for cases in groups.values() for id in cases} == limiting, package


@pytest.mark.slow
@pytest.mark.parametrize(
    ("package", "id", "expected"),
    [
        pytest.param(package, id, expected, id=f"{package}: {id}")
        for package, groups in CASES.items()
        for expected, cases in groups.items()
        for id in cases
    ],
)
def test_a_note_limits_a_real_property(tmp_path, package, id, expected):
    effect, title = expected
    given = CASES[package][expected][id]
    loaded = load(given, tmp_path / "cluster")
    assert id in {note.id for note in loaded.notes}
    declared = {**COMMON_NOTES, **loaded.family.note_types}[id].effect
    assert declared == table_of(package)[id].effect
    found = qualifiers(loaded, title)

    if isinstance(declared, InConfig):
        # These qualifiers have no id, so compare with the same input before it caused the note.
        before = load(given.before, tmp_path / "before")
        assert id not in {note.id for note in before.notes}
        known = {limit.text for limit in qualifiers(before, title)}
        assert effect in {
            limit.effect for limit in found if not limit.id and limit.text not in known
        }
        assert declared.outcome == ("conditional" if effect is Effect.CONDITION else "unknown")
        name = re.split("[( ]", title)[0]
        assert any(fnmatchcase(name, pattern) for pattern in declared.properties)
    else:
        assert {limit.effect for limit in found if limit.id == id} == {effect}
        # The property would be provable without the note. The exceptions always come with an
        # unmodelled setting.
        others = {limit.effect for limit in found if limit.id != id}
        assert others <= {Effect.CONDITION} or id in {
            "witness-not-read",
            "witness-unknown",
            "address-in-one-subnet",
            "rejected-config",
            "no-takeover",
            "no-spare-secondary",
        }


@pytest.mark.slow
@pytest.mark.parametrize(
    "id", ["node-down", "witness-offline", "current-votes", "quorum-forced", "unhealthy"]
)
def test_a_fault_that_is_accepted_becomes_a_condition(tmp_path, id):
    unhealthy = CASES["windows"][Effect.NO_PROOF, "survives-crash(1)"][id]
    accepted = unhealthy.add("given.with.toml", f'accept = [{{ note = "{id}", reason = "known" }}]')
    limits = qualifiers(load(accepted, tmp_path), "survives-crash(1)")
    assert {limit.effect for limit in limits if limit.id == id} == {Effect.CONDITION}
