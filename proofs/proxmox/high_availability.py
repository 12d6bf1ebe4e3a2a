"""What happens to the guests of these Proxmox VE clusters. ../corosync/ has the quorum claims."""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Expectation, named
from quorate.families.proxmox.family import Proxmox

HOLDS, REFUTED = Expectation.HOLDS, Expectation.REFUTED
ASKED = {
    "kept-apart": {"no-dual-activity": HOLDS, "comes-back-after-crash": HOLDS},
    "one-replica": {"comes-back-after-crash": REFUTED},
    "pair-without-qdevice": {"no-reset-after-crash": REFUTED},
    "pair-with-two-node": {"no-dual-activity": REFUTED},
}

HERE = Path(__file__).parent
FAMILY = Proxmox()
CLAIMS = tuple(
    claim if expected[claim.name] is HOLDS else replace(claim, expectation=REFUTED, mutants=())
    for name, expected in ASKED.items()
    for claim in named(FAMILY.claims(FAMILY.read(HERE / name, None).config), *expected)
    # The second guest differs from the first only in names.
    if claim.about != "vm:102"
)
