"""Webhooks and admission policies that the model does not ask about a request. Only `--drain` judges these."""

from collections.abc import Iterator, Sequence

from clusterproof.checker.k8s.cluster.facts.record import Fact, FactKind, Stake
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions import webhooks
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.webhooks import AdmissionRequest, Attributes
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.wording import series

OF_DRAINS = (webhooks.CORDON, webhooks.EVICT, webhooks.CHARGE)
OF_STARTS = (webhooks.BIND, webhooks.REPORT)
"""A policy on these is a gate of the pod. A webhook that answers is assumed to admit them."""


def unasked_admission(applied: Sequence[api.Manifests]) -> Iterator[Fact]:
    """A fact for each webhook configuration and policy that may refuse such a request."""
    around = Surroundings(applied)
    sent = [*_requests(applied, around)]
    for configuration in (each for manifests in applied for each in manifests.webhook_configurations):
        seen: list[AdmissionRequest] = []
        for hook in configuration.webhooks:
            unasked = (*OF_DRAINS, *OF_STARTS) if hook.failure_policy == "Fail" else OF_DRAINS
            seen += (e.request for e in sent if e.request in unasked and webhooks.may_call_hook(hook, e) is not False)
        if seen:
            yield _fact(Ref.to(configuration), seen, configuration.source)
    for key, bindings in around.bindings.items():
        others = (each for each in sent if each.request not in OF_STARTS)
        if seen := [e.request for e in others if webhooks.policy_may_apply(around.policies.get(key), bindings, e)]:
            yield _fact(Ref(*key), seen, None)


def _fact(about: Ref, seen: Sequence[AdmissionRequest], source: api.Source | None) -> Fact:
    words = series(text for request, text in webhooks.REQUEST_WORDS.items() if request in seen)
    stake = Stake.DRAINS if set(seen).issubset(OF_DRAINS) else Stake.ALL
    return Fact(FactKind.UNASKED_ADMISSION, about, f"allow {words}", source, stake, is_cluster_wide=True)


def _requests(applied: Sequence[api.Manifests], around: Surroundings) -> Iterator[Attributes]:
    def inside(namespace: str, request: AdmissionRequest, labels: api.Labels) -> Attributes:
        return Attributes(request, namespace, around.namespaces.get(namespace), labels)

    yield Attributes(webhooks.CORDON, "", None, {})
    for manifests in applied:
        for budget in manifests.pod_disruption_budgets:
            yield inside(budget.metadata.namespace, webhooks.CHARGE, budget.metadata.labels)
        for origin in pod_origins(manifests):
            namespace = origin.owner.namespace
            yield from (inside(namespace, each, {}) for each in (webhooks.EVICT, webhooks.BIND))
            yield from (inside(namespace, each, origin.template.labels) for each in (webhooks.REPORT, webhooks.DELETE))
