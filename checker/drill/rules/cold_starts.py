"""Rules on workloads that run today but cannot start again once they are down, which no single event may show."""

from collections.abc import Iterator, Mapping, Sequence

from attrs import evolve

from clusterproof.checker.drill.rules.facts import Facts
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import Dependency, Origin, Purpose
from clusterproof.checker.inputs.clusters.facts.dependencies.infrastructure import dns_service
from clusterproof.checker.inputs.clusters.facts.dependencies.peers import guessed_waits
from clusterproof.checker.mistakes.notes import WHOLE_CLUSTER, Note, note_on
from clusterproof.checker.mistakes.rule import question, warning
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import Webhook, WebhookRule
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.decisions.webhooks import (
    NODES,
    VITAL,
    AdmissionRequest,
    namespace_labels,
    rule_matches,
    should_call_hook,
)

_PODS, _BINDINGS = (AdmissionRequest(operation="CREATE", group="", resource=each) for each in ("pods", "pods/binding"))
_TOLERATED_BY_DNS = ("CriticalAddonsOnly", "node-role.kubernetes.io/control-plane")
"""Source: the CoreDNS Deployment of kubeadm, cmd/kubeadm/app/phases/addons/dns/manifests.go"""
_PASSING_TAINTS = ("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/")


@warning(
    "A registry needs an image that it serves",
    "{1} needs its image from the registry {0}[[, which needs {needed}]] ({evidence}). "
    "Once all of them are down, they may never start again.",
    "Pull that image from elsewhere.",
)
def registry_cycle(facts: Facts) -> Iterator[Note]:
    """The event all-pods-restart finds other cycles."""
    dependencies = facts.dependencies
    edges = grouped((name, each) for each in dependencies.edges for name in dependencies.services_of[each.workload])
    reported: set[str] = set()
    for start in dict.fromkeys(each.service for each in dependencies.edges if each.origin is Origin.REGISTRY):
        cycle = () if start in reported else _cycle(start, edges)
        reported.update(each.service for each in cycle)
        if cycle:
            last, needed = cycle[-1], tuple(Ref.named(each.service) for each in cycle[:-1])
            yield note_on(start, last.workload, source=last.source, needed=needed, evidence=last.evidence)


def _blocks(dependency: Dependency) -> bool:
    is_sure = dependency.is_certain or dependency.origin is Origin.REGISTRY
    return is_sure and dependency.purpose in (Purpose.START, Purpose.READINESS)


def _cycle(start: str, edges: Mapping[str, Sequence[Dependency]]) -> Sequence[Dependency]:
    """The shortest path from a registry back to itself. It serves images only if all Services for its requests run."""
    paths: dict[str, tuple[Dependency, ...]] = {start: ()}
    todo = [start]
    for name in todo:
        for each in edges.get(name, ()):
            if each.service == start and each.origin is Origin.REGISTRY:
                return (*paths[name], each)
            if each.service not in paths and (_blocks(each) or each.purpose is Purpose.REQUESTS):
                paths[each.service] = (*paths[name], each)
                todo.append(each.service)
    return ()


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


_LEAVE_OUT = "Leave out {namespace} with a namespaceSelector, or set failurePolicy: Ignore."


@warning(
    "A webhook blocks what it needs to come back",
    {
        "writes": "While the webhook {1} is away, nobody can write {guarded}, so nodes or the control plane may not "
        "come back.",
        "own": "While the webhook {1} is away, its own new pods cannot be scheduled (pods/binding), so it may never "
        "come back.",
        "add-ons": "While the webhook {1} is away, no new pod of DNS or the network plugin can start, so it may never "
        "come back.",
    },
    {
        "writes": "Limit its rules to what it checks, leave out kube-system and kube-node-lease, or set "
        "failurePolicy: Ignore.",
        "own": _LEAVE_OUT,
        "add-ons": _LEAVE_OUT,
    },
)
def vital_webhook(facts: Facts) -> Iterator[Note]:
    """Webhooks that fail closed for the objects without which nodes and the control plane do not come back."""
    labels = {each.metadata.name: each.metadata.labels for each in facts.manifests.namespaces}
    for configuration in facts.manifests.webhook_configurations:
        for webhook in configuration.webhooks:
            if guarded := tuple(_guarded(webhook, labels)):
                yield note_on(configuration, Ref(PART, webhook.name), case="writes", guarded=guarded)
            elif locked := _locked_out(webhook, labels):
                yield note_on(configuration, Ref(PART, webhook.name), case=locked[1], namespace=locked[0])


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


def _locked_out(webhook: Webhook, labels: Mapping[str, api.Labels]) -> tuple[str, str] | None:
    """A namespace in which a webhook blocks pods that it needs itself, and the case of its note; None if there is none.

    The events already show a webhook that blocks the creation of its own pods.
    """
    if webhook.service is None or not _fails_closed(webhook):
        return None

    def guards(request: AdmissionRequest, namespace: str) -> bool:
        return should_call_hook(webhook, request, namespace_labels(namespace, labels.get(namespace, {})), {})

    own = webhook.service[0]
    if guards(_BINDINGS, own):
        return own, "own"
    if not guards(_PODS, own) and (guards(_PODS, "kube-system") or guards(_BINDINGS, "kube-system")):
        return "kube-system", "add-ons"
    return None


def _fails_closed(webhook: Webhook) -> bool:
    """Whether a webhook that is away refuses the requests of its rules for objects without labels."""
    return webhook.failure_policy == "Fail" and not webhook.conditional and matches(webhook.object_selector, {})


def _guarded(webhook: Webhook, labels: Mapping[str, api.Labels]) -> Iterator[str]:
    """The vital objects that a webhook guards.

    A namespaceSelector does not count for Nodes. Source: webhook/predicates/namespace/matcher.go
    """
    if not _fails_closed(webhook):
        return
    for_nodes = [evolve(each, scope="*") for each in webhook.rules if each.scope != "Namespaced"]
    if any(rule_matches(each, request) for each in for_nodes for request in NODES):
        yield "nodes"
    for namespace, requests in VITAL:
        is_selected = matches(webhook.namespace_selector, namespace_labels(namespace, labels.get(namespace, {})))
        if is_selected and any(rule_matches(each, request) for each in webhook.rules for request in requests):
            yield f"{namespace}/{requests[0].resource}"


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
