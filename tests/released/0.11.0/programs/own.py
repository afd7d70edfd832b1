"""A daemon on each worker cordons its node while it holds a lease, which expires too soon."""

from clusterproof import Claims, SetOf, System, Timer, always, claim, label, process, require, state, weak
from clusterproof.testing import Cluster, NodeId, api_answers, system_from, workers_of

IS_MENDED = False


@state
class Leased(Cluster):
    served: SetOf[NodeId]
    holder: NodeId | None = None
    lease: Timer = Timer()


@process(ids=workers_of, fair=weak, runs_when=api_answers)
async def servicer(c: Leased, me: NodeId) -> None:
    await label("take")
    require(c.holder is None or c.lease.due())
    c.holder, c.lease = me, Timer(600 if IS_MENDED else 30)
    await label("cordon")
    c.nodes[me].unschedulable = True
    await label("uncordon", within_seconds=120)
    c.nodes[me].unschedulable = False
    c.served.add(me)
    c.holder, c.lease = None, Timer()


@always
def one_takes_pods(c: Cluster) -> Claims:
    yield claim(any(not c.nodes[n].unschedulable for n in workers_of(c)), "a worker takes pods")


def leased() -> System[Leased]:
    quiet = {"crash-container": 0, "stop-control-plane": 0}
    return system_from(manifests="manifests/single.yaml", components=[servicer], properties=[one_takes_pods], faults=quiet)
