"""Draws sound applications that differ as those of a real platform do. The shares are guesses."""

from __future__ import annotations

from random import Random
from typing import Any

Manifest = dict[str, Any]

KINDS = {"Deployment": 78, "StatefulSet": 17, "DaemonSet": 5}
REPLICAS = {"Deployment": {1: 35, 2: 35, 3: 22, 4: 5, 5: 3}, "StatefulSet": {1: 40, 2: 15, 3: 45}}
"""The percentage of each value."""
STRATEGIES = (
    {"type": "RollingUpdate"},
    {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}},
    {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}},
    {"rollingUpdate": {"maxSurge": "50%", "maxUnavailable": "25%"}},
    {"type": "Recreate"},
)
HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
DISK = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "10Gi"}}}


def varied_application(number: int) -> list[Manifest]:
    """A workload with the objects around it, in a namespace of its own. The number is the seed."""
    random, name = Random(number), f"app{number}"
    kind = _drawn(random, KINDS)
    labels, port = {"app": name}, random.choice((80, 443, 3000, 8080, 9090))
    pod = _pod(random, name, port)
    spec: Manifest = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    specs = {("apps/v1", kind): spec}
    if kind in REPLICAS:
        spec["replicas"] = _drawn(random, REPLICAS[kind])
    if random.random() < 0.2:
        spec["minReadySeconds"] = random.choice((5, 10, 30))
    if kind == "Deployment":
        specs |= _complete_deployment(random, name, spec)
    elif kind == "StatefulSet":
        _complete_stateful_set(random, name, spec)
    else:
        pod["tolerations"] = [{"operator": "Exists"}]
        spec["updateStrategy"] = {"rollingUpdate": {"maxUnavailable": random.choice((1, "10%", "50%"))}}
    if spec.get("replicas", 1) > 1:
        pod |= _spreading(random, spec["selector"])
        if random.random() < 0.6:
            allowed = random.choice(({"maxUnavailable": 1}, {"minAvailable": 1}, {"maxUnavailable": "34%"}))
            specs["policy/v1", "PodDisruptionBudget"] = {"selector": spec["selector"], **allowed}
    if kind == "StatefulSet" or random.random() < 0.85:
        specs["v1", "Service"] = {"selector": labels, "ports": [{"port": port}]}
    metadata = {"name": name, "namespace": name}
    return [{"apiVersion": api, "kind": of, "metadata": metadata, "spec": each} for (api, of), each in specs.items()]


def _drawn(random: Random, shares: dict[Any, int]) -> Any:
    return random.choices([*shares], [*shares.values()])[0]


def _pod(random: Random, name: str, port: int) -> Manifest:
    main = _container(random, "main", name) | {"ports": [{"containerPort": port}]}
    for probe, share in (("readinessProbe", 0.85), ("livenessProbe", 0.6), ("startupProbe", 0.15)):
        if random.random() < share:
            how = random.choice(({"httpGet": {"path": "/healthz", "port": port}}, {"tcpSocket": {"port": port}}))
            main[probe] = {**how, "periodSeconds": random.choice((5, 10, 20)), "failureThreshold": random.randint(3, 6)}
    if random.random() < 0.25:
        main["lifecycle"] = {"preStop": {"exec": {"command": ["sleep", str(random.choice((5, 15)))]}}}
    pod: Manifest = {"containers": [main], "terminationGracePeriodSeconds": random.choice((30, 30, 60, 120))}
    if random.random() < 0.2:
        pod["containers"].append(_container(random, "metrics", name))
    if random.random() < 0.2:
        pod["initContainers"] = [_container(random, "setup", name)]
    if random.random() < 0.4:
        _mount(pod, "cache", {"emptyDir": {}})
    return pod


def _container(random: Random, name: str, application: str) -> Manifest:
    container: Manifest = {"name": name, "image": f"example.com/{application}/{name}:1"}
    if random.random() < 0.8:
        requests = {"cpu": f"{random.choice((10, 50, 100, 250, 500))}m", "memory": f"{2 ** random.randint(5, 10)}Mi"}
        container["resources"] = {"requests": requests}
    return container


def _mount(pod: Manifest, name: str, source: Manifest | None = None) -> None:
    """Mount a volume in the first container. A claim template needs no source."""
    pod["containers"][0].setdefault("volumeMounts", []).append({"name": name, "mountPath": f"/{name}"})
    if source is not None:
        pod.setdefault("volumes", []).append({"name": name, **source})


def _complete_deployment(random: Random, name: str, spec: Manifest) -> dict[tuple[str, str], Manifest]:
    """Give it a strategy, and return the spec of its disk or its autoscaler, if it has one."""
    pod = spec["template"]["spec"]
    spec["strategy"] = random.choices(STRATEGIES, (55, 20, 10, 5, 10))[0]
    if spec["replicas"] == 1 and random.random() < 0.2:
        spec["strategy"] = {"type": "Recreate"}  # a surge pod could wait for the disk for ever
        _mount(pod, "data", {"persistentVolumeClaim": {"claimName": name}})
        return {("v1", "PersistentVolumeClaim"): DISK}
    if spec["replicas"] > 1 and "resources" in pod["containers"][0] and random.random() < 0.2:
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}
        sizes = {"minReplicas": spec["replicas"], "maxReplicas": spec["replicas"] + random.randint(1, 5)}
        return {("autoscaling/v2", "HorizontalPodAutoscaler"): {"scaleTargetRef": target, **sizes}}
    return {}


def _complete_stateful_set(random: Random, name: str, spec: Manifest) -> None:
    spec |= {"serviceName": name, "podManagementPolicy": random.choice(("OrderedReady", "Parallel"))}
    if random.random() < 0.85:
        spec["volumeClaimTemplates"] = [{"metadata": {"name": "data"}, "spec": DISK}]
        _mount(spec["template"]["spec"], "data")


def _spreading(random: Random, selector: Manifest) -> Manifest:
    """The fields of a pod that keep replicas apart."""
    term = {"labelSelector": selector, "topologyKey": HOST}
    preferred = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]}
    spread = {"labelSelector": selector, "maxSkew": 1}
    ways = (
        {},
        {"affinity": {"podAntiAffinity": preferred}},
        {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}},
        {"topologySpreadConstraints": [{**spread, "topologyKey": ZONE, "whenUnsatisfiable": "ScheduleAnyway"}]},
        {"topologySpreadConstraints": [{**spread, "topologyKey": HOST, "whenUnsatisfiable": "DoNotSchedule"}]},
    )
    return random.choices(ways, (40, 25, 12, 15, 8))[0]
