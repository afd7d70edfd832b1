"""SchedulingGates: a pod is not scheduled until all its gates are removed.

Source: pkg/scheduler/framework/plugins/schedulinggates/scheduling_gates.go
"""

from collections.abc import Sequence

from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod

GATED = "waiting for scheduling gates"


def scheduling_gates(pod: PlacedPod, _node: NodeInfo, _all_nodes: Sequence[NodeInfo]) -> Refusal | None:
    """Refuse every node while the pod has gates, naming them."""
    gates = " ".join(pod.spec.scheduling_gates)
    return Refusal(f"{GATED}: {gates}", fields=("schedulingGates",), is_unresolvable=True) if gates else None
