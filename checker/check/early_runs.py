"""Pauses a search that grows large for a few random runs, so that a flaw which most runs show is found at once.

The runs are the same each time. Their counterexamples are shortened, but may not be the shortest. A named engine,
checkpoints and a bound on the depth turn them off.
"""

import math
from collections.abc import Sequence

import attrs
from attrs import field

from clusterproof.checker.check.selection import OnRefuted, report_refuted, with_traces
from clusterproof.checker.check.single_faults import Results
from clusterproof.checker.results.codes import UNKNOWN_CAUSE
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import PropertyKey, PropertyResult
from clusterproof.checker.results.stop_reason import ALL_DECIDED, FIRST_REFUTATION
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.searches import CONTRADICTION
from clusterproof.checker.search.shared.breadth_first import Search, SearchState
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

LARGE_STATES, LARGE_SLOW_STATES = 100_000, 10_000
"""The states after which the learned engine and the reference engine pause. Each needs a few seconds for them."""

STEPS = 1_000
"""The work of the runs, which is a few percent of that of the search before them."""


def is_large(search: SearchState) -> bool:
    """Whether a search has found the states for which its engine needs a few seconds."""
    return search.states >= (LARGE_SLOW_STATES if isinstance(search, Search) else LARGE_STATES)


@define(eq=False)
class EarlyRuns:
    """The runs of one check, which has them at most once."""

    whole: Compiled
    time: TimeLeft
    on_refuted: OnRefuted | None
    are_taken: bool = field(init=False, default=False)
    _refuted: Results = field(init=False, factory=dict)

    def between_levels(
        self, instances: Sequence[PropertyInstance], search: SearchState, findings: Sequence[Finding]
    ) -> None:
        """Take the runs if a search for some of these properties is large. Raises Cut if it need not continue."""
        if not self.are_taken and is_large(search):
            known = {each.instance for each in findings if each.locations or each.error}
            quiet = attrs.evolve(search.options, progress=None)
            watchdog = Watchdog(quiet, search.watchdog.interrupted, search.watchdog.started)
            self._take([each for each in instances if each not in known], watchdog, search.states)
        if not self._refuted:
            return
        unsettled = {each.instance for each in findings if not each.settled}.intersection(instances)
        if unsettled and all(each in self._refuted and self._is_enough(self._refuted[each]) for each in unsettled):
            raise Cut(ALL_DECIDED)
        if search.options.stop_at_first:
            raise Cut(FIRST_REFUTATION)
        search.watchdog.refuted_at = search.watchdog.refuted_at or self.time.refuted_at

    @property
    def explained(self) -> set[PropertyKey]:
        """What the runs have refuted so well that no search has to."""
        return {each.key for each in self._refuted.values() if self._is_enough(each)}

    def _is_enough(self, found: PropertyResult) -> bool:
        """Whether the search need not go on for a shorter counterexample.

        A cluster is diagnosed in its last state, where a needless step, such as an uncordon, can hide the cause and
        the fix. And a caller that waits for every answer may accept findings by the code of the shortest one.
        """
        trace = found.traces[0]
        if not (trace.codes and trace.why and trace.why.failure) or any(each.is_own for each in trace.steps):
            return True
        return UNKNOWN_CAUSE not in trace.codes and self.time.more_seconds < math.inf

    def _take(self, instances: Sequence[PropertyInstance], watchdog: Watchdog, states: int) -> None:
        from clusterproof.checker.check.random_runs import random_findings  # noqa: PLC0415  (most searches are small)

        self.are_taken = True
        # The paused search depends on the values that its compiled system has met.
        apart = Compiled(self.whole.system, ticks_at_first=self.whole.ticks)
        apart.schema.restarts = True
        for answer in random_findings(apart, instances, watchdog, STEPS):
            result = with_traces(apart, answer, states)
            if result.verdict is Verdict.REFUTED:  # the search reports an error, after the fewest steps
                self._refuted[answer.instance] = result
                self.time.note(refuted=True, resumed=False)
                report_refuted([result], self.on_refuted)

    def added_to(self, results: Results) -> Results:
        """The results of a search, with the refutations that only the runs have found."""
        joined = dict(results)
        for instance, found in self._refuted.items():
            if results[instance].verdict is Verdict.UNDETERMINED:
                joined[instance] = found
            elif results[instance].verdict in (Verdict.PROVED, None):
                joined[instance] = found.with_evidence(Kind.CONTRADICTION, Source.RANDOM_RUNS, CONTRADICTION)
        return joined
