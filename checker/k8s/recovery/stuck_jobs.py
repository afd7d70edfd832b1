"""Finds the Jobs that need a search, such as those whose pods may never get a node.

No Job has to recover from an event, so most get no search. For a stuck one, the search of a crashed container also
asks whether it finishes. This module only chooses where to ask; a failure always has a counterexample.
"""

from collections.abc import Collection

from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.recovery.plan import WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import asks_for_convergence
from clusterproof.checker.request.request import CRASH, Request
from clusterproof.limits import Effect
from clusterproof.models.kubernetes.api.pods import PodSpec
from clusterproof.models.kubernetes.api.refs import JOB_KINDS, Ref
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of, fits_request
from clusterproof.models.kubernetes.explain.limits import ObjectLimit
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.properties.nodes import drain_is_not_blocked


def asks_jobs_to_finish(group: WorkloadGroup, whole: WholeCluster, request: Request) -> bool:
    """A pool that can grow may get a node for a Job, even of a kind that the cluster lacks now."""
    has_jobs = any(Ref.named(name).kind in JOB_KINDS for name in group.workloads)
    if not (has_jobs and any(each.start == CRASH for each in group.questions) and asks_for_convergence(request)):
        return False
    may_grow = whole.request.nodes and any(not each.only_for_drains for each in whole.present.pools)
    return not may_grow and has_stuck_job(group.constants, group.workloads)


def has_only_harmless_jobs(group: WorkloadGroup, whole: WholeCluster) -> bool:
    """A Job need not run again. But a budget or a finalizer may keep its pod, and it may be refused or have needs."""
    if any(Ref.named(name).kind not in JOB_KINDS for name in group.workloads):
        return False
    model = group.constants
    if model.budgets or model.quotas or model.webhooks or model.has_needs:
        return False
    limits = whole.facts.limits(group.scope, group.workloads)
    return not any(each.is_own and _needs_a_search(each) for each in limits)


def _needs_a_search(of_job: ObjectLimit) -> bool:
    """Without a budget, no drain waits for the start of a pod. But only a search reports a limit that voids a proof."""
    may_block = of_job.concerns(drain_is_not_blocked) and not of_job.is_about_starts
    return may_block or of_job.limit.kind.effect is Effect.VOIDS


def has_stuck_job(scope: ClusterScope, workloads: Collection[str]) -> bool:
    """Whether one of some workloads is a Job or a CronJob with a claim without a volume, or without any node."""
    jobs = [each for each in pod_pools(scope) if each.name in workloads and Ref.named(each.name).kind in JOB_KINDS]
    unbound = {p for each in scope.claims.values() if not each.volumes for p in each.pods}
    return any(
        not unbound.isdisjoint(job.pods) or not all(_has_a_node(scope, each.spec) for each in job.templates)
        for job in jobs
    )


def _has_a_node(scope: ClusterScope, pod: PodSpec) -> bool:
    """Whether the scheduler would place it in an empty cluster."""
    allowed = (node for node in scope.nodes.values() if may_run_on(pod, node))
    return not pod.scheduling_gates and any(not fits_request(pod, capacity_of(node), ()) for node in allowed)
