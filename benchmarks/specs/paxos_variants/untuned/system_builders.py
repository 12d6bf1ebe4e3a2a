"""Paxos for System Builders (Kirsch and Amir, 2008), with views and a history at each server.

Accepts are broadcast, and each server orders an update itself. With `bug`, a server leaves the
sequence numbers that it has already ordered out of its Prepare_OK, although the new leader may
not have ordered them.
"""

from dataclasses import dataclass

import quorate as q


class Server(q.Sort):
    sizes = (3, q.ANY)


class View(q.OrderedSort):
    sizes = (2, q.ANY)


class Seq(q.OrderedSort):
    sizes = (1, q.ANY)


class Update(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Entry:
    view: View
    update: Update


class SystemBuilders(q.Spec):
    bug: q.Const[bool] = False
    view: dict[Server, View | None] = q.each(None)
    history: dict[Server, dict[Seq, Entry]] = q.each({})
    ordered: dict[Server, dict[Seq, Update]] = q.each({})
    prepare_oks: dict[View, dict[Server, dict[Seq, Entry]]] = q.each({})
    leader: dict[View, Server] = {}
    reported: dict[View, set[tuple[Seq, Entry]]] = q.each(set())
    proposals: dict[tuple[View, Seq], Update] = {}
    accepts: set[tuple[Server, View, Seq]] = set()

    @q.action
    def prepare_ok(self, server: Server, view: View) -> None:
        """`server` installs `view` and sends its data list."""
        current = self.view[server]
        q.require(current is None or current < view)
        self.view[server] = view
        self.prepare_oks[view][server] = {
            seq: entry
            for seq, entry in self.history[server].items()
            if not (self.bug and seq in self.ordered[server])
        }

    @q.action
    def shift_to_leader(self, server: Server, view: View, quorum: set[Server]) -> None:
        """`server` merges the data lists of a majority."""
        q.require(view not in self.leader and self.view[server] == view)
        q.require(server in quorum and q.majority(quorum))
        lists = self.prepare_oks[view]
        q.require(all(s in lists for s in quorum))
        self.leader[view] = server
        self.reported[view] = {(seq, e) for s in quorum for seq, e in lists[s].items()}

    @q.action
    def propose(self, server: Server, view: View, seq: Seq, update: Update) -> None:
        """The leader `server` binds an update to its next sequence number."""
        q.require(self.leader.get(view) == server and self.view[server] == view)
        q.require((view, seq) not in self.proposals)
        q.require(all((view, earlier) in self.proposals for earlier in Seq if earlier < seq))
        latest = max((e.view for n, e in self.reported[view] if n == seq), default=None)
        q.require(latest is None or (seq, Entry(latest, update)) in self.reported[view])
        self.proposals[view, seq] = update
        self.history[server][seq] = Entry(view, update)
        self.accepts.add((server, view, seq))

    @q.action
    def accept(self, server: Server, view: View, seq: Seq) -> None:
        q.require(self.view[server] == view and (view, seq) in self.proposals)
        self.history[server][seq] = Entry(view, self.proposals[view, seq])
        self.accepts.add((server, view, seq))

    @q.action
    def order(self, server: Server, seq: Seq) -> None:
        """`server` holds a proposal and accepts from a majority in the same view."""
        q.require(seq in self.history[server] and seq not in self.ordered[server])
        entry = self.history[server][seq]
        q.require(q.majority({s for s in Server if (s, entry.view, seq) in self.accepts}))
        self.ordered[server][seq] = entry.update

    @q.always
    def agreement(self, a: Server, b: Server, seq: Seq) -> bool:
        """Servers that order a sequence number give it the same update."""
        if seq not in self.ordered[a] or seq not in self.ordered[b]:
            return True
        return self.ordered[a][seq] == self.ordered[b][seq]
