"""Lets the parsers of a database's status report to a snapshot."""

from collections.abc import Sequence
from pathlib import Path

from quorate.checker.snapshot import Snapshot
from quorate.errors import Place
from quorate.families.deployment.reading import Reading
from quorate.families.deployment.recognition import DatabaseFiles

_REFUSES_WRITES = ("NOSPACE alarm", "CORRUPT alarm")


class StatusReading(Reading):
    """A reading of saved output that has no configuration beside it."""

    def __init__(self, family: DatabaseFiles, paths: Sequence[Path], product: str) -> None:
        super().__init__(family, paths)
        self.snapshot = Snapshot(product, family.product)
        self._unknown_lines: list[Place] = []

    def unhealthy(self, place: Place, problem: str, *, id: str = "") -> None:
        is_outage = any(alarm in problem for alarm in _REFUSES_WRITES)
        clauses = self.snapshot.outages if is_outage else self.snapshot.faults
        clauses.append(_without_remedy(problem))

    def unknown_status(self, place: Place, command: str, *, id: str = "") -> None:
        self._unknown_lines.append(place)

    def judged(self) -> Snapshot:
        """Return the snapshot, with a doubt about whatever the parsers have left open."""
        self.take("etcd version", "patroni version")
        if not self.snapshot.outages:
            reasons = [setting.reason for setting in self.unmodelled]
            reasons += (note.text for note in self.notes)
            self.snapshot.doubts += map(_without_remedy, reasons)
        unread = (Place(text.source, text.command_line) for text in self.unread)
        self.snapshot.add_unread([*self._unknown_lines, *unread])
        return self.snapshot


def _without_remedy(message: str) -> str:
    return message.partition("; ")[0]
