"""Selects the branches of an action that an evaluation runs. A branch is one combination of its choices.

A check runs all of them. A random walk runs one, and so does whatever repeats a step: by the indices of its choices,
or by its label, which is all that a stored trace has.
"""

import re
from collections.abc import Callable, Sequence
from functools import partial
from random import Random
from typing import Any, ClassVar, NamedTuple

from attrs import Factory

from clusterproof.data_classes import define, frozen
from clusterproof.errors import SpecError
from clusterproof.runtime.ranges import drawn_index, is_wide, sampled_indices
from clusterproof.runtime.source_lines import at

MAX_SAMPLED = 200
"""The number of runs after which a sample ends."""
DRAWS, MAX_DRAWN = 3, 32
"""The numbers that a step of a walk tries from a wide range, and its runs in all."""

_NUMBER = re.compile(r"-?\d+")


class Chosen(NamedTuple):
    """One choice of a branch."""

    option: int
    """The index of the option that was taken."""
    numbers: range | None
    """The options, if they are a range."""


class Choice(NamedTuple):
    """A call of `choose` that waits for its option."""

    options: Sequence[Any]
    size: int
    earlier: Sequence[Chosen]
    """The choices that this run has made."""
    branches: int
    """The product of the numbers of options, up to this choice."""
    begun: str
    """The label of the run, up to the text of the option."""
    text_of: Callable[[Any], str]

    @property
    def wide_range(self) -> range | None:
        """The options, if they are too many for a random search to list.

        Only the numbers of a range may be skipped. Other options can look the same, and their labels then depend on
        the earlier ones; see `with_unique_labels`.
        """
        return self.options if isinstance(self.options, range) and is_wide(self.size, self.branches) else None


class Undecided(str):
    """The line of a wide choice whose tried numbers gave no step, although others might.

    It counts as an exhausted pool. So the action is not taken for disabled, and the clock waits if it is urgent.
    """

    __slots__ = ()

    def error(self, question: str) -> SpecError:
        """The error for a question that depends on whether the action is possible."""
        message = f"cannot tell {question}: a range is too wide to try each number, and those tried gave no step.\n"
        return SpecError(f"{message}  choose only among the allowed numbers, e.g. range(1, s.balance + 1){at(self)}")


def undecided_among(exhausted: Sequence[str]) -> Undecided | None:
    """The first of some exhausted pools that stands for a wide choice."""
    return next((each for each in exhausted if isinstance(each, Undecided)), None)


class Branches:
    """A selection of branches. Equal runs must get equal answers, because an evaluation may be repeated."""

    ends_at_step: ClassVar[bool] = False
    """Whether the first branch that changes the state is the last one."""

    def indices(self, choice: Choice) -> Sequence[int]:
        """The indices of the options to try, in order."""
        raise NotImplementedError

    def is_enough(self, runs: int, *, has_skipped: bool) -> bool:  # noqa: ARG002
        """Whether to end after so many runs. has_skipped: an option was left out."""
        return False


@frozen
class ByIndices(Branches):
    """The branch with these indices; none if an index is too large, or the branch makes more choices."""

    wanted: Sequence[int]

    def indices(self, choice: Choice) -> Sequence[int]:
        """See `Branches`."""
        depth = len(choice.earlier)
        return [index for index in self.wanted[depth : depth + 1] if 0 <= index < choice.size]


@frozen
class ByLabel(Branches):
    """The branches that may have this label. Only options that look the same make that more than one."""

    label: str

    def indices(self, choice: Choice) -> Sequence[int]:
        """See `Branches`."""
        if not self.label.startswith(choice.begun):
            return ()
        rest, options = self.label.removeprefix(choice.begun), choice.options
        if not isinstance(options, range):
            return [index for index, option in enumerate(options) if rest.startswith(choice.text_of(option))]
        number = _NUMBER.match(rest)
        return [options.index(int(number[0]))] if number and int(number[0]) in options else ()


class Sample(Branches):
    """All branches, but only a few fixed numbers of each wide range."""

    def indices(self, choice: Choice) -> Sequence[int]:
        """See `Branches`."""
        return sampled_indices(numbers) if (numbers := choice.wide_range) else range(choice.size)

    def is_enough(self, runs: int, *, has_skipped: bool) -> bool:
        """See `Branches`."""
        return has_skipped and runs >= MAX_SAMPLED


@frozen
class UpTo(Branches):
    """All branches in order, up to a number of runs. A range that alone has more numbers is sampled."""

    max_runs: int

    def indices(self, choice: Choice) -> Sequence[int]:
        """See `Branches`."""
        numbers = choice.wide_range
        return sampled_indices(numbers) if numbers and choice.size > self.max_runs else range(choice.size)

    def is_enough(self, runs: int, *, has_skipped: bool) -> bool:
        """See `Branches`."""
        return runs >= (MAX_SAMPLED if has_skipped else self.max_runs)


@frozen
class FirstStep(UpTo):
    """The same, until a branch changes the state. That tells whether the action is possible."""

    ends_at_step: ClassVar[bool] = True


@define(eq=False)
class Drawn(Branches):
    """A random branch, and others until one changes the state."""

    ends_at_step: ClassVar[bool] = True

    rng: Random
    number_in_state: Callable[[], int | None]
    """Returns a random one of the numbers in the state."""
    _drawn: dict[tuple[Chosen, ...], Sequence[int]] = Factory(dict)
    """The answer for the choice after some earlier ones."""

    def indices(self, choice: Choice) -> Sequence[int]:
        """See `Branches`."""
        earlier = tuple(choice.earlier)
        if earlier not in self._drawn:
            if numbers := choice.wide_range:
                known = partial(self._known, earlier)
                self._drawn[earlier] = [drawn_index(numbers, self.rng, known) for _ in range(DRAWS)]
            else:
                first = self.rng.randrange(choice.size)
                self._drawn[earlier] = [*range(first, choice.size), *range(first)]
        return self._drawn[earlier]

    def _known(self, earlier: Sequence[Chosen]) -> int | None:
        """A number of the state, or one that this run has chosen."""
        chosen = [each.numbers[each.option] for each in earlier if each.numbers]
        return self.rng.choice([self.number_in_state(), *chosen])

    def is_enough(self, runs: int, *, has_skipped: bool) -> bool:
        """See `Branches`."""
        return has_skipped and runs >= MAX_DRAWN
