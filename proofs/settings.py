"""Each setting that decides between a split brain or lost write and none, on a small cluster.

A property is proved with the setting's safe value, and refuted with its unsafe value. If a model
ignored the setting, one of these two verdicts would change.
"""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import quorate
from quorate.checker.claim import Claim, Expectation, named
from quorate.checker.family import Loaded
from quorate.families.pacemaker.fencing.config import Sbd

HERE, FAMILIES = Path(__file__).parent, Path(quorate.__file__).parent / "families"


def changed(cluster: Loaded[Any], /, **settings: object) -> Loaded[Any]:
    return replace(cluster, config=replace(cluster.config, **settings))


def with_part(cluster: Loaded[Any], part: str, **settings: object) -> Loaded[Any]:
    """Change the settings of one part of a cluster, or of each item if the part is a tuple."""
    old = getattr(cluster.config, part)
    if isinstance(old, tuple):
        return changed(cluster, **{part: tuple(replace(item, **settings) for item in old)})
    return changed(cluster, **{part: replace(old, **settings)})


def claim_about(cluster: Loaded[Any], label: str, name: str, expectation: Expectation) -> Claim:
    is_nested = hasattr(cluster.config, "cluster")
    renamed = (
        with_part(cluster, "cluster", name=label) if is_nested else changed(cluster, name=label)
    )
    family, config = renamed.family, renamed.config
    claim = named((*family.claims(config), *family.claims_on_request(config)), name)[0]
    # The trace with the unsafe value does the work of a mutant and of a cover.
    return replace(claim, expectation=expectation, mutants=(), make_cover=None)


def decides(
    setting: str, name: str, *, safe: Loaded[Any], unsafe: Loaded[Any], refuted: str = ""
) -> Iterator[Claim]:
    """Yield both claims. `refuted` is the property's name with the unsafe value, if it differs."""
    yield claim_about(safe, f"safe {setting}", name, Expectation.HOLDS)
    yield claim_about(unsafe, f"unsafe {setting}", refuted or name, Expectation.REFUTED)


def windows() -> Iterator[Claim]:
    fenced = quorate.load(HERE / "clusters/small/fenced-web.toml")
    unfenced = with_part(fenced, "cluster", fencing=False)
    yield from decides("fencing", "no-dual-activity", safe=fenced, unsafe=unfenced)


def corosync() -> Iterator[Claim]:
    def splits(setting: str, safe: Loaded[Any], **unsafe: object) -> Iterator[Claim]:
        return decides(setting, "no-split-brain", safe=safe, unsafe=changed(safe, **unsafe))

    pair = quorate.load(HERE / "corosync/pair-plain.conf")
    yield from splits("two_node", pair, two_node=True)
    yield from splits("expected_votes", pair, expected_votes=1)
    four = quorate.load(HERE / "corosync/four-named-tie-breaker.conf")
    yield from splits("auto_tie_breaker_node", four, auto_tie_breaker_node="lowest")
    plain_four = changed(four, auto_tie_breaker=False, auto_tie_breaker_node="lowest")
    yield from splits("last_man_standing", plain_four, last_man_standing=True)
    lms = quorate.load(HERE / "corosync/three-qdevice-lms.conf")
    yield from splits("wait_for_all", changed(lms, wait_for_all=True), wait_for_all=False)
    ffsplit = with_part(lms, "device", algorithm="ffsplit", votes=1)
    yield from splits("QDevice algorithm", ffsplit, device=lms.config.device)


def proxmox() -> Iterator[Claim]:
    two_node = quorate.load(HERE / "proxmox/pair-with-two-node")
    majority = with_part(two_node, "cluster", two_node=False)
    yield from decides("two_node with HA", "no-dual-activity", safe=majority, unsafe=two_node)


def pacemaker() -> Iterator[Claim]:
    def runs_twice(setting: str, safe: Loaded[Any], **unsafe: object) -> Iterator[Claim]:
        return decides(setting, "no-dual-activity", safe=safe, unsafe=changed(safe, **unsafe))

    one_outlet = quorate.load(HERE / "pacemaker/one-outlet.crm")
    outlets = (("web1", "1"), ("web2", "2"), ("web3", "3"))
    fenced = with_part(one_outlet, "devices", plugs=outlets)
    yield from runs_twice("pcmk_host_map", fenced, devices=one_outlet.config.devices)
    yield from runs_twice("stonith-enabled", fenced, stonith_enabled=False)
    yield from runs_twice("startup-fencing", fenced, startup_fencing=False)
    device, service = fenced.config.resources
    impatient = replace(service, members=(replace(service.members[0], requires="quorum"),))
    yield from runs_twice("requires", fenced, resources=(device, impatient))
    diskless = changed(
        fenced,
        devices=(),
        resources=(service,),
        sbd=Sbd(),
        have_watchdog=True,
        watchdog_timeout=10_000,
    )
    yield from runs_twice("SBD_WATCHDOG_DEV", diskless, sbd=Sbd(has_watchdog=False))
    slow_watchdog = Sbd(watchdog_timeout=20_000, variable_timeout=5_000)
    yield from runs_twice("SBD watchdog timeout", diskless, sbd=slow_watchdog)
    yield from runs_twice("no-quorum-policy", diskless, no_quorum_policy="ignore")


def etcd() -> Iterator[Claim]:
    usual = quorate.load(HERE / "databases/two-zones")
    forcing = with_part(usual, "etcd", forces_new_cluster=True)
    for name in ("no-split-brain", "no-lost-write"):
        yield from decides("force-new-cluster", name, safe=usual, unsafe=forcing)


def patroni() -> Iterator[Claim]:
    synchronous = quorate.load(FAMILIES / "patroni/examples/patroni-synchronous")
    asynchronous = with_part(synchronous, "dynamic", synchronous_mode="off")
    yield from decides("synchronous_mode", "no-lost-write", safe=synchronous, unsafe=asynchronous)
    local = with_part(synchronous, "members", synchronous_commit="local")
    yield from decides("synchronous_commit", "no-lost-write", safe=synchronous, unsafe=local)
    yield from decides(
        "watchdog",
        "no-dual-activity",
        safe=with_part(asynchronous, "members", safety_margin=-1),
        unsafe=asynchronous,
        refuted="no-dual-activity-if-patroni-dies",
    )


def sentinel() -> Iterator[Claim]:
    def server_setting(
        setting: str, name: str, safe: Loaded[Any], **unsafe: object
    ) -> Iterator[Claim]:
        return decides(setting, name, safe=safe, unsafe=with_part(safe, "servers", **unsafe))

    pair = quorate.load(HERE / "databases/no-failover")
    yield from server_setting("appendfsync", "no-lost-write", pair, persistence="log")
    yield from server_setting("appendonly", "no-loss-on-restart", pair, persistence="snapshots")
    three = quorate.load(FAMILIES / "sentinel/examples/sentinel-three-hosts")
    yield from server_setting("min-replicas-to-write", "no-dual-activity", three, min_replicas=0)
    yield from server_setting("min-replicas-max-lag", "no-dual-activity", three, max_lag=60)


CLAIMS = (*windows(), *corosync(), *proxmox(), *pacemaker(), *etcd(), *patroni(), *sentinel())
