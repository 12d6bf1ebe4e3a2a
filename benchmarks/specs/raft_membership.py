"""Raft with changes of one server at a time, as in Ongaro's thesis, and the bug reported in 2015.

A new leader may change the members before it has committed an entry of its own term. So two
leaders can each make a different change, after which their majorities need not overlap.
"""

from typing import NamedTuple

import quorate as q

TERMS, LENGTH = 3, 2


class Server(q.Sort):
    sizes = (4,)


class Entry(NamedTuple):
    term: int
    members: frozenset[Server]


class RaftMembership(q.Spec):
    term: dict[Server, int] = q.each(0)
    leads: dict[Server, bool] = q.each(False)
    log: dict[Server, list[Entry]] = q.each([])
    commit_length: dict[Server, int] = q.each(0)
    committed: set[tuple[int, Entry]] = set()
    """Positions with their entries."""

    def members(self, server: Server) -> frozenset[Server]:
        """A change counts as soon as it is in the log."""
        log = self.log[server]
        return log[-1].members if log else frozenset(Server)

    def has_majority(self, server: Server, supporters: set[Server]) -> bool:
        members = self.members(server)
        return len(members & supporters) > len(members) / 2

    def recency(self, server: Server) -> tuple[int, int]:
        log = self.log[server]
        return log[-1].term if log else 0, len(log)

    def append(self, leader: Server, members: frozenset[Server]) -> None:
        q.require(self.leads[leader] and len(self.log[leader]) < LENGTH)
        self.log[leader].append(Entry(self.term[leader], members))

    @q.action
    def elect(self, leader: Server, voters: set[Server]) -> None:
        term = self.term[leader] + 1
        q.require(term <= TERMS and leader in voters and self.has_majority(leader, voters))
        for voter in voters:
            q.require(self.term[voter] < term and self.recency(voter) <= self.recency(leader))
            self.term[voter], self.leads[voter] = term, voter == leader

    @q.action
    def learn_term(self, server: Server, other: Server) -> None:
        q.require(self.term[server] < self.term[other])
        self.term[server], self.leads[server] = self.term[other], False

    @q.action
    def write(self, leader: Server) -> None:
        self.append(leader, self.members(leader))

    @q.action
    def change(self, leader: Server, server: Server) -> None:
        """Adds or removes the server, if all earlier entries are committed."""
        q.require(server != leader and self.commit_length[leader] == len(self.log[leader]))
        self.append(leader, self.members(leader) ^ {server})

    @q.action
    def replicate(self, leader: Server, follower: Server) -> None:
        q.require(self.leads[leader] and self.term[follower] == self.term[leader])
        entries = self.log[leader]
        missing = [n for n in range(1, len(entries) + 1) if self.log[follower][:n] != entries[:n]]
        q.require(missing)
        self.log[follower] = entries[: missing[0]]

    @q.action
    def commit(self, leader: Server, length: int) -> None:
        q.require(self.leads[leader])
        q.require(self.commit_length[leader] < length <= len(self.log[leader]))
        entries, term = self.log[leader][:length], self.term[leader]
        copies = {s for s in Server if self.term[s] == term and self.log[s][:length] == entries}
        q.require(entries[-1].term == term and self.has_majority(leader, copies))
        self.commit_length[leader] = length
        self.committed.update(enumerate(entries))

    @q.always
    def commits_stand(self) -> bool:
        return len(dict(self.committed)) == len(self.committed)

    @q.end
    def terms_are_used_up(self) -> bool:
        return TERMS in self.term.values()
