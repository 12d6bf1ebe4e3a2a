"""Each reference architecture passes without a warning, and advice undoes an ordinary mistake."""

import re
import runpy
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

import quorate
from quorate.analysis.check import check_inputs
from quorate.families.windows.config import Dependency
from quorate.families.windows.readers import parse_native
from quorate.inputs.loading import Inputs
from quorate.report.findings import Mark
from tests.families.windows.advice.advising import LIMITS, advice_for, first_repair, patched
from tests.sweeping import one_in

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

TWO_COPIES = (
    '\nvirtual_disks = [{ name = "V", resiliency = "two-way-mirror", fault_domain = "site" }]'
)

# The architecture, a pattern in its file, the replacement, and the id that `check` must report.
MISTAKES = [
    ("failover-cluster-instance", r" and \[Log disk\]", "", "no-lost-write"),
    (
        "instance-on-shared-volume",
        "writes_to",
        'possible_owners = ["SQL1"], writes_to',
        "can-fail-over",
    ),
    ("availability-group", "threshold = 20", "threshold = 5", "no-dual-activity"),
    ("availability-group-dnn", r"_set = .*", '_set = ["SQL1"]', "can-fail-over"),
    ("availability-group-dr", r"\] or \[", "] and [", "owner-without-subnet"),
    ("two-instances-and-group", ", votes = 0", "", "survives-two-harmless-faults"),
    ("two-instances-and-group", r', possible_owners = \["SQL3", "SQL4"\]', "", "replicas-apart"),
    ("exchange-dag", "witness.name", 'witness.site = "East"\nwitness.name', "survives-site"),
    ("hyper-v", "\nwrites_to", '\nrestart = "none"\nwrites_to', "comes-back-after-failure"),
    ("scale-out-file-server", "three-way", "two-way", "survives-crash"),
    ("sap-ascs-ers", "stateless = .*\n", "", "no-dual-activity"),
    ("s2d-two-nodes", "node-and-file.*\n.*", 'node-majority"', "survives-crash"),
    ("campus-cluster", "\ncampus =", f"{TWO_COPIES}\ncampus =", "survives-site-then-crash"),
    ("s2d-stretched", r', "West"\], replication = "\w+"', "]", "survives-site"),
]


@cache
def architectures():
    files = runpy.run_path(str(Path(__file__).parents[4] / "proofs" / "windows/architectures.py"))[
        "FILES"
    ]
    return {file.stem: file for file in files}


def problems(file, *, plain=False):
    """The ids of all findings of a default check, apart from limits."""
    [report] = check_inputs(Inputs([quorate.load(file)]), limits=LIMITS, plain=plain).reports
    findings = [finding for finding in report.findings if finding.mark is not Mark.LIMIT]
    notes = {finding.note.id for finding in findings if finding.note}
    return notes | {r.claim.name.partition("(")[0] for f in findings for r in f.results}


def design(text):
    """The cluster without the witness's name, and without different spellings of one setting."""
    cluster = parse_native(text, "cluster.toml").cluster

    def normalised(group):
        owners = group.possible_owners(cluster.node_names)
        resources = (
            replace(
                r,
                possible_owners=owners,
                depends_on=Dependency(tuple(sorted(r.depends_on.clauses))),
            )
            for r in group.resources
        )
        return replace(group, resources=tuple(resources))

    witness = cluster.witness and replace(cluster.witness, name="witness")
    copies = cluster.storage_pool and cluster.storage_pool.copies_of()
    groups = tuple(map(normalised, cluster.groups))
    return replace(cluster, witness=witness, groups=groups, virtual_disks=()), copies


def test_every_architecture_has_a_mistake_to_try():
    assert {name for name, *_ in MISTAKES} == architectures().keys()


@pytest.mark.parametrize("name", one_in(3, [*dict.fromkeys(name for name, *_ in MISTAKES)]))
def test_it_passes_without_a_warning(name):
    assert problems(architectures()[name]) == set()


@pytest.mark.parametrize(
    ("name", "pattern", "replacement", "finding"),
    one_in(3, MISTAKES),
    ids=[f"{row[0]}: {row[-1]}" for row in MISTAKES],
)
def test_a_mistake_is_noticed_and_the_first_advice_undoes_it(
    name, pattern, replacement, finding, tmp_path
):
    reference = architectures()[name].read_text(encoding="utf-8")
    broken = re.sub(pattern, replacement, reference)
    assert design(broken) != design(reference)
    (tmp_path / "broken.toml").write_text(broken, encoding="utf-8")
    first = first_repair(broken) or advice_for(broken).forgotten
    assert design(patched(broken, first.diff)) == design(reference)
    assert finding in problems(tmp_path / "broken.toml", plain=True)
