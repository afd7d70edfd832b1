"""Looks for counterexamples during the proof of a system that is too large to find the shortest ones."""

from collections.abc import Sequence

import attrs
from attrs import field

from clusterproof.checker.results.stop_reason import ALL_DECIDED, INTERRUPTED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.search.expected import expected_states
from clusterproof.checker.search.engines.searches import Searches
from clusterproof.checker.search.engines.single_orders import SAFETY, refute, replayed_refutation
from clusterproof.checker.search.shared.answers import Counterexample, EngineRun, counterexamples_of
from clusterproof.checker.search.shared.breadth_first import SearchState
from clusterproof.checker.search.shared.monitor import LIVENESS, Finding
from clusterproof.checker.search.shared.options import Engine, Options
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

TIMES_IF_NEAR = 4
"""A system is large if its proof is expected to exceed this multiple of its bound on states."""


@define(eq=False)
class Refutations:
    """Looks for counterexamples between the levels of a proof, as soon as the system turns out to be large."""

    compiled: Compiled
    searches: Searches
    """Receives the refutations."""
    engine: Engine
    _suspected: dict[PropertyInstance, Sequence[Counterexample]] = field(init=False, factory=dict)
    """The violations that proofs have found in the reduced system; empty once they were replayed."""
    _states: int = field(init=False, default=0)
    """The number of states of the last proof."""
    _is_large: bool = field(init=False, default=False)

    def search(self, part: Compiled, property_instances: Sequence[PropertyInstance], options: Options) -> EngineRun:
        """The engine for proofs: it looks for counterexamples between levels, and records its own violations."""
        options = attrs.evolve(options, between_levels=self._between_levels, only_suspects=True)
        run = self.engine(part, property_instances, options)
        self._states = run.states
        for each in run.answers:
            if each.verdict is Verdict.REFUTED and each.instance.prop.kind in (*SAFETY, *LIVENESS):
                self._suspected.setdefault(each.instance, each.counterexamples)
        return run

    def _between_levels(self, search: SearchState, findings: Sequence[Finding]) -> None:
        """Look for counterexamples if a proof is large. Raises Cut if it need not or must not continue."""
        self._states, searches = search.states, self.searches
        for finding in findings:
            if finding.locations and finding.kind in SAFETY and finding.instance not in self._suspected:
                self._suspected[finding.instance] = counterexamples_of(search, finding)
        searches.options.between_levels(search, findings)
        if not self._is_large and not _seems_large(search):
            return
        self.refute_now()
        if searches.is_stopped and (why := searches.reason_to_stop()):
            raise Cut(why, by_chance=why is INTERRUPTED)
        if {finding.instance for finding in findings}.isdisjoint(searches.still_open()):
            raise Cut(ALL_DECIDED)
        search.watchdog.refuted_at = searches.time.refuted_at or search.watchdog.refuted_at

    def refute_now(self) -> None:
        """Replay the suspected violations; the first time, also search in single orders."""
        self.replay_suspected()
        if not self._is_large:
            self._is_large = True
            for run in refute(self.compiled, self.searches.still_open(), self.searches.remaining(), self.engine):
                self.searches.add(run)

    def replay_suspected(self) -> None:
        """Replay the violations of the reduced system in the whole system, unless they are refuted already."""
        searches = self.searches
        for instance, suspected in self._suspected.items():
            self._suspected[instance] = ()
            known = searches.answers.get(instance)
            is_proved = known is not None and known.verdict in (Verdict.PROVED, None)
            is_refuted_by_runs = known is not None and ALL_DECIDED in known.reasons
            is_open = instance.is_incidental or instance in searches.still_open()
            if suspected and not is_refuted_by_runs and (is_proved or is_open):
                answer = replayed_refutation(suspected, self.compiled, searches.options.until)
                searches.keep([answer] if answer else [], self._states)


def _seems_large(search: SearchState) -> bool:
    """Whether the growth of its last levels predicts that a proof is far from its end."""
    found, bound = [level.states for level in search.level_counts[-4:]], search.options.bounds.states
    if bound is None or found[-1] <= bound:
        return False
    return expected_states(found, TIMES_IF_NEAR * bound) > TIMES_IF_NEAR * bound
