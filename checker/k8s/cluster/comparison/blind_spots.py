"""Says what the input lacks, and what the count of capacity ignores. None of it is modelled."""

from clusterproof.checker.k8s.cluster.facts.injections import injection_marks, requested_injections
from clusterproof.checker.k8s.cluster.facts.scalers import vertical_autoscalers
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.checker.request.inputs import Inputs
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.setup.growing_pool import KARPENTER
from clusterproof.models.kubernetes.setup.workloads import full_name, identity_of, template_of, workloads_of
from clusterproof.notices import Notice, Place
from clusterproof.wording import series, some_of

BUDGET = "PodDisruptionBudget"
OBSTACLES = (BUDGET, "ResourceQuota", "LimitRange", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
"""The kinds that can stop an eviction or a new pod."""


def blind_spots(inputs: Inputs, present: Present, *, drains: bool, counts_room: bool) -> list[Notice]:
    """What the input lacks, or the count of capacity ignores. drains: whether an event drains a node."""
    manifests = inputs.applied[0]
    ignored = sorted(
        {text_at(each.node, "kind") or "" for each in inputs.topology.other_objects}.intersection(OBSTACLES)
    )
    found = {"budgets": _about_budgets(manifests, present) if drains and BUDGET not in ignored else ""}
    if ignored:
        found["file-of-nodes"] = (
            f"With this `model`, --nodes reads only Nodes and Pods, so the {series(f'{kind}s' for kind in ignored)} "
            "of that file are ignored. To include them, leave that setting out."
        )
    if counts_room:
        found["namespaces"] = _about_namespaces(present)
        found["node-pools"] = _about_node_pools(present)
        found["injection"] = _about_injections(manifests, present)
        found["vertical-autoscaler"] = _about_vertical_autoscalers(manifests)
    return [Notice(text, place=Place.CAVEAT, about=code) for code, text in found.items() if text]


def _about_budgets(manifests: api.Manifests, present: Present) -> str:
    inventory = present.status.inventory
    if inventory.is_recorded and inventory.has_listed(BUDGET) and not inventory.is_complete(BUDGET):
        return f"The {BUDGET}s of other namespaces were not read, and may block a drain."
    if present.status.pods and present.lacks(BUDGET) and not manifests.pod_disruption_budgets:
        return (
            f"The input has no {BUDGET}s, so none blocks a drain in this check. "
            "To include those of your cluster, add the output of kubectl get pdb -A -o yaml with -f."
        )
    return ""


def _about_node_pools(present: Present) -> str:
    unread = [each.name for each in present.pools if each.by == KARPENTER and each.template is None]
    if unread and present.status.inventory.is_recorded:
        return (
            f"The NodePools were not read ({some_of(unread)}), so they are assumed to be ready and to have no limits."
        )
    return ""


def _about_namespaces(present: Present) -> str:
    """Without -A, kubectl get lists one namespace, and cluster-info dump adds kube-system."""
    status = present.status
    namespaces = sorted({each.namespace for each in status.pods})
    is_real = any(each.version for each in status.nodes.values()) and not status.inventory.is_recorded
    if is_real and (len(namespaces) == 1 or namespaces == ["default", "kube-system"]):
        return f"The dump has only the pods of {series(namespaces)}. To count all pods, take the dump with -A."
    return ""


def _about_injections(manifests: api.Manifests, present: Present) -> str:
    """The sidecars that running pods have are counted."""
    names = []
    for workload in workloads_of(manifests):
        real, maker = present.workloads.get(full_name(workload)), manifests.made.get(identity_of(workload))
        is_counted = (real and any(long_running(real.successor.added))) or (maker and maker.is_unknown)
        marks = injection_marks(manifests, workload.metadata.namespace, template_of(workload))
        if not is_counted and any(requested_injections(marks)):
            names.append(full_name(workload))
    return f"A sidecar injection is requested for {some_of(names)}, but no sidecar is counted." if names else ""


def _about_vertical_autoscalers(manifests: api.Manifests) -> str:
    active = [str(Ref.to(each)) for each in vertical_autoscalers(manifests)]
    return f"A vertical autoscaler ({some_of(active)}) may raise requests, which is not counted." if active else ""
