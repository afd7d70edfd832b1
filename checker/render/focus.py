"""Shortens a long counterexample of a cluster to the objects that its property is about."""

from __future__ import annotations

from bisect import bisect_right

import attrs

from clusterproof.checker.results.trace import Trace, TraceStep

MAX_STEPS = 10
"""A longer trace is shortened to this many steps, unless it has more faults and commands."""


def is_event(step: TraceStep) -> bool:
    """Whether a step is a fault, or comes from outside the cluster."""
    return step.fault or step.component in ("user", "clients")


def initial_in_focus(trace: Trace) -> tuple[str, ...]:
    """The lines of the initial state that name an object of the property; all lines if none does."""
    names = {*trace.focus, *(each.removeprefix("Pod/") for each in trace.focus)}
    if trace.shortage:  # the claim has read all pods that take room
        names = {each.workload for each in trace.shortage.waiting}
    own = tuple(line for line in trace.initial if not names.isdisjoint(line.replace(",", " ").split()))
    return own or trace.initial


def focused(trace: Trace) -> Trace:
    """The trace for a picture: its events, and the last steps that change those objects. It cannot be replayed."""
    if not trace.focus or trace.why is None or len(trace.steps) <= MAX_STEPS:
        return trace
    steps = {number: _with_own_changes(step, trace) for number, step in enumerate(trace.steps, start=1)}
    needed = {number for number, step in steps.items() if is_event(step)}
    if not trace.stutters:  # the last step breaks the claim, or closes the loop
        needed.add(len(steps))
    others = [number for number, step in reversed(steps.items()) if step.changes and number not in needed]
    kept = sorted([*needed, *others[: max(0, MAX_STEPS - len(needed))]])
    witnesses = (attrs.evolve(each, since_step=bisect_right(kept, each.since_step)) for each in trace.why.witnesses)
    return attrs.evolve(
        trace,
        shortest=False,
        initial=(f"{len(kept)} of {len(steps)} steps are drawn; the trace has all", *initial_in_focus(trace)),
        steps=tuple(steps[number] for number in kept),
        states=(),
        false_in=tuple(at for at, number in enumerate([0, *kept]) if number in trace.false_in),
        loop_from=None if trace.loop_from is None else bisect_right(kept, trace.loop_from),
        why=attrs.evolve(trace.why, witnesses=tuple(witnesses)),
    )


def _with_own_changes(step: TraceStep, trace: Trace) -> TraceStep:
    if is_event(step):
        return step
    return attrs.evolve(step, changes=tuple(each for each in step.changes if each.object_name in trace.focus))
