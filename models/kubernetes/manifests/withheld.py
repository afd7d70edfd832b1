"""Withholds the free texts of a live object that nothing reads, because people put passwords into them.

Keys stay, since readers ask whether they exist. A text becomes a short digest, by which `--from` notices a change.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from typing import Any

from clusterproof.models.kubernetes.manifests.credentials import CREDENTIAL_MARK, with_one_mask
from clusterproof.models.kubernetes.manifests.endless_commands import is_server, waits_for_ever
from clusterproof.models.kubernetes.manifests.hooks import is_hook
from clusterproof.models.kubernetes.manifests.provisioners import parameters_read
from clusterproof.models.kubernetes.manifests.routes import GATEWAY_ROUTES
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

DIGITS = 4
"""So few that countless texts have the same digest. It still confirms the guess of a short text."""

_ANNOTATIONS_READ = (
    "alb.ingress.kubernetes.io/actions.",
    "alb.ingress.kubernetes.io/target-type",
    "argocd.argoproj.io/hook",
    "argocd.argoproj.io/sync-",
    "cloud.google.com/neg",
    "clusterproof/",
    "container.apparmor.security.beta.kubernetes.io/",
    "helm.sh/",
    "kubernetes.io/enforce-mountable-secrets",
    "kubernetes.io/ingress.class",
    "kustomize.toolkit.fluxcd.io/",
    "service.beta.kubernetes.io/aws-load-balancer-nlb-target-type",
    "service.beta.kubernetes.io/aws-load-balancer-type",
)
"""The prefixes of the annotations whose value is read, and is more than a switch or a count."""
_SWITCH_OR_COUNT = re.compile(r"true|false|[0-9]{0,3}", re.IGNORECASE)

_FREE_TEXT = frozenset({"gitRepo", "httpHeaders", "mountOptions", "options", "postStart", "url", "volumeAttributes"})
"""The fields of built-in kinds that Kubernetes only hands on to another program."""
_LABELS = frozenset({"labels", "matchLabels", "nodeSelector", "selector"})
"""Users choose the keys in these, so a key there is no field."""


def _whole(*names: str) -> dict[str, Parts]:
    return dict.fromkeys(names, True)


_RULES: Parts = {"matches": _whole("path"), "backendRefs": _whole("group", "kind", "name", "namespace")}
_MESH_RULES: Parts = {"match": _whole("uri"), "route": _whole("destination")}
_SPECS_READ: Mapping[str, Parts] = {
    **dict.fromkeys(GATEWAY_ROUTES, _whole("hostnames", "parentRefs") | {"rules": _RULES}),
    "Gateway": _whole("gatewayClassName", "listeners", "selector", "servers"),
    "Rollout": _whole("selector", "template", "workloadRef"),
    "Route": _whole("alternateBackends", "host", "path", "port", "to"),
    "ScaledObject": _whole("advanced", "scaleTargetRef"),
    "VirtualService": _whole("gateways", "hosts") | dict.fromkeys(("http", "tcp", "tls"), _MESH_RULES),
}
"""The parts of custom kinds whose texts are read."""


def digest_of(text: str) -> str:
    """What stands for a withheld text."""
    return f"withheld-{hashlib.sha256(text.encode(errors='replace')).hexdigest()[:DIGITS]}"


def is_digest_of(digest: object, text: object) -> bool:
    """Whether a value stands for a withheld text, or is the same digest. Dumps of earlier releases have no marks."""
    if not (isinstance(digest, str) and isinstance(text, str) and digest.startswith("withheld-")):
        return False
    return digest.removesuffix(CREDENTIAL_MARK) in (digest_of(text), text)


def without_unread_texts(item: dict[str, Any]) -> dict[str, Any]:
    """A copy of an object with digests for the texts that nothing reads."""
    kind, annotations = item["kind"], item["metadata"].get("annotations", {})
    kept: dict[str, Any] = _without_free_text(item)
    if kind in _SPECS_READ and "spec" in item:
        kept["spec"] = _withheld(item["spec"], _SPECS_READ[kind])
    elif kind == "StorageClass" and "parameters" in item:
        read = (key for key in item["parameters"] if key.lower() in parameters_read())
        kept["parameters"] = _withheld(item["parameters"], _whole(*read))
    elif kind == "CronJob":
        _withhold_commands(kept["spec"]["jobTemplate"])
    elif kind == "Job" and not is_hook(annotations):  # the command of a hook names the Secrets that it fills
        _withhold_commands(kept)
    marked: dict[str, Any] = _marked(kept, item, with_one_mask(item, ""))
    return marked


def _marked(kept: Any, value: Any, masked: Any) -> Any:
    """What is kept of a value, with a mark on the digests of those texts that have a credential."""
    if value == masked:
        return kept
    if isinstance(kept, dict):
        return {key: _marked(each, value[key], masked.get(key)) for key, each in kept.items()}
    if isinstance(kept, list):
        return [*map(_marked, kept, value, masked)]
    return kept if kept == value else f"{kept}{CREDENTIAL_MARK}"


def _without_free_text(value: Any, field: str = "") -> Any:
    if field in _FREE_TEXT:
        return _withheld(value, {})
    if isinstance(value, list):
        return [_without_free_text(each) for each in value]
    if not isinstance(value, dict) or field in _LABELS:
        return value
    if field == "annotations":
        return _withheld(value, _whole(*(key for key in value if key.startswith(_ANNOTATIONS_READ))))
    return {key: _without_free_text(each, key) for key, each in value.items()}


def _withheld(value: Any, read: Parts) -> Any:
    """A value with digests for all texts outside some parts."""
    if isinstance(read, bool):
        return _without_free_text(value)
    if isinstance(value, list):
        return [_withheld(each, read) for each in value]
    if isinstance(value, dict) and not _is_host_header(value):
        return {key: _withheld(each, read.get(key, {})) for key, each in value.items()}
    return digest_of(value) if isinstance(value, str) and not _SWITCH_OR_COUNT.fullmatch(value) else value


def _is_host_header(value: Mapping[str, Any]) -> bool:
    """A route may name its address in this way."""
    return value.keys() <= {"name", "type", "value"} and str(value.get("name")).lower() == "host"


def _withhold_commands(job: dict[str, Any]) -> None:
    """The command of a Job is read only to tell whether it ends. It stays if its digests would tell otherwise."""
    pod = job["spec"]["template"]["spec"]
    for container in (*pod.get("initContainers", ()), *pod["containers"]):
        digests = {key: _withheld(container[key], {}) for key in ("command", "args") if key in container}
        if _never_ends(container | digests) == _never_ends(container):
            container.update(digests)


def _never_ends(container: Mapping[str, Any]) -> bool:
    command, arguments = container.get("command", ()), container.get("args", ())
    name, image = container["name"], container.get("image", "")
    return waits_for_ever((*command, *arguments)) or is_server(name, image, command, arguments)
