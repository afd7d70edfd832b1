"""One id that an action treats differently is found among many, whichever id is evaluated first."""

from typing import NewType

import pytest

from clusterproof import Component, Map, SpecError, System, require, state
from clusterproof.checker.search.engines.learned.orbits.classes import find_classes
from clusterproof.checker.search.engines.learned.orbits.symmetry_check import SymmetryCheck
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.usefixtures("with_side_effects")

Lamp = NewType("Lamp", str)
LAMPS = tuple(Lamp(f"lamp-{number:02}") for number in range(12))


@state
class House:
    """Lamps that are on or off."""

    on: Map[Lamp, bool]


def house(action):
    """Return a system with interchangeable lamps."""
    component = Component("house")

    @component.action
    def change(h: House, a: Lamp) -> None:
        """Change something about a lamp."""
        action(h, a)

    return Compiled(System(House(on=Map((a, False) for a in LAMPS)), components=[component], symmetric=[Lamp]))


def switch_on(h: House, a: Lamp) -> None:
    """Switch on a lamp."""
    require(not h.on[a])
    h.on[a] = True


@pytest.mark.parametrize("odd", [LAMPS[1], LAMPS[-1]])
@pytest.mark.parametrize("looked_at", [0, 1, 6, 11])
def test_an_id_that_is_treated_differently_is_found_from_each_other_one(odd, looked_at):
    """If one lamp cannot be switched on, this is noticed whichever lamp is evaluated first."""

    def switch_on_others(h: House, a: Lamp) -> None:
        require(a != odd)
        switch_on(h, a)

    compiled = house(switch_on_others)
    watch = SymmetryCheck(compiled, find_classes(compiled))

    with pytest.raises(SpecError, match="treats ids differently that are declared symmetric"):
        watch.check(compiled.initial_rows()[0], compiled.instances[looked_at])


def test_an_id_that_is_treated_differently_in_some_states_is_found_there():
    """A lamp that was compared while it was off is compared again when it is on."""

    def switch(h: House, a: Lamp) -> None:
        h.on[a] = not h.on[a] or a == LAMPS[-1]

    compiled = house(switch)
    watch, row = SymmetryCheck(compiled, find_classes(compiled)), compiled.initial_rows()[0]
    for instance in compiled.instances:
        watch.check(row, instance)

    after = next(step.row for step in compiled.steps(row).steps if step.instance is compiled.instances[5])
    with pytest.raises(SpecError, match="treats ids differently that are declared symmetric"):
        watch.check(after, compiled.instances[5])
