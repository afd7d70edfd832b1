"""What to change if a pod waits for a volume that a pod on another node has."""

from clusterproof.models.kubernetes.explain.catalogue.rollouts import stop_first
from clusterproof.models.kubernetes.explain.catalogue.target import Targets
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, workload_of
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId

OWN_VOLUMES = (
    "Give each pod its own volume; a new one starts empty. If the pods must share files, keep them on one node with a "
    "required podAffinity, although a PodDisruptionBudget may then block drains. A database also needs one replica and "
    "the strategy Recreate, or two pods will write its files at once."
)


def for_a_volume_in_use(c: Cluster, targets: Targets, p: PodId, pod: Pod) -> str:
    """The change for a volume that another pod has. A strategy helps only a workload with one pod."""
    workload = workload_of(c.scope, p, pod.owner)
    target = targets(workload.name) if workload and workload.replicas == 1 else None
    fix = stop_first(target) if target else None
    return advice(fix) or OWN_VOLUMES
