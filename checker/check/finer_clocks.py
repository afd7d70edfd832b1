"""Repeats the proofs of a user's specification with clocks that stop more often: see docs/adr/language.md.

A clock that jumps tries a fault or a slow step only when something is due. So it can refute, but not prove.
A clock that ticks ends every timer of one second, although a loop with shorter rounds may start it again in time.
"""

from collections.abc import Callable, Iterator, Sequence

from clusterproof.checker.check.single_faults import Results
from clusterproof.checker.results.audit import Ticking
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reasons import as_one_notice
from clusterproof.checker.results.result import PropertyResult, apply_limits
from clusterproof.checker.results.stop_reason import StoppedBy, StopReason, names_a_bound, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineRun, has_clock
from clusterproof.checker.search.shared.fixed_claims import fixed_claims_of
from clusterproof.checker.search.shared.monitor import LIVENESS
from clusterproof.checker.search.shared.slow_steps import own_slow_steps
from clusterproof.limits import Limit
from clusterproof.notices import Notice
from clusterproof.runtime.clock import LAST_SECONDS, TICKS, seconds_left
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

PROOF_STATES = 1_000_000
"""The allowance of the search that covers every second."""

HALVES_STATES = 4 * PROOF_STATES
"""The allowance of the search with half seconds, in which each timer has twice as many values."""

REFUTATION_STATES = 50_000
"""The allowance of each search that skips seconds, and so can only refute."""

MAX_SECONDS = 4_000
"""The longest timer that is counted down. Each second costs calls of functions, as much as hundreds of states."""

STOPS = 12
"""The last search stops this often while the longest timer runs. Shorter timers need no search but the whole one."""

Search = Callable[[Sequence[PropertyInstance], int, int], tuple[Results, Ticking]]
"""Searches for some properties, with a stride of the clock and an allowance of states."""

SearchInHalves = Callable[[Sequence[PropertyInstance], int, int], EngineRun | StopReason]
"""The same with a clock that counts half seconds, and without traces. A reason says why the search cannot start."""


def has_early_steps(compiled: Compiled) -> bool:
    """Whether a fault or a slow step of a user's specification may come between two jumps of the clock."""
    return compiled.schema.is_own and _has_slow_steps(compiled) and not compiled.ticks


def _has_slow_steps(compiled: Compiled) -> bool:
    is_slow = any(each.fault or not each.urgent for each in compiled.instances)
    return has_clock(compiled) and is_slow


def skipped_seconds(compiled: Compiled) -> list[Limit]:
    """The limit of a user's slow steps and timers in a built-in model, which has too many states to repeat its proofs.

    A fault gets no limit, because every timed verdict assumes that faults happen only when something is due.
    """
    if compiled.schema.is_own or compiled.ticks or not has_clock(compiled):
        return []
    if own_slow_steps(compiled):
        return [Limit(LimitKind.JUMPING_CLOCK, detail="a slow step of yours may also come in between")]
    if compiled.schema.own_timer_slots:
        return [Limit(LimitKind.JUMPING_CLOCK, detail="a step may also come while a Timer of yours runs")]
    return []


def repeat_proofs(compiled: Compiled, results: Results, search: Search) -> Ticking | None:
    """Search again for each result that needs all states, and replace it. None if there is no such result."""
    left = [each for each, result in results.items() if _needs_all_states(each, result)]
    if not left:
        return None
    longest = max(seconds_left(value) for slot in compiled.clock_slots for value in compiled.schema.decode[slot])
    states = 0
    cut = Notice(f"a timer of {longest:,} seconds is too long to count down")
    for stride, is_proof in _searches(len(compiled.clock_slots), longest):
        found, extent = search(tuple(left), stride, PROOF_STATES if is_proof else REFUTATION_STATES)
        states += extent.states
        for instance, result in found.items():
            if result.verdict is not Verdict.UNDETERMINED and (is_proof or not _needs_all_states(instance, result)):
                results[instance] = result
                left.remove(instance)
        if not left:
            return Ticking(states=states)
        if is_proof or stopped_by(extent.cut) is StoppedBy.USER:
            cut = extent.cut or as_one_notice(found[left[0]].reasons)
    why = f"the search in between stopped at {cut}" if names_a_bound(cut) else str(cut)
    for instance in left:
        results[instance] = apply_limits(results[instance], [Limit(LimitKind.JUMPING_CLOCK, detail=why)])
    return Ticking(states=states, cut=cut)


def repeat_in_halves(compiled: Compiled, results: Results, search: SearchInHalves, *, has_checkpoints: bool) -> None:
    """Limit each proof of liveness that does not stand if a timer of one second can be started again before it ends.

    A trace has whole seconds, so such a run refutes nothing. A loop can put off a longer timer with whole seconds, too.
    has_checkpoints: whether a search may come from one, which does not say what timers its steps have started.
    """
    proved = (each for each, result in results.items() if result.verdict is Verdict.PROVED and not result.limits)
    left = [each for each in proved if each.prop.kind in LIVENESS]
    may_be_short = any(
        has_checkpoints or slot in compiled.schema.one_second_timers for slot in compiled.schema.own_timer_slots
    )
    is_limited = bool(skipped_seconds(compiled))
    if is_limited or not (left and _has_slow_steps(compiled) and may_be_short):
        return
    stride = LAST_SECONDS if len(compiled.clock_slots) == 1 and not compiled.ticks else TICKS
    run = search(left, stride, HALVES_STATES) if compiled.schema.is_own else StopReason("a cluster has only whole ones")
    verdicts = {} if isinstance(run, StopReason) else {each.instance: each.verdict for each in run.answers}
    cut = run if isinstance(run, StopReason) else run.cut
    for instance in (each for each in left if verdicts.get(each) is not Verdict.PROVED):
        is_open = cut and verdicts.get(instance) is not Verdict.REFUTED
        why = f"the search with half seconds did not end: {cut}" if is_open else "it fails with half seconds"
        results[instance] = apply_limits(results[instance], [Limit(LimitKind.WHOLE_SECONDS, detail=why)])


def _needs_all_states(instance: PropertyInstance, result: PropertyResult) -> bool:
    """A goal that was reached counts too, if a state between two jumps may add a claim to it."""
    is_reached = result.kind == "reachable" and result.verdict is Verdict.PROVED
    return result.rests_on_every_state or (is_reached and fixed_claims_of(instance.prop.function) is None)


def _searches(timers: int, longest: int) -> Iterator[tuple[int, bool]]:
    """The stride of each search, and whether it can prove. Deadlines count as timers."""
    if timers == 1:  # with nothing to compare it with, all seconds of a running timer are alike
        yield LAST_SECONDS, True
        return
    if longest > STOPS:
        yield LAST_SECONDS, False
    if longest <= MAX_SECONDS:
        yield TICKS, True
    if longest // STOPS > TICKS:
        yield longest // STOPS, False
