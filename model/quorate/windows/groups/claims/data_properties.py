"""Properties of steps that could lose data, on a disk or in the memory of a virtual machine."""

from quorate.cluster import ResourceKind
from quorate.counting.sets import has, some
from quorate.system import EachStep, Formula
from quorate.system.connectives import And, Not, Or
from quorate.windows.groups.claims.claimed_place import claimed
from quorate.windows.groups.claims.properties import there
from quorate.windows.groups.model import Groups
from quorate.windows.groups.situation import Phase
from quorate.windows.groups.verbs import Verb


def no_lost_write(model: Groups, name: str) -> EachStep:
    """No disk of any group goes offline in an orderly way while a resource still has unwritten data
    for it."""
    place = claimed(model, name)
    group = place.group
    unwritten = there(group.variables.writes).unwritten.term
    formulas = dict[str, Formula]()
    for other in place.groups:
        written = [
            Not(And(has(other.resource, disk), has(unwritten, writer)))
            for disk, name_of_disk in enumerate(other.names)
            for writer, resource in enumerate(group.resources)
            if name_of_disk in resource.writes_to
        ]
        rule = {Verb.GO_OFFLINE: And(*written)}
        formulas |= place.of(other).each_step("", model, rule).formulas if written else {}
    return EachStep("no-lost-write", formulas)


def planned_keeps_memory(model: Groups, name: str) -> EachStep:
    """If a virtual machine goes offline because its group is moved, it is saved (rule V1)."""
    place = claimed(model, name)
    group = place.group
    saved = there(group.variables.memory).saved.next
    by_plan = And(group.is_in(Phase.MOVING), some(group.target))
    kept = [
        Or(Not(has(group.resource, machine)), has(saved, machine))
        for machine, resource in enumerate(group.resources)
        if resource.kind is ResourceKind.VIRTUAL_MACHINE
    ]
    rule = {Verb.GO_OFFLINE: Or(Not(by_plan), And(*kept))}
    return place.each_step("planned-keeps-memory", model, rule)
