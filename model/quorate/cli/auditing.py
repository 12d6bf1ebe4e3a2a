"""Checks every cluster of a fleet, and writes a page about each and one about all."""

from collections.abc import Iterator, Sequence
from dataclasses import field
from pathlib import Path
from time import monotonic

from quorate import __version__
from quorate.artifacts.files import refuse_unwritable, write
from quorate.artifacts.seals import refuse_foreign, write_sealed
from quorate.asking.choosing import Choice
from quorate.asking.fleet_questions import DerivedFinding, FleetQuestions
from quorate.cli import audit_report
from quorate.cli.audited import RunExplainer, unreadable
from quorate.cli.kept_audits import KeptAudits, Key, data_of
from quorate.cli.output import Output
from quorate.cli.printer import Printer
from quorate.cli.progress import PATIENCE, StatusLine, on_terminal, waited_for
from quorate.errors import InputError, QuorateError
from quorate.importers import Imported, read_cluster
from quorate.importers.files import shown
from quorate.importers.fleet import FleetFile, find_fleet
from quorate.inquiry.finding import Question
from quorate.inquiry.run import Limits, run
from quorate.review import AuditedCluster, FleetAudit, fleet_page
from quorate.system import Unknown
from quorate.telling.attempts import Failed, attempted
from quorate.telling.finding_data import printed
from quorate.telling.verdicts import IMPORTER
from quorate.values import dataclass


def audit_folder(folder: Path, output: Path, limits: Limits, form: Output) -> int:
    """The exit code, after everything was printed and written to `output`. Raises `InputError` if
    there is no cluster below `folder`, or if a file cannot be written."""
    refuse_unwritable(output)
    data, page = output / "audit.json", output / "index.html"
    for path in (data, page):
        refuse_foreign(path, by=page)
    fleet = find_fleet(folder, without=output)
    if not fleet.files:
        raise InputError(
            "no file below this folder describes a cluster; quorate check FILE says why not",
            shown(folder),
        )
    auditor = _Auditor(folder, KeptAudits(output, limits.seconds), limits, form)
    clusters = auditor.audited(fleet.files)
    ranked = tuple(sorted(clusters, key=lambda cluster: cluster.urgency))
    audit = FleetAudit(__version__, shown(folder), ranked, fleet.passed_over)
    said = printed(map(data_of, ranked))
    printer = Printer(leaves_files=True)
    for line in [said] if form is Output.JSON else audit_report.lines(audit, form):
        printer.line(line)
    write_sealed(page, fleet_page(audit))
    write(data, said + "\n")
    if form is Output.TEXT:
        printer.line(f"Page: {shown(page)}")
    printer.end()
    return audit_report.exit_code(ranked)


@dataclass(frozen=True)
class _Member:
    """A cluster that has to be checked. `file` is its path in reports. `key` identifies what the
    result is valid for; None if the result must not be kept."""

    file: str
    key: Key | None
    imported: Imported
    choice: Choice


@dataclass
class _Auditor:
    """Checks clusters. `done` of `total` are finished."""

    folder: Path
    kept: KeptAudits
    limits: Limits
    form: Output
    total: int = 0
    done: int = 0
    started: float = field(default_factory=monotonic)
    line: StatusLine = field(default_factory=StatusLine)

    def audited(self, files: Sequence[FleetFile]) -> list[AuditedCluster]:
        """Every cluster. Each result is written at once, so that an interrupt loses only the
        questions that are being asked."""
        self.total = len(files)
        clusters, members = list[AuditedCluster](), list[_Member]()
        for source in files:
            match self._read(source):
                case AuditedCluster() as known:
                    clusters.append(known)
                    self.done += 1
                case _Member() as member:
                    members.append(member)
        try:
            return [*clusters, *self._decided(members)]
        finally:
            self.line.write("")

    def _read(self, source: FleetFile) -> AuditedCluster | _Member:
        """The result of an earlier audit, or the cluster if there is none. If it cannot be read,
        the result says so."""
        path = source.path.relative_to(self.folder)
        file = shown(path if path.parts else Path(self.folder.resolve().name)).replace("\\", "/")

        def read() -> AuditedCluster | _Member:
            key = self.kept.key(source)
            known = self.kept.of(file, key)
            if known is not None:
                return known
            try:
                imported = read_cluster(source.path, source.beside)
            except QuorateError as error:
                return unreadable(file, str(error))
            choice = Choice(imported.cluster, imported.requirements, unmodelled=imported.unmodelled)
            choice.questions()
            # The file may have changed between the two readings.
            is_same = self.kept.key(source) == key
            return _Member(file, key if is_same else None, imported, choice)

        found = attempted(read)
        return unreadable(file, found.why) if isinstance(found, Failed) else found

    def _decided(self, members: Sequence[_Member]) -> Iterator[AuditedCluster]:
        asked = FleetQuestions(tuple(member.choice for member in members))
        explainer = RunExplainer([member.file for member in members])
        findings = run(
            asked.questions(), self.limits, certify=False, source=asked, watch=self._waiting
        )
        for place, found in asked.decided(findings):
            member = members[place]
            cluster = explainer.cluster(member.file, member.imported, found)
            self.kept.keep(cluster, member.key if _is_final(found) else None)
            self.done += 1
            yield cluster

    def _waiting(self, asked: Sequence[Question]) -> None:
        """Shows which questions are being asked."""
        seconds = monotonic() - self.started
        if self.form.shows_progress and on_terminal() and seconds >= PATIENCE:
            so_far = f"{self.done} of {self.total} clusters, {seconds:.0f} s"
            self.line.write(f"{so_far}, waiting for {waited_for(asked)}")


def _is_final(found: Sequence[DerivedFinding]) -> bool:
    """Trying again would not help. This includes claims that an unmodelled setting keeps from being
    asked."""
    answers = [one.finding.answer for one in found]
    return all(not isinstance(a, Unknown) or a.engine == IMPORTER for a in answers)
