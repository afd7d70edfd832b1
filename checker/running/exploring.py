"""Searches the subject of a request at random, within one time limit.

A cluster with independent groups takes four phases: walks of each group alone, the confirmation of their
counterexamples on the whole cluster, trials of the fixes, and walks of the whole cluster.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.explore import ScopeChoice
from clusterproof.checker.explore.focus import Focus
from clusterproof.checker.explore.profiles import profile_named
from clusterproof.checker.inputs.targets.ranges import differing, scopes_of
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.resolving import is_cluster, resolve
from clusterproof.checker.inputs.targets.subject import Preparation, Subject
from clusterproof.checker.reports.expected import ExpectedFindings
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import (
    FIRST_REFUTATION,
    INTERRUPTED,
    StoppedBy,
    StopReason,
    seconds_bound,
    stopped_by,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.confirming import NOT_CONFIRMED, with_confirmation
from clusterproof.checker.running.fix_trials import AnyTrials, with_trials
from clusterproof.checker.running.joined_groups import in_requested_order
from clusterproof.checker.running.joined_properties import joined, with_whole_bound
from clusterproof.checker.running.joined_searches import found_nothing, has_walked, joined_searches
from clusterproof.checker.running.one_search import OneSearch
from clusterproof.checker.running.preparing import preparation_for, prepare_for_walks, prepared
from clusterproof.checker.running.random_trials import RandomTrials
from clusterproof.checker.running.unexplored import unexplored
from clusterproof.data_classes import define
from clusterproof.system import Bounds, System

MIN_SHARE = 0.25
"""The smallest share of the time for the search, however long it took to build the system."""

GROUPS_END, CONFIRMATION_END, TRIALS_END = 0.65, 0.85, 0.95
"""The shares of the time after which the phases end. Most take far less, and leave the rest to the whole cluster."""

WHOLE_SHARE = 0.2
"""The largest share of the time for the whole cluster, unless it has questions that no group could answer."""

LAST_WALK_END = 1.1
"""The share of the time after which even the first walk of a search is abandoned."""

MIN_PREPARATION_SECONDS = 10.0
"""The search for initial states gets its share of at least this time, because no walk can begin without them."""

SCOPE_BOUNDS = Bounds(states=3_000, seconds=20.0)
"""The bounds of the search for the initial states of each further scope."""

WHOLE_NOT_WALKED = "no time was left for runs of all workloads together"


def prepare_scopes(
    asked: Request, request: Request, progress: ProgressLine, seconds: float
) -> tuple[Subject, list[ScopeChoice]]:
    """The subject of a request. If its settings have ranges, that is the first scope, and all scopes follow."""
    scopes = [request] if request.events else scopes_of(request)
    seconds = max(seconds, MIN_PREPARATION_SECONDS)
    if len(scopes) == 1:
        return prepare_for_walks(asked, scopes[0], progress, seconds), []
    settings = differing(scopes)
    if is_cluster(request):  # all scopes get the workers that the largest one needs
        preparation = preparation_for(asked, request, Bounds(states=0), progress.started)
        scopes = _with_settings_of(prepared(asked, scopes[-1], preparation), scopes)
    first = prepare_for_walks(asked, scopes[0], progress, seconds, by_groups=False)
    makers: list[Callable[[], System[Any]]] = [partial(_system, each) for each in _with_settings_of(first, scopes)]
    makers[0] = lambda: first.system
    ranges = ", ".join(f"{key}={request.settings[key]}" for key in request.ranges)
    row = ("scopes", f"{len(scopes)}, of which the first is shown above; Hypothesis draws from {ranges}")
    choices = [ScopeChoice(make=make, settings=given) for make, given in zip(makers, settings, strict=True)]
    return attrs.evolve(first, facts=(*first.facts, row)), choices


def _with_settings_of(subject: Subject, scopes: Sequence[Request]) -> list[Request]:
    """The scopes, with the settings that the preparation of a subject has added."""
    return [attrs.evolve(each, settings={**subject.request.settings, **each.settings}) for each in scopes]


def _system(scope: Request) -> System[Any]:
    return resolve(scope, Preparation(bounds=SCOPE_BOUNDS)).system


def _in_one_placement(prepare: Callable[[Preparation], Subject], preparation: Preparation) -> Subject:
    """A placement of a large cluster takes as long as many walks."""
    return prepare(attrs.evolve(preparation, first_only=True))


def _is_late(result: CheckResult) -> bool:
    """Whether the time was over before the first walk ended."""
    reasons = [*(each.cut for each in result.explorations), *(one.reason for one in result.properties)]
    return StoppedBy.SECONDS in map(stopped_by, reasons) and not has_walked(result)


def has_gaps(result: CheckResult) -> bool:
    """Whether a property is left open for another reason than that walks prove nothing, so that the search fails."""
    if result.coverage is None or (_is_late(result) and not result.traces):
        return True
    open_ones = (one for one in result.properties if one.verdict is Verdict.UNDETERMINED and not found_nothing(one))
    return any(one.reason == NOT_CONFIRMED or isinstance(one.reason, StopReason) for one in open_ones)


def explore_subject(
    subject: Subject,
    search: OneSearch,
    progress: ProgressLine,
    expected: ExpectedFindings | None = None,
    scopes: Sequence[ScopeChoice] = (),
    *,
    tries_fixes: bool = True,
) -> CheckResult:
    """Search a subject, and return one verdict for each property and object.

    progress: the time limit counts from its start.
    expected: the findings whose fixes need no trial.
    scopes: as `prepare_scopes` returns them.
    """
    if search.seed is None and profile_named(search.profile).seed is None:  # one seed repeats all phases
        search = attrs.evolve(search, seed=secrets.randbelow(2**32))
    search = attrs.evolve(search, progress=progress.walks)
    now = work_clock.now()
    seconds = max(progress.started + search.seconds - now, search.seconds * MIN_SHARE)
    phases = _Phases(subject, search, expected or ExpectedFindings(earlier={}), progress, now, seconds, tries_fixes)
    if subject.request.events:
        result = phases.by_events()
    elif subject.groups:
        result = phases.by_groups()
    else:
        result = phases.undivided(scopes)
    return with_whole_bound(attrs.evolve(result, seconds=work_clock.now() - now), search.seconds)


@define(eq=False)
class _Phases:
    """The phases of a search, which share its time."""

    subject: Subject
    search: OneSearch
    expected: ExpectedFindings
    progress: ProgressLine
    started: float
    seconds: float
    tries_fixes: bool
    _cut: StopReason | None = field(init=False, default=None)
    """Why no further walks may begin."""

    def undivided(self, scopes: Sequence[ScopeChoice]) -> CheckResult:
        """The result for a subject without groups."""
        search = self.search.until(self._at(1))
        if not self.subject.is_cluster:
            return joined(search.result(self.subject, None, scopes))
        result = joined(search.result(self.subject, Focus(until=self._at(LAST_WALK_END)), scopes))
        return result if scopes else self._with_trials(result, self._at(1))

    def by_events(self) -> CheckResult:
        """The result for a subject with events."""
        from clusterproof.checker.recovery.drawing import ScenarioTrials, explore_events  # loads the model

        result = explore_events(self.subject, self.search.until(self._at(1)), self.progress)
        return self._with_trials(result, self._at(1), ScenarioTrials)

    def by_groups(self) -> CheckResult:
        """The result for a subject with groups."""
        results = self._of_groups()
        is_covered = len(results) == len(self.subject.groups)
        if results:
            until = 0.0 if self._cut is INTERRUPTED else self._at(CONFIRMATION_END)
            confirmed = with_confirmation(joined_searches(results, self.search.show), self.subject, until)
            if self._cut is FIRST_REFUTATION and not confirmed.traces:
                self._cut = None
            results = [self._with_trials(confirmed, self._at(TRIALS_END))]
        whole = self._of_whole(results, is_covered=is_covered)
        return in_requested_order(joined_searches([*results, whole], self.search.show), self.subject)

    def _at(self, share: float) -> float:
        return self.started + share * self.seconds

    def _of_groups(self) -> list[CheckResult]:
        """The results of the groups that get their turn. Small ones come first, and leave time to the others."""
        groups = sorted(self.subject.groups, key=lambda group: group.size)
        results: list[CheckResult] = []
        for number, group in enumerate(groups):
            now = work_clock.now()
            share = group.size / sum(each.size for each in groups[number:])
            end = now + share * (self._at(GROUPS_END) - now)
            if result := self._searched(group.prepare, group.request, end, Focus(until=self._at(LAST_WALK_END))):
                results.append(result)
        return results

    def _of_whole(self, of_groups: Sequence[CheckResult], *, is_covered: bool) -> CheckResult:
        """The result of walks with all groups. Without a walk, it has the properties that no group has tested."""
        subject = self.subject
        assert subject.prepare_together is not None
        answers = {one.key: one.verdict for each in of_groups for one in each.properties}
        refuted = {key for key, verdict in answers.items() if verdict is Verdict.REFUTED}
        untested = {each.name for each in subject.request.own_properties} - {name for name, _ in answers}
        end = self._at(1)
        prepare = subject.prepare_together
        if not (subject.is_crowded or untested):
            prepare = partial(_in_one_placement, prepare)
            end = min(end, work_clock.now() + WHOLE_SHARE * self.seconds)
        focus = Focus(skipped=refuted, until=self._at(LAST_WALK_END))
        if result := self._searched(prepare, subject.request, end, focus):
            return result
        nothing = unexplored(attrs.evolve(subject, incomplete=self._cut or seconds_bound(self.seconds), named=()))
        is_enough = is_covered and not subject.is_crowded and self._cut is not INTERRUPTED
        left = tuple(one for one in nothing.properties if not (is_enough and one.key in answers))
        return attrs.evolve(nothing, properties=left, warnings=() if self._cut else (WHOLE_NOT_WALKED,))

    def _searched(
        self, prepare: Callable[[Preparation], Subject], request: Request, end: float, focus: Focus
    ) -> CheckResult | None:
        """The result of a group or of the whole cluster; None if its search ended before it could say anything."""
        if self._cut or work_clock.now() > self._at(1):
            return None
        try:
            result = self.search.until(end).result_of_part(prepare, request, focus)
        except KeyboardInterrupt:
            self._cut = INTERRUPTED
            return None
        stops = {stopped_by(each.cut) for each in result.explorations}
        if StoppedBy.USER in stops:
            self._cut = INTERRUPTED
        elif result.traces and self.search.stop_at_first and self.search.stops_after_finding:
            self._cut = FIRST_REFUTATION
        return None if _is_late(result) and not result.traces else result

    def _with_trials(
        self, result: CheckResult, until: float, kind: Callable[..., AnyTrials] = RandomTrials
    ) -> CheckResult:
        """The result with trials of its fixes."""
        is_interrupted = StoppedBy.USER in {stopped_by(each.cut) for each in result.explorations}
        if is_interrupted or not (result.traces and self.tries_fixes):
            return result
        trials = kind(first=result, subject=self.subject, search=self.search, progress=self.progress, until=until)
        return with_trials(trials, self.expected)
