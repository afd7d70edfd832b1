"""Decides whether a check may begin only in the placements with the highest scores, or must use every feasible one.

The run from apply takes all steps except scheduling in one order. It covers every possible score only if pods are never
deleted before the check begins, if no pod appears later than others because of a delay, and if it does not matter which
Services exist already.
"""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api import LabelSelector
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.components.scheduler import from_template
from clusterproof.models.kubernetes.components.scoring import selector_of_controller
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread_scoring import default_selector, selects
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.setup.constants.neighbours import has_a_choice
from clusterproof.models.kubernetes.state.names import OwnerId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def why_in_any_placement(scope: ClusterScope, deployed: int) -> str:
    """Why a check with scores still begins in every feasible placement; empty if it does not.

    Also empty without scores. deployed: how many manifests are applied before the check begins, one after the other.
    """
    if scope.scheduler != "highest-score":
        return ""
    if deployed > 1:
        return "pods are replaced before the check begins"
    if scope.preempting_pods:
        return "pods may be preempted before the check begins"
    if scope.autoscalers or scope.custom_objects:
        return "a controller may delete pods before the check begins"
    if _order_depends_on_time(scope):
        return "the pods of a StatefulSet are created one after the other, before or after other pods"
    if _services_matter(scope):
        return "some pods are spread by a Service that may be created after them"
    return ""


def _order_depends_on_time(scope: ClusterScope) -> bool:
    """Whether pods that wait for others of their StatefulSet compete with further pods for nodes.

    This applies if the others need time to become ready; otherwise all orders are covered.
    """
    nodes = list(scope.nodes.values())
    slow = {p for kind in ("startup", "readiness") for p in scope.probes.get(kind, ())}
    owners = [owner for pod, owner in _pods(scope) if has_a_choice(pod, nodes)]
    return any(
        s.revisions[0] in owners and any(owner != s.revisions[0] for owner in owners)
        for s in scope.stateful_sets.values()
        if len(s.pods) > 1 and s.manifests[0].pod_management_policy == "OrderedReady"
        if s.manifests[0].min_ready_seconds > 0 or not slow.isdisjoint(s.all_pods)
    )


def _services_matter(scope: ClusterScope) -> bool:
    """Whether the existence of its Services changes how a pod is spread."""
    pods = [pod for pod, _ in _pods(scope)]

    def picked(pod: PlacedPod, selector: LabelSelector | None) -> list[int]:
        same = ((n, other) for n, other in enumerate(pods) if other.namespace == pod.namespace)
        return [n for n, other in same if matches(selector, other.labels)]

    for pod, owner in _pods(scope):
        services = [service.selector or {} for service in scope.services.values() if selects(service, pod)]
        if not services or pod.spec.topology_spread_constraints or not has_a_choice(pod, list(scope.nodes.values())):
            continue
        controller = selector_of_controller(scope, owner)
        alone, with_services = default_selector([], controller), default_selector(services, controller)
        if picked(pod, alone) != picked(pod, with_services):
            return True
    return False


def _pods(scope: ClusterScope) -> Iterator[tuple[PlacedPod, OwnerId | None]]:
    """A pod for each possible template before the check begins, with its owner."""
    made: list[tuple[PodId, OwnerId | None]] = [(p, r) for r, of in scope.replica_sets.items() for p in of.pods[:1]]
    made += [(p, revision) for revision, of in scope.controller_revisions.items() for p in of.pods]
    made += [(p, None) for p in scope.bare_pods if p not in scope.ending_pods]
    return ((from_template(scope, p, owner), owner) for p, owner in made)
