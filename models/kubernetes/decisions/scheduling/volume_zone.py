"""VolumeZone: the labels of a volume confine its pods to some zones or regions.

Source: pkg/scheduler/framework/plugins/volumezone/volume_zone.go
"""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.api.topology import REGION, ZONE

TOPOLOGY_LABELS = {
    ZONE: ZONE,
    REGION: REGION,
    "failure-domain.beta.kubernetes.io/zone": ZONE,
    "failure-domain.beta.kubernetes.io/region": REGION,
}
"""The labels that confine a volume, each with its present name."""


def volume_topologies(volume: PersistentVolume) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Each such label of a volume, with the values that it allows. Source: getPVTopologies"""
    for label in TOPOLOGY_LABELS:
        if allowed := volume.metadata.labels.get(label):
            yield label, tuple(allowed.split("__"))


def is_in_volume_zone(node: NodeSpec, volume: PersistentVolume) -> bool:
    """Whether a node passes the filter. One without any of the labels does."""
    labels = node.labels
    if labels.keys().isdisjoint(TOPOLOGY_LABELS):
        return True
    return all(
        labels.get(key, labels.get(TOPOLOGY_LABELS[key])) in allowed for key, allowed in volume_topologies(volume)
    )
