"""Endpoints and entry points."""

from clusterproof import require
from clusterproof.models.kubernetes.components import apiserver, application, endpointslice_controller
from clusterproof.models.kubernetes.state import Cluster, Endpoint, EndpointCondition
from clusterproof.models.kubernetes.state.names import ServiceId
from planted import systems
from planted.defect import Defect


def add_endpoints_only(c: Cluster, s: ServiceId) -> None:
    """The EndpointSlice controller adds ready endpoints, but never removes or changes any."""
    service = c.services[s]
    require(service.exists)
    new = [
        p
        for p in c.scope.pods_of_service[s]
        if p not in service.endpoints and endpointslice_controller.wanted_condition(c, s, p) is EndpointCondition.READY
    ]
    require(bool(new))
    for p in new:
        service.endpoints[p] = Endpoint(condition=EndpointCondition.READY)
    apiserver.update(c, service)


DEFECTS = (
    Defect(
        name="the EndpointSlice controller never removes an endpoint",
        system=systems.pod_deleted,
        instead={endpointslice_controller.sync: add_endpoints_only},
        red=frozenset({"endpoints_eventually_right"}),
    ),
    Defect(
        name="the EndpointSlice controller does nothing",
        system=systems.pod_deleted,
        never=[endpointslice_controller.sync],
        red=frozenset({"endpoints_eventually_right", "service_answers_again"}),
    ),
    Defect(
        name="an application never gets to listen",
        system=systems.slow_pod_deleted,
        never=[application.listen],
        red=frozenset({"service_answers_again"}),
    ),
)
