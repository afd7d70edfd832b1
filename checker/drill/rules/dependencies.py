"""The warnings and notes about dependencies."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.report.table import short_names, some_names
from clusterproof.checker.drill.rules.cold_starts import (
    dns_without_place,
    ordered_quorums,
    registry_cycles,
    vital_webhooks,
)
from clusterproof.checker.drill.rules.network_policies import blocked_addresses
from clusterproof.checker.inputs.clusters.dependencies.dependency import Origin, service_name
from clusterproof.checker.inputs.clusters.dependencies.discovery import Dependencies
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.checker.render.escape import printable
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.traffic import Backend


def severe_warnings(
    manifests: objects.Manifests,
    dependencies: Dependencies,
    nodes: Sequence[objects.NodeSpec],
    backends: Sequence[Backend] = (),
) -> list[str]:
    """Warn of outages that may last for good although the table shows none. These come before the table."""
    found = [
        *blocked_addresses(manifests, backends),
        *vital_webhooks(manifests),
        *registry_cycles(dependencies),
        *dns_without_place(manifests, nodes),
    ]
    return [*map(printable, found)]


def dependency_notes(
    manifests: objects.Manifests, dependencies: Dependencies, applications: Sequence[Application]
) -> list[str]:
    """Declarations without effect, open questions, and the needed Services that get no row."""
    found = [
        *(f"Warning: {line}" for line in dependencies.warnings),
        *ordered_quorums(manifests, dependencies),
        *_not_drilled(dependencies, {service_name(each) for one in applications for each in one.manifests.services}),
    ]
    return [*map(printable, found)]


def _not_drilled(dependencies: Dependencies, rows: Collection[str]) -> Iterator[str]:
    missing = {
        e.service: e for e in reversed(dependencies.edges) if e.service not in rows and e.origin is not Origin.WEBHOOK
    }
    if missing:
        first = missing[min(missing)]
        needs = "needs" if first.is_certain else "may need"
        who, what = bare_name(first.workload), bare_name(first.service)
        names = some_names([*short_names(sorted(missing)).values()])
        answers = "answers, although it is" if len(missing) == 1 else "answer, although they are"
        yield f"Assumed: {names} always {answers} not drilled; {who} {needs} {what} ({first.why})."
