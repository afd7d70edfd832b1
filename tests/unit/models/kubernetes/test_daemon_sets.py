"""The steps of the DaemonSet controller, and what a user does with DaemonSets.

Source: pkg/controller/daemon, https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/
"""

from functools import cache

import pytest
from support.kubernetes.clusters import (
    AGENT,
    CONTROL_PLANE,
    SURGE,
    WORKER,
    WORKER2,
    after,
    changed,
    daemon_set,
    deployment,
    disruption_budget,
    is_enabled,
    running_cluster,
    small_system,
    without,
)

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import (
    daemonset_controller,
    disruption_controller,
    garbage_collector,
    kubectl,
    kubectl_sets,
    scheduler,
    taint_eviction,
)
from clusterproof.models.kubernetes.explain.narration import describe
from clusterproof.models.kubernetes.state import Cluster, DrainState
from clusterproof.models.kubernetes.state.names import BudgetId, ControllerRevisionId, NodeId, PodId

FIRST, SECOND = ControllerRevisionId("DaemonSet/agent@1"), ControllerRevisionId("DaemonSet/agent@2")
A, B, OTHER = PodId("agent-kind-worker-a"), PodId("agent-kind-worker-b"), PodId("agent-kind-worker2-a")
EVERYWHERE = "tolerations: [{operator: Exists}]"
create, delete = daemonset_controller.create_pod, daemonset_controller.delete_pod


@cache
def calm(spec: str = "", pod: str = "", *, ignore_daemonsets: bool = True) -> Cluster:
    """Return a DaemonSet on two workers that may be updated; the first worker may be drained."""
    return running_cluster(
        daemon_set(spec=spec, pod=pod),
        workers=2,
        rollouts=1,
        drains=[WORKER],
        ignore_daemonsets=ignore_daemonsets,
    )


def rolled_out(c: Cluster) -> Cluster:
    """Return the cluster after `kubectl rollout restart`, with the new revision stored."""
    return after(after(c, kubectl_sets.rollout_daemon_set, AGENT), daemonset_controller.create_revision, AGENT)


def outcomes(c: Cluster, action: object) -> set[str]:
    """Return the labels of the current choices of an action in an update."""
    return set(action.outcomes(c, AGENT))  # type: ignore[attr-defined]


# ---------------------------------------------------------------- nodes


@pytest.mark.slow
def test_every_node_that_fits_runs_one_pod() -> None:
    """Every worker runs one pod, and so does the control plane if the pods tolerate its taint."""
    assert {pod.node for pod in calm().pods.values()} == {WORKER, WORKER2}
    assert {pod.node for pod in calm(pod=EVERYWHERE).pods.values()} == {CONTROL_PLANE, WORKER, WORKER2}
    assert calm(pod="nodeSelector: {kubernetes.io/hostname: kind-worker2}").daemon_sets[AGENT].number_ready == 1


def test_a_start_is_told_in_a_line() -> None:
    """The initial state of a trace names the DaemonSet, its ready and wanted pods, and their nodes."""
    (line,) = describe(calm())

    assert line == f"DaemonSet/agent has 2/2 pods ready; {A} runs on kind-worker; {OTHER} runs on kind-worker2"


@pytest.mark.slow
def test_a_pod_is_replaced_when_its_object_is_gone() -> None:
    """A terminating pod is replaced when its object is gone, or at once with a surge."""
    leaving = changed(calm(), "pods", A, deleting=True)
    assert not is_enabled(leaving, create, AGENT, WORKER)
    assert is_enabled(without(leaving, "pods", A), create, AGENT, WORKER)

    surging = changed(calm(SURGE), "pods", A, deleting=True)
    assert set(after(surging, create, AGENT, WORKER).pods) == {A, B, OTHER}


def test_a_new_pod_is_bound_to_its_node_and_to_no_other() -> None:
    """The scheduler binds a daemon pod to its own node, even if that is cordoned."""
    c = without(without(calm(), "containers", A), "pods", A)
    c = changed(after(c, create, AGENT, WORKER), "nodes", WORKER, unschedulable=True)
    (new,) = [p for p, pod in c.pods.items() if pod.node is None]

    assert after(c, scheduler.bind, new).pods[new].node == WORKER


def test_a_lost_node_is_not_desired_and_keeps_its_pod() -> None:
    """An unreachable node does not count as desired, because of its NoSchedule taint, but keeps its daemon pod."""
    c = changed(calm(), "nodes", WORKER, unreachable_no_schedule=True, unreachable_no_execute=True)

    assert daemonset_controller.desired_nodes(c, AGENT) == [WORKER2]
    assert not is_enabled(c, delete, AGENT, WORKER)
    assert not is_enabled(c, taint_eviction.schedule, A)
    status = after(c, daemonset_controller.update_status, AGENT).daemon_sets[AGENT]
    assert (status.desired_number_scheduled, status.number_misscheduled) == (1, 1)
    assert not is_enabled(without(c, "pods", A), create, AGENT, WORKER)


@pytest.mark.slow
@pytest.mark.parametrize("tolerations", ["", EVERYWHERE])
def test_a_lost_node_needs_no_pod(tolerations: str) -> None:
    """A DaemonSet converges after a node is lost for good, also if its pods tolerate every taint."""
    system = small_system(
        daemon_set(pod=tolerations), workers=2, faults={"crash-node": 1}, properties=["replicas-converge"]
    )

    assert [each.verdict for each in check_system(system).properties] == [Verdict.PROVED]


@pytest.mark.slow
def test_a_template_that_fits_no_more_takes_its_pods_away() -> None:
    """After a node selector was added, the pods on other nodes are deleted."""
    second = daemon_set(image="agent:2", pod="nodeSelector: {kubernetes.io/hostname: kind-worker2}")
    c = running_cluster(daemon_set(), workers=2, second=(second,), actions={"apply": 1})
    c = after(after(c, kubectl.apply), kubectl.apply_document)
    c = after(c, daemonset_controller.create_revision, AGENT)

    assert after(c, delete, AGENT, WORKER).pods[A].deleting
    assert not is_enabled(c, delete, AGENT, WORKER2)


# ---------------------------------------------------------------- updates


@pytest.mark.slow
def test_one_node_after_the_other_is_updated() -> None:
    """By default an update takes one node at a time, in any order."""
    c = rolled_out(calm())
    assert outcomes(c, daemonset_controller.delete_old_pod) == {f"victim={A}", f"victim={OTHER}"}

    c = changed(c, "pods", A, ready=False)
    assert outcomes(c, daemonset_controller.delete_old_pod) == {f"victim={A}"}
    assert outcomes(changed(c, "pods", A, deleting=True), daemonset_controller.delete_old_pod) == set()


@pytest.mark.slow
def test_the_main_loop_comes_before_the_update() -> None:
    """No old pod is deleted while a node still needs a pod."""
    c = without(rolled_out(calm("updateStrategy: {rollingUpdate: {maxUnavailable: 2}}")), "pods", A)

    assert is_enabled(c, create, AGENT, WORKER)
    assert outcomes(c, daemonset_controller.delete_old_pod) == set()


@pytest.mark.slow
def test_a_surge_makes_new_pods_first() -> None:
    """With a surge, one new pod runs beside an old one at a time, and the old one is deleted when the new one is
    available.
    """
    c = rolled_out(calm(SURGE))
    assert outcomes(c, daemonset_controller.delete_old_pod) == set()
    assert outcomes(c, daemonset_controller.create_new_pod) == {"node=kind-worker", "node=kind-worker2"}
    c = daemonset_controller.create_new_pod.outcomes(c, AGENT)["node=kind-worker"]
    assert outcomes(c, daemonset_controller.create_new_pod) == set()

    c = changed(c, "pods", B, node=WORKER, ready=True)
    assert after(c, delete, AGENT, WORKER).pods[A].deleting


@pytest.mark.slow
def test_on_delete_leaves_the_old_pods() -> None:
    """With OnDelete, only the user deletes old pods, and their replacements are new."""
    c = rolled_out(calm("updateStrategy: {type: OnDelete}"))
    assert not is_enabled(c, daemonset_controller.delete_old_pod, AGENT)

    c = after(without(without(c, "containers", A), "pods", A), create, AGENT, WORKER)
    assert [pod.owner for p, pod in c.pods.items() if pod.node is None] == [SECOND]


@pytest.mark.slow
def test_an_undo_gives_the_old_revision_the_highest_number() -> None:
    """After an undo, the old revision has the highest number, and with a limit of 0 the other one is deleted with its
    last pod.
    """
    c = after(rolled_out(calm("revisionHistoryLimit: 0")), kubectl_sets.rollout_undo_daemon_set, AGENT)
    c = after(c, daemonset_controller.number_revision, AGENT)

    assert (c.daemon_sets[AGENT].template, c.controller_revisions[FIRST].revision) == (FIRST, 3)
    assert set(after(c, daemonset_controller.delete_revision, AGENT).controller_revisions) == {FIRST}


@pytest.mark.slow
def test_a_surge_cannot_share_a_host_port() -> None:
    """With a surge and a host port, an update never ends, because each pod waits for the other."""
    ports = "image: 'agent:1', ports: [{containerPort: 80, hostPort: 80}]"
    options = {"rollouts": 1, "actions": {"rollout-daemon-set": 1}, "properties": ["replicas-converge"]}
    verdicts = {}
    for spec in (SURGE, ""):
        shared = daemon_set(spec=spec).replace("image: 'agent:1'", ports)
        (found,) = check_system(small_system(shared, **options)).properties  # type: ignore[arg-type]
        verdicts[spec] = found.verdict

    assert verdicts == {SURGE: Verdict.REFUTED, "": Verdict.PROVED}


# ---------------------------------------------------------------- drains and budgets


def test_a_drain_ignores_daemon_pods() -> None:
    """A drain evicts no daemon pods, and ends when only they are left."""
    c = after(calm(), kubectl.drain, WORKER)
    assert not is_enabled(c, kubectl.evict, WORKER, A)

    assert after(c, kubectl.finish_drain, WORKER).drains[WORKER] is DrainState.DONE


@pytest.mark.slow
def test_a_drain_without_the_flag_is_refused() -> None:
    """Without --ignore-daemonsets, a drain cordons the node, evicts no pod, and never ends."""
    c = after(calm(ignore_daemonsets=False), kubectl.drain, WORKER)

    assert (c.drains[WORKER], c.nodes[WORKER].unschedulable) == (DrainState.REFUSED, True)
    assert not is_enabled(c, kubectl.finish_drain, WORKER)


@pytest.mark.slow
@pytest.mark.parametrize(("ignoring", "expected"), [(True, Verdict.PROVED), (False, Verdict.REFUTED)])
def test_a_drain_ends_with_the_flag_only(ignoring: bool, expected: Verdict) -> None:
    """A drain of a node with a daemon pod ends only with --ignore-daemonsets."""
    system = small_system(
        daemon_set(),
        deployment(),
        workers=2,
        drains=[WORKER],
        ignore_daemonsets=ignoring,
        actions={"drain": 1},
        properties=["drain-terminates"],
    )

    found = {each.object_name: each.verdict for each in check_system(system).properties}

    assert found["Node/kind-worker"] is expected


@pytest.mark.slow
def test_a_budget_cannot_count_what_a_daemon_set_wants() -> None:
    """For pods of a DaemonSet, a budget with maxUnavailable allows no eviction, and one with an integer minAvailable
    works.
    """
    budget = BudgetId("web")
    failing = running_cluster(daemon_set(), disruption_budget().replace("app: web", "app: agent"), workers=2)
    assert disruption_controller.wanted_status(failing, budget) is None
    assert not is_enabled(failing, disruption_controller.sync, budget)
    spared = changed(failing, "budgets", budget, disruptions_allowed=1)
    assert after(spared, disruption_controller.sync, budget).budgets[budget].disruptions_allowed == 0

    counted = disruption_budget("minAvailable: 1").replace("app: web", "app: agent")
    assert running_cluster(daemon_set(), counted, workers=2).budgets[budget].disruptions_allowed == 1


def test_what_a_deleted_daemon_set_owns_is_collected() -> None:
    """After a DaemonSet is deleted, its pods and revisions are deleted."""
    c = after(calm(), kubectl_sets.delete_daemon_set, AGENT)

    assert after(c, garbage_collector.delete_pod, A).pods[A].deleting
    assert not after(c, garbage_collector.delete_controller_revision, FIRST).controller_revisions


def test_nodes_that_can_never_run_it_have_no_names_for_its_pods() -> None:
    """A node whose taint never goes away has no ids for daemon pods in the state."""
    assert set(calm().scope.daemon_sets[AGENT].pods) == {WORKER, WORKER2}
    assert CONTROL_PLANE in calm(pod=EVERYWHERE).scope.daemon_sets[AGENT].pods
    assert NodeId("kind-worker3") not in calm().scope.daemon_sets[AGENT].pods
