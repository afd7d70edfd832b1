"""Every part of the Kubernetes model is used, and no action is impure or leads to endless urgent steps.

The systems are in tests/support/kubernetes/variety.py; together they are meant to use everything that the model can do.
"""

from collections.abc import Callable
from functools import cache
from itertools import islice
from typing import Any

import pytest
from support.harness.effort import scaled
from support.kubernetes.variety import SYSTEMS

from clusterproof import Bounds
from clusterproof.checker.check.assumptions import declared_marks
from clusterproof.checker.search.engines.reference import engine as reference
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.shared.options import Options
from clusterproof.models.kubernetes.check_scope import FAULTS, USER_ACTIONS
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.schema import Schema

MAX_STATES = 5_000
PLACES_PER_ACTION = scaled(1)

every_system = pytest.mark.parametrize("name", SYSTEMS)


@cache
def explored(name: str) -> tuple[Compiled, reference.EngineRun]:
    """Return a compiled system, and the result of exploring it."""
    compiled = Compiled(SYSTEMS[name]())
    return compiled, reference.run(compiled, (), Options(bounds=Bounds(states=MAX_STATES)))


def fired(name: str) -> set[str]:
    """Return the actions that changed something in a system."""
    _, run = explored(name)
    return {f"{instance.component}.{instance.name}" for instance in run.fired}


def test_every_action_of_every_component_fires() -> None:
    """Each action of the model, including those of users and faults, changes the state of some small system."""
    seen = {action for name in SYSTEMS for action in fired(name)}

    assert [str(action) for component in COMPONENTS for action in component.actions if str(action) not in seen] == []


def test_every_action_belongs_to_the_system() -> None:
    """All faults and user actions that can be selected are actions of the components."""
    actions = {action for component in COMPONENTS for action in component.actions}

    assert {*FAULTS.values(), *USER_ACTIONS.values()} <= actions


@every_system
def test_declared_writes_name_known_fields(name: str) -> None:
    """A check tests this in advance only for the actions of users."""
    compiled = Compiled(SYSTEMS[name]())

    assert any([compiled.writable(each) for each in compiled.instances])  # noqa: C419  (each may raise SpecError)


def test_every_process_can_be_killed() -> None:
    """The fault kill-process can kill each process of each machine, and its supervisor restarts it."""
    compiled, run = explored("every process killed")
    processes = compiled.system.initial_states[0].scope.processes

    killed = {instance.arguments[0] for instance in run.fired if instance.name == "kill_process"}

    assert killed == set(processes)
    assert {"service-manager.restart_process", "kubelet-static-pods.start_static_pod"} <= fired("every process killed")


def test_every_mark_is_reached() -> None:
    """Every coverage mark of the model is reached in some small system."""
    reached = {mark for name in SYSTEMS for mark in explored(name)[1].marks}
    declared = {mark for name in SYSTEMS for mark in declared_marks(explored(name)[0])}

    assert declared == reached != set()


@pytest.mark.parametrize(
    ("name", "actions"),
    [
        ("apply", {"kubectl.apply_document", "kubelet.become_ready"}),
        ("apply a bare pod and a bare ReplicaSet", {"scheduler.bind", "replicaset-controller.create_pod"}),
        ("apply second manifests", {"user.apply", "deployment-controller.create_new_replica_set"}),
        ("control plane stopped, untimed", {"leader-election.exit_without_lease"}),
        ("three control planes", {"leader-election.acquire_lease", "control-plane-repair.start_control_plane"}),
        ("node reboots", {"reboot.start_node", "kubelet.sync", "kubelet.report_node_ready"}),
        ("a Node deleted, and registered again", {"kubelet.register_node", "pod-garbage-collector.end_quarantine"}),
        ("a node out of service, and back", {"pod-garbage-collector.delete_pod_out_of_service"}),
        ("the only disk lost", {"kubelet-static-pods.start_empty_store", "kubelet.register_node"}),
        ("one disk of three lost", {"user.replace_member", "kubelet-static-pods.start_static_pod"}),
        ("node partitioned", {"link-repair.mend_link", "taint-eviction.cancel", "taint-eviction.delete"}),
        ("Recreate", {"deployment-controller.scale_replica_set"}),
        ("rollback", {"user.rollout_undo", "deployment-controller.number_revision"}),
        ("scale, and no answer", {"kubectl.abort_scale", "kubectl.update_scale"}),
        ("minReadySeconds", {"min-ready-seconds.become_available"}),
        ("probes fail", {"kubelet.become_unready", "kubelet.kill_unhealthy_container", "kubelet.pass_startup_probe"}),
        ("init containers fail", {"kubelet.finish_init_container", "kubelet.restart_container"}),
        ("SIGTERM ignored", {"fault.ignore_sigterm", "kubelet.stop_container", "reboot.start_node"}),
        ("crash twice", {"kubelet.forget_back_off"}),
        ("drain with a budget", {"kubectl.evict", "kubectl.delete_evicted", "kubectl.finish_drain", "user.uncordon"}),
        ("Deployment deleted", {"garbage-collector.finish_foreground_deletion", "garbage-collector.delete_pod"}),
        ("required anti-affinity", {"scheduler.report_unschedulable"}),
    ],
)
def test_a_small_system_does_what_it_is_there_for(name: str, actions: set[str]) -> None:
    """Each of these systems takes the steps that its name promises."""
    assert actions <= fired(name)


@every_system
def test_nothing_goes_round_in_circles_while_time_stands_still(name: str) -> None:
    """No urgent steps repeat forever while time stands still."""
    _, run = explored(name)

    assert [line for line in run.diagnostics if "livelock" in line] == []


# ---------------------------------------------------------------- purity


@every_system
def test_actions_are_pure(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """No action changes the state that it gets, and each gives the same result the second time."""
    compiled, run = explored(name)
    schema = Schema(compiled.system.initial_states[0])  # it fits all states, and takes longer to make than any action
    monkeypatch.setattr("clusterproof.runtime.action_outcomes.Schema", lambda _: schema)
    memo = Memo(compiled)
    actions = {instance.action for instance in compiled.instances}
    places = [place for action in actions for place in enabled_places(compiled, memo, run, action)]

    for instance, row in places:
        state = compiled.schema.state(row)
        first = outcomes(instance)(state)
        assert state == compiled.schema.state(row), instance
        assert outcomes(instance)(state) == first, instance
    assert places


def outcomes(instance: Instance) -> Callable[[Any], dict[str, Any]]:
    """Return the transition function of an action with its arguments."""
    action = instance.action
    assert action is not None
    return lambda state: action.outcomes(state, *instance.arguments)


def enabled_places(compiled: Compiled, memo: Memo, run: reference.EngineRun, action: Any) -> list[tuple[Instance, str]]:
    """Return the first rows in which an action is enabled, each with the arguments for which it is."""
    instances = [instance for instance in compiled.instances if instance.action is action and instance in run.fired]
    sample = list(run.rows)[:: max(1, len(run.rows) // 200)]
    enabled = ((instance, row) for row in sample for instance in instances if memo.evaluate(row, instance).outcomes)
    return list(islice(enabled, PLACES_PER_ACTION))
