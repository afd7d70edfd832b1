"""A fix of an application: the changed objects for the simulation, and the YAML for the user."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import attrs

from clusterproof.checker.drill.plan.argo_rollouts import API_VERSION
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import (
    FIELDS,
    Workload,
    full_name,
    kind_of,
    template_of,
    with_template,
)
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api as objects

Yaml = Mapping[str, Any]


@frozen(kw_only=True, eq=False)
class Fix:
    """One fix, applied to one application."""

    application: Application
    """The application after the fix."""
    patches: tuple[Yaml, ...] = ()
    """A strategic merge patch for each existing object, for kustomize."""
    resources: tuple[Yaml, ...] = ()
    """The new objects."""
    shown: Yaml
    """The YAML that the report shows. It is the same for similar workloads."""
    cause: str = ""
    """Replaces the cause of the FixRule, unless it is empty."""
    what_to_do: str = ""
    """Replaces `what_to_do` of the FixRule, unless it is empty."""
    evidence: str = ""
    """The reason why the fix is safe for this workload, if it is not safe for all."""
    question: str = ""
    """A question for the user. The fix does harm unless the answer is yes, so `--write-fixes` skips it."""


def head_of(api_version: str, kind: str, name: str, namespace: str = "") -> dict[str, Any]:
    """The first fields of a patch or a new object. The default namespace is left out."""
    metadata = {"name": name} if namespace in ("", "default") else {"name": name, "namespace": namespace}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata}


def requirement_yaml(requirement: objects.Requirement) -> dict[str, Any]:
    """An expression of a selector as YAML."""
    values = {"values": list(requirement.values)} if requirement.values else {}
    return {"key": requirement.key, "operator": requirement.operator, **values}


def with_changed(application: Application, workload: Workload, changed: Workload) -> Application:
    """The application with one workload changed."""
    found: dict[str, Any] = {
        field: tuple(changed if full_name(each) == full_name(workload) else each for each in all_of_kind)
        for field in FIELDS
        if (all_of_kind := getattr(application.manifests, field))
    }
    return attrs.evolve(application, manifests=attrs.evolve(application.manifests, **found))


def changed_spec(application: Application, workload: Workload, changed: Workload, spec: Yaml) -> Fix:
    """A fix of the workload's own spec. spec: the changed fields, as YAML.

    A Rollout gets no patch for a list, because kustomize would replace the whole list of a custom kind.
    """
    kind, metadata = kind_of(workload), workload.metadata
    api_version = {"Pod": "v1", "Rollout": API_VERSION}.get(kind, "apps/v1")
    patch = {**head_of(api_version, kind, metadata.name, metadata.namespace), "spec": spec}
    patches = () if isinstance(workload, objects.Rollout) and _has_list(spec) else (patch,)
    return Fix(application=with_changed(application, workload, changed), patches=patches, shown={"spec": spec})


def _has_list(yaml: Any) -> bool:
    return isinstance(yaml, list) or (isinstance(yaml, Mapping) and any(map(_has_list, yaml.values())))


def changed_template(application: Application, workload: Workload, spec: objects.PodSpec, written: Yaml) -> Fix:
    """A fix of the pod spec. written: the changed fields, as YAML."""
    template = attrs.evolve(template_of(workload), spec=spec)
    yaml = written if isinstance(workload, objects.Pod) else {"template": {"spec": written}}
    found = changed_spec(application, workload, with_template(workload, template), yaml)
    return attrs.evolve(found, shown=written)
