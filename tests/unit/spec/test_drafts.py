"""Actions assign to a draft, which collects their writes and returns them when they are read."""

import copy
import operator
from typing import Any, NewType

import attrs
import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.systems.language import HOUSE, A, B, C, Color, House, Id, Lamp, explore, footprint, system_of, values

from clusterproof import Map, SetOf, SpecError, System, Table, Timer, choose, evolve, field, require, state, unbounded
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled


@pytest.mark.parametrize(
    ("path", "value"),
    [
        ("door", False),
        ("owner", A),
        ("owner", None),
        ("notes", (1, "x")),
        ("notes", None),
        ("notes", 0),
        ("door", True),
    ],
)
def test_every_write_is_in_the_footprint(path: str, value: object):
    """Every assignment is recorded as a write, even of None or of the old value."""

    def act(c: House) -> None:
        setattr(c, path, value)

    found = footprint(act)

    assert found.writes == {path: value}
    assert found.reads == []


def test_none_over_a_value_is_written():
    """Setting a field of an object to None is recorded as a write of None."""

    def act(c: House) -> None:
        c.lamps[A].room = None

    assert footprint(act).writes == {"lamps[a].room": None}


def test_collections_write_their_entries():
    """Each entry of a Map and each member of a SetOf is a separate slot."""

    def act(c: House) -> None:
        c.rooms[B] = 9
        c.lit.add(C)
        c.lit.discard(A)

    found = footprint(act)

    assert found.writes == {"rooms[b]": 9, "lit[c]": True, "lit[a]": False}
    assert found.reads == []


def test_a_new_object_writes_all_its_fields():
    """Creating an object writes all its fields and reads nothing."""

    def act(c: House) -> None:
        c.lamps[C] = Lamp(size=4)

    found = footprint(act)

    assert found.writes == {
        "lamps[c]": True, "lamps[c].color": Color.RED, "lamps[c].size": 4, "lamps[c].room": None,
    }  # fmt: skip
    assert found.reads == []


def test_whole_collections_can_be_assigned():
    """A whole collection with the same ids can be assigned, which removes missing entries."""

    def act(c: House) -> None:
        c.lit = SetOf(c.lit.universe, (C,))
        c.rooms = Map({A: 0, B: 0, C: 0})
        c.lamps = Table((A, B, C), {B: Lamp()})

    writes = footprint(act).writes

    assert [writes[f"lit[{i}]"] for i in "abc"] == [False, False, True]
    assert [writes[f"rooms[{i}]"] for i in "abc"] == [0, 0, 0]
    assert [writes[f"lamps[{i}]"] for i in "abc"] == [False, True, False]


def test_what_was_written_is_read_back_and_is_no_read():
    """An action reads its own writes, which are not recorded as reads."""

    def act(c: House) -> None:
        c.hall.size = 5
        c.hall.size += 1
        c.lit.add(C)
        require(c.hall.size == 6 and C in c.lit)
        c.lamps[C] = Lamp(size=3)
        c.lamps[C].size += c.hall.size
        del c.lamps[A]
        require(c.lamps.get(A) is None and list(c.lamps) == [B, C])

    found = footprint(act)

    assert found.reads == ["lamps[a]", "lamps[b]"]  # `del` asks whether its object exists
    assert found.writes["lamps[c].size"] == 9


def test_an_alias_is_the_same_place():
    """Assigning to a field of a local variable changes the object in the state."""

    def act(c: House) -> None:
        lamp = c.lamps[A]
        lamp.color = Color.BLUE
        require(c.lamps[A].color is Color.BLUE)

    assert footprint(act).writes == {"lamps[a].color": Color.BLUE}


def absent_fields(compiled: Compiled, row: str) -> dict[str, Any]:
    """Return the fields of lamp a."""
    return {path: value for path, value in values(compiled, row).items() if path.startswith("lamps[a].")}


def test_absent_objects_have_one_encoding():
    """States with a missing object have equal rows, however the object was removed."""

    def change(c: House) -> None:
        require(A in c.lamps)
        c.lamps[A].size = 3

    def drop(c: House) -> None:
        require(A in c.lamps)
        del c.lamps[A]

    def replace(c: House) -> None:
        c.lamps = Table((A, B, C), {B: Lamp(size=2)})

    compiled = Compiled(system_of(change, drop, replace))
    absent = {row for row in explore(compiled) if not values(compiled, row)["lamps[a]"]}

    assert len(absent) == 1
    assert set(absent_fields(compiled, absent.pop()).values()) == {None}


def test_a_deleted_object_lives_on_outside_the_state():
    """A name still reads and changes a deleted object, and the state has nothing of it."""

    def act(c: House) -> None:
        lamp = c.lamps[B]
        del c.lamps[B]
        lamp.size += 1
        c.hall.size = lamp.size

    writes = footprint(act).writes

    assert (writes["hall.size"], writes["lamps[b]"], writes["lamps[b].size"]) == (3, False, None)


def test_deleting_what_is_absent_raises_as_for_a_dict():
    """The error is a KeyError, which an action may catch."""

    def act(c: House) -> None:
        del c.lamps[C]

    def catches(c: House) -> None:
        try:
            act(c)
        except KeyError:
            c.hall.size = 7

    with pytest.raises(SpecError, match=r"lamps\[c\] does not exist"):
        footprint(act)
    assert footprint(catches).writes == {"hall.size": 7}


@state
class TwoMaps:
    """Two collections with the same ids and types."""

    one: Map[Id, int] = Map({A: 1})
    other: Map[Id, int] = Map({A: 2})


def test_copies_are_swapped():
    """Copies can be assigned."""

    def act(c: House) -> None:
        c.lamps[A], c.lamps[B] = copy.copy(c.lamps[B]), copy.copy(c.lamps[A])

    writes = footprint(act).writes

    assert (writes["lamps[a].size"], writes["lamps[b].size"]) == (2, 0)
    assert (writes["lamps[a].room"], writes["lamps[b].room"]) == (None, A)

    def swap(c: TwoMaps) -> None:
        c.one, c.other = copy.copy(c.other), copy.deepcopy(c.one)

    assert footprint(swap, TwoMaps()).writes == {"one[a]": 2, "other[a]": 1}


@pytest.mark.parametrize("ids", [(A, B), (A, B, C, Id("d"))])
def test_the_ids_of_a_collection_are_fixed(ids: tuple[Id, ...]):
    """A Map with other ids is refused with both lists of ids."""

    def act(c: House) -> None:
        c.rooms = Map((i, 0) for i in ids)

    with pytest.raises(SpecError, match=r"rooms: the ids are fixed when the system is built \(a, b, c\), not a, b"):
        footprint(act)


@pytest.mark.parametrize(
    ("name", "value"),
    [("rooms", 5), ("rooms", SetOf((A, B, C))), ("lit", [A]), ("lamps", [A]), ("hall", None), ("hall", 3)],
)
def test_what_belongs_elsewhere_is_refused(name: str, value: object):
    """A value of the wrong type is refused."""

    def act(c: House) -> None:
        setattr(c, name, value)

    with pytest.raises(SpecError, match=r"must be a .*, not"):
        footprint(act)


def test_unknown_ids_are_named():
    """Reading an unknown id of a Map is an error that names the existing ones."""
    with pytest.raises(SpecError, match=r"rooms\[zz\]: no such id \(there are a, b, c\)"):
        footprint(lambda c: c.rooms["zz"])
    with pytest.raises(SpecError, match="guard it first"):
        footprint(lambda c: c.rooms[c.owner])
    with pytest.raises(SpecError, match=r"lit: 'zz' is not in its universe \(a, b, c\)"):
        footprint(lambda c: c.lit.add("zz"))


def test_absent_objects_are_not_read():
    """Reading a missing object of a Table is an error that says how to check for it."""
    with pytest.raises(SpecError, match=r"require\(lamps\.get\('c'\)\)"):
        footprint(lambda c: c.lamps[C])


# --- validators


@state
class Gauge:
    """A level between 0 and 9, in an object with a validator."""

    level: int = field(default=0, validator=[attrs.validators.ge(0), attrs.validators.le(9)])
    most: int = field(default=5)


def test_validators_run_on_draft_writes():
    """A validator checks the assignments of an action, and its error names the step."""

    def fill(g: Gauge) -> None:
        g.level = choose((9, 10), label="to")

    with pytest.raises(UserCodeError, match=r"^tester\.fill\(\) raised ValueError"):
        footprint(fill, Gauge())
    with pytest.raises(ValueError, match="level"):
        Gauge(level=-1)


# --- values outside actions


def test_states_are_values_outside_actions():
    """A state cannot be changed outside of an action."""
    with pytest.raises(attrs.exceptions.FrozenInstanceError):
        HOUSE.door = False
    for assign in (
        lambda: HOUSE.rooms.__setitem__(A, 1),
        lambda: HOUSE.lamps.__delitem__(A),
        lambda: HOUSE.lamps.add(Lamp()),
        lambda: HOUSE.lit.add(A),
        lambda: HOUSE.lit.discard(A),
    ):
        with pytest.raises(SpecError, match="inside an @action"):
            assign()


def test_states_are_equal_and_hash_by_their_fields():
    """Two states with equal fields are equal and have the same hash."""
    again = evolve(HOUSE, door=True)

    assert again == HOUSE
    assert hash(again) == hash(HOUSE)
    assert evolve(HOUSE, door=False) != HOUSE


def test_evolve_names_the_fields_there_are():
    """`evolve` refuses a field that does not exist."""
    with pytest.raises(SpecError, match=r"House has no field 'dor' \(it has"):
        evolve(HOUSE, dor=1)
    with pytest.raises(SpecError, match="only @state values"):
        evolve(3, dor=1)


@pytest.mark.parametrize(
    ("make", "text"),
    [
        (lambda: Table((A, A)), "Table: the id 'a' occurs twice"),
        (lambda: SetOf((A, A)), "SetOf: the id 'a' occurs twice"),
        (lambda: Map([(A, 1), (A, 2)]), "Map: the id 'a' occurs twice"),
        (lambda: Table((A,), {B: Lamp()}), "Table: 'b' is present but not among its ids"),
        (lambda: SetOf((A,), (B,)), "SetOf: 'b' is a member but not in the universe"),
    ],
)
def test_collections_refuse_contradictions(make: Any, text: str):
    """A collection with contradictory contents is refused when it is created."""
    with pytest.raises(SpecError, match=text):
        make()


@pytest.mark.slow
@given(st.sets(st.sampled_from("abcdef")), st.sets(st.sampled_from("abcdef")))
def test_sets_behave_like_sets(members: set[str], others: set[str]):
    """A SetOf behaves like a set in members, size, truth and equality, and has a fixed order."""
    ours, theirs = SetOf("abcdef", members), SetOf("abcdef", others)

    assert list(ours) == sorted(members)
    assert (len(ours), bool(ours), ours.is_full()) == (len(members), bool(members), len(members) == 6)
    assert (ours == theirs) == (members == others)
    assert {i for i in "abcdef" if i in ours} == members


COMPARISONS = (operator.le, operator.lt, operator.ge, operator.gt, operator.eq, operator.ne)
COMBINATIONS = (operator.and_, operator.or_, operator.sub, operator.xor)


@pytest.mark.slow
@given(st.sets(st.sampled_from("abcdef")), st.sets(st.sampled_from("cdefgh")))
def test_sets_are_compared_and_combined_like_sets(members: set[str], others: set[str]):
    """Every set operator gives the same result as for Python's sets, with any type on the other side."""
    ours = SetOf("abcdef", members)

    for other in (others, frozenset(others), SetOf("hgfedc", others)):
        assert ours.isdisjoint(other) == members.isdisjoint(others)
        for compare in (*COMPARISONS, *COMBINATIONS):
            assert compare(ours, other) == compare(members, others)
            assert compare(other, ours) == compare(others, members)
        for combine in COMBINATIONS:
            assert list(combine(ours, other)) == sorted(combine(members, others))


def test_a_set_of_ids_can_be_assigned():
    """The result of a set operation can be assigned; unknown ids are refused with the existing ones."""

    def act(c: House) -> None:
        c.lit |= {C}
        c.lit -= {A}

    assert footprint(act).writes == {"lit[a]": False, "lit[c]": True}
    with pytest.raises(SpecError, match=r"lit: 'zz' is not in its universe \(a, b, c\)"):
        footprint(lambda c: setattr(c, "lit", {A, "zz"}))
    with pytest.raises(SpecError, match=r"a SetOf has no pop\(\).\n  write x = choose"):
        footprint(lambda c: c.lit.pop())


@pytest.mark.slow
@given(
    st.dictionaries(st.sampled_from("abc"), st.integers(0, 2)),
    st.dictionaries(st.sampled_from("abc"), st.integers(0, 2)),
)
def test_maps_behave_like_dictionaries(ours: dict[str, int], theirs: dict[str, int]):
    """Maps and Tables are equal, and have equal hashes, if the dictionaries with their contents are equal."""
    assert (Map(ours) == Map(theirs)) == (ours == theirs)
    assert (hash(Map(ours)) == hash(Map(theirs))) >= (ours == theirs)
    assert dict(Table("abc", ours)) == ours
    assert Table("abc", ours).ids == ("a", "b", "c")


# --- state classes

Key = NewType("Key", str)


@state
class Hidden:
    """A timer in a place that the clock does not see."""

    timer: Timer | None = None


@state
class Optional:
    """A collection that may be None."""

    rooms: Map[Key, int] | None = None


@state
class Untyped:
    """A collection without types."""

    rooms: Map = Map({})  # type: ignore[type-arg]


@state
class Leased:
    """A message with a timer, which the clock would not see."""

    lease: Timer = Timer()


@state
class Holder:
    """Messages with a timer, which cannot be stored as values."""

    inbox: frozenset[Leased] = frozenset()


@state
class Numbers:
    """A Table with values that are not objects."""

    numbers: Table[Key, int] = Table((Key("k"),))


class Undecorated:
    """A class without the decorator @state."""


@pytest.mark.parametrize(
    ("start", "text"),
    [
        (Hidden(), "timer: a timer must be a field of its own"),
        (Optional(), "rooms: a Map, Table or SetOf must be a field of its own"),
        (Untyped(), "rooms: a Map, Table or SetOf must be a field of its own"),
        (Holder(), "inbox stores a Leased as one value, which cannot hold Leased.lease"),
        (Numbers(), r"numbers\[k\]: a Table holds @state objects"),
        (Undecorated(), "write @state above class Undecorated"),
    ],
    ids=lambda value: type(value).__name__ if not isinstance(value, str) else "",
)
def test_shapes_that_hide_something_are_refused(start: Any, text: str):
    """A state whose slots cannot be determined is refused before the exploration."""
    with pytest.raises(SpecError, match=text):
        Compiled(System(start))


def test_an_object_of_a_subclass_is_refused():
    """An object of a subclass is refused, because its additional fields would have no slots."""

    @state
    class Chandelier(Lamp):
        """A lamp with arms."""

        arms: int = 8

    with pytest.raises(SpecError, match="hall must be a Lamp"):
        Compiled(System(evolve(HOUSE, hall=Chandelier()))).initial_rows()


def test_an_unbounded_budget_has_no_slot():
    """An unbounded budget has no slot in the state."""

    def toggle(c: House) -> None:
        c.door = not c.door

    system = system_of(toggle)
    system.budgets = {system.components[0].actions[0]: unbounded}

    assert not [slot for slot in Compiled(system).schema.slots if slot.role == "budget"]
