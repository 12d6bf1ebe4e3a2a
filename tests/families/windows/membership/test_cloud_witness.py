"""A cloud witness behaves like a file share, except that a node that is cut off may still reach it.
It is also called and drawn as a cloud (wsfc.md 2.4)."""

from dataclasses import replace

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    QUORUM_RULES,
    Cluster,
    Node,
    NodeAndCloudMajority,
    NodeAndFileShareMajority,
    QuorumRules,
    RefusedError,
    Requirements,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership import ActionLabel, Assumptions, Faults, Membership
from quorate.families.windows.membership.situation import Event
from quorate.system import Refuted
from quorate.system.serialization import property_data, system_data
from tests.families.windows.membership.example_runs import Run
from tests.sweeping import more

NAMES = ("A", "B", "C")
SHARE = Cluster(
    "three",
    tuple(map(Node, NAMES)),
    NodeAndFileShareMajority(),
    Witness("W", WitnessKind.FILE_SHARE, NAMES),
    version=WindowsVersion.WINDOWS_2022,
)
CLOUD = replace(
    SHARE, rule=NodeAndCloudMajority(), witness=replace(SHARE.witness, kind=WitnessKind.CLOUD)
)


def in_text(cluster: Cluster) -> list[str]:
    """The text of the membership system and of all claims about it, without isolation of single
    nodes."""
    nobody = replace(Faults(), isolation=0)
    model = Membership(cluster, Assumptions(nobody, force=True))
    promised = Requirements(isolation=0, partition=1, any_two=False)
    claims = [c for c in claims_about(cluster, promised) if not c.about]
    said = [str(system_data(model.system))]
    for claim in claims:
        text = property_data(claim.make_property(claim.scenario.model()))
        text.get("formulas", {}).pop("isolation", None)
        said += [claim.name, str(text)]
    return said


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "dynamic"),
    [
        (WindowsVersion.WINDOWS_2025, True),
        *more([(WindowsVersion.WINDOWS_2025, False), (WindowsVersion.WINDOWS_2016, True)]),
    ],
)
def test_a_cloud_witness_moves_like_a_file_share(version, dynamic):
    changed = {"version": version, "dynamic_quorum": dynamic}
    assert in_text(replace(CLOUD, **changed)) == in_text(replace(SHARE, **changed))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("count", "dynamic", "survived"),
    # Of two nodes the one that is cut off may win the witness, and the other one stops; of more it
    # has no quorum even with the witness, and leaves it to the others.
    [(2, True, False), (2, False, False), (3, False, True), (4, True, True), (4, False, True)],
)
def test_a_node_that_is_cut_off_may_keep_the_cloud_to_itself(count, dynamic, survived):
    names = "ABCD"[:count]
    of = replace(
        CLOUD,
        nodes=tuple(map(Node, names)),
        witness=replace(CLOUD.witness, reached_by=tuple(names)),
        dynamic_quorum=dynamic,
    )
    claims = claims_about(of, Requirements())
    claim = next(claim for claim in claims if claim.name == "survives-isolation(1)")
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(found.answer, ProofFound if survived else Refuted)
    if not survived:
        said = found.explanation().text()
        assert "1. A is isolated from all other nodes. A keeps the witness." in said


@pytest.mark.parametrize("version", WindowsVersion)
def test_a_cloud_witness_needs_2016(version):
    known = version.rules is QuorumRules.SITE_AWARE
    if known:
        assert replace(CLOUD, version=version).votes.witness == 1
        return
    with pytest.raises(RefusedError, match="which was introduced in Windows Server 2016"):
        replace(CLOUD, version=version, dynamic_quorum=False)


def test_claims_about_a_cloud_witness_list_what_is_inferred():
    inferred = "a cloud witness refuses an older configuration, as a share does (inferred)"
    assert inferred in [*Assumptions().sentences(CLOUD)]
    assert inferred not in [*Assumptions().sentences(SHARE)]
    assert inferred not in [*Assumptions(commits=False).sentences(CLOUD)]
    partition = "after a network split, at least one side can still reach the cloud witness"
    assert partition in [*Assumptions().sentences(CLOUD)]


def test_a_cloud_witness_is_drawn_as_a_cloud():
    """A cylinder is a disk, and a folder a share. A cloud is a box without corners, dashed when it
    has failed."""
    said = {kind: drawn(kind) for kind in WitnessKind}
    assert "shape=cylinder" in said[WitnessKind.DISK]
    assert "shape=folder" in said[WitnessKind.FILE_SHARE]
    assert 'style="filled,rounded"' in said[WitnessKind.CLOUD]
    assert "shape=" not in said[WitnessKind.CLOUD]


def drawn(kind: WitnessKind) -> str:
    """The box of the witness, before and after it fails."""
    rule = next(rule for rule in QUORUM_RULES if rule.witness_kind is kind)
    run = Run(replace(SHARE, rule=rule, witness=replace(SHARE.witness, kind=kind)))
    run.step(Event(ActionLabel.WITNESS_FAILURE), witness_up=False, holder=None)
    picture = run.explanation("the witness fails", "a thing is so").picture()
    return "\n".join(line for line in picture.splitlines() if ' witness" [' in line)
