"""For each event of `check`, a small application that does not recover from it, and the same with one fix."""

from collections.abc import Sequence

from attrs import frozen
from support.kubernetes.builder import ZONE, Object, apart, app, budget, node, ports, prefers, said, webhook, workload

TOLERATES_ALL = {"tolerations": [{"operator": "Exists"}]}


@frozen(kw_only=True)
class Pair:
    """Two versions of an application with one workload."""

    flawed: Sequence[Object | str]
    mended: Sequence[Object | str]
    code: str
    """The code of the flaw."""
    failing: str = "replicas-converge"
    """The property that the flaw breaks."""
    passing: str = "PROVED"
    """The cell of the mended version."""
    nodes: Sequence[Object] = ()
    """The nodes of both versions; empty if they are assumed."""


def edge(surge: int) -> Object:
    """Return a DaemonSet with a host port, which a further pod on the same node cannot get."""
    strategy = {"rollingUpdate": {"maxSurge": surge, "maxUnavailable": 1 - surge}}
    return workload("web", ports(80, hostPort=80), kind="DaemonSet", updateStrategy=strategy)


def _member(*, is_published: bool) -> str:
    """Return a StatefulSet whose pod is ready only if its own Service lists a pod."""
    service = {"clusterIP": "None", "publishNotReadyAddresses": is_published}
    return app(kind="StatefulSet", needs="web: readiness", service=service)


PAIR_OF_EVENT = {
    "rollout": Pair(flawed=[edge(1)], mended=[edge(0)], code="unschedulable"),
    "container-crash": Pair(
        flawed=[_member(is_published=False)], mended=[_member(is_published=True)], code="dependency-cycle"
    ),
    "upgrade": Pair(
        flawed=[workload(), budget(minAvailable=1)],
        mended=[workload(), budget(maxUnavailable=1)],
        code="eviction-refused",
        failing="drain-is-not-blocked",
    ),
    "worker-lost": Pair(flawed=[workload(pod=TOLERATES_ALL)], mended=[workload()], code="never-evicted"),
    "zone-lost": Pair(
        flawed=[workload(replicas=2, pod=apart())],
        mended=[workload(replicas=2, pod=prefers(affinity="podAntiAffinity"))],
        code="unschedulable",
        passing="simulated",
        nodes=[node("n1", {ZONE: "a"}), node("n2", {ZONE: "a"}), node("n3", {ZONE: "b"})],
    ),
    "control-plane-away": Pair(
        flawed=[workload(marks=said(needs="kubernetes: requests"))],
        mended=[workload(marks=said(needs="kubernetes: nothing"))],
        code="needs-api-server",
        failing="running-workloads-survive-control-plane-loss",
    ),
    "all-pods-restart": Pair(
        flawed=[app(), webhook(failurePolicy="Fail")],
        mended=[app(), webhook(failurePolicy="Ignore")],
        code="pod-refused",
    ),
}
