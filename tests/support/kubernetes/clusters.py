"""Small clusters of a few hundred to a few thousand states, for tests of the Kubernetes model.

Their manifests come from `builder`, with fixed names and without probes, which would add states.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import attrs
from support.kubernetes import builder
from support.kubernetes.builder import as_yaml, block, flow, with_metadata

from clusterproof import Action, Map, Property, System, Table, evolve
from clusterproof.checker.k8s.cluster.facts.targets import CheckedTargets
from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.pods import REPLACED_ONCE
from clusterproof.models.kubernetes.api.storage import StorageKind
from clusterproof.models.kubernetes.api.traffic import Traffic
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.components import application
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.manifests.backends import read_backends
from clusterproof.models.kubernetes.setup.initial.deployed import canonical_steps
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    CronJobId,
    DaemonSetId,
    DeploymentId,
    JobId,
    NodeId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.scope import SchedulerChoice
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.models.kubernetes.topology import default_topology
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.runtime.compiled import Compiled

NODE_PORT = 30000
CONTROL_PLANE, CONTROL_PLANE2, CONTROL_PLANE3 = (NodeId(f"kind-control-plane{k}") for k in ("", "2", "3"))
WORKER, WORKER2 = NodeId("kind-worker"), NodeId("kind-worker2")
WEB, DB, AGENT, PI = DeploymentId("web"), StatefulSetId("db"), DaemonSetId("agent"), JobId("Job/pi")
TICK = CronJobId("tick")
BACKGROUND, FOREGROUND, ORPHAN = PropagationPolicy
_CONTAINER: builder.Object = {"name": "web", "image": "web"}


# ---------------------------------------------------------------- manifests


def deployment(
    replicas: int = 1,
    *,
    image: str = "web:1",
    strategy: str = "{type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}",
    min_ready_seconds: int = 0,
    spec: str = "",
    container: str = "",
    more: str = "",
) -> str:
    """Return Deployment/web; `spec` and `container` are further fields of its pods and their container (flow YAML).

    more: further fields of its own (YAML).
    """
    own = {"replicas": replicas, "minReadySeconds": min_ready_seconds, "strategy": block(strategy), **block(more)}
    return _workload("Deployment", "web", {"image": image, **flow(container)}, spec, own)


def replica_set(replicas: int = 1) -> str:
    """Return ReplicaSet/solo, which no Deployment owns."""
    return _workload("ReplicaSet", "solo", {}, "", {"replicas": replicas})


def stateful_set(replicas: int = 2, *, image: str = "db:1", spec: str = "", pod: str = "") -> str:
    """Return StatefulSet/db; `spec` are further fields of its own (flow YAML), `pod` of its pods."""
    own = {"replicas": replicas, "serviceName": "db", **block(spec)}
    return _workload("StatefulSet", "db", {"image": image}, pod, own)


def daemon_set(*, image: str = "agent:1", spec: str = "", pod: str = "") -> str:
    """Return DaemonSet/agent; `spec` are further fields of its own (flow YAML), `pod` of its pods."""
    return _workload("DaemonSet", "agent", {"image": image}, pod, block(spec))


def _workload(kind: str, name: str, container: builder.Object, pod: str, own: builder.Object) -> str:
    main = _CONTAINER | builder.NO_PROBE | container
    return as_yaml(builder.workload(name, main, kind=kind, pod=flow(pod), **own))


def job(spec: str = "", *, pod: str = "restartPolicy: Never") -> str:
    """Return Job/pi; `spec` are further fields of its own (flow YAML), `pod` of its pods."""
    return as_yaml(builder.job("pi", _CONTAINER | {"image": "pi:1"}, pod=flow(pod), **block(spec)))


def cron_job(spec: str = "", *, job: str = "", pod: str = "restartPolicy: Never") -> str:
    """Return CronJob/tick, every five minutes; `spec` are further fields of its own, `job` of its Jobs (flow YAML)."""
    run = builder.job("tick", _CONTAINER | {"image": "tick"}, pod=flow(pod), **flow(job))
    del run["spec"]["template"]["metadata"]
    return as_yaml(builder.cron_job(run, "*/5 * * * *", **block(spec)))


def indexed_job(spec: str = "", *, completions: int = 2) -> str:
    """Return the same with indexes, all at a time."""
    return job(f"completionMode: Indexed\ncompletions: {completions}\nparallelism: {completions}\n{spec}")


SURGE = "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}"
"""The update strategy of a DaemonSet that creates new pods before it deletes the old ones."""


def pod(spec: str = "", *, name: str = "bare", app: str = "web", **labels: str) -> str:
    """Return a bare pod."""
    bare = builder.bare_pod(name, _CONTAINER, **flow(spec))
    return as_yaml(with_metadata(bare, labels={"app": app, **labels}))


def service(further: str = "") -> str:
    """Return Service/web, with a node port."""
    ports = [{"port": 80, "nodePort": NODE_PORT}]
    return as_yaml(builder.service(type="NodePort", ports=ports, **flow(further)))


def internal_service(further: str = "") -> str:
    """Return Service/web of the type ClusterIP."""
    return as_yaml(builder.service(**flow(further)))


def load_balancer(annotations: str = "", *, policy: str = "Cluster") -> str:
    """Return Service/web of the type LoadBalancer; `annotations` are flow YAML."""
    return as_yaml(builder.service(marks=flow(annotations), type="LoadBalancer", externalTrafficPolicy=policy))


def ingress(class_name: str = "nginx", annotations: str = "") -> str:
    """Return Ingress/web, which leads www.example.org to Service/web; `annotations` are flow YAML."""
    return as_yaml(builder.ingress(host="www.example.org", marks=flow(annotations), ingressClassName=class_name))


def namespace(labels: str = "") -> str:
    """Return Namespace/default; `labels` are flow YAML."""
    return as_yaml(with_metadata(builder.thing("Namespace", "default"), labels=flow(labels)))


def disruption_budget(spec: str = "maxUnavailable: 1") -> str:
    """Return PodDisruptionBudget/web."""
    return as_yaml(builder.budget(**flow(spec)))


def limit_range(*items: str) -> str:
    """Return LimitRange/usual of the namespace default with these items (flow YAML)."""
    return as_yaml(builder.thing("LimitRange", "usual", spec={"limits": [flow(item) for item in items]}))


CPU = "resources: {requests: {cpu: 200m}}"
"""The CPU request that an autoscaler needs to compute the utilization."""


def autoscaler(
    minimum: int = 1, maximum: int = 3, spec: str = "", *, target: str = "Deployment", name: str = "web"
) -> str:
    """Return HorizontalPodAutoscaler/web, at half of the requested CPU; `spec` are further fields (flow YAML)."""
    cpu = flow("type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}")
    scaled = {"apiVersion": "apps/v1", "kind": target, "name": name}
    return as_yaml(builder.autoscaler(minimum, maximum, scaleTargetRef=scaled, metrics=[cpu], **block(spec)))


def quota(hard: str, further: str = "") -> str:
    """Return ResourceQuota/all; `hard` is flow YAML, as are further fields of its spec."""
    return as_yaml(with_metadata(builder.quota(flow(hard), **flow(further)), name="all"))


def webhook(further: str = "", *, service: str = "web", resources: str = "pods", operations: str = "CREATE") -> str:
    """Return ValidatingWebhookConfiguration/policy, which a Service answers; further fields are flow YAML."""
    rule = flow(f"apiGroups: ['*'], apiVersions: ['*'], operations: [{operations}], resources: [{resources}]")
    return as_yaml(builder.webhook(service, rules=[rule], **flow(further)))


OTHERS_ONLY = "objectSelector: {matchExpressions: [{key: app, operator: NotIn, values: [web]}]}"
"""The selector of a webhook that is not called for its own pods."""


def config_map(**data: str) -> str:
    """Return ConfigMap/settings."""
    return as_yaml(builder.thing("ConfigMap", "settings", data=data))


CLAIMED = """volumeClaimTemplates:
- metadata: {name: data}
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"""
"""Additional fields of a StatefulSet with a volume for each pod."""


USED = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"
"""Additional fields of a pod that uses the claim `data`."""

EARLY = as_yaml(builder.thing("StorageClass", "fast", "storage.k8s.io/v1", provisioner="ebs.csi.aws.com"))
"""A StorageClass that creates volumes before a pod uses them."""


def claim(spec: str = "", *, name: str = "data", modes: str = "ReadWriteOnce") -> str:
    """Return a PersistentVolumeClaim; `spec` are further fields of its spec."""
    return as_yaml(builder.claim(name, **flow(f"accessModes: [{modes}]"), **flow(spec)))


def manifests(*documents: str) -> api.Manifests:
    """Return what `kubectl apply -f` would read from these documents."""
    return builder.read(*documents)


# ---------------------------------------------------------------- clusters


def topology(
    workers: int = 1, *, pods: int = 110, mapped: bool = True, version: str = "1.35", control_planes: int = 1
) -> api.Topology:
    """Return control planes and workers with room for this number of pods; the node port leads to the first worker."""
    default = default_topology()
    room = {**default.nodes[0].allocatable, "pods": pods}
    first, *others = [attrs.evolve(n, allocatable=room) for n in default.nodes[: 1 + workers]]
    for number in range(3, workers + 1):
        name = f"{WORKER}{number}"
        labels = {**others[0].labels, "kubernetes.io/hostname": name}
        others.append(attrs.evolve(others[0], name=name, labels=labels))
    more = [attrs.evolve(first, name=f"{first.name}{number + 1}") for number in range(1, control_planes)]
    nodes = (first, *more, *others)
    mapping = api.PortMapping(node=WORKER, container_port=NODE_PORT, host_port=NODE_PORT)
    port_mappings = (mapping,) if mapped else ()
    return api.Topology(name=default.name, nodes=nodes, port_mappings=port_mappings, kubernetes_version=version)


def small_system(
    *documents: str,
    second: Sequence[str] = (),
    workers: int = 1,
    pods: int = 110,
    mapped: bool = True,
    faults: Mapping[str, int | FaultBudget] | None = None,
    actions: Mapping[str, int] | None = None,
    scales: tuple[int, ...] = (),
    rollouts: int = 0,
    undo_revisions: tuple[int, ...] = (),
    cascades: tuple[PropagationPolicy, ...] = (BACKGROUND,),
    demands: Mapping[tuple[str, str], tuple[int, ...]] | None = None,
    drains: Iterable[NodeId] = (),
    upgrades: bool = False,
    targets: Mapping[str, tuple[str, ...]] | None = None,
    only_if_down: Iterable[tuple[str, NodeId]] = (),
    ignore_daemonsets: bool = True,
    delete_emptydir_data: bool = True,
    force: bool = True,
    pods_per_replica: int = REPLACED_ONCE,
    start: Any = "deployed",
    timing: Any = "timed",
    version: str = "1.35",
    control_planes: int = 1,
    scheduler: SchedulerChoice = "any-feasible-node",
    startup_seconds: int = 0,
    storage: Sequence[StorageKind] = ("network disk",),
    delays: bool = False,
    properties: Iterable[str | Property[Any]] = CATALOGUE,
) -> System[Cluster]:
    """Return a system with only the given faults and user actions; by default, ready containers listen at once."""
    budgets = {k: v if isinstance(v, FaultBudget) else FaultBudget(budget=v) for k, v in (faults or {}).items()}
    user_actions = UserActions(
        scales={WEB: scales} if scales else {},
        rollouts={WEB: rollouts} if rollouts else {},
        undo_revisions={WEB: undo_revisions} if undo_revisions else {},
        cascades={WEB: cascades},
        stateful_set_scales={DB: scales} if scales else {},
        stateful_set_rollouts={DB: rollouts} if rollouts else {},
        daemon_set_rollouts={AGENT: rollouts} if rollouts else {},
        demands=demands or {},
        drains=tuple(drains),
        upgrades=upgrades,
        targets=targets or {},
        only_if_down=frozenset(only_if_down),
        ignore_daemonsets=ignore_daemonsets,
        delete_emptydir_data=delete_emptydir_data,
        force=force,
        pods_per_replica=pods_per_replica,
    )
    scope = Scope(
        faults=budgets,
        actions=actions or {},
        user_actions=user_actions,
        start=start,
        timing=timing,
        default_faults=False,
        scheduler=scheduler,
        startup_seconds=startup_seconds,
        traffic=Traffic(backends=read_backends(manifests(*documents))) if delays else None,
    )
    applied = [manifests(*documents), *([manifests(*second)] if second else [])]
    parts = [part for p in properties for part in (CATALOGUE[p] if isinstance(p, str) else (p,))]
    nodes = topology(workers, pods=pods, mapped=mapped, version=version, control_planes=control_planes)
    nodes, targets = attrs.evolve(nodes, default_storage=tuple(storage)), CheckedTargets(applied, nodes.nodes)
    system, found = cluster_system(applied, nodes, scope, properties=parts, remember=remember, targets=targets)
    assert found is None or found.complete
    return system


# ---------------------------------------------------------------- states by hand


def running_cluster(*documents: str, **options: Any) -> Cluster:
    """Return the one state in which everything applied runs and nothing is left to do."""
    (settled,) = small_system(*documents, properties=(), **options).initial_states
    return settled


def busy_cluster(*documents: str, **options: Any) -> Cluster:
    """Return the first state in which everything applied runs; Jobs have not completed yet."""
    system = small_system(*documents, properties=(), **options)
    budgets = {**system.budgets, application.complete: 0}
    return settled(Compiled(evolve(system, budgets=budgets)))


def settled(compiled: Compiled, row: str | None = None) -> Cluster:
    """Return the state that is reached when only time can pass, taking the first outcome of every choice."""
    row = row or compiled.initial_rows()[0]
    scheduling = {each for each in compiled.instances if each.component == "scheduler"}
    while steps := [s for s in canonical_steps(compiled, row, scheduling) if s.instance is not compiled.clock]:
        row = steps[0].row
    return compiled.schema.state(row)


def changed(c: Cluster, collection: str, key: Any, **changes: Any) -> Cluster:
    """Return the cluster with some fields of one object changed, as in changed(c, "pods", "web-a", ready=False)."""
    held = getattr(c, collection)
    entries = {**held, key: evolve(held[key], **changes)}
    return evolve(c, **{collection: Table(held.ids, entries) if isinstance(held, Table) else Map(entries)})


def without(c: Cluster, collection: str, key: Any) -> Cluster:
    """Return the cluster without one object."""
    held = getattr(c, collection)
    return evolve(c, **{collection: Table(held.ids, {k: v for k, v in held.items() if k != key})})


def after(c: Cluster, action: Action[Any], *arguments: Any) -> Cluster:
    """Return the state to which an action leads; there must be exactly one, and it must differ."""
    outcome: Cluster
    (outcome,) = action.outcomes(c, *arguments).values()
    assert outcome != c, f"{action} changes nothing"
    return outcome


def is_enabled(c: Cluster, action: Action[Any], *arguments: Any) -> bool:
    """Tell whether an action would change the state."""
    return any(outcome != c for outcome in action.outcomes(c, *arguments).values())
