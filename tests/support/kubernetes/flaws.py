"""Small inputs that have one flaw each, with an event under which `prove` fails for it.

The flawed workload is always the Deployment `web`.
"""

from typing import Any, NamedTuple

from support.kubernetes.builder import (
    Fields,
    Object,
    apart,
    autoscaler,
    budget,
    ingress,
    init,
    limit_range,
    node,
    quota,
    requests,
    service,
    thing,
    webhook,
    with_metadata,
    workload,
)


class Flaw(NamedTuple):
    """An input that fails. Its objects are shared, so copy them before you change any."""

    event: str
    objects: list[Object]
    nodes: tuple[Object, ...] = ()
    """For `--nodes`; empty if the nodes are assumed."""


def web(container: Fields | None = None, **fields: Any) -> Object:
    """Return the Deployment `web`, by default with two replicas. The arguments are those of `workload`."""
    named_port = {"ports": [{"name": "http", "containerPort": 80}]}
    return workload("web", {**named_port, **(container or {})}, **{"replicas": 2, **fields})


def worker(name: str, labels: Fields | None = None, cpu: str = "4", **spec: object) -> Object:
    """Return a node of a known size."""
    return node(name, labels, {"cpu": cpu, "memory": "16Gi", "pods": "110"}, **spec)


def waits_for(host: str, port: int = 80) -> Object:
    """Return the fields of a pod that starts only once a port answers."""
    return init(f"until nc -z {host} {port}; do sleep 2; done")


def reads_key(key: str, source: str = "configMapKeyRef") -> Object:
    """Return the fields of a container that needs a key of the ConfigMap or Secret `conf`."""
    return {"env": [{"name": "COLOR", "valueFrom": {source: {"name": "conf", "key": key}}}]}


SURGE = {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}
SMALL = requests(cpu="100m")
TWO_NODES = worker("n1"), worker("n2")
CONF = thing("ConfigMap", "conf", data={"color": "red"})
_BASELINE = with_metadata(thing("Namespace", "default"), labels={"pod-security.kubernetes.io/enforce": "baseline"})

OF_EVENTS = {
    "quota": Flaw("rollout", [web(strategy=SURGE), service(), quota({"pods": "2"})]),
    "quota-at-max": Flaw("rollout", [web(SMALL, strategy=SURGE), autoscaler(2, 4), quota({"pods": "4"})]),
    "apart": Flaw("rollout", [web(strategy=SURGE, pod=apart())], TWO_NODES),
    "apart-at-max": Flaw("rollout", [web(SMALL, replicas=1, strategy=SURGE, pod=apart()), autoscaler(1, 2)], TWO_NODES),
    "budget": Flaw("drain", [web(), service(), budget(minAvailable=2)], TWO_NODES),
    "budget-at-min": Flaw("drain", [web(SMALL), autoscaler(2, 3), budget(minAvailable=2)]),
    "small-pool": Flaw(
        "worker-lost",
        [web(requests(cpu="1"), pod={"nodeSelector": {"pool": "a"}})],
        (worker("n1", {"pool": "a"}), worker("small", {"pool": "a"}, cpu="500m"), worker("n3")),
    ),
    "no-room": Flaw("worker-lost", [web(requests(cpu="3"))], TWO_NODES),
    "cycle": Flaw(
        "all-pods-restart",
        [web(pod=waits_for("api")), service(), workload("api", pod=waits_for("web")), service("api")],
    ),
    "own-service": Flaw("all-pods-restart", [web(pod=waits_for("web")), service()]),
    "own-webhook": Flaw("all-pods-restart", [web(), service(), webhook()]),
}
"""The flaws that only their event shows."""

OF_SERVICES = {
    "wrong-selector": Flaw("container-crash", [web(), service(selector={"app": "wbe"})]),
    "port-name": Flaw("container-crash", [web(), service(ports=[{"port": 80, "targetPort": "htpp"}])]),
    "route-port": Flaw("container-crash", [web(), service(ports=[{"port": 81}]), ingress()]),
}
"""The flaws that keep requests from the pods, under any event."""

OF_TEMPLATES = {
    "closed-port": Flaw("container-crash", [web(pod=waits_for("api", 8080)), workload("api"), service("api")]),
    "missing-key": Flaw("container-crash", [web(reads_key("colour")), CONF]),
    "quoted-number": Flaw("container-crash", [web(pod={"securityContext": {"runAsUser": "1000"}})]),
    "unknown-field": Flaw("container-crash", [web({"resource": {}})]),
    "tiny-limit": Flaw("container-crash", [web({"resources": {"limits": {"memory": "512m"}}})]),
    "too-large": Flaw("container-crash", [web(requests(cpu="64"))], TWO_NODES),
    "no-such-pool": Flaw("container-crash", [web(pod={"nodeSelector": {"pool": "none"}})], TWO_NODES),
    "limit-range": Flaw("container-crash", [web({"resources": {"limits": {"cpu": "2"}}}), limit_range(max={"cpu": 1})]),
    "pod-security": Flaw("container-crash", [web({"securityContext": {"privileged": True}}), _BASELINE]),
}
"""The flaws of a pod template, which any kind of workload can have."""

FLAWS = OF_EVENTS | OF_SERVICES | OF_TEMPLATES
