"""Names keep their objects as in Python; where a value would have to change, the error names the line."""

import copy
import functools
import inspect
import operator
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import pytest
from support.systems.language import HOUSE, A, B, C, House, Id, Lamp, footprint

from clusterproof import Component, Map, SetOf, SpecError, Table, choose, evolve, require, state
from clusterproof.errors import UserCodeError
from clusterproof.networks import Bag, Network
from clusterproof.runtime.evaluation import Evaluator
from clusterproof.runtime.schema import Schema

DARK = Lamp(size=7)


def after(act: Callable[[Any], None], start: Any = HOUSE) -> Any:
    """Return the only state after an action."""
    (changed,) = Component("tester").action(act).outcomes(start).values()
    return changed


def test_a_name_keeps_a_replaced_object():
    """Replacing an object does not change the old one, and changing the old one does not change the state."""

    def act(c: House) -> None:
        old = c.lamps[B]
        c.lamps[B] = Lamp(size=5)
        old.size += 1
        c.rooms[A] = old.size

    assert (after(act).rooms[A], after(act).lamps[B].size) == (3, 5)


def test_objects_are_swapped_with_their_names():
    """A name follows its object to another place."""

    def act(c: House) -> None:
        first = c.lamps[A]
        c.lamps[A], c.lamps[B] = c.lamps[B], c.lamps[A]
        first.size = 9

    assert dict(after(act).lamps) == {A: Lamp(size=2), B: Lamp(size=9, room=A)}


def test_a_name_that_is_not_used_reads_nothing():
    """Only what an action asks of a replaced set is a read."""

    def act(c: House) -> None:
        old, c.lit = c.lit, SetOf(c.lit.universe)
        c.door = B in old

    assert footprint(act).reads == ["lit[b]"]


def test_constants_and_defaults_stay_as_they_are():
    """An object from a constant, or one whose name is not used again, can be changed in the state."""

    def act(c: House) -> None:
        c.hall = DARK
        c.hall.size += 1
        new = Lamp(size=1)
        c.lamps[C] = new
        c.lamps[C].size += DARK.size

    assert (after(act).hall.size, after(act).lamps[C].size) == (8, 8)


def test_a_free_id_is_one_that_nothing_refers_to_now():
    """An id that a new object refers to is not handed out, and a dict can replace a Table."""

    def act(c: House) -> None:
        c.lit, c.lamps, c.hall = set(), {}, Lamp(room=A)  # type: ignore[assignment]
        c.lamps.add(Lamp())

    assert list(after(act).lamps) == [B]


def test_a_replaced_object_and_the_new_one_are_different_choices():
    """The labels of the steps tell them apart, so that a trace can be replayed."""

    def act(c: House) -> None:
        old, c.hall = c.hall, Lamp(size=3)
        choose([old, c.hall]).size += 1

    assert sorted(each.hall.size for each in Component("tester").action(act).outcomes(HOUSE).values()) == [3, 4]


def test_a_cache_sees_values():
    """A cached function of a record is right in every state, also for values with the same hash."""
    size_of = functools.cache(lambda lamp: lamp.size)

    def act(c: House) -> None:
        c.rooms[A] = size_of(c.hall)

    schema, action = Schema(HOUSE), Component("tester").action(act)
    evaluator, found = Evaluator(schema), []
    for size in (-1, -2, -1):
        (outcome,) = evaluator.run_action(action, (), schema.row(evolve(HOUSE, hall=Lamp(size=size))), "act").outcomes
        found += [schema.decode[slot][ord(character)] for slot, character in outcome.writes]

    assert found == [-1, -2, -1]


def test_the_type_of_a_record_makes_a_new_one():
    """`type(self)(...)` in a method does not assign to the state."""

    def act(c: House) -> None:
        c.lamps[C] = type(c.hall)(size=4)

    assert (after(act).hall, after(act).lamps[C]) == (HOUSE.hall, Lamp(size=4))


@state
class Parcel:
    """A message with a record."""

    sender: Id
    to: Id
    lamp: Lamp


@state
class Shop:
    """A record, and messages."""

    lamp: Lamp = Lamp()
    stock: Map[Id, Lamp] = Map({A: Lamp()})
    sent: Bag[Parcel] = frozenset()


def test_a_message_holds_a_copy_of_a_record():
    """A record that changes after it was sent is unchanged in the message."""
    network = Network("sent")

    def act(s: Shop) -> None:
        network.send(s, Parcel(sender=A, to=B, lamp=s.lamp))
        s.lamp.size += 1
        network.send(s, Parcel(sender=A, to=B, lamp=s.lamp))

    assert [each.lamp for each in network.waiting(after(act, Shop()))] == [Lamp(size=0), Lamp(size=1)]


class Ledger:
    """An ordinary class."""

    def __init__(self) -> None:
        self.total, self.entries = 0, [1]

    @functools.cached_property
    def first(self) -> int:
        """A cache."""
        return self.entries[0]


def test_an_object_of_an_ordinary_class_is_a_constant():
    """An object without @state can be read, and a change is an error because it would be no step."""

    def read(c: Any) -> None:
        c.rooms[A] = c.notes[0].first + 4

    def count(c: Any) -> None:
        c.notes[0].total += 1

    def append(c: Any) -> None:
        c.notes[0].entries.append(2)

    assert after(read, evolve(HOUSE, notes=(Ledger(),))).rooms[A] == 5
    for act in (count, append):
        with pytest.raises(SpecError, match=rf"changes an object in notes(.|\n)*:{act.__code__.co_firstlineno}$"):
            after(act, evolve(HOUSE, notes=(Ledger(),)))


# --- what Python would do, and a state cannot


def two_places(c: House) -> None:
    c.hall = c.lamps[A]  # here
    c.hall.size = 1


def a_new_object_changes(c: House) -> None:
    c.hall = new = Lamp()
    new.size = 1  # here


def its_place_changes(c: House) -> None:
    c.hall = new = Lamp()
    c.hall.size = 1  # here
    c.rooms[A] = new.size


def its_place_changes_in_a_helper(c: House) -> None:
    def grow() -> None:
        c.hall.size += 1  # here

    kept = {"new": [Lamp()]}
    for _ in range(2):
        c.rooms[A], c.hall = kept["new"][0].size, kept["new"][0]
        grow()


def one_value_in_two_places(c: House) -> None:
    c.lamps[A] = c.lamps[B] = Lamp()
    c.lamps[A].size = 1  # here


def an_assigned_set_changes(c: Any) -> None:
    c.lit = members = set()  # here
    members.add(A)
    require(A in c.lit)


def a_stored_record_changes(c: House) -> None:
    c.notes = (c.hall,)
    c.hall.size = 1  # here


def a_shallow_copy_changes(c: House) -> None:
    before = copy.copy(c.lamps)
    c.lamps[A].size = 1  # here
    c.rooms[A] = before[A].size


def a_copied_set_changes(c: House) -> None:
    teams = [copy.copy(c.lit)]
    for team in teams:
        team -= {A}  # here
    c.door = A in teams[0]


def a_combined_set_changes(c: House) -> None:
    teams = [({A, C} - c.lit) | {B}]
    for team in teams:
        team -= {C}  # here
    c.door = C in teams[0]


def an_operator_as_a_function(c: House) -> None:
    operator.isub({A}, c.lit)  # here


def a_replaced_table_grows(c: House) -> None:
    old, c.lamps = c.lamps, Table(c.lamps.ids)
    old.add(Lamp())  # here


def the_error_is_caught(c: House) -> None:
    c.notes = c.hall
    with suppress(Exception):
        c.hall.size = 1  # here


@pytest.mark.parametrize(
    "act",
    [
        *(two_places, a_new_object_changes, its_place_changes, its_place_changes_in_a_helper, one_value_in_two_places),
        *(an_assigned_set_changes, a_stored_record_changes, a_shallow_copy_changes, a_copied_set_changes),
        *(a_combined_set_changes, an_operator_as_a_function, a_replaced_table_grows, the_error_is_caught),
    ],
)
def test_the_error_names_the_line(act: Callable[[Any], None]):
    """An action that would mean something else than in Python is an error."""
    lines, first = inspect.getsourcelines(act)
    (number,) = [first + n for n, line in enumerate(lines) if "# here" in line]

    with pytest.raises((SpecError, UserCodeError), match=rf"\n  .+\n  at test_aliases\.py:{number}$"):
        footprint(act)


def test_a_copied_set_with_one_name_can_be_combined():
    """`-=` on a copy that has no other name is the same as in Python."""

    def act(c: House) -> None:
        rest = copy.copy(c.lit)
        rest -= {A}
        c.lit = rest

    assert after(act).lit == {B}


def test_a_set_in_a_new_message_has_an_order():
    """A frozenset inside a member is sorted when it is stored, also if the set around it is sorted already."""

    def act(c: Any) -> None:
        c.notes = frozenset()
        c.notes |= {(frozenset({B, A}),)}
        c.owner = choose(next(iter(c.notes))[0])

    assert [label for label, _ in footprint(act).outcomes] == [A, B]
