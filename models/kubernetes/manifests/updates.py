"""The updates of existing objects that the API server refuses, and those that the model does not support."""

from collections.abc import Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Any

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.written import POD_DEFAULTS, Defaults, WrittenObject, is_part_of
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.immutable_fields import IMMUTABLE_FIELDS, requested_storage

_JOB = {
    "completions": "completions",
    "indexed": "completionMode",
    "backoff_limit_per_index": "backoffLimitPerIndex",
    "pod_failure_policy": "podFailurePolicy",
    "success_policy": "successPolicy",
    "selector": "selector",
    "template": "template",
}
"""The constant fields of a Job. Elastic Indexed Jobs, and new templates of suspended ones, are also refused here."""
_MUTABLE_WHILE_SUSPENDED = ("nodeAffinity", "nodeSelector", "resources", "schedulingGates", "tolerations")
"""Resources may change only behind a feature gate, which is assumed to be on."""

IMMUTABLE_IN_MODEL: Mapping[str, Mapping[str, str]] = {
    "CronJob": {"schedule": "spec.schedule"}
    | {f"job.{name}": f"spec.jobTemplate.spec.{path}" for name, path in _JOB.items()},
    "Job": {name: f"spec.{path}" for name, path in _JOB.items()},
    "Pod": {"spec": "spec"},
    "ReplicaSet": {"template": "spec.template", "min_ready_seconds": "spec.minReadySeconds"},
}
"""The fields that cannot change in a check, by kind, each with its path."""


@frozen
class RefusedUpdate:
    """An update that the API server refuses because of one field."""

    old: WrittenObject
    new: WrittenObject
    path: str
    instead: str = ""
    """What to write instead; empty for the same value."""


def refused_updates(before: Manifests, after: Manifests, version: str) -> Iterator[RefusedUpdate]:
    """The updates that the API server of a Kubernetes version refuses, if the objects of `before` exist."""
    exists, was_read, is_read = {each.key: each for each in before.written}, _read_objects(before), _read_objects(after)
    for new in after.written:
        if (old := exists.get(new.key)) is None:
            continue
        for field in IMMUTABLE_FIELDS.get(new.key[:2], ()):
            if field.is_refused(old, new, version):
                yield RefusedUpdate(old, new, field.path, field.instead)
        if _class_without_expansion(old, new, after.written):
            yield RefusedUpdate(old, new, "spec.resources.requests", "allowVolumeExpansion in its StorageClass")
        if new.kind == "Job" and new.key[1:] in was_read.keys() & is_read.keys():
            paths = _fixed_in_job(old, new, was_read[new.key[1:]], is_read[new.key[1:]])
            yield from (RefusedUpdate(old, new, path, "another name for the Job") for path in paths)


def keeps_rolling_update(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether server-side apply fails for a change to Recreate or OnDelete: it removes only what it has written.

    A stored object does not say who wrote its rolling update, so one with the default values counts as unwritten.
    A null in the new version removes only the fields that the old one has written. Source: kube-apiserver 1.34
    """
    if new.key[:2] == ("apps", "Deployment"):
        field = "spec.strategy"
        defaults: Defaults = {"maxSurge": "25%", "maxUnavailable": "25%"}
        filled = ["maxSurge", "maxUnavailable"]
        has_block = True
    elif new.key[:2] == ("apps", "StatefulSet"):
        field = "spec.updateStrategy"
        defaults = {"partition": 0, "maxUnavailable": 1}
        filled = ["partition"]
        # The API server adds the block only if no type is written.
        has_block = old.has(f"{field}.rollingUpdate") if old.is_stored else not old.value(f"{field}.type")
    else:
        return False
    before, after = (each.value(f"{field}.type") in ("OnDelete", "Recreate") for each in (old, new))
    block = f"{field}.rollingUpdate"
    if old.is_stored:
        is_written = old.value(block, defaults) is not None
    else:
        is_written = all(old.has(f"{block}.{each}") for each in filled) if new.has(block) else old.has(block)
    return after and not before and has_block and not is_written


def _fixed_in_job(old: WrittenObject, new: WrittenObject, was_read: Any, as_read: Any) -> Iterator[str]:
    """The changed fields of a Job that may not change. Source: pkg/apis/batch/validation (ValidateJobSpecUpdate)"""
    is_elastic = as_read.indexed and as_read.completions == as_read.parallelism
    if old.value("spec.completions") and not (old.is_stored or old.has("spec.parallelism")):
        as_read = evolve(as_read, completions=new.value("spec.completions"))  # parallelism stays, so it gets no default
    for path in _changed("Job", was_read, as_read):
        is_moved = path == "spec.template" and was_read.suspend and _runs_the_same(old, new)
        may_change = (path == "spec.completions" and is_elastic) or is_moved
        is_default = (
            is_part_of(new.value(path), old.value(path)) if old.is_stored else not (old.has(path) or new.has(path))
        )
        if not (may_change or is_default):
            yield path


def _runs_the_same(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether two Jobs' pods differ only in where they run and in their resources, as a suspended Job's may."""

    def fixed(value: object) -> object:
        if isinstance(value, dict):
            return {name: fixed(each) for name, each in value.items() if name not in _MUTABLE_WHILE_SUSPENDED}
        return [*map(fixed, value)] if isinstance(value, list) else value

    before, after = (fixed(each.value("spec.template.spec", POD_DEFAULTS)) for each in (old, new))
    return is_part_of(after, before) and (old.is_stored or is_part_of(before, after))


def refuse_changed_fields(applied: Sequence[Manifests], version: str) -> None:
    """Raises ManifestError for the first changed field that must stay the same.

    applied: manifests that are applied one after the other.
    version: the Kubernetes version.
    """
    if len(applied) <= 1:  # one version has each object once
        return
    exists: dict[tuple[str, str, str, str], tuple[WrittenObject, Any]] = {}
    for manifests in applied:
        read = _read_objects(manifests)
        for new in manifests.written:
            as_read = read.get((new.kind, new.metadata.namespace, new.metadata.name))
            if new.key in exists:
                old, was_read = exists[new.key]
                _refuse_immutable(old, new, version)
                _refuse_growth(old, new, manifests.written)
                if as_read is not None and was_read is not None:
                    _refuse_unsupported(old, new, was_read, as_read)
            exists[new.key] = new, as_read


def _read_objects(manifests: Manifests) -> dict[tuple[str, str, str], Any]:
    """The objects with fields that cannot change in a check, by kind, namespace and name."""
    return {
        (kind, each.metadata.namespace, each.metadata.name): each
        for kind in IMMUTABLE_IN_MODEL
        for each in manifests.of_kinds(kind)
    }


def _refuse_immutable(old: WrittenObject, new: WrittenObject, version: str) -> None:
    for field in IMMUTABLE_FIELDS.get(new.key[:2], ()):
        if field.is_refused(old, new, version):
            says = f"may not be changed once the {new.kind} exists ({old.place(field.path)})"
            instead = field.instead or f"the same {field.path.rpartition('.')[2]}"
            raise _error(new, field.path, f"{says}; write {instead}")


def _refuse_growth(old: WrittenObject, new: WrittenObject, written: Sequence[WrittenObject]) -> None:
    if (found := _class_without_expansion(old, new, written)) is not None:
        says = f"StorageClass/{found.metadata.name} does not set allowVolumeExpansion ({found.place('kind')})"
        raise _error(new, "spec.resources.requests", f"may not grow: {says}; write what it was")


def _class_without_expansion(
    old: WrittenObject, new: WrittenObject, written: Sequence[WrittenObject]
) -> WrittenObject | None:
    """The storage class that keeps a claim from growing. A class that is not in the files is assumed to allow it.

    Source: plugin/pkg/admission/storage/persistentvolume/resize/admission.go
    """
    if new.kind != "PersistentVolumeClaim" or (requested_storage(new) or 0) <= (requested_storage(old) or 0):
        return None
    named = new.value("spec.storageClassName")
    classes = (each for each in written if each.kind == "StorageClass" and each.metadata.name == named)
    return next((each for each in classes if each.value("allowVolumeExpansion") is not True), None)


def _refuse_unsupported(old: WrittenObject, new: WrittenObject, was_read: object, as_read: object) -> None:
    for path in _changed(new.kind, was_read, as_read):
        if new.kind == "Job" and not (old.has(path) or new.has(path)):
            continue  # the API server has set a default, and kubectl apply leaves it alone
        says = f"differs from the {new.kind} that exists ({old.place(path)}), and cannot be changed here"
        raise _error(new, path, f"{says}; write what it was")


def _changed(kind: str, old: object, new: object) -> Iterator[str]:
    fields = IMMUTABLE_IN_MODEL[kind]
    return (path for name, path in fields.items() if attrgetter(name)(old) != attrgetter(name)(new))


def _error(new: WrittenObject, path: str, message: str) -> ManifestError:
    return ManifestError(new.source.file, new.line(path), path, message)
