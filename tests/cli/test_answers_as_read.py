"""Designs for which an answer could look better than it is, or tell what did not happen."""

import pytest
from running import quorate

PAIR = """
version = "2019"
sites = ["A", "B", "C"]
nodes = [{ name = "H1", site = "A" }, { name = "H2", site = "B" }]
quorum.mode = "node-and-file-share-majority"
witness.site = "C"
"""


@pytest.fixture
def check(tmp_path):
    def checked(text, claim, *more):
        file = tmp_path / "pair.toml"
        file.write_text(text, encoding="utf-8")
        return quorate("check", file, "--claim", claim, *more)

    return checked


@pytest.mark.parametrize(
    ("sites", "said"),
    [
        (["A"], "Without the site A, G can reach no copy of D."),
        (["C"], "Without the site C, G can reach no copy of D."),
        (["A", "C"], "PROVED"),
    ],
)
def test_data_is_lost_with_a_site_even_if_that_has_no_nodes(check, sites, said):
    stored = f"""
    storage = [{{ name = "D", sites = {sites} }}]
    groups = [{{ name = "G", resources = [{{ name = "D", kind = "disk" }}] }}]
    """
    assert said in check(PAIR + stored, "data-in-reach").stdout


@pytest.mark.parametrize("key", ["anti_affinity", "apart_by_rule"])
def test_groups_avoid_each_other_however_they_spell_the_name(check, key):
    groups = f"""
    groups = [
        {{ name = "One", {key} = ["SQL"], resources = ["a"] }},
        {{ name = "Other", {key} = ["sql"], resources = ["b"] }},
    ]
    """
    assert "REFUTED" in check(PAIR + groups, "never-together").stdout


def test_a_risk_that_names_a_node_in_two_spellings_is_refused(check):
    run = check(PAIR + 'risks = [{ name = "R", nodes = ["H1", "h1"] }]', "survives-risk(R)")
    assert run.returncode == 2
    assert "is given twice" in run.stderr


def test_a_promise_about_a_fault_that_cannot_happen_is_noted(check):
    alone = 'nodes = ["N"]\nquorum.mode = "node-majority"\nsurvives.partition = 1'
    assert "0 ways to split it; nothing is checked" in check(alone, "recovers").stdout


NEVER_RESTARTED = 'groups = [{ name = "G", resources = [{ name = "app", restart = "none" }] }]'


def test_what_a_proof_excuses_on_healthy_nodes_stands_beside_it(check):
    said = check(PAIR + NEVER_RESTARTED, "completes").stdout
    assert "PROVED if app (never restarted) may stay failed" in said


def test_a_reboot_is_not_called_a_crash(check):
    promise = 'survives.in_order = [{ faults = ["reboot", "witness"] }]'
    said = check(PAIR + promise, "survives-reboot-then-witness").stdout
    assert "rebooted and the witness failed" in said


@pytest.mark.parametrize("suffix", ["svg", "dot"])
def test_a_file_with_the_name_of_a_picture_is_not_removed(check, tmp_path, suffix):
    own = tmp_path / f"no-split-brain--pair.{suffix}"
    own.write_text("mine", encoding="utf-8")
    assert check(PAIR, "no-split-brain", "-o", tmp_path).returncode == 0
    assert own.read_text(encoding="utf-8") == "mine"
