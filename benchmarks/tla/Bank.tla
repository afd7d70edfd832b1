---- MODULE Bank ----
\* The same states as systems/bank.py.
EXTENDS Naturals
CONSTANTS Accounts, Coins
VARIABLE coins
Ids == 1..Accounts
RECURSIVE Sum(_)
Sum(n) == IF n = 0 THEN 0 ELSE coins[n] + Sum(n - 1)

Init == coins = [account \in Ids |-> Coins]
Next == \E payer, payee \in Ids : coins[payer] >= 1 /\ coins' = [coins EXCEPT ![payer] = @ - 1, ![payee] = @ + 1]
Invariant == Sum(Accounts) = Accounts * Coins
====
