"""How many cases tests run, and from which seeds random tests draw them.

A random test names its full number of cases. Every run draws a quarter of them from fixed seeds. The profiles `full`
and `thorough` add further cases from TEST_SEED. Because they keep the fixed quarter, a test may rely on what occurs in
it. A test with many listed cases may also leave some of them to these two profiles.
"""

import os
from collections.abc import Callable, Iterable
from itertools import cycle, islice, product
from math import ceil
from typing import Any

import pytest
from hypothesis import HealthCheck, given, seed, settings
from hypothesis.strategies import SearchStrategy

USUAL_EXAMPLES = 30
"""For a test that names no number of its own. Such a test is cheap, so every run draws them all."""

FACTORS = {"full": 1, "thorough": 10}
"""By profile, how many times the full number is drawn from TEST_SEED."""

SEED_VARIABLE = "TEST_SEED"


def is_thorough() -> bool:
    """Return whether this is a thorough run."""
    return settings.get_current_profile_name() == "thorough"


def only_if_thorough(*cases: Any) -> tuple[Any, ...]:
    """Return further cases of a claim that other cases test in every run; none unless the run is thorough."""
    return cases if is_thorough() else ()


def only_if_full(*cases: Any) -> tuple[Any, ...]:
    """Return further cases of a claim that other cases test in every run; none unless the run is full or thorough."""
    return cases if settings.get_current_profile_name() in FACTORS else ()


def all_if_full(cases: Iterable[Any], *, always: Iterable[Any]) -> list[Any]:
    """Return the cases that always run, and the rest of a table only if the run is full or thorough."""
    return list(dict.fromkeys((*always, *only_if_full(*cases))))


def pairs(firsts: Iterable[Any], seconds: Iterable[Any]) -> list[Any]:
    """Return pairs in which each value occurs, and all pairs only if the run is full or thorough."""
    rows, columns = [*firsts], [*seconds]
    diagonal = islice(zip(cycle(rows), cycle(columns)), max(len(rows), len(columns)))
    return all_if_full(product(rows, columns), always=diagonal)


def skip_unless_full() -> pytest.MarkDecorator:
    """Return the mark for a costly test whose code a cheaper test guards in every run."""
    return pytest.mark.skipif(not only_if_full(True), reason="needs `--hypothesis-profile full`")


def every_fourth(cases: Iterable[Any]) -> list[Any]:
    """Return the first case and every fourth after it, in sorted order, so that each run chooses the same."""
    return sorted(cases)[::4]


def run_seed() -> int:
    """Return the seed of the further cases."""
    return int(os.environ.get(SEED_VARIABLE) or 0)


def quarter(full: int) -> int:
    """Return the number of fixed cases, which come first; at least two, as Hypothesis begins with its simplest."""
    return min(full, max(ceil(full / 4), 2))


def _further(full: int) -> int:
    return full * FACTORS.get(settings.get_current_profile_name(), 0)


def scaled(full: int) -> int:
    """Return the number of cases in this run, for a test that does not count their kinds."""
    return _further(full) or quarter(full)


def minimum(full: int) -> int:
    """Return how often something must occur in this run, given its minimum among the full number of cases.

    The further cases count only with a third, because nobody has seen them, and bad luck must not fail a test.
    """
    return ceil(full / 4) + _further(full) // 3


def seeds(full: int, *named: int) -> list[int]:
    """Return a seed for each case of this run. named: those of every run, whose cases are rare or have once failed."""
    first_further = quarter(full) + run_seed()
    return sorted({*range(quarter(full)), *named, *range(first_further, first_further + _further(full))})


def fixed(examples: int, **others: Any) -> settings:
    """Return Hypothesis settings with the same number of examples under every profile, as a planted defect needs."""
    checks = (HealthCheck.too_slow, HealthCheck.data_too_large, HealthCheck.function_scoped_fixture)
    usual = {"derandomize": True, "deadline": None, "database": None, "suppress_health_check": checks}
    return settings(max_examples=examples, **(usual | others))


def repeated(full: int, **others: Any) -> settings:
    """Return Hypothesis settings for a test with `@given`. Its examples are the same until TEST_SEED changes."""
    return fixed(scaled(full), **others)


def for_drawn(full: int, *strategies: SearchStrategy[Any], fixed_seed: int = 0, **others: Any) -> Callable[..., Any]:
    """Return a decorator like `given`, for a function inside a test that counts the kinds of its examples.

    fixed_seed: that of the fixed quarter. Choose one with which each wanted kind occurs.
    others: Hypothesis settings.
    """

    def decorate(function: Callable[..., None]) -> Callable[[], None]:
        def draw() -> None:
            for examples, chosen in ((quarter(full), fixed_seed), (_further(full), f"{fixed_seed} {run_seed()}")):
                if examples:
                    seed(chosen)(fixed(examples, **others)(given(*strategies)(function)))()

        return draw

    return decorate
