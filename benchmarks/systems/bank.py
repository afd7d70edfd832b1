"""A bank whose invariant adds up all accounts, so that it reads other values in every state."""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, claim, require, state

AccountId = NewType("AccountId", int)


@state
class Ledger:
    """The coins in each account."""

    coins: Map[AccountId, int]


def system(accounts: int = 4, coins: int = 20) -> System[Ledger]:
    """Return a bank with this many accounts, each with this many coins at first."""
    teller = Component("teller")

    @teller.action
    def pay(ledger: Ledger, payer: AccountId, payee: AccountId) -> None:
        require(ledger.coins[payer] >= 1)
        ledger.coins[payer] -= 1
        ledger.coins[payee] += 1

    @always
    def total_stays(ledger: Ledger) -> Claims:
        yield claim(sum(ledger.coins.values()) == accounts * coins, "the bank has all its coins")

    start = Ledger(coins=Map((AccountId(number), coins) for number in range(accounts)))
    return System(start, components=[teller], properties=[total_stays])
