"""Finds the part of a cluster file that a claim is about, so that other tools can show the answer
there."""

from collections.abc import Sequence

from quorate.checker.claim import Claim
from quorate.errors import Place
from quorate.families.kit.origin import KeyPath, Origin
from quorate.families.windows.config import COUNTED, Attribute, Element, Item, Requirements
from quorate.families.windows.config.groups import Group
from quorate.families.windows.config.missing_dependencies import (
    missing_data_dependencies,
    missing_dependencies,
)
from quorate.families.windows.config.requirements import OPTIONAL_PROPERTIES
from quorate.families.windows.membership.claims.steps import StepsScenario
from quorate.families.windows.membership.claims.survival import promised_under
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.readers import Imported, key_path


def claim_places(imported: Imported, claims: Sequence[Claim]) -> Sequence[Place]:
    """The place of each claim: its resource or group, its requirement, or else the quorum mode."""
    groups = {group.name: (index, group) for index, group in enumerate(imported.cluster.groups)}
    elements = [
        _in_group(c, *groups[c.about]) if c.about in groups else _element(c, imported.requirements)
        for c in claims
    ]
    distinct = list(dict.fromkeys([(Attribute.RULE,), *elements]))
    written = written_places(imported.origin, [*map(key_path, distinct)])
    places = dict(zip(distinct, written, strict=True))
    # A promise that is made by default is not in the file.
    quorum = written[0] or Place(imported.origin.source)
    return [places[element] or quorum for element in elements]


def written_places(origin: Origin, paths: Sequence[KeyPath]) -> list[Place | None]:
    """Return the place of each key or of its table, or None if the user's files have neither."""
    exported = {*origin.elsewhere.values()}
    return [place if place.line or place in exported else None for place in origin.places(paths)]


def _in_group(claim: Claim, index: int, group: Group) -> Element:
    """Return the setting of the group that is most likely to blame, or else the group."""
    whole = Item(Attribute.GROUPS, index, group.name)
    names, setting = list[str](), Attribute.DEPENDS_ON
    if claim.name == "no-lost-write":
        names = [missing.resource for missing in missing_data_dependencies(group)]
    elif claim.name in {"required-dependencies", "usual-dependencies"}:
        lacking = missing_dependencies(group, required=claim.name.startswith("required"))
        names = [missing.resource for missing in lacking]
    elif claim.name in {"can-fail-over", "comes-back-after-crash", "can-be-drained"}:
        names = [own.name for own in group.resources if len(own.possible_owners or ()) == 1]
        setting = Attribute.POSSIBLE_OWNERS
    if not names:
        return (whole,)
    return whole, Item(Attribute.RESOURCES, group.resource_names.index(names[0]), names[0]), setting


def _element(claim: Claim, requirements: Requirements) -> Element:
    if claim.name.partition("(")[0] in OPTIONAL_PROPERTIES:
        return (Attribute.REQUIREMENTS,)
    match claim.scenario:
        case StepsScenario(name=name):
            index = [name for name, _ in requirements.what_if].index(name)
            return (Attribute.REQUIREMENTS, Item(Attribute.WHAT_IF, index, name))
        case MembershipScenario(assumptions=assumptions) if assumptions.risk:
            names = [risk.name for risk in requirements.exposure.risks]
            return (Item(Attribute.RISKS, names.index(assumptions.risk), assumptions.risk),)
        case MembershipScenario(assumptions=assumptions):
            return _promise(promised_under(assumptions), requirements)
        case _:
            return (Attribute.RULE,)


def _promise(asked: Requirements, written: Requirements) -> Element:
    """Where the promise that is `asked` about is in the file, which has those that are
    `written`."""
    if asked.in_order:
        [faults] = asked.in_order
        if faults in written.in_order:
            index = written.in_order.index(faults)
            return (Attribute.REQUIREMENTS, Item(Attribute.IN_ORDER, index, ""))
        return (Attribute.REQUIREMENTS,)
    if asked.any_two:
        return (Attribute.REQUIREMENTS,)
    for fault in COUNTED:
        if asked.times(fault):
            return (Attribute.REQUIREMENTS, Attribute(fault.value))
    return (Attribute.RULE,)
