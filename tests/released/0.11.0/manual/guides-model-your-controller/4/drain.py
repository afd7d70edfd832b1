from clusterproof import Claims, Component, claim, eventually_always, require, weak
from clusterproof.testing import Cluster, PodId, evict_pod, system_from, workers_of

drainer = Component("drainer", fair=weak)

@drainer.action
def drain(c: Cluster, p: PodId) -> None:
    worker = workers_of(c)[0]
    require(p in c.pods and c.pods[p].node == worker)
    c.nodes[worker].unschedulable = True
    require(evict_pod(c, p))

@eventually_always
def drained(c: Cluster) -> Claims:
    yield claim(all(pod.node != workers_of(c)[0] for pod in c.pods.values()), "the worker is empty")

system = system_from(manifests=["web.yaml", "budget.yaml"], components=[drainer], properties=[drained],
                     faults={"crash-container": 0, "stop-control-plane": 0})
