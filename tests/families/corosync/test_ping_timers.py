"""knet's ping timers: how they follow from the token, and the advice that keeps them in step."""

import shutil
import subprocess

import pytest

from quorate.families.corosync.advice import quorum_edits, ride_out_edits, shorter_timers
from quorate.families.corosync.interruptions import tolerance
from quorate.families.corosync.settings import export_program
from tests.families.corosync.editing import conf, interface, load, warnings

UNSTABLE, SLOW = {"unstable-ring"}, {"slow-link-detection"}


def with_links(sections, transport="knet"):
    """Return a file whose effective token is 10,650 ms."""
    links = (0, 1) if transport == "knet" else (0,)
    return conf(3, f"token: 10000\ntransport: {transport}\n{sections}", links=links)


CASES = [
    (interface(0, ping_timeout=1000), UNSTABLE),
    (interface(1, ping_timeout=2662), UNSTABLE),
    (interface(1, ping_timeout=2663), set()),
    (interface(0, ping_timeout=1000, ping_interval=200), set()),
    (interface(0, ping_timeout=1000, ping_interval=0), UNSTABLE),
    (interface(0, ping_timeout=2000, pong_count=5), set()),
    (interface(0, ping_timeout=2000, pong_count=0), UNSTABLE),
    (interface(0, ping_interval=3000), set()),
    (interface(0, ping_interval=3000, pong_count=5), UNSTABLE),
    (interface(0, pong_count=1), SLOW),
    (interface(0, pong_count=1, ping_timeout=6000), set()),
    # No link inherits from another, but two sections of one link are merged.
    (interface(0, ping_interval=200) + interface(1, ping_timeout=1000), UNSTABLE),
    (interface(0, ping_timeout=2000) + interface(1, pong_count=5), UNSTABLE),
    (interface(1, ping_interval=200) + interface(1, ping_timeout=1000), set()),
    (interface(1, ping_interval=200) + interface("01", ping_timeout=1000), set()),
    (
        interface(0, ping_interval=3000)
        + interface(1, pong_count=5).replace("linknumber", "ringnumber"),
        UNSTABLE,
    ),
]


@pytest.mark.parametrize(("sections", "ids"), CASES, ids=range(len(CASES)))
def test_a_missing_timer_is_derived_before_the_comparison(tmp_path, sections, ids):
    loaded = load(tmp_path, with_links(sections))
    assert warnings(loaded) == ids
    assert bool(loaded.why_survival_is_unknown) == (ids == UNSTABLE)


@pytest.mark.skipif(not shutil.which("awk"), reason="the export needs awk")
def test_an_export_keeps_what_the_timers_depend_on(tmp_path):
    for sections, ids in CASES:
        text = with_links(sections).encode()
        exported = subprocess.check_output(["awk", export_program()], input=text).decode()
        assert warnings(load(tmp_path, exported)) == ids, sections


def test_the_warning_names_the_derived_value_at_the_written_line(tmp_path):
    text = with_links(interface(0, ping_timeout=1000))
    (note,) = (note for note in load(tmp_path, text).notes if note.id == "unstable-ring")
    assert note.text.startswith("the derived knet_ping_interval (2.662 s) is not below")
    assert text.splitlines()[note.place.line - 1] == "knet_ping_timeout: 1000"


@pytest.mark.parametrize("written", [{}, {"ping_timeout": 1000}, {"ping_timeout": 4000}])
@pytest.mark.parametrize("default", [{"pong_count": 2}, {"ping_interval": 2662}])
def test_a_written_default_changes_nothing(tmp_path, written, default):
    def facts(settings):
        loaded = load(tmp_path, with_links(interface(0, **settings)))
        return warnings(loaded), tolerance(loaded.config).unknown

    assert facts(written | default) == facts(written)


@pytest.mark.parametrize(
    ("sections", "setting"),
    [
        (interface(0, ping_timeout=1000), "knet_ping_timeout"),
        (interface(0, pong_count=8) + interface(1, pong_count=2), "knet_pong_count"),
    ],
)
def test_one_tuned_link_makes_the_ride_out_time_unknown(tmp_path, sections, setting):
    assert setting in tolerance(load(tmp_path, with_links(sections)).config).unknown


def test_other_transports_have_no_pings(tmp_path):
    loaded = load(tmp_path, with_links(interface(0, ping_timeout=1000), "udpu"))
    assert (warnings(loaded), tolerance(loaded.config).unknown) == (set(), "")


def reloads(steps):
    """Count the reloads, including those that pcs and Proxmox VE make by themselves."""
    signs = ("reload corosync", "cfgtool -R", "config_version", "node remove", "delnode")
    return sum(any(sign in step.text for sign in signs) for step in steps)


@pytest.mark.parametrize("tool", ["pcs", "pvecm"])
@pytest.mark.parametrize(("transport", "after_a_fall"), [("knet", 2), ("udpu", 1)])
def test_only_a_falling_token_on_knet_needs_two_reloads(tmp_path, tool, transport, after_a_fall):
    def cluster(totem):
        return load(tmp_path, conf(3, f"transport: {transport}\n{totem}")).config

    def both(edit):
        return reloads(edit.commands.make), reloads(edit.commands.undo)

    for totem in ("token: 30000", "token_coefficient: 9000"):
        edits = shorter_timers(cluster(totem), tool)
        assert {both(edit) for edit, _ in edits} == {(after_a_fall, 1)}
    assert both(next(ride_out_edits(cluster(""), 20, tool))) == (1, after_a_fall)
    ((only_consensus, _),) = shorter_timers(cluster("consensus: 30000"), tool)
    assert both(only_consensus) == (1, 1)
    for coefficient, count in ((650, after_a_fall), (0, 1)):
        edits = quorum_edits(cluster(f"token_coefficient: {coefficient}"), tool)
        (add_node,) = (edit for edit in edits if edit.decision == "add a node")
        assert reloads(add_node.commands.undo) == count
