"""An operator that is one function, which a work queue calls as controller-runtime does."""

import inspect
import json
from collections.abc import Callable, Mapping, Sequence
from datetime import timedelta
from functools import lru_cache

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Key, Kind, Objects, Stored
from clusterproof.models.operators.running.loading import Program
from clusterproof.models.operators.running.operator import Queue, error_text
from clusterproof.models.operators.running.sandbox import run_to_completion
from clusterproof.models.operators.world import DelayedTask, RunInput, RunResult, Task
from clusterproof.signatures import signature_of

_REQUEUE = ("requeue", "requeue_after", "requeueAfter", "Requeue", "RequeueAfter")


@define(eq=False)
class ReconcileFunction:
    """The function, and the kinds whose changes call it."""

    program: Program
    function: Callable[..., object]
    kind: Kind
    owned: tuple[Kind, ...]
    """A change to an object of these kinds reconciles its controller."""
    watched: tuple[Kind, ...]
    """A change to an object of these kinds reconciles every object."""
    offered: Callable[[str], Mapping[str, object]]
    """Returns the extra arguments that the function may take in a namespace, by parameter name."""
    parameters: list[str] = field(init=False)
    _positional: list[str] = field(init=False)

    def __attrs_post_init__(self) -> None:
        """Match the parameters. Those with unknown names get the name and the namespace, in this order."""
        known = ("name", "namespace", *self.offered(""))
        parameters = signature_of(self.function).parameters.values()
        named = [each for each in parameters if each.kind not in (each.VAR_POSITIONAL, each.VAR_KEYWORD)]
        self.parameters = [each.name for each in named if each.name in known or each.default is each.empty]
        self._positional = [each.name for each in named if each.kind is each.POSITIONAL_ONLY]
        unknown = [name for name in self.parameters if name not in known]
        if len(unknown) > len({"name", "namespace"} - {*self.parameters}):
            message = f"the reconcile function needs the argument {unknown[-1]}.\n"
            raise SpecError(message + f"  it can have the parameters {', '.join(known)}; bind others with partial()")

    @property
    def assumptions(self) -> Sequence[str]:
        """The assumptions about when the function is called."""
        kinds = ", ".join(each.kind for each in (self.kind, *self.watched))
        owned = "".join(f", to a {each.kind} that it controls" for each in self.owned)
        return [
            f"reconcile is called after each change to {kinds}{owned}, and after a restart; no predicate drops events",
            "it is called again if it raises an exception, or returns True, seconds, or something with requeue_after",
        ]

    def watches(self, resource: str) -> bool:
        """Whether the operator watches a resource."""
        return any(each.resource == resource for each in (self.kind, *self.owned, *self.watched))

    def at_start(self, objects: Objects) -> Queue:
        """The first queue of a process, which gets an event for every object."""
        return tuple(sorted({Task(key, "reconcile") for each in objects for key in self._affected_keys(each, objects)}))

    def background(self) -> tuple[DelayedTask, ...]:
        """A function has no background tasks."""
        return ()

    def after_event(self, queue: Queue, old: Stored | None, new: Stored | None, known: Objects) -> Queue:
        """Queue the affected objects. The queue holds each object once."""
        keys = {key for each in (old, new) if each for key in self._affected_keys(each, known)}
        return tuple(sorted({*queue, *(Task(key, "reconcile") for key in keys)}))

    def _affected_keys(self, changed: Stored, known: Objects) -> list[Key]:
        resource = self.kind.resource
        keys = [changed.key] if changed.resource == resource else []
        if any(each.resource == changed.resource for each in self.watched):
            keys += [each.key for each in known if each.resource == resource]
        if any(each.resource == changed.resource for each in self.owned):
            namespace = changed.namespace if self.kind.namespaced else ""
            keys += [
                (resource, namespace, name) for name in _controllers(changed.text, self.kind.group, self.kind.kind)
            ]
        return keys

    def run(self, start: RunInput) -> RunResult:
        """Call the function once."""
        _, namespace, name = start.task.key
        given = {"name": name, "namespace": namespace or None, **self.offered(namespace)}
        spare = (given[each] for each in ("name", "namespace") if each not in self.parameters)
        arguments = {each: given[each] if each in given else next(spare) for each in self.parameters}
        positional = [arguments.pop(each) for each in self._positional if each in arguments]
        try:
            result = self.function(*positional, **arguments)
            if inspect.iscoroutine(result):
                result = run_to_completion(result)
        except (Exception, SystemExit) as error:  # noqa: BLE001
            text = error_text(error, self.program)
            return RunResult(text, (DelayedTask(start.task, error=text),), (f"reconcile raises {text}",))
        return RunResult(delayed=(DelayedTask(start.task),) if _wants_another_call(result) else ())


@lru_cache(2**12)
def _controllers(text: str, group: str, kind: str) -> list[str]:
    """The name of an object's controller, if it has this kind. Source: controller-runtime, handler/enqueue_owner.go"""
    return [
        each["name"]
        for each in json.loads(text)["metadata"].get("ownerReferences", ())
        if each.get("controller") and (each["apiVersion"].rpartition("/")[0], each["kind"]) == (group, kind)
    ]


def _wants_another_call(result: object) -> bool:
    """Whether a result asks for a requeue. controller-runtime ignores a RequeueAfter that is not positive."""
    if isinstance(result, int | float | timedelta):
        return _is_positive(result)
    if isinstance(result, Mapping):
        return any(_is_positive(result.get(name)) for name in _REQUEUE)
    return any(_is_positive(getattr(result, name, None)) for name in _REQUEUE)


def _is_positive(value: object) -> bool:
    number = value.total_seconds() if isinstance(value, timedelta) else value
    return number > 0 if isinstance(number, int | float) else bool(number)
