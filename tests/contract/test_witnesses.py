"""`reachable`: each claim has to be true in some state, also a claim that only later states make."""

from typing import Any, Literal

import pytest

import clusterproof
from clusterproof import Claims, Component, Map, Property, System, claim, reachable, require, state
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.fixed_claims import fixed_claims_of

PROVED, REFUTED, UNDETERMINED = Verdict.PROVED, Verdict.REFUTED, Verdict.UNDETERMINED


@state
class Lift:
    """The floor of a lift."""

    floor: int = 0


lift = Component("lift")


@lift.action
def go_up(s: Lift) -> None:
    """One floor up, to the third at most."""
    require(s.floor < 3)
    s.floor += 1


@reachable
def second_floor(s: Lift) -> Claims:
    """A single claim, which every state makes."""
    yield claim(s.floor == 2, "it is on the second floor")


@reachable
def two_floors(s: Lift) -> Claims:
    """Two claims, which every state makes."""
    yield claim(s.floor == 1, "it is on the first floor")
    yield clusterproof.claim(s.floor == 2, "it is on the second floor")


@reachable
def below_ground(s: Lift) -> Claims:
    """The second claim is made only on the top floor, and never true."""
    yield claim(s.floor == 0, "it is on the ground floor")
    if s.floor == 3:
        yield claim(s.floor < 0, "it is below the ground")


@reachable
def early_end(s: Lift) -> Claims:
    """The same with an early return."""
    yield claim(s.floor == 0, "it is on the ground floor")
    if s.floor < 3:
        return
    yield claim(s.floor < 0, "it is below the ground")


@reachable
def changing_text(s: Lift) -> Claims:
    """Every floor makes another claim, and the one of the top floor is false."""
    yield claim(s.floor < 3, f"it is on floor {s.floor}")


@reachable
def repeated(s: Lift) -> Claims:
    """As many claims as floors, and one of them is false."""
    for _ in range(s.floor // 3):
        yield claim(s.floor < 3, "it is not on the top floor")
    yield claim(s.floor == 0, "it is on the ground floor")


@reachable(name="floors")
def one_part(s: Lift) -> Claims:
    """The floors."""
    yield claim(s.floor == 1, "it is on the first floor")


@reachable(name="floors")
def other_part(s: Lift) -> Claims:
    """The floors."""
    yield claim(s.floor == 2, "it is on the second floor")
    if s.floor > 3:
        yield claim(s.floor < 0, "it is below the ground")


def system_with(*prop: Property[Any]) -> System[Lift]:
    """The lift with some properties."""
    return System(Lift(), components=[lift], properties=prop)


@pytest.mark.parametrize("prop", [second_floor, two_floors], ids=lambda prop: prop.name)
def test_a_witness_ends_the_search(check, prop):
    """A property whose claims are the same in every state is proved before all states are known."""
    report = check(system_with(prop))

    (result,) = report.properties
    assert result.verdict is PROVED
    assert report.states < 4
    assert result.traces


@pytest.mark.parametrize("prop", [below_ground, early_end, changing_text, repeated], ids=lambda prop: prop.name)
def test_later_claims_count(check, prop):
    """A claim that only later states make, and that is never true, refutes the property."""
    (result,) = check(system_with(prop)).properties

    assert result.verdict is REFUTED
    assert "in no reachable state" in result.reason


Side = Literal["front", "back"]


@state
class OneDoor(Lift):
    """A lift without a door at the back."""

    is_open: Map[Side, bool] = Map({"front": False})


@reachable
def door_opens(s: OneDoor, side: Side) -> Claims:
    """On the ground floor it ends before its second claim if the door is missing."""
    yield claim(s.floor == 0, "it is on the ground floor")
    yield claim(s.floor == 0 and s.is_open[side], "the door is open there")


def test_claims_after_a_missing_id_count(check):
    """A claim that the first state skips, because it looks up an argument that is no id, is still a goal."""
    system = System(OneDoor(), components=[lift], properties=[door_opens], domains={Side: ["back"]})

    assert check(system, audit=False).verdict is REFUTED
    assert explore_system(system, examples=1).verdict is UNDETERMINED


@pytest.mark.slow
def test_walks_do_not_prove_what_may_claim_more():
    """Random walks prove nothing about a property that may make further claims."""
    (fixed,) = explore_system(system_with(second_floor), examples=5).properties
    (open_,) = explore_system(system_with(below_ground), examples=5).properties
    (joined,) = explore_system(system_with(one_part, other_part), examples=5).properties

    assert fixed.verdict is PROVED
    assert open_.verdict is joined.verdict is UNDETERMINED


def test_functions_without_source_may_claim_more():
    """Where no source code is available, all states are searched."""
    code = "def f(s):\n    yield claim(s.floor == 0, 'it is on the ground floor')\n"
    names: dict[str, Any] = {"claim": claim}
    exec(code, names)

    assert fixed_claims_of(second_floor.function) == 1
    assert fixed_claims_of(names["f"]) is None
