"""What a reader should know beside the verdicts: what proofs rest on, and settings that vendors'
guides advise against."""

import shlex
from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.pacemaker.addresses import on_addresses
from quorate.families.pacemaker.agents import owned_by
from quorate.families.pacemaker.config import HANA_AGENTS, Config
from quorate.families.pacemaker.dependencies import dependencies_of
from quorate.families.pacemaker.fencing.disks import on_disks
from quorate.families.pacemaker.fencing.notes import Remark, on_fencing, on_sbd, on_votes, some_of
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.rivals import rivalries_of
from quorate.text import written


def notes_on(config: Config, source: str) -> Iterator[Note]:
    """Most rest on the absence of a setting, so they need the whole configuration."""
    of_whole = on_fencing, on_sbd, on_disks, on_addresses, _resources
    for remarks in of_whole if config.is_whole else (on_votes,):
        for remark in remarks(config):
            kind, place = remark.kind, remark.place or Place(source)
            yield Note(
                kind, place, remark.text, is_reason=kind is NoteKind.UNSUPPORTED, id=remark.id
            )
    yield from _rivals(config, Place(source))
    if config.is_whole:
        yield from with_dependents(config, _start_conditions(config, Place(source)))


def with_dependents(config: Config, notes: Iterable[Note]) -> Iterator[Note]:
    """Extend each note about some resources to the resources whose placement depends on them."""
    notes, dependents = [*notes], dict[str, set[str]]()
    if any(note.about for note in notes):
        scheduler = scheduler_of(config)
        for resource in config.resources:
            for key in scheduler.cone(filter(None, [scheduler.goal(resource)])):
                dependents.setdefault(config.resource[key.primitive].name, set()).add(resource.name)
    for note in notes:
        names = {config.resource[name].name for name in note.about}
        yield replace(
            note, about=tuple(sorted(names.union(*(dependents.get(n, ()) for n in names))))
        )


def _rivals(config: Config, file: Place) -> Iterator[Note]:
    """A certain rivalry needs no note, because it refutes `no-dual-activity`."""
    for first, second, owned, is_certain in rivalries_of(config):
        if is_certain:
            continue
        earlier, later = (config.primitive[key.primitive] for key in (first, second))
        users = f"the resources {written(earlier.name)} and {written(later.name)}"
        remedy = f"give {written(later.name)} its own {owned.thing.noun}"
        if first == second:
            users = f"the instances of {written(later.name)}"
            remedy = "do not clone it, or use a cluster file system"
        text = (
            f"{users} may use {owned.thing} on several nodes at once; unless each node has its "
            f"own, {remedy}"
        )
        others = (earlier.place,) if earlier.place and first != second else ()
        yield Note(
            NoteKind.WARNING, later.place or file, text, id="used-twice", other_places=others
        )


def _start_conditions(config: Config, file: Place) -> Iterator[Note]:
    for member in config.primitive.values():
        name, place, about = written(member.name), member.place or file, (member.name,)
        for uses in dependencies_of(config).unprovided(member):
            text = (
                f"the resource {name} {uses.reason}, but no resource starts "
                f"{uses.things[0]}; add it as a clone, and order it first"
            )
            yield Note(NoteKind.WARNING, place, text, id="no-lock-manager", about=about)
        if config.resource[member.name].clone and any(own.is_guarded for own in owned_by(member)):
            text = f"the array of {name} is clustered, since the agent refuses to clone any other"
            yield Note(NoteKind.ASSUMED, place, text, id="clustered-array", about=about)
        scored = dict(member.promotion_scores)
        standbys = {*member.running_on} - {*member.promoted_on}
        if scored and standbys and standbys.isdisjoint(scored):
            text = (
                f"no standby of {name} has a promotion score, so none can take over now; check its "
                "replication"
            )
            yield Note(NoteKind.NOW, place, text, id="no-promotion-score", about=about)


def _resources(config: Config) -> Iterator[Remark]:
    for node in config.nodes:
        if node.standby or node.maintenance:
            state = "standby" if node.standby else "maintenance"
            text = (
                f"the node {written(node.name)} stays in {state}, so no resource can fail over to "
                "it"
            )
            yield Remark(NoteKind.ASSUMED, node.place, text, id="node-in-standby")
    for location in {c.id: c for c in config.locations if c.id.startswith("cli-")}.values():
        clear = f"pcs resource clear {written(shlex.quote(location.resource))}"
        text = (
            f"an earlier move or ban command left the constraint {written(location.id)} behind; "
            f"to remove it: {clear}"
        )
        yield Remark(NoteKind.DOUBTFUL, location.place, text, id="leftover-constraint")
    for ticket in {ticket.name: ticket for ticket in config.tickets}.values():
        text = f"that no other site has the ticket {written(ticket.name)} at the same time"
        yield Remark(
            NoteKind.ASSUMED,
            ticket.place,
            f"the checks cover only this site, and assume {text}",
            id="ticket",
        )
    members = [member for member in config.primitive.values() if not member.is_fence_device]
    for member in members:
        name, on_fail = written(member.name), dict(member.on_fail)
        if on_fail.get("monitor") in {"block", "stop", "ignore"}:
            text = (
                f"with on-fail={on_fail['monitor']}, {name} is not recovered if its monitor "
                "operation fails"
            )
            yield Remark(NoteKind.DOUBTFUL, member.place, text, id="no-recovery")
        if unfit := [node for node, score in member.promotion_scores if score < 0]:
            text = (
                f"on {some_of(unfit)}, {name} has a negative promotion score and cannot take over; "
                "repair its replication"
            )
            yield Remark(NoteKind.WARNING, member.place, text, id="negative-promotion-score")
        registers = member.parameter("AUTOMATED_REGISTER").lower() in {"true", "yes", "1"}
        is_hana = member.type in HANA_AGENTS
        if is_hana and not registers:
            text = (
                f"without AUTOMATED_REGISTER=true, {name} fails over once, and not again until an "
                "operator registers the former primary"
            )
            yield Remark(NoteKind.DOUBTFUL, member.place, text, id="hana-not-registered")
    stickiness = scheduler_of(config).stickiness
    if (loose := [member for member in members if not stickiness(member)]) and config.nodes[1:]:
        text = (
            f"without resource-stickiness, {some_of([member.name for member in loose])} may be "
            "moved to balance the load whenever a node joins"
        )
        yield Remark(NoteKind.DOUBTFUL, loose[0].place, text, id="no-stickiness")
