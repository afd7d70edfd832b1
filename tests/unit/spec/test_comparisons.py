"""Comparing a place before and after a step shows nothing of its value, as long as it is the same."""

from collections.abc import Callable
from typing import Any

import pytest
from support.systems.language import HOUSE, A, B, C, House, Lamp

from clusterproof import Claims, Table, claim, evolve, step
from clusterproof.runtime.evaluation import Evaluator, Judgement
from clusterproof.runtime.schema import Schema

SMALLER = evolve(HOUSE, lamps=Table((A, B, C), {A: HOUSE.lamps[A], B: Lamp(size=1)}))
"""The same house with a smaller lamp b."""

COMPARISONS: dict[str, tuple[Callable[[Any, Any], object], House, set[str]]] = {
    "an object": (lambda one, other: one.hall == other.hall, SMALLER, {"hall"}),
    "a Map": (lambda one, other: one.rooms == other.rooms, SMALLER, {"rooms"}),
    "a SetOf": (lambda one, other: one.lit == other.lit, SMALLER, {"lit"}),
    "a Table": (lambda one, other: one.lamps == other.lamps, HOUSE, {"lamps"}),
    "everything": (lambda one, other: one == other, HOUSE, {"door", "hall", "lamps", "rooms", "lit", "notes", "owner"}),
    "an object, twice": (lambda one, other: one.hall == other.hall and other.hall == one.hall, HOUSE, {"hall"}),
    "what has changed": (lambda one, other: one.lamps[B] == other.lamps[B], SMALLER, set()),
    "a value": (lambda one, other: one.hall.size == other.hall.size, HOUSE, set()),
    "another place": (lambda one, other: one.lamps[A] == other.lamps[B], HOUSE, set()),
    "itself": (lambda one, _: one.hall == one.hall, HOUSE, set()),
    "and then read": (lambda one, other: one.rooms == other.rooms and other.rooms[A] == 1, HOUSE, {"rooms"}),
}
"""What a property compares, the house after the step, and the fields whose values make no difference."""


def judgement(look: Callable[[Any, Any], object], after: House) -> tuple[Judgement, Schema]:
    """Return what a property says that looks at HOUSE and another house."""

    @step
    def looks(before: House, after: House) -> Claims:
        yield claim(bool(look(before, after)), "it looks right")

    schema = Schema(HOUSE)
    return Evaluator(schema).judge(looks, (), schema.row(HOUSE), schema.row(after)), schema


@pytest.mark.parametrize("what", COMPARISONS)
def test_only_compared(what):
    """What is equal before and after a step, and only compared, is known to make no difference."""
    look, after, fields = COMPARISONS[what]

    found, schema = judgement(look, after)

    slots = schema.slots
    assert {slots[slot % len(slots)].path.partition("[")[0].partition(".")[0] for slot in found.unchanged} == fields
    assert found.unchanged <= {*found.reads}


def test_read_after_comparing():
    """A value that is also read makes a difference, in the state that it was read in."""
    found, schema = judgement(lambda one, other: one.rooms == other.rooms and other.rooms[A] == 1, HOUSE)

    after = {schema.slots[slot - len(schema.slots)].path for slot in found.unchanged if slot >= len(schema.slots)}
    assert after == {"rooms[b]", "rooms[c]"}
