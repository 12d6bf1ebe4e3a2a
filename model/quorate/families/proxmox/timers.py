"""The corosync timers that must fit into the 60 s of Proxmox VE's watchdog."""

from collections.abc import Iterator

from quorate.families.corosync.timers import after_membership
from quorate.families.kit.timers import Duration, Inequality, TimerRule
from quorate.families.proxmox.config import Config


def _uses_watchdog(config: Config) -> bool:
    return any(guest.state not in {None, "ignored"} for guest in config.guests)


def _membership(config: Config) -> Iterator[Inequality]:
    if _uses_watchdog(config):
        keys = ("totem.token", "totem.consensus", "totem.token_coefficient", "nodelist")
        place = next(filter(None, map(config.cluster.places.get, keys)), None)
        yield Inequality(after_membership(config.cluster), Duration("the limit for HA", 45), place)


def _qdevice(config: Config) -> Iterator[Inequality]:
    if _uses_watchdog(config) and (device := config.cluster.device):
        wait = max(device.timeout_ms, device.sync_timeout_ms)
        yield Inequality(
            Duration("the wait for the QDevice", wait / 1000),
            Duration("the time left on the watchdog", 50, "60 - 10"),
            config.cluster.places.get("quorum.device"),
        )


_RESETS = "healthy nodes may self-fence during a membership change"
TIMERS = (
    TimerRule(
        id="slow-membership",
        inequalities=_membership,
        consequence=f"{_RESETS}; lower token, token_coefficient or consensus, and reload a "
        "second time with corosync-cfgtool -R",
        source="docs/sources/proxmox.md, rule W9",
    ),
    TimerRule(
        id="long-qdevice-wait",
        inequalities=_qdevice,
        consequence=f"{_RESETS}; lower the QDevice's timeout and sync_timeout",
        source="docs/sources/proxmox.md, rule W9",
    ),
)
