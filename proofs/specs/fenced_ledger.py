"""A ledger accepts delayed writes from clients that may have lost their lease.

Each lease has a higher fencing token than the last. A write carries its token, and the ledger
rejects a token that is lower than one that it has accepted.
"""

from dataclasses import dataclass
from itertools import combinations

import quorate as q


class Client(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Write:
    sender: Client
    token: int


class FencedLedger(q.Spec):
    issued: int = 0
    token: dict[Client, int] = {}
    in_flight: set[Write] = set()
    fence: int = 0
    ledger: list[Write] = []

    def raise_fence(self, token: int) -> None:
        self.fence = token

    @q.action
    def acquire(self, client: Client) -> None:
        """`client` gets the lease, and the old holder does not notice."""
        self.issued += 1
        self.token[client] = self.issued

    @q.action
    def send(self, client: Client) -> None:
        """`client` sends a write with its token."""
        q.require(client in self.token)
        self.in_flight.add(Write(client, self.token[client]))

    @q.action
    def deliver(self, write: Write) -> None:
        """By the ledger. A write arrives, and its token is checked."""
        q.require(write in self.in_flight)
        self.in_flight.remove(write)
        if write.token >= self.fence:
            self.raise_fence(write.token)
            self.ledger.append(write)

    @q.always
    def no_stale_write(self) -> bool:
        """No write is accepted after a write from a later lease."""
        return all(earlier.token <= later.token for earlier, later in combinations(self.ledger, 2))


class CountsLeases(FencedLedger, violates="no_stale_write"):
    """The ledger raises its fence by one for each new token, as if every holder wrote in turn.

    The second holder's write arrives first, so the fence stays low enough for the first holder.
    """

    def raise_fence(self, token: int) -> None:
        if token > self.fence:
            self.fence += 1
