"""Pods that no node runs: why each node refuses them, and which fields of the manifest to check."""

from __future__ import annotations

from collections.abc import Iterable

from clusterproof.models.kubernetes.components import kubelet_admission, volumes
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.explain.diagnosis.scheduling import refusals_of_nodes
from clusterproof.models.kubernetes.explain.diagnosis.workloads import workload_of
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId


def unschedulable_pods(c: Cluster) -> list[str]:
    """For every pod that no node runs, the reason of each node, and the fields that it depends on."""
    lines: list[str] = []
    for p, pod in c.pods.items():
        if (reasons := refusals_of_nodes(c, p, pod)) is not None:
            lines += [f"Pod/{p} fits no node:", *(f"  {n}: {reason}" for n, reason in reasons.items())]
            lines += _fields(c, p, pod, reasons.values())
        elif pod.node is not None and p not in c.containers and not pod.deleting:
            reason = kubelet_admission.why_rejected(c, pod.node, p, pod)
            if reason is not None:
                lines += [f"Pod/{p} is rejected by the kubelet of {pod.node}: {reason}", *_fields(c, p, pod, [reason])]
            lines += [f"Pod/{p} waits on {pod.node}: {line}" for line in volumes.why_not_mounted(c, p, pod)]
    return lines


def _fields(c: Cluster, p: PodId, pod: Pod, reasons: Iterable[Refusal]) -> list[str]:
    """The fields to check in the manifests, if they are known."""
    workload = workload_of(c.scope, p, pod.owner)
    fields = list(dict.fromkeys(field for reason in reasons for field in reason.fields))
    if workload is None or not fields:
        return []
    shown = ", ".join(f"{workload.pod_spec}.{field}" for field in fields)
    return [f"  look at {shown} of {workload.name} ({workload.source})"]
