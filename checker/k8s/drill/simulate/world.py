"""A simulated cluster that a drill deploys, strikes, and takes back to an earlier moment."""

from collections import deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cached_property
from itertools import pairwise, starmap
from typing import Any

import attrs
from attrs import Factory

from clusterproof import Action
from clusterproof.checker.k8s.cluster.nodes.assumed_capacity import with_unlimited_capacity
from clusterproof.checker.k8s.drill.model.outcome import Placement, Source
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster, scope_of
from clusterproof.checker.k8s.drill.simulate.first_state import RealState
from clusterproof.checker.k8s.drill.simulate.loops import Loop
from clusterproof.checker.k8s.drill.simulate.needs import NeededServices
from clusterproof.checker.k8s.drill.simulate.obstacles import why_drain_waits
from clusterproof.checker.k8s.drill.simulate.part import part_of
from clusterproof.checker.k8s.drill.simulate.placements import Colocation
from clusterproof.checker.k8s.drill.simulate.subjects import Subject, all_subjects
from clusterproof.checker.k8s.drill.simulate.timeline import DOWN, Timeline, with_failovers
from clusterproof.checker.k8s.drill.simulate.versions import delete_missing
from clusterproof.checker.k8s.events.catalogue import Event, Release
from clusterproof.checker.k8s.events.script import EventStep, Script
from clusterproof.checker.k8s.events.scripts.nodes import new_nodes, without_machine
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.simulator.records import LimitError, Mark, OutOfIdsError, StepLimitError, Taken
from clusterproof.data_classes import define, frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import application, kubectl
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.models.kubernetes.setup.workloads import full_name, pods_of, workloads_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.runtime.compiled import Compiled

STEPS_PER_POD, MIN_STEPS = 2_000, 100_000
"""A run that takes more steps gets no answer. A rollout takes about 30 for each pod."""


def why_unanswered(error: LimitError) -> Reason:
    """The reason why a run has reached a limit of the simulator."""
    return Reason(Why.OUT_OF_NAMES if isinstance(error, OutOfIdsError) else Why.RESTLESS)


@frozen
class Blockage:
    """The second at which the pods of a workload kept an event from going on, and the reason."""

    seconds: int
    why: Reason


@define(kw_only=True, eq=False, slots=False)
class Run:
    """The record of one played script."""

    event: Event
    script: Script
    began: int
    """The time on the clock of the simulator."""
    done: int = 0
    """The number of steps of the script that were taken."""
    stuck: dict[str, Blockage] = Factory(dict)
    """By workload."""
    limit: LimitError | None = None
    """The limit at which the run was given up; None if it ended."""
    timelines: Mapping[str, Timeline] = Factory(dict)
    """By subject. A subject is missing if it always answered and its number of running pods never changed."""
    fewer_pods: Collection[str] = ()
    """The subjects with fewer running pods at the end than before."""
    pod_nodes: Mapping[PodId, NodeId | None] = Factory(dict)
    """The node of each pod before the run."""
    history: Sequence[Taken] = ()

    def require_end(self) -> None:
        """Raise LimitError if the run was given up."""
        if self.limit is not None:
            raise self.limit

    def timeline(self, subject: Subject) -> Timeline:
        """The timeline of a subject. It ends where the event got stuck on its pods and they were deleted by force."""
        stuck = [self.stuck[name].seconds - 1 for name in subject.workloads if name in self.stuck]
        timeline = self.timelines[subject.name]
        return timeline.until(min(stuck)) if stuck else timeline

    @cached_property
    def steps_about(self) -> Mapping[object, list[int]]:
        """For each argument, the positions of its steps in the history. Steps without arguments are under None."""
        return grouped((each, n) for n, step in enumerate(self.history) for each in step.arguments or (None,))


class World:
    """The simulator of a cluster, with every subject watched. Building it may raise LimitError.

    unlimited: the nodes are large enough for everything, so that no score depends on how full they are.
    has_new_nodes: the workers of the pools can be replaced. The new ones do not exist until a script starts them.
    """

    def __init__(self, cluster: DrilledCluster, *, unlimited: bool = False, has_new_nodes: bool = False) -> None:
        deployed, releases = cluster.batches()
        topology = with_unlimited_capacity(cluster.topology, cluster.manifests) if unlimited else cluster.topology
        new = new_nodes(topology.nodes, cluster.pools) if has_new_nodes else []
        topology, scope = attrs.evolve(topology, nodes=(*topology.nodes, *new)), scope_of(cluster, new)
        applied = [*deployed, *releases.values()]
        self.cluster, self._batches = cluster, len(deployed)
        self.sim = SimulatedCluster(applied, topology, scope, background=cluster.background, eager=())
        self.sim.max_steps = MIN_STEPS + STEPS_PER_POD * cluster.pods
        ranges = starmap(range, pairwise(self.sim.scope.batches[len(deployed) - 1 :]))
        self.documents: dict[Release | int, range] = dict(zip(releases, ranges, strict=True))
        """The positions of the documents of each release."""
        workloads = [each for one in cluster.simulated for each in one.workloads]
        self.pods_of = {full_name(each): pods_of(self.sim.scope, each) for each in workloads}
        self.workload_of = {p: name for name, pods in self.pods_of.items() for p in pods}
        self.subjects: Mapping[str, Subject] = {each.name: each for each in all_subjects(cluster.simulated)}
        self.needs = NeededServices(cluster.manifests, {name: each.workloads for name, each in self.subjects.items()})
        for name, subject in self.subjects.items():
            self.sim.watch((name, "availability"), subject.availability)
            self.sim.watch((name, "running"), subject.running)
            if subject.leader is not None:
                self.sim.watch((name, "candidates"), subject.leader.candidates)
        self._first_workloads = next((n for n, each in enumerate(deployed) if any(workloads_of(each))), 0)
        self._real = RealState(self.sim, cluster.present, [*workloads_of(deployed[self._first_workloads])])
        self._together: Colocation | None = None
        self._choice: object = None
        self._restarts_history = False
        absent = *(NodeId(each.name) for each in new), *(cluster.transition.added_nodes if cluster.transition else ())
        self.follow(step for n in absent for step in without_machine(n))
        self.sim.recording, self.sim.prefer = True, self._option
        self._empty = self.sim.mark()
        self._deployed: tuple[Placement, Mark] | None = None
        self.starting: Mapping[str, int] = {}
        """The subjects whose pods have just started, each with the end of the outage that the dump already shows."""

    @property
    def state(self) -> Cluster:
        """The cluster now."""
        return self.sim.state

    def pods_behind(self, workloads: Iterable[str]) -> set[PodId]:
        """The names that the pods of some workloads may have."""
        return {p for name in workloads for p in self.pods_of.get(name, ())}

    def part(self, workloads: Collection[str]) -> Cluster:
        """The cluster now, in which only the objects of some workloads are listed."""
        return part_of(self.state, self.pods_behind(workloads))

    # ---------------------------------------------------------------- deploying
    def deploy(self, placement: Placement) -> None:
        """Make the cluster quiet, with its pods placed. Raises LimitError."""
        if self._deployed is not None and self._deployed[0] == placement:
            self.sim.undo(self._deployed[1])
            return
        sim, self._deployed = self.sim, None
        sim.undo(self._empty)
        is_real, present = placement.source is Source.REAL, self.cluster.present
        is_worst = placement.source is Source.WORST or (is_real and bool(present.only_nodes))
        together = self._together = Colocation(sim, self.pods_of, reverse=bool(placement.number)) if is_worst else None
        sim.seed = placement.number
        sim.arrival = together.arrival if together else None
        sim.taint_order = together.tainted if together else None
        real = self._real
        real.lose_nodes()
        is_frozen = is_real and real.is_complete and not self.cluster.transition
        for batch in range(self._batches):
            if is_real and batch == self._first_workloads:
                real.write()
            if is_frozen and batch >= self._first_workloads:  # no time passes, so that second 0 is the dump
                sim.do(kubectl.apply)
                sim.settle()
                continue
            self.follow([EventStep(action=kubectl.apply)])
            if batch == 0 and self.cluster.finished_jobs:  # the first batch has no other pods
                complete = EventStep(action=application.complete, is_optional=True)
                self.follow(map(complete.on, self.state.pods))
        if together is not None:
            together.separates_volumes = True
        real.finish(sim.settle if is_frozen else self.follow, is_real=is_real)
        if self.cluster.unstartable:
            sim.edit(delete_missing)
        self.starting = self._starting() if is_frozen else {}
        self._deployed = placement, sim.mark()

    def _starting(self) -> dict[str, int]:
        """Let the new pods of a dump start, and take that back. A subject counts only if all its pods then run."""
        present = self.cluster.present
        answers_at = {}
        for name, subject in self.subjects.items():
            lacking = [each for each in subject.workloads if present.is_failing(each) or present.is_starting(each)]
            if lacking and all(map(present.is_starting, lacking)):
                answers_at[name] = self.sim.now
        if not answers_at:
            return {}
        down = {name for name in answers_at if self.sim.watched((name, "availability")) in DOWN}
        # If a rollout has stopped the last ready pod at second 0, the dump does not show that outage, so it counts.
        down = {name for name in down if not any(map(present.has_old_pods, self.subjects[name].workloads))}
        changes = len(self.sim.changes)
        with self.undone():
            self.follow()
            for time, (name, what), value in self.sim.changes[changes:]:
                if name in down and what == "availability" and value not in DOWN:
                    answers_at[name] = time
                    down.remove(name)
            return {name: time for name, time in answers_at.items() if self._is_whole(self.subjects[name])}

    def _is_whole(self, subject: Subject) -> bool:
        return subject.availability(self.state) not in DOWN and subject.running(self.state) >= (subject.pods or 0)

    def _option(self, action: Action[Any], arguments: tuple[Any, ...], options: Sequence[Any]) -> Any:
        if self._choice is not None and self._choice in options:
            return self._choice
        return self._together and self._together.option(action, arguments, options)

    # ---------------------------------------------------------------- events
    @contextmanager
    def undone(self) -> Iterator[None]:
        """Take back everything that happens in a block."""
        mark = self.sim.mark()
        yield
        self.sim.undo(mark)

    def pod_nodes(self) -> dict[PodId, NodeId | None]:
        """The node of each pod now."""
        return {p: pod.node for p, pod in self.state.pods.items()}

    def play(
        self,
        event: Event,
        script: Script,
        pod_nodes: Mapping[PodId, NodeId | None],
        observe: Callable[[int], None] | None = None,
    ) -> Run:
        """Follow a script until the cluster is quiet, and leave it so.

        pod_nodes: the current node of each pod.
        observe: a callback for the end of each instant, which gets the seconds since the beginning.
        """
        sim = self.sim
        run = Run(event=event, script=script, began=sim.now, pod_nodes=pod_nodes)
        at_start = {name: sim.watched((name, "availability")) for name in self.subjects}
        running = {name: sim.watched((name, "running")) for name in self.subjects}
        leaders = {name: each.leader for name, each in self.subjects.items() if each.leader is not None}
        candidates = {name: [(0, sim.watched((name, "candidates")))] for name in leaders}
        changes, history, todo = len(sim.changes), len(sim.history), deque(script)
        if event.release != "none":
            self._send(*[self.documents[event.release].start] * 2)  # so that the next apply sends this release
        arrival = sim.arrival
        try:
            self._follow(todo, lambda step: self._unblock(step, run), observe)
        except LimitError as error:
            run.limit = error
        sim.arrival = arrival
        run.done, run.history = len(script) - len(todo), sim.history[history:]
        found = {name: [(0, first)] for name, first in at_start.items() if first is not Availability.ANSWERED}
        for time, (name, what), value in sim.changes[changes:]:
            own = found.setdefault(name, [(0, at_start[name])])
            own += [(time - run.began, value)] if what == "availability" else []
            if what == "candidates":
                candidates[name].append((time - run.began, value))
        timelines = {name: Timeline.of(own) for name, own in found.items()}
        for name in self.starting.keys() & timelines.keys():
            timelines[name] = timelines[name].without_start(self.starting[name] - run.began)
        for name in leaders.keys() & timelines.keys():
            timelines[name] = with_failovers(timelines[name], candidates[name], leaders[name].failover_seconds)
        run.timelines = self.needs.with_endless_loops(timelines)
        run.fewer_pods = {name for name in found if sim.watched((name, "running")) < running[name]}
        return run

    def follow(self, steps: Iterable[EventStep] = ()) -> None:
        """Take some steps without a record, and go on until the cluster is quiet. Raises LimitError."""
        self._follow(deque(steps))

    def apply_again(self) -> None:
        """Apply the manifests with which the cluster was deployed. Raises LimitError."""
        self._send(0, self.sim.scope.batches[self._batches - 1])
        self.follow()

    def on_rows(self, event: Event, script: Script) -> tuple[Compiled, Path]:
        """Play a script, and return its steps as a check takes them. They begin once kubectl knows what to send."""
        self._restarts_history = True
        self._restart_history()
        run = self.play(event, script, {})
        self._restarts_history = False
        run.require_end()
        return self.sim.path()

    def _restart_history(self) -> None:
        if self._restarts_history:
            self.sim.recording = False
            self.sim.recording = True

    def _send(self, first: int, until: int) -> None:
        """Make kubectl send the documents from `first` up to, but not including, `until`."""

        def skip(c: Cluster) -> None:
            c.kubectl.applied, c.kubectl.to_apply = first, until

        self.sim.edit(skip)
        self._restart_history()

    def _follow(
        self,
        todo: deque[EventStep],
        unblock: Callable[[EventStep], bool] = lambda _: False,
        observe: Callable[[int], None] | None = None,
    ) -> None:
        """Take each step as soon as it is due, and go on until nothing new happens. Raises LimitError."""
        sim = self.sim
        began = since = sim.now
        limit, loop = sim.steps + sim.max_steps, Loop(sim)
        while sim.steps <= limit:
            sim.settle()
            step = todo[0] if todo else None
            due = since + step.after_seconds if step else sim.now
            if step and due <= sim.now and self._take(step):
                todo.popleft()
                since, loop = sim.now, Loop(sim)
                continue
            if step and step.limit_seconds is not None and (due := since + step.limit_seconds) <= sim.now:
                unblock(step)
                todo[0] = attrs.evolve(step, limit_seconds=None, when=None if step.is_impatient else step.when)
                continue
            if observe is not None:
                observe(sim.now - began)
            if sim.advance(due) if due > sim.now else not loop.is_closed() and sim.advance():
                continue
            if step and step.when_quiet:
                todo[0] = attrs.evolve(step, when_quiet=False)
            elif not step or not unblock(step):
                return
            loop = Loop(sim)
        raise StepLimitError

    def _take(self, step: EventStep) -> bool:
        if step.when_quiet or (step.when is not None and not step.when(self.state)):
            return False
        if step.only_if is not None and not step.only_if(self.state):
            return True
        self._choice, self.sim.arrival = step.choice, step.arrival or self.sim.arrival
        try:
            is_taken = self.sim.do(step.action, *step.arguments)
        finally:
            self._choice = None
        if is_taken and step.only is not None:
            self._send(step.only, step.only + 1)
        return is_taken or step.is_optional

    def _unblock(self, step: EventStep, run: Run) -> bool:
        """Record and delete the pods that block a step, as an administrator would. Return whether any was deleted."""
        pods = step.blocked_by(self.state) if step.blocked_by is not None else ()
        for name in dict.fromkeys(self.workload_of[p] for p in pods if p in self.workload_of):
            if name not in run.stuck and not (step.forces and step.limit_seconds is not None):
                run.stuck[name] = Blockage(self.sim.now - run.began, why_drain_waits(self.part([name]), name))
        deleted = [self.sim.do(kubectl.delete_pod, p) for p in pods if not self.state.pods[p].deleting]
        return any(deleted)
