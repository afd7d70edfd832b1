"""Ends a large check as soon as every property is refuted for every object.

A property may have several parts and claims, and the engines look for a counterexample to each. A small search finds
them all in a moment. A large one would go on for a part that holds, although no verdict can change any more.
"""

from collections.abc import Iterable, Sequence

import attrs
from attrs import field

from clusterproof.checker.check.early_runs import EarlyRuns, is_large
from clusterproof.checker.results.result import PropertyKey, PropertyResult
from clusterproof.checker.results.stop_reason import ALL_DECIDED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineAnswer
from clusterproof.checker.search.shared.breadth_first import SearchState
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.data_classes import define


@define(eq=False)
class Ending:
    """What the searches of one check have refuted."""

    early_runs: EarlyRuns
    asked: frozenset[PropertyKey] = frozenset()
    """All properties of the check, with their objects; empty if it must not end early."""
    _refuted: set[PropertyKey] = field(init=False, factory=set)
    _has_cut: bool = field(init=False, default=False)
    """Whether it has ended a search. The later ones need not grow large again."""

    def note(self, results: Iterable[PropertyResult]) -> None:
        """Record the final results of a search."""
        self._refuted.update(each.key for each in results if each.verdict is Verdict.REFUTED)

    def is_all_refuted(self, further: Iterable[PropertyKey] = ()) -> bool:
        """Whether no verdict can change any more. further: what a search that is still running has refuted."""
        return bool(self.asked) and self.asked <= {*self._refuted, *self.early_runs.explained, *further}

    def watching(self, options: Options) -> Options:
        """The options with which an engine stops once all is refuted.

        What the engine itself finds counts only until it returns, because the caller may reject its counterexamples.
        """
        if not self.asked:
            return options
        found = set[PropertyKey]()

        def on_refuted(answers: Sequence[EngineAnswer], states: int) -> None:
            found.update(each.instance.key for each in answers)
            options.on_refuted(answers, states)

        def between_levels(search: SearchState, findings: Sequence[Finding]) -> None:
            options.between_levels(search, findings)
            if not (self._has_cut or is_large(search)):
                return
            real = () if search.options.only_suspects else findings
            broken = (each.instance.key for each in real if each.locations and each.kind != "reachable")
            if self.is_all_refuted(found.union(broken)):
                self._has_cut = True
                raise Cut(ALL_DECIDED)

        return attrs.evolve(options, on_refuted=on_refuted, between_levels=between_levels)
