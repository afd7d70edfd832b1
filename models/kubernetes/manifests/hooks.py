"""Reads the annotations of hooks and sync waves: in which step Helm or Argo CD create an object, and if they delete it.

Sources: https://helm.sh/docs/topics/charts_hooks/, https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves/ and
https://argo-cd.readthedocs.io/en/stable/user-guide/helm/#helm-hooks
"""

from collections.abc import Mapping
from enum import Enum, IntEnum
from typing import NamedTuple

from clusterproof.models.kubernetes.api.selectors import parse_int64
from clusterproof.models.kubernetes.api.written import WrittenObject

Annotations = Mapping[str, str]
HELM_HOOK, ARGO_HOOK = "helm.sh/hook", "argocd.argoproj.io/hook"
SYNC_WAVE, SYNC_OPTIONS = "argocd.argoproj.io/sync-wave", "argocd.argoproj.io/sync-options"


class Operation(Enum):
    """What a tool does with a unit. Flux runs Helm, and a HelmRelease has its settings under the first two values."""

    INSTALL = "install"
    UPGRADE = "upgrade"
    SYNC = "sync"
    """Argo CD cannot tell an installation from an upgrade, so it runs Helm's hooks for both."""


class Phase(IntEnum):
    """The parts of an operation. Whatever is no hook belongs to the main one."""

    PRE = 0
    MAIN = 1
    POST = 2


class Step(NamedTuple):
    """When an operation creates an object. Equal steps count as simultaneous, because tools break ties differently."""

    phase: Phase
    weight: int


class DeletePolicies(NamedTuple):
    """The words with which a tool is told when to delete a hook."""

    after_success: str
    before_creation: str


_POLICIES = {
    HELM_HOOK: DeletePolicies("hook-succeeded", "before-hook-creation"),
    ARGO_HOOK: DeletePolicies("HookSucceeded", "BeforeHookCreation"),
}
_OF_INSTALL = {"pre-install": Phase.PRE, "crd-install": Phase.MAIN, "post-install": Phase.POST}
_OF_UPGRADE = {"pre-upgrade": Phase.PRE, "post-upgrade": Phase.POST}
_OF_HELM = {Operation.INSTALL: _OF_INSTALL, Operation.UPGRADE: _OF_UPGRADE, Operation.SYNC: _OF_INSTALL | _OF_UPGRADE}
_OF_ARGO = {"PreSync": Phase.PRE, "Sync": Phase.MAIN, "PostSync": Phase.POST}
"""The hooks of a successful release. The others run on deletion, rollback or failure, or never."""


def step_of(annotations: Annotations, operation: Operation) -> Step | None:
    """The first step in which an operation creates or updates an object; None if it leaves the object out."""
    weights = words_of(annotations, f"{HELM_HOOK}-weight")
    if operation is Operation.SYNC:
        weights = words_of(annotations, SYNC_WAVE) + weights
    elif not words_of(annotations, HELM_HOOK):
        weights = []
    weight = next((each for each in map(parse_int64, weights) if each is not None), 0)
    return min((Step(each, weight) for each in phases_of(annotations, operation)), default=None)


def phases_of(annotations: Annotations, operation: Operation) -> set[Phase]:
    """The phases in which an operation creates or updates an object."""
    hooks, phases = [each.lower() for each in words_of(annotations, HELM_HOOK)], _OF_HELM[operation]
    if operation is Operation.SYNC and (own := words_of(annotations, ARGO_HOOK)):
        hooks, phases = own, _OF_ARGO
    return {phases[each] for each in hooks if each in phases} if hooks else {Phase.MAIN}


def is_created(annotations: Annotations, *operations: Operation) -> bool:
    """Whether one of some operations creates an object."""
    return any(step_of(annotations, each) for each in operations)


def is_hook(annotations: Annotations) -> bool:
    """Whether an object is a hook of either tool."""
    return HELM_HOOK in annotations or ARGO_HOOK in annotations


def is_copy_for_hooks(one: WrittenObject, other: WrittenObject) -> bool:
    """Whether two ConfigMaps or Secrets of one name have the same content, and only one of them is a hook."""
    has_one_hook = is_hook(one.metadata.annotations) != is_hook(other.metadata.annotations)
    is_same = all(one.value(each) == other.value(each) for each in ("data", "binaryData", "stringData"))
    return one.kind in ("ConfigMap", "Secret") and has_one_hook and is_same


def recreating_annotation(annotations: Annotations) -> str:
    """The annotation that makes each release delete an object and create it again; empty if there is none.

    Sources: https://helm.sh/docs/topics/charts_hooks/#hook-deletion-policies,
    https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/#force-sync
    """
    for key, phases in (HELM_HOOK, _OF_UPGRADE), (ARGO_HOOK, _OF_ARGO):
        policy = _POLICIES[key].before_creation
        policies = words_of(annotations, f"{key}-delete-policy", policy)
        if phases.keys() & words_of(annotations, key) and policy in policies:
            return key
    return SYNC_OPTIONS if {*words_of(annotations, SYNC_OPTIONS)} >= {"Force=true", "Replace=true"} else ""


def outlasts_release(annotations: Annotations) -> bool:
    """Whether an object exists after a release that has succeeded."""
    keys = HELM_HOOK, ARGO_HOOK
    hooks = {each for key in keys for each in words_of(annotations, key)}
    runs = not hooks.isdisjoint(_OF_HELM[Operation.SYNC] | _OF_ARGO)
    return not hooks or (runs and not is_deleted(annotations, Operation.SYNC))


def is_deleted(annotations: Annotations, operation: Operation) -> bool:
    """Whether the tool of an operation deletes an object as a hook that has succeeded. Argo CD reads Helm's policy."""
    if operation is Operation.SYNC:
        return is_hook(annotations) and bool(deleting_policies(annotations))
    return HELM_HOOK in annotations and HELM_HOOK in deleting_policies(annotations)


def deleting_policies(annotations: Annotations) -> dict[str, DeletePolicies]:
    """The policies that delete an object after its success, by the annotation that makes a hook for their tool."""
    written = {key: words_of(annotations, f"{key}-delete-policy") for key in _POLICIES}
    return {key: each for key, each in _POLICIES.items() if each.after_success in written[key]}


def as_argo_syncs(annotations: Annotations, sync_options: list[str]) -> dict[str, str]:
    """The annotations to change so that they alone say what each sync does. sync_options: those of the Application."""
    added: dict[str, list[str]] = {}
    if not words_of(annotations, ARGO_HOOK):
        hooks = words_of(annotations, HELM_HOOK)
        added[HELM_HOOK] = [f"{each}-upgrade" for each in ("pre", "post") if f"{each}-install" in hooks]
    if "Replace=true" in sync_options and "Force=true" in words_of(annotations, SYNC_OPTIONS):
        added[SYNC_OPTIONS] = ["Replace=true"]
    return {key: ",".join(dict.fromkeys(words_of(annotations, key) + words)) for key, words in added.items() if words}


def words_of(annotations: Annotations, key: str, default: str = "") -> list[str]:
    """The items of an annotation that is a list with commas."""
    return [each.strip() for each in annotations.get(key, default).split(",") if each.strip()]
