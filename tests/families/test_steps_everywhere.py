"""The same steps of what-if, and availability, in every family."""

import random
import re
from fractions import Fraction
from pathlib import Path

import jsonschema
import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.errors import InputError
from quorate.families.corosync.advice import quorum_edits
from quorate.families.windows.availability.figures import schema
from tests.cli.running import quorate as running_quorate
from tests.families.pacemaker.test_claims import APP, text

ROOT = Path(__file__).parents[2]
EXAMPLES = {path.stem: path for path in ROOT.glob("model/quorate/families/*/examples/*")}
THREE, QDEVICE = EXAMPLES["corosync-three-nodes"], EXAMPLES["corosync-qdevice"]
CEPH, DRBD = EXAMPLES["proxmox-ceph"], EXAMPLES["pacemaker-drbd"]
SQL, STRETCHED = EXAMPLES["failover-cluster-instance"], EXAMPLES["stretched-cluster"]
ROLE = "SQL Server (MSSQLSERVER)"
PDU = "primitive pdu stonith:fence_apc params ip=pdu username=u password=p"
TWO_ROOMS = """
sites = ["East", "West"]
nodes = [{ name = "node1", site = "East" }, { name = "node2", site = "West" }]
witness.site = "West"
"""
FIBRE = 'links = [{ name = "Fibre", sites = ["East", "West"] }]\n'


@pytest.fixture
def file(tmp_path):
    def write(content, name="with.toml"):
        (tmp_path / name).write_text(content, encoding="utf-8")
        return tmp_path / name

    return write


@pytest.fixture
def crm(file):
    return lambda nodes, *lines: file(text(nodes, *lines), "lab.crm")


def running(answer):
    assert not answer.reason
    return [[*map(list, outcome.running)] for outcome in answer.outcomes]


def fates(answer, name):
    assert not answer.reason
    return [([*s.nodes], s.runs) for o in answer.outcomes for s in o.services if s.name == name]


@pytest.mark.slow
@pytest.mark.parametrize("path", [THREE, CEPH, DRBD, SQL], ids=lambda path: path.stem)
def test_a_family_answers_for_the_healthy_cluster(path):
    loaded = quorate.load(path)
    (outcome,) = loaded.family.what_if(loaded, ()).outcomes
    assert len(outcome.running) == 1
    assert all(service.runs for service in outcome.services)


def test_the_command_needs_a_step():
    with pytest.raises(InputError, match='name a step, such as "crash node1"'):
        quorate.what_if(THREE)


@pytest.mark.slow
@pytest.mark.parametrize("word", ["standby", "drain", "pause"])
@pytest.mark.parametrize(
    ("path", "node", "service", "left"),
    [(CEPH, "pve1", "vm:101", "pve3"), (DRBD, "nfs1", "nfs", "nfs2"), (SQL, "SQL1", ROLE, "SQL2")],
)
def test_a_node_in_standby_stays_a_member_without_services(word, path, node, service, left):
    answer = quorate.what_if(path, f"{word} {node}")
    assert node in running(answer)[0][0]
    assert fates(answer, service) == [([left], True)]


def test_maintenance_is_standby_except_for_pacemaker():
    assert fates(quorate.what_if(SQL, "maintenance SQL1"), ROLE) == [(["SQL2"], True)]
    assert "unmanaged" in quorate.what_if(DRBD, "maintenance nfs1").reason


def test_a_node_in_standby_takes_nothing_over_until_it_resumes():
    assert fates(quorate.what_if(DRBD, "standby nfs1", "crash nfs2"), "nfs") == [([], False)]
    again = quorate.what_if(DRBD, "standby nfs1", "crash nfs2", "unstandby nfs1")
    assert fates(again, "nfs") == [(["nfs1"], True)]
    assert fates(quorate.what_if(SQL, "drain SQL1", "crash SQL2"), ROLE) == [(["SQL1"], False)]
    again = quorate.what_if(SQL, "drain SQL1", "resume SQL1", "crash SQL2")
    assert fates(again, ROLE) == [(["SQL1"], True)]


@pytest.mark.slow
def test_a_reboot_shows_the_time_between_and_counts_as_one_step(golden):
    answer = quorate.what_if(THREE, "crash node3", "reboot node1")
    assert answer.to_json()["steps"] == ["crash node3", "reboot node1"]
    assert re.fullmatch(
        r"2\. reboot node1 \(down\)\..* blocked with .* needed\)\.", answer.course[2]
    )
    assert running(answer) == [[["node1", "node2"]]]
    golden(quorate.what_if(SQL, "reboot SQL1").course[1])
    for path, node in ((THREE, "node1"), (SQL, "SQL1"), (CEPH, "pve1"), (DRBD, "nfs1")):
        with pytest.raises(InputError, match=f"step 3, 'reboot {node}': {node} is (already )?down"):
            quorate.what_if(path, f"reboot {node}", f"crash {node}", f"reboot {node}")


def test_a_lost_link_leaves_the_side_with_the_qdevice(file):
    def after(links, *steps):
        return running(quorate.what_if(QDEVICE, *steps, supplement=file(TWO_ROOMS + links)))

    both = [[["node1", "node2"]]]
    assert after("", "lose-link East - West") == [[["node2"]]]
    assert after(FIBRE, "lose-link Fibre", "repair-link Fibre") == both
    two = FIBRE.replace("}]", '}, { name = "Radio", sites = ["East", "West"] }]')
    assert after(two, "lose-link Fibre") == both
    assert after(two, "lose-link Fibre", "lose-link Radio") == [[["node2"]]]
    assert after(FIBRE, "isolate node1", "lose-link Fibre", "repair-link Fibre") == [[["node2"]]]


def test_a_link_that_a_third_site_bridges_is_a_partial_partition(file):
    nodes = ", ".join(f'{{ name = "node{n}", site = "s{n}" }}' for n in (1, 2, 3))
    sites = file(f'sites = ["s1", "s2", "s3"]\nnodes = [{nodes}]')
    bridged = quorate.what_if(THREE, "lose-link s1 - s2", supplement=sites)
    assert sorted(running(bridged)) == [[], [["node1", "node3"]], [["node2", "node3"]]]
    cut_off = quorate.what_if(THREE, "lose-link s1 - s2, s1 - s3", supplement=sites)
    assert running(cut_off) == [[["node2", "node3"]]]


@pytest.mark.slow
def test_a_lost_link_of_windows_leaves_either_side_unless_one_has_the_witness(file):
    east, west, step = ["HV1", "HV2"], ["HV3", "HV4"], "lose-link East - West"
    assert running(quorate.what_if(STRETCHED, step)) == [[east], [west]]
    assert running(quorate.what_if(STRETCHED, step, "repair-link East - West")) == [[east + west]]
    share = STRETCHED.read_text(encoding="utf-8").replace("cloud", "file-share")
    share = file(share.replace('name = "storageaccount"', 'site = "West"'), "share.toml")
    assert running(quorate.what_if(share, step)) == [[west]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("on_fail", "expected", "fenced"),
    [
        ("restart", [(["b"], True), (["a"], True)], []),
        ("standby", [(["b"], True), (["a"], True)], []),
        ("fence", [(["b"], True), (["a"], True)], ["a"]),
        ("block", [([], False), ([], False)], []),
    ],
)
def test_a_resource_that_fails_follows_on_fail(crm, on_fail, expected, fenced):
    app = f"primitive app Dummy op monitor interval=10 on-fail={on_fail}"
    answer = quorate.what_if(crm("ab", PDU, app), "fail app")
    assert (fates(answer, "app"), answer.outcomes[0].fenced) == (expected, fenced)
    assert answer.depends_on == ["where app runs"]


def test_a_role_that_fails_moves_if_it_may():
    assert fates(quorate.what_if(SQL, "drain SQL1", "resume SQL1", f"fail {ROLE}"), ROLE) == [
        (["SQL1"], True)
    ]
    assert fates(quorate.what_if(SQL, "crash SQL1", f"fail {ROLE}"), ROLE) == [(["SQL2"], False)]
    assert fates(quorate.what_if(SQL, f"fail {ROLE}", "crash SQL1"), ROLE) == [(["SQL2"], True)]


def test_a_failure_that_no_model_has_is_not_guessed():
    assert "max_restart" in quorate.what_if(CEPH, "fail vm:101").reason
    with pytest.raises(InputError, match="corosync runs no services"):
        quorate.what_if(THREE, "fail web")


@pytest.mark.parametrize(
    ("path", "step", "reason"),
    [
        (THREE, "reboot node1", "does not model this step here"),
        (SQL, "reboot SQL1", "does not model this step here"),
        (THREE, "isolate node1 for 5s", "cannot have a duration.*objectives.ride_out"),
        (SQL, "isolate SQL1 for 1m 30s", "cannot have a duration.*objectives.ride_out"),
        (SQL, "lose-site Room for Backups", "no sites?"),
    ],
)
def test_a_promise_refuses_steps_that_its_claim_would_ignore(file, path, step, reason):
    promise = f'survives.what_if = [{{ name = "x", steps = ["{step}"] }}]\n'
    own = re.sub(r"(?s)\[survives\].*?\n\n", "", path.read_text(encoding="utf-8"))
    files = (path, file(promise)) if path is THREE else (file(promise + own), None)
    with pytest.raises(InputError, match=reason):
        quorate.load(files[0], supplement=files[1])


def test_pacemaker_goes_on_after_a_split(crm):
    path = crm("abc", PDU, APP)
    assert running(quorate.what_if(path, "isolate a", "crash b")) == [[]]
    back = quorate.what_if(path, "isolate a", "heal", "start a")
    assert (running(back), back.outcomes[0].fenced) == ([[["a", "b", "c"]]], [])
    assert back.course[1].endswith("Then a is fenced.")
    assert "heal" in quorate.what_if(path, "isolate a", "start a").reason


def test_nodes_that_start_a_cluster_fence_those_that_they_do_not_see(crm):
    answer = quorate.what_if(crm("abc", PDU, APP), "shutdown a,b,c", "start a,b")
    assert answer.outcomes[0].fenced == ["c"]


def test_the_answer_ends_with_the_next_failure(crm, golden):
    golden(quorate.what_if(CEPH, "crash pve1").next_failure)
    golden(quorate.what_if(crm("abc", PDU, APP), "standby a,b").next_failure)


@pytest.mark.slow
def test_the_next_failure_promises_nothing_for_a_doubtful_resource(crm, golden):
    unmanaged = "primitive db ocf:heartbeat:Dummy meta is-managed=false"
    golden(quorate.what_if(crm("abc", PDU, unmanaged), "standby a").next_failure)
    path = crm("abc", PDU, APP, unmanaged)
    golden(quorate.what_if(path, "standby a").next_failure)
    golden(quorate.what_if(path, "standby a,b").next_failure)


@pytest.mark.slow
def test_the_next_failure_says_which_services_it_is_about(crm):
    end = "stays up or recovers after the loss of any single further node"
    path = crm("abc", PDU, APP)
    assert quorate.what_if(path, "standby a").next_failure == f"every running resource {end}"
    assert quorate.what_if(CEPH, "reboot pve1").next_failure == f"every running HA guest {end}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("has_cib", "effect"), [(False, "leave no node quorate"), (True, "stop the cluster")]
)
def test_the_next_failure_may_be_a_link(file, tmp_path, has_cib, effect):
    (tmp_path / "lab").mkdir()
    path = file(QDEVICE.read_text("utf-8"), "lab/corosync.conf")
    if has_cib:
        path = file(text(["node1", "node2"], PDU, APP), "lab/lab.crm").parent
    rooms = file(TWO_ROOMS + FIBRE)
    assert quorate.what_if(path, "crash node2", supplement=rooms).next_failure == (
        "after these steps, a crash of node1, or the loss of East, West, the link Fibre "
        "or the QDevice "
        f"can {effect}"
    )
    assert "Fibre" not in quorate.what_if(path, "crash node1", supplement=rooms).next_failure


def test_windows_says_that_it_tries_no_further_link(golden):
    answer = quorate.what_if(STRETCHED, "lose-witness")
    golden(answer.next_failure)


def test_a_role_stays_on_a_paused_node_when_another_owner_comes_back(file, golden):
    path = file(
        'name = "c"\nversion = "2022"\nnodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n'
        '[[groups]]\nname = "App"\nresources = [{ name = "S", possible_owners = ["A", "B"] }]\n'
    )
    (outcome,) = quorate.what_if(path, "standby A", "reboot B").outcomes
    golden(outcome.services[0].text)


@pytest.mark.slow
def test_availability_takes_several_files_of_one_cluster(file, crm, tmp_path):
    files = file(QDEVICE.read_text("utf-8"), "corosync.conf"), crm(["node1", "node2"], PDU, APP)
    whole = quorate.availability(tmp_path)
    assert whole.data
    assert quorate.availability(*files).data == whole.data
    assert running_quorate("availability", *map(str, files)).stdout == (
        running_quorate("availability", str(tmp_path)).stdout
    )
    with pytest.raises(InputError, match="a different cluster"):
        quorate.availability(SQL, STRETCHED)


@pytest.mark.parametrize(("tool", "form"), [("pcs", "host={} "), ("pvecm", "setup {}")])
def test_the_undo_of_a_moved_qdevice_names_its_present_host(file, tool, form):
    cluster = quorate.load(QDEVICE, file(TWO_ROOMS)).config
    (edit,) = (e for e in quorum_edits(cluster, tool) if e.decision.startswith("move the QDevice"))
    assert form.format("<address>") in str(edit.commands.make[-1])
    assert cluster.device.host
    assert form.format(cluster.device.host) in str(edit.commands.undo[-1])


@pytest.mark.slow
@pytest.mark.parametrize("path", [QDEVICE, EXAMPLES["proxmox-pair"], DRBD], ids=lambda p: p.stem)
def test_random_steps_get_an_answer_or_a_sentence(file, path):
    loaded, rng, answered = quorate.load(path), random.Random(1), 0
    a, b = loaded.family.cluster_of(loaded.config).names
    rooms = TWO_ROOMS.replace("node1", a).replace("node2", b).replace('witness.site = "West"', "")
    loaded = quorate.load(path, supplement=file(rooms + FIBRE))
    kinds = ("crash", "start", "shutdown", "isolate", "reboot", "drain", "resume", "force")
    steps = [f"{kind} {node}" for kind in kinds for node in (a, b)]
    steps += ["heal", "lose-link Fibre", "repair-link Fibre", "lose-site East", "fail nfs"]
    for _ in range(80):
        try:
            answer = loaded.family.what_if(loaded, steps_in(rng.choices(steps, k=3)))
        except InputError:
            continue
        assert answer.reason or (answer.outcomes[0].picture() and [*answer.lines()])
        answered += not answer.reason
    assert answered > 8


def share(figures, index=0):
    return Fraction(figures.data["strengths"][index]["shares"][0]["share"])


def smallest(figures, index=0):
    (found,) = figures.data["strengths"][index]["fault_sets"]
    return [[part["among"][0] for part in parts] for parts in found["sets"]]


def test_three_nodes_run_while_two_do(file):
    figures = quorate.availability(THREE, supplement=file("availability.nodes = 90"))
    assert share(figures) == Fraction(972, 1000)
    assert smallest(figures) == [["node1", "node2"], ["node1", "node3"], ["node2", "node3"]]
    assert (figures.data["exact"], figures.data["assumed"]) == (True, [])
    jsonschema.validate(figures.data, schema())


def test_the_figures_of_the_manual_count_the_qdevice_and_its_paths(file):
    page = (ROOT / "docs/availability.md").read_text(encoding="utf-8")
    [example] = re.findall(r"```toml\n(.*?)```", page, re.DOTALL)
    one, two, vote = Fraction("0.995"), Fraction("0.9995"), Fraction("0.99") * Fraction("0.9999")
    expected = one * two + (one * (1 - two) + two * (1 - one)) * vote
    assert share(quorate.availability(QDEVICE, supplement=file(example))) == expected


@pytest.mark.slow
def test_a_site_with_the_qdevice_and_a_risk_stop_the_cluster_alone(file):
    risk = 'risks = [{ name = "Switch", links = ["Fibre"], paths = ["node2"] }]'
    figures = quorate.availability(QDEVICE, supplement=file(TWO_ROOMS + FIBRE + risk))
    assert [faults for faults in smallest(figures) if len(faults) == 1] == [["West"], ["Switch"]]
    assert [(r["risk"], r["stops_cluster"]) for r in figures.data["risks"]] == [("Switch", True)]
    jsonschema.validate(figures.data, schema())


def test_a_banned_resource_is_as_available_as_its_only_node(crm):
    figures = quorate.availability(crm("ab", PDU, APP, "location l app -inf: a"))
    assert (share(figures, 1), smallest(figures, 1)) == (Fraction("0.999"), [["b"]])
    assert figures.tables[0].rows[1] == ("app", "99.900 %", "526")


def test_what_is_not_tried_is_unknown_time(file, monkeypatch, golden):
    monkeypatch.setattr("quorate.families.kit.availability.MOST_SETS", 7)
    figures = quorate.availability(THREE, supplement=file("availability.nodes = 90"))
    assert not figures.data["exact"]
    golden(figures.tables[0].rows[0][1])
    assert any("Only combinations of up to 2 faults" in remark for remark in figures.remarks)


def test_availability_is_unknown_where_what_if_is(crm):
    figures = quorate.availability(crm("abc", f"{PDU} params plug=c", APP))
    assert (figures.exit_code, "wrong machine" in figures.reason) == (3, True)


@pytest.mark.parametrize("value", ["101", '"99"', "true", "nan"])
def test_a_figure_must_be_a_percentage(file, value):
    with pytest.raises(InputError, match="percentage from 0 to 100"):
        quorate.availability(THREE, supplement=file(f"availability.nodes = {value}"))


@pytest.mark.slow
@pytest.mark.parametrize(("alias", "word"), [("partition", "split"), ("Restart", "reboot")])
@pytest.mark.parametrize(
    ("path", "node"),
    [
        (THREE, "node1"),
        (CEPH, "pve1"),
        (DRBD, "nfs1"),
        (SQL, "SQL1"),
        (EXAMPLES["etcd-three-zones"], "cp1"),
        (EXAMPLES["patroni-synchronous"], "db1"),
        (EXAMPLES["sentinel-three-hosts"], "cache1"),
    ],
)
def test_every_family_accepts_partition_and_restart(path, node, alias, word):
    answer, expected = (quorate.what_if(path, f"{step} {node}") for step in (alias, word))
    assert running(answer) == running(expected)
    assert [o.summary for o in answer.outcomes] == [o.summary for o in expected.outcomes]
    assert answer.assumptions == expected.assumptions
