"""Pods as the API server has them, in the states after certain steps."""

from functools import cache
from typing import Any

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    WORKER,
    changed,
    config_map,
    deployment,
    pod,
    running_cluster,
    service,
    small_system,
    without,
)
from support.kubernetes.runs import Run

from clusterproof import Timer
from clusterproof.models.kubernetes.components import faults, kubectl, kubelet, node_lifecycle, scheduler
from clusterproof.models.kubernetes.kubectl.api_objects.events import events
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.pods import pods
from clusterproof.models.kubernetes.kubectl.api_objects.static_pods import static_pods
from clusterproof.models.kubernetes.kubectl.printers.kinds import POD
from clusterproof.models.kubernetes.kubectl.printers.table import Options
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus, ContainerState, PodPhase
from clusterproof.models.kubernetes.state.names import ConfigMapId, PodId, StaticPodId

WEB = PodId("web-a")
SETTINGS = ConfigMapId("settings")
FROM_SETTINGS = "envFrom: [{configMapRef: {name: settings}}]"


@cache
def calm() -> Cluster:
    """Return a Deployment of one pod that runs."""
    return running_cluster(deployment(), service())


def shown(instant: Instant) -> list[Any]:
    """Return READY, STATUS, RESTARTS and AGE of the only pod."""
    (found,) = pods(instant)
    return POD.cells(found, Options(now=instant.now))[1:5]


def test_a_pod_that_runs() -> None:
    """A pod in the deployed state has run since the start."""
    assert shown(Run(calm()).now) == ["1/1", "Running", "0", "0s"]
    assert shown(Run(calm()).wait(90).now) == ["1/1", "Running", "0", "90s"]


def test_an_untimed_run_has_no_ages() -> None:
    """Without a clock, ages are unknown, but a pod that is being deleted is still shown as Terminating."""
    run = Run(calm(), seconds=None)

    assert shown(run.now)[3] == "<unknown>"
    assert shown(run.take(kubectl.delete_pod, WEB).now)[1] == "Terminating"


def test_a_pod_comes_to_life() -> None:
    """A new pod is Pending, then ContainerCreating, then Running, then ready; its age counts from its creation."""
    start = small_system(pod(), start="apply", mapped=False).initial_states[0]
    run = Run(start).wait(10).take(kubectl.apply_document).wait(5)
    bare = PodId("bare")

    assert shown(run.now) == ["0/1", "Pending", "0", "5s"]
    run.become(changed(run.cluster, "pods", bare, node=WORKER), scheduler.bind, bare)
    assert shown(run.now)[1] == "ContainerCreating"
    run.take(kubelet.start_container, WORKER, bare)
    assert shown(run.now)[1] == "ContainerCreating"
    run.take(kubelet.report_status, WORKER, bare)
    assert shown(run.now)[:2] == ["1/1", "Running"]


def test_a_pod_that_fits_nowhere() -> None:
    """A pod without room on any node is Pending, and its condition PodScheduled has the reason Unschedulable."""
    (found,) = pods(Run(running_cluster(pod(), pods=0)).now)

    assert found["status"] == {
        "phase": "Pending",
        "conditions": [
            {
                "type": "PodScheduled",
                "status": "False",
                "reason": "Unschedulable",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            }
        ],
    }


def test_a_crash_is_seen_once_the_kubelet_reports() -> None:
    """A container that exited is shown as running until its kubelet reports it; afterwards, RESTARTS says when it
    exited.
    """
    run = Run(calm()).wait(60).take(faults.crash_container, WEB)

    assert shown(run.now)[:3] == ["1/1", "Running", "0"]
    run.take(kubelet.report_status, WORKER, WEB)
    assert shown(run.now)[:3] == ["0/1", "Error", "0"]
    run.take(kubelet.restart_container, WORKER, WEB).wait(7).take(kubelet.report_status, WORKER, WEB)
    assert shown(run.now) == ["1/1", "Running", "1 (7s ago)", "67s"]


def test_back_off_is_a_crash_loop() -> None:
    """A restarted container that exits again waits in CrashLoopBackOff."""
    run = Run(calm()).take(faults.crash_container, WEB).take(kubelet.restart_container, WORKER, WEB)
    run.take(faults.crash_container, WEB).take(kubelet.report_status, WORKER, WEB)

    assert shown(run.now)[:3] == ["0/1", "CrashLoopBackOff", "1 (0s ago)"]
    (found,) = pods(run.now)
    assert found["status"]["containerStatuses"][0]["lastState"]["terminated"]["reason"] == "Error"


def test_a_pod_of_a_dead_node_keeps_running() -> None:
    """The pods of a node without power stay 1/1 Running, but lose the condition Ready."""
    run = Run(calm()).take(faults.crash_node, WORKER).wait(50)

    assert shown(run.now)[:2] == ["1/1", "Running"]
    run.cluster = changed(run.cluster, "nodes", WORKER, ready=ConditionStatus.UNKNOWN)
    run.take(node_lifecycle.mark_pod_not_ready, WEB)
    assert shown(run.now)[:2] == ["1/1", "Running"]
    (found,) = pods(run.now)
    conditions = {each["type"]: each["status"] for each in found["status"]["conditions"]}
    assert (conditions["Ready"], conditions["ContainersReady"]) == ("False", "True")


def test_a_deleted_pod_terminates() -> None:
    """A deleted pod on a node is Terminating, with the time of its deletion and its grace period."""
    (found,) = pods(Run(calm()).wait(3).take(kubectl.delete_pod, WEB).wait(2).now)

    assert POD.cells(found, Options())[2] == "Terminating"
    assert found["metadata"]["deletionTimestamp"] == "2026-01-01T00:00:03Z"
    assert found["metadata"]["deletionGracePeriodSeconds"] == 30


@pytest.mark.parametrize("phase", [PodPhase.PENDING, PodPhase.RUNNING])
def test_a_missing_config_map_is_said(phase: PodPhase) -> None:
    """A container whose ConfigMap does not exist waits with CreateContainerConfigError."""
    c = running_cluster(pod(name="web-a", spec="").replace("image: web", f"image: web, {FROM_SETTINGS}"), config_map())
    run = Run(c).take(faults.crash_container, WEB).take(kubelet.report_status, WORKER, WEB)
    missing = changed(changed(run.cluster, "config_maps", SETTINGS, version=0), "pods", WEB, phase=phase)

    assert shown(Instant(cluster=missing))[1] == "CreateContainerConfigError"


@pytest.mark.parametrize(
    ("phase", "status"), [(PodPhase.SUCCEEDED, "Completed"), (PodPhase.FAILED, "Error"), (PodPhase.RUNNING, "Running")]
)
def test_terminal_pods(phase: PodPhase, status: str) -> None:
    """A succeeded pod is shown as Completed, and a failed one as Error."""
    assert shown(Instant(cluster=changed(calm(), "pods", WEB, phase=phase)))[1] == status


def test_init_containers_and_sidecars() -> None:
    """During initialization a pod is shown as Init, and a running sidecar counts as a container."""
    init = "initContainers: [{name: i, image: i}, {name: s, image: s, restartPolicy: Always}]"
    c = running_cluster(pod(spec=init))
    pending = changed(c, "pods", PodId("bare"), phase=PodPhase.PENDING, ready=False)

    assert shown(Instant(cluster=c))[:2] == ["2/2", "Running"]
    assert shown(Instant(cluster=pending))[:2] == ["0/2", "Init:0/2"]


@pytest.mark.slow
def test_a_sidecar_that_is_waited_for() -> None:
    """A sidecar counts as initialized after its start, and each container is reported when it starts."""
    probe = "startupProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 8}"
    init = f"initContainers: [{{name: s, image: s, restartPolicy: Always, {probe}}}, {{name: b, image: i}}]"
    bare = PodId("bare")
    c = changed(running_cluster(pod(spec=init)), "pods", bare, phase=PodPhase.PENDING, ready=False)
    run = Run(without(c, "containers", bare)).take(kubelet.start_container, WORKER, bare)
    assert shown(run.now)[:2] == ["0/2", "Init:0/2"]

    run.cluster = changed(run.cluster, "containers", bare, probe=Timer(0))
    run.take(kubelet.finish_init_container, WORKER, bare)
    assert shown(run.now)[:2] == ["1/2", "Init:1/2"]

    run.take(kubelet.finish_init_container, WORKER, bare).take(kubelet.report_status, WORKER, bare)
    assert shown(run.now)[:2] == ["2/2", "Running"]
    started = [each["message"] for each in events(run.now) if each["reason"] == "Started"]
    assert started == [f"Started container {name}" for name in ("s", "b", "web")]


@pytest.mark.slow
def test_sidecars_that_have_exited() -> None:
    """If a sidecar has exited, the pod is not ready although its containers are, and restarts of sidecars count."""
    bare, init = PodId("bare"), "initContainers: [{name: s, image: s, restartPolicy: Always}]"
    run = Run(running_cluster(pod(spec=init)))
    (exited,) = (c for label, c in faults.crash_container.outcomes(run.cluster, bare).items() if "sidecars" in label)
    run.become(exited, faults.crash_container, bare).take(kubelet.report_status, WORKER, bare)
    assert shown(run.now)[:3] == ["1/2", "Init:Error", "0"]

    run.take(kubelet.restart_sidecars, WORKER, bare)
    assert [each["message"] for each in events(run.now)] == ["Started container s"]
    run.take(kubelet.become_ready, WORKER, bare).take(kubelet.report_status, WORKER, bare)
    assert shown(run.now)[:2] == ["2/2", "Running"]
    assert shown(run.now)[2].startswith("1")


def test_how_far_initialization_is() -> None:
    """The status shows the number of finished init containers, and how the current one failed."""
    init = "initContainers: [{name: a, image: i}, {name: s, image: s, restartPolicy: Always}, {name: b, image: i}]"
    bare = PodId("bare")
    c = changed(running_cluster(pod(spec=init)), "pods", bare, phase=PodPhase.PENDING, ready=False)
    first = changed(c, "containers", bare, initialized=0, state=ContainerState.INITIALIZING, ready=False)
    second = changed(first, "containers", bare, initialized=1)
    failed = changed(second, "containers", bare, state=ContainerState.EXITED, init_failures=1)
    waits = changed(failed, "containers", bare, back_off=Timer(10))

    assert [shown(Instant(cluster=each))[:3] for each in (first, second, failed, waits)] == [
        ["0/2", "Init:0/3", "0"],
        ["1/2", "Init:2/3", "0"],
        ["1/2", "Init:Error", "1"],
        ["1/2", "Init:CrashLoopBackOff", "1"],
    ]


def test_who_made_it() -> None:
    """A pod of a Deployment has a ReplicaSet as owner and the template's hash as label; a bare pod has neither."""
    (made,) = pods(Instant(cluster=calm()))
    (bare,) = pods(Instant(cluster=running_cluster(pod())))

    assert made["metadata"]["ownerReferences"][0]["name"] == "web-1"
    assert made["metadata"]["labels"] == {"app": "web", "pod-template-hash": "1"}
    assert "ownerReferences" not in bare["metadata"]


def test_a_pod_on_the_hosts_network_has_its_address() -> None:
    """A pod with hostNetwork has the address of its node."""
    (found,) = pods(Instant(cluster=running_cluster(pod(spec="hostNetwork: true"))))

    assert found["status"]["podIP"] == found["status"]["hostIP"]


def test_static_pods() -> None:
    """The control plane's processes are pods in kube-system; a stopped one is shown as Error until it starts again."""
    scheduler_pod = StaticPodId(f"kube-scheduler-{CONTROL_PLANE}")
    running = {p["metadata"]["name"]: p for p in static_pods(Instant(cluster=calm()))}
    stopped = Instant(cluster=changed(calm(), "static_pods", scheduler_pod, running=False, restarts=1, lease=Timer()))

    assert [POD.cells(each, Options())[1:4] for each in running.values()] == [["1/1", "Running", "0"]] * 4
    assert running[scheduler_pod]["metadata"]["labels"]["component"] == "kube-scheduler"
    assert running[scheduler_pod]["spec"]["nodeName"] == CONTROL_PLANE
    (found,) = (p for p in static_pods(stopped) if p["metadata"]["name"] == scheduler_pod)
    assert POD.cells(found, Options())[1:4] == ["0/1", "Error", "1"]
