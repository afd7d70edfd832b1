"""Tells which workloads would fail without their excuse. Many have one in `excuses.py`, and recover all the same."""

from itertools import islice

from clusterproof import Claims, claim, eventually_always
from clusterproof.models.kubernetes.components import daemonset_controller
from clusterproof.models.kubernetes.excuses import Excuse
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId
from clusterproof.properties.excuses import excuse_of
from clusterproof.properties.lost_workers import is_another_worker_away, lost_workers
from clusterproof.properties.sets import daemon_set_is_complete, stateful_set_is_complete
from clusterproof.properties.workloads import deployment_is_complete, replica_set_is_complete

NEEDS_NO_EXCUSE = "needs-no-excuse"


def needed_excuses(c: Cluster) -> dict[str, Excuse]:
    """The excuse of each workload that has not recovered at the end of a run, or for which a drain still waits."""
    if not lost_workers(c):
        return {}
    found: dict[str, Excuse | None] = {c.scope.full_name_of(d): _of_deployment(c, d) for d in c.deployments}
    found |= {f"DaemonSet/{d}": _of_daemon_set(c, d) for d in c.daemon_sets}
    bare = (r for r in c.replica_sets if c.scope.replica_sets[r].deployment is None)
    incomplete = {f"ReplicaSet/{r}" for r in bare if not _hold(replica_set_is_complete(c, r))}
    incomplete |= {f"StatefulSet/{s}" for s in c.stateful_sets if not _hold(stateful_set_is_complete(c, s))}
    for each in pod_pools(c.scope):
        if each.name in incomplete:
            found[each.name] = excuse_of(c, each.name)
        elif not found.get(each.name) and any(p in c.pods and c.pods[p].awaited for p in each.pods):
            found[each.name] = Excuse.SECOND_WORKER if is_another_worker_away(c) else Excuse.DRAIN
    return {name: excuse for name, excuse in found.items() if excuse}


def _hold(claims: Claims) -> bool:
    return all(each.holds for each in claims)


def _of_deployment(c: Cluster, d: DeploymentId) -> Excuse | None:
    if d not in c.deployments or c.deployments[d].deleting or _hold(deployment_is_complete(c, d)):
        return None
    return excuse_of(c, c.scope.full_name_of(d))


def _of_daemon_set(c: Cluster, d: DaemonSetId) -> Excuse | None:
    """Nobody misses its pod on a lost worker. So only the first claim counts, which is about the other nodes."""
    if d not in c.daemon_sets or _hold(islice(daemon_set_is_complete(c, d), 1)):
        return None
    if is_another_worker_away(c):
        return Excuse.SECOND_WORKER
    running = (n for n in daemonset_controller.desired_nodes(c, d) if not c.machines[n].lost)
    templates = {pod.owner for n in running for _, pod in daemonset_controller.pods_on(c, d, n)}
    return Excuse.ROLLOUT if templates - {c.daemon_sets[d].template} else Excuse.KIND


@eventually_always(name=NEEDS_NO_EXCUSE)
def deployments_need_no_excuse(c: Cluster, d: DeploymentId) -> Claims:
    """After the last fault, a Deployment does not wait for a lost worker."""
    yield from _claim_none(_of_deployment(c, d) if lost_workers(c) else None)


@eventually_always(name=NEEDS_NO_EXCUSE)
def daemon_sets_need_no_excuse(c: Cluster, d: DaemonSetId) -> Claims:
    """After the last fault, a DaemonSet does not wait for a lost worker on any other node."""
    yield from _claim_none(_of_daemon_set(c, d) if lost_workers(c) else None)


def _claim_none(excuse: Excuse | None) -> Claims:
    """No report shows these claims. A false one says the name of the excuse."""
    yield claim(excuse is None, excuse.name if excuse else NEEDS_NO_EXCUSE)


WITHOUT_EXCUSES = (deployments_need_no_excuse, daemon_sets_need_no_excuse)
"""The same question for a search. The other kinds may wait in any case."""
