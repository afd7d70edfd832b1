"""Tracks each message of a network through an execution, from the sending step to its receipt or loss."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

import attrs
from attrs import field

from clusterproof.action_functions import option_text
from clusterproof.checker.results.trace import Change, Fate, Message, TraceStep
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.data_classes import define
from clusterproof.networks import Network, Operation, collecting_operations
from clusterproof.runtime.branches import ByLabel
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, text_of
from clusterproof.runtime.single_steps import evaluate_branches


def follow_messages(compiled: Compiled, path: Path, shown: Sequence[int]) -> tuple[tuple[Message, ...], list[str]]:
    """The messages of an execution, and the process that takes each shown step; both are empty without messages.

    shown: the numbers of the shown steps in the path.
    """
    done = [_operations(compiled, path, number) for number in shown]
    declared = [each for each in compiled.system.components if isinstance(each, Network)]
    networks = dict.fromkeys([*declared, *(operation.network for step in done for operation in step)])
    tracker = _Tracker(compiled)
    for number, (row, operations) in enumerate(zip((0, *shown), ([], *done), strict=True)):
        for operation in operations:
            tracker.apply(operation, number)
        for network in networks:
            tracker.compare(network, path.rows[row], number)
    if not tracker.messages:
        return (), []
    ends = {end for message in tracker.messages for end in (message.sender, message.to)}
    instances = (path.steps[number - 1][0] for number in shown)
    return tuple(tracker.messages), [_process(*each, ends) for each in zip(instances, done, strict=True)]


def with_single_messages(compiled: Compiled, step: TraceStep, before: str, after: str) -> TraceStep:
    """A step whose changes name messages instead of a network's counts and queues, and none that its text shows."""
    changes = [*step.changes]
    shown = "" if step.line else step.choices
    for network in (each for each in compiled.system.components if isinstance(each, Network)):
        name = _field_name(compiled, network)
        others = [each for each in changes if each.object_name != name]
        if others == changes:
            continue
        old, new = (Counter(network.waiting(compiled.schema.state(row))) for row in (before, after))
        for message in ((old - new) + (new - old)).elements():
            if f"message={option_text(message)}" in shown:
                shown = shown.replace(f"message={option_text(message)}", "", 1)
            elif new[message] > old[message]:
                others.append(Change(object_name=name, path="", before=None, after=text_of(message)))
            else:
                others.append(Change(object_name=name, path="", before=text_of(message), after=None))
        changes = others
    return attrs.evolve(step, changes=tuple(changes))


def _field_name(compiled: Compiled, network: Network) -> str:
    schema = compiled.schema
    return schema.slots[schema.root.children[network.field].slot].field_path.lstrip(".")


def _operations(compiled: Compiled, path: Path, number: int) -> list[Operation]:
    """The network operations of a step. The state does not show them: a received message may stay in it."""
    instance, label = path.steps[number - 1]
    if instance.action is None:
        return []
    with collecting_operations() as operations:
        evaluate_branches(compiled, path.rows[number - 1], instance, ByLabel(label))
    branches: dict[int, list[Operation]] = {}
    for operation in operations:
        if ", ".join(operation.choices) in (label, label.rpartition(" #")[0] or label):  # see with_unique_labels
            branches.setdefault(id(operation.choices), []).append(operation)
    if not branches:
        return []
    after = compiled.schema.state(path.rows[number])
    # Equal messages in different places of a queue have the same choices.
    fitting = (each for each in branches.values() if each[-1].contents == getattr(after, each[-1].network.field))
    return next(fitting, next(iter(branches.values())))


def _process(instance: Instance, operations: Sequence[Operation], ends: set[str]) -> str:
    """The process that takes a step: the receiver, the sender, an argument, or the component; empty for the network."""
    received = [text_of(each.message.to) for each in operations if each.kind == "receive"]
    sent = [text_of(each.message.sender) for each in operations if each.kind == "send"]
    if instance.action is None or (operations and not received and not sent):
        return ""
    about = [text for text in map(text_of, instance.arguments) if text in ends]
    own = text_of(instance.arguments[0]) if instance.lane != instance.component else instance.component
    return next(iter((*received, *sent, *about)), own)


@define(eq=False)
class _Tracker:
    """The messages of an execution so far."""

    compiled: Compiled
    messages: list[Message] = field(factory=list)
    _queues: dict[tuple[Network, Any], list[tuple[Any, int]]] = field(factory=dict)
    """The content of each queue of each network: the messages, each with its index in `messages`."""

    def apply(self, operation: Operation, step: int) -> None:
        """Repeat an operation of the network on the queues."""
        network, at = operation.network, operation.at
        queue = self._queue(network, operation.message)
        if operation.kind == "send" or at >= len(queue):  # the latter: the step itself assigned it to the field
            self._send(network, operation.message, step)
        if operation.kind == "duplicate":
            queue.insert(at + 1, self._copy(queue[at]))
        elif operation.kind == "reorder" and at < len(queue):
            queue[at - 1], queue[at] = queue[at], queue[at - 1]
        elif operation.kind in ("receive", "lose"):
            self._take(
                network, queue, min(at, len(queue) - 1), "lost" if operation.kind == "lose" else "received", step
            )

    def compare(self, network: Network, row: str, step: int) -> None:
        """Record the messages that exist at the start, and those that a step added or removed by assignment."""
        there = network.waiting(self.compiled.schema.state(row))
        unseen = Counter(there)
        for (owner, _), queue in self._queues.items():
            for entry in reversed(queue.copy() if owner is network else []):
                if unseen[entry[0]] > 0:
                    unseen[entry[0]] -= 1
                elif network.kind != "set" or entry[0] not in there:
                    queue.remove(entry)
                    self._end(entry, "lost", step)
        for message in there:
            if unseen[message] > 0:
                unseen[message] -= 1
                self._send(network, message, step)

    def _queue(self, network: Network, message: Any) -> list[tuple[Any, int]]:
        key = (message.sender, message.to) if network.kind == "fifo" else message
        return self._queues.setdefault((network, key), [])

    def _send(self, network: Network, message: Any, step: int) -> None:
        shown = _field_name(self.compiled, network)
        ends = text_of(message.sender), text_of(message.to)
        self._queue(network, message).append((message, len(self.messages)))
        self.messages.append(Message(text=_content(message), sender=ends[0], to=ends[1], field=shown, sent=step))

    def _copy(self, entry: tuple[Any, int]) -> tuple[Any, int]:
        self.messages.append(attrs.evolve(self.messages[entry[1]], is_copy=True, fate="in flight", ended=None))
        return entry[0], len(self.messages) - 1

    def _take(self, network: Network, queue: list[tuple[Any, int]], at: int, fate: Fate, step: int) -> None:
        if network.kind != "set":
            self._end(queue.pop(at), fate, step)
            return
        # A set keeps a message: once all that was sent has arrived, copies arrive.
        flying = (entry for entry in queue if self.messages[entry[1]].ended is None)
        self._end(next(flying, None) or self._copy(queue[-1]), fate, step)

    def _end(self, entry: tuple[Any, int], fate: Fate, step: int) -> None:
        if self.messages[entry[1]].ended is None:
            self.messages[entry[1]] = attrs.evolve(self.messages[entry[1]], fate=fate, ended=step)


def _content(message: Any) -> str:
    """A message without its sender and its receiver, which its arrow shows."""
    cls = type(message)
    if not attrs.has(cls):
        return text_of(message)
    names = [each.name for each in attrs.fields(cls) if each.name not in ("sender", "to")]
    inside = ", ".join(f"{name}={text_of(getattr(message, name))}" for name in names)
    return f"{cls.__name__}({inside})" if inside else cls.__name__
