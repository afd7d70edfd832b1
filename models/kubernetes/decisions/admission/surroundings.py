"""The objects that have a say about new pods, by name."""

from collections.abc import Sequence
from functools import cached_property

from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.other import OtherObject
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.storage import PersistentVolumeClaim
from clusterproof.models.kubernetes.decisions.claim_binding import Binder


class Surroundings:
    """The last version of each such object. All of them exist before the first pod.

    kubernetes_version: empty if it is not known yet. Rules that depend on it then refuse nothing.
    """

    def __init__(self, applied: Sequence[Manifests], kubernetes_version: str = "") -> None:
        self._applied = applied
        self.kubernetes_version = kubernetes_version
        self.namespaces = {each.metadata.name: each for m in applied for each in m.namespaces}
        self.priority_classes = {each.metadata.name: each for m in applied for each in m.priority_classes}
        self.runtime_classes = {name: each for m in applied for name, each in m.status.runtime_classes.items()}
        self.policies = {key: each for m in applied for key, each in m.status.policies.items()}
        self.bindings = {key: each for m in applied for key, each in m.status.bindings.items()}
        ranges = {Ref.to(each): each for m in applied for each in m.limit_ranges}
        self.limit_ranges = grouped((ref.namespace, each) for ref, each in ranges.items())

    @cached_property
    def claims(self) -> dict[Ref, PersistentVolumeClaim]:
        """The PersistentVolumeClaims."""
        return {Ref.to(each): each for m in self._applied for each in m.persistent_volume_claims}

    @cached_property
    def binder(self) -> Binder:
        """The PersistentVolumes, and which of them each claim may get."""
        return Binder(self._applied)

    @cached_property
    def others(self) -> dict[str, list[OtherObject]]:
        """The built-in objects of which only the metadata is read, by kind."""
        return grouped((each.kind, each) for m in self._applied for each in m.others if not each.is_custom)
