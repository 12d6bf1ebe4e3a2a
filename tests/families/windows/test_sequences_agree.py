"""`check` and `what-if` agree on whether each role survives a required sequence of faults."""

from itertools import combinations, product
from random import Random

import pytest

import quorate
from quorate.checker.results import Mark
from quorate.errors import InputError
from tests.sweeping import swept

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

SITES = {"North": "AB", "South": "CD", "West": "E"}
NODES = "".join(SITES.values())
STEPS = {
    "crash": [f"crash {node}" for node in NODES],
    "reboot": [f"shutdown {node}" for node in NODES],
    "isolation": [f"isolate {node}" for node in NODES],
    "witness": ["lose-witness"],
    "site": [f"lose-site {site}" for site in SITES],
    "partition": [
        f"partition {','.join(side)} {','.join(sorted({*NODES} - {*side}))}"
        for size in (1, 2)
        for side in combinations(NODES, size)
    ],
}
REQUIREMENTS = [
    ("crash = 2", ["crash", "crash"]),
    ("isolation = 2", ["isolation", "isolation"]),
    ("site = 2", ["site", "site"]),
    *(
        (f"in_order = [{{ faults = {faults} }}]", faults)
        for faults in (
            ["reboot", "crash"],
            ["reboot", "site"],
            ["site", "crash"],
            ["witness", "site"],
            ["reboot", "partition"],
        )
    ),
]
OF_FAULTS = ("can-run-after-", "comes-back-after-crash", "can-commit-after-crash")


def cluster_text(random, requirement):
    """Five nodes with a role for each cause of an outage: owners, storage, replicas and rivals."""

    def some(items, fewest):
        return sorted(random.sample([*items], random.randint(fewest, len(items))))

    nodes = [f'{{ name = "{n}", site = "{site}" }}' for site in SITES for n in SITES[site]]
    hosts, automatic = random.sample(NODES, 4), random.randint(2, 3)
    replicas = [
        f'{{ host = "{host}", commit = "synchronous", '
        f'failover = "{"automatic" if place < automatic else "manual"}" }}'
        for place, host in enumerate(hosts)
    ]
    rivals = "".join(
        f"""[[groups]]
name = "{name}"
anti_affinity = ["pair"]
resources = [{{ name = "{name}", kind = "Generic Service", possible_owners = {owners} }}]
"""
        for owners in [some(NODES, 3)]
        for name in ("Left", "Right")
    )
    return f"""version = "2022"
sites = {[*SITES]}
nodes = [{", ".join(nodes)}]
quorum.mode = "node-and-cloud-majority"
witness.name = "W"
failover.enforced_anti_affinity = {random.choice(["true", "false"])}
survives.{requirement}
storage = [{{ name = "Disk", sites = {some(SITES, 1)} }}]
[[groups]]
name = "Owned"
resources = [{{ name = "Service", kind = "Generic Service", possible_owners = {some(NODES, 2)} }}]
[[groups]]
name = "Stored"
resources = [{{ name = "Disk", kind = "Physical Disk" }}]
[[groups]]
name = "Shop"
replicas = [{", ".join(replicas)}]
required_synchronized_secondaries_to_commit = {random.randint(0, 2)}
resources = [{{ name = "Shop", kind = "SQL Server Availability Group" }}]
{rivals}"""


def stopped_roles(loaded, faults):
    """The roles that may be offline in a running cluster after some of the faults."""
    stopped = set()
    for count in range(1, len(faults) + 1):
        for steps in product(*(STEPS[fault] for fault in faults[:count])):
            try:
                answer = loaded.family.what_if(loaded, steps, now=False)
            except InputError:
                continue  # The step hits something that is already down.
            running = (outcome for outcome in answer.outcomes if outcome.running)
            stopped |= {role.name for end in running for role in end.services if not role.runs}
    return stopped


@pytest.mark.parametrize(
    "seed",
    [*range(len(REQUIREMENTS)), *(pytest.param(seed, marks=swept) for seed in range(8, 48))],
)
def test_a_role_passes_exactly_if_no_sequence_stops_it(tmp_path, seed):
    requirement, faults = REQUIREMENTS[seed % len(REQUIREMENTS)]
    file = tmp_path / "cluster.toml"
    file.write_text(cluster_text(Random(seed), requirement))
    loaded = quorate.load(file)
    names = {c.name for c in loaded.family.claims(loaded.config) if c.name.startswith(OF_FAULTS)}
    names = [name for name in names if not name.startswith("can-run-after-cut")]
    results = [r for r in quorate.check(file, claims=names).results if r.claim.about]
    failed = {r.claim.about for r in results if r.mark is Mark.FAIL}
    undecided = {r.claim.about for r in results if r.mark is Mark.UNKNOWN}
    stopped = stopped_roles(loaded, faults)
    assert failed <= stopped <= failed | undecided
    if not {"site", "partition"}.intersection(faults):
        assert not undecided
