"""Writes the fixes as a kustomize component, which a kustomization includes with one line."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.render.escape import file_stem
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

KUSTOMIZATION = "kustomization.yaml"


@frozen
class Kustomization:
    """The file that includes the component. It adds a prefix and a suffix to names, but only after all patches."""

    prefix: str = ""
    suffix: str = ""

    @classmethod
    def read(cls, file: Path) -> Kustomization:
        """The kustomization in a file that kustomize has accepted."""
        fields = yaml.load(read_text(file), yaml.BaseLoader) or {}  # noqa: S506 (it makes only strings)
        return cls(fields.get("namePrefix") or "", fields.get("nameSuffix") or "")

    def before(self, document: Mapping[str, Any]) -> dict[str, Any]:
        """A document with its name before the prefix and the suffix are added."""
        if document["kind"] == "Namespace":  # kustomize adds neither to it
            return dict(document)
        name = document["metadata"]["name"].removeprefix(self.prefix).removesuffix(self.suffix)
        return {**document, "metadata": {**document["metadata"], "name": name}}


def component_files(
    fixes: Sequence[ProposedFix],
    directory: Path,
    included_by: Kustomization,
    written_objects: Sequence[WrittenObject] = (),
) -> dict[Path, str]:
    """Return the files of the fixes, and the component that lists them.

    written_objects: all objects of the manifests, including those that are not drilled.
    """
    written: dict[Path, str] = {}

    def write(fix: ProposedFix, document: Mapping[str, Any]) -> str:
        name = file_stem(f"{len(written) + 1:02d}-{fix.rule}-{fix.workload}") + ".yaml"
        written[directory / name] = yaml_text(document)
        return name

    patches: list[dict[str, Any]] = []
    resources: list[str] = []
    for fix in fixes:
        for document in fix.patches:
            patch = included_by.before(document)
            target = _target(patch, _has_namesake(document, written_objects))
            metadata = {key: value for key, value in patch["metadata"].items() if key != "namespace"}
            path = write(fix, {**patch, "metadata": metadata})
            patches.append({"path": path, "target": target})
        resources += [write(fix, resource) for resource in map(included_by.before, fix.resources)]
    component: dict[str, Any] = {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component"}
    component |= {"resources": resources} if resources else {}
    component |= {"patches": patches} if patches else {}
    written[directory / KUSTOMIZATION] = yaml_text(component)
    return written


def _has_namesake(document: Mapping[str, Any], written_objects: Sequence[WrittenObject]) -> bool:
    """Whether objects of this kind and name are in several namespaces."""
    key = document["kind"], document["metadata"]["name"]
    found = (each.metadata for each in written_objects if (each.kind, each.metadata.name) == key)
    return len({metadata.namespace for metadata in found}) > 1


def _target(patch: Mapping[str, Any], with_namespace: bool) -> dict[str, str]:
    """The target of a patch. A common namespace is left out, because it may come from a kustomization."""
    target = {"kind": patch["kind"], "name": patch["metadata"]["name"]}
    if patch["kind"].endswith(("WebhookConfiguration", "Namespace")):  # it is in no namespace
        return target
    return {**target, "namespace": patch["metadata"].get("namespace", "default")} if with_namespace else target
