"""Compares the verdicts about two clusters."""

import json
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any

import click

from quorate.asking.changed_lines import changed_lines
from quorate.asking.choosing import Choice
from quorate.drawing.grammar import capital, number_of
from quorate.drawing.names import enumerated, escaped
from quorate.drawing.table import plain_columns
from quorate.importers import Imported, read_all
from quorate.inquiry.claim import Expectation
from quorate.inquiry.finding import Asked, Finding, with_premises
from quorate.inquiry.run import Limits, run
from quorate.telling.clusters import describe
from quorate.telling.report import ALL_AS_EXPECTED, NOT_AS_EXPECTED
from quorate.telling.runs import listed
from quorate.telling.verdicts import is_comparable, not_compared, verdict_text
from quorate.telling.wrapping import flowing
from quorate.values import dataclass


@dataclass(frozen=True)
class ComparedClusters:
    """Two clusters, and the findings for the claims about each, by title."""

    clusters: tuple[Imported, Imported]
    found: tuple[Mapping[str, Finding], Mapping[str, Finding]]

    @cached_property
    def titles(self) -> list[str]:
        """The titles of all claims about either cluster."""
        return list(dict.fromkeys((*self.found[0], *self.found[1])))

    def verdicts(self, title: str) -> tuple[str | None, str | None]:
        """Before and after; None if the claim is not asked."""
        before, after = (found.get(title) for found in self.found)
        return _verdict(before), _verdict(after)

    def called(self, title: str) -> str:
        """The title of a claim that is asked about both clusters. Adds a remark if it asks
        something else about the second one, as when more faults stop that one alone."""
        before, after = (found[title].question.sentence for found in self.found)
        return title if before == after else f"{title}, which asks something different after"

    @cached_property
    def differing(self) -> list[str]:
        """The titles of the claims with different verdicts that can be compared."""
        return [title for title in self._changed if self._is_comparable(title)]

    @cached_property
    def not_compared(self) -> list[str]:
        """The titles of those that cannot."""
        return [title for title in self._changed if title not in self.differing]

    @cached_property
    def _changed(self) -> list[str]:
        both = [title for title in self.titles if None not in self.verdicts(title)]
        return [title for title in both if len(set(self.verdicts(title))) > 1]

    def _is_comparable(self, title: str) -> bool:
        before, after = self._findings(title)
        return is_comparable(before.question, after.question)

    def _findings(self, title: str) -> tuple[Finding, Finding]:
        before, after = self.found
        return before[title], after[title]

    @cached_property
    def worse(self) -> list[str]:
        """The titles of the claims that are as expected before, and are not, or are unknown, after.
        A promise that was kept counts even if it is no promise any more."""
        before, after = self.found
        return [title for title in before if title in after and self._is_worse(title)]

    def _is_worse(self, title: str) -> bool:
        before, after = self._findings(title)
        was_kept = before.question.expectation is Expectation.HOLDS
        is_broken = was_kept and after.counterexample is not None
        return bool(before.as_expected) and (is_broken or not after.as_expected)

    @cached_property
    def patch(self) -> str:
        """The lines of the cluster file that differ, as `quorate convert` writes it."""
        return changed_lines(*self.clusters)


def compare_files(before: Path, after: Path, limits: Limits, *, as_json: bool) -> int:
    """The exit code. Raises `InputError` if the input cannot be used."""
    old, new = read_all([before, after])
    read = (old, new)
    compared = ComparedClusters(read, (found(read[0], limits), found(read[1], limits)))
    if as_json:
        click.echo(json.dumps(_data(compared), indent=2, ensure_ascii=False))
    else:
        for line in _lines(compared):
            click.echo(flowing(line))
    return NOT_AS_EXPECTED if compared.worse else ALL_AS_EXPECTED


def found(imported: Imported, limits: Limits) -> Mapping[str, Finding]:
    """The findings for every claim about the cluster, by title."""
    choice = Choice(imported.cluster, imported.requirements, (), imported.unmodelled)
    answers = run(choice.questions(), limits, certify=False, source=choice)
    return {
        finding.question.claim.title: finding
        for finding in with_premises([*choice.not_asked(), *answers])
        if finding.question.asked is Asked.CLAIM
    }


def _verdict(finding: Finding | None) -> str | None:
    return None if finding is None else verdict_text(finding)


def _lines(compared: ComparedClusters) -> Iterator[str]:
    before, after = compared.clusters
    yield f"before: {describe(before)}"
    yield f"after: {describe(after)}"
    yield ""
    if compared.differing:
        rows = [(compared.called(title), *compared.verdicts(title)) for title in compared.differing]
        header = ("claim", "before", "after")
        yield plain_columns(
            [header, *(tuple(escaped(text or "") for text in row) for row in rows)]
        ).rstrip()
        yield ""
    same = len([t for t in compared.titles if None not in compared.verdicts(t)])
    alike = same - len(compared.differing) - len(compared.not_compared)
    yield f"The same verdict before and after: {alike} of {number_of(same, 'claim')}."
    if compared.not_compared:
        yield f"{capital(not_compared(compared.not_compared))}."
    yield from _only("before", compared, 1)
    yield from _only("after", compared, 0)
    if compared.worse:
        yield f"Worse: {listed(compared.worse)}."
    if compared.patch:
        yield ""
        yield from compared.patch.splitlines()


def _only(when: str, compared: ComparedClusters, absent: int) -> Iterator[str]:
    """The claims that are asked about one of the clusters only, with their verdicts."""
    here = 1 - absent
    titles = [title for title in compared.titles if compared.verdicts(title)[absent] is None]
    if titles:
        said = [f"{escaped(t)} ({compared.verdicts(t)[here]})" for t in titles]
        yield f"Checked only {when}: {enumerated(said)}."


def _data(compared: ComparedClusters) -> Mapping[str, Any]:
    names: Sequence[str] = [one.cluster.name for one in compared.clusters]
    return {
        "before": names[0],
        "after": names[1],
        "claims": [
            {"claim": title, "before": before, "after": after}
            for title in compared.titles
            for before, after in [compared.verdicts(title)]
        ],
        "differing": compared.differing,
        "not_compared": compared.not_compared,
        "worse": compared.worse,
        "patch": compared.patch,
    }
