"""Whether a node can be patched: the answer says what happens after a planned stop, and no more."""

import pytest

from quorate.checker.results import Outcome, Result
from quorate.families.windows.config import (
    Cluster,
    DiskOnly,
    Exposure,
    Group,
    Node,
    NodeAndCloudMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Resource,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.review.patching import patching
from quorate.families.windows.review.survival import survival
from quorate.report.html.answers import Answer
from tests.handmade import WrittenRun, result

OLD, NEW = WindowsVersion.WINDOWS_2008_R2, WindowsVersion.WINDOWS_2022


def analysis_of(names: str, witness: str = "", version: WindowsVersion = NEW, groups=(), **more):
    """The analysis of nodes with one-letter names. The witness is a share, `outside` or on a
    node."""
    share = Witness(
        "Share",
        WitnessKind.FILE_SHARE,
        tuple(names),
        on_node=witness if len(witness) == 1 else None,
    )
    rule = NodeAndFileShareMajority() if witness else NodeMajority()
    nodes = tuple(map(Node, names))
    cluster = Cluster(
        "c", nodes, rule, witness=share if witness else None, version=version, groups=groups, **more
    )
    return survival(cluster, Exposure(), 60).analysis


def told(answer: Answer) -> str:
    """All that it says."""
    return " ".join((answer.sentence, *answer.more))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("names", "witness", "version", "verdict", "said"),
    [
        ("ABCDE", "outside", NEW, "Yes, one at a time", "survives one more fault"),
        ("ABC", "", NEW, "Yes, one at a time", "A, B or C is stopped, and then another of them"),
        ("ABC", "B", NEW, "Yes, one at a time", "A or C is stopped, and then B crashes"),
        ("AB", "outside", NEW, "Yes, one at a time", "A or B is stopped, and then the other one"),
        ("AB", "", NEW, "Yes, one at a time", "of any one node is stopped. Until the node is back"),
        ("AB", "B", NEW, "Yes, one at a time, but not B", "Shutting down B takes the witness with"),
        ("AB", "", OLD, "Not without downtime", "The cluster refuses to stop A or B"),
        ("A", "", NEW, "Not without downtime", "There is no other node"),
    ],
)
def test_it_depends_on_what_a_planned_stop_leaves(names, witness, version, verdict, said):
    answer = patching(analysis_of(names, witness, version), ())
    assert answer.verdict == verdict
    assert said in told(answer)
    assert (answer.outcome is Outcome.NOT_AS_EXPECTED) == ("but not" in verdict)


def drained(name: str, outcome: Outcome, *, run: bool = False) -> Result:
    return result("can-be-drained", outcome, WrittenRun() if run else None, about=name)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("found", "outcome", "verdict", "said"),
    [
        (
            [drained("Web", Outcome.AS_EXPECTED)],
            Outcome.AS_EXPECTED,
            "Yes, one at a time",
            "Every role can be moved to another node first.",
        ),
        (
            [drained("Web", Outcome.NOT_AS_EXPECTED, run=True)],
            Outcome.OPEN,
            "Yes, one at a time, perhaps without Web",
            "Meanwhile, Web may not come online on another node.",
        ),
        (
            [drained("Web", Outcome.UNDECIDED)],
            Outcome.OPEN,
            "Yes, one at a time",
            "It is unknown whether Web can be moved away.",
        ),
        ([], Outcome.AS_EXPECTED, "Yes, one at a time", "once it has settled."),
    ],
)
def test_of_groups_it_says_what_was_found(found, outcome, verdict, said):
    web = Group("Web", (Resource("Site"),))
    answer = patching(analysis_of("ABCDE", "outside", groups=(web,)), found)
    assert (answer.outcome, answer.verdict) == (outcome, verdict)
    assert told(answer).endswith(said)
    assert "the others have enough memory for its roles" in told(answer)


def test_a_group_that_may_run_on_one_node_only_is_down_while_that_is_patched(golden):
    pinned = Group("Pinned", (Resource("Site", possible_owners=("A",)),))
    answer = patching(analysis_of("ABC", "outside", groups=(pinned,)), ())
    golden(answer.verdict)
    assert answer.outcome is Outcome.OPEN


def test_groups_that_need_a_node_each_wait_while_one_is_missing(golden):
    pair = tuple(Group(n, (Resource(f"{n} R"),), anti_affinity=("SQL",)) for n in ("S1", "S2"))
    analysis = analysis_of("AB", "outside", groups=pair, enforced_anti_affinity=True)
    golden(told(patching(analysis, ())))


def test_an_undecided_second_fault_does_not_count_as_survived(golden):
    """There was no time to decide any pair."""
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeMajority())
    answer = patching(survival(cluster, Exposure(), 0).analysis, ())
    assert answer.outcome is Outcome.OPEN
    golden(told(answer))


def test_what_stops_the_cluster_anyway_is_no_matter_of_patching(golden):
    disk = Witness("Disk", WitnessKind.DISK, ("A", "B", "C"))
    cluster = Cluster("c", tuple(map(Node, "ABC")), DiskOnly(), disk)
    answer = patching(survival(cluster, Exposure(), 60).analysis, ())
    assert answer.outcome is Outcome.AS_EXPECTED
    golden(told(answer))


def test_a_cut_off_node_that_runs_alone_does_not_count_as_survival(golden):
    """Of three nodes with a witness, one is stopped; the holder of the witness is cut off."""
    cloud = Witness("Cloud", WitnessKind.CLOUD, tuple("ABC"))
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeAndCloudMajority(), cloud, version=NEW)
    answer = patching(survival(cluster, Exposure(), 60).analysis, ())
    assert answer.outcome is Outcome.OPEN
    golden(told(answer))
    assert "survives one more fault" not in told(answer)
