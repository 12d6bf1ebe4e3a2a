"""Windows ignores the case of names, so the case of any one of them changes no cluster."""

import re
from pathlib import Path

import pytest

from quorate.errors import InputError
from quorate.families.windows.readers import document, parse_native
from tests.sweeping import one_in

CLUSTERS = Path(__file__).resolve().parents[4] / "proofs" / "clusters"
FILES = [file for file in sorted(CLUSTERS.rglob("*.toml")) if "sixty" not in file.name]


def meaning(text):
    """The cluster without case, and what follows from names that refer to each other."""
    read = parse_native(text, "f.toml")
    cluster = read.cluster
    given = repr(document(cluster, read.requirements, read.unmodelled, read.exposure))
    derived = [
        (cluster.runs_whole(group), len(cluster.rivals(group)), len(group.data & group.disks))
        for group in cluster.groups
    ]
    return given.casefold(), repr(derived).casefold()


@pytest.mark.slow
@pytest.mark.parametrize("file", one_in(6, FILES), ids=lambda file: file.stem)
def test_a_text_in_another_case_means_the_same_or_is_refused(file):
    text = file.read_text(encoding="utf-8")
    meant = meaning(text)
    for name in re.finditer(r'"[^"\n]+"', text):
        try:
            read = meaning(f"{text[: name.start()]}{name[0].swapcase()}{text[name.end() :]}")
        except InputError:
            continue
        assert read == meant, name[0]


def test_a_subnet_is_the_same_in_any_case():
    text = """
    nodes = [{ name = "A", subnets = ["fd::/64"] }, { name = "B", subnets = ["FD::/64"] }]
    quorum.mode = "node-majority"
    groups = [{ name = "G", resources = [{ name = "a", kind = "ip-address", subnet = "Fd::/64" }] }]
    """
    cluster = parse_native(text, "f.toml").cluster
    assert cluster.runs_whole(*cluster.groups) == ("A", "B")
