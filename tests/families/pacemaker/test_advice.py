"""Which changes `advise` offers for Pacemaker, and in which words for each version."""

import re
import shlex
from dataclasses import replace

import pytest

import quorate
from quorate.checker.family import ByHand
from quorate.checker.parallel.run import Limits
from quorate.families.pacemaker.advice.edits import edits_of
from quorate.families.pacemaker.fencing.config import Sbd
from quorate.families.pacemaker.fencing.doubts import doubts_of
from quorate.families.pacemaker.fencing.rules import fencing_of
from tests.cli import running
from tests.families.pacemaker.test_claims import APP, MOUNT, cluster, text

pytestmark = pytest.mark.usefixtures("asked_once")

SHARED = "primitive pdu stonith:fence_apc params ip=pdu username=u password=p pcmk_host_list='a b'"
OF_A = "primitive of-a stonith:fence_virsh params ip=pdu username=u password=p pcmk_host_list=a"
OF_B = "primitive of-b stonith:fence_virsh params ip=pdu username=u password=p pcmk_host_list=b"
WITHOUT_ROLES = ("colocation near inf: app mirror", "order after Mandatory: mirror app")


def of_version(version, *lines, nodes="ab", **fields):
    return cluster(nodes, *lines, f"property dc-version={version}", **fields)


def offered(config, decision):
    return next(edit for edit in edits_of(config) if edit.decision.startswith(decision))


def typed(steps):
    return [s.text for s in steps if not isinstance(s, ByHand) and not s.text.startswith("#")]


def advice_for(tmp_path, nodes, *lines):
    (path := tmp_path / "lab.crm").write_text(text(nodes, *lines), encoding="utf-8")
    return quorate.advise(path, limits=Limits(processes=1))


@pytest.mark.parametrize(
    ("version", "devices", "last"),
    [
        ("2.1.2", [SHARED], "pcs stonith update pdu 'pcmk_delay_base=a:15s;b:0s'"),
        ("2.1.1", [SHARED], "pcs stonith update pdu-a pcmk_delay_base=15s"),
        ("1.1.17", [SHARED], "pcs stonith update pdu-a delay=15"),
        ("1.1.18", [OF_A, OF_B], "pcs stonith update of-a pcmk_delay_base=15s"),
        ("1.1.17", [OF_A, OF_B], "pcs stonith update of-a delay=15"),
    ],
)
def test_a_delay_is_written_in_a_form_that_the_version_has(version, devices, last):
    edit = next(edits_of(of_version(version, APP, *devices)))
    assert typed(edit.commands.make)[-1] == last
    assert fencing_of(edit.config).sooner("a") == {"b"}
    assert not doubts_of(edit.config)


def test_a_plugin_gets_no_delay_before_pcmk_delay_base_exists():
    plugins = (
        f"primitive of-{n} stonith:external/ipmi params hostname={n} ipaddr=bmc{n} userid=u"
        for n in "ab"
    )
    assert [*edits_of(of_version("1.1.17", APP, *plugins))] == []


@pytest.mark.parametrize(("version", "role"), [("2.0.5", "Master"), ("2.1.0", "Promoted")])
def test_a_role_has_the_name_of_its_version(version, role):
    pcs, crm = offered(of_version(version, SHARED, *MOUNT), "colocate").commands.make
    assert pcs.text == f"pcs constraint colocation add app with {role} mirror id=app-with-mirror"
    assert crm.text.endswith(f"app mirror:{role}")


@pytest.mark.parametrize("name", ["fencing-enabled", "stonith-enabled"])
def test_an_option_is_set_under_the_name_that_counts(name):
    commands = next(edits_of(of_version("3.0.2", APP, SHARED, f"property {name}=false"))).commands
    assert typed(commands.make) == [f"pcs property set {name}=true"]
    assert typed(commands.undo) == [f"pcs property set {name}=false"]


@pytest.mark.parametrize(
    ("parameters", "option", "make", "undo"),
    [
        ("delay=90", "", "set stonith-timeout=150", "unset stonith-timeout"),
        ("delay=90", "stonith-timeout=1min", "set stonith-timeout=150", "set stonith-timeout=60"),
        ("pcmk_delay_base=90s pcmk_reboot_timeout=70s", "", "timeout=150", "timeout=70s"),
    ],
)
def test_a_long_delay_is_met_by_raising_the_time_out_that_counts(parameters, option, make, undo):
    lines = (f"{OF_A} {parameters}", OF_B, f"property dc-version=2.1.5 {option}")
    edit = next(edits_of(cluster("ab", APP, *lines)))
    assert typed(edit.commands.make)[0].endswith(make)
    assert typed(edit.commands.undo)[0].endswith(undo)
    assert fencing_of(edit.config).ways["a"]
    assert not doubts_of(edit.config)


@pytest.mark.parametrize(("name", "unit"), [("delay", ""), ("pcmk_delay_base", "s")])
def test_a_long_delay_may_be_shortened_instead(name, unit):
    edit = offered(of_version("2.1.5", APP, f"{OF_A} {name}=90", OF_B), "shorten")
    assert typed(edit.commands.make) == [f"pcs stonith update of-a {name}=15{unit}"]
    assert fencing_of(edit.config).delay("a") == (15_000, 15_000)


@pytest.mark.parametrize(
    ("version", "options"),
    [
        ("2.1.5", ["stonith-timeout=120", "stonith-watchdog-timeout=120"]),
        ("2.1.8", ["stonith-watchdog-timeout=120"]),
    ],
)
def test_a_long_wait_for_the_watchdog_raises_stonith_timeout_before_2_1_8(version, options):
    sbd = Sbd(watchdog_timeout=60_000)
    edit = next(edits_of(of_version(version, APP, nodes="abc", have_watchdog=True, sbd=sbd)))
    assert typed(edit.commands.make) == [f"pcs property set {option}" for option in options]
    assert fencing_of(edit.config).by_watchdog("a")


def test_a_constraint_with_a_rule_is_saved_before_it_is_removed():
    ban = "location cli-prefer-app app rule -inf: #uname eq b"
    commands = next(edits_of(cluster("ab", APP, SHARED, ban))).commands
    save, remove = typed(commands.make)
    assert save.endswith("> constraint-cli-prefer-app.xml")
    assert remove == "pcs constraint remove cli-prefer-app"
    assert typed(commands.undo)[0].endswith("--xml-file constraint-cli-prefer-app.xml")


def test_a_name_stays_one_word_in_commands():
    config = cluster("ab", APP, SHARED, "location ban app -inf: b")
    location = replace(config.locations[0], id="cli-ban-x; reboot '/..")
    commands = next(edits_of(replace(config, locations=(location,)))).commands
    save, remove = map(shlex.split, typed(commands.make))
    assert save[3:] == [f'//constraints/*[@id="{location.id}"]', ">", save[-1]]
    assert save[-1] == "constraint-cli-ban-x__reboot___...xml"
    assert remove[3:] == [location.id]


@pytest.mark.slow
def test_a_mount_without_roles_and_a_fence_race_are_repaired_by_three_changes(tmp_path):
    advice = advice_for(tmp_path, "ab", OF_A, OF_B, *MOUNT, *WITHOUT_ROLES)
    (repair,) = advice.repairs
    assert (len(advice.failing), advice.exit_code) == (4, 0)
    assert [part.split()[0] for part in repair.decisions[0].split(", then ")] == [
        *("delay", "order", "colocate")
    ]


@pytest.mark.slow
def test_a_failure_without_a_repair_does_not_hide_the_repair_of_another(tmp_path):
    pretending = SHARED.replace("fence_apc", "fence_dummy")
    advice = advice_for(tmp_path, "ab", APP, pretending)
    (repair,) = advice.repairs
    assert repair.repaired == {"survives-partition(1)"}
    assert (advice.not_helped, advice.exit_code) == (["no-dual-activity of app"], 1)


@pytest.mark.slow
@pytest.mark.parametrize(("device", "repairs"), [("", 1), ("primitive f stonith:fence_own", 0)])
def test_fencing_is_a_repair_with_a_placeholder_but_not_an_unknown_agent(tmp_path, device, repairs):
    advice = advice_for(tmp_path, "abc", APP, device, "property stonith-enabled=false")
    assert "no-dual-activity of app" in advice.failing
    assert len(advice.repairs) == repairs


@pytest.mark.slow
def test_a_prescribed_fencing_delay_passes_and_a_random_one_is_a_warning(tmp_path, golden):
    def answer(delay, *more):
        lines = (f"{SHARED} pcmk_delay_max=15", f"{APP} meta priority=1", *more)
        (path := tmp_path / "lab.crm").write_text(
            text("ab", *lines, f"property priority-fencing-delay={delay}"), encoding="utf-8"
        )
        run = running.quorate("check", path, "--jobs", 1)
        return re.findall(r"(?m)^(?:only if|warning) .*", run.stdout)

    golden(answer(30))
    golden(lines := answer(15))
    assert lines[0].startswith("warning ")
    for tie in ("clone apps app", "primitive other Dummy meta priority=1"):
        assert answer(30, tie)[0].startswith("warning ")


def first_failure(tmp_path, *lines):
    (path := tmp_path / "lab.crm").write_text(text(["ash", "box", "elm"], APP, *lines), "utf-8")
    [report] = quorate.check(path, limits=Limits(processes=1)).reports
    failure = report.findings[0]
    return failure, path.read_text("utf-8").splitlines()[failure.place.line - 1]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("devices", "fix"),
    [
        ({"one": "list=ash", "two": "list='box eml'"}, "add elm to the hosts that two"),
        ({"one": "list='ash old'", "two": "map='box:2;eml:3'"}, "add elm to the hosts that two"),
        ({"one": "list='ash box'", "of-elm": "list=box"}, "replace box with elm"),
        ({"one": "map='ash:1;box:2'", "of-elm": "map=ash:3"}, "replace ash with elm"),
        ({"f1": "list=ash", "f2": "list=box", "f3": "list=box"}, "add a fence device for elm"),
    ],
)
def test_a_failure_points_at_the_device_with_the_mistyped_host(tmp_path, devices, fix):
    lines = [
        f"primitive {name} stonith:fence_virsh params ip=pdu username=u pcmk_host_{hosts}"
        for name, hosts in devices.items()
    ]
    failure, line = first_failure(tmp_path, *lines)
    assert line == lines[-1]
    assert fix in failure.fix.text


@pytest.mark.slow
def test_a_failure_in_maintenance_mode_does_not_blame_node_scores(tmp_path):
    device = SHARED.replace("a b", "ash box elm")
    failure, _ = first_failure(tmp_path, device, "property maintenance-mode=true")
    [why] = failure.why
    assert "not managing" in why
