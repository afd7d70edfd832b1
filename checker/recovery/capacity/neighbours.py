"""Applies the rules about other pods while some nodes are away.

No kubelet confirms the end of a pod on a lost node. So an anti-affinity still sees it, and may close its whole zone.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.recovery.room.packing import allowed_by_pod_rules
from clusterproof.checker.recovery.room.pods import Pods
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.components.scheduler import UNREACHABLE_NO_SCHEDULE
from clusterproof.models.kubernetes.decisions.scheduling.filling import Amounts
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo

Residents = Sequence[tuple[Pods, Amounts]]
"""The pods on a node, each with its requests."""


@frozen(kw_only=True, eq=False)
class Neighbours:
    """The nodes as the scheduler sees them after an event."""

    nodes: Sequence[NodeSpec]
    terminating: Mapping[str, Sequence[Pods]]
    """The evicted pods that remain, for each node that is away."""

    def allowed(self, on_node: Mapping[str, Residents], pods: Pods, nodes: Iterable[str]) -> Iterator[str]:
        """Those of some nodes on which the rules allow one more pod."""
        return allowed_by_pod_rules(pods, nodes, (self._info(each, on_node[each.name], pods) for each in self.nodes))

    def _info(self, node: NodeSpec, running: Residents, pods: Pods) -> NodeInfo:
        n, related = node.name, pods.related
        seen = [attrs.evolve(each.pod, node=n) for each, _ in running if each.name in related]
        if n not in self.terminating:
            return NodeInfo(spec=node, pods=tuple(seen))
        seen += (attrs.evolve(e.pod, node=n, terminating=True) for e in self.terminating[n] if e.name in related)
        # A spread that honours taints no longer waits for this node.
        return NodeInfo(spec=node, taints=(*node.taints, UNREACHABLE_NO_SCHEDULE), pods=tuple(seen))
