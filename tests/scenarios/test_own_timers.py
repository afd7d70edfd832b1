"""A process on a cluster keeps a Timer."""

from typing import Any

import attrs
import pytest
from support.kubernetes.builder import workload

from clusterproof import (
    Claims,
    SpecError,
    System,
    Timer,
    always,
    claim,
    eventually_always,
    label,
    process,
    require,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.testing import Cluster, PodId, delete_pod, pods_of, system_from

pytestmark = pytest.mark.slow

LIMITED = Verdict.PROVED, ["jumping-clock"]
REFUTED: Any = Verdict.REFUTED, []


def cluster(component: Any, prop: Any, replicas: int = 1) -> System[Any]:
    quiet = {"crash-container": 0, "stop-control-plane": 0}
    return system_from(
        manifests=workload("web", replicas=replicas), faults=quiet, components=[component], properties=[prop]
    )


def answer(system: System[Any], timing: str = "timed") -> tuple[Verdict, list[str]]:
    result = check_system(attrs.evolve(system, timing=timing), audit=False)
    return result.verdict, [each.kind.code for each in result.caveats]


def ready(c: Cluster) -> int:
    return sum(c.pods[p].ready and not c.pods[p].deleting for p in pods_of(c, "Deployment/web"))


@always
def one_is_ready(c: Cluster) -> Claims:
    yield claim(ready(c) >= 1, "a pod is ready")


@pytest.mark.parametrize(("timeout", "expected"), [(1, REFUTED), (60, LIMITED)])
def test_a_timeout_has_to_outlast_the_start_of_a_pod(timeout: int, expected: Any) -> None:
    """The proof says that the clock has skipped seconds."""

    @process(fair=weak)
    async def restarter(c: Cluster) -> None:
        await label("list")
        p: PodId
        for p in pods_of(c, "Deployment/web"):
            await label("delete")
            delete_pod(c, p)
            patience: Timer = Timer(timeout)
            await label("wait")
            require(ready(c) == 2 or patience.due())

    assert answer(cluster(restarter, one_is_ready, replicas=2)) == expected


@pytest.mark.parametrize(
    ("clients", "restarts", "timing", "expected"),
    [(2, 0, "timed", LIMITED), (2, 3, "timed", REFUTED), (1, 1, "ticks", (Verdict.PROVED, ["whole-seconds"]))],
)
def test_clients_retry_until_their_deadline(clients: int, restarts: int, timing: str, expected: Any) -> None:
    """One that starts it again gets no plain proof."""

    @process(ids=range(clients), fair=weak)
    async def client(_c: Cluster, _me: int) -> None:
        await label("begin")
        deadline: Timer = Timer(3)
        while True:
            await label("test")
            if deadline.due():
                return
            if restarts:
                deadline = Timer(restarts)
            await label("call", within_seconds=2)

    @eventually_always
    def all_give_up(c: Cluster) -> Claims:
        yield claim(client.is_done(c), "every client gives up")

    assert answer(cluster(client, all_give_up), timing) == expected


@pytest.mark.parametrize(("period", "expected"), [(5, REFUTED), (2, LIMITED)])
def test_a_heartbeat_has_to_come_before_its_lease_ends(period: int, expected: Any) -> None:
    """Its deadline runs from each start of the timer."""

    @process(fair=weak)
    async def holder(c: Cluster) -> None:
        await label("acquire")
        lease: Timer = Timer(5)
        while True:
            await label("renew", within_seconds=period)
            if lease.due():
                break
            lease = Timer(5)
        delete_pod(c, pods_of(c, "Deployment/web")[0])

    assert answer(cluster(holder, one_is_ready)) == expected


def test_the_time_left_needs_a_clock_that_ticks() -> None:
    """The other clocks would never show the second in which the process acts."""

    @process(fair=weak)
    async def sleeper(c: Cluster) -> None:
        await label("start")
        pause: Timer = Timer(3)
        await label("wake")
        require(pause.seconds == 1)
        delete_pod(c, pods_of(c, "Deployment/web")[0])

    system = cluster(sleeper, one_is_ready)

    assert answer(system, "ticks") == REFUTED
    with pytest.raises(SpecError, match=r'--timing ticks.*evolve\(system, timing="ticks"\)'):
        answer(system)
    with pytest.raises(SpecError, match="untimed"):
        answer(system, "untimed")
