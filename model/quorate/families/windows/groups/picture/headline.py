"""The title, the cause and the notes of a diagram about roles."""

from dataclasses import replace

from quorate.drawing.figure import Headline
from quorate.families.windows.groups.explanation.caveats import CaveatKind, caveats
from quorate.families.windows.groups.explanation.fact_text import FactWords
from quorate.families.windows.groups.explanation.facts import Fact, Kind
from quorate.families.windows.groups.explanation.narration import Narrator, caveat_in_words
from quorate.families.windows.groups.explanation.violations import is_stranded
from quorate.text import LISTED, capital

_SHUTDOWN = "Shutting down the drained node {nodes} would take {group} offline"
_NO_START = "If site {sites} fails, {group} cannot start"
_TITLES = {
    Kind.TWICE: "{trigger}{things} can be active on two nodes",
    Kind.ANSWERS_ELSEWHERE: "{trigger}the old owner of {group} can keep answering",
    Kind.NEVER_ONLINE: "{trigger}{group} may never come fully online",
    Kind.NEVER_TAKEN_OVER: "{trigger}{group} can stay down forever",
    Kind.LEFT_FAILED: "{trigger}{group} can stay failed instead of failing over",
    Kind.PENDING_FOR_EVER: "If {things} {things:hangs|hang} while {state}, {group} stays stuck",
    Kind.UNKNOWN_ADDRESS: "{trigger}clients may never reach {group} again",
    **dict.fromkeys((Kind.LAST_PATH, Kind.LAST_VOTE, Kind.LAST_DRIVES), _SHUTDOWN),
    **dict.fromkeys((Kind.SUBNETS_LOST, Kind.PROVIDERS_LOST), _NO_START),
    Kind.WRONG_NEXT: "{trigger}{group} can end up on {wrong_target}",
    Kind.ASTRAY: "If {group} is moved, it can end up on {wrong_target}",
    Kind.DATA_LOST: "If site {sites} fails, {group} loses access to its data on {things}",
    Kind.OWNERS_LOST: "If site {sites} fails, no node can run {group}",
    Kind.NODES_TAKEN: "If site {sites} fails, {group} has no node of its own",
    Kind.NO_TARGET: "If {nodes} fails, role {group} cannot fail over",
    Kind.UNUSABLE_TARGET: "If role {group} fails over to {others}, it cannot run",
    Kind.UNUSABLE_PREFERRED: "In a failover, role {group} cannot use a preferred owner",
    Kind.REPLICAS_MEET: "A failover to {others} can destroy a replica of {group}",
    Kind.NOT_POSSIBLE: "{trigger}{group} can start on {nodes}, where it must not run",
    Kind.OUT_OF_TURN: "{trigger}{group} can start too early, without {groups}",
    Kind.SAVED_LOST: "If {group} moves, the saved memory of {things} can be lost",
    Kind.DRAINED_KEEPS: "If {nodes} is drained, {group} stays on it instead of moving away",
    Kind.PAUSED_SENT: "If {nodes} is paused, {group} can still be moved onto it",
    Kind.PAUSED_STARTS: "If {nodes} is paused, {things} can still start on it",
    Kind.PAUSE_FORGOTTEN: "{on_return}the pause of {nodes} is lost, so roles can move there",
    Kind.NO_FAILBACK: "When a failed owner returns, role {group} cannot fail back",
    Kind.NOT_GONE_BACK: "{on_return}{group} may never fail back to {others}",
    Kind.WRONG_HOUR: "{on_return}{group} can fail back outside its failback window",
    Kind.WRONG_WAY_BACK: "{on_return}{group} can leave {nodes} for the less preferred {others}",
    Kind.RETURN_FORGOTTEN: "{on_return}the cluster keeps no record that {nodes} is back",
    Kind.CALLED_WRONGLY: "{on_return}a needless failback of {group} is scheduled",
    Kind.TOO_MANY_FAILOVERS: "{trigger}{group} can exceed its failover threshold",
    Kind.FAILED_TOO_SELDOM: "{trigger}{group} can fail over needlessly",
    Kind.TRIED_TOO_OFTEN: "{trigger}{nodes} can restart {things} too often",
    Kind.COUNTED_FOR_OTHERS: "{trigger}other resources wrongly use up their restarts",
    Kind.UNWANTED: "Bringing one resource online can leave {things} offline",
    Kind.UNTOLD: "{trigger}{group} can start without the operator's command",
    Kind.STALE_FORGOTTEN: "If {nodes} is isolated, the model wrongly shows {things} as offline",
}
"""The trigger and the harm of each violation. The others keep the report's sentence."""

_CAUSES = {
    Kind.PENDING_FOR_EVER: "A pending resource has not failed, so it causes no restart or failover",
    Kind.UNKNOWN_ADDRESS: "{group} now answers only at {needs}, which the clients do not know",
    Kind.LAST_PATH: "No other node has a path to {things}",
    Kind.LAST_VOTE: "The cluster has no quorum without {nodes}",
    Kind.LAST_DRIVES: "The storage pool has too few drives without {nodes}",
    Kind.SUBNETS_LOST: "No remaining possible owner can host its IP addresses",
    Kind.PROVIDERS_LOST: "It waits for {groups}, which cannot run",
    Kind.NODES_TAKEN: "It could run only on {others}, against its anti-affinity with {groups}",
    **dict.fromkeys((Kind.NO_TARGET, Kind.NO_FAILBACK), "{why_no_move}"),
    **dict.fromkeys((Kind.UNUSABLE_TARGET, Kind.UNUSABLE_PREFERRED), "{why_unusable}"),
    Kind.REPLICAS_MEET: "The replica on {groups} can move to {others}, where another replica may "
    "run, but a node can host only one",
    Kind.NOT_POSSIBLE: "Only {others} may own it",
    Kind.WRONG_SUBNET: "An IP address should come online only in its own subnet",
    Kind.OUT_OF_TURN: "It should wait until {groups} {groups:is|are} online",
    Kind.PAUSED_SENT: "The cluster should refuse the move, because {nodes} may be in maintenance",
    Kind.DRAINED_KEEPS: "The drain should move it away, because {nodes} may be shut down next",
    Kind.ASTRAY: "A move should end on the chosen node, whether the resources stop or fail",
    Kind.SAVED_LOST: "Saved memory should outlast a move, even if another resource fails",
    Kind.UNTOLD: "The role is set to start only manually, but the takeover sets it to run",
    Kind.PAUSE_FORGOTTEN: "A node should stay paused until the operator resumes it",
    Kind.WRONG_WAY_BACK: "A failback should move a role only to a more preferred owner",
    Kind.RETURN_FORGOTTEN: "Failback relies on that record, so {group} would not move back to its "
    "preferred owner {nodes} after a failover",
    Kind.CALLED_WRONGLY: "{nodes} is not a preferred owner, so its return should change nothing",
    Kind.TOO_MANY_FAILOVERS: "Failover {count} begins, although the limit is {most} per period",
    Kind.COUNTED_FOR_OTHERS: "The failure should not count for {things}",
    Kind.UNWANTED: "The cluster forgets that {things:it|they} should be online",
    Kind.STALE_FORGOTTEN: "The start may still finish there, so dual activity could go unnoticed",
    Kind.UNAWARE: "{nodes} has not noticed that it left the cluster, and keeps running",
    Kind.ISOLATED: "{nodes} keeps its virtual machines running while it is isolated",
    Kind.LIST: "It should go to the next available node in this order: {nodes_in_order}",
    Kind.AVOIDS: "Anti-affinity should keep {group} apart from {groups}",
    Kind.SUBNET: "{things} cannot come online on {nodes}, which {nodes:is|are} in another subnet",
    Kind.TOLERATED: "{things} should get {most} local {most:restart|restarts} per period",
}
"""The cause that a violation or a supporting fact gives. For a mutant, it is the expected rule."""

_UNUSED_FAILOVER = (
    "{others} could take it, and the role has used {count} of {most} allowed failovers"
)
_NOTES = {
    CaveatKind.DATA: "The role has no disk to reserve, and where it keeps its data is unknown.",
    CaveatKind.CLIENTS: "Clients may or may not still reach a node that has left the cluster.",
    CaveatKind.THRESHOLD: "The default failover threshold counts the available nodes here; Windows "
    "may count all nodes.",
}
_ADVICE = {CaveatKind.CLOSING, CaveatKind.ISOLATION, CaveatKind.ANSWERING}
"""These caveats do not limit the result, so they are left to the report."""


def headline(narrator: Narrator) -> Headline:
    """Return the text around the diagram, with at most two of the report's reasons."""
    run, names, wrong, facts = narrator.run, narrator.names, narrator.wrong, narrator.causes

    def worded(fact: Fact, template: str | None) -> str:
        fact = replace(fact, template=template or fact.template)
        return names.sentence(FactWords(run, names, fact, stands_alone=True).sentence())

    title = narrator.violation()
    if wrong and not is_stranded(wrong):
        title = worded(wrong, _TITLES.get(wrong.kind))
    causes = [worded(fact, _CAUSES.get(fact.kind)) for fact in facts if _is_cause(fact)]
    # The broken rule is a mutant's cause, and further reasons would compete with it.
    why = " ".join([*narrator.hindrances(), *causes][: 1 if run.context.mutant else 2])
    if wrong and wrong.kind is Kind.NO_FAILBACK and wrong.others:
        title = worded(wrong, "When {others} returns, role {group} cannot fail back to it")
    if wrong and wrong.kind in _CAUSES:
        why = worded(wrong, _CAUSES[wrong.kind])
    elif wrong and wrong.kind is Kind.LEFT_FAILED and wrong.others and run.context.mutant:
        why = worded(wrong, _UNUSED_FAILOVER)
    elif not why and not run.context.mutant and title != narrator.violation():
        why = narrator.violation()
    if run.stands_still and not run.context.mutant and any(f.kind is Kind.WINDOW for f in facts):
        why += " In this trace, the model's clock stops forever."
    limits = (caveat for caveat in caveats(run) if caveat.kind not in _ADVICE)
    notes = [_NOTES.get(limit.kind) or capital(caveat_in_words(names, limit)) for limit in limits]
    notes += (narrator.sentence(fact) for fact in facts if _is_not_drawn(fact))
    description = [*narrator.captions(), *narrator.conclusion()]
    return Headline(title, why, run.heading, notes, description)


def _is_cause(fact: Fact) -> bool:
    if fact.kind in {Kind.PREFERS, Kind.LIST}:
        # A long list would fill the page, and the column heads rank the first owners.
        return len(fact.nodes) <= LISTED
    return fact.kind not in {Kind.OWNS, Kind.SITE_LOST, Kind.RETRIED}


def _is_not_drawn(fact: Fact) -> bool:
    """Return whether the fact is about events for which the trace has no step."""
    return fact.kind is Kind.RETRIED or (fact.kind is Kind.SITE_LOST and not fact.nodes)
