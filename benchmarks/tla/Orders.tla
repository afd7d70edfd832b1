---- MODULE Orders ----
\* The same states as systems/orders.py. A worker has one possible step, and so one deadline. A timer that is off is -1.
EXTENDS Integers
CONSTANT Size
VARIABLES at, late, deadline
Ids == 1..Size
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Go(w, from, to, within) == /\ at[w] = from /\ at' = [at EXCEPT ![w] = to]
                           /\ deadline' = [deadline EXCEPT ![w] = within]

Init == at = [w \in Ids |-> "fetch"] /\ late = [w \in Ids |-> -1] /\ deadline = [w \in Ids |-> 2]

Fetch(w) == Go(w, "fetch", "build", 5) /\ late' = [late EXCEPT ![w] = 9]
Build(w) == Go(w, "build", "ship", 3) /\ UNCHANGED late
Ship(w) == Go(w, "ship", "fetch", 2) /\ late' = [late EXCEPT ![w] = -1]

Advance == /\ \A w \in Ids : deadline[w] > 0
           /\ \E jump \in {Min({deadline[w] : w \in Ids} \cup ({late[w] : w \in Ids} \ {-1, 0}))} :
                /\ deadline' = [w \in Ids |-> deadline[w] - jump]
                /\ late' = [w \in Ids |-> IF late[w] > 0 THEN late[w] - jump ELSE late[w]]
           /\ UNCHANGED at

Next == Advance \/ \E w \in Ids : Fetch(w) \/ Build(w) \/ Ship(w)

Invariant == \A w \in Ids : late[w] # 0
====
