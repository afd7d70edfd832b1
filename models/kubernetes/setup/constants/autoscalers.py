"""The autoscalers of a scope: their workloads, their limits, and the CPU demand."""

import math
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from fractions import Fraction

from clusterproof import Map, Timer
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.autoscalers import CpuMetric
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler as Manifest
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.decisions.autoscaler import calculate_pod_requests
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.state.autoscaler_scope import AutoscalerScope
from clusterproof.models.kubernetes.state.autoscaler_state import AutoscalerMemory, Period, RecentChange, Size
from clusterproof.models.kubernetes.state.names import AutoscalerId

Scalable = api.Deployment | api.StatefulSet | api.ReplicaSet
Target = tuple[str, str]
"""The kind and the name of a workload."""

_EMPTY: Mapping[Target, tuple[int, ...]] = {}


def build_autoscalers(
    applied: Sequence[api.Manifests],
    demands: Mapping[Target, tuple[int, ...]] = _EMPTY,
    sizes: Mapping[Target, tuple[int, ...]] = _EMPTY,
) -> dict[AutoscalerId, AutoscalerScope]:
    """The autoscalers whose target is in the manifests, each in its last version.

    demands: the possible CPU demands of each workload, in millicores.
    sizes: the replica counts that the user may choose.
    """
    workloads = _workloads(applied)
    manifests = {AutoscalerId(name_of(each)): each for m in applied for each in m.autoscalers}
    autoscaler_counts = Counter(map(target_of, manifests.values()))
    return {
        a: _autoscaler(
            manifest, workloads[target], demands.get(target, ()), sizes.get(target, ()), autoscaler_counts[target] > 1
        )
        for a, manifest in manifests.items()
        if (target := target_of(manifest)) in workloads
    }


def target_of(manifest: Manifest) -> Target:
    """The workload of an autoscaler: its kind, and its name in the scope."""
    return manifest.target_kind, qualified(manifest.metadata.namespace, manifest.target_name)


def _workloads(applied: Sequence[api.Manifests]) -> dict[Target, list[Scalable]]:
    """The versions of every workload that has a scale subresource, by kind and name."""
    scalable: list[Scalable] = []
    for manifests in applied:
        scalable += [*manifests.deployments, *manifests.stateful_sets, *manifests.replica_sets]
    return grouped(((type(each).__name__, name_of(each)), each) for each in scalable)


def _autoscaler(
    manifest: Manifest, versions: Sequence[Scalable], demands: tuple[int, ...], sizes: tuple[int, ...], ambiguous: bool
) -> AutoscalerScope:
    requested = calculate_pod_requests(versions[0].template.spec)
    per_pod = min(filter(None, (_per_pod(metric, requested) for metric in manifest.metrics)), default=Fraction(0))
    start = min(max(versions[0].replicas, manifest.min_replicas), manifest.max_replicas)
    demand = math.floor(start * per_pod)
    asked = [math.ceil(level / per_pod) for level in (demand, *demands)] if per_pod else []
    wanted = min(max(asked, default=0), manifest.max_replicas)
    return AutoscalerScope(
        manifest=manifest,
        target=target_of(manifest),
        demand=demand,
        demands=demands,
        most=max(wanted, manifest.min_replicas, *sizes, *(version.replicas for version in versions)),
        ambiguous=ambiguous,
    )


def _per_pod(metric: CpuMetric, requested: int | None) -> Fraction | None:
    """The target CPU per pod of a metric, in millicores; None if it is unknown."""
    if metric.average_utilization is None:
        return Fraction(metric.average_value or 0)
    return None if not requested else Fraction(metric.average_utilization * requested, 100)


def largest_sizes(autoscalers: Iterable[AutoscalerScope]) -> dict[Target, int]:
    """The largest size that each workload can get from its autoscaler."""
    found: dict[Target, int] = {}
    for autoscaler in autoscalers:
        found[autoscaler.target] = max(found.get(autoscaler.target, 0), autoscaler.most)
    return found


# ---------------------------------------------------------------- initial state


def initial_memory(scope: AutoscalerScope) -> AutoscalerMemory:
    """The controller's memory before its first sync, with only the entries that it can ever use."""
    sizes = [Size(size) for size in range(1, scope.most + 1)]
    return AutoscalerMemory(
        keeps_up=Map(dict.fromkeys(sizes if scope.scale_down_window_seconds else (), Timer())),
        keeps_down=Map(dict.fromkeys(sizes if scope.scale_up_window_seconds else (), Timer())),
        changes=Map(dict.fromkeys(map(Period, scope.long_periods), RecentChange())),
    )
