"""The requests with which Kubernetes itself finishes deletions.

They come from the garbage collector, the namespace controller, the protection of claims and volumes, and the kubelet.
Source: pkg/controller/{garbagecollector,namespace,volume/pvcprotection}
"""

from collections.abc import Iterator, Mapping

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.values import Body, Json, group_and_kind, value_at
from clusterproof.models.kubernetes.decisions.deletion import FOREGROUND_FINALIZER, ORPHAN_FINALIZER
from clusterproof.models.kubernetes.decisions.garbage_collector import (
    Action,
    Dependent,
    LiveObject,
    ReferenceState,
    classify_reference,
    decide_by_references,
)
from clusterproof.models.operators.api_server.admission import CLAIM_PROTECTION, VOLUME_PROTECTION
from clusterproof.models.operators.api_server.messages import MERGE_PATCH, Key, Objects, Request

_AGENT = "kube-controller-manager"


@frozen
class _Item:
    kind: Kind
    body: Body
    metadata: Body

    @property
    def live(self) -> LiveObject:
        finalizers = tuple(self.metadata.get("finalizers", ()))
        return LiveObject(
            uid=self.metadata["uid"], finalizers=finalizers, deleting="deletionTimestamp" in self.metadata
        )

    @property
    def references(self) -> list[Body]:
        return list(self.metadata.get("ownerReferences", ()))

    def path(self, subresource: str = "") -> str:
        """A built-in object is addressed in the version in which it was written, because conversions are missing."""
        kind = self.kind if self.kind.is_custom else evolve(self.kind, version=self.body["apiVersion"].split("/")[-1])
        return kind.path(self.metadata.get("namespace", ""), self.metadata["name"], subresource)

    def delete(self, **options: Json) -> Request:
        return Request.of("DELETE", self.path(), options, agent=_AGENT)

    def patch(self, **metadata: Json) -> Request:
        return Request.of("PATCH", self.path(), {"metadata": metadata}, MERGE_PATCH, _AGENT)

    def release(self, finalizer: str) -> Request:
        return self.patch(finalizers=[each for each in self.live.finalizers if each != finalizer] or None)


def cleanups(objects: Objects, kinds: Mapping[tuple[str, str], Kind]) -> list[Request]:
    """The requests that may come next, each of which changes an object. kinds: by API group and kind."""
    items: dict[Key, _Item] = {}
    for stored in objects:
        body = stored.body()
        items[stored.key] = _Item(kinds[group_and_kind(body)], body, body["metadata"])
    requests: list[Request] = []
    for item in items.values():
        dependents = [
            (other, reference)
            for other in items.values()
            for reference in other.references
            if reference["uid"] == item.metadata["uid"]
        ]
        if item.live.deleting:
            requests += _dependent_requests(item, dependents)
            requests += _finalizer_requests(item, list(items.values()))
        else:
            requests += _collect(
                item, dependents, [_reference_state(item, each, items, kinds) for each in item.references]
            )
    return list(dict.fromkeys(requests))


def _reference_state(
    item: _Item, reference: Body, items: Mapping[Key, _Item], kinds: Mapping[tuple[str, str], Kind]
) -> ReferenceState | None:
    """The state of an owner reference; None if the collector cannot look it up, and so never collects the item."""
    kind = kinds.get(group_and_kind(reference))
    if kind is None or (kind.namespaced and not item.kind.namespaced):
        return None
    key = kind.resource, item.metadata["namespace"] if kind.namespaced else "", reference["name"]
    if key not in items and kind.kind == "CustomResourceDefinition":
        raise NotModelledError("a CustomResourceDefinition as an owner is not modelled")
    if key not in items and kind.kind == "Namespace" and reference["uid"].startswith("0000000"):
        return ReferenceState.SOLID  # one of the namespaces that always exist
    return classify_reference(reference["uid"], items[key].live if key in items else None)


def _collect(
    item: _Item, dependents: list[tuple[_Item, Body]], states: list[ReferenceState | None]
) -> Iterator[Request]:
    known = [each for each in states if each is not None]
    if len(known) < len(states):
        return
    below = [Dependent(deleting_dependents=other.live.deleting_dependents) for other, _ in dependents]
    decision = decide_by_references(known, below, item.live.finalizers)
    if decision.action is Action.PATCH:
        kept = [each for index, each in enumerate(item.references) if index not in decision.removed_references]
        yield item.patch(ownerReferences=kept)
    elif decision.unblock and any(each.get("blockOwnerDeletion") for each in item.references):
        yield item.patch(ownerReferences=[each | {"blockOwnerDeletion": False} for each in item.references])
    elif decision.propagation is not None:
        yield item.delete(propagationPolicy=decision.propagation.value)


def _dependent_requests(item: _Item, dependents: list[tuple[_Item, Body]]) -> Iterator[Request]:
    if ORPHAN_FINALIZER in item.live.finalizers:
        for other, reference in dependents:
            yield other.patch(ownerReferences=[each for each in other.references if each != reference] or None)
        if not dependents:
            yield item.release(ORPHAN_FINALIZER)
    elif item.live.deleting_dependents and not any(each.get("blockOwnerDeletion") for _, each in dependents):
        yield item.release(FOREGROUND_FINALIZER)


def _finalizer_requests(item: _Item, items: list[_Item]) -> Iterator[Request]:
    name = item.metadata["name"]
    if item.metadata.get("deletionGracePeriodSeconds"):
        yield item.delete(gracePeriodSeconds=0)
    if CLAIM_PROTECTION in item.live.finalizers and not any(_uses_claim(each, item) for each in items):
        yield item.release(CLAIM_PROTECTION)
    if VOLUME_PROTECTION in item.live.finalizers and item.body["status"]["phase"] != "Bound":
        yield item.release(VOLUME_PROTECTION)
    if item.kind.resource == "namespaces" and "kubernetes" in (finalizers := item.body["spec"].get("finalizers", ())):
        inside = [each for each in items if each.metadata.get("namespace") == name]
        yield from (each.delete(propagationPolicy="Background") for each in inside if not each.live.deleting)
        if not inside:
            body = item.body | {"spec": {"finalizers": [each for each in finalizers if each != "kubernetes"]}}
            yield Request.of("PUT", item.path("finalize"), body, agent=_AGENT)


def _uses_claim(pod: _Item, claim: _Item) -> bool:
    """Whether a pod uses a claim. Only a pod on a node counts."""
    if pod.kind.resource != "pods" or pod.metadata["namespace"] != claim.metadata["namespace"]:
        return False
    names = [value_at(each, "persistentVolumeClaim.claimName") for each in pod.body["spec"].get("volumes", ())]
    return "nodeName" in pod.body["spec"] and claim.metadata["name"] in names
