"""Finds the values that a kustomization puts into Secrets, because kustomize quotes its input in errors."""

from __future__ import annotations

from clusterproof.checker.inputs.repository.kustomizations import Kustomization
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.models.kubernetes.manifests.resources import Resource


def learn_secrets(workspace: Workspace, kustomization: Kustomization) -> None:
    """Remember the values in the generators and patches of a kustomization."""
    for generator in kustomization.written.items("secretGenerator"):
        learn_generator(workspace, kustomization, generator)
    for key in ("patches", "patchesJson6902", "patchesStrategicMerge"):
        for entry in kustomization.written.items(key):
            patches = kustomization.documents_in(entry, workspace)
            workspace.secrets.learn(patches)
            for operation in (each for patch in patches for each in patch.items()):
                if (
                    operation.text("path").startswith(("/data", "/stringData"))
                    and entry.text("target", "kind") == "Secret"
                ):
                    workspace.secrets.add_all(operation.part("value"))


def learn_generator(workspace: Workspace, kustomization: Kustomization, generator: Resource) -> None:
    """Remember the values of a generator of Secrets. A line without `=` is a mistake, and counts as a value."""

    def text_of(entry: Resource) -> str:
        file = kustomization.files.get(entry.text().split("=", 1)[-1])
        return workspace.text_or_nothing(file) if file else ""

    lines = [each.text() for each in generator.items("literals")]
    lines += (line for each in (*generator.items("envs"), generator.part("env")) for line in text_of(each).splitlines())
    for line in lines:
        workspace.secrets.add(line)
        workspace.secrets.add(line.partition("=")[2].strip("'\""))
    for each in generator.items("files"):
        workspace.secrets.add(text_of(each))
