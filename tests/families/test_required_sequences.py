"""A required sequence of faults is about each service, and its last step has a wait."""

from dataclasses import replace
from pathlib import Path
from random import Random

import pytest

import quorate
from quorate.analysis.show import show
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded
from quorate.checker.faults import steps_in
from quorate.checker.installed import family_named
from quorate.checker.selection import Selection
from quorate.families.kit.cluster import Accepted
from tests.cli.running import quorate as command
from tests.families.proxmox import configs
from tests.families.test_check_and_what_if_agree import proxmox
from tests.sweeping import TIMES, more

CASES = Path(__file__).parents[1] / "testdata" / "maintenance"
FIVE = CASES / "five.crm"
ROLE_IN_STEPS = "can-run-after-steps(night)"
REBOOT_THEN_CRASH = 'in_order = [{ faults = ["reboot", "crash"] }]'
ACCEPTED = '[[accept]]\nproperty = "comes-back-after-crash"\ngroup = "vip"\nreason = "a test"'


def night(*steps):
    return f'what_if = [{{ name = "night", steps = {[*steps]} }}]'


def checked(tmp_path, path, requirement, **options):
    settings = tmp_path / "settings.toml"
    settings.write_text(f"[survives]\n{requirement}\n", encoding="utf-8")
    return quorate.check(path, supplement=settings, fixes=False, **options)


def failures(report):
    return [result for result in report.results if result.as_expected is False]


@pytest.mark.parametrize(
    ("requirement", "name"),
    [
        (night("shutdown w1", "crash w2"), "steps(night)"),
        (night("standby w1", "crash w2", "end-standby w1"), "steps(night)"),
        (REBOOT_THEN_CRASH, "reboot-then-crash"),
        ("crash = 2", "crash(2)"),
        ("isolation = 2", "isolation(2)"),
        ("any_two = true", "any-two-faults"),
    ],
)
def test_a_failure_names_the_resource_and_the_step(tmp_path, requirement, name):
    [failure] = failures(checked(tmp_path, FIVE, requirement))
    assert failure.title == f"comes-back-after-{name} of vip"
    assert failure.run.conclusion[0].startswith("vip stops after step 2 of ")
    assert "cannot run vip" in failure.run.picture()


def test_a_failure_can_be_replayed_and_a_proof_confirmed(tmp_path):
    [failure] = failures(checked(tmp_path, FIVE, "crash = 2"))
    assert "vip stops after step 2" in show(failure.trace_line()).text()
    steps, output = night("shutdown w1", "start w1", "crash w2"), tmp_path / "out"
    assert checked(tmp_path, FIVE, steps, output=output).exit_code == 0
    again = quorate.recheck(output, against=[FIVE], supplement=tmp_path / "settings.toml")
    assert again.exit_code == 0


def test_an_acceptance_that_matches_nothing_hides_no_failure(tmp_path):
    [failure] = failures(checked(tmp_path, FIVE, f"crash = 2\n{ACCEPTED}"))
    assert failure.title == "comes-back-after-crash(2) of vip"


def test_a_resource_that_need_not_survive_one_crash_is_skipped(tmp_path):
    pinned = tmp_path / "pinned.crm"
    pinned.write_bytes(FIVE.read_bytes() + b"location only2 vip -inf: w2\n")
    report = checked(tmp_path, pinned, f"crash = 2\n{ACCEPTED}")
    assert report.exit_code == 0
    assert "vip after the required sequences" in str(report.clusters[0].report.skipped)


def test_a_lost_quorum_is_not_reported_again_for_each_resource(tmp_path):
    report = checked(tmp_path, FIVE, night("crash w3", "crash w4", "crash w5"))
    assert [failure.title for failure in failures(report)] == ["survives-steps(night)"]


@pytest.mark.parametrize("steps", [["maintenance w1"], ["standby w1", "standby w1"]])
def test_steps_that_cannot_be_followed_for_a_resource_are_unknown(tmp_path, steps):
    assert checked(tmp_path, FIVE, night(*steps, "crash w3")).exit_code == 3


def test_too_many_sequences_are_unknown(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.families.kit.service_outcomes.MOST_SEQUENCES", 3)
    report = checked(tmp_path, FIVE, 'in_order = [{ faults = ["crash", "reboot"] }]')
    assert report.exit_code == 3


def test_requirements_beside_a_cluster_do_not_stop_what_if(tmp_path):
    (tmp_path / "five.crm").write_bytes(FIVE.read_bytes())
    (tmp_path / "night.toml").write_text("[survives]\ncrash = 2\n", encoding="utf-8")
    assert quorate.what_if(tmp_path / "five.crm", "crash w1").outcomes
    (tmp_path / "night.toml").write_text('[[sites]]\nname = "A"\n[survives]\n', encoding="utf-8")
    assert "night.toml" in quorate.what_if(tmp_path / "five.crm", "crash w1").reason


def with_order(config, *faults, **more_promises):
    promises = replace(config.cluster.promises, in_order=(faults,), **more_promises)
    return replace(config, cluster=replace(config.cluster, promises=promises))


def verdicts(config, name):
    results = solve(Selection(family_named("proxmox"), config, (name,)), quorate.Limits())
    return {result.claim.about: result.verdict for result in results if result.is_claim}


@pytest.mark.parametrize(("policy", "verdict"), [("failover", "proved"), ("freeze", "refuted")])
def test_a_guest_follows_the_shutdown_policy(policy, verdict):
    config = configs.config(5, configs.vm(101, "a"), shutdown_policy=policy)
    found = verdicts(with_order(config, "reboot", "crash"), "comes-back-after-reboot-then-crash")
    assert found == {"vm:101": verdict}


def test_a_guest_that_need_not_survive_one_crash_is_not_asked_about_two():
    guests = configs.vm(101, "a"), configs.vm(102, "b"), configs.prefers(102, strict=True, b=1)
    config = with_order(configs.config(5, *guests), "crash", "crash", written=(("crash", 2),))
    accepted = (Accepted("comes-back-after-crash", "a test", "vm:102"),)
    config = replace(config, cluster=replace(config.cluster, accepted=accepted))
    claims = family_named("proxmox").claims(config)
    assert {claim.title for claim in claims if claim.name.startswith("comes-back")} == {
        "comes-back-after-crash(2) of vm:101",
        "comes-back-after-crash-then-crash of vm:101",
        "comes-back-after-crash of vm:102",
    }


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, 1, *more(range(2, TIMES))])
def test_the_simulation_agrees_with_the_proofs_about_guests(tmp_path, seed):
    generated = proxmox(Random(seed), tmp_path)
    config = replace(generated, cluster=configs.cluster(5))
    config = with_order(config, "crash", "crash", written=(("crash", 2),))
    proved = verdicts(config, "comes-back-after-crash(2)")
    assert len(proved) == 2
    assert verdicts(config, "comes-back-after-crash-then-crash") == proved


def last(path, *steps):
    """Return the longest wait and the data answers of all outcomes, as `--json` has them."""
    outcomes = quorate.what_if(path, *steps).to_json()["outcomes"]
    waits = [outcome["wait"] and outcome["wait"]["most_seconds"] for outcome in outcomes]
    return max(waits, key=lambda wait: wait or 0), {outcome["data"]["loss"] for outcome in outcomes}


def example(name):
    folder = Path(quorate.__file__).parent / "families"
    return next(folder.glob(f"*/examples/{name}*"))


@pytest.mark.parametrize(
    ("name", "earlier", "fault"),
    [
        ("hyper-v", ["shutdown HV4"], "crash HV1"),
        ("proxmox-ceph", ["reboot pve3"], "crash pve1"),
        ("pacemaker-drbd", ["reboot nfs2"], "crash nfs1"),
        ("patroni-synchronous", ["reboot db3"], "crash db1"),
        ("sentinel-three-hosts", ["reboot cache3"], "crash cache1"),
        ("etcd-three-zones", ["reboot cp3"], "crash cp1"),
    ],
)
def test_a_fault_after_harmless_steps_has_its_usual_wait_and_data(name, earlier, fault):
    wait, losses = last(example(name), *earlier, fault)
    usual_wait, usual_losses = last(example(name), fault)
    assert wait == pytest.approx(usual_wait, abs=8)
    assert losses == usual_losses


@pytest.mark.parametrize(
    ("name", "steps", "loss"),
    [
        ("pacemaker-drbd", ["standby nfs1", "shutdown nfs1"], "none"),
        ("pacemaker-drbd", ["shutdown nfs1", "crash nfs2"], "recent-writes"),
        ("pacemaker-drbd", ["crash nfs1", "crash nfs2"], "all"),
        ("proxmox-pair", ["maintenance pve1", "shutdown pve1"], "none"),
        ("proxmox-pair", ["crash pve1", "lose-witness"], "recent-writes"),
        ("proxmox-pair", ["crash pve1", "crash pve2"], "all"),
        ("sentinel-three-hosts", ["standby cache1", "shutdown cache1"], "none"),
        ("sentinel-three-hosts", ["crash cache1", "start cache1"], "recent-writes"),
        ("etcd-three-zones", ["crash cp1", "crash cp2", "crash cp3"], "all"),
    ],
)
def test_the_data_depends_on_the_earlier_steps(name, steps, loss):
    assert last(example(name), *steps)[1] == {loss}


def test_a_guest_waits_only_for_the_node_that_it_is_on_by_then():
    family = family_named("proxmox")
    guest, rule = configs.vm(101, "a"), configs.prefers(101, a=2, b=1)
    loaded = Loaded(
        family, configs.config(replace(configs.cluster(5), token_ms=3000), guest, rule), ""
    )
    waits = {
        node: family.what_if(loaded, steps_in(["crash a", f"crash {node}"])).outcomes[0].wait
        for node in "bc"
    }
    assert (waits["b"].least, waits["c"].most) == (110, 0)


def test_a_database_can_be_required_to_survive_a_reboot(tmp_path):
    [failure] = failures(checked(tmp_path, example("patroni-synchronous"), REBOOT_THEN_CRASH))
    assert failure.title == "survives-reboot-then-crash"


def windows(tmp_path, text, *steps):
    path = tmp_path / "cluster.toml"
    path.write_text(f"survives.{night(*steps)}\n{text}", encoding="utf-8")
    return path


def test_a_role_has_to_survive_the_required_steps(tmp_path):
    text = (CASES / "patch-night.toml").read_text(encoding="utf-8")
    [failure] = failures(quorate.check(windows(tmp_path, text, "shutdown DB2", "crash DB1")))
    assert failure.title == "can-run-after-steps(night) of Shop"
    assert "Shop stops after step 2" in show(failure.trace_line()).text()
    assert "primary of Shop" in failure.run.picture()
    weaker = windows(tmp_path, f"{text}survives.crash = 1", "shutdown DB2", "crash DB1")
    [checked] = quorate.check(weaker).clusters
    assert checked.report.exit_code == 0
    assert 'the steps "night" for Shop' in str(checked.report.skipped)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "failing"),
    [
        (["standby SQL1", "shutdown SQL1", "start SQL1", "end-standby SQL1", "crash SQL2"], []),
        (["lose-site Main", "force SQL3", "force-move AG1 to SQL3"], []),
        (["lose-site Main", "force SQL3"], ["can-run-after-steps(night) of AG1"]),
    ],
)
def test_required_steps_can_drain_a_node_and_move_a_role(tmp_path, steps, failing):
    text = example("availability-group-dr.toml").read_text(encoding="utf-8")
    path, output = windows(tmp_path, text, *steps), tmp_path / "out"
    report = quorate.check(path, output=output, claims=["survives-steps(night)", ROLE_IN_STEPS])
    assert [failure.title for failure in failures(report)] == failing
    assert quorate.recheck(output, against=[path]).exit_code == 0


def test_a_reboot_under_the_default_policy_needs_a_drain():
    config = with_order(configs.config(5, configs.vm(101, "a")), "reboot", "crash")
    claims = {claim.name: claim for claim in family_named("proxmox").claims(config)}
    assert config.shutdown_policy == "conditional"
    assert claims["comes-back-after-reboot-then-crash"].unconfirmed == (
        "you drain a node before you reboot it",
    )


def test_a_shutdown_that_waits_for_a_guest_is_not_survived():
    config = configs.config(3, configs.vm(101, "a"), configs.prefers(101, strict=True, a=1))
    config = with_order(config, "crash", what_if=(("night", ("standby a", "shutdown a")),))
    assert verdicts(config, "comes-back-after-steps(night)") == {"vm:101": "refuted"}


def test_lost_writes_stay_lost_after_a_repair(tmp_path):
    assert command("init", "proxmox-pair", cwd=tmp_path).returncode == 0
    answer = quorate.what_if(tmp_path / "proxmox-pair", "crash pve1", "start pve1")
    for outcome in answer.outcomes:
        assert {data.loss.value for data in outcome.losses.values()} == {"recent-writes"}
