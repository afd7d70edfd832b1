"""What a drawn cluster may have. Each feature works on assumed and on sized nodes, unless it changes the nodes."""

from collections.abc import Callable
from random import Random

from attrs import evolve, frozen
from support.kubernetes import builder
from support.kubernetes.builder import HOSTNAME, ZONE
from support.kubernetes.tight_clusters import rolling
from support.strategies.clusters.parts import (
    App,
    DrawnCluster,
    Health,
    Node,
    Owner,
    drawn_size,
)


@frozen
class Target:
    """Where a feature is added."""

    chance: Random
    cluster: DrawnCluster
    app: App
    other: App
    """A workload that the first one needs, or that needs other nodes."""

    def swapped(self) -> Target:
        """Return the target with the roles of the workloads exchanged."""
        return evolve(self, app=self.other, other=self.app)


Feature = Callable[[Target], None]


def holding_budget(at: Target) -> None:
    """Add a budget. It holds a drain until a second pod is replaced, or forever."""
    if at.chance.random() < 0.25:
        at.app.budget = {"minAvailable": 1}
    else:
        max((at.app, *at.cluster.apps), key=lambda each: each.replicas).budget = {"maxUnavailable": 1}


def stateful(at: Target) -> None:
    """Make it a StatefulSet, often with zonal disks."""
    at.app.kind, at.app.spec = "StatefulSet", at.chance.choice(({}, {"volumeClaimTemplates": [builder.disk()]}))


def urgent(at: Target) -> None:
    """Let its pods preempt the others."""
    at.app.is_urgent = True


def avoiding(at: Target) -> None:
    """Keep its pods from each other, or from those of another workload."""
    at.app.avoids = (
        (at.app if at.app.replicas > 1 else at.chance.choice(at.cluster.apps)).name,
        at.chance.choice((HOSTNAME,) * 3 + (ZONE,)),
    )


def spread(at: Target) -> None:
    """Spread the pods of the largest workload."""
    max((at.app, *at.cluster.apps), key=lambda each: each.replicas).spread_over = at.chance.choice((HOSTNAME, ZONE))


def follower(at: Target) -> None:
    """Let the second workload run only beside the first."""
    at.cluster.apps[1].follows = at.cluster.apps[0].name, at.chance.choice((HOSTNAME, HOSTNAME, ZONE))


def pools(at: Target) -> None:
    """Put the last node into another pool, perhaps with a taint, which a workload wants, shuns or tolerates."""
    at.cluster.nodes[-1].pool, at.cluster.nodes[-1].is_tainted = "b", at.chance.random() < 0.5
    at.app.pool, at.app.tolerates = at.chance.choice(("", "a", "b")), True


def closed(at: Target) -> None:
    """Close a node. A small cluster gets a further one for that."""
    if len(at.cluster.nodes) == 2:
        at.cluster.nodes.insert(0, Node("n0", at.chance.choice("ac")))
    at.cluster.nodes[0].health = at.chance.choice((Health.CORDONED, Health.CORDONED, Health.NOT_READY))


def spare(at: Target) -> None:
    """Leave the last of three nodes empty, so that a dump has a gap which other placements lack."""
    if len(at.cluster.nodes) == 2:
        at.cluster.nodes.append(Node("n3", "a"))
    at.cluster.nodes[-1].is_spare = True


def daemon(at: Target) -> None:
    """Add a DaemonSet, which replaces a third workload. Of three nodes it gets one, or the search is too large."""
    spec = at.chance.choice(({}, {"updateStrategy": rolling(1, 0)}))
    agent = App("agent", "DaemonSet", 0, drawn_size(at.chance, 1), spec, tolerates=at.chance.random() < 0.5)
    agent.is_urgent = at.chance.random() < 0.2
    at.cluster.apps[2:] = [agent]
    if len(at.cluster.nodes) > 2:
        agent.pool = at.cluster.nodes[-1].pool = "b"


def autoscaled(at: Target) -> None:
    """Add a HorizontalPodAutoscaler or a ScaledObject whose minimum is below the written size."""
    at.app.kind, at.app.replicas = "Deployment", 2
    target, most = {"apiVersion": "apps/v1", "kind": at.app.kind, "name": at.app.name}, at.chance.choice((2, 2, 3))
    of_keda = builder.scaled_object(minReplicaCount=1, maxReplicaCount=most, triggers=[{"type": "cron"}])
    scaler = at.chance.choice((builder.autoscaler(1, most), of_keda))
    scaler["spec"]["scaleTargetRef"] = target
    at.app.beside["scaler"] = builder.with_metadata(scaler, name=at.app.name)


def with_budget(at: Target) -> None:
    """Add a budget, which may allow no eviction."""
    at.app.budget = {at.chance.choice(("maxUnavailable",) * 3 + ("minAvailable",)): 1}


def under_quota(at: Target) -> None:
    """Move a workload to a namespace of its own, whose quota it just fits, or fits with one or two more pods."""
    pods = (max(2, len(at.cluster.nodes)) if at.app.kind == "DaemonSet" else at.app.replicas) + at.chance.randrange(3)
    at.app.namespace = f"of-{at.app.name}"
    at.app.beside["quota"] = builder.quota(
        at.chance.choice(({"pods": pods}, {"requests.cpu": f"{pods * at.app.size['cpu']}00m"}))
    )


def daemon_under_quota(at: Target) -> None:
    """Put a DaemonSet under a quota, beside a workload that needs more workers."""
    at.app.kind = "DaemonSet"
    at.app.beside.pop("scaler", None)
    under_quota(at)
    apart(at.swapped())


def apart(at: Target, key: str = HOSTNAME) -> None:
    """Let two pods keep apart or spread."""
    at.app.replicas = 2
    if at.chance.choice((True, True, False)):
        at.app.avoids = at.app.name, key
    else:
        at.app.spread_over = key
    at.app.spec = at.app.spec | at.chance.choice(({}, {"strategy": rolling(0, 1)}, {"strategy": rolling(0, 1)}))


def zonal_disks(at: Target) -> None:
    """Give one pod one or two zonal disks, beside a workload with a rule over zones."""
    at.app.kind, at.app.replicas, at.app.spec = "Deployment", 1, {"strategy": builder.RECREATE}
    at.app.beside.pop("scaler", None)
    names = [f"{at.app.name}-{each}" for each in ("data", "log")[: at.chance.randint(1, 2)]]
    at.app.pod["volumes"] = [{"name": each, "persistentVolumeClaim": {"claimName": each}} for each in names]
    storage = builder.with_metadata(builder.default_class(), name=at.app.name, annotations={})
    at.app.beside["class"] = storage | {"volumeBindingMode": at.chance.choice(("WaitForFirstConsumer", "Immediate"))}
    for name in names:
        at.app.beside[name] = builder.claim(name, accessModes=["ReadWriteOnce"], storageClassName=at.app.name)
    apart(at.swapped(), ZONE)


def pinned(at: Target) -> None:
    """Allow the pods only one worker."""
    at.app.pinned_to = "n1" if at.cluster.nodes else "worker-1"


def _needs(at: Target) -> None:
    """A server that needs its worker back and a client that holds a drain are the hard case of a need."""
    if at.chance.random() < 0.4:
        pinned(at.swapped())
    if at.chance.random() < 0.4:
        at.chance.choice((autoscaled, apart))(at)
        with_budget(at)


def guarded(at: Target) -> None:
    """Let a webhook admit the pods of a workload."""
    hook = builder.webhook(at.other.name, objectSelector={"matchLabels": {"app": at.app.name}})
    hook["webhooks"][0]["clientConfig"]["service"]["namespace"] = at.other.namespace or "default"
    at.app.beside["webhook"] = builder.with_metadata(hook, name=at.app.name)
    _needs(at)


def waiting(at: Target) -> None:
    """Let an init container or a readiness probe wait for another workload."""
    is_near = at.app.namespace == at.other.namespace
    host = at.other.name if is_near else f"{at.other.name}.{at.other.namespace or 'default'}.svc"
    if at.chance.random() < 0.5:
        at.app.pod |= builder.init(f"until nc -z {host} 80; do sleep 1; done", **builder.requests(cpu="100m"))
    else:
        at.app.container |= builder.probe("readiness", "nc", "-z", host, "80")
    _needs(at)


def given_away(at: Target) -> None:
    """Let an operator or another namespace run it. An operator's pods behave like those of a Deployment."""
    if at.app.kind == "Deployment" and not at.app.budget and at.chance.random() < 0.4:
        at.app.owner = Owner.OPERATOR
    else:
        at.app.owner, at.app.namespace = Owner.OTHER_NAMESPACE, "other"


def operated(at: Target) -> None:
    """Let an operator run the other workload, often under a budget."""
    at.other.owner, at.other.kind, at.other.spec = Owner.OPERATOR, "Deployment", {}
    at.other.beside.pop("scaler", None)
    at.other.budget = at.chance.choice(({}, {"minAvailable": 1}, {"minAvailable": at.other.replicas}))


def elsewhere(at: Target) -> None:
    """Move the other workload to another namespace."""
    at.other.owner, at.other.namespace = Owner.OTHER_NAMESPACE, "other"


OF_ROOM = (stateful, holding_budget, urgent, avoiding, spread, follower, pools, closed, spare, daemon)
"""These decide whether pods find room."""
SIMPLIFIED = (daemon_under_quota, zonal_disks, autoscaled, under_quota, apart, pinned, with_budget)
"""A check simplifies these before it searches."""
OWNERS = (elsewhere, operated)
NEEDS = (guarded, waiting)
FEATURES = (*OF_ROOM, *SIMPLIFIED, *OWNERS, *NEEDS)
"""In the order in which they are added: a need names the namespace that another feature has given its server."""
