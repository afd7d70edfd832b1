"""Runs pinned tests: replays steps that once violated a property, on a system that may have changed since."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress

import attrs
from attrs import field

from clusterproof.checker.search.replay.building import seconds_of
from clusterproof.checker.search.replay.replay import ReplayError, replay_steps
from clusterproof.checker.search.replay.violation import claims_at_the_end, require_violation
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.endless_runs import starved_by
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.checker.search.shared.timeless_loops import is_timeless, with_time_passing
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance, Step
from clusterproof.runtime.single_steps import steps_labelled
from clusterproof.wording import with_object

MAX_STEPS = 10_000
"""The maximum length of a completed run."""

MAX_WAITING_STEPS = 100_000
"""The same for a loop with waits, whose rounds of a few seconds may have to outlast a timer of hours."""


def properties_named(whole: Compiled, name: str, object_name: str, kind: str = "") -> list[PropertyInstance]:
    """The parts of a property for one object, of any kind by default. Raises ReplayError if there are none."""
    if name == NO_DEADLOCK.name:
        return [PropertyInstance(prop=NO_DEADLOCK)]
    found = [
        instance
        for prop in whole.system.properties
        if prop.name == name and kind in ("", prop.kind)
        for instance in whole.property_instances(prop)
        if instance.object_name == object_name
    ]
    if not found:
        raise ReplayError(f"the system no longer has a property {with_object(name, object_name)}")
    return found


def found_along(
    whole: Compiled,
    instance: PropertyInstance,
    steps: Sequence[StepName],
    *,
    says: str,
    loop_from: int | None,
    sliced: bool,
) -> Counterexample | None:
    """The counterexample that these steps form from any initial state; None if they violate nothing.

    says, loop_from, sliced: see `assert_fixed`.
    """
    endless = instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK
    if sliced:
        remember(whole)
    for row in whole.initial_rows():
        for taken, loop in completed(whole, row, steps, loop_from, endless=endless) if sliced else [(steps, loop_from)]:
            found = found_from(whole, instance, row, taken, says, loop)
            if found is not None:
                return found
    return None


def found_from(
    compiled: Compiled,
    instance: PropertyInstance,
    start: str,
    steps: Sequence[StepName],
    says: str,
    loop_from: int | None,
) -> Counterexample | None:
    """The counterexample that the steps form from one initial row, if any."""
    rows = _taken(compiled, start, steps)
    if instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK:
        if len(rows) <= len(steps) or (loop_from is not None and rows[loop_from] != rows[-1]):
            return None
        path = Path(steps=tuple(steps), rows=tuple(rows))
        stutters = loop_from is None and instance.prop is not NO_DEADLOCK
        found = Counterexample(instance=instance, says=says, path=path, loop_from=loop_from, stutters=stutters)
        try:
            require_violation(compiled, found)
        except ReplayError:  # a test of a timeless loop has to fail as long as its flaw remains
            return remaining_flaw(compiled, found) if is_timeless(compiled, found) else None
        return found if loop_from is None else attrs.evolve(found, starved=starved_by(compiled, found))
    for length in range(len(rows)):  # it may fail earlier than before
        path = Path(steps=tuple(steps[:length]), rows=tuple(rows[: length + 1]))
        witness = instance.prop.kind == "reachable"
        broken = claims_at_the_end(compiled, instance, path, holds=witness)
        if says in broken or (broken and not witness):
            return Counterexample(instance=instance, says=says if says in broken else broken[0], path=path)
    return None


def remaining_flaw(compiled: Compiled, timeless: Counterexample) -> Counterexample | None:
    """The steps of a timeless loop with waits, if they still break the claim.

    A trace has whole seconds, so the loop itself stands for rounds that have to be shorter.
    """
    found = with_time_passing(compiled, timeless, MAX_WAITING_STEPS)
    if found is None and compiled.schema.is_own and _breaks_in_halves(compiled, timeless):
        return attrs.evolve(timeless, starved=starved_by(compiled, timeless))
    return found


def _breaks_in_halves(compiled: Compiled, timeless: Counterexample) -> bool:
    """Whether a timeless loop breaks its claim with waits of half a second, which a timer of one second outlasts."""
    halves = Compiled(compiled.system, ticks_at_first=compiled.ticks)
    halves.schema.parts_of_second = 2
    steps = [
        (halves.clock, f"+{2 * seconds_of((instance, label))}s")
        if instance is compiled.clock
        else (halves.instances[instance.number], label)
        for instance, label in timeless.path.steps
    ]
    (start,) = halves.rows_of([compiled.schema.state(timeless.path.rows[0])])
    rows = _taken(halves, start, steps)
    if len(rows) <= len(steps):
        return False
    same = attrs.evolve(timeless, path=Path(steps=tuple(steps), rows=tuple(rows)))
    return with_time_passing(halves, same, MAX_STEPS) is not None


def _taken(compiled: Compiled, start: str, steps: Sequence[StepName]) -> list[str]:
    """The rows that the steps lead through, up to the first step that is not enabled."""
    rows = [start]
    for step_name in steps:
        try:
            rows.append(replay_steps(compiled, rows[-1], [step_name])[-1])
        except ReplayError:
            break
    return rows


# ---------------------------------------------------------------- from a slice to the whole system
# Earlier releases searched slices of large systems. Their traces and pinned tests lack the steps of all actions that
# could not affect the property, although time waits for some of these, and fairness demands others.
def completed(
    whole: Compiled, start: str, steps: Sequence[StepName], loop_from: int | None, *, endless: bool
) -> Iterator[tuple[list[StepName], int | None]]:
    """Yield two runs that add the missing steps as far as possible, each with the start of its loop.

    In the first run, other actions run as late as possible. In the second they run early, because a stale report may
    keep the name of a deleted object from being used again.

    endless: the steps show what happens forever.
    """
    for eager in (False, True):
        run, loop = _Completion(whole, start, frozenset(instance for instance, _ in steps), eager=eager), None
        with suppress(ReplayError):
            for step_name in steps[:loop_from]:
                run.take(step_name)
            if endless:
                loop = run.repeat(() if loop_from is None else steps[loop_from:])
        yield run.steps, loop


@define(eq=False)
class _Completion:
    """A run of the whole system that is being built."""

    whole: Compiled
    row: str
    named: frozenset[Instance]
    """The instances that act in the slice."""
    eager: bool = field(kw_only=True)
    """Whether reports outside the slice are written as early as possible."""
    steps: list[StepName] = field(init=False, factory=list)

    def take(self, step_name: StepName) -> None:
        """Take a step of the slice, after those that have to come first. Raises ReplayError if it is not possible."""
        while self.eager and self._take_first(lambda step: self._is_report(step) and self._is_awaited(step)):
            pass
        if step_name[0] is not self.whole.clock:
            self._take_when_possible(lambda: steps_labelled(self.whole, self.row, *step_name))
            return
        left = seconds_of(step_name)
        while left > 0:  # the timers of others stop the clock on the way
            self._take_when_possible(lambda: self._possible(lambda step: step.instance is self.whole.clock))
            left -= seconds_of(self.steps[-1])

    def repeat(self, loop: Sequence[StepName]) -> int | None:
        """Repeat a loop until a state recurs. Returns the number of steps before the cycle; None if it is empty."""
        seen: dict[str, int] = {}
        while self.row not in seen:
            seen[self.row] = len(self.steps)
            for step_name in loop:
                self.take(step_name)
            if self.eager or not loop:
                self._keep_promises({instance for instance, _ in loop})
        return None if seen[self.row] == len(self.steps) else seen[self.row]

    def _keep_promises(self, done: set[Instance]) -> None:
        """Let each fair instance take one step if it can, except those that are done."""
        while self._take_first(lambda step: step.instance not in done and self.whole.is_fair(step.instance)):
            done.add(self.steps[-1][0])

    def _take_when_possible(self, wanted: Callable[[], Iterable[Step]]) -> None:
        while not self._take_one_of(wanted()):
            by_others = self._take_first(lambda step: step.instance not in self.named and self._is_awaited(step))
            if not by_others and not self._take_first(self._is_awaited):
                raise ReplayError("a step of the slice is not possible")

    def _take_first(self, is_wanted: Callable[[Step], bool]) -> bool:
        """Take the first possible step of some kind. Returns whether there was one."""
        return self._take_one_of(self._possible(is_wanted))

    def _possible(self, is_wanted: Callable[[Step], bool]) -> Iterator[Step]:
        """The possible steps of some kind. They have only a sample of a wide range."""
        return filter(is_wanted, self.whole.steps(self.row).steps)

    def _take_one_of(self, steps: Iterable[Step]) -> bool:
        step = next(iter(steps), None)
        if step is None:
            return False
        if len(self.steps) >= MAX_STEPS:
            raise ReplayError("the steps outside the slice do not end")
        self.steps.append((step.instance, step.label))
        self.row = step.row
        return True

    def _is_awaited(self, step: Step) -> bool:
        return step.instance is not self.whole.clock and self.whole.is_awaited(self.row, step)

    def _is_report(self, step: Step) -> bool:
        action = step.instance.action
        return step.instance not in self.named and action is not None and bool(action.recomputes)
