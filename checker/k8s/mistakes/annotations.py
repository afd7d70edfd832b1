"""Checks the drill's own annotations, so that a wrong or misplaced one is never silently ignored."""

import re
from collections.abc import Iterator, Mapping

from clusterproof.checker.reports.conclusion import acceptance
from clusterproof.checker.request.errors import Place, UsageError
from clusterproof.checker.request.startup import duration_seconds
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import needs
from clusterproof.models.kubernetes.api.operators import FAILOVER, LEADER, MAY_RUN_TWICE, PREFIX, QUORUM, QUORUM_GROUP
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.backends import SENDER
from clusterproof.models.kubernetes.setup.workloads import FIELDS

_OWN, OF_PODS = "metadata.annotations", "spec.template.metadata.annotations"
_WORKLOADS = (*FIELDS.values(), "Rollout")
KINDS = {
    QUORUM: ("StatefulSet",),
    QUORUM_GROUP: ("StatefulSet",),
    FAILOVER: _WORKLOADS,
    LEADER: ("Service",),
    MAY_RUN_TWICE: _WORKLOADS,
    needs.ANNOTATION: _WORKLOADS,
    SENDER: (),
    acceptance.ANNOTATION: (),
}
"""The kinds on which each annotation is read; empty for any."""
ALSO_OF_PODS = (MAY_RUN_TWICE, needs.ANNOTATION)
_YES_OR_NO = re.compile("true|false", re.IGNORECASE), '"true" or "false"'
_VALUES = {
    QUORUM: (re.compile("majority|none|[0-9]{1,6}"), "majority, none, or a number of pods"),
    LEADER: _YES_OR_NO,
    MAY_RUN_TWICE: _YES_OR_NO,
}
"""The allowed values of each annotation, as a pattern and in words."""


def check_annotations(manifests: api.Manifests) -> None:
    """Raises UsageError for a wrong value."""
    for written, path, key, value in own_annotations(manifests):
        source = written.place(f"{path}.{key}")
        _check(key, value, Place.of(source.file, source.line, shown_as=f"{source}: {key}"))


def own_annotations(manifests: api.Manifests) -> Iterator[tuple[WrittenObject, str, str, str]]:
    """The object, path, key and value of each annotation with the prefix of clusterproof."""
    for written in (each for each in manifests.written if not each.made_by):
        for path, found in ((_OWN, written.metadata.annotations), (OF_PODS, written.value(OF_PODS))):
            pairs = found.items() if isinstance(found, Mapping) else ()
            yield from ((written, path, str(key), str(value)) for key, value in pairs if str(key).startswith(PREFIX))


def _check(key: str, value: str, place: str) -> None:
    if key == FAILOVER:
        duration_seconds(value, place)
    elif key in _VALUES and not _VALUES[key][0].fullmatch(value):
        raise UsageError.at(place, f"{value!r} means nothing here; write {_VALUES[key][1]}")
