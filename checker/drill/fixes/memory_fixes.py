"""The fix for pods that pile up on a worker and are evicted, because they use more memory than they request."""

from __future__ import annotations

from math import ceil
from typing import Any

from clusterproof.checker.drill.fixes.fix import Fix, pod_fix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of

MEBIBYTE = 2**20
STEP = 16 * MEBIBYTE
SPARE = 1.2
"""One sample is no peak, so a request is this much above it."""


def request_for(use: int, limit: int | None) -> int:
    """A request that covers a use, and is not above the limit."""
    wanted = ceil(use * SPARE / STEP) * STEP
    return min(wanted, limit or wanted)


def request_memory(application: Application, workload: Workload) -> Fix | None:
    """Request what each container uses. A setting is about the whole pod, so the first container requests the rest."""
    spec = template_of(workload).spec
    uses = application.memory_uses.get(full_name(workload), {})
    if spec.memory_use is not None:
        first, *others = spec.containers
        uses = {first.name: spec.memory_use.anywhere - sum(each.requests.get("memory", 0) for each in others)}
    changed: dict[str, list[Any]] = {}
    for key, containers in (("containers", spec.containers), ("initContainers", spec.init_containers)):
        for each in containers:
            request = request_for(uses.get(each.name, 0), each.limits.get("memory")) // MEBIBYTE
            if min(uses.get(each.name, 0), request * MEBIBYTE) > each.requests.get("memory", 0):
                changed.setdefault(key, []).append(
                    {"name": each.name, "resources": {"requests": {"memory": f"{request}Mi"}}}
                )
    return pod_fix(workload, changed) if changed else None
