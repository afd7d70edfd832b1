"""Discovery: which groups, versions and kinds the API server has.

Source: staging/src/k8s.io/apiserver/pkg/endpoints/discovery
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource

VERBS = ("get", "list", "watch")


def discover(path: str, resources: Sequence[Resource], kubernetes_version: str) -> dict[str, Any] | None:
    """The document at a path; None if there is none."""
    if path == "/version":
        return _version(kubernetes_version)
    if path == "/api":
        return {"kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs": []}
    groups = {each.group: _group(each.group, resources) for each in resources if each.group}
    if path == "/apis":
        return {"kind": "APIGroupList", "apiVersion": "v1", "groups": [*groups.values()]}
    found = [each for each in resources if path == each.root]
    if found:
        listed = [*map(_resource, found)]
        return {
            "kind": "APIResourceList",
            "apiVersion": "v1",
            "groupVersion": found[0].api_version,
            "resources": listed,
        }
    group = groups.get(path.removeprefix("/apis/"))
    return None if group is None else {"kind": "APIGroup", "apiVersion": "v1", **group}


def _version(kubernetes_version: str) -> dict[str, Any]:
    major, minor = kubernetes_version.split(".")[:2]
    return {"major": major, "minor": minor, "gitVersion": f"v{major}.{minor}.0", "platform": "linux/amd64"}


def _group(group: str, resources: Sequence[Resource]) -> dict[str, Any]:
    versions = [
        {"groupVersion": f"{group}/{version}", "version": version}
        for version in dict.fromkeys(each.version for each in resources if each.group == group)
    ]
    return {"name": group, "versions": versions, "preferredVersion": versions[0]}


def _resource(each: Resource) -> dict[str, Any]:
    return {
        "name": each.plural,
        "singularName": each.singular,
        "namespaced": each.namespaced,
        "kind": each.kind,
        "verbs": VERBS,
        "shortNames": each.short_names,
        "categories": ["all"] if each.in_all else [],
    }
