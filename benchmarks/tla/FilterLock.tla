---- MODULE FilterLock ----
\* The same states as systems/filter_lock.py. The variables of the loops are 0 outside of them.
EXTENDS Naturals, FiniteSets
CONSTANT Size
VARIABLES level, last, pc, wanted, other
Ids == 0..(Size - 1)
Go(me, to, w, o) == /\ pc' = [pc EXCEPT ![me] = to]
                    /\ wanted' = [wanted EXCEPT ![me] = w] /\ other' = [other EXCEPT ![me] = o]

Init == /\ level = [t \in Ids |-> 0] /\ last = [l \in 1..(Size - 1) |-> 0]
        /\ pc = [t \in Ids |-> "rise"] /\ wanted = [t \in Ids |-> 1] /\ other = [t \in Ids |-> 0]

Rise(me) == /\ pc[me] = "rise" /\ level' = [level EXCEPT ![me] = wanted[me]]
            /\ Go(me, "give_way", wanted[me], 0) /\ UNCHANGED last

GiveWay(me) == /\ pc[me] = "give_way" /\ last' = [last EXCEPT ![wanted[me]] = me]
               /\ Go(me, "look", wanted[me], 0) /\ UNCHANGED level

GoOn(me) == CASE other[me] < Size - 1 -> Go(me, "look", wanted[me], other[me] + 1)
              [] other[me] = Size - 1 /\ wanted[me] < Size - 1 -> Go(me, "rise", wanted[me] + 1, 0)
              [] OTHER -> Go(me, "critical", 0, 0)

Look(me) == /\ pc[me] = "look" /\ UNCHANGED <<level, last>>
            /\ IF other[me] # me /\ level[other[me]] >= wanted[me] THEN Go(me, "wait", wanted[me], other[me]) ELSE GoOn(me)

Wait(me) == /\ pc[me] = "wait" /\ (level[other[me]] >= wanted[me] => last[wanted[me]] # me)
            /\ GoOn(me) /\ UNCHANGED <<level, last>>

Critical(me) == pc[me] = "critical" /\ level' = [level EXCEPT ![me] = 0] /\ Go(me, "rise", 1, 0) /\ UNCHANGED last

Next == \E me \in Ids : Rise(me) \/ GiveWay(me) \/ Look(me) \/ Wait(me) \/ Critical(me)

Invariant == Cardinality({t \in Ids : pc[t] = "critical"}) <= 1
====
