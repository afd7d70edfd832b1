"""Finds the reasons that rest on something which the drill has assumed, so that no report states them as facts."""

from collections.abc import Collection

import attrs

from clusterproof.checker.drill.model.story import Premise, Reason, Why
from clusterproof.checker.drill.simulate.obstacles import why_pending, why_unscheduled
from clusterproof.checker.drill.simulate.world import World
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of


def with_premise(why: Reason, world: World, workloads: Collection[str]) -> Reason:
    """An obstacle or a remedy of some workloads, with what it rests on."""
    specs = (template_of(each).spec for each in world.cluster.site.workloads if full_name(each) in workloads)
    containers = (each for spec in specs for each in spec.containers)
    if why.kind in (Why.ROLL_BACK, Why.ROLL_BACK_AND_DELETE) and not any(each.ports for each in containers):
        return attrs.evolve(why, premise=Premise.PORT)
    cause, scope = why.obstacle or why, world.sim.scope
    if cause.kind not in (Why.NOT_MOUNTED, Why.DELETE_NODE) and "volumes" not in cause.data:
        return why
    pods = world.pods_behind(workloads)
    volumes = (scope.volumes[v] for each in scope.claims.values() if pods.intersection(each.pods) for v in each.volumes)
    return attrs.evolve(why, premise=Premise.DISK) if any(v.attached and not v.given for v in volumes) else why


def defect_with_premise(why: Reason, world: World, workloads: Collection[str]) -> Reason:
    """The same for pods that do not run before any event. Only a dump shows that what they wait for is missing."""
    pending = None if world.cluster.present.has_placement else why_unscheduled(world.part(workloads))
    open_fields = ("volumes", "affinity.podAffinity", *(() if world.cluster.labels_known else ("node",)))
    if pending and any(field.startswith(open_fields) for field in pending.data):
        return attrs.evolve(why, premise=Premise.NO_OTHERS)
    obstacle = why_pending(world.part(workloads)) or why
    return attrs.evolve(why, premise=with_premise(obstacle, world, workloads).premise)
