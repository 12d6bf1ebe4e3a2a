"""Every property declares which doubts reach it, and all of them reach an undeclared property."""

from dataclasses import replace
from fnmatch import fnmatchcase

import pytest

import quorate
from quorate.checker.installed import families
from quorate.checker.property_types import (
    Independent,
    fault_kind,
    is_covered,
    is_guarantee,
    type_of,
)
from quorate.checker.qualifiers import Effect
from quorate.families.patroni import claims as patroni_claims
from quorate.families.windows.groups.claims.names import OF_GROUPS
from quorate.families.windows.membership.claims.names import OF_MEMBERSHIP
from tests.families.edited import FAMILIES, example
from tests.families.note_cases import CASES

BUILT_IN = ("windows", "corosync", "pacemaker", "proxmox", "etcd", "patroni", "sentinel")
REQUIREMENTS = ("survives-site(1)", "survives-partition(1)", "survives-crash-then-isolation")


@pytest.mark.slow
@pytest.mark.parametrize("name", BUILT_IN)
def test_every_property_of_the_examples_is_declared(name):
    family, names = families()[name], set()
    for path in (FAMILIES / name / "examples").iterdir():
        config = quorate.load(path).config
        for requirement in REQUIREMENTS:
            config = family.promising(config, requirement) or config
        names |= {c.name for c in (*family.claims(config), *family.claims_on_request(config))}
    assert len(names) > 5
    assert {name for name in names if type_of(name, family.property_types) is None} == set()


def test_every_name_that_a_windows_file_can_use_is_declared():
    assert {*OF_MEMBERSHIP, *OF_GROUPS} <= families()["windows"].property_types.keys()


@pytest.mark.parametrize("name", BUILT_IN)
def test_a_property_is_doubted_as_properties_that_exist(name):
    known = {key for family in BUILT_IN for key in families()[family].property_types}
    for declared in families()[name].property_types.values():
        assert isinstance(declared.doubted_as, Independent) or {*declared.doubted_as} <= known


@pytest.mark.slow
@pytest.mark.parametrize(
    ("package", "note_id", "expected"),
    [
        pytest.param(package, note_id, expected, id=f"{package}: {note_id}")
        for package, groups in CASES.items()
        for expected, cases in groups.items()
        for note_id in [*cases][:2]
    ],
)
def test_a_copy_under_another_name_keeps_the_doubt(tmp_path, package, note_id, expected):
    effect, title = expected
    folder = tmp_path / "cluster"
    path = CASES[package][expected][note_id].save(folder)
    loaded = quorate.load(path, next(folder.glob("given.with.toml"), None))
    [claim] = (claim for claim in loaded.family.claims(loaded.config) if claim.title == title)
    effects = {limit.effect for limit in loaded.qualifiers(replace(claim, name="undeclared"))}
    assert effects if effect is Effect.CONDITION else effects - {Effect.CONDITION}


@pytest.mark.slow
@pytest.mark.parametrize(("parameter", "exit_code"), [("max_connections", 0), ("novelty", 3)])
def test_an_undeclared_property_is_unknown_beside_an_unknown_setting(
    tmp_path, monkeypatch, parameter, exit_code
):
    declared = patroni_claims.own_claims

    def with_copy(family, config):
        yield from declared(family, config)
        yield family.claim(config, "no_dual_activity_under_patroni", name="one-writer")

    monkeypatch.setattr(patroni_claims, "own_claims", with_copy)
    given = example("patroni-synchronous").sub(
        r"(?m)^postgresql:\n(?=  use_pg_rewind)", f"\\g<0>  parameters:\n    {parameter}: 100\n"
    )
    report = quorate.check(
        given.save(tmp_path / "db"), claims=["one-writer"], limits=quorate.Limits(processes=1)
    )
    assert report.exit_code == exit_code


@pytest.mark.parametrize(
    ("name", "pattern", "is_reached"),
    [
        ("no-dual-activity-after-freeze", "no-dual-activity", True),
        ("no-dual-activity-after-freeze", "no-dual-activity-after-freeze", True),
        ("no-dual-activity", "no-dual-activity-after-freeze", False),
        ("no-lost-write(one-failover-no-lag)", "no-lost-write", True),
        ("no-lost-write-after-kill", "no-loss-on-restart", True),
        ("survives-cut(A - B)", "survives-partition", True),
        ("no-split-brain", "survives-*", False),
    ],
)
@pytest.mark.parametrize("has_table", [True, False])
def test_a_plugin_without_a_table_has_the_same_rules(name, pattern, is_reached, has_table):
    types = families()["patroni"].property_types if has_table else None
    assert is_covered(name, [pattern], types) is is_reached


def test_an_undeclared_property_is_a_guarantee_about_no_single_fault():
    types = families()["patroni"].property_types
    assert is_guarantee("one-writer-after-crash", types)
    assert fault_kind("one-writer-after-crash", types) is None
    assert (is_guarantee("one-writer-after-crash", None), fault_kind("a-after-crash")) == (
        False,
        "crash",
    )


@pytest.mark.parametrize("name", ["can-run-after-partition", "no-dual-activity-after-freeze"])
def test_a_windows_setting_reaches_the_variant_that_it_names(tmp_path, name):
    entry = f'setting = "X"\ntouches = "groups"\nwhy = "it is new"\nclaims = ["{name}"]'
    given = example("failover-cluster-instance.toml").add("*.toml", f"[[unmodelled]]\n{entry}")
    loaded = quorate.load(given.save(tmp_path / "cluster"))
    family, config = loaded.family, loaded.family.promising(loaded.config, "survives-partition(1)")
    claims = (*family.claims(config), *family.claims_on_request(config))
    unknown = {claim.name for claim in claims if family.why_unknown(config, claim)}
    assert unknown
    assert all(fnmatchcase(found, f"{name}*") for found in unknown)


def test_an_acceptance_can_name_the_fault_that_the_table_declares(tmp_path):
    entry = 'property = "reset-needs-quorate-side"\nfault = "partition pve1 pve2"\nreason = "known"'
    given = example("proxmox-pair").add("cluster.with.toml", f"[[accept]]\n{entry}")
    loaded = quorate.load(given.save(tmp_path / "pve"))
    [acceptance] = loaded.family.acceptances(loaded.config)
    assert acceptance.fault.kind == "partition"
