"""Tries the fixes of the drill against overlaps, and finds what they cost."""

from collections.abc import Collection, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.nodes.assumed_size import workers_and_zones
from clusterproof.checker.k8s.drill.fixes.causes import cause_of
from clusterproof.checker.k8s.drill.fixes.patching import patched
from clusterproof.checker.k8s.drill.fixes.rules import FIX_RULES, Reach
from clusterproof.checker.k8s.drill.fixes.search import effects_between, is_worse
from clusterproof.checker.k8s.drill.fixes.updates import completed, update_in
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import Drill
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.events.catalogue import BY_NAME, EVENTS, Event, Kind
from clusterproof.checker.k8s.overlaps.clusters import application_of, usable_workers, with_workers
from clusterproof.checker.k8s.overlaps.pairs import DRAIN, ROLLOUT
from clusterproof.checker.k8s.overlaps.result import Harm, TriedFix
from clusterproof.checker.k8s.overlaps.sweep import Sweep
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.versions import CHANGED_IN, Difference, has
from clusterproof.models.kubernetes.explain.catalogue import replicas
from clusterproof.models.kubernetes.setup.workloads import full_name

GATE: Difference = "MaxUnavailableStatefulSet"
VERSION_WITH_GATE = CHANGED_IN[GATE][-1]
_ZONE_EVENTS = tuple(each for each in EVENTS if each.kind is Kind.ZONE_LOSS)
"""Any fix that lets pods move may bring them into one zone, unless a rule forbids it. That is a cost, and no veto."""
_OTHER_EVENTS = tuple(each for each in EVENTS if not each.compared_with and each not in _ZONE_EVENTS)
_MORE_PODS = (replicas.more_pods, replicas.more_instances)


def candidates(sweep: Sweep, harms: Sequence[Harm]) -> Iterator[TriedFix]:
    """The changes that may help, the smallest first.

    OrderedReady is not among them. It passes every simulation, but a member that is ready only with its quorum would
    keep the others from ever starting: https://github.com/nats-io/k8s/issues/594
    """
    cluster = sweep.cluster
    kinds = {BY_NAME[event].kind for _, pair in harms for event in pair}
    rules = [rule for rule in FIX_RULES if rule.make not in _MORE_PODS and not kinds.isdisjoint(rule.helps)]
    workloads = dict.fromkeys(each for name, _ in harms for each in sweep.subjects[name].workloads)
    needed = [full_name(each) for one in cluster.applications[1:] for each in one.workloads]
    for name in (*workloads, *needed):
        application = application_of(cluster, name)
        if name in application.makers:
            continue
        for rule in rules:
            fix = rule.fix_for(application, name)
            fix = fix and completed(fix, application, name, update_in(cluster, application))
            if fix and (fixed := patched(application, name, fix)):
                yield TriedFix(
                    workload=name,
                    fix=fix,
                    cause=cause_of(fix, name, application, fixed),
                    cluster=cluster.with_applications(
                        fixed if each is application else each for each in cluster.applications
                    ),
                    needs_room=rule.reach is Reach.CAPACITY,
                )
        if any(pair == (ROLLOUT, DRAIN) for _, pair in harms):
            yield from _with_gate(cluster, name)


def _with_gate(cluster: DrilledCluster, name: str) -> Iterator[TriedFix]:
    workload = application_of(cluster, name).workload(name)
    is_parallel = isinstance(workload, api.StatefulSet) and workload.pod_management_policy == "Parallel"
    if is_parallel and not has(cluster.topology.kubernetes_version, GATE):
        newer = attrs.evolve(cluster, topology=cluster.topology.with_release(VERSION_WITH_GATE))
        yield TriedFix(workload=name, fix=None, cause="podManagementPolicy: Parallel", cluster=newer)


def tried(
    candidate: TriedFix, sweep: Sweep, single_events: SingleEvents, harms: Sequence[Harm], harmless: Collection[Harm]
) -> tuple[TriedFix, list[Harm]] | None:
    """The fix with its cost, and the harms that it ends; None if it ends none, or makes something worse."""
    fixed = Sweep(candidate.cluster, sweep.events, sweep.deadline)
    if fixed.unhealthy - sweep.unhealthy or not _ended(fixed, harms):
        return None
    name = candidate.workload
    workers = len(usable_workers(sweep.cluster, name))
    if single_events.get_worse(candidate, workers):
        if not workers or single_events.get_worse(candidate, workers + 1):
            return None
        larger = with_workers(candidate.cluster, name, workers + 1)
        candidate = attrs.evolve(candidate, cluster=larger, needs_workers=workers + 1)
        fixed = Sweep(larger, sweep.events, sweep.deadline)
    elif not sweep.cluster.background:
        fewest, _ = workers_and_zones(candidate.cluster.manifests, spare=0)
        if 0 < fewest < workers and single_events.get_worse(candidate, fewest):
            candidate = attrs.evolve(candidate, needs_workers=fewest + 1)
    ended = _ended(fixed, harms)
    if not ended or len(_ended(fixed, harmless)) < len(harmless):
        return None
    shares_zone = single_events.get_worse(candidate, max(workers, candidate.needs_workers), _ZONE_EVENTS)
    return attrs.evolve(candidate, may_share_zone=shares_zone), ended


def _ended(fixed: Sweep, harms: Collection[Harm]) -> list[Harm]:
    return [(name, pair) for name, pair in harms if not fixed.harmed(pair, [name])]


class SingleEvents:
    """Compares the drills of an application with and without fixes. The unchanged one is drilled once for each size."""

    def __init__(self, sweep: Sweep) -> None:
        self._sweep = sweep
        self._unchanged: dict[object, list[ServiceResult]] = {}

    def get_worse(self, candidate: TriedFix, workers: int, events: Sequence[Event] = _OTHER_EVENTS) -> bool:
        """Whether a fix makes the outcome of a single event worse, on some number of workers."""
        before, after = self._sweep.cluster, candidate.cluster
        if workers != len(usable_workers(before, candidate.workload)):
            before, after = (with_workers(each, candidate.workload, workers) for each in (before, after))
        key = candidate.workload, workers, tuple(each.name for each in events)
        if key not in self._unchanged:
            self._unchanged[key] = self._rows(before, events)
        return any(map(is_worse, effects_between(self._unchanged[key], self._rows(after, events))))

    def _rows(self, cluster: DrilledCluster, events: Sequence[Event]) -> list[ServiceResult]:
        runner = Runner(is_nested=True, progress=lambda *_: self._sweep.require_time())
        return [*Drill(events, runner, placements=0).run(Player(cluster)).rows.values()]
