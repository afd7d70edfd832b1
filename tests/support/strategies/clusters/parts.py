"""The workloads and nodes of a drawn cluster, and their manifests."""

from collections import Counter
from collections.abc import Mapping, Sequence
from enum import Enum
from random import Random

from attrs import Factory, define, frozen
from support.kubernetes import builder, tight_clusters
from support.kubernetes.builder import HOSTNAME, Object
from support.kubernetes.tight_clusters import Asked

NAMESPACE = "shop"
UNIT = 100
"""Sizes are multiples of this many millicores and MiB."""

_UNITS = {"cpu": "m", "memory": "Mi"}
_KIND_WITH = {"strategy": "Deployment", "updateStrategy": "DaemonSet", "volumeClaimTemplates": "StatefulSet"}
"""A feature may change the kind of a workload after another one has set such a field."""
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
    namespace: str = NAMESPACE
    """Empty if its manifests name none."""
    has_service: bool = False
    """With a Service, it also has a readiness probe."""
    pinned_to: str = ""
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
    container: Object = Factory(dict)
    pod: Object = Factory(dict)
    """Further fields of its container and its pods."""
    beside: dict[str, Object] = Factory(dict)
    """Further objects of its namespace. A later feature replaces those that have its key."""

    @property
    def row(self) -> str:
        """The name in results."""
        return f"{self.kind}/{self.namespace}/{self.name}"

    def may_use(self, node: Node) -> bool:
        """Return whether its selector and its tolerations allow a node."""
        is_selected = self.pool in ("", node.pool) and self.pinned_to in ("", node.name)
        return is_selected and (self.tolerates or not node.is_tainted)

    def workload(self, **pod: object) -> Object:
        """Return the workload. pod: further fields of its template."""
        amounts = {key: f"{self.size[key] * UNIT}{unit}" for key, unit in _UNITS.items() if self.size[key]}
        container = builder.requests(**amounts) | (builder.READY if self.has_service else {}) | self.container
        spec = {key: value for key, value in self.spec.items() if _KIND_WITH[key] == self.kind}
        pod = self._rules() | self.pod | pod
        return self._own(
            tight_clusters.sized(self.name, 0, self.replicas, self.kind, container=container, pod=pod, **spec)
        )

    def companions(self) -> list[Object]:
        """Return its Service, its budget and the further objects."""
        services = [builder.service(self.name)] if self.has_service else []
        budgets = [builder.budget(self.name, **self.budget)] if self.budget else []
        return [*map(self._own, (*services, *budgets, *self.beside.values()))]

    def objects(self, **pod: object) -> list[Object]:
        """Return the workload and its companions."""
        return [self.workload(**pod), *self.companions()]

    def dumped_pod(self, number: int, on: str) -> Object:
        """Return one of its pods. Admission has written the priority into it."""
        owner = tight_clusters.of_an_operator(self.workload()) if self.owner is Owner.OPERATOR else self.workload()
        return tight_clusters.pod_of(owner, on, number, priority=_HIGH["value"] if self.is_urgent else 0)

    def dumped(self) -> list[Object]:
        """Return what a dump has of it."""
        written = self.companions() if self.owner is Owner.OPERATOR else self.objects()
        return [*written, *(self.dumped_pod(number, on) for number, on in enumerate(self.homes))]

    def _own(self, manifest: Object) -> Object:
        return in_namespace(manifest, self.namespace) if self.namespace else manifest

    def _rules(self) -> Object:
        rules: Object = {}
        if self.pool:
            rules |= tight_clusters.in_pool(self.pool)
        if self.pinned_to:
            rules["nodeSelector"] = rules.get("nodeSelector", {}) | {HOSTNAME: self.pinned_to}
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
class DrawnCluster:
    """Workloads on nodes, and the event that strikes them."""

    event: str
    form: Form
    apps: list[App]
    nodes: list[Node]
    """Empty if the commands are to assume them."""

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


def drawn_size(chance: Random, most: int) -> Counter[str]:
    """Return the requests of a pod, in units."""
    cpu = chance.randint(1, most)
    return Counter(cpu=cpu, memory=chance.choice((1, cpu, chance.randint(1, most))), pods=1)
