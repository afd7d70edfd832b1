"""Requests of controllers that the API server refuses, other than new pods: taints, deletions and new ReplicaSets.

Source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
"""

from collections.abc import Iterator, Sequence

from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import admission, node_lifecycle, quotas, webhooks
from clusterproof.models.kubernetes.components.deployment_controller import new_replica_set_of
from clusterproof.models.kubernetes.decisions.resource_quota import COUNTED_KINDS
from clusterproof.models.kubernetes.decisions.webhooks import DELETE
from clusterproof.models.kubernetes.explain.catalogue.nodes import tolerates_lost_node
from clusterproof.models.kubernetes.explain.catalogue.target import Targets, no_targets
from clusterproof.models.kubernetes.explain.catalogue.webhook_rules import spare_lost_nodes
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.admission import against_webhook
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, alternative, change, pods_text
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.objects import metadata_of
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Diagnosis
from clusterproof.wording import series, with_full_stop

_APART = "Run at least two pods of the webhook, and keep them apart by {place} with a required podAntiAffinity."
"""A topology spread constraint would let a drain put all of them on one node."""


def pods_kept_by_webhooks(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for every node that is down, and keeps its pods because of a webhook."""
    staying = ((pod.node, p) for p, pod in c.pods.items() if pod.node and _should_leave(c, p, pod, pod.node))
    for n, pods in grouped(staying).items() if c.scope.webhooks else ():
        if refusing := webhooks.refusing_taints(c) if node_lifecycle.is_to_be_tainted(c, n) else []:
            happened = (
                f"Kubernetes cannot taint {n}, because the webhook {_names(refusing)} is down and checks every update "
                f"of a Node. So nothing evicts {pods_text(c, pods)} from that node."
            )
            yield _kept(c, happened, pods, refusing)
        elif kept := [p for p in pods if c.pods[p].given_up]:
            refusing = [each for each in c.scope.webhooks if any(_sees_deletion(c, each, p) for p in kept)]
            happened = (
                f"Kubernetes could not delete {pods_text(c, kept)} from {n}, because the webhook {_names(refusing)} "
                "was down. Kubernetes does not try again when the webhook is back."
            )
            yield _kept(c, happened, kept, refusing)


def _should_leave(c: Cluster, p: PodId, pod: Pod, n: NodeId) -> bool:
    return not (pod.deleting or c.machines[n].up or tolerates_lost_node(c.scope.template(p, pod.owner).spec))


def _sees_deletion(c: Cluster, webhook: WebhookScope, p: PodId) -> bool:
    owner = c.pods[p].owner
    return webhook.is_called(DELETE, c.scope.namespace(p, owner), admission.labels_of(c, p, owner))


def _names(refusing: Sequence[WebhookScope]) -> str:
    return series(dict.fromkeys(each.webhook.name for each in refusing), "or")


def _kept(c: Cluster, happened: str, pods: Sequence[PodId], refusing: Sequence[WebhookScope]) -> Diagnosis:
    apart = SuggestedChange(_APART.format(place="zone" if c.scope.zones_may_be_lost else "node"))
    changes: list[str] = []
    for name, own in grouped((each.configuration, each) for each in refusing).items():
        fix = spare_lost_nodes(own)
        texts = (advice(fix, of=name), alternative(apart)) if fix else (apart,)
        changes += (change(own[0].source, name, each) for each in texts)
    return Diagnosis(
        happened=(happened,),
        change=tuple(dict.fromkeys(changes)),
        about=tuple(pods),
        codes=(codes.WEBHOOK_BLOCKS_EVICTION,),
    )


def replica_sets_refused(c: Cluster, targets: Targets = no_targets) -> Iterator[Diagnosis]:
    """A diagnosis for every Deployment whose new ReplicaSet a webhook or a quota refuses."""
    for d in c.deployments if admission.may_refuse(c) else ():
        if (r := new_replica_set_of(c, d)) in c.replica_sets:
            continue
        name, metadata = c.scope.full_name_of(d), metadata_of(c.scope, "ReplicaSet", r, 0)
        if reasons := admission.refusals(c, "ReplicaSet", metadata.namespace, metadata.labels):
            refusing = webhooks.refusing(c, "CREATE", "ReplicaSet", metadata.namespace, metadata.labels)
            changes = [against_webhook(targets(name), each) for each in refusing]
            yield Diagnosis(
                happened=tuple(with_full_stop(f"{name} cannot create a ReplicaSet: {each}") for each in reasons),
                change=tuple(dict.fromkeys((*changes, *_against_quotas(c, metadata.namespace)))),
                codes=(codes.POD_REFUSED,),
                involved=tuple(each.configuration for each in refusing),
            )


def _against_quotas(c: Cluster, namespace: str) -> Iterator[str]:
    counted = COUNTED_KINDS["ReplicaSet"]
    for q in quotas.of_namespace(c, namespace):
        if c.quotas[q].observed and quotas.refusal(c, q, {counted: 1}):
            text = f"Raise {counted} in spec.hard. Each Deployment keeps its old ReplicaSets for rollbacks."
            yield change(c.scope.quotas[q].manifest.source, f"ResourceQuota/{q}", text)
