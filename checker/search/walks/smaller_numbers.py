"""Shrinks the numbers that the steps of a path choose from ranges, towards zero."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise

from attrs import field

from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.branches import ByIndices, Chosen
from clusterproof.runtime.clock import seconds_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, Step
from clusterproof.runtime.ranges import simplest_index
from clusterproof.runtime.single_steps import evaluate_branches, steps_labelled, uniquely_labelled

Attempt = Callable[[Sequence[StepName]], Path | None]
"""Returns the path for some steps from the same initial state, if they still fail. That path is the best one then."""
Place = tuple[int, int]
"""The number of a step, and that of one of its choices."""

MAX_PASSES = 4
"""A smaller number may allow another one to shrink. Two that must stay close would take turns for very long."""


def with_smaller_numbers(compiled: Compiled, path: Path, attempt: Attempt, may_go_on: Callable[[], bool]) -> Path:
    """The path with the smallest numbers that are found."""
    shrinking = _Shrinking(compiled, attempt, may_go_on)
    shrinking.begin(path)
    for _ in range(MAX_PASSES):
        before = shrinking.path
        shrinking.run()
        if shrinking.path.steps == before.steps:
            break
    return shrinking.path


@define(eq=False)
class _Shrinking:
    """The best path so far, with its choices."""

    compiled: Compiled
    attempt: Attempt
    may_go_on: Callable[[], bool]
    path: Path = field(init=False)
    _choices: list[tuple[Chosen, ...]] = field(init=False)
    _numbers: dict[Place, tuple[range, int]] = field(init=False)
    """The range and the number of each choice from a range."""

    def begin(self, path: Path) -> None:
        """Go on with this path."""
        self.path, self._choices = path, []
        for row, (instance, label) in zip(path.rows, path.steps, strict=False):
            steps = steps_labelled(self.compiled, row, instance, label) if label and instance.action else []
            self._choices.append(steps[0].choices if steps else ())
        self._numbers = {
            (step, depth): (each.numbers, each.numbers[each.option])
            for step, choices in enumerate(self._choices)
            for depth, each in enumerate(choices)
            if each.numbers
        }

    def run(self) -> None:
        """Lower equal numbers together, then each alone, and then move what is left of a sum to its later part."""
        for value in dict.fromkeys(number for _, number in self._numbers.values()):
            equal = [place for place, (_, number) in self._numbers.items() if number == value]
            if len(equal) > 1:
                self._lower(equal)
        for place in [*self._numbers]:
            self._lower([place])
        for first, second in pairwise([*self._numbers]):
            if first in self._numbers and second in self._numbers:
                numbers, number = self._numbers[first]
                simplest = numbers[simplest_index(numbers)]
                if simplest != number:
                    self._try({first: simplest, second: self._numbers[second][1] + number - simplest})

    def _lower(self, places: Sequence[Place]) -> None:
        """Give some choices the simplest number that still fails, by bisection."""
        if places[0] not in self._numbers:  # the path has become shorter
            return
        numbers, number = self._numbers[places[0]]
        passing, failing = simplest_index(numbers), numbers.index(number)
        if passing == failing or self._try(dict.fromkeys(places, numbers[passing])):
            return
        while abs(failing - passing) > 1 and self.may_go_on():
            middle = (failing + passing) // 2
            if self._try(dict.fromkeys(places, numbers[middle])):
                failing = middle
            else:
                passing = middle

    def _try(self, wanted: Mapping[Place, int]) -> bool:
        """Go on with other numbers at some places, if the path still fails with them."""
        indices = [[each.option for each in choices] for choices in self._choices]
        for (step, depth), number in wanted.items():
            numbers, _ = self._numbers.get((step, depth), (range(0), 0))
            if number not in numbers:
                return False
            indices[step][depth] = numbers.index(number)
        with suppress(UserCodeError, ImpureError):  # then the path says nothing about this failure
            if self.may_go_on() and (found := self.attempt(self._steps(indices, {step for step, _ in wanted}))):
                self.begin(found)
                return True
        return False

    def _steps(self, indices: Sequence[Sequence[int]], changed: set[int]) -> list[StepName]:
        """The steps with other indices in the changed ones. The attempt finds out whether they are all possible.

        The label of a later step may show an old number, as that of a message does. It then goes by its indices, too.
        """
        first = min(changed)
        names, row = [*self.path.steps[:first]], self.path.rows[first]
        for number, (instance, label) in [*enumerate(self.path.steps)][first:]:
            if instance is self.compiled.clock:
                names.append((instance, label))
                _, row = self.compiled.advance_clock(row, seconds_of(label) or None) or (label, row)
            elif number not in changed and (same := steps_labelled(self.compiled, row, instance, label)):
                names.append((instance, label))
                row = same[0].row
            elif indices[number] and (step := self._step(row, instance, indices[number])):
                names.append(uniquely_labelled(self.compiled, (instance, step.label), row, step.row))
                row = step.row
        return names

    def _step(self, row: str, instance: Instance, indices: Sequence[int]) -> Step | None:
        outcomes = evaluate_branches(self.compiled, row, instance, ByIndices(indices)).outcomes
        return self.compiled.step(row, instance, outcomes[0]) if outcomes else None
