"""Failover, fencing and order in the clusters in this folder, and in an example of init."""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Expectation, named
from quorate.families import pacemaker
from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.scenarios import PacemakerScenario

HERE = Path(__file__).parent
FAMILY = Pacemaker()
SOUND = FAMILY.read(Path(pacemaker.__file__).parent / "examples/pacemaker-drbd.crm", None).config

REFUTED = {
    "ban-after-move.crm": {"comes-back-after-crash"},
    "early-mount.crm": {"online-needs-dependencies", "survives-partition(1)"},
    "late-fencing.crm": {"comes-back-after-crash"},
    "one-outlet.crm": {"no-dual-activity"},
    "unfenced.crm": {"no-dual-activity", "stays-after-failover"},
}

CLAIMS = (
    *(
        claim
        for claim in named(FAMILY.claims(SOUND), "", "nfs")
        # ../corosync/votequorum.py has the claims about quorum.
        if isinstance(claim.scenario, PacemakerScenario)
    ),
    *(
        replace(claim, expectation=Expectation.REFUTED, mutants=())
        for file, names in REFUTED.items()
        for claim in named(FAMILY.claims(FAMILY.read(HERE / file, None).config), *names)
    ),
)
