---- MODULE GoBackN ----
\* The same as go_back_n.py.
EXTENDS Integers, Sequences
CONSTANTS messages, window, capacity
VARIABLES acknowledged, sent, frames, acks, delivered

Number(position) == position % (window + 1)
Front(queue) == SubSeq(queue, 1, Len(queue) - 1)

Init == acknowledged = 0 /\ sent = 0 /\ frames = <<>> /\ acks = <<>> /\ delivered = <<>>

Send ==
    /\ sent < messages /\ sent < acknowledged + window /\ Len(frames) < capacity
    /\ frames' = Append(frames, [number |-> Number(sent), payload |-> sent])
    /\ sent' = sent + 1
    /\ UNCHANGED <<acknowledged, acks, delivered>>

TimeOut ==
    /\ sent > acknowledged
    /\ sent' = acknowledged
    /\ UNCHANGED <<acknowledged, frames, acks, delivered>>

Receive ==
    /\ frames # <<>> /\ Len(acks) < capacity
    /\ frames' = Tail(frames)
    /\ delivered' = IF Head(frames).number = Number(Len(delivered))
                    THEN Append(delivered, Head(frames).payload) ELSE delivered
    /\ acks' = Append(acks, Number(Len(delivered')))
    /\ UNCHANGED <<acknowledged, sent>>

Slide ==
    /\ acks # <<>>
    /\ acks' = Tail(acks)
    /\ acknowledged' = acknowledged + Number(Head(acks) - acknowledged)
    /\ sent' = IF sent < acknowledged' THEN acknowledged' ELSE sent
    /\ UNCHANGED <<frames, delivered>>

LoseFrame ==
    /\ frames # <<>>
    /\ frames' = Front(frames)
    /\ UNCHANGED <<acknowledged, sent, acks, delivered>>

LoseAck ==
    /\ acks # <<>>
    /\ acks' = Front(acks)
    /\ UNCHANGED <<acknowledged, sent, frames, delivered>>

Next == Send \/ TimeOut \/ Receive \/ Slide \/ LoseFrame \/ LoseAck

InOrder == \A i \in DOMAIN delivered : delivered[i] = i - 1
AcksAreTrue == acknowledged <= Len(delivered)
====
