"""The modelled versions of Kubernetes and their differences. All code that depends on the version uses this file.

Source: pkg/features/kube_features.go for feature gates, which keep their names here; others have theirs beside them.
"""

import re
from collections.abc import Mapping
from typing import Literal

OLDEST, NEWEST = 29, 38
KNOWN = f"1.{OLDEST} to 1.{NEWEST}"
DEFAULT_VERSION = "1.37"

Difference = Literal[
    "BalanceWithThePod",
    "BalanceWithoutRequests",
    "DelayedEndOfJobs",
    "HPAScaleToZero",
    "JobStatusColumn",
    "JobSuccessPolicy",
    "LatePodLevelDefaults",
    "LongNodeMonitorGracePeriod",
    "MatchLabelKeysInPodAffinity",
    "MatchLabelKeysInPodTopologySpreadSelectorMerge",
    "MaxUnavailableStatefulSet",
    "MetricNames",
    "MutableRevisionHistoryLimit",
    "OrderedNamespaceDeletion",
    "PodLevelResources",
    "PodLifecycleSleepAction",
    "PodTopologyLabelsAdmission",
    "ReadinessOutlastsKubelet",
    "RelaxedServiceNameValidation",
    "ReplacementOfBrokenPods",
    "StatefulSetRecreateStrategy",
    "TimeZoneColumn",
]

CHANGED_IN: Mapping[Difference, tuple[str, ...]] = {
    "HPAScaleToZero": ("1.37",),
    "JobSuccessPolicy": ("1.31",),
    "MatchLabelKeysInPodAffinity": ("1.31",),
    "MatchLabelKeysInPodTopologySpreadSelectorMerge": ("1.34",),
    # off again: https://github.com/kubernetes/kubernetes/pull/137904 and /137926
    "MaxUnavailableStatefulSet": ("1.35", "1.35.4", "1.37"),
    # of StatefulSets
    "MutableRevisionHistoryLimit": ("1.33",),
    "OrderedNamespaceDeletion": ("1.33",),
    "PodLevelResources": ("1.34",),
    # pod-level requests get their defaults after admission: https://github.com/kubernetes/kubernetes/pull/140514
    "LatePodLevelDefaults": ("1.37",),
    "PodLifecycleSleepAction": ("1.30",),
    "PodTopologyLabelsAdmission": ("1.35",),
    "RelaxedServiceNameValidation": ("1.36",),
    "StatefulSetRecreateStrategy": ("1.38",),
    # the gate ChangeContainerStatusOnKubeletRestart is off
    "ReadinessOutlastsKubelet": ("1.35",),
    # an update of a Parallel StatefulSet begins with them: https://github.com/kubernetes/kubernetes/pull/139466
    "ReplacementOfBrokenPods": ("1.37",),
    # Complete and Failed wait until no pod terminates: pkg/controller/job/job_controller.go, delayTerminalCondition
    "DelayedEndOfJobs": ("1.31",),
    # 50 seconds instead of 40: https://github.com/kubernetes/kubernetes/pull/126287
    "LongNodeMonitorGracePeriod": ("1.32",),
    # NodeResourcesBalancedAllocation has no preference for a pod without requests:
    # https://github.com/kubernetes/kubernetes/pull/130260
    "BalanceWithoutRequests": ("1.33",),
    # and scores how much the pod changes the balance: https://github.com/kubernetes/kubernetes/pull/135573
    "BalanceWithThePod": ("1.36",),
    # what `kubectl get` shows: pkg/printers/internalversion/printers.go
    "JobStatusColumn": ("1.31",),
    "MetricNames": ("1.30",),
    "TimeZoneColumn": ("1.30",),
}
"""For each difference: the version that introduces it, the one that removes it again, and so on."""

_VERSION = re.compile(r"v?(\d{1,3})\.(\d{1,3})(?:\.(\d{1,3}))?(?:[-+][0-9A-Za-z.+-]{0,100})?", re.ASCII)
_LAST_PATCH = 1000


def accepted_version(text: str, *, accepts_older: bool = False) -> str:
    """The version in a text such as 1.35, v1.35.4 or v1.35.4-gke.100, without the provider's suffix.

    A release that is not modelled also loses its patch. Raises ValueError, with what to write instead, for anything
    else and for a release that is too old.
    """
    found = _VERSION.fullmatch(text)
    if found is None:
        raise ValueError(f"{text!r} is not a version of Kubernetes; write one from {KNOWN}")
    minor = int(found[2])
    if found[1] != "1" or (minor < OLDEST and not accepts_older):
        raise ValueError(f"Kubernetes {found[1]}.{found[2]} is not known; write a version from {KNOWN}")
    return ".".join(filter(None, found.groups())) if OLDEST <= minor <= NEWEST else f"1.{minor}"


def nearest_version(version: str) -> str:
    """The version itself if it is modelled, or else the nearest that is."""
    minor = minor_version(version)
    return version if OLDEST <= minor <= NEWEST else f"1.{min(max(minor, OLDEST), NEWEST)}"


def minor_version(version: str) -> int:
    """The minor version, such as 35 for Kubernetes 1.35.4."""
    return _numbers(version, 0)[0]


def has(version: str, difference: Difference) -> bool:
    """Whether a supported version has a difference. A version without a patch means its last patch."""
    return sum(_numbers(change, 0) <= _numbers(version, _LAST_PATCH) for change in CHANGED_IN[difference]) % 2 == 1


def _numbers(version: str, patch: int) -> tuple[int, int]:
    """The minor version and the patch version, which is `patch` if the version has none."""
    _, minor, *rest = version.split(".")
    return int(minor), int(rest[0]) if rest else patch
