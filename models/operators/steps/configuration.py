"""Records the ConfigMaps and Secrets that change while their pods keep running. No object shows what a pod has read.

Source: https://kubernetes.io/docs/concepts/configuration/configmap/#mounted-configmaps-are-updated-automatically
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from clusterproof.models.kubernetes.api.rest.values import Body, text_of, value_at
from clusterproof.models.operators.api_server import Key, Objects, Stored
from clusterproof.models.operators.world import OldConfiguration, World, find_object

CONFIGURATION = ("configmaps", "secrets")

_REFERENCES = {
    **dict.fromkeys(("configMap", "configMapRef", "configMapKeyRef"), "configmaps"),
    **dict.fromkeys(("secret", "secretRef", "secretKeyRef"), "secrets"),
    "persistentVolumeClaim": "persistentvolumeclaims",
}
"""The fields of a pod's spec that name an object, each with its resource."""


@lru_cache(2**10)
def used_by(stored: Stored) -> frozenset[Key]:
    """The ConfigMaps, Secrets and claims that a pod, or the template of a workload, names."""
    return frozenset(_named_in(stored.body().get("spec"), stored.namespace))


def read_only_at_start(pod: Stored) -> set[Key]:
    """The objects whose changes never reach a running container: those in variables, or mounted with a subPath."""
    spec = pod.body()["spec"]
    containers = [*spec["containers"], *spec.get("initContainers", ())]
    mounts = [mount for each in containers for mount in each.get("volumeMounts", ())]
    copied = {each["name"] for each in mounts if each.get("subPath") or each.get("subPathExpr")}
    return {*_named_in([containers, [e for e in spec.get("volumes", ()) if e["name"] in copied]], pod.namespace)}


def _named_in(value: Any, namespace: str) -> Iterator[Key]:
    if isinstance(value, dict):
        for field, inner in value.items():
            if field in _REFERENCES and isinstance(inner, dict):
                name = inner.get("name") or inner.get("secretName") or inner.get("claimName")
                yield _REFERENCES[field], namespace, str(name)
            yield from _named_in(inner, namespace)
    elif isinstance(value, list):
        for inner in value:
            yield from _named_in(inner, namespace)


@lru_cache(2**10)
def content_of(stored: Stored) -> str:
    """A hash of the data of a ConfigMap or a Secret."""
    body = stored.body()
    return hashlib.sha256(text_of([body.get("data") or {}, body.get("binaryData") or {}]).encode()).hexdigest()


def old_configurations(w: World, objects: Objects) -> frozenset[OldConfiguration]:
    """The value of `World.old_configurations` after a write, which leaves these objects.

    A real pod waits for a ConfigMap or a Secret that is missing at its start, so it gets the first version.
    """
    started_with: dict[tuple[Key, Key], str] = {}
    for pod in (each for each in w.objects if each.resource == "pods" and _keeps_running(each, objects)):
        for key in (each for each in used_by(pod) if each[0] in CONFIGURATION):
            known = (each.content for each in w.old_configurations if (each.pod, each.source) == (pod.key, key))
            old, new = find_object(w.objects, key), find_object(objects, key)
            if (content := next(known, old and content_of(old))) and content != (new and content_of(new)):
                started_with[pod.key, key] = content
    return frozenset(OldConfiguration(*keys, content) for keys, content in started_with.items())


def _keeps_running(pod: Stored, objects: Objects) -> bool:
    after = find_object(objects, pod.key)
    return after is not None and _running_images(pod) == _running_images(after) != ()


@lru_cache(2**10)
def _running_images(pod: Stored) -> tuple[str, ...]:
    """Another image restarts a container, which then reads its configuration again."""
    body: Body = pod.body()
    is_running = value_at(body, "status.phase") == "Running"
    return tuple(each.get("image", "") for each in body["spec"]["containers"]) if is_running else ()
