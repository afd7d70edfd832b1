"""A function may tell ids apart by what it does not read in the states that are searched."""

from itertools import permutations
from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, Map, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

Lamp = NewType("Lamp", int)
FOUR, SIX = ([Lamp(n) for n in range(count)] for count in (4, 6))
MIDNIGHT = 400  # random walks end before this minute


@state
class House:
    """Lamps, of which one is switched on at midnight."""

    is_on: Map[Lamp, bool] = Map(dict.fromkeys(FOUR, False))
    minute: int = 0
    asleep: bool = False


def house(switched_off: list[Lamp], **symmetry: Any) -> System[House]:
    """Return a house in which some lamps are switched off for the night, without a look at them."""
    owner = Component("owner")

    @owner.action
    def wait(s: House) -> None:
        require(s.minute < MIDNIGHT)
        s.minute += 1

    @owner.action
    def switch_on(s: House, lamp: Lamp) -> None:
        require(s.minute == MIDNIGHT and not s.asleep and sum(s.is_on.values()) == 0)
        s.is_on[lamp] = True

    @owner.action
    def go_to_bed(s: House) -> None:
        require(s.minute == MIDNIGHT)
        for lamp in switched_off:
            s.is_on[lamp] = False
        s.asleep = True

    @always
    def is_dark(s: House) -> Claims:
        yield claim(not s.asleep or sum(s.is_on.values()) == 0, "it is dark at night")

    return System(House(), components=[owner], properties=[is_dark], **symmetry)


def test_a_write_that_changes_nothing_at_first_tells_ids_apart() -> None:
    """An action that forgets the last lamp is found, although that makes no difference while all are off."""
    assert check_system(house(FOUR[:-1], alike={Lamp: [FOUR]}), engine="learned").verdict is Verdict.REFUTED


def test_such_a_write_ends_declared_symmetry() -> None:
    """If the lamps are declared symmetric, the same action is found too, and a warning names it."""
    result = check_system(house(FOUR[:-1], symmetric=[Lamp]), engine="learned")

    assert result.verdict is Verdict.REFUTED
    assert any("symmetric=[Lamp] was not used: owner.go_to_bed" in each for each in result.warnings)


def test_a_write_to_all_keeps_ids_interchangeable(monkeypatch: pytest.MonkeyPatch) -> None:
    """An action that switches off every lamp treats them alike."""
    monkeypatch.setattr("clusterproof.checker.search.engines.learned.orbits.merging.FEW_RENAMINGS", 0)
    result = check_system(house(FOUR, alike={Lamp: [FOUR]}), engine="learned")

    assert (result.verdict, result.symmetry) == (Verdict.PROVED, "4 Lamps")


@state
class Wiring:
    """Wires between lamps."""

    wired: Map[tuple[Lamp, Lamp], bool] = Map(dict.fromkeys(permutations(SIX, 2), False))
    is_on: Map[Lamp, bool] = Map(dict.fromkeys(SIX, False))
    wires: int = 0


def test_keys_with_two_ids_count_as_the_same_field() -> None:
    """A property about two certain wires among six lamps is refuted, although all lamps are equal without wires."""
    fitter = Component("fitter")

    @fitter.action
    def wire(s: Wiring, one: Lamp, other: Lamp) -> None:
        require(one != other and s.wires < 2 and not s.wired[one, other])
        s.wired[one, other] = True
        s.wires += 1

    @always
    def nothing_crosses(s: Wiring) -> Claims:
        yield claim(s.wired[Lamp(4), Lamp(1)] + s.wired[Lamp(3), Lamp(0)] < 2, "these wires do not cross")

    system = System(Wiring(), components=[fitter], properties=[nothing_crosses], alike={Lamp: [SIX]})

    assert check_system(system, engine="learned").verdict is Verdict.REFUTED
