"""The documents in which clients look up the version, the groups and the resources."""

import re
from collections.abc import Sequence

from clusterproof.models.kubernetes.api.rest.errors import no_such_path
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.schemas import built_in
from clusterproof.models.kubernetes.api.rest.values import Body


def discovery_document(path: str, kinds: Sequence[Kind]) -> Body:
    """The answer to a GET of `version`, `api`, `apis`, a group or an API version. Raises StatusError."""
    rest = path.partition("/")[2]
    if path == "version":
        return dict(built_in()["version"])
    if path == "api":
        addresses = [{"clientCIDR": "0.0.0.0/0", "serverAddress": "127.0.0.1:443"}]
        return {"kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs": addresses}
    if path == "apis":
        groups = dict.fromkeys(kind.group for kind in kinds if kind.group)
        return {"kind": "APIGroupList", "apiVersion": "v1", "groups": [_group(name, kinds) for name in groups]}
    if resources := [entry for kind in kinds if kind.api_version == rest for entry in kind.discovery]:
        return {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": rest, "resources": resources}
    if any(kind.group == rest for kind in kinds):
        return {"kind": "APIGroup", "apiVersion": "v1", **_group(rest, kinds)}
    raise no_such_path()


def _group(name: str, kinds: Sequence[Kind]) -> Body:
    served = sorted({kind.version for kind in kinds if kind.group == name}, key=_priority)
    versions = [{"groupVersion": f"{name}/{version}", "version": version} for version in served]
    return {"name": name, "versions": versions, "preferredVersion": versions[0]}


def _priority(version: str) -> tuple[int, int, int, str]:
    """Stable versions come first, then beta and alpha, the newest first. Source: CompareKubeAwareVersionStrings"""
    found = re.fullmatch(r"v(\d+)(?:(beta|alpha)(\d+))?", version)
    if found is None:
        return 3, 0, 0, version
    return (None, "beta", "alpha").index(found[2]), -int(found[1]), -int(found[3] or 0), version
