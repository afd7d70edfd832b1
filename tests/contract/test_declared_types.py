"""Every engine warns of values outside the type of their field, and `require` knows optional fields."""

from typing import Any, Literal, NewType

import pytest
from support.systems.language import footprint, system_of

from clusterproof import Map, SpecError, Table, require, state
from clusterproof.checker.explore import explore_system

Name = NewType("Name", str)
A = Name("a")


@state
class Note:
    """A message, and an object of a Table."""

    kind: Literal["ask", "tell"] = "ask"
    about: int | None = 0


@state
class Desk:
    """Fields of many types."""

    phase: Map[Name, Literal["idle", "busy"]] = Map({A: "idle"})
    count: int = 0
    share: float = 0
    seen: int | None = 0
    last: Map[Name, str | None] = Map({A: ""})
    pair: tuple[Name, int] | None = None
    sent: frozenset[Note] = frozenset({Note()})
    notes: Table[Name, Note] = Table([A], {A: Note()})


@pytest.mark.parametrize(
    ("field", "value", "said"),
    [
        ("phase", {A: "bussy"}, "phase[a] gets 'bussy', outside its type Literal['idle', 'busy']"),
        ("count", None, "count gets None, outside its type int"),
        ("pair", (A,), "pair gets ('a',), outside its type tuple[Name, int] | None"),
        (
            "sent",
            frozenset({Note(kind="aks")}),
            "sent gets 'aks' in Note.kind, outside its type Literal['ask', 'tell']",
        ),  # type: ignore[arg-type]
        ("notes", {A: Note(about="1")}, "notes[a].about gets '1', outside its type int | None"),  # type: ignore[arg-type]
    ],
)
def test_a_value_outside_its_type_is_a_warning(check, field: str, value: Any, said: str):
    """The warning names the line, the field and the value."""

    def act(s: Desk) -> None:
        setattr(s, field, value)

    line = f"test_declared_types.py:{act.__code__.co_firstlineno + 1}"

    assert check(system_of(act, start=Desk())).warnings == (f"{line}: {said}",)


@pytest.mark.slow
def test_a_random_search_warns_of_the_initial_state():
    """Initial states are checked too, and not only by the engines."""
    system = system_of(start=Desk(count="0"), deadlock="forbidden")  # type: ignore[arg-type]

    (warning,) = explore_system(system, examples=1).warnings

    assert warning == "the initial state: count gets '0', outside its type int"


def test_what_fits_is_no_warning(check):
    """A whole number is a float, a deleted object has no fields, and only the last value of a step counts."""

    def act(s: Any) -> None:
        s.share, s.count, s.pair = 1, None, (A, 1)
        s.count = 1
        s.notes[A] = Note()
        del s.notes[A]

    assert check(system_of(act, start=Desk())).warnings == ()


def latest(s: Desk) -> int | None:
    """A function with an optional result."""
    return s.seen


def test_zero_of_an_optional_value_is_possible():
    """`require` returns 0 and "" if the type of its argument says that None is meant."""

    def act(s: Desk) -> None:
        seen = s.seen
        seen = require(seen)
        found = [seen, require(s.seen), require(s.last[A]), require(latest(s)), require({A: 0}.get(A))]
        assert [*found, *(require(each.about) for each in s.sent)] == [0, 0, "", 0, 0, 0]
        s.count = 1

    assert footprint(act, Desk()).writes == {"count": 1}


@pytest.mark.parametrize(
    "act",
    [
        lambda s: (s.seen, require(s.count)),
        lambda s: require(s.seen and s.count),
        lambda s: require({A: 0}.get(A, 0)),
    ],
)
def test_other_zeros_stay_ambiguous(act):
    """`require` refuses a 0 that may mean no."""
    with pytest.raises(SpecError, match="ambiguous"):
        footprint(act, Desk())
