"""Outages in pictures: the part of the cluster that matters, before the event and after each thing that happens."""

from collections.abc import Mapping, Sequence

import attrs

from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome
from clusterproof.checker.k8s.drill.model.story import Clause, Scene
from clusterproof.checker.k8s.drill.outcomes.facts import Fact, RunOutcomes
from clusterproof.checker.k8s.drill.outcomes.story import Moment, moments
from clusterproof.checker.k8s.drill.simulate.subjects import Subject
from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.events.script import Phrase, Script
from clusterproof.models.kubernetes.explain.picture import Picture, picture
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant

_READY = Phrase("a pod is ready", "{n} pods are ready")
MAX_NODES = 8
"""A larger cluster is shown without the nodes that have none of the pods."""


def scenes_of(
    world: World, event: Event, script: Script, outcomes: Mapping[str, Outcome]
) -> dict[str, tuple[Scene, ...]]:
    """Play a script and return the scenes of some subjects. A first run finds the instants, a second takes pictures."""
    pod_nodes, instants = world.pod_nodes(), list[int]()
    by_subject, shown = dict[str, list[Moment]](), dict[str, list[Subject]]()
    with world.undone():
        run = world.play(event, script, pod_nodes, instants.append)
        run.require_end()
        found = RunOutcomes(run, world)
        for name, outcome in outcomes.items():
            fact = Fact.STUCK if outcome.grade is Grade.UNFINISHED else Fact.CALLS
            stretches = [each for each in found.stretches(name, fact, outcome) if each[0] in world.subjects]
            if stretches:
                by_subject[name] = moments(found, stretches, outcome.facts[0])
                shown[name] = [world.subjects[each] for each, _ in stretches]
    before = {name: _picture(world, each) for name, each in shown.items()}
    pictures: dict[tuple[str, int], Picture] = {}

    def instant(moment: Moment) -> int:
        """A failover can end between two instants of the simulation."""
        return max((each for each in instants if each <= moment.seconds), default=0)

    wanted = {name: set(map(instant, own)) for name, own in by_subject.items()}

    def observe(seconds: int) -> None:
        for name, subjects in shown.items():
            if seconds in wanted[name] and (name, seconds) not in pictures:
                pictures[name, seconds] = _picture(world, subjects)

    with world.undone():
        world.play(event, script, pod_nodes, observe)
    return {
        name: _scenes(before[name], [(each, pictures[name, instant(each)]) for each in own])
        for name, own in by_subject.items()
    }


def _scenes(before: Picture, instants: Sequence[tuple[Moment, Picture]]) -> tuple[Scene, ...]:
    begins = next(each.seconds for each, _ in instants if each.clauses)
    scenes = [Scene(0, (Clause(Phrase("before")),), before)]
    for each, shown in instants:
        if each.seconds >= begins and (each.clauses or shown != scenes[-1].picture):
            struck = any(step.action is not None and step.action.fault for step in each.steps)
            filler = Clause(_READY, count=each.ready) if each.ready else Clause(Phrase("the cluster reacts"))
            scenes.append(Scene(each.seconds - begins, each.clauses or (filler,), shown, struck))
    return tuple(scenes)


def _picture(world: World, subjects: Sequence[Subject]) -> Picture:
    """The pods of some subjects now. A Service without its quorum does not answer."""
    shown = dict(picture(Instant(cluster=world.part([name for each in subjects for name in each.workloads]))))
    if len(shown["Nodes"]) > MAX_NODES:
        shown["Nodes"] = tuple(each for each in shown["Nodes"] if each.inside)
    quorums = (each for each in subjects if each.needed > 1 and not each.services)
    if lost := {each.name for each in quorums if each.running(world.state) < each.needed}:
        shown["Services"] = tuple(
            attrs.evolve(each, really="no quorum", grade="bad") if f"Service/{each.name}" in lost else each
            for each in shown["Services"]
        )
    return shown
