"""Sentences that explain why the claim was broken, without repeating the sentence about that."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from typing import assert_never

from quorate.families.windows.membership.explanation.causes import Configured, Stated, needed
from quorate.families.windows.membership.explanation.conclusion import Conclusion, Idle
from quorate.families.windows.membership.explanation.entries import Part, Tally
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.steps import explain
from quorate.families.windows.membership.explanation.vote_text import (
    against_quorum,
    arithmetic,
    witness_words,
)
from quorate.families.windows.membership.labels import ActionLabel, Miscounting
from quorate.text import agreeing


@dataclass(frozen=True)
class Miscount:
    """`votes` out of `total`, counted `by` the broken rule. `others` are the nodes outside the
    partition that it counts, or that it leaves out of the total."""

    by: Miscounting
    votes: int
    total: int
    others: frozenset[str] = frozenset()


def _miscount(run: Run, part: Part) -> Miscount | None:
    """The count at the end; None if the broken rule is not about counting."""
    end, tally = run.end, part.tally
    match run.miscounting:
        case Miscounting.HALF as by:
            return Miscount(by, tally.votes + tally.witness_votes, tally.total)
        case Miscounting.LIVING as by:
            total = end.votes.tally(part.members, False) + end.votes.witness
            outside = frozenset(run.cluster.node_names) - part.members
            voters = frozenset(name for name in outside if end.votes_of(name))
            return (
                Miscount(by, tally.votes + tally.witness_votes, total, voters) if voters else None
            )
        case Miscounting.WITNESS as by if part.members & end.witness_paths:
            return Miscount(by, tally.votes, tally.total)
        case Miscounting.NEIGHBOURS as by:
            reached = frozenset(
                other
                for other in end.running - part.members
                if any(end.reaches(member, other) for member in part.members)
            )
            votes = end.votes.tally(part.members | reached, part.tally.holds_witness)
            return Miscount(by, votes, tally.total, reached) if reached else None
        case _:
            return None


def split_votes(run: Run, conclusion: Conclusion) -> Iterator[str]:
    """The votes that each partition has, and the broken rule by which they are enough."""
    for part in conclusion.partitions:
        who, has = run.names.listed(part.members), agreeing(part.members, "has", "have")
        votes = f"{who} {has} {arithmetic(part.tally)}, and quorum is {part.tally.needed}"
        if part.forced:
            yield _was_forced(run, part)
        elif not part.tally.enough and (miscount := _miscount(run, part)):
            yield f"{votes}, but {_wrongly(run, part, miscount)}."
        else:
            yield f"{votes}."


def minority_votes(run: Run, part: Part) -> Iterator[str]:
    """Why a partition runs that has too few votes."""
    if part.forced:
        yield _was_forced(run, part)
    elif miscount := _miscount(run, part):
        yield f"{run.names.listed(part.members)} {_wrongly(run, part, miscount)}."


def _was_forced(run: Run, part: Part) -> str:
    who, was = run.names.listed(part.members), agreeing(part.members, "was", "were")
    return f"{who} {was} started with forced quorum, which ignores the votes."


def _wrongly(run: Run, part: Part, miscount: Miscount) -> str:
    counts, votes, total = agreeing(part.members, "counts", "count"), miscount.votes, miscount.total
    match miscount.by:
        case Miscounting.HALF:
            return f"{counts} {votes} of {total}, which is only half, as enough"
        case Miscounting.LIVING:
            ignored = run.names.listed(miscount.others)
            return f"{counts} {votes} of {total}, leaving {ignored} out of the total"
        case Miscounting.WITNESS:
            return f"{counts} {votes} + 1 of {total} without holding the witness"
        case Miscounting.NEIGHBOURS:
            return f"{counts} {run.names.listed(miscount.others)} too: {votes} of {total}"
        case _:
            assert_never(miscount.by)


def why_stopped(run: Run) -> Iterator[str]:
    """Which nodes stopped when, and why the witness did not help."""
    for entry in explain(run)[:-1]:
        for part in entry.parts:
            if part.stops and part.members & run.end.up:
                yield f"In step {entry.number} {stopped_with(run, part)}."
    for part in explain(run)[-1].parts:
        if part.stops:
            yield from no_help(run, part)
    yield from only_vote(run)


def only_vote(run: Run) -> Iterator[str]:
    """Which of the last two nodes had the only vote (rule Q14)."""
    before = run.moments[-2].situation if run.steps else run.start
    voters = [name for name, votes in before.votes.nodes.items() if votes]
    if (
        run.cluster.votes_change
        and run.cluster.witness is None
        and len(before.running) == 2
        and before.votes.total == len(voters) == 1
    ):
        who = run.names.listed(voters)
        which = (
            f"Windows may choose either node, and in this trace it chose {who}"
            if _either_may_vote(run, before.running)
            else f"here, this was {who}"
        )
        yield f"With two nodes and no witness, dynamic quorum gives only one node a vote; {which}."


def only_voter(run: Run, stopped: Tally) -> str | None:
    """The other node to which dynamic quorum gave the only vote, if the nodes stop for that."""
    table = run.end.votes
    voters = [node for node, votes in table.nodes.items() if votes]
    is_single = stopped.total == table.total == len(voters) == 1
    may_vote = any(run.cluster.votes.nodes[node] for node in stopped.members)
    return voters[0] if is_single and may_vote and not stopped.enough else None


def _either_may_vote(run: Run, names: Collection[str]) -> bool:
    """No setting says which of these nodes keeps its vote."""
    cluster = run.cluster
    nodes = [node for node in cluster.nodes if node.name in names]
    preferred = {node.site == cluster.preferred_site for node in nodes}
    return (
        all(node.votes for node in nodes)
        and cluster.lower_priority not in names
        and (cluster.preferred_site is None or len(preferred) == 1)
    )


def formed_overruled(run: Run, joined: frozenset[str], forced_in: int) -> Iterator[str]:
    """When the `joined` nodes started to run with the overruled configuration."""
    for step in range(run.steps, forced_in, -1):
        event = run.moments[step].event
        if event is not None and event.label is ActionLabel.FORM and event.nodes <= joined:
            who = run.names.listed(event.nodes)
            form = agreeing(event.nodes, "forms", "form")
            older = f"the configuration from before step {forced_in}"
            yield f"In step {step} {who} {form} a cluster with {older}."
            return


def stopped_with(run: Run, part: Part) -> str:
    who = run.names.listed(part.members)
    return f"{who} stopped with {against_quorum(part.tally)}"


def no_help(run: Run, part: Part) -> Iterator[str]:
    """Why they did not have the vote of the witness, if that would have been enough. Also why they
    stopped although they had enough."""
    end, witness = run.end, run.cluster.witness
    who, has = run.names.listed(part.members), agreeing(part.members, "has", "have")
    if part.outdated:
        their = agreeing(part.members, "its", "their")
        yield f"The witness's version tag is newer than {their} configuration."
    tally = part.tally
    short = tally.needed - tally.votes - tally.witness_votes
    if witness is None or tally.holds_witness or not 0 < short <= run.end.votes.witness:
        return
    device = witness_words(witness.kind).device
    if any(fact.stated in {Stated.WITNESS_ON, Stated.WITNESS_IN} for fact in needed(run)):
        return
    if not end.witness_up and witness.on_node is not None and witness.on_node not in end.up:
        yield f"The {device} witness was on {run.names.node(witness.on_node)}."
    elif not end.witness_up:
        yield f"The {device} witness has failed."
    elif not part.members & frozenset(witness.reached_by):
        yield f"{who} {has} no path to the {device}, and so cannot get the witness's vote."
    elif not part.members & end.witness_paths:
        yield f"{who} {has} lost the path to the {device}."


def idle_votes(run: Run, idle: Idle) -> str:
    who = run.names.listed(idle.tally.members)
    has = agreeing(idle.tally.members, "has", "have")
    tally, quorum = arithmetic(idle.tally), f"quorum is {idle.tally.needed}"
    if idle.forbidden:
        own = agreeing(idle.tally.members, "its", "their")
        return (
            f"{who} {has} {tally}, but the witness's version tag is newer than {own} configuration."
        )
    return f"{who} {has} {tally}, and {quorum}."


def cause_in_words(run: Run, fact: Configured) -> str:
    """The facts of the configuration that the run depends on."""
    nodes, names = run.names.listed(fact.nodes), run.names
    match fact.stated:
        case Stated.NO_CABLE:
            return f"{nodes} {agreeing(fact.nodes, 'has', 'have')} no path to the witness."
        case Stated.WITNESS_ON:
            return f"The witness is on {nodes}."
        case Stated.WITNESS_IN:
            return f"The witness is in {names.site(fact.site)}."
        case Stated.NO_VOTE:
            return f"{nodes} {agreeing(fact.nodes, 'has', 'have')} no vote."
        case Stated.STAND_IN:
            return f"{nodes} are in the same site, {names.site(fact.site)}."
        case _:
            assert_never(fact.stated)


def why_no_disk(run: Run) -> Iterator[str]:
    """The nodes that never had a cable to the disk, and those that lost their path."""
    witness = run.cluster.witness
    if witness is None:
        return
    event = run.moments[-1].event
    nodes = event.nodes if event is not None else frozenset[str]()
    bare = nodes - frozenset(witness.reached_by)
    lost = nodes & frozenset(witness.reached_by) - run.end.witness_paths
    if bare:
        has = agreeing(bare, "has", "have")
        yield f"{run.names.listed(bare)} {has} no configured path to the disk."
    if lost:
        steps = [
            step
            for step in range(1, run.steps + 1)
            if lost & run.moments[step - 1].situation.witness_paths
            and not lost <= run.moments[step].situation.witness_paths
        ]
        since = f" in step {steps[-1]}" if steps else ""
        path = agreeing(lost, "its path", "their paths")
        yield f"{run.names.listed(lost)} lost {path} to the disk{since}."
