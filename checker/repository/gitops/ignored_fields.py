"""The fields that Argo CD leaves as they are in the cluster when it syncs an Application.

An entry of `ignoreDifferences` prevents `refused-update` and `reset-replicas` only with
`RespectIgnoreDifferences=true`. Filters in jq are not evaluated, so a refused update that one may cover only warns. The
manager `kube-controller-manager` stands for the replicas.

Sources: https://argo-cd.readthedocs.io/en/stable/user-guide/diffing/,
https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/#respect-ignore-differences-configs
"""

import re
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from attrs import evolve

from clusterproof.checker.repository.units import Rendered
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.setters import FieldPath
from clusterproof.models.kubernetes.manifests.resources import Resource, ref_to
from clusterproof.models.kubernetes.setup.workloads import with_each_workload

_REPLICAS = ("spec", "replicas")
_EACH_ITEM = ""
_JQ_KEY = re.compile(r'(?:\.(\w+)|\."([^"]+)"|\.?\["([^"]+)"]|\.?\[(\d*)])\??\s*(?:\|\s*)?')


class IgnoredField(NamedTuple):
    """One path of `ignoreDifferences`."""

    path: FieldPath
    is_exact: bool = True
    """False if a jq expression goes on with more than keys, so that it may ignore any part of this field."""

    def contains(self, field: FieldPath) -> bool:
        """Whether the whole of a field lies inside it."""
        pairs = zip(self.path, field, strict=False)
        return len(self.path) <= len(field) and all(own in (key, _EACH_ITEM) for own, key in pairs)


def ignored_fields(application: Resource, resource: Resource) -> Iterator[IgnoredField]:
    """Those of one object. Without the sync option, a rule only hides a difference, and the field is still applied."""
    options = (each.text() for each in application.items("spec", "syncPolicy", "syncOptions"))
    if "RespectIgnoreDifferences=true" not in options:
        return
    for rule in application.items("spec", "ignoreDifferences"):
        if not _is_about(rule, resource):
            continue
        for pointer in rule.items("jsonPointers"):
            keys = tuple(each.replace("~1", "/").replace("~0", "~") for each in pointer.text().split("/")[1:])
            if keys and all(keys):
                yield IgnoredField(keys)
        yield from (_field_of_jq(each.text().strip()) for each in rule.items("jqPathExpressions") if each.text())
        if any(each.text() == "kube-controller-manager" for each in rule.items("managedFieldsManagers")):
            yield IgnoredField(_REPLICAS)  # it owns this field once an autoscaler has set it


def _is_about(rule: Resource, resource: Resource) -> bool:
    """A rule without a group is about the core group."""
    has_kind = fnmatchcase(resource.group, rule.text("group")) and fnmatchcase(resource.kind, rule.text("kind"))
    return has_kind and rule.text("name") in ("", resource.name) and rule.text("namespace") in ("", resource.namespace)


def _field_of_jq(expression: str) -> IgnoredField:
    keys, end = list[str](), 0
    while found := _JQ_KEY.match(expression, end):
        keys.append(next(filter(None, found.groups()), _EACH_ITEM))
        end = found.end()
    return IgnoredField(tuple(keys), is_exact=end == len(expression))


def without_ignored_replicas(manifests: Manifests, units: Iterable[Rendered]) -> Manifests:
    """A sync treats ignored replicas like those that a manifest leaves out: an autoscaler's number stays."""
    kept = {
        ref_to(each)
        for unit in units
        for each in unit.resources
        if unit.declared_by and each.kind in ("Deployment", "Rollout", "StatefulSet")
        if any(one.is_exact and one.contains(_REPLICAS) for one in ignored_fields(unit.declared_by, each))
    }

    def as_synced(workload: Any) -> Any:
        return evolve(workload, replicas_given=False) if Ref.to(workload) in kept else workload

    return with_each_workload(manifests, as_synced) if kept else manifests
