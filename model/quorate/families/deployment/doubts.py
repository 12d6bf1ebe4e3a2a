"""Collects a reader's notes, its conditions and the settings that it cannot model."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.checker.candidates import TOOLS
from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.deployment.records import readable
from quorate.families.deployment.storage import is_in_memory
from quorate.families.deployment.value_types import COUNT, FLAG, POSITIVE
from quorate.families.deployment.values import Value, has_placeholder
from quorate.families.kit.agreement import Agreement, MemberSettings
from quorate.families.kit.settings import (
    NESTED_VALUE,
    Cause,
    Condition,
    Lookup,
    SettingsTable,
    Unmodelled,
    unmodelled,
)
from quorate.text import written

type Claims = tuple[str, ...]

ALL: Claims = ()
SURVIVAL: Claims = tuple(
    f"survives-{f}" for f in ("crash", "isolation", "partition", "planned-stop")
)
"""The survival properties, which imply `comes-back-after-crash` and others with these faults."""
DATA: Claims = ("no-lost-write", "no-loss-on-restart")
"""The durability properties. A setting that affects only these leaves refutations valid."""
WRITES: Claims = (*SURVIVAL, *DATA, "no-dual-activity", "no-dual-activity-if-patroni-dies")
"""All properties that depend on more than the leader election."""

SUBFOLDERS = "put each host's files in a separate subfolder"


class Doubts:
    """What limits the verdicts about the input at `place`."""

    def __init__(self, place: Place) -> None:
        self.place = place
        self.has_one_api_server = False
        self._notes: list[Note] = []
        self._unmodelled: dict[tuple[str, Claims], Unmodelled] = {}
        self._conditions: list[Condition] = []

    @property
    def unmodelled(self) -> Sequence[Unmodelled]:
        return [*self._unmodelled.values()]

    def note(
        self, kind: NoteKind, place: Place, text: str, *, id: str, condition: str = ""
    ) -> None:
        self.add_note(Note(kind, place, text, id=id, condition=condition))

    def add_note(self, note: Note) -> None:
        note = replace(note, text=readable(note.text), condition=readable(note.condition))
        for index, own in enumerate(self._notes):
            if (own.id, own.text) == (note.id, note.text):
                if note.place.line and note.place not in (own.place, *own.other_places):
                    self._notes[index] = replace(own, other_places=(*own.other_places, note.place))
                return
        self._notes.append(note)

    def defect(self, place: Place, problem: str, remedy: str, *, id: str) -> None:
        """Report a certain defect. The note type `id` has a `Defect` as its effect."""
        self.note(NoteKind.WARNING, place, f"{problem}; {remedy}", id=id)

    def possible_flaw(self, place: Place, problem: str) -> None:
        self.note(NoteKind.WARNING, place, problem, id="doubtful-setting")

    def unhealthy(self, place: Place, problem: str, *, id: str = "unhealthy-status") -> None:
        """Report a line of a status. The `problem` must not repeat text that no table knows."""
        self.note(NoteKind.WARNING, place, problem, id=id)

    def unknown_status(self, place: Place, command: str, *, id: str = "unhealthy-status") -> None:
        """Report a line that is not known to be healthy."""
        problem = f"quorate does not know this line as part of a healthy {command}"
        self.unhealthy(place, f"{problem}; check what it reports", id=id)

    def unknown(
        self,
        claims: Claims,
        place: Place,
        reason: str,
        *,
        erases_data: bool = False,
        cause: Cause = "setting",
    ) -> None:
        reason = readable(reason)
        setting = Unmodelled(
            reason, claims=claims, only_spoils=claims == DATA, erases_data=erases_data, place=place
        )
        self._unmodelled.setdefault((reason, claims), replace(setting, cause=cause))

    def missing(self, claims: Claims, place: Place, reason: str) -> None:
        """Leave the `claims` unknown because the files may show only a part of the cluster."""
        self.unknown(claims, place, reason, cause="incomplete-input")

    def repeated_address(self, setting: str, place: Place) -> None:
        """Report a line with which a process announces the address and port of another."""
        reason = f"another member has the same {setting}, so the two count as one host"
        self.unknown(ALL, place, f"{reason}; give each member its own host's address")

    def condition(self, claims: Claims, what: str, *, is_prescribed: bool = False) -> None:
        self._conditions.append(Condition(readable(what), claims, is_prescribed=is_prescribed))

    def pass_over(self, part: Value) -> None:
        """Record a part that a condition assumes to be harmless, so that `compare` watches it."""
        if isinstance(part.data, dict | list):
            for child in part.data.values() if isinstance(part.data, dict) else part.data:
                self.pass_over(child)
        elif part:
            Lookup("", part.text, "skipped", part.place).record()

    def pass_over_containers(self, containers: Iterable[Value]) -> None:
        for container in containers:
            if not TOOLS.search(container["image"].text):
                self.pass_over(container["image"])
            for key in ("command", "args"):
                self.pass_over(container[key])

    def guess(self, what: str) -> None:
        """Record an assumption about missing settings, on which all verdicts depend."""
        self.condition(WRITES, what)
        self.note(NoteKind.ASSUMED, self.place, f"all results assume that {what}", id="unseen-file")

    def compare(self, agreement: Agreement, members: Sequence[MemberSettings]) -> None:
        """Report differing settings, except templates and lines that already have a finding."""
        findings = [(own.place, own.reason) for own in self.unmodelled]
        for warning in (note for note in self._notes if note.kind is NoteKind.WARNING):
            findings += ((place, warning.text) for place in (warning.place, *warning.other_places))

        def comparable(name: str, text: str | None, place: Place) -> str | None:
            key = name.rpartition(".")[2]
            is_reported = any(place == line and key in finding for line, finding in findings)
            is_skipped = is_reported or has_placeholder(text or "")
            return None if is_skipped and not agreement.is_essential(name) else text

        remaining = []
        for own in members:
            values = {k: (comparable(k, text, at), at) for k, (text, at) in own.values.items()}
            remaining.append(replace(own, values=values))
        for note in agreement.notes(remaining):
            self.add_note(note)

    def check_control_plane(self, nodes: Sequence[str]) -> None:
        if len(nodes) == 1:
            self.has_one_api_server = True
            text = (
                f"{written(nodes[0])} is the only control plane node, so its crash stops the "
                "Kubernetes API even if etcd survives; add a second control plane node"
            )
            self.note(NoteKind.WARNING, self.place, text, id="one-control-plane")

    def check_storage(self, directory: Value, claims: Claims = DATA) -> None:
        """Leave the `claims` unknown if this data directory is in memory."""
        if is_in_memory(directory.text):
            reason = f"{written(directory.text)} is in memory, so a reboot erases the data there"
            self.unknown(claims, directory.place, reason, erases_data=True)
        elif directory.text.split("/")[:2] == ["", "tmp"]:
            self.condition(claims, "the data in /tmp survives a reboot")

    def check_values(
        self, table: SettingsTable[Claims], settings: Iterable[tuple[str, Value]]
    ) -> list[str]:
        """Look up a deployment's settings, and report and return those with invalid values."""
        names = []
        for name, value in settings:
            self.look_up(table, [(name, value)])
            value_type = table.type_of(name)
            text = "..." if isinstance(value.data, dict | list) else value.text
            if isinstance(value.data, str) and value_type in (FLAG, COUNT, POSITIVE):
                text = f'"{text}"'  # Kubernetes does not convert strings.
            notes: list[Note] = []
            if not value or value_type.read(name, text, value.place, notes.append) is not None:
                continue
            names.append(name)
            # Pipelines often replace a word such as REPLICA_COUNT in a manifest.
            if has_placeholder(text) or (text.isupper() and "_" in text):
                self.unknown(ALL, value.place, f"{name} has a variable; fill it in")
            else:
                self.add_note(notes[0])
        return names

    def valid_part(self, table: SettingsTable[Claims], document: Value) -> Value:
        """Look up the leaves of a document, and return it without the rejected ones."""
        for name in self.check_values(table, document.leaves()):
            document = document.with_value(name, Value(None, document.place))
        return document

    def look_up(self, table: SettingsTable[Claims], settings: Iterable[tuple[str, Value]]) -> None:
        for name, value in settings:
            text = NESTED_VALUE if isinstance(value.data, dict | list) else value.text
            if found := unmodelled(table, name, text, value.place):
                self.unknown(found.claims, value.place, found.reason)
