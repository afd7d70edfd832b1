"""ConfigMaps. One that is in no manifest is assumed to exist, empty."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import metadata, typed
from clusterproof.models.kubernetes.state.names import ConfigMapId


def config_maps(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every ConfigMap with its last applied contents."""
    for m, config_map in instant.cluster.config_maps.items():
        if config_map.version:
            yield _config_map(instant, m, config_map.version)


def _config_map(instant: Instant, m: ConfigMapId, version: int) -> dict[str, Any]:
    fixed = instant.cluster.scope.config_maps[m][version - 1]
    namespace = m.rpartition("/")[0] or fixed.metadata.namespace
    written = {"labels": fixed.metadata.labels, "annotations": fixed.metadata.annotations}
    return typed(
        "ConfigMap",
        metadata=metadata(instant, "ConfigMap", m, namespace, lambda c: c.config_maps[m].version > 0, **written),
        data=dict(fixed.data),
    )
