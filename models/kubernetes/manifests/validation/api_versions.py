"""Judges an apiVersion and a kind that the recorded API server does not serve."""

import re
from collections.abc import Iterator

from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.api.rest.kinds import built_in_kinds
from clusterproof.models.kubernetes.api.rest.schemas import built_in
from clusterproof.models.kubernetes.manifests.validation.problem import Problem
from clusterproof.models.kubernetes.manifests.validation.unknown_names import misspelt

_WITHOUT_SUCCESSOR = {"PodSecurityPolicy": "use Pod Security Admission instead"}


def problems_of_kind(api_version: str, kind: str, minor: int) -> Iterator[Problem]:
    """Nothing for a kind that may be custom, or newer than the schema. minor: the version of the cluster."""
    group, _, version = api_version.rpartition("/")
    of_group = [each.kind for each in built_in_kinds() if each.group == group]
    served_in = built_in()["other-kinds"].get(f"{api_version} {kind}")
    if ("." in group and not of_group) or (served_in and minor <= max(served_in)):
        return
    namesakes = [each for each in built_in_kinds() if each.kind == kind]
    current = min(namesakes, key=lambda each: each.group != group, default=None)
    advice = f"write {current.api_version}" if current else _WITHOUT_SUCCESSOR.get(kind, "")
    # Only a higher version than the current one can still be added to a group.
    is_later = current and current.group == group and re.match(r"v\d", version) and version[:2] > current.version
    if advice or served_in:
        says = f"is not served for this kind by Kubernetes 1.{minor}; {advice or 'write a later version'}"
        yield Problem(("apiVersion",), says, Flaw.REMOVED_API, is_certain=not is_later)
    elif meant := misspelt(kind, of_group):
        yield Problem(("kind",), f"is unknown; did you mean {meant}?")
