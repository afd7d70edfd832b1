"""The values over which a parameter of an action or a property ranges."""

from collections.abc import Iterable, Mapping
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.slot_roles import enumerated


def domain_of(hint: Any, given: Mapping[Any, Iterable[Any]], schema: Schema, where: str) -> tuple[Any, ...]:
    """The values of a parameter type. Raises SpecError if they are unknown.

    given: the `domains` of the system.
    where: the parameter, for the message.
    """
    if hint in given:
        return tuple(given[hint])
    members, ids = enumerated(hint), schema.universes.get(hint)
    is_id_type = ids is not None and hint not in schema.ambiguous
    if members is not None and not (is_id_type and not schema.is_own):
        first = [each for each in (ids if ids and is_id_type else ()) if each in members]  # in the state's order
        return tuple(dict.fromkeys((*first, *members)))
    if ids is not None and is_id_type:
        return ids
    name = getattr(hint, "__name__", hint)
    if hint is schema.root.cls:
        raise SpecError(f"{where}: only a property with @step takes two states.\n  write @step above it")
    if hint in schema.ambiguous:
        why = f"{name} is the id type of collections with different ids."
    else:
        why = "which values may it take?"
    message = (
        f"{where}: {why}\n  write System(..., domains={{{name}: [...]}}), or annotate it with an id of the state, "
    )
    raise SpecError(message + "an Enum, a Literal or bool")
