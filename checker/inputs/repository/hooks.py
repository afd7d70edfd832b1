"""What Helm and Argo CD do with the objects that have hook annotations.

Sources: https://helm.sh/docs/topics/charts_hooks/, https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves/ and
https://argo-cd.readthedocs.io/en/stable/user-guide/helm/#helm-hooks
"""

from __future__ import annotations

from collections.abc import Collection

from attrs import evolve

from clusterproof.models.kubernetes.manifests.resources import Resource, with_text

HELM_HOOK, ARGO_HOOK, SYNC_OPTIONS = "helm.sh/hook", "argocd.argoproj.io/hook", "argocd.argoproj.io/sync-options"

_HELM_PHASES = {"pre-install", "post-install", "pre-upgrade", "post-upgrade", "crd-install"}
_ARGO_PHASES = {"PreSync", "Sync", "PostSync"}
"""The hooks that exist after a successful release. The others run on deletion, rollback or failure, or never."""


def is_installed_by_helm(resource: Resource) -> bool:
    """Whether `helm upgrade --install` creates an object."""
    hooks = {each.lower() for each in _words(resource, HELM_HOOK)}
    return not hooks or bool(hooks & _HELM_PHASES)


def is_synced_by_argo(resource: Resource) -> bool:
    """Whether a successful sync creates an object."""
    hooks = _words(resource, ARGO_HOOK)
    return not _ARGO_PHASES.isdisjoint(hooks) if hooks else is_installed_by_helm(resource)


def exists_after_release(resource: Resource) -> bool:
    """Whether an object that `helm template` may have printed is installed. One from a dump exists in any case."""
    return is_installed_by_helm(resource) or is_synced_by_argo(resource) or bool(resource.text("metadata", "uid"))


def as_argo_syncs(resource: Resource, sync_options: Collection[str]) -> Resource:
    """An object whose own annotations say what each sync does with it. sync_options: those of its Application."""
    if not _words(resource, ARGO_HOOK):
        for phase in ("pre", "post"):  # Argo CD cannot tell an installation from an upgrade
            if f"{phase}-install" in _words(resource, HELM_HOOK):
                resource = _with_word(resource, HELM_HOOK, f"{phase}-upgrade")
    if "Replace=true" in sync_options and "Force=true" in _words(resource, SYNC_OPTIONS):
        resource = _with_word(resource, SYNC_OPTIONS, "Replace=true")
    return resource


def _words(resource: Resource, annotation: str) -> list[str]:
    return [each.strip() for each in resource.text("metadata", "annotations", annotation).split(",") if each.strip()]


def _with_word(resource: Resource, annotation: str, word: str) -> Resource:
    text = ",".join(dict.fromkeys((*_words(resource, annotation), word)))
    return evolve(resource, node=with_text(resource.node, ("metadata", "annotations", annotation), text))
