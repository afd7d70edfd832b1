---- MODULE Lock ----
\* The same states as systems/lock.py.
EXTENDS Naturals
CONSTANT Size
VARIABLES at, locked
Ids == 1..Size
vars == <<at, locked>>
Go(w, from, to) == at[w] = from /\ at' = [at EXCEPT ![w] = to]

Prepare(w) == (Go(w, "idle", "packed") \/ Go(w, "packed", "asked")) /\ UNCHANGED locked
Take(w) == Go(w, "asked", "holding") /\ ~locked /\ locked' = TRUE
Finish(w) == (Go(w, "holding", "worked") /\ locked' = TRUE) \/ (Go(w, "worked", "idle") /\ locked' = FALSE)

Spec == /\ at = [w \in Ids |-> "idle"] /\ locked = FALSE
        /\ [][\E w \in Ids : Prepare(w) \/ Take(w) \/ Finish(w)]_vars
        /\ \A w \in Ids : SF_vars(Take(w)) /\ WF_vars(Finish(w))

Liveness == at[1] = "asked" ~> at[1] = "holding"

phase == [w \in Ids |-> IF at[w] \in {"idle", "packed"} THEN "out" ELSE IF at[w] = "asked" THEN "waiting" ELSE "inside"]
Move(w, from, to) == phase[w] = from /\ phase' = [phase EXCEPT ![w] = to]
MayEnter(w) == phase[w] = "waiting" /\ \A other \in Ids : phase[other] # "inside"
Enter(w) == MayEnter(w) /\ Move(w, "waiting", "inside")
Leave(w) == Move(w, "inside", "out")

\* SF(Enter) and WF(Leave) have ENABLED written out, because TLC cannot solve for a mapped variable.
Turns == /\ phase = [w \in Ids |-> "out"]
         /\ [][\E w \in Ids : Move(w, "out", "waiting") \/ Enter(w) \/ Leave(w)]_phase
         /\ \A w \in Ids : /\ []<>MayEnter(w) => []<><<Enter(w)>>_vars
                           /\ <>[](phase[w] = "inside") => []<><<Leave(w)>>_vars
====
