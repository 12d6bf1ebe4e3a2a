"""Cluster files of any size, for measuring."""

import json
from collections.abc import Iterable, Iterator
from itertools import cycle
from pathlib import Path
from random import Random

_TWO_SITES = """\
version = "2022"
sites = ["X", "Y"]
nodes = [
    { name = "A", site = "X" },
    { name = "B", site = "X" },
    { name = "C", site = "X" },
    { name = "D", site = "Y" },
    { name = "E", site = "Y" },
]
quorum.mode = "node-majority"
"""


def two_sites_file(folder: Path) -> Path:
    """Writes the file of a cluster that does not survive the loss of its larger site."""
    path = folder / "two-sites.toml"
    path.write_text(_TWO_SITES, encoding="utf-8")
    return path


def share_file(folder: Path, nodes: int, version: str) -> Path:
    """Writes the file of a cluster whose nodes have one vote each and all reach a file share."""
    names = ", ".join(f'"HV{number:02}"' for number in range(1, nodes + 1))
    lines = [
        f'name = "{nodes} nodes"',
        f'version = "{version}"',
        f"nodes = [{names}]",
        'quorum.mode = "node-and-file-share-majority"',
        'witness.name = "W"',
        "survives.crash = 1",
    ]
    return _written(folder / f"{nodes}-{version}.toml", lines)


def groups_file(folder: Path, nodes: int, groups: int, resources: int, version: str) -> Path:
    """Writes the file of a cluster with independent groups. Each has a disk, an address, a name,
    and applications that need these. One in three applications has an alternative among its
    dependencies."""
    names = [f"HV{number:02}" for number in range(1, nodes + 1)]
    lines = [f'name = "{nodes} nodes, {groups} groups of {resources}"', f'version = "{version}"']
    lines.append("nodes = [" + ", ".join(f'"{name}"' for name in names) + "]")
    lines += ['quorum.mode = "node-majority"', "survives.crash = 1"]
    for group in range(1, groups + 1):
        first = names[(group - 1) % nodes]
        lines += ["[[groups]]", f'name = "G{group}"', f'preferred_owners = ["{first}"]']
        lines.append('failback = "immediate"')
        lines += _resources(f"G{group}", resources)
    return _written(folder / f"{nodes}-{groups}-{resources}-{version}.toml", lines)


def _resources(group: str, count: int) -> Iterator[str]:
    disk, address, name = f"{group} disk", f"{group} address", f"{group} name"
    rows = [(disk, "disk", ""), (address, "ip-address", ""), (name, "network-name", f"[{address}]")]
    for number in range(4, count + 1):
        last, other = rows[-1][0], rows[-2][0]
        needs = (
            f"[{disk}] and [{name}]",
            f"[{last}]",
            f"([{last}] or [{other}]) and [{disk}]",
        )[(number - 4) % 3]
        rows.append((f"{group} application {number}", "application", needs))
    for resource, kind, needs in rows:
        yield "[[groups.resources]]"
        yield f'name = "{resource}"'
        yield f'kind = "{kind}"'
        if needs:
            yield f'depends_on = "{needs}"'
        if kind == "application":
            yield f'writes_to = ["{disk}"]'


def _written(path: Path, lines: Iterable[str]) -> Path:
    path.write_text("\n".join(lines) + "\n", encoding="utf-8")
    return path


def _cluster(nodes: int, version: str | None, *, sites: bool = False) -> Iterator[str]:
    """Nodes N1, N2 and so on, with a file share. With `sites`, they alternate between two sites,
    and the share is in the first."""
    if version is not None:
        yield f'version = "{version}"'
    entries = [f'name = "N{number}"' for number in range(1, nodes + 1)]
    if sites:
        yield from ('sites = ["X", "Y"]', 'witness.site = "X"')
        entries = [f'{entry}, site = "{site}"' for entry, site in zip(entries, cycle("XY"))]
    yield "nodes = [" + ", ".join(f"{{ {entry} }}" for entry in entries) + "]"
    yield from ('quorum.mode = "node-and-file-share-majority"', 'witness.name = "W"')


def nodes_file(folder: Path, nodes: int, version: str | None, *, sites: bool = False) -> Path:
    """Writes the file of a cluster without groups."""
    path = folder / f"nodes-{nodes}-{version}-{sites}.toml"
    return _written(path, _cluster(nodes, version, sites=sites))


def machines_file(folder: Path, machines: int, random: Random) -> Path:
    """Write a Hyper-V cluster of four nodes, whose virtual machines have random settings."""
    lines = ['volumes = ["V0", "V1", "V2", "V3"]', *_cluster(4, "2022")]
    for number in range(machines):
        owners = random.sample(["N1", "N2", "N3", "N4"], random.randrange(3))
        lines += [
            "[[groups]]",
            f'name = "VM{number}"',
            'migration = "live"',
            f"preferred_owners = {json.dumps(owners)}",
            f"failover_threshold = {random.randrange(3, 7)}",
            *_resource(f"configuration {number}", "Virtual Machine Configuration"),
            *_resource(f"machine {number}", "Virtual Machine", f"configuration {number}"),
            f'writes_to = ["V{random.randrange(4)}"]',
        ]
    return _written(folder / "machines.toml", lines)


def services_file(folder: Path, groups: int, random: Random) -> Path:
    """Write a cluster of four nodes, whose groups have random owners, thresholds and dependencies.

    In the first group, the service that writes to the disk does not depend on it, so check fails.
    """
    nodes, lines = 4, [*_cluster(4, "2022")]
    sizes = [random.randrange(4, 7) for _ in range(groups)]
    for number, size in enumerate(sizes, start=1):
        owners = random.sample(range(1, nodes + 1), random.randrange(3))
        lines += [
            "[[groups]]",
            f'name = "G{number}"',
            f"preferred_owners = {json.dumps([f'N{owner}' for owner in owners])}",
            f"failover_threshold = {random.randrange(3, 7)}",
            *_service_tree(f"G{number}", size, random, needs_disk=number > 1),
        ]
    return _written(folder / "services.toml", lines)


def _service_tree(group: str, size: int, random: Random, *, needs_disk: bool) -> Iterator[str]:
    """A disk, an address, a name, and services. Each service but the first depends on an earlier
    one."""
    disk, address, name = f"{group} disk", f"{group} address", f"{group} name"
    yield from _resource(disk, "disk")
    yield from _resource(address, "ip-address")
    yield from _resource(name, "network-name", address)
    services = [f"{group} service {number}" for number in range(1, size - 2)]
    for place, service in enumerate(services):
        if place == 0:
            yield from _resource(service, "service", name, *[disk] * needs_disk)
            yield f'writes_to = ["{disk}"]'
        else:
            yield from _resource(service, "service", random.choice(services[:place]))
        yield f"restart_threshold = {random.randrange(1, 4)}"


def _resource(name: str, kind: str, *providers: str) -> Iterator[str]:
    yield from ("[[groups.resources]]", f'name = "{name}"', f'kind = "{kind}"')
    if providers:
        needs = " and ".join(f"[{provider}]" for provider in providers)
        yield f'depends_on = "{needs}"'
