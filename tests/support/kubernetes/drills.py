"""Drills of manifests that were read already, on one core."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.fixes.trials import with_fixes
from clusterproof.checker.drill.model.events import BY_NAME
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling, drill_cluster, with_scenes
from clusterproof.checker.drill.outcomes.player import Player
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.building import drilled_cluster
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.models.kubernetes.api import Manifests, Topology


def drilled_together(
    applications: Sequence[Application], topology: Topology, events: Iterable[str], *, has_scenes: bool = False
) -> list[ApplicationResult]:
    """Return the rows and fixes of each application, in the worst placements on nodes with room for everything."""
    quotas = {id(each): each for one in applications for each in one.as_written.resource_quotas}
    cluster = drilled_cluster(Manifests(resource_quotas=tuple(quotas.values())), applications, topology, sizes=())
    player, chosen, sampling = Player(cluster), [BY_NAME[name] for name in events], Sampling(placements=0)
    found = drill_cluster(player, chosen, sampling, Runner()).rows
    found = with_scenes(player, found, Runner()) if has_scenes else found
    rows = [tuple(found[each.name] for each in subjects_of(one)) for one in applications]
    return with_fixes(player, rows, chosen, sampling, Runner())


def drilled(
    application: Application, topology: Topology, events: Iterable[str], *, has_scenes: bool = False
) -> ApplicationResult:
    """Return the rows and fixes of the only application of a cluster."""
    return drilled_together([application], topology, events, has_scenes=has_scenes)[0]
