"""Facts of the configuration that a run may depend on, as data."""

import enum
from dataclasses import dataclass

from quorate.families.windows.membership.explanation.run import Run


class Stated(enum.Enum):
    """What the configuration says."""

    NO_CABLE = "the nodes have no path to the witness"
    WITNESS_ON = "the witness stands on the node"
    WITNESS_IN = "the witness stands in the site"
    NO_VOTE = "the nodes have no vote"
    STAND_IN = "the nodes stand in the site"


@dataclass(frozen=True)
class Configured:
    """The fact, with its nodes, and its site if it is about one."""

    stated: Stated
    nodes: frozenset[str] = frozenset()
    site: str = ""


_OF_SITES = frozenset({Stated.WITNESS_IN, Stated.STAND_IN})


def needed(run: Run) -> tuple[Configured, ...]:
    """The facts without which the run would not refute the claim. The sites of nodes matter only if
    a site fails. If the claim itself is about two sites, they are not a reason. Nor is the
    witness's site, if the cluster went down without the witness ever having a vote."""
    facts = run.context.because.needed if run.context.because is not None else ()
    events = (moment.event for moment in run.moments)
    site_failed = any(event is not None and event.site is not None for event in events)
    irrelevant = set() if site_failed else {*_OF_SITES}
    if not (run.end.partitions or any(moment.situation.votes.witness for moment in run.moments)):
        irrelevant.add(Stated.WITNESS_IN)
    return tuple(f for f in facts if isinstance(f, Configured) and f.stated not in irrelevant)
