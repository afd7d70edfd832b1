"""The table of the fixes that a drill tries, each with the events that it may help with."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from enum import Enum, auto

import attrs

from clusterproof.checker.drill.fixes.budget_fixes import one_at_a_time, one_budget
from clusterproof.checker.drill.fixes.fix import Fix
from clusterproof.checker.drill.fixes.memory_fixes import request_memory
from clusterproof.checker.drill.fixes.node_fixes import LEAVE_EARLY, allow_more_nodes, leave_at_all, leave_early
from clusterproof.checker.drill.fixes.patching import patched
from clusterproof.checker.drill.fixes.probe_fixes import add_readiness_gate, add_readiness_probe, ask_earlier
from clusterproof.checker.drill.fixes.quota_fixes import raise_quota
from clusterproof.checker.drill.fixes.replica_fixes import TWO_PODS, more_instances, second_pod
from clusterproof.checker.drill.fixes.rollout_fixes import start_first, start_first_with_probe, stop_first
from clusterproof.checker.drill.fixes.spread_fixes import (
    keep_apart,
    leave_out_tainted,
    share_workers,
    spread,
    spread_each_release,
)
from clusterproof.checker.drill.fixes.start_fixes import keep_in_releases, pull_if_not_present, start_in_parallel
from clusterproof.checker.drill.fixes.webhook_fixes import leave_out_own_namespace
from clusterproof.checker.drill.model.events import Kind
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.invented import Invented, missing_claims
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
)


class Reach(Enum):
    """The way in which a fix can affect other applications."""

    NONE = auto()
    PLACES = auto()
    """Its pods run on other nodes."""
    CAPACITY = auto()
    """It has more pods, permanently or during a rollout."""


@frozen(kw_only=True, eq=False)
class FixRule:
    """A kind of fix."""

    name: str
    cause: str
    """The problem that the fix solves. It is the title in the report."""
    what_to_do: str
    """The fix in words. It is printed before the YAML."""
    helps: frozenset[Kind]
    """The kinds of events that it may help with."""
    make: Callable[[Application, Workload], Fix | None]
    """Makes its patches for one workload. Returns None if there is nothing to change."""
    cause_if_endless: str = ""
    """Replaces `cause` if the event itself does not end."""
    finds_places: bool = False
    """Whether it may also help pods that stay missing while others answer."""
    reach: Reach = Reach.NONE
    is_for_operators: bool = False
    """Whether it is for workloads that an operator makes, which get no other fix."""
    delays_readiness: bool = False
    """Whether pods become ready later, so that outages which exist anyway may last longer. The report says so."""


_NODES = frozenset({Kind.DRAIN, Kind.REBOOT, Kind.WORKER_LOSS, Kind.ZONE_LOSS})

FIX_RULES: Sequence[FixRule] = (
    FixRule(
        name="own-webhook",
        cause="A webhook refuses the pods that answer it",
        what_to_do="leave its own namespace out of the webhook",
        helps=frozenset({Kind.BAD_RELEASE, Kind.ROLLOUT, Kind.RESTART, *_NODES}),
        make=leave_out_own_namespace,
    ),
    FixRule(
        name="no-hook",
        cause="The workload is a hook, so each release deletes it and creates it anew",
        what_to_do="remove the annotation that makes it a hook",
        helps=frozenset({Kind.BAD_RELEASE, Kind.ROLLOUT}),
        make=keep_in_releases,
    ),
    FixRule(
        name="parallel-start",
        cause="OrderedReady creates the second pod when the first is ready, and the first needs a quorum for that",
        what_to_do="let the StatefulSet create all pods at once",
        helps=frozenset({Kind.RESTART}),
        make=start_in_parallel,
    ),
    FixRule(
        name="pull-policy",
        cause="With imagePullPolicy Always, each restart of a container needs the registry",
        what_to_do="start from the image that the node has",
        helps=frozenset({Kind.REGISTRY}),
        make=pull_if_not_present,
    ),
    FixRule(
        name="readiness-probe",
        cause="No readiness probe",
        what_to_do="add a readiness probe on the application's port",
        helps=frozenset({Kind.BAD_RELEASE, Kind.ROLLOUT, Kind.DRAIN}),
        make=add_readiness_probe,
    ),
    FixRule(
        name="memory-request",
        reach=Reach.CAPACITY,
        cause="The pods use more memory than they request, so a full worker evicts them",
        what_to_do="request what they use, and a fifth more",
        helps=frozenset(),  # memory_trial.py tries it, in the whole cluster
        make=request_memory,
    ),
    FixRule(
        name="rolling-update",
        reach=Reach.CAPACITY,
        cause="A rollout stops old pods before new ones are ready",
        what_to_do="start the new pod first",
        helps=frozenset({Kind.BAD_RELEASE, Kind.ROLLOUT}),
        make=start_first,
    ),
    FixRule(
        name="rolling-update-with-probe",
        reach=Reach.CAPACITY,
        cause="A rollout stops old pods before new ones answer",
        what_to_do="start the new pod first, and wait until it listens",
        helps=frozenset({Kind.BAD_RELEASE, Kind.ROLLOUT}),
        make=start_first_with_probe,
    ),
    FixRule(
        name="quota",
        reach=Reach.CAPACITY,
        cause="A ResourceQuota refuses a second pod, even while the first one is stopping or lost",
        cause_if_endless="A rollout never ends, because a ResourceQuota refuses the new pod beside the old one",
        what_to_do="raise it for one more pod",
        helps=frozenset({Kind.ROLLOUT, Kind.WORKER_LOSS, Kind.ZONE_LOSS}),
        make=raise_quota,
    ),
    FixRule(
        name="no-surge",
        cause="A rollout stops all pods at once",
        cause_if_endless="A rollout never ends, because a new pod cannot start beside the old one",
        what_to_do="stop the old pod first",
        helps=frozenset({Kind.ROLLOUT}),
        make=stop_first,
    ),
    FixRule(
        name="share-workers",
        reach=Reach.CAPACITY,
        cause="Pods that never share a worker need more workers than there are",
        what_to_do="replace the required podAntiAffinity by an even spread, or add workers",
        helps=frozenset({Kind.ROLLOUT, *_NODES}),
        make=share_workers,
    ),
    FixRule(
        name="nodes-that-count",
        reach=Reach.CAPACITY,
        cause="Pods wait for a worker that is cordoned or lost, because a spread constraint counts it as empty",
        what_to_do="add nodeTaintsPolicy: Honor, so that only workers that accept the pods count",
        helps=_NODES,
        make=leave_out_tainted,
        finds_places=True,
    ),
    FixRule(
        name="one-budget",
        cause="A drain fails, because several PodDisruptionBudgets select the same pods",
        what_to_do="keep one PodDisruptionBudget for each pod",
        helps=frozenset({Kind.DRAIN}),
        make=one_budget,
    ),
    FixRule(
        name="budget",
        cause="A drain takes too many pods at a time",
        cause_if_endless="A drain never ends, because a PodDisruptionBudget lets no pod go",
        what_to_do="let one pod go at a time, with maxUnavailable instead of minAvailable",
        helps=frozenset({Kind.DRAIN}),
        make=one_at_a_time,
    ),
    FixRule(
        name="second-pod",
        reach=Reach.CAPACITY,
        cause="One pod",
        cause_if_endless="One pod, which a PodDisruptionBudget does not let go",
        what_to_do=TWO_PODS,
        helps=frozenset({Kind.CRASH, Kind.ROLLOUT, *_NODES}),
        make=second_pod,
    ),
    FixRule(
        name="more-instances",
        reach=Reach.CAPACITY,
        cause="One pod of an operator",
        cause_if_endless="One pod of an operator, whose budget does not let it go",
        what_to_do="let the operator run a second instance",
        helps=frozenset({Kind.CRASH, *_NODES}),
        make=more_instances,
        is_for_operators=True,
    ),
    FixRule(
        name="spread",
        reach=Reach.PLACES,
        cause="Too many pods may be on one worker",
        what_to_do="spread the pods over the workers",
        helps=_NODES,
        make=spread(HOSTNAME),
    ),
    FixRule(
        name="spread-over-zones",
        reach=Reach.PLACES,
        cause="Too many pods may be in one zone",
        what_to_do="spread the pods over the zones; they then run only on workers that have the label of a zone",
        helps=frozenset({Kind.ZONE_LOSS}),
        make=spread(ZONE),
    ),
    FixRule(
        name="spread-each-release",
        reach=Reach.PLACES,
        cause="A rollout undoes the spread, because the constraints count the old pods, too",
        what_to_do="add matchLabelKeys, so that only pods of the same release count",
        helps=_NODES,
        make=spread_each_release,
    ),
    FixRule(
        name="anti-affinity",
        reach=Reach.PLACES,
        cause="Two pods may be on one worker",
        what_to_do="keep the pods apart",
        helps=_NODES,
        make=keep_apart,
    ),
    FixRule(
        name="readiness-gate",
        cause="No readiness gate, so old pods go before new ones get requests",
        what_to_do="label the Namespace, so that new pods wait for their health check",
        helps=frozenset({Kind.ROLLOUT, Kind.DRAIN}),
        make=add_readiness_gate,
        delays_readiness=True,
    ),
    FixRule(
        name="more-nodes",
        reach=Reach.PLACES,
        cause="The pods may run in one place only",
        what_to_do="let them run elsewhere, too",
        helps=_NODES,
        make=allow_more_nodes,
        finds_places=True,
    ),
    FixRule(
        name="earlier-probe",
        cause="The initial delay of the readiness probe keeps working pods out",
        what_to_do="let the probe ask from the beginning",
        helps=frozenset({Kind.CRASH, Kind.ROLLOUT, *_NODES}),
        make=ask_earlier,
    ),
    FixRule(
        name="leave-lost-nodes",
        reach=Reach.PLACES,
        cause="Pods tolerate lost workers permanently, so that they are never replaced",
        what_to_do=LEAVE_EARLY,
        helps=frozenset({Kind.WORKER_LOSS, Kind.ZONE_LOSS}),
        make=leave_at_all,
        finds_places=True,
    ),
    FixRule(
        name="leave-lost-nodes-early",
        cause="Pods on a lost worker are replaced after 5 minutes",
        what_to_do=LEAVE_EARLY,
        helps=frozenset({Kind.WORKER_LOSS, Kind.ZONE_LOSS}),
        make=leave_early,
    ),
)
"""Every kind of fix, the smallest first."""
RULES_BY_NAME: Mapping[str, FixRule] = {rule.name: rule for rule in FIX_RULES}


def applied(application: Application, rule: FixRule, name: str) -> tuple[Fix, Application] | None:
    """Make a fix for the workload with a full name, and apply it. Return None if there is nothing to change.

    A fix that the API server would refuse counts as none.
    """
    workload = application.workload(name)
    fix = rule.make(application, workload)
    if (
        fix and not fix.question and rule.reach is not Reach.NONE
    ):  # it is tried as if all nodes could mount a missing claim
        for claim in Invented(claims=missing_claims(application.manifests)).of(workload)[:1]:
            fix = attrs.evolve(fix, question=f"can several nodes mount the claim {claim.name} at a time?")
    try:
        return None if fix is None else (fix, patched(application, workload, fix))
    except ManifestError:
        return None
