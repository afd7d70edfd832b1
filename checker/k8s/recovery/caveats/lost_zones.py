"""Says where the loss of a zone can be checked, and which pods may wait until their zone returns.

The loss of a zone is only simulated. It is UNDETERMINED if the control plane would lose its quorum, if the cluster has
more than 110 nodes, or if the user adds faults, actions, components or `--timing untimed`. The excuses for a lost
worker apply to the whole zone, and `is_kept_apart` adds one, unless the remaining pods would lose their quorum.
"""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import UNASKED_KINDS
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.components.lost_zones import can_lose_zone_of, nodes_in_zone_of, worker_of_each_zone
from clusterproof.models.kubernetes.decisions.node_lifecycle import zone_name
from clusterproof.models.kubernetes.excuses import ZONE_REASONS, Excuse
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.notices import Notice, Place
from clusterproof.properties.excuses import excuses, has_tied_claim
from clusterproof.wording import some_of

MAX_NAMES = 12


def refuse_without_zones(whole: WholeCluster, request: Request) -> None:
    """Raise UsageError unless described nodes have several zones. Assumed zones would say nothing about a cluster."""
    workers = (each for each in whole.described.topology.nodes if each.can_be_lost or not each.taints)
    if not whole.request.nodes or len({zone_name(each.labels) for each in workers} - {""}) < 2:
        instead = f"give Nodes that differ in the label {ZONE} with --nodes FILE or --live"
        place = request.place("events") or "--event"
        raise UsageError.at(place, f"zone-lost needs workers in several zones; {instead}")


def limits_of_zones(scope: ClusterScope) -> Iterator[Limit]:
    """A limit for each zone whose loss no simulation plays."""
    for n in worker_of_each_zone(scope):
        if not can_lose_zone_of(scope, n):
            yield Limit(LimitKind.ZONE_WITH_QUORUM, zone_name(scope.nodes[n].labels))


def waiting_lines(plan: EventPlan, without_pods: set[str]) -> Iterator[Notice]:
    """What may wait for a lost zone, by reason. without_pods: what is scaled to zero."""
    groups = [each for each in plan.groups if each.loses_a_zone]
    found = [pair for each in groups for pair in _waiting_in(each, plan.whole) if pair[1] not in without_pods]
    with_claims = (each for each in plan.whole.dumped.lasting if each.pods[0].spec.claims)
    found += ((Excuse.CLAIM, _name(pod)) for each in with_claims for pod in each.pods if pod.node)
    by_excuse = grouped(found)
    for excuse in (each for each in dict.fromkeys([*ZONE_REASONS, *Excuse]) if each in by_excuse):
        names = some_of(sorted({*by_excuse[excuse]}), MAX_NAMES)
        line = f"{names} may wait until a lost zone returns, because {excuse.for_a_zone}."
        yield Notice(line, place=Place.EXEMPT)


def _waiting_in(group: WorkloadGroup, whole: WholeCluster) -> Iterator[tuple[Excuse, str]]:
    """The excused pods of a dump, and the excused workloads that it does not show."""
    scope = group.constants
    own = (each for each in pod_pools(scope) if each.name in group.workloads)
    pools = [each for each in own if Ref.named(each.name).kind not in (*UNASKED_KINDS, "DaemonSet")]
    for n in worker_of_each_zone(scope):
        found, lost = excuses(scope, n), nodes_in_zone_of(scope, n)
        for pool in (each for each in pools if each.name in found):
            excuse = Excuse.CLAIM if has_tied_claim(scope, pool, n) else found[pool.name]
            dumped = whole.dumped.of_workload.get(pool.name, ())
            if dumped and excuse is not Excuse.NEED:  # a pod in any zone may miss what it needs
                yield from ((excuse, _name(each)) for each in dumped if each.node in lost)
            else:
                yield excuse, pool.name


def _name(pod: PodStatus) -> str:
    return str(Ref("Pod", pod.name, pod.namespace))
