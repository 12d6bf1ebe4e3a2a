"""Guests recover from each kind of outage and obey their rules, and no node self-fences in vain."""

from pathlib import Path

from quorate.checker.claim import Claim
from quorate.families.corosync.proof import NeedsEveryVote
from quorate.families.corosync.spec import Node
from quorate.families.kit.mutants import proved
from quorate.families.proxmox import spec
from quorate.families.proxmox.family import Proxmox
from quorate.families.proxmox.proof import NoRecovery
from quorate.families.proxmox.spec import Guest

HERE = Path(__file__).parent
FAMILY = Proxmox()
OUTAGES = ("isolation", "partition", "site", "link", "risk")


class IgnoresNegativeAffinity(spec.ResourceAffinity):
    """The HA manager ignores negative affinity."""

    def taken(self, guest: Guest) -> set[Node]:
        return set()


class IgnoresNodeRules(spec.NodeAffinity):
    """The HA manager ignores node affinity."""

    def choices(self, guest: Guest) -> set[Node]:
        return self.managed() - self.maintenance


def claims_about(folder: Path, settings: Path | None = None) -> tuple[Claim, ...]:
    config = FAMILY.read(folder, settings).config
    return (*FAMILY.claims(config), *FAMILY.claims_on_request(config))


ANNEX = claims_about(HERE / "guest-in-annex", HERE / "guest-in-annex" / "sites.with.toml")

CLAIMS = (
    *(proved(ANNEX, f"comes-back-after-{outage}", NoRecovery) for outage in OUTAGES),
    proved(ANNEX, "no-reset-after-crash", NeedsEveryVote),
    proved(ANNEX, "reset-needs-quorate-side", NeedsEveryVote),
    proved(ANNEX, "stays-on-its-nodes", IgnoresNodeRules),
    proved(claims_about(HERE / "kept-apart"), "never-together", IgnoresNegativeAffinity),
)
