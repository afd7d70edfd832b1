"""Evicts the pods of some nodes in turns, and replaces them, until all have left or nothing changes.

There is no clock here. kubectl evicts all that it may, and replacements become ready only when it has to wait.
The loop follows evictPods in kubectl/pkg/drain/drain.go. The model has its own, because it works on templates.
"""

from collections.abc import Collection, Iterator, Sequence
from http import HTTPStatus

import attrs

from clusterproof.checker.k8s.cluster.present import new_pods
from clusterproof.checker.k8s.cluster.present.admission import admission
from clusterproof.checker.k8s.cluster.present.budgets import LiveBudget
from clusterproof.checker.k8s.cluster.present.factors import Factor, Obstacle, conditions_among, obstacles_among
from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.checker.k8s.drill.drain.placement import Placer
from clusterproof.checker.k8s.drill.drain.records import Replacement, Treatment
from clusterproof.checker.k8s.drill.drain.stopping import job_outcome, long_grace_period, treatment_of
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.decisions.eviction import Handling, evict
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.decisions.webhooks import CHARGE, EVICT
from clusterproof.wording import series


@frozen
class Attempt:
    """The latest attempt to replace a pod."""

    new: PlacedPod
    result: Replacement
    doubts: tuple[Factor, ...]
    victims: Sequence[LivePod] = ()


class Evictions:
    """One drain of a snapshot, which it changes.

    first: the pods that get the first evictions which their budgets allow.
    is_reversed: whether pods and nodes are taken from the end where their order is open.
    """

    def __init__(
        self, cluster: Snapshot, nodes: Sequence[str], first: Collection[Ref] = (), *, is_reversed: bool = False
    ) -> None:
        self.cluster = cluster
        self.placer = Placer(cluster, nodes, takes_last=is_reversed)
        self.pods = [each for each in cluster.all_pods() if each.status.node in nodes]
        self.budgets = self._budgets()
        self.leaving = [each for each in self.pods if treatment_of(cluster, each.status)[0] is Treatment.EVICTS]
        self.first_answers = {each: self._answer(each)[0] for each in self.leaving}
        self.endpoints = {ref: cluster.endpoints(each) for ref, each in cluster.services.items()}
        """Those of each Service before the drain."""
        self.turns: dict[LivePod, int] = {}
        self.refusals: dict[LivePod, Factor] = {}
        """Why each pod was refused last. It may have left later."""
        self.attempts: dict[LivePod, Attempt] = {}
        self.recovered: list[LivePod] = []
        """The unhealthy pods that were taken to become healthy while kubectl waited."""
        self.emptied: set[Ref] = set()
        """The Services that had no ready pod at some time."""
        self.awaited: set[Ref] = set()
        """The workloads without whose new pods a budget would have refused an eviction."""
        self._replacements: set[LivePod] = set()
        self._unreplaced: list[LivePod] = []
        in_order = self.leaving[::-1] if is_reversed else [*self.leaving]
        in_order.sort(key=lambda each: (not each.is_healthy, each.ref not in first))
        for node in nodes:
            self._drain([each for each in in_order if each.status.node == node])
        while self._replace() or (self._unreplaced and self._recover()):
            pass

    def _budgets(self) -> dict[LivePod, list[LiveBudget]]:
        found: dict[LivePod, list[LiveBudget]] = {each: [] for each in self.pods}
        for budget in self.cluster.manifests.pod_disruption_budgets:
            near = (each for each in self.pods if each.status.namespace == budget.metadata.namespace)
            selected = [each for each in near if matches(budget.selector, each.status.labels)]
            if selected:
                live = LiveBudget(budget, self.cluster)
                for pod in selected:
                    found[pod].append(live)
        return found

    def admission_of(self, pod: LivePod) -> Iterator[Factor]:
        """What webhooks and policies say to the eviction of a pod now. The API server also writes to its budget."""
        yield from admission(self.cluster, EVICT, pod.status.namespace, {})
        for budget in self.budgets[pod] if pod.is_healthy else ():
            yield from admission(self.cluster, CHARGE, pod.status.namespace, budget.labels)

    def _answer(self, pod: LivePod) -> tuple[int, Factor | None]:
        """The HTTP status of an eviction now, and why it is refused."""
        status = pod.status
        if refusals := obstacles_among(self.admission_of(pod)):
            return HTTPStatus.INTERNAL_SERVER_ERROR, refusals[0]
        budgets = self.budgets[pod]
        decision = evict(status.phase, pod.is_healthy, status.is_terminating, [each.view() for each in budgets])
        if decision.outcome is not Handling.REFUSE:
            return HTTPStatus.CREATED, None
        if len(budgets) > 1:
            names = series(each.ref.name for each in budgets)
            return decision.code, Factor(Obstacle.SEVERAL_BUDGETS, budgets[0].ref, names)
        return decision.code, Factor(Obstacle.BUDGET, budgets[0].ref, budgets[0].refusal())

    def _drain(self, waiting: Sequence[LivePod]) -> None:
        """Drain one node. If it hangs, the next node still gets an answer."""
        while True:
            turn = max(self.turns.values(), default=0) + 1
            for pod in waiting:
                if refusal := self._answer(pod)[1]:
                    self.refusals[pod] = refusal
                else:
                    self.turns[pod] = turn
                    self.awaited.update(each.workload for each in self._needed_replacements(pod))
                    self._remove(pod)
            waiting = [each for each in waiting if each not in self.turns]
            if not waiting or not (self._replace() or self._recover()):
                return

    def _needed_replacements(self, pod: LivePod) -> Iterator[LivePod]:
        """The new pods on which an eviction rests. They may have started while kubectl waited for another budget."""
        for budget in self.budgets[pod]:
            view = budget.view(without=self._replacements)
            if evict(pod.status.phase, pod.is_healthy, pod.status.is_terminating, [view]).outcome is Handling.REFUSE:
                yield from (each for each in budget.pods() if each in self._replacements and each.is_healthy)

    def _remove(self, pod: LivePod) -> None:
        cluster = self.cluster
        near = cluster.pods[pod.status.namespace]
        if pod not in near:  # it was preempted
            return
        near.remove(pod)
        if new_pods.is_replaced(pod) and not obstacles_among(job_outcome(cluster, pod, self.leaving)):
            self._unreplaced.append(pod)
        served = (ref for ref, endpoints in self.endpoints.items() if pod in endpoints)
        self.emptied.update(ref for ref in served if not cluster.endpoints(cluster.services[ref]))

    def _recover(self) -> bool:
        """Let the pods become healthy that are on their way. Return whether there were any."""
        pods = [each for each in self.cluster.all_pods() if self.cluster.may_recover(each)]
        pods = [each for each in pods if each.placed.node == each.status.node]  # not their failing replacements
        for pod in pods:
            pod.is_healthy = True
        self.recovered += pods
        return bool(pods)

    def _replace(self) -> bool:
        """Make the missing replacements, and return whether one got a node. Those without a budget take room first."""
        missing = sorted(self._unreplaced, key=lambda each: bool(self.budgets.get(each)))
        for pod in missing:
            self.attempts[pod] = self._attempt(pod)
            if self.attempts[pod].result.node:
                self._unreplaced.remove(pod)
        return any(self.attempts[pod].result.node for pod in missing)

    def _attempt(self, pod: LivePod) -> Attempt:
        cluster = self.cluster
        made = new_pods.new_pod(cluster, pod)
        new = new_pods.unplaced(pod, made)
        factors = [*new_pods.creation(cluster, pod, made, new), *self.placer.unknown_volumes(new)]
        place = next(iter(obstacles_among(factors)), None) or self.placer.place(pod, new)
        if isinstance(place, Factor):
            return Attempt(new, Replacement(obstacle=place), conditions_among(factors))
        factors += place.doubts
        for victim in place.victims:
            self._remove(victim)
            factors += long_grace_period(cluster, victim)
        factors += new_pods.readiness(cluster, pod, new)
        factors += new_pods.gates(pod, made)
        obstacle = next(iter(obstacles_among(factors)), None)
        placed = attrs.evolve(new, node=place.node)
        replacement = attrs.evolve(pod, placed=placed, is_healthy=obstacle is None)
        cluster.pods[new.namespace].append(replacement)
        self._replacements.add(replacement)
        result = Replacement(node=place.node, obstacle=obstacle, preempts=tuple(each.ref for each in place.victims))
        return Attempt(new, result, conditions_among(factors), place.victims)

    def unreplaced(self) -> set[Ref]:
        """The evicted pods whose place in a budget no healthy pod takes."""
        found = set()
        for pod in self.turns:
            attempt = self.attempts.get(pod)
            for budget in self.budgets[pod]:
                if not attempt or attempt.result.obstacle or not budget.selects(pod.ref.namespace, attempt.new.labels):
                    found.add(pod.ref)
        return found
