"""Finds what new pods need, and the cluster is known to lack. The model assumes that an unread object exists."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.checker.inputs.clusters.present.snapshot import Snapshot
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import Webhook
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.webhooks import CREATE, Attributes, may_call_hook
from clusterproof.models.kubernetes.manifests.stored import MADE_IN_EACH_NAMESPACE
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of
from clusterproof.wording import some_of

CODES = ("rollout-now",)
"""The drill reports under this code that new pods do not start."""


def lost_objects(cluster: Snapshot) -> Iterator[Contradiction]:
    """A kind must have been listed in full. A manifest may come with further objects, so its pods are not judged."""
    running = [each for each in cluster.workloads.values() if cluster.present.workloads[full_name(each)].is_unchanged]
    running = [each for each in running if not isinstance(each, api.Pod)]
    for workload in running:
        name, needed = full_name(workload), cluster.named_by(template_of(workload).spec, workload.metadata.namespace)
        if missing := dict.fromkeys(str(ref) for ref, exists in needed if exists is False and _is_listed(ref, cluster)):
            text = f"New pods of {name} cannot start without {some_of(missing)}, which the dump does not list."
            yield Contradiction(codes=CODES, about=name, text=text, workloads=(name,))
    for configuration in cluster.manifests.webhook_configurations:
        for webhook in configuration.webhooks:
            yield from _without_its_service(str(Ref.to(configuration)), webhook, cluster)


def _is_listed(ref: Ref, cluster: Snapshot) -> bool:
    """A support bundle may pick single objects. A whole list has the object that Kubernetes puts in each namespace."""
    built_in = dict(MADE_IN_EACH_NAMESPACE).get(ref.kind)
    return cluster.inventory.is_recorded or (ref.kind, ref.namespace, built_in) in cluster.inventory.objects


def _without_its_service(about: str, webhook: Webhook, cluster: Snapshot) -> Iterator[Contradiction]:
    service = webhook.service
    if webhook.failure_policy != "Fail" or service is None:
        return
    if cluster.inventory.exists("Service", *service) is not False:
        return
    refused = []
    for each in cluster.workloads.values():
        namespace = each.metadata.namespace
        sent = Attributes(CREATE, namespace, cluster.surroundings.namespaces.get(namespace), template_of(each).labels)
        if may_call_hook(webhook, sent) is not False:
            refused.append(full_name(each))
    if refused:
        text = f"{about} refuses new pods, because the dump does not list its Service {service[1]}."
        yield Contradiction(codes=CODES, about=about, text=text, workloads=tuple(refused))
