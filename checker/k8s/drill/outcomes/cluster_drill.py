"""Drills a cluster: chooses the placements, plays the events, and merges the outcomes for each Service."""

from collections.abc import Iterable, Mapping, Sequence

import attrs

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.invented import Invented
from clusterproof.checker.k8s.cluster.present.record import Eviction
from clusterproof.checker.k8s.drill.model.outcome import WITH_SIZES, Origin, Outcome, Placement, ServiceResult, Source
from clusterproof.checker.k8s.drill.outcomes.merging import INTERRUPTED, Merging
from clusterproof.checker.k8s.drill.outcomes.player import Assignment, Player, earlier_events
from clusterproof.checker.k8s.drill.outcomes.twins import independent_applications
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.subjects import all_subjects, subjects_of
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Event, Kind
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.setup.workloads import full_name

MAX_DRAWN = 20
FIRST_DRAWN = 2
"""The number of random placements at first. More are drawn only if outcomes differ or capacity is short."""
MIN_DRAWN = 3
"""Fewer random placements are too few to estimate a likelihood."""
DRAWN_SIZE_BUDGET = 600
"""The limit on pods and nodes, summed over the random placements. The cost of a placement grows with both."""
SEED_STRIDE = 100_000

_PLACEMENT_INDEPENDENT = frozenset({Kind.CRASH, Kind.CONTROL_PLANE, Kind.BAD_RELEASE})
"""The outcome of these events does not depend on the placement, unless workloads are coupled."""


@frozen(kw_only=True)
class ClusterResult:
    """The outcome of every event for each Service."""

    rows: Mapping[str, ServiceResult]
    drawn: int = 0
    """The number of random placements that were tried."""
    evictions: Sequence[Eviction] = ()


@frozen(eq=False)
class Drill:
    """The events to play on a cluster, in which placements, and where."""

    events: Sequence[Event]
    runner: Runner
    seed: int = 0
    placements: int | None = None
    """The number of random placements. None: it depends on the size of the cluster and on the first outcomes."""

    def run(self, player: Player) -> ClusterResult:
        """Drill the cluster of a player. Raises KeyboardInterrupt if Ctrl-C precedes all results."""
        cluster = player.cluster
        played = Merging(cluster, [event.name for event in self.events])
        chosen, first, max_drawn = _placements(cluster, self.placements)
        if player.ignores_sizes and not (first or cluster.present.is_only_placement):  # random ones have the sizes
            chosen.append(WITH_SIZES)
        drawn = [Placement(Source.RANDOM, self.seed * SEED_STRIDE + number) for number in range(max_drawn)]
        with immediate_interrupts():
            player.prepare(chosen[0])
        self._play(player, [*chosen, *drawn[:first]], played)
        if self.runner.interrupted and not played.found:
            raise KeyboardInterrupt
        rows = played.rows()
        disagree = any(_disagrees(row, row.own.outcomes) for row in rows.values())
        if drawn[first:] and (disagree or not cluster.has_ample_capacity):
            settled = _settled_applications(cluster, rows)
            without = tuple(full_name(each) for one in settled for each in one.workloads)
            self._play(player, [attrs.evolve(each, without=without) for each in drawn[first:]], played)
            rows = played.rows() | {each.name: rows[each.name] for each in all_subjects(settled)}
        count = sum(each.placement.source is Source.RANDOM for each in played.found)
        evictions = [each for result in played.found for each in result.evictions]
        return ClusterResult(rows=rows, drawn=count, evictions=evictions)

    def _play(self, player: Player, placements: Sequence[Placement], into: Merging) -> None:
        tasks = [each for placement in placements for each in _assignments(player.cluster, into.events, placement)]
        results = dict(self.runner.results(player.play, tasks, "simulations"))
        into.missing.update(name for each in tasks if each not in results for name in each.wanted)
        for result in results.values():
            into.add(result)

    def rows(self, cluster: DrilledCluster) -> Mapping[str, ServiceResult] | None:
        """The rows of a variant of the cluster; None after Ctrl-C, which the result then reports."""
        try:
            with immediate_interrupts():
                rows = None if self.runner.interrupted else self.run(Player(cluster)).rows
        except KeyboardInterrupt:
            self.runner.interrupted = True
        return None if self.runner.interrupted else rows


def _disagrees(row: ServiceResult, events: Iterable[str]) -> bool:
    """Whether an outage in one of these events may depend on the placement."""
    facts = (fact for each in events for fact in row.own.outcomes[each].facts)
    return any(each.likelihood or (each.stuck and each.needs_bad_luck) for each in facts)


def _settled_applications(cluster: DrilledCluster, rows: Mapping[str, ServiceResult]) -> list[Application]:
    """Those that further placements can leave out, because they agree so far and have no effect on the others.

    A drain waits for the pods of all applications. So such placements do not judge drains, and keep what blocks one.
    """
    has_sizes = any(node.allocatable for node in cluster.topology.nodes)  # then all pods change the scores
    if has_sizes or any(_disagrees(row, filter(_has_a_drain, row.own.outcomes)) for row in rows.values()):
        return []

    def is_settled(row: ServiceResult) -> bool:
        return not (_disagrees(row, row.own.outcomes) or any(each.stuck for each in row.own.outcomes.values()))

    independent = independent_applications(cluster)
    return [one for one in independent if all(is_settled(rows[each.name]) for each in subjects_of(one))]


def _has_a_drain(event: str) -> bool:
    return Kind.DRAIN in BY_NAME[event].kinds


def _placements(cluster: DrilledCluster, wanted: int | None) -> tuple[list[Placement], int, int]:
    """Return the placements that are not random, the first number of random ones, and their maximum number."""
    varies = cluster.is_coupled or any(each.pods not in (1, None) for each in all_subjects(cluster.applications))
    affordable = _affordable(cluster) if varies else 0
    if cluster.present.is_only_placement:
        return [Placement(Source.REAL)], 0, 0
    chosen = [*([Placement(Source.REAL)] if cluster.present.has_placement else []), Placement(Source.WORST)]
    if cluster.is_coupled or affordable:
        chosen.append(Placement(Source.WORST, 1))
    if wanted is not None:
        return chosen, wanted, wanted
    return chosen, min(FIRST_DRAWN, affordable), affordable


def _affordable(cluster: DrilledCluster) -> int:
    """The number of random placements that fit into the budget."""
    size = (cluster.pods + len(cluster.topology.nodes)) * (2 if cluster.is_coupled else 1)  # no strike is skipped
    return min(DRAWN_SIZE_BUDGET // size, MAX_DRAWN) if DRAWN_SIZE_BUDGET // size >= MIN_DRAWN else 0


def _assignments(cluster: DrilledCluster, events: Sequence[str], placement: Placement) -> list[Assignment]:
    """Divide a placement into tasks: one for each first event if every strike is played, otherwise a single one."""
    is_first = placement.is_first
    is_all = is_first or cluster.is_coupled
    wanted = [name for name in events if is_all or not BY_NAME[name].kinds <= _PLACEMENT_INDEPENDENT]
    wanted = [name for name in wanted if is_first or not BY_NAME[name].compared_with]
    wanted = [name for name in wanted if not (placement.without and _has_a_drain(name))]
    served = {
        event.name: frozenset(name for name in wanted if event.name in (name, *earlier_events(BY_NAME[name])))
        for event in BY_NAME.values()
        if not event.after
    }
    first = [name for name in served if served[name]]
    first.sort(key=lambda name: bool(BY_NAME[name].also_after))  # the longest come first
    parts = [[name] for name in first] if is_first else [first]
    return [
        Assignment(placement=placement, first=tuple(part), wanted=frozenset().union(*(served[name] for name in part)))
        for part in parts
        if part
    ]


def with_scenes(player: Player, rows: Mapping[str, ServiceResult], runner: Runner) -> dict[str, ServiceResult]:
    """Add pictures to every outcome in which requests fail or the event does not end."""
    runs: dict[Origin, dict[str, Outcome]] = {}
    for row in rows.values():
        for outcome in row.outcomes.values() if row.broken is None else ():
            if outcome.origin is not None and (outcome.partly_seconds or outcome.stuck):
                runs.setdefault(outcome.origin, {})[row.name] = outcome
    tasks = sorted(runs.items(), key=lambda each: repr(each[0]))
    found = dict(rows)
    for (origin, _), scenes in runner.results(player.scenes, tasks, "pictures"):
        event = origin.event
        for name, own in scenes.items():
            outcome = attrs.evolve(found[name].outcomes[event], scenes=own)
            found[name] = attrs.evolve(found[name], outcomes={**found[name].outcomes, event: outcome})
    return found


def with_feared(cluster: DrilledCluster, rows: Mapping[str, ServiceResult], drill: Drill) -> dict[str, ServiceResult]:
    """Set `Outcome.feared` by drilling the applications that use an invented fact again, with its likely value."""
    found = dict(rows)
    affected = tuple(one for one in cluster.applications if any(map(cluster.invented.of, one.workloads)))
    worst = attrs.evolve(drill, placements=drill.placements or 0)  # random ones would only tell how often
    likely = worst.rows(attrs.evolve(cluster, applications=affected, invented=Invented())) if affected else {}
    if likely is None:  # after Ctrl-C; the likely value may cause an outage in any of these cells
        for name in (row.name for row in all_subjects(affected)):
            outcomes = {event: each if each.is_outage else INTERRUPTED for event, each in rows[name].outcomes.items()}
            found[name] = attrs.evolve(rows[name], outcomes=outcomes)
        return found
    for name, other in likely.items():
        outcomes = {event: _compared(each, other.outcomes[event]) for event, each in rows[name].outcomes.items()}
        found[name] = attrs.evolve(rows[name], outcomes=outcomes)
    return found


def _compared(certain: Outcome, likely: Outcome) -> Outcome:
    is_worse = likely.seconds > certain.seconds or (likely.stuck is not None and certain.stuck is None)
    return attrs.evolve(certain, feared=likely) if likely.is_outage and is_worse else certain
