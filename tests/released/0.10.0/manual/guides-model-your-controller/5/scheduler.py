from clusterproof import require
from clusterproof.testing import Cluster, PodId, built_in

def bind(c: Cluster, p: PodId) -> None:
    built_in("scheduler.bind").function(c, p)
    require(c.pods[p].node == "kind-worker")
