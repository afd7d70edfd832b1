"""What a NodePool of Karpenter allows. Its machine types are not modelled.

Source: kubernetes-sigs/karpenter, pkg/controllers/provisioning/scheduling/scheduler.go, pkg/scheduling/requirements.go
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any, Self

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.quantity import rounded_amount
from clusterproof.models.kubernetes.api.selectors import requirement_matches
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.decisions.tolerations import find_untolerated_taint

_WELL_KNOWN = re.compile(r"(karpenter\.[^/]+|([^/]+\.)?(kubernetes\.io|k8s\.aws|amazonaws\.com|aws\.com|azure\.com))/")
"""Karpenter and the cloud set such labels. A new node has any other label only if its NodePool names it."""


def limits_of(pool: WrittenObject) -> Iterator[tuple[str, int]]:
    """Each resource with the most that all nodes of the pool may have."""
    limits = pool.value("spec.limits.resources") or pool.value("spec.limits")
    for resource, text in limits.items() if isinstance(limits, dict) else ():
        try:
            yield resource, rounded_amount(resource, str(text))
        except ValueError:
            yield resource, 0  # an unreadable limit promises no node


@frozen(kw_only=True)
class NodeTemplate:
    """The taints and the labels of the new nodes of a pool. Those of its present nodes may differ."""

    taints: tuple[api.Taint, ...]
    labels: Mapping[str, tuple[str, ...] | None]
    """The possible values of each label that the pool names; None if they are not listed."""

    @classmethod
    def of(cls, pool: WrittenObject) -> Self | None:
        """None for a Provisioner, and for a NodePool of which only a part is given."""
        if pool.value("spec.template") is None:
            return None
        labels: dict[str, tuple[str, ...] | None] = {}
        for each in _items(pool, "requirements"):
            is_listed = each.get("operator") == "In" and isinstance(each.get("values"), list)
            labels[str(each.get("key"))] = tuple(map(str, each["values"])) if is_listed else None
        if isinstance(written := pool.value("spec.template.metadata.labels"), dict):
            labels |= {key: (str(value),) for key, value in written.items()}
        taints = (
            api.Taint(key=str(each.get("key")), value=str(each.get("value") or ""), effect=each["effect"])
            for each in _items(pool, "taints")
            if each.get("effect") in ("NoSchedule", "NoExecute")
        )
        own = {"karpenter.sh/nodepool": (pool.metadata.name,), HOSTNAME: ("",)}
        return cls(taints=tuple(taints), labels={**labels, **own})

    def may_suit(self, pod: api.PodSpec) -> bool:
        """Whether some machine of the pool may pass the rules of a pod about nodes."""
        if find_untolerated_taint(self.taints, pod.tolerations):
            return False
        selected = [
            api.Requirement(key=key, operator="In", values=(value,)) for key, value in pod.node_selector.items()
        ]
        terms = pod.required_node_affinity or (api.NodeSelectorTerm(),)
        return any(all(map(self._may_meet, (*selected, *each.match_expressions))) for each in terms)

    def _may_meet(self, wanted: api.Requirement) -> bool:
        if wanted.key not in self.labels:
            return bool(_WELL_KNOWN.match(wanted.key)) or requirement_matches(wanted, {})
        values = self.labels[wanted.key]
        return values is None or any(requirement_matches(wanted, {wanted.key: each}) for each in values)


def _items(pool: WrittenObject, field: str) -> list[dict[str, Any]]:
    found = pool.value(f"spec.template.spec.{field}")
    return [each for each in found if isinstance(each, dict)] if isinstance(found, list) else []
