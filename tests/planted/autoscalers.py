"""HorizontalPodAutoscalers."""

from clusterproof import require
from clusterproof.models.kubernetes.components import (
    apiserver,
    autoscaler_controller,
    cpu_usage,
    deployment_controller,
    kubectl,
)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AutoscalerId
from planted import systems
from planted.control_plane import always
from planted.defect import Defect


def scale_without_limits(c: Cluster, a: AutoscalerId) -> None:
    """The replicas that the metrics ask for are written without regard to the limits."""
    target = require(autoscaler_controller.scaled(c, a))
    proposed = require(cpu_usage.proposed_replicas(c, a, target.replicas))
    require(proposed != target.replicas)
    target.replicas, target.observed = proposed, False
    apiserver.update(c, target)


def scale_without_tolerance(c: Cluster, a: AutoscalerId) -> None:
    """A right number of replicas is changed, and must be changed back."""
    target = require(autoscaler_controller.scaled(c, a))
    require(target.replicas == autoscaler_controller.wanted_size(c, a) and not c.autoscaler_memories[a].pause.armed)
    target.replicas, target.observed = target.replicas + 1, False
    apiserver.update(c, target)


def reset_size(c: Cluster) -> None:
    """Every applied manifest resets the replicas to the default."""
    require(c.kubectl.applied < c.kubectl.to_apply)
    c.kubectl.applied = c.kubectl.applied + 1
    for deployment in c.deployments.values():
        deployment.replicas, deployment.observed = 1, False
        apiserver.update(c, deployment)


DEFECTS = (
    Defect(
        name="kubectl apply forgets the autoscaler",
        system=systems.autoscaled_and_applied_again,
        instead={kubectl.apply_document: reset_size},
        never=[deployment_controller.scale_replica_set],
        red=frozenset({"apply_keeps_min_replicas"}),
    ),
    Defect(
        name="the autoscaler does not heed its limits",
        system=systems.growing_demand,
        instead={autoscaler_controller.scale: scale_without_limits},
        red=frozenset({"autoscaler_keeps_its_limits", "size_comes_within_limits", "autoscaler_settles"}),
    ),
    Defect(
        name="the autoscaler leaves a size alone that is beyond its limits",
        system=systems.autoscaler_overruled,
        never=[autoscaler_controller.scale],
        red=frozenset({"size_comes_within_limits", "autoscaler_settles"}),
    ),
    Defect(
        name="the autoscaler does not follow the demand",
        system=systems.outage_with_demand,
        never=[autoscaler_controller.scale],
        red=frozenset({"autoscaler_settles"}),
    ),
    Defect(
        name="the autoscaler flaps",
        system=systems.growing_demand,
        also={autoscaler_controller.controller: scale_without_tolerance},
        red=frozenset(
            {
                "autoscaler_keeps_its_limits",
                "size_comes_within_limits",
                "autoscaler_settles",
                "deployments_converge",
            }
        ),
    ),
    Defect(
        name="the autoscaler writes without an apiserver",
        system=systems.outage_with_demand,
        runs_when={autoscaler_controller.controller: always},
        red=frozenset({"no_autoscaler_is_written", "no_deployment_is_written"}),
    ),
)
