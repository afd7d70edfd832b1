"""Plays events in one placement after the other. Each process has a player of its own."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import cached_property

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.nodes.assumed_capacity import with_unlimited_capacity
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, WITH_SIZES, Origin, Outcome, Placement, Source
from clusterproof.checker.k8s.drill.model.story import EVENT, Reason, Scene, Why
from clusterproof.checker.k8s.drill.outcomes.facts import Fact, RunOutcomes, defects_of, evictions_in
from clusterproof.checker.k8s.drill.outcomes.merging import PlacementResult
from clusterproof.checker.k8s.drill.outcomes.scenes import scenes_of
from clusterproof.checker.k8s.drill.outcomes.story import story_of
from clusterproof.checker.k8s.drill.outcomes.twins import twins_in, with_twins
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.strikes import Strike, strikes_of
from clusterproof.checker.k8s.drill.simulate.subjects import all_subjects
from clusterproof.checker.k8s.drill.simulate.world import World, why_unanswered
from clusterproof.checker.k8s.events.catalogue import BY_NAME, EVENTS, Event
from clusterproof.checker.k8s.events.script import Script
from clusterproof.checker.search.simulator.records import LimitError, OutOfIdsError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import full_name

MANY_NEIGHBOURS = 8
SPARE_NAMES = (0, 2, 6)
"""The attempts of an assignment that runs out of pod names. More names slow the simulation down."""


@frozen(kw_only=True)
class Assignment:
    """Some events in one placement."""

    placement: Placement
    first: tuple[str, ...]
    """The events that strike the deployed cluster."""
    wanted: frozenset[str]
    """The events whose outcomes count. An event that follows one of `first` is played after it."""


def earlier_events(event: Event) -> list[str]:
    """The events that have to be played before an event."""
    own = [name for name in (event.after, *event.also_after) if name]
    return [*own, *(name for each in own for name in earlier_events(BY_NAME[each]))]


class Player:
    """Plays events on a cluster, and caches its simulators, which are slow to build."""

    def __init__(self, cluster: DrilledCluster) -> None:
        self.cluster = cluster
        self._worlds: dict[tuple[bool, bool, int, tuple[str, ...]], World] = {}

    def __reduce__(self) -> tuple[type[Player], tuple[DrilledCluster]]:
        return Player, (self.cluster,)

    @property
    def ignores_sizes(self) -> bool:
        """Whether the worst placements ignore how full nodes are, because one of many neighbours could change that."""
        nodes = self.cluster.topology.nodes
        is_crowded = len(self.cluster.applications) >= min(len(nodes), MANY_NEIGHBOURS)
        return is_crowded and any(node.allocatable for node in nodes) and self.cluster.has_ample_capacity

    @cached_property
    def _twins(self) -> Mapping[Application, Application]:
        has_sizes = any(node.allocatable for node in self.cluster.topology.nodes) and not self.ignores_sizes
        return {} if has_sizes else twins_in(self.cluster)

    @cached_property
    def _without_twins(self) -> Player:
        others = self.cluster.with_applications(each for each in self.cluster.applications if each not in self._twins)
        return Player(attrs.evolve(others, topology=with_unlimited_capacity(others.topology, others.manifests)))

    def needs_new_nodes(self, events: Iterable[str]) -> bool:
        """Whether one of these events replaces a node, and so is played in another simulator."""
        replacing = (BY_NAME[name].replaces_nodes or BY_NAME[name].is_repaired(self.cluster.site) for name in events)
        return bool(self.cluster.pools) and any(replacing)

    def deployed(self, placement: Placement, events: Iterable[str] = (), spare_names: int = 0) -> World:
        """Return the deployed, quiet cluster in which these events can be played. Raises LimitError."""
        unlimited = self.ignores_sizes and _may_ignore_sizes(placement)
        key = unlimited, self.needs_new_nodes(events), spare_names, placement.without
        if key not in self._worlds:
            cluster = attrs.evolve(self.cluster, spare_names=spare_names) if spare_names else self.cluster
            if without := set(placement.without):
                others = (each for each in cluster.applications if without.isdisjoint(map(full_name, each.workloads)))
                cluster = cluster.with_applications(others)
            self._worlds[key] = World(cluster, unlimited=unlimited, has_new_nodes=key[1])
        self._worlds[key].deploy(placement)
        return self._worlds[key]

    def prepare(self, placement: Placement) -> None:
        """Deploy now, so that copies of this process need not."""
        with suppress(LimitError):
            (self._without_twins if _may_ignore_sizes(placement) and self._twins else self).deployed(placement)

    def play(self, assignment: Assignment) -> PlacementResult:
        """The facts of an assignment. It is played again with more pod names if it runs out of them."""
        is_shared = _may_ignore_sizes(assignment.placement) and self._twins
        if is_shared and (found := with_twins(self._without_twins.play(assignment), self._twins)):
            return found
        for spare_names in SPARE_NAMES[:-1]:
            with suppress(OutOfIdsError):
                return self._play(assignment, spare_names)
        return self._play(assignment, SPARE_NAMES[-1])

    def _play(self, assignment: Assignment, spare_names: int) -> PlacementResult:
        try:
            world = self.deployed(assignment.placement, (*assignment.first, *assignment.wanted), spare_names)
        except LimitError as error:
            _raise_for_more_names(error, spare_names)
            subjects = all_subjects(self.cluster.simulated)
            keys = ((each.name, event, Fact.UNKNOWN) for each in subjects for event in assignment.wanted)
            outcomes = dict.fromkeys(keys, Outcome(unknown=why_unanswered(error)))
            return PlacementResult(assignment.placement, self.cluster.defects, set(assignment.wanted), outcomes)
        playing = _AssignmentRun(world, assignment)
        for name in assignment.first:
            playing.strike(BY_NAME[name], (), frozenset())
        return playing.found

    def before(self, origin: Origin) -> tuple[World, Script]:
        """The cluster just before the run that an outcome comes from, and its script. Raises LimitError."""
        world = self.deployed(origin.placement, (name for name, _ in origin.path), origin.spare_names)
        *earlier, last = origin.path
        for name, number in earlier:
            pod_nodes = world.pod_nodes()
            world.play(
                BY_NAME[name], strikes_of(BY_NAME[name], world, pod_nodes)[number].script, pod_nodes
            ).require_end()
        return world, strikes_of(BY_NAME[last[0]], world, world.pod_nodes())[last[1]].script

    def scenes(self, task: tuple[Origin, Mapping[str, Outcome]]) -> Mapping[str, tuple[Scene, ...]]:
        """The pictures of the outcomes that some subjects have in one run; none if it reaches a limit."""
        origin, outcomes = task
        try:
            world, script = self.before(origin)
            return scenes_of(world, BY_NAME[origin.event], script, outcomes)
        except LimitError:
            return {}


def _may_ignore_sizes(placement: Placement) -> bool:
    return placement.source is Source.WORST and placement != WITH_SIZES


def _raise_for_more_names(limit: LimitError | None, spare_names: int) -> None:
    if isinstance(limit, OutOfIdsError) and spare_names != SPARE_NAMES[-1]:
        raise limit


Path = tuple[tuple[str, int], ...]


class _AssignmentRun:
    """Plays one assignment and collects its outcomes."""

    def __init__(self, world: World, assignment: Assignment) -> None:
        self.world, self.assignment = world, assignment
        self.found = PlacementResult(assignment.placement, defects_of(world))
        self._needed = {name for each in assignment.wanted for name in (each, *earlier_events(BY_NAME[each]))}

    def strike(self, event: Event, path: Path, left_out: frozenset[str]) -> None:
        """Play an event in every way that may give a new outcome, and after each run the events that follow it.

        path: the earlier events.
        left_out: the subjects for which an earlier event has not ended.
        """
        world, pod_nodes = self.world, self.world.pod_nodes()
        is_again = bool(path) and path[-1][0] in event.also_after
        self.found.events |= {event.name} & self.assignment.wanted
        for number, strike in enumerate(strikes_of(event, world, pod_nodes)):
            if not self._is_worth_playing(event, strike, is_again=is_again):
                continue
            here = (*path, (event.name, number))
            with world.undone():
                outcomes = RunOutcomes(world.play(event, strike.script, pod_nodes), world, left_out)
                _raise_for_more_names(outcomes.run.limit, world.cluster.spare_names)
                if event.name in self.assignment.wanted:
                    self.found.evictions += evictions_in(outcomes.run.history, event.name, world.workload_of)
                    origin = Origin(self.assignment.placement, here, world.cluster.spare_names)
                    self._record(outcomes, strike, origin, earlier=path[-1][0] if is_again else "")
                if not strike.is_part:
                    self._play_later_events(outcomes, here, left_out)

    def _is_worth_playing(self, event: Event, strike: Strike, *, is_again: bool) -> bool:
        """Whether a strike may give a new outcome.

        A Service that keeps enough pods cannot go down, unless workloads are coupled. Its other outcomes do not depend
        on the placement, so it is enough to see them once.
        """
        if strike.is_part:
            return event.name in self.assignment.wanted
        if event.strikes in ("all", "pod"):
            return True
        is_wanted = self.world.cluster.is_coupled or (self.assignment.placement.is_first and not is_again)
        return not strike.is_repetition and (is_wanted or bool(strike.exposed))

    def _record(self, outcomes: RunOutcomes, strike: Strike, origin: Origin, earlier: str) -> None:
        found, event = self.found, outcomes.run.event
        by_strike = event.strikes in ("worker", "zone") and not self.world.cluster.is_coupled
        for name, fact, outcome in outcomes.facts():
            key = name, event.name, fact
            if not (outcome.partly_seconds or outcome.stuck or outcome.remedy):
                found.keep(key, outcome)
                continue
            together = bool(outcome.seconds) and strike.exposed.issuperset(outcomes.culprits(name, fact, outcome))
            if outcome.is_outage and by_strike and not together:
                found.unavoidable.add((key, outcome.grade))
            if outcome.is_outage and len(origin.path) == 1:
                found.at_once.add((key, outcome.grade))
            placed = attrs.evolve(outcome, origin=origin, needs_pods_together=together)
            if outcome.seconds and name not in found.defects and found.is_worse(key, placed):
                placed = attrs.evolve(placed, story=story_of(outcomes, name, fact, outcome, earlier))
            found.keep(key, placed)

    def _counts(self, event: Event) -> bool:
        """Whether the outcomes of an event are wanted, and it can happen in this cluster."""
        return event.name in self.assignment.wanted and bool(event.scripts(self.world.cluster.site))

    def _play_later_events(self, outcomes: RunOutcomes, path: Path, left_out: frozenset[str]) -> None:
        """Play the events that follow the event of a run. If the run did not end, they have no answer."""
        run, subjects = outcomes.run, outcomes.subjects
        for event in EVENTS:
            if event.name not in self._needed or run.event.name not in (event.after, *event.also_after):
                continue
            stuck = {name for name, each in subjects.items() if not run.stuck.keys().isdisjoint(each.workloads)}
            if run.event.name in event.also_after:
                stuck |= {*outcomes.stuck, *(name for name, each in outcomes.own.items() if each.seconds == FOREVER)}
            if not run.limit and run.done == len(run.script):
                self.strike(event, path, left_out | stuck)
            elif (run.limit or event.after) and self._counts(event):
                why = (
                    why_unanswered(run.limit) if run.limit else Reason(Why.EARLIER_STUCK, (Ref(EVENT, run.event.name),))
                )
                for name in (name for name in subjects if name not in stuck):
                    self.found.keep((name, event.name, Fact.UNKNOWN), Outcome(unknown=why))
