"""Finds the webhooks whose pods require a control-plane node.

Assumed workers get that label, so that such pods run at all. But in the real cluster, no lost worker holds them.
"""

import attrs

from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import Webhook
from clusterproof.models.kubernetes.api.topology import CONTROL_PLANE_LABELS
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of, workloads_of


def with_control_plane_webhooks(manifests: api.Manifests) -> api.Manifests:
    """Mark these webhooks, for a cluster whose nodes are assumed. `facts/dropped_webhooks.py` names each of them."""
    if not manifests.webhook_configurations:
        return manifests
    index = WorkloadIndex(each for each in workloads_of(manifests) if replicas_of(each) != 0)
    services = {(each.metadata.namespace, each.metadata.name): each for each in manifests.services}

    def marked(webhook: Webhook) -> Webhook:
        service = services.get(webhook.service) if webhook.service else None
        specs = [template_of(each).spec for each in selected(service, index)] if service else []
        return attrs.evolve(webhook, outlives_workers=bool(specs) and all(map(_requires_the_control_plane, specs)))

    changed = (attrs.evolve(e, webhooks=tuple(map(marked, e.webhooks))) for e in manifests.webhook_configurations)
    return attrs.evolve(manifests, webhook_configurations=tuple(changed))


def _requires_the_control_plane(spec: api.PodSpec) -> bool:
    """The terms of a node affinity are alternatives, so each of them has to ask for it."""
    asking = [
        any(each.key in CONTROL_PLANE_LABELS and each.operator in ("In", "Exists") for each in term.match_expressions)
        for term in spec.required_node_affinity or ()
    ]
    return any(key in CONTROL_PLANE_LABELS for key in spec.node_selector) or (bool(asking) and all(asking))
