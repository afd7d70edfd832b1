"""The tolerations that admission adds to a pod.

Source: https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#defaulttolerationseconds
"""

from collections.abc import Collection

from attrs import evolve

from clusterproof.models.kubernetes.api import PodSpec, Toleration

NOT_READY = "node.kubernetes.io/not-ready"
UNREACHABLE = "node.kubernetes.io/unreachable"
DEFAULT_SECONDS = 300


def default_toleration_seconds(spec: PodSpec) -> PodSpec:
    """The spec with 300 s of toleration for not-ready and unreachable nodes, unless it already tolerates them.

    Source: plugin/pkg/admission/defaulttolerationseconds/admission.go
    """
    added = tuple(
        Toleration(key=key, operator="Exists", effect="NoExecute", toleration_seconds=DEFAULT_SECONDS)
        for key in (NOT_READY, UNREACHABLE)
        if not any(_covers(toleration, key) for toleration in spec.tolerations)
    )
    return evolve(spec, tolerations=(*spec.tolerations, *added)) if added else spec


def _covers(toleration: Toleration, key: str) -> bool:
    """Upstream compares only key and effect, not operator, value or seconds."""
    return toleration.key in ("", key) and toleration.effect in ("", "NoExecute")


def without_default_tolerations(spec: PodSpec) -> PodSpec:
    """The spec as in a workload's template, without the tolerations that admission adds."""
    added = default_toleration_seconds(PodSpec()).tolerations
    return evolve(spec, tolerations=tuple(each for each in spec.tolerations if each not in added))


def is_for_extended_resource(toleration: Toleration, requests: Collection[str]) -> bool:
    """Whether a request explains a toleration. Source: plugin/pkg/admission/extendedresourcetoleration"""
    return toleration.key in requests
