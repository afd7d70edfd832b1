---- MODULE ReplicatedLog ----
\* The same states as systems/replicated_log.py.
EXTENDS Naturals, Sequences, Bags
CONSTANTS Terms, Entries, InFlight
VARIABLES servers, sent, losses, duplicates
Ids == 0..2
Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Prefix(log, n) == SubSeq(log, 1, Min(n, Len(log)))
Last(log) == IF log = <<>> THEN 0 ELSE log[Len(log)]
IsFresher(a, b) == Last(a) > Last(b) \/ (Last(a) = Last(b) /\ Len(a) >= Len(b))
One(m) == SetToBag({m})

Init == /\ servers = [s \in Ids |-> [term |-> 0, leads |-> FALSE, log |-> <<>>, committed |-> 0]]
        /\ sent = EmptyBag /\ losses = 1 /\ duplicates = 1

Elect(me, voter) ==
    LET term == Max(servers[me].term, servers[voter].term) + 1 IN
    /\ me # voter /\ term <= Terms /\ IsFresher(servers[me].log, servers[voter].log)
    /\ servers' = [servers EXCEPT ![me].term = term, ![me].leads = TRUE, ![voter].term = term, ![voter].leads = FALSE]
    /\ UNCHANGED <<sent, losses, duplicates>>

AddEntry(me) ==
    /\ servers[me].leads /\ Len(servers[me].log) < Entries
    /\ servers' = [servers EXCEPT ![me].log = Append(@, servers[me].term)]
    /\ UNCHANGED <<sent, losses, duplicates>>

Replicate(me, follower) ==
    LET own == servers[me] IN
    /\ me # follower /\ own.leads /\ Len(own.log) > own.committed /\ BagCardinality(sent) < InFlight
    /\ sent' = sent (+) One([kind |-> "append", sender |-> me, to |-> follower, term |-> own.term, log |-> own.log])
    /\ UNCHANGED <<servers, losses, duplicates>>

Receive(m) ==
    LET own == servers[m.to] IN
    /\ UNCHANGED <<losses, duplicates>>
    /\ IF m.kind = "append" /\ m.term >= own.term
       THEN /\ servers' = [servers EXCEPT ![m.to].term = m.term, ![m.to].leads = FALSE,
                                          ![m.to].log = IF Prefix(@, Len(m.log)) = m.log THEN @ ELSE m.log]
            /\ sent' = (sent (-) One(m)) (+)
                       One([kind |-> "stored", sender |-> m.to, to |-> m.sender, term |-> m.term, length |-> Len(m.log)])
       ELSE /\ sent' = sent (-) One(m)
            /\ IF m.kind = "stored" /\ own.leads /\ m.term = own.term /\ own.log[m.length] = own.term
               THEN servers' = [servers EXCEPT ![m.to].committed = Max(@, m.length)]
               ELSE UNCHANGED servers

Lose(m) == losses > 0 /\ losses' = losses - 1 /\ sent' = sent (-) One(m) /\ UNCHANGED <<servers, duplicates>>
Duplicate(m) == duplicates > 0 /\ duplicates' = duplicates - 1 /\ sent' = sent (+) One(m) /\ UNCHANGED <<servers, losses>>

Next == \/ \E me \in Ids : AddEntry(me) \/ \E other \in Ids : Elect(me, other) \/ Replicate(me, other)
        \/ \E m \in DOMAIN sent : Receive(m) \/ Lose(m) \/ Duplicate(m)

Invariant == \A one, other \in Ids :
    LET length == Min(servers[one].committed, servers[other].committed) IN
    Prefix(servers[one].log, length) = Prefix(servers[other].log, length)
====
