"""Whether a Service should answer: its user may have scaled its workloads to 0, or deleted it."""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api.selectors import selects_a_leader
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NamespaceId, PodId, ServiceId


def is_wanted(c: Cluster, s: ServiceId) -> bool:
    """Whether a Service exists, and a workload that it selects should have pods now.

    A selector that matches no pod at all is a mistake, unless a custom resource may create the pods, or a program may
    label them. A Service without a selector has endpoints that somebody else writes.
    """
    namespace = c.namespaces.get(NamespaceId(c.scope.services[s].metadata.namespace))
    if not c.services[s].exists or (namespace is not None and namespace.deleting):
        return False
    if s in c.scope.changed_services and c.kubectl.applied < c.scope.changed_services[s]:
        return False  # the model lacks its present version, so an outage would be invented
    pods = frozenset(c.scope.pods_of_service[s])
    if not pods:
        service = c.scope.services[s]
        made_later = c.scope.others_make_pods or selects_a_leader(service.selector or ())
        return bool(service.selector) and service.type != "ExternalName" and not made_later
    return any(not pods.isdisjoint(pool) for pool in _wanted_pods(c))


def _wanted_pods(c: Cluster) -> Iterator[tuple[PodId, ...]]:
    """The pods of each workload that should have some now, except pods that run to completion."""
    scope = c.scope
    for d, deployment in c.deployments.items():
        if deployment.replicas and not deployment.deleting:
            yield scope.pods_of_deployment[d]
    for r, replica_set in c.replica_sets.items():
        if replica_set.replicas and scope.replica_sets[r].deployment not in c.deployments:
            yield scope.replica_sets[r].pods
    for x, stateful_set in c.stateful_sets.items():
        if stateful_set.replicas:
            yield scope.stateful_sets[x].all_pods
    for daemon in c.daemon_sets:
        yield scope.daemon_sets[daemon].all_pods
    for o, custom_object in c.custom_objects.items():
        if custom_object.exists:
            yield scope.custom_objects[o].pods
    yield tuple(p for p in scope.bare_pods if p not in scope.ending_pods)
