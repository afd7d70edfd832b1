"""Counterexamples in the example database: what is written and read."""

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st
from hypothesis.database import InMemoryExampleDatabase
from support.systems.small import nothing_is_lost, shop
from unit.checker.explore.contexts import context_of, example_of

from clusterproof.checker.explore.database import CounterexampleStore, StoredCounterexample

steps = st.lists(st.tuples(st.text(), st.text()), max_size=5).map(tuple)


@st.composite
def remembered(draw: st.DrawFn) -> StoredCounterexample:
    """Draw any counterexample that can be stored."""
    taken = draw(steps)
    return StoredCounterexample(
        settings=draw(st.dictionaries(st.text(), st.text(), max_size=3)),
        start=draw(st.integers(0, 10**6)),
        says=draw(st.text()),
        steps=taken,
        stem=draw(st.integers(0, len(taken))),
    )


@pytest.mark.slow
@given(remembered())
def test_what_is_kept_is_read(kept):
    """A stored counterexample is read without a change."""
    assert StoredCounterexample.from_bytes(kept.to_bytes()) == kept


json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(),
    lambda inner: st.lists(inner, max_size=7) | st.dictionaries(st.text(), inner, max_size=7),
)


@pytest.mark.slow
@given(st.binary() | json_values.map(lambda value: json.dumps(value).encode()))
def test_garbage_is_no_memory(data):
    """Unrelated data in the database is ignored without an error."""
    assert StoredCounterexample.from_bytes(data) is None


@pytest.mark.parametrize(
    "fields",
    [
        [2, {}, 0, "says", [["a", ""]], 0],
        [1, [], 0, "says", [["a", ""]], 0],
        [1, {}, -1, "says", [["a", ""]], 0],
        [1, {}, True, "says", [["a", ""]], 0],
        [1, {}, 0, None, [["a", ""]], 0],
        [1, {}, 0, "says", [["a"]], 0],
        [1, {}, 0, "says", [["a", 1]], 0],
        [1, {}, 0, "says", "steps", 0],
        [1, {}, 0, "says", [["a", ""]], 2],
        [1, {}, 0, "says", [["a", ""]], 1.0],
        "123456",
        {"1": 0, "2": 0, "3": 0, "4": 0, "5": 0, "6": 0},
    ],
    ids=str,
)
def test_what_is_nearly_well_formed_is_no_memory(fields):
    """An entry with a single wrong field is ignored."""
    assert StoredCounterexample.from_bytes(json.dumps(fields).encode()) is None


@pytest.mark.parametrize("data", [b"[" * 100_000, b" " * (1 << 21), b"\xff\xfe", b"[1" + b"0" * 10_000 + b"]"])
def test_hostile_bytes_are_no_memory(data):
    """Entries that are too deep, too long, or wrongly encoded are ignored."""
    assert StoredCounterexample.from_bytes(data) is None


def test_a_memory_is_of_one_system_property_and_object():
    """A counterexample is found only for its system, property and object, and can be deleted."""
    database = InMemoryExampleDatabase()
    memory = CounterexampleStore(database, "shop")
    example = example_of(context_of(shop(nothing_is_lost)), "worker[j0].start() machine.crash()", "no job is lost")
    memory.keep(example, {"n": "2"}, 0)
    ((data, kept),) = memory.recall("nothing-is-lost", "")

    assert kept.steps == (("worker[j0].start()", ""), ("machine.crash()", ""))
    assert (kept.settings, kept.start, kept.stem, kept.says) == ({"n": "2"}, 0, 2, "no job is lost")
    assert list(CounterexampleStore(database, "box").recall("nothing-is-lost", "")) == []
    assert list(memory.recall("nothing-is-lost", "j0")) == []

    memory.forget("nothing-is-lost", "", data)

    assert list(memory.recall("nothing-is-lost", "")) == []


def test_what_cannot_be_read_is_kept():
    """Unreadable entries stay, also those of a later format, and the others are still read."""
    database = InMemoryExampleDatabase()
    memory = CounterexampleStore(database, "shop")
    example = example_of(context_of(shop(nothing_is_lost)), "worker[j0].start() machine.crash()", "no job is lost")
    memory.keep(example, {}, 0)
    (key,) = database.data
    unread = {b"garbage", b'[2, {}, 0, "no job is lost", [], 0]'}
    for data in unread:
        database.save(key, data)

    assert len(list(memory.recall("nothing-is-lost", ""))) == 1
    assert unread < database.data[key]
