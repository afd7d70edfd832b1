---- MODULE Commit ----
\* The same states as systems/commit.py. A message is its kind and the site that is not the leader.
EXTENDS Naturals, Bags
CONSTANT Size
VARIABLES phase, agreed, decision, sent, losses, copies
Ids == 1..Size
One(m) == SetToBag({m})
ToAll(kind) == SetToBag({<<kind, site>> : site \in Ids})

Init == /\ phase = [site \in Ids |-> "working"] /\ agreed = {} /\ decision = "none"
        /\ sent = EmptyBag /\ losses = 1 /\ copies = 1

Begin == decision = "none" /\ decision' = "asked" /\ sent' = sent (+) ToAll("prepare") /\ UNCHANGED <<phase, agreed>>

Count(kind, site, rest) ==
    /\ agreed' = IF decision = "asked" /\ kind = "yes" THEN agreed \cup {site} ELSE agreed
    /\ IF decision = "asked" /\ (kind = "no" \/ agreed' = Ids)
       THEN decision' = (IF kind = "no" THEN "abort" ELSE "commit") /\ sent' = rest (+) ToAll(decision')
       ELSE sent' = rest /\ UNCHANGED decision
    /\ UNCHANGED phase

Obey(kind, me, rest) ==
    /\ CASE kind # "prepare" -> phase' = [phase EXCEPT ![me] = kind] /\ sent' = rest
         [] kind = "prepare" /\ phase[me] = "working" ->
                \/ phase' = [phase EXCEPT ![me] = "prepared"] /\ sent' = rest (+) One(<<"yes", me>>)
                \/ phase' = [phase EXCEPT ![me] = "abort"] /\ sent' = rest (+) One(<<"no", me>>)
         [] OTHER -> sent' = rest /\ UNCHANGED phase
    /\ UNCHANGED <<agreed, decision>>

Receive(m) == IF m[1] \in {"yes", "no"} THEN Count(m[1], m[2], sent (-) One(m)) ELSE Obey(m[1], m[2], sent (-) One(m))
Lose(m) == losses > 0 /\ losses' = losses - 1 /\ sent' = sent (-) One(m) /\ UNCHANGED copies
Duplicate(m) == copies > 0 /\ copies' = copies - 1 /\ sent' = sent (+) One(m) /\ UNCHANGED losses

Next == \/ (Begin \/ \E m \in BagToSet(sent) : Receive(m)) /\ UNCHANGED <<losses, copies>>
        \/ (\E m \in BagToSet(sent) : Lose(m) \/ Duplicate(m)) /\ UNCHANGED <<phase, agreed, decision>>

Invariant == \A site \in Ids : phase[site] \in {"commit", "abort"} => (phase[site] = "commit") = (decision = "commit")
====
