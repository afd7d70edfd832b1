"""Outages in pictures: the part of the cluster that matters, before the event and after each thing that happens."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import attrs

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Outcome, Scene
from clusterproof.checker.drill.model.script import Script
from clusterproof.checker.drill.outcomes.story import Moment, moments
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.checker.drill.simulate.world import World
from clusterproof.models.kubernetes.explain.picture import Picture, picture
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant

BEFORE = "before"
MAX_NODES = 8
"""A larger cluster is shown without the nodes that have none of the pods."""


def scenes_of(
    world: World, event: Event, script: Script, outcomes: Mapping[str, Outcome]
) -> dict[str, tuple[Scene, ...]]:
    """Play a script and return the scenes of some subjects. A first run finds the instants, a second takes pictures."""
    pod_nodes = world.pod_nodes()
    subjects = [world.subjects[name] for name in outcomes]
    instants: list[int] = []
    with world.undone():
        run = world.play(event, script, pod_nodes, instants.append)
        run.require_end()
        by_subject = {each.name: moments(run, each, outcomes[each.name], world) for each in subjects}
    before = {each.name: _picture(world, each) for each in subjects}
    pictures: dict[tuple[str, int], Picture] = {}

    def instant(moment: Moment) -> int:
        """A failover can end between two instants of the simulation."""
        return max((each for each in instants if each <= moment.seconds), default=0)

    wanted = {name: set(map(instant, found)) for name, found in by_subject.items()}

    def observe(seconds: int) -> None:
        for each in subjects:
            if seconds in wanted[each.name] and (each.name, seconds) not in pictures:
                pictures[each.name, seconds] = _picture(world, each)

    with world.undone():
        world.play(event, script, pod_nodes, observe)
    return {
        name: _scenes(before[name], [(each, pictures[name, instant(each)]) for each in found])
        for name, found in by_subject.items()
    }


def _scenes(before: Picture, instants: Sequence[tuple[Moment, Picture]]) -> tuple[Scene, ...]:
    begins = next(each.seconds for each, _ in instants if each.text)
    scenes = [Scene(0, BEFORE, before)]
    for each, shown in instants:
        if each.seconds >= begins and (each.text or shown != scenes[-1].picture):
            struck = any(step.action is not None and step.action.fault for step in each.steps)
            scenes.append(Scene(each.seconds - begins, each.text or _filler_text(each), shown, struck))
    return tuple(scenes)


def _picture(world: World, subject: Subject) -> Picture:
    """The pods of a subject now. A Service without its quorum does not answer."""
    shown = dict(picture(Instant(cluster=world.part(subject.workloads))))
    if len(shown["Nodes"]) > MAX_NODES:
        shown["Nodes"] = tuple(each for each in shown["Nodes"] if each.inside)
    if subject.needed > 1 and not subject.services and subject.running(world.state) < subject.needed:
        shown["Services"] = tuple(
            attrs.evolve(each, really="no quorum", grade="bad") if subject.name == f"Service/{each.name}" else each
            for each in shown["Services"]
        )
    return shown


def _filler_text(moment: Moment) -> str:
    """Text for an instant that the short story leaves out."""
    if moment.ready:
        return "a pod is ready" if moment.ready == 1 else f"{moment.ready} pods are ready"
    return "the cluster reacts"
