"""Refuses a pod or a template for the rules that depend on the version of Kubernetes, at the line of the field."""

from collections.abc import Iterable

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, Labels, PodSpec
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.decisions.admission.pod_validation import (
    InvalidField,
    invalid_in_pod,
    invalid_in_template,
)
from clusterproof.models.kubernetes.manifests.containers import read_container_amounts
from clusterproof.models.kubernetes.manifests.fields import Fields


def refuse_invalid_template(spec: Fields, read: PodSpec) -> None:
    """Raise ManifestError if the API server refuses the workload. A template gets no default requests."""
    if version := spec.document.kubernetes_version:
        written = evolve(
            read,
            requests=read.stated.requests,
            containers=tuple(map(_as_written, spec.items("containers"), read.containers)),
            init_containers=tuple(map(_as_written, spec.items("initContainers"), read.init_containers)),
        )
        _refuse(spec, invalid_in_template(written, version), version)


def refuse_invalid_pod(spec: Fields, read: PodSpec, labels: Labels) -> None:
    """Raise ManifestError if the API server refuses a pod without a controller."""
    if version := spec.document.kubernetes_version:
        _refuse(spec, invalid_in_pod(read, labels, version), version)


def _as_written(fields: Fields, container: Container) -> Container:
    return evolve(container, requests=read_container_amounts(fields.fields_or_empty("resources"), "requests"))


def _refuse(spec: Fields, invalid: Iterable[InvalidField], version: str) -> None:
    """Source of the rules for fields that are not modelled: validatePodResources"""
    for each in invalid:
        *parents, name = each.path
        fields = spec
        for step, following in zip(parents, each.path[1:], strict=True):
            if isinstance(step, str):
                fields = fields.items(step)[following] if isinstance(following, int) else fields.fields_or_empty(step)
        fields.fail(str(name), each.why)
    if has(version, "PodLevelResources") and (resources := spec.fields("resources")) is not None:
        if spec.fields_or_empty("os").text("name", "") == "windows":
            spec.fail("resources", "is not allowed for a Windows pod; write the amounts in its containers")
        if resources.items("claims"):
            resources.fail("claims", "is not allowed for a whole pod; write the claims in its containers")
