"""Plays one event, and starts a second one in each wait of the first.

Events start only while all controllers are at rest, so an outage that is found here needs no race.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cached_property

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Placement
from clusterproof.checker.k8s.drill.outcomes.facts import UNNOTICED_SECONDS, Fact, RunOutcomes, defects_of
from clusterproof.checker.k8s.drill.outcomes.player import SPARE_NAMES, Player
from clusterproof.checker.k8s.drill.simulate.calls import Share
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.subjects import Subject, all_subjects
from clusterproof.checker.k8s.drill.simulate.timeline import Span
from clusterproof.checker.k8s.drill.simulate.world import Run, World
from clusterproof.checker.k8s.events.catalogue import BY_NAME
from clusterproof.checker.k8s.events.script import Script
from clusterproof.checker.k8s.overlaps.clusters import placements_of
from clusterproof.checker.k8s.overlaps.pairs import (
    ACTIONS,
    ROLLOUT,
    Pair,
    Start,
    orders_of,
    pairs_of,
    starts_in,
)
from clusterproof.checker.search.simulator import OutOfIdsError
from clusterproof.checker.search.simulator.records import StepLimitError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.endpoints import listens
from clusterproof.models.kubernetes.state import Cluster, DrainState
from clusterproof.models.kubernetes.state.pods import is_active

WITH_RELEASE = BY_NAME["rollout"]
"""The event of the drill under which scripts are played, so that `apply` sends a new release."""


class OutOfTimeError(Exception):
    """The time bound is reached."""


@frozen
class Case:
    """One run: an event, and perhaps a second one at the start of one of its waits."""

    placement: Placement
    first: Start
    second: Start | None = None
    wait: Span = Span(0, 0)
    applied_at: int = 0
    """The second of the first event's last step. It is late if a release waits until the pods of a hook are gone."""

    def script(self, world: World) -> Script:
        """The steps for the simulator."""
        first = self.first.script(world)
        if self.second is None:
            return first
        if self.wait.begins < self.applied_at:
            return *first[:-1], *self.second.script(world, self.wait.begins), first[-1]
        return *first, *self.second.script(world, self.wait.begins - self.applied_at)


@frozen(kw_only=True)
class Window:
    """When the second of two events causes an outage."""

    order: Pair
    waits: tuple[Span, ...]
    """The harmful waits of the first event."""
    outage_seconds: float
    worst: Case

    @property
    def seconds(self) -> float:
        """Its length."""
        return sum(each.seconds for each in self.waits)


@frozen(kw_only=True)
class _Rest:
    """A moment of the first event at which no controller has anything to do."""

    seconds: int
    pods: object
    """It changes whenever a pod does."""
    starts: Mapping[str, Sequence[Start]]
    is_over: bool


def is_replicated(subject: Subject) -> bool:
    """Whether it has several pods."""
    return subject.pods is None or subject.pods > 1


def tolerated_seconds(subject: Subject) -> int:
    """The longest gap that is no outage, as in a drill."""
    return 0 if subject.takes_requests else UNNOTICED_SECONDS


def with_called(cluster: DrilledCluster, name: str) -> list[str]:
    """A subject, and then those with which all its requests fail."""
    return [name, *cluster.calls.certain(name, Share.ALL)]


class Sweep:
    """The runs of one application. Each is simulated once. Every method may raise LimitError and OutOfTimeError.

    deadline: a time of `work_clock.now`.
    """

    def __init__(self, cluster: DrilledCluster, events: Sequence[str], deadline: float = FOREVER) -> None:
        self.cluster = cluster
        self.deadline = deadline
        self.subjects = {each.name: each for each in all_subjects(cluster.simulated[:1]) if is_replicated(each)}
        needed = all_subjects(cluster.simulated[1:])
        has_rollouts = not all(each.has_own_releases for each in (*self.subjects.values(), *needed))
        self.events = [each for each in events if each != ROLLOUT or has_rollouts]
        self.placements = placements_of(cluster)
        self._players = {each: Player(cluster) for each in self.placements}
        self._outages: dict[Case, dict[str, float]] = {}
        self._rests: dict[Case, list[_Rest]] = {}
        self._applied_at: dict[Case, int] = {}
        self._spare_names: dict[Case, int] = {}

    @property
    def runs(self) -> int:
        """The number of runs so far."""
        return len(self._outages)

    def require_time(self) -> None:
        """Raise OutOfTimeError after the deadline."""
        if work_clock.now() > self.deadline:
            raise OutOfTimeError

    def deployed(self, placement: Placement, spare_names: int = 0) -> World:
        """The quiet cluster before any event."""
        return self._players[placement].deployed(placement, spare_names=spare_names)

    def before(self, case: Case) -> World:
        """The quiet cluster in which a case was played."""
        return self.deployed(case.placement, self._spare_names[case])

    @cached_property
    def unhealthy(self) -> set[str]:
        """The subjects that lack pods before any event, or call a Service that never answers."""
        self.require_time()
        defects = [item for each in self.placements for item in defects_of(self.deployed(each)).items()]
        down = {name for name, defect in defects if defect.is_down}
        callers = {name for name in self.subjects if not down.isdisjoint(with_called(self.cluster, name))}
        return callers | {name for name, _ in defects if name in self.subjects}

    @cached_property
    def off_workers(self) -> set[str]:
        """The subjects that no drain and no node failure can strike."""
        names = set(self.subjects)
        for world in map(self.deployed, self.placements):
            c = world.state
            struck = {p for p, pod in c.pods.items() if pod.node in c.scope.user.drains}
            names = {name for name in names if struck.isdisjoint(world.pods_behind(self.subjects[name].workloads))}
        return names

    @cached_property
    def stopped_by(self) -> Mapping[str, Sequence[str]]:
        """For each healthy subject, the events that take it down alone."""
        found: dict[str, list[str]] = {name: [] for name in self.subjects if name not in self.unhealthy}
        for event in self.events if found else ():
            harmed = {name for case in self._alone(event) for name in self._outages_in(case)}
            for name in harmed & found.keys():
                found[name].append(event)
        return found

    @cached_property
    def at_risk(self) -> Mapping[Pair, Sequence[str]]:
        """For each pair, the subjects that survive each of its events."""
        found = {
            pair: [name for name, events in self.stopped_by.items() if set(pair).isdisjoint(events)]
            for pair in pairs_of(self.events)
        }
        return {pair: names for pair, names in found.items() if names}

    def harmed(self, pair: Pair, among: Collection[str]) -> list[str]:
        """Those of some subjects that a pair takes down, in either order."""
        safe = set(among)
        cases = (case for order in orders_of(pair) for one in self._firsts(order[0]) for case in self._with(one, order))
        while safe and (case := next(cases, None)):
            safe -= self._outages_in(case).keys()
        return [name for name in among if name not in safe]

    def windows(self, pair: Pair, name: str) -> Iterator[Window]:
        """For each order that takes a subject down, the longest window and the longest outage."""
        for order in orders_of(pair):
            outages: dict[Case, float] = {}
            windows = []
            for first in self._firsts(order[0]):
                harmful = [case for case in self._with(first, order) if name in self._outages_in(case)]
                outages |= {case: self._outages_in(case)[name] for case in harmful}
                windows.append(tuple(dict.fromkeys(case.wait for case in harmful)))
            if outages:
                worst = max(outages, key=outages.__getitem__)
                waits = max(windows, key=lambda spans: sum(each.seconds for each in spans))
                yield Window(order=order, waits=waits, outage_seconds=outages[worst], worst=worst)

    def _firsts(self, event: str) -> list[Case]:
        return [Case(at, each) for at in self.placements for each in starts_in(self.deployed(at).state, event)]

    def _alone(self, event: str) -> Iterator[Case]:
        """An event by itself. As in a drill, it also strikes where a finished rollout has left the pods."""
        yield from self._firsts(event)
        for rollout in self._firsts(ROLLOUT) if event != ROLLOUT and ROLLOUT in self.events else ():
            last = self._rests_of(rollout)[-1]
            if last.is_over and not self._outages_in(rollout):
                wait = Span(last.seconds, FOREVER)
                yield from (self._joined(rollout, each, wait) for each in last.starts[event])

    def _with(self, first: Case, order: Pair) -> Iterator[Case]:
        """The second event in each wait of the first. If the first never ends, its last wait does not either."""
        rests = self._rests_of(first)
        for rest, ends in zip(rests, [*(each.seconds for each in rests[1:]), FOREVER], strict=True):
            if ends < FOREVER or not rest.is_over:
                for start in rest.starts[order[1]]:
                    yield self._joined(first, start, Span(rest.seconds, ends))

    def _joined(self, first: Case, second: Start, wait: Span) -> Case:
        return attrs.evolve(first, second=second, wait=wait, applied_at=self._applied_at[first])

    def _rests_of(self, case: Case) -> list[_Rest]:
        """The rests of an event, up to the last change of a pod."""
        if case not in self._rests:
            self._outages_in(case)
            world = self.before(case)
            ready = ready_pods(world.state)
            found: dict[int, _Rest] = {}

            def observe(seconds: int) -> None:
                found[seconds] = _rest(world.state, seconds, self.events, ready)

            run = self._play(world, case, observe)
            applied = (each.time - run.began for each in run.history if each.action is ACTIONS[ROLLOUT])
            self._applied_at[case] = next(applied, 0)
            rests = [*found.values()]
            while len(rests) > 1 and rests[-1].pods == rests[-2].pods:
                rests.pop()
            self._rests[case] = rests
        return self._rests[case]

    def _outages_in(self, case: Case) -> Mapping[str, float]:
        """The seconds for which subjects are down. A run that lacks pod names is played again with more."""
        attempts = iter(SPARE_NAMES)
        while case not in self._outages:
            self._spare_names[case] = next(attempts)
            try:
                world = self.before(case)
                self._outages[case] = self._read(self._play(world, case), world)
            except OutOfIdsError:
                if self._spare_names[case] == SPARE_NAMES[-1]:
                    raise
        return self._outages[case]

    def _play(self, world: World, case: Case, observe: Callable[[int], None] | None = None) -> Run:
        self.require_time()
        run = world.play(WITH_RELEASE, case.script(world), {}, observe)
        run.require_end()
        return run

    def _read(self, run: Run, world: World) -> dict[str, float]:
        # A release has no outcome for the pods of an operator, but the other event may hit them.
        run.event = attrs.evolve(run.event, release="none")
        found: dict[str, float] = {}
        for name, fact, outcome in RunOutcomes(run, world).facts():
            if name in self.subjects and fact is Fact.UNKNOWN:
                raise StepLimitError  # a step of the script waits forever
            if name in self.subjects and outcome.seconds > found.get(name, 0):
                found[name] = outcome.seconds
        return found


def ready_pods(c: Cluster) -> int:
    """The number of pods that controllers count as ready."""
    return sum(pod.ready and is_active(pod) for pod in c.pods.values())


def _rest(c: Cluster, seconds: int, events: Sequence[str], ready_before: int) -> _Rest:
    is_whole = ready_pods(c) >= ready_before and all(pod.ready for pod in c.pods.values() if is_active(pod))
    return _Rest(
        seconds=seconds,
        pods=[(p, pod.owner, pod.node, pod.ready, pod.deleting, listens(c, p)) for p, pod in c.pods.items()],
        starts={event: starts_in(c, event) for event in events},
        is_over=is_whole and DrainState.DRAINING not in c.drains.values(),
    )
