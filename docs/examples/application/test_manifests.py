"""Property tests of the manifests in k8s/."""

from clusterproof import Bounds, Claims, always, claim
from clusterproof.testing import WorkloadState, about, check, explore, system_from


def test_replicas_converge() -> None:
    """After a crashed container and a stopped control plane, every workload has its pods again."""
    check(system_from(manifests=["k8s/"], properties=["replicas-converge"], beside=__file__))


@about("StatefulSet/queue")
@always
def quorum(queue: WorkloadState) -> Claims:
    """Most servers of the queue are ready."""
    yield claim(queue.ready >= 2, "two servers are ready")


def test_quorum() -> None:
    """The queue keeps its quorum when a worker is lost."""
    faults = {"crash-node": 1, "crash-container": 0, "stop-control-plane": 0}
    check(system_from(manifests=["k8s/"], faults=faults, properties=[quorum], beside=__file__))


def test_rollout() -> None:
    """No random run with a rollout and the default faults keeps a workload from recovering."""
    rollout = {"rollout": "deployment/web"}
    system = system_from(manifests=["k8s/"], actions=[rollout], properties=["replicas-converge"], beside=__file__)
    explore(system, bounds=Bounds(states=3000), seed=1)
