"""`explore` finds the crash of an own process between two writes, among all events."""

from typing import Any

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.builder import workload

from clusterproof import Bounds, Component, choose, label, process, require, weak
from clusterproof.testing import Cluster, PodId, PropertyFailed, delete_pod, explore, pods_of, system_from

pytestmark = pytest.mark.slow

NO_HURRY = Bounds(seconds=600)


def crashing_healer(*, tidies_up: bool) -> Any:
    """Return a cluster whose process cordons the only worker while it replaces a restarted pod, and may crash."""
    host = Component("host")

    @process(fair=weak)
    async def healer(c: Cluster) -> None:
        await label("start")
        if tidies_up:
            c.nodes["worker-1"].unschedulable = False
        while True:
            await label("cordon")
            sick: PodId = choose(pods_of(c, "Deployment/web"))
            require(c.pods[sick].restarts > 0 and not c.pods[sick].deleting)
            c.nodes["worker-1"].unschedulable = True
            await label("delete")
            delete_pod(c, sick)
            await label("uncordon")
            c.nodes["worker-1"].unschedulable = False

    @host.fault
    def crash(c: Cluster) -> None:
        healer.restart(c)

    return system_from(
        manifests=[workload(replicas=1)], settings={"workers": 1}, events="all", components=[healer, host]
    )


def test_a_crash_between_two_writes_is_found():
    """Few walks find it with each of several seeds, although most later events would hide the cordon."""
    for seed in (1, *only_if_full(2, 3, 4)):
        with pytest.raises(PropertyFailed, match="REFUTED replicas-converge"):
            explore(crashing_healer(tidies_up=False), examples=30, bounds=NO_HURRY, seed=seed, database=None)

    explore(crashing_healer(tidies_up=True), examples=30, bounds=NO_HURRY, seed=1, database=None)
