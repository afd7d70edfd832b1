"""Records the ConfigMaps and Secrets that change while their pods keep running. No object shows what a pod has read.

If workloads get no pods, each stands for its own.
Source: https://kubernetes.io/docs/concepts/configuration/configmap/#mounted-configmaps-are-updated-automatically
"""

import hashlib
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from clusterproof.models.kubernetes.api.rest.values import Body, text_of, value_at
from clusterproof.models.operators.api_server import Key, Objects, Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.world import CLAIMS, PODS, WITH_PODS, OldConfiguration, Use, World, find_object

_REFERENCES = {
    **dict.fromkeys(("configMap", "configMapRef", "configMapKeyRef"), "configmaps"),
    **dict.fromkeys(("secret", "secretRef", "secretKeyRef"), "secrets"),
    "persistentVolumeClaim": CLAIMS,
}
"""The fields of a pod's spec that name an object, each with its resource."""


def runs_containers(m: Model, stored: Stored) -> bool:
    """Whether an object is a pod, or a workload that stands for its pods."""
    return stored.resource == PODS or (stored.resource in WITH_PODS and not m.makes_pods)


@lru_cache(2**10)
def used_by(stored: Stored) -> frozenset[Key]:
    """The ConfigMaps, Secrets and claims that a pod, or the template of a workload, names."""
    return frozenset(key for key, _ in _named_in(stored.body().get("spec"), stored.namespace))


def _named_in(value: Any, namespace: str) -> Iterator[tuple[Key, tuple[str, ...]]]:
    """Each object with the keys that are read of it; none stands for all."""
    if isinstance(value, dict):
        for field, inner in value.items():
            if field in _REFERENCES and isinstance(inner, dict):
                name = inner.get("name") or inner.get("secretName") or inner.get("claimName")
                keys = tuple(each["key"] for each in inner.get("items") or [inner] if "key" in each)
                yield (_REFERENCES[field], namespace, str(name)), keys
            yield from _named_in(inner, namespace)
    elif isinstance(value, list):
        for inner in value:
            yield from _named_in(inner, namespace)


@lru_cache(2**10)
def _uses(stored: Stored) -> list[Use]:
    body, uses = stored.body(), list[Use]()
    spec = value_at(body, "spec.template.spec") or body["spec"]
    volumes = {each["name"]: each for each in spec.get("volumes", ())}
    for container in (*spec["containers"], *spec.get("initContainers", ())):
        start = _start_of(body, container)
        uses += (Use(start, *each, is_copy=True) for each in _named_in(container, stored.namespace))
        for mount in container.get("volumeMounts", ()):
            file = mount.get("subPath")
            for source, keys in _named_in(volumes.get(mount["name"]), stored.namespace):
                uses.append(Use(start, source, keys or ((file,) if file else ()), is_copy=bool(file)))
    return [each for each in uses if each.start]


def _start_of(body: Body, container: Body) -> str:
    """A text that changes if a container starts again; empty if it does not run. See `steps/workloads.py`."""
    status = body.get("status") or {}
    if body["kind"] == "Pod":
        return f"{container['name']} {container.get('image')}" if status.get("phase") == "Running" else ""
    if body["kind"] == "DaemonSet":
        return str(status.get("observedGeneration") or "")
    rollout = [status.get("currentRevision"), *(each.get("message") for each in status.get("conditions") or ())]
    return repr(rollout) if status.get("readyReplicas") else ""


@lru_cache(2**10)
def _content(stored: Stored | None, keys: tuple[str, ...]) -> str:
    """A hash of some keys of a ConfigMap or a Secret; empty if it has none of them."""
    body = stored.body() if stored else {}
    data = (body.get("data") or {}) | (body.get("binaryData") or {})
    read = {key: value for key, value in data.items() if key in keys or not keys}
    return hashlib.sha256(text_of(read).encode()).hexdigest() if read else ""


def old_configurations(m: Model, w: World, objects: Objects) -> frozenset[OldConfiguration]:
    """The value of `World.old_configurations` after a write, which leaves these objects.

    A real pod waits for data that is missing at its start, so it gets the first version.
    """
    known = {(each.pod, each.use): each.content for each in w.old_configurations}
    found: set[OldConfiguration] = set()
    for pod in (each for each in w.objects if runs_containers(m, each)):
        after = find_object(objects, pod.key)
        for use in (each for each in _uses(pod) if after and each in _uses(after)):
            first = known.get((pod.key, use)) or _content(find_object(w.objects, use.source), use.keys)
            if first and first != _content(find_object(objects, use.source), use.keys):
                found.add(OldConfiguration(pod.key, _workload_of(pod), use, first))
    return frozenset(found)


def _workload_of(pod: Stored) -> str:
    owners = pod.body()["metadata"].get("ownerReferences", ())
    return str(next((each["name"] for each in owners if each["apiVersion"] == "apps/v1"), pod.name))
