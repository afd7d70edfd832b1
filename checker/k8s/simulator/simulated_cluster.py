"""A whole cluster in the simulator: the model's actions, with indexes for the scheduler and for kube-proxy."""

from collections.abc import Callable, Collection, Sequence
from functools import lru_cache
from typing import Any

import attrs

from clusterproof import Action, Map, System, evolve, unbounded
from clusterproof.checker.k8s.simulator.proxy_representatives import ProxyRepresentatives
from clusterproof.checker.k8s.simulator.scheduler_index import SchedulerIndex
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.simulator import Simulator
from clusterproof.checker.search.simulator.tasks import FOLLOWERS, Order, draw
from clusterproof.checker.search.simulator.traces import Rows
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.cluster import COMPONENTS, Scope
from clusterproof.models.kubernetes.components import (
    application,
    daemonset_controller,
    deployment_status_controller,
    endpointslice_controller,
    eviction_manager,
    kube_proxy,
    kubectl,
    load_balancers,
    node_lifecycle,
    pod_gc,
    quota_controller,
    scheduler,
)
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.explain.narration import NARRATION
from clusterproof.models.kubernetes.model import constants_of
from clusterproof.models.kubernetes.setup.constants.domains import domains_of
from clusterproof.models.kubernetes.setup.initial.empty_cluster import empty_cluster
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.records import hints_of_fields

FixedPod = PlacedPod
"""A pod in the background: it takes room and counts for affinity and spreading, and never moves."""

NEVER_PREEMPTED = 2**31
"""A priority above all that Kubernetes accepts."""


class SimulatedCluster(Simulator[Cluster]):
    """One execution of a cluster, which is empty at first. Each `do("apply")` applies the next manifests.

    Faults, repairs and user actions happen only through `do`, whatever the budgets of the scope say.

    eager: further actions that run as soon as they can. By default, pods that run to completion finish at once.
    indexed: False turns both indexes off, so that tests can compare the results.
    """

    def __init__(
        self,
        applied: Sequence[api.Manifests],
        topology: api.Topology,
        scope: Scope,
        background: Sequence[FixedPod] = (),
        *,
        eager: Collection[Action[Any]] = (application.complete,),
        indexed: bool = True,
    ) -> None:
        built = constants_of(applied, topology, scope, for_check=False)
        self.scope = attrs.evolve(built, background=tuple(background), has_trace=False)
        self.arrival: Callable[[PodId], Any] | None = None
        """A sort key for the waiting pods of one priority. Pods with None come last, in a seeded random order."""
        self.taint_order: Callable[[NodeId], Any] | None = None
        """The same for the unreachable nodes that wait for their taint."""
        self._index, self._representatives = SchedulerIndex(self.scope), ProxyRepresentatives(self.scope)
        self._draw = lru_cache(maxsize=2 * len(self.scope.neighbours) + len(self.scope.nodes))(draw)
        self._is_indexed, self._priorities = indexed, _priorities(self.scope)
        indexes = {"scheduler_index": self._index, "proxy_representatives": self._representatives} if indexed else {}
        first = empty_cluster(attrs.evolve(self.scope, **indexes))  # type: ignore[arg-type]
        actions = [action for component in COMPONENTS for action in component.actions]
        budgets = {action: unbounded for action in actions if action.fault}
        system = System(first, components=COMPONENTS, domains=domains_of(first), budgets=budgets, narration=NARRATION)
        constants = ["scope", *(name for name in hints_of_fields(Cluster) if isinstance(getattr(first, name), Map))]
        super().__init__(system, eager=eager, orders=self._orders(), constants=constants)
        self._index.follow(self)
        self._representatives.follow(self)
        self.settle()

    # ---------------------------------------------------------------- placing pods
    def fixed_pods(self, keep: Callable[[PodId], bool] = lambda _: True) -> list[FixedPod]:
        """The pods that are on nodes now, as the background of another simulation."""
        self._settle(self.steps, stage=FOLLOWERS)
        specs: dict[int, api.PodSpec] = {}
        kept = [pod for p, pod in self._index.pods().items() if keep(p)]
        for pod in kept:
            if id(pod.spec) not in specs:
                specs[id(pod.spec)] = attrs.evolve(pod.spec, priority=NEVER_PREEMPTED)
        return [attrs.evolve(pod, spec=specs[id(pod.spec)]) for pod in kept]

    def _orders(self) -> dict[Action[Any], Order]:
        """The order of actions within an instant.

        The scheduler runs after all pods of the instant exist. Actions that count many pods run last.
        """
        counting = (
            kubectl.finish_drain,
            pod_gc.quarantine,
            pod_gc.end_quarantine,
            eviction_manager.notice_shortage,
            quota_controller.count_lost_pods,
            daemonset_controller.delete_old_pod,
            daemonset_controller.create_new_pod,
            daemonset_controller.delete_revision,
            daemonset_controller.update_status,
        )
        return {
            node_lifecycle.taint_no_execute: lambda n: (0, *self._sorted_by(self.taint_order, n)),
            **dict.fromkeys(scheduler.scheduler.actions, self._queue_key),
            **dict.fromkeys(counting, lambda _: (2,)),
            # Reports are written once, after the pods of an instant have changed.
            endpointslice_controller.sync: lambda _: (3,),
            kube_proxy.program_rules: lambda *_: (3,),
            load_balancers.sync_targets: lambda _: (3,),
            deployment_status_controller.update_status: lambda _: (3,),
            # kubectl waits for the first sync. Only a sync sets `observed`, so the key of a waiting one stays right.
            quota_controller.sync: lambda q: (2,) if self.state.quotas[q].observed else (),
        }

    def _queue_key(self, p: PodId) -> tuple[Any, ...]:
        """Source: pkg/scheduler/framework/plugins/queuesort/priority_sort.go"""
        return 1, -self._priorities.get(p, 0), *self._sorted_by(self.arrival, p)

    def _sorted_by(self, order: Callable[[Any], Any] | None, name: str) -> tuple[Any, ...]:
        key = None if order is None else order(name)
        return (1,) if key is None else (0, key), self._draw(self.seed, name)

    # ---------------------------------------------------------------- representatives for kube-proxy
    def do(self, action: Action[Any] | str, *arguments: Any) -> bool:
        """Take one step of an action, and return whether that was possible. See `Simulator.do`."""
        if not self._is_indexed:
            return super().do(action, *arguments)
        before, ran = self.mark(), self._representatives.running()
        done = super().do(action, *arguments)
        if done and (nodes := self._representatives.needed(ran)) is not None:
            self.undo(before)
            self._edit(lambda c: self._representatives.change(nodes, c))
            return super().do(action, *arguments)
        return done

    def frozen(self) -> Cluster:
        """The present state as a plain value, with the rules of all nodes."""
        c = super().frozen()
        proxies = self._representatives.with_all_rules(c) if self._is_indexed else c.proxies
        return evolve(c, scope=self.scope, proxies=proxies)

    # ---------------------------------------------------------------- traces
    def path(self) -> tuple[Compiled, Path]:
        """The history on the rows of a check, from the state in which recording began. Only for small clusters.

        Raises ReplayError after an edit.
        """
        began, first = self.began
        used = {taken.action for taken in self.history}
        unused = [a for component in COMPONENTS for a in component.actions if not a.urgent and a not in used]
        budgets = {**self.system.budgets, **dict.fromkeys(unused, 0)}
        compiled = Compiled(attrs.evolve(self.system, initial=first, budgets=budgets))
        rows = Rows(compiled, began=began, partly=(kube_proxy.program_rules,))
        rows.follow(self.history, self.now)
        return compiled, rows.path()


def _priorities(scope: ClusterScope) -> dict[PodId, int]:
    """The priority of each pod, by its latest template."""
    found = {p: pod.spec.priority for p, pod in scope.bare_pods.items()}
    found |= {p: each.template.spec.priority for each in scope.replica_sets.values() for p in each.pods}
    found |= {p: t.spec.priority for each in scope.controller_revisions.values() for p, t in each.templates.items()}
    return found | {p: job.template.spec.priority for job in scope.jobs.values() for p in job.pods}
