"""Two tellers move money between two accounts, in opposite directions. Each account has a lock."""

from typing import NewType

from clusterproof import Claims, Map, System, always, claim, label, process, require, state

Account = NewType("Account", str)
Teller = NewType("Teller", str)
CASH, SAVINGS = Account("cash"), Account("savings")
ROUTES = {Teller("ann"): (CASH, SAVINGS), Teller("bob"): (SAVINGS, CASH)}


@state
class Bank:
    """The money in each account, and who holds its lock."""

    balance: Map[Account, int] = Map({CASH: 10, SAVINGS: 10})
    holder: Map[Account, Teller | None] = Map({CASH: None, SAVINGS: None})


async def acquire(s: Bank, me: Teller, account: Account) -> None:
    """Wait for the lock of an account."""
    await label("lock")
    require(s.holder[account] is None)
    s.holder[account] = me


async def add(s: Bank, account: Account, amount: int) -> None:
    """Change a balance, in two steps."""
    await label("read")
    seen: int = s.balance[account]
    await label("write")
    assert s.balance[account] == seen, "nobody has written in between"
    s.balance[account] = seen + amount


@always
def money_is_kept(s: Bank) -> Claims:
    """Between transfers, the sum is right."""
    if all(holder is None for holder in s.holder.values()):
        yield claim(sum(s.balance.values()) == 20, "the bank has 20")


def system(ordered: bool = True) -> System[Bank]:
    """Return the bank. ordered: whether all tellers take the locks in the same order."""

    @process(ids=list(ROUTES))
    async def teller(s: Bank, me: Teller) -> None:
        account: Account
        for account in sorted(ROUTES[me]) if ordered else ROUTES[me]:
            await acquire(s, me, account)
        await add(s, ROUTES[me][0], -3)
        await add(s, ROUTES[me][1], 3)
        await label("unlock")
        for account in ROUTES[me]:
            s.holder[account] = None

    return System(Bank(), components=[teller], properties=[money_is_kept], deadlock="forbidden")
