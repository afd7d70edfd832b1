"""The fields of manifests that a setting such as `--set deployment/web.replicas=4` overrides."""

from collections.abc import Iterable, Mapping
from typing import Any

from clusterproof.checker.request.object_names import KINDS
from clusterproof.checker.request.request import Request


def parts_of_key(key: str) -> tuple[str, str, str]:
    """The kind, the name and the field in the key of a parameter."""
    written, _, rest = key.partition("/")
    name, _, field = rest.rpartition(".")
    return KINDS.get(written.lower(), written).lower(), name, field


def hiding_parameter(request: Request, patch: Mapping[str, Any]) -> str:
    """The setting that overrides a field of a patch, such as deployment/web.replicas; empty if there is none."""
    spec, metadata = patch.get("spec", {}), patch["metadata"]
    strategy = spec.get("strategy") or spec.get("updateStrategy") or {}
    fields = {*spec, *(strategy.get("rollingUpdate") or ())}
    names = metadata["name"], f"{metadata.get('namespace', 'default')}/{metadata['name']}"
    for key in request.settings:
        kind, name, field = parts_of_key(key)
        if kind == patch["kind"].lower() and name in names and field in fields:
            return key
    return ""


def overriding(request: Request, patches: Iterable[Mapping[str, Any]]) -> str:
    """The sentence that a report has instead of the edits of some patches, if a setting hides one; else empty."""
    key = next(filter(None, (hiding_parameter(request, each) for each in patches)), "")
    return key and f"The setting {key} overrides the manifest, so change or remove that setting."
