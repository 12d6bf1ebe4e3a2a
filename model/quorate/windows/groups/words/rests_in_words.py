"""Sentences about facts that a violation depends on, in the configuration and in earlier steps."""

from quorate.drawing.grammar import agreeing, number_of
from quorate.drawing.names import enumerated
from quorate.windows.groups.reasons.facts import Fact, Kind
from quorate.windows.groups.words.group_names import GroupNames


def rests_in_words(names: GroupNames, fact: Fact) -> str:
    """One sentence without a full stop. Raises `ValueError` for another kind of fact."""
    things, needs = names.things_listed(fact.things), names.things_listed(fact.needs)
    nodes, others = names.listed(fact.nodes), names.listed(fact.others)
    group, are = names.group(fact.group), agreeing(fact.nodes, "is", "are")
    since = f"since step {fact.step}" if fact.step else "from the start"
    match fact.kind:
        case Kind.LIST:
            return f"{group} tries its owners in this order: {_in_order(names, fact.nodes)}"
        case Kind.WINDOW:
            return f"{group} may fail back only from {fact.count}:00 to {fact.most}:00"
        case Kind.PREFERS:
            order = ", in this order" if len(fact.nodes) > 1 else ""
            return f"{group} prefers {_in_order(names, fact.nodes)}{order}"
        case Kind.NO_DEPENDENCY:
            return f"{things} keeps data on {needs}, but does not depend on it"
        case Kind.NOT_FENCED:
            return "nothing makes sure that a lost node is off before its groups are taken over"
        case Kind.NO_DISK:
            depends = agreeing(fact.things, "depends", "depend")
            it = agreeing(fact.things, "it", "them")
            free = f"so no disk reservation stops a second node from starting {it}"
            return f"{things} {depends} on no disk, {free}"
        case Kind.OWNERS:
            return f"only {nodes} may own {group}"
        case Kind.MAY_BELONG:
            return f"only {nodes} can reach the quorum disk, so no other node can be a member"
        case Kind.KEPT_BY:
            return f"only {nodes} may own {names.groups_listed(fact.groups)}, which has {things}"
        case Kind.RETRIED:
            return (
                f"the cluster tries {things} again in each restart period; that is left out here, "
                f"because it does not help if {nodes} is at fault"
            )
        case Kind.SUBNET:
            return f"{nodes} {are} in none of the subnets of {things}"
        case Kind.PATHS:
            has = agreeing(fact.nodes, "has", "have")
            return f"only {nodes} {has} a path to {things}"
        case Kind.SITE_LOST:
            where = enumerated([names.site(site) for site in fact.sites])
            if not fact.nodes:
                return f"no step shows the loss of {where}, because it has no nodes"
            return f"the loss of {nodes} stands for that of the whole site {where}"
        case Kind.COPIES:
            where = enumerated([names.site(site) for site in fact.sites])
            copies = agreeing(fact.sites, "the only copy", "copies")
            are = agreeing(fact.sites, "is", "are")
            return f"{copies} of {things} {are} in {where}"
        case Kind.AVOIDS:
            return f"{group} is to be kept apart from {names.groups_listed(fact.groups)}"
        case Kind.ALLOWED:
            most = number_of(fact.most, "failover")
            return f"in this period, {group} may begin {most} and has begun {fact.count}"
        case Kind.TOLERATED:
            times = number_of(fact.most, "failure")
            them = agreeing(fact.things, "is", "are")
            return f"{things} {them} restarted on the same node after at most {times} in one period"
        case Kind.UNAWARE:
            none = agreeing(fact.nodes, "not a member, but has", "not members, but have")
            return f"{since}, {nodes} {are} {none} not noticed it"
        case Kind.ISOLATED:
            return f"{since}, {nodes} {are} isolated and not watched by the cluster"
        case Kind.OWNS:
            return f"{since}, {nodes} owns {group}"
        case Kind.PLANNED:
            return f"the operator sent {group} to {others} in step {fact.step}"
        case Kind.IS_PAUSED:
            return f"{since}, {nodes} {are} paused, so nothing should start there"
        case Kind.FREE:
            return f"{nodes} could take {group}"
        case _:
            raise ValueError(f"{fact.kind.value!r} is what breaks a promise")


def _in_order(names: GroupNames, nodes: tuple[str, ...]) -> str:
    return ", ".join(map(names.node, nodes))
