"""A descheduler that spreads the pods of an application over the workers."""

from clusterproof import Component, System, require, weak
from clusterproof.testing import Cluster, PodId, evict_pod, labels_of, node_is_ready, system_from, workers_of

descheduler = Component("descheduler", fair=weak, within_seconds=60)


@descheduler.action
def remove_duplicate(c: Cluster, p: PodId) -> None:
    """In a calm cluster, evict a pod that shares its node with an equal one, if another worker has none."""
    require(p in c.pods and all(each.ready and not each.deleting for each in c.pods.values()))
    used = [c.pods[q].node for q in c.pods if labels_of(c, q) == labels_of(c, p)]
    require(used.count(c.pods[p].node) > 1)
    targets = [n for n in workers_of(c) if n not in used and node_is_ready(c, n)]
    require(targets)
    require(evict_pod(c, p))


def system() -> System[Cluster]:
    """The cluster with the descheduler, in which the user may delete the big pod."""
    return system_from(
        manifests="cluster.yaml",
        settings={"node_cpu": 4, "scheduler": "highest-score"},
        actions=[{"delete": "Pod/big"}],
        faults={"crash-container": 0, "stop-control-plane": 0},
        components=[descheduler],
        properties=["replicas-converge"],
        beside=__file__,
    )
