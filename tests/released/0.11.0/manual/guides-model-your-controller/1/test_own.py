from clusterproof import Component, choose, require, weak
from clusterproof.testing import Cluster, PodId, check, delete_pod, node_is_ready, stop_node, system_from, workers_of

cloud = Component("cloud")
fencer = Component("fencer", fair=weak, within_seconds=60)

@cloud.fault
def preempt(c: Cluster) -> None:
    stop_node(c, choose(workers_of(c)))

@fencer.action
def fence(c: Cluster, p: PodId) -> None:
    pod = require(c.pods.get(p))
    require(pod.node is not None and not node_is_ready(c, pod.node))
    delete_pod(c, p, force=True)

def test_fencing() -> None:
    check(system_from(manifests="web.yaml", components=[cloud, fencer],
                      faults={"crash-container": 0}, properties=["replicas-converge"]))
