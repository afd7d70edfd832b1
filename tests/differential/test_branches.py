"""Selected branches of random actions, compared with a list of all their outcomes."""

from random import Random
from typing import Any, NamedTuple

from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated

from clusterproof import Component, System, choose, require, state
from clusterproof.checker.search.shared.memo import remember
from clusterproof.runtime.branches import ByIndices, ByLabel, Drawn
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.outcomes import ActionOutcome
from clusterproof.runtime.ranges import drawn_index, sampled_indices, simplest_index, size_of
from clusterproof.runtime.single_steps import evaluate_branches


@state
class Sum:
    total: int
    last: int = 0


class Line(NamedTuple):
    """One choice of a program, and the remainder that the sum must not have afterwards."""

    options: Any
    label: str
    refused: int
    is_conditional: bool


def ranges(limit: int) -> st.SearchStrategy[range]:
    """Return a strategy for ranges within a limit, which may be empty, descend or have gaps."""
    ends = st.integers(-limit, limit)
    return st.builds(range, ends, ends, st.sampled_from([1, 1, -1, 2, -3]))


def programs(options: st.SearchStrategy[Any], length: int) -> st.SearchStrategy[list[Line]]:
    """Return a strategy for programs with nested choices."""
    line = st.builds(Line, options, st.sampled_from(["", "n"]), st.integers(0, 4), st.booleans())
    return st.lists(line, min_size=1, max_size=length)


LOOKALIKES = st.lists(st.sampled_from([1, "1", 12, "1, 1", -1, "1 #2"]), max_size=3).map(tuple)
NARROW = programs(ranges(4) | LOOKALIKES, 3)
WIDE = programs(st.sampled_from([range(40), range(20, -20, -1), range(2), (1, "1")]), 2)


def system_of(program: list[Line], wanted: int | None = None) -> System[Sum]:
    """Return a system whose action runs a program. wanted: the only sum that it accepts."""
    adder = Component("adder")

    @adder.action
    def add(s: Sum) -> None:
        total = s.total
        for line in program:
            if not (line.is_conditional and total % 2):
                option = choose(line.options, label=line.label)
                total += option if isinstance(option, int) else 7 + len(option)
                require(total % 4 != line.refused)
        require(wanted in (None, total))
        s.last = total % 3

    return System([Sum(total=total, last=last) for total in (0, 1) for last in (0, 1)], components=[adder])


def effect(outcome: ActionOutcome) -> object:
    """Return an outcome without the "#2" of its label, which a single branch cannot know."""
    return outcome.choices, outcome.writes


@repeated(60)
@given(NARROW)
def test_a_branch_by_its_indices_or_its_label_is_the_listed_one(program: list[Line]) -> None:
    """All combinations of indices together give exactly the listed outcomes, and so do the labels."""
    compiled = Compiled(system_of(program))
    compiled.evaluator.purity.is_needed = False
    (instance,), row = compiled.instances, compiled.initial_rows()[0]
    listed = compiled.evaluate(row, instance).outcomes
    combinations: list[tuple[int, ...]] = [()]
    for _ in program:
        combinations = [(*begun, index) for begun in combinations for index in range(9)]
    singles = (evaluate_branches(compiled, row, instance, ByIndices(each)).outcomes for each in combinations)
    assert [*dict.fromkeys(effect(one) for outcomes in singles for one in outcomes)] == [*map(effect, listed)]
    for label in {outcome.label for outcome in listed}:
        found = evaluate_branches(compiled, row, instance, ByLabel(label)).outcomes
        assert [one for one in found if one.label == label] == [one for one in listed if one.label == label]


@repeated(40)
@given(WIDE, st.none() | st.integers(0, 30), st.sampled_from([10, 5_000]))
def test_a_sample_knows_whether_an_action_is_possible_or_says_so(
    program: list[Line], wanted: int | None, max_runs: int
) -> None:
    """Sampled and drawn steps are real, and a cached sample lacks a step only if there is none, or it is undecided."""
    whole, sampled = Compiled(system_of(program, wanted)), Compiled(system_of(program, wanted), max_runs=max_runs)
    whole.evaluator.purity.is_needed = sampled.evaluator.purity.is_needed = False
    remember(sampled)
    for row, same in zip(whole.initial_rows(), sampled.initial_rows(), strict=True):
        listed = {(step.label, whole.schema.state(step.row)) for step in whole.steps(row).steps}
        steps, (instance,) = sampled.steps(same), sampled.instances
        assert {(step.label, sampled.schema.state(step.row)) for step in steps.steps} <= listed
        assert bool(steps.steps) == bool(listed) or (steps.undecided is not None and max_runs == 10)
        for outcome in evaluate_branches(sampled, same, instance, Drawn(Random(0), lambda: wanted)).outcomes:
            if step := sampled.step(same, instance, outcome):
                assert sampled.schema.state(step.row) in {after for _, after in listed}


@repeated(100)
@given(ranges(50))
def test_the_arithmetic_of_ranges_agrees_with_their_lists(numbers: range) -> None:
    """The size and the simplest number of a range are those of its list, and all indices lie within it."""
    assert size_of(numbers) == len(numbers)
    if numbers:
        assert numbers[simplest_index(numbers)] == min(numbers, key=lambda number: (abs(number), number < 0))
        drawn = [drawn_index(numbers, Random(seed), lambda: 1_000) for seed in range(10)]
        assert {*drawn, *sampled_indices(numbers)} <= {*range(len(numbers))}
