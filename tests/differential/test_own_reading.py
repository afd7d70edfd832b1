"""Controllers that read labels, the readiness of nodes or the scheduler's filters, with and without reductions."""

from typing import Any

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.builder import apart, bare_pod, default_class, disk, mounts, requests, workload

from clusterproof import Claims, Component, SpecError, always, choose, claim, require, weak
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodId,
    PropertyFailed,
    check,
    delete_pod,
    edited,
    labels_of,
    node_is_ready,
    pod_fits,
    pods_of,
    stop_node,
    system_from,
)

pytestmark = pytest.mark.slow

QUIET = {"crash-container": 0, "stop-control-plane": 0}
WORKERS = NodeId("worker-1"), NodeId("worker-2")
NODES = {"control_plane": "managed", "workers": 2, "node_cpu": 4}


def by_labels(is_mended: bool) -> dict[str, Any]:
    """Return a cleaner whose label no selector reads. The flawed one ignores its value."""
    cleaner = Component("cleaner", fair=weak)

    @cleaner.action
    def clean(c: Cluster, p: PodId) -> None:
        require(p in c.pods and c.pods[p].ready and not any(each.deleting for each in c.pods.values()))
        require(labels_of(c, p).get("expired") == "true" if is_mended else "expired" in labels_of(c, p))
        delete_pod(c, p)

    manifests = [workload(labels={"expired": "false"})]
    return {"manifests": manifests, "components": [cleaner], "settings": {"workers": 1}}


def by_readiness(is_mended: bool) -> dict[str, Any]:
    """Return a controller that cordons a lost worker. The flawed one takes the first, whichever is lost."""
    fencer = Component("fencer", fair=weak)

    @fencer.action
    def fence(c: Cluster, n: NodeId) -> None:
        if is_mended:
            c.nodes[n].unschedulable = not node_is_ready(c, n)
        else:
            c.nodes[WORKERS[0]].unschedulable = not all(node_is_ready(c, each) for each in WORKERS)

    return {"manifests": [workload()], "components": [fencer], "settings": NODES}


def by_fit(is_mended: bool) -> dict[str, Any]:
    """Return a controller that moves a pod if it fits elsewhere. The flawed one also counts the pod's own node."""
    mover = Component("mover", fair=weak)

    @mover.action
    def move(c: Cluster) -> None:
        p = choose(pods_of(c, "Deployment/web"))
        require(c.pods[p].ready and c.pods[p].node == WORKERS[1])
        require(any(pod_fits(c, p, n) for n in c.nodes if not is_mended or n != c.pods[p].node))
        delete_pod(c, p)

    manifests = [workload(name, requests(cpu=3)) for name in ("db", "web")]
    return {"manifests": manifests, "components": [mover], "settings": NODES}


def is_proved(system: Any, out: Any, **options: Any) -> bool:
    """Return whether a check proves everything. Otherwise it must have written a counterexample."""
    try:
        check(system, out=out, **options)
    except PropertyFailed:
        if not any(out.glob("*.json")):
            raise
        return False
    return True


@pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")  # a mended controller may have nothing to do
@pytest.mark.parametrize("is_mended", [False, True])
@pytest.mark.parametrize("has_events", [*only_if_full(False), True])
@pytest.mark.parametrize(
    ("controller", "event", "faults"),
    [
        *only_if_full((by_labels, "container-crash", {})),
        (by_readiness, "worker-lost", {"crash-node": 1}),
        *only_if_full((by_fit, "container-crash", {})),
    ],
)
def test_reductions_hide_no_flaw(controller, event, faults, has_events, is_mended, tmp_path):
    """The reduced searches and the unreduced reference engine refute the flaw, and prove its fix."""
    options: Any = {"events": event} if has_events else {"faults": QUIET | faults, "properties": ["replicas-converge"]}
    system = system_from(**controller(is_mended), **options)

    assert is_proved(system, tmp_path / "usual") == is_mended
    assert is_proved(system, tmp_path / "merged", engine="learned", symmetry=True) == is_mended
    assert is_proved(system, tmp_path / "plain", engine="reference", reductions=False) == is_mended


@pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")
@pytest.mark.parametrize("worker", WORKERS)
@pytest.mark.parametrize("options", [{"faults": QUIET}, {"events": "container-crash"}])
@pytest.mark.parametrize(("cpu", "holds"), [(3, False), (1, True)])
def test_a_property_sees_the_other_workloads(worker, options, cpu, holds, tmp_path):
    """A property that asks about one of two equal workers gets all placements, and the real sizes."""

    @always
    def has_room(c: Cluster) -> Claims:
        yield claim(all(pod_fits(c, p, worker) for p in pods_of(c, "Deployment/web")), "web fits")

    manifests = [workload(name, requests(cpu=cpu)) for name in ("db", "web")]
    system = system_from(manifests=manifests, settings=NODES, properties=[has_room], **options)

    assert is_proved(system, tmp_path) == holds


@pytest.mark.parametrize(
    ("manifests", "fits_elsewhere"),
    [
        ([workload(container=requests(cpu=3))], True),
        ([workload(container=requests(cpu=3)), bare_pod("big", requests(cpu=3))], False),
        ([workload(pod=apart())], True),
        ([workload(pod=apart(), replicas=2)], False),
        ([workload(pod=mounts("data")), disk(), default_class()], False),
    ],
)
def test_a_pod_is_not_in_its_own_way(manifests, fits_elsewhere):
    """A pod fits on its own node, and on another unless other pods or its volume keep it away."""
    for c in system_from(manifests=manifests, settings=NODES | {"zones": 2}).initial_states:
        p = pods_of(c, "Deployment/web")[0]

        assert {n for n in c.machines if pod_fits(c, p, n)} == ({*WORKERS} if fits_elsewhere else {c.pods[p].node})


def test_helpers_only_read():
    """The helpers show what the API server has, and refuse changes and unknown names."""
    c = system_from(manifests=[workload()], settings=NODES).initial_states[0]
    (p,) = c.pods
    labels: Any = labels_of(c, p)

    assert labels == {"app": "web"}
    assert node_is_ready(edited(c, stop_node, WORKERS[0]), WORKERS[0])
    with pytest.raises(TypeError):
        labels["app"] = "other"
    with pytest.raises(SpecError, match="no pod"):
        labels_of(c, PodId("web"))
    with pytest.raises(SpecError, match="no node"):
        pod_fits(c, p, "worker")
