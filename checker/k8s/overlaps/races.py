"""Looks for races: Hypothesis draws a pair that the sweep found harmless, a moment, and an order of the controllers."""

import random
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress

import attrs
from hypothesis import strategies

from clusterproof.checker.explore.configs import drawn_examples, drawn_option
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.overlaps.clusters import WORST, size_of
from clusterproof.checker.k8s.overlaps.pairs import ACTIONS, Pair, is_planned, orders_of, starts_in
from clusterproof.checker.k8s.overlaps.result import ApplicationResult
from clusterproof.checker.k8s.overlaps.sweep import OutOfTimeError, Sweep, ready_pods, tolerated_seconds, with_called
from clusterproof.checker.k8s.overlaps.traces import compiled_from, trace_of_path
from clusterproof.checker.search.replay.building import seconds_of
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.runtime.instances import Step

MAX_SIZE = 60
"""Pods times nodes. The steps of a larger application are too slow."""
MAX_STEPS = 600
MOMENTS = (1, 1, 1, 1, 0, 2, 3, 4)
"""Most races need a controller that has not yet seen the first pod go."""
ORDERS = 2**16


@frozen(kw_only=True)
class _Draw:
    """One random run."""

    events: Sequence[str]
    moment: int
    """The last event starts right after the number of ready pods has changed this often, before controllers know it."""
    order: int
    """The seed for the speeds of the actions, and for all choices."""


def add_races(sweep: Sweep, result: ApplicationResult, examples: int, seed: int) -> None:
    """Add the races that some random runs find before the deadline."""
    pairs = dict.fromkeys(pair for _, pair in result.harmless)
    if not pairs or size_of(sweep.cluster) > MAX_SIZE:
        return
    with suppress(OutOfTimeError):
        sweep.require_time()
        racer = _Racer(sweep)
        drawn = drawn_examples(_draws([*pairs]), examples, seed)
        for pair, draw in sorted(drawn, key=lambda each: each[1].moment):  # an early moment gives a short story
            names = [name for name, own in result.harmless if own == pair and (name, pair) not in result.races]
            if not names:
                continue
            path, harmed = racer.play(draw)
            result.random_runs += 1
            for name in (each for each in names if each in harmed and racer.needs_both(draw, each)):
                result.races[name, pair] = trace_of_path(racer.world, WORST, racer.compiled, path, name)


@strategies.composite
def _draws(draw: strategies.DrawFn, pairs: Sequence[Pair]) -> tuple[Pair, _Draw]:
    planned = [each for each in pairs if is_planned(each[1])]  # both ask controllers, so they race most often
    pair = drawn_option(draw, [*pairs, *planned, *planned])
    events = drawn_option(draw, orders_of(pair))
    return pair, _Draw(events=events, moment=drawn_option(draw, MOMENTS), order=drawn_option(draw, range(ORDERS)))


class _Racer:
    """Plays random runs with the steps of a check, in which controllers may act in any order."""

    def __init__(self, sweep: Sweep) -> None:
        self.sweep = sweep
        self.world = sweep.deployed(WORST)
        self.compiled = compiled_from(self.world)

    def needs_both(self, draw: _Draw, name: str) -> bool:
        """Whether a subject survives each event of a run alone, at the same speeds."""
        alone = (attrs.evolve(draw, events=[event]) for event in draw.events)
        return not any(name in self.play(each)[1] for each in alone)

    def play(self, draw: _Draw) -> tuple[Path, set[str]]:
        """A run, and the subjects that go down in it. A run that does not reach its end shows nothing."""
        chance = random.Random(draw.order)  # noqa: S311  (no secret)
        speeds: dict[object, float] = defaultdict(chance.random)
        speeds[kubectl.evict] = 1  # the worst eviction comes before the budget knows the last change
        todo = [*draw.events]
        rows = self.compiled.initial_rows()
        taken: list[Step] = []
        counts: list[int] = []
        for _ in range(MAX_STEPS):
            self.sweep.require_time()
            possible = self.compiled.steps(rows[-1])
            clock = [each for each in possible.steps if each.instance is self.compiled.clock]
            urgent = [each for each in possible.steps if not clock and self.compiled.is_awaited(rows[-1], each)]
            if todo and (ready := ready_pods(self.compiled.schema.state(rows[-1]))) not in counts[-1:]:
                counts.append(ready)
            options = urgent or clock
            if todo and (not taken or len(counts) > draw.moment):
                options = self._strikes(todo.pop(0), rows[-1], possible.steps)
            if not options or possible.exhausted:
                break
            taken.append(max(options, key=lambda each: (speeds[each.instance.action], chance.random())))
            rows.append(taken[-1].row)
        path = Path(steps=tuple((each.instance, each.label) for each in taken), rows=tuple(rows))
        has_ended = not (todo or urgent or clock or possible.exhausted)
        return path, self._harmed(path) if has_ended else set()

    def _strikes(self, event: str, row: str, steps: Sequence[Step]) -> list[Step]:
        """The steps that start an event. One that has a target hits a ready pod."""
        c = self.compiled.schema.state(row)
        ready = {name for p, pod in c.pods.items() if pod.ready and not pod.deleting for name in (p, pod.node)}
        targets = {each.arguments for each in starts_in(c, event) if ready.issuperset(each.arguments)}
        return [each for each in steps if each.instance.action is ACTIONS[event] and each.instance.arguments in targets]

    def _harmed(self, path: Path) -> set[str]:
        steps = zip(path.rows, path.steps, strict=False)
        waits = [(row, float(seconds_of(step))) for row, step in steps if step[0] is self.compiled.clock]
        down: dict[str, float] = defaultdict(float)
        harmed = set()
        for row, seconds in (*waits, (path.rows[-1], FOREVER)):
            c = self.compiled.schema.state(row)
            failing = {
                n for n, each in self.world.subjects.items() if each.availability(c) is Availability.NONE_ANSWERED
            }
            for name, subject in self.sweep.subjects.items():
                down[name] = 0 if failing.isdisjoint(with_called(self.sweep.cluster, name)) else down[name] + seconds
                if down[name] > tolerated_seconds(subject):
                    harmed.add(name)
        return harmed
