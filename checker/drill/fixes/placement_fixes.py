"""Fixes of the number of pods, their nodes, their tolerations and their budgets."""

from __future__ import annotations

from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import (
    Fix,
    Yaml,
    changed_spec,
    changed_template,
    head_of,
    with_changed,
)
from clusterproof.checker.drill.fixes.node_fixes import has_host_path
from clusterproof.checker.drill.fixes.quota_fixes import listed, room_for_rollouts
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.second_pods import ANNOTATION, Twice, may_run_twice
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.inputs.clusters.workloads import (
    Workload,
    full_name,
    replicas_of,
    selector_of,
    template_of,
)
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.tolerations import tolerates_taint
from clusterproof.models.kubernetes.explain.diagnosis.lost_workers import tolerates_lost_node
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import label_selector
from clusterproof.models.kubernetes.setup.constants.documents import name_of

SHORT_SECONDS = 30
"""The proposed time for which pods stay on a lost node, instead of the usual five minutes."""

UNREACHABLE = "node.kubernetes.io/unreachable"

LEAVE_EARLY = f"let them go after {SHORT_SECONDS} seconds"

TWO_PODS = "run two pods"


def second_pod(application: Application, workload: Workload) -> Fix | None:
    """Run two pods instead of one, with room in full ResourceQuotas. Without evidence, this is a question."""
    evidence = may_run_twice(application, workload)
    if not isinstance(workload, objects.Deployment) or workload.replicas != 1 or evidence.is_against:
        return None
    found = _two_pods(application, workload)
    room = room_for_rollouts(found.application, workload)
    if room is not None:
        [(name, hard), *_] = [(each["metadata"]["name"], each["spec"]["hard"]) for each in room.patches]
        what_to_do = f"{found.what_to_do}, and make room for it in ResourceQuota/{name} ({listed(hard)})"
        found = attrs.evolve(
            found, application=room.application, patches=(*found.patches, *room.patches), what_to_do=what_to_do
        )
    if evidence.answer is Twice.YES:
        return attrs.evolve(found, evidence=evidence.reason)
    return attrs.evolve(
        found,
        question="may two pods run at the same time? Nothing in the manifests says so.",
        what_to_do='say so with --twice or this annotation, and drill again for the change (if not: --once or "false")',
        shown={"metadata": {"annotations": {ANNOTATION: "true"}}},
    )


def _two_pods(application: Application, workload: objects.Deployment) -> Fix:
    """Run two pods instead of one, through the autoscaler if there is one."""
    changed = attrs.evolve(workload, replicas=2)
    scaler = application.scalers.get(full_name(workload))
    if scaler is None:
        return attrs.evolve(changed_spec(application, workload, changed, {"replicas": 2}), what_to_do=TWO_PODS)
    head = head_of(scaler.api_version, scaler.kind, scaler.name, workload.metadata.namespace)
    spec = {scaler.field: 2} | ({} if scaler.may_grow else {scaler.field.replace("min", "max"): 2})
    return Fix(
        application=with_changed(application, workload, changed),
        patches=({**head, "spec": spec},),
        shown={"kind": scaler.kind, "metadata": {"name": scaler.name}, "spec": spec},
        what_to_do="let the autoscaler keep two pods at quiet times",
    )


def keep_apart(application: Application, workload: Workload) -> Fix | None:
    """Never put two members of a quorum on one worker, even while another worker is away."""
    spec = template_of(workload).spec
    if not isinstance(workload, objects.StatefulSet) or workload.replicas < 2 or spec.required_pod_anti_affinity:
        return None
    selector = selector_of(workload)
    term = objects.PodAffinityTerm(topology_key=HOSTNAME, label_selector=selector)
    written = {"topologyKey": HOSTNAME, "labelSelector": label_selector(selector)}
    required = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [written]}}
    changed = attrs.evolve(spec, required_pod_anti_affinity=(term,))
    return changed_template(application, workload, changed, {"affinity": required})


def leave_at_all(application: Application, workload: Workload) -> Fix | None:
    """Make pods that tolerate lost nodes for good leave them after seconds.

    That does not help pods that tolerate every taint: their replacements go to the lost nodes, too.
    """
    spec = template_of(workload).spec
    if isinstance(workload, objects.DaemonSet) or not tolerates_lost_node(spec):
        return None
    if not _returns_to_lost_nodes(spec):
        return leave_early(application, workload)
    named = tuple(each for each in spec.tolerations if each.key and each.key != UNREACHABLE)
    written = {"tolerations": list(map(_written_toleration, named))}
    return attrs.evolve(
        changed_template(application, workload, attrs.evolve(spec, tolerations=named), written),
        question="can you name the taints that the pods need? New pods go to lost workers, too.",
        what_to_do="tolerate only these, and add them to this list",
    )


def leave_early(application: Application, workload: Workload) -> Fix | None:
    """Make pods leave a lost node after seconds instead of five minutes."""
    spec = template_of(workload).spec
    keys = (UNREACHABLE, "node.kubernetes.io/not-ready")
    if isinstance(workload, objects.DaemonSet) or any(each.key in keys for each in spec.tolerations):
        return None
    if _returns_to_lost_nodes(spec):
        return None
    own = tuple(
        objects.Toleration(key=key, operator="Exists", effect="NoExecute", toleration_seconds=SHORT_SECONDS)
        for key in keys
    )
    tolerations = (*own, *spec.tolerations)  # of several for a taint, the first counts
    written = {"tolerations": list(map(_written_toleration, tolerations))}  # a patch replaces the whole list
    found = changed_template(application, workload, attrs.evolve(spec, tolerations=tolerations), written)
    written_spec = template_of(application.written(workload)).spec
    has_data = may_run_twice(application, workload).answer is Twice.HAS_DATA and not written_spec.claims
    has_data |= has_host_path(written_spec)
    question = "may a reboot of its worker cost the data in its pod? The pod is then replaced." if has_data else ""
    what_to_do = LEAVE_EARLY + ", with these in front of the other tolerations" * bool(spec.tolerations)
    shown = {"tolerations": list(map(_written_toleration, own))}
    return attrs.evolve(found, shown=shown, question=question, what_to_do=what_to_do)


def _returns_to_lost_nodes(spec: objects.PodSpec) -> bool:
    """Whether the scheduler may put a new pod on a lost node, where it is evicted again."""
    return any(tolerates_taint(each, objects.Taint(key=UNREACHABLE, effect="NoSchedule")) for each in spec.tolerations)


def _written_toleration(toleration: objects.Toleration) -> Yaml:
    fields = {
        "key": toleration.key,
        "operator": toleration.operator,
        "value": toleration.value,
        "effect": toleration.effect,
        "tolerationSeconds": toleration.toleration_seconds,
    }
    return {name: value for name, value in fields.items() if value not in ("", None)}


def one_budget(application: Application, workload: Workload) -> Fix | None:
    """Delete all budgets of a workload except the one that selects the most workloads."""
    budgets = [each for each in application.manifests.pod_disruption_budgets if selects(each, workload)]
    if len(budgets) < 2:
        return None
    kept = max(budgets, key=lambda budget: sum(selects(budget, each) for each in application.workloads))
    deleted = [each for each in budgets if each is not kept]
    others = tuple(each for each in application.manifests.pod_disruption_budgets if each not in deleted)
    patches = tuple({**_head_of_budget(each.metadata), "$patch": "delete"} for each in deleted)
    return Fix(
        application=attrs.evolve(
            application, manifests=attrs.evolve(application.manifests, pod_disruption_budgets=others)
        ),
        patches=patches,
        shown=patches[0],
        what_to_do=f"delete {' and '.join(f'PodDisruptionBudget/{each.metadata.name}' for each in deleted)}",
    )


def _head_of_budget(metadata: objects.ObjectMeta) -> dict[str, Any]:
    return head_of("policy/v1", "PodDisruptionBudget", metadata.name, metadata.namespace)


def one_at_a_time(application: Application, workload: Workload) -> Fix | None:
    """Add a budget that lets one pod go at a time, or change the existing budget to do so."""
    if isinstance(workload, objects.DaemonSet | objects.Pod):
        return None
    budgets = [each for each in application.manifests.pod_disruption_budgets if selects(each, workload)]
    if len(budgets) > 1 or any(each.max_unavailable == 1 for each in budgets):
        return None
    if not budgets and replicas_of(workload) == 1:  # a drain has to take the only pod
        return None
    old = budgets[0] if budgets else None
    second = second_pod(application, workload)
    if old is not None and old.min_available == 1 and second is not None and not second.question:
        return None  # with a second pod the budget can stay
    metadata = old.metadata if old else attrs.evolve(workload.metadata, labels={}, annotations={}, finalizers=())
    if old is None and name_of(workload) in application.budget_names:  # that one selects other pods, or none
        metadata = attrs.evolve(metadata, name=f"{metadata.name}-one-at-a-time")
    selector = old.selector if old else selector_of(workload)
    new = objects.PodDisruptionBudget(
        metadata=metadata, selector=selector, max_unavailable=1, source=old.source if old else workload.source
    )
    others = [each for each in application.manifests.pod_disruption_budgets if each is not old]
    manifests = attrs.evolve(application.manifests, pod_disruption_budgets=(*others, new))
    head = _head_of_budget(metadata)
    changed = attrs.evolve(application, manifests=manifests)
    if old is not None:
        spec: dict[str, Any] = {**({} if old.min_available is None else {"minAvailable": None}), "maxUnavailable": 1}
        shown = {"kind": head["kind"], "metadata": {"name": metadata.name}, "spec": {"maxUnavailable": 1}}
        is_alone = replicas_of(workload) == 1 and (second is None or second.question)
        question = "may its only pod stop during a drain?" if is_alone else ""
        what_to_do = "" if old.max_unavailable is None else "let one pod go at a time"
        return Fix(
            application=changed,
            patches=({**head, "spec": spec},),
            shown=shown,
            what_to_do=what_to_do,
            question=question,
        )
    resource = {**head, "spec": {"maxUnavailable": 1, "selector": label_selector(selector)}}
    what_to_do = "add a PodDisruptionBudget that lets one pod go at a time"
    return Fix(application=changed, resources=(resource,), shown=resource, what_to_do=what_to_do)
