"""Pod Security admission: the labels of a namespace restrict its pods.

Source: staging/src/k8s.io/pod-security-admission/admission/admission.go and
https://kubernetes.io/docs/concepts/security/pod-security-admission/
"""

import re

from clusterproof.models.kubernetes.api import Labels, PodSpec
from clusterproof.models.kubernetes.api.security import LEVELS
from clusterproof.models.kubernetes.api.versions import minor_version
from clusterproof.models.kubernetes.decisions.pod_security import is_forbidden

ENFORCE = "pod-security.kubernetes.io/enforce"
ENFORCE_VERSION = "pod-security.kubernetes.io/enforce-version"
POLICY_VERSION = re.compile(r"latest|v1\.(\d{1,3})", re.ASCII)


def refusal(spec: PodSpec, labels: Labels, kubernetes_version: str) -> str:
    """The reason why a namespace with these labels refuses the pod; empty if it admits it."""
    enforced = labels.get(ENFORCE)
    level = LEVELS[LEVELS.index(enforced)] if enforced in LEVELS else LEVELS[0]
    asked = labels.get(ENFORCE_VERSION, "latest")
    newest, found = minor_version(kubernetes_version), POLICY_VERSION.fullmatch(asked)
    version = min(newest, int(found[1])) if found is not None and found[1] else newest
    forbidden = dict.fromkeys(each.says for each in spec.security if is_forbidden(each, level, version))
    return f'violates PodSecurity "{level}:{asked}": {", ".join(forbidden)}' if forbidden else ""
