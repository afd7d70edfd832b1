"""Plays the update from the running pods to those of a fix, as the event `change`. All commands try their fixes so.

A new installation cannot show that an old pod repels its successor, or holds the quota, port or disk that it needs.

If the update needs a higher quota, or has to stop an old pod first, the fix gets that change too. If it hangs all the
same, a check says `no fix`, and a drill shows none, or asks a question if a volume cannot follow its pod. If old pods
stay, as with `OnDelete`, a partition or a pause, a check proves the fix only for a new installation.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.k8s.cluster.facts.targets import target_of
from clusterproof.checker.k8s.drill.fixes.patching import patched
from clusterproof.checker.k8s.drill.model.outcome import Placement, Source
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.outcomes.player import SPARE_NAMES, Player
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.obstacles import (
    why_locked_out,
    why_not_ready,
    why_pending,
    why_unscheduled,
    workloads_lacking_pods,
)
from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.k8s.events.catalogue import CHANGE
from clusterproof.checker.k8s.events.script import UPDATED_KINDS, EventStep, Transition, Wave
from clusterproof.checker.search.simulator.records import LimitError, OutOfIdsError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.components import faults
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, head_of_workload, together
from clusterproof.models.kubernetes.explain.catalogue.resources import raise_quota
from clusterproof.models.kubernetes.explain.catalogue.rollouts import stop_first
from clusterproof.models.kubernetes.explain.catalogue.spread import VOLUMES_APART
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, kind_of
from clusterproof.models.kubernetes.state.names import NodeId

FURTHER_FIXES = (raise_quota, stop_first)
"""The fixes that may let an update end. The one that keeps all pods running comes first."""


@frozen(kw_only=True)
class Hang:
    """The reason why the update of a workload does not end."""

    why: Reason
    was_broken: bool
    """Whether the workload lacked pods before. Its controller may then wait for these, whatever the fix is."""
    is_for_a_volume: bool
    """Whether a new pod is refused by all nodes that can mount its volume."""


def hangs_of(old: DrilledCluster, new: DrilledCluster) -> dict[str, Hang]:
    """The workloads whose update does not end, in the real placement or else in a worst one. Raises LimitError."""
    transition = _transition(old, new)
    if not transition.restarted:
        return {}
    player = Player(attrs.evolve(new, transition=transition))
    for spare_names in SPARE_NAMES[:-1]:
        with suppress(OutOfIdsError):
            return _hangs(player, transition, spare_names)
    return _hangs(player, transition, SPARE_NAMES[-1])


def _transition(old: DrilledCluster, new: DrilledCluster) -> Transition:
    """All other objects, such as quotas, are new from the start, because their changes take effect at once."""
    before, after = written_templates(old.applications), written_templates(new.applications)
    changed = {name: each for each in new.site.workloads if before.get(name := full_name(each)) != after[name]}
    running = {
        name: _adopted(each, changed[name])
        for each in old.site.workloads
        if (name := full_name(each)) in changed and kind_of(each) in UPDATED_KINDS
    }
    recreated = tuple(name for name in running if recreated_by(changed[name]))
    added = {each.name for each in new.topology.nodes} - {each.name for each in old.topology.nodes}
    return Transition(
        running=running,
        restarted=frozenset(running),
        config_maps=new.manifests.config_maps,
        waves=(Wave(deleted=recreated, applied=tuple(running)),),
        added_nodes=() if new.present.has_placement else tuple(map(NodeId, sorted(added))),
    )


def written_templates(applications: Iterable[Application]) -> dict[str, object]:
    """The pod templates as they are written. A plan drops fields whose change replaces the pods all the same."""
    return {
        full_name(each): one.documents.value(head_of_workload(each)).get("spec", {}).get("template")
        for one in applications
        for each in one.workloads
    }


def _adopted(old: Workload, new: Workload) -> Workload:
    """The steps for an immutable field create the object again, and the new one adopts the old pods."""
    if isinstance(old, api.StatefulSet) and isinstance(new, api.StatefulSet):
        return attrs.evolve(old, pod_management_policy=new.pod_management_policy)
    return old


def _hangs(player: Player, transition: Transition, spare_names: int) -> dict[str, Hang]:
    placements = [Placement(Source.WORST), Placement(Source.WORST, 1)]
    if player.cluster.present.has_placement:
        placements = [Placement(Source.REAL)]
    found: dict[str, Hang] = {}
    for placement in placements:
        for name, hang in _played(player.deployed(placement, (), spare_names), transition):
            if name not in found or found[name].was_broken:
                found[name] = hang
    return found


def _played(world: World, transition: Transition) -> Iterator[tuple[str, Hang]]:
    """Pods that cannot start with or without the fix have a finding of their own, and say nothing about it."""
    world.follow(map(EventStep(action=faults.start_node).on, transition.added_nodes))
    broken = workloads_lacking_pods(world.state, world.workload_of)
    (script,) = CHANGE.scripts(world.cluster.site)
    world.play(CHANGE, script, {}).require_end()
    for name in sorted(workloads_lacking_pods(world.state, world.workload_of) & transition.restarted):
        part = world.part([name])
        why, refusal = why_pending(part) or why_locked_out(part) or why_not_ready(part), why_unscheduled(part)
        if why and why.kind is not Why.FAILING_NOW and name not in world.cluster.unstartable:
            is_for_a_volume = refusal is not None and "volumes" in refusal.data
            yield name, Hang(why=why, was_broken=name in broken, is_for_a_volume=is_for_a_volume)


Update = Callable[[Application], Mapping[str, Hang]]
"""Gives `hangs_of` for the update to a fixed version of an application."""


def update_in(cluster: DrilledCluster, running: Application) -> Update:
    """The update of one application of a cluster."""
    return lambda fixed: hangs_of(
        cluster, cluster.with_applications(fixed if each is running else each for each in cluster.applications)
    )


def update_ends(fixed: Application, name: str, update: Update) -> bool:
    """Whether a workload is known to get its new pods."""
    try:
        return name not in update(fixed)
    except LimitError:
        return False


def completed(fix: Fix, application: Application, name: str, update: Update) -> Fix | None:
    """A fix with the further change or the caution that its update needs; None if the update hangs all the same."""
    fixed = patched(application, name, fix)
    if fixed is None:
        return None
    try:
        hang = update(fixed).get(name)
    except LimitError:
        return None
    if hang is None:
        return fix
    if hang.was_broken:
        return attrs.evolve(fix, may_leave_old_pods=True)
    for make in FURTHER_FIXES:
        further = make(target_of(fixed, name))
        both = further and together(fix, further)
        if both and (changed := patched(application, name, both)) and update_ends(changed, name, update):
            return both
    if hang.is_for_a_volume and fix.condition in ("", VOLUMES_APART):
        return attrs.evolve(fix, condition=VOLUMES_APART)
    return None
