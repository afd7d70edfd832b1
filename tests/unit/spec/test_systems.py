"""Components, actions, budgets and domains: a system is checked before it is explored."""

from enum import Enum
from typing import Any, Literal, NewType

import pytest
from support.systems.language import HOUSE, A, B, C, Color, House, Id, Lamp, explore, system_of, take, texts, values

from clusterproof import Bounds, Component, Map, SpecError, System, require, state, strong, unbounded, weak
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled

Level = NewType("Level", int)
Other = NewType("Other", str)


class Mood(Enum):
    """Values for a parameter."""

    GOOD = "good"
    BAD = "bad"


def arguments_of(function: Any, start: Any = HOUSE, **options: Any) -> list[tuple[Any, ...]]:
    """Return the arguments of all instances of an action."""
    return [instance.arguments for instance in Compiled(system_of(function, start=start, **options)).instances]


# --- domains


def over_literal(c: House, n: Literal[2, 5]) -> None:
    """Has a parameter of a Literal type."""


def over_enum(c: House, mood: Mood) -> None:
    """Has a parameter of an Enum type."""


def over_bool(c: House, yes: bool) -> None:
    """Has a bool parameter."""


def over_id(c: House, i: Id) -> None:
    """Has a parameter of an id type of the state."""


def over_two(c: House, yes: bool, n: Literal[1, 2]) -> None:
    """Has two parameters."""


def over_level(c: House, level: Level) -> None:
    """Has a parameter whose values only the system can give."""


def over_number(c: House, n: int) -> None:
    """Has a parameter without values."""


def unannotated(c, i) -> None:
    """Has parameters without types."""


def first_unannotated(c, i: Id) -> None:
    """Has a state without a type."""


def with_default(c: House, seen: list[int] = []) -> None:  # noqa: B006
    """Has a default argument, which could remember something."""


def unresolved(c: House, i: Nowhere) -> None:  # type: ignore[name-defined]  # noqa: F821
    """Has a type that does not exist at the top level of the module."""


def no_state() -> None:
    """Has no parameter for the state."""


@pytest.mark.parametrize(
    ("function", "expected"),
    [
        (over_literal, [(2,), (5,)]),
        (over_enum, [(Mood.GOOD,), (Mood.BAD,)]),
        (over_bool, [(False,), (True,)]),
        (over_id, [(A,), (B,), (C,)]),
        (over_two, [(False, 1), (False, 2), (True, 1), (True, 2)]),
    ],
)
def test_domains_come_from_types(function: Any, expected: list[tuple[Any, ...]]):
    """The values of a parameter come from its Literal, Enum, bool or id type, and several parameters give all
    combinations.
    """
    assert arguments_of(function) == expected


@pytest.mark.parametrize("given", [(1, 2), range(1, 3), [1, 2]])
def test_the_system_may_give_a_domain(given: Any):
    """`domains` gives the values of any other parameter type, in order."""
    assert arguments_of(over_level, domains={Level: given}) == [(1,), (2,)]


def test_a_domain_may_be_an_iterator():
    """A domain may be an iterator, even if two actions use it."""
    compiled = Compiled(system_of(over_level, over_bool, over_two, domains={Level: iter((1, 2)), bool: [True]}))

    assert len(compiled.instances) == 2 + 1 + 1 * 2
    assert compiled.domain(Level, "again") == (1, 2)


@pytest.mark.parametrize(
    ("function", "text"),
    [
        (over_level, r"tester\.over_level\(level\): which values.*\n.*domains=\{Level: \[\.\.\.\]\}"),
        (over_number, r"tester\.over_number\(n\): which values"),
        (with_default, r"tester\.with_default\(seen\): which values"),
        (unannotated, r"tester\.unannotated\(c\): annotate c"),
        (first_unannotated, r"tester\.first_unannotated\(c\): annotate c"),
        (unresolved, r"tester\.unresolved: the annotation 'Nowhere' cannot be resolved.*\n.*top level of a module"),
        (no_state, r"tester\.no_state\(\) takes no state"),
    ],
)
def test_parameters_without_values_are_refused(function: Any, text: str):
    """A parameter without values is refused before the search, with what to write."""
    with pytest.raises(SpecError, match=text):
        Compiled(system_of(function))


def test_components_may_be_an_iterator():
    """A generator of components is not used up when the system validates its arguments."""
    components = system_of(over_bool).components

    assert len(Compiled(System(HOUSE, components=(each for each in components))).instances) == 2


def test_domains_are_no_sets():
    """A set is refused as a domain, because its order changes from run to run."""
    with pytest.raises(SpecError, match="domains: Level: the order of a set"):
        system_of(over_level, domains={Level: {1, 2}})


@state
class TwoUniverses:
    """Two collections with the same id type, but with different ids."""

    some: Map[Id, int]
    more: Map[Id, int]


def test_an_id_type_has_one_universe():
    """If two collections with the same id type have different ids, a parameter of this type needs a domain."""
    start = TwoUniverses(some=Map({A: 1}), more=Map({A: 1, B: 2}))

    with pytest.raises(SpecError, match="Id is the id type of collections with different ids"):
        arguments_of(over_id, start)
    assert arguments_of(over_id, start, domains={Id: [A]}) == [(A,)]


def test_state_classes_belong_to_modules():
    """A state class inside a function is refused if its annotations quote local names, with the advice to move it."""
    Local = NewType("Local", str)

    @state
    class Inner:
        """A class that only a function knows."""

        of: "Map[Local, int]"  # noqa: UP037  (as in a file that postpones its annotations)

    with pytest.raises(SpecError, match=r"Inner: the annotation 'Local' cannot be resolved.*\n.*top level of a module"):
        Compiled(System(Inner(of=Map({Local("x"): 1}))))


# --- components


def test_lanes_come_first():
    """In a component with a lane for each id, the id is the first parameter of every action."""
    keeper = Component("keeper", each=Id)

    @keeper.action
    def lock(c: House, mood: Mood, i: Id) -> None:
        """Has the id as its second parameter."""

    with pytest.raises(SpecError, match=r"write def lock\(state, x: Id, \.\.\.\): the lane comes first"):
        Compiled(System(HOUSE, components=[keeper]))


def test_lanes_have_names():
    """A step of a lane is written as lane[id].action(other arguments)."""
    keeper = Component("keeper", each=Id)

    @keeper.action
    def paint(c: House, i: Id, color: Color) -> None:
        """Change a color."""
        c.rooms[i] = 7

    compiled = Compiled(System(HOUSE, components=[keeper]))

    assert str(compiled.instances[0]) == "keeper[a].paint(red)"
    assert compiled.instances[0].info.arguments == (A, Color.RED)
    assert len(compiled.instances) == 9


def guarded(runs_when: Any) -> Compiled:
    """Return a component that runs only while its guard holds."""
    keeper = Component("keeper", each=Id, runs_when=runs_when)

    @keeper.action
    def dim(c: House, i: Id) -> None:
        """Decrease a size."""
        require(c.rooms[i] > 0)
        c.rooms[i] = 0

    return Compiled(System(HOUSE, components=[keeper]))


@pytest.mark.parametrize(
    "runs_when",
    [lambda c, i: c.door and i in c.lit, lambda c, i: require(c.door and i in c.lit)],
    ids=["bool", "require"],
)
def test_a_component_runs_when_its_guard_holds(runs_when: Any):
    """The guard of a component is evaluated first for each lane, and its reads belong to the footprint."""
    compiled = guarded(runs_when)
    (row,) = compiled.initial_rows()
    evaluation = compiled.evaluate(row, compiled.instances[2])

    assert texts(compiled.steps(row)) == ["keeper[a].dim()", "keeper[b].dim()"]
    assert [compiled.schema.slots[slot].path for slot in evaluation.reads] == ["door", "lit[c]"]


def test_a_guard_may_only_look():
    """A guard in runs_when must not write."""

    def opens(c: House, i: Id) -> bool:
        c.door = True
        return True

    compiled = guarded(opens)

    with pytest.raises(SpecError, match=r"^keeper\[a\]\.dim\(\) assigns to the state, but may only read it"):
        compiled.steps(compiled.initial_rows()[0])


def test_names_are_told_apart():
    """Two actions of one component, or two components, cannot have the same name."""
    keeper = Component("keeper")
    keeper.action(over_enum)
    with pytest.raises(SpecError, match=r"keeper\.over_enum is defined twice"):
        keeper.action(over_enum)
    with pytest.raises(SpecError, match="two components are called 'keeper'"):
        System(HOUSE, components=[keeper, Component("keeper")])


def test_options_of_actions_default_to_the_component():
    """Fairness, urgency and deadlines of an action default to those of its component, and faults have none."""
    keeper = Component("keeper", fair=weak, within_seconds=9)
    calm = Component("calm", urgent=False)
    waits = keeper.action(over_enum)
    hurries = keeper.action(fair=strong, within_seconds=2)(over_bool)
    strikes = keeper.fault(over_id)
    lazy, eager = calm.action(over_enum), calm.action(urgent=True)(over_bool)

    assert (waits.fairness, waits.within_seconds, waits.urgent) == (weak, 9, False)
    assert (hurries.fairness, hurries.within_seconds) == (strong, 2)
    assert (strikes.fault, strikes.fairness, strikes.urgent, strikes.within_seconds) == (True, None, False, None)
    assert (lazy.urgent, eager.urgent) == (False, True)
    assert (str(waits), repr(strikes), waits.doc) == (
        "keeper.over_enum", "<fault keeper.over_id>", "Has a parameter of an Enum type.",
    )  # fmt: skip


# --- budgets


def close(c: House) -> None:
    """Close the door."""
    c.door = False


def open_again(c: House) -> None:
    """Open the door."""
    c.door = True


def with_budget(times: Any) -> Compiled:
    """Return a system with a fault that closes the door, with this budget, and an action that opens it."""
    wind = Component("wind")
    porter = Component("porter")
    fault = wind.fault(close)
    porter.action(open_again)
    return Compiled(System(HOUSE, components=[wind, porter], budgets={fault: times}))


@pytest.mark.parametrize("times", [1, 2, 3])
def test_a_budget_is_part_of_the_state(times: int):
    """A fault strikes at most as often as its budget, whose remainder is a slot in the state."""
    compiled = with_budget(times)
    rows = explore(compiled)

    assert len(rows) == 2 * times + 1
    assert {values(compiled, row)["budget.wind.close"] for row in rows} == set(range(times + 1))


def test_no_change_spends_no_budget():
    """A fault that changes nothing does not use its budget."""
    compiled = with_budget(2)
    closed = take(compiled, compiled.initial_rows()[0], "wind.close")
    steps = compiled.steps(closed)

    assert values(compiled, closed)["budget.wind.close"] == 1
    assert texts(steps) == ["porter.open_again()"]
    assert steps.stuttering == 1


def test_a_spent_budget_disables():
    """A fault with a used budget is disabled before its function is called."""
    compiled = with_budget(1)
    row = take(compiled, compiled.initial_rows()[0], "wind.close", "porter.open_again")
    evaluation = compiled.evaluate(row, compiled.instances[0])

    assert evaluation.outcomes == ()
    assert [compiled.schema.slots[slot].path for slot in evaluation.reads] == ["budget.wind.close"]


def test_zero_and_unbounded_need_no_slot():
    """A budget of 0 removes the fault from the scope, and an unbounded one needs no slot."""
    assert [str(i) for i in with_budget(0).instances] == ["porter.open_again()"]
    assert len(explore(with_budget(unbounded))) == 2
    assert not [s for times in (0, unbounded) for s in with_budget(times).schema.slots if s.role == "budget"]
    assert repr(unbounded) == "unbounded"


def test_a_fault_has_a_budget():
    """A fault without a budget is an error that says what to write."""
    wind = Component("wind")
    wind.fault(close)

    with pytest.raises(SpecError, match=r"fault wind\.close has no budget.\n.*budgets=\{close: 1\}"):
        System(HOUSE, components=[wind])


def test_any_action_may_have_a_budget():
    """Normal actions can have a budget, too."""
    porter = Component("porter")
    action = porter.action(close)
    compiled = Compiled(System(HOUSE, components=[porter], budgets={action: 1}))

    assert [slot.path for slot in compiled.schema.slots if slot.role == "budget"] == ["budget.porter.close"]


@pytest.mark.parametrize("times", [-1, 1.5, "1", None])
def test_budgets_are_numbers_of_times(times: Any):
    """A budget that is not a whole number from 0 on, or unbounded, is refused."""
    with pytest.raises(SpecError, match="is not a number of times"):
        with_budget(times)


def test_budgets_name_actions_of_the_system():
    """A budget for an action that is not in the system is refused."""
    stranger = Component("stranger").action(close)

    with pytest.raises(SpecError, match=r"budgets: stranger\.close is not an action of this system"):
        System(HOUSE, budgets={stranger: 1})


# --- evaluation


def test_errors_name_the_step():
    """An error inside an action begins with component.action(args), once."""
    keeper = Component("keeper", each=Id)

    @keeper.action
    def look(c: House, i: Id) -> None:
        """Read a missing object."""
        c.lamps[C].size = 1

    @keeper.action
    def fail(c: House, i: Id) -> None:
        """Raise an exception."""
        raise KeyError(i)

    @keeper.action
    def answer(c: House, i: Id) -> None:
        """Return a value."""
        return [i]  # type: ignore[return-value]

    compiled = Compiled(System(HOUSE, components=[keeper]))
    (row,) = compiled.initial_rows()

    with pytest.raises(SpecError, match=r"^keeper\[a\]\.look\(\): lamps\[c\] does not exist"):
        compiled.evaluate(row, compiled.instances[0])
    with pytest.raises(UserCodeError, match=r"^keeper\[a\]\.fail\(\) raised KeyError: 'a'"):
        compiled.evaluate(row, compiled.instances[3])
    with pytest.raises(SpecError, match=r"^keeper\[a\]\.answer\(\) returned \['a'\], but declares no result"):
        compiled.evaluate(row, compiled.instances[6])


def test_no_change_is_no_step():
    """An outcome without a change counts as stuttering, and is not a step."""

    def idle(c: House) -> None:
        """Write the existing value."""
        c.door = True
        c.lamps[A] = Lamp(room=A)

    compiled = Compiled(system_of(idle))
    steps = compiled.steps(compiled.initial_rows()[0])

    assert (steps.steps, steps.stuttering) == ([], 1)


def test_several_initial_states():
    """A system can have several initial states, and equal ones count once."""
    system = System([HOUSE, HOUSE])

    assert len(Compiled(system).initial_rows()) == 1
    with pytest.raises(SpecError, match="there is no initial state"):
        Compiled(System([]))


def test_bounds_are_open_by_default():
    """By default no bound is set."""
    assert (Bounds().states, Bounds().seconds, Bounds().depth) == (None, None, None)
    assert System(HOUSE).bounds == Bounds()
