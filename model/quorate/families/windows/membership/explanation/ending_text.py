"""Sentences about the end: what shows the violation in the last situation."""

from collections.abc import Iterator, Sequence

from quorate.families.windows.membership.explanation.conclusion import (
    Caveat,
    Conclusion,
    Idle,
    Missed,
    caveats,
)
from quorate.families.windows.membership.explanation.entries import Part
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.vote_text import (
    against_quorum,
    arithmetic,
    witness_words,
)
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.versions import WITH_DYNAMIC_QUORUM
from quorate.text import agreeing, but_here


def ending(run: Run, conclusion: Conclusion) -> Iterator[str]:
    yield from _partitions(run, conclusion)
    for missed in conclusion.missed:
        yield _outdated(run, missed)
    if conclusion.outdated:
        yield from newest(run)
    if not conclusion.partitions:
        yield from _down(run)
        if conclusion.all_stopped:
            yield from _stopped(run, conclusion)
        else:
            yield from (_idle(run, idle) for idle in conclusion.idle)


def for_ever(run: Run) -> Iterator[str]:
    """Say which steps repeat."""
    start = run.loop_start
    if start is None:
        return
    if start == run.steps:
        yield "From here on, the state never changes."
    elif start == 0:
        yield "From here on, all steps repeat forever."
    else:
        yield f"From here on, the steps after step {start} repeat forever."


def _partitions(run: Run, conclusion: Conclusion) -> Iterator[str]:
    """The text about the partitions."""
    names, partitions = run.names, conclusion.partitions
    if len(partitions) > 1 or any(not part.tally.enough for part in partitions):
        needed = {part.tally.needed for part in partitions}
        if len(needed) == 1:
            yield f"Quorum is {needed.pop()}."
        for part in partitions:
            runs = agreeing(part.members, "runs", "run")
            own = f", and quorum is {part.tally.needed}" if needed else ""
            yield f"{names.listed(part.members)} {runs} with {_sum(part)}{own}."
    elif conclusion.runs_apart:
        members = partitions[0].members
        runs = agreeing(members, "still runs, but is", "still run, but are")
        it = agreeing(members, "it", "them")
        yield f"{names.listed(members)} {runs} isolated: the others cannot reach {it}."


def _sum(part: Part) -> str:
    short = "" if part.tally.enough else ", which is not enough"
    they = agreeing(part.members, "it was", "they were")
    return (
        arithmetic(part.tally)
        + short
        + (f", but {they} started with forced quorum" if part.forced else "")
    )


def _outdated(run: Run, missed: Missed) -> str:
    """The sentence about outdated nodes, which usually only says since which step. For two kinds of
    steps it says more."""
    runs = f"{run.names.listed(missed.nodes)} {agreeing(missed.nodes, 'runs', 'run')}"
    match missed.label:
        case None:
            return f"{runs} on an outdated configuration from the start."
        case ActionLabel.COMMIT | ActionLabel.ADJUST_VOTES:
            return f"{runs} without the change made in step {missed.step}."
        case ActionLabel.FORCE:
            return (
                f"{runs} on a configuration that the forced start in step {missed.step} overruled."
            )
        case _:
            return f"{runs} on an outdated configuration since step {missed.step}."


def newest(run: Run) -> Iterator[str]:
    """The sentence that says where the newest configuration is stored."""
    end, witness = run.end, run.cluster.witness
    copy = ""
    if witness is not None and witness.kind.keeps_configuration and end.witness_current:
        copy = f"on the {witness_words(witness.kind).short}"
    if end.current:
        state = ""
        if not end.current & end.up:
            state = f", which {agreeing(end.current, 'is', 'are')} down"
        elif not end.current & end.running:
            state = f", which {agreeing(end.current, 'does', 'do')} not run"
        also = f", and {copy}" if copy else ""
        who = run.names.listed(end.current)
        yield f"The newest configuration is stored by {who}{state}{also}."
    elif copy:
        yield f"The newest configuration is stored only {copy}."


def _down(run: Run) -> Iterator[str]:
    down = frozenset(run.cluster.node_names) - run.end.up
    if down:
        yield f"{run.names.listed(down)} {agreeing(down, 'is', 'are')} down."


def _stopped(run: Run, conclusion: Conclusion) -> Iterator[str]:
    """The nodes that stopped last, and with which votes."""
    last = frozenset[str]()
    for part in conclusion.stopped:
        tally = part.tally
        last |= tally.members
        sum_ = against_quorum(tally)
        enough = f", which is enough{but_here(run.context.mutant)}" if tally.enough else ""
        yield f"{run.names.listed(tally.members)} stopped with {sum_}{enough}."
    earlier = run.end.up - last
    if earlier:
        yield f"{run.names.listed(earlier)} had stopped earlier."


def _idle(run: Run, idle: Idle) -> str:
    """Why the nodes that are up may not form a cluster."""
    tally, witness = idle.tally, run.cluster.witness
    who = run.names.listed(tally.members)
    listen = agreeing(tally.members, "is up", "are up and can reach each other")
    would = agreeing(tally.members, "it has", "they have")
    sum_ = against_quorum(tally)
    if not tally.enough:
        why = ", which is not enough to form a cluster"
    elif idle.forbidden and witness is not None:
        device = witness_words(witness.kind).short
        own = agreeing(tally.members, "its own", "their own")
        why = f", but the version tag on the {device} belongs to a newer configuration than {own}"
    else:
        why = f", which is enough{but_here(run.context.mutant)}"
    return f"{who} {listen}: {would} {sum_}{why}."


def caveats_in_words(run: Run, conclusion: Conclusion) -> Sequence[str]:
    return [CAVEATS[caveat] for caveat in caveats(run, conclusion)]


_EXCEPTIONS = {
    Caveat.WITNESS_VOTE: "unless the witness has no vote here, which Microsoft does not document",
    Caveat.CAMPUS: "unless this is a campus cluster with four-copy volumes, which Microsoft says "
    "survives the loss of a rack plus a node",
}
"""The caveats under which Windows may do the opposite. A summary must not leave them out."""


def exceptions_in_words(run: Run, conclusion: Conclusion) -> str:
    """The end of the sentence that says what is wrong; empty if it holds without exception."""
    exceptions = (caveat for caveat in caveats(run, conclusion) if caveat in _EXCEPTIONS)
    return "".join(f", {_EXCEPTIONS[caveat]}" for caveat in exceptions)


CAVEATS = {
    Caveat.CLIENTS: (
        "the file does not say over which network clients reach the nodes; quorate assumes "
        "the network that connects the nodes."
    ),
    Caveat.POOL_TIE: (
        "Microsoft's table says that without a witness, a pool stops when half of its "
        "drives are lost, but the text beside the table says that the cluster breaks the "
        "tie; the worse of the two is shown here."
    ),
    Caveat.CAMPUS: (
        "quorate counts the drives of a pool, which is wrong for the campus cluster of "
        "Windows Server 2025 with KB5072033 (two racks as fault domains, volumes with two "
        "copies in each); if this is one, write campus = true."
    ),
    Caveat.DYNAMIC_QUORUM: WITH_DYNAMIC_QUORUM,
    Caveat.WITNESS_VOTE: (
        "it is not documented whether the witness still has a vote here; if it has none, "
        "the nodes keep running without it."
    ),
}
