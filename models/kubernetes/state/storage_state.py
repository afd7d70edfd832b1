"""The storage part of the state; empty if no volume restricts its pods."""

from clusterproof import Timer, field, state
from clusterproof.models.kubernetes.state.names import NodeId, VolumeId


@state
class Claim:
    """A PersistentVolumeClaim and its volume."""

    volume: VolumeId | None = field(default=None, display=".spec.volumeName")
    home: NodeId | None = field(default=None, display=" volume made for")
    """The node for which the volume was created."""
    attached: NodeId | None = field(default=None, display=" volume attached to")
    """The node to which the disk is attached."""
    unmount: Timer = field(default=Timer(), display=" volume detached by force")
    """The time until the disk is detached from a lost node, in the memory of the attach-detach controller."""
