"""Rules on where pods are, and on whether the workers have capacity for them."""

from collections.abc import Iterator, Sequence
from math import ceil

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of, zones_of
from clusterproof.checker.k8s.cluster.packing.shortage import shortage
from clusterproof.checker.k8s.drill.plan.dumped_capacity import dumped_shortage
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.drill.rules.pods_left import max_left
from clusterproof.checker.k8s.mistakes.notes import WHOLE_CLUSTER, Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, question, warning
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, replicas_of, template_of


@warning(
    "All pods of a Service are in one place right now",
    {
        "node": "The {pods} pods of {0} are on one node right now ({place}).",
        "zone": "The {pods} pods of {0} are in one zone right now ({place}).",
    },
    comes_first=True,
)
def together_now(facts: Facts) -> Iterator[Note]:
    """As a dump or the live cluster shows them."""
    real = facts.cluster.present.workloads
    zone_of = {str(node): zone for zone, workers in zones_of(facts.nodes).items() for node in workers}
    for row in facts.services:
        on = [node for name in row.workloads if name in real for node in real[name].nodes]
        if facts.present.only_nodes and facts.present.only_nodes.isdisjoint(on):
            continue
        for case, places in (("node", set(on)), ("zone", {zone_of.get(node, "") for node in on})):
            if len(on) > 1 and len(places) == 1 and "" not in places:
                yield note_on(row.name, case=case, pods=len(on), place=places.pop())
                break


@warning(
    "The nodes lack capacity for some pods",
    {
        "": "There is no capacity for {pods:#pod} of {0} ({why}).",
        "lost": "Without {lost} there is no capacity for {pods:#pod} of {0} ({why}).",
        "order": "Without {lost} there may be no capacity for {pods:#pod} of {0} ({why}).",
    },
    "[[It may be others with the same priority as {peers}, if they are scheduled last.]]",
)
def no_capacity(facts: Facts) -> Iterator[Note]:
    """The pods that do not fit after the worst loss of one worker."""
    if not facts.sizes_known:
        return
    if found := dumped_shortage(facts.dump, facts.request) if facts.dump else shortage(facts.manifests, facts.nodes):
        names = tuple(map(Ref.named, found.pods))
        case = found.lost and ("lost" if found.is_certain else "order")
        pods, peers = sum(found.pods.values()), names * found.others
        yield from (note_on(name, case=case, pods=pods, lost=found.lost, why=found.why, peers=peers) for name in names)


@question(
    "A quorum needs more zones than were assumed",
    "{0} {0:needs|need} {zones} zones to survive the loss of one.",
    "If you have them, pass --zones {zones}.",
)
def more_zones(facts: Facts) -> Iterator[Note]:
    """Only for assumed nodes."""
    there, most = len(zones_of(facts.nodes)), len(workers_of(facts.nodes))
    for row in () if facts.cluster.labels_known else facts.services:
        found = row.outcomes.get("zone-lost")
        if row.needed > 1 and row.pods and row.pods > row.needed and found and found.is_outage:
            zones = ceil(row.pods / (row.pods - row.needed))
            if 1 < there < zones <= most:
                yield note_on(row.name, origin=Basis.ASSUMED, zones=zones)


@warning(
    "A scale-down may leave all pods in one place",
    {
        HOSTNAME: "After the load has fallen, all pods of {0} may be on one node, whatever rules spread them.",
        ZONE: "After the load has fallen, all pods of {0} may be in one zone, whatever rules spread them.",
    },
    "[[A minimum of {enough} pods prevents this.]]",
)
def scale_down_together(facts: Facts) -> Iterator[Note]:
    """The worker that keeps the pods depends on the number of workers, so workers count only if that is known."""
    reported: set[str] = set()
    are_known = facts.cluster.labels_known
    of_workers = [("worker-lost", HOSTNAME)] if are_known else []
    for event, key in (*of_workers, ("zone-lost", ZONE)):
        left = {name: count for each in facts.applications for name, count in max_left(each, facts.nodes, key).items()}
        for row in facts.services:
            most = left.get(row.workloads[0], 0) if len(row.workloads) == 1 else 0
            if row.name not in reported and row.survives_with_several_pods(event) and (row.pods or 0) <= most:
                reported.add(row.name)
                yield note_on(row.name, case=key, enough=are_known and most + 1)


@question(
    "Full nodes may push all pods onto one",
    "Capacity is short, so full nodes may push all pods of {0} onto one node, in a placement that was not tried "
    "(--placements N).",
    "A required spread prevents that.",
)
def crowded_together(facts: Facts) -> Iterator[Note]:
    """Full workers decide where pods go, and the search for bad placements only breaks ties."""
    cluster = facts.cluster
    workloads = (each for one in cluster.applications for each in one.workloads if not cluster.has_ample_capacity)
    loose = {full_name(each) for each in workloads if _may_share_a_node(each, cluster.topology.nodes)}
    for row in facts.services:
        if loose.issuperset(row.workloads) and row.survives_with_several_pods("worker-lost"):
            yield note_on(row.name)


def _may_share_a_node(workload: Workload, nodes: Sequence[api.NodeSpec]) -> bool:
    """Whether no rule keeps its pods apart, and some node is large enough for all of them."""
    spec, pods = template_of(workload).spec, replicas_of(workload) or 0
    wanted = {name: pods * sum(each.requests.get(name, 0) for each in spec.containers) for name in ("cpu", "memory")}
    fits = any(all(amount <= node.allocatable.get(name, amount) for name, amount in wanted.items()) for node in nodes)
    return fits and not (hard_constraints(spec) or spec.required_pod_anti_affinity)


@assumption(
    "Only some nodes were simulated",
    "{used} of {there} nodes were simulated. An outage after the loss of a zone may last longer, because Kubernetes "
    "evicts the pods of one lost node after the other.",
)
def fewer_workers(facts: Facts) -> Iterator[Note]:
    """For very large clusters."""
    there, used = len(workers_of(facts.nodes)), len(workers_of(facts.cluster.topology.nodes))
    if used < there:
        yield Note(objects=WHOLE_CLUSTER, data={"used": used, "there": there})
