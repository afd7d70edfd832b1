"""Computes how many pods of an autoscaled Deployment may remain in one place after a scale-down.

A ReplicaSet first deletes pods on the nodes with most of its pods. It looks at no zones, and no spreading rule applies.
Source: pkg/controller/replicaset/replica_set.go (getPodsToDelete),
https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/#known-limitations
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.setup.workloads import full_name


def max_left(application: Application, nodes: Sequence[api.NodeSpec], key: str) -> Mapping[str, int]:
    """For each Deployment that can shrink, the most pods that may remain in one place while none remains elsewhere.

    key: the topology key of the places, such as the label of zones.
    """
    found = {}
    workers = set(workers_of(nodes))
    for deployment in application.manifests.deployments:
        scaler = application.scalers.get(full_name(deployment))
        spec = deployment.template.spec
        if scaler is None or scaler.max_replicas <= deployment.replicas or _keeps_apart(deployment, key):
            continue
        usable = [node for node in nodes if node.name in workers and key in node.labels and may_run_on(spec, node)]
        most = min(scaler.max_replicas, len(usable)) if _keeps_apart(deployment, HOSTNAME) else scaler.max_replicas
        places = {node.name: node.labels[key] for node in usable}
        found[full_name(deployment)] = max((left_together(each, places) for each in _spread(usable, most)), default=0)
    return found


def _keeps_apart(deployment: api.Deployment, key: str) -> bool:
    """Whether no two of its pods may be in one place."""
    template = deployment.template
    pod = PlacedPod(namespace=deployment.metadata.namespace, labels=template.labels, spec=template.spec)
    terms = (term for term in template.spec.required_pod_anti_affinity if term.topology_key == key)
    return any(term_matches(pod, term, pod) for term in terms) or (key == HOSTNAME and any(host_ports(template.spec)))


def _spread(nodes: Sequence[api.NodeSpec], most: int) -> Iterable[Counter[str]]:
    """The pods on each node after each new pod, if the scheduler takes the emptiest node and zone."""
    there: Counter[str] = Counter()
    in_zones: Counter[str | None] = Counter()
    for _ in range(most if nodes else 0):
        node = min(nodes, key=lambda each: (there[each.name], in_zones[each.labels.get(ZONE)]))
        there[node.name] += 1
        in_zones[node.labels.get(ZONE)] += 1
        yield there


def left_together(there: Mapping[str, int], places: Mapping[str, str]) -> int:
    """The most pods that may remain in one place when all others are deleted at once.

    A pod can outlast the pods in other places if its node has no more pods than any of their nodes.
    """
    counts = grouped((places[name], count) for name, count in there.items())
    fewest = sorted((min(found), place) for place, found in counts.items())[:2]
    elsewhere = {place: next((count for count, other in fewest if other != place), 0) for place in counts}
    return max((sum(c for c in found if c <= elsewhere[place]) for place, found in counts.items()), default=0)
