"""Rows of the ReplicaSet controller's tables."""

from support.kubernetes import upstream_callers

from clusterproof.models.kubernetes.decisions import replicaset
from clusterproof.models.kubernetes.decisions.replicaset import PodView

from .conversion import Adapter, Expect, Given, seconds

NOW = 0.0


def pod(given: Given) -> PodView:
    """Return a pod in the tables' flat notation."""
    restarts = given.get("restarts", 0)
    return PodView(
        name=given.get("name", ""),
        node=given.get("node", ""),
        phase=given.get("phase", ""),
        ready=given.get("ready", False),
        deleting=given.get("deleting", False),
        labels=given.get("labels", {}),
        ready_since_seconds=months(given.get("readySince")),
        created_seconds=months(given.get("created")),
        restarts=max(restarts) if isinstance(restarts, list) else restarts,
        sidecar_restarts=given.get("sidecarRestarts", 0),
        deletion_cost=given.get("podDeletionCost", 0),
    )


def months(text: str | None) -> float | None:
    """Return an instant; "now-1mo" is a month of 30 days ago."""
    return seconds(text.replace("1mo", "720h") if text else text, NOW)


def less(given: Given, _: Expect) -> object:
    a, b = pod(given["a"]), pod(given["b"])
    order = replicaset.compare_for_deletion(a, given["a"]["rank"], b, given["b"]["rank"], NOW)
    return {"less(a,b)": order < 0, "less(b,a)": order > 0}


def sort_active_pods(given: Given, expect: Expect) -> object:
    """The table has node and phase only if they differ from its base, a running pod on a node."""
    pods = [pod({"node": "foo", "phase": "Running", **row}) for row in given["pods"]]
    shuffled = sorted(pods, key=lambda view: view.name)
    ordered = upstream_callers.get_pods_to_delete(shuffled, (), len(pods) - 1)
    last = [view for view in pods if view not in ordered]
    return {"deletionOrder": [view.name for view in (*ordered, *last)]}


def filter_active_pods(given: Given, _: Expect) -> object:
    pods = [pod({"name": name, "phase": phase}) for name, phase in given["phases"].items()]
    return {"active": [view.name for view in replicaset.filter_active_pods(pods)]}


def count_terminating_pods(given: Given, _: Expect) -> object:
    pods = [pod(row) for row in given["pods"]]
    return {"terminating": sum(replicaset.is_pod_terminating(view.phase, view.deleting) for view in pods)}


def described(row: Given) -> PodView:
    """Return the pod of a fixture, whose name has its node and state; the other columns do not distinguish pods."""
    name = row["name"]
    node = "" if name.startswith("unscheduled") else "node-2" if name.endswith("on-node-2") else "node-1"
    ready = "ready" in name and "not-ready" not in name
    return PodView(name=name, node=node, phase=row["phase"], ready=ready, labels=row["labels"])


def get_pods_to_delete(given: Given, expect: Expect) -> object:
    """Compare sets, because the order of deletions does not matter (the upstream test compares sorted lists)."""
    pods = [described(row) for row in given["pods"]]
    related = [described(row) for row in given["related"]] if given.get("related") else pods
    deleted = sorted(view.name for view in upstream_callers.get_pods_to_delete(pods, related, given["diff"], NOW))
    assert deleted == sorted(row["name"] for row in expect["expectedPodsToDelete"])
    return expect


ADAPTERS: dict[str, Adapter] = {
    "ActivePods.sort": sort_active_pods,
    "ActivePodsWithRanks.Less": less,
    "CountTerminatingPods": count_terminating_pods,
    "FilterActivePods": filter_active_pods,
    "getPodsToDelete": get_pods_to_delete,
}
