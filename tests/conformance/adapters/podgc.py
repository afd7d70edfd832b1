"""The pod garbage collector: which pods it deletes, and which it first marks as Failed."""

from collections.abc import Iterable, Mapping
from typing import Any

from clusterproof.models.kubernetes.decisions.pod_gc import (
    EVICTED_REASON,
    OUT_OF_SERVICE_TAINT_KEY,
    Deletion,
    GcNode,
    GcPod,
    gc_orphaned,
    gc_terminating,
    gc_unscheduled_terminating,
)

from .conversion import Adapter, Expect, Given

GO_CONSTANTS = {"TaintNodeOutOfService": OUT_OF_SERVICE_TAINT_KEY, "Reason": EVICTED_REASON}
"""The names of Go constants in the table (v1.TaintNodeOutOfService, eviction.Reason) -> their values."""


def _value(text: str) -> str:
    return GO_CONSTANTS.get(text, text)


def _pods(given: Given) -> list[GcPod]:
    return [
        GcPod(
            name=pod["name"],
            node=pod.get("nodeName", ""),
            phase=pod.get("phase", ""),
            reason=_value(pod.get("reason", "")),
            deleting="deletionTimeStamp" in pod,
        )
        for pod in given["pods"]
    ]


def _node(given: Mapping[str, Any]) -> GcNode:
    keys = [_value(taint["key"]) for taint in given.get("taints") or ()]
    return GcNode(ready=given.get("readyCondition") == "True", taint_keys=keys)


def _gate(given: Given) -> bool:
    return bool(given.get("enablePodDisruptionConditions", False))


def _names(deletions: Iterable[Deletion], expect: Expect) -> object:
    """Return the deleted and patched pods in the expected order, because upstream deletes them at the same time."""
    deletions = list(deletions)
    deleted = [each.pod for each in deletions]
    patched = [each.pod for each in deletions if each.mark_failed]
    return {
        "deletedPodNames": _in_order_of(expect["deletedPodNames"], deleted),
        "patchedPodNames": _in_order_of(expect["patchedPodNames"], patched),
    }


def _in_order_of(expected: list[str], names: list[str]) -> list[str]:
    return expected if sorted(expected) == sorted(names) else names


def _gc_terminating(given: Given, expect: Expect) -> object:
    nodes = {node["name"]: _node(node) for node in given.get("nodes") or ()}
    return _names(gc_terminating(_pods(given), nodes, mark_failed=_gate(given)), expect)


def _gc_unscheduled_terminating(given: Given, expect: Expect) -> object:
    return _names(gc_unscheduled_terminating(_pods(given), mark_failed=_gate(given)), expect)


def _gc_orphaned(given: Given, expect: Expect) -> object:
    """Run two passes with the delay between them; nodes are added and removed before the second."""
    pods, gate = _pods(given), _gate(given)

    def names(key: str) -> set[str]:
        return set(given.get(key) or ())

    known, live = names("initialInformerNodes"), names("initialClientNodes")
    first = gc_orphaned(pods, known, {}, 0, live.__contains__, mark_failed=gate)
    assert not first.deletions

    delay = given.get("delay", 0)
    assert sum(end <= delay for end in first.quarantine.values()) == given.get("itemsInQueue", 0)

    known = (known | names("addedInformerNodes")) - names("deletedInformerNodes")
    live = (live | names("addedClientNodes")) - names("deletedClientNodes")
    second = gc_orphaned(pods, known, first.quarantine, delay, live.__contains__, mark_failed=gate)
    return _names(second.deletions, expect)


ADAPTERS: dict[str, Adapter] = {
    "gcTerminating": _gc_terminating,
    "gcOrphaned": _gc_orphaned,
    "gcUnscheduledTerminating": _gc_unscheduled_terminating,
}
