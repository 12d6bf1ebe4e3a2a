"""A lock that is granted in the order of the requests.

A client joins a queue, enters when it is at the front, and leaves the queue when it is done.
"""

from collections import deque
from typing import Literal

import quorate as q


class Client(q.Sort):
    sizes = (3, q.ANY)


class QueueLock(q.Spec):
    queue: deque[Client] = deque()
    status: dict[Client, Literal["idle", "waiting", "inside"]] = q.each("idle")

    def withdraw(self, client: Client) -> None:
        self.queue.remove(client)

    @q.action
    def request(self, client: Client) -> None:
        """`client` joins the queue."""
        q.require(self.status[client] == "idle")
        self.queue.append(client)
        self.status[client] = "waiting"

    @q.action
    def enter(self, client: Client) -> None:
        """`client` is at the front and takes the lock."""
        q.require(self.status[client] == "waiting" and self.queue and self.queue[0] == client)
        self.status[client] = "inside"

    @q.action
    def release(self, client: Client) -> None:
        """`client` releases the lock."""
        q.require(self.status[client] == "inside")
        self.queue.popleft()
        self.status[client] = "idle"

    @q.action
    def give_up(self, client: Client) -> None:
        """`client` times out and stops waiting."""
        q.require(self.status[client] == "waiting" and client in self.queue)
        self.withdraw(client)
        self.status[client] = "idle"

    @q.always
    def mutual_exclusion(self, a: Client, b: Client) -> bool:
        """At most one client holds the lock."""
        return a == b or not (self.status[a] == self.status[b] == "inside")


class TimeoutReleases(QueueLock, violates="mutual_exclusion"):
    """A client that times out removes the front of the queue, as a release does.

    The holder loses its place while it is still inside, so the next client enters too.
    """

    def withdraw(self, client: Client) -> None:
        self.queue.popleft()
