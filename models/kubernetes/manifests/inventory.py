"""Finds out which kinds a dump lists in full, and what `--live` could not read."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

import attrs

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.inventory import EVERYWHERE, Inventory
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.api.written import ObjectKey
from clusterproof.models.kubernetes.manifests.errors import ManifestError, one_line, quoted
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.namesakes import is_from_a_cluster
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.stored import MADE_IN_EACH_NAMESPACE, STATUS_ONLY

GROUP, KIND = "clusterproof", "Inventory"
VERSION = f"{GROUP}/v1"
SERVED_CERTIFICATE = "ServedCertificate"
"""The kind that stands for a TLS Secret, and has only the dates of its certificate."""
AUTOSCALER_STATUS = "cluster-autoscaler-status"
"""The ConfigMap with the status of the Cluster Autoscaler. Managed clusters show nothing else of it."""

REQUIRED_KINDS = {
    "Deployment": "deployments.apps",
    "StatefulSet": "statefulsets.apps",
    "DaemonSet": "daemonsets.apps",
    "ReplicaSet": "replicasets.apps",
    "Pod": "pods",
    "Service": "services",
    "PodDisruptionBudget": "poddisruptionbudgets.policy",
    "HorizontalPodAutoscaler": "horizontalpodautoscalers.autoscaling",
}
"""The kinds without which a drill is incomplete, with their names for kubectl."""


@frozen(kw_only=True)
class Gap:
    """A kind that could not be listed."""

    kind: str
    makes_pods: bool = False
    """Whether an operator makes pods for its objects."""
    error: str = ""
    """The error of the cluster; empty if the user may not list the kind."""


@frozen(kw_only=True)
class Listing:
    """What `--live` has listed. This is the spec of an Inventory object, so the names of its fields are stored."""

    namespace: str
    listed: Sequence[str]
    failed: Sequence[str]
    """Like `listed`, it has only built-in kinds."""
    gaps: Sequence[Gap]
    is_confined: bool
    """Whether the user has asked for all namespaces, and may read only one."""
    has_pods_outside: bool
    """Whether the pods outside the namespace were listed, too. Earlier dumps lack their owners and the Pending ones."""
    has_budgets_outside: bool = False
    unknown_owners: Sequence[str]
    """The custom owners of pods that were not listed, as KIND/NAME."""
    context: str
    time: int | None

    def as_object(self) -> dict[str, Any]:
        """The Inventory object."""
        metadata = {"name": "live", "annotations": {STATUS_ONLY: "true"}}
        return {"apiVersion": VERSION, "kind": KIND, "metadata": metadata, "spec": attrs.asdict(self)}

    def omissions(self) -> Iterator[Omission]:
        """The gaps on which an answer depends."""
        for gap in self.gaps:
            if gap.error:
                yield Omission(kind=gap.kind, name="", reason=Reason.UNAVAILABLE, detail=gap.error)
            elif gap.makes_pods or gap.kind in REQUIRED_KINDS:
                yield Omission(kind=gap.kind, name="", reason=Reason.FORBIDDEN)
        if self.is_confined:
            yield Omission(kind="Namespace", name="", reason=Reason.FORBIDDEN, detail=self._confinement)
        for kind, _, name in (each.partition("/") for each in self.unknown_owners):
            yield Omission(kind=kind, name=name, reason=Reason.OPERATOR)

    def warnings(self, *, has_nodes: bool) -> Iterator[str]:
        """The lines about all gaps."""
        if self.is_confined:
            yield f"{self._confinement}."
        forbidden = [gap.kind for gap in self.gaps if not gap.error]
        if "Node" in forbidden or ("Node" in self.listed and not has_nodes):
            why = "you may not list the nodes" if "Node" in forbidden else "the cluster lists no nodes"
            yield f"{why}, so only those with pods are known; --nodes describes all."
        if others := [kind for kind in forbidden if kind != "Node"]:
            yield f"left out, because you may not list them: {', '.join(others)}."
        yield from (f"{gap.kind} is left out: {gap.error}" for gap in self.gaps if gap.error)

    @property
    def has_all_pods(self) -> bool:
        """Whether the pods of all namespaces were listed."""
        return "Pod" in self.listed and (self.has_pods_outside or not self.namespace)

    @property
    def _confinement(self) -> str:
        return f"you may not list all namespaces, so only the namespace {self.namespace} was read"


def read_listing(record: Resource) -> Listing:
    """Read an Inventory object. Raises ManifestError for an unknown version, whose gaps would go unnoticed."""
    if (version := record.text("apiVersion")) != VERSION:
        problem = f"{quoted(version)} is unknown; upgrade clusterproof, or save the dump again with this version"
        raise ManifestError(record.file, record.source.line, "apiVersion", problem)

    def texts(field: str) -> list[str]:
        return [one_line(each.text()) for each in record.items("spec", field)]

    time = record.value("spec", "time")
    return Listing(
        namespace=one_line(record.text("spec", "namespace")),
        listed=texts("listed"),
        failed=texts("failed"),
        # The first dumps did not say why a kind is missing.
        gaps=[*map(_gap, record.items("spec", "gaps"))] or [Gap(kind=each) for each in texts("failed")],
        is_confined=record.value("spec", "is_confined") is True,
        has_pods_outside=record.value("spec", "has_pods_outside") is True,
        has_budgets_outside=record.value("spec", "has_budgets_outside") is True,
        unknown_owners=texts("unknown_owners"),
        context=record.text("spec", "context"),
        time=time if type(time) is int and time > 0 else None,
    )


def _gap(item: Resource) -> Gap:
    kind, error = one_line(item.text("kind")), one_line(item.text("error"))
    return Gap(kind=kind, makes_pods=item.value("makes_pods") is True, error=error)


def read_inventory(resources: Mapping[ObjectKey, Resource], listings: Sequence[Listing]) -> Inventory:
    """The inventory of the built-in kinds. A file without an object from a cluster lists no kind in full.

    resources: the objects whose status counts.
    listings: those of all saved dumps among the files.
    """
    dumps = {each.file for each in resources.values() if is_from_a_cluster(each)}
    objects = {
        ("Secret" if kind == SERVED_CERTIFICATE else kind, _scope(kind, namespace), name): each
        for (group, kind, namespace, name), each in resources.items()
        if "." not in group or group.endswith(".k8s.io")
    }
    is_recorded = any(key[:2] == (GROUP, KIND) for key in resources)
    if is_recorded:
        complete = {(kind, _scope(kind, each.namespace)) for each in listings for kind in each.listed}
        complete |= {("PodDisruptionBudget", EVERYWHERE) for each in listings if each.has_budgets_outside}
    else:
        complete = {*_kinds_that_occur([name for name, each in objects.items() if each.file in dumps])}
    has_nodes = any(kind == "Node" for kind, _, _ in objects)
    only = listings[0] if len(listings) == 1 else None
    return Inventory(
        objects=frozenset(objects),
        terminating=frozenset(name for name, each in objects.items() if each.value("metadata", "deletionTimestamp")),
        complete=frozenset(complete),
        failed=frozenset(kind for each in listings for kind in each.failed),
        is_recorded=is_recorded,
        lacks_pods=bool(listings) and not any(each.has_all_pods for each in listings),
        context=only.context if only else "",
        namespace=only.namespace if only and not only.is_confined else "",
        time=only.time if only else None,
        omitted=tuple(dict.fromkeys(one for each in listings for one in each.omissions())),
        warnings=tuple(f"--live: {line}" for each in listings for line in each.warnings(has_nodes=has_nodes)),
    )


def _scope(kind: str, namespace: str) -> str:
    return EVERYWHERE if kind in CLUSTER_SCOPED else namespace


def _kinds_that_occur(objects: Collection[Identity]) -> Iterator[tuple[str, str]]:
    """Each kind with the namespaces for which it was listed. `kubectl get` takes one namespace, or all."""
    namespaces = {namespace for _, namespace, _ in objects} - {EVERYWHERE}
    for kind, own in grouped((kind, namespace) for kind, namespace, _ in objects).items():
        if kind == "Secret":  # people leave out most of them
            continue
        if kind in CLUSTER_SCOPED or kind in dict(MADE_IN_EACH_NAMESPACE):
            yield from ((kind, namespace) for namespace in own)
        elif len(set(own)) > 1:
            yield kind, EVERYWHERE
        else:
            yield from ((kind, namespace) for namespace in namespaces)
