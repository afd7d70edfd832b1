"""The readiness gate that makes a rollout wait for the load balancer."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.fixes.fix import Fix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.inputs.clusters.workloads import Workload
from clusterproof.models.kubernetes.api.traffic import SENDERS, Backend
from clusterproof.models.kubernetes.setup.constants.documents import name_of


def add_readiness_gate(application: Application, workload: Workload) -> Fix | None:
    """Label the Namespace, so that the AWS controller gives a readiness gate to the pods that are its targets."""

    def lacks_gate(backend: Backend) -> bool:
        return backend.gate == "no" and SENDERS[backend.sender].readiness_gate == "by label"

    services = {name_of(each) for each in application.manifests.services if selects(each, workload)}
    labels = {
        each.gate_label: "enabled" for each in application.backends if lacks_gate(each) and each.service in services
    }
    if not labels:
        return None
    addresses = tuple(
        attrs.evolve(each, backends=tuple(attrs.evolve(b, gate="yes") if lacks_gate(b) else b for b in each.backends))
        for each in application.addresses
    )
    metadata = {"name": workload.metadata.namespace, "labels": labels}
    return Fix(
        application=attrs.evolve(application, addresses=addresses),
        patches=({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata},),
        shown={"kind": "Namespace", "metadata": metadata},
        what_to_do=f"label the Namespace with {min(labels)}, so that pods wait for their health check",
    )
