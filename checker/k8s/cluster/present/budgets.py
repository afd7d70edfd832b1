"""PodDisruptionBudgets during a drain: their real status, changed by the pods that leave and arrive."""

from collections.abc import Collection, Iterator

from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.status import BudgetStatus, PodStatus
from clusterproof.models.kubernetes.decisions.disruption import CoveredPod, NoScaleError, disruptions_allowed, sync_pdb
from clusterproof.models.kubernetes.decisions.eviction import BudgetView
from clusterproof.models.kubernetes.explain.budget_refusals import why_no_eviction
from clusterproof.models.kubernetes.manifests.stored import WORKLOADS
from clusterproof.models.kubernetes.setup.workloads import replicas_of


class LiveBudget:
    """One budget. It has to be made before any pod leaves."""

    def __init__(self, budget: api.PodDisruptionBudget, cluster: Snapshot) -> None:
        self.ref = Ref.to(budget)
        self.labels = budget.metadata.labels
        self.is_guessed = False
        """Whether its status is outdated, or was computed without the real number of replicas."""
        self._budget = budget
        self._cluster = cluster
        self._first_pods = self.pods()
        status = cluster.status.budgets.get((self.ref.namespace, self.ref.name))
        if status is not None and not status.is_observed:
            self.is_guessed = True
        self._status = status if status is not None and status.is_observed else self._computed_status()
        # Where the status and the pods disagree, the worse reading counts, unless the dump lacks pods.
        self._unseen = self._status.healthy - sum(each.is_healthy for each in self._first_pods)
        if not any(real.unlisted for real in filter(None, map(cluster.real, self._first_pods))):
            self._unseen = min(self._unseen, 0)

    def _computed_status(self) -> BudgetStatus:
        """The status that the disruption controller would write."""
        budget = self._budget
        needs_scale = budget.max_unavailable is not None or isinstance(budget.min_available, str)
        scales: dict[str, int] = {}
        covered = []
        for pod in self._first_pods:
            controller = str(pod.workload) if pod.status.controller else None
            covered.append(CoveredPod(name=pod.status.name, ready=pod.is_healthy, controller=controller))
            if controller is None or not needs_scale or pod.workload.kind in ("DaemonSet", "Job", "Node"):
                continue
            if workload := self._cluster.workloads.get(pod.workload):
                real = self._cluster.real(pod)
                scales[controller] = real.wanted if real else replicas_of(workload) or 0
            else:
                scales[controller] = len(self._cluster.siblings(pod))
                self.is_guessed = True
        try:
            synced = sync_pdb(budget.min_available, budget.max_unavailable, covered, scales, {})
        except NoScaleError as error:
            return BudgetStatus(allowed=0, healthy=0, needed=0, expected=0, failure=str(error))
        return BudgetStatus(
            allowed=synced.disruptions_allowed,
            healthy=synced.current_healthy,
            needed=synced.desired_healthy,
            expected=synced.expected_pods,
        )

    @property
    def has_failed(self) -> bool:
        """Whether its controller cannot count its pods."""
        return bool(self._status.failure)

    def needs_every_pod(self) -> bool:
        """Whether it would allow no eviction even if its workloads had all their pods, and these were healthy."""
        real = {each.workload: self._cluster.real(each) for each in self._first_pods}
        wanted = sum(each.wanted for each in real.values() if each and all(map(self._covers, each.pods)))
        return self._status.needed >= max(self._status.expected, wanted)

    def _covers(self, pod: PodStatus) -> bool:
        return self.selects(pod.namespace, pod.labels)

    def selects(self, namespace: str, labels: api.Labels) -> bool:
        """Whether it selects a pod with these labels."""
        return namespace == self.ref.namespace and matches(self._budget.selector, labels)

    def pods(self) -> list[LivePod]:
        """The pods that it selects now."""
        near = self._cluster.pods.get(self.ref.namespace, ())
        return [each for each in near if matches(self._budget.selector, each.placed.labels)]

    def view(self, without: Collection[LivePod] = ()) -> BudgetView:
        """What the API server reads of it now. A controller that cannot count the pods leaves the status as it is."""
        status = self._status
        counted = sum(each.is_healthy for each in self.pods() if each not in without)
        healthy = status.healthy if status.failure else counted + self._unseen
        is_closed = bool(status.failure) or (status.allowed <= 0 and status.healthy > status.needed)
        return BudgetView(
            disruptions_allowed=0 if is_closed else disruptions_allowed(status.expected, healthy, status.needed),
            current_healthy=healthy,
            desired_healthy=status.needed,
            unhealthy_pod_eviction_policy=self._budget.unhealthy_pod_eviction_policy,
        )

    def refusal(self) -> str:
        """Why it refuses an eviction now."""
        view = self.view()
        return self._status.failure or "it " + why_no_eviction(
            self._budget, healthy=view.current_healthy, needed=view.desired_healthy, expected=self._status.expected
        )

    def operators(self) -> Iterator[str]:
        """The operator that manages it: its owner or, as with Longhorn, that of the pod after which it is named."""
        owners = [self._cluster.status.budget_owners.get((self.ref.namespace, self.ref.name))]
        owners += (each.status.controller for each in self._first_pods if each.status.name == self.ref.name)
        for kind, name in filter(None, owners):
            if kind not in WORKLOADS:
                yield f"{kind}/{name}"
