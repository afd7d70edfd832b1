"""Fixes of the rules that say on which nodes pods may run."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, changed_template, requirement_yaml
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload, template_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE

PLACES = (HOSTNAME, ZONE)
"""The labels that say where a node is. They cannot be given to other nodes."""

_ANYWHERE = "can the pods do without what is only there?"


def allow_more_nodes(application: Application, workload: Workload) -> Fix | None:
    """Let pods that name a worker or a zone run elsewhere. For other labels, give them to more nodes.

    Pods with a hostPath volume get no fix, because their data would be missing elsewhere.
    """
    spec = template_of(workload).spec
    written = template_of(application.written(workload)).spec
    if isinstance(workload, objects.DaemonSet) or has_host_path(written):
        return None
    terms = spec.required_node_affinity
    left = None if terms is None else _elsewhere(terms)
    selector = {key: value for key, value in spec.node_selector.items() if key not in PLACES}
    if (selector, left) == (spec.node_selector, terms):
        return _label_more_nodes(application, workload)
    changed = attrs.evolve(spec, node_selector=selector, required_node_affinity=left)
    patch: dict[str, Any] = {}
    shown: dict[str, Any] = {}
    if selector != spec.node_selector:
        patch["nodeSelector"] = dict.fromkeys(spec.node_selector.keys() - selector)
        shown["nodeSelector"] = selector
    if left != terms:
        required = None if left is None else {"nodeSelectorTerms": list(map(_written, left))}
        affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}}
        patch["affinity"] = shown["affinity"] = affinity
    return attrs.evolve(changed_template(application, workload, changed, patch), shown=shown, question=_ANYWHERE)


def has_host_path(written: objects.PodSpec) -> bool:
    """Whether a pod, as it is written, mounts a directory of its node."""
    return any(each.says.startswith("hostPath ") for each in written.security)


def _label_more_nodes(application: Application, workload: Workload) -> Fix | None:
    """Give every node the labels that the pods ask for."""
    spec = template_of(workload).spec
    if not spec.node_selector or spec.required_node_affinity:
        return None
    found = changed_template(application, workload, attrs.evolve(spec, node_selector={}), {})
    labels = dict(spec.node_selector)
    wanted = ",".join(f"{key}={value}" for key, value in labels.items())
    return attrs.evolve(
        found,
        patches=(),
        shown={"kind": "Node", "metadata": {"labels": labels}},
        what_to_do=f"give more workers the label {wanted}",
        question="can other workers run the pods?",
    )


def _elsewhere(terms: Sequence[objects.NodeSelectorTerm]) -> tuple[objects.NodeSelectorTerm, ...] | None:
    """The terms without those expressions that name workers or zones; None if a term has no others."""
    found = []
    for term in terms:
        others = tuple(each for each in term.match_expressions if each.key not in PLACES or each.operator != "In")
        if not (others or term.match_fields):
            return None
        found.append(attrs.evolve(term, match_expressions=others))
    return tuple(found)


def _written(term: objects.NodeSelectorTerm) -> dict[str, Any]:
    """A term as YAML."""
    fields = {"matchExpressions": term.match_expressions, "matchFields": term.match_fields}
    return {name: [requirement_yaml(each) for each in found] for name, found in fields.items() if found}
