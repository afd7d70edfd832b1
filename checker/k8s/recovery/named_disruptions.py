"""Makes named faults and actions one question of a plan, and chooses the properties that manifests can break."""

from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.checks import LOSE_ALL_PODS
from clusterproof.checker.k8s.cluster.scope.cluster_scope import loses_a_zone, upgrades_of
from clusterproof.checker.k8s.recovery.questions import DRAIN, LOSS, REBOOT
from clusterproof.checker.request.request import CRASH, OUTAGE, RECOVERY, UPGRADES, Request
from clusterproof.models.kubernetes.check_scope import EFFECTS
from clusterproof.models.kubernetes.decisions.service_ports import Target
from clusterproof.models.kubernetes.explain.limits import LAWS
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.models.kubernetes.setup.initial.pod_pools import possible_specs
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.properties.catalogue import CATALOGUE, OPT_IN
from clusterproof.properties.nodes import node_capacity
from clusterproof.properties.services import endpoints_eventually_right

STARTS = (LOSS, REBOOT, LOSE_ALL_PODS, OUTAGE, CRASH)
"""The faults that start a proved event, the most disruptive first."""


def as_one_question(request: Request) -> Request:
    """The request with the properties and the start of its named disruptions, if it has any."""
    named = request.named_disruptions
    if named is None:
        return request
    if named.asks_for_all:
        laws = () if request.own_actions else LAWS  # only own code can break them
        others = (name for name in CATALOGUE if name not in OPT_IN and name not in laws)
        request = attrs.evolve(request, properties=(RECOVERY, *others))
    # Own code may replace the fault that starts an event, and no argument about an event covers a lost zone.
    return request if request.own_actions or loses_a_zone(request) else _with_start(request)


def _with_start(request: Request) -> Request:
    """A named fault that starts an event gets the arguments of that event. All others happen beside it."""
    named = request.named_disruptions
    assert named is not None
    if drains := upgrades_of(request):
        settings = {**request.settings, UPGRADES: str(drains - 1)}
        return attrs.evolve(request, settings=settings, named_disruptions=attrs.evolve(named, start=DRAIN))
    start = next((name for name in STARTS if name in named.names), "")
    if not start:
        return request
    fault = named.faults[start]
    further = fault if fault.budget == "unbounded" else attrs.evolve(fault, budget=fault.budget - 1)
    return attrs.evolve(
        request, faults={**named.faults, start: further}, named_disruptions=attrs.evolve(named, start=start)
    )


def upheld_by_the_model(scope: ClusterScope, request: Request) -> Iterator[str]:
    """The default properties that a group cannot break in a search, and that would keep the fast engine from it.

    request: the ordinary request of that search.
    """
    if request.own_actions:
        return
    faults = {name: each for name, each in request.faults.items() if each.budget}
    effects = [EFFECTS[name] for name in (*faults, *(each.action for each in request.actions))]
    is_known = all(each.is_known for each in effects) and all(each.heals for each in faults.values())
    if not any(spec.node_name for spec in possible_specs(scope)):  # the scheduler has counted all other pods
        yield node_capacity.name
    if is_known and not _may_have_wrong_endpoints(scope):
        yield endpoints_eventually_right.name
    if is_known and not any(each.stops_the_control_plane for each in effects) and len(scope.control_planes) < 2:
        yield SURVIVE


def _may_have_wrong_endpoints(scope: ClusterScope) -> bool:
    """Whether an endpoint that the controller has rightly written may be unready, or closed on a Service's port."""
    ports = (each for of_pods in scope.found_at.values() for each in of_pods.values())
    may_be_closed = any(each is None or Target.REFUSES in each for each in ports)
    return may_be_closed or any(each.publish_not_ready_addresses for each in scope.services.values())
