"""`symmetric=` is tested for any number of ids: an order that the merged search never meets must not hide a flaw."""

from collections.abc import Callable
from typing import Any, NewType

import pytest
from support.harness.cuts import cutting_early

from clusterproof import (
    Claims,
    Component,
    Map,
    SpecError,
    System,
    always,
    always_eventually,
    claim,
    label,
    process,
    require,
    state,
    step,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models import two_phase_commit

pytestmark = pytest.mark.slow

Node = NewType("Node", int)
LATE = 12
FAR = {5: [3, 5, 1, 4, 2], 6: [1, 3, 0, 2, 0, 1], 7: [1, 2, 0, 2, 0, 1, 0], 8: [1, 0, 2, 0, 1, 2, 0, 1]}
"""Loads with 120 arrangements or more. No rotation and no swap of neighbours sorts them."""


@state
class Farm:
    """Nodes with loads."""

    load: Map[Node, int]
    hour: int = 0
    lost: bool = False


Condition = Callable[[Farm], bool]


def loads(s: Farm) -> list[int]:
    return list(s.load.values())


def is_far(s: Farm) -> bool:
    found = loads(s)
    return found == FAR[len(found)]


def is_far_in_some_order(s: Farm) -> bool:
    found = loads(s)
    return sorted(found) == sorted(FAR[len(found)])


def is_far_and_late(s: Farm) -> bool:
    return s.hour == LATE and is_far(s)


def is_zigzag(s: Farm) -> bool:
    found = loads(s)
    return is_far_in_some_order(s) and found[1] > found[3] > found[0] == found[5] > found[2]


def weight(node: Node, s: Farm) -> int:
    return 4**node * s.load[node]


def has_far_weight(s: Farm) -> bool:
    return s.load.total(weight, s) == sum(4**node * load for node, load in enumerate(FAR[6]))


def never(_s: Farm) -> bool:
    return False


@always
def nothing_is_lost(s: Farm) -> Claims:
    yield claim(not s.lost, "nothing is lost")


def farm(size: int, loses: Condition, *more: Any, prop: Any = nothing_is_lost, **options: Any) -> System[Farm]:
    """Return nodes that get loads, and lose something under a condition. more: further components."""
    ops, top = Component("ops"), max(FAR[size])

    @ops.action
    def add(s: Farm, node: Node) -> None:
        require(s.load[node] < top)
        s.load[node] += 1

    @ops.action
    def wait(s: Farm) -> None:
        require(loses is is_far_and_late and s.hour < LATE)
        s.hour += 1

    @ops.action
    def rebalance(s: Farm) -> None:
        s.lost = loses(s)

    start = Farm(load=Map((Node(number), 0) for number in range(size)))
    return System(start, components=[ops, *more], properties=[prop], symmetric=[Node], **options)


def checked(system: System[Any], *, symmetry: bool = True) -> CheckResult:
    return check_system(system, engine="learned", symmetry=symmetry, audit=False)


def assert_is_not_proved(system: System[Farm]) -> None:
    """The flaw is found as without merging, unless the declaration is refused."""
    expected = checked(system, symmetry=False)
    assert expected.verdict is Verdict.REFUTED
    try:
        result = checked(system)
    except SpecError as error:
        refusal = str(error)
    else:
        assert result.verdict is Verdict.REFUTED
        assert [len(each.steps) for each in result.traces] == [len(each.steps) for each in expected.traces]
        return
    assert "treats ids differently that are declared symmetric" in refusal


@pytest.mark.parametrize(
    ("size", "loses"),
    [(6, is_far), (7, is_far), (8, is_far), (6, is_zigzag), (7, is_far_and_late), (6, has_far_weight)],
)
def test_an_action_that_reacts_to_a_far_arrangement(size, loses):
    """No swap of neighbours leads from the kept state to that arrangement."""
    assert_is_not_proved(farm(size, loses))


def is_idle(node: Node, s: Farm) -> bool:
    return s.load[node] == 0


def has_idle_in_far_places(s: Farm) -> bool:
    return list(s.load.matching(is_idle, s)) == [1, 3, 6]


def test_an_action_that_looks_at_the_ids_which_a_fold_collects():
    """The fold is symmetric, but the use of its result is not."""
    assert_is_not_proved(farm(8, has_idle_in_far_places))


def test_an_action_whose_tree_is_large():
    """Statements would be faster, but only a whole action is tested."""
    with cutting_early():
        assert_is_not_proved(farm(5, is_far))


def test_a_process():
    """Its steps get the same test as other actions."""

    @process
    async def watcher(s: Farm) -> None:
        await label("look")
        require(is_far_in_some_order(s))
        await label("act")
        s.lost = is_far(s)

    assert_is_not_proved(farm(7, never, watcher, deadlock="allowed"))


@always
def is_never_far(s: Farm) -> Claims:
    yield claim(not is_far(s), "the loads are others")


@step
def never_becomes_far(_before: Farm, after: Farm) -> Claims:
    yield claim(not is_far(after), "the loads become others")


@always_eventually
def does_not_stay_far(s: Farm) -> Claims:
    yield claim(not is_far(s), "the loads are others")


@pytest.mark.parametrize("prop", [is_never_far, never_becomes_far, does_not_stay_far], ids=lambda each: each.name)
@pytest.mark.parametrize("size", [6, 8])
def test_a_property_that_reacts_to_a_far_arrangement(size, prop):
    """A property may tell ids apart, so it is never refused."""
    assert checked(farm(size, never, prop=prop)).verdict is Verdict.REFUTED


def test_a_constraint_that_admits_a_far_arrangement():
    """Time passes only in that arrangement."""
    clock = Component("clock")

    @clock.action
    def tick(s: Farm) -> None:
        require(s.hour < 2 and (s.hour or is_far_in_some_order(s)))
        s.hour += 1

    @always
    def waits_only_if_far(s: Farm) -> Claims:
        yield claim(s.hour == 0 or is_far(s), "time stands still")

    @always
    def is_early(s: Farm) -> Claims:
        yield claim(s.hour < 2, "it is early")

    assert_is_not_proved(farm(6, never, clock, prop=is_early, constraint=waits_only_if_far))


def is_overloaded(s: Farm) -> bool:
    return sum(loads(s)) > 100


def load_of(node: Node, s: Farm) -> int:
    return s.load[node]


def is_overloaded_in_total(s: Farm) -> bool:
    return s.load.total(load_of, s) > 100


def test_too_many_arrangements_end_the_merging_with_a_warning():
    """The declaration is true, so it is no error."""
    result = checked(farm(7, is_overloaded))

    assert (result.verdict, result.explorations[-1].states) == (Verdict.PROVED, 3**7)
    assert any(each.startswith("symmetric=[Node] was not used: ops.rebalance ") for each in result.warnings)


def test_a_fold_keeps_the_merging():
    """Each term depends on one id only, so no arrangement needs a trial."""
    result = checked(farm(8, is_overloaded_in_total))

    assert (result.verdict, result.explorations[-1].states) == (Verdict.PROVED, 45)


def test_eight_managers_are_merged():
    """Two-phase commit needs only folds and early exits."""
    result = checked(two_phase_commit.system(8))

    assert (result.verdict, [each.states for each in result.explorations]) == (Verdict.PROVED, [1461])
