"""Actions that declare what they write: the declaration is checked in every evaluation."""

from typing import Any

import pytest
from support.systems.from_actions import Id, Plant, Thing, planted

from clusterproof import Component, SpecError, System, Table, require
from clusterproof.checker.check import check_system
from clusterproof.runtime.compiled import Compiled

IDS = (Id("a"), Id("b"))
START = Plant(things=Table(IDS, {IDS[0]: Thing()}))


def both(p: Plant) -> None:
    """Write two fields."""
    p.goal = 1
    p.other = 1


def system_of(function: Any, writes: Any) -> System[Plant]:
    """Return a system with one action that declares its writes."""
    return planted([(function, {"writes": writes})], start=START)


def written(function: Any, writes: Any) -> set[str]:
    """Return the paths of the slots that an action may write by its declaration."""
    compiled = Compiled(system_of(function, writes))
    slots = compiled.writable(compiled.instances[0])
    assert slots is not None
    return {compiled.schema.slots[slot].path for slot in slots}


def test_what_is_declared_may_be_written():
    """An action that writes only declared fields works as without a declaration."""
    assert check_system(system_of(both, ("goal", "other"))).states == 2


def test_what_is_not_declared_is_refused():
    """A write to a field that is not declared is an error that says what to add."""
    with pytest.raises(SpecError) as refused:
        check_system(system_of(both, ("goal",)))

    assert "c.both() assigns other, which it does not declare" in str(refused.value)
    assert "add 'other' to writes=(...) of c.both" in str(refused.value)


def test_a_collection_stands_for_all_of_it():
    """A declared collection includes the existence and all fields of its objects."""
    assert written(both, ("things",)) == {"things[a]", "things[b]", "things[a].old", "things[b].old"}
    assert written(both, ("things.old", "goal")) == {"things[a].old", "things[b].old", "goal"}


def age(p: Plant, i: Id) -> None:
    """Write a field of one object."""
    require(i in p.things and not p.things[i].old)
    p.things[i].old = True


def test_an_argument_stands_for_one_object():
    """A declared "things[i]" includes only the object that is the argument i, for each instance another one."""
    compiled = Compiled(system_of(age, ("things[i].old", "goal")))
    paths = [{compiled.schema.slots[slot].path for slot in compiled.writable(i) or ()} for i in compiled.instances]
    assert paths == [{"things[a].old", "goal"}, {"things[b].old", "goal"}]
    assert check_system(system_of(age, ("things[i]",))).states == 2


def test_another_object_than_the_argument_is_refused():
    """An action that declares the object of its argument cannot write to another one."""

    def age_first(p: Plant, i: Id) -> None:
        require(i != IDS[0])
        p.things[IDS[0]].old = True

    assert check_system(system_of(age_first, ("things",))).states == 2
    with pytest.raises(SpecError, match=r"assigns things\[a\].old, which it does not declare.\n  add 'things.old' to"):
        check_system(system_of(age_first, ("things[i]",)))


def test_deleting_writes_all_fields():
    """An action that deletes an object must declare the whole collection, and not one field."""

    def remove(p: Plant) -> None:
        require(IDS[0] in p.things)
        del p.things[IDS[0]]

    assert check_system(system_of(remove, ("things",))).states == 2
    with pytest.raises(SpecError, match=r"which it does not declare"):
        check_system(system_of(remove, ("things.old",)))


@pytest.mark.parametrize(
    ("writes", "message"),
    [
        (("gaol",), r"c.both, writes: Plant has no field 'gaol'.\n  there are goal, other"),
        (("things.young",), r"c.both, writes: Thing has no field 'young'.\n  there are old"),
        (("goal.deep",), r"c.both, writes: goal is a value, and has no field 'deep'"),
        (("things[i]",), r"c.both, writes: \[i\] is not the name of a parameter.\n  there are none"),
        (("goal[i]",), r"c.both, writes: goal has no ids.\n  leave out \[i\]"),
    ],
)
def test_a_declaration_that_names_nothing_is_refused(writes, message):
    """A declaration of a field that does not exist is refused before the exploration."""
    with pytest.raises(SpecError, match=message):
        Compiled(system_of(both, writes))


def test_one_text_is_not_a_list_of_fields():
    """A single text is refused as a declaration, because it would be read as a list of letters."""
    with pytest.raises(SpecError, match=r"c.both: writes='goal' is one text.\n  write writes=\('goal',\)"):
        system_of(both, "goal")


@pytest.mark.parametrize(
    ("recomputes", "message"),
    [
        ("goal", r"c.both: recomputes='goal' is one text.\n  write recomputes=\('goal',\)"),
        (("goal", "things"), r"c.both: recomputes names 'things', which is not in writes.\n  write it in both"),
    ],
)
def test_an_action_recomputes_only_what_it_declares_to_write(recomputes, message):
    """Fields that an action recomputes must be among those that it declares to write."""
    with pytest.raises(SpecError, match=message):
        Component("c").action(writes=("goal", "other"), recomputes=recomputes)(both)


def test_a_component_declares_for_its_actions():
    """The declaration of a component applies to its actions and faults without their own."""
    component = Component("c", writes=("goal",))
    assert component.action(both).writes == ("goal",)

    def other(p: Plant) -> None:
        p.other = 1

    assert component.action(writes=("other",))(other).writes == ("other",)

    def fails(p: Plant) -> None:
        p.goal = 1

    assert component.fault(fails).writes == ("goal",)
