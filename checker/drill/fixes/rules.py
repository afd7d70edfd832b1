"""The fixes of the catalogue that a drill tries, each with the events that it may help with."""

from collections.abc import Callable, Collection, Mapping, Sequence
from enum import Enum, auto

import attrs

from clusterproof.checker.drill.model.events import Kind
from clusterproof.checker.drill.plan.invented import Invented, missing_claims
from clusterproof.checker.inputs.clusters.facts.applications import Application
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.facts.hooks import recreated_by
from clusterproof.checker.inputs.clusters.facts.ports import is_side_port
from clusterproof.checker.inputs.clusters.facts.quotas import wanted_pods
from clusterproof.checker.inputs.clusters.facts.second_pods import may_run_twice
from clusterproof.checker.inputs.clusters.facts.storage import disk_users
from clusterproof.checker.inputs.clusters.programs import application_containers
from clusterproof.checker.inputs.clusters.selecting import selects
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.operators import LEADER
from clusterproof.models.kubernetes.api.traffic import SENDERS
from clusterproof.models.kubernetes.explain.catalogue import (
    budgets,
    nodes,
    readiness,
    replicas,
    resources,
    rollouts,
    spread,
    starts,
)
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import template_of


class Reach(Enum):
    """The way in which a fix can affect other applications."""

    NONE = auto()
    PLACES = auto()
    """Its pods run on other nodes."""
    CAPACITY = auto()
    """It has more pods, permanently or during a rollout."""


@frozen(eq=False)
class FixRule:
    """A fix of the catalogue, and when to try it."""

    name: str
    make: Callable[[Target], Fix | None]
    helps: Collection[Kind]
    """The kinds of events that it may help with."""
    reach: Reach = Reach.NONE
    finds_places: bool = False
    """Whether it may also help pods that stay missing while others answer."""
    is_for_operators: bool = False
    """Whether it is for workloads that an operator makes, which get no other fix."""
    delays_readiness: bool = False
    """Whether pods become ready later, so that outages which exist anyway may last longer. The report says so."""

    def fix_for(self, application: Application, workload: str) -> Fix | None:
        """The fix for the workload with a full name; None if there is nothing to change."""
        if workload in application.open_counts and self.make in (replicas.more_pods, replicas.more_instances):
            return None
        target = _target(application, workload)
        fix = self.make(target)
        if fix and not fix.question and self.reach is not Reach.NONE:  # a trial lets all nodes mount a missing claim
            for claim in Invented(claims=missing_claims(application.manifests)).of(target.workload)[:1]:
                return attrs.evolve(fix, condition=f"several nodes can mount the claim {claim.name} at a time")
        return fix


_RELEASES = Kind.BAD_RELEASE, Kind.ROLLOUT
_LOSSES = Kind.WORKER_LOSS, Kind.ZONE_LOSS
_NODES = Kind.DRAIN, Kind.REBOOT, *_LOSSES

FIX_RULES: Sequence[FixRule] = (
    FixRule("own-webhook", starts.leave_out_own_namespace, (*_RELEASES, Kind.RESTART, *_NODES)),
    FixRule("no-hook", rollouts.keep_in_releases, _RELEASES),
    FixRule("parallel-start", starts.start_in_parallel, (Kind.RESTART, Kind.DRAIN)),
    FixRule("pull-policy", starts.pull_if_not_present, (Kind.REGISTRY,)),
    FixRule("readiness-probe", readiness.add_readiness_probe, (*_RELEASES, Kind.DRAIN)),
    FixRule("memory-request", resources.request_memory, (), Reach.CAPACITY),  # it is tried in the whole cluster
    FixRule("rolling-update", rollouts.start_first, _RELEASES, Reach.CAPACITY),
    FixRule("rolling-update-with-probe", rollouts.start_first_with_probe, _RELEASES, Reach.CAPACITY),
    FixRule("quota", resources.raise_quota, (Kind.ROLLOUT, *_LOSSES), Reach.CAPACITY),
    FixRule("no-surge", rollouts.stop_first, _RELEASES),
    FixRule("share-workers", spread.share_workers, (Kind.ROLLOUT, *_NODES), Reach.CAPACITY),
    FixRule("nodes-that-count", spread.leave_out_tainted, _NODES, Reach.CAPACITY, finds_places=True),
    FixRule("one-budget", budgets.one_budget, (Kind.DRAIN,)),
    FixRule("budget", budgets.one_at_a_time, (Kind.DRAIN,)),
    FixRule("second-pod", replicas.more_pods, (Kind.CRASH, Kind.ROLLOUT, *_NODES), Reach.CAPACITY),
    FixRule("more-instances", replicas.more_instances, (Kind.CRASH, *_NODES), Reach.CAPACITY, is_for_operators=True),
    FixRule("spread", spread.over_workers, _NODES, Reach.PLACES),
    FixRule("spread-over-zones", spread.over_zones, (Kind.ZONE_LOSS,), Reach.PLACES),
    FixRule("spread-each-release", spread.each_release, _NODES, Reach.PLACES),
    FixRule("anti-affinity", spread.keep_apart, _NODES, Reach.PLACES),
    FixRule("readiness-gate", readiness.add_readiness_gate, (Kind.ROLLOUT, Kind.DRAIN), delays_readiness=True),
    FixRule("more-nodes", nodes.allow_more_nodes, _NODES, Reach.PLACES, finds_places=True),
    FixRule("earlier-probe", readiness.ask_earlier, (Kind.CRASH, Kind.ROLLOUT, *_NODES)),
    FixRule("leave-lost-nodes", nodes.leave_at_all, _LOSSES, Reach.PLACES, finds_places=True),
    FixRule("leave-lost-nodes-early", nodes.leave_early, _LOSSES),
)
"""Every kind of fix, the smallest first."""
RULES_BY_NAME: Mapping[str, FixRule] = {rule.name: rule for rule in FIX_RULES}


def _target(application: Application, name: str) -> Target:
    """A workload with all that the plan knows or guesses about it."""
    manifests, workloads, workload = application.manifests, application.workloads, application.workload(name)
    written, namespace = application.written(workload), workload.metadata.namespace
    services = {name_of(each): each for each in manifests.services if selects(each, workload)}
    own_budgets = (each for each in manifests.pod_disruption_budgets if selects(each, workload))
    ungated = (each for each in application.backends if each.service in services and each.gate == "no")
    tight = [each for each in manifests.resource_quotas if "pods" in each.hard]
    wanted = sum(wanted_pods(each, application.nodes) for each in workloads) if tight else 0
    has_leader = any(application.failover(each) is not None for each in services.values())
    for_clients = (each for each in services.values() if not all(map(is_side_port, each.ports)))
    unmarked = (service_name(each) for each in for_clients if LEADER not in each.metadata.annotations)
    return Target(
        workload=workload,
        written=written,
        containers=application_containers(template_of(written).spec),
        ports=sorted((port for each in services.values() for port in each.ports), key=is_side_port),
        budgets=sorted(own_budgets, key=lambda budget: -sum(selects(budget, each) for each in workloads)),
        budget_names=application.budget_names,
        job_labels=[job.template.labels for job in manifests.jobs if job.metadata.namespace == namespace],
        twice=may_run_twice(application, workload),
        scaler=application.scalers.get(name),
        maker=application.makers.get(name),
        past_the_leader=[each for each in unmarked if has_leader and each not in application.makers],
        recreated_by=recreated_by(workload),
        shares_a_disk=any(len(users) > 1 and workload in users for users in disk_users(workloads, manifests)),
        webhooks=manifests.webhook_configurations,
        shares_its_namespace=namespace in application.shared_namespaces,
        gate_labels=[each.gate_label for each in ungated if SENDERS[each.sender].readiness_gate == "by label"],
        quotas=[q for q in application.as_written.resource_quotas if any(q.metadata == e.metadata for e in tight)],
        refused_pods=wanted - min((each.hard["pods"] for each in tight), default=0),
        memory_uses=application.memory_uses.get(name, {}),
    )
