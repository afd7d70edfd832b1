"""`require_change` and `Table.recompute`: the checker compares, so that an action need not read its own fields."""

from collections.abc import Callable
from typing import NewType

import pytest

from clusterproof import Component, SpecError, System, Table, choose, require_change, state
from clusterproof.runtime.compiled import Compiled

Key = NewType("Key", int)
KEYS = Key(0), Key(1), Key(2)


@state
class Entry:
    """A number."""

    value: int = 0


@state
class Ledger:
    """A number, what follows from it, and how often that was written."""

    source: int = 0
    total: int = 0
    writes: int = 0
    last: Entry = Entry()
    entries: Table[Key, Entry] = Table(KEYS)


def run(function: Callable[[Ledger], None], start: Ledger) -> tuple[list[Ledger], set[str]]:
    """Return the states after an action, and the fields that the function itself has read."""
    component = Component("c")
    component.action(function)
    compiled = Compiled(System(start, components=[component]))
    (row,) = compiled.initial_rows()
    inputs = compiled.evaluate(row, compiled.instances[0]).inputs
    after = [compiled.schema.state(step.row) for step in compiled.steps(row).steps]
    return after, {compiled.schema.slots[slot].path for slot in inputs}


def add_up(s: Ledger) -> None:
    """Write the total if it is out of date."""
    s.total = 2 * s.source
    require_change()
    s.writes = 1


@pytest.mark.parametrize(("total", "after"), [(2, []), (5, [Ledger(source=1, total=2, writes=1)])])
def test_later_writes_need_a_change(total, after):
    """What follows `require_change` happens only with a change, and the comparison is no read of the function."""
    assert run(add_up, Ledger(source=1, total=total)) == (after, {"source"})


def test_a_read_of_the_function_counts():
    """A field that the function reads itself is an input, although it is compared, too."""

    def highest(s: Ledger) -> None:
        s.total = max(s.total, s.source)
        require_change()

    assert run(highest, Ledger()) == ([], {"source", "total"})


def test_a_replaced_record_is_compared():
    """A new record counts as assigned, and each choice is compared by itself."""

    def replace(s: Ledger) -> None:
        s.last = Entry(value=choose((0, 1)))
        require_change()
        s.writes = 1

    assert run(replace, Ledger())[0] == [Ledger(last=Entry(value=1), writes=1)]


def below(key: Key, s: Ledger) -> Entry | None:
    """Return an entry for each key below the source."""
    return Entry(value=s.source) if key < s.source else None


def enter(s: Ledger) -> None:
    """Recompute all entries."""
    s.entries.recompute(below, s)


def test_entries_are_added_changed_and_deleted():
    """`recompute` leaves the wanted entries, whatever was there, and the function reads none of them."""
    start = Ledger(source=2, entries=Table(KEYS, {KEYS[1]: Entry(value=7), KEYS[2]: Entry()}))
    wanted = Ledger(source=2, entries=Table(KEYS, {key: Entry(value=2) for key in KEYS[:2]}))

    assert run(enter, start) == ([wanted], {"source"})
    assert run(enter, wanted) == ([], {"source"})


def test_a_count_of_the_same_table_is_a_read():
    """Entries that the function counts are inputs."""

    def count_first(s: Ledger) -> None:
        s.total = len(s.entries)
        enter(s)

    assert "entries[0]" in run(count_first, Ledger())[1]


def test_a_function_may_not_read_its_table():
    """An entry that depends on the Table itself is refused."""

    def keep(s: Ledger) -> None:
        s.entries.recompute(lambda key, s: Entry() if key in s.entries else None, s)

    with pytest.raises(SpecError, match="reads the Table itself"):
        run(keep, Ledger())


def test_misplaced_calls():
    """`require_change` is refused outside an action, and for a second time."""

    def twice(s: Ledger) -> None:
        add_up(s)
        require_change()

    with pytest.raises(SpecError, match="outside an action"):
        require_change()
    with pytest.raises(SpecError, match="called twice"):
        run(twice, Ledger())
