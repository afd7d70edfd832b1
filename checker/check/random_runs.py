"""Seeded random runs for the properties that no search has decided. They can refute, and prove nothing."""

import random
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import count

from clusterproof.checker import work_clock
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.search.engines.single_orders import SHORTENING_SECONDS, replayed_refutation
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer, located
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.fair_suffix import fair_suffix, liveness_violations
from clusterproof.checker.search.walks.swarm import STRATEGIES, SwarmConfig
from clusterproof.checker.search.walks.walk import Walk, Walker
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

LENGTH = 300
"""The most steps of a run, and of its fair continuation."""

LENGTHS = 4, 40, LENGTH, LENGTH
"""Runs take these lengths in turn. The short ones come first, because their findings shrink faster and further."""

STEPS_PER_CALL = 2
"""An uncached call of a function takes as long as this many steps."""


def random_findings(
    compiled: Compiled, instances: Sequence[PropertyInstance], watchdog: Watchdog, steps: int
) -> Iterator[EngineAnswer]:
    """The shrunk refutations and the errors that runs find until they have cost as much as these steps."""
    left = [each for each in instances if each.prop.kind not in ("reachable", "promise")]
    walker = Walker(WalkContext(compiled, [*left], watchdog.poll))
    for seed in count():
        if not left or (seed >= len(LENGTHS) and seed + cost_of(walker.context) >= steps):
            return
        chance = random.Random(seed)  # noqa: S311  (a sample, not a secret)
        walker.context.trim_caches()
        try:
            with watchdog.stopping_functions():
                walk = walker.walk(drawn_config(chance), chance, LENGTHS[seed % len(LENGTHS)])
                walk.found += endings(walk, chance, LENGTH)
        except Cut:
            return
        for answer in _answers(walk, left, watchdog):
            left.remove(answer.instance)
            yield answer


def _answers(walk: Walk, left: Sequence[PropertyInstance], watchdog: Watchdog) -> Iterator[EngineAnswer]:
    """What one run says about these properties. Its findings share the time for shrinking."""
    until = min(work_clock.now() + SHORTENING_SECONDS, watchdog.options.until)
    for status in (each for each in walk.context.monitor.statuses if each.instance in left):
        found = [each for each in walk.found if each.instance is status.instance]
        if found and status.error is None:
            if answer := replayed_refutation(found, walk.context.compiled, until, watchdog.interrupted):
                yield answer
        elif (error := status.error or walk.error) is not None:
            path = found[-1].path if found else walk.path
            answer = EngineAnswer(instance=status.instance)
            yield answer.with_evidence(Kind.FAILURE, Source.RANDOM_RUNS, located(error, path.steps))


def cost_of(context: WalkContext) -> int:
    """The work so far, in steps. The first call of each action is free, or a large system would get only one run."""
    return context.steps + STEPS_PER_CALL * max(context.memo.calls - len(context.instances), 0)


def drawn_config(chance: random.Random) -> SwarmConfig:
    """The settings for one run."""
    return SwarmConfig(
        strategy=chance.choice(STRATEGIES),
        changes=chance.randrange(4),
        disturbance_rate=chance.choice((0.3, 0.1, 0.02)),
        restart_rate=0.3,
    )


def endings(walk: Walk, chance: random.Random, length: int) -> list[Counterexample]:
    """The liveness properties that a run breaks if it continues fairly, without further faults."""
    if walk.error is None and walk.context.monitor.open_endings():
        with suppress(UserCodeError, ImpureError):  # a later run may meet it, and say after which steps
            way = fair_suffix(walk.context, walk.rows[-1], chance, length)
            walk.context.steps += len(way.steps)
            return liveness_violations(walk.context, walk.path, way)
    return []
