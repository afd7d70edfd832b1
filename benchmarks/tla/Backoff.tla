---- MODULE Backoff ----
\* The same states as systems/backoff.py. A timer that is off is -1.
EXTENDS Integers
CONSTANT Size
VARIABLES phase, crashes, nextAt
Ids == 1..Size
Delays == <<1, 2, 4>>
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Go(c, to, seconds) == phase' = [phase EXCEPT ![c] = to] /\ nextAt' = [nextAt EXCEPT ![c] = seconds]

Init == phase = [c \in Ids |-> "running"] /\ crashes = [c \in Ids |-> 0] /\ nextAt = [c \in Ids |-> -1]

Crash(c) == phase[c] = "running" /\ Go(c, "crashed", 2) /\ UNCHANGED crashes

Attend(c) == /\ nextAt[c] = 0
             /\ CASE phase[c] = "crashed" -> /\ Go(c, "waiting", Delays[crashes[c] + 1])
                                             /\ crashes' = [crashes EXCEPT ![c] = Min({@ + 1, 2})]
                  [] phase[c] = "waiting" -> Go(c, "running", 3) /\ UNCHANGED crashes
                  [] OTHER -> Go(c, "running", -1) /\ crashes' = [crashes EXCEPT ![c] = 0]

Advance == LET left == {nextAt[c] : c \in Ids} \ {-1} IN
           /\ left # {} /\ 0 \notin left
           /\ \E jump \in {Min(left)} : nextAt' = [c \in Ids |-> IF nextAt[c] > 0 THEN nextAt[c] - jump ELSE -1]
           /\ UNCHANGED <<phase, crashes>>

Next == Advance \/ \E c \in Ids : Crash(c) \/ Attend(c)

Invariant == \A c \in Ids : phase[c] = "running" \/ nextAt[c] >= 0
====
