"""The images of containers: a container starts only if its node has the image, or can pull it.

The state does not say which images a node has. A node is assumed to have the images of the pods that run there or have
run there before, and no others, because the kubelet may remove unused ones. A pull takes no time, and is repeated
without its back-off of up to 300 seconds.

Source: pkg/kubelet/images/image_manager.go (EnsureImageExists)
"""

from collections.abc import Iterable

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.state import Cluster, Pod, PodPhase
from clusterproof.models.kubernetes.state.names import REGISTRY, PodId, ReplicaSetId


def is_registry_down(c: Cluster) -> bool:
    """Whether no image can be pulled."""
    return c.scope.images_may_fail and not c.registries[REGISTRY].up


def are_broken(c: Cluster) -> bool:
    """Whether no new pod can start."""
    return c.scope.images_may_fail and c.registries[REGISTRY].broken


def can_start(c: Cluster, p: PodId, pod: Pod, containers: Iterable[api.Container]) -> bool:
    """Whether these containers of a pod have a working image. imagePullPolicy Always also pulls for a restart."""
    if are_broken(c) and pod.phase is PodPhase.PENDING:
        return False
    if not is_registry_down(c):
        return True
    return not any(each.pulls_always for each in containers) and _node_has_images(c, p, pod)


def _node_has_images(c: Cluster, p: PodId, pod: Pod) -> bool:
    replica_set = c.scope.replica_sets.get(ReplicaSetId(pod.owner or ""))
    alike = (c.pods.get(q) for q in (replica_set.pods if replica_set else (p,)))
    return any(
        each is not None and (each.owner, each.node, each.phase) == (pod.owner, pod.node, PodPhase.RUNNING)
        for each in alike
    )
