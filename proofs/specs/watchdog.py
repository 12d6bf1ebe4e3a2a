"""A watchdog resets a primary before its leader key expires, if the timers are right.

To find the safe timers, run: quorate check watchdog.py --solve-for ttl,watchdog,pause
"""

import quorate as q


class Node(q.Sort):
    sizes = (2, q.ANY)


class Watchdog(q.Spec):
    ttl: q.Const[int] = 30
    watchdog: q.Const[int] = 25
    pause: q.Const[int] = 4  # The longest delay between a renewal and its keepalive.
    now: q.Clock = 0
    owner: Node | None = None
    expires: int = 0
    primary: set[Node] = set()
    renewing: set[Node] = set()
    renewed: dict[Node, int] = q.each(0)
    fires: dict[Node, int] = q.each(0)

    @q.action
    def tick(self) -> None:
        """One second passes."""
        q.require(all(self.now < self.fires[node] for node in self.primary))
        q.require(all(self.now < self.renewed[node] + self.pause for node in self.renewing))
        self.now += 1

    @q.action
    def renew(self, node: Node) -> None:
        """`node` takes or renews the leader key."""
        q.require(node not in self.renewing)
        q.require(self.owner == node or self.now >= self.expires)
        self.owner, self.expires = node, self.now + self.ttl
        self.renewed[node] = self.now
        self.renewing.add(node)

    @q.action
    def keepalive(self, node: Node) -> None:
        """`node` arms its watchdog and runs as primary."""
        q.require(node in self.renewing)
        self.renewing.remove(node)
        self.fires[node] = self.now + self.watchdog
        self.primary.add(node)

    @q.action
    def reset(self, node: Node) -> None:
        """The watchdog resets `node`."""
        q.require(node in self.primary and self.now >= self.fires[node])
        self.primary.remove(node)
        self.renewing.discard(node)

    @q.always
    def one_primary(self) -> bool:
        """At most one node accepts writes."""
        return len(self.primary) <= 1


class LongPause(Watchdog, violates="one_primary"):
    """A node can stall for longer than the margin between its watchdog and its key."""

    pause: q.Const[int] = 6
