"""The EndpointSlice controller: the endpoints of a Service, from its pods in the API server.

Source: staging/src/k8s.io/endpointslice/reconciler.go
"""

from clusterproof import Component, require, require_change, weak
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.api.selectors import matches_labels
from clusterproof.models.kubernetes.components import apiserver, node_objects
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.components.endpoints import ANSWERING, record_answers
from clusterproof.models.kubernetes.decisions import endpointslice as decisions
from clusterproof.models.kubernetes.state import Cluster, Endpoint, EndpointCondition
from clusterproof.models.kubernetes.state.names import PodId, ServiceId

controller = Component(
    "endpointslice-controller",
    runs_when=controllers_run,
    fair=weak,
)


_BY_CONDITIONS = {each.conditions: each for each in EndpointCondition}


def wanted_condition(c: Cluster, s: ServiceId, p: PodId) -> EndpointCondition | None:
    """The conditions for a pod's endpoint, None if it should have no endpoint.

    A pod on a deleted Node has none, unless the Service publishes all addresses. Source: reconcileByAddressType
    """
    pod = c.pods.get(p)
    if pod is None or pod.node is None:
        return None
    if pod.owner is not None and not _selects(c, s, p):
        return None
    has_ip = pod.phase.value != "Pending"
    if not decisions.should_pod_be_in_endpoints(pod.phase.value, has_ip, pod.deleting):
        return None
    publish = c.scope.services[s].publish_not_ready_addresses
    if not publish and not node_objects.exists(c, pod.node):
        return None
    return _BY_CONDITIONS[decisions.pod_to_endpoint(pod.ready, pod.deleting, publish)]


def _selects(c: Cluster, s: ServiceId, p: PodId) -> bool:
    return matches_labels(c.scope.services[s].selector or {}, c.scope.template(p, c.pods[p].owner).labels)


def _wanted_endpoint(p: PodId, c: Cluster, s: ServiceId) -> Endpoint | None:
    condition = wanted_condition(c, s, p)
    return None if condition is None else Endpoint(condition=condition)


@controller.action(
    writes=("services[s].endpoints", "services[s].resource_version", *ANSWERING, *apiserver.COMMIT),
    recomputes=("services[s].endpoints",),
)
@ignores_names
def sync(c: Cluster, s: ServiceId) -> None:
    """Write the complete slice if it differs from the pods."""
    service = c.services[s]
    require(service.exists)
    service.endpoints.recompute(_wanted_endpoint, c, s, among=c.scope.pods_of_service[s])
    require_change()
    if c.scope.services[s].cluster_ip == "None":  # no proxy has rules for it, because DNS uses the slice
        record_answers(c, s)
    apiserver.update(c, service)
