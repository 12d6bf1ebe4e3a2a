"""knet's ping timers on real corosync, at its start and after the advised steps."""

import re
import time
from contextlib import ExitStack, contextmanager

import pytest

from quorate.checker.family import Command
from quorate.families.corosync.advice import quorum_edits, ride_out_edits, shorter_timers
from quorate.families.corosync.readers.conf_file import read_conf
from quorate.families.corosync.reproduction.daemons import why_unavailable
from quorate.families.corosync.timers import knet_links, ping_settings
from quorate.families.kit.namespaces import Network
from tests.families.corosync.editing import conf, interface, node

RELOAD = "corosync-cfgtool -R"
FOR_A_TEST = (
    "system {\nsched_rr: no\nmove_to_root_cgroup: no\nstate_dir: /run\n}\n"
    "resources {\nwatchdog_device: off\n}\nlogging {\nto_stderr: yes\nto_syslog: no\ndebug: on\n}\n"
)


@pytest.fixture(scope="module", autouse=True)
def _corosync_can_run():
    if reason := why_unavailable(with_device=False):
        pytest.skip(reason)


def two_links(nodes, totem):
    return conf(nodes, f"transport: knet\n{totem}", links=(0, 1))


def cluster_of(text):
    return read_conf(text, "corosync.conf", "lab")[0]


def save(machine, text):
    (machine.folder / "corosync.conf").write_text(text + FOR_A_TEST, encoding="utf-8")


@contextmanager
def first_node(text):
    """Start only the first node, because knet also sets up the links to absent nodes."""
    with ExitStack() as stack:
        network = Network(stack)
        network.add(1)
        machine = network.machines[1]
        save(machine, text)
        machine.run("corosync -f -c /run/corosync.conf >/run/log 2>&1 &")
        assert eventually(lambda: "Completed service sync" in log_of(machine)), log_of(machine)
        yield machine


def log_of(machine):
    return machine.run("cat /run/log", check=False)


def eventually(condition):
    deadline = time.monotonic() + 10
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)
    return condition()


def assert_timers(machine, expected):
    """Compare the interval and timeout of each link to node 2 with what libknet last logged."""

    def logged():
        pattern = r"host: 2 link: (\d) timeout update - interval: (\d+) timeout: (\d+)"
        updates = re.findall(pattern, log_of(machine))
        latest = {link: (int(ping) // 1000, int(dead) // 1000) for link, ping, dead in updates}
        return [latest[link] for link in sorted(latest)]

    eventually(lambda: logged() == expected)
    assert logged() == expected


def carry_out(machine, text, steps):
    """Follow the steps, with a reload wherever pcs or Proxmox VE makes one. Returns the file."""
    for step in steps:
        for key, value in re.findall(r"totem\.(\w+) to (\d+)", step.text):
            text = re.sub(rf"\b{key}: \d+", f"{key}: {value}", text)
        removes_node = re.match("pcs cluster node remove|pvecm delnode", step.text)
        if removes_node:
            text = text.replace(node(3, (0, 1)), "")
        save(machine, text)
        is_reload = step in (Command(RELOAD), Command("pcs cluster reload corosync"))
        if is_reload or removes_node or "increment config_version" in step.text:
            machine.run(RELOAD)
    return text


@pytest.mark.parametrize("tool", ["pcs", "pvecm"])
def test_the_advised_steps_shorten_the_ping_timers_with_the_token(tool):
    text = two_links(3, "token: 30000\ntoken_coefficient: 5000")
    with first_node(text) as machine:
        assert_timers(machine, [(8750, 17500)] * 2)

        (lower_coefficient, _), *_ = shorter_timers(cluster_of(text), tool)
        text = carry_out(machine, text, lower_coefficient.commands.make)
        assert_timers(machine, [(7662, 15325)] * 2)

        *_, (lower_token, _) = shorter_timers(cluster_of(text), tool)
        text = carry_out(machine, text, lower_token.commands.make)
        assert_timers(machine, [(912, 1825)] * 2)

        raise_token = next(ride_out_edits(cluster_of(text), 20, tool))
        text = carry_out(machine, text, raise_token.commands.make)
        text = carry_out(machine, text, raise_token.commands.undo)
        assert_timers(machine, [(912, 1825)] * 2)

        pair = cluster_of(two_links(2, "token: 3000"))
        add_node = next(edit for edit in quorum_edits(pair, tool) if edit.decision == "add a node")
        carry_out(machine, text, add_node.commands.undo)
        assert_timers(machine, [(750, 1500)] * 2)


@pytest.mark.parametrize(
    "sections",
    [
        interface(0, ping_timeout=1000) + interface(1, pong_count=5),
        interface(0, ping_interval=300, pong_count=3) + interface(1, ping_timeout=0, pong_count=2),
        interface(0, pong_count=7).replace("linknumber: 0", "ringnumber: 1")
        + interface(0, ping_interval=400)
        + interface(1, ping_timeout=4000, pong_count=0),
    ],
    ids=["lone timeout", "lone interval", "ringnumber"],
)
def test_quorate_derives_the_timers_that_knet_gets(sections):
    text = two_links(3, f"token: 10000\n{sections}")
    cluster = cluster_of(text)
    links = [ping_settings(link, cluster.token_ms) for link in knet_links(cluster)]
    with first_node(text) as machine:
        assert_timers(machine, [(s["knet_ping_interval"], s["knet_ping_timeout"]) for s in links])
