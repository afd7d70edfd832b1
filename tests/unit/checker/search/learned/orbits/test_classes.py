"""Which ids are interchangeable."""

from typing import NewType

import pytest
from attrs import evolve
from support.systems.from_actions import Id, Plant, Thing, planted

from clusterproof import Component, Map, SetOf, System, Table, require, state
from clusterproof.checker.search.engines.learned.orbits.classes import SymmetryLost, find_classes, used_new_pools
from clusterproof.checker.search.engines.learned.orbits.symmetry_check import SymmetryCheck
from clusterproof.models import mini_cluster, philosophers
from clusterproof.runtime.compiled import Compiled

IDS = tuple(Id(name) for name in "abcdef")


def start(**fields):
    """Return a plant with a pool of six ids."""
    return Plant(things=Table(IDS), marked=SetOf(IDS), **fields)


def take_among(*pool):
    """Return an action that takes an id from a part of the pool."""

    def take(p: Plant) -> None:
        if any(i not in p.things for i in pool):
            p.things.add(Thing(), among=pool)

    take.__name__ = f"take_{''.join(pool)}"
    return take


def grow_old(p: Plant, i: Id) -> None:
    """An existing object becomes old."""
    require(p.things.get(i)).old = True


def ids_of(classes):
    """Return the ids of each class."""
    return [each.ids for each in classes.of]


@pytest.mark.slow
def test_declared_types_are_one_class_each():
    """A type that is declared symmetric is one class, which is marked if actions take its ids from a pool."""
    pods, nodes = find_classes(Compiled(mini_cluster.system())).of

    assert (pods.hint, len(pods.ids), pods.declared, pods.pooled) == (mini_cluster.PodId, 3, True, True)
    assert (nodes.hint, len(nodes.ids), nodes.declared, nodes.pooled) == (mini_cluster.NodeId, 2, True, False)
    assert find_classes(Compiled(philosophers.system(3))).of == ()


def test_ids_of_different_pools_are_different():
    """Only ids that belong to the same pools are in the same class."""
    classes = find_classes(Compiled(planted([take_among(*IDS[:3]), take_among(*IDS[3:]), grow_old], start=start())))

    assert ids_of(classes) == [IDS[:3], IDS[3:]]
    assert all(each.pooled and not each.declared for each in classes.of)


def test_pools_that_overlap_cut_declared_types_too():
    """An id that belongs to two pools is in another class than one that belongs to one of them, even if declared
    symmetric.
    """
    actions = [take_among(*IDS[:4]), take_among(*IDS[2:]), grow_old]
    classes = find_classes(Compiled(planted(actions, start=start(), symmetric=[Id])))

    assert ids_of(classes) == [IDS[:2], IDS[2:4], IDS[4:]]


def test_a_pool_keeps_its_order_around_other_ids():
    """If another id comes between two ids of a pool, they are not interchangeable, because the order decides which is
    used first.
    """
    pool = (IDS[0], IDS[3], IDS[1])
    classes = find_classes(Compiled(planted([take_among(*pool), take_among(IDS[3])], start=start())))

    assert not any(IDS[0] in ids and IDS[1] in ids for ids in ids_of(classes))


def test_ids_that_no_action_draws_are_found():
    """Ids of a Table without a pool are interchangeable if no function treats
    them differently on some sample states.
    """
    there = Table(IDS, {i: Thing() for i in IDS[:4]})
    (found,) = find_classes(Compiled(planted([grow_old], start=evolve(start(), things=there)))).of

    assert found.ids == IDS
    assert not found.pooled


def only_the_first(p: Plant, i: Id) -> None:
    """Only the first object becomes old."""
    require(i == "a")
    require(p.things.get(i)).old = True


def test_ids_that_an_action_names_are_not():
    """An id that an action names is not interchangeable with the others."""
    there = Table(IDS, {i: Thing() for i in IDS})
    classes = find_classes(Compiled(planted([only_the_first], start=evolve(start(), things=there))))

    assert ids_of(classes) == [IDS[1:]]


@state
class Remembered:
    """A pool, and a Map with a value for each id."""

    things: Table[Id, Thing]
    memory: Map[Id, int]


def test_ids_that_a_map_remembers_are_left_out():
    """If a Map keeps values for free ids, these ids are not interchangeable, and the reason is reported."""
    component = Component("c")

    @component.action
    def take(r: Remembered) -> None:
        """Add an object."""
        if len(r.things) < len(r.things.ids):
            r.things.add(Thing())

    @component.action
    def forget(r: Remembered, i: Id) -> None:
        """Delete an object, but keep its value in the Map."""
        require(i in r.things)
        del r.things[i]
        r.memory[i] = 1

    system = System(
        Remembered(things=Table(IDS), memory=Map((i, 0) for i in IDS)), components=[component], symmetric=[Id]
    )
    classes = find_classes(Compiled(system))

    assert classes.of == ()


Leader = NewType("Leader", Id)


@state
class Led:
    """A pool, and a field that stores one of its ids with another type."""

    things: Table[Id, Thing]
    leader: Leader | None = None


def test_ids_under_another_type_are_left_out():
    """If an id is stored with another type, its pool is not interchangeable,
    because this does not keep the id in use.
    """
    component = Component("c")

    @component.action
    def lead(s: Led) -> None:
        """Add an object, and make it the leader."""
        if len(s.things) < len(s.things.ids):
            s.leader = Leader(s.things.add(Thing()))

    classes = find_classes(Compiled(System(Led(things=Table(IDS)), components=[component], symmetric=[Id])))

    assert classes.of == ()


@pytest.mark.slow
def test_types_can_be_left_out():
    """Types that turned out not to be interchangeable can be excluded."""
    assert not find_classes(Compiled(mini_cluster.system()), without=[mini_cluster.PodId]).of[1:]


def late(p: Plant) -> None:
    """Take an id from a part of the pool, but only after counting to 30."""
    require(p.third == 30)
    p.things.add(Thing(), among=IDS[:2])


def count_up(p: Plant) -> None:
    """Count to 30."""
    require(p.third < 30)
    p.third += 1


def test_a_pool_that_is_seen_late_is_noticed():
    """A pool that is used only in late states is noticed when it is used, and the classes are then corrected."""
    compiled = Compiled(planted([late, count_up, grow_old], start=start()))
    classes = find_classes(compiled, walked=5)
    watch = SymmetryCheck(compiled, classes)
    assert ids_of(classes) == [IDS]
    assert not used_new_pools(compiled, classes)

    row = Compiled.initial_rows(compiled)[0]
    for _ in range(30):
        row = next(step.row for step in compiled.steps(row).steps if step.instance.name == "count_up")
    instance = next(each for each in compiled.instances if each.name == "late")
    with pytest.raises(SymmetryLost, match="things has a pool that cuts 6 Ids apart"):
        watch.check(row, instance)

    assert used_new_pools(compiled, classes)
    assert ids_of(find_classes(compiled, walked=5)) == [IDS[:2], IDS[2:]]
