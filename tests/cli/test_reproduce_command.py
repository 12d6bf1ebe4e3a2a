"""What quorate reproduce does before it starts a daemon. tests/oracles has the rest."""

import os
import platform
import re
import sys
from dataclasses import replace

import pytest

from quorate import check
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.deciding.strategies import decide
from quorate.checker.query import Query, QueryKind
from quorate.checker.trace_lines import trace_line
from quorate.families.corosync.claims import quorum_claims
from quorate.families.corosync.config import Cluster, Device, Node
from quorate.families.corosync.partial.claims import PartialScenario
from quorate.families.corosync.reproduction import daemons
from quorate.families.kit import namespaces
from quorate.families.kit.promises import promising
from quorate.system import Refuted
from quorate.system.traces import to_line
from tests.cli.running import CLUSTERS, quorate
from tests.judging import hour
from tests.oracles.database_files import PATRONI, changed, on_disk, without

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

PAIR = Cluster("pair", (Node("a", 1), Node("b", 2)))
HOSTILE = Cluster(
    "END\n}\n$(exit)", (Node("../a;b 'c", 7), Node("`d`\nEND", 4_000_000)), two_node=True
)


def refutation(claim, mutant=None):
    """The trace line of the counterexample; None if there is none."""
    model = claim.scenario.model()
    model = mutant.mutate(model) if mutant else model
    asked = claim.make_property(model)
    checker = Checker(model.system, hour, model.engines(Engines()))
    answer = decide(checker, asked, claim.depth_bound, claim.shown_along)
    query = Query(claim, QueryKind.MUTANT if mutant else QueryKind.CLAIM, mutant)
    return trace_line(query, answer.trace) if isinstance(answer, Refuted) else None


def line_about(cluster, name, *, of_mutant=False):
    claims = quorum_claims(promising(cluster, name) or cluster)
    claim = next(claim for claim in claims if claim.name == name)
    return refutation(claim, claim.mutants[0] if of_mutant else None)


def refusal(trace):
    result = quorate("reproduce", trace)
    assert (result.returncode, result.stdout, result.stderr.count("\n")) == (2, "", 1)
    return result.stderr


@pytest.fixture(scope="module")
def crash():
    return line_about(PAIR, "survives-crash(1)")


def test_a_run_of_windows_or_of_a_spec_is_refused():
    gallery = (CLUSTERS.parents[1] / "diagrams" / "runs.txt").read_text(encoding="utf-8")
    lines = [word for word in gallery.split() if word.startswith("quorate1:")]
    for line in (lines[0], to_line({"own": "consistent"})):
        assert "only corosync quorum, Pacemaker fencing" in refusal(line)


@pytest.mark.slow
def test_a_damaged_line_is_refused(crash):
    assert "bug" not in refusal(crash[:-20])


def test_another_system_than_linux_is_refused(crash, monkeypatch):
    monkeypatch.setattr(platform, "system", lambda: "Darwin")
    assert "only on Linux" in refusal(crash)


@pytest.mark.skipif(sys.platform != "linux", reason="the daemons run only on Linux")
@pytest.mark.parametrize(("user", "remedy"), [(1000, "sudo"), (0, "install corosync, iproute2")])
def test_what_is_missing_is_named(crash, monkeypatch, tmp_path, user, remedy):
    monkeypatch.setattr(os, "geteuid", lambda: user)
    monkeypatch.setattr(namespaces, "search_path", lambda: str(tmp_path))
    assert remedy in refusal(crash)


def test_a_cluster_without_a_provider_is_refused(golden):
    line = line_about(replace(PAIR, has_provider=False), "no-split-brain")
    golden(refusal(line))


@pytest.mark.slow
def test_too_many_nodes_are_refused(golden):
    nodes = tuple(Node(f"n{n}", n) for n in range(1, 18))
    line = line_about(Cluster("large", nodes, expected_votes=33), "survives-crash(1)")
    golden(refusal(line))


@pytest.mark.parametrize(
    ("options", "setting"),
    [
        ({"auto_tie_breaker": True, "auto_tie_breaker_node": "4000000 7;x"}, "_node: 2 1\n"),
        ({"auto_tie_breaker": True, "auto_tie_breaker_node": "1"}, "_node: 3\n"),
        ({"device": Device(tie_breaker="7")}, "tie_breaker: 1\n"),
        ({"device": Device("$(x)", tie_breaker="$(y)", site="$(z)")}, "tie_breaker: 3\n"),
    ],
)
def test_the_configuration_has_own_ids_and_no_text_of_the_cluster(options, setting):
    text = daemons.configuration(replace(HOSTILE, two_node=False, **options))
    assert setting in text
    assert re.fullmatch(r"( *(\w+ \{|\}|\w+: ([a-z_\d. ]+|/run))\n)+", text)
    assert re.findall(r"(?:name|ring0_addr): (.*)", text) == [
        *("quorate", "n1", "192.0.2.1", "n2", "192.0.2.2")
    ]


@pytest.mark.slow
def test_a_stalled_disk_is_refused():
    folder = CLUSTERS.parent / "databases" / "asynchronous"
    line = check(folder, claims=["survives-stalled-disk"]).results[0].trace_line()
    assert "needs a stalled disk, which quorate cannot play" in refusal(line)


@pytest.mark.slow
def test_a_watchdog_that_fires_is_refused():
    files = changed(
        without(PATRONI, "patronictl-*"), "*/patroni.yml", {"watchdog.mode": "required"}
    )
    with on_disk(changed(files, "db[23]/patroni.yml", {"tags.nofailover": True})) as folder:
        settings = folder.with_name("settings.toml")
        settings.write_text('nodes = [{ name = "db1", watchdog = "hardware" }]', encoding="utf-8")
        result = check(folder, supplement=settings, claims=["survives-freeze"]).results[0]
    assert "needs a watchdog that resets a host" in refusal(result.trace_line())


def test_a_stalled_disk_under_corosync_is_refused():
    line = refutation(PartialScenario(PAIR, "stalled-disk").claim())
    assert "needs a stalled disk" in refusal(line)
