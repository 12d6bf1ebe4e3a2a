"""A second corosync link masks a cut, and only fencing from outside stops a frozen node."""

from dataclasses import replace
from pathlib import Path

from quorate import families
from quorate.checker.claim import Claim, Expectation, named
from quorate.families.corosync.family import Corosync
from quorate.families.corosync.partial.claims import AFTER_FREEZE, SURVIVES_CUT, partial_claim
from quorate.families.proxmox.family import Proxmox
from quorate.families.proxmox.partial import failover_of

HERE = Path(__file__).parent
EXAMPLE = Path(families.__file__).parent / "corosync" / "examples" / "corosync-three-nodes.conf"
TWO_LINKS = Corosync().read(EXAMPLE, None).config
ONE_LINK = replace(
    TWO_LINKS,
    name="one-link",
    nodes=tuple(replace(node, addresses=node.addresses[:1]) for node in TWO_LINKS.nodes),
)
SOFTDOG = Proxmox().read(HERE.parent / "proxmox" / "kept-apart", None).config
HARDWARE = replace(
    SOFTDOG,
    cluster=replace(
        SOFTDOG.cluster, name="hardware-watchdogs", hardware_watchdogs=SOFTDOG.cluster.names
    ),
)


def holds(claim: Claim) -> Claim:
    return replace(claim, expectation=Expectation.HOLDS)


def refuted(claim: Claim) -> Claim:
    return replace(claim, expectation=Expectation.REFUTED, mutants=())


CLAIMS = (
    *map(holds, named(Corosync().claims_on_request(TWO_LINKS), "survives-freeze")),
    holds(partial_claim(TWO_LINKS, SURVIVES_CUT, None)),
    refuted(partial_claim(ONE_LINK, SURVIVES_CUT, None)),
    holds(partial_claim(HARDWARE.cluster, AFTER_FREEZE, failover_of(HARDWARE))),
    refuted(partial_claim(SOFTDOG.cluster, AFTER_FREEZE, failover_of(SOFTDOG))),
)
