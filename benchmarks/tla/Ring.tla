---- MODULE Ring ----
\* The same states as systems/ring.py.
EXTENDS Naturals
CONSTANT Size
VARIABLES at, token
Ids == 0..(Size - 1)
Go(me, from, to) == at[me] = from /\ at' = [at EXCEPT ![me] = to]

Prepare(me) == (Go(me, "idle", "packed") \/ Go(me, "packed", "waiting")) /\ UNCHANGED token

UseToken(me) == /\ token = me
                /\ IF at[me] = "waiting" THEN Go(me, "waiting", "sending") /\ UNCHANGED token
                   ELSE token' = (me + 1) % Size /\ at' = [at EXCEPT ![me] = IF @ = "sending" THEN "idle" ELSE @]

Spec == /\ at = [me \in Ids |-> "idle"] /\ token = 0
        /\ [][\E me \in Ids : Prepare(me) \/ UseToken(me)]_<<at, token>>
        /\ \A me \in Ids : WF_<<at, token>>(UseToken(me))

Liveness == at[0] = "waiting" ~> at[0] = "sending"
====
