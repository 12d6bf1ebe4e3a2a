"""quorate what-if, and its steps as promises."""

import json
from pathlib import Path

import jsonschema
import pytest

import quorate as api
from quorate.report.formats.schema import results_schema
from tests.cli.running import quorate
from tests.families.windows.what_if.clusters import cluster_file, running

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

ODD_NAMES = 'nodes = ["Node 1", "Node 2", "x,y", "x", "y"]\n[quorum]\nmode = "node-majority"\n'


@pytest.fixture
def saved(tmp_path):
    def save(text, name="cluster.toml"):
        (tmp_path / name).write_text(text, encoding="utf-8")
        return tmp_path / name

    return save


def test_the_text_begins_with_the_outcome(saved, golden):
    done = quorate("what-if", saved(cluster_file("ABC", "disk")), "crash a", "shutdown B")
    lines = done.stdout.splitlines()
    assert done.returncode == 0
    assert lines[0] == "UP: C runs."
    golden(lines)


@pytest.mark.parametrize(
    ("example", "steps", "label"),
    [
        ("sql-no-witness.toml", ["isolate SQL1"], "UNREACHABLE or UP"),
        ("sql-no-witness.toml", ["crash SQL1"], "DOWN or UP"),
        ("corosync-split-brain.conf", ["isolate alder"], "SPLIT BRAIN"),
        ("corosync-split-brain.conf", ["isolate alder", "crash beech"], "UNSAFE"),
        ("proxmox-one-replica", ["crash pve1"], "DEGRADED or UP"),
    ],
)
def test_the_first_words_sum_up_the_outcomes(tmp_path, example, steps, label):
    quorate("init", example.partition(".")[0], cwd=tmp_path)
    assert quorate("what-if", example, *steps, cwd=tmp_path).stdout.startswith(f"{label}: ")


def test_conditions_are_always_shown_and_standing_assumptions_only_with_v(tmp_path):
    quorate("init", "availability-group", "-o", "c.toml", cwd=tmp_path)
    for options in ([], ["-v"]):
        text = quorate("what-if", "c.toml", "crash SQL1", *options, cwd=tmp_path).stdout
        assert text.count("only if   the secondary replicas are synchronized") == 1
        assert ("the cluster settles" in text) == bool(options)


def test_json_lists_who_runs_and_fits_the_schema(saved):
    data = json.loads(quorate("what-if", saved(cluster_file("AB")), "crash A", "--json").stdout)
    jsonschema.validate(data, results_schema())
    assert [outcome["running"] for outcome in data["outcomes"]] == [[["B"]], []]
    assert data["certain"] is False


def test_each_outcome_is_drawn_and_older_pictures_are_removed(saved, tmp_path):
    path, folder = saved(cluster_file("AB")), tmp_path / "pictures"
    assert len(api.what_if(path, "crash A", output=folder).written.drawn) == 2
    api.what_if(path, "shutdown A", output=folder)
    assert {file.name for file in folder.iterdir()} == {"outcome-1.dot", "outcome-1.svg"}
    assert "B, running" in (folder / "outcome-1.dot").read_text("utf-8")


@pytest.mark.parametrize(
    ("step", "left"),
    [
        ("crash node 1, NODE 2", ["x,y", "x", "y"]),
        ("Crash x,y", ["Node 1", "Node 2", "x", "y"]),
        ("crash 'x',\"y\"", ["Node 1", "Node 2", "x,y"]),
        ("split Node 1,x, y Node 2,'x,y'", ["Node 1", "x", "y"]),
    ],
)
def test_names_may_have_blanks_commas_quotes_and_any_case(saved, step, left):
    [outcome] = api.what_if(saved(ODD_NAMES), step).outcomes
    assert outcome.running == [left]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["crash", "A"], 'put the whole step in quotation marks: "crash A"'),
        (["crsh A"], "did you mean 'crash'?"),
        ([""], "begin with crash, shutdown"),
        (["crash Z"], "'Z' is not a node of this cluster"),
        (["crash A B"], "separated by commas"),
        (["crash A,"], "missing after the last comma"),
        (["crash A,a"], "A is named twice"),
        (["shutdown A,B"], "takes one node"),
        (["start A"], "A is already up"),
        (["lose-site East", "crash B"], "step 2, 'crash B': B is already down"),
        (["lose-site North"], "'North' is not a site"),
        (["split A B"], "C is on neither side"),
        (["split A,B,C"], "cuts no connection"),
        (["heal"], "no network partition to heal"),
        (["heal A"], "takes no name"),
        (["lose-witness"], "no witness was read"),
        (["crash A", "start A"] * 11, "22 steps exceed the limit of 20"),
        (["--now"], "--now needs an export"),
    ],
)
def test_an_unusable_step_is_refused_in_one_sentence(saved, arguments, message):
    done = quorate("what-if", saved(cluster_file("AB C")), *arguments)
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
    assert message in done.stderr


def test_a_claim_file_is_refused():
    with pytest.raises(api.InputError, match="what-if needs a cluster's files"):
        api.what_if(Path(__file__).parents[1] / "families" / "lease.py", "crash A")


def export(states, weights, **cluster):
    nodes = [
        {"Name": f"N{n}", "Id": str(n), "State": state, "NodeWeight": 1, "DynamicWeight": weight}
        for n, (state, weight) in enumerate(zip(states.split(), weights, strict=True), 1)
    ]
    quorum = {"Cluster": "C", "QuorumResource": None, "QuorumType": "Majority"}
    own = {"Name": "C", "ClusterFunctionalLevel": 11, "DynamicQuorum": 1, **cluster}
    return json.dumps({"Cluster": own, "Nodes": nodes, "Quorum": quorum})


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([], [["N1", "N3"]]),
        (["crash N3"], [["N1"]]),
        (["crash N1"], []),
        (["start N2", "crash N1"], [["N2", "N3"]]),
        (["crash N1", "force N2"], [["N2", "N3"]]),
    ],
)
def test_now_starts_from_the_nodes_and_votes_in_the_export(saved, steps, expected):
    path = saved(export("Up Down Paused", [1, 0, 0]), "export.json")
    assert [outcome.running for outcome in api.what_if(path, steps, now=True).outcomes] == [
        expected
    ]


def test_now_refuses_a_state_without_quorum(saved):
    with pytest.raises(api.InputError, match="do not add up to a running cluster"):
        api.what_if(saved(export("Up Down Down", [1, 1, 1]), "export.json"), now=True)


SITES = """sites = ["East", "West"]
nodes = [{name = "N1", site = "East"}, {name = "N2", site = "West"}]
[survives]
what_if = [{name = "East lost", steps = ["lose-site East"]}]
"""


def test_preferred_site_and_promises_of_an_export_and_its_supplement_survive_convert(saved):
    path = saved(export("Up Up", [0, 1], PreferredSite="WEST"), "export.json")
    converted = saved(quorate("convert", path, "--with", saved(SITES, "sites.toml")).stdout)
    config = api.load(converted).config
    assert config.cluster.preferred_site == "West"
    assert config.requirements.what_if == (("East lost", ("lose-site East",)),)
    claims = ["survives-steps(East lost)", "tie-is-broken"]
    assert [result.verdict_text for result in api.check(converted, claims=claims).results] == [
        "PROVED if the cluster runs the assumed Windows version"
    ] * 2


def test_a_preferred_site_without_nodes_leaves_the_tie_open(saved):
    result = api.what_if(saved(export("Up Up", [0, 1], PreferredSite="X"), "e.json"), "crash N1")
    assert len(result.outcomes) == 2
    assert any("any node may lose its vote" in note.text for note in result.loaded.notes)


def promising(steps, nodes="AB C", **more):
    promise = f'[survives]\nwhat_if = [{{name = "plan", steps = {steps.split("; ")}}}]'
    return cluster_file(nodes, more=promise, **more)


@pytest.mark.parametrize(
    ("text", "verdict"),
    [
        (promising("shutdown A; start A; stop B; start B"), "proved"),
        (promising("shutdown C; crash A"), "refuted"),
        (promising("shutdown A; start A", "AB", version="2008"), "refuted"),
        (promising("crash A,B,C; start A,B"), "proved"),
        (promising("lose-site East; force C; start-prevented A,B"), "proved"),
        (promising("split East West; force C; heal"), "refuted"),
        (promising("isolate A", "AB", witness="disk"), "refuted"),
        (promising("crash A; force A"), "unknown"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_a_promise_of_steps_gets_its_verdict(saved, text, verdict):
    [result] = api.check(saved(text), claims=["survives-steps(plan)"]).results
    assert result.verdict == verdict
    if result.run is not None:
        shown = quorate("show", result.run.line)
        assert (shown.returncode, "The current model" in shown.stdout) == (0, False)
        assert "survives-steps(plan)" in shown.stdout


def test_the_certificate_of_a_promise_is_confirmed_only_against_its_steps(saved, tmp_path):
    path, other = saved(promising("shutdown A")), saved(promising("crash A"), "other.toml")
    api.check(path, claims=["survives-steps(plan)"], output=tmp_path / "out")
    assert api.recheck(tmp_path / "out", against=[path]).exit_code == 0
    assert api.recheck(tmp_path / "out", against=[other]).exit_code == 1


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (promising("crash A; crash A"), "A is already down"),
        (cluster_file("A B", quorum='preferred_site = "Wset"'), "did you mean 'West'"),
    ],
)
def test_a_mistake_in_the_file_is_refused_with_its_line(saved, text, message):
    with pytest.raises(api.InputError, match=message) as refused:
        api.load(saved(text))
    assert refused.value.place.line is not None


def test_a_supplement_cannot_change_the_preferred_site_of_the_export(saved):
    path = saved(export("Up Up", [0, 1], PreferredSite="West"), "export.json")
    with pytest.raises(api.InputError, match="the export already sets this value"):
        api.load(path, saved(f'{SITES}[quorum]\npreferred_site = "East"'))


def test_a_setting_that_is_not_modelled_leaves_a_promise_unknown(saved):
    row = 'setting = "X"\ntouches = "survival"\nwhy = "y"\nclaims = ["survives-crash"]'
    path = saved(f"{promising('crash A')}[[unmodelled]]\n{row}")
    [result] = api.check(path, claims=["survives-steps(plan)"]).results
    assert result.verdict == "unknown"


@pytest.mark.parametrize(
    "text",
    [
        cluster_file("A B"),
        cluster_file("AB CD", "share", on='site = "East"'),
        cluster_file("AB CD", "cloud"),
        cluster_file("AB C", "disk", "2008"),
    ],
)
def test_steps_stop_the_cluster_exactly_if_check_refutes_that_it_survives(saved, text):
    path = saved(text)
    steps = {
        "survives-crash(1)": [f"crash {name}" for name in api.load(path).config.cluster.node_names],
        "survives-site(1)": ["lose-site East", "lose-site West"],
    }
    results = api.check(path, claims=[*steps], fixes=False).results
    assert len(results) == len(steps)
    for result in results:
        stops = any("" in running(text, step) for step in steps[result.title])
        assert result.verdict == ("refuted" if stops else "proved")
