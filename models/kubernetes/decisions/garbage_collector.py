"""The decision of the garbage collector about an object, after it has read the object and its owners.

Source: pkg/controller/garbagecollector/garbagecollector.go
"""

import enum
from collections.abc import Iterable, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.decisions.deletion import FOREGROUND_FINALIZER, ORPHAN_FINALIZER, PropagationPolicy


@frozen(kw_only=True)
class OwnerReference:
    """One entry of metadata.ownerReferences."""

    uid: str
    api_version: str = ""
    kind: str = ""
    name: str = ""
    block_owner_deletion: bool | None = None


@frozen(kw_only=True)
class LiveObject:
    """The answer to a GET, as far as the collector uses it."""

    uid: str
    owner_references: tuple[OwnerReference, ...] = ()
    finalizers: tuple[str, ...] = ()
    deleting: bool = False

    @property
    def deleting_dependents(self) -> bool:
        """Whether it is being deleted in the foreground, after its dependents."""
        return self.deleting and FOREGROUND_FINALIZER in self.finalizers


@frozen(kw_only=True)
class Dependent:
    """An object that names another one as its owner."""

    blocks_owner: bool = True
    """Whether the reference has blockOwnerDeletion."""
    deleting_dependents: bool = False


class ReferenceState(enum.Enum):
    """The state of an owner reference. Source: classifyReferences"""

    SOLID = "solid"
    DANGLING = "dangling"  # the owner is gone, or another object has its name
    WAITING = "waiting"  # the owner is being deleted in the foreground, after its dependents


class Action(enum.Enum):
    """The collector's action for an item."""

    NONE = "none"
    UNRESOLVABLE = "unresolvable"  # cluster-scoped, with an owner in a namespace: never collected
    VIRTUAL_DELETE_EVENT = "virtual delete event"  # the item does not exist, and is removed from the graph
    PATCH = "patch"  # references are removed
    DELETE = "delete"
    ENQUEUE_DEPENDENTS = "enqueue dependents"  # its blocking dependents are deleted first
    REMOVE_FOREGROUND_FINALIZER = "remove foregroundDeletion finalizer"


@frozen
class Decision:
    """The collector's decision about one item."""

    action: Action
    propagation: PropagationPolicy | None = None
    """The propagation policy of a DELETE."""
    removed_references: tuple[int, ...] = ()
    """The indexes of the owner references that a PATCH removes."""
    unblock: bool = False
    """Whether the item's own references stop blocking their owners before a DELETE."""
    retry: bool = False
    """Whether the item is tried again, because an object could not be read."""


def classify_reference(uid: str, owner: LiveObject | None) -> ReferenceState:
    """The state of a reference to this uid, given the object that has the owner's name; None stands for a 404.

    Source: isDangling, classifyReferences
    """
    if owner is None or owner.uid != uid:
        return ReferenceState.DANGLING
    return ReferenceState.WAITING if owner.deleting_dependents else ReferenceState.SOLID


def decide_by_references(
    states: Sequence[ReferenceState], dependents: Sequence[Dependent] = (), finalizers: Sequence[str] = ()
) -> Decision:
    """The decision about an existing object, from the states of its owner references.

    One solid owner keeps it. Its other references are removed, or an owner would wait for it forever.

    Source: attemptToDeleteItem
    """
    if ReferenceState.SOLID in states:
        removed = tuple(index for index, state in enumerate(states) if state is not ReferenceState.SOLID)
        return Decision(Action.PATCH, removed_references=removed) if removed else Decision(Action.NONE)
    if not states:
        return Decision(Action.NONE)
    if ReferenceState.WAITING in states and dependents:
        circle = any(each.deleting_dependents for each in dependents)
        return Decision(Action.DELETE, PropagationPolicy.FOREGROUND, unblock=circle)
    if ORPHAN_FINALIZER in finalizers:
        return Decision(Action.DELETE, PropagationPolicy.ORPHAN)
    if FOREGROUND_FINALIZER in finalizers:
        return Decision(Action.DELETE, PropagationPolicy.FOREGROUND)
    return Decision(Action.DELETE, PropagationPolicy.BACKGROUND)


def process_deleting_dependents_item(dependents: Iterable[Dependent]) -> Decision:
    """Finish a foreground deletion once no dependent blocks it. Source: processDeletingDependentsItem"""
    blocked = any(each.blocks_owner for each in dependents)
    return Decision(Action.ENQUEUE_DEPENDENTS if blocked else Action.REMOVE_FOREGROUND_FINALIZER)
