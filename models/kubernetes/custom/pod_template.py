"""The pods that a controller creates, from the manifest of a pod."""

from pathlib import Path

from clusterproof.models.kubernetes.api import PodTemplate
from clusterproof.models.kubernetes.manifests import load_manifests
from clusterproof.models.kubernetes.manifests.errors import ManifestError


def load_pod_template(path: str | Path) -> PodTemplate:
    """The labels and the spec of the only Pod in a file. Its name is ignored, because created pods get their own.

    Raises ManifestError if the file is invalid or does not contain exactly one Pod.
    """
    pods = load_manifests([path]).pods
    if len(pods) != 1:
        raise ManifestError(str(path), 1, "file", f"holds {len(pods)} pods; write the manifest of one Pod")
    return PodTemplate(labels=pods[0].metadata.labels, annotations=pods[0].metadata.annotations, spec=pods[0].spec)
