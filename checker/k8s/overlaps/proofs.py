"""Tries to prove a fix with a bounded check: in every order of the steps of two events, enough pods stay ready.

The claim is about pods and not about the Service, whose endpoints and routes multiply the states.
"""

from typing import Any

import attrs

from clusterproof import Bounds, Claims, always, claim
from clusterproof.checker import work_clock
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.subjects import Subject
from clusterproof.checker.k8s.overlaps.clusters import counted_workloads, size_of, usable_workers, with_workers
from clusterproof.checker.k8s.overlaps.pairs import NODE_FAILURE, Pair, action_name, is_planned
from clusterproof.checker.k8s.overlaps.result import TriedFix
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.shared.memory import resident_bytes
from clusterproof.claims import Property
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.api.pods import REPLACED_ONCE, REPLACED_TWICE
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.components.endpoints import listens
from clusterproof.models.kubernetes.decisions.scoring import why_not_scored
from clusterproof.models.kubernetes.setup.workloads import pods_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.models.kubernetes.state.user_actions import UserActions

MAX_SIZE = 30
"""Pods times nodes. The check of a larger application would not end in time."""
MAX_BYTES = 2**30
"""The memory for a proof, beyond what the process has already. A long run of pytest may have more than this."""


def workers_of_proof(fix: TriedFix) -> int:
    """The number of workers in the check: at most one more than there are pods."""
    return min(len(usable_workers(fix.cluster, fix.workload)), fix.cluster.pods + 1)


def verdict_of(fix: TriedFix, subject: Subject, pair: Pair, deadline: float) -> Verdict:
    """Check a pair of events from every placement that the scheduler may choose."""
    cluster = with_workers(fix.cluster, fix.workload, workers_of_proof(fix))
    has_needs = len(cluster.applications) > 1 or any(name in cluster.needs for name in subject.workloads)
    if cluster.background or has_needs or size_of(cluster) > MAX_SIZE or work_clock.now() > deadline:
        return Verdict.UNDETERMINED
    running = attrs.evolve(cluster.manifests, services=(), webhook_configurations=())
    names = REPLACED_TWICE if NODE_FAILURE in pair else REPLACED_ONCE  # pods on a failed node keep their names
    lacks_scores = why_not_scored(len(cluster.topology.nodes))
    scope = Scope(
        default_faults=False,
        faults={action_name(each): FaultBudget() for each in pair if not is_planned(each)},
        actions={action_name(each): 1 for each in pair if is_planned(each)},
        user_actions=UserActions(drains=tuple(workers_of(cluster.topology.nodes)), pods_per_replica=names),
        scheduler="any-feasible-node" if lacks_scores else "highest-score",
        startup_seconds=cluster.startup_seconds,
    )
    system, starts = cluster_system(
        [running, cluster.batches()[1]["good"]],
        cluster.topology,
        scope,
        properties=[_enough_pods(cluster, subject)],
        keep_going=lambda _: work_clock.now() < deadline,
        remember=remember,
    )
    seconds = deadline - work_clock.now()
    if starts is None or not starts.states or not starts.complete or starts.endless or seconds <= 0:
        return Verdict.UNDETERMINED
    bounds = Bounds(seconds=seconds, memory_bytes=resident_bytes() + MAX_BYTES)
    result = check_system(system, bounds=bounds, stop_at_first=True)
    if result.is_interrupted:
        raise KeyboardInterrupt  # the check has caught it
    return result.verdict or Verdict.UNDETERMINED


def _listens(p: PodId, c: Cluster) -> bool:
    return listens(c, p)


def _enough_pods(cluster: DrilledCluster, subject: Subject) -> Property[Any]:
    workloads = tuple(counted_workloads(cluster, subject))
    needed = subject.needed

    @always
    @ignores_names
    def enough_pods(c: Cluster) -> Claims:
        """Enough pods run and pass their probes."""
        running = sum(c.containers.count(_listens, c, among=pods_of(c.scope, each)) for each in workloads)
        yield claim(running >= needed, "enough pods run")

    return enough_pods
