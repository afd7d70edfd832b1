"""Matches the methods of a driver with the actions of a specification."""

import inspect
import re
from collections import Counter
from collections.abc import Collection, Iterable
from typing import Any

from clusterproof.checker.conformance.driver import HOOKS, INVISIBLE, Driver, DriverError
from clusterproof.checker.request.errors import unknown
from clusterproof.components import Action
from clusterproof.data_classes import frozen
from clusterproof.runtime.instances import text_of
from clusterproof.signatures import signature_of
from clusterproof.stepping import Call, Machine
from clusterproof.system import System

Named = Action[...] | str
"""An action, its name, or "component.name"."""

WAIT = "wait"


@frozen(cache_hash=True)
class Move:
    """A call of a driver's method: an action of the specification, a wait, or an `@invisible` method."""

    method: str
    call: Call | None = None
    seconds: int = 0

    def __str__(self) -> str:
        arguments = self.call.args.values() if self.call else [self.seconds] if self.seconds else []
        return f"{self.method}({', '.join(map(text_of, arguments))})"


def method_names(system: System[Any]) -> dict[Action[Any], str]:
    """The method for each action: its name, or `component_name` if the name alone has another meaning, too."""
    actions = [action for component in system.components for action in component.actions]
    uses = Counter([*HOOKS, *(action.name for action in actions)])
    return {action: action.name if uses[action.name] == 1 else re.sub(r"\W", "_", str(action)) for action in actions}


def as_list[T](option: str, given: Iterable[T]) -> list[T]:
    """The items of an argument of `conforms`. Raises DriverError if it is a single one."""
    single: object = given
    if isinstance(single, (str, Action)):
        raise DriverError(f"{option} needs a list.\n  write {option}=[{str(single)!r}]")
    return list(given)


def actions_named(system: System[Any], option: str, given: Iterable[Named]) -> frozenset[Action[Any]]:
    """The actions that an argument of `conforms` lists. Raises DriverError for an unknown one."""
    methods = method_names(system)
    found: set[Action[Any]] = set()
    for each in as_list(option, given):
        meant = {action for action, method in methods.items() if each in (action, action.name, str(action), method)}
        if not meant:
            raise DriverError(str(unknown("action", str(each), methods.values(), option)))
        found |= meant
    return frozenset(found)


def moves_of(machine: Machine[Any], driver: Driver, hidden: Collection[Action[Any]]) -> list[Move]:
    """All calls of the driver's methods but `wait`. Raises DriverError unless methods and actions match."""
    cls, methods = type(driver), method_names(machine.system)
    public = {name: member for name, member in inspect.getmembers(cls, inspect.isroutine) if not name.startswith("_")}
    unseen = [name for name, member in public.items() if hasattr(member, INVISIBLE)]
    for name in public:
        if name in unseen and name in (*methods.values(), *HOOKS):
            raise DriverError(f"{cls.__name__}.{name} is @invisible, but its name is taken.\n  give it another name")
        if name not in (*methods.values(), *HOOKS, *unseen):
            message = f"{unknown('action', name, methods.values(), f'{cls.__name__}.{name}')}\n"
            raise DriverError(message + f"  if it stands for no action, call it _{name}, or write @invisible above it")
    moves = [Move(methods[c.action], c) for c in machine.calls() if c.action is not None and c.action not in hidden]
    moves += map(Move, unseen)
    for move in {move.method: move for move in moves}.values():
        require_method(driver, move.method, list(move.call.args) if move.call else [])
    return moves


def require_method(driver: Driver, name: str, parameters: list[str]) -> None:
    """Raise DriverError unless the driver has a method that takes these arguments."""
    method, cls = getattr(driver, name, None), type(driver).__name__
    write = f"  write def {name}({', '.join(['self', *parameters])})"
    if not callable(method):
        hidden = "" if name == WAIT else f"hidden=[{name!r}] if the code does this by itself, or "
        raise DriverError(f"{cls} has no method {name}.\n{write}, or {hidden}skip=[{name!r}] to leave it out")
    try:
        signature_of(method).bind(*parameters)
    except TypeError:
        raise DriverError(f"{cls}.{name} has other parameters than it is given.\n{write}") from None


def moves_written(moves: Iterable[Move], texts: Iterable[str]) -> list[Move]:
    """The moves for texts such as "acquire(c0)" and "wait(5)". Raises DriverError for an unknown one."""
    known = {str(move): move for move in moves}
    found = []
    for text in as_list("calls", texts):
        waiting = re.fullmatch(r"wait\(([1-9]\d{0,9})\)", text) if f"{WAIT}(1)" in known else None
        if waiting is None and text not in known:
            raise DriverError(str(unknown("call", text, known, "calls")))
        found.append(known[text] if waiting is None else Move(WAIT, seconds=int(waiting[1])))
    return found
