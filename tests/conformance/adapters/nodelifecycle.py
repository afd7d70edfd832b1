"""The node lifecycle controller: the state of a zone, and the nodes that count for it."""

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.models.kubernetes.decisions.node_lifecycle import (
    EXCLUDE_DISRUPTION_LABEL,
    compute_zone_state,
    is_node_excluded_from_disruption_checks,
    zone_key,
)

from .conversion import Adapter, Expect, Given

GO_CONSTANTS = {  # label keys that the rows write as the names of their Go constants
    "labelNodeDisruptionExclusion": EXCLUDE_DISRUPTION_LABEL,
}


def _is_node_excluded(given: Given, expect: Expect) -> object:
    return {"want": is_node_excluded_from_disruption_checks(_labels(given["input"]["metadata"]))}


def _zone_states(given: Given, expect: Expect) -> object:
    nodes = given["nodeList"]
    updated = [{**node, "status": status} for node, status in zip(nodes, given["updatedNodeStatuses"], strict=True)]
    return {"expectedInitialStates": _states(nodes), "expectedFollowingStates": _states(updated)}


def _states(nodes: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    ready: dict[str, list[str]] = {}
    for node in nodes:
        labels = _labels(node["metadata"])
        if not is_node_excluded_from_disruption_checks(labels):
            status = next(each["status"] for each in node["status"]["conditions"] if each["type"] == "Ready")
            ready.setdefault(_go_zone_id(zone_key(labels)), []).append(status)
    return {zone: compute_zone_state(statuses).value for zone, statuses in ready.items()}


def _go_zone_id(key: str) -> str:
    region, _, zone = key.partition(":\0:")
    return f'testutil.CreateZoneID("{region}", "{zone}")'


def _labels(metadata: Mapping[str, Any]) -> dict[str, str]:
    return {GO_CONSTANTS.get(key, key): value for key, value in (metadata.get("labels") or {}).items()}


ADAPTERS: dict[str, Adapter] = {
    "isNodeExcludedFromDisruptionChecks": _is_node_excluded,
    "zone disruption state (monitorNodeHealth)": _zone_states,
}
