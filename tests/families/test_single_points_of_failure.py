"""A default `check` reports each single point of failure that `availability` finds.

That fault must refute a default property about the same service, or about the whole cluster.
"""

from dataclasses import replace
from functools import cache
from itertools import product
from random import Random

import pytest

import quorate
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.family import Loaded
from quorate.checker.fault_scope import FaultScope
from quorate.checker.faults import Step
from quorate.checker.installed import family_named
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Mark
from quorate.checker.selection import Selection
from quorate.checker.single_faults import fault_actions, restricted
from quorate.families.kit import availability
from quorate.families.kit.cluster import Risk, Site
from tests.families.corosync import clusters
from tests.families.proxmox import configs
from tests.families.test_check_and_what_if_agree import GENERATORS
from tests.sweeping import TIMES, more


def topology(draw, names):
    """Return each node's site, and the nodes of a rack."""
    sites = ["East", "West", *draw.choices(["East", "West", "West", "North"], k=len(names) - 2)]
    draw.shuffle(sites)
    return dict(zip(names, sites, strict=True)), draw.sample(names, draw.randint(1, 2))


def windows(draw, folder):
    names = [*"ABCDE"[: draw.randint(3, 5)]]
    site_of, rack = topology(draw, names)
    sites = sorted({*site_of.values()})
    witness = draw.choice(["", "and-cloud-", "and-file-share-", "and-disk-"])
    lines = [
        f'version = "2022"\nsites = {sites}\nquorum.mode = "node-{witness}majority"',
        f'risks = [{{ name = "Rack", nodes = {rack} }}]',
    ]
    if witness:
        lines.append('witness.name = "W"')
    if witness not in {"", "and-cloud-"} and draw.random() < 0.5:
        lines.append(f'witness.site = "{draw.choice(sites)}"')
    if draw.random() < 0.4:
        lines.append(f'storage = [{{ name = "Disk", sites = {draw.sample(sites, 1)} }}]')
    for name, site in site_of.items():
        votes = int(name == "A" or draw.random() < 0.85)
        lines.append(f'[[nodes]]\nname = "{name}"\nsite = "{site}"\nvotes = {votes}')
    owners = draw.sample(names, draw.choice([1, 2, 2, 2, 3]))
    disk = f'name = "Disk", kind = "Physical Disk", possible_owners = {owners}'
    lines.append(f'[[groups]]\nname = "Data"\nresources = [{{ {disk} }}]')
    (folder / "cluster.toml").write_text("\n".join(lines), encoding="utf-8")
    return quorate.load(folder / "cluster.toml")


def generated(kind, draw, folder):
    if kind == "windows":
        return windows(draw, folder)
    family, config = family_named(kind), GENERATORS[kind](draw, folder)
    cluster = family.cluster_of(config)
    site_of, rack = topology(draw, cluster.names)
    cluster = replace(
        cluster,
        nodes=tuple(replace(node, site=site_of[node.name]) for node in cluster.nodes),
        sites=tuple(map(Site, sorted({*site_of.values()}))),
        risks=(Risk("Rack", nodes=tuple(rack)),),
    )
    return Loaded(family, family.with_cluster(config, cluster), "")


def single_points(loaded):
    """Yield the kind and name of each, with the service that it stops; "" is the cluster."""
    figures = loaded.family.availability(loaded).to_json()["reliability"]
    for strength in figures["strengths"] if figures else ():
        found = strength["fault_sets"][0]
        for index, parts in enumerate(found["sets"]):
            is_known = "unknown" not in found or not found["unknown"][index]
            if is_known and [part["any"] for part in parts] == [1]:
                for service in strength["groups"] or [""]:
                    yield from ((parts[0]["of"], name, service) for name in parts[0]["among"])


def is_about(claim, kind, name, service):
    endings = {
        "node": ("-crash(1)", "-after-crash"),
        "witness": ("-witness(1)",),
        "path": ("-witness(1)",),
        "site": ("-site(1)", "-site", "data-in-reach"),
        "risk": (f"-risk({name})",),
        # availability also counts a link that causes split brain as an outage.
        "link": (f"({name})", "-partition(1)", "-cut", "no-split-brain", "no-dual-activity"),
    }
    is_of_service = not (claim.about and service) or claim.about == service.split()[0]
    return is_of_service and claim.name.endswith(endings[kind])


def narrowed(claim, kind, name, cluster):
    """Restrict the claim to this fault, so that another weakness cannot stand in for it."""
    if claim.name == "survives-partition(1)":
        if len(cluster.sites) > 2:
            return None
        fault = Step.of("partition", *(cluster.nodes_in(s.name) for s in cluster.sites))
    elif kind in {"node", "site"} and fault_actions(claim):
        fault = Step.of("crash" if kind == "node" else "lose-site", [name])
    else:
        return claim
    return restricted(claim, FaultScope((fault,)))


@cache
def is_refuted(claim):
    [result] = decide_batch([Query(claim, QueryKind.CLAIM)], 60, certify=False)
    return result.counterexample is not None and result.mark in {Mark.FAIL, Mark.WARNING}


SEEDS = {
    "windows": 5,
    "corosync": 5,
    "proxmox": 4,
    "pacemaker": 10,
    "etcd": 5,
    "patroni": 10,
    "sentinel": 6,
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "seed"), [*SEEDS.items(), *more(product(SEEDS, range(12, 11 + TIMES)))]
)
def test_check_reports_each_single_point_of_failure(tmp_path, monkeypatch, kind, seed):
    monkeypatch.setattr(availability, "MOST_SETS", 0)  # Single faults are always tried.
    draw, points = Random(seed), []
    while not points:
        loaded = generated(kind, draw, tmp_path)
        points = [*single_points(loaded)]
    config = loaded.config
    cluster = config.cluster if kind == "windows" else loaded.family.cluster_of(config)
    default = dict.fromkeys(query.claim for query in Selection.of(loaded, plain=True).queries())

    def is_reported(of, name, service):
        claims = (narrowed(c, of, name, cluster) for c in default if is_about(c, of, name, service))
        return any(map(is_refuted, filter(None, claims)))

    assert [point for point in points if not is_reported(*point)] == []


@pytest.mark.slow
@pytest.mark.parametrize(("owners", "stops"), [("ab", True), ("ac", False)])
def test_a_link_stops_a_guest_that_is_confined_to_the_smaller_site(owners, stops):
    cluster = clusters.cluster([1] * 5)
    nodes = tuple(replace(n, site="East" if n.name in "ab" else "West") for n in cluster.nodes)
    config = configs.config(
        replace(cluster, nodes=nodes, sites=(Site("East"), Site("West"))),
        configs.vm(101, "a", "nas"),
        configs.prefers(101, strict=True, **dict.fromkeys(owners, 1)),
    )
    claims = {claim.name: claim for claim in family_named("proxmox").claims(config)}
    assert is_refuted(claims["comes-back-after-link(East - West)"]) == stops
