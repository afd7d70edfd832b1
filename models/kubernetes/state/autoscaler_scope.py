"""The constant part of a HorizontalPodAutoscaler in a check."""

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.decisions.autoscaler import SYNC_PERIOD_SECONDS, window_seconds
from clusterproof.models.kubernetes.decisions.autoscaler_behavior import DOWNSCALE_STABILIZATION_SECONDS


@frozen(kw_only=True, eq=False)
class AutoscalerScope:
    """An autoscaler and its workload."""

    manifest: HorizontalPodAutoscaler
    target: tuple[str, str]
    """The kind of the workload, and its name in the scope."""
    demand: int = 0
    """The initial CPU demand of all its pods together, in millicores."""
    demands: tuple[int, ...] = ()
    """The possible later demands."""
    most: int = 1
    """The largest number of replicas that its workload can get in the check."""
    ambiguous: bool = False
    """Whether another autoscaler selects the same pods, so that neither scales them (AmbiguousSelector)."""

    @property
    def scale_up_window_seconds(self) -> int:
        """How long a low recommendation prevents scaling up; 0 without behavior."""
        behavior = self.manifest.behavior
        return 0 if behavior is None else window_seconds(behavior.up)

    @property
    def scale_down_window_seconds(self) -> int:
        """How long a high recommendation prevents scaling down."""
        behavior = self.manifest.behavior
        return DOWNSCALE_STABILIZATION_SECONDS if behavior is None else window_seconds(behavior.down)

    @property
    def long_periods(self) -> tuple[int, ...]:
        """The periods of its policies that are longer than the sync period, in seconds."""
        behavior = self.manifest.behavior
        if behavior is None:
            return ()
        periods = {policy.period_seconds for rules in (behavior.up, behavior.down) for policy in rules.policies}
        return tuple(sorted(period for period in periods if period > SYNC_PERIOD_SECONDS))
