"""The HorizontalPodAutoscaler controller: it sets the number of replicas by the CPU demand.

Upstream compares the CPU usage with its target every 15 seconds. A sync that would change nothing is not a step here.
After a change of the size, the next sync is 15 seconds later.

Left out: other metrics, and the `tolerance` of a behavior. A pod that is no longer ready counts as starting. With
policy periods over 15 seconds, scaling may lag behind upstream, but reaches the same size.

Source: pkg/controller/podautoscaler/horizontal.go
"""

from typing import NewType, Protocol

from clusterproof import Component, Timer, choose, cover, require, weak
from clusterproof.models.kubernetes.api.workloads import DEPLOYMENT_KINDS
from clusterproof.models.kubernetes.components import apiserver, autoscaler_memory, cpu_usage
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.decisions import autoscaler as decisions
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AutoscalerId
from clusterproof.models.kubernetes.state.objects import objects_of

controller = Component("horizontal-pod-autoscaler", runs_when=controllers_run, fair=weak)
clients = Component("clients", urgent=False)


class Scaled(Protocol):
    """Objects with a scale subresource: a Deployment, a StatefulSet or a ReplicaSet."""

    replicas: int
    observed: bool
    resource_version: int


Millicores = NewType("Millicores", int)
"""A CPU demand of a workload."""


@clients.action(writes=("cpu_demands",))
def change_demand(c: Cluster, a: AutoscalerId, millicores: Millicores) -> None:
    """The users of a workload need more or less CPU."""
    require(millicores in c.scope.autoscalers[a].demands and c.cpu_demands[a].millicores != millicores)
    c.cpu_demands[a].millicores = millicores


# ---------------------------------------------------------------- inputs


def scaled(c: Cluster, a: AutoscalerId) -> Scaled | None:
    """The scale target of an autoscaler, if it exists."""
    kind, name = c.scope.autoscalers[a].target
    target: Scaled | None = objects_of(c, "Deployment" if kind in DEPLOYMENT_KINDS else kind).get(name)
    return target


def wanted_size(c: Cluster, a: AutoscalerId) -> int | None:
    """The size that a sync would set now; None if there is nothing to scale."""
    target, scope = scaled(c, a), c.scope.autoscalers[a]
    if target is None or not c.autoscalers[a].exists:
        return None
    current, manifest = target.replicas, scope.manifest
    if scope.ambiguous:
        return current
    proposed = None
    if not decisions.is_out_of_bounds(current, manifest.min_replicas, manifest.max_replicas):
        proposed = cpu_usage.proposed_replicas(c, a, current)
    behavior = manifest.behavior
    return decisions.reconcile_autoscaler(
        current,
        proposed,
        max(manifest.min_replicas, 1),  # the metrics that take the last pod and bring it back are not modelled
        manifest.max_replicas,
        up=None if behavior is None else behavior.up,
        down=None if behavior is None else behavior.down,
        memory=autoscaler_memory.read(c, a, current),
    )


# ---------------------------------------------------------------- a sync


_SCALES = tuple(
    f"{kind}.{part}"
    for kind in ("deployments", "stateful_sets", "replica_sets")
    for part in ("replicas", "observed", "resource_version")
)


@controller.action(writes=("autoscaler_memories", *_SCALES, *apiserver.COMMIT))
def scale(c: Cluster, a: AutoscalerId) -> None:
    """Remember the recommendation, and write the new size if it differs."""
    target = require(scaled(c, a))
    memory = c.autoscaler_memories[a]
    wanted = wanted_size(c, a)
    require(wanted is not None and not memory.pause.armed and not c.scope.autoscalers[a].ambiguous)
    current, manifest = target.replicas, c.scope.autoscalers[a].manifest
    if current != 0 and not decisions.is_out_of_bounds(current, manifest.min_replicas, manifest.max_replicas):
        proposed = cpu_usage.proposed_replicas(c, a, current)
        if proposed is not None:
            autoscaler_memory.record(c, a, current, proposed)
    if wanted is not None and wanted != current:
        if wanted < current:
            cover("an autoscaler takes pods away")
        autoscaler_memory.record_change(c, a, wanted - current)
        memory.pause = Timer(decisions.SYNC_PERIOD_SECONDS)
        target.replicas, target.observed = wanted, False
        apiserver.update(c, target)


@controller.action(writes=("autoscaler_memories",))
def forget(c: Cluster, a: AutoscalerId) -> None:
    """Something expires in the controller's memory: a recommendation, a change, or the pause between two syncs."""
    autoscaler_memory.forget(c, a, choose(autoscaler_memory.due(c, a), label="what"))


@controller.action(
    writes=(
        "autoscalers.current_replicas",
        "autoscalers.desired_replicas",
        "autoscalers.current",
        "autoscalers.resource_version",
        *apiserver.COMMIT,
    )
)
def update_status(c: Cluster, a: AutoscalerId) -> None:
    """Write the size, the wanted size and the first metric, if they have changed. Source: updateStatusIfNeeded."""
    target = require(scaled(c, a))
    autoscaler = c.autoscalers[a]
    wanted = wanted_size(c, a)
    require(wanted is not None)
    status = (target.replicas, wanted, cpu_usage.measured(c, a, target.replicas))
    require(status != (autoscaler.current_replicas, autoscaler.desired_replicas, autoscaler.current))
    autoscaler.current_replicas, autoscaler.desired_replicas = target.replicas, wanted or 0
    autoscaler.current = status[2]
    apiserver.update(c, autoscaler)
