"""The fixes of the catalogue that a drill tries, each with the events that it may help with."""

from collections.abc import Callable, Collection, Mapping, Sequence
from enum import Enum, auto

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.targets import target_of
from clusterproof.checker.k8s.cluster.invented import Invented, missing_claims
from clusterproof.checker.k8s.events.catalogue import Kind
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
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
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, identity_of_patch
from clusterproof.models.kubernetes.explain.catalogue.target import Target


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
        target = target_of(application, workload)
        fix = self.make(target) if self.is_for_operators == (target.maker is not None) else None
        if fix is None or not (fix.documents or fix.unwritable):  # mere words cannot be tried
            return None
        edited = (str(Ref(kind, name, namespace)) for kind, namespace, name in map(identity_of_patch, fix.patches))
        if any(each in application.makers for each in edited):  # such as a budget, whose operator would undo the fix
            return None
        if not fix.caution and self.reach is not Reach.NONE:  # a trial lets all nodes mount a missing claim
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
