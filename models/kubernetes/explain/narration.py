"""Describes the states of the Kubernetes model in the words of people who run clusters."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial

import attrs

from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.components import (
    apiserver,
    etcd,
    job_controller,
    kubectl,
    kubelet_admission,
    node_objects,
    ownership,
    volumes,
)
from clusterproof.models.kubernetes.components.statefulset_controller import pods_of
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.explain.catalogue.target import Target, Targets
from clusterproof.models.kubernetes.explain.changed_fields import tidy
from clusterproof.models.kubernetes.explain.diagnosis.admission import refused_pods
from clusterproof.models.kubernetes.explain.diagnosis.diagnose import diagnose
from clusterproof.models.kubernetes.explain.diagnosis.made_objects import without_edits_of_made
from clusterproof.models.kubernetes.explain.diagnosis.scheduling import refusals_of_nodes
from clusterproof.models.kubernetes.explain.diagnosis.workloads import workload_of
from clusterproof.models.kubernetes.state import Cluster, ContainerState, DrainState, Pod, PodPhase
from clusterproof.models.kubernetes.state.names import PodId, pod_name
from clusterproof.system import BrokenClaim, Diagnosis, Narration
from clusterproof.wording import counted


def describe(c: Cluster) -> list[str]:
    """The workloads of a state, and where their pods run."""
    lines = []
    for d, deployment in c.deployments.items():
        pods = [(p, c.pods[p]) for p in c.scope.pods_of_deployment[d] if p in c.pods]
        ready = sum(pod.ready for _, pod in pods)
        lines.append(f"{c.scope.full_name_of(d)} {_readiness(c, pods, ready, deployment.replicas)}")
    for s, stateful_set in c.stateful_sets.items():
        pods = [(p, c.pods[p]) for p in c.scope.stateful_sets[s].all_pods if p in c.pods]
        ready = sum(pod.ready for _, pod in pods)
        lines.append(f"StatefulSet/{s} {_readiness(c, pods, ready, stateful_set.replicas)}")
    for daemon, daemon_set in c.daemon_sets.items():
        pods = [(p, c.pods[p]) for p in c.scope.daemon_sets[daemon].all_pods if p in c.pods]
        ready, desired = daemon_set.number_ready, daemon_set.desired_number_scheduled
        lines.append(f"DaemonSet/{daemon} {_readiness(c, pods, ready, desired)}")
    for j, job in c.jobs.items():
        pods = [(p, c.pods[p]) for p in c.scope.jobs[j].pods if p in c.pods]
        wanted = job_controller.manifest_of(c, j).completions
        lines.append(f"{j} has {job.succeeded}/{1 if wanted is None else wanted} completions; {_placement(c, pods)}")
    for k, cron_job in c.cron_jobs.items():
        lines.append(f"CronJob/{k} has been due {counted(cron_job.passed, 'time')}")
    described = {p for pool in c.scope.pods_of_deployment.values() for p in pool}
    described |= {p for revision in c.scope.controller_revisions.values() for p in revision.pods}
    described |= set(c.scope.job_of)
    bare = [(p, pod) for p, pod in c.pods.items() if p not in described]
    if bare:
        lines.append(_placement(c, bare))
    for claim, held in c.claims.items():
        if held.volume is not None:
            where = f" of {held.home}" if c.scope.volumes[held.volume].reach == "node" else ""
            lines.append(f"PersistentVolumeClaim/{claim} is bound to {held.volume}{where}")
    return lines


def _readiness(c: Cluster, pods: Sequence[tuple[PodId, Pod]], ready: int, wanted: int) -> str:
    return f"has {ready}/{wanted} pods ready; {_placement(c, pods)}"


def _placement(c: Cluster, pods: Sequence[tuple[PodId, Pod]]) -> str:
    by_node: dict[str, list[str]] = {}
    for p, pod in pods:
        container = c.containers.get(p)
        runs = container is not None and container.state is ContainerState.RUNNING
        where = f"{'run' if runs else 'bound'} on {pod.node}" if pod.node is not None else "Pending"
        if pod.phase in (PodPhase.SUCCEEDED, PodPhase.FAILED):
            where = pod.phase.value
        by_node.setdefault(where, []).append(p)
    placed = [f"{', '.join(names)} {_verb(where, names)}" for where, names in by_node.items()]
    return "; ".join(placed) or "no pod exists"


def _verb(where: str, names: list[str]) -> str:
    return where.replace("run on", "runs on") if len(names) == 1 else where


def explain(c: Cluster, says: str, *, with_fields: bool = True) -> list[str]:
    """The reasons why nothing progresses: unschedulable or refused pods, names in use, refused drains and so on.

    with_fields: whether to name the fields to check. That misleads if a component is wrong instead of the manifests.
    """
    del says
    return [
        *unschedulable_pods(c, with_fields=with_fields),
        *refused_pods(c),
        *_terminating(c),
        *_blocked_names(c),
        *_missing_nodes(c),
        *_members_without_disk(c),
        *_ended_drains(c),
    ]


def unschedulable_pods(c: Cluster, *, with_fields: bool = True) -> list[str]:
    """For every pod that no node runs, the reason of each node, and the fields that it depends on."""
    lines: list[str] = []
    for p, pod in c.pods.items():
        if (reasons := refusals_of_nodes(c, p, pod)) is not None:
            lines += [f"Pod/{p} cannot be scheduled:", *(f"  {n}: {reason}" for n, reason in reasons.items())]
            lines += _fields(c, p, pod, reasons.values()) if with_fields else []
        elif pod.node is not None and p not in c.containers and not pod.deleting:
            reason = kubelet_admission.why_rejected(c, pod.node, p, pod)
            if reason is not None:
                lines.append(f"Pod/{p} is rejected by the kubelet of {pod.node}: {reason}")
                lines += _fields(c, p, pod, [reason]) if with_fields else []
            lines += [f"Pod/{p} waits on {pod.node}: {line}" for line in volumes.why_not_mounted(c, p, pod)]
    return lines


def _fields(c: Cluster, p: PodId, pod: Pod, reasons: Iterable[Refusal]) -> list[str]:
    """The fields to check in the manifests, if they are known."""
    workload = workload_of(c.scope, p, pod.owner)
    fields = list(dict.fromkeys(field for reason in reasons for field in reason.fields))
    if workload is None or not fields:
        return []
    shown = ", ".join(f"{workload.pod_spec}.{field}" for field in fields)
    return [f"  look at {shown} of {workload.name} ({workload.source})"]


def _blocked_names(c: Cluster) -> list[str]:
    """The StatefulSet pods that stay Terminating on an unreachable node, so that their names stay in use."""
    lines = []
    for s in c.stateful_sets:
        for _, p, pod in pods_of(c, s):
            if pod.deleting and pod.node is not None and not apiserver.is_reachable_from(c, pod.node):
                machine = c.machines[pod.node]
                state = "cut off" if machine.up else "lost" if machine.lost else "down"
                name = pod_name(p)
                lines.append(f"Pod/{p} stays Terminating, as {pod.node} is {state}: no other pod is created as {name}")
                if not (machine.up or node_objects.is_given_up(c, pod.node)):
                    lines.append("  until that Node is deleted, or has the taint node.kubernetes.io/out-of-service")
    return lines


def _missing_nodes(c: Cluster) -> list[str]:
    """Machines whose Node is gone, and whose kubelet will not create it again."""
    if etcd.has_new_store(c):
        return ["etcd has begun anew on an empty disk; a kubelet creates its Node again only when it is restarted"]
    return [
        f"Node/{n} is gone, though its machine is up: its kubelet registers it again only when it is restarted"
        for n, removable in c.removable_nodes.items()
        if not removable.exists and c.machines[n].up and c.machines[n].synced
    ]


def _members_without_disk(c: Cluster) -> list[str]:
    """The etcd members that wait to be replaced, and whether they can be. A single member restarts empty instead."""
    lost = [n for n in c.disks if not etcd.has_its_data(c, n)]
    if not lost or not c.scope.is_highly_available:
        return []
    who = "member" if len(lost) == 1 else "members"
    waits = "waits until it is" if len(lost) == 1 else "wait until they are"
    line = f"the etcd {who} on {', '.join(lost)} lost the disk, and {waits} replaced"
    return [line if etcd.is_up(c) else f"{line}, which takes more than half of all members"]


def _terminating(c: Cluster) -> Iterator[str]:
    """Namespaces, and Deployments that are deleted in the foreground, with the pods that they wait for."""
    spaces = (n for n, each in c.namespaces.items() if each.exists and each.deleting)
    deleted = (d for d, each in c.deployments.items() if each.deleting and not ownership.orphans_dependents(c, d))
    pools: dict[str, Iterable[PodId]] = {f"Namespace/{n}": c.scope.pods_of_namespace[n] for n in spaces}
    pools |= {f"Deployment/{d}": c.scope.pods_of_deployment[d] for d in deleted}
    for name, pool in pools.items():
        pods = ", ".join(f"Pod/{p}" for p in pool if p in c.pods)
        yield f"{name} stays Terminating" + (f", and waits for {pods}" if pods else "")


def _ended_drains(c: Cluster) -> list[str]:
    """Drains that kubectl refused because of a missing flag, and those that it gave up."""
    lines = []
    for n, drain in c.drains.items():
        if drain is DrainState.REFUSED:
            there = ((kubectl.missing_flag(c, p, pod), p) for p, pod in c.pods.items() if pod.node == n)
            by_flag = grouped((flag, p) for flag, p in there if flag)
            lines += [f"kubectl refused to drain {n} without {flag}: {', '.join(by_flag[flag])}" for flag in by_flag]
        if drain is DrainState.ABORTED:
            lines.append(f"kubectl gave up draining {n} when the connection was refused, and {n} stays cordoned")
    return lines


NARRATION = Narration(describe=describe, tidy=tidy, explain=explain, diagnose=diagnose)
"""The narration of a cluster, without the fixes of the catalogue."""


def narration_for(targets: Targets, container_crashes: int, made: Mapping[Identity, Maker]) -> Narration:
    """The narration with those fixes. container_crashes: see `Target`. made: the objects that operators make."""
    return attrs.evolve(NARRATION, diagnose=partial(_diagnose, partial(_target, targets, container_crashes), made))


def _diagnose(targets: Targets, made: Mapping[Identity, Maker], c: Cluster, broken: BrokenClaim) -> Diagnosis:
    return without_edits_of_made(diagnose(c, broken, targets), made)


def _target(targets: Targets, container_crashes: int, name: str) -> Target | None:
    target = targets(name)
    return None if target is None else attrs.evolve(target, container_crashes=container_crashes)
