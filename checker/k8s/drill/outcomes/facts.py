"""Reads the facts about each subject from a run. This is the only place where an outage passes to a caller."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from enum import Enum, auto
from functools import partial

import attrs

from clusterproof.checker.k8s.cluster.facts.targets import target_among
from clusterproof.checker.k8s.cluster.present.record import Eviction
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome, Stuck, permanent_outage
from clusterproof.checker.k8s.drill.model.story import ACT, Defect, Premise, Reason, Why
from clusterproof.checker.k8s.drill.simulate.calls import Share
from clusterproof.checker.k8s.drill.simulate.obstacles import (
    why_lacking,
    why_locked_out,
    why_never_answered,
    why_not_ready,
    why_pending,
    why_unscheduled,
    workloads_lacking_pods,
)
from clusterproof.checker.k8s.drill.simulate.subjects import Subject
from clusterproof.checker.k8s.drill.simulate.timeline import ALWAYS_DOWN, DOWN, FAILING, Span, Timeline
from clusterproof.checker.k8s.drill.simulate.world import Run, World, why_unanswered
from clusterproof.checker.search.simulator.records import Taken
from clusterproof.models.kubernetes.components import eviction_manager
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of
from clusterproof.models.kubernetes.state.names import PodId

UNNOTICED_SECONDS = 60
"""Nobody sends requests to a workload without a Service, so a gap up to this length is no outage."""

OK = Outcome()
NOT_POSSIBLE = Outcome(is_possible=False)


class Fact(Enum):
    """The facts of a cell. Each is merged over all runs on its own, so that none hides another."""

    OWN = auto()
    """The requests that fail because of its own pods."""
    CALLS = auto()
    """The same with its proxies and the Services that it calls. Only a subject that has any has this fact."""
    STUCK = auto()
    UNKNOWN = auto()


class RunOutcomes:
    """The outcomes of a run, without their stories. The cluster has to be as the run has left it.

    left_out: the subjects for which an earlier event has not ended. They get no outcome, and fail nobody.
    """

    def __init__(self, run: Run, world: World, left_out: Collection[str] = ()) -> None:
        self.run, self.world = run, world
        self.subjects = {name: each for name, each in world.subjects.items() if name not in left_out}
        self.own: dict[str, Outcome] = {}
        """By subject, also for the dead ones that are not simulated."""
        self.stuck: dict[str, Stuck] = {}
        self._timelines: dict[str, Timeline] = {}
        if run.limit or not run.done:
            return
        lacking = workloads_lacking_pods(world.state, world.workload_of) if run.event.release == "good" else set()
        for name in world.cluster.dead:
            self.own[name], self._timelines[name] = permanent_outage(ACT), ALWAYS_DOWN
        for name, subject in self.subjects.items():
            if name not in self.own:
                self.own[name] = self._own(subject, lacking)

    def facts(self) -> Iterator[tuple[str, Fact, Outcome]]:
        """Each fact about each subject, as an outcome that has only this one."""
        run, calls = self.run, self.world.cluster.calls
        for name in self.subjects:
            own = self.own.get(name, NOT_POSSIBLE)
            if run.limit:
                yield name, Fact.UNKNOWN, Outcome(unknown=why_unanswered(run.limit))
                continue
            yield name, Fact.OWN, own
            if name in calls.of:
                yield name, Fact.CALLS, self._with_calls(name, own)
            if name in self.stuck:
                yield name, Fact.STUCK, Outcome(stuck=self.stuck[name])
            elif run.done < len(run.script) and own.is_possible and not own.seconds:
                yield name, Fact.UNKNOWN, Outcome(unknown=Reason(Why.HELD_UP))

    def _own(self, subject: Subject, lacking: Collection[str]) -> Outcome:
        """lacking: the workloads whose rollout has not ended."""
        run, world, name = self.run, self.world, subject.name
        if run.event.release != "none" and subject.has_own_releases:
            return NOT_POSSIBLE
        outage, partly = Span(0, 0), 0.0
        if name in run.timelines:
            timeline = self._timelines[name] = run.timeline(subject)
            outage, partly = timeline.longest(DOWN), timeline.longest(FAILING).seconds
        causes = world.needs.causes(name, outage, run.timelines) if outage.seconds else ()
        if outage.ends == FOREVER:
            workloads = [*subject.workloads, *(each for other in causes for each in world.subjects[other].workloads)]
            return attrs.evolve(permanent_outage(self._remedy(workloads)), fails_with=causes)
        stuck = next((run.stuck[each].why for each in subject.workloads if each in run.stuck), None)
        waiting = [each for each in subject.workloads if each in lacking]
        if why := stuck or (self._why_waiting(waiting) if waiting else None):
            blocker = next(each for each in subject.workloads if each in (run.stuck if stuck else waiting))
            why = with_premise(why, world, subject.workloads)
            self.stuck[name] = Stuck(why, workload=subject.workloads.index(blocker))
        if outage.seconds > (0 if subject.takes_requests else UNNOTICED_SECONDS):
            return Outcome(seconds=outage.seconds, partly_seconds=partly, fails_with=causes)
        if name not in run.timelines:
            return OK
        is_short = subject.pods is not None and name in run.fewer_pods and name not in self.stuck
        is_lost = is_short and any(machine.lost for machine in world.state.machines.values())
        remedy = self._remedy(subject.workloads) if is_lost else None
        return Outcome(partly_seconds=partly if subject.takes_requests else 0, remedy=remedy)

    def _remedy(self, workloads: Sequence[str]) -> Reason:
        """Remedies are tried later, and only for the runs that the report shows."""
        missing = next(filter(None, map(self.world.cluster.unstartable.get, workloads)), None)
        return attrs.evolve(ACT, obstacle=missing.why) if missing else ACT

    def _why_waiting(self, workloads: Sequence[str]) -> Reason | None:
        """Why the rollout of workloads that lack pods does not end. A change is stuck only on what it applies."""
        cluster = self.world.cluster
        applied = [each for each in workloads if not cluster.transition or each in cluster.transition.applied]
        part = self.world.part(applied)
        missing = next((cluster.unstartable[each].why for each in applied if each in cluster.unstartable), None)
        return (
            missing
            or why_pending(part)
            or why_locked_out(part)
            or (why_not_ready(part) if cluster.transition else None)
        )

    def _with_calls(self, name: str, own: Outcome) -> Outcome:
        calls = self.world.cluster.calls
        failing = {other: call for other, call in calls.of[name].items() if other in self._timelines}
        if not failing:
            return own
        certain, guessed = [*own.fails_with], list[str]()
        for other, call in failing.items():
            if self.own[other].seconds:
                causes = (each for each in (call.service, *self.own[other].fails_with) if each != name)
                (guessed if call.share is Share.GUESS else certain).extend(causes)
        timeline = calls.timeline(name, self._timelines)
        seconds, partly = timeline.longest(DOWN).seconds, timeline.longest(FAILING).seconds
        found = attrs.evolve(own, seconds=seconds, partly_seconds=partly, is_possible=own.is_possible or partly > 0)
        if seconds == FOREVER:
            found = attrs.evolve(found, remedy=self.own[self.culprits(name, Fact.CALLS, found)[0]].remedy)
        return attrs.evolve(found, fails_with=(*dict.fromkeys(certain),), may_fail_with=(*dict.fromkeys(guessed),))

    def culprits(self, name: str, fact: Fact, outcome: Outcome) -> list[str]:
        """The subjects whose own outcome gives an outage its grade."""
        return [each for each in self._sources(name, fact, outcome) if self.own[each].grade is outcome.grade]

    def stretches(self, name: str, fact: Fact, outcome: Outcome) -> list[tuple[str, Span]]:
        """The fewest own outages of subjects that cover the longest outage of one, in order."""
        if fact is Fact.STUCK:
            run = self.run
            stuck = [run.stuck[each].seconds for each in self.subjects[name].workloads if each in run.stuck]
            seconds = min(stuck, default=run.history[-1].time - run.began)
            return [(name, Span(seconds, seconds))]
        during, timelines = DOWN if outcome.seconds else FAILING, self._timelines
        whole = self.world.cluster.calls.timeline(name, timelines) if fact is Fact.CALLS else timelines[name]
        spans = [(each, span) for each in self._sources(name, fact, outcome) for span in timelines[each].spans(during)]
        outage, found = whole.longest(during), list[tuple[str, Span]]()
        while (now := found[-1][1].ends if found else outage.begins) < outage.ends:
            found.append(max((each for each in spans if each[1].begins <= now), key=lambda each: each[1].ends))
        return found

    def _sources(self, name: str, fact: Fact, outcome: Outcome) -> list[str]:
        least = Share.ALL if outcome.seconds else Share.PART
        called: Mapping[str, object] = self.world.cluster.calls.certain(name, least) if fact is Fact.CALLS else {}
        return [each for each in (name, *called) if each in self._timelines]


def defects_of(world: World) -> dict[str, Defect]:
    """The defects in a deployed cluster, by subject. Pods that have just started, and will run, are none."""
    targets = partial(target_among, world.cluster.applications)
    if world.cluster.transition:  # only the pods count, because a new Service that misses them is part of the change
        lacking = workloads_lacking_pods(world.state, world.workload_of)
        subjects = (each for each in world.subjects.values() if not lacking.isdisjoint(each.workloads))
        return {each.name: Defect(False, why_lacking(world.part(each.workloads), targets)) for each in subjects}
    found = dict(world.cluster.defects)
    for name, subject in world.subjects.items():
        if name in world.starting:
            continue
        if subject.availability(world.state) is Availability.NONE_ANSWERED:
            why = (
                found[name].why
                if name in found
                else why_never_answered(world.part(subject.workloads), targets, subject)
            )
            found[name] = Defect(True, _defect_with_premise(why, world, subject.workloads))
        elif name not in found and subject.running(world.state) < (subject.pods or 0):
            why = why_lacking(world.part(subject.workloads), targets)
            found[name] = Defect(False, _defect_with_premise(why, world, subject.workloads))
    return found


def with_premise(why: Reason, world: World, workloads: Collection[str]) -> Reason:
    """An obstacle or a remedy of some workloads, with the assumption that it rests on, which reports must name."""
    specs = (template_of(each).spec for each in world.cluster.site.workloads if full_name(each) in workloads)
    containers = (each for spec in specs for each in spec.containers)
    if why.kind in (Why.ROLL_BACK, Why.ROLL_BACK_AND_DELETE) and not any(each.ports for each in containers):
        return attrs.evolve(why, premise=Premise.PORT)
    cause, scope = why.obstacle or why, world.sim.scope
    if cause.kind not in (Why.NOT_MOUNTED, Why.DELETE_NODE) and "volumes" not in cause.data:
        return why
    pods = world.pods_behind(workloads)
    volumes = (scope.volumes[v] for each in scope.claims.values() if pods.intersection(each.pods) for v in each.volumes)
    return attrs.evolve(why, premise=Premise.DISK) if any(v.is_assumed for v in volumes) else why


def _defect_with_premise(why: Reason, world: World, workloads: Collection[str]) -> Reason:
    """The same for pods that do not run before any event. Only a dump shows that what they wait for is missing."""
    part, cluster = world.part(workloads), world.cluster
    if pending := why_unscheduled(part):
        open_fields = ("volumes", "affinity.podAffinity", *(() if cluster.labels_known else ("node",)))
        is_open = not cluster.present.has_placement and any(field.startswith(open_fields) for field in pending.data)
        return attrs.evolve(why, premise=Premise.NO_OTHERS if is_open else None)
    obstacle = why_pending(part) or why
    return attrs.evolve(why, premise=with_premise(obstacle, world, workloads).premise)


def evictions_in(history: Sequence[Taken], event: str, workload_of: Mapping[PodId, str]) -> list[Eviction]:
    """The evictions for lack of memory among some steps: the first of each workload, with their number."""
    steps = (each.arguments for each in history if each.action is eviction_manager.evict_pod)
    victims = [(workload_of.get(p), n) for n, p in steps]
    times, nodes = Counter(name for name, _ in victims), dict(reversed(victims))
    return [
        Eviction(workload=name, event=event, node=nodes[name], times=count) for name, count in times.items() if name
    ]
