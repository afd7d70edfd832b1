"""Admission: quotas are kept, webhooks answer, and a deleted namespace disappears completely.

Source: https://kubernetes.io/docs/concepts/policy/resource-quotas/
"""

from clusterproof import Claims, Whenever, claim, eventually_always, leads_to, step
from clusterproof.models.kubernetes.components import quotas, webhooks
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NamespaceId, PodId, QuotaId, WebhookConfigurationId


@step(name="quotas-are-kept")
def quotas_are_kept(before: Cluster, after: Cluster, q: QuotaId) -> Claims:
    """The API server creates no object that would exceed a ResourceQuota."""
    if not before.quotas[q].exists:
        return
    overdue = [p for p in before.scope.quotas[q].pods if _may_be_overdue(before, p)]
    had, has = quotas.current_usage(before, q, overdue), quotas.current_usage(after, q, overdue)
    hard = before.scope.quotas[q].manifest.hard
    created = [p for p in before.scope.quotas[q].pods if p in after.pods and p not in before.pods]
    if created or has.get("count/replicasets.apps", 0) > had.get("count/replicasets.apps", 0):
        over = [name for name, limit in hard.items() if has[name] > max(limit, had[name])]
        yield claim(not over, "what is used is within spec.hard of the quota", q, *created)


def _may_be_overdue(c: Cluster, p: PodId) -> bool:
    """Whether a deleted pod may have outlived its grace period. It never counts again, even if its node returns.

    Source: QuotaV1Pod in pkg/quota/v1/evaluator/core/pods.go
    """
    pod = c.pods.get(p)
    return pod is not None and pod.deleting and pod.node is not None and c.machines[pod.node].disturbed


@eventually_always(name="webhooks-answer")
def webhooks_answer(c: Cluster, w: WebhookConfigurationId) -> Claims:
    """After the last fault, every webhook whose failure blocks requests has an endpoint that answers.

    A webhook that must admit its own pods may never have an endpoint again. Source:
    https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
    """
    for webhook in c.scope.webhooks if c.webhook_configurations[w].exists else ():
        if webhook.configuration == w:
            says = f"the webhook {webhook.webhook.name} has an endpoint that answers"
            yield claim(webhooks.answers(c, webhook), says, w, webhook.service)


@leads_to(name="namespace-deletion", needs=("delete_namespace",))
def a_deleted_namespace_goes(c: Cluster, n: NamespaceId) -> Whenever:
    """A deleted namespace disappears in the end, with everything in it."""
    namespace = c.namespaces[n]
    return Whenever(given=namespace.deleting, then=not namespace.exists)


@step(name="namespace-deletion", needs=("delete_namespace",))
def nothing_is_created_in_a_deleted_namespace(before: Cluster, after: Cluster, n: NamespaceId) -> Claims:
    """No pod is created in a namespace that is being deleted or is gone."""
    if before.namespaces[n].deleting:
        created = [p for p in before.scope.pods_of_namespace[n] if p in after.pods and p not in before.pods]
        yield claim(not created, "nothing is created in a namespace that is being deleted", n, *created)
