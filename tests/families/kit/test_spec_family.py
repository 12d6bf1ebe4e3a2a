"""The family that docs/extending/families.md builds."""

import importlib
import json
import re
import shlex
from dataclasses import replace
from pathlib import Path

import pytest

import quorate as q
from tests.cli.running import in_a_process, quorate, refused

pytestmark = pytest.mark.usefixtures("asked_once")

PAGE = (Path(__file__).parents[3] / "docs/extending/families.md").read_text(encoding="utf-8")
THREE = "node ash\nnode elm\nnode oak\n"
SITES = """
sites = ["east", "west"]
nodes = [
    { name = "ash", site = "east" },
    { name = "elm", site = "east" },
    { name = "oak", site = "west" },
]
links = [{ name = "Fibre", sites = ["east", "west"] }]
risks = [{ name = "Digger", links = ["Fibre"] }, { name = "Rack", nodes = ["ash", "oak"] }]
[survives]
in_order = [{ faults = ["planned-stop", "crash"] }, { faults = ["reboot"] }]
what_if = [
    { name = "patch", steps = ["stop ash", "start ash", "stop elm"] },
    { name = "apart", steps = ["split ash elm oak"] },
]
[[accept]]
claim = "survives-risk(Rack)"
reason = "it is replaced soon"
"""


def blocks(language):
    return re.findall(rf"```{language}\n(.*?)```", PAGE, re.DOTALL)


def write(name, text):
    Path(name).write_text(text, encoding="utf-8")


@pytest.fixture(autouse=True)
def page(install, tmp_path, monkeypatch):
    """The module that the page's blocks of Python make."""
    install("ministore = plugin:MiniStore", plugin="\n\n".join(blocks("python")))
    monkeypatch.chdir(tmp_path)
    write("shop.ministore", *blocks("text"))
    write("safe.ministore", THREE + "min-replicas 1\n")
    return importlib.import_module("plugin")


def outcomes(file, *claims, **options):
    report = q.check(file, claims=claims, **options)
    return {result.title: result.outcome for result in report.results if result.is_claim}


@pytest.mark.slow
def test_the_five_commands_of_the_page_do_what_it_says():
    (script,) = blocks("sh")
    commands = [shlex.split(line, comments=True)[1:] for line in script.splitlines()]
    check, what_if, advise, review, recheck = (quorate(*command) for command in commands)
    assert [run.returncode for run in (check, what_if, advise, recheck)] == [1, 0, 0, 0]
    steps = "1. A network partition separates ash from the other nodes.\n  2. A majority elects"
    assert steps in check.stdout
    assert "fail      Two masters accept writes. [one-writer]" in check.stdout
    assert "Why: min-replicas is 0 for ash and" in check.stdout
    assert Path("proofs/one-writer--shop.dot").exists()
    assert re.findall(r"\(UP\): accepting writes: (\w+)", what_if.stdout) == ["elm", "oak"]
    assert "a crash of elm or oak can leave no node accepting writes" in what_if.stdout
    assert "ministore set min-replicas 1" in advise.stdout
    assert review.stderr == ""
    assert "Two masters accept writes." in Path("review/shop.html").read_text("utf-8")
    assert "survives-partition(1)" in recheck.stdout


def test_the_next_failure_may_be_a_site_or_a_link(golden):
    write("sites.toml", SITES)
    golden(q.what_if("safe.ministore", "crash elm", supplement="sites.toml").next_failure)


@pytest.mark.slow
def test_certificates_are_confirmed_only_for_their_own_cluster():
    assert (
        quorate("check", "safe.ministore", "-o", "out", "--property", "one-writer").returncode == 0
    )
    assert quorate("recheck", "out", "--against", "safe.ministore").returncode == 0
    write("safe.ministore", THREE)
    assert quorate("recheck", "out", "--against", "safe.ministore").returncode == 1


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_sites_risks_steps_and_acceptances_of_a_supplement_are_asked():
    write("with.toml", SITES)
    found = outcomes("safe.ministore", supplement="with.toml")
    expected = {
        "survives-site(1)": q.Outcome.NOT_AS_EXPECTED,
        "survives-risk(Digger)": q.Outcome.AS_EXPECTED,
        "survives-risk(Rack)": q.Outcome.ACCEPTED,
        "survives-planned-stop-then-crash": q.Outcome.NOT_AS_EXPECTED,
        "survives-reboot": q.Outcome.AS_EXPECTED,
        "survives-steps(patch)": q.Outcome.AS_EXPECTED,
        "survives-steps(apart)": q.Outcome.NOT_AS_EXPECTED,
    }
    assert {title: found[title] for title in expected} == expected
    for steps, is_served in (
        (["lose-site east"], False),
        (["split east west"], True),
        (["stop ash", "start ash", "stop elm"], True),
        (["split ash elm oak"], False),
    ):
        answer = q.what_if("safe.ministore", steps, supplement="with.toml")
        assert all(outcome.running for outcome in answer.outcomes) == is_served


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_a_master_that_is_cut_off_does_not_count_as_surviving(golden):
    write("pair.ministore", "node ash\nnode elm\n")
    claim = "survives-isolation(1)"
    assert outcomes("pair.ministore", claim) == {claim: q.Outcome.NOT_AS_EXPECTED}
    (outcome,) = q.what_if("pair.ministore", "isolate ash").outcomes
    golden(outcome.summary)


@pytest.mark.slow
def test_mutants_are_refuted_and_their_lines_are_replayed():
    claims = "import quorate\nstore = quorate.load('safe.ministore')\n"
    write("claims.py", claims + "CLAIMS = tuple(store.family.claims(store.config))[:2]\n")
    run = in_a_process("verify", "claims.py", "--json", env={"QUORATE_START_METHOD": "spawn"})
    assert (run.returncode, run.stderr) == (0, "")
    mutants = [result for result in json.loads(run.stdout) if result["deviation"]]
    assert [mutant["verdict"] for mutant in mutants] == ["refuted", "refuted"]
    shown = quorate("show", mutants[0]["trace_line"], "--text").stdout
    assert "a master accepts writes without any replica" in shown


@pytest.mark.slow
@pytest.mark.parametrize(("line", "code"), [("log-level debug", 0), ("password hunter2", 3)])
def test_a_setting_that_the_table_lacks_gives_unknown_and_its_value_is_not_told(line, code):
    write("other.ministore", f"{THREE}{line}\n")
    for command in (("check", "--property", "survives-crash(1)"), ("what-if", "crash ash")):
        run = quorate(command[0], "other.ministore", *command[1:])
        assert run.returncode == code
        assert "hunter2" not in run.stdout


@pytest.mark.parametrize(
    ("text", "why"), [("", "there are 0 nodes"), ("node a\nnode A\n", "the same name")]
)
def test_a_cluster_without_nodes_or_with_a_name_twice_is_refused(text, why):
    write("bad.ministore", text)
    assert why in refused(quorate("check", "bad.ministore"))


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_all_nodes_can_be_cut_off():
    write("with.toml", "survives.isolation = 3\n")
    write("three.ministore", THREE)
    claim = "survives-isolation(3)"
    (found,) = q.check("three.ministore", claims=[claim], supplement="with.toml").results[:1]
    assert len(found.claim.scenario.faults.kinds) == 3


def test_a_risk_about_a_witness_that_does_not_exist_is_refused(golden):
    write("with.toml", 'risks = [{ name = "Line", witness = true }]\n')
    golden(refused(quorate("check", "safe.ministore", "--with", "with.toml")))


def test_a_setting_that_touches_one_claim_leaves_the_others_decided(page):
    write("with.toml", 'survives.in_order = [{ faults = ["isolation", "crash"] }]\n')
    loaded = q.load("safe.ministore", "with.toml")
    setting = page.unmodelled(replace(page.SETTINGS, unknown=("survives-crash",)), "x", "", None)
    config = replace(loaded.config, unmodelled=(setting,))
    claims = [*loaded.family.claims(config)]
    unknown = [claim.name for claim in claims if loaded.family.why_unknown(config, claim)]
    assert unknown == ["survives-crash(1)", "survives-isolation-then-crash"]
    stored = json.loads(json.dumps(loaded.family.encode(claims[0].scenario)))
    assert loaded.family.decode(stored) == claims[0].scenario


def test_a_family_gets_availability_and_reboots_from_the_kit():
    write("with.toml", "availability.nodes = 90")
    figures = q.availability("safe.ministore", supplement="with.toml")
    assert figures.tables[0].rows[0][:2] == ("the cluster", "97.20 %")
    assert (
        q.what_if("safe.ministore", "reboot oak").course[2].startswith("1. reboot oak (up again)")
    )
    assert "does not model" in q.what_if("safe.ministore", "standby oak").reason
