"""Rules on budgets and autoscalers that do not reach the pods that they are meant for."""

from collections.abc import Iterator

from clusterproof.checker.inputs.clusters.facts.scalers import idle_autoscalers
from clusterproof.checker.inputs.clusters.selecting import budgets_without_workload
from clusterproof.checker.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.mistakes.rule import ManifestFacts, mistake
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches, selects_a_leader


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
