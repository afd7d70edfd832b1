"""PersistentVolumeClaims, PersistentVolumes and StorageClasses as plain frozen values.

Source: https://kubernetes.io/docs/concepts/storage/persistent-volumes/ and
https://kubernetes.io/docs/concepts/storage/storage-classes/
"""

from __future__ import annotations

from typing import Literal

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import LabelSelector, ObjectMeta, Source
from clusterproof.models.kubernetes.api.scheduling import NodeSelectorTerm

StorageKind = Literal["local disk", "network disk"]
"""The kind of volumes that a StorageClass creates."""


@frozen(kw_only=True)
class PersistentVolumeClaim:
    """A PersistentVolumeClaim."""

    metadata: ObjectMeta
    access_modes: tuple[str, ...] = ("ReadWriteOnce",)
    storage_bytes: int = 0
    """The requested size."""
    storage_class: str | None = None
    """None for the default class, empty for no class."""
    volume_name: str = ""
    selector: LabelSelector | None = None
    source: Source


@frozen(kw_only=True)
class PersistentVolume:
    """An existing PersistentVolume."""

    metadata: ObjectMeta
    access_modes: tuple[str, ...] = ("ReadWriteOnce",)
    storage_bytes: int = 0
    storage_class: str = ""
    claim: tuple[str, str] | None = None
    """The namespace and name of the only claim that may use it."""
    attached: bool = False
    """Whether it is a disk that nodes attach, and not a file system or a folder."""
    nodes: tuple[NodeSelectorTerm, ...] | None = None
    """The nodes that can use it; None for all."""
    is_loose_host_path: bool = False
    """Whether it is a hostPath without node affinity, which is another folder on each node."""
    source: Source


@frozen(kw_only=True)
class StorageClass:
    """A StorageClass: how volumes are provisioned."""

    metadata: ObjectMeta
    provisioner: str
    waits: bool = False
    """Whether its volumeBindingMode is WaitForFirstConsumer."""
    is_default: bool = False
    allowed_nodes: tuple[NodeSelectorTerm, ...] | None = None
    """The nodes on which its volumes can be created; None for all."""
    source: Source
