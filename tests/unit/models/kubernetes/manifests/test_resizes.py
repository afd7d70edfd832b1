"""Pods that are resized in place count as they do for the scheduler."""

from copy import deepcopy

import pytest
from support.kubernetes.builder import read, requests
from support.kubernetes.dumps import changed, condition, pod

from clusterproof.models.kubernetes.manifests.live_objects import reduced, room_of_pod

INFEASIBLE = {"conditions": [condition("PodResizePending", True, reason="Infeasible")]}
DEFERRED = {"conditions": [condition("PodResizePending", True, reason="Deferred")]}


def holds(actual, allocated):
    """Return the fields of a status with these cores."""
    return requests(cpu=actual) | {"allocatedResources": {"cpu": allocated}}


def by_container(wanted, held, **status):
    """Return a pod whose container is resized."""
    return changed(pod("web-a", "n1", cpu=wanted), "status", containerStatuses=[{"name": "web", **held}], **status)


def as_a_whole(wanted, held, **status):
    """Return a pod whose own requests are resized."""
    return changed(changed(pod("web-a", "n1"), "spec", **requests(cpu=wanted)), "status", **held, **status)


@pytest.mark.parametrize("resized", [by_container, as_a_whole])
@pytest.mark.parametrize(
    ("wanted", "held", "status", "cores"),
    [
        ("1", holds("3", "1"), {}, 3),
        ("1", holds("2", "3"), {}, 3),
        ("9", holds("1", "1"), DEFERRED, 9),
        ("9", holds("1", "2"), INFEASIBLE, 2),
        ("9", holds("1", "1"), {"resize": "Infeasible"}, 1),
        ("9", {}, INFEASIBLE, 9),
    ],
)
def test_the_largest_feasible_size_counts(resized, wanted, held, status, cores):
    """That holds in a dump, and in what `--live` keeps of a pod inside and outside its namespace."""
    whole = resized(wanted, held, **status)

    for kept in (whole, reduced(deepcopy(whole)), room_of_pod(deepcopy(whole))):
        assert [each.requests["cpu"] for each in read(kept).status.pods] == [cores * 1000]
