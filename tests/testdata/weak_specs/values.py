"""Each spec can commit, unless `weak` asks for more votes than there are nodes."""

import enum
from dataclasses import dataclass
from typing import Literal

import quorate as q

type Outcome = Literal["committed", "aborted"]


class Node(q.Sort):
    sizes = (2,)


class Voting(q.Spec):
    weak: q.Const[bool] = False
    votes: set[Node] = set()

    @q.action
    def vote(self, n: Node) -> None:
        self.votes.add(n)

    def is_won(self) -> bool:
        return len(self.votes) > len(Node) if self.weak else len(self.votes) == len(Node)

    def outcome(self) -> Outcome:
        return "committed" if self.is_won() else "aborted"


class Optional(Voting):
    """The invariant itself forbids "corrupt", and `proposal` needs only one value of its alias."""

    state: Outcome | None = None
    proposal: Outcome = "aborted"
    disk: Literal["sound", "corrupt"] = "sound"

    @q.action
    def decide(self) -> None:
        self.state = self.outcome()

    @q.always
    def agreed(self) -> bool:
        return self.disk != "corrupt" and (self.state != "committed" or q.majority(self.votes))


class InDict(Voting):
    decided: dict[Node, Outcome] = {}
    attempts: int = 0

    @q.action
    def decide(self, n: Node) -> None:
        self.decided[n] = self.outcome()
        self.attempts += 1

    @q.always
    def agreed(self, n: Node) -> bool:
        return self.decided.get(n) != "committed" or q.majority(self.votes)


@dataclass(frozen=True)
class Request:
    sender: Node


@dataclass(frozen=True)
class Decision:
    outcome: Outcome


class InMessage(Voting):
    sent: set[Request | Decision] = set()

    @q.action
    def decide(self, n: Node) -> None:
        self.sent |= {Request(n), Decision(self.outcome())}

    @q.always
    def agreed(self) -> bool:
        return Decision("committed") not in self.sent or q.majority(self.votes)


class Phase(enum.Enum):
    committed = enum.auto()
    aborted = enum.auto()


class PlainPython(Voting):
    log: list[tuple[str, Phase]] = []

    @q.action
    def decide(self) -> None:
        self.log = [(f"{len(self.votes)} votes", Phase[self.outcome()])]

    @q.always
    def agreed(self) -> bool:
        return all(phase is Phase.aborted or "2" in text for text, phase in self.log)


class SharedAlias(Voting):
    """The wishes have both values, and `last_wish` is compared only with the one that it has."""

    wishes: dict[Node, Outcome] = {}
    last_wish: Outcome | None = None
    decision: Outcome | None = None

    @q.action
    def wish(self, n: Node, outcome: Outcome) -> None:
        self.wishes[n] = outcome
        self.last_wish = "aborted" if outcome == "aborted" else None

    @q.action
    def decide(self) -> None:
        self.decision = self.outcome()

    @q.always
    def agreed(self) -> bool:
        decision = self.decision
        is_wished = any(wish == "committed" for wish in self.wishes.values())
        is_safe = decision != "committed" or q.majority(self.votes)
        return is_safe and (self.last_wish != "aborted" or is_wished or len(self.wishes) > 0)
