"""The components that a test adds to a cluster, as the budget of each of their actions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

import attrs

from clusterproof.checker.inputs.targets.errors import UsageError, unknown
from clusterproof.checker.inputs.targets.request import FaultChoice, Request
from clusterproof.components import Action, Budget, Component, unbounded
from clusterproof.models.kubernetes.api.pods import REPLACED_TWICE
from clusterproof.models.kubernetes.check_scope import FAULTS, Scope
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.models.kubernetes.components.own import guarded
from clusterproof.wording import dashed


def own_budgets(components: Iterable[object], request: Request) -> tuple[dict[Action[Any], Budget], Request]:
    """The budgets, and the request without them. A fault happens once by default. Raises UsageError."""
    actions = [action for each in components for action in _checked(each).actions]
    faults = {dashed(each.name): FaultChoice() for each in actions if each.fault}
    for name in (each for each in request.faults if each not in FAULTS):
        if name not in faults:
            raise unknown("fault", name, (*faults, *FAULTS), request.place("faults", name))
        if not request.faults[name].heals:
            raise UsageError.at(request.place("faults", name), "heals works only for built-in faults; leave it out")
        faults[name] = request.faults[name]
    budgets = {each: faults[dashed(each.name)].in_language if each.fault else unbounded for each in actions}
    return budgets, attrs.evolve(request, faults={n: each for n, each in request.faults.items() if n in FAULTS})


def _checked(given: object) -> Component:
    if type(given) is not Component or not given.actions:
        raise UsageError(f"components: {given!r} cannot join a cluster; pass a Component with actions or faults")
    faults = {dashed(action.name) for action in given.actions if action.fault}
    if taken := (faults & FAULTS.keys()) or ({given.name} & {"clock", *(each.name for each in COMPONENTS)}):
        raise UsageError(f"components: {min(taken)} is the name of a part of the model; give yours another one")
    return guarded(given)


def with_own_actions(scope: Scope, own: Mapping[Action[Any], Budget]) -> Scope:
    """The scope with these actions, which may delete a pod while another is still being replaced."""
    if not own:
        return scope
    user_actions = attrs.evolve(scope.user_actions, has_own_components=True, pods_per_replica=REPLACED_TWICE)
    return attrs.evolve(scope, own=own, user_actions=user_actions)
