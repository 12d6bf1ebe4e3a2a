"""Sentences about facts that concern counters and memory."""

from quorate.drawing.grammar import agreeing, number_of
from quorate.windows.groups.reasons.facts import Kind
from quorate.windows.groups.words.fact_words import FactWords


def in_words(w: FactWords) -> str:
    """One sentence without a full stop. Raises `ValueError` for another kind of fact."""
    fact = w.fact
    match fact.kind:
        case Kind.TOO_MANY_FAILOVERS:
            most = number_of(fact.most, "failover")
            return (
                f"Failover {fact.count} of {w.group} begins on {w.nodes}, but only {most} may begin"
            )
        case Kind.PING_PONG:
            return f"{w.group} keeps moving between {w.nodes} for ever"
        case Kind.FAILED_TOO_SELDOM:
            fails = number_of(fact.count, "failure")
            return f"{w.group} fails over from {w.nodes} after {fails} of {w.things}"
        case Kind.NOT_LOST:
            return f"{w.others} takes over {w.group} from {w.nodes}, which is still a member"
        case Kind.TRIED_TOO_OFTEN:
            fails = number_of(fact.count, "failure")
            return f"{w.things} is restarted on {w.nodes} after {fails}"
        case Kind.RETURN_FORGOTTEN:
            return f"{w.nodes}, which {w.group} prefers, is available again, but this is forgotten"
        case Kind.LEFT_FAILED:
            free = f", although {w.others} could take it" if fact.others else ""
            return f"{w.things} has failed on {w.nodes}, and {w.group} never moves{free}"
        case Kind.COUNTED_FOR_OTHERS:
            failed = w.needs or "another resource"
            return f"The failure of {failed} is also counted for {w.things}"
        case Kind.COUNT_FORGOTTEN:
            return f"The failures of {w.things} are forgotten when it starts again"
        case Kind.COUNT_KEPT:
            return f"The failures of {w.things} on another node are still counted on {w.nodes}"
        case Kind.BROUGHT_ALONE:
            return f"{w.things} is brought online, but {w.needs}, which it depends on, is not"
        case Kind.UNTOLD:
            return f"{w.things} {w.is_} started on {w.nodes}, although the operator did not do it"
        case Kind.UNWANTED:
            them = agreeing(fact.things, "it", "them")
            kept = f"although the operator did not take {them} offline"
            return f"{w.things} {w.is_} no longer meant to be online, {kept}"
        case Kind.PAUSE_FORGOTTEN:
            return f"{w.nodes} was paused and no longer is, although nobody resumed it"
        case Kind.CALLED_WRONGLY:
            return f"{w.group} is to fail back to {w.nodes}, which is not a preferred owner of it"
        case Kind.NOT_CALLED:
            return f"{w.group} fails back from {w.nodes} to {w.others} without a reason"
        case Kind.STALE_FORGOTTEN:
            begun = f"{w.things} {w.was} coming online on {w.nodes} when that node was cut off"
            return f"{begun}, but this is forgotten"
        case _:
            raise ValueError(f"{fact.kind.value!r} is told elsewhere")
