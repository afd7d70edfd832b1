"""The garbage collector: decisions about one object."""

from collections.abc import Mapping, Sequence
from typing import Any

from support.kubernetes.upstream_callers import (
    Item,
    NamespacedOwnerOfClusterScopedObjectError,
    NotReadError,
    attempt_to_delete_item,
)

from clusterproof.models.kubernetes.decisions.deletion import (
    FOREGROUND_FINALIZER,
    ORPHAN_FINALIZER,
    PropagationPolicy,
    deletion_finalizers_for_garbage_collection,
)
from clusterproof.models.kubernetes.decisions.garbage_collector import (
    Action,
    Decision,
    Dependent,
    LiveObject,
    OwnerReference,
    ReferenceState,
    classify_reference,
)

from .conversion import Adapter, Expect, Given, not_modelled

ME = "me"
OWNERS: Mapping[str, LiveObject | None] = {
    "exists": LiveObject(uid="owner"),
    "404 not found": None,
    "exists but different uid": LiveObject(uid="another"),
    "deleting with foregroundDeletion finalizer": LiveObject(
        uid="owner", deleting=True, finalizers=(FOREGROUND_FINALIZER,)
    ),
    "deleting without foregroundDeletion finalizer": LiveObject(uid="owner", deleting=True),
    # The collector looks in the namespace of the dependent, where the owner does not exist.
    "in another namespace (namespaced kind)": None,
}
"""The descriptions in the table -> the owner that a GET returns."""

ACTIONS = {
    Action.NONE: "none",
    Action.UNRESOLVABLE: "none",
    Action.VIRTUAL_DELETE_EVENT: "emit virtual delete event",
    Action.PATCH: "patch",
    Action.DELETE: "delete",
    Action.ENQUEUE_DEPENDENTS: "enqueue dependents, keep finalizer",
    Action.REMOVE_FOREGROUND_FINALIZER: "remove foregroundDeletion finalizer",
}


def _attempt_to_delete_item(given: Given, expect: Expect) -> object:
    latest = _latest(given)
    if latest and latest.deleting and ORPHAN_FINALIZER in latest.finalizers:
        not_modelled("the graph, which notices that orphaning begins")
    item = Item(
        uid=ME,
        deleting=bool(latest and latest.deleting),
        deleting_dependents=bool(latest and latest.deleting_dependents),
        dependents=_dependents(given.get("dependents") or ()),
    )
    words = [reference["ref"] for reference in given.get("ownerRefs") or ()]

    def classify(reference: OwnerReference) -> ReferenceState:
        word = words[int(reference.name)]
        if word.startswith("lookup error"):
            raise NotReadError
        if word == "namespaced kind" and given.get("child") == "cluster-scoped":
            raise NamespacedOwnerOfClusterScopedObjectError
        return classify_reference(reference.uid, OWNERS[word])

    return _answer(attempt_to_delete_item(item, lambda: latest, classify), expect)


def _latest(given: Given) -> LiveObject | None:
    if given.get("self") == "404 not found":
        return None
    references = tuple(OwnerReference(uid="owner", name=str(i)) for i in range(len(given.get("ownerRefs") or ())))
    return LiveObject(
        uid="another" if given.get("self") == "uid differs from graph" else ME,
        owner_references=references,
        finalizers=tuple(given.get("finalizers") or ()),
        deleting=bool(given.get("deletionTimestamp")),
    )


def _dependents(given: int | Sequence[Mapping[str, Any]]) -> tuple[Dependent, ...]:
    """Return dependents from their number, or from a list with their properties."""
    if isinstance(given, int):
        return (Dependent(),) * given
    return tuple(
        Dependent(
            blocks_owner=bool(each.get("blockOwnerDeletion")), deleting_dependents=bool(each.get("deletingDependents"))
        )
        for each in given
    )


def _answer(decision: Decision, expect: Expect) -> object:
    """Return the decision in the words of the row, with the row's own explanations and notes."""
    action = ACTIONS[decision.action]
    prose = expect["action"].removeprefix(action)
    answer: dict[str, object] = {"action": expect["action"] if prose.startswith("; ") else action}
    if decision.action is Action.DELETE:
        assert decision.propagation is not None
        answer["propagation"] = decision.propagation.value
    if decision.action is Action.PATCH:
        answer["removeRefs"] = list(decision.removed_references)
    if decision.retry:
        answer["requeue"] = True
    if "note" in expect:
        answer["note"] = expect["note"]
    return answer


def _delete_propagation(given: Given, expect: Expect) -> object:
    policy = PropagationPolicy(given["propagationPolicy"]) if given["propagationPolicy"] else None
    if policy is None:
        not_modelled("a DELETE that names no policy: kubectl always names one")
    after = deletion_finalizers_for_garbage_collection(given["existingFinalizers"], policy)
    answer: dict[str, object] = {"ownerFinalizersAfterDelete": list(after)}
    if not after:
        answer |= {"ownerGone": "immediately", "dependents": "deleted later by GC"}
    if FOREGROUND_FINALIZER in after:
        answer["ownerGone"] = "after all dependents with blockOwnerDeletion=true are gone"
    if ORPHAN_FINALIZER in after:
        answer["dependents"] = "kept, ownerRef removed"
    return {key: answer[key] for key in expect}


ADAPTERS: dict[str, Adapter] = {
    "attemptToDeleteItem / processDeletingDependents": _attempt_to_delete_item,
    "delete propagation": _delete_propagation,
}
