"""Writes resume, are kept and go to one server, in these clusters and the examples of `init`."""

from dataclasses import replace
from pathlib import Path

import quorate
from quorate.analysis.examples import cluster_examples
from quorate.checker.claim import Expectation

HERE, FAMILIES = Path(__file__).parent, Path(quorate.__file__).parent / "families"

REFUTED = {
    "two-zones": ["survives-site(1)"],
    "asynchronous": ["no-lost-write", "no-dual-activity-if-patroni-dies"],
    "strict-pair": ["comes-back-after-crash"],
    "standby-in-same-site": ["survives-site(1)"],
    "two-sentinels": ["comes-back-after-crash"],
    "no-persistence": ["no-dual-activity", "no-lost-write", "no-loss-on-restart"],
}
PROVED = {"asynchronous": ["no-dual-activity"], "no-failover": ["no-lost-write"]}


def claims_about(folder):
    loaded = quorate.load(folder, next(folder.glob("*.with.toml"), None))
    return (*loaded.family.claims(loaded.config), *loaded.family.claims_on_request(loaded.config))


def chosen(table, **parts):
    for folder, names in table.items():
        claims = {claim.name: claim for claim in claims_about(HERE / folder)}
        yield from (replace(claims[name], **parts) for name in names)


CLAIMS = (
    *(
        claim
        for family in ("etcd", "patroni", "sentinel")
        for example in sorted((FAMILIES / family / "examples").iterdir())
        if not cluster_examples()[example.stem].summary.startswith("Fails:")
        for claim in claims_about(example)
        if claim.expectation is Expectation.HOLDS
    ),
    *chosen(PROVED, expectation=Expectation.HOLDS),
    *chosen(REFUTED, expectation=Expectation.REFUTED, mutants=()),
)
