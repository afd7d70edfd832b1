"""An under-approximation: finds counterexamples in runs that take the steps of each instant in one fixed order.

It trades completeness for depth: it gets further than a search of all orders, and proves nothing. Each of its runs is a
run of the system, so its counterexamples are real.
"""

import math
import random
from collections.abc import Iterator, Sequence
from contextlib import suppress
from copy import copy

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.results.evidence import Source
from clusterproof.checker.results.stop_reason import StoppedBy, states_bound, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer, EngineRun, shown_by
from clusterproof.checker.search.shared.options import Engine, Options
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance

ORDERS = 6
"""The number of orders that are tried. For a drain during a rollout, half of them lead to the outage."""

MAX_STATES = 30_000
"""The bound on states for one order."""

SHORTENING_SECONDS = 10.0
"""The time limit for shortening a counterexample."""

SHORTENING_STATES = 1_000
"""The bound on states in the search for a shorter path. With more, counterexamples of large clusters got no shorter."""

SAFETY = "always", "step"
"""The kinds of properties that one order can refute. An endless run in one order may be unfair."""


def refute(
    whole: Compiled, property_instances: Sequence[PropertyInstance], options: Options, engine: Engine
) -> Iterator[EngineRun]:
    """Search in a few single orders. The results have answers only for refuted properties of states and steps."""
    started = work_clock.now()
    left = [instance for instance in property_instances if instance.prop.kind in SAFETY]
    options = attrs.evolve(options.bounded(states=MAX_STATES), states_if_near=0, symmetry=False)
    for part in _in_single_orders(whole):
        if not left:
            return
        run = engine(part, left, options.after(work_clock.now() - started))
        broken = (each.counterexamples for each in run.answers if each.verdict is Verdict.REFUTED)
        answers = [answer for each in broken if (answer := replayed_refutation(each, whole, options.until)) is not None]
        yield attrs.evolve(run, answers=tuple(answers), cut=run.cut or states_bound(run.states), postponed=True)
        if stopped_by(run.cut) not in (None, StoppedBy.STATES, StoppedBy.DECISION):
            return
        refuted = {answer.instance.key for answer in answers}
        left = [instance for instance in left if instance.key not in refuted]


def _in_single_orders(whole: Compiled) -> Iterator[Compiled]:
    """The system with each of these orders.

    Faults and users act at any time, and actions with `last=True` after all others, as they always do.
    """
    actions = sorted({(each.component, each.name) for each in whole.instances})
    for number in range(ORDERS):
        random.Random(number).shuffle(actions)  # noqa: S311  (a sample, not a secret)
        ranks = {action: rank for rank, action in enumerate(actions)}
        acting = sorted(map(_queued, whole.instances), key=lambda each: ranks[each.component, each.name])
        yield whole.with_instances(acting)


def _queued(instance: Instance) -> Instance:
    """Make an urgent instance wait until no earlier one in the order is enabled."""
    waits = instance.urgent and not instance.fault and not instance.last
    return attrs.evolve(instance, last=instance.last or waits, queued=waits)


def replayed_refutation(
    found: Sequence[Counterexample], whole: Compiled, until: float = math.inf, interrupted: Sequence[bool] = ()
) -> EngineAnswer | None:
    """Replay counterexamples in the whole system, and shorten them. Return None if they violate nothing there.

    found: counterexamples to one property from a random run, or from a system with fewer orders of steps.
    until: the end of the time limit.
    """
    from clusterproof.checker.search.walks.candidates import stem_of, try_steps  # noqa: PLC0415  (few checks need it)
    from clusterproof.checker.search.walks.context import WalkContext  # noqa: PLC0415
    from clusterproof.checker.search.walks.shrink import shrunk  # noqa: PLC0415

    context = WalkContext(copy(whole), [found[0].instance])
    shown: list[Counterexample] = []
    for each in found:
        steps = [(context.instances[instance.number], label) for instance, label in each.path.steps]
        example = attrs.evolve(each, path=attrs.evolve(each.path, steps=tuple(steps)))
        with suppress(UserCodeError, ImpureError):  # the search in all orders reports it with a trace
            if (real := try_steps(context, example, stem_of(example))) is not None:
                end = min(work_clock.now() + SHORTENING_SECONDS, until)
                short = shrunk(context, real, end, interrupted, max_states=SHORTENING_STATES)
                shown.append(attrs.evolve(short, shortest=False))
    return shown_by(shown, Source.RANDOM_RUNS) if shown else None
