"""Checks every cluster below a folder, and writes a page about each and one about all."""

import hashlib
import inspect
import json
import os
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property
from importlib.metadata import version
from pathlib import Path
from typing import Any
from urllib.parse import quote

from quorate.analysis.check import Show, ignore, with_fix
from quorate.checker.acceptances import with_accepted_notes
from quorate.checker.cross_check import cross_checked
from quorate.checker.deciding.shared_answers import SharedAnswers, in_any_names
from quorate.checker.deciding.solve import solve
from quorate.checker.deciding.symmetry import ALIKE
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Loaded
from quorate.checker.installed import families
from quorate.checker.model import Causes
from quorate.checker.notes import Note
from quorate.checker.objectives import Estimate
from quorate.checker.parallel.run import Limits, run
from quorate.checker.progress import Progress
from quorate.checker.query import Query
from quorate.checker.results import Mark, Outcome, Result
from quorate.checker.selection import Selection
from quorate.checker.single_faults import fault_actions
from quorate.errors import InputError, Place
from quorate.families.deployment.compose.recognition import variants_among
from quorate.files.folder import peek, sharing_files
from quorate.files.outputs import AUDIT, AUDITED_PAGE, AUDITED_RESULT, PAGE, json_text
from quorate.files.writing import refuse_foreign, refuse_unwritable_folder, write
from quorate.inputs.found import Found
from quorate.inputs.paths import PROJECT_FILE, AnyPath, normalised
from quorate.inputs.present_state import with_state
from quorate.inputs.survey import find_clusters
from quorate.report.coverage import not_checked
from quorate.report.design_cells import DATA_CELLS, longest_wait
from quorate.report.findings import Report, conditions_sentence
from quorate.report.html.audit import (
    AuditedClaim,
    AuditedCluster,
    FleetAudit,
    cluster_page,
    fleet_page,
    page_of,
)
from quorate.report.html.pages import today
from quorate.report.reports import Checked, placed
from quorate.system import Unknown
from quorate.version import __version__

type Key = Mapping[str, object]
"""What a stored result is valid for: the content of the files, the code and the options."""


@sharing_files()
def audit(
    folder: AnyPath, *, output: AnyPath, limits: Limits | None = None, progress: Show = ignore
) -> FleetAudit:
    """Check every cluster under `folder`, and write `index.html` and `audit.json` to `output`.

    Results from an earlier audit in `output` are reused. Python files are never executed. Raises
    `InputError` if no cluster is found or a file cannot be written.
    """
    root, target, limits = normalised(folder), Path(output), limits or Limits()
    today()  # A bad date is refused before any work is done.
    refuse_unwritable_folder(target)
    data, page = target / "audit.json", target / "index.html"
    refuse_foreign(data, AUDIT)
    refuse_foreign(page, PAGE)
    if root.name == PROJECT_FILE and root.is_file():
        root = root.parent  # Unlike the other commands, an audit then still runs no Python.
    if not root.is_dir():
        what = "this is a file" if root.is_file() else "there is no such folder"
        raise InputError(f"{what}; specify a folder that contains cluster files", Place.of(root))
    [survey] = find_clusters([root], output=target)
    assert survey.scan
    doubted = survey.with_doubts().clusters
    files = [one for cluster in doubted for one in _with_variants(cluster.innermost)]
    if not files:
        raise InputError(
            "no cluster configuration was found under this folder; run quorate check FILE to see "
            "why a file is not recognised",
            Place.of(root),
        )
    store = AuditStore(target, limits.seconds)
    uses = Counter(found.path for found in files)
    read = [_read(root, store, found, shares_file=uses[found.path] > 1) for found in files]
    clusters = [cluster for cluster in read if isinstance(cluster, AuditedCluster)]
    counter = Progress(progress, "clusters", len(files), len(clusters))
    members = [member for member in read if isinstance(member, _Member)]
    for member in members:
        store.refuse_foreign(member.file)
    with counter.doing():
        for member, cluster, is_final in _decide(members, limits, counter):
            # At once, so that an interrupt loses only the queries that are being decided.
            store.keep(cluster, member.key if is_final else None)
            clusters.append(cluster)
            counter.done += 1
    ranked = tuple(sorted(clusters, key=lambda cluster: cluster.urgency))
    report = FleetAudit(
        __version__,
        Place.of(root).source,
        ranked,
        survey.scan.other_files,
        not_checked(survey.gaps),
    )
    write(page, fleet_page(report), PAGE)
    write(data, json_text(report.to_json()), AUDIT)
    return report


def _with_variants(cluster: Found) -> Sequence[Found]:
    """Return each Compose file of a folder that has several. `check` reads the default one."""
    projects = [part for part in cluster.parts if part.is_compose and part.loaded]
    if len(projects) < 2:
        return [cluster]
    variants = variants_among([part.path for part in cluster.parts if part.is_compose])
    unread = [path for path in variants if all(path != project.path for project in projects)]
    return [projects[0].warning_of(unread), *projects[1:]]


@dataclass(frozen=True)
class AuditStore:
    """The page of each cluster in `folder`, with the same as data for the next audit. `seconds` is
    the time limit for each query. Damaged results are ignored."""

    folder: Path
    seconds: float

    def of(self, file: str, key: Key) -> AuditedCluster | None:
        """The result for the cluster in a file; None if it has to be checked again."""
        page = self.folder / page_of(file)
        try:
            data = json.loads(page.with_suffix(".json").read_text(encoding="utf-8"))
            cluster = AuditedCluster.from_json(data["cluster"])
            has_page = AUDITED_PAGE.recognises(page.read_bytes())
            is_valid = data["of"] == key and has_page and cluster.file == file
        except OSError, ValueError, KeyError, TypeError, AttributeError:
            return None
        return cluster if is_valid else None

    def refuse_foreign(self, file: str) -> None:
        """Raise `InputError` if the result for a cluster would replace a file of the user."""
        page = self.folder / page_of(file)
        refuse_foreign(page, AUDITED_PAGE)
        refuse_foreign(page.with_suffix(".json"), AUDITED_RESULT)

    def keep(self, cluster: AuditedCluster, key: Key | None) -> None:
        """Writes the page, and then the data that says that it is there. Without a key, the cluster
        is checked again next time. Raises `InputError` if a file cannot be written."""
        page = self.folder / page_of(cluster.file)
        write(page, cluster_page(cluster, __version__), AUDITED_PAGE)
        data = {"of": key, "cluster": cluster.to_json()}
        write(page.with_suffix(".json"), json.dumps(data, indent=1) + "\n", AUDITED_RESULT)

    def key(self, loaded: Loaded[Any]) -> Key:
        """The key for a cluster's stored result."""
        # A file that no reader takes may still show in the notes.
        notes = [note.text for note in loaded.notes]
        read = loaded.family.dump(loaded.config), notes, loaded.is_baseline
        digest = hashlib.sha256(ascii(read).encode())
        for path in sorted(loaded.files_read):
            digest.update(hashlib.sha256(peek(path).content).digest())
        return {"content": digest.hexdigest(), "quorate": self._code, "seconds": self.seconds}

    @cached_property
    def _code(self) -> str:
        """The versions of quorate and of the solver, and a digest of the code of quorate and of
        every family, which may change within a version."""
        sources = set(Path(__file__).parents[1].rglob("*.py"))
        for family in families().values():
            module = Path(inspect.getfile(type(family)))
            is_in_package = module.with_name("__init__.py").exists()
            sources.update(module.parent.rglob("*.py") if is_in_package else [module])
        digest = hashlib.sha256(b"".join(path.read_bytes() for path in sorted(sources)))
        return f"{__version__} {digest.hexdigest()[:16]}, z3 {version('z3-solver')}"


@dataclass(frozen=True)
class _Member:
    """A cluster that has to be checked. `file` is its path in reports."""

    file: str
    key: Key
    loaded: Loaded[Any]
    selection: Selection


def _read(
    root: Path, store: AuditStore, source: Found, *, shares_file: bool
) -> AuditedCluster | _Member:
    """The result of an earlier audit, or the cluster if there is none. If it cannot be read, the
    result says so."""
    path = Path(os.path.relpath(source.path, root))
    file = Place.of(path if path.parts else Path(root.resolve().name)).source.replace("\\", "/")
    if source.entry and shares_file:
        # Several entries may select their clusters from one file.
        file = f"{file} ({quote(source.entry.name, safe=' ')})"

    def read() -> AuditedCluster | _Member | Failed:
        if isinstance(source.outcome, InputError):
            return Failed(str(source.outcome))
        key = store.key(source.outcome)
        if (known := store.of(file, key)) is not None:
            return known
        selection = Selection.of(source.outcome)
        selection.queries()
        return _Member(file, key, source.outcome, selection)

    member = attempted(read)
    if isinstance(member, Failed):
        return AuditedCluster(file, file, "", (), (), member.why, family=source.family)
    return member


@dataclass(frozen=True)
class _FleetQueries:
    """The queries about several clusters. Of those that differ only in names, the first is decided.
    Other processes make them again from the `selections`."""

    selections: tuple[Selection, ...]

    def __getstate__(self) -> dict[str, object]:
        return {"selections": self.selections}

    def queries(self) -> Sequence[Query]:
        """The queries that are decided."""
        return [*{query: None for own in self.representatives for query in own.values()}]

    @cached_property
    def representatives(self) -> Sequence[Mapping[Query, Query]]:
        """The query that is decided in place of each query of each cluster. Within a cluster, a
        query stands for itself: `run` recognises symmetry there too, and gives each a trace in its
        own names."""
        firsts: dict[object, tuple[int, Query]] = {}

        def representative(index: int, query: Query) -> Query:
            owner, first = firsts.setdefault(in_any_names(query), (index, query))
            return query if owner == index else first

        return [
            {query: representative(index, query) for query in selection.queries()}
            for index, selection in enumerate(self.selections)
        ]


def _decide(
    members: Sequence[_Member], limits: Limits, progress: Progress
) -> Iterator[tuple[_Member, AuditedCluster, bool]]:
    """Yields each cluster once it is complete, and whether a retry would change nothing."""
    fleet = _FleetQueries(tuple(member.selection for member in members))
    missing = [set(representatives.values()) for representatives in fleet.representatives]
    needed_by: dict[Query, list[int]] = {}
    for index, queries in enumerate(missing):
        for query in queries:
            needed_by.setdefault(query, []).append(index)
    known: dict[Query, Result] = {}

    def claims(report: Report) -> Iterator[AuditedClaim]:
        for result in report.results:
            finding = report.finding_of(result)
            claim = AuditedClaim(
                result.title,
                result.sentence,
                result.verdict_text,
                result.outcome,
                result.accepted or result.reason,
                problem=finding.text if finding else "",
                label=result.mark.value,
                is_refuted=result.verdict == "refuted",
            )
            if result.counterexample is not None and result.outcome is not Outcome.AS_EXPECTED:
                text, line = _run(result)
                claim = replace(claim, run=text, line=line)
            yield claim

    @cache
    def completed(index: int) -> Sequence[Result]:
        pairs = fleet.representatives[index].items()
        return members[index].selection.completed(_answer(q, known[other]) for q, other in pairs)

    def audited(index: int) -> tuple[_Member, AuditedCluster, bool]:
        member = members[index]
        listed = _with_covered_faults(member.selection, completed(index), limits)
        estimate = Estimate(member.loaded)
        results = placed(member.loaded, [*map(_without_causes, listed)])
        results = cross_checked(member.loaded, results, lambda: estimate.takeovers)
        noted = with_accepted_notes(member.selection, member.loaded, results)
        checked = Checked(with_state(noted), results, estimate=estimate)
        report = with_fix(checked, limits).report
        cluster = AuditedCluster(
            member.file,
            report.name,
            report.description,
            tuple(map(_note, report.notes)),
            tuple(claims(report)),
            facts=_facts(checked),
            warnings=tuple(finding.text for finding in report.by_cause.marked(Mark.WARNING)),
            family=member.loaded.family.name,
            file_warning=next((_note(note) for note in report.notes if note.is_warning), ""),
            conditions=conditions_sentence(report.conditions),
            report=report.to_json(),
            is_baseline=report.is_baseline,
        )
        is_final = not any(isinstance(r.answer, Unknown) and r.is_modelled for r in results)
        return member, cluster, is_final

    yield from (audited(index) for index, queries in enumerate(missing) if not queries)
    postponed = []
    for result in run(fleet.queries(), limits, certify=False, source=fleet, watch=progress.waiting):
        known[result.query] = result
        for index in needed_by[result.query]:
            missing[index].remove(result.query)
            if not missing[index]:
                loaded = members[index].loaded
                if loaded.family.objectives(loaded.config) or any(
                    r.mark is Mark.FAIL or _accepts_any_fault(r) for r in completed(index)
                ):
                    postponed.append(index)
                else:
                    yield audited(index)
    # The searches for fixes and accepted faults need their own workers, so they wait for these.
    yield from map(audited, postponed)


def _answer(query: Query, known: Result) -> Result:
    """Only a counterexample is shown, so no other trace is worth renaming."""
    if known.counterexample is None or known.query == query:
        return known.answering(query)
    unknown = Unknown("the counterexample for an equivalent cluster does not carry over", ALIKE)
    return SharedAnswers([known]).get(query) or Result(query, unknown, 0.0, {})


def _accepts_any_fault(result: Result) -> bool:
    return bool(result.accepted and not result.claim.fault and fault_actions(result.claim))


def _with_covered_faults(
    selection: Selection, results: Sequence[Result], limits: Limits
) -> Iterator[Result]:
    """List the faults that each entry without a `fault` covers.

    These properties are decided again, because a shared answer may name another cluster's nodes.
    """
    titles = frozenset(result.claim.whole_title for result in results if _accepts_any_fault(result))
    again = solve(replace(selection, only=titles), limits) if titles else []
    by_query = {result.query: result for result in again}
    for result in results:
        listed = by_query.get(result.query, result)
        yield replace(
            result, accepted_faults=listed.accepted_faults, lists_all_faults=listed.lists_all_faults
        )


def _note(note: Note) -> str:
    return f"{note.kind.value}: {note.where}: {note.text}{note.suffix}"


def _without_causes(result: Result) -> Result:
    """Skip the search for a counterexample's causes, which would take as long as the audit."""
    if result.counterexample is None or result.mark in {Mark.LIMIT, Mark.NOTE}:
        return result
    return replace(result, because=Causes((), ()))


def _run(result: Result) -> tuple[str, str]:
    """The counterexample without its heading, which the page has already, and its trace line."""
    assert result.run is not None
    brief = replace(result.run, with_causes=False)
    return "\n".join(brief.outline.lines()) if brief.outline else brief.text, brief.line or ""


def _facts(checked: Checked) -> dict[str, str]:
    facts, estimate = {**checked.loaded.family.facts(checked.loaded.config)}, checked.estimate
    if estimate and estimate.takeovers:
        facts |= {"wait": longest_wait(estimate).text, "data": DATA_CELLS[estimate.data.loss].text}
    return facts
