"""A controller that drains and reboots each worker. It has a race."""

from clusterproof import Claims, System, claim, label, process, require, step, weak
from clusterproof.testing import Cluster, NodeId, PodId, evict_pod, pods_of, stop_node, system_from, workers_of


def pods_on(c: Cluster, node: NodeId) -> tuple[PodId, ...]:
    """The pods of web on a node, also the terminating ones."""
    return tuple(p for p in pods_of(c, "Deployment/web") if c.pods[p].node == node)


@process(ids=workers_of, fair=weak)
async def maintainer(c: Cluster, me: NodeId) -> None:
    """Drain a worker, wait, and reboot it."""
    await label("list")
    listed: tuple[PodId, ...] = pods_on(c, me)
    await label("cordon")
    c.nodes[me].unschedulable = True
    while True:
        await label("drain")
        if all(evict_pod(c, p) for p in listed):
            break
    await label("wait")
    require(not any(p in c.pods for p in listed))
    await label("reboot", within_seconds=60)
    stop_node(c, me, returns=True)
    await label("uncordon")
    require(c.machines[me].up)
    c.nodes[me].unschedulable = False


@step
def reboots_only_empty_nodes(before: Cluster, after: Cluster) -> Claims:
    """No pod is on a worker when it stops."""
    for node in workers_of(before):
        if before.machines[node].up and not after.machines[node].up:
            yield claim(not pods_on(before, node), "a node is empty when it reboots", *pods_on(before, node))


def system() -> System[Cluster]:
    """The cluster with the controller, and without other faults."""
    quiet = {"crash-container": 0, "stop-control-plane": 0}
    return system_from(
        manifests="web.yaml",
        faults=quiet,
        components=[maintainer],
        properties=[reboots_only_empty_nodes],
        beside=__file__,
    )
