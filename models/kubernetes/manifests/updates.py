"""Refuses updates of existing objects that the API server refuses, or that the model does not support."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Any

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.immutable_fields import IMMUTABLE_FIELDS, requested_storage
from clusterproof.models.kubernetes.manifests.written import WrittenObject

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

IMMUTABLE_IN_MODEL: Mapping[str, tuple[str, Mapping[str, str]]] = {
    "CronJob": (
        "cron_jobs",
        {"schedule": "spec.schedule"} | {f"job.{name}": f"spec.jobTemplate.spec.{path}" for name, path in _JOB.items()},
    ),
    "Job": ("jobs", {name: f"spec.{path}" for name, path in _JOB.items()}),
    "Pod": ("pods", {"spec": "spec"}),
    "ReplicaSet": ("replica_sets", {"template": "spec.template", "min_ready_seconds": "spec.minReadySeconds"}),
}
"""The fields that cannot change in a check, by kind: the attribute of `Manifests`, and the path of each field."""


def refuse_changed_fields(applied: Sequence[Manifests], version: str) -> None:
    """Raises ManifestError for the first changed field that must stay the same.

    applied: manifests that are applied one after the other.
    version: the Kubernetes version.
    """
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
        for kind, (field, _) in IMMUTABLE_IN_MODEL.items()
        for each in getattr(manifests, field)
    }


def _refuse_immutable(old: WrittenObject, new: WrittenObject, version: str) -> None:
    for field in IMMUTABLE_FIELDS.get(new.key[:2], ()):
        if field.is_refused(old, new, version):
            says = f"may not be changed once the {new.kind} exists ({old.place(field.path)})"
            instead = field.instead or f"the same {field.path.rpartition('.')[2]}"
            raise _error(new, field.path, f"{says}; write {instead}")


def _refuse_growth(old: WrittenObject, new: WrittenObject, written: Sequence[WrittenObject]) -> None:
    """A claim grows only if its storage class allows that; a class that is not in the files is assumed to.

    Source: plugin/pkg/admission/storage/persistentvolume/resize/admission.go
    """
    if new.kind != "PersistentVolumeClaim" or requested_storage(old) == requested_storage(new):
        return
    named = new.value("spec.storageClassName")
    classes = (each for each in written if each.kind == "StorageClass" and each.metadata.name == named)
    for each in classes:
        if each.value("allowVolumeExpansion") is not True:
            says = f"may not grow: StorageClass/{named} does not set allowVolumeExpansion ({each.place('kind')})"
            raise _error(new, "spec.resources.requests", f"{says}; write what it was")


def _refuse_unsupported(old: WrittenObject, new: WrittenObject, was_read: object, as_read: object) -> None:
    for path in _changed(new.kind, was_read, as_read):
        if new.kind == "Job" and not (old.has(path) or new.has(path)):
            continue  # the API server has set a default, and kubectl apply leaves it alone
        says = f"differs from the {new.kind} that exists ({old.place(path)}), and cannot be changed here"
        raise _error(new, path, f"{says}; write what it was")


def _changed(kind: str, old: object, new: object) -> Iterator[str]:
    _, fields = IMMUTABLE_IN_MODEL[kind]
    return (path for name, path in fields.items() if attrgetter(name)(old) != attrgetter(name)(new))


def _error(new: WrittenObject, path: str, message: str) -> ManifestError:
    return ManifestError(new.source.file, new.line(path), path, message)
