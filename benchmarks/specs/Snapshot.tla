---- MODULE Snapshot ----
\* The same as snapshot.py. A bank that has not recorded its balance has -1.
EXTENDS Integers, Sequences
CONSTANTS Bank, coins, capacity
VARIABLES balance, link, recorded, awaited

Init ==
    /\ balance = [b \in Bank |-> IF b = 1 THEN coins ELSE 0]
    /\ link = [s \in Bank |-> [r \in Bank |-> <<>>]]
    /\ recorded = [b \in Bank |-> -1]
    /\ awaited = [b \in Bank |-> {}]

WithMarkers(b) == [r \in Bank |-> IF r = b THEN <<>> ELSE Append(link[b][r], "marker")]

Begin(b) ==
    /\ recorded[b] = -1
    /\ recorded' = [recorded EXCEPT ![b] = balance[b]]
    /\ awaited' = [awaited EXCEPT ![b] = Bank \ {b}]
    /\ link' = [link EXCEPT ![b] = WithMarkers(b)]
    /\ UNCHANGED balance

Pay(s, r) ==
    /\ balance[s] > 0 /\ Len(link[s][r]) < capacity
    /\ balance' = [balance EXCEPT ![s] = @ - 1]
    /\ link' = [link EXCEPT ![s][r] = Append(@, "coin")]
    /\ UNCHANGED <<recorded, awaited>>

Receive(s, r) ==
    /\ link[s][r] # <<>>
    /\ IF Head(link[s][r]) = "coin" THEN
           /\ link' = [link EXCEPT ![s][r] = Tail(@)]
           /\ balance' = [balance EXCEPT ![r] = @ + 1]
           /\ recorded' = IF s \in awaited[r] THEN [recorded EXCEPT ![r] = @ + 1] ELSE recorded
           /\ UNCHANGED awaited
       ELSE IF recorded[r] = -1 THEN
           /\ link' = [link EXCEPT ![s][r] = Tail(@), ![r] = WithMarkers(r)]
           /\ recorded' = [recorded EXCEPT ![r] = balance[r]]
           /\ awaited' = [awaited EXCEPT ![r] = Bank \ {r, s}]
           /\ UNCHANGED balance
       ELSE
           /\ link' = [link EXCEPT ![s][r] = Tail(@)]
           /\ awaited' = [awaited EXCEPT ![r] = @ \ {s}]
           /\ UNCHANGED <<balance, recorded>>

Next == \E s \in Bank : Begin(s) \/ \E r \in Bank \ {s} : Pay(s, r) \/ Receive(s, r)

RECURSIVE Total(_)
Total(amounts) == IF amounts = <<>> THEN 0 ELSE Head(amounts) + Total(Tail(amounts))

CountsEveryCoin == (\A b \in Bank : recorded[b] # -1 /\ awaited[b] = {}) => Total(recorded) = coins
====
