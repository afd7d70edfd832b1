"""Proves what it can while actions that only report what others did act last: see docs/adr/0064."""

from __future__ import annotations

import time
from collections.abc import Sequence

import attrs

from clusterproof.checker.engines.postponed.proving import prove
from clusterproof.checker.engines.single_orders import Engine, refute
from clusterproof.checker.results.statistics import joined_statistics
from clusterproof.checker.results.stop_reason import INTERRUPTED, StoppedBy, states_bound, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import EngineRun
from clusterproof.checker.searching.options import Options
from clusterproof.compiled import Compiled
from clusterproof.instances import PropertyInstance

TIMES_IF_NEAR = 4
"""So many times its states a first proof may need while the end seems near. Then counterexamples are looked for."""


def run(compiled: Compiled, begun: EngineRun, options: Options, engine: Engine) -> EngineRun:
    """Complete a search that stopped at a bound on states: first prove what is possible, then search in all orders.

    begun: that search; what it decided stays. engine: it searches while some actions act last, and in all orders.
    """
    begun = begun.stopped_by(states_bound(options.bounds.states or 0))
    started = time.monotonic()
    first = attrs.evolve(options, states_if_near=min(options.states_if_near, TIMES_IF_NEAR * options.postponed_states))
    runs = [begun, *prove(compiled, _undecided([begun]), first.for_proofs(), engine, [*begun.rows])]
    left = _undecided(runs)
    if left and len(runs) > 1 and stopped_by(runs[-1].cut) is StoppedBy.STATES:
        for run in refute(compiled, left, options.after(time.monotonic() - started), engine):
            options.on_first_run(run)
            runs.append(run)
        if _undecided(runs) == left and stopped_by(runs[-1].cut) is not StoppedBy.USER:
            runs += prove(compiled, left, options.after(time.monotonic() - started).for_proofs(), engine)
        left = _undecided(runs)
    if stopped_by(runs[-1].cut) is StoppedBy.USER:
        runs[0] = begun.stopped_by(INTERRUPTED)
    elif left:
        runs.append(engine(compiled, left, options.after(time.monotonic() - started)))
    *earlier, last = runs
    known = {answer.about: answer for each in runs for answer in each.answers}
    return attrs.evolve(
        last,
        answers=tuple(known[answer.about] for answer in begun.answers),
        fired=frozenset().union(*(each.fired for each in runs)),
        marks=frozenset().union(*(each.marks for each in runs)),
        possible_marks=frozenset().union(*(each.possible_marks for each in runs)),
        statistics=joined_statistics([one for each in runs for one in each.statistics]),
        earlier=(*earlier, *last.earlier),
    )


def _undecided(runs: Sequence[EngineRun]) -> list[PropertyInstance]:
    """The properties without an answer after some searches."""
    known = {answer.about: answer.verdict for each in runs for answer in each.answers}
    return [about for about, verdict in known.items() if verdict is Verdict.UNDETERMINED]
