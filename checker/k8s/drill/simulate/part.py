"""A view of a cluster that lists only what belongs to some pods, for diagnoses and pictures of one Service."""

from collections.abc import Collection, Iterable, Iterator
from typing import Any, cast

from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId


def part_of(c: Cluster, pods: set[PodId]) -> Cluster:
    """The same state, in which loops see only these pods, their owners and their Services. Lookups see everything."""
    scope = c.scope

    def having(pools: Iterable[tuple[Any, Iterable[PodId]]]) -> list[Any]:
        return [key for key, pool in pools if not pods.isdisjoint(pool)]

    listed = {
        "pods": sorted(pods),
        "containers": sorted(pods),
        "deployments": having(scope.pods_of_deployment.items()),
        "replica_sets": having((r, each.pods) for r, each in scope.replica_sets.items()),
        "stateful_sets": having((s, each.all_pods) for s, each in scope.stateful_sets.items()),
        "daemon_sets": having((d, each.all_pods) for d, each in scope.daemon_sets.items()),
        "jobs": having((j, each.pods) for j, each in scope.jobs.items()),
        "services": having(scope.pods_of_service.items()),
    }
    return cast("Cluster", _Part(c, {name: _Listed(getattr(c, name), keys) for name, keys in listed.items()}))


class _Part:
    """A state with some fields replaced."""

    def __init__(self, whole: Cluster, fields: dict[str, _Listed]) -> None:
        self._whole = whole
        vars(self).update(fields)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._whole, name)


class _Listed:
    """A table or map whose loops see only some keys."""

    def __init__(self, whole: Any, keys: Collection[Any]) -> None:
        self._whole, self._keys = whole, keys

    def __getattr__(self, name: str) -> Any:
        return getattr(self._whole, name)

    def __getitem__(self, key: Any) -> Any:
        return self._whole[key]

    def __contains__(self, key: Any) -> bool:
        return key in self._whole

    def __iter__(self) -> Iterator[Any]:
        return (key for key in self._keys if key in self._whole)

    def items(self) -> list[tuple[Any, Any]]:
        return [(key, self._whole[key]) for key in self]

    def values(self) -> list[Any]:
        return [self._whole[key] for key in self]
