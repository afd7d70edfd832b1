"""Asks the scheduler's filters about each node once for all pods with the same rules."""

from collections.abc import Sequence

import attrs

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.scheduler import needed_labels, node_rules, passes_node_filters


@frozen(eq=False)
class NodeChoices:
    """The nodes that the rules of pods allow, whatever their sizes."""

    nodes: Sequence[api.NodeSpec]
    _known: dict[object, frozenset[str]] = attrs.field(init=False, factory=dict)

    def allowing(self, spec: api.PodSpec, labels: frozenset[str] | None = None) -> frozenset[str]:
        """Their names. labels: the only keys that the nodes keep."""
        rules, needed = node_rules(spec), frozenset(needed_labels(spec))
        key = repr(rules), needed, labels
        if key not in self._known:
            nodes = (each if labels is None else with_only_labels(each, labels) for each in self.nodes)
            allowed = (each for each in nodes if needed.issubset(each.labels) and passes_node_filters(rules, each))
            self._known[key] = frozenset(each.name for each in allowed)
        return self._known[key]


def with_only_labels(node: api.NodeSpec, keys: frozenset[str]) -> api.NodeSpec:
    """The node without its other labels."""
    return attrs.evolve(node, labels={key: value for key, value in node.labels.items() if key in keys})
