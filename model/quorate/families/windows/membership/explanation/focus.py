"""Decides which details bear on a violation, so that text and diagram can omit the others."""

from dataclasses import dataclass

from quorate.families.windows.membership.explanation.conclusion import conclude
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.steps import explain
from quorate.families.windows.membership.explanation.violations import Fact, Violation, violated
from quorate.families.windows.membership.labels import ActionLabel

OF_STORAGE = frozenset({Violation.POOL_OFFLINE, Violation.VOLUME_OFFLINE})


@dataclass(frozen=True)
class Focus:
    """Whether the steps count the `votes`, and follow the `versions` of the configuration."""

    votes: bool = True
    versions: bool = True


def focus_of(run: Run) -> Focus:
    """Return the details to tell. Only an outage under the real rules can do without some."""
    fact = violated(run, conclude(run))
    if fact is None or run.context.mutant or fact.kind.chapter is not Violation.STOPPED.chapter:
        return Focus()
    return Focus(votes_matter(run, fact), versions_matter(run, fact))


def votes_matter_to_role(run: Run) -> bool:
    """Votes explain a role's outage only if they stop nodes that are neither down nor isolated."""
    steps = (e for e in explain(run) if e.event and e.event.label is not ActionLabel.ISOLATION)
    return any(part.stops for entry in steps for part in entry.parts)


def votes_matter(run: Run, fact: Fact | None) -> bool:
    """Votes explain a storage failure only if nodes stop for lack of them."""
    if fact and fact.kind is Violation.ROLE_OFFLINE:
        return votes_matter_to_role(run)
    if fact is None or fact.kind not in OF_STORAGE:
        return True
    return any(part.stops for entry in explain(run) for part in entry.parts)


def versions_matter(run: Run, fact: Fact | None) -> bool:
    """Whether a change is lost, or an old configuration keeps nodes from running."""
    kinds = {Violation.WITNESS_DIFFERS}
    kinds |= {kind for kind in Violation if kind.chapter is Violation.OUTDATED.chapter}
    return (
        (fact is not None and fact.kind in kinds)
        or any(part.outdated and part.tally.enough for e in explain(run) for part in e.parts)
        or any(idle.forbidden and idle.tally.enough for idle in conclude(run).idle)
    )
