"""The subjects that do not work although nothing has happened."""

from __future__ import annotations

from clusterproof.checker.drill.model.cuts import Defect
from clusterproof.checker.drill.simulate.obstacles import why_lacking, why_never_answered, workloads_lacking_pods
from clusterproof.checker.drill.simulate.world import World
from clusterproof.models.kubernetes.components.endpoints import Availability


def defects_of(world: World) -> dict[str, Defect]:
    """The defects in a deployed cluster, by subject."""
    if world.cluster.transition:  # only the pods count, because a new Service that misses them is part of the change
        lacking = workloads_lacking_pods(world.state, world.workload_of)
        subjects = (each for each in world.subjects.values() if not lacking.isdisjoint(each.workloads))
        return {each.name: Defect(False, why_lacking(world.part(each.workloads))) for each in subjects}
    found = dict(world.cluster.defects)
    for name, subject in world.subjects.items():
        if subject.availability(world.state) is Availability.NONE_ANSWERED:
            why = found[name].why if name in found else why_never_answered(world.part(subject.workloads), subject)
            found[name] = Defect(True, why)
        elif name not in found and subject.running(world.state) < (subject.pods or 0):
            found[name] = Defect(False, why_lacking(world.part(subject.workloads)))
    return found
