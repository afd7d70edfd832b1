"""Pods that fit no node for lack of resources. The picture, the terminal and the JSON all show this record."""

from collections.abc import Mapping

from clusterproof.data_classes import frozen

PODS = "pods"
"""The resource of which each pod takes one."""

Amounts = Mapping[str, int]
"""By resource: CPU in millicores, memory in bytes, and anything else as a number."""


@frozen(kw_only=True)
class Demand:
    """A pod with its requests for the resources that run out."""

    pod: str
    """Empty for a pod that only takes room, and is not in the model."""
    workload: str
    requests: Amounts


@frozen(kw_only=True)
class FilledNode:
    """A node with its pods."""

    name: str
    size: Amounts
    """All that it can allocate of the resources that run out. One that is missing is unlimited."""
    pods: tuple[Demand, ...]
    closed: str = ""
    """Why the first waiting pod cannot go there, whatever it requests; empty if the node is open to it."""

    def free(self, resource: str) -> int:
        """What its pods leave of a resource that is not unlimited."""
        return max(self.size[resource] - sum(each.requests.get(resource, 0) for each in self.pods), 0)

    def lacks(self, resource: str, pod: Demand) -> bool:
        """Whether it has too little of a resource left for a pod."""
        return resource in self.size and pod.requests.get(resource, 0) > self.free(resource)


@frozen(kw_only=True)
class Shortage:
    """A pool of nodes that is too small, at the end of a counterexample."""

    struck: tuple[str, ...]
    """The nodes that a fault or a drain has struck."""
    pool: str
    """Empty if no label names it."""
    pool_nodes: tuple[str, ...]
    resources: tuple[str, ...]
    """Those that run out."""
    waiting: tuple[Demand, ...]
    """The pods without a node. Those that the counterexample is about come first."""
    nodes: tuple[FilledNode, ...]
    like: str = ""
    """The node of which the pool needs more; empty if no further node would take the first waiting pod."""
    at_least: int = 0
    """How many more it needs for this counterexample alone."""

    @property
    def open_nodes(self) -> list[FilledNode]:
        """The nodes that lack only room for the first waiting pod, those with the most room first."""
        pod = self.waiting[0]

        def share(node: FilledNode) -> float:
            lacking = (each for each in self.resources if node.lacks(each, pod))
            return min((node.free(each) / pod.requests[each] for each in lacking), default=1)

        return sorted((each for each in self.nodes if not each.closed), key=share, reverse=True)
