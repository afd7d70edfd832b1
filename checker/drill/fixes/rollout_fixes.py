"""Fixes of the way in which a new release replaces the old one."""

from __future__ import annotations

from collections.abc import Callable

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, changed_spec
from clusterproof.checker.drill.fixes.probe_fixes import add_readiness_probe
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.related_objects import disk_users
from clusterproof.checker.drill.plan.second_pods import Twice, may_run_twice
from clusterproof.checker.inputs.clusters.workloads import (
    Workload,
    full_name,
)
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.manifests.workloads import DEFAULT_SHARE


def roll(surge: int, unavailable: int) -> Callable[[Application, Workload], Fix | None]:
    """Return a fix function that sets a rolling update. A workload that may run only once never gets a surge."""

    def make(application: Application, workload: Workload) -> Fix | None:
        if not isinstance(workload, objects.Deployment):
            return None
        evidence = may_run_twice(application, workload)
        if surge and (evidence.answer is Twice.FORBIDDEN or (workload.replicas == 1 and evidence.is_against)):
            return None
        changed = attrs.evolve(workload, strategy="RollingUpdate", max_surge=surge, max_unavailable=unavailable)
        if changed == workload:
            return None
        written = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}}
        found = changed_spec(application, workload, changed, {"strategy": written})
        is_alone = workload.replicas == 1 and workload.max_surge in (0, "0%") and evidence.answer is Twice.UNKNOWN
        is_new = workload.strategy == "Recreate" or is_alone
        return attrs.evolve(found, question="may old and new pods run side by side?") if is_new else found

    return make


def stop_first(application: Application, workload: Workload) -> Fix | None:
    """Stop the old pod before the new one starts. For a single pod this is the strategy Recreate."""
    if isinstance(workload, objects.DaemonSet):
        return _one_node_at_a_time(application, workload)
    if not isinstance(workload, objects.Deployment) or workload.replicas != 1:
        rolled = roll(0, 1)(application, workload)
        one_by_one = "replace one pod at a time"
        is_recreated = isinstance(workload, objects.Deployment) and workload.strategy == "Recreate"
        return attrs.evolve(rolled, what_to_do=one_by_one) if rolled and is_recreated else rolled
    disks = disk_users(application.workloads, application.manifests)
    if workload.strategy == "Recreate" or any(len(users) > 1 and workload in users for users in disks):
        return None  # another workload would keep the disk on its node, and the new pod might never start
    changed = attrs.evolve(workload, strategy="Recreate", max_surge=DEFAULT_SHARE, max_unavailable=DEFAULT_SHARE)
    found = changed_spec(application, workload, changed, {"strategy": {"type": "Recreate", "rollingUpdate": None}})
    return attrs.evolve(
        found,
        shown={"spec": {"strategy": {"type": "Recreate"}}},
        question="may it be down during each rollout, and after a bad release until you roll back?",
    )


def _one_node_at_a_time(application: Application, workload: objects.DaemonSet) -> Fix | None:
    changed = attrs.evolve(workload, max_surge=0, max_unavailable=1)
    if changed == workload or workload.strategy != "RollingUpdate":
        return None
    written = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
    found = changed_spec(application, workload, changed, {"updateStrategy": written})
    return attrs.evolve(found, what_to_do="replace the pod of one node at a time")


def roll_with_probe(application: Application, workload: Workload) -> Fix | None:
    """Add a readiness probe and start the new pod first. Neither helps without the other."""
    probed = add_readiness_probe(application, workload)
    if probed is None:
        return None
    rolled = roll(1, 0)(probed.application, probed.application.workload(full_name(workload)))
    if rolled is None:
        return None
    spec = {**rolled.shown["spec"], "template": {"spec": probed.shown}}
    return attrs.evolve(
        rolled,
        patches=(*probed.patches, *rolled.patches),
        shown={"spec": spec},
        question=rolled.question or probed.question,
    )
