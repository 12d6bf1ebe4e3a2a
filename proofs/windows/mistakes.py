"""Forgotten dependencies and impossible owners are reported, rather than left unchecked."""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Expectation, named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.names import MISTAKES
from quorate.families.windows.readers import read_cluster

FOLDER = Path(__file__).parents[1] / "clusters" / "small"

OF_GROUPS = (
    replace(claim, expectation=Expectation.REFUTED)
    for name in ("mistakes.toml", "replicas-meet.toml")
    for claim in claims_about_groups(read_cluster(FOLDER / name).cluster)
)
CLAIMS = named(OF_GROUPS, *MISTAKES, "replicas-apart")
