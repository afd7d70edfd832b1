"""The order of evictions, with the pods of upstream's tests in pkg/kubelet/eviction. Amounts are in Mi."""

import pytest

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.decisions.memory import (
    CRITICAL_PRIORITY,
    RunningPod,
    is_killed_at_limit,
    is_short_of_memory,
    memory_limit,
    pods_to_evict,
    rank_for_eviction,
)

LOW, DEFAULT, HIGH = -1, 0, 1

TABLES = {
    "TestOrderedByMemory": [
        ("burstable-high", DEFAULT, 100, 800),
        ("best-effort-high", DEFAULT, 0, 500),
        ("best-effort-low", DEFAULT, 0, 300),
        ("burstable-low", DEFAULT, 100, 300),
        ("guaranteed-high", DEFAULT, 1024, 800),
        ("guaranteed-low", DEFAULT, 1024, 200),
    ],
    "TestOrderedByPriorityMemory": [
        ("above-requests-low-priority-high-usage", LOW, 0, 500),
        ("above-requests-low-priority-low-usage", LOW, 0, 50),
        ("above-requests-high-priority-high-usage", HIGH, 100, 600),
        ("above-requests-high-priority-low-usage", HIGH, 100, 150),
        ("below-requests-low-priority-high-usage", LOW, 1024, 800),
        ("below-requests-low-priority-low-usage", LOW, 1024, 200),
        ("below-requests-high-priority-high-usage", HIGH, 1024, 800),
        ("below-requests-high-priority-low-usage", HIGH, 1024, 200),
    ],
    "TestMinReclaim": [
        ("best-effort-low-priority-low-usage", LOW, 0, 100),
        ("burstable-above-requests", DEFAULT, 100, 400),
        ("best-effort-high-priority-high-usage", HIGH, 0, 400),
        ("guaranteed-low-priority-high-usage", LOW, 1024, 900),
        ("burstable-below-requests", DEFAULT, 100, 50),
    ],
}
"""Name, priority, request and use, in the order of eviction."""


@pytest.mark.parametrize("table", TABLES)
def test_pods_are_ranked_as_upstream(table: str) -> None:
    """Use above the request comes first, then priority, then the excess; the QoS class does not matter."""
    pods = [RunningPod(name=name, priority=p, request=request, use=use) for name, p, request, use in TABLES[table]]

    assert rank_for_eviction(pods[::-1]) == pods
    assert pods_to_evict(pods[::-1]) == pods[:1]


def test_critical_pods_stay_and_ties_are_open() -> None:
    """A critical pod is never evicted, however much it uses, and either of two equal pods may be."""
    critical = RunningPod(name="critical", priority=CRITICAL_PRIORITY, request=100, use=800)
    equal = [RunningPod(name=name, request=100, use=50) for name in "ab"]

    assert (pods_to_evict([critical]), pods_to_evict([critical, *equal])) == ([], equal)


def test_limits_are_exceeded_not_reached() -> None:
    """A pod has a limit only if all its containers have one."""
    limited, free = Container(name="a", limits={"memory": 100}), Container(name="b")

    assert [memory_limit(PodSpec(containers=each)) for each in ((limited, limited), (limited, free))] == [200, None]
    assert [is_killed_at_limit(use, limit) for use, limit in ((100, 100), (101, 100), (101, None))] == [
        False,
        True,
        False,
    ]
    assert [is_short_of_memory(use, 100) for use in (100, 101)] == [False, True]
