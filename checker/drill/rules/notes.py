"""The notes below the answers: parts that were not drilled, rules without effect, and assumptions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import ceil

from clusterproof.checker.drill.fixes.application_drill import Setting
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.model.scripts.nodes import REBOOT_SECONDS
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import (
    budgets_without_workload,
    selects,
    services_of_members,
    services_without_workload,
)
from clusterproof.checker.drill.report.table import short_names, some_names
from clusterproof.checker.drill.report.words import duration
from clusterproof.checker.drill.rules.idle_rules import idle_autoscalers, idle_rules
from clusterproof.checker.drill.rules.pods_left import max_left
from clusterproof.checker.drill.rules.wrong_selectors import wrong_selectors
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.inputs.clusters.workers import workers_of, zones_of
from clusterproof.checker.inputs.clusters.workloads import (
    Workload,
    full_name,
    template_of,
    waits_for_deletion,
    workloads_of,
)
from clusterproof.checker.reports.words import counted
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api import Rollout
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.selectors import selects_a_leader
from clusterproof.models.kubernetes.setup.constants.documents import name_of

PUBLIC_PORTS = {80, 443}
"""Host ports by which clients from outside reach a cluster; others are for agents."""


def not_drilled(manifests: objects.Manifests) -> Iterator[str]:
    """Name the things that have no answers, with a line for each reason."""
    released = [full_name(each) for each in manifests.deployments if isinstance(each, Rollout)]
    if released:
        yield f"Not drilled: new releases of {some_names(released)}, because Argo Rollouts is not simulated."
    waiting = [full_name(each) for each in workloads_of(manifests) if waits_for_deletion(each)]
    if waiting:
        why = "with the strategy OnDelete a pod gets one only when it is deleted, by hand or by the next drain"
        yield f"Not drilled: new releases of {some_names(waiting)}, because {why}."
    wrong = {f"Service/{name_of(service)}" for service, _ in wrong_selectors(manifests)}
    selecting = _shown([name for name in services_without_workload(manifests) if name not in wrong])
    if selecting:
        its, selects = ("its", "it selects") if len(selecting) == 1 else ("their", "they select")
        why = f"no workload in {its} namespace has the labels that {selects}"
        yield f"Not drilled: {some_names(selecting)}, because {why}."
    entries = _shown([full_name(each) for each in workloads_of(manifests) if _host_ports(each) & PUBLIC_PORTS])
    if entries:
        yield f"Not drilled: the host ports of {some_names(entries)}, which answer only on workers where a pod runs."
    members = _shown(services_of_members(manifests))
    if members:
        yield f"Not drilled: {some_names(members)}, because each leads to one pod, and clients can use another one."


def _host_ports(workload: Workload) -> set[int]:

    return {port.host_port for container in template_of(workload).spec.containers for port in container.ports}


def _shown(names: Sequence[str]) -> list[str]:
    return list(short_names(names).values())


def rules_without_effect(manifests: objects.Manifests, *, has_all_pods: bool) -> Iterator[str]:
    """Rules that should keep pods apart, and budgets, that select no pod; and autoscalers that cannot scale."""
    for budget in budgets_without_workload(manifests) if has_all_pods else ():
        if selects_a_leader(budget.selector.match_labels if budget.selector else ()):
            continue
        name = f"PodDisruptionBudget/{budget.metadata.name}"
        why = "no workload in its namespace has the labels that it selects"
        yield f"{budget.source}: {name} protects no pod, because {why}."
    for autoscaler, workload in idle_autoscalers(manifests):
        name = f"HorizontalPodAutoscaler/{autoscaler.metadata.name}"
        why = f"a container of {workload.metadata.name} requests no CPU"
        yield f"{autoscaler.source}: {name} cannot scale by load, because {why}."
    for workload, field in idle_rules(manifests):
        pods = "its own pods" if field == "topologySpreadConstraints" else "the pods here"
        name = workload.metadata.name
        yield f"{workload.source}: a selector in {field} of {name} matches none of {pods}, so it has no effect."


def assumed_volumes(manifests: objects.Manifests) -> Iterator[str]:
    """Name the claims that pods use and the manifests lack. Their assumed access mode can decide an outcome."""
    there = {(each.metadata.namespace, each.metadata.name) for each in manifests.persistent_volume_claims}
    used = [(w.metadata.namespace, claim) for w in workloads_of(manifests) for claim in template_of(w).spec.claims]
    missing = [f"PersistentVolumeClaim/{claim}" for key in dict.fromkeys(used) if key not in there for claim in key[1:]]
    if missing:
        which = some_names(missing)
        yield f"Assumed: one node at a time can use {which} (ReadWriteOnce), because no manifest says more."


def more_zones(setting: Setting, rows: Sequence[ServiceResult]) -> Iterator[str]:
    """Says how many zones a quorum needs to survive the loss of one, where fewer were assumed."""
    nodes = setting.topology.nodes
    there, most = len(zones_of(nodes)), len(workers_of(nodes))
    wanted: dict[int, list[str]] = {}
    for row in rows:
        found = row.outcomes.get("zone-lost")
        if row.needed > 1 and row.pods and row.pods > row.needed and found and found.is_outage:
            wanted.setdefault(ceil(row.pods / (row.pods - row.needed)), []).append(row.name)
    for zones, names in wanted.items():
        if not setting.labels_known and 1 < there < zones <= most:
            needs = "needs" if len(names) == 1 else "need"
            yield f"{some_names(_shown(names))} {needs} {zones} zones to survive the loss of one: try --zones {zones}."


def scale_down_notes(
    setting: Setting, applications: Sequence[Application], rows: Sequence[ServiceResult]
) -> Iterator[str]:
    """Warn of Services whose pods may all be in one place after a scale-down, although the table shows no outage.

    The worker that keeps the pods depends on the number of workers, so workers are mentioned only if that is known.
    """
    reported: set[str] = set()
    nodes = setting.topology.nodes
    places = [("worker-lost", HOSTNAME, "on one worker")] if setting.labels_known else []
    for event, key, where in (*places, ("zone-lost", ZONE, "in one zone")):
        left = {name: count for each in applications for name, count in max_left(each, nodes, key).items()}
        found = {
            row.name: left[row.workloads[0]] + 1
            for row in rows
            if len(row.workloads) == 1 and 1 < (row.pods or 0) <= left.get(row.workloads[0], 0)
            if row.name not in reported
            and event in row.outcomes
            and row.outcomes[event].grade in (Grade.OK, Grade.SOME)
        }
        reported |= found.keys()
        if found:
            who, why = some_names(_shown([*found])), "whatever rules spread them"
            enough = f" A minimum of {max(found.values())} pods prevents this." if setting.labels_known else ""
            yield f"After the load has fallen, all pods of {who} may be {where}, {why}, and go down with it.{enough}"


def assumed_pace(manifests: Sequence[objects.Manifests], rows: Sequence[ServiceResult]) -> Iterator[str]:
    """Name the Services that survive an upgrade only because of its pace: no budget holds back the next drain."""
    unprotected = {
        full_name(workload)
        for each in manifests
        for workload in workloads_of(each)
        if not any(selects(budget, workload) for budget in each.pod_disruption_budgets)
    }
    lucky = [
        row.name
        for row in rows
        if row.takes_requests and row.broken is None and unprotected.issuperset(row.workloads)
        if row.survives_with_several_pods("upgrade")
    ]
    if lucky:
        who = some_names(_shown(lucky))
        yield f"Assumed: one drain at a time. Without a PodDisruptionBudget, faster ones can stop all pods of {who}."


def assumed(setting: Setting, cluster: DrilledCluster) -> str:
    """The size of the cluster, and the assumptions that a user may want to change."""
    nodes = setting.topology.nodes
    zones = len(zones_of(nodes))
    where = counted(len(workers_of(nodes)), "worker") + (f" in {zones} zones" if zones else "")
    if setting.labels_known:
        where = f"Nodes: {where}. Assumed: "
    else:
        changed = cluster.unknown_labels or [n.labels for n in cluster.topology.nodes] != [n.labels for n in nodes]
        where = f"Assumed: {where}{' with the labels that pods ask for' if changed else ''} (--nodes, --workers), "
    room = "" if setting.sizes_known else " Room was not tested, because the size of the workers is unknown."
    return (
        f"{where}containers listen {duration(setting.startup_seconds)} after their start (--startup), "
        f"a reboot takes {duration(REBOOT_SECONDS)}.{room}"
    )
