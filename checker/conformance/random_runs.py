"""Lets Hypothesis draw long runs, and shrink one that fails."""

import contextlib
import random
from collections.abc import Sequence

from attrs import field
from hypothesis import HealthCheck, Phase, Verbosity, find, settings, strategies
from hypothesis.errors import Flaky, NoSuchExample

from clusterproof.checker.conformance.moves import Move
from clusterproof.checker.conformance.reports import Failure
from clusterproof.checker.conformance.runs import Run, Tester
from clusterproof.data_classes import define
from clusterproof.groups import grouped

LENGTH = 100
"""The number of calls that are drawn for a run."""

SHRINKING = 10
"""Hypothesis may shrink with a tenth of the calls of the test; `shortened` does the rest."""

_FORBIDDEN = 4
"""Only one in this many forbidden calls is made, or a run would consist of little else."""

Draw = tuple[int, int]
"""The number of a method, 0 for no call, and a number that chooses its arguments."""


class _Stop(BaseException):
    """Ends Hypothesis' search, which would take an Exception for the failure that it looks for."""


def try_at_random(tester: Tester, until: int, seed: int) -> Failure | None:
    """The shortest failure that is found; None if there is none before the test has made `until` calls."""
    search = _Search(tester, until)
    draws = strategies.tuples(
        strategies.sampled_from(range(len(search.methods) + 2)), strategies.sampled_from(range(search.width))
    )
    chosen = settings(
        max_examples=max(until, 1),
        database=None,
        deadline=None,
        derandomize=False,
        phases=[Phase.generate, Phase.shrink],
        suppress_health_check=list(HealthCheck),
        verbosity=Verbosity.quiet,
    )
    with contextlib.suppress(_Stop, NoSuchExample, Flaky):
        runs = strategies.lists(draws, min_size=LENGTH, max_size=LENGTH)
        find(runs, search.fails, settings=chosen, random=random.Random(seed))  # noqa: S311  (no secret)
    if search.error is not None:
        raise search.error
    return search.best


@define(eq=False)
class _Search:
    """A search for a failing run."""

    tester: Tester
    until: int
    """The number of calls of the test at which the search ends."""
    methods: list[list[Move]] = field(init=False)
    """The moves of each method."""
    width: int = field(init=False)
    """The range of the number that chooses the arguments."""
    best: Failure | None = field(init=False, default=None)
    error: Exception | None = field(init=False, default=None)

    def __attrs_post_init__(self) -> None:
        self.methods = [*grouped((move.method, move) for move in self.tester.moves).values()]
        self.width = _FORBIDDEN * max([3, *map(len, self.methods)])

    def fails(self, draws: Sequence[Draw]) -> bool:
        """Whether a run fails. Raises _Stop when enough was tried."""
        try:
            return self._try(draws)
        except Exception as error:
            self.error = error
            raise _Stop from error

    def _try(self, draws: Sequence[Draw]) -> bool:
        reached, best = self.tester.reached, self.best
        if max(reached.calls, reached.runs) >= self.until:
            raise _Stop
        reached.random_runs += 1
        failure = self._failure(draws)
        if failure is None:
            return False
        if best is None:
            self.until = reached.calls + self.until // SHRINKING
        if best is None or len(failure.moves) < len(best.moves):
            self.best = failure
        if failure.hung or (best is None and not can_shorten(self.tester, failure)):
            raise _Stop
        return True

    def _failure(self, draws: Sequence[Draw]) -> Failure | None:
        with self.tester.run() as run:
            for method, number in draws:
                if method and run.failure is None and (move := self._move(run, method - 1, number)):
                    run.take(move)
        return run.failure

    def _move(self, run: Run, method: int, number: int) -> Move | None:
        """The drawn call, or the next one of its method that the code may accept."""
        oracle = self.tester.oracle
        moves = self.methods[method] if method < len(self.methods) else self.tester.waiting(run.now)
        number, insists = divmod(number, _FORBIDDEN)
        for offset in range(len(moves)):
            move = moves[(number + offset) % len(moves)]
            if (insists == _FORBIDDEN - 1 or oracle.may_accept(run.now, move)) and oracle.can_check(run.now, move):
                return move
        return None


def can_shorten(tester: Tester, failure: Failure) -> bool:
    """Whether a failure comes again with the same calls. A hang is not tried again, as each try would take long."""
    return not failure.hung and tester.along(failure.moves).failure is not None


def shortened(tester: Tester, failure: Failure) -> Failure:
    """The failure without the calls and pairs of calls that it does not need.

    Hypothesis shrinks numbers, whose meaning depends on the calls before them, so it often leaves some.
    """
    before = None
    while failure is not before and not failure.hung:
        before = failure
        for length in (8, 2, 1):
            for start in reversed(range(len(failure.moves))):
                if start + length < len(failure.moves) and not failure.hung:
                    failure = tester.along(failure.moves[:start] + failure.moves[start + length :]).failure or failure
    return failure
