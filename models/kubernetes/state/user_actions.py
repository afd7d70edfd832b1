"""The actions that the user of a cluster may take during a check."""

from collections.abc import Mapping

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.pods import REPLACED_ONCE
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, NodeId, StatefulSetId


@frozen(kw_only=True)
class UserActions:
    """The actions that the user may take, and their arguments."""

    scales: Mapping[DeploymentId, tuple[int, ...]] = Factory(dict)
    """The replica counts to which each Deployment may be scaled."""
    rollouts: Mapping[DeploymentId, int] = Factory(dict)
    """How often each Deployment may be restarted."""
    undo_revisions: Mapping[DeploymentId, tuple[int, ...]] = Factory(dict)
    """The revision numbers to which each Deployment may be rolled back."""
    cascades: Mapping[DeploymentId, tuple[PropagationPolicy, ...]] = Factory(dict)
    """The propagation policies with which each Deployment may be deleted."""
    stateful_set_scales: Mapping[StatefulSetId, tuple[int, ...]] = Factory(dict)
    stateful_set_rollouts: Mapping[StatefulSetId, int] = Factory(dict)
    daemon_set_rollouts: Mapping[DaemonSetId, int] = Factory(dict)
    drains: tuple[NodeId, ...] = ()
    upgrades: bool = False
    """Whether any other worker may be drained, too: one at a time, and each is uncordoned once its drain has ended."""
    demands: Mapping[tuple[str, str], tuple[int, ...]] = Factory(dict)
    """The possible CPU demands of a workload in millicores, by kind and name."""
    ignore_daemonsets: bool = True
    """This field and the next two are the flags of `kubectl drain`."""
    delete_emptydir_data: bool = True
    force: bool = True
    targets: Mapping[str, tuple[str, ...]] = Factory(dict)
    """The objects to which an action is restricted, by the action's name, such as `cordon` or `delete_pod`."""
    only_if_down: frozenset[tuple[str, NodeId]] = frozenset()
    """The actions on a node that the user takes only while its machine is down."""
    pods_per_replica: int = REPLACED_ONCE
    """How many pods a Deployment may have for each replica, including the pods that are being replaced."""
    has_own_components: bool = False
    """Whether a test has added components, which may name any node or pod."""
    without_autoscaler: frozenset[str] = frozenset()
    """The workloads that these components must not scale, because a fixed size stands for their autoscalers."""

    @property
    def may_drain(self) -> bool:
        """Whether some node may be drained."""
        return self.upgrades or bool(self.drains)

    @property
    def drain_flags(self) -> Mapping[str, bool]:
        """The flags that `kubectl drain` needs for some nodes, and whether each is given."""
        return {
            "--ignore-daemonsets": self.ignore_daemonsets,
            "--delete-emptydir-data": self.delete_emptydir_data,
            "--force": self.force,
        }

    @property
    def missing_flags(self) -> tuple[str, ...]:
        """The flags that `kubectl drain` does not get."""
        return tuple(flag for flag, given in self.drain_flags.items() if not given)
