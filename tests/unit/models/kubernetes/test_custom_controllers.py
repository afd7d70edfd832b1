"""Custom controllers: their queue and watches, one write per call, and what a crash loses."""

from collections.abc import Callable
from typing import Any

import pytest
from support.kubernetes.custom_controllers import OTOFU, TOFU, controller, definition, looks, otofu_system

from clusterproof import Action, SpecError
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.custom import CustomController, Reconcile, controller_system, process
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ControllerId, PodId

OTOFU_CONTROLLER = ControllerId("otofu-controller")


def after(c: Cluster, action: Action[Any], *arguments: Any) -> Cluster:
    """Return the only state to which an action leads."""
    (found,) = action.outcomes(c, *arguments).values()
    assert isinstance(found, Cluster)
    return found


def applied(made: CustomController) -> Cluster:
    """Return the state after Otofu/tofu was applied."""
    return after(otofu_system(made).initial_states[0], kubectl.apply_document)


def reconciled(made: CustomController, c: Cluster) -> Cluster:
    """Return the state after one call of the reconcile function."""
    return after(c, made.component.actions[0], TOFU)


def queued(c: Cluster) -> bool:
    """Return whether Otofu/tofu is in the queue of its controller."""
    return c.work_items[TOFU].queued


def test_a_write_of_the_object_queues_it() -> None:
    """An applied object is put into the work queue of its controller."""
    assert queued(applied(controller()))


def test_what_it_owns_queues_its_owner() -> None:
    """A call that creates a pod is followed by another call, because the controller watches its pods."""
    c = reconciled(controller(), applied(controller()))

    assert [pod.owner for pod in c.pods.values()] == [TOFU]
    assert queued(c)


def test_without_a_watch_a_write_queues_nothing() -> None:
    """A controller that does not watch its pods is not called again after it creates one."""
    made = controller(owns=())

    assert not queued(reconciled(made, applied(made)))


def test_a_call_that_writes_nothing_ends() -> None:
    """After a call without a write, the object leaves the queue, and the controller stops."""
    made = controller()
    c = reconciled(made, reconciled(made, applied(made)))

    assert not queued(c)
    assert made.component.actions[0].outcomes(c, TOFU) == {}


def test_a_crash_loses_what_is_in_memory() -> None:
    """A crash loses the queue and the memory of a controller, and its restart queues every existing object."""

    def remembers(r: Reconcile) -> None:
        r.memory["created"] = 1
        r.requeue_after(10)

    made = controller(remembers, memory={"created": 0})
    c = reconciled(made, applied(made))
    assert (c.work_items[TOFU].memory["created"], c.work_items[TOFU].requeue.seconds) == (1, 10)  # type: ignore[index]

    crashed = after(c, process.crash_controller, OTOFU_CONTROLLER)
    assert (crashed.work_items[TOFU].memory["created"], queued(crashed)) == (0, False)  # type: ignore[index]
    assert not crashed.work_items[TOFU].requeue.armed

    assert queued(after(crashed, process.start_controller, OTOFU_CONTROLLER))


def test_a_process_that_does_not_run_hears_nothing() -> None:
    """A write while the controller is down queues nothing."""
    crashed = after(otofu_system(controller()).initial_states[0], process.crash_controller, OTOFU_CONTROLLER)

    assert not queued(after(crashed, kubectl.apply_document))


def test_a_deleted_object_leaves_its_pods_to_the_garbage_collector() -> None:
    """A deleted custom object is gone at once and leaves the queue, while its pods still exist."""
    made = controller()
    c = after(reconciled(made, applied(made)), process.delete_custom_object, TOFU)

    assert not c.custom_objects[TOFU].exists
    assert not queued(c)
    assert list(c.pods) == [PodId("tofu-a")]


def twice(r: Reconcile) -> None:
    """Create a pod, and continue."""
    r.create_pod()
    r.create_pod()


def unknown_field(r: Reconcile) -> None:
    """Write a field that the schema does not have."""
    r.update_status(redy=1)


def wrong_type(r: Reconcile) -> None:
    """Write a text into a field for numbers."""
    r.update_status(ready="one")


def wrong_kind(r: Reconcile) -> None:
    """Read objects of a kind that cannot be owned here."""
    r.owned("Deployment")


def unknown_memory(r: Reconcile) -> None:
    """Use memory that was not declared."""
    r.memory["made"] = 1


@pytest.mark.parametrize(
    ("function", "says"),
    [
        (twice, "creates a pod and then creates a pod: one call is one API write.\n  check the unchanged code with"),
        (unknown_field, "has no field 'redy'; did you mean ready"),
        (wrong_type, "the schema of its kind refuses that value"),
        (wrong_kind, "is not supported"),
        (unknown_memory, "has no field 'made'"),
    ],
)
def test_mistakes_in_a_reconcile_function_teach(function: Callable[[Reconcile], None], says: str) -> None:
    """A mistake in a reconcile function is refused with what to write instead."""
    made = controller(function)

    with pytest.raises(SpecError, match=says):
        reconciled(made, applied(made))


def test_a_status_that_does_not_change_is_no_write() -> None:
    """A status update without a change writes nothing, as in the API server, and does not count as the one write."""

    def harmless(r: Reconcile) -> None:
        r.update_status(ready=r.status["ready"])
        looks(r)

    made = controller(harmless)

    assert len(reconciled(made, applied(made)).pods) == 1


@pytest.mark.parametrize(
    ("options", "says"),
    [
        ({"owns": ["Deployment"]}, "owns 'Deployment' is not modelled"),
        ({"watches": ["Secret"]}, "watches 'Secret' is not modelled"),
        ({"pods": len}, "pod_template and pods need each other"),
    ],
)
def test_what_a_controller_cannot_be_is_refused(options: dict[str, Any], says: str) -> None:
    """A controller of a kind outside of the model, or one that owns pods without a template, is refused."""
    with pytest.raises(SpecError, match=says):
        CustomController("otofu-controller", definition(), **options)


def test_a_kind_has_one_controller() -> None:
    """Two controllers of the same kind are refused, because an object can be in only one queue."""
    with pytest.raises(SpecError, match="two controllers have objects of the same kind"):
        controller_system(controller(), controller(), manifests=[OTOFU / "my-otofu.yaml"])
