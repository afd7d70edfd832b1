"""Restores the initial states that `System(exchanged=...)` omits because they only permute equal ids.

Omitting them is sound only if no function distinguishes these ids. Tests show this for the functions of the built-in
models. Nothing is known about a user's function, so a system that has one gets all initial states.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import attrs

from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming, is_one_of
from clusterproof.equal_names import EqualRegions, is_all_built_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import Representatives, System

MAX_STATES = 2_000
"""The limit on restored initial states. It is enough for three pods on twelve workers."""


def may_depend_on_names(system: System[Any]) -> str:
    """The first action, constraint or domain that may distinguish the exchanged ids; empty if there is none."""
    for action in (action for component in system.components for action in component.actions):
        if not is_all_built_in(action):
            return f"the action {action}"
    if system.constraint is not None and not is_all_built_in(system.constraint):
        return f"the constraint {system.constraint.name}"
    for of, ids in (*_counterparts(system), *_groups(system)):
        for hint, domain in system.domains.items():
            if is_one_of(hint, of) and 0 < len(set(ids).intersection(domain)) < len(ids):
                return f"the domain of {hint.__name__}"
    return ""


def first_equal_id(system: System[Any], identity: Any, hint: Any) -> Any:
    """The id that stands for all those which may replace this one in an omitted state."""
    for of, ids in (*_counterparts(system), *_groups(system)):  # into the first region, and then within it
        if is_one_of(hint, of) and identity in ids:
            identity = ids[0]
    return identity


def with_exchanged_states(system: System[Any], *, always: bool = False) -> System[Any]:
    """The system with all initial states, if it needs them; unchanged if there are too many.

    The given states stay first, because traces refer to them by number.

    always: restore the states even if all functions are built in.
    """
    if not system.exchanged:
        return system
    if not always and not may_depend_on_names(system) and all(map(is_all_built_in, system.properties)):
        return system
    compiled = _without_components(system)
    renamers = [Renamer(compiled, each) for hint, ids in _groups(system) for each in _generators(hint, ids)]
    rows = compiled.initial_rows()
    known = set(rows)
    for row in rows:  # grows during the loop
        new = [each for each in dict.fromkeys(renamer.row(row) for renamer in renamers) if each not in known]
        known.update(new)
        rows += new
        if len(rows) > MAX_STATES:
            return system
    return attrs.evolve(_starting_from(system, compiled, rows), exchanged={})


def with_every_place_of(system: System[Any], hint: Any, names: Iterable[str]) -> System[Any]:
    """The system plus the initial states in which each named id is swapped with each equal one.

    Recorded steps may start in a state that the system now represents under other names.
    An id keeps its places if the states could become more than MAX_STATES.
    """
    system, wanted = with_exchanged_states(system), set(names)
    groups = [ids for ids in system.exchanged.get(hint, ()) if not wanted.isdisjoint(ids)]
    if not groups:
        return system
    compiled = _without_components(system)
    rows = dict.fromkeys(compiled.initial_rows())
    for ids in groups:
        for one in (identity for identity in ids if identity in wanted):
            if len(rows) * len(ids) > MAX_STATES:
                break
            swaps = ({one: other, other: one} for other in ids if other != one)
            exchanges = [Renamer(compiled, _renaming(hint, ids, swap)) for swap in swaps]
            rows |= dict.fromkeys([exchange.row(row) for row in rows for exchange in exchanges])
    return _starting_from(system, compiled, rows)


def _without_components(system: System[Any]) -> Compiled:
    """The rows to rename. They lack the processes, which begin with the same names in every placement."""
    return Compiled(System(system.initial, domains=system.domains, timing=system.timing))


def _groups(system: System[Any]) -> Iterator[tuple[Any, Sequence[Any]]]:
    return ((hint, ids) for hint, groups in system.exchanged.items() for ids in groups if len(ids) > 1)


def _counterparts(system: System[Any]) -> Iterator[tuple[Any, Sequence[Any]]]:
    """The groups of places that replace each other when their regions do."""
    for _, ids in _groups(system):
        if isinstance(ids, EqualRegions):
            yield from ((ids.place_type, places) for places in ids.counterparts)


def _renaming(hint: Any, ids: Sequence[Any], to: Mapping[Any, Any]) -> Renaming:
    """A permutation of a group, in which regions take their places along."""
    if not isinstance(ids, EqualRegions):
        return {hint: to}
    moved = (pair for old, new in to.items() for pair in zip(ids.places[old], ids.places[new], strict=True))
    return {hint: to, ids.place_type: dict(moved)}


def _generators(hint: Any, ids: Sequence[Any]) -> tuple[Renaming, Renaming]:
    """A swap and a rotation, which together generate all permutations of the ids."""
    swap, rotation = {ids[0]: ids[1], ids[1]: ids[0]}, dict(zip(ids, (*ids[1:], ids[0]), strict=True))
    return _renaming(hint, ids, swap), _renaming(hint, ids, rotation)


def _starting_from(system: System[Any], compiled: Compiled, rows: Iterable[str]) -> System[Any]:
    given, states = system.initial, [compiled.schema.state(row) for row in rows]
    if isinstance(given, Representatives):
        states = Representatives(states, given.draw, given.missing, given.run)
    return attrs.evolve(system, initial=states)
