"""Declared symmetry is checked."""

import random
from typing import NewType

import pytest

from clusterproof import Claims, Component, Map, SpecError, System, Table, always, choose, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.search.symmetry.declared import check_symmetry, sampled_rows
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.models import mini_cluster, two_phase_commit
from clusterproof.runtime.compiled import Compiled

Guest = NewType("Guest", str)


@state
class Party:
    """Which guests are inside, in which order they came, and who is invited next."""

    inside: Map[Guest, bool]
    order: tuple[Guest, ...] = ()


fair_door = Component("fair-door")
vain_door = Component("vain-door")


@fair_door.action
def enter(s: Party, g: Guest) -> None:
    """Any guest may enter."""
    require(not s.inside[g])
    s.inside[g] = True
    s.order = (*s.order, g)


@vain_door.action
def enter_in_order(s: Party, g: Guest) -> None:
    """Only the first guest by name of those outside may enter, so guests are treated differently."""
    require(not s.inside[g] and g == min(other for other, there in s.inside.items() if not there))
    s.inside[g] = True


@always
def nobody_twice(s: Party) -> Claims:
    """Says the same about all guests."""
    yield claim(len(set(s.order)) == len(s.order), "nobody comes twice")


def party(door):
    """Return a party with three guests and one door."""
    start = Party(inside=Map((Guest(name), False) for name in ("ann", "bob", "cy")))
    return System(start, components=[door], properties=[nobody_twice], symmetric=[Guest])


@pytest.mark.slow
@pytest.mark.parametrize(
    "system", [party(fair_door), two_phase_commit.system(4), mini_cluster.system()], ids=["party", "2pc", "cluster"]
)
def test_symmetric_systems_pass(system):
    """Actions that treat ids alike pass the check, even with ids from a pool or in a tuple."""
    check_symmetry(Compiled(system), samples=60)


def test_an_action_that_orders_ids_is_caught():
    """An action that compares ids with < is an error that names the action and the ids."""
    with pytest.raises(SpecError, match=r"vain-door.enter_in_order\(\w+\) treats ids differently .* \(Guest\)"):
        check_symmetry(Compiled(party(vain_door)))
    with pytest.raises(SpecError, match="declared symmetric"):
        check_system(party(vain_door))


def test_only_ids_of_the_state_can_be_symmetric():
    """An id type without a collection in the state cannot be declared symmetric."""
    other = NewType("other", str)
    system = party(fair_door)
    system.symmetric = [other]

    with pytest.raises(SpecError, match="the state has no collection"):
        check_symmetry(Compiled(system))


def test_renaming_there_and_back_is_no_change():
    """A renaming followed by its inverse changes nothing."""
    compiled = Compiled(mini_cluster.system())
    pods = compiled.schema.universes[mini_cluster.PodId]
    there = Renamer(compiled, {mini_cluster.PodId: dict(zip(pods, (*pods[1:], pods[0]), strict=True))})
    back = Renamer(compiled, {mini_cluster.PodId: dict(zip((*pods[1:], pods[0]), pods, strict=True))})

    for row in sampled_rows(compiled, 60, random.Random(2)):
        assert back.row(there.row(row)) == row
    assert isinstance(mini_cluster.system().initial.pods, Table)


def test_a_sample_of_choices_is_no_asymmetry() -> None:
    """If only the first outcomes of a choice are listed, the order of the ids decides which ones these are."""
    door, guests = Component("door"), [Guest(each) for each in "abcd"]

    @door.action
    def line_up(s: Party) -> None:
        require(choose(range(10**9)) >= 0)
        s.order = tuple(choose(guests) for _ in range(5))

    system = System(Party(inside=Map(dict.fromkeys(guests, False))), components=[door], symmetric=[Guest])
    compiled = Compiled(system, max_runs=2)

    assert compiled.evaluate(compiled.initial_rows()[0], compiled.instances[0]).is_partial
    check_symmetry(compiled, samples=2)
