---- MODULE Chain ----
\* The same as proofs/specs/chain.py.
EXTENDS Integers, TLC
CONSTANTS Server, Update
VARIABLES chain, has, acknowledged

Symmetry == Permutations(Update)
Min(servers) == CHOOSE s \in servers : \A t \in servers : s <= t
Max(servers) == CHOOSE s \in servers : \A t \in servers : s >= t

Init == chain \in (SUBSET Server) \ {{}} /\ has = [s \in Server |-> {}] /\ acknowledged = {}

Accept ==
    /\ LET head == Min(chain) IN \E u \in Update : has' = [has EXCEPT ![head] = @ \cup {u}]
    /\ UNCHANGED <<chain, acknowledged>>

Forward(s) == LET later == {t \in chain : t > s} IN
    /\ later # {}
    /\ LET next == Min(later) IN \E u \in has[s] : has' = [has EXCEPT ![next] = @ \cup {u}]
    /\ UNCHANGED <<chain, acknowledged>>

Acknowledge ==
    /\ \E u \in has[Max(chain)] : acknowledged' = acknowledged \cup {u}
    /\ UNCHANGED <<chain, has>>

Remove(s) ==
    /\ chain # {s}
    /\ chain' = chain \ {s}
    /\ has' = [has EXCEPT ![s] = {}]
    /\ UNCHANGED acknowledged

Extend == LET tail == Max(chain) IN \E s \in Server :
    /\ s > tail
    /\ chain' = chain \cup {s}
    /\ has' = [has EXCEPT ![s] = has[tail]]
    /\ UNCHANGED acknowledged

Next == Accept \/ Acknowledge \/ Extend \/ \E s \in chain : Forward(s) \/ Remove(s)

NothingLost == \A s \in chain : acknowledged \subseteq has[s]
====
