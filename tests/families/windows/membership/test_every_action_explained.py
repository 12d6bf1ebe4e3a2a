"""Every action label has a sentence, data and a panel, with every kind of witness."""

from collections.abc import Callable, Mapping

import pytest

from quorate.families.windows.config import (
    QUORUM_RULES,
    Cluster,
    Node,
    Site,
    VoteTable,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.explanation.event_text import caption
from quorate.families.windows.membership.explanation.explanation import Explanation
from quorate.families.windows.membership.explanation.steps import explain
from quorate.families.windows.membership.explanation.vote_text import witness_words
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.picture.diagram import diagram
from quorate.families.windows.membership.situation import Event
from tests.families.windows.membership.example_runs import Run, whole

ALL, PAIR = frozenset({"A", "B", "C"}), frozenset({"A", "B"})
ALONE = frozenset({"C"})


def beside(kind: WitnessKind) -> Run:
    """Three nodes, one of them in Bonn, and a witness of this kind that A holds."""
    rule = next(rule for rule in QUORUM_RULES if rule.witness_kind is kind)
    nodes = (Node("A"), Node("B"), Node("C", site="Bonn"))
    witness = Witness("W", kind, ("A", "B", "C"))
    of = Cluster(
        "three",
        nodes,
        rule,
        witness,
        (Site("Bonn"),),
        version=WindowsVersion.WINDOWS_2016,
        dynamic_quorum=False,
    )
    return Run(of)


def crash(run: Run) -> None:
    run.step(Event(ActionLabel.CRASH, node="C"), up=PAIR, partitions=(PAIR,))


def power_failure(run: Run) -> None:
    run.step(Event(ActionLabel.POWER_FAILURE), up=(), partitions=(), holder=None)


def site_failure(run: Run) -> None:
    run.step(Event(ActionLabel.SITE_FAILURE, site="Bonn"), up=PAIR, partitions=(PAIR,))


def partition(run: Run) -> None:
    run.step(Event(ActionLabel.PARTITION, side=PAIR), links=run.cut_off(PAIR), partitions=(PAIR,))


def isolation(run: Run) -> None:
    run.step(Event(ActionLabel.ISOLATION, node="C"), links=run.cut_off(ALONE), partitions=(PAIR,))


def link_failure(run: Run) -> None:
    cut = run.now.links - {frozenset({"B", "C"})}
    run.step(Event(ActionLabel.LINK_FAILURE, node="C", peer="B"), links=cut, partitions=(PAIR,))


def witness_failure(run: Run) -> None:
    run.step(Event(ActionLabel.WITNESS_FAILURE), witness_up=False, holder=None)


def path_failure(run: Run) -> None:
    run.step(
        Event(ActionLabel.PATH_FAILURE, node="A", winner="B"), witness_paths={"B", "C"}, holder="B"
    )


def planned_stop(run: Run) -> None:
    run.step(Event(ActionLabel.PLANNED_STOP, node="C"), up=PAIR, partitions=(PAIR,))


def restart(run: Run) -> None:
    crash(run)
    run.step(Event(ActionLabel.RESTART, side=ALONE), up=ALL)


def heal(run: Run) -> None:
    partition(run)
    run.step(Event(ActionLabel.HEAL, side=ALL), links=whole(ALL))


def witness_return(run: Run) -> None:
    witness_failure(run)
    run.step(Event(ActionLabel.WITNESS_RETURN), witness_up=True)


def path_return(run: Run) -> None:
    path_failure(run)
    run.step(Event(ActionLabel.PATH_RETURN, side=frozenset({"A"})), witness_paths=ALL)


def form(run: Run) -> None:
    power_failure(run)
    run.step(Event(ActionLabel.RESTART, side=PAIR), up=PAIR)
    run.step(Event(ActionLabel.FORM, side=PAIR, winner="A"), partitions=(PAIR,), holder="A")


def join(run: Run) -> None:
    restart(run)
    run.step(Event(ActionLabel.JOIN, node="C", partition=PAIR), partitions=(ALL,))


def take_witness(run: Run) -> None:
    witness_return(run)
    run.step(Event(ActionLabel.TAKE_WITNESS, node="B"), holder="B")


def commit(run: Run) -> None:
    crash(run)
    run.step(Event(ActionLabel.COMMIT, partition=PAIR, side=PAIR), current=PAIR)


def catch_up(run: Run) -> None:
    run.step(Event(ActionLabel.COMMIT, partition=ALL, side=PAIR), current=PAIR)
    run.step(Event(ActionLabel.CATCH_UP, node="C"), current=ALL)


def adjust_votes(run: Run) -> None:
    """The witness loses its vote, because three nodes vote: the two that are running, and C."""
    crash(run)
    run.step(
        Event(ActionLabel.ADJUST_VOTES, partition=PAIR, side=PAIR),
        current=PAIR,
        votes=VoteTable({"A": 1, "B": 1, "C": 0}, 1),
    )


def force(run: Run) -> None:
    isolation(run)
    run.step(Event(ActionLabel.FORCE, node="C"), partitions=(PAIR, ALONE), forced=(False, True))


def give_way(run: Run) -> None:
    force(run)
    run.step(Event(ActionLabel.HEAL, side=ALL), links=whole(ALL))
    run.step(
        Event(ActionLabel.GIVE_WAY, partition=PAIR),
        partitions=(ALONE,),
        forced=(True,),
        holder=None,
    )


EACH: Mapping[ActionLabel, tuple[Callable[[Run], None], str]] = {
    ActionLabel.CRASH: (crash, "C crashes."),
    ActionLabel.POWER_FAILURE: (power_failure, "The power fails: every node goes down."),
    ActionLabel.SITE_FAILURE: (site_failure, "Site Bonn fails, taking down C."),
    ActionLabel.PARTITION: (partition, "A and B are isolated from all other nodes."),
    ActionLabel.ISOLATION: (isolation, "C is isolated from all other nodes."),
    ActionLabel.LINK_FAILURE: (
        link_failure,
        "The connection between C and B fails: C drops out of the partition.",
    ),
    ActionLabel.WITNESS_FAILURE: (witness_failure, "The witness fails."),
    ActionLabel.PATH_FAILURE: (path_failure, "A loses its path to the witness."),
    ActionLabel.PLANNED_STOP: (planned_stop, "The operator stops the cluster service on C."),
    ActionLabel.RESTART: (restart, "C is up again, but has not joined a cluster yet."),
    ActionLabel.HEAL: (heal, "The network is fully restored."),
    ActionLabel.WITNESS_RETURN: (witness_return, "The witness recovers."),
    ActionLabel.PATH_RETURN: (path_return, "A reaches the witness again."),
    ActionLabel.FORM: (form, "A and B form a cluster."),
    ActionLabel.JOIN: (join, "C joins the partition of A and B."),
    ActionLabel.TAKE_WITNESS: (take_witness, "B takes the witness."),
    ActionLabel.COMMIT: (commit, "The configuration is changed, and A and B store it."),
    ActionLabel.CATCH_UP: (catch_up, "C catches up with its partition."),
    ActionLabel.ADJUST_VOTES: (
        adjust_votes,
        "The votes are adjusted: now A and B, and the witness have one vote each.",
    ),
    ActionLabel.FORCE: (force, "The operator starts C with forced quorum."),
    ActionLabel.GIVE_WAY: (
        give_way,
        "A and B reach the side with forced quorum: their cluster service restarts with prevent "
        "quorum.",
    ),
}


def ended_by(label: ActionLabel, kind: WitnessKind) -> Explanation:
    """An explanation whose last step has this action label."""
    run = beside(kind)
    EACH[label][0](run)
    return run.explanation("every verb", "a thing is so")


def test_every_action_label_has_an_example() -> None:
    assert set(EACH) == set(ActionLabel)


@pytest.mark.slow
@pytest.mark.parametrize("kind", WitnessKind)
@pytest.mark.parametrize("label", ActionLabel)
def test_every_label_is_written_and_drawn(label: ActionLabel, kind: WitnessKind) -> None:
    explanation = ended_by(label, kind)
    sentence, last = EACH[label][1], explanation.data()["steps"][-1]
    assert last["action"] == label.value
    assert last["sentences"][0] == sentence
    assert f"{explanation.steps}. {sentence}" in explanation.text()
    short = caption(explanation, explain(explanation)[-1])
    assert 2 <= len(short.split()) <= 10
    assert f"{explanation.steps}. {short}.".lower() in diagram(explanation).description.lower()


def test_no_two_kinds_of_witness_are_called_the_same() -> None:
    named = [witness_words(kind) for kind in WitnessKind]
    for words in ("device", "short", "kind"):
        assert len({getattr(name, words) for name in named}) == len(WitnessKind)
