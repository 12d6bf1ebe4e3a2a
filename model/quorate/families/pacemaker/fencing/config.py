"""Fence devices, levels and SBD as immutable values. Times are in milliseconds."""

from dataclasses import dataclass
from typing import Literal, TypeAlias

from quorate.errors import Place
from quorate.families.common.stored import unstored_place

Concern: TypeAlias = Literal["takeover", "crash", "race"]
"""A kind of claim that rests on fencing: a node that counts as fenced has stopped, a crashed node
gets fenced, or some side outlives a split."""

BOARDS = (
    *("fence_ipmi", "fence_idrac", "fence_drac", "fence_ilo", "fence_imm", "fence_redfish"),
    *("external/ipmi", "external/riloe"),
)
"""How the names of fence agents begin whose device is part of one machine."""


@dataclass(frozen=True)
class FenceDevice:
    """What the fencer knows of the primitive `name`. `hosts` are those of pcmk_host_list and the
    keys of pcmk_host_map as written, even if they are no nodes; None if the fencer asks the agent
    or takes every node (pcmk_host_check). `delays` has pcmk_delay_base plus the agent's own delay,
    for each node for which that is not 0. `random_delay` is what pcmk_delay_max may add to it."""

    name: str
    hosts: tuple[str, ...] | None = None
    delays: tuple[tuple[str, int], ...] = ()
    random_delay: int = 0
    timeout: int | None = None
    """pcmk_reboot_timeout, or pcmk_off_timeout if stonith-action is off."""
    place: Place | None = unstored_place()


@dataclass(frozen=True)
class FenceLevel:
    """One for each node that a fencing-level is for. All its `devices` must succeed."""

    node: str
    index: int
    devices: tuple[str, ...]
    place: Place | None = unstored_place()


@dataclass(frozen=True)
class Sbd:
    """/etc/sysconfig/sbd. `disks` counts the devices in SBD_DEVICE. `watchdog_timeout` is
    SBD_WATCHDOG_TIMEOUT. With disks, the times in their header count instead: they are known only
    from the output of `sbd dump`. `has_watchdog` is false for SBD_WATCHDOG_DEV=/dev/null."""

    disks: int = 0
    watchdog_timeout: int = 5000
    watches_pacemaker: bool = True
    has_watchdog: bool = True
    disk_watchdog_timeout: int | None = None
    msgwait: int | None = None
    place: Place | None = unstored_place()
