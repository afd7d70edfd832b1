"""Confirms the counterexamples of groups on the whole cluster: deploys it with the same placement, and repeats them."""

import re
from collections.abc import Mapping, Sequence
from contextlib import nullcontext, suppress
from functools import partial
from typing import Any

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import immediate_interrupts, was_interrupted
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.evidence import Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay.pinned import properties_named
from clusterproof.checker.search.replay.replay import ReplayError, steps_named
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.walks.context import MAX_RUNS_IN_WALKS, WalkContext
from clusterproof.checker.search.walks.embedding import MAX_STEPS, repeated_in_whole
from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import Representatives, System

ATTEMPTS = 3
"""The number of placements of the other pods that are tried for a counterexample."""

SECONDS_AFTER_CTRL_C = 1.0

NOT_CONFIRMED = "its workload alone has a counterexample, which was not confirmed beside the others"

_NODE_OF_POD = re.compile(r"pods\[(.+)\]\.node")

Placement = Mapping[str, str]
"""The node of each pod."""


def with_confirmation(result: CheckResult, subject: Subject, until: float) -> CheckResult:
    """The result of the groups of a crowded cluster, with only the counterexamples that the whole cluster repeats."""
    confirmed = _confirmed_traces(subject.system, result.traces, until)

    def with_confirmed(one: PropertyResult) -> PropertyResult:
        kept = (trace for trace in one.traces if id(trace) in confirmed)
        return one.keeping(kept, Source.REPLAY, NOT_CONFIRMED) if one.traces else one

    return attrs.evolve(result, properties=tuple(map(with_confirmed, result.properties)))


def repeated_trace(context: WalkContext, start: str, trace: Trace) -> Counterexample | None:
    """The counterexample of a whole system that follows the trace of a part from a row; None if that run passes."""
    with suppress(ReplayError, UserCodeError, ImpureError):
        steps = steps_named(context.compiled, trace.run["steps"])
        stem = steps[: trace.run["loop_from"]]
        for part in properties_named(context.compiled, trace.property_name, trace.object_name, trace.kind):
            if found := repeated_in_whole(context, start, part, trace.says, stem, steps[len(stem) :]):
                return found
    return None


def _confirmed_traces(system: System[Any], traces: Sequence[Trace], until: float) -> set[int]:
    """The `id` of each trace that the whole system repeats before a time, by `work_clock.now`, or before Ctrl-C.

    After an earlier Ctrl-C it gets a moment, or the report would lack the findings that the screen has shown.
    """
    confirmed: set[int] = set()
    if not traces:
        return confirmed
    if is_late := was_interrupted():
        until = min(until, work_clock.now() + SECONDS_AFTER_CTRL_C)
    with suppress(Overdue, KeyboardInterrupt), nullcontext() if is_late else immediate_interrupts():
        whole = _WholeCluster(system, until)
        for attempt in range(ATTEMPTS):
            left = [each for each in traces if id(each) not in confirmed]
            for placement, batch in _batches(left, may_share=attempt == 0):
                start = whole.deployed(placement, attempt)
                for trace in batch:
                    if start is not None and whole.repeats(trace, start):
                        confirmed.add(id(trace))
    return confirmed


def _batches(traces: Sequence[Trace], *, may_share: bool) -> Sequence[tuple[Placement, list[Trace]]]:
    """Placements, each with the traces that can begin there. A deployment takes longer than most counterexamples."""
    batches: list[tuple[dict[str, str], list[Trace]]] = []
    for trace in traces:
        own = {pod[1]: node for path, node in trace.states[0].items() if node and (pod := _NODE_OF_POD.fullmatch(path))}
        for placement, batch in batches:
            if placement == own or (may_share and all(placement.get(pod, node) == node for pod, node in own.items())):
                placement.update(own)
                batch.append(trace)
                break
        else:
            batches.append((own, [trace]))
    return batches


@define(eq=False)
class _WholeCluster:
    """The system with all groups. Its methods raise Overdue when the time is up."""

    system: System[Any]
    until: float
    _context: WalkContext = field(init=False)
    _fault_free: Compiled | None = field(init=False, default=None)

    def __attrs_post_init__(self) -> None:
        self._poll()
        self._context = WalkContext(Compiled(self.system, max_runs=MAX_RUNS_IN_WALKS), [], self._poll)

    def deployed(self, placement: Placement, seed: int) -> str | None:
        """An initial row, with this placement if possible; None if the deployment does not end."""
        initial = self.system.initial
        if not isinstance(initial, Representatives):  # the check begins before kubectl apply
            return self._context.starts[0]
        state = initial.draw(partial(self._at_rest, placement, seed))
        return None if state is None else self._context.compiled.rows_of([state])[0]

    def repeats(self, trace: Trace, start: str) -> bool:
        """Whether the steps of a trace break its claim here, too."""
        self._poll()
        return repeated_trace(self._context, start, trace) is not None

    def _at_rest(self, placement: Placement, seed: int, fault_free: System[Any]) -> Any:
        from clusterproof.models.kubernetes.setup.initial.deployed import placed_state

        if self._fault_free is None:
            self._fault_free = Compiled(fault_free)
            remember(self._fault_free)
        return placed_state(self._fault_free, fault_free.initial_states[0], placement, seed, self._keep_going)

    def _keep_going(self, steps: int) -> bool:
        self._poll()
        return steps < MAX_STEPS

    def _poll(self) -> None:
        if work_clock.now() > self.until:
            raise Overdue
