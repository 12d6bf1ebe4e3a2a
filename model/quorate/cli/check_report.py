"""The text that `quorate check` prints about a cluster."""

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from quorate.artifacts.writer import CERTIFICATES, Written
from quorate.asking import comparing
from quorate.asking.comparing import Differences, in_words
from quorate.cli.output import Output
from quorate.cluster import Cluster, bundles
from quorate.drawing.grammar import number_of
from quorate.drawing.names import enumerated, escaped
from quorate.importers import Imported, Note, Unmodelled
from quorate.importers.files import shown
from quorate.inquiry.claim import Expectation
from quorate.inquiry.finding import Finding, ProofFound
from quorate.system import HoldsTo, Unknown
from quorate.telling import report
from quorate.telling.clusters import describe, votes
from quorate.telling.folding import Folded
from quorate.telling.news import news
from quorate.telling.noted import known_beside, known_first
from quorate.telling.refutations import Refutation, is_a_moment, notices_late, refutations
from quorate.telling.report import summary
from quorate.telling.runs import also_lines, reason_lines, replay_lines, story_lines
from quorate.telling.titles import by_groups, of, titles
from quorate.telling.verdicts import goes_without_saying, is_open
from quorate.telling.wrapping import flowing
from quorate.windows.membership.claims.catalogue import asked_by_name


def exit_code(findings: Sequence[Finding]) -> int:
    """The exit code for these findings. Ignores claims that were not decided and about which
    nothing was promised: no answer to them would fail the check."""
    counted = [f for f in findings if not (is_open(f) and isinstance(f.answer, HoldsTo | Unknown))]
    return report.exit_code(counted)


def lines(
    imported: Imported,
    found: Sequence[Finding],
    differences: Sequence[Differences],
    output: Output,
    *,
    tell_all: bool,
) -> Iterator[str]:
    """The report about one cluster: its claims, whatever is not as expected, and which verdicts
    other versions would change. With `tell_all`, which is for a few named claims, every verdict has
    its own line and every refutation is explained. Otherwise only unexpected refutations are, and
    each problem once."""
    quiet = output is Output.QUIET
    shown = [finding for finding in found if not goes_without_saying(finding)]
    if quiet:
        shown = [finding for finding in shown if not finding.as_expected]
    if quiet and not shown:
        return
    shown.sort(key=_how_bad)
    matters = [] if tell_all else list(refutations([f for f in shown if _is_news(f)]))
    yield flowing(describe(imported))
    if not quiet:
        yield from _apart(known_first(imported))
        yield from _apart(
            [] if tell_all else map(flowing, news(matters, found, imported.arguments))
        )
        yield from _apart(known_beside(imported))
    yield from _table(shown, len(imported.cluster.groups), whole=tell_all)
    yield from _every_run(shown) if tell_all else _runs(matters, shown)
    if quiet or tell_all:
        # Otherwise they are in the summary.
        yield from reason_lines(shown)
    if not quiet:
        yield ""
        yield from map(flowing, in_words(differences, imported.cluster))
        yield from map(flowing, together(imported.cluster))
        yield from map(flowing, Folded(found).shapes())
        yield from map(flowing, () if tell_all else by_name(imported.cluster))
        yield from map(flowing, detection(shown))
        yield from map(flowing, besides(shown))


def _apart(lines: Iterable[str]) -> Iterator[str]:
    """Some lines after an empty one, or nothing if there are none."""
    found = [*lines]
    yield from ["", *found] if found else []


def _table(shown: Sequence[Finding], everyone: int, *, whole: bool) -> Iterator[str]:
    """A row for each verdict. Claims that are proved as expected are only named, unless the `whole`
    table is wanted."""
    proved = [] if whole else list(filter(_is_proved_as_expected, shown))
    rest = [finding for finding in shown if whole or not _is_proved_as_expected(finding)]
    if rest:
        yield ""
        yield report.table(report.merged(rest, everyone)).rstrip()
    if proved:
        yield ""
    for names, groups in by_groups(proved):
        yield flowing(f"PROVED{of(groups)}: {', '.join(map(escaped, names))}")


def _is_proved_as_expected(finding: Finding) -> bool:
    """Excludes proofs with a condition, and proofs about steps that the cluster partly refuses,
    because a list of names could not say that."""
    plain = not (finding.condition or finding.refused)
    proved = isinstance(finding.answer, ProofFound) and plain
    return proved and finding.as_expected is True


def _every_run(shown: Sequence[Finding]) -> Iterator[str]:
    """The runs for users who named the claims, each with a line that replays it."""
    folded = Folded([finding for finding in shown if finding.counterexample is not None])
    for finding in folded.unfolded:
        yield from story_lines(finding)
        yield from replay_lines(finding)
        yield from also_lines(finding, folded.unfolded)
        if others := folded.others(finding):
            yield flowing(others)


def _runs(matters: Sequence[Refutation], shown: Sequence[Finding]) -> Iterator[str]:
    """The selected runs, and how to see the others."""
    folded = Folded([finding for finding in shown if finding.counterexample is not None])
    for one in matters:
        yield from story_lines(one.finding)
        yield from also_lines(one.finding, folded.unfolded)
        if one.alike:
            yield flowing(f"The runs that refute {titles(one.alike)} end in the same way.")
        if one.others:
            groups = number_of(one.others, "other group")
            yield flowing(f"The same was found for {groups}.")
        if others := folded.others(one.finding):
            yield flowing(others)
    if matters:
        name = escaped(matters[0].finding.question.claim.name)
        yield flowing(
            "To see the run of any claim, with a line that replays it elsewhere, name the claim: "
            f'--claim "{name}"'
        )


def _how_bad(finding: Finding) -> int:
    """First what is not as expected, then what is not decided, then what happens although nothing
    was promised."""
    if finding.as_expected is not True:
        return 0 if finding.as_expected is False else 1
    is_open = finding.question.expectation is Expectation.OPEN
    return 2 if is_open and finding.counterexample is not None else 3


def _is_news(finding: Finding) -> bool:
    """The claim is refuted, and this was not known in advance."""
    if finding.counterexample is None or is_a_moment(finding):
        return False
    return finding.question.expectation is Expectation.OPEN or not finding.as_expected


def together(cluster: Cluster) -> Iterator[str]:
    """Which groups were examined together, and that the others were not."""
    if len(cluster.groups) < report.FEW:
        return
    shared = [bundle for bundle in bundles(cluster.groups) if len(bundle) > 1]
    for bundle in shared:
        listed = ", ".join(escaped(group.name) for group in bundle)
        yield f"Checked together, because they avoid each other or share a disk: {listed}."
    rest = "All other groups" if shared else "The groups"
    if sum(map(len, shared)) < len(cluster.groups):
        yield f"{rest} were checked one by one: they avoid no other group and share no disk."
    if any(cluster.start_conditions(group.name) for group in cluster.groups):
        yield "Each group that starts after others was checked together with them."


def by_name(cluster: Cluster) -> Iterator[str]:
    """Which claims were not asked because of the number of nodes, and how to ask them."""
    names = [claim.name for claim in asked_by_name(cluster)]
    if names:
        yield (
            f"Not checked with {len(cluster.nodes)} nodes, because it takes long or shows nothing "
            f"new: {enumerated(names)}. To check one of them: --claim NAME, with --seconds for "
            "more time."
        )


def detection(found: Sequence[Finding]) -> Iterator[str]:
    """When a lost node notices that it is lost: at once, or late in some of the claims."""
    late = dict.fromkeys(f.question.claim.name for f in found if notices_late(f.question.claim))
    others = [f for f in found if not notices_late(f.question.claim) and f.question.assumptions]
    if not others:
        return
    but = f" (except {enumerated(list(late))})" if late else ""
    yield (
        f"All claims{but} assume that nodes notice at once when they lose contact. "
        "--json lists all assumptions of each claim."
    )


def besides(found: Sequence[Finding]) -> Iterator[str]:
    """What proved claims assume, and which of their steps are refused. Refuted claims mention their
    assumptions in the explanation of the run."""
    leaning: dict[str, list[Finding]] = {}
    for finding in found:
        claim = finding.question.claim
        given = claim.assuming if finding.is_met else claim.given
        if given and isinstance(finding.answer, ProofFound):
            leaning.setdefault(given, []).append(finding)
    for assumed, those in leaning.items():
        verb = "assumes" if len({f.question.claim.name for f in those}) == 1 else "assume"
        yield f"In addition, {titles(those)} {verb} that {assumed}."
    for finding in found:
        if finding.refused:
            title = finding.question.title
            yield f"{title} does not mean that every stop is allowed: {finding.refused}."


def files(written: Written, folder: Path | None, output: Output) -> Iterator[str]:
    """Where the pictures and certificates below `folder` are, and what is missing."""
    for failed in written.failed:
        yield flowing(escaped(failed.why))
    if output is Output.QUIET:
        return
    for path in written.drawn:
        yield f"Picture: {shown(path)}"
    if written.proofs and folder is not None:
        where = shown(folder / CERTIFICATES)
        yield f"Certificates of {number_of(written.proofs, 'proof')}: {where}"


def data(
    imported: Imported,
    found: Sequence[Finding],
    differences: Sequence[Differences],
    written: Written,
) -> dict[str, Any]:
    """A cluster and its findings as JSON values."""
    from quorate.telling.finding_data import finding_data  # noqa: PLC0415 - only --json needs it

    not_drawn = {"not_drawn": [failed.why for failed in written.failed]} if written.failed else {}
    return {
        "cluster": imported.cluster.name,
        "version": {
            "asked_as": imported.cluster.version.value,
            "source": imported.cluster.version_source.value,
        },
        "votes": votes(imported),
        "notes": [_note(note) for note in imported.notes],
        "unmodelled": [_unmodelled(one) for one in imported.unmodelled],
        "findings": [finding_data(finding) for finding in found],
        "asked_by_name": [claim.name for claim in asked_by_name(imported.cluster)],
        "other_versions": comparing.data(differences),
        "pictures": [shown(path) for path in written.drawn],
        **not_drawn,
    }


def _unmodelled(one: Unmodelled) -> dict[str, Any]:
    return {**one.row(), "where": str(one.place)}


def _note(note: Note) -> dict[str, Any]:
    return {
        "kind": note.kind.value,
        "where": note.where,
        "file": note.place.source,
        "line": note.place.line,
        "key": note.place.key,
        "text": note.text,
        "supplement": list(note.supplement),
    }


__all__ = ["data", "exit_code", "files", "lines", "summary"]
