"""The sentences of the start and of each step."""

from collections import defaultdict
from collections.abc import Iterator
from typing import assert_never

from quorate.families.windows.config import Hold, Vote
from quorate.families.windows.membership.explanation.entries import (
    Breach,
    Entry,
    Handover,
    Part,
    PartStatus,
)
from quorate.families.windows.membership.explanation.event_text import (
    happened,
    shared_fault,
)
from quorate.families.windows.membership.explanation.focus import Focus
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.vote_text import (
    newest_or_not,
    part_in_words,
    witness_words,
)
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.names import ClusterNames
from quorate.text import agreeing, but_here, enumerated, not_allowed, number_of


def holding(names: ClusterNames, entry: Entry) -> Iterator[str]:
    """The sentence about the witness's holder, unless the event's sentence covers that."""
    held = entry.holding
    if held is None:
        return
    if held.holder is None:
        if entry.after.witness_up and not entry.all_stopped:
            yield "No node holds the witness now."
        return
    if entry.event is not None and entry.event.label is ActionLabel.TAKE_WITNESS:
        return
    before = names.node(held.before) if held.before is not None else ""
    yield f"{names.node(held.holder)} {_HANDOVERS[held.handover].format(before=before)}."


_HANDOVERS = {
    Handover.START: "holds the witness",
    Handover.FREE: "holds the witness",
    Handover.KEPT: "keeps the witness",
    Handover.WAS_FREE: "takes the witness, which no node held",
    Handover.HOLDER_DOWN: "takes the witness, because {before} is down",
    Handover.NO_PATH: "takes the witness, because {before} has no path to it",
    Handover.LET_GO: "takes the witness, because {before} released it",
    Handover.USELESS: "takes the witness, because {before} has no majority even with it",
    Handover.OUTRUN: "takes the witness before {before} can defend it",
}


def replicas(names: ClusterNames, entry: Entry) -> Iterator[str]:
    """The sentences that say whose configuration became the newest or outdated."""
    outdated, renewed = entry.replicas.outdated, entry.replicas.renewed
    for part in entry.parts:
        match part.status:
            case PartStatus.IS_FORCED:
                yield f"The configuration of {names.listed(part.members)} overrules all others."
                renewed -= part.members
            case PartStatus.COMMITS:
                # The sentence about the event already says that they store it.
                renewed -= part.members
            case (
                PartStatus.RUNS
                | PartStatus.GOES_ON
                | PartStatus.STOPS
                | PartStatus.FORMS
                | PartStatus.IS_JOINED
            ):
                pass
            case _:
                assert_never(part.status)
    reader, witness = _reader(names, entry), names.cluster.witness
    if reader in renewed and reader is not None and witness is not None:
        device = witness_words(witness.kind).short
        yield f"{names.node(reader)} reads the newest configuration from the {device}."
        renewed -= {reader}
    if renewed:
        receives = agreeing(renewed, "receives", "receive")
        yield f"{names.listed(renewed)} {receives} the newest configuration."
    gives_up = _gives_up(entry)
    if gives_up:
        theirs = "with the partition's older configuration"
        yield f"{names.listed(gives_up)} replaces the forced configuration {theirs}."
        outdated -= gives_up
    if outdated:
        now = " now" if entry.event is not None else ""
        has = agreeing(outdated, "has", "have")
        yield f"{names.listed(outdated)}{now} {has} an outdated configuration."
    if witness is not None and entry.replicas.witness is not None:
        yield newest_or_not(witness.kind, entry.replicas.witness)


def _gives_up(entry: Entry) -> frozenset[str]:
    """The nodes that had the forced configuration and joined a partition without it."""
    before, after = entry.before.authoritative, entry.after.authoritative
    joined = entry.event is not None and entry.event.label is ActionLabel.JOIN
    if before is None or after is None or not joined:
        return frozenset()
    return before - after


def _reader(names: ClusterNames, entry: Entry) -> str | None:
    """The member that won or took a disk and reads its copy."""
    witness, held = names.cluster.witness, entry.holding
    if witness is None or held is None or entry.event is None:
        return None
    running = entry.event.label is ActionLabel.TAKE_WITNESS or any(
        part.regrouped for part in entry.parts
    )
    reads = witness.kind.keeps_configuration and running and entry.before.witness_current
    return held.holder if reads else None


def breach(run: Run, entry: Entry) -> Iterator[str]:
    """The rule about configurations that the step broke. If nothing in the step shows which rule it
    was, only that it broke one."""
    event, witness = entry.event, run.cluster.witness
    if entry.against_rules and not entry.shows_breach:
        yield not_allowed(run.context.mutant)
    if entry.breach is None or event is None:
        return
    here = but_here(run.context.mutant) or ", which is against the rules"
    device = witness_words(witness.kind).short if witness is not None else ""
    own = f"{agreeing(event.nodes, 'Its', 'Their')} configuration is outdated"
    match entry.breach:
        case Breach.NOT_GIVEN:
            node = run.names.listed(event.nodes)
            yield f"{node} should receive the configuration of the partition{here}."
        case Breach.TAG_IGNORED:
            them = agreeing(event.nodes, "it", "them")
            forbids = (
                f"the version tag on the {device} shows this and should prevent {them} from "
                "forming a cluster"
            )
            yield f"{own}; {forbids}{here}."
        case Breach.COPY_NOT_READ:
            newer = f"the copy on the {device} is newer and should be used"
            yield f"{own}; {newer}{here}."
        case _:
            assert_never(entry.breach)


def step(run: Run, entry: Entry, focus: Focus) -> Iterator[str]:
    """All sentences about a step. requires: an entry that is not the start."""
    yield from shared_fault(run, entry)
    yield happened(run.names, entry)
    yield from _lost_paths(run, entry)
    if focus.votes:
        yield from _what_followed(run, entry, focus)
    yield from breach(run, entry)
    if focus.versions:
        yield from replicas(run.names, entry)
    if entry.all_stopped and entry.number != run.steps:
        yield "The cluster is down."


def _lost_paths(run: Run, entry: Entry) -> Iterator[str]:
    """The sentence about lost witness paths, unless the event's sentence covers them."""
    up = entry.lost_paths & entry.after.up
    cut = entry.before.links != entry.after.links
    is_the_event = entry.event is not None and entry.event.label is ActionLabel.PATH_FAILURE
    if up and cut and not is_the_event:
        paths = agreeing(up, "loses its path", "lose their paths")
        yield f"{run.names.listed(up)} {paths} to the witness."


def _what_followed(run: Run, entry: Entry, focus: Focus) -> Iterator[str]:
    """The sentences about an event's consequences, in order. Arbitration comes before counting. But
    nodes that lack a majority even with the witness stop at once, and only then is the witness
    released or taken."""
    parts = [p for p in entry.parts if focus.versions or p.status is not PartStatus.COMMITS]
    stops = [part for part in parts if part.stops]
    others = [part for part in parts if not part.stops]
    handover = entry.holding.handover if entry.holding is not None else None
    let_go = handover in {Handover.LET_GO, Handover.FREE}
    first, then = (stops, others) if let_go else ([], parts)
    yield from (part_in_words(run, part) for part in first)
    if focus.versions or entry.after.votes.witness:
        yield from holding(run.names, entry)
    yield from (part_in_words(run, part) for part in then)
    for part in stops:
        yield from _no_path(run, entry, part)


def _no_path(run: Run, entry: Entry, part: Part) -> Iterator[str]:
    """Why nodes stopped although the vote of the witness would have been enough: they do not reach
    it."""
    members, after = part.members, entry.after
    kept = after.votes_for(members).has_quorum(members, Hold.HELD) is Vote.WON
    reached = members & (after.witness_paths | entry.lost_paths)
    if after.witness_up and kept and not reached:
        has = agreeing(members, "has", "have")
        yield f"{run.names.listed(members)} {has} no path to the witness."


def opening(run: Run, entry: Entry, focus: Focus) -> Iterator[str]:
    names, start = run.names, run.start
    everyone = frozenset(run.cluster.node_names)
    if start.partitions != (everyone,):
        for part in entry.parts:
            yield part_in_words(run, part)
        listening, down = start.up - start.running, everyone - start.up
        if listening:
            idle = agreeing(
                listening,
                "is up, but is not a cluster member",
                "are up, but are not cluster members",
            )
            yield f"{names.listed(listening)} {idle}."
        if down:
            yield f"{names.listed(down)} {agreeing(down, 'is', 'are')} down."
    elif len(everyone) == 1:
        yield f"The only node, {names.listed(everyone)}, runs."
    else:
        yield f"{_everyone(run)} run in one partition: {names.listed(everyone)}."
    if not focus.votes:
        return
    yield _votes(run)
    if voteless := [node.name for node in run.cluster.nodes if not node.votes]:
        are = agreeing(voteless, "is", "are")
        yield f"{names.listed(voteless)} {are} configured without a vote."
    if _witness_abstains(run):
        yield names.sentence(
            f"{_witness(run)} has no vote for now, because the number of voting nodes is odd "
            "(dynamic witness)"
        )
    if run.cluster.witness is not None and not start.witness_up:
        yield "The witness has failed."
    elif focus.versions or start.votes.witness:
        yield from holding(names, entry)
    if focus.versions:
        yield from replicas(names, entry)


def _witness_abstains(run: Run) -> bool:
    """Whether Windows has removed the witness's vote to keep the total odd (rule Q12)."""
    votes = run.start.votes
    return run.cluster.votes.witness > votes.witness and votes.total % 2 == 1


def _everyone(run: Run) -> str:
    count = len(run.cluster.nodes)
    return "Both nodes" if count == 2 else f"All {count} nodes"


def _total(run: Run) -> str:
    return f"{number_of(run.start.votes.total, 'vote')} in total"


def _votes(run: Run) -> str:
    votes, names = run.start.votes, run.names
    total = f"{_total(run)}, quorum is {votes.needed}."
    witness = _witness(run)
    if not any(votes.nodes.values()):
        return f"Only {witness} votes: {total}"
    by_number: dict[int, list[str]] = defaultdict(list)
    for name in run.cluster.node_names:
        by_number[votes.nodes[name]].append(name)
    if len(by_number) == 1:
        (each,) = by_number
        shares = [f"Every node has {number_of(each, 'vote')}"]
    else:
        shares = [
            f"{names.listed(nodes)} {agreeing(nodes, 'has', 'have')} {number_of(each, 'vote')}"
            + (" each" if len(nodes) > 1 else "")
            for each, nodes in sorted(by_number.items(), reverse=True)
        ]
    if witness and not _witness_abstains(run):
        shares.append(f"{witness} has {number_of(votes.witness, 'vote')}")
    return f"{enumerated(shares)}: {total}"


def _witness(run: Run) -> str:
    """The name of the witness, or its kind if it has none."""
    witness = run.cluster.witness
    if witness is None:
        return ""
    kind = witness_words(witness.kind).kind
    return f"the {kind}" if witness.name == kind else f"the {kind} {run.names.witness}"
