"""Proves what it can while actions that only report what others did act last: see docs/adr/0064."""

from __future__ import annotations

import time
from collections.abc import Sequence

import attrs

from clusterproof.checker.engines.postponed.proving import promised_last, prove
from clusterproof.checker.engines.postponed.refutations import Refutations
from clusterproof.checker.engines.single_orders import Engine
from clusterproof.checker.results.statistics import joined_statistics
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, INTERRUPTED, StoppedBy, states_bound, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import EngineRun
from clusterproof.checker.searching.memory import no_memory
from clusterproof.checker.searching.options import Options
from clusterproof.compiled import Compiled
from clusterproof.instances import PropertyInstance

LARGE_IF_LAST = 10_000
"""If a proof has more states although actions act last as promised, all orders take long: see docs/adr/0067."""


def run(compiled: Compiled, begun: EngineRun, options: Options, engine: Engine) -> EngineRun:
    """Complete a search that stopped at a bound on states: first prove what is possible, then search in all orders.

    begun: that search; what it decided stays. engine: it searches while some actions act last, and in all orders.
    """
    begun = begun.stopped_by(states_bound(options.bounds.states or 0))
    found, runs, unmerged = Refutations(compiled, begun, options, engine), [begun], list[str]()
    try:
        _search(found, runs, unmerged)
    except (KeyboardInterrupt, MemoryError) as stopped:  # between searches; what is decided stays so
        why = INTERRUPTED if isinstance(stopped, KeyboardInterrupt) else no_memory()
        runs = [*(runs[1:] or found.runs), begun.stopped_by(why)]
    *earlier, last = runs
    known = {answer.about: answer for each in runs for answer in each.answers}
    known |= {a.about: a for each in runs for a in each.answers if a.verdict is not Verdict.UNDETERMINED}
    known |= {answer.about: answer for answer in found.refuted}  # a counterexample needs no promise to be kept
    return attrs.evolve(
        last,
        answers=tuple(known[answer.about] for answer in begun.answers),
        fired=frozenset().union(*(each.fired for each in runs)),
        marks=frozenset().union(*(each.marks for each in runs)),
        possible_marks=frozenset().union(*(each.possible_marks for each in runs)),
        statistics=joined_statistics([one for each in runs for one in each.statistics]),
        unmerged=tuple(unmerged),
        earlier=(*earlier, *last.earlier),
    )


def _search(found: Refutations, runs: list[EngineRun], unmerged: list[str]) -> None:
    """Add the searches that follow the first one to `runs`. unmerged: gets what prevents orders from being merged."""
    compiled, begun, options, started = found.compiled, found.begun, found.options, time.monotonic()
    abouts = _undecided(runs)
    last = promised_last(compiled, abouts, unmerged.extend)
    proofs = prove(compiled, abouts, options.for_proofs(), found.search, [*begun.rows], unmerged.extend, last)
    runs += *found.runs, *proofs
    states = max((proof.states for proof in proofs), default=0)
    if proofs:
        proof, later = proofs[-1], []
        if stopped_by(proof.cut) is StoppedBy.STATES:
            later = found.look(_undecided(runs), proof.states)
        elif last and states > LARGE_IF_LAST and stopped_by(proof.cut) is not StoppedBy.USER:
            found.try_suspected(states, abouts)
        runs[-1:] = attrs.evolve(proof, answers=(*proof.answers, *found.answers)), *later
    left = found.still_open(_undecided(runs))
    if stopped_by(runs[-1].cut) is StoppedBy.USER:
        runs[0] = begun.stopped_by(INTERRUPTED)
    elif left and not found.is_enough:
        runs.append(found.engine(compiled, left, options.after(time.monotonic() - started)))
        if last and stopped_by(runs[-1].cut) is not StoppedBy.USER and runs[-1].cut != FIRST_REFUTATION:
            found.try_suspected(states, _undecided(runs))


def _undecided(runs: Sequence[EngineRun]) -> list[PropertyInstance]:
    """The properties without an answer after some searches."""
    known = {answer.about: answer.verdict for each in runs for answer in each.answers}
    return [about for about, verdict in known.items() if verdict is Verdict.UNDETERMINED]
