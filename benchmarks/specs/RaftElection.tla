---- MODULE RaftElection ----
\* The same as proofs/specs/raft_election.py. 0 is no term.
EXTENDS Integers, FiniteSets, TLC
CONSTANTS Node, Term, None
VARIABLES term, role, votedFor, votes, requests, grants

Symmetry == Permutations(Node)

Init ==
    /\ term = [n \in Node |-> 0]
    /\ role = [n \in Node |-> "follower"]
    /\ votedFor = [n \in Node |-> None]
    /\ votes = [n \in Node |-> {}]
    /\ requests = {} /\ grants = {}

TimeOut(n, t) ==
    /\ term[n] < t
    /\ term' = [term EXCEPT ![n] = t]
    /\ role' = [role EXCEPT ![n] = "candidate"]
    /\ votedFor' = [votedFor EXCEPT ![n] = n]
    /\ votes' = [votes EXCEPT ![n] = {n}]
    /\ requests' = requests \cup {[sender |-> n, term |-> t]}
    /\ UNCHANGED grants

Grant(n, m) ==
    /\ m.sender # n
    /\ \/ term[n] < m.term /\ role' = [role EXCEPT ![n] = "follower"]
       \/ term[n] = m.term /\ votedFor[n] = None /\ UNCHANGED role
    /\ term' = [term EXCEPT ![n] = m.term]
    /\ votedFor' = [votedFor EXCEPT ![n] = m.sender]
    /\ grants' = grants \cup {[sender |-> n, receiver |-> m.sender, term |-> m.term]}
    /\ UNCHANGED <<votes, requests>>

Count(m) == LET n == m.receiver IN
    /\ role[n] = "candidate" /\ term[n] = m.term
    /\ votes' = [votes EXCEPT ![n] = @ \cup {m.sender}]
    /\ role' = IF 2 * Cardinality(votes'[n]) > Cardinality(Node)
               THEN [role EXCEPT ![n] = "leader"] ELSE role
    /\ UNCHANGED <<term, votedFor, requests, grants>>

Next ==
    \/ \E n \in Node, t \in Term : TimeOut(n, t)
    \/ \E n \in Node, m \in requests : Grant(n, m)
    \/ \E m \in grants : Count(m)

OneLeaderInATerm ==
    \A a, b \in Node : role[a] = "leader" /\ role[b] = "leader" /\ term[a] = term[b] => a = b
====
