"""Rows of the disruption controller's tables."""

from typing import Any

from clusterproof.models.kubernetes.decisions import disruption
from clusterproof.models.kubernetes.decisions.disruption import CoveredPod, NoScaleError

from .conversion import Adapter, Expect, Given, not_modelled


def pods_of(given: Given) -> list[CoveredPod]:
    """Return the covered pods; if the table has only their number, they are divided among the controllers."""
    if "healthyPods" in given:
        owners = list(given.get("controllers", {})) or [None]
        rows: list[dict[str, Any]] = [
            {"ready": True, "owner": owners[index % len(owners)]} for index in range(given["healthyPods"])
        ]
    else:
        rows = given.get("pods") or []
    return [
        CoveredPod(
            name=row.get("name", f"pod-{index}"),
            ready=row.get("ready", False),
            deleting=row.get("deleting", False),
            controller=row.get("owner"),
        )
        for index, row in enumerate(rows)
    ]


def sync_pdb(given: Given, expect: Expect) -> object:
    if isinstance(given.get("selector"), str):
        not_modelled("an invalid label selector: the apiserver refuses it")
    if "events" in given:
        not_modelled("a conflict between two writers: a matter of transitions")
    pods = pods_of(given)
    scales = {name.partition(" ")[0]: size for name, size in given.get("controllers", {}).items()}
    disrupted = {name: -float(age.removesuffix("s ago")) for name, age in given.get("disruptedPods", {}).items()}
    answer: dict[str, Any]
    try:
        status = disruption.sync_pdb(given.get("minAvailable"), given.get("maxUnavailable"), pods, scales, disrupted)
    except NoScaleError:
        answer = {"disruptionsAllowed": 0, "event": "CalculateExpectedPodCountFailed"}
    else:
        answer = {
            "disruptionsAllowed": status.disruptions_allowed,
            "currentHealthy": status.current_healthy,
            "desiredHealthy": status.desired_healthy,
            "expectedPods": status.expected_pods,
            "disruptedPods": sorted(status.disrupted_pods),
        }
        if any(pod.controller is None for pod in pods):
            answer["event"] = "UnmanagedPods"
    return {key: answer.get(key) for key in expect}


_SYNC = (
    "IntegerMaxUnavailable",
    "IntegerMaxUnavailableWithScaling",
    "InvalidSelectors",
    "MultipleControllers",
    "NakedPod",
    "NoSelector",
    "PercentageMaxUnavailableWithScaling",
    "ReplicaSet",
    "ReplicationController",
    "ScaleResource",
    "StatefulSetController",
    "TwoControllers",
    "Unavailable",
    "UnsupportedControllerPod",
    "UpdateDisruptedPods",
    "UpdatePDBStatusRetries",
)

ADAPTERS: dict[str, Adapter] = {
    **{f"syncPDB/Test{name}": sync_pdb for name in _SYNC},
}
