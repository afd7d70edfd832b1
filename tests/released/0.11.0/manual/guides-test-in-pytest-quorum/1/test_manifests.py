"""Property tests of the manifests in k8s/."""

from clusterproof import Claims, always, claim
from clusterproof.testing import WorkloadState, about, check, explore, system_from

NODES = {"workers": 3}


def test_recovery() -> None:
    """Every workload gets its pods back after a rollout, a drain, a crash or a lost node."""
    check(system_from(manifests="k8s/", settings=NODES, beside=__file__))


@about("StatefulSet/queue")
@always
def quorum(queue: WorkloadState) -> Claims:
    """Most servers of the queue are ready."""
    yield claim(queue.ready >= 2, "two servers are ready")


def test_quorum() -> None:
    """The queue keeps its quorum when a worker is lost, and everything recovers."""
    asked = ("recovery", quorum)
    check(system_from(manifests="k8s/", events=["worker-lost"], properties=asked, settings=NODES, beside=__file__))


def test_several_events() -> None:
    """No random run with up to four events keeps a workload from recovering."""
    explore(system_from(manifests="k8s/", settings=NODES, beside=__file__), seed=1)
