"""Sentences about facts that concern where a group is, or where it goes."""

from quorate.windows.groups.reasons.facts import Kind
from quorate.windows.groups.words.fact_words import FactWords


def in_words(w: FactWords) -> str:
    """One sentence without a full stop. Raises `ValueError` for another kind of fact."""
    fact = w.fact
    match fact.kind:
        case Kind.NOT_POSSIBLE:
            return f"{w.group} is active on {w.nodes}, but only {w.others} may own it"
        case Kind.NOT_MEMBER:
            return f"{w.things} {w.is_} active on {w.nodes}, which is not a member of the cluster"
        case Kind.WRONG_SUBNET:
            return f"{w.things} {w.is_} active on {w.nodes}, outside of its subnet"
        case Kind.STAYS_DRAINED:
            return f"{w.group} stays on {w.nodes}, which is paused, for ever"
        case Kind.NOT_GONE_BACK:
            better = f"although {w.others} is available and preferred"
            return f"{w.group} stays on {w.nodes} for ever, {better}"
        case Kind.PAUSED_STARTS:
            return f"{w.things} starts on {w.nodes}, which is paused"
        case Kind.PAUSED_SENT:
            return f"{w.group} is sent to {w.nodes}, which is paused"
        case Kind.DRAINED_KEEPS:
            return f"{w.nodes} is drained but keeps {w.group}, although {w.others} could take it"
        case Kind.WRONG_HOUR:
            return f"{w.group} fails back from {w.nodes} to {w.others} at {fact.count}:00"
        case Kind.WRONG_WAY_BACK:
            return f"{w.group} fails back from {w.nodes} to {w.others}, which it prefers less"
        case Kind.WRONG_NEXT | Kind.ASTRAY:
            got, due = map(w.names.node, fact.others)
            return f"{w.group} moves from {w.nodes} to {got} instead of {due}"
        case Kind.BESIDE:
            rivals = w.names.groups_listed(fact.groups)
            return f"{w.group} and {rivals} are both on {w.nodes}"
        case Kind.TWICE:
            return f"{w.things} {w.is_} active on {w.nodes} at the same time"
        case Kind.ANSWERS_ELSEWHERE:
            return f"{w.things} {w.is_} still active on {w.nodes}, but {w.others} owns {w.group}"
        case Kind.NO_PATH:
            return f"{w.things} {w.is_} active on {w.nodes}, which has no path to it"
        case _:
            lack = _lack(w)
            (site,) = fact.sites
            return f"Without the site {w.names.site(site)}, {lack}"


def _lack(w: FactWords) -> str:
    """What the group lacks without a site."""
    groups = w.names.groups_listed(w.fact.groups)
    match w.fact.kind:
        case Kind.DATA_LOST:
            return f"{w.group} can reach no copy of {w.things}"
        case Kind.OWNERS_LOST:
            return f"no node is left that may own {w.group}"
        case Kind.SUBNETS_LOST:
            return f"{w.group} lacks an IP address that it needs on every node that may own it"
        case Kind.PROVIDERS_LOST:
            return f"{w.group} cannot start: it waits for {groups}, which cannot run"
        case Kind.NODES_TAKEN:
            return f"{w.group} could run only on {w.others}, beside {groups}"
        case other:
            raise ValueError(f"{other.value!r} is told elsewhere")
