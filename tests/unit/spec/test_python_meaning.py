"""Equal values that differ, caught errors, serial numbers and labels mean what they mean in Python."""

import copy
import dataclasses
import inspect
from collections.abc import Callable
from contextlib import suppress
from decimal import Decimal
from typing import Any

import attrs
import pytest
from support.systems.language import HOUSE, A, B, C, House, Lamp, explore, footprint, judged, system_of

from clusterproof import Claims, HeldSerial, Serial, SpecError, Timer, always, choose, claim, fresh, require, state
from clusterproof.checker.testing import replay
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.ordered_sets import OrderedSet
from clusterproof.runtime.records import identity_of


@dataclasses.dataclass(frozen=True)
class Task:
    """An entry of a priority queue, as the manual of heapq suggests it."""

    priority: int
    load: Any = dataclasses.field(compare=False)


class Ballot:
    """Equal to every ballot with its number."""

    def __init__(self, number: int, owner: Any) -> None:
        self.number, self.owner = number, owner

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Ballot) and self.number == other.number

    def __hash__(self) -> int:
        return self.number


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (0.0, -0.0),
        (Decimal(1), Decimal("1.00")),
        (Task(1, "read"), Task(1, "write")),
        (Task(1, [Task(2, 1)]), Task(1, [Task(2, True)])),
        (frozenset({Ballot(1, A)}), frozenset({Ballot(1, B)})),
    ],
)
def test_equal_values_that_differ_are_two_states(one: Any, other: Any):
    """A value is not replaced by an equal one that was stored earlier, and a copy of it is no new state."""

    def act(c: House) -> None:
        c.notes = copy.deepcopy(other)

    assert one == other
    assert len(explore(Compiled(system_of(act, start=attrs.evolve(HOUSE, notes=one))))) == 2


def test_objects_may_hold_each_other():
    """An object that holds itself has an identity, and so has nan."""
    first, second = Ballot(1, None), Ballot(1, None)
    first.owner, second.owner = (first,), (second,)

    assert identity_of(first) == identity_of(second) != identity_of(Ballot(1, None))
    assert identity_of(float("nan")) == identity_of(float("nan"))


def test_a_union_keeps_its_left_members():
    """Of 1 and True, the one on the left stays."""
    assert [*(frozenset({True}) | OrderedSet({1}))][0] is True  # noqa: RUF015


# --- errors


@state
class Disks:
    """Two versions, and one that somebody has read."""

    primary: Serial = 0
    replica: Serial = 0
    read: HeldSerial = None
    log: Any = ()
    expires: Timer = Timer()


def a_refusal_is_caught(c: House) -> None:
    with suppress(Exception):
        c.lit.pop()  # here


def a_change_of_a_value_is_caught(c: House) -> None:
    with suppress(AttributeError):
        Lamp().size = 1  # here


def a_new_key_is_caught(c: Any) -> None:
    with suppress(KeyError):
        c.rooms["cellar"] = 1  # here


def a_record_goes_into_an_ordinary_object(c: House) -> None:
    c.notes = Task(1, c.hall)  # here


def a_combined_set_has_two_names(c: Any) -> None:
    rest = c.lit - {A}
    c.lit = rest
    c.lit.add(C)  # here
    c.door = C in rest


def a_new_object_is_also_a_message(c: House) -> None:
    c.hall = lamp = Lamp()
    c.notes = (lamp,)
    c.hall.size = 1  # here


def a_number_is_a_timer(s: Disks) -> None:
    s.expires = 5  # here


def a_serial_is_required(s: Disks) -> None:
    require(s.primary)  # here


def a_false_object_is_required(c: House) -> None:
    require(Decimal(0))  # here


def fresh_goes_into_a_tuple(s: Disks) -> None:
    s.primary = fresh
    s.log = (s.primary,)  # here


def a_serial_goes_into_an_ordinary_object(s: Disks) -> None:
    s.log = Task(1, s.primary)  # here


def a_plain_number_is_held(s: Disks) -> None:
    s.read = 0  # here


def a_plain_number_is_a_serial(s: Disks) -> None:
    s.primary = 2  # here


def a_serial_is_masked(s: Disks) -> None:
    s.log = s.primary & 1  # here


@pytest.mark.parametrize(
    "act",
    [
        *(a_refusal_is_caught, a_change_of_a_value_is_caught, a_new_key_is_caught, a_false_object_is_required),
        *(a_record_goes_into_an_ordinary_object, a_combined_set_has_two_names, fresh_goes_into_a_tuple),
        *(a_serial_goes_into_an_ordinary_object, a_plain_number_is_held, a_plain_number_is_a_serial),
        *(a_serial_is_masked, a_new_object_is_also_a_message, a_number_is_a_timer, a_serial_is_required),
    ],
)
def test_the_error_names_the_line(act: Callable[[Any], None]):
    """An action that would mean something else than in Python is an error, even if it catches that."""
    lines, first = inspect.getsourcelines(act)
    (number,) = [first + n for n, line in enumerate(lines) if "# here" in line]

    with pytest.raises((SpecError, UserCodeError), match=rf"\n  at test_python_meaning\.py:{number}$"):
        footprint(act, Disks() if "Disks" in lines[0] else HOUSE)


def test_a_property_cannot_catch_a_refusal():
    """A property that catches an error of the language would claim less than it says."""

    @always
    def subset(c: Any) -> Claims:
        with suppress(Exception):
            yield claim(c.lit.pop() == A, "only a is lit")

    with pytest.raises(SpecError, match="a SetOf has no pop"):
        judged(subset, HOUSE)


def test_missing_entries_are_as_in_dicts_and_sets():
    """A missing entry is a KeyError, and discarding a stranger changes nothing."""

    def act(c: Any) -> None:
        c.lit.discard(None)
        try:
            c.notes = c.lamps[C].size
        except KeyError:
            c.notes = ("cellar", 1) in c.rooms.items()

    assert footprint(act).writes == {"notes": False}


@state
class Gauge:
    """A record with a setter, and a field that equality ignores."""

    tenths: int = 0
    remark: str = attrs.field(default="", eq=False)

    @property
    def whole(self) -> int:
        """The value without its tenths."""
        return self.tenths // 10

    @whole.setter
    def whole(self, value: int) -> None:
        self.tenths = 10 * value


def test_the_members_of_a_class_work_in_the_state():
    """A setter assigns to fields, and a record of the state is compared as its value is."""

    def act(g: Gauge) -> None:
        g.remark = "checked"
        g.whole = 2 if g == Gauge() else 3

    assert footprint(act, Gauge()).writes == {"tenths": 20, "remark": "checked"}


# --- serial numbers


def write(s: Any) -> None:
    s.primary = copy.deepcopy(fresh)


def follow(s: Any) -> None:
    s.replica = s.primary


@state
class HeldDisks:
    """Two versions that can be compared with each other."""

    primary: HeldSerial = 0
    replica: HeldSerial = 0


def test_held_serials_keep_their_order():
    """Two held numbers differ if they were issued in different steps."""
    compiled = Compiled(system_of(write, follow, start=HeldDisks()))
    states = map(compiled.schema.state, explore(compiled))

    assert [s.replica < s.primary for s in states] == [False, True]


def test_a_held_serial_can_be_required():
    """`require` asks whether a number is held."""

    def act(s: Disks) -> None:
        s.replica = require(s.read)

    assert (len(footprint(act, Disks()).outcomes), len(footprint(act, Disks(read=0)).outcomes)) == (0, 1)


# --- choices, and what is outside the state


def test_labels_are_the_same_in_every_run_and_tell_outcomes_apart():
    """A trace has only labels, so they hold no addresses, and each leads to one state."""

    def act(c: House) -> None:
        c.notes = repr(choose([1, "1", 1, {C, A, B}]) == 1)

    def call(c: House) -> None:
        c.notes = choose([lambda: 1, lambda: 2])()

    assert [label for label, _ in footprint(act).outcomes] == ["1", "1 #2", "1", "{'a', 'b', 'c'}"]
    assert [label.rpartition(".")[2] for label, _ in footprint(call).outcomes] == ["<lambda>>", "<lambda>> #2"]
    assert replay(system_of(act), ["tester.act() -> 1 #2"])[-1].notes == "False"


def test_a_set_of_keys_has_no_order():
    """The difference of keys and a set is a set of Python."""

    def act(c: House) -> None:
        c.owner = next(iter(c.rooms.keys() - c.lamps.ids[:0]))

    with pytest.raises(SpecError, match="depends on the order of a set"):
        footprint(act)


def test_a_changed_default_is_refused():
    """All calls share a list that is a default, as they share a global."""

    def note(c: House, seen: list[bool] = []) -> None:  # noqa: B006
        seen.append(c.door)

    def act(c: House) -> None:
        note(c)

    with pytest.raises(SpecError, match="changes seen"):
        footprint(act)


def test_the_exact_type_of_a_record_is_refused():
    """`type(x) is Cls` would be false for a record of the state, so it is an error that proposes isinstance."""

    def act(c: House) -> None:
        require(type(c) in (House, Lamp))
        c.notes = 1

    with pytest.raises(SpecError, match=r"type\(\.\.\.\) does not recognise"):
        explore(Compiled(system_of(act)))
