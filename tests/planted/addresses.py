"""Addresses, proxies and load balancers."""

from functools import cache
from typing import Any

from support.kubernetes.clusters import deployment, ingress, service, small_system

from clusterproof import System, require
from clusterproof.models.kubernetes.components import load_balancers
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import TargetGroupId
from planted.defect import Defect

PAUSE = "lifecycle: {preStop: {sleep: {seconds: 5}}}"
HEADLESS = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {clusterIP: None, selector: {app: web}}}"
PROPERTIES = ("address-available", "pods-outlast-their-traffic")


@cache
def pod_deleted() -> System[Any]:
    """Return two pods with a preStop pause behind an Ingress, one of which somebody deletes."""
    documents = deployment(2, container=PAUSE), HEADLESS, ingress()
    return small_system(*documents, delays=True, actions={"delete-pod": 1}, properties=PROPERTIES)


@cache
def untimed_outage() -> System[Any]:
    """Return a pod behind an Ingress whose control plane is stopped, without a clock."""
    documents, faults = (deployment(), service(), ingress()), {"stop-control-plane": 1}
    return small_system(*documents, delays=True, faults=faults, timing="untimed", properties=PROPERTIES)


def drop_all_with_one(c: Cluster, g: TargetGroupId) -> None:
    """A sender drops all its targets for good when a pod is deleted."""
    targets = c.target_groups[g].targets
    require(any(p not in c.pods or c.pods[p].deleting for p in targets))
    for p in [*targets]:
        del targets[p]


def drop_all_without_control_plane(c: Cluster, g: TargetGroupId) -> None:
    """A sender drops all its targets while the control plane is down."""
    require(not c.machines[c.scope.control_planes[0]].up)
    for p in [*c.target_groups[g].targets]:
        del c.target_groups[g].targets[p]


def forget_the_pause(c: Cluster, g: TargetGroupId) -> None:
    """A pod stops listening at once, whatever its hook."""
    for p, target in c.target_groups[g].targets.items():
        require(p in c.pods)
        target.listens = 0


DEFECTS = (
    Defect(
        name="a proxy drops all pods when one is deleted",
        system=pod_deleted,
        instead={load_balancers.sync_targets: drop_all_with_one},
        red=frozenset({"address_answers_while_time_passes", "address_answers_again"}),
    ),
    Defect(
        name="a proxy drops all pods without a control plane",
        system=untimed_outage,
        instead={load_balancers.check_targets: drop_all_without_control_plane},
        red=frozenset({"address_answers_in_every_state", "address_answers_while_time_passes"}),
    ),
    Defect(
        name="a preStop pause keeps no pod listening",
        system=pod_deleted,
        also={load_balancers.load_balancer: forget_the_pause},
        red=frozenset({"pods_outlast_their_traffic"}),
    ),
)
