"""Who can fence whom, with which delay, and whether SBD keeps its promise (rules F and B)."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache

from quorate.families.common.votequorum.model import Simulation, has_plain_votes, standings
from quorate.families.common.votequorum.steps import Situation, events_between
from quorate.families.pacemaker.config import Config, add_scores
from quorate.families.pacemaker.fencing.config import BOARDS, FenceDevice
from quorate.text import enumerated, written

WATCHDOG = "watchdog"
"""The name of the device that stands for waiting, in a fencing level."""

_SBD_AGENTS = {"fence_sbd", "external/sbd"}
_PRETENDING = {"fence_dummy", "null"}
_NOT_FENCING = {"fence_kdump", "fence_heuristics_ping", "ssh", "external/ssh", "meatware"}
"""They need a kernel panic, a node that answers or a person, or only let another device go on."""


def seconds(milliseconds: int) -> str:
    return f"{milliseconds / 1000:g} s"


@lru_cache(maxsize=8)
def fencing_of(config: Config) -> "Fencing":
    return Fencing(config)


@dataclass(frozen=True)
class Fencing:
    config: Config

    def agent(self, device: FenceDevice) -> str:
        return self.config.primitive[device.name].type

    def is_board(self, device: FenceDevice) -> bool:
        """It is part of the one machine that it switches off."""
        return self.agent(device).startswith(BOARDS)

    @cached_property
    def devices(self) -> Sequence[FenceDevice]:
        return [d for d in self.config.devices if self.agent(d) != "fence_watchdog"]

    @property
    def has_disk(self) -> bool:
        """Some device writes to an SBD disk."""
        return any(self.agent(device) in _SBD_AGENTS for device in self.devices)

    @property
    def uses_sbd(self) -> bool:
        """Its file alone says nothing: the package installs one."""
        return self.has_disk or self.config.have_watchdog or self.config.watchdog_timeout != 0

    @property
    def is_diskless(self) -> bool:
        sbd = self.config.sbd
        has_none = not sbd.disks and sbd.watches_pacemaker if sbd else not self.has_disk
        return self.uses_sbd and has_none

    @property
    def why_nothing_starts(self) -> str:
        """F2, B3"""
        config, sbd = self.config, self.config.sbd
        if config.stonith_enabled and not config.devices and not self.uses_sbd:
            return "stonith-enabled is true, but without a fence device Pacemaker starts nothing"
        if sbd and 0 < self.wait < sbd.watchdog_timeout:
            return (
                f"Pacemaker shuts down, since stonith-watchdog-timeout ({seconds(self.wait)}) is "
                f"shorter than SBD_WATCHDOG_TIMEOUT ({seconds(sbd.watchdog_timeout)})"
            )
        return ""

    def lists(self, device: FenceDevice, target: str) -> bool:
        """F7"""
        return device.hosts is None or target.casefold() in map(str.casefold, device.hosts)

    @cached_property
    def users(self) -> Mapping[str, frozenset[str]]:
        """F7: the nodes that may use each device. It need not be started there."""
        config, users = self.config, {}
        for device in self.devices:
            resource = config.resource[device.name]
            names = {device.name, resource.name, resource.group}
            scores: dict[str, list[int]] = {n: [] for n in config.names}
            for location in config.locations:
                if location.resource in names and not location.condition:
                    scores.get(location.node, []).append(location.score)
            is_enabled = config.primitive[device.name].target_role != "Stopped"
            users[device.name] = frozenset(
                node
                for node, own in scores.items()
                if is_enabled and (own or config.symmetric_cluster) and add_scores(*own) >= 0
            )
        return users

    def obstacle(self, device: FenceDevice, target: str) -> str:
        """Why no other node can fence the target with this device; empty if one can."""
        config, name = self.config, written(device.name)
        timeout = device.timeout or config.stonith_timeout
        msgwait = config.sbd.msgwait if config.sbd and self.agent(device) in _SBD_AGENTS else None
        if not self.lists(device, target):
            return f"{name} lists only {enumerated([*map(written, device.hosts or ['nothing'])])}"
        if config.primitive[device.name].target_role == "Stopped":
            return f"{name} is disabled (target-role=Stopped)"
        if not self.users[device.name] - {target}:
            return f"location constraints keep {name} from every other node"
        if msgwait and timeout <= msgwait:
            return f"{name} times out after {seconds(timeout)}, and msgwait is {seconds(msgwait)}"
        return ""

    def _levels(self, target: str) -> list[tuple[str, ...]]:
        levels = (level for level in self.config.levels if level.node == target)
        return [level.devices for level in sorted(levels, key=lambda level: level.index)]

    @cached_property
    def ways(self) -> Mapping[str, Sequence[Sequence[FenceDevice]]]:
        """F7: for each node, the sets of devices that can fence it together, in their order."""
        known, ways = {device.name: device for device in self.devices}, {}
        for target in self.config.names:
            levels = self._levels(target) or [(name,) for name in known]
            ways[target] = [
                [known[name] for name in level]
                for level in levels
                if self.config.stonith_enabled
                and all(name in known and not self.obstacle(known[name], target) for name in level)
                and not {self.agent(known[name]) for name in level} <= _NOT_FENCING
            ]
        return ways

    def fencers(self, target: str) -> set[str]:
        """Those that can take part. The devices of a level may be used by different nodes."""
        devices = (device for way in self.ways[target] for device in way)
        return {node for device in devices for node in self.users[device.name]} - {target}

    def by_disk(self, target: str) -> bool:
        """Fencing it needs no network."""
        return any({*map(self.agent, way)} <= _SBD_AGENTS for way in self.ways[target])

    def by_watchdog(self, target: str) -> bool:
        """B3: once no device is left to try, or where a fencing level says so."""
        config, levels = self.config, self._levels(target)
        limits = [device for device in config.devices if device not in self.devices]
        is_next = not levels or any(WATCHDOG in level for level in levels)
        is_listed = all(self.lists(device, target) for device in limits)
        return config.stonith_enabled and config.watchdog_timeout != 0 and is_next and is_listed

    def can_fence(self, nodes: frozenset[str], target: str) -> bool:
        ways = self.ways[target]
        has_device = any(all(self.users[d.name] & nodes for d in way) for way in ways)
        return has_device or self.by_watchdog(target)

    def why_not_fenced(self, target: str) -> str:
        """The devices that come closest, as a clause."""
        config, nodes = self.config, {name.casefold() for name in self.config.names}
        in_levels = {name for level in self._levels(target) for name in level}
        reasons = []
        for device in self.devices:
            strangers = [host for host in device.hosts or () if host.casefold() not in nodes]
            if self.lists(device, target) or device.name in in_levels:
                reasons.append(self.obstacle(device, target))
            elif strangers:
                listed = f"{written(device.name)} lists {written(strangers[0])}"
                reasons.append(f"{listed}, which is no node of the cluster")
        missing = sorted(in_levels - {device.name for device in self.devices} - {WATCHDOG})
        reasons += (f"its fencing level names {written(n)}, which is no device" for n in missing)
        if self.uses_sbd and not self.has_disk and not config.watchdog_timeout:
            reasons.append("no device uses an SBD disk, and stonith-watchdog-timeout is not set")
        return "; ".join([*filter(None, reasons)][:3]) or "no device that powers it off lists it"

    def why_unreliable(self, target: str) -> str:
        """Why a device can report success while the node still runs; empty if none can."""
        sbd = self.config.sbd
        for way in self.ways[target]:
            agents = {self.agent(device) for device in way} - _NOT_FENCING
            name = written(way[0].name)
            if agents <= _PRETENDING:
                return f"{name} is a device for tests, which stops no node"
            is_shared = sum(way in ways for ways in self.ways.values()) > 1
            if is_shared and all(d.hosts is None and self.is_board(d) for d in way):
                return f"{name} has no pcmk_host_list, so it may switch off the wrong machine"
            if sbd and agents <= _SBD_AGENTS:
                watchdog, msgwait = sbd.disk_watchdog_timeout, sbd.msgwait
                if not sbd.disks:
                    return f"SBD_DEVICE is empty, so no node reads the message of {name}"
                if not sbd.has_watchdog:
                    return "SBD has no watchdog, so a node that cannot read the disk runs on"
                if watchdog and msgwait and msgwait <= watchdog:
                    return (
                        f"msgwait ({seconds(msgwait)}) does not exceed the watchdog timeout of the "
                        f"SBD disk ({seconds(watchdog)}), which resets a node that cannot read it"
                    )
        return ""

    @property
    def wait(self) -> int:
        """stonith-watchdog-timeout; 0 if it follows from a watchdog time that is unknown."""
        config = self.config
        twice = 2 * config.sbd.watchdog_timeout if config.sbd else 0
        return twice if config.watchdog_timeout < 0 else config.watchdog_timeout

    @property
    def why_watchdog_is_late(self) -> str:
        """Why a node without quorum may outlive stonith-watchdog-timeout; empty if it cannot."""
        config, sbd = self.config, self.config.sbd
        sync = config.sync_timeout if config.corosync.device else 0
        held = f"the QDevice may hold a membership change for {seconds(sync)} (sync_timeout)"
        waits = f"stonith-watchdog-timeout is {seconds(self.wait)}"
        if sbd.disks if sbd else self.has_disk:
            return "a node that can read the SBD disk does not reset itself when it loses quorum"
        if sbd is None:
            unknown = "the watchdog time is unknown without /etc/sysconfig/sbd"
            return f"{held}, and {waits}; {unknown}" if 0 < self.wait <= sync else ""
        watchdog = f"SBD_WATCHDOG_TIMEOUT is {seconds(sbd.watchdog_timeout)}"
        reasons = {
            "SBD has no watchdog": not sbd.has_watchdog,
            "SBD_PACEMAKER is off, so SBD does not look at quorum": not sbd.watches_pacemaker,
            f"{held}, but {watchdog}, so SBD does not trust quorum": sync > sbd.watchdog_timeout,
            f"{watchdog}, and {waits}, which must be longer": self.wait <= sbd.watchdog_timeout,
            f"{held}, then {watchdog}, but {waits}": self.wait < sync + sbd.watchdog_timeout,
        }
        return next((reason for reason, applies in reasons.items() if applies), "")

    def delay(self, target: str) -> tuple[int, int]:
        """F8: the shortest and the longest before the node is fenced."""
        ways = self.ways[target][:1] if self._levels(target) else self.ways[target]
        least = [sum(dict(device.delays).get(target, 0) for device in way) for way in ways]
        more = [sum(device.random_delay for device in way) for way in ways]
        return min(least, default=0), max(map(int.__add__, least, more), default=0)

    def sooner(self, target: str) -> set[str]:
        return {node for node in self.config.names if self.delay(node)[1] < self.delay(target)[0]}

    @property
    def stagger(self) -> str:
        """The condition on which delays that are not fixed settle a race; empty if none do."""
        config = self.config
        if config.priority_fencing_delay and config.has_priorities:
            least, most = zip(*map(self.delay, config.names), strict=True)
            if config.priority_fencing_delay <= max(most) - min(least):
                return (
                    "the delays happen to be far enough apart; priority-fencing-delay does not "
                    "ensure that, since it is no longer than the delays of the devices"
                )
            return "one side runs resources with a higher priority (priority-fencing-delay)"
        is_fixed = len(config.nodes) == 2 and any(map(self.sooner, config.names))
        if not is_fixed and any(least < most for least, most in map(self.delay, config.names)):
            return "the random delays (pcmk_delay_max) happen to be far enough apart"
        return ""

    @cached_property
    def quorate_after_crash(self) -> frozenset[str]:
        """The nodes after whose crash all others are quorate, by the spec of votequorum."""
        cluster = self.config.corosync
        if has_plain_votes(cluster):
            spare = cluster.node_votes - cluster.quorum
            return frozenset(node.name for node in cluster.nodes if node.votes <= spare)
        return frozenset(self._simulated_crashes())

    def _simulated_crashes(self) -> Iterator[str]:
        cluster = self.config.corosync
        simulation, before = Simulation.of(cluster), Situation.healthy(cluster)
        start = simulation.initial()
        for name in cluster.names:
            after = Situation(before.running - {name}, before.networks)
            ends = simulation.after([start], events_between(cluster, before, after))
            views = [view for end in ends for view in standings(simulation.instance, end).values()]
            if views and all(view.is_quorate for view in views):
                yield name

    def resets_after_crash(self, node: str) -> bool:
        """B1, B2: the nodes that are left reset themselves."""
        is_alone = self.config.corosync.is_two_node and len(self.config.nodes) == 2
        return self.is_diskless and (is_alone or node not in self.quorate_after_crash)
