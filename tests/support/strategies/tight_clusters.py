"""Small clusters and dumps whose pods only just fit their nodes, or only just recover from an event.

A placement is drawn first, and the nodes then get a little more room than it needs. Nothing here knows how a check
counts.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import Enum
from random import Random

from attrs import Factory, define, frozen
from hypothesis import strategies as st
from support.kubernetes import builder, tight_clusters
from support.kubernetes.builder import HOSTNAME, ZONE, Object, with_metadata
from support.kubernetes.tight_clusters import PENDING, Asked, rolling

NAMESPACE = "shop"
UNIT = 100
"""Sizes are multiples of this many millicores and MiB."""

_EVENTS = (*("rollout", "upgrade", "worker-lost") * 5, "container-crash")
_REPLICAS = ((1, 1), (1, 1, 1), (1, 1, 1), (2, 1), (2, 1), (1, 2), (2, 1, 1))
_ZONES = ("aa", "aa", "ab", "aaa", "aaa", "aab", "abc")
_STRATEGIES = (rolling(1, 0), rolling(1, 1), rolling(0, 1), rolling(0, 1), builder.RECREATE)
_TAINT = {"key": "pool", "value": "b", "effect": "NoSchedule"}
_HIGH = tight_clusters.priority_class("high", 100)


class Owner(Enum):
    """Who runs a workload. Only those of the user get cells."""

    USER = "the user"
    OTHER_NAMESPACE = "another namespace"
    OPERATOR = "an operator"


class Health(Enum):
    """Whether a node takes new pods."""

    OPEN = "open"
    CORDONED = "cordoned"
    NOT_READY = "not ready"


class Form(Enum):
    """What the user gives to the check."""

    MANIFESTS = "manifests, and a file of nodes"
    DUMP = "one dump"
    DUMPED_NODES = "manifests, and a file of nodes that has the pods of others"


@define(eq=False)
class Node:
    """A worker."""

    name: str
    zone: str
    pool: str = "a"
    is_tainted: bool = False
    health: Health = Health.OPEN
    is_spare: bool = False
    """Whether the drawn placement leaves it empty."""
    size: Counter[str] = Factory(Counter)

    def domain(self, key: str) -> str:
        """Return its value of a topology key."""
        return self.name if key == HOSTNAME else self.zone

    def manifest(self) -> Object:
        """Return the Node."""
        spec: Object = {"taints": [_TAINT]} if self.is_tainted else {}
        if self.health is Health.CORDONED:
            spec["unschedulable"] = True
        cpu, memory = self.size["cpu"] * UNIT, f"{self.size['memory'] * UNIT}Mi"
        node = tight_clusters.worker(
            self.name, cpu, self.zone, memory=memory, pods=self.size["pods"], pool=self.pool, **spec
        )
        return tight_clusters.not_ready(node) if self.health is Health.NOT_READY else node


@define(eq=False)
class App:
    """A workload, and where its pods are."""

    name: str
    kind: str
    replicas: int
    size: Counter[str]
    spec: Object
    owner: Owner = Owner.USER
    pool: str = ""
    tolerates: bool = False
    is_urgent: bool = False
    budget: Object = Factory(dict)
    """The limit of its PodDisruptionBudget, if it has one."""
    avoids: tuple[str, str] | None = None
    """The application and the topology key of its anti-affinity."""
    follows: tuple[str, str] | None = None
    """The same for its affinity."""
    spread_over: str = ""
    homes: Sequence[str] = ()
    """The node of each pod."""

    @property
    def namespace(self) -> str:
        """The namespace."""
        return "other" if self.owner is Owner.OTHER_NAMESPACE else NAMESPACE

    @property
    def row(self) -> str:
        """The name in results."""
        return f"{self.kind}/{self.namespace}/{self.name}"

    def may_use(self, node: Node) -> bool:
        """Return whether its selector and its tolerations allow a node."""
        return self.pool in ("", node.pool) and (self.tolerates or not node.is_tainted)

    def workload(self, **pod: object) -> Object:
        """Return the workload. pod: further fields of its template."""
        pod = self._rules() | pod
        cpu, memory = self.size["cpu"] * UNIT, f"{self.size['memory'] * UNIT}Mi"
        made = tight_clusters.sized(self.name, cpu, self.replicas, self.kind, memory=memory, pod=pod, **self.spec)
        return with_metadata(made, namespace=self.namespace)

    def objects(self, **pod: object) -> list[Object]:
        """Return the workload and its budget."""
        budget = with_metadata(builder.budget(self.name, **self.budget), namespace=self.namespace)
        return [self.workload(**pod), budget] if self.budget else [self.workload(**pod)]

    def dumped(self) -> list[Object]:
        """Return what a dump has of it. Admission has written the priority into its pods."""
        priority = _HIGH["value"] if self.is_urgent else 0
        if self.owner is Owner.OPERATOR:
            owner = tight_clusters.of_an_operator(self.workload())
            return [*tight_clusters.pods_of(owner, *self.homes, priority=priority)]
        return [*self.objects(), *tight_clusters.pods_of(self.workload(), *self.homes, priority=priority)]

    def _rules(self) -> Object:
        rules: Object = {}
        if self.pool:
            rules |= tight_clusters.in_pool(self.pool)
        if self.tolerates:
            rules["tolerations"] = [_TAINT]
        if self.is_urgent:
            rules["priorityClassName"] = _HIGH["metadata"]["name"]
        if self.spread_over:
            rules |= builder.spread(self.name, self.spread_over)
        if self.avoids:
            rules |= builder.apart(*self.avoids)
        if self.follows:
            rules["affinity"] = rules.get("affinity", {}) | tight_clusters.beside(*self.follows)["affinity"]
        return rules


@frozen(eq=False)
class TightCluster:
    """Workloads on nodes, and the event that strikes them."""

    event: str
    form: Form
    apps: list[App]
    nodes: list[Node]

    def __str__(self) -> str:
        return str(self.asked())

    @property
    def placement(self) -> Mapping[str, Sequence[str]]:
        """The nodes of the pods that the input shows, by workload."""
        shown = (each for each in self.apps if self.form is Form.DUMP or each.owner is not Owner.USER)
        return {each.row: each.homes for each in shown}

    def classes(self) -> list[Object]:
        """Return the objects without a namespace that the workloads need."""
        needed = [_HIGH] if any(each.is_urgent for each in self.apps) else []
        has_disks = any("volumeClaimTemplates" in each.spec for each in self.apps)
        return [*needed, builder.default_class()] if has_disks else needed

    def asked(self) -> Asked:
        """Return what the user gives to the check."""
        shown = [each for app in self.apps if app.row in self.placement for each in app.dumped()]
        written = [each for app in self.apps if app.row not in self.placement for each in app.objects()]
        nodes = [each.manifest() for each in self.nodes]
        if self.form is Form.DUMP:
            return Asked(self.event, [*shown, *self.classes(), *nodes], options=[f"--namespace={NAMESPACE}"])
        return Asked(self.event, [*written, *self.classes()], [*nodes, *shown])


# ---------------------------------------------------------------- features

Feature = Callable[[Random, App, TightCluster], None]
"""Changes a workload, or the nodes."""


def with_budget(chance: Random, app: App, cluster: TightCluster) -> None:
    """Add a budget. It holds a drain until a second pod is replaced, or forever."""
    if chance.random() < 0.25:
        app.budget = {"minAvailable": 1}
    else:
        max((app, *cluster.apps), key=lambda each: each.replicas).budget = {"maxUnavailable": 1}


def stateful(chance: Random, app: App, _: TightCluster) -> None:
    """Make it a StatefulSet, often with zonal disks."""
    app.kind, app.spec = "StatefulSet", chance.choice(({}, {"volumeClaimTemplates": [builder.disk()]}))


def urgent(_: Random, app: App, __: TightCluster) -> None:
    """Let its pods preempt the others."""
    app.is_urgent = True


def apart(chance: Random, app: App, cluster: TightCluster) -> None:
    """Keep its pods from each other, or from those of another workload."""
    app.avoids = (
        (app if app.replicas > 1 else chance.choice(cluster.apps)).name,
        chance.choice((HOSTNAME,) * 3 + (ZONE,)),
    )


def spread(chance: Random, app: App, cluster: TightCluster) -> None:
    """Spread the pods of the largest workload."""
    max((app, *cluster.apps), key=lambda each: each.replicas).spread_over = chance.choice((HOSTNAME, ZONE))


def follower(chance: Random, _: App, cluster: TightCluster) -> None:
    """Let the second workload run only beside the first."""
    cluster.apps[1].follows = cluster.apps[0].name, chance.choice((HOSTNAME, HOSTNAME, ZONE))


def pools(chance: Random, app: App, cluster: TightCluster) -> None:
    """Put the last node into another pool, perhaps with a taint, which a workload wants, shuns or tolerates."""
    cluster.nodes[-1].pool, cluster.nodes[-1].is_tainted = "b", chance.random() < 0.5
    app.pool, app.tolerates = chance.choice(("", "a", "b")), True


def closed(chance: Random, _: App, cluster: TightCluster) -> None:
    """Close a node. A small cluster gets a further one for that."""
    if len(cluster.nodes) == 2:
        cluster.nodes.insert(0, Node("n0", chance.choice("ac")))
    cluster.nodes[0].health = chance.choice((Health.CORDONED, Health.CORDONED, Health.NOT_READY))


def spare(_: Random, __: App, cluster: TightCluster) -> None:
    """Leave the last of three nodes empty, so that a dump has a gap which other placements lack."""
    if len(cluster.nodes) == 2:
        cluster.nodes.append(Node("n3", "a"))
    cluster.nodes[-1].is_spare = True


def daemon(chance: Random, _: App, cluster: TightCluster) -> None:
    """Add a DaemonSet, which replaces a third workload. Of three nodes it gets one, or the search is too large."""
    spec = chance.choice(({}, {"updateStrategy": rolling(1, 0)}))
    agent = App("agent", "DaemonSet", 0, _drawn_size(chance, 1), spec, tolerates=chance.random() < 0.5)
    agent.is_urgent = chance.random() < 0.2
    cluster.apps[2:] = [agent]
    if len(cluster.nodes) > 2:
        agent.pool = cluster.nodes[-1].pool = "b"


FEATURES = (stateful, with_budget, urgent, apart, spread, follower, pools, closed, spare, daemon)
"""In the order in which they are added."""


# ---------------------------------------------------------------- placements and sizes


def _drawn_size(chance: Random, most: int) -> Counter[str]:
    cpu = chance.randint(1, most)
    return Counter(cpu=cpu, memory=chance.choice((1, cpu, chance.randint(1, most))), pods=1)


def _placed(cluster: TightCluster) -> Iterator[tuple[App, Node]]:
    return ((app, node) for app in cluster.apps for node in cluster.nodes for n in app.homes if n == node.name)


def _allows(cluster: TightCluster, app: App, node: Node) -> bool:
    """Whether a pod can be on a node. A spread says nothing, because a running cluster may be skewed."""

    def has(term: tuple[str, str] | None, owner: App, other: App, there: Node) -> bool:
        if term is None or owner.namespace != other.namespace:
            return False
        return other.name == term[0] and there.domain(term[1]) == node.domain(term[1])

    placed = [*_placed(cluster)]
    if any(has(app.avoids, app, other, there) or has(other.avoids, other, app, there) for other, there in placed):
        return False
    if app.follows and not any(has(app.follows, app, other, there) for other, there in placed):
        return False
    return app.may_use(node) and node.health is not Health.NOT_READY and not node.is_spare


def _place(chance: Random, cluster: TightCluster) -> bool:
    """Give each pod a node, and return whether the rules have allowed that. A cordon may have come after the pods."""
    is_spread_out = chance.random() < 0.5  # equal nodes then have the least room to spare
    for app in cluster.apps:
        if app.kind == "DaemonSet":
            app.homes = [each.name for each in cluster.nodes if app.may_use(each)]
        usable = [each for each in cluster.nodes if each.health is Health.OPEN or app.row in cluster.placement]
        for _ in range(app.replicas):
            allowed = [each.name for each in usable if _allows(cluster, app, each)]
            if not allowed:
                return False
            chance.shuffle(allowed)
            pods = Counter(node.name for _, node in _placed(cluster))
            app.homes = [*app.homes, min(allowed, key=pods.__getitem__) if is_spread_out else allowed[0]]
    return True


def _size_nodes(chance: Random, cluster: TightCluster) -> dict[str, Counter[str]]:
    """Give the nodes a size at or above their load, and return the room that is left."""
    loads = {each.name: Counter[str]() for each in cluster.nodes}
    for app, node in _placed(cluster):
        loads[node.name] += app.size
    are_equal, counts_pods = chance.random() < 0.6, chance.random() < 0.15
    common = chance.choice((0, 0, 0, 0, 1, 1, 2))
    for node in cluster.nodes:
        models = loads.values() if are_equal else [loads[node.name]]
        slack = common if are_equal else chance.choice((0, 0, 0, 1, 2, 3))
        if node.is_spare:
            models, slack = [loads[node.name] + each.size for each in cluster.apps], 0
        node.size = Counter({key: max(1, max(each[key] for each in models) + slack) for key in ("cpu", "memory")})
        node.size["pods"] = max(1, max(each["pods"] for each in models) + slack // 2) if counts_pods else 110
    return {each.name: each.size - loads[each.name] for each in cluster.nodes}


def _add_pending_pod(chance: Random, cluster: TightCluster, free: Mapping[str, Counter[str]]) -> None:
    """Add a replica that fits no node now, if the input shows a Deployment that is so large, and preempts nobody."""
    shown = (each for each in cluster.apps if each.row in cluster.placement and each.kind == "Deployment")
    open_nodes = [each for each in cluster.nodes if each.health is Health.OPEN]
    large = [app for app in shown if not any(app.may_use(each) and app.size <= free[each.name] for each in open_nodes)]
    if patient := [each for each in large if not each.is_urgent]:
        app = chance.choice(patient)
        app.replicas, app.homes = app.replicas + 1, [*app.homes, PENDING]


def cluster_from(chance: Random, always: Sequence[Feature] = ()) -> TightCluster:
    """Return a cluster with one to three random features, and some further ones."""
    while True:
        sizes = zip(("web", "api", "mail"), chance.choice(_REPLICAS), strict=False)
        apps = [
            App(name, "Deployment", replicas, _drawn_size(chance, 4), {"strategy": chance.choice(_STRATEGIES)})
            for name, replicas in sizes
        ]
        nodes = [Node(f"n{number}", zone) for number, zone in enumerate(chance.choice(_ZONES), 1)]
        form = chance.choice((Form.MANIFESTS,) * 3 + (Form.DUMP,) * 4 + (Form.DUMPED_NODES,))
        cluster = TightCluster(chance.choice(_EVENTS), form, apps, nodes)
        features = {*always, *chance.sample(FEATURES, chance.randint(1, 3))}
        if form is Form.DUMP and chance.random() < 0.3:
            features.add(spare)
        for feature in sorted(features, key=FEATURES.index):
            feature(chance, chance.choice(apps), cluster)
        if form is Form.DUMPED_NODES or (form is Form.DUMP and chance.random() < 0.5):
            _give_away(chance, chance.choice(apps[1:]))
        if _place(chance, cluster):
            free = _size_nodes(chance, cluster)
            if chance.random() < 0.4:
                _add_pending_pod(chance, cluster, free)
            return cluster


def _give_away(chance: Random, app: App) -> None:
    """An operator's pods behave like those of a Deployment."""
    is_simple = app.kind == "Deployment" and not app.budget
    app.owner = Owner.OPERATOR if is_simple and chance.random() < 0.4 else Owner.OTHER_NAMESPACE


def tight_cluster(*always: Feature) -> st.SearchStrategy[TightCluster]:
    """Draw a cluster from a seed, because Hypothesis' own examples resemble each other too much."""
    return st.randoms(use_true_random=True).map(lambda chance: cluster_from(chance, always))
