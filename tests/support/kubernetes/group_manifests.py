"""Manifests of several workloads, for tests of the independent groups in a cluster."""

from support.kubernetes import builder

_MAIN = {"name": "main", "image": "main", **builder.NO_PROBE}


def workload(
    name: str, *, replicas: int = 1, cpu: str = "", spec: str = "", container: str = "", **fields: object
) -> str:
    """Return a Deployment; `spec` and `container` are further fields of its pods and their container (flow YAML)."""
    main = _MAIN | (builder.requests(cpu=cpu) if cpu else {}) | builder.flow(container)
    fields = {"labels": {"tier": "any"}, **fields}
    return builder.as_yaml(builder.workload(name, main, pod=builder.flow(spec), replicas=replicas, **fields))


def service(name: str, selector: str = "{}") -> str:
    """Return a Service that selects the pods of the workload of its name, or others (flow YAML)."""
    return builder.as_yaml(builder.service(name, builder.block(selector)))


def budget(name: str, selector: str = "{}") -> str:
    """Return a PodDisruptionBudget over the pods of the workload of its name, or others (flow YAML)."""
    return builder.as_yaml(builder.budget(name, builder.block(selector), minAvailable=1))


def autoscaler(name: str) -> str:
    """Return a HorizontalPodAutoscaler of the Deployment of its name."""
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}
    return builder.as_yaml(builder.with_metadata(builder.autoscaler(1, 2, scaleTargetRef=target), name=name))


def daemon_set(name: str) -> str:
    """Return a DaemonSet."""
    return builder.as_yaml(builder.workload(name, _MAIN, kind="DaemonSet"))


AWAY_FROM = (
    "affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: "
    "[{{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: {0}}}}}}}]}}}}"
)
"""Required anti-affinity to the pods of a workload, as flow YAML."""
