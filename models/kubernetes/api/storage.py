"""PersistentVolumeClaims, PersistentVolumes and StorageClasses as plain frozen values.

Source: https://kubernetes.io/docs/concepts/storage/persistent-volumes/ and
https://kubernetes.io/docs/concepts/storage/storage-classes/
"""

from collections.abc import Iterable
from typing import Literal

from attrs import field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import LabelSelector, ObjectMeta, Source
from clusterproof.models.kubernetes.api.scheduling import NodeSelectorTerm
from clusterproof.models.kubernetes.api.starts import Unjudged

StorageKind = Literal["local disk", "network disk"]
"""What a cluster's default StorageClass is taken to create."""

VolumeKind = Literal["local", "zonal", "regional", "network", "shared"]
"""Who can use a volume: one node; one node at a time in a zone, in a region, or anywhere; all nodes at once."""

DEFAULT_CLASS_NAME = "default"
"""The name by which users refer to the default StorageClass."""

MULTI_NODE_MODES = ("ReadWriteMany", "ReadOnlyMany")


def allows_several_nodes(access_modes: Iterable[str]) -> bool:
    """Whether several nodes may mount a volume with these access modes at once."""
    return any(mode in MULTI_NODE_MODES for mode in access_modes)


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
    is_block: bool = field(default=False, repr=False)
    gates: tuple[Unjudged, ...] = field(default=(), eq=False, repr=False)
    gets_default_class: bool = field(default=False, repr=False)
    """Whether a default class is taken to exist without a manifest, so that no volume without a class fits."""
    is_static: bool = field(default=False, repr=False)
    """Whether it is known to need a PersistentVolume of the manifests, so that no class is taken to make one."""
    is_invented: bool = field(default=False, repr=False)
    """Whether it stands for a claim that no manifest has, and so takes no volume from a real one."""
    is_stored: bool = field(default=False, eq=False, repr=False)
    """Whether it was read from a cluster, whose admission has already given it a class or none."""
    arrival: int = field(default=0, eq=False, repr=False)
    """Its place in the order in which the claims, volumes and classes are written."""
    source: Source


@frozen(kw_only=True)
class PersistentVolume:
    """An existing PersistentVolume."""

    metadata: ObjectMeta
    access_modes: tuple[str, ...] = ("ReadWriteOnce",)
    storage_bytes: int = 0
    storage_class: str = ""
    is_block: bool = field(default=False, repr=False)
    claim: tuple[str, str] | None = None
    """The namespace and name of the only claim that may use it. The namespace is empty if claimRef has none."""
    has_claim_uid: bool = field(default=False, repr=False)
    """Whether its claimRef also has a uid, which no claim that is created later has."""
    is_stored: bool = field(default=False, eq=False, repr=False)
    """Whether it was read from a cluster."""
    arrival: int = field(default=0, eq=False, repr=False)
    driver: str = ""
    """Its CSI driver; empty for another source."""
    attached: bool = False
    """Whether it is a disk that nodes attach, and not a file system or a folder."""
    nodes: tuple[NodeSelectorTerm, ...] | None = None
    """The nodes that can use it; None for all."""
    is_loose_host_path: bool = False
    """Whether it is a hostPath without node affinity, which is another folder on each node."""
    host_folder: str = field(default="", repr=False)
    """The path of a hostPath, unless that is a folder of the system."""
    is_local: bool = False
    """Whether it is on the disk of one node, however many nodes have the labels that it asks for."""
    source: Source


@frozen(kw_only=True)
class StorageClass:
    """A StorageClass: how volumes are provisioned."""

    metadata: ObjectMeta
    provisioner: str
    volume_kind: VolumeKind | None = None
    """None if the provisioner is unknown."""
    is_shared_by_name: bool = field(default=False, repr=False)
    """Whether it is taken for a shared file system only because it, or its provisioner, is named after one."""
    waits: bool = False
    """Whether its volumeBindingMode is WaitForFirstConsumer."""
    is_default: bool = False
    allowed_nodes: tuple[NodeSelectorTerm, ...] | None = None
    """The nodes on which its volumes can be created; None for all."""
    arrival: int = field(default=0, eq=False, repr=False)
    source: Source
