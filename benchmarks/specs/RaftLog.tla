---- MODULE RaftLog ----
\* The same as proofs/specs/raft_log.py.
EXTENDS Integers, Sequences, FiniteSets
CONSTANTS Server, Terms, Length
VARIABLES term, leads, log, committed

Majorities == {some \in SUBSET Server : 2 * Cardinality(some) > Cardinality(Server)}
LastTerm(s) == IF log[s] = <<>> THEN 0 ELSE log[s][Len(log[s])]
IsUpToDate(s, t) ==
    LastTerm(s) > LastTerm(t) \/ (LastTerm(s) = LastTerm(t) /\ Len(log[s]) >= Len(log[t]))
Agree(s, leader, n) == Len(log[s]) >= n /\ SubSeq(log[s], 1, n) = SubSeq(log[leader], 1, n)

Init ==
    /\ term = [s \in Server |-> 0]
    /\ leads = [s \in Server |-> FALSE]
    /\ log = [s \in Server |-> <<>>]
    /\ committed = {}

Elect(leader, voters) ==
    /\ term[leader] < Terms /\ leader \in voters
    /\ \A v \in voters : term[v] <= term[leader] /\ IsUpToDate(leader, v)
    /\ term' = [s \in Server |-> IF s \in voters THEN term[leader] + 1 ELSE term[s]]
    /\ leads' = [s \in Server |-> IF s \in voters THEN s = leader ELSE leads[s]]
    /\ UNCHANGED <<log, committed>>

Follow(s, other) ==
    /\ term' = [term EXCEPT ![s] = term[other]]
    /\ leads' = [leads EXCEPT ![s] = FALSE]

LearnTerm(s, other) == term[s] < term[other] /\ Follow(s, other) /\ UNCHANGED <<log, committed>>

Write(leader) ==
    /\ leads[leader] /\ Len(log[leader]) < Length
    /\ log' = [log EXCEPT ![leader] = Append(@, term[leader])]
    /\ UNCHANGED <<term, leads, committed>>

Replicate(leader, s) ==
    /\ leads[leader] /\ term[s] <= term[leader]
    /\ Follow(s, leader)
    /\ IF Agree(s, leader, Len(log[leader])) THEN UNCHANGED log
       ELSE LET n == CHOOSE i \in DOMAIN log[leader] :
                         Agree(s, leader, i - 1) /\ ~Agree(s, leader, i)
            IN log' = [log EXCEPT ![s] = SubSeq(log[leader], 1, n)]
    /\ UNCHANGED committed

Commit(leader) ==
    /\ leads[leader]
    /\ \E n \in DOMAIN log[leader] :
        /\ log[leader][n] = term[leader]
        /\ {s \in Server : term[s] = term[leader] /\ Agree(s, leader, n)} \in Majorities
        /\ committed' = committed \cup {<<i, log[leader][i]>> : i \in 1..n}
    /\ UNCHANGED <<term, leads, log>>

Next == \E s \in Server :
    \/ \E voters \in Majorities : Elect(s, voters)
    \/ \E other \in Server \ {s} : LearnTerm(s, other) \/ Replicate(s, other)
    \/ Write(s)
    \/ Commit(s)

CommitsStand == \A a, b \in committed : a[1] = b[1] => a = b
====
