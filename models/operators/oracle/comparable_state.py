"""Normalises the objects and services of a world for comparison, by removing their bookkeeping."""

import ast
import base64
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.operators.api_server import Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.patterns import Difference
from clusterproof.models.operators.steps.configuration import runs_containers
from clusterproof.models.operators.steps.workloads import BECOME_READY, NODE, REVISION_ANNOTATION
from clusterproof.models.operators.world import PODS, VERSION, World, is_being_deleted

OLD_CONFIGURATION = "oldConfiguration"
"""An added field of a pod or a workload: the ConfigMaps and Secrets that have changed since its start.

Each has the value True if the pod cannot see the change, and False if the kubelet updates its files.
"""

_BOOKKEEPING = ("resourceVersion", "generation", "creationTimestamp", "managedFields", "deletionGracePeriodSeconds")
_KOPF_ANNOTATION = re.compile(r"kopf\.zalando\.org/|/(last-handled-configuration|kopf-managed|touch-dummy)")
_ALLOCATED = re.compile(r'"(nodePort|healthCheckNodePort)": ?\d+')


def comparable_state(m: Model, w: World) -> tuple[Body, Body]:
    """The objects and services by title and, separately, the statuses of the user's objects."""
    things: Body = {}
    statuses: Body = {}
    services = [each for each in w.objects if each.resource == "services"]
    addresses = {each.body()["spec"].get("clusterIP"): f"<address of {each.name}>" for each in services}
    edits = [each for each in m.script[: w.done] if each.verb == "edit"]
    for stored in w.objects:
        title, body = m.title(stored.key), body_of(m, _without_allocations(stored, addresses))
        for name in (name for key, name in w.results if key == stored.key):
            body.get("status", {}).pop(name, None)  # whether those handlers ran at all depends on the timing
        has_status_edit = any(each.targets(stored.key) and "status" in each.body for each in edits)
        if stored.resource in BECOME_READY and (has_status_edit or is_being_deleted(stored)):
            body.pop("status", None)  # it depends on whether that came before the kubelet or the controller
        if runs_containers(m, stored):
            uses = sorted(each.use for each in w.old_configurations if each.pod == stored.key)
            copied = {each.source for each in uses if each.is_copy}
            body[OLD_CONFIGURATION] = {m.title(each.source): each.source in copied for each in uses}
        if stored.key in w.applied:
            statuses[title] = {"status": body.pop("status", {})}
        elif body.get("status") == {}:
            del body["status"]
        if things.setdefault(title, body) is not body:
            raise SpecError(f"objects of two groups are called {title}, but only after a fault or a race")
    things |= {service.title: fields_of(written) for service, written in zip(m.services, w.outside, strict=True)}
    return _without_ignored(things, "", m.ignored), _without_ignored(statuses, "", m.ignored)


def old_source(difference: Difference) -> str:
    """The ConfigMap or Secret whose version in a pod makes a difference; empty for any other difference."""
    return difference.path[2] if difference.path[1:2] == (OLD_CONFIGURATION,) else ""


def removed_fields(m: Model, w: World) -> Iterator[tuple[tuple[str, ...], str]]:
    """The places in a world at rest that look like bookkeeping but may be the operator's work, each with its kind."""
    for stored in (each for each in w.objects if not is_ignored(m.title(each.key), m.ignored)):
        for name in _ALLOCATED.findall(stored.text):
            yield (m.title(stored.key),), f"its {name}"
        if VERSION.search(str(body_of(m, stored))):
            yield (m.title(stored.key),), "a resourceVersion that it records"
        for name in (name for key, name in w.results if key == stored.key):
            yield (m.title(stored.key), "status", name), "the result of a handler"
        for name, value in stored.body()["metadata"].get("annotations", {}).items():
            if _looks_like_progress(m, value) and not _KOPF_ANNOTATION.search(name):
                yield (m.title(stored.key), "metadata", "annotations", name), "taken for kopf's progress"


def _looks_like_progress(m: Model, annotation: str) -> bool:
    return m.is_kopf and '"retries":' in annotation


def _without_allocations(stored: Stored, addresses: dict[str | None, str]) -> Stored:
    """Replace versions, addresses and ports by placeholders. They depend on the order of writes."""
    text = _ALLOCATED.sub(r'"\1": 0', VERSION.sub("<version>", stored.text))
    for address, name in addresses.items():
        if address and address != "None":
            text = re.sub(rf"\b{re.escape(address)}\b", name, text)
    return stored._replace(text=text)


def body_of(m: Model, stored: Stored) -> Body:
    """An object without the bookkeeping of the API server and kopf, and with the data of a Secret decoded."""
    body = stored.body()
    metadata, status = body["metadata"], body.get("status")
    if isinstance(status, dict):
        if m.is_kopf:
            status.pop("kopf", None)
        if "observedGeneration" in status:
            status["observedGeneration"] = (
                "current" if status["observedGeneration"] == metadata.get("generation") else "old"
            )
    for name in _BOOKKEEPING:
        metadata.pop(name, None)
    if "deletionTimestamp" in metadata:
        metadata["deletionTimestamp"] = "set"
    if stored.resource == "deployments.apps":
        metadata.get("annotations", {}).pop(REVISION_ANNOTATION, None)
    if stored.resource == PODS and body["spec"].get("nodeName") == NODE:
        del body["spec"]["nodeName"]
    annotations = metadata.pop("annotations", {}).items()
    if kept := {k: v for k, v in annotations if not (_KOPF_ANNOTATION.search(k) or _looks_like_progress(m, v))}:
        metadata["annotations"] = kept
    if stored.resource == "secrets" and body.get("data"):
        body["data"] = {key: base64.b64decode(value).decode("latin-1") for key, value in body["data"].items()}
    return body


def fields_of(written: str) -> Body:
    """The public fields of a service, as JSON data."""
    return {name: _as_json(value) for name, value in ast.literal_eval(written).items() if not name.startswith("_")}


def _as_json(value: Any) -> Any:
    if isinstance(value, dict):
        return {str(key): _as_json(each) for key, each in value.items()}
    if isinstance(value, list | tuple | set):
        return [_as_json(each) for each in (sorted(value, key=repr) if isinstance(value, set) else value)]
    return value.decode("latin-1") if isinstance(value, bytes) else value


def is_ignored(place: str, patterns: tuple[str, ...]) -> bool:
    """Whether the user has excluded an object or a field. A bare kind stands for all its objects."""
    return any(fnmatchcase(place, each) or fnmatchcase(place, f"{each}/*") for each in patterns)


def may_stay(m: Model, path: tuple[str, ...]) -> bool:
    """Whether the user allows an object or a field, or one that contains it, to outlast its cause."""
    return any(is_ignored(place_at(path[:length]), m.may_stay) for length in range(1, len(path) + 1))


def place_at(path: tuple[str, ...]) -> str:
    """An object or a field as `ignore` and `may_stay` name it."""
    return ".".join(filter(None, path))


def compared_part(m: Model, stored: Stored | None) -> object:
    """What `ignore` leaves of an object, without its finalizers."""
    patterns = (*m.ignored, "*.metadata.finalizers")
    return _filled_parts(_without_ignored({m.title(stored.key): body_of(m, stored)} if stored else {}, "", patterns))


def _filled_parts(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    return {key: inner for key, each in value.items() if (inner := _filled_parts(each)) != {}}


def _without_ignored(value: Any, place: str, patterns: tuple[str, ...]) -> Any:
    if patterns and isinstance(value, list):
        return [_without_ignored(each, place, patterns) for each in value]
    if not (patterns and isinstance(value, dict)):
        return value
    places = {key: f"{place}.{key}" if place else key for key in value}
    return {
        key: _without_ignored(value[key], at, patterns) for key, at in places.items() if not is_ignored(at, patterns)
    }
