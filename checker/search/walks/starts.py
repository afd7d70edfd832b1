"""Draws initial states that a reduction may have left out, by running their preparation in a random order."""

import random
from collections.abc import Callable
from functools import partial
from typing import Any

from attrs import field

from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.schedule import Schedule, Weights
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import Representatives, System

MAX_STEPS_PER_SLOT = 5
"""A preparation that takes more steps probably never ends. A deployment takes less than one."""


@define(eq=False)
class Starts:
    """Draws initial rows of a system; the same seed gives the same row."""

    compiled: Compiled
    poll: Callable[[], object] = lambda: None
    """A callback before each step, which may raise an exception to end the walk."""
    context: WalkContext | None = field(init=False, default=None)
    """The context of the preparation, once it has run."""
    simulated_steps: int = field(init=False, default=0)
    """The steps of the preparations that have a way of their own to run."""

    def drawn(self, seed: int) -> str | None:
        """An initial row; None if the preparation did not end."""
        rng, initial = random.Random(seed), self.compiled.system.initial  # noqa: S311  (a sample, not a secret)
        if not isinstance(initial, Representatives):
            return rng.choice(self.compiled.initial_rows())
        if (run := initial.run) and self.compiled.system.is_timed:
            state = initial.draw(lambda system: run(system, seed, self._count))
        else:
            state = initial.draw(partial(self._at_rest, rng))
        return None if state is None else self.compiled.rows_of([state])[0]

    def _count(self) -> None:
        self.simulated_steps += 1
        self.poll()

    def _at_rest(self, rng: random.Random, system: System[Any]) -> Any:
        """The state in which a random run of the system ends, or None."""
        context = self.context = self.context or WalkContext(Compiled(system), [], self.poll)
        context.reset()  # otherwise a seed would give another row after other seeds
        row = context.compiled.rows_of(system.initial_states)[0]
        config = SwarmConfig(strategy=rng.choice(("uniform", "priority")))
        schedule = Schedule(Weights(config, context.instances), context.taken, len(row), rng)
        enabled = context.enabled_at(row)
        for _ in range(MAX_STEPS_PER_SLOT * len(row)):
            found = context.next_step(enabled, schedule)
            if found is None:
                return context.compiled.schema.state(row) if context.is_stuck(row) else None
            context.steps += 1
            row = found[0].row
            enabled.moved(row, found[1])
        return None
