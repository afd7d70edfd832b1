"""Refuses a test's own code that names a default machine which the cluster lacks.

The machines of an assumed cluster have other names with events than without. A comparison with a missing name is only
false, so an action would never happen, and a claim about that machine would be proved.

Source: the project's own; see docs/guides/model-your-controller.md.
"""

from __future__ import annotations

import enum
import re
import typing
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import lru_cache
from types import FunctionType, ModuleType
from typing import Any

from clusterproof import Map, SetOf, SpecError, System, Table
from clusterproof.models.kubernetes.own_code import functions_of, own_roots
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.processes.states import processes_in
from clusterproof.runtime.records import everything_in, own_fields, types_in
from clusterproof.runtime.rewriting import closure_of, globals_of, instructions_in, names_in
from clusterproof.runtime.source_lines import at, first_line
from clusterproof.runtime.user_code import reached_from
from clusterproof.wording import listed

_OF_KIND = re.compile(r"kind-(worker|control-plane)\d*")
_OF_MANAGED = re.compile(r"worker-\d+|managed-control-plane")
_ABOUT_NODES = re.compile(r"nodes?|machines|NodeId|\w+_node|node_is_ready|workers_of|zones_of|pod_fits|api_answers")


def refuse_missing_machines(system: System[Any]) -> None:
    """Raise SpecError if an own function, or the first value of an own field, names such a machine."""
    processes, roots = processes_in(system.components), own_roots(system)
    if not (roots and system.initial):
        return
    c = system.extend(system.initial[0] if isinstance(system.initial, list | tuple) else system.initial)
    cls: Any = type(c)
    for name, hint in own_fields(cls).items():
        if NodeId in types_in(hint):
            _refuse(set(_texts_in(getattr(c, name))), c.machines, f"the first value of {cls.__name__}.{name}", "")
    taken = {*_ids_of_objects(c), *(me for each in processes if each.each is not NodeId for me in each.ids or ())}
    for root in roots:
        for function, texts in _texts_of(root).items():
            named = {each for each in texts if each in c.machines or each not in taken}
            _refuse(named, c.machines, function.__name__, first_line(function))


def _refuse(texts: Collection[str], machines: Collection[str], who: str, line: str) -> None:
    for naming in (_OF_KIND, _OF_MANAGED):
        missing = sorted(each for each in texts if naming.fullmatch(each) and each not in machines)
        serves_both = any(each in machines and not naming.fullmatch(each) for each in texts)
        if missing and not serves_both:
            known = listed(machines)
            message = f"{who} names the machine {missing[0]}, but this cluster has {known}.\n"
            raise SpecError(message + f"  write workers_of(c) or api_answers(c) instead of a name{at(line)}")


def _ids_of_objects(c: Cluster) -> Iterator[str]:
    """A workload with the name worker has the pod or the ReplicaSet worker-1."""
    for table in (c.pods, c.replica_sets, c.deployments, c.stateful_sets, c.daemon_sets):
        yield from table.ids
    yield from (*c.services, *c.budgets)


@lru_cache(maxsize=1024)
def _texts_of(root: Callable[..., Any]) -> dict[FunctionType, set[str]]:
    """The texts in each function that a root may call, without those like worker-1 that mean something else."""
    functions = functions_of(root)
    reached = [each for function in functions for each in reached_from(function)]
    found = {each: {text for value in _values_of(each) for text in _texts_in(value)} for each in functions}
    names = (name for each in functions for name in names_in(each.__code__))
    if not (any(each is NodeId for each in reached) or any(map(_ABOUT_NODES.fullmatch, names))):
        return {each: set(filter(_OF_KIND.fullmatch, texts)) for each, texts in found.items()}
    others = set(filter(_OF_MANAGED.fullmatch, (text for each in reached for text in _members_of(each))))
    return {each: texts - others for each, texts in found.items()}


def _members_of(hint: Any) -> Iterator[str]:
    """The texts of a Literal or an Enum."""
    members: Iterable[Any] = ()
    if typing.get_origin(hint) is typing.Literal:
        members = typing.get_args(hint)
    elif isinstance(hint, enum.EnumType):
        members = hint.__members__.values()
    return (each for each in members if isinstance(each, str))


def _values_of(function: FunctionType) -> list[Any]:
    """Its constants, defaults and outer variables, and the attributes that it may take from a module or a class."""
    values: list[Any] = [function.__defaults__, function.__kwdefaults__, *closure_of(function).values()]
    outer = globals_of(function)
    for each in instructions_in(function.__code__):
        if each.opname == "LOAD_CONST":
            values.append(each.argval)
        elif each.opname == "LOAD_GLOBAL":
            values.append(outer.get(each.argval))
    owners = [vars(each) for each in values if isinstance(each, ModuleType | type)]
    return [*values, *(each.get(name) for each in owners for name in names_in(function.__code__))]


def _texts_in(value: Any) -> Iterator[str]:
    for part in everything_in(value):
        if isinstance(part, str):
            yield part
        elif isinstance(part, Map):
            yield from _texts_in((part.ids if isinstance(part, Table) else [*part], [*part.values()]))
        elif isinstance(part, SetOf):
            yield from _texts_in(part.universe)
