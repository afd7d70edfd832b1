"""Histories of registers and queues, and whether they are linearizable."""

from itertools import permutations
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof import SpecError
from clusterproof.linearizability import History, answered, called, is_linearizable, linearizable, queue, register

WRITE, WROTE, READ = ("a", "write", 1), ("a", "answer", None), ("b", "read", None)
PUT, TAKE = ("a", "put", 1), ("b", "take", None)


def history_of(*events: tuple[str, str, Any]) -> History[str, int]:
    """Return the history of these calls and answers."""
    history: History[str, int] = ()
    for client, name, value in events:
        history = answered(history, client, value) if name == "answer" else called(history, client, name, value)
    return history


@pytest.mark.parametrize(
    ("events", "specified", "expected"),
    [
        ((), register(0), True),
        ((WRITE, WROTE, READ, ("b", "answer", 0)), register(0), False),
        ((WRITE, READ, WROTE, ("b", "answer", 0)), register(0), True),
        ((WRITE, READ, ("b", "answer", 0)), register(0), True),
        ((WRITE, READ, ("b", "answer", 1)), register(0), True),
        ((READ, ("b", "answer", 1), WRITE), register(0), False),
        ((PUT, WROTE, TAKE, ("b", "answer", 1)), queue(), True),
        ((PUT, WROTE, TAKE, ("b", "answer", None)), queue(), False),
    ],
)
def test_known_histories(events: Any, specified: Any, expected: bool):
    """An old value may be read until the write is answered, and unanswered calls may have had their effect."""
    assert is_linearizable(history_of(*events), specified) is expected


events = st.lists(st.tuples(st.sampled_from("abc"), st.sampled_from(("write", "read")), st.integers(0, 1)), max_size=8)


@given(events)
def test_orders_are_tried_like_all_permutations(drawn: list[tuple[str, str, int]]):
    """The search agrees with trying every order of every subset of the unanswered calls."""
    happened: list[tuple[str, str, Any]] = []
    waiting: dict[str, str] = {}
    for client, operation, value in drawn:
        if client in waiting:
            happened.append((client, "answer", value if waiting.pop(client) == "read" else None))
        else:
            waiting[client] = operation
            happened.append((client, operation, value if operation == "write" else None))

    assert is_linearizable(history_of(*happened), register(0)) is by_permutations(happened)


def by_permutations(history: list[tuple[str, str, Any]]) -> bool:
    """Return whether any order of the operations explains the history."""
    calls = []
    for begin, (client, name, argument) in enumerate(history):
        if name != "answer":
            end, result = next(
                ((at, h[2]) for at, h in enumerate(history) if at > begin and h[0] == client), (99, None)
            )
            calls.append((begin, end, name, argument, result))
    done = [call for call in calls if call[1] < 99]
    open_ones = [call for call in calls if call[1] == 99]
    for number in range(2 ** len(open_ones)):
        chosen = done + [call for bit, call in enumerate(open_ones) if number >> bit & 1]
        for order in permutations(chosen):
            in_time = all(not later[1] < earlier[0] for at, earlier in enumerate(order) for later in order[at + 1 :])
            if in_time and _answers(order):
                return True
    return False


def _answers(order: Any) -> bool:
    value = 0
    for _, end, name, argument, result in order:
        value = argument if name == "write" else value
        if name == "read" and end < 99 and result != value:
            return False
    return True


def test_the_operations_are_shown():
    """A violated claim lists the operations with their times, and an impossible history is refused."""
    made = linearizable(history_of(WRITE, WROTE, READ, ("b", "answer", 0)), register(0))

    assert made.about == ("1-2 a: write(1) -> ok", "3-4 b: read() -> 0")
    with pytest.raises(SpecError, match="still waits for an answer"):
        called(history_of(READ), "b", "read")
    with pytest.raises(SpecError, match="gets an answer without a call"):
        answered((), "a")
