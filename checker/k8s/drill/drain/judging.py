"""Joins the records of the pods with the simulation. Where the two differ, the worse answer counts."""

from collections.abc import Callable, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.dumped_pods import as_described, as_other_pods, with_other_pods
from clusterproof.checker.k8s.cluster.present.admission import admission
from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor, conditions_among, obstacles_among
from clusterproof.checker.k8s.cluster.present.snapshot import Snapshot
from clusterproof.checker.k8s.drill.drain import unknowns
from clusterproof.checker.k8s.drill.drain.accounting import awaited_workloads, outages_of, record_of
from clusterproof.checker.k8s.drill.drain.evictions import Evictions
from clusterproof.checker.k8s.drill.drain.records import Drain, Hang, Outage, PodRecord, Treatment
from clusterproof.checker.k8s.drill.drain.simulation import SimulatedDrain, simulate_drain
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.webhooks import CORDON


def judge_drain(nodes: Sequence[str], snapshot: Callable[[], Snapshot], player: Player) -> Drain:
    """What one `kubectl drain` of some nodes does. snapshot: returns the cluster as it is before the drain."""
    cluster = snapshot()
    drained = (each for each in cluster.topology.nodes if each.name in nodes and not each.unschedulable)
    cordon = [factor for node in drained for factor in admission(cluster, CORDON, "", node.labels)]
    run = _unluckiest(nodes, snapshot)
    simulated = simulate_drain(_with_preempted_room(player, run), nodes)
    records = _with_simulated_hangs([record_of(run, each) for each in run.pods], simulated)
    there = (Ref("Pod", each.name, each.namespace) for each in cluster.status.pods if each.node in nodes)
    assert sorted(there) == sorted(each.pod for each in records), "every pod on the nodes has one record"
    factors = [*cordon, *unknowns.unknowns_of(cluster, has_nodes=player.cluster.labels_known)]
    factors += _not_simulated(cluster, records, simulated)
    drain = Drain(
        nodes=tuple(nodes),
        pods=records,
        outages=_outages(run, records, simulated),
        errors={
            row.name: each.partly_seconds for row, each in simulated.rows if each.partly_seconds and not each.seconds
        },
        waits_for=awaited_workloads(run),
        cordon=obstacles_among(factors),
        unknowns=conditions_among(factors),
        assumed_absent=unknowns.assumed_absent(cluster),
        only_namespace=unknowns.only_namespace(cluster),
    )
    return drain if drain.hangs else attrs.evolve(drain, seconds=simulated.seconds)


def _unluckiest(nodes: Sequence[str], snapshot: Callable[[], Snapshot]) -> Evictions:
    """kubectl evicts in parallel, so the order is open. Of up to three orders, take that in which most pods stay."""
    runs = [Evictions(snapshot(), nodes)]
    if runs[0].refusals:
        runs.append(Evictions(snapshot(), nodes, is_reversed=True))
        if unreplaced := runs[0].unreplaced():
            runs.append(Evictions(snapshot(), nodes, first=unreplaced))
    return min(runs, key=lambda each: len(each.turns))


def _with_preempted_room(player: Player, run: Evictions) -> Player:
    """The simulator cannot preempt a pod that it knows only as missing capacity, so its nodes get that back."""
    cluster = player.cluster
    gone: list[PodStatus] = []
    for pod, attempt in run.attempts.items():
        if real := run.cluster.real(pod):
            outside = (each.status for each in attempt.victims if run.cluster.real(each) is None)
            gone += (each for each in outside if each.priority < real.spec.priority)
    if not gone:
        return player
    staying = [(node.name, each) for node in cluster.topology.nodes for each in node.other_pods]
    for each in filter(staying.__contains__, as_other_pods(gone)):
        staying.remove(each)
    return Player(attrs.evolve(cluster, topology=with_other_pods(as_described(cluster.topology), staying)))


def _with_simulated_hangs(records: Sequence[PodRecord], simulated: SimulatedDrain) -> tuple[PodRecord, ...]:
    """Add the hangs that only the simulator sees, such as a replacement that waits for a Service which is down."""
    found = {each.pod: each for each in records}
    explained = {ref for each in records if each.hang for ref in (each.workload, *each.budgets)}
    for workload, factor in simulated.hangs.items():
        own = [each for each in records if each.workload == workload]
        if own and explained.isdisjoint((workload, factor.about)):
            last = max(own, key=lambda each: each.turn)
            # The simulator has guessed where a volume that was not read can be used.
            guesses = conditions_among(each for pod in own for each in pod.conditions if each.kind is Condition.VOLUME)
            found[last.pod] = attrs.evolve(last, hang=Hang(obstacle=factor, unless=guesses), turn=0, replacement=None)
    return tuple(found.values())


def _not_simulated(cluster: Snapshot, records: Sequence[PodRecord], simulated: SimulatedDrain) -> Iterator[Factor]:
    """A condition for each workload without a simulation, and for each hang that belongs to no pod of the dump."""
    struck = dict.fromkeys(each.workload for each in records if each.kubectl is Treatment.EVICTS)
    for workload in struck:
        if str(workload) in cluster.present.workloads and str(workload) not in simulated.workloads:
            yield Factor(Condition.NOT_SIMULATED, workload)
    for workload in simulated.hangs:
        if all(each.workload != workload for each in records):
            yield Factor(Condition.UNLISTED_PODS, workload)


def _outages(run: Evictions, records: Sequence[PodRecord], simulated: SimulatedDrain) -> tuple[Outage, ...]:
    """The longest first. The simulator knows better whether a gap has any length, and the records whether it ends."""
    found = {each.name: each for each in outages_of(run)}
    down = {row.name for row, outcome in simulated.rows if outcome.seconds}
    made = run.cluster.manifests.made
    stand_ins = {str(Ref(kind, name, space)) for (kind, space, name), maker in made.items() if maker.is_unknown}
    for row, outcome in simulated.rows:
        counted = found.pop(row.name, None)
        own = [each for each in records if str(each.workload) in row.workloads]
        evicted = tuple(each.pod for each in own if each.turn)
        needed = tuple(each for each in (*row.services, *outcome.fails_with) if each in down)
        # The simulator lacks a budget that selects no template, and evicts the pods that it holds.
        staying = (each for each in own if each.hang and not (each.turn or each.hang.unless))
        evicts_too_many = any(each.workload not in simulated.hangs for each in staying)
        is_held = any(each.hang for each in own) and (evicts_too_many or not evicted) and not (needed or counted)
        if counted is not None and counted.seconds == FOREVER:
            found[row.name] = counted
        elif outcome.seconds and not is_held:
            found[row.name] = Outage(
                name=row.name,
                seconds=outcome.seconds if stand_ins.isdisjoint(row.workloads) else None,
                objects=(*row.services, *row.workloads),
                pods=evicted,
                fails_with=needed,
            )
    return tuple(sorted(found.values(), key=lambda each: -(each.seconds or FOREVER)))
