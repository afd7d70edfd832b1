"""Turns certain dependencies of probes and of start-up into the needs that the model simulates."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping

from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import Dependency, Origin, Purpose
from clusterproof.checker.inputs.clusters.facts.dependencies.discovery import Dependencies
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER, Effect, Need
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    with_each_workload,
    with_pod_spec,
    workloads_of,
)

_PROBE_EFFECTS: Mapping[Purpose, Effect] = {Purpose.READINESS: "readiness", Purpose.LIVENESS: "liveness"}
_START_EFFECTS: Mapping[Origin, Effect] = {
    Origin.DECLARED: "exits",
    Origin.PROBE: "startup",
    Origin.WAITING_INIT_CONTAINER: "init-waits",
    Origin.FAILING_INIT_CONTAINER: "init-fails",
}
"""Webhooks have no entry, because the model's admission calls them anyway."""
_QUORUM_PROBES = re.compile(r"cockroach\S* /health\?ready=1|etcd\S* /(?:health|readyz)")
"""The images and paths of readiness probes that fail without a quorum.

Sources: cockroachdb/cockroach-operator#262, etcd-io/etcd#16784
"""


def effect_of(dependency: Dependency) -> Effect | None:
    """The effect of a dependency in the model; None if the model ignores it."""
    if not dependency.is_certain:
        return None
    if dependency.service == API_SERVER and dependency.purpose is Purpose.REQUESTS:
        return "requests"
    is_start = dependency.purpose is Purpose.START
    return _START_EFFECTS.get(dependency.origin) if is_start else _PROBE_EFFECTS.get(dependency.purpose)


def readiness_needs_quorum(workload: Workload, dependencies: Dependencies) -> bool:
    """Whether the pods of a StatefulSet are ready only while most of them run: declared, or by a known probe."""
    if not isinstance(workload, api.StatefulSet) or workload.replicas < 2:
        return False
    probed = ((each.image.rpartition("/")[2], each.readiness_probe) for each in workload.template.spec.containers)
    is_known = any(probe and _QUORUM_PROBES.fullmatch(f"{image} {probe.path}") for image, probe in probed)
    return dependencies.needs_quorum.get(full_name(workload), is_known)


def needs_of(
    manifests: api.Manifests, dependencies: Dependencies, quorums: Mapping[str, int]
) -> Mapping[str, tuple[Need, ...]]:
    """The needs of each workload that has any. quorums: how many pods a workload or Service needs to answer."""
    found: defaultdict[str, list[Need]] = defaultdict(list)
    for each in dependencies.edges:
        if (effect := effect_of(each)) is not None:
            pods = quorums.get(each.service, 1)
            found[each.workload].append(Need(target=each.service, effect=effect, pods=pods, container=each.container))
    for workload in workloads_of(manifests):
        if isinstance(workload, api.StatefulSet) and readiness_needs_quorum(workload, dependencies):
            name = full_name(workload)
            pods = quorums.get(name, workload.replicas // 2 + 1)
            found[name].append(Need(target=name, effect="readiness", pods=pods))
    return {name: tuple(needs) for name, needs in found.items()}


def with_api_needs(manifests: api.Manifests, dependencies: Dependencies) -> api.Manifests:
    """Add only the needs of the API server, which every command follows."""
    needs = needs_of(manifests, dependencies, {})
    own = {name: tuple(each for each in found if each.target == API_SERVER) for name, found in needs.items()}
    return with_needs(manifests, own)


def with_needs(manifests: api.Manifests, needs: Mapping[str, tuple[Need, ...]]) -> api.Manifests:
    """Add the needs to the pod templates of their workloads."""

    def changed(workload: Workload) -> Workload:
        own = needs.get(full_name(workload))
        return workload if own is None else with_pod_spec(workload, needs=own)

    return with_each_workload(manifests, changed)
