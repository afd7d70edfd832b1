"""Tells whoever waits for a long search what is known already, what makes it large, and how to bound it."""

from collections.abc import Collection, Iterator, Sequence

from attrs import field

from clusterproof.checker.k8s.cluster.second_faults import advice_on_event
from clusterproof.checker.k8s.recovery.plan import WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import with_questions
from clusterproof.checker.k8s.recovery.searches.event_search import EventSearch
from clusterproof.checker.k8s.recovery.searches.large_searches import can_be_simulated
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import Request
from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.couplings import couplings
from clusterproof.models.kubernetes.property_names import AVAILABLE
from clusterproof.system import Bounds
from clusterproof.wording import some_of


@define(eq=False)
class LongSearches:
    """The progress of the searches of a check, with advice that is not repeated for a group."""

    searches: Sequence[EventSearch]
    bounds: Bounds
    line: ProgressLine
    failed: Collection[WorkloadGroup]
    """The groups that have failed a scenario, of which their searches know nothing."""
    asked: Request | None
    """The request as it was typed."""
    _has_named_faults: bool = field(init=False, default=False)
    _advised: set[WorkloadGroup] = field(init=False, factory=set)
    _obstacles: set[tuple[WorkloadGroup, str]] = field(init=False, factory=set)

    def show(self, progress: Progress) -> None:
        """A search that has a bound on states, or an allowance of its own, needs no advice."""
        for each in progress.long_searches:
            search = self.searches[each.number]
            if self.bounds.states is not None or search.question.is_added:
                continue
            if search.group not in self._advised:
                self._advised.add(search.group)
                self.line.advise(" ".join(_sentences(search, has_failed=search.group in self.failed)))
            if each.obstacle and search.plan.request.names_property(AVAILABLE):
                self._name_obstacle(search, each.obstacle)
            if progress.is_breadth_first:
                self._name_faults(search)
        self.line.search(progress)

    def _name_obstacle(self, search: EventSearch, obstacle: str) -> None:
        """Say which fact has kept the fast proof from a search. That proof may give up long after the first advice."""
        if (search.group, obstacle) not in self._obstacles:
            self._obstacles.add((search.group, obstacle))
            rows = some_of(search.group.rows(search.question))
            self.line.advise(f"The fast proof of {AVAILABLE} does not apply to {rows}, because {obstacle}.")

    def _name_faults(self, search: EventSearch) -> None:
        """Say once that a second fault is the cause, and how to search under the same faults at random."""
        if self.asked is None or self._has_named_faults:
            return
        self._has_named_faults = True
        own = with_questions(search.plan.request, [search.question])
        if advice := advice_on_event(self.asked, search.plan.request, own, search.question.event):
            self.line.advise(advice)


def _sentences(search: EventSearch, *, has_failed: bool) -> Iterator[str]:
    group, question = search.group, search.question
    has_passed = search.is_simulated and not (has_failed or search.refuted) and can_be_simulated(search.plan.request)
    what = "" if search.plan.request.named_disruptions else "the event "
    yield f"The search of {what}{question.event} for {some_of(group.rows(question))} is large."
    if has_passed:
        yield "Its simulations have passed, which is not a proof."
    if search.why_joined:
        yield search.why_joined
    elif quotas := [f"ResourceQuota/{each}" for each in (group.under_quota or group).constants.quotas]:
        yield f"More orders of steps matter, because {some_of(quotas)} may refuse its pods."
    elif why := next(couplings(group.constants, evicts=question.effects.drains), ""):
        yield f"More orders of steps matter, because {why}."
    yield "To stop sooner, add --bound seconds=N."
    if has_passed:
        yield "To accept the simulations, write large_searches: simulate in the check file."
