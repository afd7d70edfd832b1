"""Finds the Jobs whose pods may never get a node.

No Job has to recover from an event, so most get no search. For one of these, the search of a crashed container also
asks whether it finishes. This module only chooses where to ask; a failure always has a counterexample.
"""

from __future__ import annotations

from collections.abc import Collection

from clusterproof.checker.k8s.recovery.questions import JOB_KINDS
from clusterproof.models.kubernetes.api.pods import PodSpec
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of, fits_request
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state.scope import ClusterScope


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
