"""Every family offers to separate what a failure domain takes down together."""

import pytest

import quorate as api
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Mark
from tests.cli.running import quorate
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

QUICK = ("corosync-three-nodes", "etcd-three-zones", "pacemaker-drbd")
OTHERS = ("patroni-synchronous", "sentinel-three-hosts", "proxmox-ceph", "proxmox-pair")


@pytest.mark.parametrize("example", [*QUICK, *more(OTHERS)])
def test_the_arrow_points_at_a_shared_host_and_the_fix_leaves_it(tmp_path, monkeypatch, example):
    monkeypatch.chdir(tmp_path)
    quorate("init", example)
    [path] = tmp_path.glob("[!.]*")
    loaded, settings = api.load(path), tmp_path / "hosts.toml"
    cluster = loaded.family.cluster_of(loaded.config)
    first, second, *_ = cluster.names

    def checked(parts):
        rows = f'{{ name = "PDU", nodes = ["{first}"] }}, {{ name = "ESX", {parts} }}'
        settings.write_text(f"failure_domains = [{rows}]", "utf-8")
        return api.check(path, supplement=settings, limits=Limits(processes=1)).clusters[0]

    alone = f"nodes = {[first]}"
    shared = checked(
        f"{alone}, witness = true" if cluster.witness else f"nodes = {[first, second]}"
    )
    [failure] = shared.report.by_cause.marked(Mark.FAIL)
    assert str(failure.place) == "hosts.toml:1: failure_domains[1]"
    assert 'name = "ESX"' in "".join(failure.excerpt)
    assert failure.fix.is_verified

    twin = checked(alone)
    assert not twin.report.marked(Mark.FAIL)
    assert shared.advice.repairs[0].config == twin.loaded.config
