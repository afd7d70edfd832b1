"""The finalizers of a deleted object, which decide whether it disappears before, after or without its dependents.

Source: staging/src/k8s.io/apiserver/pkg/registry/generic/registry/store.go,
https://kubernetes.io/docs/concepts/architecture/garbage-collection/#cascading-deletion
"""

import enum
from collections.abc import Sequence

FOREGROUND_FINALIZER = "foregroundDeletion"
ORPHAN_FINALIZER = "orphan"


class PropagationPolicy(enum.Enum):
    """The order of a deletion: the object first (Background), its dependents first (Foreground), or without them."""

    BACKGROUND = "Background"
    FOREGROUND = "Foreground"
    ORPHAN = "Orphan"


def deletion_finalizers_for_garbage_collection(
    finalizers: Sequence[str],
    policy: PropagationPolicy | None,
    default: PropagationPolicy = PropagationPolicy.BACKGROUND,
) -> tuple[str, ...]:
    """The finalizers of an object once it is being deleted; with none it is gone at once.

    An explicit policy overrides an existing finalizer, which overrides the kind's default.

    Source: deletionFinalizersForGarbageCollection, shouldOrphanDependents, shouldDeleteDependents
    """
    chosen = policy or _policy_of(finalizers) or default
    others = tuple(each for each in finalizers if each not in (ORPHAN_FINALIZER, FOREGROUND_FINALIZER))
    match chosen:
        case PropagationPolicy.ORPHAN:
            return (*others, ORPHAN_FINALIZER)
        case PropagationPolicy.FOREGROUND:
            return (*others, FOREGROUND_FINALIZER)
        case PropagationPolicy.BACKGROUND:
            return others


def _policy_of(finalizers: Sequence[str]) -> PropagationPolicy | None:
    for finalizer in finalizers:
        if finalizer == ORPHAN_FINALIZER:
            return PropagationPolicy.ORPHAN
        if finalizer == FOREGROUND_FINALIZER:
            return PropagationPolicy.FOREGROUND
    return None
