"""Explains why a line cannot happen, in the states that came nearest to allowing it."""

from collections.abc import Iterator, Sequence
from typing import Any

from clusterproof.checker.logs.events import Event
from clusterproof.checker.logs.nodes import Node
from clusterproof.checker.logs.successors import Successors, differing_fields, has_result
from clusterproof.checker.search.replay.differences import HIDDEN, state_values
from clusterproof.data_classes import frozen
from clusterproof.stepping import Call, State

MAX_STATES = 3
MAX_REASONS = 4
# The kinds of mismatch. A lower one means that an execution came nearer to the line.
FIELD, RESULT, POSSIBILITY, TIME = range(4)


@frozen(kw_only=True)
class Nearest:
    """A state before the unexplained line."""

    node: Node
    state: dict[str, Any]
    """The fields, as {path: value}."""
    reasons: tuple[str, ...]
    """The reasons why the line cannot happen in this state."""


def nearest_states(successors: Successors, nodes: Sequence[Node]) -> tuple[Nearest, ...]:
    """The few nodes whose next line is nearest to being possible."""
    candidates = [(sorted(_reasons(successors, node), key=lambda each: each[0]), node) for node in nodes]
    candidates = [(reasons, node) for reasons, node in candidates if reasons] or candidates[:1]
    found: dict[State[Any], Nearest] = {}
    for reasons, node in sorted(candidates, key=lambda each: each[0][0][0] if each[0] else 0):
        if len(found) < MAX_STATES and node.state not in found:
            texts = [*dict.fromkeys(text for _, text in reasons)]
            more = [f"and {len(texts) - MAX_REASONS} more"] * (len(texts) > MAX_REASONS)
            found[node.state] = Nearest(node=node, state=_fields(node.state), reasons=(*texts[:MAX_REASONS], *more))
    return tuple(found.values())


def _fields(state: State[Any]) -> dict[str, Any]:
    compiled = state.tables.compiled
    hidden = {slot.path for slot in compiled.schema.slots if slot.role in HIDDEN}
    return {path: value for path, value in state_values(compiled, state.row).items() if path not in hidden}


def _reasons(successors: Successors, node: Node) -> Iterator[tuple[int, str]]:
    entry = node.position.calls[0]
    if successors.clock.allows(node, entry):
        if entry.event.action is None:
            yield from _differences(node.state, entry.event, "without a step")
        for call in successors.names.of_event(entry.event):
            yield from _mismatches(successors, node.state, call, entry.event)
    elif successors.clock.has_begun(node, entry):
        yield TIME, "its time is before that of a line that comes first"
    else:
        for call in successors.machine.awaited(node.state):
            advice = "if it may wait, give it urgent=False; if it is not logged, name it as hidden"
            yield TIME, f"{call} must happen before the clock goes on from {node.now}; {advice}"


def _mismatches(successors: Successors, state: State[Any], call: Call, event: Event) -> Iterator[tuple[int, str]]:
    steps = successors.machine.take(state, call)
    if event.ok is False:
        if steps:
            yield POSSIBILITY, f"{call} was refused, but the specification allows it"
        else:
            yield from _differences(state, event, f"after the refused {call}")
        return
    if not steps:
        yield from (
            (POSSIBILITY, f"{call} is not possible: {each}") for each in successors.machine.why_not(state, call)
        )
    fitting = [step for step in steps if has_result(step, event)]
    if steps and not fitting:
        allowed = " or ".join(dict.fromkeys(repr(step.result) for step in steps))
        yield RESULT, f"{call} returns {allowed}, the log says {event.result!r}"
    for step in fitting:
        yield from _differences(step.after, event, f"after {step}")


def _differences(state: State[Any], event: Event, when: str) -> Iterator[tuple[int, str]]:
    for path, value, logged in differing_fields(state, event):
        yield FIELD, f"{path} is {value!r} {when}, the log says {logged!r}"
