"""Small repositories for tests: manifests, charts, and objects of Flux and Argo CD."""

import json
import shutil
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.guessing.search import read_folder
from clusterproof.checker.repository.workspace import Settings
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.manifests.load import load_objects

needs_helm = pytest.mark.skipif(not shutil.which("helm"), reason="needs helm on the PATH")
needs_kustomize = pytest.mark.skipif(not shutil.which("kustomize"), reason="needs kustomize on the PATH")

FLUX, HELM, SOURCE = (f"{name}.toolkit.fluxcd.io/v{n}" for name, n in (("kustomize", 1), ("helm", 2), ("source", 1)))
ARGO = "argoproj.io/v1alpha1"
OWN = {"kind": "GitRepository", "name": "flux-system"}
URL = "https://git.invalid/team/shop.git"


def workload(name: str, replicas: object = 1) -> str:
    """Return a Deployment, whose replicas stand in line 6, and its Service."""
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
spec:
  replicas: {replicas}
  selector:
    matchLabels:
      app: {name}
  template:
    metadata:
      labels:
        app: {name}
    spec:
      containers:
      - name: main
        image: example.org/main:1
        readinessProbe:
          tcpSocket:
            port: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: {name}
spec:
  selector:
    app: {name}
  ports:
  - port: 8080
"""


def budget(needed, version="v1"):
    """Return a budget for the workload `web`."""
    spec = f"{{minAvailable: {needed}, selector: {{matchLabels: {{app: web}}}}}}"
    return f"apiVersion: policy/{version}\nkind: PodDisruptionBudget\nmetadata: {{name: web}}\nspec: {spec}\n"


def chart(folder: str, name: str = "shop", more: str = "") -> dict[str, str]:
    """Return the files of a chart with one workload, named like the release and the chart."""
    template = workload("{{ .Release.Name }}-{{ .Chart.Name }}", "{{ .Values.web.replicas }}")
    return {
        f"{folder}/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n{more}",
        f"{folder}/values.yaml": "# defaults\nweb:\n  replicas: 1\n",
        f"{folder}/templates/web.yaml": template,
    }


def custom(api_version: str, kind: str, name: str, **spec: Any) -> str:
    """Return an object in the namespace `apps`."""
    metadata = json.dumps({"name": name, "namespace": "apps"})
    return f"---\napiVersion: {api_version}\nkind: {kind}\nmetadata: {metadata}\nspec: {json.dumps(spec)}\n"


def flux(name, path, **spec):
    """Return a Kustomization of Flux for a folder of the repository."""
    return custom(FLUX, "Kustomization", name, **{"path": path, "sourceRef": OWN, **spec})


def argo(name, path, **source):
    """Return an Application for a folder of the repository."""
    return custom(
        ARGO, "Application", name, source={"repoURL": URL, "path": path, **source}, destination={"namespace": name}
    )


def config_map(name, **data):
    """Return a ConfigMap in the namespace of the other objects."""
    return custom("v1", "ConfigMap", name).replace("spec: {}", f"data: {json.dumps(data)}")


def write(files: dict[str, str]) -> None:
    """Write files below the current folder."""
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def deployed(**settings: Any) -> Deployed:
    """Return the units of the current folder."""
    return read_folder(Path(), Settings(**{"programs": True, **settings}))


def read(files: dict[str, str], **settings: Any) -> Manifests:
    """Write files, and return what the current folder deploys."""
    write(files)
    return load_objects(["."], folders={".": deployed(**settings).contents}, keep_going=True)


def replicas(manifests: Manifests) -> dict[str, int]:
    """Return the replicas of each Deployment, by its name with any namespace but the default one."""
    names = (f"{each.metadata.namespace}/{each.metadata.name}" for each in manifests.deployments)
    return {
        name.removeprefix("default/"): each.replicas for name, each in zip(names, manifests.deployments, strict=True)
    }


def omitted(manifests: Manifests) -> list[tuple[str, str, str]]:
    """Return kind, name and reason of all that is missing."""
    return [(each.kind, each.name, each.reason.value) for each in manifests.omitted]


def place(manifests: Manifests, name: str, **spec: Any) -> str:
    """Return where to make a change of a Deployment, after the key of the values if there is one."""
    written = next(each for each in manifests.written if (each.kind, each.metadata.name) == ("Deployment", name))
    found, _ = written.places_of_change({"spec": spec})
    return f"{found.key} {found}".strip()
