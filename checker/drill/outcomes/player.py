"""Plays events in one placement after the other. Each process has a player of its own."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress

import attrs

from clusterproof.checker.drill.model.events import BY_NAME, EVENTS, Event
from clusterproof.checker.drill.model.outcome import Grade, Line, Origin, Outcome, Scene
from clusterproof.checker.drill.model.placement import Placement, Source
from clusterproof.checker.drill.model.script import Script
from clusterproof.checker.drill.outcomes.merging import SEVERITY, PlacementResult
from clusterproof.checker.drill.outcomes.rows import defects_of, outcomes_of, unanswered
from clusterproof.checker.drill.outcomes.scenes import scenes_of
from clusterproof.checker.drill.outcomes.story import story_of
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.strikes import Strike, strikes_of
from clusterproof.checker.drill.simulate.subjects import all_subjects
from clusterproof.checker.drill.simulate.world import Run, World
from clusterproof.checker.search.simulator.simulator import LimitError
from clusterproof.data_classes import frozen

MANY_NEIGHBOURS = 8


@frozen(kw_only=True)
class Assignment:
    """Some events in one placement."""

    placement: Placement
    first: tuple[str, ...]
    """The events that strike the deployed cluster."""
    wanted: frozenset[str]
    """The events whose outcomes count. An event that follows one of `first` is played after it."""
    every_strike: bool
    """Whether the deployed cluster is also struck where no Service loses too many pods."""
    skips_strikes: bool = True
    """If False, every worker and zone is struck in every state, and each pod crashes alone. Tests compare the two."""


def earlier_events(event: Event) -> list[str]:
    """The events that have to be played before an event."""
    own = [name for name in (event.after, event.also_after) if name]
    return [*own, *(name for each in own for name in earlier_events(BY_NAME[each]))]


class Player:
    """Plays events on a cluster, and caches its simulators, which are slow to build."""

    def __init__(self, cluster: DrilledCluster) -> None:
        self.cluster = cluster
        self._worlds: dict[tuple[bool, bool], World] = {}

    def __reduce__(self) -> tuple[type[Player], tuple[DrilledCluster]]:
        return Player, (self.cluster,)

    def deployed(self, placement: Placement, events: Iterable[str] = ()) -> World:
        """Return the deployed, quiet cluster in which these events can be played. Raises LimitError.

        With many applications and ample room, the worst placements ignore how full nodes are, because any neighbour
        could change that score.
        """
        nodes = self.cluster.topology.nodes
        is_crowded = len(self.cluster.applications) >= min(len(nodes), MANY_NEIGHBOURS)
        is_limited = any(node.allocatable for node in nodes)
        unlimited = is_limited and is_crowded and placement.source is Source.WORST and self.cluster.has_ample_room
        key = unlimited, bool(self.cluster.pools) and any(BY_NAME[name].replaces_nodes for name in events)
        if key not in self._worlds:
            self._worlds[key] = World(self.cluster, unlimited=unlimited, has_new_nodes=key[1])
        self._worlds[key].deploy(placement)
        return self._worlds[key]

    def prepare(self, placement: Placement) -> None:
        """Deploy now, so that copies of this process need not."""
        with suppress(LimitError):
            self.deployed(placement)

    def play(self, assignment: Assignment) -> PlacementResult:
        """The outcomes of an assignment."""
        try:
            world = self.deployed(assignment.placement, assignment.first)
        except LimitError as error:
            cells = ((each.name, event) for each in all_subjects(self.cluster.simulated) for event in assignment.wanted)
            outcomes = dict.fromkeys(cells, unanswered(error))
            return PlacementResult(assignment.placement, events=set(assignment.wanted), outcomes=outcomes)
        playing = _AssignmentRun(world, assignment)
        for name in assignment.first:
            playing.strike(BY_NAME[name], (), frozenset())
        return playing.found

    def before(self, origin: Origin) -> tuple[World, Script]:
        """The cluster just before the run that an outcome comes from, and its script. Raises LimitError."""
        world = self.deployed(origin.placement, (name for name, _ in origin.path))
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
            return scenes_of(world, BY_NAME[origin.path[-1][0]], script, outcomes)
        except LimitError:
            return {}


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
        is_again = bool(path) and path[-1][0] == event.also_after
        self.found.events |= {event.name} & self.assignment.wanted
        for number, strike in enumerate(
            strikes_of(event, world, pod_nodes, one_by_one=not self.assignment.skips_strikes)
        ):
            if not self._is_worth_playing(event, strike, is_again=is_again):
                continue
            here = (*path, (event.name, number))
            with world.undone():
                run = world.play(event, strike.script, pod_nodes)
                outcomes = outcomes_of(run, world)
                if event.name in self.assignment.wanted:
                    counted = {name: each for name, each in outcomes.items() if name not in left_out}
                    self._record(run, strike, counted, Origin(self.assignment.placement, here), is_again=is_again)
                if not strike.is_part:
                    self._play_later_events(run, outcomes, here, left_out)

    def _is_worth_playing(self, event: Event, strike: Strike, *, is_again: bool) -> bool:
        """Whether a strike may give a new outcome.

        A Service that keeps enough pods cannot go down, unless workloads are coupled. Its other outcomes do not depend
        on the placement, so it is enough to see them once.
        """
        if strike.is_part:
            return event.name in self.assignment.wanted
        if not self.assignment.skips_strikes or event.strikes in ("all", "pod"):
            return True
        is_wanted = self.world.cluster.is_coupled or (self.assignment.every_strike and not is_again)
        return not strike.is_repetition and (is_wanted or bool(strike.exposed))

    def _record(
        self, run: Run, strike: Strike, outcomes: Mapping[str, Outcome], origin: Origin, *, is_again: bool
    ) -> None:
        found, world = self.found, self.world
        by_strike = run.event.strikes in ("worker", "zone") and not world.cluster.is_coupled
        for name, outcome in outcomes.items():
            cell = name, run.event.name
            if outcome.is_outage and by_strike and name not in strike.exposed:
                found.unavoidable[cell] = max(SEVERITY[outcome.grade], found.unavoidable.get(cell, 0))
            if outcome.is_outage and len(origin.path) == 1:
                found.at_once[cell] = max(SEVERITY[outcome.grade], found.at_once.get(cell, 0))
            is_harm = outcome.is_outage or outcome.grade is Grade.SOME
            placed = (
                attrs.evolve(outcome, origin=origin, needs_pods_together=name in strike.exposed) if is_harm else outcome
            )
            if not found.is_worse(cell, placed):
                continue
            if outcome.grade in (Grade.DOWN, Grade.NEVER) and name not in found.defects:
                first, *story = story_of(run, world.subjects[name], outcome, world)
                first = Line(0, f"after a {run.event.also_after}, {first.text}") if is_again else first
                placed = attrs.evolve(placed, story=(first, *story))
            found.outcomes[cell] = placed

    def _counts(self, event: Event) -> bool:
        """Whether the outcomes of an event are wanted, and it can happen in this cluster."""
        return event.name in self.assignment.wanted and bool(event.scripts(self.world.cluster.site))

    def _play_later_events(
        self, run: Run, outcomes: Mapping[str, Outcome], path: Path, left_out: frozenset[str]
    ) -> None:
        """Play the events that follow the event of a run. If the run did not end, they have no answer."""
        for event in EVENTS:
            if event.name not in self._needed or run.event.name not in (event.after, event.also_after):
                continue
            subjects = self.world.subjects.values()
            stuck = {each.name for each in subjects if not run.stuck.keys().isdisjoint(each.workloads)}
            if run.event.name == event.also_after:
                stuck |= {name for name, each in outcomes.items() if each.grade in (Grade.UNFINISHED, Grade.NEVER)}
            if not run.limit and run.done == len(run.script):
                self.strike(event, path, left_out | stuck)
            elif (run.limit or event.after) and self._counts(event):
                unfinished = Outcome(grade=Grade.NO_ANSWER, action=f"the {run.event.name} does not end")
                unknown = unanswered(run.limit) if run.limit else unfinished
                cells = ((name, event.name) for name in outcomes if name not in stuck)
                self.found.outcomes |= {cell: unknown for cell in cells if self.found.is_worse(cell, unknown)}
