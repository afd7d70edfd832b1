"""Names the cause of an outage that a row does not inherit.

A cause needs evidence from the run (the obstacle, the remedy that worked, the pods that were hit together) or a field
of the simulated workload that acts in this kind of event. Without either, it is unknown.
"""

from collections.abc import Mapping

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Purpose
from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.k8s.cluster.facts.second_pods import may_run_twice
from clusterproof.checker.k8s.cluster.facts.storage import disk_users
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.programs import application_containers
from clusterproof.checker.k8s.drill.model.causes import Cause
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.events.catalogue import NODE_FAULTS, Event, Kind
from clusterproof.checker.k8s.events.scripts.workloads import pulls_always
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.traffic import SENDERS
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.decisions.percent import get_scaled_value_from_int_or_percent, resolve_fenceposts
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import required_node_affinity_matches
from clusterproof.models.kubernetes.explain.budget_refusals import has_number
from clusterproof.models.kubernetes.explain.catalogue.nodes import tolerates_lost_node
from clusterproof.models.kubernetes.explain.catalogue.target import Twice
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of

SLOW_PROBE_SECONDS = 60
"""From this initial delay on, the probe and not the start decides how long a restart takes."""

Objects = Mapping[str, WrittenObject]
"""By their full names."""


def placed_cause(objects: Objects, code: str, workload: str, about: Ref, field: str = "", **words: str) -> Cause:
    """A cause with the place of its field. An object that an operator makes has only the place of its maker."""
    written = objects.get(str(about))
    source = written.source if written else None
    if written and field and not written.made_by:
        source = written.place(field)
    return Cause(code=code, workload=workload, about=about, field=field, source=source, **words)


class Suspect:
    """One workload behind a row."""

    def __init__(
        self, cluster: DrilledCluster, application: Application, name: str, row: ServiceResult, objects: Objects
    ) -> None:
        self._cluster = cluster
        self._application = application
        self._name = name
        self._row = row
        self._objects = objects
        self._workload = application.workload(name)
        self._spec = template_of(self._workload).spec
        self._pod = "spec" if isinstance(self._workload, api.Pod) else "spec.template.spec"

    def cause(self, event: Event, fact: Outcome) -> Cause | None:
        """The cause of one fact of a cell; None if this workload does not explain it."""
        if fact.stuck:
            return self._of_obstacle(fact.stuck.why, event)
        if self._row.is_address:
            return self._of_address(event)
        if found := self._of_remedy(event, fact.remedy):
            return found
        if event.kind is Kind.CONTROL_PLANE and (found := self._without_api_server()):
            return found
        if event.release != "none":
            return self._of_release()
        if event.kind is Kind.REGISTRY and pulls_always(self._workload):
            return self._cause("needs-registry", f"{self._pod}.containers")
        if event.kind in (Kind.DRAIN, *NODE_FAULTS) and self._fits_one_node():
            return self._pinned()
        if self._row.pods == 1:
            return self._of_only_pod(event)
        return self._of_several_pods(event, fact)

    def _cause(self, code: str, field: str = "", about: Ref | None = None, **words: str) -> Cause:
        return placed_cause(self._objects, code, self._name, about or Ref.named(self._name), field, **words)

    def _of_obstacle(self, why: Reason, event: Event) -> Cause | None:
        match why.kind:
            case Why.BUDGET_BLOCKS:
                return self._of_budget("eviction-refused", why.about[0])
            case Why.NOT_MOUNTED if event.release != "none" and self._strategy() == "RollingUpdate":
                return self._cause("multi-attach", "spec.strategy", case="rollout")
            case Why.NOT_MOUNTED if event.kind not in NODE_FAULTS:
                return self._cause("multi-attach", f"{self._pod}.volumes")
            case Why.LOCKED_OUT:
                return self._cause("dependency-cycle", case="lock")
            case Why.POD_REFUSED:
                return self._cause("pod-refused")
            case Why.KEPT_BY_WEBHOOK:
                return self._cause("webhook-blocks-eviction")
            case Why.FAILING_NOW:
                return self._cause("unhealthy-pods")
            case Why.NO_NODE:
                return self._cause("unschedulable")
            case Why.PENDING | Why.PENDING_WITHOUT_NODE:
                return self._of_pending(why)
        return None

    def _of_pending(self, why: Reason) -> Cause | None:
        """The taint of a lost node, and a volume that was lost with it, only make another cause last longer."""
        blamed = [field for field in why.data if field != "tolerations"]
        if not blamed or "volumes" in blamed:
            return None
        others = [field for field in blamed if not field.startswith("node")]
        return self._cause("unschedulable", f"{self._pod}.{others[0]}") if others else self._pinned()

    def _of_remedy(self, event: Event, remedy: Reason | None) -> Cause | None:
        """The cause that keeps an outage from ending."""
        if remedy is None:
            return None
        if remedy.obstacle and (found := self._of_obstacle(remedy.obstacle, event)):
            return found
        if remedy.kind is Why.DELETE_WEBHOOK:
            return self._cause("pod-refused")
        is_deployment = isinstance(self._workload, api.Deployment)
        if event.kind in NODE_FAULTS and is_deployment and tolerates_lost_node(self._spec):
            return self._cause("never-evicted", f"{self._pod}.tolerations")
        is_ordered = isinstance(self._workload, api.StatefulSet) and self._workload.pod_management_policy != "Parallel"
        waits_for_peers = any(each.target == self._name for each in self._cluster.needs.get(self._name, ()))
        if is_ordered and waits_for_peers and remedy.kind is Why.ACT and event.release == "none":
            return self._cause("ordered-start", "spec.podManagementPolicy")
        return None

    def _without_api_server(self) -> Cause | None:
        for need in self._cluster.dependencies:
            if (need.workload, need.service) == (self._name, API_SERVER) and need.purpose is not Purpose.START:
                return attrs.evolve(self._cause("needs-api-server", value=need.purpose.value), source=need.source)
        return None

    def _of_address(self, event: Event) -> Cause | None:
        backends = (each for each in self._application.backends if each.address == self._row.name)
        lacks_gate = any(each.gate == "no" and SENDERS[each.sender].readiness_gate != "never" for each in backends)
        if event.kind in (Kind.ROLLOUT, Kind.DRAIN) and lacks_gate:
            return self._cause("no-readiness-gate", f"{self._pod}.readinessGates")
        # A proxy drops a terminating pod, which the Service itself still uses.
        return self._one_replica() if self._row.pods == 1 and event.kind is Kind.DRAIN else None

    def _strategy(self) -> str:
        return self._workload.strategy if isinstance(self._workload, api.Deployment) else ""

    def _of_release(self) -> Cause | None:
        workload = self._workload
        if annotation := recreated_by(workload):
            return self._cause("recreated-by-hook", "metadata.annotations", value=annotation)
        if self._row.pods == 1 and not isinstance(workload, api.Deployment):
            return self._one_replica()
        stops_first = self._stops_first()
        must_stop_first = may_run_twice(self._application, workload).answer in (Twice.HAS_DATA, Twice.FORBIDDEN)
        if stops_first and self._row.pods == 1 and must_stop_first:
            return self._one_replica()
        return stops_first or self._without_spare() or self._without_probe()

    def _stops_first(self) -> Cause | None:
        workload = self._workload
        strategy = "strategy" if isinstance(workload, api.Deployment) else "updateStrategy"
        if isinstance(workload, api.Deployment | api.StatefulSet) and workload.strategy == "Recreate":
            return self._cause("stops-first", f"spec.{strategy}.type", case="recreate")
        if not isinstance(workload, api.Deployment | api.DaemonSet):
            return None
        pods = replicas_of(workload) or len(self._allowed_nodes())
        _, unavailable = resolve_fenceposts(workload.max_surge, workload.max_unavailable, pods)
        if unavailable < pods:
            return None
        return self._cause("stops-first", f"spec.{strategy}.rollingUpdate.maxUnavailable")

    def _without_probe(self) -> Cause | None:
        spec = template_of(self._application.written(self._workload)).spec
        field = f"{self._pod}.containers"
        if not any(each.readiness_probe for each in spec.containers):
            return self._cause("no-readiness-probe", field)
        own = application_containers(spec)
        if own and not any(each.readiness_probe for each in own):
            return self._cause("no-readiness-probe", field, case="container", value=own[0].name)
        return None

    def _without_spare(self) -> Cause | None:
        if self._row.needed > 1 and self._row.needed == self._row.pods:
            return self._cause("no-spare-member", "spec.replicas")
        return None

    def _allowed_nodes(self) -> list[str]:
        nodes = self._cluster.topology.nodes
        matching = {node.name for node in nodes if required_node_affinity_matches(self._spec, node)}
        return [name for name in workers_of(nodes) if name in matching]

    def _has_one_worker(self) -> bool:
        return len(workers_of(self._cluster.topology.nodes)) == 1

    def _fits_one_node(self) -> bool:
        return not self._has_one_worker() and (bool(self._spec.node_name) or len(self._allowed_nodes()) == 1)

    def _pinned(self) -> Cause:
        field = "nodeSelector"
        if self._spec.node_name:
            field = "nodeName"
        elif self._spec.required_node_affinity:
            field = "affinity.nodeAffinity"
        value = field.rpartition(".")[2]
        if value == "nodeAffinity" and self._spec.node_selector:
            value = "nodeSelector and nodeAffinity"
        return self._cause("pinned", f"{self._pod}.{field}", value=value)

    def _of_only_pod(self, event: Event) -> Cause | None:
        if event.kind in (Kind.CONTROL_PLANE, Kind.RESTART):  # more replicas would not help
            return None
        probes = (each.readiness_probe for each in self._spec.containers if each.readiness_probe)
        delay = max((each.initial_delay_seconds for each in probes), default=0)
        if event.kind is Kind.CRASH and delay >= SLOW_PROBE_SECONDS:
            return self._cause("slow-probe", f"{self._pod}.containers", value=str(delay))
        return self._one_replica()

    def _one_replica(self) -> Cause:
        application = self._application
        code = "no-standby" if may_run_twice(application, self._workload).is_against else "single-replica"
        if isinstance(self._workload, api.Pod):
            return self._cause(code, case="pod")
        if replicas_of(self._workload) != 1:
            return self._cause(code, "spec.selector", Ref.named(self._row.name), case="selected")
        if maker := application.makers.get(self._name):
            about = Ref(maker.kind, maker.metadata.name, maker.metadata.namespace)
            return self._cause(code, maker.replicas_field, about)
        if scaler := application.scalers.get(self._name):
            about = Ref(scaler.kind, scaler.name, self._workload.metadata.namespace)
            case = "autoscaler" if self._row.is_at_minimum else ""
            return self._cause(code, f"spec.{scaler.field}", about, case=case if scaler.min_replicas else "open")
        return self._cause(code, "spec.replicas")

    def _of_several_pods(self, event: Event, fact: Outcome) -> Cause | None:
        services = (each for each in self._application.manifests.services if str(Ref.to(each)) == self._row.name)
        failover = next(map(self._application.failover, services), None)
        if failover is not None and fact.seconds <= failover:
            return self._cause("leader-failover")
        if found := self._without_spare():
            return found
        if self._has_one_worker():
            return self._cause("same-node", case="only")
        if event.kind in (Kind.DRAIN, *NODE_FAULTS) and disk_users([self._workload], self._application.manifests):
            return self._cause("shared-volume", f"{self._pod}.volumes")
        if event.kind is Kind.DRAIN and (fact.seconds < FOREVER or event.only_endless):
            return self._of_drain()
        if event.kind in NODE_FAULTS and fact.needs_pods_together:
            code = "same-zone" if event.kind is Kind.ZONE_LOSS else "same-node"
            return self._cause(code, f"{self._pod}.topologySpreadConstraints")
        return None

    def _of_drain(self) -> Cause | None:
        pods = replicas_of(self._workload)
        if pods is None:  # a drain leaves the pods of a DaemonSet alone
            return None
        budgets = [each for each in self._application.manifests.pod_disruption_budgets if selects(each, self._workload)]
        if not budgets:
            return self._cause("no-budget")
        spared = _spared_pods(budgets[0], pods)
        if spared < self._row.needed:
            return self._of_budget("no-budget", Ref.to(budgets[0]), case="loose")
        if spared >= pods:  # the provider has forced the drain
            return self._of_budget("eviction-refused", Ref.to(budgets[0]))
        return self._without_probe()

    def _of_budget(self, code: str, budget: Ref, case: str = "") -> Cause:
        written = self._objects.get(str(budget))
        if written and written.made_by:
            return self._cause(code, about=budget, case=case or "operator")
        field = "spec.minAvailable" if written and written.has("spec.minAvailable") else "spec.maxUnavailable"
        return self._cause(code, field, budget, case=case)


def _spared_pods(budget: api.PodDisruptionBudget, pods: int) -> int:
    """The number of pods that a budget keeps from a drain."""
    if not has_number(budget):
        return pods
    if budget.max_unavailable is not None:
        return pods - get_scaled_value_from_int_or_percent(budget.max_unavailable, pods, round_up=True)
    return get_scaled_value_from_int_or_percent(budget.min_available or 0, pods, round_up=True)
