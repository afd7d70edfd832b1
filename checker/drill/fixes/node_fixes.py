"""Fixes of the rules that say on which nodes pods may run, and how long they stay on a lost one."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, pod_fix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.second_pods import Twice, may_run_twice
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.tolerations import tolerates_taint
from clusterproof.models.kubernetes.explain.catalogue import NOT_READY, SHORT_SECONDS, UNREACHABLE, short_tolerations
from clusterproof.models.kubernetes.explain.diagnosis.lost_workers import tolerates_lost_node
from clusterproof.models.kubernetes.kubectl.api_objects.pod_specs import toleration
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import node_selector_term
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of

PLACES = (HOSTNAME, ZONE)
"""The labels that say where a node is. They cannot be given to other nodes."""

LEAVE_EARLY = f"evict its pods {SHORT_SECONDS} seconds after their node fails"


def allow_more_nodes(application: Application, workload: Workload) -> Fix | None:
    """Let pods that name a worker or a zone run elsewhere. For other labels, give them to more nodes.

    Pods with a hostPath volume get no fix, because their data would be missing elsewhere.
    """
    spec = template_of(workload).spec
    if isinstance(workload, api.DaemonSet) or template_of(application.written(workload)).spec.has_host_path:
        return None
    patch: dict[str, Any] = {}
    if places := [key for key in spec.node_selector if key in PLACES]:
        patch["nodeSelector"] = dict.fromkeys(places)
    terms = spec.required_node_affinity
    if terms is not None and (left := _elsewhere(terms)) != terms:
        required = None if left is None else {"nodeSelectorTerms": list(map(node_selector_term, left))}
        patch["affinity"] = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}}
    if not patch:
        return _label_more_nodes(workload)
    return attrs.evolve(pod_fix(workload, patch), question="can the pods do without what is only there?")


def _label_more_nodes(workload: Workload) -> Fix | None:
    """Give every node the labels that the pods ask for. For these pods, that is the same as having no selector."""
    spec = template_of(workload).spec
    if not spec.node_selector or spec.required_node_affinity:
        return None
    wanted = ",".join(f"{key}={value}" for key, value in spec.node_selector.items())
    return attrs.evolve(
        pod_fix(workload, {"nodeSelector": None}),
        can_be_written=False,
        shown={"kind": "Node", "metadata": {"labels": dict(spec.node_selector)}},
        what_to_do=f"give more workers the label {wanted}",
        question="can other workers run the pods?",
    )


def _elsewhere(terms: Sequence[api.NodeSelectorTerm]) -> tuple[api.NodeSelectorTerm, ...] | None:
    """The terms without those expressions that name workers or zones; None if a term has no others."""
    found = []
    for term in terms:
        others = tuple(each for each in term.match_expressions if each.key not in PLACES or each.operator != "In")
        if not (others or term.match_fields):
            return None
        found.append(attrs.evolve(term, match_expressions=others))
    return tuple(found)


def leave_at_all(application: Application, workload: Workload) -> Fix | None:
    """Make pods that tolerate lost nodes permanently leave them after seconds.

    That does not help pods that tolerate every taint: their replacements go to the lost nodes, too.
    """
    spec = template_of(workload).spec
    if isinstance(workload, api.DaemonSet) or not tolerates_lost_node(spec):
        return None
    if not _returns_to_lost_nodes(spec):
        return leave_early(application, workload)
    named = [toleration(each) for each in spec.tolerations if each.key and each.key != UNREACHABLE]
    return attrs.evolve(
        pod_fix(workload, {"tolerations": named}),
        question="can you name the taints that the pods need? New pods go to lost workers, too.",
        what_to_do="tolerate only these, and add them to this list",
    )


def leave_early(application: Application, workload: Workload) -> Fix | None:
    """Make pods leave a lost node after seconds instead of five minutes."""
    spec, written = template_of(workload).spec, template_of(application.written(workload)).spec
    is_decided = any(each.key in (UNREACHABLE, NOT_READY) for each in spec.tolerations)
    if isinstance(workload, api.DaemonSet) or is_decided or _returns_to_lost_nodes(spec):
        return None
    # A patch replaces the whole list, and of several tolerations for a taint the first counts.
    found = pod_fix(workload, {"tolerations": [*short_tolerations(), *map(toleration, spec.tolerations)]})
    found = attrs.evolve(found, shown={"tolerations": short_tolerations()})
    if spec.tolerations:
        found = attrs.evolve(found, what_to_do=f"{LEAVE_EARLY}, with these in front of the other tolerations")
    has_data = may_run_twice(application, workload).answer is Twice.HAS_DATA and not written.claims
    if has_data or written.has_host_path:
        return attrs.evolve(
            found, question="may a reboot of its worker cost the data in its pod? The pod is then replaced."
        )
    return found


def _returns_to_lost_nodes(spec: api.PodSpec) -> bool:
    """Whether the scheduler may put a new pod on a lost node, where it is evicted again."""
    return any(tolerates_taint(each, api.Taint(key=UNREACHABLE, effect="NoSchedule")) for each in spec.tolerations)
