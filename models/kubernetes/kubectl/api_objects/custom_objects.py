"""Objects of the kinds that CustomResourceDefinitions add."""

from collections.abc import Iterator, Mapping
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import metadata
from clusterproof.models.kubernetes.state import CustomObject
from clusterproof.models.kubernetes.state.names import CustomObjectId


def custom_objects(instant: Instant, kind: str) -> Iterator[dict[str, Any]]:
    """Every object of a custom kind."""
    for o, custom_object in instant.cluster.custom_objects.items():
        if custom_object.exists and instant.cluster.scope.custom_objects[o].kind == kind:
            yield _custom_object(instant, o, custom_object)


def _custom_object(instant: Instant, o: CustomObjectId, custom_object: CustomObject) -> dict[str, Any]:
    fixed = instant.cluster.scope.custom_objects[o]
    manifest = fixed.manifests[custom_object.version]
    return given(
        apiVersion=fixed.api_version,
        kind=fixed.kind,
        metadata=metadata(
            instant,
            fixed.kind,
            o,
            manifest.metadata.namespace,
            lambda c: c.custom_objects[o].exists,
            labels=manifest.metadata.labels,
            annotations=manifest.metadata.annotations,
            generation=1,
        ),
        spec=_as_json(manifest.spec),
        status=_status(custom_object),
    )


def _as_json(value: object) -> object:
    """A frozen value with dicts and lists, which JSON, YAML and JSONPath need."""
    if isinstance(value, Mapping):
        return {name: _as_json(each) for name, each in value.items()}
    return [_as_json(each) for each in value] if isinstance(value, tuple) else value


def _status(custom_object: CustomObject) -> dict[str, Any]:
    """The fields of the status, each at its path."""
    status: dict[str, Any] = {}
    for path, value in custom_object.status.items():
        *outer, name = path.split(".")
        inside = status
        for each in outer:
            inside = inside.setdefault(each, {})
        if value is not None:
            inside[name] = value
    return status
