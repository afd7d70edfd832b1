"""States as rows of characters: nothing is lost by the conversion."""

from typing import Any, NewType

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from support.systems.language import A, B, C, Color, House, Lamp

from clusterproof import Map, SetOf, SpecError, Table, Timer, evolve, field, state
from clusterproof.runtime.schema import Schema, patch
from clusterproof.runtime.value_limit import TooManyValuesError, value_limit

Inner = NewType("Inner", str)
ids = st.sampled_from((A, B, C))
lamps = st.builds(Lamp, color=st.sampled_from(Color), size=st.integers(), room=st.none() | ids)
scalars = st.none() | st.booleans() | st.integers() | st.text() | st.sampled_from(Color) | st.just(Timer(0))
notes = st.recursive(scalars, lambda inner: st.lists(inner, max_size=3).map(tuple), max_leaves=4)
houses = st.builds(
    House,
    lamps=st.dictionaries(ids, lamps).map(lambda present: Table((A, B, C), present)),
    rooms=st.tuples(st.integers(), st.integers(), st.integers()).map(
        lambda sizes: Map(zip((A, B, C), sizes, strict=True))
    ),
    lit=st.sets(ids).map(lambda members: SetOf((A, B, C), members)),
    hall=lamps,
    owner=st.none() | ids,
    door=st.booleans(),
    notes=notes,
)


@pytest.mark.slow
@given(houses, houses)
def test_rows_stand_for_states(one: House, another: House):
    """A row gives back the same state with the same types, and two rows are equal exactly if the states are."""
    schema = Schema(one)
    rows = schema.row(one), schema.row(another)

    assert schema.state(rows[0]) == one
    assert repr(schema.state(rows[1])) == repr(another)
    assert len(rows[0]) == len(schema.slots)
    assert (rows[0] == rows[1]) == (repr(one) == repr(another))


@pytest.mark.parametrize(
    "pair",
    [(True, 1), (False, 0), (1, 1.0), ((True,), (1,)), ((0, (False,)), (0, (0,))), (frozenset({1}), frozenset({True}))],
)
def test_what_python_calls_equal_may_differ(pair: tuple[Any, Any]):
    """True and 1 are different values in a slot, also inside a tuple."""
    schema = Schema(House(lamps=Table((A,)), rooms=Map({}), lit=SetOf(())))
    slot = next(slot.number for slot in schema.slots if slot.path == "notes")
    characters = [schema.encode(slot, value) for value in pair]

    assert characters[0] != characters[1]
    assert [repr(schema.decode[slot][ord(character)]) for character in characters] == [repr(value) for value in pair]


@pytest.mark.slow
def test_a_slot_may_take_many_values():
    """A slot may have tens of thousands of values, each with its own character."""
    schema = Schema(Lamp())
    slot = schema.root.children["size"].slot
    row = schema.row(Lamp(size=-1))
    characters = [schema.encode(slot, number) for number in range(70_000)]

    assert len(set(characters)) == 70_000
    for number in (0, 255, 256, 0xD7FF, 0xD800, 0xDFFF, 0xFFFF, 0x10000, 69_999):
        assert schema.state(patch(row, ((slot, characters[number]),))) == Lamp(size=number)
        assert schema.row(Lamp(size=number)) == patch(row, ((slot, characters[number]),))


def test_a_slot_cannot_take_endlessly_many_values(monkeypatch: pytest.MonkeyPatch):
    """Within a search, a full slot takes only known values, and afterwards it has spare ones."""
    monkeypatch.setattr("clusterproof.runtime.value_limit.MAX_VALUES", 9)
    schema = Schema(Lamp())
    slot = schema.root.children["size"].slot

    with value_limit():
        assert [schema.encode(slot, number % 9) for number in range(12)][-1] == chr(2)
        with pytest.raises(TooManyValuesError, match=r"^size has taken 9 values, the limit of clusterproof"):
            schema.encode(slot, 9)
    assert schema.encode(slot, 9) == chr(9)


@pytest.mark.slow
@given(st.data(), st.text(min_size=1, max_size=8))
@example(None, "\ud800x")
def test_patch_replaces_characters(data: Any, row: str):
    """`patch` replaces only the given characters."""
    writes: dict[int, str] = {0: "\uffff"}
    if data is not None:
        writes = data.draw(st.dictionaries(st.integers(0, len(row) - 1), st.characters()))
    patched = patch(row, tuple(writes.items()))

    assert list(patched) == [writes.get(slot, character) for slot, character in enumerate(row)]


@state
class Leaf:
    """An object at the lowest level."""

    on: bool = False


@state
class Branch:
    """An object with its own objects."""

    leaves: Table[Inner, Leaf] = Table(tuple(map(Inner, "xy")))
    tags: SetOf[Inner] = field(default=SetOf(tuple(map(Inner, "xy"))), display=".metadata.tags")
    counts: Map[Inner, int] = Map((Inner(i), 0) for i in "xy")


@state
class Tree:
    """The state."""

    branches: Table[Inner, Branch] = field(display="Branch")
    trunk: Branch = field(default=Branch(), display="Trunk")


def test_collections_nest():
    """Objects inside objects have slots, paths and display names, whether they exist or not."""
    grown = Branch(leaves=Table(map(Inner, "xy"), {Inner("y"): Leaf(on=True)}), tags=SetOf(map(Inner, "xy"), "x"))
    tree = Tree(branches=Table(map(Inner, "pq"), {Inner("q"): grown}))
    schema = Schema(tree)
    named = {slot.path: (slot.object_name, slot.field_path) for slot in schema.slots}

    assert schema.state(schema.row(tree)) == tree
    assert named["branches[p].leaves[x].on"] == ("Branch/p", ".leaves[x].on")
    assert named["branches[q].tags[x]"] == ("Branch/q", ".metadata.tags[x]")
    assert named["trunk.counts[y]"] == ("Trunk", ".counts[y]")
    assert schema.ambiguous == {Inner}


@state
class Pair:
    """Two collections with the same type of ids."""

    some: Table[Inner, Leaf] = field(display="Some")
    more: Table[Inner, Leaf] = field(display="More")


@pytest.mark.parametrize(
    ("some", "more", "ids"), [("", "", ""), ("xy", "", "xy"), ("", "xy", "xy"), ("xy", "xy", "xy")]
)
def test_an_empty_collection_says_nothing_about_its_ids(some, more, ids):
    """An empty collection does not affect the ids of other collections of the same type."""
    schema = Schema(Pair(some=Table(map(Inner, some)), more=Table(map(Inner, more))))

    assert (schema.universes[Inner], schema.ambiguous) == (tuple(ids), set())


def test_two_collections_with_other_ids_are_ambiguous():
    """An id type whose collections have different ids is ambiguous."""
    assert Schema(Pair(some=Table(map(Inner, "xy")), more=Table(map(Inner, "x")))).ambiguous == {Inner}


def test_an_absent_object_is_one_whatever_it_was():
    """States are equal after an object with its own objects was deleted, whatever it contained."""
    small = Tree(branches=Table((Inner("p"),), {Inner("p"): Branch()}))
    schema = Schema(small)
    bare = Tree(branches=Table((Inner("p"),)))

    assert schema.row(bare) == schema.row(evolve(bare, trunk=Branch()))
    below = [slot for slot in schema.slots if slot.path.startswith("branches[p]")]
    row = schema.row(bare)
    assert {schema.value_at(row, s.number) for s in below if s.role != "presence"} == {None}
    assert {schema.value_at(row, s.number) for s in below if s.role == "presence"} == {False}


def test_a_row_needs_the_same_ids():
    """A state with other ids than the first one is refused."""
    schema = Schema(Tree(branches=Table(map(Inner, "p"))))

    with pytest.raises(SpecError, match=r"branches: the ids are fixed .* \(p\), not q"):
        schema.row(Tree(branches=Table(map(Inner, "q"))))
    with pytest.raises(SpecError, match="the state must be a Tree"):
        schema.row(Leaf())
