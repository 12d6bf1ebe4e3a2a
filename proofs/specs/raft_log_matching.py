"""Raft's elections and log replication, with no bound on terms or logs.

A message may arrive any number of times, or never. Each AppendEntries message carries one entry.
Commitment is left out, because the Log Matching property does not depend on it.
"""

from dataclasses import dataclass
from typing import Literal

import quorate as q


class Server(q.Sort):
    sizes = (3, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Entry:
    term: int
    value: Value


@dataclass(frozen=True)
class Vote:
    voter: Server
    term: int
    candidate: Server


@dataclass(frozen=True)
class Append:
    term: int
    index: int
    previous_term: int
    entry: Entry


def term_before(log: list[Entry], index: int) -> int:
    return log[index - 1].term if index > 0 else 0


class Raft(q.Spec):
    term: dict[Server, int] = q.each(0)
    role: dict[Server, Literal["follower", "candidate", "leader"]] = q.each("follower")
    voted: set[Server] = set()  # The servers that have voted in their current term.
    log: dict[Server, list[Entry]] = q.each([])
    votes: set[Vote] = set()
    appends: set[Append] = set()

    # Only the lemmas read these: the leader of each term, and the last log that it had as leader.
    leader_of: dict[int, Server] = {}
    log_of: dict[int, list[Entry]] = {}

    def recency(self, server: Server) -> tuple[int, int]:
        log = self.log[server]
        return term_before(log, len(log)), len(log)

    def has_won(self, candidate: Server, term: int) -> bool:
        return q.majority({voter for voter in Server if Vote(voter, term, candidate) in self.votes})

    def record(self, log: list[Entry], entry: Entry) -> None:
        log.append(entry)

    @q.action
    def time_out(self, server: Server) -> None:
        """`server` starts an election and votes for itself."""
        self.term[server] += 1
        self.role[server] = "candidate"
        self.voted.add(server)
        self.votes.add(Vote(server, self.term[server], server))

    @q.action
    def learn_term(self, server: Server, other: Server) -> None:
        """`server` sees the newer term of `other` and becomes a follower."""
        q.require(self.term[server] < self.term[other])
        self.term[server], self.role[server] = self.term[other], "follower"
        self.voted.discard(server)

    @q.action
    def vote(self, voter: Server, candidate: Server) -> None:
        """`voter` votes for `candidate`."""
        q.require(self.role[candidate] == "candidate" and self.term[voter] == self.term[candidate])
        q.require(voter not in self.voted and self.recency(voter) <= self.recency(candidate))
        self.voted.add(voter)
        self.votes.add(Vote(voter, self.term[voter], candidate))

    @q.action
    def win(self, server: Server) -> None:
        """`server` becomes the leader of its term."""
        term = self.term[server]
        q.require(self.role[server] == "candidate" and self.has_won(server, term))
        self.role[server] = "leader"
        self.leader_of[term], self.log_of[term] = server, list(self.log[server])

    @q.action
    def write(self, leader: Server, value: Value) -> None:
        """`leader` appends `value` to its own log."""
        q.require(self.role[leader] == "leader")
        self.record(self.log[leader], Entry(self.term[leader], value))
        self.log_of[self.term[leader]] = list(self.log[leader])

    @q.action
    def send(self, leader: Server) -> None:
        """`leader` sends one of its entries."""
        q.require(self.role[leader] == "leader")
        log = self.log[leader]
        index = q.choose(range(len(log)))
        self.appends.add(Append(self.term[leader], index, term_before(log, index), log[index]))

    @q.action
    def accept(self, server: Server, message: Append) -> None:
        """`server` stores an entry, and deletes any entries that conflict with it."""
        q.require(message in self.appends and message.term == self.term[server])
        log, index = self.log[server], message.index
        q.require(self.role[server] != "leader" and index <= len(log))
        q.require(term_before(log, index) == message.previous_term)
        self.role[server] = "follower"
        if index == len(log) or log[index].term != message.entry.term:
            self.log[server] = [*log[:index], message.entry]

    @q.always
    def log_matching(self, a: Server, b: Server) -> bool:
        """If two logs have the same term at an index, they are identical up to that index."""
        return all(
            self.log[a][: index + 1] == self.log[b][: index + 1]
            for index in range(min(len(self.log[a]), len(self.log[b])))
            if self.log[a][index].term == self.log[b][index].term
        )

    @q.lemma
    def votes_are_remembered(self) -> bool:
        return all(
            vote.term < self.term[vote.voter]
            or (vote.term == self.term[vote.voter] and vote.voter in self.voted)
            for vote in self.votes
        )

    @q.lemma
    def one_vote_per_term(self) -> bool:
        return all(
            a.candidate == b.candidate
            for a in self.votes
            for b in self.votes
            if (a.voter, a.term) == (b.voter, b.term)
        )

    @q.lemma
    def leaders_have_won(self) -> bool:
        return all(self.has_won(leader, term) for term, leader in self.leader_of.items())

    @q.lemma
    def winners_stop_campaigning(self) -> bool:
        return self.log_of.keys() == self.leader_of.keys() and all(
            term < self.term[leader]
            or (term == self.term[leader] and self.role[leader] != "candidate")
            for term, leader in self.leader_of.items()
        )

    @q.lemma
    def leaders_are_recorded(self, server: Server) -> bool:
        term = self.term[server]
        return self.role[server] != "leader" or (
            self.leader_of.get(term) == server and self.log_of.get(term) == self.log[server]
        )

    @q.lemma
    def messages_quote_leaders(self) -> bool:
        return all(
            message.term in self.log_of
            and 0 <= message.index < len(self.log_of[message.term])
            and self.log_of[message.term][message.index] == message.entry
            and term_before(self.log_of[message.term], message.index) == message.previous_term
            for message in self.appends
        )

    def follows_leaders(self, log: list[Entry]) -> bool:
        """Up to each entry, the log equals the log of the leader that wrote the entry."""
        return all(
            entry.term in self.log_of and self.log_of[entry.term][: index + 1] == log[: index + 1]
            for index, entry in enumerate(log)
        )

    @q.lemma
    def servers_follow_leaders(self, server: Server) -> bool:
        return self.follows_leaders(self.log[server])

    @q.lemma
    def leaders_follow_leaders(self) -> bool:
        return all(self.follows_leaders(log) for log in self.log_of.values())


class LeaderOverwrites(Raft, violates="log_matching"):
    """A leader replaces its last entry with a newer write, although it may have sent that entry.

    A follower then has another value than the leader, at the same index and with the same term.
    """

    def record(self, log: list[Entry], entry: Entry) -> None:
        log[-1:] = [entry]
