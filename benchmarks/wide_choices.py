"""Times `explore` and a RuleBasedStateMachine of Hypothesis until each has shrunk an overdraft in the same bank.

The bank tests the balance when it accepts a payment, and not when it settles it. Four steps overdraw an account.
"""

from __future__ import annotations

import argparse
import statistics
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NewType

import hypothesis
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, precondition, rule, run_state_machine_as_test

from clusterproof import Bounds, Claims, Component, Map, System, always, choose, claim, require, state
from clusterproof.checker.explore import explore_system

Who = NewType("Who", str)
PEOPLE = [Who("ann"), Who("bob"), Who("eve")]
AMOUNTS = {"10": 10, "1,000": 1_000, "2**64": 2**64}
EXAMPLES = 10_000
"""The limit for Hypothesis. With its default of 100, it often misses the overdraft among 2**64 amounts."""
SECONDS = 600
"""The bound of `explore`. It is never reached, so that a busy machine gives the same counterexamples."""


@state
class Pay:
    """A payment that was accepted."""

    payer: Who
    payee: Who
    amount: int


@state
class Bank:
    """The accounts, and the payments that are not settled yet."""

    money: Map[Who, int]
    accepted: frozenset[Pay] = frozenset()


@always
def no_overdraft(s: Bank, who: Who) -> Claims:
    """No account is overdrawn."""
    yield claim(s.money[who] >= 0, "no account is overdrawn", who)


def system(most: int) -> System[Bank]:
    """The bank in which everybody begins with `most`, and may pay any amount up to that."""
    bank = Component("bank")

    @bank.action
    def accept(s: Bank, payer: Who, payee: Who) -> None:
        amount = choose(range(1, most + 1))
        require(s.money[payer] >= amount)
        s.accepted |= {Pay(payer=payer, payee=payee, amount=amount)}

    @bank.action
    def settle(s: Bank) -> None:
        pay = choose(s.accepted)
        s.accepted -= {pay}
        s.money[pay.payer] -= pay.amount
        s.money[pay.payee] += pay.amount

    return System(Bank(money=Map(dict.fromkeys(PEOPLE, most))), components=[bank], properties=[no_overdraft])


def by_explore(most: int, seed: int) -> int:
    """The number of steps in the shrunk counterexample of `explore`."""
    result = explore_system(system(most), seed=seed, stop_at_first=True, bounds=Bounds(seconds=SECONDS))
    return min(len(trace.steps) for trace in result.traces)


def by_hypothesis(most: int, seed: int) -> int:
    """The same for Hypothesis; 0 if it finds none."""
    lengths = [0]

    @hypothesis.seed(seed)
    class Machine(RuleBasedStateMachine):
        def __init__(self) -> None:
            super().__init__()
            self.money, self.accepted, self.steps = dict.fromkeys(PEOPLE, most), set[tuple[Who, Who, int]](), 0

        @rule(payer=st.sampled_from(PEOPLE), payee=st.sampled_from(PEOPLE), amount=st.integers(1, most))
        def accept(self, payer: Who, payee: Who, amount: int) -> None:
            self.steps += 1
            if self.money[payer] >= amount:
                self.accepted.add((payer, payee, amount))

        @precondition(lambda self: bool(self.accepted))
        @rule(data=st.data())
        def settle(self, data: st.DataObject) -> None:
            self.steps += 1
            payer, payee, amount = pay = data.draw(st.sampled_from(sorted(self.accepted)))
            self.accepted.remove(pay)
            self.money[payer] -= amount
            self.money[payee] += amount

        @invariant()
        def no_overdraft(self) -> None:
            if min(self.money.values()) < 0:
                lengths.append(self.steps)
                raise OverflowError

    settings = hypothesis.settings(
        max_examples=EXAMPLES, deadline=None, database=None, verbosity=hypothesis.Verbosity.quiet
    )
    with suppress(OverflowError):
        run_state_machine_as_test(Machine, settings=settings)  # type: ignore[no-untyped-call]
    return lengths[-1]


def measured(search: Callable[[int, int], int], most: int, seeds: int) -> str:
    """The median and the range of the CPU seconds, and the steps of each counterexample."""
    seconds, steps = [], []
    for seed in range(1, seeds + 1):
        started = time.process_time()
        steps.append(str(search(most, seed) or "none"))
        seconds.append(time.process_time() - started)
    return f"{statistics.median(seconds):.2f} s ({min(seconds):.2f} to {max(seconds):.2f}) | {', '.join(steps)}"


def main() -> None:
    """Print a table in Markdown."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--without-hypothesis", action="store_true")
    options = parser.parse_args()
    searches = [by_explore] if options.without_hypothesis else [by_explore, by_hypothesis]
    by_explore(1, 0)  # loads the machine code
    print("| amounts | `explore` | steps | Hypothesis | steps |\n|---|---|---|---|---|")
    for name, most in AMOUNTS.items():
        print(f"| {name} | {' | '.join(measured(search, most, options.seeds) for search in searches)} |", flush=True)


if __name__ == "__main__":
    main()
