"""Containers restart while the control plane is away. Every outage ends, which would hide a kubelet that waits for it.

Only a cluster with a test's own actions needs this part of the property, because it asks for no more than the built-in
kubelet does. Source: https://kubernetes.io/docs/tasks/debug/debug-cluster/#cluster-failure-modes
"""

from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof import Property, Whenever, leads_to
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components import (
    failing_pods,
    faults,
    images,
    initialization,
    kubelet,
    kubelet_cache,
    needs,
)
from clusterproof.models.kubernetes.decisions.pod_lifecycle import should_container_be_restarted
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.models.kubernetes.state import Cluster, ContainerState, Pod
from clusterproof.models.kubernetes.state.missing_keys import missing_keys
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.pods import ENDED
from clusterproof.properties.control_plane_loss import exited_containers_come_back, is_degraded


@leads_to(name=SURVIVE)
@ignores_names
def containers_restart_during_the_outage(c: Cluster, p: PodId) -> Whenever:
    """A container that exits is restarted, even if the control plane stays away.

    It may wait if the built-in kubelet could not restart it either, as for variables from a Secret.
    """
    if not is_degraded(c):
        return Whenever(given=False, then=True)
    waits = _awaits_restart(c, p)
    return Whenever(given=waits, then=not (waits or _lacks_container(c, p)))


RESTARTS_IN_OUTAGES = attrs.evolve(
    containers_restart_during_the_outage, without_fairness=(str(faults.start_control_plane),)
)
"""That property, for the runs in which the control plane never returns, too."""


def with_restarts_in_outages(properties: Sequence[Property[Any]]) -> tuple[Property[Any], ...]:
    """The same properties, with this part if they ask that exited containers come back."""
    if exited_containers_come_back not in properties or RESTARTS_IN_OUTAGES in properties:
        return tuple(properties)
    after = properties.index(exited_containers_come_back) + 1
    return *properties[:after], RESTARTS_IN_OUTAGES, *properties[after:]


def _lacks_container(c: Cluster, p: PodId) -> bool:
    """Whether a working kubelet has no container for a pod. To remove one that has exited is no restart."""
    pod = c.pods.get(p)
    if p in c.containers or pod is None or pod.node is None or pod.deleting or pod.phase in ENDED:
        return False
    return _is_working(c, pod.node)


def _is_working(c: Cluster, n: NodeId) -> bool:
    return kubelet.kubelet_runs(c, n) and c.machines[n].runtime and c.machines[n].synced


def _awaits_restart(c: Cluster, p: PodId) -> bool:
    """Whether the built-in kubelet would bring exited containers of a pod back, at the latest after their back-off.

    This is a deliberate copy of the conditions of `restart_container` and `restart_sidecars`: a property that shared
    them would share their bugs. tests/quality/test_restarts_in_outages.py compares the copy with those actions in the
    states of some clusters.
    """
    pod, container = c.pods.get(p), c.containers.get(p)
    if pod is None or container is None or container.node is None:
        return False
    has_exited_sidecars = p in c.scope.sidecar_pods and container.sidecars_exited
    if container.state is not ContainerState.EXITED and not has_exited_sidecars:
        return False
    if container.heard or not _is_working(c, container.node):
        return False
    return _may_restart_sidecars(c, p, pod) if has_exited_sidecars else _may_restart_container(c, p, pod)


def _may_restart_sidecars(c: Cluster, p: PodId, pod: Pod) -> bool:
    spec = kubelet.spec_of(c, p, pod)
    return (
        initialization.restarts_sidecars(c.containers[p], spec)
        and images.can_start(c, p, pod, filter(initialization.is_sidecar, spec.init_containers))
        and not kubelet_cache.unreadable(c, p, pod, of_sidecars=True)
    )


def _may_restart_container(c: Cluster, p: PodId, pod: Pod) -> bool:
    spec, container = kubelet.spec_of(c, p, pod), c.containers[p]
    versions = [c.config_maps[m].version for m in c.scope.config_maps_of(p, pod.owner)]
    if not all(versions) or missing_keys(c.scope, p, pod.owner, versions):
        return False
    if failing_pods.stays_down(c, p) or kubelet_cache.unreadable(c, p, pod):
        return False
    if not initialization.is_over(container, spec):
        return initialization.is_restarted(container, spec) and images.can_start(c, p, pod, spec.init_containers)
    if needs.unavailable(c, p, spec, "exits") or failing_pods.is_killed_after_each_start(c, p, pod):
        return False  # it would exit again at once
    is_wanted = should_container_be_restarted("exited", 1, spec.restart_policy, pod_deleting=False)
    return is_wanted and images.can_start(c, p, pod, spec.containers)
