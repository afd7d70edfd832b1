"""Tellers move 1 or 2 coins with compare-and-swap, and try twice. Without the comparison, money appears."""

from typing import NewType

from clusterproof import Claims, System, always, choose, claim, eventually_always, label, process, state, weak

Teller = NewType("Teller", str)


@state
class Bank:
    """Two accounts."""

    source: int = 4
    target: int = 0


def system(size: int = 2, compare: bool = True, symmetric: bool = False) -> System[Bank]:
    """Return the bank with this many tellers."""
    ids = [Teller(f"t{n}") for n in range(size)]

    @process(ids=ids, fair=weak)
    async def teller(s: Bank, me: Teller) -> None:
        await label("order")
        amount: int = choose([1, 2])
        for _ in range(2):
            await label("read")
            seen: int = s.source
            if seen < amount:
                return
            await label("debit")
            if s.source == seen or not compare:
                s.source = seen - amount
                await label("credit")
                s.target += amount
                return

    @always
    def no_money_appears(s: Bank) -> Claims:
        resting = all(teller.at(s, t) != "credit" for t in ids)
        yield claim(s.source + s.target == 4 or not resting, "there are 4 coins")

    @eventually_always
    def all_finish(s: Bank) -> Claims:
        yield claim(all(teller.at(s, t) == "done" for t in ids), "all are done")

    return System(
        Bank(),
        components=[teller],
        properties=[no_money_appears, all_finish],
        symmetric=[Teller] * symmetric,
        deadlock="forbidden",
    )
