from clusterproof import Component, choose, require, weak
from clusterproof.testing import Cluster, PodId, check, delete_pod, node_is_ready, stop_node, system_from

def api_is_up(c: Cluster) -> bool:
    return c.machines["kind-control-plane"].up

cloud = Component("cloud")
fencer = Component("fencer", runs_when=api_is_up, fair=weak, within_seconds=60)

@cloud.fault
def preempt(c: Cluster) -> None:
    stop_node(c, choose(["kind-worker", "kind-worker2"]))

@fencer.action
def fence(c: Cluster, p: PodId) -> None:
    require(p in c.pods and c.pods[p].node is not None)
    require(not node_is_ready(c, c.pods[p].node))
    delete_pod(c, p, force=True)

def test_fencing() -> None:
    check(system_from(manifests="web.yaml", components=[cloud, fencer],
                      faults={"crash-container": 0}, properties=["replicas-converge"]))
