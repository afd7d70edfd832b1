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
_OF_OTHER_POOLS = re.compile(
    r"eks\.amazonaws\.com/(nodegroup|capacityType|sourceLaunchTemplate)"
    r"|kubernetes\.azure\.com/agentpool|node-role\.kubernetes\.io/"
)
"""Labels in those domains that name a provider's own pool, or a role. Karpenter knows no values for them."""
_OPERATORS = ("In", "NotIn", "DoesNotExist", "Gt", "Lt")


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
    requirements: tuple[api.Requirement, ...]

    @classmethod
    def of(cls, pool: WrittenObject) -> Self | None:
        """None for a Provisioner, and for a NodePool of which only a part is given."""
        if pool.value("spec.template") is None:
            return None
        written = pool.value("spec.template.metadata.labels")
        labels = {**(written if isinstance(written, dict) else {}), "karpenter.sh/nodepool": pool.metadata.name}
        requirements = [*_having(labels)]
        for each in _items(pool, "requirements"):
            operator: Any = each["operator"] if each.get("operator") in _OPERATORS else "Exists"
            values = tuple(map(str, each["values"])) if isinstance(each.get("values"), list) else ()
            requirements.append(api.Requirement(key=str(each.get("key")), operator=operator, values=values))
        taints = (
            api.Taint(key=str(each.get("key")), value=str(each.get("value") or ""), effect=each["effect"])
            for each in _items(pool, "taints")
            if each.get("effect") in ("NoSchedule", "NoExecute")
        )
        return cls(taints=tuple(taints), requirements=tuple(requirements))

    def allows(self, labels: api.Labels) -> bool:
        """Whether a new node may have these labels, among others."""
        return all(requirement_matches(each, labels) for each in self.requirements if each.key in labels)

    def may_suit(self, pod: api.PodSpec) -> bool:
        """Whether some machine of the pool may pass the rules of a pod about nodes."""
        if find_untolerated_taint(self.taints, pod.tolerations):
            return False
        terms = pod.required_node_affinity or (api.NodeSelectorTerm(),)
        return any(all(map(self._may_meet, (*_having(pod.node_selector), *each.match_expressions))) for each in terms)

    def _may_meet(self, wanted: api.Requirement) -> bool:
        own = [each for each in self.requirements if each.key == wanted.key]
        is_known = _WELL_KNOWN.match(wanted.key) and not _OF_OTHER_POOLS.match(wanted.key)
        if wanted.key == HOSTNAME or not (own or is_known):
            return requirement_matches(wanted, {HOSTNAME: ""})
        listed = [{wanted.key: value} for each in (wanted, *own) if each.operator == "In" for value in each.values]
        return not listed or any(self.allows(each) and requirement_matches(wanted, each) for each in listed)


def _having(labels: Mapping[str, object]) -> Iterator[api.Requirement]:
    return (api.Requirement(key=key, operator="In", values=(str(value),)) for key, value in labels.items())


def _items(pool: WrittenObject, field: str) -> list[dict[str, Any]]:
    found = pool.value(f"spec.template.spec.{field}")
    return [each for each in found if isinstance(each, dict)] if isinstance(found, list) else []
