"""Fixes of the way in which a new release replaces the old one."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, spec_fix
from clusterproof.checker.drill.fixes.probe_fixes import add_readiness_probe
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.related_objects import disk_users
from clusterproof.checker.drill.plan.second_pods import Twice, may_run_twice
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain import catalogue
from clusterproof.models.kubernetes.setup.workloads import Workload


def start_first(application: Application, workload: Workload) -> Fix | None:
    """Start the new pod before the old one stops, unless the workload may run only once."""
    if not isinstance(workload, api.Deployment):
        return None
    evidence = may_run_twice(application, workload)
    if evidence.answer is Twice.FORBIDDEN or (workload.replicas == 1 and evidence.is_against):
        return None
    is_alone = workload.replicas == 1 and workload.max_surge in (0, "0%") and evidence.answer is Twice.UNKNOWN
    return _rolling(workload, catalogue.start_first(), is_alone=is_alone)


def start_first_with_probe(application: Application, workload: Workload) -> Fix | None:
    """Add a readiness probe and start the new pod first. Neither helps without the other."""
    probed, rolled = add_readiness_probe(application, workload), start_first(application, workload)
    if probed is None or rolled is None:
        return None
    found = spec_fix(workload, {**rolled.shown["spec"], "template": {"spec": probed.shown}})
    return attrs.evolve(found, question=rolled.question or probed.question)


def stop_first(application: Application, workload: Workload) -> Fix | None:
    """Stop the old pod before the new one starts. For a single pod this is the strategy Recreate."""
    if isinstance(workload, api.DaemonSet) and workload.strategy == "RollingUpdate":
        found = _rolling(workload, catalogue.stop_first())
        return found and attrs.evolve(found, what_to_do="replace the pod of one node at a time")
    if not isinstance(workload, api.Deployment):
        return None
    if workload.replicas != 1:
        found = _rolling(workload, catalogue.stop_first())
        is_recreated = workload.strategy == "Recreate"
        return attrs.evolve(found, what_to_do="replace one pod at a time") if found and is_recreated else found
    disks = disk_users(application.workloads, application.manifests)
    if workload.strategy == "Recreate" or any(len(users) > 1 and workload in users for users in disks):
        return None  # another workload would keep the disk on its node, and the new pod might never start
    return attrs.evolve(
        spec_fix(workload, {"strategy": {"type": "Recreate", "rollingUpdate": None}}),
        question="may it be down during each rollout, and after a bad release until you roll back?",
    )


def _rolling(
    workload: api.Deployment | api.DaemonSet, rolling: catalogue.Yaml, *, is_alone: bool = False
) -> Fix | None:
    """Set a rolling update. is_alone: whether two of its pods have never run together."""
    now = {"maxSurge": workload.max_surge, "maxUnavailable": workload.max_unavailable}
    if workload.strategy == "RollingUpdate" and now == rolling:
        return None
    field = "updateStrategy" if isinstance(workload, api.DaemonSet) else "strategy"
    found = spec_fix(workload, {field: {"type": "RollingUpdate", "rollingUpdate": rolling}})
    is_new = is_alone or workload.strategy == "Recreate"
    return attrs.evolve(found, question="may old and new pods run side by side?") if is_new else found
