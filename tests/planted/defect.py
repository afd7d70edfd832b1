"""The record of a planted defect, and the verdicts that show it."""

from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cache
from typing import Any

from attrs import Factory, frozen

from clusterproof import Action, Bounds, Component, System
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.testing import plant

Function = Callable[..., Any]

MOST = Bounds(states=50_000)
"""A planted system with more states is too large for a test."""


@frozen(kw_only=True)
class Defect:
    """A defect, and the properties that it breaks.

    instead: action -> the function that replaces it. also: component -> an additional action. never: actions that are
    removed. runs_when: component -> when it runs. red: the functions of all properties that become REFUTED.
    """

    name: str
    system: Callable[[], System[Any]]
    instead: Mapping[Action[Any], Function] = Factory(dict)
    also: Mapping[Component, Function] = Factory(dict)
    never: Collection[Action[Any]] = ()
    runs_when: Mapping[Component, Function] = Factory(dict)
    red: frozenset[str] = frozenset()

    @property
    def names(self) -> list[str]:
        """The names of the actions and components that it changes."""
        actions = [*(each.name for each in (*self.instead, *self.never)), *(f.__name__ for f in self.also.values())]
        return [*actions, *(each.name for each in self.runs_when)]

    def planted(self, system: System[Any] | None = None) -> System[Any]:
        """Return its own system, or another one, with the defect in it."""
        return plant(
            system or self.system(),
            replace={str(action): function for action, function in self.instead.items()},
            remove=map(str, self.never),
            add={component.name: function for component, function in self.also.items()},
            runs_when={component.name: function for component, function in self.runs_when.items()},
        )


@cache
def healthy_verdicts(system: Callable[[], System[Any]]) -> dict[str, Verdict]:
    """Return the verdicts of a system without any defect."""
    return verdicts(system())


def checked(system: System[Any], **options: Any) -> list[tuple[str, PropertyResult]]:
    """Return each result with the name of the function of its property. options: those of `check_system`."""
    functions = {(part.name, part.doc): part.function.__name__ for part in system.properties}
    result = check_system(system, sliced=False, audit=False, bounds=MOST, more_seconds=600.0, **options)
    return [(functions[each.name, each.doc], each) for each in result.properties]


def worst(results: Iterable[tuple[str, PropertyResult]]) -> dict[str, Verdict]:
    """Return the worst verdict for each function of a property, without those that have none."""
    found: dict[str, Verdict] = {}
    for name, result in results:
        if result.verdict is not None and found.get(name, Verdict.PROVED) is Verdict.PROVED:
            found[name] = result.verdict
    return found


def verdicts(system: System[Any], **options: Any) -> dict[str, Verdict]:
    """Return the worst verdicts of a check. options: those of `check_system`."""
    return worst(checked(system, **options))


def refuted(found: Mapping[str, Verdict]) -> set[str]:
    """Return the names of the REFUTED properties; all others must be PROVED."""
    assert {*found.values()} <= {Verdict.PROVED, Verdict.REFUTED}
    return {name for name, verdict in found.items() if verdict is Verdict.REFUTED}
