"""For each kind of fix, manifests that it helps and manifests that it does not, with the events and the workers."""

from typing import Any

from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    RECREATE,
    Fields,
    apart,
    app,
    budget,
    ports,
    prefers,
    quota,
    spread,
    webhook,
)

REDIS = {"image": "redis"}
LATE_PROBE = {"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 180}}
UNREACHABLE = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}
LEAVES_EARLY = {"tolerations": [UNREACHABLE | {"tolerationSeconds": 10}]}
TOLERANT = {"tolerations": [{"operator": "Exists"}]}
ONE_WORKER = {"nodeSelector": {HOSTNAME: "worker-1"}}
HOST_PATH = {"volumes": [{"name": "data", "hostPath": {"path": "/data"}}]}
ALL_AT_ONCE = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "100%"}}
CHECKED = {"matchExpressions": [{"key": "unchecked", "operator": "DoesNotExist"}]}


def web(replicas: int = 2, container: Fields | None = None, **fields: Any) -> str:
    """Return a workload that declares its port, with its Service."""
    often = {"readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 5}}
    return app("web", {**ports(80), **often, **(container or {})}, replicas=replicas, **fields)


QUORUM = web(4, {"image": "etcd"}, kind="StatefulSet", podManagementPolicy="Parallel"), budget(minAvailable=3)

HELPED: dict[str, tuple[str, int, tuple[Any, ...]]] = {
    "own-webhook": ("rollout", 2, (web(1, strategy=RECREATE), webhook(namespaceSelector=CHECKED))),
    "readiness-probe": ("bad-release", 2, (web(2, NO_PROBE),)),
    "rolling-update": ("rollout", 2, (web(strategy=RECREATE),)),
    "rolling-update-with-probe": ("bad-release", 2, (web(2, NO_PROBE, strategy=RECREATE),)),
    "quota": ("rollout worker-lost", 2, (web(1), quota({"pods": 1}))),
    "no-surge": ("rollout", 2, (web(pod=apart()),)),
    "share-workers": ("rollout", 2, (web(3, pod=apart()),)),
    "nodes-that-count": ("upgrade", 2, (web(4, pod=spread()), budget())),
    "one-budget": ("upgrade", 3, (web(), budget(), budget("second", {"app": "web"}))),
    "budget": ("upgrade", 3, (web(), budget(minAvailable=2))),
    "second-pod": ("container-crash", 2, (web(1),)),
    "spread": ("worker-reboot", 3, (web(pod=prefers()),)),
    "spread-over-zones": ("zone-lost", 4, (web(pod=prefers()),)),
    "spread-each-release": ("worker-lost", 2, (web(pod=prefers() | spread()),)),
    "anti-affinity": ("worker-lost-after-upgrade", 4, QUORUM),
    "more-nodes": ("worker-lost", 3, (web(pod=ONE_WORKER),)),
    "earlier-probe": ("container-crash", 2, (web(1, REDIS | LATE_PROBE),)),
    "leave-lost-nodes": ("worker-lost", 2, (web(1, REDIS, pod=TOLERANT),)),
    "leave-lost-nodes-early": ("worker-lost", 2, (web(1, REDIS),)),
}
"""By the kind of the fix."""

NOT_HELPED: dict[str, tuple[str, int, tuple[Any, ...]]] = {
    "own-webhook readiness-probe": ("rollout", 2, (web(), webhook(namespaceSelector=CHECKED, failurePolicy="Ignore"))),
    "rolling-update": ("rollout", 2, (web(1, {"image": "postgres:17"}, strategy=RECREATE),)),
    "rolling-update-with-probe": HELPED["rolling-update"],
    "quota": ("rollout worker-lost", 2, (web(1), quota({"pods": 2}))),
    "no-surge": ("rollout", 2, (web(1, strategy=ALL_AT_ONCE),)),
    "share-workers": HELPED["no-surge"],
    "nodes-that-count": ("upgrade", 2, (web(4, pod=spread(nodeTaintsPolicy="Honor")),)),
    "one-budget": ("upgrade", 3, (web(), budget())),
    "budget": ("upgrade", 2, (web(1, REDIS),)),
    "second-pod": ("container-crash", 2, (web(1, kind="StatefulSet"),)),
    "spread leave-lost-nodes": HELPED["leave-lost-nodes-early"],
    "spread-over-zones": ("zone-lost", 4, (web(1, REDIS),)),
    "spread-each-release": ("worker-lost", 3, (web(),)),
    "anti-affinity": ("worker-lost", 3, (web(pod=prefers()),)),
    "more-nodes": ("worker-lost", 3, (web(pod=ONE_WORKER | HOST_PATH),)),
    "earlier-probe": ("container-crash", 2, (web(1, REDIS),)),
    "leave-lost-nodes-early": ("worker-lost", 2, (web(1, REDIS, pod=LEAVES_EARLY),)),
}
"""By the kinds of the fixes that are not proposed."""
