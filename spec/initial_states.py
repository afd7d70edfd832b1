"""Lists the initial states that a generator gives, or a function that may choose."""

import math
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from random import Random
from types import FunctionType, MethodType
from typing import Any, NoReturn, TypeGuard

from attrs import Factory, evolve

from clusterproof.action_functions import sorted_options
from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.interpreter import INTERPRETER
from clusterproof.runtime.ordered_sets import has_no_order
from clusterproof.runtime.ranges import drawn_index, is_too_wide, is_wide, simplest_index, size_of, too_wide
from clusterproof.runtime.recorder import Disabled
from clusterproof.runtime.source_lines import at, current_line

SAMPLED_STATES, MAX_DRAWS = 1_000, 20_000
"""The number of states in a sample, and of the calls that may be needed because `require` refuses some."""


class ChosenStates[S](list[S]):
    """The initial states of a function that chooses from a wide range.

    too_wide: if they are only a sample, the error for whoever needs all of them.
    """

    def __init__(self, states: Iterable[S], too_wide: str = "") -> None:
        super().__init__(states)
        self.too_wide = too_wide


def is_sample(initial: object) -> TypeGuard[ChosenStates[Any]]:
    """Whether some initial states are only a sample, from which nothing may be proved."""
    return isinstance(initial, ChosenStates) and bool(initial.too_wide)


def refuse_sample(initial: object) -> None:
    """Raise SpecError for a sample."""
    if is_sample(initial):
        raise SpecError(initial.too_wide)


class _TooWide(Exception):
    """Ends the listing. It has the message for a check."""


def listed_states(initial: Any) -> Any:
    """The states of a generator or a function as a list. Anything else stays as it is."""
    if isinstance(initial, Iterator):
        return [*initial]
    if not isinstance(initial, (FunctionType, MethodType, partial)):
        return initial
    try:
        states = _all_states(initial)
        again = _all_states(initial)
    except _TooWide as stop:
        states, again = (_sample(initial, str(stop)) for _ in range(2))
    if len(states) != len(again):
        message = "the function for the initial states gives other states the second time.\n"
        raise SpecError(message + "  look for an iterator that it uses up, and make a list of it")
    return states


def _all_states(function: Callable[[], Any]) -> list[Any]:
    """Call a function once for each combination of its choices."""
    states, has_wide_range = list[Any](), False
    run: InitialRun | None = InitialRun([])
    while run is not None:
        states += _results(function, run)
        if run.too_wide:
            raise _TooWide(run.too_wide)
        has_wide_range |= run.has_wide_range
        run = run.following()
    return ChosenStates(states) if has_wide_range else states


def _sample(function: Callable[[], Any], message: str) -> list[Any]:
    """The states for some drawn choices, those with the smallest numbers first.

    The sample is always the same, because traces and other processes refer to an initial state by its number.
    """
    rng, found = Random(0), dict[tuple[int, ...], tuple[int, list[Any]]]()  # noqa: S311  (a sample, not a secret)
    for _ in range(MAX_DRAWS):
        run = InitialRun([], rng=rng)
        if states := _results(function, run):
            found[tuple(run.picks)] = run.distance, states
        if len(found) == SAMPLED_STATES:
            break
    if not found:
        message = f"the function for the initial states refused all of {MAX_DRAWS:,} draws from a wide range.\n"
        raise SpecError(message + "  choose only among the allowed numbers, or compute one number from another")
    in_order = sorted(found.values(), key=lambda each: each[0])
    return ChosenStates((state for _, states in in_order for state in states), message)


def _results(function: Callable[[], Any], run: InitialRun) -> list[Any]:
    """The states of one call of a function."""
    states, token = list[Any](), INTERPRETER.set(run)
    try:
        result = function()
        states += map(run.kept, result if isinstance(result, (list, Iterator)) else [result])
    except Disabled:
        if states and not run.too_wide:
            message = "require() or an empty choice ends the generator of the initial states after a yield.\n"
            raise SpecError(message + "  write `if condition: yield ...`, so that it goes on") from None
    finally:
        INTERPRETER.reset(token)
        run.undo()
    return states


@define(eq=False)
class InitialRun:
    """One call of the function. It takes the given options, and after them the first one of each choice."""

    picks: list[int]
    runs: int = 0
    """The number of calls before this one."""
    rng: Random | None = None
    """If set, it draws the options instead."""
    counts: list[int] = Factory(list)
    """The number of options at each choice so far."""
    numbers: list[int] = Factory(list)
    """The numbers that it has chosen from ranges."""
    distance: int = 0
    """The sum of their distances from the simplest ones."""
    has_wide_range: bool = False
    too_wide: str = ""
    """The error for a range that it could not list. It is kept here, because the function may catch any exception."""
    state_class: Any = None
    _replaced: list[tuple[Any, str, Any]] = Factory(list)
    """The states whose messages were replaced, each with the field and its old value."""

    def set_messages(self, state: Any, field: str, messages: Any) -> None:
        """Change the field of a network until `undo`. The state may be a constant, which later calls use again."""
        self._replaced.append((state, field, getattr(state, field)))
        object.__setattr__(state, field, messages)

    def kept(self, state: Any) -> Any:
        """A result of the function that `undo` leaves alone."""
        if any(type(changed) is not type(state) for changed, _, _ in self._replaced):
            message = "the function for the initial states sends in an object that it does not return.\n"
            raise SpecError(message + "  write s = State(), network.send(s, ...) and return s")
        return evolve(state) if self._replaced else state

    def undo(self) -> None:
        """Take back `set_messages`."""
        for state, field, messages in reversed(self._replaced):
            object.__setattr__(state, field, messages)

    def choose(self, options: Iterable[Any], label: str) -> Any:  # noqa: ARG002
        """See `Interpreter`."""
        if isinstance(options, range):
            return self._number(options)
        listed = [*(sorted_options(options) if has_no_order(options) else options)]
        if not listed:
            raise Disabled
        return listed[self._pick(len(listed), self.rng.randrange(len(listed)) if self.rng else 0)]

    def _number(self, numbers: range) -> int:
        if not numbers:
            raise Disabled
        count, rng = size_of(numbers), self.rng
        branches = math.prod(self.counts) * count
        if rng is None and is_too_wide(count, branches, self.runs):
            self.too_wide = f"the initial states: {too_wide(numbers, branches, at(current_line()))}"
            raise Disabled
        self.has_wide_range |= is_wide(count, branches)
        index = self._pick(count, drawn_index(numbers, rng, lambda: rng.choice([None, *self.numbers])) if rng else 0)
        self.numbers.append(numbers[index])
        self.distance += abs(index - simplest_index(numbers))
        return numbers[index]

    def _pick(self, count: int, otherwise: int) -> int:
        """Record a choice, and return the given index for it if there is one."""
        if len(self.counts) == len(self.picks):
            self.picks.append(otherwise)
        self.counts.append(count)
        return self.picks[len(self.counts) - 1]

    def following(self) -> InitialRun | None:
        """The call with the next combination of choices; None after the last one."""
        picks = self.picks[: len(self.counts)]
        while picks and picks[-1] + 1 == self.counts[len(picks) - 1]:
            picks.pop()
        return InitialRun([*picks[:-1], picks[-1] + 1], self.runs + 1) if picks else None

    def require(self, condition: Any) -> Any:
        """See `Interpreter`."""
        if condition is None or condition is False:
            raise Disabled
        if not condition:
            raise SpecError(f"require({condition!r}) is ambiguous.\n  write the comparison, e.g. require(n > 0)")
        return condition

    def assign(self, owner: Any, name: str, value: Any) -> NoReturn:  # noqa: ARG002
        """See `Interpreter`."""
        message = f"the function for the initial states assigns to the field {name}, which only an action may do.\n"
        message += f"  write {type(owner).__name__}({name}=...), or make a changed copy with evolve(x, {name}=...)"
        raise SpecError(message + at(current_line()))

    def _refuse(self, *_: Any, **__: Any) -> NoReturn:
        message = "the function for the initial states does what only an action may do.\n"
        message += "  give each field its value in the call, e.g. return State(n=choose(range(3)))"
        raise SpecError(message + at(current_line()))

    require_change = is_due = restart_deadline = _refuse
