"""A random walk: a schedule picks the steps, and the properties are checked on every state and step."""

import random
from itertools import chain

from attrs import Factory

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.monitor import Violation
from clusterproof.checker.search.walks.schedule import Schedule, Weights
from clusterproof.checker.search.walks.strikes import Aim
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.instances import Step

MAX_STEPS_REMEMBERED = 2_000_000


@define(eq=False)
class Walk:
    """One random walk."""

    context: WalkContext
    began: int
    """The number of the visited state in which the walk began."""
    rows: list[str]
    """The first row, and the row after each step."""
    steps: list[StepName] = Factory(list)
    found: list[Counterexample] = Factory(list)
    error: Exception | None = None
    """The exception that a function raised after the last step."""
    marks: list[str] = Factory(list)
    """The `cover` marks that its steps reached."""

    @property
    def path(self) -> Path:
        """The whole path, from an initial state."""
        before = self.context.visited.path(self.began)
        return Path(steps=(*before.steps, *self.steps), rows=(*before.rows, *self.rows[1:]))

    def note(self, broken: list[Violation], step: Step | None = None) -> None:
        """Record the false claims in the current state of the walk, or for a step from it."""
        for one in broken:
            path = self.path
            if step is not None:
                path = path.then((step.instance, step.label), step.row)
            self.found.append(Counterexample(instance=one.instance, says=one.says, path=path))


@define(eq=False)
class Walker:
    """Takes random walks."""

    context: WalkContext
    checked_steps: set[tuple[int, int, str]] = Factory(set)
    """The steps (source, instance, label) on which the step properties were evaluated."""
    _weights: Weights | None = None

    def walk(self, config: SwarmConfig, rng: random.Random, length: int) -> Walk:
        """A walk of at most `length` steps. It ends early if a function raises an exception, or no step is allowed."""
        context = self.context
        walk = self._begin(config, rng)
        if walk.error is not None:
            return walk
        if self._weights is None or self._weights.config is not config:
            self._weights = Weights(config, context.instances)
        strikes = context.strikes
        rate = strikes.drawn_rate(rng)
        aim = Aim(strikes, self._weights.scaled(rate, strikes.faults)) if rate else None
        schedule = Schedule(self._weights, context.taken, length, rng, aim)
        try:
            self._take_steps(walk, schedule)
        except (UserCodeError, ImpureError) as error:
            walk.error = error
        return walk

    def _begin(self, config: SwarmConfig, rng: random.Random) -> Walk:
        context, visited = self.context, self.context.visited
        if visited.rows and rng.random() < config.restart_rate:
            context.cells.add_slots(chain(context.monitor.slots_read, context.budgets))
            number = context.cells.restart_state(rng)
            return Walk(context, number, [visited.rows[number]])
        row = context.starts[context.drawn_start(rng)]
        number, new = visited.visit(row, -1, None)
        walk = Walk(context, number, [row])
        if new:
            context.cells.add(number, rng)
            try:
                walk.note(context.monitor.check_state(row, None))
            except (UserCodeError, ImpureError) as error:
                walk.error = error
        return walk

    def _take_steps(self, walk: Walk, schedule: Schedule) -> None:
        context = self.context
        monitor, visited, taken = context.monitor, context.visited, context.taken
        row, number = walk.rows[0], walk.began
        enabled = context.enabled_at(row)
        monitor.begin_walk()
        for _ in range(schedule.length):
            found = context.next_step(enabled, schedule, draws_wait=schedule.weights.config.draws_waits)
            if found is None or found[0].instance.fault:
                walk.note(context.deadlocks(row))
            if found is None:
                return
            step, changed = found
            if monitor.of_steps:
                monitor.note_change(changed)
                if self._is_new(number, step):
                    walk.note(monitor.check_step(row, step, changed), step)
            if schedule.aim is not None:
                schedule.aim.note_step(step.instance.number, changed)
            walk.marks += step.marks
            taken[step.instance.number] += 1
            context.steps += 1
            if step.row == row:
                continue
            step_name = (step.instance, step.label)
            number, new = visited.visit(step.row, number, step_name)
            row = step.row
            walk.rows.append(row)
            walk.steps.append(step_name)
            enabled.moved(row, changed)
            if new:
                broken = monitor.check_state(row, changed)
                if broken:
                    walk.note(broken)
                if number >= 0:
                    context.cells.add(number, schedule.rng)

    def _is_new(self, number: int, step: Step) -> bool:
        if number < 0:
            return True
        key = (number, step.instance.number, step.label)
        if key in self.checked_steps:
            return False
        if len(self.checked_steps) < MAX_STEPS_REMEMBERED:
            self.checked_steps.add(key)
        return True
