"""Dependencies in `check` and `explore`, which follow only the API server and locks by default.

Without events, a drain beside a certain wait is UNDETERMINED unless the setting is on.
"""

from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies, find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import (
    is_always_followed,
    needs_of,
    with_always_followed_needs,
    with_needs,
)
from clusterproof.checker.k8s.cluster.facts.quorums import quorum_of
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import RECOVERY, Request
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.setup.workloads import full_name
from clusterproof.notices import Notice, ShortForm

SETTING = "dependencies"
LOSE_ALL_PODS = "lose-all-pods"
"""The fault that shows circular waits."""
_MERGED_FIELDS = (
    "deployments",
    "stateful_sets",
    "daemon_sets",
    "replica_sets",
    "pods",
    "services",
    "pod_disruption_budgets",
    "autoscalers",
    "namespaces",
    "omitted",
)


def with_dependencies(inputs: Inputs, request: Request) -> Inputs:
    """Add the needs of probes and of start-up to the inputs. If the setting is off, list them as assumptions.

    All versions of a workload get the needs of the last one, so that a need alone starts no rollout.
    """
    is_on = request.is_on(SETTING)
    everything = merged_manifests(inputs.applied)
    found = find_dependencies(everything, request, with_guesses=False)
    needs = needs_of(everything, found, quorums_in(everything, found))
    if not is_on:
        ignored = [name for name, own in needs.items() if not all(map(is_always_followed, own))]
        advice = f"To check them, add --set {SETTING}=on."
        if LOSE_ALL_PODS in request.faults:
            advice += " Circular dependencies are always checked after a loss of all pods."
        lines = [
            Notice(
                f"The startup and probe dependencies of {name} are assumed to be met. {advice}",
                ShortForm(f"the dependencies of {{names}} are met (--set {SETTING}=on)", (name,)),
            )
            for name in ignored
        ]
        if request.is_on(RECOVERY):  # each need is either proved, or a limit of its cells
            lines = []
        if request.is_on(RECOVERY) or found.needs_lock or any(service == API_SERVER for _, service in found.declared):
            lines += map(Notice, found.warnings)
        applied = tuple(with_always_followed_needs(each, found) for each in inputs.applied)
        return attrs.evolve(inputs, applied=applied, assumed=(*inputs.assumed, *lines))
    assumed: list[str | Notice] = [
        "a Service is unavailable to all its clients at once, and only while it answers no connection at all",
        *map(Notice, found.warnings),
    ]
    if request.settings.get("start") != "apply":
        assumed.append("all dependencies were met during the first deployment; to check that, too, add --start apply")
    applied = tuple(with_needs(each, needs) for each in inputs.applied)
    return attrs.evolve(inputs, applied=applied, assumed=(*inputs.assumed, *assumed))


def merged_manifests(applied: Sequence[api.Manifests]) -> api.Manifests:
    """The objects of several applies that dependencies follow from. `written` has the last version of each."""
    parts: dict[str, Any] = {
        name: tuple(each for one in applied for each in getattr(one, name)) for name in _MERGED_FIELDS
    }
    written = {each.key: each for one in applied for each in one.written}
    return api.Manifests(written=tuple(written.values()), **parts)


def quorums_in(manifests: api.Manifests, dependencies: Dependencies) -> dict[str, int]:
    """How many pods each workload and each Service needs in order to answer, if one is not enough."""
    needed = {full_name(each): quorum_of(each, manifests.pod_disruption_budgets) for each in manifests.stateful_sets}
    quorums = {name: pods for name, pods in needed.items() if pods > 1}
    return quorums | {service: pods for name, pods in quorums.items() for service in dependencies.services_of[name]}
