"""A random search on several cores: it has the results of one core, also if a process dies."""

import os
import sys
import time
from typing import Any

import attrs
import pytest
from support.systems.deep_bugs import lock
from support.systems.small import all_is_done, count, divide, numbers, retry, shop, small, two_claims

from clusterproof import Bounds
from clusterproof.checker.explore import explore_system, rounds, scopes, workers
from clusterproof.checker.explore.profiles import Profile
from clusterproof.checker.explore.rounds import LONGEST_ROUND, Rounds
from clusterproof.checker.explore.workers import Workers
from clusterproof.checker.results.result import CheckResult

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="elsewhere, a random search uses one core")

SHORT: dict[str, Any] = {"seed": 3, "examples": 14, "steps": 20, "show": 2}


@pytest.fixture(autouse=True)
def with_processes(monkeypatch):
    """Start processes although the test runner may have threads."""
    monkeypatch.setattr(workers, "processes_for", min)


def timeless(result: CheckResult) -> CheckResult:
    """Return a result without its measurements."""
    return attrs.evolve(result, seconds=0.0, peak_mib=0.0, coverage=attrs.evolve(result.coverage, seconds=0.0))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("make", "options"),
    [
        (lambda: shop(two_claims, all_is_done, jobs=3, without=[retry]), SHORT),
        (lambda: shop(all_is_done, jobs=4), {**SHORT, "bounds": Bounds(states=150)}),
        (lambda: numbers(small, only=[count, divide]), SHORT),
        (lock, {"seed": 2, "steps": 20, "stop_at_first": True}),
    ],
    ids=["findings", "a bound", "an exception", "a deep bug"],
)
def test_the_number_of_cores_changes_nothing(make, options):
    """Verdicts, traces and counts are the same with one process and with three."""
    one, three = (timeless(explore_system(make(), workers=count, **options)) for count in (1, 3))

    assert one == three


@pytest.mark.slow
def test_other_processes_take_their_rounds(monkeypatch):
    """With two processes, the first one takes only every second round."""
    taken, take = [], workers.Rounds.take
    monkeypatch.setattr(workers.Rounds, "take", lambda self, number: taken.append(number) or take(self, number))
    result = explore_system(shop(all_is_done, jobs=3), workers=2, **SHORT)

    assert (taken, result.coverage.examples) == ([0, 2], 14)


@pytest.mark.slow
def test_the_rounds_of_a_dead_process_are_repeated(monkeypatch):
    """If a process dies within a round, the first one does the rest, with the same result."""
    share = Workers._share

    def dying(self, first, count):
        for number, numbered in enumerate(share(self, first, count)):
            if first and number == 9:
                raise MemoryError
            yield numbered

    expected = timeless(explore_system(shop(all_is_done, jobs=3), **SHORT))
    monkeypatch.setattr(Workers, "_share", dying)

    assert timeless(explore_system(shop(all_is_done, jobs=3), workers=2, **SHORT)) == expected


@pytest.mark.slow
def test_reports_do_not_pile_up(monkeypatch):
    """If the first process is slow, it accepts few reports beyond the next round of another, with the same result."""
    options, queue, leads = {**SHORT, "examples": 40, "steps": 5}, Workers._queue, []

    def slow(self, number, report):
        leads.append(number - self._round if number % 2 else 0)
        time.sleep(0.3 if len(leads) == 1 else 0)
        queue(self, number, report)

    monkeypatch.setattr(rounds, "LONGEST_ROUND", 4)
    expected = timeless(explore_system(shop(all_is_done, jobs=3), **options))
    monkeypatch.setattr(workers, "MAX_UNSENT", 40)
    monkeypatch.setattr(workers, "EVERY_SECONDS", 0.002)
    monkeypatch.setattr(Workers, "_queue", slow)

    assert timeless(explore_system(shop(all_is_done, jobs=3), workers=2, **options)) == expected
    assert max(leads) <= 5  # of 9


@pytest.mark.slow
def test_no_process_is_left(monkeypatch):
    """The other processes end with the search, also if it stops early."""
    children, close = [], Workers.close
    monkeypatch.setattr(Workers, "close", lambda self: children.extend(c.pid for c in self._children) or close(self))
    explore_system(shop(two_claims), workers=2, seed=1, stop_at_first=True)

    with pytest.raises(ProcessLookupError):
        os.kill(*children, 0)


@pytest.mark.slow
def test_forgotten_values_change_nothing(monkeypatch):
    """A search that begins each round with empty caches has the same result."""
    expected = timeless(explore_system(shop(two_claims, all_is_done, jobs=3), **SHORT))
    monkeypatch.setattr(scopes, "MANY_VALUES", 0)

    assert timeless(explore_system(shop(two_claims, all_is_done, jobs=3), **SHORT)) == expected


def test_rounds_grow_up_to_a_limit():
    """The rounds have all examples between them, and each has twice as many as the one before."""

    def round_sizes(examples: int) -> list[int]:
        return Rounds(contexts=None, profile=Profile(examples=examples), seed=0, shows=False).planned

    assert round_sizes(30) == [4, 8, 16, 2]
    assert (sum(round_sizes(5000)), max(round_sizes(5000))) == (5000, LONGEST_ROUND)
