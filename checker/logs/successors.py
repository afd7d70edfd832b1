"""The successors of a node: after a call of the log, or after a step that the log does not show."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from attrs import field

from clusterproof.checker.logs.clock import Clock
from clusterproof.checker.logs.events import NOT_LOGGED, Event
from clusterproof.checker.logs.names import Names
from clusterproof.checker.logs.nodes import Guesses, Node
from clusterproof.checker.logs.orders import Entry
from clusterproof.checker.logs.values import CLASS, differences, fits, records_in
from clusterproof.data_classes import define
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.records import hints_of_fields
from clusterproof.stepping import Call, Machine, State, Step


@define(eq=False)
class Successors:
    """Computes the successors of nodes."""

    machine: Machine[Any]
    names: Names
    clock: Clock
    hidden: Sequence[Call]
    """The calls that may happen without a line in the log."""
    full_pool: str = field(init=False, default="")
    """The name of a Table that lacked a free id for some call."""
    _has_pools: bool = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.hidden = [*self.hidden, *(call for call in self.machine.calls() if call.instance.is_expiry)]
        self._has_pools = any(slot.role == "presence" for slot in self.machine.initial[0].tables.compiled.schema.slots)

    def logged(self, node: Node) -> Iterator[Node]:
        """The nodes after one more line, and the one in which the clock is at the next line."""
        for entry in node.position.calls:
            children = list(self._explaining(node, entry.event)) if self._may_happen(node, entry) else []
            position = node.position.after(entry) if children else node.position
            for child in children:
                child.position, child.lines, child.depth = position, node.lines + 1, 0
                yield child
        yield from self.clock.to_next_call(node)

    def _may_happen(self, node: Node, entry: Entry) -> bool:
        return self.clock.allows(node, entry) and not node.position.holds_back(entry)

    def may_be_unlogged(self, node: Node) -> bool:
        """Whether `unlogged` may find anything."""
        return bool(self.hidden or node.position.unanswered or self.clock.matters)

    def unlogged(self, node: Node) -> Iterator[Node]:
        """The nodes after a call without an answer, a hidden step, or some time."""
        found: list[Node] = []
        tried = set()
        for entry in node.position.unanswered:
            event = entry.event
            same = event.action, repr((event.args, event.result, event.after))
            if same not in tried and self._may_happen(node, entry):  # of equal calls it does not matter which happens
                tried.add(same)
                for child in self._explaining(node, event):
                    child.position = node.position.after(entry)
                    found.append(child)
        for call in self.hidden:
            for step in self._take(node.state, call):
                found.append(self._after(node, step, Guesses(hidden_steps=1)))
                found[-1].depth += 1
        found = [each for each in found if (each.state, each.late) != (node.state, node.late)]
        yield from found
        yield from self.clock.other_moves(node, may_act=bool(self.hidden or tried), can_act=bool(found))

    def _explaining(self, node: Node, event: Event) -> Iterator[Node]:
        only_looks = event.action is None and not event.args and event.result is NOT_LOGGED and event.ok
        if only_looks and has_fields(node.state, event):
            yield node.child(None, Guesses())
        for call in self.names.of_event(event):
            steps = self._take(node.state, call)
            if event.ok is False:
                if not steps and not self._lacks_id(node.state, call) and has_fields(node.state, event):
                    yield node.child(None, _guesses(event, call))
                    return
                continue
            for step in steps:
                if has_result(step, event) and has_fields(step.after, event):
                    yield self._after(node, step, _guesses(event, call))

    def _after(self, node: Node, step: Step[Any], guesses: Guesses) -> Node:
        child = node.child(step, guesses)
        if node.late:  # a timer that is set again is no longer late, even if it shows the same
            outcomes = (each for each in _evaluation(node.state, step.call).outcomes if each.label == step.label)
            child.late = node.late.difference(slot for each in outcomes for slot, _ in each.writes)
        return child

    def _take(self, state: State[Any], call: Call) -> list[Step[Any]]:
        self._lacks_id(state, call)
        return self.machine.take(state, call)

    def _lacks_id(self, state: State[Any], call: Call) -> bool:
        """Whether a call needs an id from a full Table. That bound belongs to the model, not to the real system."""
        exhausted = _evaluation(state, call).exhausted if self._has_pools else ()
        self.full_pool = self.full_pool or next(iter(exhausted), "")
        return bool(exhausted)


def has_result(step: Step[Any], event: Event) -> bool:
    """Whether a step has the logged result. An action that returns nothing matches any result."""
    if event.result is NOT_LOGGED or step.action is None or not step.action.has_result:
        return True
    if isinstance(event.result, Mapping) and CLASS not in event.result:  # all fields of a record identify its class
        whole = [
            cls for cls in records_in(step.action.result_type) if hints_of_fields(cls).keys() == event.result.keys()
        ]
        if whole and type(step.result) not in whole:
            return False
    return fits(step.result, event.result)


def has_fields(state: State[Any], event: Event) -> bool:
    """Whether a state has the logged fields."""
    return next(differing_fields(state, event), None) is None


def differing_fields(state: State[Any], event: Event) -> Iterator[tuple[str, Any, Any]]:
    """The fields that are not as logged: each path, with its value and the logged one."""
    schema = state.tables.compiled.schema
    for name, logged in event.after.items():
        yield from differences(schema.state(state.row, schema.root.children[name]), logged, name)


def _evaluation(state: State[Any], call: Call) -> Evaluation:
    compiled = state.tables.compiled
    return compiled.evaluate(state.row, compiled.instances[call.instance.number])


def _guesses(event: Event, call: Call) -> Guesses:
    lacks_result = event.ok and event.result is NOT_LOGGED and call.action is not None and call.action.has_result
    return Guesses(
        actions=int(event.action is None),
        arguments=len(call.args) - len(event.args),
        results=int(bool(lacks_result)),
        unanswered=int(event.ok is None),
    )
