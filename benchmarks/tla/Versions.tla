---- MODULE Versions ----
\* The same states as systems/versions.py. Versions are replaced by their ranks. None is -1.
EXTENDS Integers, FiniteSets
CONSTANT Size
VARIABLES value, version, key, seen, held
Ids == 1..Size
Keys == 1..2
Fresh == Size + 3

Renumber(versions, holding) ==
    \E numbers \in {({holding[c] : c \in Ids} \ {-1}) \cup {versions[k] : k \in Keys}} :
        LET Rank(v) == Cardinality({n \in numbers : n < v}) IN
        /\ version' = [k \in Keys |-> Rank(versions[k])]
        /\ held' = [c \in Ids |-> IF holding[c] = -1 THEN -1 ELSE Rank(holding[c])]

Init == /\ value = [k \in Keys |-> 0] /\ version = [k \in Keys |-> 0]
        /\ key = [c \in Ids |-> -1] /\ seen = [c \in Ids |-> 0] /\ held = [c \in Ids |-> -1]

Read(c, k) == /\ key[c] = -1 /\ key' = [key EXCEPT ![c] = k] /\ seen' = [seen EXCEPT ![c] = value[k]]
              /\ Renumber(version, [held EXCEPT ![c] = version[k]]) /\ UNCHANGED value

Write(c) == /\ key[c] # -1 /\ key' = [key EXCEPT ![c] = -1] /\ seen' = [seen EXCEPT ![c] = 0]
            /\ IF version[key[c]] = held[c]
               THEN /\ value' = [value EXCEPT ![key[c]] = (seen[c] + 1) % 5]
                    /\ Renumber([version EXCEPT ![key[c]] = Fresh], [held EXCEPT ![c] = -1])
               ELSE Renumber(version, [held EXCEPT ![c] = -1]) /\ UNCHANGED value

Next == \E c \in Ids : Write(c) \/ \E k \in Keys : Read(c, k)

Invariant == \A c \in Ids : key[c] # -1 /\ version[key[c]] = held[c] => value[key[c]] = seen[c]
====
