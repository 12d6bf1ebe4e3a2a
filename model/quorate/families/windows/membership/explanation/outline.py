"""An explanation as an outline and as data for JSON."""

from typing import Any

from quorate.checker.explanation import Outline, OutlineStep
from quorate.families.windows.config import VoteTable
from quorate.families.windows.membership.explanation.causes import needed
from quorate.families.windows.membership.explanation.conclusion import (
    Conclusion,
    Missed,
    caveats,
    conclude,
)
from quorate.families.windows.membership.explanation.ending_text import (
    CAVEATS,
    caveats_in_words,
    ending,
    exceptions_in_words,
    for_ever,
)
from quorate.families.windows.membership.explanation.entries import (
    Entry,
    Part,
    Tally,
    cuts,
    networks,
)
from quorate.families.windows.membership.explanation.focus import Focus, focus_of
from quorate.families.windows.membership.explanation.reason_text import cause_in_words
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.step_text import opening, step
from quorate.families.windows.membership.explanation.steps import explain
from quorate.families.windows.membership.explanation.violations import Fact, violated
from quorate.families.windows.membership.situation import Event, Situation
from quorate.families.windows.names import ClusterNames
from quorate.text import written


def of_entry(run: Run, entry: Entry, focus: Focus) -> list[str]:
    """All sentences about a step or the start."""
    return list((opening if entry.event is None else step)(run, entry, focus))


def of_end(run: Run, conclusion: Conclusion) -> list[str]:
    """What is wrong, why, and what repeats."""
    return [
        violation(run, conclusion),
        *why(run, conclusion),
        *for_ever(run),
    ]


def why(run: Run, conclusion: Conclusion) -> list[str]:
    """Why the claim was broken. If it is not known what breaks it, sentences about the end."""
    fact = violated(run, conclusion)
    if fact is None:
        return list(ending(run, conclusion))
    return [*fact.reasons, *(cause_in_words(run, cause) for cause in needed(run))]


def violation(run: Run, conclusion: Conclusion) -> str:
    """What is wrong, as a sentence. If the run does not show it, what is true of every run that
    violates the claim."""
    wrong = violated(run, conclusion)
    text = wrong.sentence if wrong is not None else written(run.context.violation)
    return run.names.sentence(text + exceptions_in_words(run, conclusion))


def data(run: Run) -> dict[str, Any]:
    """The complete explanation, for `json.dumps`. Sets become lists in the configured order."""
    focus = focus_of(run)
    return {
        "title": run.context.title,
        "claim": run.context.sentence,
        "why": run.context.why,
        "cluster": run.cluster.name,
        "broken": run.context.violation,
        "deviation": run.context.mutant,
        "loop_start": run.loop_start,
        "votes": _votes(run.start.votes),
        "steps": [_step(run, entry, focus) for entry in explain(run)],
        "conclusion": _conclusion(run, conclude(run)),
    }


def _step(run: Run, entry: Entry, focus: Focus) -> dict[str, Any]:
    return {
        "number": entry.number,
        "action": entry.event.label.value if entry.event is not None else None,
        "names": _choices(run.names, entry.event),
        "sentences": of_entry(run, entry, focus),
        "reasons": _reasons(run.names, entry),
        "situation": _situation(run.names, entry.after),
    }


def _conclusion(run: Run, conclusion: Conclusion) -> dict[str, Any]:
    names = run.names
    return {
        "sentences": of_end(run, conclusion),
        "because": [
            {
                "fact": fact.stated.value,
                "nodes": names.ordered(fact.nodes),
                "site": fact.site or None,
            }
            for fact in needed(run)
        ],
        "violated": _fact(names, violated(run, conclusion)),
        "caveats": [
            {"unsaid": caveat.value, "sentence": CAVEATS[caveat]}
            for caveat in caveats(run, conclusion)
        ],
        "islands": [_part(names, part) for part in conclusion.partitions],
        "outdated": names.ordered(conclusion.outdated),
        "left_behind": [_missed(names, missed) for missed in conclusion.missed],
        "stopped": [_part(names, part) for part in conclusion.stopped],
        "idle": [
            {**_tally(names, idle.tally), "forbidden": idle.forbidden} for idle in conclusion.idle
        ],
    }


def _fact(names: ClusterNames, fact: Fact | None) -> dict[str, Any] | None:
    """The kind of the fact, and those of its fields that have a value."""
    if fact is None:
        return None
    fields = {
        "sets": [names.ordered(nodes) for nodes in fact.sets],
        "sums": [_tally(names, sum_) for sum_ in fact.sums],
        "step": fact.step,
    }
    return {"fact": fact.kind.value} | {key: value for key, value in fields.items() if value}


def _missed(names: ClusterNames, missed: Missed) -> dict[str, Any]:
    return {
        "members": names.ordered(missed.nodes),
        "step": missed.step,
        "by": missed.label.value if missed.label is not None else "",
    }


def _votes(votes: VoteTable) -> dict[str, Any]:
    return {
        "nodes": dict(votes.nodes),
        "witness": votes.witness,
        "total": votes.total,
        "needed": votes.needed,
    }


def _choices(names: ClusterNames, event: Event | None) -> dict[str, Any]:
    """The choices that the event has, as JSON."""
    if event is None:
        return {}
    choices = {
        "node": event.node,
        "peer": event.peer,
        "side": names.ordered(event.side),
        "reboot": event.reboot,
        "fault": event.halt and event.halt.value,
        "site": event.site,
        "island": names.ordered(event.partition),
        "winner": event.winner,
    }
    return {key: value for key, value in choices.items() if value}


def _reasons(names: ClusterNames, entry: Entry) -> dict[str, Any]:
    holding = entry.holding
    return {
        "parts": [_part(names, part) for part in entry.parts],
        "witness": None
        if holding is None
        else {"why": holding.handover.value, "holder": holding.holder, "before": holding.before},
        "outdated": names.ordered(entry.replicas.outdated),
        "renewed": names.ordered(entry.replicas.renewed),
        "lost_paths": names.ordered(entry.lost_paths),
        "breach": entry.breach.value if entry.breach is not None else None,
        "against_rules": entry.against_rules,
    }


def _part(names: ClusterNames, part: Part) -> dict[str, Any]:
    return {
        "fate": part.status.value,
        **_tally(names, part.tally),
        "forced": part.forced,
    }


def _tally(names: ClusterNames, tally: Tally) -> dict[str, Any]:
    return {
        "members": names.ordered(tally.members),
        "votes": tally.votes,
        "witness_votes": tally.witness_votes,
        "total": tally.total,
        "needed": tally.needed,
        "enough": tally.enough,
    }


def _situation(names: ClusterNames, situation: Situation) -> dict[str, Any]:
    nodes = names.cluster.node_names
    connected = networks(nodes, situation)
    forced = dict(zip(situation.partitions, situation.forced, strict=True))
    partitions = names.by_order(situation.partitions)
    return {
        "up": names.ordered(situation.up),
        "networks": [names.ordered(network) for network in connected],
        "cut": [list(pair) for network in connected for pair in cuts(nodes, network, situation)],
        "islands": [names.ordered(partition) for partition in partitions],
        "forced": [forced[partition] for partition in partitions],
        "current": names.ordered(situation.current),
        "votes": _votes(situation.votes),
        **_overruling(names, situation),
        "witness_up": situation.witness_up,
        "witness_paths": names.ordered(situation.witness_paths),
        "holder": situation.holder,
        "witness_current": situation.witness_current,
    }


def _overruling(names: ClusterNames, situation: Situation) -> dict[str, Any]:
    """The JSON fields for forced quorum, if quorum may be forced."""
    if situation.authoritative is None:
        return {}
    fields: dict[str, Any] = {
        "authoritative": names.ordered(situation.authoritative),
        "prevented": names.ordered(situation.prevented),
    }
    if situation.partition_votes:
        by_partition = dict(zip(situation.partitions, situation.partition_votes, strict=True))
        partitions = names.by_order(situation.partitions)
        fields["island_votes"] = [_votes(by_partition[partition]) for partition in partitions]
    return fields


def outline(run: Run) -> Outline:
    conclusion, focus = conclude(run), focus_of(run)
    steps = (
        OutlineStep(" ".join(of_entry(run, entry, focus)), _actors(run.names, entry.event))
        for entry in explain(run)
    )
    return Outline(
        run.heading,
        tuple(steps),
        tuple(of_end(run, conclusion)),
        run.loop_start,
        run.cluster.node_names,
        tuple(caveats_in_words(run, conclusion)),
    )


def _actors(names: ClusterNames, event: Event | None) -> tuple[str, ...]:
    if event is None:
        return ()
    named = (event.node, event.peer, *names.ordered(event.side), *names.ordered(event.partition))
    return tuple(filter(None, (*named, event.winner)))
