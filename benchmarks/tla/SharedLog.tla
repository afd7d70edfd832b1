---- MODULE SharedLog ----
\* The same states as systems/shared_log.py.
EXTENDS Naturals, Sequences
CONSTANTS Writers, Entries
VARIABLES appended, entries
Ids == 0..(Writers - 1)

Init == appended = [w \in Ids |-> 0] /\ entries = <<>>
Next == \E w \in Ids : /\ appended[w] < Entries
                       /\ entries' = Append(entries, <<w, appended[w]>>)
                       /\ appended' = [appended EXCEPT ![w] = @ + 1]
Invariant == \A w \in Ids :
    LET own == SelectSeq(entries, LAMBDA entry : entry[1] = w) IN
    Len(own) = appended[w] /\ \A index \in 1..Len(own) : own[index][2] = index - 1
====
