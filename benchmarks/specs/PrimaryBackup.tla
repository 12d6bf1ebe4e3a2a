---- MODULE PrimaryBackup ----
\* The same as proofs/specs/primary_backup.py. 0 is no view.
EXTENDS Integers, TLC
CONSTANTS Server, View, Write, None
VARIABLES view, primary, backup, copied, knows, forwardsTo, data, acknowledged

Symmetry == Permutations(Server) \cup Permutations(Write)

Init ==
    /\ view \in View /\ primary \in Server /\ backup \in Server /\ copied = TRUE
    /\ knows = [s \in Server |-> 0]
    /\ forwardsTo = [s \in Server |-> None]
    /\ data = [s \in Server |-> {}]
    /\ acknowledged = {}

ChangeView ==
    /\ copied /\ copied' = FALSE
    /\ view' \in {v \in View : v > view}
    /\ primary' \in {primary, backup}
    /\ backup' \in Server \ {primary'}
    /\ UNCHANGED <<knows, forwardsTo, data, acknowledged>>

Hear(s) ==
    /\ knows[s] # view
    /\ knows' = [knows EXCEPT ![s] = view]
    /\ forwardsTo' = [forwardsTo EXCEPT ![s] = None]
    /\ UNCHANGED <<view, primary, backup, copied, data, acknowledged>>

Copy ==
    /\ knows[primary] = view /\ knows[backup] = view
    /\ data' = [data EXCEPT ![backup] = data[primary]]
    /\ forwardsTo' = [forwardsTo EXCEPT ![primary] = backup]
    /\ copied' = TRUE
    /\ UNCHANGED <<view, primary, backup, knows, acknowledged>>

Store(s) == LET t == forwardsTo[s] IN
    /\ t # None /\ knows[t] = knows[s]
    /\ \E w \in Write :
        /\ data' = [data EXCEPT ![s] = @ \cup {w}, ![t] = @ \cup {w}]
        /\ acknowledged' = acknowledged \cup {w}
    /\ UNCHANGED <<view, primary, backup, copied, knows, forwardsTo>>

Next == ChangeView \/ Copy \/ \E s \in Server : Hear(s) \/ Store(s)

NothingLost == acknowledged \subseteq data[primary]
====
