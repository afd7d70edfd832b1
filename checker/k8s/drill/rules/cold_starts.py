"""Rules on workloads that run today but cannot start again once they are down, which no single event may show."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import dns_service
from clusterproof.checker.k8s.cluster.facts.dependencies.peers import guessed_waits
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import WHOLE_CLUSTER, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import question, warning
from clusterproof.models.kubernetes.api.admission import WebhookRule
from clusterproof.models.kubernetes.api.refs import Ref

_TOLERATED_BY_DNS = ("CriticalAddonsOnly", "node-role.kubernetes.io/control-plane")
"""Source: the CoreDNS Deployment of kubeadm, cmd/kubeadm/app/phases/addons/dns/manifests.go"""
_PASSING_TAINTS = ("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/")


@question(
    "A quorum may never form again",
    {
        "order": "If the readiness probe of {0} needs the quorum, OrderedReady never creates the second pod after all "
        "are gone.",
        "service": "If the readiness probe of {0} needs its peers, it never finds them after all pods are gone: their "
        "Service lists only ready pods.",
    },
    'Say it with the annotation clusterproof/needs: "{target}: readiness" or "{target}: nothing".',
)
def ordered_quorum(facts: Facts) -> Iterator[Note]:
    """If the probe is known to need its peers, the event all-pods-restart shows the outage."""
    for each in guessed_waits(facts.manifests, facts.dependencies):
        yield note_on(each.workload, case="service" if each.service else "order", target=each.target)


@warning(
    "The API server refuses some writes while a webhook is down",
    "While the {0:webhook|webhooks} {0} {0:is|are} down, the API server refuses {operations} of {resources}.",
)
def blocking_webhook(facts: Facts) -> Iterator[Note]:
    """The Services that go down in some event, and that answer a webhook with failurePolicy Fail."""
    guarded: dict[Ref, list[WebhookRule]] = {}
    for webhook in (each for one in facts.manifests.webhook_configurations for each in one.webhooks):
        if webhook.service is not None and webhook.failure_policy == "Fail":
            guarded.setdefault(Ref("Service", webhook.service[1], webhook.service[0]), []).extend(webhook.rules)
    for service, found in guarded.items():
        row = facts.rows.get(str(service))
        if found and row and any(each.is_outage and each.seconds for each in row.outcomes.values()):
            kinds = ((group, name.removesuffix("/*")) for e in found for group in e.api_groups for name in e.resources)
            resources = tuple(f"{name}.{group}" if group.strip("*") else name for group, name in kinds)
            operations = tuple(each for one in found for each in one.operations)
            yield note_on(service, operations=operations, resources=resources)


@warning(
    "No node may accept the pods of DNS",
    "Every node has a taint ({keys}). Unless DNS and other add-ons tolerate it, their next pods have no place, and "
    "every call by name fails.",
    "Add their manifests to drill that.",
)
def tainted_nodes(facts: Facts) -> Iterator[Note]:
    """Every node has a taint that DNS does not usually tolerate, and the manifests do not contain DNS."""
    taints = [
        [
            taint.key
            for taint in node.taints
            if taint.effect != "PreferNoSchedule" and not taint.key.startswith((*_TOLERATED_BY_DNS, *_PASSING_TAINTS))
        ]
        for node in facts.nodes
    ]
    if taints and all(taints) and not dns_service(facts.manifests):
        yield Note(objects=WHOLE_CLUSTER, data={"keys": tuple(each[0] for each in taints)})
