"""The kustomization that Flux or Argo CD puts around a folder."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from clusterproof.checker.inputs.repository.kustomizations import Kustomization, Kustomizations
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.yaml_tree import Entry, MapNode


def overlay(
    kustomizations: Kustomizations, folder: Path, resources: Sequence[str], spec: Resource, fields: Mapping[str, str]
) -> Kustomization:
    """A kustomization beside a folder, which exists only in memory.

    resources: paths relative to the folder.
    spec: the user's settings.
    fields: the name of each setting in spec, by its name in a kustomization.
    """
    beside = folder.parent / f".{folder.name}.overlay"

    def paths(texts: Sequence[str]) -> Resource:
        return Resource.of_value([os.path.relpath(folder / each, beside) for each in texts], spec.source)

    parts = {name: spec.part(own) for name, own in fields.items() if spec.value(own)}
    parts["resources"] = paths(resources)
    if spec.items("components"):
        parts["components"] = paths([each.text() for each in spec.items("components")])
    entries = {name: Entry(part.node.line, part.node) for name, part in parts.items()}
    found = Kustomization(beside, Resource(MapNode(entries, spec.node.line, size=0, height=0), spec.file))
    kustomizations.follow(found)
    return found
