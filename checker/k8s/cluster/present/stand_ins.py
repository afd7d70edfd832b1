"""Makes workloads for the pods whose owners were not read, so that these pods move when their node goes.

A stand-in has the real labels and ports of its pods, so Services, budgets and the rules of other pods select it.
"""

from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.present.successors import shared
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import FIELD_OF
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, identity_of, kind_of

Controller = api.Deployment | api.ReplicaSet | api.StatefulSet | api.DaemonSet


@frozen(kw_only=True, eq=False)
class StandIn:
    """A workload for some pods of one owner."""

    workload: Controller
    pods: Sequence[PodStatus]

    @classmethod
    def of(cls, kind: type[Controller], name: str, pods: Sequence[PodStatus]) -> StandIn:
        """As with any workload, `Successor` has the tolerations and the rules that its template lacks."""
        first, labels = pods[0], dict(shared(each.labels.items() for each in pods))
        probe = api.Probe(handler="exec") if first.has_readiness_probe else None
        container = api.Container(name="all", requests=first.requests, ports=first.ports, readiness_probe=probe)
        spec = api.PodSpec(containers=(container,), priority=first.priority)
        fields: dict[str, Any] = {
            "metadata": api.ObjectMeta(name=name, namespace=first.namespace),
            "selector": api.LabelSelector(match_labels=labels),
            "template": api.PodTemplate(labels=labels, spec=spec),
            "source": first.source,
        }
        if kind is not api.DaemonSet:
            fields["replicas"] = len(pods)
        return cls(workload=kind(**fields), pods=pods)

    @property
    def owner(self) -> Ref:
        """The real owner of its pods."""
        return self.pods[0].workload_ref

    @property
    def has_unknown_claims(self) -> bool:
        """Whether volumes may tie its pods to their zones or nodes, which it does not know."""
        return bool(self.pods[0].spec.claims) and not self.workload.template.spec.claims

    @property
    def ends(self) -> bool:
        """Whether its pods run to completion. A pod that is never restarted, such as a virtual machine, need not."""
        return self.owner.kind == "Job"

    @property
    def is_replaced(self) -> bool:
        """Whether its owner is expected to replace each pod, and to let the new one be scheduled."""
        is_held_back = any(not each.node and each.reason != "Unschedulable" for each in self.pods)
        return self.pods[0].runs_permanently and self.owner.kind != "Pod" and not is_held_back

    @property
    def is_exact(self) -> bool:
        """Whether it does just what the real controller would, so that a simulation may move its pods."""
        return self.is_replaced and not self.has_unknown_claims


def with_stand_ins(manifests: api.Manifests, stand_ins: Sequence[StandIn]) -> api.Manifests:
    """The manifests with some stand-ins, which also own their pods in the status."""
    made, pods = {**manifests.made}, {(each.namespace, each.name): each for each in manifests.status.pods}
    for each in stand_ins:
        identity = identity_of(each.workload)
        metadata = api.ObjectMeta(name=each.owner.name, namespace=each.owner.namespace)
        made[identity] = Maker(api_version="", kind=each.owner.kind, metadata=metadata, is_unknown=True)
        pods |= {(pod.namespace, pod.name): attrs.evolve(pod, workload=identity) for pod in each.pods}
    # An owner also has pods that have ended or are leaving.
    owners = {each.pods[0].workload: identity_of(each.workload) for each in reversed(stand_ins)}
    owned = (
        pod if pod.is_active else attrs.evolve(pod, workload=owners.get(pod.workload, pod.workload))
        for pod in pods.values()
    )
    added = grouped((FIELD_OF[kind_of(each.workload)], each.workload) for each in stand_ins)
    fields: dict[str, Any] = {field: (*getattr(manifests, field), *own) for field, own in added.items()}
    return attrs.evolve(manifests, made=made, status=attrs.evolve(manifests.status, pods=tuple(owned)), **fields)


def as_placed(pod: PodStatus) -> PlacedPod:
    """A pod of a dump as the scheduler sees it."""
    return PlacedPod(namespace=pod.namespace, labels=pod.labels, spec=pod.spec)


def name_in_the_cluster(workload: Workload, manifests: api.Manifests) -> str:
    """The full name of a workload, or that of the owner for which it stands in."""
    maker = manifests.made.get(identity_of(workload))
    return str(Ref.to(maker)) if maker and maker.is_unknown else full_name(workload)
