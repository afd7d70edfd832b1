"""Notes on where pods are in the real cluster, and on how many of its workers were simulated."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.report.table import short_names, some_names
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.checker.inputs.clusters.workers import workers_of, zones_of
from clusterproof.checker.inputs.clusters.workloads import Workload, full_name, replicas_of, template_of
from clusterproof.checker.render.escape import printable
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints

MAX_SENTENCES = 3


def together_now(
    applications: Sequence[Application], running_on: Mapping[str, Sequence[str]], nodes: Sequence[objects.NodeSpec]
) -> Iterator[str]:
    """A line for the Services whose pods are all on one node in a dump, and one for those in one zone."""
    subjects = [subject for each in applications for subject in subjects_of(each)] if running_on else []
    subjects = [each for each in subjects if not each.services]
    names = short_names(each.name for each in subjects)
    zone_of = {str(n): zone for zone, workers in zones_of(nodes).items() for n in workers}
    found: dict[str, list[tuple[str, int, str]]] = {"on one node": [], "in one zone": []}
    for subject in subjects:
        on = [node for name in subject.workloads for node in running_on.get(name, ())]
        zones = {zone_of.get(node, "") for node in on}
        if len(on) > 1 and len(set(on)) == 1:
            found["on one node"].append((names[subject.name], len(on), on[0]))
        elif len(on) > 1 and len(zones) == 1 and "" not in zones:
            found["in one zone"].append((names[subject.name], len(on), zones.pop()))
    for where, together in found.items():
        sentences = [
            f"{'Both' if count == 2 else f'All {count}'} pods of {name} are {where} right now ({printable(place)})."
            for name, count, place in together[:MAX_SENTENCES]
        ]
        if others := [name for name, _, _ in together[MAX_SENTENCES:]]:
            sentences.append(f"So are those of {some_names(others)}.")
        yield from [" ".join(sentences)] if sentences else ()


def fewer_workers(given: objects.Topology, simulated: objects.Topology) -> Iterator[str]:
    """Says that outages after the loss of a zone last longer in a cluster than on the workers that were simulated."""
    there, used = len(workers_of(given.nodes)), len(workers_of(simulated.nodes))
    if used < there:
        why = "Kubernetes evicts the pods of one lost worker after the other"
        yield f"{used} of {there} workers were simulated. An outage after the loss of a zone may last longer: {why}."


def crowded_together(cluster: DrilledCluster, rows: Sequence[ServiceResult]) -> Iterator[str]:
    """Services that survive a lost worker in the placements that were tried, although no rule keeps their pods apart.

    Where room is short, full workers decide where pods go, and the search for bad placements only breaks ties.
    """
    if cluster.has_ample_room:
        return
    workloads = (each for one in cluster.applications for each in one.workloads)
    loose = {full_name(each) for each in workloads if _may_share_a_node(each, cluster.topology.nodes)}
    lucky = [
        row.name for row in rows if loose.issuperset(row.workloads) and row.survives_with_several_pods("worker-lost")
    ]
    if lucky:
        who = some_names([*short_names(lucky).values()])
        yield (
            f"Room is short, so full workers may push all pods of {who} onto one worker, in a placement that was not "
            "tried (--placements N). A required spread prevents that."
        )


def _may_share_a_node(workload: Workload, nodes: Sequence[objects.NodeSpec]) -> bool:
    """Whether no rule keeps its pods apart, and some node is large enough for all of them."""
    spec, pods = template_of(workload).spec, replicas_of(workload) or 0
    wanted = {name: pods * sum(each.requests.get(name, 0) for each in spec.containers) for name in ("cpu", "memory")}
    fits = any(all(amount <= node.allocatable.get(name, amount) for name, amount in wanted.items()) for node in nodes)
    return fits and not (hard_constraints(spec) or spec.required_pod_anti_affinity)
