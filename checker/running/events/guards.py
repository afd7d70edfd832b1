"""Proves what webhooks do during each event, so that their clients can be searched without their pods.

This is assume-guarantee reasoning; docs/adr/webhooks.md has the argument. Without a guarantee, both are searched
together.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum

import attrs
from attrs import field

from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.inputs.targets.subject import SHARE_OF_SECONDS, Preparation
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import INTERRUPTED, StoppedBy, StopReason
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.events.plan import EventPlan, Guard, WorkloadGroup
from clusterproof.checker.running.events.planning import joined_group, with_its_guards
from clusterproof.checker.running.events.questions import CRASH, DRAIN, LOSS, OUTAGE, REBOOT, ROLLOUT, Question
from clusterproof.checker.running.joined_groups import GroupResult
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.one_check import OneCheck, with_time_left
from clusterproof.checker.running.scheduler import Scheduler
from clusterproof.checker.search.shared.machines import ShowProgress
from clusterproof.checker.search.shared.stopping import deferred_interrupts
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes import webhook_outages as outages
from clusterproof.models.kubernetes.components.webhooks import answers
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope
from clusterproof.properties.excuses import excuses
from clusterproof.system import Bounds


class _Refusal(IntEnum):
    """For how long webhooks may refuse the requests of a group."""

    NEVER = 0
    FOR_A_WHILE = 1
    UNKNOWN = 2


@frozen(kw_only=True)
class _Guarantee(GroupResult):
    """What is proved about a webhook."""

    answers_in_the_end: bool = False
    outlasts_any_worker: bool = False
    is_interrupted: bool = False


@frozen(kw_only=True, eq=False)
class _WebhookSearch:
    """The search of a webhook's own group, after an event or without any."""

    plan: EventPlan
    guard: Guard
    question: Question | None
    is_delayed: bool
    """Whether further webhooks may refuse its own pods for a while."""
    has_uncordon: bool

    def run(self, check: OneCheck, bounds: Bounds, progress: ShowProgress) -> _Guarantee:
        request = self.plan.request_for(self.guard.server, [self.question] if self.question else [])
        preparation = Preparation(bounds=bounds)
        with deferred_interrupts() as preparation.interrupted:
            subject = with_time_left(self.plan.subject_for(request, preparation), bounds, preparation)
        if preparation.interrupted:
            return self.skipped(INTERRUPTED)
        system = subject.system if self.has_uncordon else outages.without_uncordon(subject.system)
        if self.is_delayed:
            system = outages.with_delayed_creations(system)
        result = joined(check.result(attrs.evolve(subject, system=system), progress))
        found = _Guarantee.of(subject, with_audit(result, system, system.bounds, len(self.plan.groups)))
        if {one.verdict for one in found.result.properties} - {None} != {Verdict.PROVED}:
            return attrs.evolve(found, is_interrupted=found.is_stopped_by(StoppedBy.USER))
        states, webhook = system.initial_states, self.guard.webhook
        return attrs.evolve(
            found,
            answers_in_the_end=all(answers(c, webhook) for c in states),
            outlasts_any_worker=all(outages.outlasts_any_worker(c, webhook) for c in states),
        )

    def skipped(self, reason: StopReason) -> _Guarantee:
        return _Guarantee(
            result=CheckResult(engine=self.plan.request.engine, timing=self.guard.server.scope.timing),
            initial_states=0,
            incomplete=reason,
            independence_property="",
            is_interrupted=reason.by is StoppedBy.USER,
        )

    def portable(self) -> _WebhookSearch:
        return attrs.evolve(self, plan=self.plan.portable())


@define(eq=False)
class Guarantees:
    """Proves what the clients of webhooks need, each thing once. Their cells need not be among those of the plan."""

    plan: EventPlan
    scheduler: Scheduler
    is_interrupted: bool = field(init=False, default=False)
    _proved: dict[tuple[WebhookScope, Question | None, bool], _Guarantee] = field(init=False, factory=dict)

    def divided_plan(self) -> EventPlan:
        """The plan in which each group says how its searches allow for its guards. Joined groups come last."""
        with_webhooks = (each for each in self.plan.searched if each.guards or each.drain_blockers)
        searched = {each: [*self._groups_for(each)] for each in with_webhooks}
        groups = (part for each in self.plan.groups for part in searched.get(each, [each]))
        return attrs.evolve(self.plan, groups=tuple(sorted(groups, key=lambda each: bool(each.joined_by))))

    def _groups_for(self, group: WorkloadGroup) -> Iterator[WorkloadGroup]:
        """The group for the questions that it can answer alone, and the one with its webhooks for the others."""
        refusals = {each: self._refusal(group, group.guards, each, ()) for each in group.questions}
        if alone := tuple(each for each in refusals if refusals[each] is not _Refusal.UNKNOWN):
            delayed = frozenset(each for each in alone if refusals[each] is _Refusal.FOR_A_WHILE)
            yield attrs.evolve(group, questions=alone, delayed=delayed)
        if others := tuple(each for each in refusals if each not in alone):
            yield with_its_guards(self.plan, attrs.evolve(group, questions=others))
        for drain in (each for each in group.questions if each.start == DRAIN):
            for webhook, objects in group.drain_blockers.items():
                guard = Guard(webhook=webhook, server=group, client=())
                if self._may_hold_its_own_uncordon(guard, drain, refusals[drain]):
                    yield joined_group(self.plan, attrs.evolve(group, questions=(drain,)), objects, [webhook])

    def _may_hold_its_own_uncordon(self, guard: Guard, drain: Question, own: _Refusal) -> bool:
        """Whether a webhook may be down until the uncordon, which never comes if the drain waits for its answer."""
        if guard.server.exceeds_the_model or self._guarantee(guard, None).outlasts_any_worker:
            return False
        return own is _Refusal.UNKNOWN or not self._guarantee(guard, drain, own, has_uncordon=False).answers_in_the_end

    def _refusal(
        self, client: WorkloadGroup, guards: Sequence[Guard], question: Question, waiting: tuple[tuple[str, ...], ...]
    ) -> _Refusal:
        """waiting: the objects of the groups whose proofs would rest on this one."""
        found, waiting = _Refusal.NEVER, (*waiting, client.objects)
        for guard in (each for each in guards if each.client == client.objects):
            server = guard.server
            if server.exceeds_the_model or not outages.answers_once_converged(server.constants, guard.webhook):
                return _Refusal.UNKNOWN
            if not (at_rest := self._guarantee(guard, None)).answers_in_the_end:
                return _Refusal.UNKNOWN
            if _spares(question, guard, at_rest):
                continue
            is_cycle = server.objects in waiting
            only_delays = outages.only_delays_creations(guard.webhook, client.constants)
            if is_cycle or _is_excused(guard, question) or not only_delays:
                return _Refusal.UNKNOWN
            own = self._refusal(server, guards, question, waiting)
            if own is _Refusal.UNKNOWN or not self._guarantee(guard, question, own).answers_in_the_end:
                return _Refusal.UNKNOWN
            if question.start == DRAIN and self._may_hold_its_own_uncordon(guard, question, own):
                return _Refusal.UNKNOWN
            found = _Refusal.FOR_A_WHILE
        return found

    def _guarantee(
        self, guard: Guard, question: Question | None, own: _Refusal = _Refusal.NEVER, *, has_uncordon: bool = True
    ) -> _Guarantee:
        """own: how long other webhooks refuse the pods of this one. A refutation here is no finding."""
        key = guard.webhook, question, has_uncordon
        if key not in self._proved:
            search = _WebhookSearch(
                plan=self.plan,
                guard=guard,
                question=question,
                is_delayed=own is not _Refusal.NEVER,
                has_uncordon=has_uncordon,
            )
            if self.is_interrupted:
                return search.skipped(INTERRUPTED)
            check = attrs.evolve(self.scheduler.check, checkpoints=None, stop_at_first=True, audit=False)
            left = self.scheduler.limit.left()
            limit = TimeLeft(left and SHARE_OF_SECONDS * left, more_seconds=0.0)
            (self._proved[key],) = attrs.evolve(self.scheduler, check=check, limit=limit).run([search], lambda *_: None)
            self.is_interrupted = self._proved[key].is_interrupted
        return self._proved[key]


def _spares(question: Question, guard: Guard, at_rest: _Guarantee) -> bool:
    """Whether a webhook answers throughout an event that strikes its client."""
    if question.start in (DRAIN, LOSS, REBOOT):
        return at_rest.outlasts_any_worker
    if question.start == OUTAGE:
        return outages.outlasts_the_control_plane(guard.server.constants)
    return question.start in (ROLLOUT, CRASH)  # each strikes a single workload


def _is_excused(guard: Guard, question: Question) -> bool:
    """Whether its proof would hold although it stays down."""
    scope = guard.server.constants
    serving = outages.serving_workloads(scope, guard.webhook)
    return question.start == LOSS and any(not serving.isdisjoint(excuses(scope, n)) for n in scope.nodes)
