"""The kubelet's admission of a pod. The scheduler has made the same checks, unless spec.nodeName bypassed it.

A rejected pod has failed, and its workload creates another one for the same node until one is admitted. Here this is
one pod that waits. Only bare pods and those of Jobs fail. Source: pkg/kubelet/lifecycle/predicate.go (generalFilter)
"""

from clusterproof.models.kubernetes.components.scheduler import placed, taints_of
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import node_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import node_resources_fit
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo
from clusterproof.models.kubernetes.decisions.scheduling.taint_toleration import untolerated
from clusterproof.models.kubernetes.decisions.tolerations import find_untolerated_taint
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import NodeId, PodId

PREDICATES = (node_resources_fit, node_ports, node_affinity)


def why_rejected(c: Cluster, n: NodeId, p: PodId, pod: Pod) -> Refusal | None:
    """Why the kubelet rejects a pod that names its node itself; None if it admits it."""
    if not c.scope.template(p, pod.owner).spec.node_name:
        return None
    incoming = placed(c, p, pod)
    running = [q for q, container in c.containers.items() if q != p and container.node == n and q in c.pods]
    node = NodeInfo(spec=c.scope.nodes[n], pods=tuple(placed(c, q, c.pods[q]) for q in running))
    reasons = (predicate(incoming, node, (node,)) for predicate in PREDICATES)
    taint = find_untolerated_taint(taints_of(c, n), incoming.spec.tolerations, ("NoExecute",))
    by_taint = None if taint is None else untolerated(taint)
    return next((reason for reason in reasons if reason is not None), by_taint)
