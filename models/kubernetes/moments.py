"""Whether independent groups of workloads may notice each other's timers: see docs/adr/independent-searches.md.

Faults, repairs and users act only at moments when a timer is due. In the whole cluster, one of them can start a timer
in one group, and the next one can affect another group when that timer is due. A group alone lacks this moment.
"""

import math
from collections.abc import Iterable

from clusterproof import unbounded
from clusterproof.models.kubernetes.check_scope import HEALS, Budget, Scope
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.setup.initial.pod_pools import possible_specs
from clusterproof.models.kubernetes.state.scope import ClusterScope


def groups_may_lack_moments(scope: Scope, cluster: ClusterScope) -> bool:
    """Whether a fault may hit a group with running timers at a moment when only another group's timer is due."""
    return any_may_lack_moments(scope, [cluster], with_jobs=[cluster])


def any_may_lack_moments(scope: Scope, groups: Iterable[ClusterScope], *, with_jobs: Iterable[ClusterScope]) -> bool:
    """The same for some groups, of which it reads as few as it can. with_jobs: those with Jobs or bare pods."""
    if scope.timing != "timed":
        return False
    if scope.start == "apply" or any(each.ending_pods or each.cron_jobs for each in with_jobs):
        return True  # timers start without any fault
    events = {
        name: _times(fault.budget) * (2 if fault.heals and name in HEALS else 1)
        for name, fault in scope.fault_budgets().items()
    }
    commands = sum(map(_times, scope.actions.values()))
    if scope.user_actions.upgrades:
        commands += 1  # the worker is uncordoned
    happening = {name for name, times in events.items() if times}
    is_mild = not commands and happening <= {"stop-control-plane", "crash-container"}
    if is_mild and all(map(_outage_starts_no_timer, groups)):
        return events["crash-container"] > 1  # only the group of a crashed container has timers
    return commands + sum(events.values()) > 1  # the first one meets a converged cluster


def _times(budget: Budget) -> float:
    return math.inf if budget is unbounded else int(budget)


def _outage_starts_no_timer(cluster: ClusterScope) -> bool:
    """Whether the control plane can stop and start without any timer in a converged group."""
    if len(cluster.control_planes) > 1 or cluster.autoscalers or cluster.deployments_with_deadline:
        return False
    if cluster.asking_pods:  # a probe that asks the API server counts its failures
        return False
    nodes = [node for n, node in cluster.nodes.items() if n in cluster.control_planes]  # a managed one is no node
    return not any(may_run_on(spec, node) for spec in possible_specs(cluster) for node in nodes)
