"""The speed of a DaemonSet's update: old pods are deleted first, or with a surge new pods are created first.

Source: pkg/controller/daemon/update.go, pkg/controller/daemon/util/daemonset_util.go
"""

from collections.abc import Iterable, Mapping, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import IntOrPercent
from clusterproof.models.kubernetes.decisions.daemonset import DaemonPod
from clusterproof.models.kubernetes.decisions.percent import get_scaled_value_from_int_or_percent


@frozen
class RollingUpdate:
    """The writes that a rolling update may make now."""

    delete: tuple[str, ...] = ()
    """The pods that may be deleted at once."""
    candidates: tuple[str, ...] = ()
    """Further pods, of which any `remaining` may be deleted."""
    create_on: tuple[str, ...] = ()
    """The nodes that get a new pod beside the old one at once."""
    candidate_nodes: tuple[str, ...] = ()
    """Further nodes, of which any `remaining` may get a new pod."""
    remaining: int = 0


def surge_count(max_surge: IntOrPercent | None, nodes: int) -> int:
    """How many nodes may have a second pod during an update; percentages round up. Source: SurgeCount."""
    return get_scaled_value_from_int_or_percent(0 if max_surge is None else max_surge, nodes, round_up=True)


def unavailable_count(max_unavailable: IntOrPercent | None, nodes: int) -> int:
    """How many nodes may be without an available pod; percentages round up. Source: UnavailableCount."""
    return get_scaled_value_from_int_or_percent(0 if max_unavailable is None else max_unavailable, nodes, round_up=True)


def allows_surge(max_surge: IntOrPercent | None) -> bool:
    """Whether an update creates the new pod before it deletes the old one. Source: daemonset_util.go, AllowsSurge."""
    return surge_count(max_surge, 1) > 0


def updated_desired_node_counts(
    max_surge: IntOrPercent | None, max_unavailable: IntOrPercent | None, desired: int
) -> tuple[int, int]:
    """(surge, unavailable) over the nodes that should run the pod; both zero means unavailable 1.

    Source: update.go, updatedDesiredNodeCounts
    """
    surge, unavailable = surge_count(max_surge, desired), unavailable_count(max_unavailable, desired)
    return (surge, 1) if desired > 0 and surge == unavailable == 0 else (surge, unavailable)


def with_empty_nodes(
    pods: Mapping[str, Sequence[DaemonPod]], desired_nodes: Iterable[str]
) -> dict[str, Sequence[DaemonPod]]:
    """The pods per node, with the nodes that should have one and have none. Source: updatedDesiredNodeCounts."""
    return {**dict.fromkeys(desired_nodes, ()), **pods}


def find_updated_pods_on_node(pods: Iterable[DaemonPod]) -> tuple[DaemonPod | None, DaemonPod | None] | None:
    """(new pod, old pod) of a node; None when there are two of a kind, which the main loop prunes first.

    Source: update.go, findUpdatedPodsOnNode
    """
    staying = [pod for pod in pods if not pod.deleting]
    new = [pod for pod in staying if pod.updated]
    old = [pod for pod in staying if not pod.updated]
    if len(new) > 1 or len(old) > 1:
        return None
    return (new[0] if new else None), (old[0] if old else None)


def rolling_update(pods: Mapping[str, Sequence[DaemonPod]], max_unavailable: int) -> RollingUpdate:
    """A step of an update without surge: old pods are deleted, and the main loop creates new ones.

    An unavailable old pod may always be deleted.

    pods: by node; empty for a node that lacks its pod.

    Source: update.go, rollingUpdate
    """
    unavailable = 0
    replacements: list[str] = []
    candidates: list[str] = []
    for on_node in pods.values():
        found = find_updated_pods_on_node(on_node)
        new, old = found or (None, None)
        if (new is None) == (old is None):
            unavailable += 1  # missing, or for the main loop to sort out
        elif new is not None:
            unavailable += not new.available
        elif old is not None:
            unavailable += not old.available
            (candidates if old.available else replacements).append(old.name)
    remaining = min(max(0, max_unavailable - unavailable), len(candidates))
    return RollingUpdate(delete=tuple(replacements), candidates=tuple(candidates), remaining=remaining)


def surging_rolling_update(
    pods: Mapping[str, Sequence[DaemonPod]], max_surge: int, should_run: Mapping[str, bool]
) -> RollingUpdate:
    """A step of an update with surge: an old pod is deleted when the new pod on its node is available.

    A node whose old pod is unavailable gets a new pod regardless of maxSurge. On a node that should no longer run the
    pod, the old pod is deleted if it is unavailable, or if more pods are available than nodes should run one.

    Source: update.go, rollingUpdate
    """
    surging = available = 0
    delete: list[str] = []
    sunset: list[str] = []
    replaced: list[str] = []
    candidates: list[str] = []
    for node, on_node in pods.items():
        found = find_updated_pods_on_node(on_node)
        if found is None:
            surging += 1
            continue
        new, old = found
        counted = old or new
        available += counted is not None and counted.available
        if old is None:
            continue
        if new is not None:
            surging += not new.available
            delete += [old.name] if new.available else []
        elif should_run.get(node, False):
            (candidates if old.available else replaced).append(node)
        else:
            (sunset if old.available else delete).append(old.name)
    spare = max(0, available - sum(should_run.values()))
    return RollingUpdate(
        delete=(*delete, *sunset[:spare]),
        create_on=tuple(replaced),
        candidate_nodes=tuple(candidates),
        remaining=min(max(0, max_surge - surging), len(candidates)),
    )
