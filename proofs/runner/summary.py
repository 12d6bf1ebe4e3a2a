"""The summary of `make verify`: one line for each subject."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from proofs.runner.quick import family_of, node_count, property_of
from quorate.checker.claim import Claim, Expectation
from quorate.checker.query import ProofFound
from quorate.checker.results import Result
from quorate.checker.specs.files import SpecScenario
from quorate.families.windows.membership.claims.any_size import AnySizeScenario
from quorate.report.text.table import plain_columns
from quorate.spec.language import ANY
from quorate.text import number_of


@dataclass(frozen=True)
class Subject:
    """A line of the summary, whose `statement` puts the `properties` into words.

    A subject without properties counts those of its family that no earlier subject names.
    """

    title: str
    statement: str
    properties: tuple[str, ...] = ()
    family: str = "windows"

    def includes(self, claim: Claim) -> bool:
        is_named = not self.properties or property_of(claim) in self.properties
        return is_named and family_of(claim) == self.family


OF_WINDOWS = (
    Subject("Split brain", "never, unless quorum is forced", ("no-split-brain",)),
    Subject("Loss of quorum", "a minority of the votes stops", ("no-minority-rule",)),
    Subject("Dependency order", "no cycle, and no lost write", ("acyclic", "no-lost-write")),
    Subject("Failover 1: stop", "dependents go offline first", ("offline-in-reverse",)),
    Subject("Failover 2: move", "the right node takes over", ("next-owner", "right-owner")),
    Subject("Failover 3: start", "dependencies start first", ("online-needs-dependencies",)),
    Subject("Failover 4: return", "failback follows its policy", ("failback-by-policy",)),
    Subject("Everything else", "{count}"),
)
OF_OTHERS = (
    Subject("corosync", "{count} of quorum", family="corosync"),
    Subject("Proxmox VE", "{count} of HA guests", family="proxmox"),
    Subject("Pacemaker", "{count} of resources", family="pacemaker"),
    Subject("etcd", "{count} of writes", family="etcd"),
    Subject("Patroni", "{count} of failover", family="patroni"),
    Subject("Sentinel", "{count} of failover", family="sentinel"),
    Subject("Protocols", "{count}, {general} for any size", family="protocols"),
)


def subject_of(claim: Claim) -> Subject:
    return next(subject for subject in (*OF_WINDOWS, *OF_OTHERS) if subject.includes(claim))


def lines(results: Iterable[Result]) -> Iterator[str]:
    by_subject = defaultdict(list)
    for result in results:
        by_subject[subject_of(result.claim)].append(result)
    rows = []
    for heading, subjects in (("WINDOWS", OF_WINDOWS), ("OTHER SYSTEMS", OF_OTHERS)):
        rows.append((heading, "PROVED", "SIZES", "CAUGHT"))
        rows += (_row(subject, by_subject[subject]) for subject in subjects if by_subject[subject])
    yield "\nWhat was proved about the examples, and how many broken models were caught:"
    yield plain_columns(rows).rstrip()
    yield "Sizes count nodes. The quorum proofs assume that nodes notice a fault at once."


def _row(subject: Subject, results: Sequence[Result]) -> tuple[str, ...]:
    broken = [result for result in results if _is_broken(result)]
    caught = f"{sum(result.counterexample is not None for result in broken)} of {len(broken)}"
    outcomes = {result.as_expected for result in results}
    if outcomes != {True}:
        verdict = "FAILED" if False in outcomes else "UNKNOWN"
        # A mutant that was not decided has not been missed.
        caught = "" if any(result.is_undecided for result in broken) else caught
        return subject.title, f"{verdict}, see below", "", caught
    proved = _proved_sizes(results)
    if subject.properties:
        # The statement holds only for the sizes at which all of its properties were proved.
        sizes = set.intersection(*(proved.get(name, set()) for name in subject.properties))
    else:
        sizes = set().union(*proved.values()) - {ANY}
    statement = subject.statement.format(
        count=number_of(len(proved), "property"),
        general=sum(ANY in own for own in proved.values()),
    )
    return subject.title, statement if sizes else "not in this run", _as_ranges(sizes), caught


def _proved_sizes(results: Iterable[Result]) -> dict[str, set[object]]:
    """Return the sizes at which each property was proved."""
    proved = defaultdict(set)
    for result in results:
        claim, scenario = result.claim, result.claim.scenario
        if not (result.is_claim and isinstance(result.answer, ProofFound)) or claim.is_sometimes:
            continue
        if isinstance(scenario, SpecScenario):
            sizes = scenario.sizes.values()
            is_general = all(size is ANY for size in sizes)
            name = f"{claim.name} of {scenario.instance.spec.__name__}"
            proved[name] |= {size for size in sizes if is_general or size is not ANY}
        elif isinstance(scenario, AnySizeScenario):
            proved[claim.name].add(ANY)
        else:
            proved[property_of(claim)].add(node_count(claim))
    return proved


def _is_broken(result: Result) -> bool:
    """Whether the query is about a mutant, a flawed design or a broken variant of a spec."""
    query = result.query
    return query.expectation is Expectation.REFUTED and not query.is_about_reaching


def _as_ranges(sizes: set[object]) -> str:
    """List the sizes, such as "2-5, 16, any". A range has no gaps."""
    numbers = sorted(size for size in sizes if isinstance(size, int))
    texts = []
    for _, pairs in groupby(enumerate(numbers), key=lambda pair: pair[1] - pair[0]):
        first, *others = (number for _, number in pairs)
        texts.append(f"{first}-{others[-1]}" if others else str(first))
    return ", ".join([*texts, "any"] if ANY in sizes else texts)
