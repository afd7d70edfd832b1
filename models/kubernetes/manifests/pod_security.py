"""Refuses what Pod Security admission refuses: unknown levels and versions, and bare pods that violate a policy."""

from collections.abc import Iterable

from clusterproof.models.kubernetes.api import Labels, Manifests
from clusterproof.models.kubernetes.api.security import LEVELS
from clusterproof.models.kubernetes.decisions.pod_security_admission import (
    ENFORCE,
    ENFORCE_VERSION,
    POLICY_VERSION,
)
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.wording import series


def refuse_unknown_policy(metadata: Fields, labels: Labels) -> None:
    """Refuse labels of a namespace with an unknown level or version. Source: admission.go, ValidateNamespace"""
    level, version = labels.get(ENFORCE, LEVELS[0]), labels.get(ENFORCE_VERSION, "latest")
    if level not in LEVELS:
        metadata.fail("labels", f"{ENFORCE} is {quoted(level)}; write {series(LEVELS, 'or')}")
    if not POLICY_VERSION.fullmatch(version):
        metadata.fail("labels", f"{ENFORCE_VERSION} is {quoted(version)}; write latest or for example v1.35")


def refuse_forbidden_pods(admitted: Iterable[Manifests]) -> None:
    """Raises ManifestError for the first bare pod that its namespace refuses."""
    for pod in (pod for manifests in admitted for pod in manifests.pods):
        for each in pod.spec.refusals:
            if each.by.kind == "Namespace":
                message = f"{each.why}; change the pod or the namespace"
                raise ManifestError(pod.source.file, pod.source.line, "spec", message)
