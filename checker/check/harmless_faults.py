"""Finds the faults that have happened although they never changed a state, as a crash does that loses nothing.

An outcome that changes nothing is no step, so the engines do not report it, and their reductions may skip its states.
Such a fault is tried here instead, in the plain states and in a fixed order. That costs nothing while all faults change
something, and the answer is the same after every engine.
"""

from collections import deque
from collections.abc import Collection, Iterator

import attrs

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.shared.memo import remember
from clusterproof.processes.states import processes_in
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.single_steps import has_to_wait

MAX_STATES, MAX_CLUSTER_STATES = 50_000, 2_000
"""A fault that runs in none of so many states counts as one that never happens. That only withholds a proof."""
MAX_RUNS = 500_000
"""The same for the runs of actions, of which a wide `choose` needs many in each state."""


def with_harmless_faults(result: CheckResult, compiled: Compiled) -> CheckResult:
    """The result of a complete search, which knows the user's faults that ran to their end and changed nothing.

    A built-in fault may assign to an object that it cannot harm, so it counts only if it changes the state.
    """
    idle = [each for each in compiled.instances if str(each.action) in result.idle_faults]
    idle = [each for each in idle if each.action and not is_built_in(each.action.function)]
    if not (idle and result.exhaustive) or result.error_traces:
        return result
    try:
        with immediate_interrupts():
            writing, restarting = _tried(compiled, idle)
    except KeyboardInterrupt:
        return result
    return attrs.evolve(
        result,
        harmless_faults=tuple(sorted(writing)),
        idle_faults=tuple(each for each in result.idle_faults if each not in restarting),
        never_struck=tuple(each for each in result.never_struck if each not in writing),
    )


def _tried(compiled: Compiled, faults: Collection[Instance]) -> tuple[set[str], set[str]]:
    """The names of the faults that write to the state in some row, and of those among them that restart a process."""
    plain = compiled.with_instances(compiled.instances)
    memo = remember(plain)
    fields = compiled.schema.root.children
    of_processes = {part.slot for each in processes_in(compiled.system.components) for part in fields[each.name].walk()}
    writing, restarting = set[str](), set[str]()
    for row in _rows(plain):
        for fault in faults:
            written = {slot for outcome in memo.evaluate(row, fault).outcomes for slot, _ in outcome.writes}
            if written and not has_to_wait(plain, row, fault):
                writing.add(str(fault.action))
                if written & of_processes:
                    restarting.add(str(fault.action))
        faults = [each for each in faults if str(each.action) not in (restarting if of_processes else writing)]
        if not faults or memo.runs > MAX_RUNS:
            break
    return writing, restarting


def _rows(compiled: Compiled) -> Iterator[str]:
    """Reachable rows within the constraint. Near and far ones alternate, because a guard may need either."""
    pending = deque(compiled.initial_rows())
    seen = set(pending)
    for number in range(MAX_STATES if compiled.schema.is_own else MAX_CLUSTER_STATES):
        if not pending:
            return
        row = pending.pop() if number % 2 else pending.popleft()
        if compiled.is_beyond(row):
            continue
        yield row
        for step in compiled.steps(row).steps:
            if step.row not in seen:
                seen.add(step.row)
                pending.append(step.row)
