"""VolumeBinding and VolumeRestrictions: a pod runs only where its volumes are, or can be created.

Source: pkg/scheduler/framework/plugins/volumebinding/{volume_binding,binder}.go and
pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go
"""

from collections.abc import Sequence

from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import term_matches
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.decisions.scheduling.volume_zone import is_in_volume_zone

UNBOUND = Refusal("pod has unbound immediate PersistentVolumeClaims", fields=("volumes",), is_unresolvable=True)
NO_VOLUME = Refusal(
    "node(s) didn't find available persistent volumes to bind", fields=("volumes",), is_unresolvable=True
)
OTHER_PLACE = Refusal("node(s) had volume node affinity conflict", fields=("volumes",), is_unresolvable=True)
TOO_MANY = Refusal("node(s) exceed max volume count", fields=("volumes",))
IN_USE = Refusal(
    "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode",
    fields=("volumes",),
    is_unresolvable=True,
)


def volume_binding(pod: PlacedPod, node: NodeInfo, _all_nodes: Sequence[NodeInfo]) -> Refusal | None:
    """Refuse a node that one of the pod's volumes cannot be used on."""
    return next((each.reason for each in pod.volumes if node.spec.name not in each.nodes), None)


def can_use_volume(node: NodeSpec, volume: PersistentVolume) -> bool:
    """Whether the node affinity and the zone of a volume allow a node. Source: CheckNodeAffinity"""
    has_affinity = volume.nodes is None or any(term_matches(term, node) for term in volume.nodes)
    return has_affinity and is_in_volume_zone(node, volume)
