"""The way from one version of the workloads to the next, which the event `change` plays."""

from collections.abc import Mapping

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import ConfigMap
from clusterproof.models.kubernetes.setup.workloads import Workload


@frozen(kw_only=True)
class Wave:
    """The workloads that are deleted and applied at one instant, by their full names."""

    deleted: tuple[str, ...] = ()
    applied: tuple[str, ...] = ()
    waits_for: tuple[str, ...] = ()
    """The workloads of earlier waves that have to be healthy first."""


@frozen(kw_only=True)
class Transition:
    """What differs at first from the workloads of a cluster, which are those of the new version and the deleted ones.

    The Services are those of the new version from the start, because a selector takes effect at once.
    """

    running: Mapping[str, Workload]
    """The old version of each applied workload. A new workload has none."""
    restarted: frozenset[str]
    """The applied workloads whose template changes."""
    config_maps: tuple[ConfigMap, ...]
    """The ConfigMaps that the running pods have read."""
    waves: tuple[Wave, ...]

    @property
    def applied(self) -> set[str]:
        """The workloads of all waves that are not only deleted."""
        return {name for wave in self.waves for name in wave.applied}
