"""Lists the initial states that a generator gives, or a function that may choose."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from types import FunctionType, MethodType
from typing import Any, NoReturn

from attrs import Factory, evolve

from clusterproof.action_functions import sorted_options
from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.interpreter import INTERPRETER
from clusterproof.runtime.ordered_sets import has_no_order
from clusterproof.runtime.recorder import Disabled
from clusterproof.runtime.source_lines import at, current_line


def listed_states(initial: Any) -> Any:
    """The states of a generator or a function as a list. Anything else stays as it is."""
    if isinstance(initial, Iterator):
        return [*initial]
    if not isinstance(initial, (FunctionType, MethodType, partial)):
        return initial
    states = [*_results(initial)]
    if len(states) != sum(1 for _ in _results(initial)):
        message = "the function for the initial states gives other states the second time.\n"
        raise SpecError(message + "  look for an iterator that it uses up, and make a list of it")
    return states


def _results(function: Callable[[], Any]) -> Iterator[Any]:
    """Call a function once for each combination of its choices."""
    pending: list[list[int]] = [[]]
    while pending:
        run, states = InitialRun(pending.pop()), list[Any]()
        token = INTERPRETER.set(run)
        try:
            result = function()
            states += map(run.kept, result if isinstance(result, (list, Iterator)) else [result])
        except Disabled:
            if states:
                message = "require() or an empty choice ends the generator of the initial states after a yield.\n"
                raise SpecError(message + "  write `if condition: yield ...`, so that it goes on") from None
        finally:
            INTERPRETER.reset(token)
            run.undo()
        yield from states
        pending += run.others


@define(eq=False)
class InitialRun:
    """One call of the function. It takes the given options, and after them the first one of each choice."""

    picks: list[int]
    others: list[list[int]] = Factory(list)
    """The beginnings of the calls that take other options, the next one last."""
    made: int = 0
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
        listed = [*(sorted_options(options) if has_no_order(options) else options)]
        if not listed:
            raise Disabled
        if self.made == len(self.picks):
            self.others += ([*self.picks, other] for other in range(len(listed) - 1, 0, -1))
            self.picks.append(0)
        self.made += 1
        return listed[self.picks[self.made - 1]]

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
