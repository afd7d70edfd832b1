"""Generates the manifests that an operator would create for a custom object."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.operators import (
    FAILOVER,
    LEADER,
    PREFIX,
    QUORUM,
    QUORUM_GROUP,
    Maker,
    UnreadField,
)
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.names import DNS_SUBDOMAIN
from clusterproof.models.kubernetes.manifests.operator_kinds.expressions import (
    Scope,
    expand,
    is_true,
    paths_in,
    text_of,
)
from clusterproof.models.kubernetes.manifests.operator_kinds.table import OperatorKind, failover_seconds
from clusterproof.models.kubernetes.manifests.resources import value_of

Yaml = dict[str, Any]

SCHEDULING = ("affinity", "nodeSelector", "priorityClassName", "tolerations", "topologySpreadConstraints")
"""The fields of a pod that are taken from a custom object."""
IMAGE = "made-by-an-operator:1"
"""The image has a tag, because operators pin a version. Without a tag, every restart would need the registry."""
_RESTRICTED = {
    "runAsNonRoot": True,
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"},
}
"""The real security context is unknown, so no level of Pod Security may refuse the invented pod."""


@frozen(kw_only=True)
class GeneratedWorkload:
    """A workload that an operator creates."""

    manifest: Yaml
    labels: Mapping[str, str]
    """The labels by which the real workload is recognised in a dump."""
    annotations: Mapping[str, str]
    """The quorum and failover annotations, which also apply to the real workload."""
    maker: Maker

    def is_like(self, written: WrittenObject) -> bool:
        """Whether an object is the real workload: its pods have the labels, and it has the name or is in a dump."""
        own, labels = self.manifest["metadata"], written.value("spec.template.metadata.labels")
        is_named = (written.metadata.namespace, written.metadata.name) == (own["namespace"], own["name"])
        has_labels = isinstance(labels, Mapping) and self.labels.items() <= labels.items()
        return written.kind == self.manifest["kind"] and has_labels and (is_named or written.is_stored)


@frozen
class GeneratedObjects:
    """The objects that an operator creates for one custom object."""

    workloads: Sequence[GeneratedWorkload] = ()
    others: Sequence[Yaml] = ()
    """The Services and budgets."""


def generate_objects(
    written: WrittenObject, entry: OperatorKind, everything: Sequence[WrittenObject]
) -> GeneratedObjects:
    """The objects for a custom object; none if it has no spec. Raises TypeError if a field has the wrong type."""
    scope, owners = _scope(written, entry, everything)
    if not scope["spec"] or not is_true(expand(entry.when, scope)):
        return GeneratedObjects()
    namespace = text_of(expand(entry.namespace, scope)) or written.metadata.namespace or "default"
    static = [each.value("spec.storageClassName") for each in everything if each.kind == "PersistentVolume"]
    workloads = []
    for part in entry.parts["workloads"]:
        unread = {key: _first_set(part.get(key), scope, owners) for key in ("unread", "otherPods")}
        workloads += [_workload(each | unread, written, namespace, static) for each in _chosen([part], scope)]
    labels, scope = workloads[0].labels if workloads else {}, {**scope, "made": _counts(workloads)}
    services = [_service(each, namespace, labels) for each in _chosen(entry.parts["services"], scope)]
    budgets = [_budget(each, namespace, labels) for each in _chosen(entry.parts["budgets"], scope)]
    return GeneratedObjects(workloads, [*services, *budgets])


def _counts(workloads: Sequence[GeneratedWorkload]) -> Yaml:
    """The number of all pods, and of those that vote."""
    sizes = [(each.manifest["spec"]["replicas"], each.annotations[QUORUM]) for each in workloads]
    valid = [(pods, quorum) for pods, quorum in sizes if isinstance(pods, int)]  # the reader refuses the others
    return {"pods": sum(pods for pods, _ in valid), "voters": sum(pods for pods, quorum in valid if quorum != "none")}


def _scope(
    written: WrittenObject, entry: OperatorKind, everything: Sequence[WrittenObject]
) -> tuple[Scope, Mapping[str, WrittenObject]]:
    """The variables of expressions, and the object in which each one is written."""
    owners = {"metadata": written, "spec": written}
    own = value_of(written.node)
    scope = {"name": written.metadata.name, "metadata": own.get("metadata"), "spec": own.get("spec"), "item": None}
    scope |= dict.fromkeys(entry.related)
    for key, (kind, name) in entry.related.items():
        wanted = kind, expand(name, scope)
        found = [each for each in everything if (f"{each.kind}.{each.key[0]}", each.metadata.name) == wanted]
        found.sort(key=lambda each: each.metadata.namespace != written.metadata.namespace)
        if found:
            scope[key] = value_of(found[0].node)
            owners[key] = found[0]
    return scope, owners


def _first_set(conditions: object, scope: Scope, owners: Mapping[str, WrittenObject]) -> UnreadField | None:
    """The field of the first condition that holds."""
    for condition in conditions if isinstance(conditions, list) else [conditions]:
        steps = next(paths_in(condition, owners), None)
        if steps and is_true(expand(condition, scope)):
            owner = owners[steps[0]]
            path = ".".join(steps if steps[0] in ("metadata", "spec") else steps[1:])
            return UnreadField(Ref.to(owner), path, owner.place(path))
    return None


def _chosen(parts: Sequence[Mapping[str, Any]], scope: Scope) -> Iterator[Yaml]:
    """The parts whose condition holds, once for each item of their list."""
    for part in parts:
        items = expand(part["each"], scope) if "each" in part else [None]
        for item in items if isinstance(items, list) else ():
            own = {**scope, "item": item}
            if is_true(expand(part.get("when", True), own)) and not is_true(expand(part.get("unless"), own)):
                yield expand(part, own)


def _merged(mappings: Any) -> Yaml:
    """One mapping, or several of which the later ones win."""
    parts = mappings if isinstance(mappings, list) else [mappings]
    return {str(key): value for part in parts if part for key, value in dict(part).items()}


def _texts(labels: Any) -> dict[str, str]:
    return {key: text_of(value) for key, value in _merged(labels).items()}


def _annotations(part: Yaml, written: WrittenObject) -> dict[str, str]:
    """What the drill needs to know of a workload. Raises ValueError if the custom object gives no valid time."""
    found = {QUORUM: "majority" if is_true(part.get("quorum")) else "none"}
    if "quorumGroup" in part:
        found[QUORUM_GROUP] = text_of(part["quorumGroup"])
    if "failover" in part:
        if (seconds := failover_seconds(part["failover"])) is None:
            raise ValueError(part["failover"])
        found[FAILOVER] = f"{seconds}s"
    return found | {key: value for key, value in written.metadata.annotations.items() if key.startswith(PREFIX)}


def _workload(part: Yaml, written: WrittenObject, namespace: str, static: Sequence[object]) -> GeneratedWorkload:
    """static: the classes of given volumes. These may fit only the real claim, whose name and modes are unknown."""
    own = _texts(part.get("labels"))
    labels = _texts(part.get("moreLabels")) | own
    annotations = _annotations(part, written)
    template = {"metadata": {"labels": labels}, "spec": _pod(part, own)}
    spec: Yaml = {"replicas": part.get("replicas", 1), "selector": {"matchLabels": labels}, "template": template}
    if is_true(part.get("stopped")):
        spec["replicas"] = 0
    kind = part.get("kind", "StatefulSet")
    if kind == "StatefulSet":
        claim: Yaml = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        if DNS_SUBDOMAIN(name := text_of(part.get("storageClass"))) and name not in static:
            claim["storageClassName"] = name
        spec |= {"serviceName": part["name"], "podManagementPolicy": "Parallel"}
        if is_true(part.get("volume")):
            spec["volumeClaimTemplates"] = [{"metadata": {"name": "data"}, "spec": claim}]
    field, replicas = next(iter(dict(part.get("highlyAvailable", {})).items()), ("", 0))
    maker = Maker(
        api_version=written.api_version,
        kind=written.kind,
        metadata=written.metadata,
        replicas_field=str(field),
        safe_replicas=int(replicas),
        apart_field=_apart_field(dict(part.get("apart", {}))),
        unread=part["unread"],
        other_pods=part["otherPods"],
    )
    metadata = {"name": part["name"], "namespace": namespace, "annotations": annotations}
    manifest = {"apiVersion": "apps/v1", "kind": kind, "metadata": metadata, "spec": spec}
    return GeneratedWorkload(manifest=manifest, labels=own, annotations=annotations, maker=maker)


def _apart_field(apart: Yaml) -> tuple[str, object] | None:
    """The field of `requiredBy`, if it is all that a required anti-affinity between nodes lacks."""
    is_preferred = is_true(apart.get("when", True)) and apart.get("key") == HOSTNAME
    return next(iter(dict(apart.get("requiredBy", {})).items()), None) if is_preferred else None


def _pod(part: Yaml, labels: Mapping[str, str]) -> Yaml:
    """The pod spec. The operator's default scheduling rules apply where the custom object gives none."""
    ports = [{"name": name, "containerPort": number} for name, number in dict(part.get("ports", {})).items()]
    container: Yaml = {"name": "main", "image": IMAGE, "ports": ports, "securityContext": _RESTRICTED}
    container |= {"resources": part["resources"]} if "resources" in part else {}
    container |= {"readinessProbe": {"tcpSocket": {"port": ports[0]["containerPort"]}}} if ports else {}
    if "preStop" in part:
        container["lifecycle"] = {"preStop": {"exec": {"command": ["sleep", str(part["preStop"])]}}}
    spec = {key: value for key, value in _merged(part.get("pod")).items() if key in SCHEDULING}
    selector, apart = {"matchLabels": dict(labels)}, dict(part.get("apart", {}))
    if apart and is_true(apart.get("when", True)):
        term = {"topologyKey": apart.get("key"), "labelSelector": selector}
        rule = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]}
        required = {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
        spec["affinity"] = {
            "podAntiAffinity": required if is_true(apart.get("required")) else rule,
            **spec.get("affinity", {}),
        }
    soft = {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": selector}
    spec.setdefault("topologySpreadConstraints", [{"topologyKey": key, **soft} for key in part.get("spread", ())])
    return {**spec, "containers": [container]}


def _service(part: Yaml, namespace: str, labels: Mapping[str, str]) -> Yaml:
    numbers = part["port"] if isinstance(part["port"], list) else [part["port"]]
    annotations = {LEADER: "true"} if is_true(part.get("leader")) else {}
    ports = [{"name": f"port-{number}", "port": number} for number in numbers]
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": part["name"], "namespace": namespace, "annotations": annotations},
        "spec": {"selector": _texts(part.get("selector", labels)), "ports": ports},
    }


def _budget(part: Yaml, namespace: str, labels: Mapping[str, str]) -> Yaml:
    limits = {key: part[key] for key in ("minAvailable", "maxUnavailable") if key in part}
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": part["name"], "namespace": namespace},
        "spec": {"selector": {"matchLabels": _texts(part.get("selector", labels))}, **limits},
    }


def fields_read(entry: OperatorKind, spec: object) -> Any:
    """The parts of an object's spec that its entry reads. The rest may be secret."""
    paths: list[tuple[str, ...]] = []
    for part in (each for parts in entry.parts.values() for each in parts):
        listed = next(paths_in(part.get("each"), ("spec",)), ())
        for key, value in part.items() if part else ():
            if key == "otherPods":  # a cluster has these workloads themselves, and their settings may be secret
                continue
            is_pod = key == "pod" and isinstance(value, str | list)
            for path in paths_in(value, ("spec", "item")) if key != "each" else ():
                whole = (*listed, *path[1:]) if path[0] == "item" else path
                paths += [(*whole, name) for name in SCHEDULING] if is_pod else [whole]
    return _kept(spec, [path[1:] for path in paths])


def _kept(value: Any, paths: Sequence[tuple[str, ...]]) -> Any:
    if () in paths or not isinstance(value, Mapping | list):
        return value
    if isinstance(value, list):
        return [_kept(each, _paths_of_item(each, paths)) for each in value]
    inner = {key: [path[1:] for path in paths if path[0] == key] for key in value}
    return {key: _kept(value[key], own) for key, own in inner.items() if own}


def _paths_of_item(item: object, paths: Sequence[tuple[str, ...]]) -> list[tuple[str, ...]]:
    """The paths into an item of a list: those for each item, and those that name this one."""
    name = item.get("name") if isinstance(item, Mapping) else None
    named = [path[1:] for path in paths if path[0] == name]
    return [*paths, *named, ("name",)] if named else [*paths]
