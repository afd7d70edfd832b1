"""Objects that a later manifest changes, although the model has only their last version."""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.constants.documents import document_count, name_of
from clusterproof.models.kubernetes.state.names import ServiceId

_WITH_ONE_VERSION = (
    "services",
    "autoscalers",
    "namespaces",
    "resource_quotas",
    "limit_ranges",
    "pod_disruption_budgets",
    "webhook_configurations",
)


class LaterVersion(NamedTuple):
    """A change of such an object."""

    changed: Any
    fields: tuple[str, ...]
    batch: int
    """The index of its manifests among the applied ones."""


def later_versions(applied: Sequence[api.Manifests]) -> Iterator[LaterVersion]:
    """Each change that matters to the model, in order."""
    known: dict[Ref, dict[str, object]] = {}
    for batch, manifests in enumerate(applied):
        for each in (each for kind in _WITH_ONE_VERSION for each in getattr(manifests, kind)):
            now = _fields_of(each)
            before = known.get(Ref.to(each), now)
            known[Ref.to(each)] = now
            if fields := tuple(name for name in now if now[name] != before[name]):
                yield LaterVersion(each, fields, batch)


def changed_services(applied: Sequence[api.Manifests]) -> dict[ServiceId, int]:
    """For each Service that changes, the number of documents after which it has its last version."""
    return {
        ServiceId(name_of(each.changed)): sum(map(document_count, applied[: each.batch + 1]))
        for each in later_versions(applied)
        if isinstance(each.changed, api.Service)
    }


def _fields_of(found: Any) -> dict[str, object]:
    """The fields by their names in camel case. Of the metadata, only the labels of a Namespace have an effect."""
    if Ref.to(found).kind == "Namespace":
        return {"labels": found.metadata.labels}
    values = attrs.asdict(found, recurse=False)
    return {
        name[0] + name.title().replace("_", "")[1:]: value
        for name, value in values.items()
        if name not in ("metadata", "source")
    }
