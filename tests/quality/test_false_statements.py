"""Specifications whose statements, or whose hashes under renamings, once meant something else than they say."""

import ast
import runpy
from collections.abc import Callable
from pathlib import Path
from typing import Any, NewType

import numpy as np
import pytest
from differential.test_statements import all_cut, rows_after
from support.harness.cuts import cutting_early

from clusterproof import Claims, Component, Map, SpecError, System, always, choose, claim, reachable, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.rewriting import definition
from clusterproof.runtime.schema import patch
from clusterproof.runtime.set_orders import showing_order

Node = NewType("Node", int)
NODES = Node(0), Node(1), Node(2)
DEEP = 40


@state
class Ping:
    """A message."""

    number: int


PING = Ping(number=1)


@state
class Box:
    """A result."""

    found: object = None


def system_of(initial: Any, *functions: Callable[..., Any], **options: Any) -> System[Any]:
    component = Component("component")
    for function in functions:
        component.action(function)
    return System(initial, components=[component], **options)


# ---------------------------------------------------------------- single steps


def make_ping(s: Box) -> None:
    made = Ping(number=1)
    s.found = made.number


def recognise_argument(s: Box, ping: Ping) -> None:
    s.found = ping is PING


def compare_nans(s: Box) -> None:
    one = float("nan")
    other = float("nan")
    s.found = (one,) == (other,)


def take_first_numbers(s: Box) -> None:
    one = set([0, 8])  # noqa: C405  (the order of insertion matters)
    other = set([8, 0])  # noqa: C405
    s.found = (*one, *other)


def choose_from_sets(s: Box) -> None:
    one = {str(number) for number in range(40)}
    other = {str(number) for number in reversed(range(40))}
    s.found = choose([*one, *other])


def take_in_turn(s: Box) -> None:
    free = {1, 2, 3}
    free.add(free.pop())
    s.found = free.pop()


def fill_a_gap(s: Box) -> None:
    slots = {0, 8}
    slots.discard(0)
    slots.add(16)
    same = slots | {8}
    s.found = tuple(same)


class Members(frozenset[int]):
    """A set of another class."""


def assign_a_subclass(s: Box) -> None:
    s.found = frozenset()
    s.found = Members()
    s.found = isinstance(s.found, Members)


@state
class Counter:
    """Two numbers."""

    source: int = 0
    target: int = 0


def count_up(s: Counter) -> None:
    require(s.source < 3)
    s.source += 1


def test_goals_with_one_text_are_no_difference() -> None:
    """The whole function numbers such goals, and the comparison with its statements knows that."""

    @reachable
    def counts(s: Counter) -> Claims:
        for number in (2, 3):
            yield claim(s.source == number, "the number is reached")

    with cutting_early(compared_every=1):
        result = check_system(system_of(Counter(), count_up, properties=[counts]), engine="learned")

    assert result.verdict is Verdict.PROVED


@pytest.mark.parametrize(
    "functions",
    [
        (make_ping, recognise_argument),
        (compare_nans,),
        (take_first_numbers,),
        (choose_from_sets,),
        (take_in_turn,),
        (fill_a_gap,),
        (assign_a_subclass,),
    ],
)
@pytest.mark.usefixtures("pure_functions")
def test_equal_values_that_differ(functions: tuple[Callable[..., Any], ...]) -> None:
    """Statements tell equal values apart where Python does, and keep the order of outcomes, on which traces rely."""
    cuts = all_cut(system_of(Box(), *functions, domains={Ping: [PING]}))
    compiled, (row,) = cuts.learner.compiled, cuts.learner.initial_rows
    for root, instance in enumerate(cuts.learner.instances):
        outcomes = compiled.evaluate(row, instance).outcomes
        assert rows_after(cuts, root, row) == [patch(row, each.writes) for each in outcomes]


@pytest.mark.parametrize(
    ("source", "shows"),
    [
        ("if len(a) > 1 and 2 in a: a.add(3)", False),
        ("b = a | {1}; s.jobs[j].owners = frozenset(b)", False),
        ("n = max((m.term for m in a if isinstance(m, Vote)), default=0)", False),
        ("for n in sorted(a): print(n)", False),
        ("for n in a: print(n)", True),
        ("b = a - {1}; c = b; n = c.pop()", True),
        ("n = min(a, key=abs)", True),
        ("b = [n for n in a] == [1, 2]", True),
        ("b = {n for n in a if choose((True, False))}", True),
        ("box.members = a", True),
        ("n = any(a)", True),
    ],
)
def test_uses_that_show_the_order_of_a_set(source: str, *, shows: bool) -> None:
    """A set passes between statements only if its order makes no difference, here with an `any` of the user."""
    assert ("a" in showing_order(ast.parse(source).body, states={"s"}, taken={"any"})) is shows


def first_of(members: set[str], depth: int) -> str:
    return first_of(members, depth - 1) if depth else next(iter(members))


def test_a_recursion_may_not_take_the_first_of_a_set() -> None:
    """A recursive helper is tried with other orders, like any other."""

    def take(s: Box) -> None:
        s.found = first_of({"one", "other"}, 1)

    compiled = Compiled(system_of(Box(), take))
    with pytest.raises(SpecError, match="order of a set"):
        compiled.evaluate(compiled.initial_rows()[0], compiled.instances[0])


@pytest.mark.parametrize("edited", ["if not s:\n  s.one()\n  s.other()", "if s:\n  s.one()\n s.other()"])
def test_an_edited_file_is_not_the_source(edited: str, tmp_path: Path) -> None:
    """Statements come from the file, so it must still say what was imported."""
    path = tmp_path / "edited.py"
    path.write_text("def act(s):\n if s:\n  s.one()\n  s.other()\n")
    function = runpy.run_path(str(path))["act"]
    path.write_text(f"def act(s):\n {edited}\n")

    assert definition(function) is None


def test_equal_sets_are_one_value() -> None:
    """Assigning an equal set of a subclass is no step."""

    def assign(s: Box) -> None:
        s.found = (Members({1}),)

    assert check_system(system_of(Box(found=(frozenset({1}),)), assign), audit=False).states == 1


def test_learning_goes_on_after_a_pause() -> None:
    """The properties of a level are evaluated part by part, also after the time limit has ended one part."""

    def stop(_row: int) -> None:
        raise TimeoutError

    cuts = all_cut(system_of(Box(), make_ping))
    (row,) = cuts.learner.initial_rows
    with pytest.raises(TimeoutError):
        cuts.steps([0], np.array([[*map(ord, row)]], np.int32), stop)

    assert len(rows_after(cuts, 0, row)) == 1


# ---------------------------------------------------------------- symmetry


@state
class Ring:
    """Nodes, of which one may lead, and a counter."""

    entry: tuple[int, int, Node | None, int] = (0, 1, None, 2)
    loads: Map[Node, int] = Map(dict.fromkeys(NODES, 0))
    leader: Node | None = None
    hour: int = 0


def rotate(s: Ring) -> None:
    first, second, node, third = s.entry
    s.entry = second, third, node, first


@always
def two_is_not_first(s: Ring) -> Claims:
    """It is, after two steps."""
    yield claim(s.entry[0] != 2, "2 is not first")


def test_rotated_tuples_are_other_states() -> None:
    """A hash keeps the positions in a tuple apart from the values there."""
    system = system_of(Ring(), rotate, properties=[two_is_not_first], symmetric=[Node])

    assert check_system(system, engine="learned", symmetry=True, audit=False).properties[0].verdict is Verdict.REFUTED


def tick(s: Ring) -> None:
    require(s.hour < DEEP)
    s.hour += 1


def elect(s: Ring, node: Node) -> None:
    require(s.leader is None)
    s.leader = node


def overload_the_last(s: Ring) -> None:
    if s.hour == DEEP and s.leader is not None and s.leader > 1:
        s.loads[s.leader] = 1


@always
def nobody_works(s: Ring) -> Claims:
    """Only the last node may get work."""
    yield claim(not any(s.loads.values()), "nobody works")


@always
def the_last_does_not_lead_late(s: Ring) -> Claims:
    """It tells nodes apart, but only in deep states."""
    yield claim(s.hour < DEEP or s.leader != 2, "the last node does not lead late")


def test_late_asymmetry_of_an_action_is_refused() -> None:
    """A branch that only one deep state takes is compared under renamings."""
    system = system_of(Ring(), tick, elect, overload_the_last, properties=[nobody_works], symmetric=[Node])
    with cutting_early(), pytest.raises(SpecError, match="symmetric"):
        check_system(system, engine="learned", symmetry=True, audit=False)


def load(s: Ring, node: Node) -> None:
    require(s.loads[node] < 6)
    s.loads[node] += 1


@always
def loads_are_small(s: Ring) -> Claims:
    """It holds, so the search goes on."""
    yield claim(max(s.loads.values()) <= 6, "loads are small")


@always
def reads_more_under_renamings(s: Ring) -> Claims:
    """Its paths get shorter once it has turned out to tell nodes apart."""
    yield claim(any(s.loads.values()) or s.hour >= 0, "some node works, or none")
    yield claim(s.hour < 12 or s.leader != 2, "the last node does not lead late")


@pytest.mark.parametrize("prop", [the_last_does_not_lead_late, reads_more_under_renamings])
def test_late_asymmetry_of_a_property_is_noticed(prop: Any) -> None:
    """The property gets a search without merging, and the other one keeps its proof."""
    system = system_of(Ring(), tick, elect, load, properties=[prop, loads_are_small], symmetric=[Node])
    with cutting_early():
        result = check_system(system, engine="learned", symmetry=True, audit=False)

    assert [each.verdict for each in result.properties] == [Verdict.REFUTED, Verdict.PROVED]
