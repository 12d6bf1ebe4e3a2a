"""Sentences about votes, the witness, and what happened to a set of nodes."""

from dataclasses import dataclass
from typing import assert_never

from quorate.families.windows.config import Cluster, WitnessKind
from quorate.families.windows.membership.explanation.entries import Part, PartStatus, Tally
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.names import ClusterNames
from quorate.text import agreeing, but_here, number_of


def arithmetic(tally: Tally) -> str:
    """The votes out of all votes, such as "3 of 5 votes including the witness"."""
    share = f"{tally.votes + tally.witness_votes} of {number_of(tally.total, 'vote')}"
    if not tally.witness_votes:
        return share
    return f"{share} {'including' if tally.votes else 'from'} the witness"


def against_quorum(tally: Tally) -> str:
    return f"{arithmetic(tally)} ({tally.needed} needed)"


@dataclass(frozen=True)
class WitnessWords:
    """The words for one kind of witness. `device` is what provides the vote, and `short` is a
    shorter form after the first mention. `memory` is what it knows about the configuration."""

    device: str
    short: str
    memory: str

    @property
    def kind(self) -> str:
        return f"{self.device} witness"


def witness_words(kind: WitnessKind) -> WitnessWords:
    memory = "copy" if kind.keeps_configuration else "tag"
    match kind:
        case WitnessKind.DISK:
            return WitnessWords("disk", "disk", memory)
        case WitnessKind.FILE_SHARE:
            return WitnessWords("file share", "share", memory)
        case WitnessKind.CLOUD:
            return WitnessWords("cloud", "blob", memory)
        case _:
            assert_never(kind)


def votes_of_witness(cluster: Cluster) -> str:
    """A phrase for the witness's votes, and whether they count while every node runs. With dynamic
    quorum, that depends on how many nodes vote (rule Q12)."""
    own = cluster.votes.witness
    text = number_of(own, "vote")
    if not own or not cluster.votes_change:
        return text
    voters = sum(map(bool, cluster.votes.nodes.values()))
    match {total > voters for total in cluster.totals}:
        case counts if counts == {True}:
            return text
        case counts if counts == {False}:
            return f"{text}, not counted while all nodes run"
        case _:
            return f"{text}, perhaps not counted while all nodes run"


def newest_or_not(kind: WitnessKind, newest: bool) -> str:
    """What happened to the memory of the witness, in a sentence."""
    words = witness_words(kind)
    if kind.keeps_configuration:
        return f"The copy on the {words.short} is {'the newest' if newest else 'outdated'} now."
    matches = "matches" if newest else "no longer matches"
    return f"The version tag on the {words.short} {matches} the newest configuration."


def part_in_words(run: Run, part: Part) -> str:
    """The sentence about a part's votes and their result. Readers can check every number in it by
    hand."""
    return run.names.sentence(_counted(run, part))


def _counted(run: Run, part: Part) -> str:
    tally, result = part.tally, agreeing(part.members, *_RESULTS[part.status])
    votes = f"{_subject(run.names, part)} {against_quorum(tally)}"
    exception = but_here(run.context.mutant) or ", against the rules"
    if part.stops and tally.enough:
        if part.outdated:
            their = agreeing(part.members, "its", "their")
            exception = f", but the witness's version tag is newer than {their} configuration"
        return f"{votes}, which is enough{exception}: {result}"
    if part.stops or tally.enough:
        return votes if part.status is PartStatus.IS_JOINED else f"{votes}, so {result}"
    if part.status is PartStatus.IS_FORCED:
        return f"{result} although {votes}"
    if part.forced:
        return f"{result} although {votes}: the partition was started with forced quorum"
    return f"{votes}, which is not enough{exception}: {result}"


def _subject(names: ClusterNames, part: Part) -> str:
    """The nodes that count their votes, with the verb."""
    match part.status:
        case PartStatus.IS_JOINED:
            return "together they have"
        case PartStatus.FORMS | PartStatus.COMMITS | PartStatus.IS_FORCED:
            return agreeing(part.members, "it has", "they have")
        case PartStatus.RUNS | PartStatus.GOES_ON | PartStatus.STOPS:
            return f"{names.by_sites(part.members)} {agreeing(part.members, 'has', 'have')}"
        case _:
            assert_never(part.status)


_RESULTS = {
    PartStatus.RUNS: ("it runs", "they run"),
    PartStatus.FORMS: ("it runs", "they run"),
    PartStatus.GOES_ON: ("it keeps running", "they keep running"),
    PartStatus.STOPS: ("its cluster service stops", "their cluster service stops"),
    PartStatus.IS_JOINED: ("the partition keeps running", "the partition keeps running"),
    PartStatus.IS_FORCED: ("it runs", "it runs"),
    PartStatus.COMMITS: ("the change is committed", "the change is committed"),
}
"""The result of counting votes, in words for one node and for several."""
