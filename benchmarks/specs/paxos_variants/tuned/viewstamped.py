"""Liskov and Cowling's "Viewstamped Replication Revisited", for a single operation.

Every view, including the first, begins with a view change. With `bug`, a backup installs a late
STARTVIEW message from an older view, which takes it back to that view.
"""

from dataclasses import dataclass

import quorate as q


class Replica(q.Sort):
    sizes = (3, q.ANY)


class View(q.OrderedSort):
    sizes = (2, q.ANY)


class Op(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class DoViewChange:
    view: View
    sender: Replica
    last_normal: View | None
    op: Op | None


class Viewstamped(q.Spec):
    bug: q.Const[bool] = False
    primary: q.Const[dict[View, Replica]]
    view: dict[Replica, View | None] = q.each(None)
    last_normal: dict[Replica, View | None] = q.each(None)
    log: dict[Replica, Op | None] = q.each(None)
    acks: dict[Replica, set[Replica]] = q.each(set())
    executed: dict[Replica, Op | None] = q.each(None)
    do_view_change: set[DoViewChange] = set()
    start_view: set[tuple[View, Op]] = set()
    prepare_ok: set[tuple[View, Replica]] = set()

    @q.init
    def every_view_has_a_primary(self) -> None:
        q.require(all(v in self.primary for v in View))

    @q.action
    def change_view(self, r: Replica, v: View) -> None:
        view = self.view[r]
        q.require(view is None or view < v)
        self.view[r] = v
        self.do_view_change.add(DoViewChange(v, r, self.last_normal[r], self.log[r]))

    @q.action
    def become_primary(self, v: View, op: Op) -> None:
        """The primary takes the most recent log, or a client's request if all are empty."""
        r = self.primary[v]
        q.require(self.view[r] == v and self.last_normal[r] != v)
        reports = {m for m in self.do_view_change if m.view == v}
        q.require(q.majority({m.sender for m in reports}))
        latest = max((m.last_normal for m in reports if m.last_normal is not None), default=None)
        q.require(latest is None or any(m.last_normal == latest and m.op == op for m in reports))
        self.last_normal[r], self.log[r], self.acks[r] = v, op, {r}
        self.start_view.add((v, op))

    @q.action
    def on_start_view(self, r: Replica, v: View, op: Op) -> None:
        q.require((v, op) in self.start_view and r != self.primary[v])
        view = self.view[r]
        q.require(self.bug or view is None or view <= v)
        self.view[r] = self.last_normal[r] = v
        self.log[r] = op
        self.prepare_ok.add((v, r))

    @q.action
    def on_prepare_ok(self, v: View, backup: Replica) -> None:
        r = self.primary[v]
        q.require((v, backup) in self.prepare_ok and self.view[r] == v)
        self.acks[r].add(backup)

    @q.action
    def commit(self, v: View) -> None:
        r = self.primary[v]
        q.require(self.view[r] == v and self.last_normal[r] == v)
        q.require(self.executed[r] is None and q.majority(self.acks[r]))
        self.executed[r] = self.log[r]

    @q.always
    def agreement(self, a: Replica, b: Replica) -> bool:
        """Replicas execute the same operation."""
        x, y = self.executed[a], self.executed[b]
        return x is None or y is None or x == y
