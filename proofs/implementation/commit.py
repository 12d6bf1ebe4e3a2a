"""Two-phase commit as a program might have it, and a driver for specs/two_phase.py."""

from typing import Any

import quorate as q


class Participant:
    def __init__(self) -> None:
        self.status = "working"

    def prepare(self, *, can_commit: bool) -> None:
        if self.status == "working":
            self.status = "prepared" if can_commit else "aborted"

    def finish(self, outcome: str) -> None:
        self.status = outcome


class Coordinator:
    def __init__(self, names: list[str]) -> None:
        self.missing = set(names)
        self.outcome: str | None = None

    def on_yes(self, name: str) -> None:
        self.missing.discard(name)

    def is_ready(self) -> bool:
        return not self.missing

    def try_commit(self) -> None:
        if self.outcome is None and self.is_ready():
            self.outcome = "committed"

    def time_out(self) -> None:
        self.outcome = self.outcome or "aborted"


class CountingCoordinator(Coordinator):
    """Has a planted bug: a vote that the network delivers twice counts twice."""

    votes = 0

    def on_yes(self, name: str) -> None:
        self.votes += 1

    def is_ready(self) -> bool:
        return self.votes >= len(self.missing)


class Driver:
    """Plays the network: it delivers only what was sent."""

    coordinator_class = Coordinator

    def __init__(self, start: dict[str, Any]) -> None:
        self.participants = {rm.name: Participant() for rm in start["rm"]}
        self.coordinator = self.coordinator_class(list(self.participants))

    def vote(self, r: q.Sort, *, yes: bool) -> None:
        self.participants[r.name].prepare(can_commit=yes)

    def collect(self, r: q.Sort) -> None:
        q.require(self.participants[r.name].status == "prepared")
        self.coordinator.on_yes(r.name)

    def decide(self, *, commit: bool) -> None:
        if commit:
            self.coordinator.try_commit()
        else:
            self.coordinator.time_out()

    def learn(self, r: q.Sort) -> None:
        if self.coordinator.outcome:
            self.participants[r.name].finish(self.coordinator.outcome)

    def state(self) -> dict[str, Any]:
        statuses = {name: participant.status for name, participant in self.participants.items()}
        return {"rm": statuses, "tm": self.coordinator.outcome or "init"}


class CountingDriver(Driver):
    coordinator_class = CountingCoordinator
