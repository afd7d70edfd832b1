"""Decides how each group is searched without the webhooks and the Services that it needs.

This is assume-guarantee reasoning; docs/adr/one-way-needs.md has the argument. Without a guarantee, a client is
searched together with a need that the model follows, and keeps a limit for any other.
"""

from collections.abc import Callable, Iterator, Sequence
from enum import Enum, auto
from functools import partial, reduce
from operator import or_

import attrs
from attrs import field

from clusterproof.checker.k8s.recovery.caveats.guarantees import Guarantee, Guarantees
from clusterproof.checker.k8s.recovery.caveats.guarded_groups import Objects, rows_of
from clusterproof.checker.k8s.recovery.caveats.playback import Playback
from clusterproof.checker.k8s.recovery.caveats.simplifications import SEARCHED_SIZES, Simplification
from clusterproof.checker.k8s.recovery.plan import EventPlan, Guard, Promise, WorkloadGroup
from clusterproof.checker.k8s.recovery.planning import joined_group, with_its_guards
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.data_classes import define, frozen
from clusterproof.groups import grouped, reachable
from clusterproof.models.kubernetes import one_way_needs
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.effects import Reach
from clusterproof.models.kubernetes.one_way_needs import Delay, OneWayNeed, Wait, stops_running_pods
from clusterproof.properties.excuses import excuses


class _Away(Enum):
    """For how long the clients of a need may miss it."""

    NEVER = auto()
    FOR_A_WHILE = auto()
    WITH_THE_LOST_WORKER = auto()
    UNKNOWN = auto()


@frozen
class _Outage:
    """What a client notices of one guard during one event."""

    away: _Away = _Away.UNKNOWN
    delays: Delay = Delay.NONE
    is_plain: bool = False
    """Whether that is proved without any limit."""


@define(eq=False)
class Guards:
    """Finds out what the groups of a plan may take for granted."""

    plan: EventPlan
    guarantees: Guarantees
    may_go_on: Callable[[], bool]
    """Whether there is time for a further simulation."""
    _playbacks: dict[object, Playback] = field(init=False, factory=dict)
    _outages: dict[object, _Outage] = field(init=False, factory=dict)

    def divided_plan(self) -> EventPlan:
        """The plan in which each group says how its searches allow for its guards. Joined groups come last."""
        related = (e for e in self.plan.searched if e.guards or e.drain_blockers or e.unmodelled_blockers)
        searched = {each: [*self._groups_for(each)] for each in related}
        groups = (part for each in self.plan.groups for part in searched.get(each, [each]))
        return attrs.evolve(self.plan, groups=tuple(sorted(groups, key=lambda each: bool(each.joined_by))))

    def _groups_for(self, group: WorkloadGroup) -> Iterator[WorkloadGroup]:
        """The group for the questions that it can answer alone, and the one with its guards for the others."""
        outages = {each: self._outages_of(group, each, ()) for each in group.questions}
        promises = {each: self._promise(group, each, own) for each, own in outages.items() if not _must_join(own)}
        if promises:
            yield attrs.evolve(group, questions=tuple(promises), promises=promises)
        if others := tuple(each for each in outages if each not in promises):
            together = with_its_guards(self.plan, attrs.evolve(group, questions=others))
            waiting = {each: Promise(waiting=_waiting(group, outages[each])) for each in others}
            yield attrs.evolve(together, promises=waiting)
        for drain in (each for each in group.questions if each.effects.drains):
            for need, objects in group.drain_blockers.items():
                if self._may_need_the_uncordon(group, need, drain, outages[drain], is_optional=False):
                    yield joined_group(self.plan, attrs.evolve(group, questions=(drain,)), objects, [need])

    def _promise(self, group: WorkloadGroup, question: Question, outages: dict[Guard, _Outage]) -> Promise:
        """Several guards may have one limit, which only all of them together lift."""
        answered = {each.limit for each in outages} - {each.limit for each, own in outages.items() if not own.is_plain}
        if question.effects.drains:
            held = group.unmodelled_blockers
            standing = (e for e in held if self._may_need_the_uncordon(group, e, question, outages, is_optional=True))
            answered |= {*held.values()} - {held[each] for each in standing}
        waiting = _waiting(group, outages)
        required = _delays([own for each, own in outages.items() if each.is_modelled])
        wanted = required | _delays([each for each in outages.values() if each.is_plain])
        optional = {each.limit for each, own in outages.items() if own.delays not in required}
        fallback = Promise(delays=required, answered=frozenset(answered - optional), waiting=waiting)
        if wanted == required:
            return fallback
        return Promise(delays=wanted, answered=frozenset(answered), waiting=waiting, fallback=fallback)

    def _may_need_the_uncordon(
        self,
        server: WorkloadGroup,
        need: OneWayNeed,
        drain: Question,
        own: dict[Guard, _Outage],
        *,
        is_optional: bool,
    ) -> bool:
        """Whether a server may be down until the uncordon, which never comes if the drain waits for its answer.

        own: what the server notices of its own guards.
        """
        if server.exceeds_the_model:  # its cells are UNDETERMINED anyway
            return False
        at_rest = self.guarantees.of(server, need, is_optional=is_optional)
        if at_rest.outlasts_any_worker and _stays_ready(own):
            return False
        if _must_join(own):
            return True
        delays = _delays([*own.values()])
        cordoned = self.guarantees.of(server, need, drain, delays, has_uncordon=False, is_optional=is_optional)
        return not cordoned.answers_in_the_end

    def _outages_of(
        self, client: WorkloadGroup, question: Question, waiting: tuple[Objects, ...], *, is_spared: bool = False
    ) -> dict[Guard, _Outage]:
        """waiting: the objects of the groups whose proofs would rest on this one.

        is_spared: whether the client answers throughout, so that it closes no cycle with the webhooks of those groups.
        """
        own = (each for each in client.guards if each.client == client.objects)
        found = {}
        for guard in own:
            if is_spared and not isinstance(guard.need, Wait) and guard.server.objects in waiting:
                continue
            server = _with_guards(guard.server, client.guards)
            # Only a group that the server needs in turn can close a cycle, so the others are left out of the key.
            behind = {server.objects, *(each.server.objects for each in server.guards)}
            circular = tuple(each for each in (*waiting, client.objects) if each in behind)
            key = guard.need, client.objects, question, circular
            if key not in self._outages:
                self._outages[key] = self._outage(guard, client, server, question, circular)
            found[guard] = self._outages[key]
        return found

    def _outage(
        self,
        guard: Guard,
        client: WorkloadGroup,
        server: WorkloadGroup,
        question: Question,
        waiting: tuple[Objects, ...],
    ) -> _Outage:
        need, is_cycle = guard.need, server.objects in waiting
        if isinstance(need, Wait) and (is_cycle or not need.can_be_proved):
            return _Outage()
        if server.exceeds_the_model or not one_way_needs.answers_once_converged(server.constants, need):
            return _Outage()
        at_rest = self.guarantees.of(server, need, is_optional=not guard.is_modelled)
        has_waits = any(isinstance(each.need, Wait) and each.client == server.objects for each in server.guards)
        # On a cycle, the server's own guards are not examined. A webhook stops no running pod, but a wait may.
        if not at_rest.answers_in_the_end or (is_cycle and has_waits):
            return _Outage()
        own = {} if is_cycle else self._outages_of(server, question, waiting, is_spared=True)
        waits = {each: outage for each, outage in own.items() if isinstance(each.need, Wait)}
        if _spares(question, guard, at_rest) and _stays_ready(waits) and not _must_join(waits):
            # The client of a wait is plain only if its server also recovers. A rollout strikes the client alone.
            asked = question if isinstance(need, Wait) and not question.effects.rolls_out else None
            own_delays = _delays([*own.values()]) if asked else Delay.NONE
            prove = partial(self.guarantees.of, server, need, asked, own_delays, is_optional=not guard.is_modelled)
            return _Outage(_Away.NEVER, is_plain=self._is_plain(server, question, prove, own))
        delays = one_way_needs.delays_by(need, client.constants, question.effects)
        # Running pods must stay ready without the control plane, and the end of a run does not show that.
        if is_cycle or delays is None or (question.effects.stops_the_control_plane and stops_running_pods(need)):
            return _Outage()
        return self._passing_outage(guard, server, question, waiting, delays)

    def _passing_outage(
        self, guard: Guard, server: WorkloadGroup, question: Question, waiting: tuple[Objects, ...], delays: Delay
    ) -> _Outage:
        """The outage of a server that an event may take down, if it is proved to come back."""
        own, is_optional = self._outages_of(server, question, waiting), not guard.is_modelled
        if question.effects.rolls_out or _must_join(own):
            return _Outage()
        own_delays = _delays([*own.values()])
        prove = partial(self.guarantees.of, server, guard.need, question, own_delays, is_optional=is_optional)
        if not prove().answers_in_the_end:
            return _Outage()
        may_be_held = question.effects.drains and guard.holds_drains
        if may_be_held and self._may_need_the_uncordon(server, guard.need, question, own, is_optional=is_optional):
            return _Outage()
        may_wait = _is_excused(guard, question) or any(e.away is _Away.WITH_THE_LOST_WORKER for e in own.values())
        away = _Away.WITH_THE_LOST_WORKER if may_wait else _Away.FOR_A_WHILE
        proofs = [prove, partial(prove, has_uncordon=False)] if may_be_held else [prove]
        return _Outage(away, delays, all(self._is_plain(server, question, each, own) for each in proofs))

    def _is_plain(
        self, server: WorkloadGroup, question: Question, prove: Callable[..., Guarantee], own: dict[Guard, _Outage]
    ) -> bool:
        """Whether a server is proved without a limit, also at its other sizes and on the nodes of the whole cluster.

        prove: gives the guarantee. own: what the server notices of the guards that matter to it.
        """
        # The server is searched without its guards, so its proof has their limits. Their own plain proofs lift these.
        proof, guarding = prove(), {each.limit for each in own}
        if not (proof.answers_in_the_end and proof.limits <= guarding and all(e.is_plain for e in own.values())):
            return False
        if (key := (server.objects, server.questions)) not in self._playbacks:
            self._playbacks[key] = Playback.of(self.guarantees.plan, server, self.may_go_on)
        playback = self._playbacks[key]

        def is_answered(record: Simplification) -> bool:
            if record.cover not in SEARCHED_SIZES:
                return False
            other = prove(size=SEARCHED_SIZES[record.cover], is_optional=True)
            return other.answers_in_the_end and (other.outlasts_any_worker or not proof.outlasts_any_worker)

        is_refuted = any(each.concerns(question) for each in playback.refuted)
        return not is_refuted and all(map(is_answered, playback.unanswered(question)))


def _with_guards(server: WorkloadGroup, guards: Sequence[Guard]) -> WorkloadGroup:
    """A server with its own guards. guards: those of one of its clients, which include them."""
    behind = reachable(grouped((each.client, each.server.objects) for each in guards), server.objects)
    return attrs.evolve(server, guards=tuple(each for each in guards if each.client in behind))


def _must_join(outages: dict[Guard, _Outage]) -> bool:
    """Whether a need that the model follows has no guarantee."""
    return any(each.is_modelled and own.away is _Away.UNKNOWN for each, own in outages.items())


def _stays_ready(outages: dict[Guard, _Outage]) -> bool:
    """Whether no guard of a group disturbs its running pods."""
    return all(own.away is _Away.NEVER or not stops_running_pods(each.need) for each, own in outages.items())


def _delays(outages: Sequence[_Outage]) -> Delay:
    return reduce(or_, (each.delays for each in outages), Delay.NONE)


def _waiting(group: WorkloadGroup, outages: dict[Guard, _Outage]) -> frozenset[str]:
    """The workloads that may wait with a server. A DaemonSet needs no new pod while the worker is away."""
    return frozenset(
        row
        for guard, own in outages.items()
        if own.away is _Away.WITH_THE_LOST_WORKER
        for row in rows_of(guard.need, group)
        if stops_running_pods(guard.need) or Ref.named(row).kind not in ("DaemonSet", "Pod", "Job", "CronJob")
    )


def _spares(question: Question, guard: Guard, at_rest: Guarantee) -> bool:
    """Whether a server answers whenever its client needs it during an event."""
    if question.effects.takes_a_worker:
        return at_rest.outlasts_any_worker
    if question.effects.stops_the_control_plane:
        return one_way_needs.outlasts_the_control_plane(guard.server.constants)
    if question.effects.reach is Reach.ONE_CONTAINER:  # a client at rest needs a server only for its probes
        return not stops_running_pods(guard.need)
    return question.effects.rolls_out  # that of the client


def _is_excused(guard: Guard, question: Question) -> bool:
    """Whether its proof would hold although it stays down."""
    scope = guard.server.constants
    serving = one_way_needs.serving_workloads(scope, guard.need)
    return question.effects.loses_a_worker and any(not serving.isdisjoint(excuses(scope, n)) for n in scope.nodes)
