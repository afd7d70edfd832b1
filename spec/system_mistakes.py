"""Refuses a `System` whose arguments cannot mean what was intended."""

from collections.abc import Iterable, Mapping
from typing import Any, get_args

from clusterproof.claims import Property
from clusterproof.components import Action, Component, unbounded
from clusterproof.errors import SpecError
from clusterproof.fairness import Promise
from clusterproof.runtime.ordered_sets import ordered


def refuse_mistakes(system: Any, choices: Mapping[str, Any]) -> None:
    """Raise SpecError for the first mistake in a new System, whose arguments may have any type.

    choices: the Literal type of each argument that has one.
    """
    for name, literal in choices.items():
        given, allowed = getattr(system, name), get_args(literal)
        if given not in allowed:
            raise SpecError(
                f"System({name}={given!r}): there is no such choice.\n  write {name}={' or '.join(map(repr, allowed))}"
            )
    for name in ("components", "properties", "symmetric", "fair"):
        several = getattr(system, name)
        if not isinstance(several, Iterable):
            shown = getattr(several, "__name__", several)
            raise SpecError(f"System({name}={shown}) needs a list.\n  write {name}=[...]")
    for prop in system.properties:
        if not isinstance(prop, Property):
            name = getattr(prop, "__name__", prop)
            raise SpecError(f"properties: {name} is a plain function.\n  write @always (or @step, ...) above it")
    for promise in system.fair:
        if not isinstance(promise, Promise):
            message = f"fair: {getattr(promise, '__name__', promise)} is no promise about several actions.\n"
            raise SpecError(
                message + "  write fair=[weak(send, receive)], or @component.action(fair=weak) for one action"
            )
    limit: Any = system.constraint
    if limit is not None and not (isinstance(limit, Property) and limit.kind == "always"):
        name = getattr(limit, "__name__", limit)
        raise SpecError(f"constraint: {name} is no property of states.\n  write @always above it, and yield claims")
    _refuse_components(system.components)
    _refuse_budgets(system.components, system.budgets)
    _refuse_groups("alike", system.alike)
    _refuse_groups("exchanged", system.exchanged)


def _refuse_components(components: Iterable[Any]) -> None:
    names: set[str] = set()
    for component in components:
        if not isinstance(component, Component):
            instead = f"write components=[{component.component.name}]" if isinstance(component, Action) else ""
            message = f"components: {getattr(component, '__name__', component)} is no component.\n"
            raise SpecError(f"{message}  {instead or 'write components=[c], with c = Component(...)'}")
        if component.name in names:
            raise SpecError(f"two components are called {component.name!r}.\n  give each its own name")
        names.add(component.name)


def _refuse_budgets(components: Iterable[Component], budgets: Mapping[Any, Any]) -> None:
    actions = {action for component in components for action in component.actions}
    for action, budget in budgets.items():
        if action not in actions:
            given: Any = action
            if isinstance(given, Action) and any(each.name == given.component.name for each in components):
                message = (
                    f"budgets: {given} belongs to another component that is also called {given.component.name!r}.\n"
                )
                raise SpecError(f"{message}  create the component once, above its actions")
            message = f"budgets: {getattr(given, '__name__', given)} is not an action of this system's components.\n"
            added = f"write components=[..., {given.component.name}]" if isinstance(given, Action) else ""
            raise SpecError(f"{message}  {added or 'write the function below @component.fault, not its name'}")
        times: Any = budget
        if times is not unbounded and not (isinstance(times, int) and times >= 0):
            raise SpecError(f"budgets: {action}: {budget!r} is not a number of times.\n  write 0, 1, 2... or unbounded")
    for action in actions:
        if action.fault and action not in budgets:
            message = f"fault {action} has no budget.\n"
            raise SpecError(message + f"  write System(..., budgets={{{action.name}: 1}}), or unbounded")


def _refuse_groups(argument: str, given: Any) -> None:
    """Refuse interchangeable ids that are not in groups, and those in two places."""
    if not isinstance(given, Mapping):
        raise SpecError(
            f"System({argument}=...) needs the type of the ids.\n  write e.g. {argument}={{NodeId: [(a, b, c)]}}"
        )
    for hint, groups in given.items():
        name = getattr(hint, "__name__", hint)
        if not isinstance(groups, (list, tuple)) or not all(isinstance(ids, (list, tuple)) for ids in groups):
            message = f"{argument}: {name} needs a list of groups of ids.\n"
            raise SpecError(message + f"  write e.g. {argument}={{{name}: [(a, b, c)]}}")
        ids = [identity for group in groups for identity in group]
        for number, identity in enumerate(ids):
            if identity in ids[:number]:
                raise SpecError(f"{argument}: {name} has {identity!r} twice.\n  write each id in one group, once")


def listed_domains(domains: Mapping[Any, Iterable[Any]]) -> dict[Any, tuple[Any, ...]]:
    """The domains as tuples, because an iterator works only once and the order of a set varies."""
    for hint, values in domains.items():
        name = getattr(hint, "__name__", hint)
        if isinstance(hint, str):
            raise SpecError(
                f"domains: {hint!r} is a name.\n  write the type of the parameter, e.g. domains={{int: [1, 2]}}"
            )
        if isinstance(values, (set, frozenset)):
            message = f"domains: {name}: the order of a set changes from run to run.\n"
            raise SpecError(message + "  write a tuple, or sorted(...)")
        if not isinstance(values, Iterable):
            raise SpecError(f"domains: {name}: {values!r} is one value.\n  write all of them, e.g. range({values!r})")
    return {hint: tuple(map(ordered, values)) for hint, values in domains.items()}
