"""What a proof with a test's own code must still cover: later options, other sizes, and other workloads."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.effort import only_if_full
from support.kubernetes.builder import scaled_object, service, workload

from clusterproof import Claims, Component, always, claim, require, state, step, unbounded, weak
from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.testing import (
    Cluster,
    Machine,
    PodId,
    PropertyFailed,
    UsageError,
    built_in,
    check,
    delete_pod,
    pod_is_outdated,
    pods_of,
    stop_node,
    system_from,
    workers_of,
)

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")]

QUIET = {"crash-container": 0, "stop-control-plane": 0}


@state
class Mine(Cluster):
    seen: bool = False


def controller(*functions: Callable[..., Any]) -> Component:
    own = Component("own", fair=weak, urgent=False)
    for each in functions:
        own.action(each)
    return own


@pytest.fixture
def checked(tmp_path, monkeypatch):
    """A function that returns the exit code of `check` for a system of this file."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(Path(__file__).parent)
    return lambda system, *words: main(["check", f"{Path(__file__).stem}:{system.__name__}", *words, "--cores", "1"])


# ---------------------------------------------------------------- changes after the cluster is built


@always
def never_restarts(c: Cluster) -> Claims:
    yield claim(all(pod.restarts == 0 for pod in c.pods.values()), "no container has restarted")


@step
def never_boots(old: Cluster, new: Cluster) -> Claims:
    yield claim(all(old.machines[n].up or not new.machines[n].up for n in workers_of(old)), "no worker starts")


def probed() -> Any:
    web = workload(container={"livenessProbe": {"tcpSocket": {"port": 80}}}, replicas=1)
    return system_from(manifests=[web], faults=QUIET, properties=[never_restarts])


def staying_down() -> Any:
    return system_from(manifests=[workload(replicas=1)], faults=QUIET, properties=[never_boots])


def copied() -> Any:
    return attrs.evolve(probed(), name="copy")


def delete_once(c: Mine, p: PodId) -> None:
    require(not c.seen and p in c.pods)
    c.seen = True
    delete_pod(c, p)


def interrupted() -> Any:
    manifests, own = [workload(replicas=1), service()], controller(delete_once)
    return system_from(manifests=manifests, faults=QUIET, components=[own], properties=["service-available"])


@pytest.mark.parametrize(
    ("system", "words"),
    [
        (probed, ["--fault", "fail-probe=1"]),
        (staying_down, ["--fault", "reboot-node=1"]),
        (interrupted, ["--timing", "untimed"]),
    ],
)
def test_an_option_builds_the_cluster_anew(checked, system, words):
    """A fault from the command line has its effects and its repair, and the properties know that there is no clock."""
    assert checked(system, *words, "--out", "found") == 1
    trace = str(next(Path("found").glob("*.json")))
    assert main(["replay", trace, "--target", f"{Path(__file__).stem}:{system.__name__}"]) == 0


def test_a_copy_takes_no_further_built_in_fault(checked, capsys):
    """It cannot be built anew, so the fault would have no effect."""
    assert [checked(copied, "--fault", f"fail-probe={budget}") for budget in (0, 1)] == [0, 2]
    assert "built without that much of fail-probe" in capsys.readouterr().err


@pytest.mark.parametrize("is_copied", [True, False])
@pytest.mark.parametrize(("name", "message"), [("timing", "built with a clock"), ("budgets", "much of fail-probe")])
def test_a_built_cluster_keeps_its_clock_and_its_faults(name, message, is_copied):
    """Its Services would only have to answer while time passes, and its probes would never fail."""
    system = interrupted()
    value = "untimed" if name == "timing" else {**system.budgets, built_in("fault.fail_probe"): 1}
    with pytest.raises(UsageError, match=message):
        attrs.evolve(system, **{name: value}) if is_copied else setattr(system, name, value)


def test_a_machine_may_lift_the_budgets_of_a_cluster():
    """It takes single steps, and proves nothing."""
    machine = Machine(system_from(manifests=[workload(replicas=1)]), budgets=False)
    assert machine.system.budgets[built_in("fault.stop_control_plane")] is unbounded


def test_an_assigned_component_joins_as_in_a_copy():
    """A worker that it reboots starts again."""
    system, cloud = staying_down(), Component("cloud")

    @cloud.fault
    def reboot(c: Cluster) -> None:
        stop_node(c, workers_of(c)[0], returns=True)

    system.components = [*system.components, cloud]
    system.budgets = {**system.budgets, reboot: 1}
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(system)


# ---------------------------------------------------------------- other sizes and other workloads


def evict_duplicate(c: Cluster, p: PodId) -> None:
    pods = [*c.pods.values()]
    require(p in c.pods and len(pods) == 2 and all(each.ready and not each.deleting for each in pods))
    require(pods[0].node == pods[1].node)
    delete_pod(c, p)


@pytest.mark.parametrize("event", ["container-crash", *only_if_full("control-plane-away")])
def test_an_autoscaled_workload_is_searched_at_its_written_size(event):
    """The endless evictions need two pods on one worker, which neither the minimum nor a simulation has."""
    manifests = [workload(replicas=2), scaled_object(minReplicaCount=1, maxReplicaCount=2)]
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(system_from(manifests=manifests, components=[controller(evict_duplicate)], events=event))


def test_the_sizes_in_between_are_a_caveat():
    """No search has the two pods that the endless evictions need."""
    manifests = [workload(replicas=1), scaled_object(minReplicaCount=1, maxReplicaCount=3)]
    result = check(system_from(manifests=manifests, components=[controller(evict_duplicate)], events="container-crash"))

    assert any("at every size" in str(limit) for each in result.cells for limit in each.limits)


def evicting() -> Any:
    own = controller(evict_duplicate)
    return system_from(manifests=workload(replicas=2), components=[own], events="container-crash")


def note_a_rollout(c: Mine, p: PodId) -> None:
    require(not c.seen and p in pods_of(c, "Deployment/web") and pod_is_outdated(c, p))
    c.seen = True


def harm_the_database(c: Mine, p: PodId) -> None:
    require(c.seen and p in pods_of(c, "Deployment/db") and c.pods[p].ready and not c.pods[p].deleting)
    delete_pod(c, p)


def coupled() -> Any:
    manifests, own = [workload(replicas=1), workload("db", replicas=1)], controller(note_a_rollout, harm_the_database)
    return system_from(manifests=manifests, components=[own], events="rollout")


def test_a_selected_workload_meets_the_rollouts_of_the_others(checked):
    """An own action lets the rollout of one workload harm another."""
    assert checked(coupled, "--workload", "db") == 1


def test_own_code_never_passes_on_a_simulation(checked, monkeypatch):
    """The flaw lies beyond the states after which a plain workload is left to the simulations."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 1)

    assert checked(evicting, "--try-fixes", "off") == 1


def note_an_unready_pod(c: Mine, p: PodId) -> None:
    require(not c.seen and p in pods_of(c, "Deployment/web") and not c.pods[p].ready)
    c.seen = True


@pytest.mark.parametrize("asked", [{"faults": QUIET}, {"events": "control-plane-away"}])
def test_a_caveat_about_one_workload_stands_on_the_others(asked):
    """If the readiness gate of one workload stays closed, an own action harms the other."""
    manifests = [workload(replicas=1, pod={"readinessGates": [{"conditionType": "x/y"}]}), workload("db", replicas=1)]
    own = controller(note_an_unready_pod, harm_the_database)
    result = check(system_from(manifests=manifests, components=[own], properties=["replicas-converge"], **asked))

    (verdict,) = (each for each in result.properties if each.object_name == "Deployment/db")
    for limits in (verdict.limits, *(each.limits for each in result.cells)):
        assert ModelLimitKind.UNMODELLED_PROGRAM in {each.kind for each in limits}
