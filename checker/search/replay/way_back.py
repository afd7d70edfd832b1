"""Finds the step of a liveness counterexample after which no run without further faults or commands recovers."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from itertools import accumulate

from clusterproof.checker.results.trace import NoWayBack
from clusterproof.checker.search.replay.recovering import KINDS, Recovery
from clusterproof.checker.search.shared.answers import Counterexample, has_clock
from clusterproof.deadlines import Overdue
from clusterproof.errors import TimeIsRead
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance

MAX_STATES = 10_000
"""The bound for a system with code of the user, whose flaw only the steps can show."""
MAX_BUILT_IN_STATES = 200
"""The bound for any other. Its report has a diagnosis, and a check of events may have a trace for each cell."""
MAX_RUNS = 1_000
"""An action with more branches is only sampled, which ends the search."""
GIVING_UP = {("drain-is-not-blocked", "kubectl.abort_drain")}
"""The built-in properties that an action satisfies without being a way back."""

_IS_WANTED = ContextVar("clusterproof marks", default=True)


@contextmanager
def without_marks() -> Iterator[None]:
    """A block whose traces nobody sees, such as the trial of a fix."""
    token = _IS_WANTED.set(False)
    try:
        yield
    finally:
        _IS_WANTED.reset(token)


def is_command(compiled: Compiled, instance: Instance) -> bool:
    """Whether a step is a command of the user of a cluster, such as a drain. Nothing promises or awaits it."""
    is_promised = instance.urgent or compiled.is_fair(instance)
    return instance.component == "user" and _is_cluster(compiled) and not is_promised


def _is_cluster(compiled: Compiled) -> bool:
    return compiled.system.narration.summarizes and not compiled.schema.is_own


def first_lost_row(compiled: Compiled, found: Counterexample) -> int | None:
    """The index of the row from which on the run has no way back, although the row before it has one.

    None if the start has none either, if the end has one, and in any doubt.
    """
    is_costly = compiled.system.opaque  # each step runs an operator
    if found.instance.prop.kind not in KINDS or not found.path.steps or is_costly or not _IS_WANTED.get():
        return None
    try:
        return _search(compiled, found)
    except Exception, TimeIsRead, Overdue:  # noqa: BLE001  (no check has come here, so this must not cost the verdict)
        return None


def mark_at(compiled: Compiled, row: int, shown: list[int]) -> NoWayBack:
    """The mark for the first lost row. shown: the rows that the trace shows, without the first."""
    has_faults = any(each.fault for each in compiled.instances)
    return NoWayBack(
        step=1 + sum(each < row for each in shown),
        is_wait=row not in shown,
        without=("faults", "commands") if _is_cluster(compiled) else ("faults",) * has_faults,
    )


def _search(compiled: Compiled, found: Counterexample) -> int | None:
    """Go backwards. A fault may also open a way back, so the first row that has one ends the search."""
    has_promised_fault = any(each.fault and compiled.is_fair(each) for each in compiled.instances)
    if has_promised_fault or compiled.schema.parts_of_second != 1:
        return None
    calm = _calm_copy(compiled)
    has_own_code = compiled.schema.is_own or any(each.is_own for each in compiled.instances)
    giving_up = {each for each in calm.instances if (found.instance.prop.name, str(each.action)) in GIVING_UP}
    recovery = Recovery(calm, found.instance, MAX_STATES if has_own_code else MAX_BUILT_IN_STATES, giving_up)
    old, new = compiled.schema, calm.schema
    rows = ["".join(new.encode(slot, old.value_at(row, slot)) for slot in range(len(row))) for row in found.path.rows]
    first = recovery.position(rows[0], None)
    positions = [*accumulate(rows[1:], lambda before, row: recovery.position(row, before), initial=first)]
    last = next((at for at in reversed(range(len(rows))) if recovery.is_possible(positions[at])), None)
    settled = len(found.path.steps) if found.loop_from is None else found.loop_from
    return None if last is None or last >= settled else last + 1


def _calm_copy(compiled: Compiled) -> Compiled:
    """The system without faults and commands. It has its own rows, because a paused search depends on the others."""
    keeps_lengths = compiled.schema.longest_untimed is None
    ticks = keeps_lengths or (compiled.schema.is_own and has_clock(compiled))  # a way back may need a skipped second
    apart = Compiled(compiled.system, ticks_at_first=ticks, max_runs=MAX_RUNS)
    apart.schema.restarts = True
    return apart.with_instances(each for each in apart.instances if not (each.fault or is_command(apart, each)))
