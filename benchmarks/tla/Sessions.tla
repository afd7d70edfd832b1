---- MODULE Sessions ----
\* The same states as systems/sessions.py.
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS Clients, Requests, InFlight
VARIABLES answered, primary, backup, safe, sent
Ids == 0..(Clients - 1)
HasRoom == Cardinality(sent) < InFlight
IsAmong(entry, length) == \E index \in 1..length : primary[index] = entry

Init == answered = [c \in Ids |-> 0] /\ primary = <<>> /\ backup = <<>> /\ safe = 0 /\ sent = {}

Ask(me) == /\ answered[me] < Requests /\ HasRoom
           /\ sent' = sent \cup {[kind |-> "request", client |-> me, number |-> answered[me]]}
           /\ UNCHANGED <<answered, primary, backup, safe>>

CopyNext == /\ safe < Len(primary) /\ HasRoom
            /\ sent' = sent \cup {[kind |-> "copy", index |-> safe, entry |-> primary[safe + 1]]}
            /\ UNCHANGED <<answered, primary, backup, safe>>

Lose(m) == sent' = sent \ {m} /\ UNCHANGED <<answered, primary, backup, safe>>

Deliver(m, rest) ==
    CASE m.kind = "request" ->
            LET entry == <<m.client, m.number>> IN
            /\ primary' = IF IsAmong(entry, Len(primary)) THEN primary ELSE Append(primary, entry)
            /\ sent' = IF IsAmong(entry, safe) THEN rest \cup {[m EXCEPT !.kind = "reply"]} ELSE rest
            /\ UNCHANGED <<answered, backup, safe>>
      [] m.kind = "copy" ->
            /\ backup' = IF m.index = Len(backup) THEN Append(backup, m.entry) ELSE backup
            /\ sent' = rest \cup {[kind |-> "copied", length |-> Len(backup')]}
            /\ UNCHANGED <<answered, primary, safe>>
      [] m.kind = "copied" ->
            /\ safe' = IF m.length > safe THEN m.length ELSE safe
            /\ sent' = rest /\ UNCHANGED <<answered, primary, backup>>
      [] m.kind = "reply" ->
            /\ answered' = [answered EXCEPT ![m.client] = IF m.number = @ THEN @ + 1 ELSE @]
            /\ sent' = rest /\ UNCHANGED <<primary, backup, safe>>

Next == \/ CopyNext \/ \E me \in Ids : Ask(me)
        \/ \E m \in sent : Lose(m) \/ Deliver(m, sent \ {m}) \/ (HasRoom /\ Deliver(m, sent))

Invariant == \A client \in Ids :
    LET own == SelectSeq(backup, LAMBDA entry : entry[1] = client) IN
    Len(own) >= answered[client] /\ \A index \in 1..Len(own) : own[index][2] = index - 1
====
