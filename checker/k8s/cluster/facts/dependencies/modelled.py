"""Turns certain dependencies of probes and of start-up into the needs that the model simulates."""

import re
from collections import defaultdict
from collections.abc import Mapping

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER, Effect, Need
from clusterproof.models.kubernetes.components.prober import probes_of
from clusterproof.models.kubernetes.decisions.probes import PROBE_KINDS
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    template_of,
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


def finds_unready_peers(dependency: Dependency, manifests: api.Manifests, dependencies: Dependencies) -> bool:
    """Whether a probe needs its own Service, and that lists unready pods. Peers answer each other once they run."""
    is_own = dependency.service in dependencies.services_of.get(dependency.workload, ())
    if not is_own or effect_of(dependency) not in PROBE_KINDS:
        return False
    services = (each for each in manifests.services if service_name(each) == dependency.service)
    return all(each.publish_not_ready_addresses for each in services)


def needs_of(
    manifests: api.Manifests, dependencies: Dependencies, quorums: Mapping[str, int]
) -> Mapping[str, tuple[Need, ...]]:
    """The needs of each workload that has any. quorums: how many pods a workload or Service needs to answer."""
    found: defaultdict[str, list[Need]] = defaultdict(list)
    for each in dependencies.edges:
        if (effect := effect_of(each)) is not None:
            pods = quorums.get(each.service, 1)
            need = Need(target=each.service, effect=effect, pods=pods, container=each.container)
            if not finds_unready_peers(each, manifests, dependencies):
                found[each.workload].append(need)
            elif pods > 1:  # otherwise the pod finds itself
                found[each.workload].append(attrs.evolve(need, target=each.workload))
    for workload in workloads_of(manifests):
        name = full_name(workload)
        if dependencies.needs_lock.get(name) and probes_of(template_of(workload).spec, "readiness"):
            found[name].append(Need(target=name, effect="lock"))
        if isinstance(workload, api.StatefulSet) and readiness_needs_quorum(workload, dependencies):
            pods = quorums.get(name, workload.replicas // 2 + 1)
            found[name].append(Need(target=name, effect="readiness", pods=pods))
    return {name: tuple(needs) for name, needs in found.items()}


def is_always_followed(need: Need) -> bool:
    """Whether a need joins no workloads and adds no state."""
    return need.target == API_SERVER or need.effect == "lock"


def with_always_followed_needs(manifests: api.Manifests, dependencies: Dependencies) -> api.Manifests:
    """Add only the needs of the API server and of locks, which every command follows."""
    needs = needs_of(manifests, dependencies, {})
    own = {name: tuple(filter(is_always_followed, found)) for name, found in needs.items()}
    return with_needs(manifests, own)


def with_needs(manifests: api.Manifests, needs: Mapping[str, tuple[Need, ...]]) -> api.Manifests:
    """Add the needs to the pod templates of their workloads."""

    def changed(workload: Workload) -> Workload:
        own = needs.get(full_name(workload))
        if own is None:
            return workload
        known = template_of(workload).spec.needs
        return with_pod_spec(workload, needs=(*known, *(each for each in own if each not in known)))

    return with_each_workload(manifests, changed)
