"""The table of failures that Microsoft says a cluster survives: one node, then another, or two at
once, for two to seven nodes, with and without a witness. Also the table for storage pools whose
drives are in the nodes, which have their own quorum.

Each Yes is proved. Each No is proved to stop the cluster, whichever nodes crash. Each 50-50 is
refuted both ways, with a run that goes well and one that does not. The table has a single row for
five and more nodes. If exactly half of the drives are left without a witness, the text next to the
table of pools says that the cluster breaks the tie; here, as in the table, it does not.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation
from quorate.families.windows.config import (
    Cluster,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.claims.crashes import (
    stops_after,
    survives_at_once,
    survives_in_a_row,
)

CLUSTERS = """
nodes  witness  one    then-another  two-at-once
2      no       50-50  No            No
2      yes      Yes    No            No
3      no       Yes    50-50         No
3      yes      Yes    Yes           No
4      no       Yes    Yes           50-50
4      yes      Yes    Yes           Yes
5      no       Yes    Yes           Yes
5      yes      Yes    Yes           Yes
6      no       Yes    Yes           Yes
6      yes      Yes    Yes           Yes
7      no       Yes    Yes           Yes
7      yes      Yes    Yes           Yes
"""

POOLS = """
nodes  witness  one    then-another  two-at-once
2      no       No     No            No
2      yes      Yes    No            No
3      no       Yes    No            No
3      yes      Yes    No            No
4      no       Yes    No            No
4      yes      Yes    Yes           Yes
5      no       Yes    Yes           Yes
5      yes      Yes    Yes           Yes
"""


def cluster(nodes: int, *, witness: bool, pool: bool) -> Cluster:
    """This number of nodes with Windows Server 2019, perhaps with a file share witness, and perhaps
    with a pool over their drives."""
    members = tuple(Node(f"N{number}") for number in range(1, nodes + 1))
    name = f"{nodes} nodes {'and a witness' if witness else 'alone'}"
    plain = Cluster(
        f"{name}, with a pool" if pool else name,
        members,
        NodeMajority(),
        version=WindowsVersion.WINDOWS_2019,
        pool="Pool" if pool else None,
    )
    if not witness:
        return plain
    share = Witness("share", WitnessKind.FILE_SHARE, plain.node_names)
    return replace(plain, rule=NodeAndFileShareMajority(), witness=share)


def cells() -> Iterator[tuple[Claim, str]]:
    """Each cell of the tables: the claim that the cluster survives, and the published answer."""
    for table in (CLUSTERS, POOLS):
        for row in table.strip().splitlines()[1:]:
            nodes, witness, one_fails, then_another, at_once = row.split()
            of = cluster(int(nodes), witness=witness == "yes", pool=table is POOLS)
            yield survives_in_a_row(of, 1), one_fails
            yield survives_in_a_row(of, 2), then_another
            yield survives_at_once(of, 2), at_once


def claims(claim: Claim, published: str) -> Iterator[Claim]:
    """The claims that show that a cell is right."""
    refuted = replace(claim, expectation=Expectation.REFUTED)
    match published:
        case "Yes":
            yield claim
        case "No":
            yield refuted
            yield stops_after(claim)
        case "50-50":
            yield refuted
            yield replace(stops_after(claim), expectation=Expectation.REFUTED)
        case _:
            raise ValueError(f"{published!r} is not an answer in the table")


CLAIMS = tuple(claim for cell in cells() for claim in claims(*cell))
