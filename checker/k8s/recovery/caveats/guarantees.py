"""Proves what a group that serves a webhook or a wait does during an event. docs/adr/one-way-needs.md says what for."""

import attrs
from attrs import field

from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.k8s.recovery.cells import owners_in
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.request.request import AUTOSCALED
from clusterproof.checker.request.subject import SHARE_OF_SECONDS, Preparation
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import StoppedBy, StopReason
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.joined_groups import GroupResult
from clusterproof.checker.running.groups.scheduler import Scheduler
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.one_check import check_one, with_time_left
from clusterproof.checker.search.shared.machines import ShowProgress
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define, frozen
from clusterproof.limits import Limit
from clusterproof.models.kubernetes import one_way_needs
from clusterproof.models.kubernetes.one_way_needs import Delay, OneWayNeed
from clusterproof.system import Bounds

MAX_OPTIONAL_STATES = 30_000
"""The allowance of a search that can only lift a limit. Beyond it, that limit stands."""


def with_allowance(bounds: Bounds) -> Bounds:
    """The bounds of such a search."""
    return attrs.evolve(bounds, states=min(bounds.states or MAX_OPTIONAL_STATES, MAX_OPTIONAL_STATES))


@frozen(kw_only=True)
class Guarantee:
    """What is proved about one need."""

    answers_in_the_end: bool = False
    outlasts_any_worker: bool = False
    limits: frozenset[Limit] = frozenset()
    """The limits of that proof, as far as they are about the server's own objects."""


@frozen(kw_only=True)
class _ServerResult(GroupResult):
    """The result of the search of a server."""

    guarantees: tuple[Guarantee, ...] = ()
    """One for each need; empty without a proof."""


@frozen(kw_only=True, eq=False)
class _ServerSearch:
    """The search of a server's own group, after an event or without any."""

    plan: EventPlan
    server: WorkloadGroup
    needs: tuple[OneWayNeed, ...]
    question: Question | None
    delays: Delay
    """What its own guards may do to it."""
    has_uncordon: bool
    is_optional: bool

    def run(self, check: Options, bounds: Bounds, progress: ShowProgress) -> _ServerResult:
        request = self.plan.request_for(self.server, [self.question] if self.question else [])
        bounds = with_allowance(bounds) if self.is_optional else bounds
        preparation = Preparation(bounds=bounds, known_models=self.plan.known_models)
        subject = with_time_left(self.plan.subject_for(request, preparation), bounds, preparation)
        system = subject.system if self.has_uncordon else one_way_needs.without_uncordon(subject.system)
        system = one_way_needs.with_delays(system, self.delays | self.server.room_delay(self.question))
        result = joined(check_one(attrs.evolve(subject, system=system), check, progress))
        found = _ServerResult.of(subject, with_audit(result, system, system.bounds, len(self.plan.groups)))
        if found.result.verdict is not Verdict.PROVED:
            return found
        # Other limits are about the whole cluster, and so stand on the cells of the clients anyway.
        states, own = system.initial_states, owners_in(self.server.constants)
        limits = (each for one in found.result.properties for each in one.caveats if each.about in own)
        limits_of_server = frozenset(each for each in limits if not each.is_minor)
        guarantees = (
            Guarantee(
                answers_in_the_end=all(one_way_needs.answers(c, need) for c in states),
                outlasts_any_worker=all(one_way_needs.outlasts_any_worker(c, need) for c in states),
                limits=limits_of_server,
            )
            for need in self.needs
        )
        return attrs.evolve(found, guarantees=tuple(guarantees))

    def skipped(self, reason: StopReason) -> _ServerResult:
        nothing = CheckResult(engine=self.plan.request.engine, timing=self.server.scope.timing)
        return _ServerResult(result=nothing, incomplete=reason)

    def portable(self) -> _ServerSearch:
        return attrs.evolve(self, plan=self.plan.portable())


@define(eq=False)
class Guarantees:
    """Searches each server once for each event. Its cells need not be among those of the plan."""

    plan: EventPlan
    scheduler: Scheduler
    is_interrupted: bool = field(init=False, default=False)
    _proved: dict[object, dict[OneWayNeed, Guarantee]] = field(init=False, factory=dict)

    def of(
        self,
        server: WorkloadGroup,
        need: OneWayNeed,
        question: Question | None = None,
        delays: Delay = Delay.NONE,
        *,
        has_uncordon: bool = True,
        is_optional: bool = False,
        size: str = "",
    ) -> Guarantee:
        """What holds at rest, or after an event. A refutation here is no finding.

        delays: what the server's own guards may do to it. is_optional: whether it could only lift a limit.
        size: a value of the setting `autoscaled`, if not that of the plan.
        """
        key = server.objects, question, delays, has_uncordon, is_optional, size
        if key not in self._proved and not self.is_interrupted:
            needs = self._served_by(server)
            search = _ServerSearch(
                plan=self.plan.altered({AUTOSCALED: size}) if size else self.plan,
                server=server,
                needs=needs,
                question=question,
                delays=delays,
                has_uncordon=has_uncordon,
                is_optional=is_optional,
            )
            self._proved[key] = dict(zip(needs, self._run(search).guarantees, strict=False))
        return self._proved.get(key, {}).get(need, Guarantee())

    def _served_by(self, server: WorkloadGroup) -> tuple[OneWayNeed, ...]:
        needs: list[OneWayNeed] = []
        for group in self.plan.groups:
            needs += (each.need for each in group.guards if each.server.objects == server.objects)
            if group.objects == server.objects:
                needs += (*group.drain_blockers, *group.unmodelled_blockers)
        return tuple(dict.fromkeys(needs))

    def _run(self, search: _ServerSearch) -> _ServerResult:
        check = attrs.evolve(self.scheduler.check.tentative(), stop_at_first=True, audit=False)
        left = self.scheduler.limit.left()
        limit = TimeLeft(left and SHARE_OF_SECONDS * left)
        (found,) = attrs.evolve(self.scheduler, check=check, limit=limit).run([search])
        self.is_interrupted = found.result.verdict is not Verdict.PROVED and found.is_stopped_by(StoppedBy.USER)
        return found
