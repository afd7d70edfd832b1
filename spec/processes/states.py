"""Adds the labels and the variables of processes to the states of a system."""

from collections.abc import Collection, Iterable
from functools import lru_cache
from typing import Any, cast

import attrs

from clusterproof.claims import Property
from clusterproof.components import Component
from clusterproof.errors import SpecError
from clusterproof.processes.process import Process
from clusterproof.state_class import is_state_class, state

_PROCESSES = "__clusterproof_processes__"


def processes_in(components: Iterable[Component]) -> tuple[Process[Any], ...]:
    """The components that are processes."""
    return tuple(each for each in components if isinstance(each, Process))


def with_processes[S](
    states: tuple[S, ...], components: Collection[Component], properties: Iterable[Property[Any]]
) -> tuple[S, ...]:
    """The states with a field for each process, unless they have it already. Their class is then a subclass."""
    processes = processes_in(components)
    if not processes:
        return states
    functions = [each.function for each in properties] + [one.function for each in components for one in each.actions]
    for each in processes:
        each.program.refuse_changed_names()
        each.refuse_readers(functions, type(states[0]))
    return tuple(with_first_labels(each, processes) for each in states)


def with_first_labels[S](value: S, processes: tuple[Process[Any], ...]) -> S:
    """The state in which each process that it lacks is at its first label."""
    cls: Any = type(value)
    missing = tuple(each for each in processes if each not in getattr(cls, _PROCESSES, ()))
    if not missing or not is_state_class(cls):  # the schema explains the second case
        return value
    return cast("S", _subclass(cls, missing)(**{each.name: getattr(value, each.name) for each in attrs.fields(cls)}))


@lru_cache(maxsize=1024)
def _subclass(base: type, processes: tuple[Process[Any], ...]) -> Any:
    hints: dict[str, Any] = {}
    members: dict[str, Any] = {"__annotations__": hints, "__module__": base.__module__, "__doc__": base.__doc__}
    for each in processes:
        if hasattr(base, each.name) or each.name.startswith("_"):
            message = f"the process {each.name} needs a field of this name, which {base.__name__} cannot get.\n"
            raise SpecError(message + "  give the process a name that no field has, without _ in front")
        hints[each.name], members[each.name] = each.state_field()
    members[_PROCESSES] = (*getattr(base, _PROCESSES, ()), *processes)
    return state(type(base.__name__, (base,), members))
