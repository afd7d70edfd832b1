"""The volume controllers: one creates volumes that need not wait for a pod, one detaches disks from lost nodes.

Left out: the deletion of claims, the sizes of created volumes, volume limits per node, and data.

Source: pkg/controller/volume/persistentvolume/pv_controller.go and
pkg/controller/volume/attachdetach/reconciler/reconciler.go
"""

from clusterproof import Component, Timer, choose, require, weak
from clusterproof.models.kubernetes.components import node_objects, volumes
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ClaimId, NodeId

SECONDS_UNTIL_FORCE_DETACH = 360
"""Source: pkg/controller/volume/attachdetach/attach_detach_controller.go, ReconcilerMaxWaitForUnmountDuration"""

controller = Component("volume-controllers", runs_when=controllers_run, fair=weak)


@controller.action(writes=("claims",))
def provision(c: Cluster, claim: ClaimId) -> None:
    """A claim with volumeBindingMode Immediate gets a volume, regardless of its pods."""
    held = c.claims[claim]
    require(held.volume is None and not c.scope.claims[claim].waits)
    options = volumes.available(c, claim)
    require(bool(options))
    held.volume = choose(options, label="volume")
    held.home = choose(_homes(c, claim), label="node")


def _homes(c: Cluster, claim: ClaimId) -> list[NodeId]:
    """The nodes for which a volume may be created, one for each place with an equal result."""
    scope = c.scope.volumes[require(c.claims[claim].volume)]
    if scope.reach == "node":
        return list(scope.nodes)
    places = {c.scope.zone_of[n] if scope.reach == "zone" else "": n for n in reversed(scope.nodes)}
    return list(reversed(places.values()))


@controller.action(writes=("claims.unmount",))
def await_unmount(c: Cluster, claim: ClaimId) -> None:
    """Another node needs a disk, and its present node does not report it as unmounted: wait six minutes."""
    held = c.claims[claim]
    node = require(held.attached)
    require(not held.unmount.armed and not node_objects.is_ready(c, node))
    require(volumes.is_wanted_elsewhere(c, claim, node) and not volumes.is_used_on(c, claim, node))
    require(not volumes.is_released(c, claim, node))
    held.unmount = Timer(SECONDS_UNTIL_FORCE_DETACH)


@controller.action(writes=("claims.attached", "claims.unmount"))
def force_detach(c: Cluster, claim: ClaimId) -> None:
    """The six minutes have passed: the disk is detached, unless its node is healthy again."""
    held = c.claims[claim]
    node = require(held.attached)
    require(held.unmount.due())
    if not node_objects.is_ready(c, node):
        held.attached = None
    held.unmount = Timer()
