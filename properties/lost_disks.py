"""Lost etcd disks: no acknowledged write is lost as long as enough members have their disks.

Source: https://etcd.io/docs/v3.6/op-guide/failures/, https://etcd.io/docs/v3.6/learning/api_guarantees/
"""

from clusterproof import Claims, StepInfo, claim, eventually_always, step
from clusterproof.models.kubernetes.components import etcd
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId, MemberId, PodId
from clusterproof.models.kubernetes.state.static_pods import ETCD, static_pod

OUTLIVES = "store-outlives-lost-disks"
NEEDED = ("lose_disk",)
_SAYS = "what the store has acknowledged is there until it is deleted"


@step(name=OUTLIVES, needs=NEEDED)
def stored_pods_are_kept(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """The store never loses a Pod: it disappears only through a write."""
    if p in before.pods:
        yield claim(p in after.pods or before.etcd.revision < after.etcd.revision, _SAYS, p)


@step(name=OUTLIVES, needs=NEEDED)
def stored_deployments_are_kept(before: Cluster, after: Cluster, d: DeploymentId) -> Claims:
    """The store never loses a Deployment: it disappears only through a write."""
    if d in before.deployments:
        yield claim(d in after.deployments or before.etcd.revision < after.etcd.revision, _SAYS, d)


@step(name=OUTLIVES, needs=NEEDED)
def containers_outlive_lost_disks(before: Cluster, after: Cluster, by: StepInfo, p: PodId) -> Claims:
    """No kubelet stops a pod because the store has lost it.

    A kubelet that gets a list without its pods stops them. Source: pkg/kubelet/config/config.go (SET)
    """
    if by.component != "kubelet" or not runs(before, p):
        return
    forgotten = p not in before.pods and etcd.has_new_store(before)
    yield claim(p in after.containers or not forgotten, "a pod that nobody has deleted keeps running", p)


@eventually_always(name=OUTLIVES, needs=NEEDED)
def the_store_answers(c: Cluster, n: MemberId) -> Claims:
    """After the last fault, more than half of the etcd members run, even if disks were lost."""
    stopped = [m for each in c.scope.control_planes if not c.static_pods[m := static_pod(ETCD, each)].running]
    yield claim(etcd.is_up(c), "more than half of the members of etcd run", n, *stopped)
