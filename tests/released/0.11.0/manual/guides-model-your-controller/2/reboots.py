from clusterproof import Claims, System, Timer, always, claim, label, process, require, state, weak
from clusterproof.testing import Cluster, NodeId, api_answers, stop_node, system_from, workers_of

@state
class Locked(Cluster):
    holder: NodeId | None = None
    expiry: Timer = Timer()

@process(ids=workers_of, fair=weak, runs_when=api_answers)
async def daemon(c: Locked, me: NodeId) -> None:
    await label("acquire")
    require(c.holder is None or c.expiry.due())
    c.holder, c.expiry = me, Timer(600)
    await label("reboot")
    stop_node(c, me, returns=True)
    await label("release")
    c.holder, c.expiry = None, Timer()

@always
def one_is_up(c: Cluster) -> Claims:
    yield claim(any(c.machines[n].up for n in workers_of(c)), "a worker is up")

def system() -> System[Locked]:
    return system_from(manifests="web.yaml", components=[daemon], properties=[one_is_up],
                       faults={"crash-container": 0, "stop-control-plane": 0})
