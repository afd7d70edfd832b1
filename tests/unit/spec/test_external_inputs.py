"""What functions use besides the state: changing values are refused, and others are listed as assumptions."""

# ruff: noqa: A001, A006, DTZ005, PLC3002, PLW0603, PTH123  (what specifications should not do)
from __future__ import annotations

import os
import random
import time
from collections.abc import Callable
from datetime import datetime
from random import choice
from typing import Any

import pytest

from clusterproof.runtime.built_in import ExternalInputs, external_inputs_of, purity_assumptions

DICE = random.Random(0)
KNOWN: dict[int, int] = {}
SIZES = [1, 2, 3]
calls = 0


def by_module(_s: Any) -> float:
    return random.random()


def by_name(_s: Any) -> int:
    return choice(SIZES)


def by_a_generator(_s: Any) -> int:
    return DICE.randint(0, 1)


def by_an_import(_s: Any) -> float:
    import random as dice

    return dice.random()


def by_the_clock(_s: Any) -> float:
    return time.monotonic()


def by_the_date(_s: Any) -> int:
    return datetime.now().second


def by_address(s: Any) -> int:
    return id(s)


def by_another_function(s: Any) -> list[float]:
    return [by_module(s) for _ in range(2)]


@pytest.mark.parametrize(
    ("function", "calls"),
    [
        (by_module, "random.random"),
        (by_name, "choice"),
        (by_a_generator, "DICE.randint"),
        (by_an_import, "dice.random"),
        (by_the_clock, "time.monotonic"),
        (by_the_date, "datetime.now"),
        (by_address, "id"),
        (by_another_function, "random.random"),
    ],
)
def test_what_changes_each_time_is_named(function: Callable[[Any], Any], calls: str) -> None:
    """Random numbers, clocks and addresses are found however they are accessed, and named as in the source."""
    assert external_inputs_of(function).nondeterministic == calls


def with_names_of_its_own(s: Any) -> object:
    open = s.door
    return open, [id for id in s.ids if id > 0], (lambda input: input)(s), len(SIZES), SIZES[0], KNOWN.get(1)


def test_names_of_their_own_mean_nothing() -> None:
    """Local variables with the names of such functions, and constants that are only read, are accepted."""
    assert external_inputs_of(with_names_of_its_own) == ExternalInputs()


def with_a_memory(s: Any) -> object:
    KNOWN[1] = s.size
    SIZES.append(s.size)
    return os.environ["HOME"], open(s.name)


def with_a_count(_s: Any) -> None:
    global calls
    calls += 1


def test_what_may_stay_the_same_is_told() -> None:
    """Files, the environment and changed globals are accepted, and listed as assumptions."""
    assert purity_assumptions([with_a_memory, with_a_count]) == (
        "with_a_memory uses os.environ, which may be different elsewhere",
        "with_a_memory uses open, which may be different elsewhere",
        "with_a_memory changes KNOWN, which is assumed to make no difference",
        "with_a_memory changes SIZES, which is assumed to make no difference",
        "with_a_count changes calls, which is assumed to make no difference",
    )
