"""Serial numbers increase forever, but the number of states is finite, because only their order counts."""

from typing import Any, NewType

import pytest
from support.systems.language import HOUSE, House, explore, footprint, judged, system_of, values

from clusterproof import (
    Claims,
    HeldSerial,
    Map,
    Serial,
    SpecError,
    Table,
    always,
    choose,
    claim,
    evolve,
    fresh,
    require,
    state,
    step,
)
from clusterproof.runtime.compiled import Compiled

Client = NewType("Client", str)
Key = NewType("Key", str)


@state
class Record:
    """An object with a uid."""

    uid: Serial = 0


@state
class Store:
    """A store with an increasing revision, records with uids, and the revision that each client has read."""

    revision: Serial = 0
    seen: Map[Client, HeldSerial] = Map({Client("x"): None, Client("y"): None})
    records: Table[Key, Record] = Table((Key("k"),))


def write(s: Store) -> None:
    """Change the store."""
    s.revision = fresh


def read(s: Store, x: Client) -> None:
    """Read the revision as a client."""
    s.seen[x] = s.revision


def forget(s: Store, x: Client) -> None:
    """Forget the revision that was read."""
    s.seen[x] = None


def create(s: Store) -> None:
    """Create a record, whose uid is from the same series as the revision."""
    require(not s.records)
    s.records.add(Record(uid=fresh))
    s.revision = fresh


def drop(s: Store) -> None:
    """Delete a record."""
    del s.records[choose(s.records)]


@pytest.fixture
def store() -> Compiled:
    """Return a compiled store with two clients."""
    return Compiled(system_of(write, read, forget, create, drop, start=Store()))


@step
def only_grows(before: Store, after: Store) -> Claims:
    """The revision never decreases."""
    yield claim(after.revision >= before.revision, "it grows")


def serials(compiled: Compiled, row: str) -> list[int]:
    """Return every serial number in a row."""
    roles = ("serial", "held serial")
    numbers = [compiled.schema.value_at(row, s.number) for s in compiled.schema.slots if s.role in roles]
    return [number for number in numbers if number is not None]


@pytest.mark.slow
def test_there_are_finitely_many_states(store: Compiled):
    """The number of states is finite although the store is written forever, and the numbers stay small."""
    rows = explore(store)

    assert len(rows) < 500
    assert max(max(serials(store, row)) for row in rows) < 2 * 5  # five fields hold numbers


@pytest.mark.slow
def test_fresh_is_larger_than_all_before(store: Compiled):
    """In the row that step properties read, a new serial number is larger than every number of the state before."""
    (about,) = store.property_instances(only_grows)
    issued = 0
    for row, steps in explore(store).items():
        for taken in steps.steps:
            assert store.judge(about, row, taken.raw).holds
            if taken.instance.name in ("write", "create"):
                issued += 1
                assert values(store, taken.raw)["revision"] > max(serials(store, row))

    assert issued > 10


def test_renumbering_keeps_what_can_be_compared(store: Compiled):
    """Renumbering keeps the order between every number and each held one."""
    held = [s.number for s in store.schema.slots if s.role == "held serial"]
    every = [s.number for s in store.schema.slots if s.role in ("serial", "held serial")]

    def order(row: str) -> list[int]:
        pairs = [(store.schema.value_at(row, h), store.schema.value_at(row, n)) for h in held for n in every]
        return [(a > b) - (a < b) for a, b in pairs if a is not None and b is not None]

    for steps in explore(store).values():
        for taken in steps.steps:
            assert order(taken.raw) == order(taken.row)


def test_renumbering_is_settled(store: Compiled):
    """Every reachable row is already renumbered, and renumbering it again changes nothing."""
    assert all(store.renumber(row) == row for row in explore(store))


def test_a_number_nobody_compares_makes_no_state():
    """A new serial number that nothing refers to does not create a new state."""
    compiled = Compiled(system_of(write, start=Store()))

    assert len(explore(compiled)) == 1


def test_one_step_issues_one_number():
    """All uses of `fresh` in one step get the same number."""

    def both(s: Store) -> None:
        s.revision = fresh
        s.seen[Client("x")] = s.revision

    compiled = Compiled(system_of(both, start=Store()))
    (taken, *_) = compiled.steps(compiled.initial_rows()[0]).steps
    found = values(compiled, taken.raw)

    assert found["revision"] == found["seen[x]"] > 0


def test_fresh_compares_as_the_number_it_will_be():
    """Within its step, `fresh` is larger than every number, and equal to itself."""

    def act(s: Store) -> None:
        s.revision = fresh
        require(s.revision > 10**9 and s.revision >= 0 and s.revision == fresh)
        require(10**9 < s.revision)  # noqa: SIM300  (the other way round)
        require(not s.revision < 0 and not s.revision <= 0 and s.revision <= fresh and s.revision != -1)
        s.seen[Client("y")] = None

    assert footprint(act, Store()).writes == {"seen[y]": None}
    assert repr(fresh) == str(fresh) == "fresh"
    assert len({fresh, fresh, -1}) == 2


@pytest.mark.parametrize("calculate", [lambda: fresh + 1, lambda: 1 + fresh, lambda: fresh - 1, lambda: int(fresh)])
def test_fresh_is_not_calculated_with(calculate: Any):
    """Calculating with `fresh` is refused, because its value is not known yet."""
    with pytest.raises(SpecError, match="cannot be used in calculations"):
        calculate()


def test_fresh_belongs_into_serials():
    """Assigning `fresh` to a field that is not a serial number is refused."""

    def act(c: House) -> None:
        c.notes = fresh

    with pytest.raises(SpecError, match="assigns fresh to notes, which is not a serial number"):
        footprint(act)


@state
class Odd:
    """A serial number that may be None, declared wrongly."""

    uid: Serial | None = None


def test_a_serial_that_may_be_missing_is_held():
    """A serial number that may be None must be declared as HeldSerial."""
    with pytest.raises(SpecError, match="uid: for a serial number that may be missing, write HeldSerial"):
        footprint(lambda s: None, Odd())


def test_outcomes_issue_numbers_too():
    """In `outcomes`, `fresh` is one more than the largest number in the state."""
    action = system_of(write, start=Store()).components[0].actions[0]
    start = Store(revision=3, seen=Map({Client("x"): 7, Client("y"): None}))

    assert action.outcomes(start) == {"": evolve(start, revision=8)}


def test_properties_may_compare_serials():
    """A property can compare serial numbers as numbers."""

    @always
    def nobody_reads_ahead(s: Store) -> Claims:
        """Every revision that was read had been written."""
        for x, seen in s.seen.items():
            yield claim(seen is None or seen <= s.revision, "it was written", x)

    assert judged(nobody_reads_ahead, Store()).holds
    assert HOUSE.door
