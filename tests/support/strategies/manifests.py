"""Manifests of two or three small workloads, with the things that a check of events simplifies before it searches."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from random import Random

from attrs import Factory, define, frozen
from hypothesis import strategies as st
from support.kubernetes import builder
from support.kubernetes.builder import HOSTNAME, ZONE, Object

_EVENTS = (*("rollout", "upgrade", "worker-lost") * 3, "container-crash", "control-plane-away", "all-pods-restart")
_NO_SURGE = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}


@frozen
class Drawn:
    """The objects of a cluster, and the event that strikes it."""

    event: str
    objects: Sequence[Object]

    def __str__(self) -> str:
        return f"# --event {self.event}\n{builder.as_text(*self.objects)}"


def in_namespace(manifest: Object, namespace: str) -> Object:
    """Return an object in a namespace, unless it has one already, or belongs to the whole cluster."""
    if "namespace" in manifest["metadata"] or manifest["kind"] in ("StorageClass", "ValidatingWebhookConfiguration"):
        return manifest
    return builder.with_metadata(manifest, namespace=namespace)


@define
class _App:
    """A workload with its Service, while features are added to it."""

    name: str
    kind: str
    replicas: int
    namespace: str = ""
    container: Object = Factory(lambda: builder.requests(cpu="100m"))
    pod: Object = Factory(dict)
    spec: Object = Factory(dict)
    beside: dict[str, Object] = Factory(dict)
    """Further objects of its namespace. A later feature replaces those that have its key."""

    def objects(self) -> Iterator[Object]:
        """Yield the workload, its Service and the further objects."""
        of_kind = {
            "Deployment": {"replicas": self.replicas, **self.spec},
            "StatefulSet": {"replicas": self.replicas, "serviceName": self.name},
            "DaemonSet": {},
        }
        workload = builder.workload(self.name, self.container, kind=self.kind, pod=self.pod, **of_kind[self.kind])
        for each in (workload, builder.service(self.name), *self.beside.values()):
            yield in_namespace(each, self.namespace) if self.namespace else each


Feature = Callable[[Random, _App, _App], None]
"""Changes one workload, and perhaps another one that it needs, or that needs other nodes."""


def autoscaled(chance: Random, app: _App, _: _App) -> None:
    """Add a HorizontalPodAutoscaler or a ScaledObject whose minimum is below the written size."""
    app.kind, app.replicas = "Deployment", 2
    target, most = {"apiVersion": "apps/v1", "kind": app.kind, "name": app.name}, chance.choice((2, 2, 3))
    of_keda = builder.scaled_object(minReplicaCount=1, maxReplicaCount=most, triggers=[{"type": "cron"}])
    scaler = chance.choice((builder.autoscaler(1, most), of_keda))
    scaler["spec"]["scaleTargetRef"] = target
    app.beside["scaler"] = builder.with_metadata(scaler, name=app.name)


def with_budget(chance: Random, app: _App, _: _App) -> None:
    """Add a budget, which may allow no eviction."""
    app.beside["budget"] = builder.budget(app.name, **{chance.choice(("maxUnavailable",) * 3 + ("minAvailable",)): 1})


def under_quota(chance: Random, app: _App, _: _App) -> None:
    """Move a workload to a namespace of its own, whose quota it just fits, or fits with one or two more pods."""
    pods = (2 if app.kind == "DaemonSet" else app.replicas) + chance.randrange(3)
    app.namespace = f"of-{app.name}"
    app.beside["quota"] = builder.quota(chance.choice(({"pods": pods}, {"requests.cpu": f"{pods}00m"})))


def daemon_under_quota(chance: Random, app: _App, other: _App) -> None:
    """Put a DaemonSet under a quota, beside a workload that needs more workers."""
    app.kind = "DaemonSet"
    app.beside.pop("scaler", None)
    under_quota(chance, app, other)
    apart(chance, other, app)


def apart(chance: Random, app: _App, _: _App, key: str = HOSTNAME) -> None:
    """Let two pods keep apart or spread."""
    app.replicas = 2
    app.pod |= chance.choice((builder.apart, builder.apart, builder.spread))(app.name, key)
    app.spec |= chance.choice(({}, {"strategy": _NO_SURGE}, {"strategy": _NO_SURGE}))


def zonal_disks(chance: Random, app: _App, other: _App) -> None:
    """Give one pod one or two zonal disks, beside a workload with a rule over zones."""
    app.kind, app.replicas, app.spec = "Deployment", 1, {"strategy": builder.RECREATE}
    app.beside.pop("scaler", None)
    names = [f"{app.name}-{each}" for each in ("data", "log")[: chance.randint(1, 2)]]
    app.pod["volumes"] = [{"name": each, "persistentVolumeClaim": {"claimName": each}} for each in names]
    storage = builder.with_metadata(builder.default_class(), name=app.name, annotations={})
    app.beside["class"] = storage | {"volumeBindingMode": chance.choice(("WaitForFirstConsumer", "Immediate"))}
    for name in names:
        app.beside[name] = builder.claim(name, accessModes=["ReadWriteOnce"], storageClassName=app.name)
    apart(chance, other, app, ZONE)


def pinned(_: Random, app: _App, __: _App) -> None:
    """Allow the pods only one worker."""
    app.pod["nodeSelector"] = {HOSTNAME: "worker-1"}


def _needs(chance: Random, app: _App, server: _App) -> None:
    """A server that needs its worker back and a client that holds a drain are the hard case of a need."""
    if chance.random() < 0.4:
        pinned(chance, server, app)
    if chance.random() < 0.4:
        chance.choice((autoscaled, apart))(chance, app, server)
        with_budget(chance, app, server)


def guarded(chance: Random, app: _App, server: _App) -> None:
    """Let a webhook admit the pods of a workload."""
    hook = builder.webhook(server.name, objectSelector={"matchLabels": {"app": app.name}})
    hook["webhooks"][0]["clientConfig"]["service"]["namespace"] = server.namespace or "default"
    app.beside["webhook"] = builder.with_metadata(hook, name=app.name)
    _needs(chance, app, server)


def waiting(chance: Random, app: _App, server: _App) -> None:
    """Let an init container or a readiness probe wait for another workload."""
    is_near = app.namespace == server.namespace
    host = server.name if is_near else f"{server.name}.{server.namespace or 'default'}.svc"
    if chance.random() < 0.5:
        app.pod |= builder.init(f"until nc -z {host} 80; do sleep 1; done", **builder.requests(cpu="100m"))
    else:
        app.container |= builder.probe("readiness", "nc", "-z", host, "80")
    _needs(chance, app, server)


FEATURES = (daemon_under_quota, zonal_disks, autoscaled, under_quota, apart, pinned, with_budget, guarded, waiting)
"""In the order in which they are added: a need names the namespace that a quota has given its server."""
_LIKELY = (*FEATURES, autoscaled, guarded, waiting, waiting)


def manifests_from(chance: Random, always: Sequence[Feature] = ()) -> Drawn:
    """Return a cluster with some random features. always: further ones, for its first workload."""
    kinds = ("Deployment",) * 4 + ("StatefulSet", "DaemonSet")
    names = ("web", "db", "gate")[: chance.choice((2, 2, 3))]
    apps = [_App(name, chance.choice(kinds), chance.choice((1, 1, 1, 2))) for name in names]
    further = chance.sample(_LIKELY, chance.randint(2, 4) - len(always))
    # Several features of one workload are more likely to hide a flaw than one of each.
    chosen = [(each, apps[:2]) for each in always]
    chosen += [(each, apps[:2] if chance.random() < 0.6 else chance.sample(apps, 2)) for each in further]
    for feature, (app, other) in sorted(chosen, key=lambda each: FEATURES.index(each[0])):
        feature(chance, app, other)
    return Drawn(chance.choice(_EVENTS), [each for app in apps for each in app.objects()])


def manifests(*always: Feature) -> st.SearchStrategy[Drawn]:
    """Draw a cluster from a seed, because Hypothesis' own examples resemble each other too much."""
    return st.randoms(use_true_random=True).map(lambda chance: manifests_from(chance, always))
