"""Tries the fixes for the findings of a random search: walks the patched groups again, with the same events."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache, partial

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.explore.focus import Focus
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.stop_reason import StoppedBy, stopped_by
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, Trial
from clusterproof.checker.running.errors import message_and_code
from clusterproof.checker.running.groups.joined_searches import joined_searches
from clusterproof.checker.running.one_search import OneSearch
from clusterproof.checker.running.preparation import preparation_for
from clusterproof.checker.running.trials.fix_trials import NotTried, TryUpdate, trial_of
from clusterproof.data_classes import define
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Bounds

EXAMPLES = 15
"""The number of configurations for each set of events. A trial that the time limit ends earlier does not count."""

NO_TIME = "the search has no time left"


@define(eq=False, kw_only=True)
class RandomTrials:
    """The trials for one random search."""

    first: CheckResult
    subject: Subject
    search: OneSearch
    progress: ProgressLine
    update: TryUpdate
    until: float
    """The end of all trials, by `work_clock.now`."""

    def of(self, traces: Sequence[Trace]) -> Trial:
        """Try the fixes of a finding. They do harm if they break what the same events do not break without them."""
        search = cache(partial(self._searched, traces))

        def trial_after(*results: CheckResult) -> Trial:
            broken = tuple(one for each in results for one in each.properties if _is_broken_by_events_of(one, traces))
            first = attrs.evolve(self.first, properties=broken)
            return trial_of(traces, first, lambda changes: search(tuple(changes)), self.update)

        trial = trial_after(self.first)
        if trial.effect is not Effect.HARM:
            return trial
        try:
            return trial_after(self.first, search(()))  # the first search may have missed it
        except NotTried:
            reason = f"{trial.properties[0]} is REFUTED, but may also be REFUTED without the change"
            return attrs.evolve(trial, effect=Effect.UNDECIDED, reason=reason)

    def _searched(self, traces: Sequence[Trace], changes: Sequence[SuggestedChange]) -> CheckResult:
        try:
            return joined_searches(self._results(traces, changes))
        except KeyboardInterrupt:
            self.until = 0.0
            raise NotTried("the search was interrupted") from None
        except NotTried:
            raise
        except Exception as error:  # noqa: BLE001  (no trial may cost the user the verdict)
            raise NotTried(message_and_code(error)[0]) from None

    def _results(self, traces: Sequence[Trace], changes: Sequence[SuggestedChange]) -> list[CheckResult]:
        """The result for each changed group, or for the whole cluster if the groups cannot show what a fix does."""
        subject = self.subject
        assert subject.prepare_changed is not None
        event_sets = list(dict.fromkeys(frozenset(trace.events) for trace in traces))
        focus = Focus(event_sets=event_sets, until=self.until)
        search = partial(self._options, EXAMPLES * len(event_sets))
        bounds = Bounds(seconds=search().seconds)
        preparation = preparation_for(subject.asked or subject.request, subject.request, bounds, work_clock.now())
        preparation.for_walks = True
        changed = subject.prepare_changed(changes, preparation)
        if changed.prepare_together is None:
            return [_finished(search().result(changed, focus))]
        if changed.is_crowded or not all(trace.run["request"]["group"] for trace in traces):
            return [_finished(search().result_of_part(changed.prepare_together, changed.request, focus))]
        objects = {
            name for trace in traces for name in trace.run["request"]["group"] if not name.startswith("ConfigMap/")
        }
        groups = (group for group in changed.groups if not objects.isdisjoint(group.request.group))
        return [_finished(search().result_of_part(group.prepare, group.request, focus)) for group in groups]

    def _options(self, examples: int) -> OneSearch:
        """The options for the next search. Raises NotTried if there is no time for it."""
        if work_clock.now() > self.until:
            raise NotTried(NO_TIME)
        return attrs.evolve(
            self.search.until(self.until), examples=examples, database=None, stops_after_finding=False, show=0
        )


def _is_broken_by_events_of(one: PropertyResult, traces: Sequence[Trace]) -> bool:
    return any(set(own.events) <= set(trace.events) for own in one.traces for trace in traces)


def _finished(result: CheckResult) -> CheckResult:
    """Return the result if it has taken all its walks."""
    stops = {stopped_by(each.cut) for each in result.explorations}
    if StoppedBy.USER in stops:
        raise KeyboardInterrupt
    if StoppedBy.SECONDS in stops or result.coverage is None:
        raise NotTried(NO_TIME)
    return result
