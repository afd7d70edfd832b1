"""Refuses a test's own step that keeps the name of a pod without reserving it.

A new pod may take any name that no `PodId` holds. The user's code would mistake it for the pod that it has seen.

Source: the project's own; see docs/guides/model-your-controller.md.
"""

import typing
from collections.abc import Collection, Iterator
from typing import Any, NoReturn, cast

from clusterproof import SpecError
from clusterproof.equal_names import helper_ignoring
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.processes.process import Process
from clusterproof.runtime.records import everything_in, hints_of_fields, own_fields, types_in
from clusterproof.runtime.shapes import Shape
from clusterproof.state_class import View, node_of


def variables_for_text(process: Process[Any]) -> tuple[str, ...]:
    """The variables whose type does not reserve the name of a pod. Even a NewType of `PodId` does not."""
    return tuple(name for name, hint in process.variables.items() if PodId not in types_in(hint))


def refuse_pod_in_variable(c: Cluster, value: object, variable: str, action: str) -> None:
    """Raise SpecError if one of these variables holds the name of a pod."""
    for part in everything_in(value):
        if isinstance(part, str) and part in c.scope.all_pods:
            _refuse(action, part, variable)


@helper_ignoring(PodId)
def refuse_pod_in_own_field(c: Cluster, action: str) -> None:
    """Raise SpecError if the running action has put the name of a pod into a field for nodes or other texts.

    Only a recorded step is examined, because no proof rests on the simulator.
    """
    is_recorded: bool = isinstance(c, View)
    if not is_recorded:
        return
    root = node_of(cast("View", c))
    if not (fields := own_fields(root.shape.cls)):
        return
    written = root.reader.recorder.assigned_slots()
    for name, of_field in fields.items():
        for path, hint, value in _written_values(c, root.shape, name, of_field, written):
            for part in () if PodId in types_in(hint) else everything_in(value):
                if isinstance(part, str) and part in c.scope.all_pods and not _is_meant(c, part, hint):
                    _refuse(action, part, path)


def _written_values(
    holder: Any, outer: Shape, key: Any, hint: Any, written: Collection[int]
) -> Iterator[tuple[str, Any, Any]]:
    """The path, type and value of each written slot in one part of a record or collection.

    Reading the other slots would make the action depend on them.
    """
    shape = outer.children[key]
    if shape.kind == "set" or not any(each.slot in written for each in shape.walk()):
        return
    if outer.kind == "table" and key not in holder:
        return
    value = getattr(holder, key) if outer.kind == "object" else holder[key]
    if shape.kind == "scalar":
        yield shape.path, hint, value
    for inner in shape.children:
        of_part = hints_of_fields(shape.cls)[inner] if shape.kind == "object" else typing.get_args(hint)[1]
        yield from _written_values(value, shape, inner, of_part, written)


def _is_meant(c: Cluster, text: str, hint: Any) -> bool:
    """Whether the text names another object too, or is a Literal for a pod whose name also returns in Kubernetes."""
    scope = c.scope
    lasting = (*scope.bare_pods, *(p for each in scope.stateful_sets.values() for p in each.all_pods))
    others = (*scope.nodes, *scope.deployments, *scope.replica_sets)
    return text in others or (text in lasting and text in types_in(hint))


def _refuse(action: str, pod: str, place: str) -> NoReturn:
    message = f"the step {action} keeps the pod {pod} in {place}, whose type does not reserve that name.\n"
    raise SpecError(message + "  write PodId itself: `PodId`, `tuple[PodId, ...]` or a field of a @state class")
