"""Properties that every custom controller should keep.

Source: Anvil, Sun et al., OSDI 2024 (eventually stable reconciliation);
https://github.com/kubernetes/community/blob/master/contributors/devel/sig-api-machinery/controllers.md
"""

from typing import Any

import attrs

from clusterproof import Claims, Property, StepInfo, always, claim, eventually_always, step
from clusterproof.docstrings import show_docstrings
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import CustomObjectId, PodId
from clusterproof.runtime.built_in import calls_user_code

_PODS = "exactly the pods that the object asks for are there"


def _owned(c: Cluster, o: CustomObjectId) -> list[tuple[PodId, Pod]]:
    found = ((p, c.pods.get(p)) for p in c.scope.custom_objects[o].pods)
    return [(p, pod) for p, pod in found if pod is not None and pod.owner == o]


def _wanted(c: Cluster, o: CustomObjectId) -> int:
    wanted = c.scope.custom_objects[o].pods_wanted
    return wanted[c.custom_objects[o].version if len(wanted) > 1 else 0]


def _may_be_silent(prop: Property[Cluster]) -> Property[Cluster]:
    """It calls the user's code, but the user has not written it. A controller that polls, for example, never rests."""
    return attrs.evolve(prop, allow_vacuous=True)


def _is_converged(c: Cluster, o: CustomObjectId) -> bool:
    converged = c.scope.custom_objects[o].converged
    return converged is None or converged(c, o)


@_may_be_silent
@eventually_always
@calls_user_code
def eventually_stable_reconciliation(c: Cluster, o: CustomObjectId) -> Claims:
    """After the last fault, exactly the wanted pods run, and the object stays converged.

    Source: Anvil, section 3: eventually always, the desired state is the actual one.
    """
    if not c.custom_objects[o].exists:
        return
    staying = [(p, pod) for p, pod in _owned(c, o) if not pod.deleting]
    ready = [p for p, pod in staying if runs(c, p) and pod.ready]
    yield claim(len(ready) == len(staying) == _wanted(c, o), "exactly the pods that the object asks for run", o)
    yield claim(_is_converged(c, o), "the object is converged, as its controller defines it", o)


@_may_be_silent
@always
@calls_user_code
def one_converged_state(c: Cluster, o: CustomObjectId) -> Claims:
    """When its controller has nothing left to do, an object is in the one state that its spec asks for.

    Nothing left to do means: the process runs, the key is neither queued nor waiting to be queued, the API server
    answers, and every pod of the object is ready, because the controller may wait for one that starts or stops. Source:
    level-triggered reconciliation; the order of events must not matter.
    """
    process = c.controller_processes[c.scope.custom_objects[o].controller]
    item = c.work_items[o]
    if not c.custom_objects[o].exists or not process.running or item.queued or item.requeue.armed:
        return
    owned = _owned(c, o)
    if apiserver.is_serving(c) and all(pod.ready and not pod.deleting for _, pod in owned):
        yield claim(len(owned) == _wanted(c, o), _PODS, o, *(p for p, _ in owned))
        yield claim(_is_converged(c, o), "the object is converged, as its controller defines it", o)


@_may_be_silent
@step
@calls_user_code
def no_write_at_a_fixpoint(before: Cluster, after: Cluster, by: StepInfo, o: CustomObjectId) -> Claims:
    """A controller writes nothing for an object that is already as wanted.

    Source: controllers.md: a sync of what is already right must be a no-op, or controllers wake each other forever.
    """
    if by.component != before.scope.custom_objects[o].controller or by.arguments != (o,) or by.action != "reconcile":
        return
    staying = [p for p, pod in _owned(before, o) if not pod.deleting]
    if len(staying) == _wanted(before, o) and _is_converged(before, o):
        kept = before.etcd.revision == after.etcd.revision
        yield claim(kept, "the controller writes nothing for an object that is as wanted", o)


@always
def at_most_n_creates(c: Cluster, o: CustomObjectId) -> Claims:
    """A controller creates no more pods for an object than the scope allows (`most_creates`).

    Source: https://kubernetes.io/docs/concepts/architecture/controller/: a controller makes what is missing, no more.
    """
    limit = c.scope.most_creates
    if limit is not None:
        yield claim(c.creates[o] <= limit, f"the number of pods that were created is at most {limit}", o)


@eventually_always(needs=("delete_custom_object",))
def owned_objects_are_collected(c: Cluster, o: CustomObjectId) -> Claims:
    """The pods of a deleted object disappear in the end.

    Source: https://kubernetes.io/docs/concepts/architecture/garbage-collection/
    """
    if not c.custom_objects[o].exists:
        yield claim(not _owned(c, o), "no pod outlives its owner", o, *(p for p, _ in _owned(c, o)))


CONTROLLER_PROPERTIES: tuple[Property[Any], ...] = (
    eventually_stable_reconciliation,
    one_converged_state,
    no_write_at_a_fixpoint,
    at_most_n_creates,
    owned_objects_are_collected,
)
"""The properties that every custom controller should keep. Each is `not checked` if the scope lacks its objects.

- eventually-stable-reconciliation: after the last fault, exactly the wanted pods run, and `converged` stays true.
- one-converged-state: when the controller has nothing left to do, its pods are right and `converged` is true.
- no-write-at-a-fixpoint: the controller writes nothing for an object that is already as wanted.
- at-most-n-creates: the controller creates at most `most_creates` pods for an object.
- owned-objects-are-collected: the pods of a deleted object disappear; it needs the action `delete-custom-object`.
"""

show_docstrings(globals(), "CONTROLLER_PROPERTIES")
