"""The component that a drill writes for kustomize."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import yaml

from clusterproof.checker.k8s.drill.report.kustomize import Kustomization, component_files


def patch(namespace: str, **spec: object) -> dict[str, Any]:
    """Return a patch of the Deployment `web` in a namespace."""
    metadata = {"name": "web", "namespace": namespace}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec}


def written(*patches: dict[str, Any], included_by: Kustomization | None = None, others: Any = ()) -> list[Any]:
    """Return the target and the content of every patch that is written for one change."""
    fix = SimpleNamespace(rule="change", workload="Deployment/shop/web", patches=patches, resources=())
    files = component_files([fix], Path(), included_by or Kustomization(), others)
    component = yaml.safe_load(files[Path("kustomization.yaml")])
    return [(each["target"], yaml.safe_load(files[Path(each["path"])])) for each in component["patches"]]


def test_every_patch_of_a_change_is_kept() -> None:
    """A change with two patches is written as two files, which leave the namespace to the kustomization."""
    found = written(patch("shop", replicas=2), patch("shop", paused=False))

    assert [content["spec"] for _, content in found] == [{"replicas": 2}, {"paused": False}]
    assert [target for target, _ in found] == [{"kind": "Deployment", "name": "web"}] * 2
    assert all("namespace" not in content["metadata"] for _, content in found)


def test_an_object_with_a_namesake() -> None:
    """If the same name exists in two namespaces, the target of a patch has the namespace."""
    both = [
        SimpleNamespace(kind="Deployment", metadata=SimpleNamespace(name="web", namespace=namespace))
        for namespace in ("shop", "test")
    ]
    [(target, _)] = written(patch("shop", replicas=2), others=both)

    assert target == {"kind": "Deployment", "name": "web", "namespace": "shop"}


def test_names_that_the_kustomization_changes(tmp_path: Path) -> None:
    """A patch names its object without the prefix and suffix, because the kustomization adds them later."""
    file = tmp_path / "kustomization.yaml"
    file.write_text("resources: [base]\nnamePrefix: w\nnameSuffix: b\n")
    [(target, _)] = written(patch("shop"), included_by=Kustomization.read(file))

    assert target["name"] == "e"
