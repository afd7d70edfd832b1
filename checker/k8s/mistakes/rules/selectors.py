"""Rules on selectors and autoscalers that do not work on the pods that they are meant for."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.scalers import idle_autoscalers
from clusterproof.checker.k8s.cluster.selecting import budgets_without_workload
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex, placed_pod
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, mistake, warning
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches, selects_a_leader
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import constraint_selector
from clusterproof.models.kubernetes.setup.workloads import (
    identity_of,
    replicas_of,
    workloads_of,
)


@mistake(
    "A PodDisruptionBudget protects no pod",
    {
        "": "{0:kind} {0:protects|protect} no pod, because no workload in the namespace has the selected labels.",
        "operator": "{0:Does|Do} {0:kind} select pods of an operator? They are not known to have the selected labels.",
    },
    "Compare the selector with the labels of the pods.",
)
def idle_budget(facts: ManifestFacts) -> Iterator[Note]:
    """Pods that were not read may have the labels, and an operator may set more labels than its table lists."""
    with_operators = {each.metadata.namespace for each in facts.manifests.made.values()}
    for budget in budgets_without_workload(facts.manifests):
        absence = facts.absence_in(budget.metadata.namespace)
        if facts.coverage.omitted and absence is Basis.ASSUMED:
            continue
        if selects_a_leader(budget.selector.match_labels if budget.selector else ()):
            continue
        near = (each for each in facts.manifests.status.pods if each.namespace == budget.metadata.namespace)
        if any(each.is_active and matches(budget.selector, each.labels) for each in near):
            continue
        if budget.metadata.namespace in with_operators:
            yield note_on(budget, case="operator", origin=Basis.ASSUMED)
        else:
            yield note_on(budget, origin=absence)


@mistake(
    "An autoscaler cannot scale",
    "{0:kind} cannot scale by load, because a container of {1} requests no CPU.",
    "Request CPU in every container.",
)
def idle_autoscaler(facts: ManifestFacts) -> Iterator[Note]:
    """They scale by CPU utilization alone."""
    return (note_on(autoscaler, Ref.to(workload)) for autoscaler, workload in idle_autoscalers(facts.manifests))


@warning(
    "A rule that should keep pods apart has no effect",
    {
        "podAntiAffinity": "A selector in podAntiAffinity of {0} matches none of the pods here, so it has no effect.",
        "spread": "A selector in topologySpreadConstraints of {0} matches none of its own pods, so it has no effect.",
    },
)
def idle_spread(facts: ManifestFacts) -> Iterator[Note]:
    """The workloads with several pods whose anti-affinity or spread selects no pod."""
    index = WorkloadIndex(workloads_of(facts.manifests))
    made = facts.manifests.made  # these may have more labels than are known
    for workload in index.workloads:
        if (replicas_of(workload) or 0) < 2 or identity_of(workload) in made:
            continue
        pod = placed_pod(workload)
        preferred = (each.pod_affinity_term for each in pod.spec.preferred_pod_anti_affinity)
        if any(not index.matched_by(workload, term) for term in (*pod.spec.required_pod_anti_affinity, *preferred)):
            yield note_on(workload, case="podAntiAffinity")
        selectors = (constraint_selector(each, pod.labels) for each in pod.spec.topology_spread_constraints)
        if any(not matches(selector, pod.labels) for selector in selectors):
            yield note_on(workload, case="spread")


@warning(
    "Each release resets an autoscaled workload",
    "Each release sets {0} back to replicas: {replicas}, although the autoscaler keeps {least} to {most} pods.",
    "Leave replicas out. The first release without it sets 1 pod.",
)
def reset_replicas(facts: ManifestFacts) -> Iterator[Note]:
    """Those that fall below their minimum come first. Source: helm/helm#11917"""
    for workload, scaler in sorted(facts.scaled, key=lambda each: (each[1].reset_to or 0) >= each[1].min_replicas):
        if scaler.reset_to is not None and scaler.reset_to < scaler.max_replicas:
            yield note_on(workload, replicas=scaler.reset_to, least=scaler.min_replicas, most=scaler.max_replicas)
