"""A setting that only makes a cluster safer never worsens its result."""

import pytest
from hypothesis import given, strategies as st

import quorate
from benchmarks.databases import patroni_files, sentinel_files, written
from tests.families.corosync.editing import conf
from tests.families.databases.inputs import added
from tests.sweeping import examples

pytestmark = [
    pytest.mark.slow,
    pytest.mark.drawn,
    pytest.mark.usefixtures("asked_once", "without_fixes"),
]


def pacemaker_files(hosts):
    names = [f"n{number}" for number in range(1, hosts + 1)]
    lines = [
        *(f"node {number}: {name}" for number, name in enumerate(names, 1)),
        f'primitive pdu stonith:fence_apc_snmp params ip=pdu pcmk_host_list="{" ".join(names)}"',
        "primitive vip IPaddr2 params ip=192.0.2.50 op monitor interval=10s meta priority=1",
    ]
    quorum = "two_node: 1" if hosts == 2 else ""
    return {"cluster.crm": "\n".join(lines) + "\n", "corosync.conf": conf(hosts, quorum=quorum)}


# With only one replica, requiring a replica costs availability, and is no pure mitigation.
CLUSTERS = {
    "sentinel": (sentinel_files, [3, 4]),
    "patroni": (patroni_files, [2, 3]),
    "pacemaker": (pacemaker_files, [2, 3]),
}
MITIGATIONS = {
    "sentinel": [
        ("min-replicas-to-write 1\nmin-replicas-max-lag 10", "redis.conf"),
        ("appendfsync always", "redis.conf"),
    ],
    "patroni": [
        ("synchronous_mode: true", "show-config.yml"),
        ("failsafe_mode: true", "show-config.yml"),
        ("check_timeline: true", "show-config.yml"),
        ("watchdog:\n  mode: required", "patroni.yml"),
    ],
    "pacemaker": [
        ("property priority-fencing-delay=15", ".crm"),
        ("rsc_defaults resource-stickiness=100", ".crm"),
    ],
}


@pytest.mark.parametrize("family", CLUSTERS)
def test_each_further_mitigation_keeps_the_result_or_improves_it(tmp_path_factory, family):
    generate, sizes = CLUSTERS[family]

    def report(files):
        folder = tmp_path_factory.mktemp(family) / "cluster"
        return quorate.check(written(folder, files)).reports[0]

    @examples(1)
    @given(st.sampled_from(sizes), st.permutations(MITIGATIONS[family]))
    def check(hosts, mitigations):
        files = generate(hosts)
        before = report(files)
        for lines, ending in mitigations[:2]:
            files = added(files, lines, ending)
            after = report(files)
            assert after.mark.rank >= before.mark.rank, lines
            assert failing(after) <= failing(before), lines
            before = after

    check()


def failing(report):
    return {result.title for result in report.results if result.as_expected is False}
