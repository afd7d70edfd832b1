"""What a dump lists. It tells an object that is absent from one that was not read."""

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Omission

EVERYWHERE = ""
"""Stands for all namespaces. It is also the namespace of the objects that have none."""


@frozen(kw_only=True)
class Inventory:
    """The names of all objects, and the kinds that were listed in full."""

    objects: frozenset[tuple[str, str, str]] = frozenset()
    """Each as kind, namespace and name."""
    terminating: frozenset[tuple[str, str, str]] = frozenset()
    """Those that are being deleted."""
    complete: frozenset[tuple[str, str]] = frozenset()
    """The kinds that were listed in full, each with a namespace."""
    failed: frozenset[str] = frozenset()
    """The kinds that `--live` could not list."""
    is_recorded: bool = False
    """Whether `--live` says what it has listed. Otherwise that follows from the kinds that occur."""
    lacks_pods: bool = False
    """Whether `--live` has not listed the pods of all namespaces with their owners, so the free room is unknown."""
    context: str = ""
    """The `--context` that was given to `--live`."""
    namespace: str = ""
    """The `-n` that was given to `--live`."""
    time: int | None = None
    """When `--live` has read the cluster, in seconds since the epoch."""
    omitted: tuple[Omission, ...] = ()
    """What `--live` could not read, and an answer depends on."""
    warnings: tuple[str, ...] = ()

    def is_complete(self, kind: str, namespace: str = EVERYWHERE) -> bool:
        """Whether all objects of a kind in a namespace are known."""
        return (kind, EVERYWHERE) in self.complete or (kind, namespace) in self.complete

    def has_listed(self, kind: str) -> bool:
        """Whether a kind was listed in some namespace."""
        return any(each == kind for each, _ in self.complete)

    def exists(self, kind: str, namespace: str, name: str) -> bool | None:
        """Whether the cluster has an object; None if that was not read."""
        if (kind, namespace, name) in self.objects:
            return True
        if self.is_complete(kind, namespace):
            return False
        if namespace and self.exists("Namespace", EVERYWHERE, namespace) is False:
            return False
        return None
