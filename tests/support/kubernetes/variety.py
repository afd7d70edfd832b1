"""Small systems that together use every action and every fault of the Kubernetes model."""

from collections.abc import Callable, Mapping
from typing import Any

import attrs
from support.kubernetes.builder import app, probe
from support.kubernetes.clusters import (
    BACKGROUND,
    CLAIMED,
    CPU,
    EARLY,
    FOREGROUND,
    ORPHAN,
    SURGE,
    USED,
    WORKER,
    autoscaler,
    claim,
    config_map,
    cron_job,
    daemon_set,
    deployment,
    disruption_budget,
    indexed_job,
    ingress,
    job,
    load_balancer,
    manifests,
    pod,
    quota,
    replica_set,
    service,
    small_system,
    stateful_set,
    topology,
)
from support.kubernetes.dependencies import system_with_needs

from clusterproof import System
from clusterproof.checker.k8s.cluster.scope.parameters import with_parameters
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.cluster import cluster_system

PROBE = "readinessProbe: {httpGet: {path: /, port: 80}, initialDelaySeconds: 5}"
LIVENESS, STARTUP = "livenessProbe: {tcpSocket: {port: 80}}", "startupProbe: {tcpSocket: {port: 80}}"
INIT = "initContainers: [{name: first, image: i}, {name: second, image: i}]"
SLOW = "startupProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 8}, lifecycle: {preStop: {sleep: {seconds: 3}}}"
SIDECAR = f"initContainers: [{{name: side, image: i, restartPolicy: Always, {SLOW}}}]"
FROM_SETTINGS = "envFrom: [{configMapRef: {name: settings}}]"
APART = "{labelSelector: {matchLabels: {app: web}}, topologyKey: kubernetes.io/hostname}"
ANTI_AFFINITY = f"affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{APART}]}}}}"
PRE_STOP = "lifecycle: {preStop: {sleep: {seconds: 3}}}"


def _system(*documents: str, **options: Any) -> Callable[[], System[Any]]:
    return lambda: small_system(*documents, properties=(), **options)


def _in_two_zones() -> System[Any]:
    plain = topology(2)
    nodes = tuple(attrs.evolve(each, labels={**each.labels, ZONE: f"zone-{i}"}) for i, each in enumerate(plain.nodes))
    scope = Scope(default_faults=False, faults={"crash-zone": FaultBudget()})
    return cluster_system([manifests(deployment())], attrs.evolve(plain, nodes=nodes), scope)[0]


def _too_large_for_memory() -> System[Any]:
    applied = with_parameters([manifests(pod())], Request(settings={"pod/bare.memory": "1Ti"}))
    scope = Scope(start="apply", default_faults=False, faults={"exhaust-memory": FaultBudget()})
    return cluster_system(applied, topology(1), scope)[0]


SYSTEMS: Mapping[str, Callable[[], System[Any]]] = {
    "a pod that the kubelet of its node rejects": _system(
        pod("nodeName: kind-worker, nodeSelector: {disk: ssd}"), start="apply"
    ),
    "apply": _system(deployment(container=PROBE), service(), disruption_budget(), config_map(a="1"), start="apply"),
    "apply a bare pod and a bare ReplicaSet": _system(pod(), replica_set(), start="apply"),
    "apply second manifests": _system(
        deployment(), second=(deployment(2, image="web:2"), service()), actions={"apply": 1}
    ),
    "control plane stopped": _system(deployment(), service(), faults={"stop-control-plane": 1, "crash-container": 1}),
    "control plane stopped, untimed": _system(deployment(), timing="untimed", faults={"kill-process": 1}),
    "three control planes": _system(pod(), control_planes=3, faults={"stop-control-plane": 1}),
    "crash twice": _system(deployment(), service(), faults={"crash-container": 2}),
    "SIGTERM ignored": _system(
        deployment(container=PRE_STOP), actions={"delete-pod": 1}, faults={"ignore-sigterm": 1, "reboot-node": 1}
    ),
    "probes fail": _system(
        deployment(container=f"{PROBE}, {LIVENESS}, {STARTUP}"), faults={"fail-probe": 1, "crash-container": 1}
    ),
    "a probe asks another Service": lambda: system_with_needs(
        app("web", probe("readiness", "curl", "db")), app("db"), faults={"crash-container": FaultBudget()}
    ),
    "a zone is lost": _in_two_zones,
    "all pods are lost": _system(deployment(), faults={"lose-all-pods": 1}),
    "init containers fail": _system(
        deployment(spec=INIT), faults={"fail-init-container": 1}, actions={"delete-pod": 1}
    ),
    "a sidecar that is waited for, and outlasts the containers": _system(
        deployment(spec=SIDECAR), faults={"fail-init-container": 1, "crash-container": 1}, actions={"delete-pod": 1}
    ),
    "images fail": _system(deployment(), faults={"stop-registry": 1, "break-images": 1}, actions={"delete-pod": 1}),
    "memory runs out": _system(
        deployment(container="resources: {limits: {memory: 1Gi}}"),
        faults={"exhaust-memory": 1, "exceed-memory-limit": 1},
    ),
    "a pod does not fit into memory": _too_large_for_memory,
    "node left out of load balancers": _system(
        deployment(), targets={"exclude_from_balancers": (WORKER,)}, actions={"exclude-from-balancers": 1}
    ),
    "every process killed": _system(deployment(), service(), faults={"kill-process": 1}),
    "node crashes": _system(deployment(), workers=2, faults={"crash-node": 1}),
    "node reboots": _system(pod(), service(), faults={"reboot-node": 1}),
    "a Node deleted, and registered again": _system(
        pod(),
        workers=1,
        targets={"delete_node": (WORKER,)},
        actions={"delete-node": 1},
        faults={"kill-process": 1},
    ),
    "a node out of service, and back": _system(
        stateful_set(1),
        workers=1,
        targets={"taint_out_of_service": (WORKER,), "untaint_out_of_service": (WORKER,)},
        actions={"taint-out-of-service": 1, "untaint-out-of-service": 1},
        faults={"reboot-node": 1},
    ),
    "a volume on a Node that is lost, and deleted": _system(
        stateful_set(1, spec=CLAIMED),
        workers=2,
        targets={"delete_node": (WORKER,)},
        only_if_down=[("delete_node", WORKER)],
        actions={"delete-node": 1},
        faults={"crash-node": 1},
    ),
    "a volume that waits for no pod": _system(pod(USED), claim("storageClassName: fast"), EARLY, start="apply"),
    "the only disk lost": _system(
        deployment(), second=(deployment(),), actions={"apply": 1}, faults={"lose-disk": 1, "kill-process": 1}
    ),
    "one disk of three lost": _system(pod(), control_planes=3, faults={"lose-disk": 1}, actions={"replace-member": 1}),
    "node partitioned": _system(pod(), workers=1, faults={"partition-node": 1}),
    "rolling update": _system(deployment(), rollouts=1, actions={"rollout": 1}),
    "rollout that exceeds its deadline": _system(
        deployment(more="progressDeadlineSeconds: 60"), pods=1, rollouts=1, actions={"rollout": 1}
    ),
    "history of no old ReplicaSet": _system(
        deployment(more="revisionHistoryLimit: 0"), rollouts=1, actions={"rollout": 1}
    ),
    "rollback to a revision": _system(
        deployment(), rollouts=1, undo_revisions=(1,), actions={"rollout": 1, "rollout-undo-to-revision": 1}
    ),
    "Recreate": _system(deployment(strategy="{type: Recreate}"), rollouts=1, actions={"rollout": 1}),
    "rollback": _system(deployment(), rollouts=1, actions={"rollout": 1, "rollout-undo": 1}),
    "scale, and no answer": _system(
        deployment(), scales=(0, 2), actions={"scale": 1}, faults={"stop-control-plane": 1}
    ),
    "minReadySeconds": _system(deployment(min_ready_seconds=10), actions={"delete-pod": 1}),
    "ConfigMap changes": _system(
        deployment(container=FROM_SETTINGS),
        config_map(a="1"),
        second=(config_map(a="2"),),
        actions={"apply": 1},
        faults={"crash-container": 1},
    ),
    "drain with a budget": _system(
        deployment(container=PRE_STOP),
        disruption_budget(),
        workers=2,
        drains=[WORKER],
        actions={"drain": 1, "uncordon": 1},
    ),
    "drain, and no answer": _system(
        deployment(container=PRE_STOP),
        workers=2,
        drains=[WORKER],
        actions={"drain": 1},
        faults={"stop-control-plane": 1},
    ),
    "upgrade": _system(deployment(), workers=2, upgrades=True, actions={"drain": 1}),
    "slow to listen": _system(deployment(), service(), startup_seconds=10, actions={"delete-pod": 1}),
    "cordon": _system(deployment(), workers=2, actions={"cordon": 1, "uncordon": 1, "delete-pod": 1}),
    "StatefulSet scaled": _system(stateful_set(), scales=(1, 3), actions={"scale-stateful-set": 1, "delete-pod": 1}),
    "StatefulSet rolled out and back": _system(
        stateful_set(spec="revisionHistoryLimit: 0"),
        rollouts=1,
        actions={"rollout-stateful-set": 1, "rollout-undo-stateful-set": 1},
    ),
    "StatefulSet in parallel, on a machine that is lost": _system(
        stateful_set(spec="podManagementPolicy: Parallel"), workers=2, faults={"crash-node": 1}
    ),
    "StatefulSet deleted": _system(stateful_set(), actions={"delete-stateful-set": 1}),
    "DaemonSet rolled out and back": _system(
        daemon_set(spec="revisionHistoryLimit: 0"),
        workers=2,
        rollouts=1,
        actions={"rollout-daemon-set": 1, "rollout-undo-daemon-set": 1},
    ),
    "DaemonSet with surge": _system(
        daemon_set(spec=SURGE), workers=2, rollouts=1, actions={"rollout-daemon-set": 1, "delete-pod": 1}
    ),
    "DaemonSet and a drain": _system(
        daemon_set(), deployment(), workers=2, drains=[WORKER], actions={"drain": 1, "delete-daemon-set": 1}
    ),
    "a drain refused": _system(daemon_set(), drains=[WORKER], ignore_daemonsets=False, actions={"drain": 1}),
    "Deployment scaled by an autoscaler, up and down": _system(
        deployment(container=CPU),
        autoscaler(1, 2),
        demands={("Deployment", "web"): (200, 100)},
        actions={"change-demand": 2},
    ),
    "a namespace deleted": _system(
        deployment().replace("metadata: {name: web}", "metadata: {name: web, namespace: shop}", 1),
        targets={"delete_namespace": ("shop",)},
        actions={"delete-namespace": 1},
    ),
    "a quota that is used up": _system(deployment(), quota("pods: 1"), actions={"delete-pod": 1}),
    "a quota that a lost pod uses up": _system(deployment(), quota("pods: 1"), workers=2, faults={"crash-node": 1}),
    "Job that fails and runs out of time": _system(
        job("activeDeadlineSeconds: 60\nttlSecondsAfterFinished: 60"), faults={"crash-container": 1}
    ),
    "Job with indexes": _system(
        indexed_job("backoffLimitPerIndex: 1\npodReplacementPolicy: Failed", completions=1),
        faults={"crash-container": 1},
        actions={"delete-pod": 1, "delete-job": 1},
    ),
    "CronJob that replaces its Jobs and keeps none": _system(
        cron_job("concurrencyPolicy: Replace\nsuccessfulJobsHistoryLimit: 0")
    ),
    "Deployment deleted": _system(
        deployment(), service(), cascades=(BACKGROUND, FOREGROUND), actions={"delete-deployment": 1}
    ),
    "Deployment deleted alone, and applied again": _system(
        deployment(), second=(deployment(),), cascades=(ORPHAN,), actions={"delete-deployment": 1, "apply": 1}
    ),
    "a pod that matters more": _system(
        pod(), pod("priorityClassName: high, priority: 10", name="vital"), pods=1, start="apply"
    ),
    "load balancers lose a node": _system(
        deployment(), load_balancer(), ingress("gce"), delays=True, faults={"crash-node": 1}
    ),
    "scores decide": _system(deployment(2), service(), workers=2, scheduler="highest-score", actions={"delete-pod": 1}),
    "required anti-affinity": _system(deployment(2, spec=ANTI_AFFINITY), start="apply"),
    "scale an unschedulable rest down": _system(deployment(2, spec=ANTI_AFFINITY), scales=(1,), actions={"scale": 1}),
}
