"""The title of a diagram, and the line that says why."""

from collections.abc import Iterator

from quorate.drawing.figure import Headline
from quorate.families.windows.membership.assumptions import FAULTS
from quorate.families.windows.membership.explanation.conclusion import Conclusion
from quorate.families.windows.membership.explanation.ending_text import caveats_in_words
from quorate.families.windows.membership.explanation.event_text import faults_in_words
from quorate.families.windows.membership.explanation.outline import violation
from quorate.families.windows.membership.explanation.reason_text import (
    idle_votes,
    minority_votes,
    no_help,
    only_voter,
)
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.violations import Fact, Violation
from quorate.families.windows.membership.labels import ActionLabel
from quorate.text import agreeing, capital, number_of, written

_TITLES = {
    Violation.SPLIT: "{after}, {count} clusters can run at once (split brain)",
    Violation.WRONG_HALF: "The wrong site can survive a link failure",
    Violation.MINORITY: "{after}, {nodes} can run without quorum",
    Violation.STRANGERS: "Nodes that cannot reach each other share a cluster",
    Violation.WITHOUT_DISK: "{nodes} can run without the quorum disk",
    Violation.STOPPED: "{after}, the cluster can go down",
    Violation.NOBODY_UP: "{after}, the cluster goes down",
    Violation.NOTHING_RUNS: "{after}, the cluster can go down",
    Violation.APART: "{after}, clients can lose access",
    Violation.POOL_OFFLINE: "{after}, the storage pool can go offline",
    Violation.VOLUME_OFFLINE: "{after}, a volume can go offline",
    Violation.ROLE_OFFLINE: "{after}, {lost} can go offline",
    Violation.RUNS_ON: "{after}, the cluster may be lucky and stay up",
    Violation.STOPPED_BY_PLAN: "A planned stop of {nodes} can take the cluster down",
    Violation.NEVER_RUNS: "The cluster may never restart after an outage",
    Violation.LEFT_OUT: "{after}, {nodes} may never rejoin the cluster",
    Violation.OUTDATED: "{after}, a configuration change can be lost",
    Violation.CHANGED_OUTDATED: "One configuration change can overwrite another",
    Violation.NOT_GIVEN: "{after}, an old configuration can replace the latest one",
    Violation.JOINED_OUTDATED: "{nodes} can rejoin with an old configuration",
    Violation.FORCE_OVERRULED: "After quorum is forced, the forced side may not prevail",
    Violation.FORCED_ON: "A forced cluster keeps ignoring votes after it regains a majority",
    Violation.FORCED_LOST: "Changes made under forced quorum can be lost when the sides reunite",
    Violation.NEVER_GIVES_WAY: "A split brain after forced quorum never ends",
    Violation.WITNESS_LEFT: "{after}, the cluster can lose the witness's vote forever",
    Violation.WITNESS_DIFFERS: "The witness can be left with the wrong configuration",
    Violation.NO_EFFECT: "A crash fails to take {nodes} down",
}
_CONSEQUENCES = {
    Violation.FORCED_ON: "It would keep running if it lost that majority, which risks a split "
    "brain.",
    Violation.FORCE_OVERRULED: "When the sides reunite, the old cluster's configuration could "
    "overwrite the changes made on the forced side.",
    Violation.NO_EFFECT: "This checks the model itself: unless a crashed node stays down, a proof "
    "of surviving a crash means nothing.",
}
"""These violations do their harm only after the end of the trace."""
_LONGEST_FAULTS = 60


def headline(run: Run, end: Conclusion, fact: Fact | None) -> Headline:
    notes = [*map(capital, caveats_in_words(run, end))]
    if fact is None:
        return Headline(violation(run, end), why_quorum(run, end), run.heading, notes)
    if fact.kind is Violation.VOLUME_OFFLINE:
        notes.append(
            "A volume is stored in many pieces. The cylinders show a piece that goes offline."
        )
    return Headline(_title(run, end, fact), _why(run, end, fact), run.heading, notes)


def split_title(run: Run, end: Conclusion) -> str:
    """Return the title of a split brain, which names forced quorum if that is the cause."""
    if not any(part.forced for part in end.partitions):
        return _TITLES[Violation.SPLIT].format(after=trigger(run), count=len(end.partitions))
    starts = (m.event for m in run.moments if m.event and m.event.label is ActionLabel.FORCE)
    sites = {node.site for e in starts for node in run.cluster.nodes if node.name in e.nodes}
    where = f" in {run.names.site(site)}" if len(sites) == 1 and (site := sites.pop()) else ""
    return f"Forcing quorum{where} can cause a split brain"


def _title(run: Run, end: Conclusion, fact: Fact) -> str:
    if fact.kind is Violation.SPLIT:
        return split_title(run, end)
    nodes = run.names.listed(fact.sets[0]) if fact.sets else ""
    return _TITLES[fact.kind].format(after=trigger(run), nodes=nodes, lost=fact.lost)


def trigger(run: Run) -> str:
    """Return the opening of a title, such as "If A crashes"."""
    faults = f"{written(run.risk)} fails" if run.risk else faults_in_words(run)
    count = sum(m.event is not None and m.event.label in FAULTS for m in run.moments)
    if len(faults) > _LONGEST_FAULTS and count > 2 and not run.risk:
        return f"After {count} faults"
    return f"If {faults}"


def _why(run: Run, end: Conclusion, fact: Fact) -> str:
    if fact.kind is Violation.OUTDATED:
        was_current = run.steps and run.moments[-2].situation.witness_current
        if was_current and not run.end.witness_current and run.end.holder in fact.sets[0]:
            holder = run.names.node(run.end.holder)
            return f"{holder} missed the change, and overwrites the newer copy on the witness."
        return " ".join((run.names.sentence(fact.cause), *fact.reasons))
    if fact.kind is Violation.FORCED_LOST and fact.sets[1]:
        forced, others = map(run.names.listed, fact.sets)
        return (
            f"The old cluster runs on {others}, so its configuration overwrites that of {forced}."
        )
    if fact.kind in _CONSEQUENCES:
        return _CONSEQUENCES[fact.kind]
    if fact.cause:
        return run.names.sentence(fact.cause)
    if fact.kind is Violation.RUNS_ON and fact.reasons:
        return fact.reasons[0]
    is_about_votes = fact.kind in {Violation.SPLIT, Violation.MINORITY} or not end.partitions
    return why_quorum(run, end) if is_about_votes else run.names.sentence(fact.sentence)


def why_quorum(run: Run, end: Conclusion) -> str:
    """Say how the votes explain which nodes run in the end."""
    if not end.partitions:
        return " ".join(_why_down(run, end))
    part = min(end.partitions, key=lambda part: (not part.forced, part.tally.enough))
    tally, who = part.tally, run.names.listed(part.members)
    quorum = f"Quorum is {tally.needed} of {number_of(tally.total, 'vote')}"
    present = tally.votes + tally.witness_votes
    if part.forced:
        return f"{quorum}, but a forced start ignores the votes."
    if not tally.enough:
        runs = f"{who} {agreeing(part.members, 'runs', 'run')} with {present}."
        return f"{quorum}, but {next(minority_votes(run, part), runs)}"
    if len(end.partitions) > 1:
        return "Each side has a majority of the votes that it counts."
    witness = ", including the witness's vote" if tally.witness_votes else ""
    return f"{quorum}, and the cluster has {present}{witness}."


def _why_down(run: Run, end: Conclusion) -> Iterator[str]:
    if not run.end.up:
        yield "No node is left to run the cluster."
        return
    if not end.stopped:
        idle = max(end.idle, key=lambda idle: (idle.tally.enough, idle.tally.votes))
        who = run.names.listed(idle.tally.members)
        if idle.forbidden or not idle.tally.enough:
            yield idle_votes(run, idle)
        elif run.loop_start is None:
            yield f"No member is left, because {who} had already dropped out of the cluster."
        else:
            yield f"{who} could get enough votes, but no cluster ever forms."
        return
    part = max(end.stopped, key=lambda part: part.tally.votes + part.tally.witness_votes)
    tally, table = part.tally, run.end.votes
    have = f"{run.names.by_sites(part.members)} {agreeing(part.members, 'has', 'have')}"
    present = tally.votes + tally.witness_votes
    if tally.enough:
        stop = agreeing(part.members, "stops", "stop")
        yield run.names.sentence(f"{have} enough votes, but {stop}")
    elif not run.cluster.rule.nodes_vote:
        yield "In Disk Only mode, the disk has the only vote."
    elif voter := only_voter(run, tally):
        yield f"Dynamic quorum gave the only vote to {run.names.node(voter)}, so {have} none."
    else:
        has = f"{have} only {present}" if present else f"{have} none"
        if len(end.stopped) > 1:
            has = f"no side has more than {present}"
        if tally.witness_votes:
            has += ", even with the witness"
        yield f"Quorum is {tally.needed} of {number_of(tally.total, 'vote')}, but {has}."
    witness, site = run.cluster.witness, run.cluster.site_of_witness
    is_lost = table.witness and not run.end.witness_up
    if witness is None and not tally.enough and 2 * len(part.members) == len(table.nodes):
        yield "There is no witness."
    elif is_lost and site and any(m.event and m.event.site == site for m in run.moments):
        yield f"The witness was in {run.names.site(site)}."
    elif is_lost and witness and witness.on_node and witness.on_node not in run.end.up:
        yield f"The witness was on {run.names.node(witness.on_node)}."
    elif run.cluster.votes.witness and not table.witness and not tally.enough:
        if any(moment.situation.votes.witness for moment in run.moments):
            failed = "" if run.end.witness_up else "failed "
            yield f"Dynamic quorum had removed the {failed}witness's vote."
        else:
            yield "The witness has no vote beside an odd number of voting nodes."
    else:
        yield from no_help(run, part)
