---- MODULE Paxos ----
\* The same as proofs/specs/paxos.py. 0 is no ballot.
EXTENDS Integers, FiniteSets, TLC
CONSTANTS Acceptor, Ballot, Value, None
VARIABLES promised, lastVote, proposal, promises, votes, chosen

Symmetry == Permutations(Acceptor) \cup Permutations(Value)
Majorities == {some \in SUBSET Acceptor : 2 * Cardinality(some) > Cardinality(Acceptor)}
Max(numbers) == CHOOSE n \in numbers : \A m \in numbers : m <= n

Init ==
    /\ promised = [a \in Acceptor |-> 0]
    /\ lastVote = [a \in Acceptor |-> 0]
    /\ proposal = [b \in Ballot |-> None]
    /\ promises = {} /\ votes = {} /\ chosen = {}

Promise(a, b) ==
    /\ promised[a] < b
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ promises' = promises \cup {[sender |-> a, ballot |-> b, lastVote |-> lastVote[a]]}
    /\ UNCHANGED <<lastVote, proposal, votes, chosen>>

Propose(b) ==
    /\ proposal[b] = None
    /\ \E quorum \in Majorities :
        LET answers == {m \in promises : m.ballot = b /\ m.sender \in quorum}
            last == Max({m.lastVote : m \in answers})
        IN /\ {m.sender : m \in answers} = quorum
           /\ \E v \in IF last = 0 THEN Value ELSE {proposal[last]} :
                proposal' = [proposal EXCEPT ![b] = v]
    /\ UNCHANGED <<promised, lastVote, promises, votes, chosen>>

Vote(a, b) ==
    /\ proposal[b] # None /\ promised[a] <= b
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ lastVote' = [lastVote EXCEPT ![a] = b]
    /\ votes' = votes \cup {<<a, b>>}
    /\ UNCHANGED <<proposal, promises, chosen>>

Learn(b) ==
    /\ proposal[b] # None
    /\ {a \in Acceptor : <<a, b>> \in votes} \in Majorities
    /\ chosen' = chosen \cup {proposal[b]}
    /\ UNCHANGED <<promised, lastVote, proposal, promises, votes>>

Next == \E b \in Ballot : Propose(b) \/ Learn(b) \/ \E a \in Acceptor : Promise(a, b) \/ Vote(a, b)

Agreement == Cardinality(chosen) <= 1
====
