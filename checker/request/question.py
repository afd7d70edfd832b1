"""The question that every command and every test asks of a cluster, unless the user names another one."""

from __future__ import annotations

import attrs

from clusterproof.checker.request.request import ALL_EVENTS, DRAIN, RECOVERY, Request
from clusterproof.checker.request.targets import is_cluster
from clusterproof.wording import dashed

RECOVERY_PROPERTIES = ("replicas-converge", "drain-is-not-blocked", "running-workloads-survive-control-plane-loss")
"""The properties that the default question is made of. Naming some of them selects what is reported."""


def completed(request: Request, *, may_simulate: bool = False) -> Request:
    """An expanded request with its question: does every workload recover from each event, or from the named drains?

    may_simulate: whether large searches are left to the simulations, unless a check file says otherwise.
    """
    if may_simulate and not request.place("large_searches"):
        request = attrs.evolve(request, simulates_large_searches=True)
    request = attrs.evolve(request, is_completed=True)
    if not is_cluster(request) or _names_a_question(request):
        return request
    if not request.actions:
        return attrs.evolve(request, events=(ALL_EVENTS,))
    named = [name for name in map(dashed, request.properties) if name != RECOVERY]
    properties = named if named and RECOVERY not in request.properties else [*RECOVERY_PROPERTIES[:2], *named]
    settings = {**request.settings, RECOVERY: "on"}  # this leaves out the default faults
    return attrs.evolve(request, settings=settings, properties=tuple(dict.fromkeys(properties)))


def _names_a_question(request: Request) -> bool:
    """Whether the user has said what to try or what must hold, in other words than those of the default question."""
    has_own_code = request.own_actions or request.own_properties
    actions = [each for each in request.actions if each.place != DRAIN]
    properties = set(map(dashed, request.properties)) - {RECOVERY, *RECOVERY_PROPERTIES}
    return bool(request.events or request.faults or actions or properties or has_own_code)
