"""Each role must survive the sequences of faults that the cluster must survive."""

import pytest

import quorate
from quorate.checker.results import Mark
from quorate.families.windows.claims import claims_under

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

PATCH_NIGHT = 'survives.in_order = [{ faults = ["reboot", "crash"] }]'
SITE_THEN_CRASH = 'survives.in_order = [{ faults = ["site", "crash"] }]'
AFTER_PATCH_NIGHT = "can-run-after-reboot-then-crash"
ACCEPTED = 'accept = [{ property = "comes-back-after-crash", group = "Shop", reason = "test" }]'
SHOP = """[[groups]]
name = "Shop"
replicas = [
    { host = "A", commit = "synchronous", failover = "automatic" },
    { host = "B", commit = "synchronous", failover = "automatic" },
    { host = "C", commit = "asynchronous" },
]
resources = [{ name = "Shop", kind = "SQL Server Availability Group" }]
"""
FILES = """storage = [{ name = "Disk", sites = ["North"] }]
[[groups]]
name = "Files"
resources = [{ name = "Disk", kind = "Physical Disk" }]
"""


def rivals(owners, key="anti_affinity"):
    enforced = "failover.enforced_anti_affinity = true\n" if key == "anti_affinity" else ""
    return enforced + "".join(
        f"""[[groups]]
name = "{name}"
{key} = ["pair"]
resources = [{{ name = "{name}", kind = "Generic Service", possible_owners = {[*owners]} }}]
"""
        for name in ("Left", "Right")
    )


def design(folder, *parts):
    sites = {"A": "North", "B": "South", "C": "West", "D": "North", "E": "South", "F": "West"}
    nodes = ", ".join(f'{{ name = "{node}", site = "{site}" }}' for node, site in sites.items())
    file = folder / "cluster.toml"
    file.write_text(f"""version = "2022"
sites = ["North", "South", "West"]
nodes = [{nodes}]
quorum.mode = "node-and-cloud-majority"
witness.name = "W"
{"\n".join(parts)}""")
    return file


def results(file, name):
    return [result for result in quorate.check(file, claims=[name]).results if result.is_claim]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("requirement", "roles", "name", "mark"),
    [
        (PATCH_NIGHT, SHOP, AFTER_PATCH_NIGHT, Mark.FAIL),
        ("survives.crash = 2", SHOP, "can-run-after-crash(2)", Mark.FAIL),
        ("survives.isolation = 2", SHOP, "can-run-after-isolation(2)", Mark.FAIL),
        ("survives.any_two = true", SHOP, "can-run-after-any-two-faults", Mark.FAIL),
        ("", SHOP, AFTER_PATCH_NIGHT, Mark.FAIL),
        (PATCH_NIGHT, FILES, AFTER_PATCH_NIGHT, Mark.PASS),
        (SITE_THEN_CRASH, FILES, "can-run-after-site-then-crash", Mark.FAIL),
        (PATCH_NIGHT, rivals("ABC"), "comes-back-after-crash(2)", Mark.FAIL),
        (PATCH_NIGHT, rivals("ABCD"), "comes-back-after-crash(2)", Mark.PASS),
        (PATCH_NIGHT, rivals("ABC", "apart_by_rule"), AFTER_PATCH_NIGHT, Mark.UNKNOWN),
        (PATCH_NIGHT, rivals("ABCD", "apart_by_rule"), AFTER_PATCH_NIGHT, Mark.PASS),
        (SITE_THEN_CRASH, rivals("ABC"), "can-run-after-site-then-crash", Mark.UNKNOWN),
        (SITE_THEN_CRASH, rivals("ABCDE"), "can-run-after-site-then-crash", Mark.PASS),
    ],
    ids=lambda value: value if str(value).startswith(("can-", "comes-")) else "",
)
def test_quorum_is_not_enough(tmp_path, requirement, roles, name, mark):
    assert {result.mark for result in results(design(tmp_path, requirement, roles), name)} == {mark}


@pytest.mark.parametrize(
    ("settings", "own", "is_left_out"),
    [
        (PATCH_NIGHT, "survives.crash = 1", True),
        (PATCH_NIGHT, "auto_start = false", True),
        (PATCH_NIGHT, "survives.site = false", False),
        (SITE_THEN_CRASH, "survives.site = false", True),
        (SITE_THEN_CRASH, "survives.crash = 1", False),
        (f"{PATCH_NIGHT}\n{ACCEPTED}", "", False),
    ],
)
def test_a_weaker_requirement_applies_and_is_reported(tmp_path, settings, own, is_left_out):
    loaded = quorate.load(design(tmp_path, settings, SHOP, own))
    is_asked = any(c.about and "-then-" in c.name for c in loaded.family.claims(loaded.config))
    skipped = "\n".join(loaded.family.not_checked(loaded.config))
    assert is_asked != is_left_out
    assert ("for Shop, because its own requirement is weaker" in skipped) == is_left_out


@pytest.mark.parametrize("requirement", [PATCH_NIGHT, "survives.any_two = true"])
def test_a_stored_scenario_leads_back_to_its_claims(tmp_path, requirement):
    loaded = quorate.load(design(tmp_path, requirement, rivals("ABC")))
    claims = [c for c in loaded.family.claims(loaded.config) if c.about and "survive" in c.topic]
    assert len(claims) == 4
    for claim in claims:
        [found] = (other for other in claims_under(claim.scenario) if other.title == claim.title)
        assert (found.sentence, found.given) == (claim.sentence, claim.given)


def test_an_unmodelled_setting_reaches_the_sequence(tmp_path):
    setting = 'setting = "X", touches = "groups", why = "new", claims = ["comes-back-after-crash"]'
    loaded = quorate.load(design(tmp_path, PATCH_NIGHT, f"unmodelled = [{{ {setting} }}]", SHOP))
    [claim] = (c for c in loaded.family.claims(loaded.config) if c.name == AFTER_PATCH_NIGHT)
    assert loaded.family.why_unknown(loaded.config, claim)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("requirement", "roles", "name", "steps", "causes"),
    [
        (
            PATCH_NIGHT,
            SHOP,
            AFTER_PATCH_NIGHT,
            ["shutdown B", "crash A"],
            ["A, primary of Shop, synchronous replica", "C, running, asynchronous replica"],
        ),
        (
            SITE_THEN_CRASH,
            FILES,
            "can-run-after-site-then-crash",
            ["crash B", "lose-site North"],
            ["Disk, online", "Disk, down"],
        ),
    ],
    ids=["replicas", "storage"],
)
def test_the_diagrams_show_the_cause(tmp_path, *, requirement, roles, name, steps, causes):
    file = design(tmp_path, requirement, roles)
    [result], [outcome] = results(file, name), quorate.what_if(file, *steps).outcomes
    for picture in (result.run.picture(), outcome.picture()):
        assert [cause for cause in causes if cause not in picture] == []
        assert " votes, quorum" not in picture
