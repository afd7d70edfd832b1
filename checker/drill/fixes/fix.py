"""A fix: patches for the user's manifests. `patching.py` tries it by reading the patched objects."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clusterproof.checker.drill.plan.argo_rollouts import API_VERSION
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain.catalogue import Yaml
from clusterproof.models.kubernetes.setup.workloads import Workload, kind_of


@frozen(kw_only=True, eq=False)
class Fix:
    """One fix for one workload."""

    patches: tuple[Yaml, ...] = ()
    """A strategic merge patch for each existing object."""
    resources: tuple[Yaml, ...] = ()
    """The new objects."""
    shown: Yaml
    """The part of the patches that the report shows. It is the same for similar workloads."""
    can_be_written: bool = True
    """Whether kustomize can apply the patches. Otherwise they serve only for the trial."""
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


def head_of_workload(workload: Workload) -> dict[str, Any]:
    """The first fields of a patch for a workload."""
    kind, metadata = kind_of(workload), workload.metadata
    return head_of({"Pod": "v1", "Rollout": API_VERSION}.get(kind, "apps/v1"), kind, metadata.name, metadata.namespace)


def spec_fix(workload: Workload, spec: Yaml) -> Fix:
    """A fix of the workload's own spec. spec: the fields to change.

    A patch of a Rollout's list cannot be written, because kustomize would replace the whole list of a custom kind.
    """
    can_be_written = not (isinstance(workload, api.Rollout) and _has_list(spec))
    patch = {**head_of_workload(workload), "spec": spec}
    return Fix(patches=(patch,), shown={"spec": spec}, can_be_written=can_be_written)


def _has_list(yaml: Any) -> bool:
    return isinstance(yaml, list) or (isinstance(yaml, Mapping) and any(map(_has_list, yaml.values())))


def pod_fix(workload: Workload, spec: Yaml) -> Fix:
    """A fix of the workload's pod spec. spec: the fields to change."""
    whole = spec_fix(workload, spec if isinstance(workload, api.Pod) else {"template": {"spec": spec}})
    return Fix(patches=whole.patches, shown=spec, can_be_written=whole.can_be_written)


def object_fix(first: Yaml, *others: Yaml) -> Fix:
    """A fix of other objects than the workload, such as its budget. The report shows the first patch."""
    metadata = {key: value for key, value in first["metadata"].items() if key != "namespace"}
    shown = {key: value for key, value in first.items() if key != "apiVersion"} | {"metadata": metadata}
    return Fix(patches=(first, *others), shown=shown)
