"""The namespaces into which a controller deploys for a custom object."""

import re

from clusterproof.models.kubernetes.api.operators import INSTALLERS
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves

_NAMESPACE = re.compile(r"[a-z0-9-]+")
_NO_NAMESPACE = ("", "ALL")
"""Grafana's sidecars read from `ALL`. Any other odd value may be a placeholder, such as `${TEAM}` or `TEAM`."""
_NAMES_A_NAMESPACE = re.compile(r"namespace(override|s)?$", re.IGNORECASE)
_ARGO_CD = "argocd"


def target_namespaces(custom: Resource, namespace: str) -> frozenset[str]:
    """The namespaces that may get pods and other objects for an object; empty if they are unknown.

    A namespace too many only leaves a doubt, so each one that the spec names counts, such as a chart's
    `namespaceOverride`. A reference, such as `sourceRef`, says where something is read.

    namespace: that of the object itself; empty if it has none.
    """
    found = {_default_destination(custom, namespace)}
    for path, scalar, _ in leaves(custom.part("spec").node):
        is_reference = any(each.endswith("Ref") or each == "dependsOn" for each in path)
        if path and _NAMES_A_NAMESPACE.search(path[-1]) and isinstance(scalar.value, str) and not is_reference:
            found |= {scalar.value}.difference(_NO_NAMESPACE)
    return frozenset(found) if all(map(_NAMESPACE.fullmatch, found)) else frozenset()


def _default_destination(custom: Resource, namespace: str) -> str:
    """Where the objects go that name no namespace themselves; empty if that is unknown.

    Sources: https://fluxcd.io/flux/components/helm/helmreleases/#target-namespace,
    https://argo-cd.readthedocs.io/en/stable/user-guide/application-specification/
    """
    if custom.kind not in INSTALLERS.get(custom.group, ()):
        return namespace
    if custom.kind in ("HelmRelease", "HelmChart"):
        return custom.text("spec", "targetNamespace") or namespace
    if custom.kind not in ("Application", "ApplicationSet"):
        return custom.text("spec", "targetNamespace")
    application = custom if custom.kind == "Application" else custom.part("spec", "template")
    destination = application.text("spec", "destination", "namespace")
    may_deploy_applications = destination in (namespace, _ARGO_CD)  # which have destinations of their own
    return "" if may_deploy_applications else destination
