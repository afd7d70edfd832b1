"""Turns the outages that need an assumed kind of disk, or nodes without a size, into questions.

Their events are played again with other values. What is gone under one of them moves to `Outcome.feared`, and fails
nothing. An outage stays if a replay has no answer, or is interrupted.
"""

from collections.abc import Collection, Iterator, Mapping

import attrs

from clusterproof.checker.k8s.cluster.assumed_storage import assumed_disks
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.story import Premise
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import Drill
from clusterproof.checker.k8s.drill.outcomes.excuses import with_excuses
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.events.catalogue import BY_NAME, CHANGE
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.storage import VolumeKind
from clusterproof.models.kubernetes.setup.workloads import full_name

OTHER_DISKS: tuple[VolumeKind, ...] = ("shared", "local")
"""The kinds that restrict a pod least and most. The drill itself assumes a zonal disk."""
NODE_SIZE = {"cpu": 8_000, "memory": 32 * 2**30}
SIZE_FACTORS = (1, 2, 4, 8)
"""A replay takes the smallest of these multiples on which no pod ever waits for capacity."""

Rows = Mapping[str, ServiceResult]


@frozen
class _Variant:
    """The cluster with another value for an assumed fact, and the workloads to which that fact matters."""

    premise: Premise
    cluster: DrilledCluster
    workloads: frozenset[str]


def with_questions(cluster: DrilledCluster, rows: Rows, drill: Drill) -> dict[str, ServiceResult]:
    """The rows in which only those outages count that remain under all values of the assumed facts."""
    found = dict(rows)
    for variant in (*_other_disks(cluster), *_sized_nodes(cluster)):
        found |= _replayed(variant, found, drill)
    return found


def _other_disks(cluster: DrilledCluster) -> Iterator[_Variant]:
    users = (each for each in cluster.site.workloads if assumed_disks(each, cluster.manifests, cluster.topology))
    names = frozenset(map(full_name, users))
    for kind in OTHER_DISKS:
        topology = attrs.evolve(cluster.topology, unknown_storage=kind)
        yield _Variant(Premise.DISK, attrs.evolve(cluster, topology=topology), names)


def _sized_nodes(cluster: DrilledCluster) -> Iterator[_Variant]:
    """The scheduler prefers the emptier node, but only if nodes have a size."""
    nodes = cluster.topology.nodes
    if cluster.present.has_placement or any(NODE_SIZE.keys() & node.allocatable.keys() for node in nodes):
        return
    for factor in SIZE_FACTORS:
        size = {name: factor * amount for name, amount in NODE_SIZE.items()}
        larger = tuple(attrs.evolve(node, allocatable={**node.allocatable, **size}) for node in nodes)
        sized = attrs.evolve(cluster, topology=attrs.evolve(cluster.topology, nodes=larger))
        if sized.has_ample_capacity:
            if not Player(sized).ignores_sizes:  # otherwise its worst placements are those that were played
                yield _Variant(Premise.SIZE, sized, frozenset(map(full_name, cluster.site.workloads)))
            return


def _may_need(premise: Premise, row: ServiceResult, event: str) -> bool:
    """Whether another value may end an outage. It saves the replays of those that none can."""
    cell = row.outcomes[event]
    if row.broken:
        return premise is Premise.DISK
    if cell.stuck and premise is Premise.DISK:
        return True
    if not cell.seconds:
        return False
    if BY_NAME[event].strikes != "all":
        return cell.needs_pods_together
    if premise is Premise.SIZE:
        return row.pods != 1 and BY_NAME[event].release == "none"
    return row.pods != 1 or not row.takes_requests


def _replayed(variant: _Variant, rows: Rows, drill: Drill) -> Rows:
    """The rows that a variant changes."""
    own = [row.own for row in rows.values() if not variant.workloads.isdisjoint(row.workloads)]
    doubted = [(row, event) for row in own for event in row.outcomes if _may_need(variant.premise, row, event)]
    other: Rows = {}
    for placements in dict.fromkeys((0, drill.placements)):  # most outages show in the worst placements already
        events = [each for each in drill.events if any(each.name == event for _, event in doubted)]
        if not events:
            return {}
        other = attrs.evolve(drill, events=events, placements=placements).rows(variant.cluster) or {}
        doubted = [(row, event) for row, event in doubted if other and _is_milder(other[row.name].own, row, event)]
    changed = {}
    for name, row in rows.items():
        called = {name, *variant.cluster.calls.of.get(name, ())}
        if names := {e for each, e in doubted if each.name in called or each.name in row.outcomes[e].fails_with}:
            changed[name] = _questioned(row, other[name], names, variant.premise)
    return changed


def _is_milder(other: ServiceResult, row: ServiceResult, event: str) -> bool:
    """Whether a replay lacks an outage or a stuck event of a row, and has no other one in its place."""
    cell, replay = row.outcomes[event], other.outcomes[event]
    if other.broken or row.broken:
        return not other.broken
    if replay.unknown or not replay.is_possible or (other.lacks and not row.lacks):
        return False
    if event == CHANGE.name and _harms(cell) == {"stuck"} and not replay.stuck:
        return replay.seconds < FOREVER  # a change is not blamed for the short outage of an ordinary rollout
    return _harms(replay) < _harms(cell)


def _harms(cell: Outcome) -> set[str]:
    return {name for name, harm in (("down", cell.seconds), ("stuck", cell.stuck)) if harm}


def _questioned(row: ServiceResult, other: ServiceResult, events: Collection[str], premise: Premise) -> ServiceResult:
    outcomes = dict(row.outcomes)
    for event in (each for each in events if _is_milder(other, row, each)):
        cell, certain = row.outcomes[event], other.outcomes[event]
        if certain.seconds and not row.broken:  # only the stuck event is in doubt
            certain = attrs.evolve(cell, stuck=None)
        else:  # its run cannot be played again in the drilled cluster
            certain = attrs.evolve(certain, origin=None)
        outcomes[event] = attrs.evolve(certain, feared=cell.shown, feared_if=premise)
    own = row.without_calls and _questioned(row.own, other.own, events, premise)
    is_mended = not other.broken and len(events) == len(outcomes)
    return with_excuses(
        attrs.evolve(row, outcomes=outcomes, without_calls=own, broken=None if is_mended else row.broken)
    )
