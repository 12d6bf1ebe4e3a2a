"""Generates ordinary Windows designs, about half of them with one or two planted mistakes.

`python -m tests.families.windows.ordinary_designs SEED` prints a design's cluster file.
"""

import random
import sys
from dataclasses import dataclass

from quorate.families.windows.readers.toml_writer import toml_text

SERVICES = ("File Server", "SQL Server", "Generic Service", "dhcp")


@dataclass(frozen=True)
class Design:
    """A cluster file, and for each mistake a function that tells whether a cluster still has it."""

    text: str
    mistakes: dict


def design(seed):
    rng = random.Random(seed)
    document = _cluster(rng)
    document["groups"] = [_role(rng, document["nodes"], n) for n in range(rng.randint(1, 3))]
    wanted, mistakes = rng.choice((0, 0, 1, 2)), {}
    for plant in rng.sample(MISTAKES, len(MISTAKES)):
        index = rng.randrange(len(document["groups"]))
        if len(mistakes) < wanted and (is_present := plant(document, index)):
            mistakes[plant.__name__] = is_present
    return Design(toml_text(document), mistakes)


def _cluster(rng):
    has_sites = rng.random() < 0.5
    size = rng.choice((2, 4, 4, 6)) if has_sites else rng.randint(2, 6)
    is_routed = rng.random() < (0.8 if has_sites else 0.3)
    nodes = []
    for number in range(size):
        half = 2 * number // size
        site = {"site": ("East", "West")[half]} if has_sites else {}
        nodes.append(
            {"name": f"N{number + 1}", "subnets": [f"10.{half * is_routed}.0.0/24"], **site}
        )
    witness = rng.choice(("file-share", "cloud", "file-share" if has_sites else "disk"))
    return {
        "name": "Design",
        "version": rng.choice(("2016", "2019", "2022", "2025")),
        **({"sites": ["East", "West"]} if has_sites else {}),
        "nodes": nodes,
        "quorum": {"mode": f"node-and-{witness}-majority"},
        "witness": {"name": "Witness"},
    }


def _role(rng, nodes, number):
    names, disk, name = [node["name"] for node in nodes], f"Disk{number}", f"Name{number}"
    subnets = dict.fromkeys(node["subnets"][0] for node in nodes)
    addresses = [
        {"name": f"IP{number}{n}", "kind": "IP Address", "subnet": subnet}
        for n, subnet in enumerate(subnets)
    ]
    either = " or ".join(f"[{address['name']}]" for address in addresses)
    service = {
        "name": f"App{number}",
        "kind": rng.choice(SERVICES),
        "depends_on": f"[{name}] and [{disk}]",
        "writes_to": [disk],
    }
    if rng.random() < 0.3:
        names = [names[0], *(name for name in names[1:-1] if rng.random() < 0.5), names[-1]]
        service["possible_owners"] = names
    role = {"name": f"Role{number}"}
    if rng.random() < 0.6:
        role["preferred_owners"] = rng.sample(names, rng.randint(1, len(names)))
        role["failback"] = rng.choice(("never", "immediate", "window"))
        if role["failback"] == "window":
            role["failback_window"] = {"start": 22, "end": 4}
    network_name = {"name": name, "kind": "Network Name", "depends_on": either}
    resources = [{"name": disk, "kind": "Physical Disk"}, *addresses, network_name, service]
    return {**role, "resources": resources}


def _lacks_subnet(index):
    return lambda cluster: any(map(cluster.groups[index].never_online_at, _owners(cluster, index)))


def _owners(cluster, index):
    """Removing the owners in the second subnet must not pass for a repair."""
    names = cluster.groups[index].possible_owners(cluster.node_names)
    return [node for node in cluster.nodes if node.name in names or node is cluster.nodes[-1]]


def missing_address(document, index):
    resources = document["groups"][index]["resources"]
    if " or " not in resources[-2]["depends_on"]:
        return None
    del resources[2]
    resources[-2]["depends_on"] = f"[IP{index}0]"
    return _lacks_subnet(index)


def both_addresses(document, index):
    name = document["groups"][index]["resources"][-2]
    if " or " not in name["depends_on"]:
        return None
    name["depends_on"] = name["depends_on"].replace(" or ", " and ")
    return _lacks_subnet(index)


def missing_disk_dependency(document, index):
    document["groups"][index]["resources"][-1]["depends_on"] = f"[Name{index}]"
    return lambda cluster: f"Disk{index}" not in cluster.groups[index].below(f"App{index}")


def single_owner(document, index):
    document["groups"][index]["resources"][-1]["possible_owners"] = ["N1"]
    return lambda cluster: len(cluster.groups[index].possible_owners(cluster.node_names)) == 1


def no_witness(document, _index):
    needs_witness = "sites" in document or len(document["nodes"]) == 2
    if not needs_witness or "site" in document["witness"]:
        return None
    del document["witness"]
    document["quorum"]["mode"] = "node-majority"
    return lambda cluster: cluster.witness is None


def witness_in_a_site(document, _index):
    if "sites" not in document or "file-share" not in document["quorum"]["mode"]:
        return None
    document["witness"]["site"] = "East"
    return lambda cluster: cluster.site_of_witness is not None


def node_without_vote(document, _index):
    if "sites" not in document and len(document["nodes"]) > 2:
        return None
    document["nodes"][-1]["votes"] = 0
    return lambda cluster: not all(node.votes for node in cluster.nodes)


MISTAKES = (
    missing_address,
    both_addresses,
    missing_disk_dependency,
    single_owner,
    no_witness,
    witness_in_a_site,
    node_without_vote,
)

if __name__ == "__main__":
    sys.stdout.write(design(int(sys.argv[1])).text)
