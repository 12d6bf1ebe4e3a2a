"""Explanations as text and as data."""

import json
import pathlib
import re
import unicodedata
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given

from quorate.drawing.layout import svg
from quorate.families.windows.config import Cluster, WindowsVersion
from quorate.families.windows.membership.explanation.explanation import Explanation
from quorate.families.windows.membership.explanation.violations import Violation
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.situation import Event
from tests.families.windows.membership.example_runs import (
    ALL,
    IDLE,
    Run,
    majority,
    outdated_form,
    sixteen_nodes,
    two_nodes,
    ugly_names,
    with_disk,
    with_share,
)
from tests.pictured import ANY_NAMES, lines_of
from tests.sweeping import examples

WRITTEN = pathlib.Path(__file__).parent / "testdata" / "stories"


def lines(explanation: Explanation) -> list[str]:
    """The lines below the heading: start, steps, end and notes."""
    return explanation.text().partition("\n\n")[2].splitlines()


@pytest.mark.parametrize("name", ALL)
def test_explanations_read_as_written_down(name: str, rewrite: bool) -> None:
    path, said = WRITTEN / f"{name}.txt", ALL[name]().text()
    if rewrite:
        path.write_text(said, encoding="utf-8")
    assert said == path.read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("cluster", "first", "then", "why"),
    [
        (
            with_disk(2),
            1,
            0,
            "HV1 still counts towards the total, because with a witness, the cluster keeps at "
            "least three",
        ),
        (
            majority(5),
            2,
            1,
            "HV1 and HV2 still count towards the total, because votes are adjusted only once the "
            "cluster",
        ),
        (majority(5), 0, 3, ""),
    ],
)
@pytest.mark.parametrize("version", [WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2022])
def test_with_dynamic_quorum_the_text_says_why_lost_nodes_still_count(
    cluster: Cluster, first: int, then: int, why: str, version: WindowsVersion
) -> None:
    run = Run(replace(cluster, version=version))
    for name in cluster.node_names[:first]:
        left = run.without(name)
        run.step(Event(ActionLabel.CRASH, node=name), up=left, partitions=(left,), holder=max(left))
    lost = frozenset(cluster.node_names[first : first + then])
    event = Event(ActionLabel.CRASH, node=min(lost)) if lost else Event(ActionLabel.WITNESS_FAILURE)
    run.step(event, up=run.without(*lost), partitions=(), witness_up=False, holder=None)
    explanation = run.explanation("survives", IDLE)
    explanation = replace(
        explanation, context=replace(explanation.context, shown=Violation.STOPPED)
    )
    is_said = why if version is WindowsVersion.WINDOWS_2022 else ""
    assert is_said in explanation.text()
    assert ("still count" in explanation.text()) == bool(is_said)


def test_every_written_text_has_an_explanation() -> None:
    assert {path.stem for path in WRITTEN.glob("*.txt")} == set(ALL)


@pytest.mark.slow
@pytest.mark.parametrize("name", ALL)
def test_data_is_ready_for_json_and_says_the_same(name: str) -> None:
    explanation = ALL[name]()
    data = json.loads(json.dumps(explanation.data()))
    assert data == explanation.data()
    said = [step["sentences"] for step in data["steps"]] + [data["conclusion"]["sentences"]]
    said += [[caveat["sentence"]] for caveat in data["conclusion"]["caveats"]]
    assert [" ".join(sentences) for sentences in said] == [
        re.sub(r"^(Start: | *\d+\. |End: |Note: )", "", line) for line in lines(explanation)
    ]


def test_data_counts_the_votes_of_every_part() -> None:
    step = ALL["half_is_enough"]().data()["steps"][1]
    assert step["action"] == "partition"
    assert step["names"] == {"side": ["HV3", "HV4"]}
    assert [
        (part["fate"], part["members"], part["votes"], part["needed"], part["enough"])
        for part in step["reasons"]["parts"]
    ] == [("goes on", ["HV1", "HV2"], 2, 3, False), ("goes on", ["HV3", "HV4"], 2, 3, False)]


def test_situations_list_nodes_in_configured_order() -> None:
    last = sixteen_nodes().data()["steps"][-1]["situation"]
    assert last["islands"][0] == ["HV01", *(f"HV0{number}" for number in range(3, 9))]
    assert last["networks"][1] == ["HV09", *(f"HV{number}" for number in range(10, 17))]
    assert last["cut"] == []


def test_data_says_which_step_left_a_node_behind() -> None:
    run = Run(majority(3))
    two, everybody = frozenset({"HV1", "HV2"}), frozenset(run.now.up)
    run.step(Event(ActionLabel.COMMIT, partition=everybody, side=two), current=two)
    within = run.explanation("", "HV3 has an old one").data()["conclusion"]["left_behind"]
    assert within == []  # its partition knows the newest
    run.step(Event(ActionLabel.ISOLATION, node="HV3"), partitions=(two, {"HV3"}))
    left_behind = run.explanation("", "HV3 runs on an old one").data()["conclusion"]["left_behind"]
    assert left_behind == [{"members": ["HV3"], "step": 1, "by": "commit"}]


@given(ANY_NAMES)
@examples(15)
def test_no_name_breaks_a_line_or_passes_for_another(names: tuple[str, ...]) -> None:
    said = lines(ugly_names(names))
    assert len(said) == 4
    assert not [c for line in said for c in line if unicodedata.category(c)[0] == "C"]
    assert not [c for line in said for c in line if c in "\u2028\u2029\u202e\u200b"]


def test_a_loop_says_where_it_repeats() -> None:
    looping = replace(two_nodes(), loop_start=0)
    assert "From here on, all steps repeat forever." in looping.text()
    still = replace(looping, loop_start=1)
    assert "From here on, the state never changes." in still.text()
    assert "REFUTED in 1 step, then loops forever" in still.text()


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"moments": two_nodes().moments[1:]}, "no start"),
        ({"moments": ()}, "no start"),
        ({"moments": two_nodes().moments[:1] * 2}, "no event"),
        ({"loop_start": 2}, "loops to moment 2"),
    ],
)
def test_a_malformed_run_is_refused(changes: dict[str, Any], why: str) -> None:
    with pytest.raises(ValueError, match=why):
        replace(two_nodes(), **changes)


def test_a_witness_is_called_by_its_kind(golden) -> None:
    """The same step with a disk, which has a copy of the configuration, and with a share, which has
    a tag."""
    said = []
    for cluster in (with_disk(2), with_share(2)):
        run = Run(cluster)
        run.step(
            Event(ActionLabel.COMMIT, partition=frozenset({"HV1", "HV2"})),
            witness_current=False,
            current=(),
        )
        run.step(Event(ActionLabel.TAKE_WITNESS, node="HV1"), witness_current=True)
        said.append([step["sentences"][-1] for step in run.explanation("", "").data()["steps"][1:]])
    disk, share = said
    golden(disk)
    golden(share)


def test_a_share_forbids_what_a_disk_supplies(golden) -> None:
    """Nodes that form a cluster with an outdated replica have ignored a tag, or have not read a
    copy."""
    share = outdated_form()
    disk = replace(share, cluster=with_disk(2))
    breaches = [
        explanation.data()["steps"][-1]["reasons"]["breach"] for explanation in (share, disk)
    ]
    golden(breaches)
    assert "the copy on the disk is newer and should be used" in disk.text()


@pytest.mark.slow
def test_a_refutation_says_what_is_claimed_and_why_it_matters(golden) -> None:
    explanation = two_nodes()
    context = replace(
        explanation.context, sentence="the cluster runs on", why="people work at night"
    )
    explanation = replace(explanation, context=context)
    said = "property: the cluster runs on\nwhy it matters: people work at night\n"
    assert said in explanation.text()
    golden(explanation.data()["claim"])
    drawn = " ".join(lines_of(svg(explanation.picture(), embedded=True)))
    golden(drawn)


def test_the_lines_of_steps_are_numbered_and_no_others() -> None:
    explanation = ALL["long_walk"]()
    numbers = re.findall(r"(?m)^ *(\d+)\. ", explanation.text())
    assert numbers == [str(number) for number in range(1, explanation.steps + 1)]


CAVEATS = {
    "two_nodes": ["whether votes change while the cluster runs"],
    "site_lost": ["whether votes change while the cluster runs"],
    "last_one_cut_off": ["by which network clients reach the nodes"],
    "long_walk": [],
    "forced_start": [],
    "seven_and_one": [],
}


@pytest.mark.parametrize("name", CAVEATS)
def test_the_text_names_the_settings_that_the_run_depends_on(name: str) -> None:
    found = ALL[name]().data()["conclusion"]["caveats"]
    assert [caveat["unsaid"] for caveat in found] == CAVEATS[name]
    assert [line for line in lines(ALL[name]()) if line.startswith("Note: ")] == [
        f"Note: {caveat['sentence']}" for caveat in found
    ]
