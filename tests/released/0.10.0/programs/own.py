"""Systems with own actions. Each has a flaw until IS_MENDED is true, or until the budget allows an eviction."""

from clusterproof import Claims, Component, System, claim, eventually_always, label, process, require, weak
from clusterproof.testing import Cluster, PodId, evict_pod, pods_of, system_from

IS_MENDED = False
SINGLE, BUDGET = "../manifests/single.yaml", "../manifests/budget.yaml"
QUIET = {"crash-container": 0, "stop-control-plane": 0}
drainer = Component("drainer", fair=weak)


@drainer.action
def drain(c: Cluster, p: PodId) -> None:
    require(p in c.pods and c.pods[p].node == "kind-worker")
    c.nodes["kind-worker"].unschedulable = True
    require(evict_pod(c, p))


@eventually_always
def is_empty(c: Cluster) -> Claims:
    yield claim(all(pod.node != "kind-worker" for pod in c.pods.values()), "the worker is empty")


def evicting() -> System[Cluster]:
    return system_from(manifests=[SINGLE, BUDGET], settings={"workers": 2}, faults=QUIET, components=[drainer], properties=[is_empty], beside=__file__)


def is_up(c: Cluster) -> bool:
    return c.machines["managed-control-plane"].up


@process(fair=weak)
async def sweeper(c: Cluster) -> None:
    """Takes a failed list for an empty one, if the control plane stops again just after it has returned."""
    await label("lost")
    require(not is_up(c))
    await label("back")
    require(is_up(c))
    await label("list")
    if not is_up(c) and not IS_MENDED:
        for p in pods_of(c, "Deployment/till"):
            if p in c.containers:
                del c.containers[p]


def sweeping() -> System[Cluster]:
    return system_from(manifests=SINGLE, settings={"workers": 1}, events="control-plane-away", components=[sweeper], beside=__file__)
