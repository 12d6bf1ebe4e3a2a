"""The violations of group properties, found in the run and the configuration, not in the model.

One function finds each violation, words its headline and lists its supporting facts. `fact_text`
explains the placeholders in the headlines.
"""

import enum
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from quorate.checker.family import Chapter
from quorate.families.windows.config import Resource, ResourceKind
from quorate.families.windows.config.missing_dependencies import missing_dependencies
from quorate.families.windows.config.needs import needed_for_pool, needed_for_quorum, single_paths
from quorate.families.windows.config.obstacles import impossible_dependency
from quorate.families.windows.groups.explanation import placement, support
from quorate.families.windows.groups.explanation.facts import (
    UP,
    Fact,
    Kind,
    LastStep,
    missing_before,
    most_failovers,
    not_online,
)
from quorate.families.windows.groups.explanation.hindrances import stranded_addresses
from quorate.families.windows.groups.explanation.run import Run
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.situation import Phase, ResourceState

_MOVED_OFF_SUBNET = "if {group} moves to {nodes}, {addresses} cannot come online"
_OFF_SUBNET = "{group} cannot run on {nodes}, because {addresses} cannot come online there"
NOWHERE = "no node can run {group}, because it needs IP addresses in different subnets at once"


def is_stranded(wrong: Fact | None) -> bool:
    """Whether the role is in the wrong subnet, in which case the faults before do not matter."""
    return wrong is not None and wrong.template in {_MOVED_OFF_SUBNET, _OFF_SUBNET, NOWHERE}


def _circle(last: LastStep) -> Fact | None:
    """A dependency cycle from the top resource down to the bottom one, which depends on the top."""
    *_, highest = last.group.providers_first
    lowest = last.group.providers_first[0].name
    way = [highest.name]
    while way[-1] != lowest:
        providers = last.resource(way[-1]).depends_on.providers
        nearer = [p for p in providers if p == lowest or lowest in last.group.below(p)]
        if not nearer:
            return None
        way.append(nearer[0])
    return Fact(Kind.CIRCLE, last.group.name, tuple(way), template="{cycle}")


def _unsupported(last: LastStep) -> Fact | None:
    for name in last.group.resource_names:
        missing = last.missing(name)
        if last.now.states[name] in UP and missing:
            text = "{things} is {state} on {nodes}, but {missing}"
            return _without(last, Kind.UNSUPPORTED, text, name, missing)
    return None


def _taken_away(last: LastStep) -> Fact | None:
    for name in last.group.resource_names:
        missing = last.missing(name)
        if last.now.states[name] is ResourceState.OFFLINE_PENDING and missing:
            text = "{things} is still going offline on {nodes}, but {missing}"
            return _without(last, Kind.TAKEN_AWAY, text, name, missing)
    return None


def _lacks_provider(kind: Kind, last: LastStep) -> Fact | None:
    online = last.now.in_state(ResourceState.ONLINE)
    text = "{things} can be active on {nodes} without {needs}, "
    if kind is Kind.LACKS_REQUIRED:
        text += "because a dependency that Windows requires is missing"
    else:
        # A warning is only this sentence, so it includes the fix.
        text += "so a dependency is probably missing. To fix it, run {fix}"
    for missing in missing_dependencies(last.group, required=kind is Kind.LACKS_REQUIRED):
        if missing.resource in last.now.active and online.isdisjoint(missing.providers):
            return _without(last, kind, text, missing.resource, missing.providers)
    return None


def _without(last: LastStep, kind: Kind, text: str, name: str, missing: tuple[str, ...]) -> Fact:
    owner = last.now.owner
    state = last.now.states[name]
    return last.fact(kind, text, (name,), owner, needs=missing, state=state)


def _lost_write(last: LastStep) -> Fact | None:
    if last.step is None or last.step.event.resource is None:
        return None
    disk = last.step.event.resource
    writers = [r.name for r in last.group.resources if disk in r.writes_to]
    holding = last.was.unwritten & frozenset(writers)
    independent = (name for name in last.ordered(holding) if disk not in last.group.below(name))
    reasons = (last.reason(Kind.NO_DEPENDENCY, things=(n,), needs=(disk,)) for n in independent)
    text = (
        "{trigger}data can be lost: {needs} goes offline on {nodes} while {things} still "
        "{things:has|have} data to write to it"
    )
    wrong = last.fact(Kind.LOST_WRITE, text, holding, last.now.owner, needs=(disk,))
    return wrong.because(*reasons) if holding else None


def _pending(last: LastStep) -> Fact | None:
    for state in (ResourceState.ONLINE_PENDING, ResourceState.OFFLINE_PENDING):
        pending = last.now.in_state(state)
        if pending:
            text = "{trigger}{things} can be stuck {state} on {nodes} forever"
            return last.fact(Kind.PENDING_FOR_EVER, text, pending, last.now.owner, state=state)
    return None


def _no_files(last: LastStep) -> Fact | None:
    there = last.end.volumes | last.now.in_state(ResourceState.ONLINE)
    there |= {
        *group.in_state(ResourceState.ONLINE)
        for group in last.end.groups
        if group.owner == last.now.owner
    }
    for machine in last.group.of_kind(ResourceKind.VIRTUAL_MACHINE):
        gone = tuple(name for name in machine.writes_to if name not in there)
        if last.now.states[machine.name] in UP and gone:
            return _without_files(last, machine, gone)
    return None


def _without_files(last: LastStep, resource: Resource, gone: tuple[str, ...]) -> Fact:
    text = "{trigger}{things} can run on {nodes} without {needs}, where its files are stored"
    return last.fact(Kind.NO_FILES, text, (resource.name,), last.now.owner, needs=gone)


def _memory_lost(last: LastStep) -> Fact | None:
    lost = last.now.forgotten - last.was.forgotten
    text = "{trigger}{things} can lose {things:its|their} memory state"
    return last.fact(Kind.MEMORY_LOST, text, lost, last.now.owner) if lost else None


def _saved_lost(last: LastStep) -> Fact | None:
    gone = last.was.saved - last.now.saved
    text = "The saved memory of {things} is lost"
    return last.fact(Kind.SAVED_LOST, text, gone, last.was.owner) if gone else None


def _not_online(last: LastStep) -> Fact | None:
    owner = last.now.owner
    if owner not in last.end.members:
        free = last.free(last.end)
        text = "{trigger}{group} can stay down forever: no node takes it over from {nodes}"
        return last.fact(Kind.NEVER_TAKEN_OVER, text, (), owner, others=free)
    missing = not_online(last.run.cluster, last.now)
    if missing:
        # What the operator took offline is as it should be, and would hide what is not.
        text = "{trigger}{group} can stay on {nodes} forever with {lacking}"
        wrong = last.fact(Kind.NEVER_ONLINE, text, missing & last.now.driven or missing, owner)
        if stranded_addresses(last.run, last.group.name):
            if impossible_dependency(last.run.cluster, last.group):
                return replace(wrong, template=NOWHERE)
            has_moved = owner != last.run.start.group(last.group.name).owner
            text = _MOVED_OFF_SUBNET if has_moved else _OFF_SUBNET
            return replace(wrong, template=text).because(*support.failovers_used_up(last))
        return wrong
    if owner in last.end.paused and last.now.phase is Phase.SERVING:
        text = "{trigger}{group} can stay on the paused node {nodes} forever"
        return last.fact(Kind.STAYS_DRAINED, text, (), owner)
    lost = set(last.run.cluster.volumes) - last.end.volumes
    for resource in last.group.resources:
        if gone := tuple(name for name in resource.writes_to if name in lost):
            return _without_files(last, resource, gone)
    offline = "{group} goes offline when the drained node {nodes} is shut down, because "
    for volume, node in single_paths(last.run.cluster, last.group).items():
        if node in last.end.paused:
            text = offline + "no other node has a path to {things}"
            return last.fact(Kind.LAST_PATH, text, (volume,), node)
    for node in needed_for_quorum(last.run.cluster):
        if node in last.end.paused:
            text = offline + "the cluster has no quorum without that node"
            return last.fact(Kind.LAST_VOTE, text, (), node)
    for node in needed_for_pool(last.run.cluster, last.group):
        if node in last.end.paused:
            text = offline + "the storage pool has too few drives left to keep its volumes online"
            return last.fact(Kind.LAST_DRIVES, text, (), node)
    return None


def _not_served(last: LastStep) -> Fact | None:
    addresses = frozenset(r.name for r in last.group.of_kind(ResourceKind.ADDRESS))
    online = last.now.in_state(ResourceState.ONLINE) & addresses
    known = last.now.asked
    if last.now.owner not in last.end.members or not online or known & online:
        return _not_online(last)
    needs = last.ordered(online)
    text = "{trigger}clients can fail to reach {group} forever: they know "
    text += "{things}, which {things:is|are} offline" if known else "no address"
    text += ", but only {needs} stays online"
    return last.fact(Kind.UNKNOWN_ADDRESS, text, known, last.now.owner, needs=needs)


def _out_of_turn(last: LastStep) -> Fact | None:
    """A group that starts while too few of the groups that should start first are online."""
    if last.step is None or last.step.event.resource is None:
        return None
    missing = next(missing_before(last.run.cluster, last.before, last.group.name), ())
    thing, owner = last.step.event.resource, last.now.owner
    text = (
        "{things} starts on {nodes}, but {groups}, which should start first, {groups:is|are} not "
        "online"
    )
    fact = last.fact(Kind.OUT_OF_TURN, text, (thing,), owner, groups=missing)
    return fact if missing else None


def _too_many(last: LastStep) -> Fact | None:
    most = most_failovers(last.run.cluster, last.group, last.end)
    count = last.now.failovers
    if count <= most:
        return None
    text = (
        "Failover {count} of {group} begins on {nodes}, but the threshold is {most} "
        "{most:failover|failovers}"
    )
    return last.fact(Kind.TOO_MANY_FAILOVERS, text, (), last.now.owner, count=count, most=most)


def _ping_pong(last: LastStep) -> Fact | None:
    start = last.run.loop_start
    if start is None:
        return None
    name = last.group.name
    loop = range(start, last.run.steps + 1)
    owners = [last.run.situation(at).group(name).owner for at in loop]
    nodes = [node for node in last.run.cluster.node_names if node in owners]
    text = "{trigger}{group} can keep moving between {nodes} forever"
    return last.fact(Kind.PING_PONG, text, (), *nodes) if len(nodes) > 1 else None


def _no_cause(last: LastStep) -> Fact | None:
    step = last.step
    if step is None:
        return None
    if step.label is ActionLabel.TAKE_OVER:
        there = last.was.owner in last.before.members
        way = last.was.owner, (last.now.owner,)
        text = "{others} takes over {group} from {nodes}, which is still a member"
        return last.fact(Kind.NOT_LOST, text, (), way[0], others=way[1]) if there else None
    for resource in last.group.resources:
        if resource.name in last.was.in_state(ResourceState.FAILED):
            text = (
                "{group} fails over from {nodes} after {count} {count:failure|failures} of {things}"
            )
            return _failed(last, Kind.FAILED_TOO_SELDOM, text, resource)
    return None


def _tried(last: LastStep) -> Fact | None:
    if last.step is None or last.step.event.resource is None:
        return None
    text = "{things} is restarted on {nodes} after {count} {count:failure|failures}"
    return _failed(last, Kind.TRIED_TOO_OFTEN, text, last.resource(last.step.event.resource))


def _failed(last: LastStep, kind: Kind, text: str, resource: Resource) -> Fact:
    count = last.was.failures.get(resource.name, 0)
    tolerated = resource.restart_threshold if resource.restart.restarts else 0
    wrong = last.fact(kind, text, (resource.name,), last.was.owner, count=count, most=tolerated)
    return wrong.because(last.reason(Kind.TOLERATED, things=wrong.things, most=tolerated))


def _return_forgotten(last: LastStep) -> Fact | None:
    came = last.end.members - last.end.paused - (last.before.members - last.before.paused)
    due = [node for node in last.group.preferred_owners if node in came - last.now.returned]
    gone = [n for n in last.group.preferred_owners if n in last.was.returned - last.now.returned]
    if not due and not gone:
        return None
    text = "{nodes}, which {group} prefers, is available again, but no failback is scheduled"
    wrong = last.fact(Kind.RETURN_FORGOTTEN, text, (), (due or gone)[0])
    return wrong.because(support.preferred_owners(last))


def _left_failed(last: LastStep) -> Fact | None:
    owner = last.now.owner
    failed = last.now.in_state(ResourceState.FAILED)
    free = last.free(last.end, owner)
    if not failed:
        return None
    most = most_failovers(last.run.cluster, last.group, last.end)
    begun = last.now.failovers
    text = "{trigger}{things} can stay failed on {nodes} without a failover of {group}"
    if free:
        text += ", although {others} could take it"
    wrong = last.fact(Kind.LEFT_FAILED, text, failed, owner, others=free, count=begun, most=most)
    return wrong.because(*support.left_failed(last, wrong))


def _counted(last: LastStep) -> Fact | None:
    step = last.step
    if step is None:
        return None
    was, now = last.was.failures, last.now.failures
    failed = frozenset({step.event.resource} if step.event.resource is not None else ())
    more = {name for name in now if now[name] > was[name]} - failed
    if more and step.label is ActionLabel.FAIL:
        culprit = "{needs}" if failed else "another resource"
        text = "The failure of " + culprit + " is also counted for {things}"
        return last.fact(Kind.COUNTED_FOR_OTHERS, text, more, last.now.owner, needs=tuple(failed))
    fewer = {name for name in now if now[name] < was[name]}
    if fewer:
        text = "The failures of {things} are forgotten when it starts again"
        return last.fact(Kind.COUNT_FORGOTTEN, text, fewer, last.now.owner)
    kept = {name for name in now if now[name]}
    if kept and step.label in {ActionLabel.TRANSFER, ActionLabel.TAKE_OVER}:
        text = "The failures of {things} on another node are still counted on {nodes}"
        return last.fact(Kind.COUNT_KEPT, text, kept, last.now.owner)
    return None


def _command(last: LastStep) -> Fact | None:
    step = last.step
    if step is None or step.event.resource is None:
        return None
    named = frozenset({step.event.resource})
    unwanted = last.was.wanted - last.now.wanted - named
    if unwanted:
        text = (
            "{things} {things:is|are} no longer meant to be online, although the operator did not "
            "take {things:it|them} offline"
        )
        return last.fact(Kind.UNWANTED, text, unwanted, last.now.owner)
    needed = frozenset(_needed(last, step.event.resource))
    left = needed & (last.now.in_state(ResourceState.FAILED) | (needed - last.now.driven))
    if step.label is ActionLabel.BRING_ONLINE and left:
        things = last.ordered(left)
        text = "{things} is brought online, but {needs}, which it depends on, is not"
        return last.fact(Kind.BROUGHT_ALONE, text, named, last.now.owner, needs=things)
    return None


def _untold(last: LastStep) -> Fact | None:
    started = last.now.driven - last.was.driven
    text = "{things} {things:is|are} started on {nodes}, without a command from the operator"
    return last.fact(Kind.UNTOLD, text, started, last.now.owner) if started else None


def _needed(last: LastStep, name: str) -> set[str]:
    """The resources that `name` depends on, directly or through others."""
    needed: set[str] = set()
    waiting = [name]
    while waiting:
        more = set(last.resource(waiting.pop()).depends_on.providers) - needed
        needed |= more
        waiting += more
    return needed


def _pause(last: LastStep) -> Fact | None:
    resumed = last.before.paused - last.end.paused
    nodes = [node for node in last.run.cluster.node_names if node in resumed]
    text = "{nodes} was paused and no longer is, although nobody resumed it"
    return last.fact(Kind.PAUSE_FORGOTTEN, text, (), *nodes) if nodes else None


def _called(last: LastStep) -> Fact | None:
    if last.step is not None and last.step.label is ActionLabel.BEGIN_FAILBACK:
        text = (
            "{group} fails back from {nodes} to {others} although no preferred owner has returned"
        )
        wrong = last.fact(Kind.NOT_CALLED, text, (), last.was.owner, others=(last.now.target,))
        return wrong.because(support.preferred_owners(last))
    new = last.now.returned - last.was.returned - frozenset(last.group.preferred_owners)
    nodes = [node for node in last.run.cluster.node_names if node in new]
    if not nodes:
        return None
    text = "{group} is scheduled to fail back to {nodes}, which is not a preferred owner"
    wrong = last.fact(Kind.CALLED_WRONGLY, text, (), nodes[0])
    return wrong.because(support.preferred_owners(last))


def _stale(last: LastStep) -> Fact | None:
    owner = last.was.owner
    pending = last.was.in_state(ResourceState.ONLINE_PENDING)
    unaware = owner in last.end.stale - last.before.stale
    text = (
        "{things} {things:was|were} coming online on {nodes} when that node was isolated, but the "
        "model loses track of that"
    )
    return last.fact(Kind.STALE_FORGOTTEN, text, pending, owner) if pending and unaware else None


class Topic(enum.Enum):
    """The title and the opening of a chapter of the gallery."""

    DUAL_ACTIVITY = (
        "Active on two nodes",
        "One side may already start a role while the other has not stopped it yet.",
    )
    AVAILABILITY = (
        "No recovery",
        "After a failure, a role should recover on some node, and clients should find it.",
    )
    ORDER = (
        "Order, data and memory",
        "A resource should start after its dependencies and stop before them, without losing data.",
    )
    PLACEMENT = (
        "Role placement",
        "A role should go to the next node in its list, or where it was sent, and later fail back.",
    )
    BOOKKEEPING = (
        "Counters and operator commands",
        "The cluster should count failures and failovers correctly, and remember the operator's "
        "commands.",
    )


class Violation(enum.Enum):
    """How a claim template can be violated: a description, the chapter of the gallery, and the
    function that finds the fact at the end of a run. That is None if the run shows none."""

    def __init__(
        self, description: str, topic: Topic, find: Callable[[LastStep], Fact | None]
    ) -> None:
        self.description = description
        self.topic = topic
        self.find = find

    DATA_TWICE = (
        "something that keeps data is active twice",
        Topic.DUAL_ACTIVITY,
        placement.data_twice,
    )
    ANSWERS_TWICE = (
        "an address or a name is active twice",
        Topic.DUAL_ACTIVITY,
        placement.answers_twice,
    )
    ANSWERS_ELSEWHERE = (
        "somebody else than the owner answers",
        Topic.DUAL_ACTIVITY,
        placement.answers_elsewhere,
    )
    MACHINE_TWICE = "a machine is active twice", Topic.DUAL_ACTIVITY, placement.machine_twice
    TWICE = "something is active twice", Topic.DUAL_ACTIVITY, placement.any_twice
    STALE_FORGOTTEN = "what goes on elsewhere is forgotten", Topic.DUAL_ACTIVITY, _stale

    NOT_SERVED = "a client is not served, for ever", Topic.AVAILABILITY, _not_served
    NOT_ONLINE = "it is not online, for ever", Topic.AVAILABILITY, _not_online
    PENDING = "something is pending for ever", Topic.AVAILABILITY, _pending
    LEFT_FAILED = "something is left failed, for ever", Topic.AVAILABILITY, _left_failed
    NOT_FAILED_OVER = "it does not fail over, for ever", Topic.AVAILABILITY, _left_failed
    DATA_OUT_OF_REACH = "data is out of reach", Topic.AVAILABILITY, placement.out_of_reach
    NO_OWNER_LEFT = "no node is left that may own it", Topic.AVAILABILITY, placement.no_owner_left

    LOST_WRITE = "a disk goes before what is kept on it is written", Topic.ORDER, _lost_write
    UNSUPPORTED = "something is online without what it needs", Topic.ORDER, _unsupported
    TAKEN_AWAY = "something is taken away from what still needs it", Topic.ORDER, _taken_away
    LACKS_REQUIRED = (
        "a required dependency is missing",
        Topic.ORDER,
        partial(_lacks_provider, Kind.LACKS_REQUIRED),
    )
    LACKS_USUAL = (
        "a usual dependency is missing",
        Topic.ORDER,
        partial(_lacks_provider, Kind.LACKS_USUAL),
    )
    OUT_OF_TURN = "it starts before what it starts after", Topic.ORDER, _out_of_turn
    CIRCLE = "resources need each other in a circle", Topic.ORDER, _circle
    NO_FILES = "a machine runs without its files", Topic.ORDER, _no_files
    MEMORY_LOST = "a planned move loses memory", Topic.ORDER, _memory_lost
    SAVED_LOST = "what was saved is lost", Topic.ORDER, _saved_lost

    WRONG_NEXT = "it does not go to the next owner", Topic.PLACEMENT, placement.wrong_next
    ASTRAY = "a planned move ends elsewhere", Topic.PLACEMENT, placement.astray
    WRONG_OWNER = "it is where it may not be", Topic.PLACEMENT, placement.wrong_owner
    BESIDE_RIVAL = "it is placed beside a role that it avoids", Topic.PLACEMENT, placement.beside
    WITH_RIVAL = "it runs beside a role that it avoids", Topic.PLACEMENT, placement.together
    DRAINED_KEEPS = "a drained node keeps it", Topic.PLACEMENT, placement.drained_keeps
    PAUSED_TAKES = "a paused node takes something", Topic.PLACEMENT, placement.paused_takes
    NOT_GONE_BACK = "it does not go back, for ever", Topic.PLACEMENT, placement.not_gone_back
    NO_TARGET = "it has no usable failover target", Topic.PLACEMENT, placement.no_target
    UNUSABLE_PREFERRED = (
        "a preferred owner cannot run it",
        Topic.PLACEMENT,
        placement.unusable_preferred,
    )
    REPLICAS_MEET = "two of its replicas can meet", Topic.PLACEMENT, placement.replicas_meet
    NO_FAILBACK = "its failback is impossible", Topic.PLACEMENT, placement.no_failback
    WRONG_FAILBACK = (
        "it goes back at a wrong hour or to a wrong node",
        Topic.PLACEMENT,
        placement.wrong_failback,
    )

    PING_PONG = "it moves to and fro for ever", Topic.BOOKKEEPING, _ping_pong
    TOO_MANY_FAILOVERS = "it fails over too often", Topic.BOOKKEEPING, _too_many
    NO_CAUSE = "it fails over without a cause", Topic.BOOKKEEPING, _no_cause
    TRIED_TOO_OFTEN = "something is tried again too often", Topic.BOOKKEEPING, _tried
    COUNTED_WRONGLY = "failures are counted wrongly", Topic.BOOKKEEPING, _counted
    COMMAND_FORGOTTEN = "a command is forgotten", Topic.BOOKKEEPING, _command
    STARTED_UNTOLD = "it is started by itself", Topic.BOOKKEEPING, _untold
    PAUSE_FORGOTTEN = "a pause is forgotten", Topic.BOOKKEEPING, _pause
    RETURN_FORGOTTEN = (
        "the return of a preferred owner is forgotten",
        Topic.BOOKKEEPING,
        _return_forgotten,
    )
    CALLED_WRONGLY = "it is called back without a cause", Topic.BOOKKEEPING, _called


CHAPTERS = tuple(
    Chapter(*topic.value, tuple(violation for violation in Violation if violation.topic is topic))
    for topic in Topic
)


def violated(run: Run) -> Fact | None:
    """The violation at the end of a run, or None if its kind is unknown or the run shows none."""
    violation = run.context.shown
    if not isinstance(violation, Violation) or not run.context.about:
        return None
    return violation.find(LastStep(run))
