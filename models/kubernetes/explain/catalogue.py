"""The catalogue of fixes, as parts of a strategic merge patch: `check` prints them, and `drill` tries them, too.

Each fix is stated here once, with the precautions that keep it from doing harm.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from clusterproof.models.kubernetes.api import LabelSelector, Requirement
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import label_selector

Yaml = Mapping[str, Any]

SHORT_SECONDS = 30
"""The proposed time for which pods stay on a lost node, instead of the usual five minutes."""

UNREACHABLE, NOT_READY = "node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready"

JOB_NAME = "job-name"
"""The label that the pods of Jobs have in every version of Kubernetes."""

EACH_RELEASE: Yaml = {"matchLabelKeys": ["pod-template-hash"]}
"""Makes a spread constraint count only pods of the same release. Otherwise the departing pods decide the places."""

WITHOUT_TAINTED_NODES: Yaml = {"nodeTaintsPolicy": "Honor"}
"""Keeps a spread constraint from counting cordoned and lost nodes as empty places, for which pods would wait."""


def even_spread(key: str, selector: LabelSelector, *, is_deployment: bool) -> Yaml:
    """The fields of a pod spec that spread pods evenly. key: the topologyKey.

    Source: https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/
    """
    constraint = {
        "maxSkew": 1,
        "topologyKey": key,
        "whenUnsatisfiable": "DoNotSchedule",
        "labelSelector": label_selector(selector),
        **WITHOUT_TAINTED_NODES,
        **(EACH_RELEASE if is_deployment else {}),
    }
    return {"topologySpreadConstraints": [constraint]}


def one_at_a_time(selector: LabelSelector | None, job_labels: Iterable[Mapping[str, str]], *, is_new: bool) -> Yaml:
    """The fields of a PodDisruptionBudget's spec that let one pod go at a time.

    The disruption controller cannot compute maxUnavailable if the budget selects the pod of a Job, even a finished
    one, and then allows no eviction at all. So the selector leaves such pods out.

    job_labels: the labels of the pods of each Job and CronJob in the namespace.
    is_new: whether the budget is yet to be made, so that it needs a selector in any case.

    Source: pkg/controller/disruption/disruption.go (getExpectedScale)
    """
    if selector is None or not selects_jobs(selector, job_labels):
        return {"maxUnavailable": 1, "selector": label_selector(selector)} if is_new else {"maxUnavailable": 1}
    no_job = Requirement(key=JOB_NAME, operator="DoesNotExist")
    narrow = LabelSelector(match_labels=selector.match_labels, match_expressions=(*selector.match_expressions, no_job))
    return {"maxUnavailable": 1, "selector": label_selector(narrow)}


def selects_jobs(selector: LabelSelector | None, job_labels: Iterable[Mapping[str, str]]) -> bool:
    """Whether a selector matches the pods of one of some Jobs."""
    return any(matches(selector, {JOB_NAME: "", **labels}) for labels in job_labels)


def start_first() -> Yaml:
    """The `rollingUpdate` that keeps each old pod until a new one is ready."""
    return {"maxSurge": 1, "maxUnavailable": 0}


def stop_first() -> Yaml:
    """The `rollingUpdate` that needs no capacity for an additional pod."""
    return {"maxSurge": 0, "maxUnavailable": 1}


def tcp_probe(port: int | str) -> Yaml:
    """The fields of a container that keep its pod out of a Service until it listens."""
    return {"readinessProbe": {"tcpSocket": {"port": port}}}


def short_tolerations() -> list[Yaml]:
    """The tolerations with which pods leave a lost node early.

    Source: https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/#taint-based-evictions
    """
    short = {"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": SHORT_SECONDS}
    return [{"key": key, **short} for key in (UNREACHABLE, NOT_READY)]
