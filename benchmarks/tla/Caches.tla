---- MODULE Caches ----
\* The same states as systems/caches.py. Ids are four model values.
EXTENDS Naturals, TLC
CONSTANTS Size, Ids
VARIABLES mode, copy, memory
Nobody(m) == \A c \in Ids : mode[c] # m
Become(me, m) == mode' = [mode EXCEPT ![me] = m]

Init == mode = [c \in Ids |-> "invalid"] /\ copy = [c \in Ids |-> 0] /\ memory = 0

Ask(me) == mode[me] = "invalid" /\ (Become(me, "reading") \/ Become(me, "writing")) /\ UNCHANGED <<copy, memory>>

Get(me) == /\ \/ mode[me] = "reading" /\ Nobody("modified") /\ Become(me, "shared")
              \/ mode[me] = "writing" /\ Nobody("modified") /\ Nobody("shared") /\ Become(me, "modified")
           /\ copy' = [copy EXCEPT ![me] = memory] /\ UNCHANGED memory

Increment(me) == mode[me] = "modified" /\ copy' = [copy EXCEPT ![me] = (@ + 1) % Size] /\ UNCHANGED <<mode, memory>>

Evict(me) == mode[me] \in {"shared", "modified"} /\ Become(me, "invalid") /\ memory' = copy[me] /\ UNCHANGED copy

Next == \E me \in Ids : Ask(me) \/ Get(me) \/ Increment(me) \/ Evict(me)

Invariant == \A c \in Ids : mode[c] = "shared" => copy[c] = memory /\ Nobody("modified")
Renamings == Permutations(Ids)
====
