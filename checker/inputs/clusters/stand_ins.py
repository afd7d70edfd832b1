"""Makes workloads for the pods that only a dump shows, so that these move when their node goes.

A stand-in only takes room. It has the requests, the priority and the node rules of its pods, and their rules about each
other. Its labels are its own, so no Service, budget or rule of the manifests selects it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

import attrs

from clusterproof.checker.inputs.clusters.workload_index import placed_pod
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.starts import Stated
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by, node_rules
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_limits
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod

LABEL = "clusterproof/stands-in-for"


@frozen(kw_only=True, eq=False)
class StandIn:
    """A workload for equal pods of one controller."""

    workload: api.Deployment | api.StatefulSet
    pods: Sequence[PodStatus]
    has_all_rules: bool
    """Whether it has all rules of its pods about other pods. Otherwise it may go to more places than they may."""

    @property
    def has_claims(self) -> bool:
        """Whether volumes may tie its pods to their zones or nodes, which it does not know."""
        return bool(self.pods[0].spec.claims)

    @property
    def ends(self) -> bool:
        """Whether its pods run to completion. A pod that is never restarted, such as a virtual machine, need not."""
        return self.pods[0].workload[0] == "Job"

    @property
    def is_exact(self) -> bool:
        """Whether it does just what the real controller would: it replaces each pod, and these need only a node."""
        is_held_back = any(not each.node and each.reason != "Unschedulable" for each in self.pods)
        is_replaced = self.pods[0].runs_permanently and self.pods[0].workload[0] != "Pod"
        return self.has_all_rules and is_replaced and not (self.has_claims or is_held_back)


def as_placed(pod: PodStatus) -> PlacedPod:
    """A pod of a dump as the scheduler sees it."""
    return PlacedPod(namespace=pod.namespace, labels=pod.labels, spec=pod.spec)


def stand_ins_for(pods: Iterable[PodStatus], taken: Iterable[str]) -> dict[str, StandIn]:
    """The stand-ins by their full names. taken: the names of the real workloads."""
    names, found = set(taken), dict[str, StandIn]()
    for (owner_kind, namespace, owner), own in grouped((each.workload, each) for each in pods).items():
        # An unknown controller may replace a pod at once, as a Deployment does.
        kind = "StatefulSet" if owner_kind == "StatefulSet" else "Deployment"
        alike = grouped((repr((node_rules(each.spec), sorted(each.requests.items()))), each) for each in own)
        for equal in alike.values():
            ref, number = Ref(kind, owner, namespace), 1
            while str(ref) in names:
                number += 1
                ref = Ref(kind, f"{owner}-{number}", namespace)
            names.add(str(ref))
            found[str(ref)] = _stand_in(ref, equal, is_whole=len(alike) == 1)
    return found


def _stand_in(ref: Ref, pods: Sequence[PodStatus], *, is_whole: bool) -> StandIn:
    """is_whole: whether these are all pods of their controller."""
    first, labels = pods[0], {LABEL: str(ref)}
    selector = api.LabelSelector(match_labels=labels)
    spec = _spec_of(first, selector)
    fields: dict[str, Any] = {
        "metadata": api.ObjectMeta(name=ref.name, namespace=ref.namespace),
        "replicas": len(pods),
        "selector": selector,
        "template": api.PodTemplate(labels=labels, spec=spec),
        "source": first.source,
    }
    workload: api.Deployment | api.StatefulSet = api.Deployment(**fields)
    if ref.kind == "StatefulSet":
        workload = api.StatefulSet(**fields, pod_management_policy="Parallel")
    real, model = as_placed(first), placed_pod(workload)
    keeps_rules = _rules_in(spec) == _rules_in(first.spec) and (is_whole or not _rules_in(spec))
    keeps_rules = keeps_rules and is_constrained_by(model, model) == is_constrained_by(real, real)
    return StandIn(workload=workload, pods=pods, has_all_rules=keeps_rules)


def _spec_of(pod: PodStatus, selector: api.LabelSelector) -> api.PodSpec:
    """selector: selects the pods of the stand-in."""
    spec, placed = pod.spec, as_placed(pod)
    apart = (each for each in spec.required_pod_anti_affinity if term_matches(placed, each, placed))
    spreads = (each for each in hard_constraints(spec) if matches(each.label_selector, pod.labels))
    return api.PodSpec(
        containers=(api.Container(name="all", requests=pod.requests, limits=pod_limits(spec)),),
        node_selector=spec.node_selector,
        required_node_affinity=spec.required_node_affinity,
        tolerations=spec.tolerations,
        priority=spec.priority,
        preemption_policy=spec.preemption_policy,
        required_pod_anti_affinity=tuple(
            api.PodAffinityTerm(topology_key=each.topology_key, label_selector=selector) for each in apart
        ),
        topology_spread_constraints=tuple(
            attrs.evolve(each, label_selector=selector, match_label_keys=()) for each in spreads
        ),
        stated=Stated(is_admitted=True),
    )


def _rules_in(spec: api.PodSpec) -> int:
    """The number of its rules about other pods."""
    return len(spec.required_pod_affinity) + len(spec.required_pod_anti_affinity) + len(hard_constraints(spec))
