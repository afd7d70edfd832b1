"""Fixes for pods that an operator makes. It would undo any change of their workload, so its own object is changed."""

from __future__ import annotations

from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of, with_changed
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload, full_name
from clusterproof.models.kubernetes import api as objects


def more_instances(application: Application, workload: Workload) -> Fix | None:
    """Ask the operator for enough pods to lose one, if the table of kinds says that more pods are safe."""
    maker = application.makers.get(full_name(workload))
    if maker is None or full_name(workload) in application.only_once:
        return None
    if not isinstance(workload, objects.Deployment | objects.StatefulSet) or workload.replicas >= maker.safe_replicas:
        return None
    fields: Any = maker.safe_replicas
    for name in reversed(maker.replicas_field.split(".")):
        fields = {name: fields}
    head = head_of(maker.api_version, maker.kind, maker.metadata.name, maker.metadata.namespace)
    return Fix(
        application=with_changed(application, workload, attrs.evolve(workload, replicas=maker.safe_replicas)),
        patches=({**head, **fields},),
        shown={"kind": maker.kind, "metadata": {"name": maker.metadata.name}, **fields},
    )
