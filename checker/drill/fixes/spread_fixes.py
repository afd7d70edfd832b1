"""Fixes of the spread of pods over workers and zones."""

from __future__ import annotations

from collections.abc import Callable

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, changed_template
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload, replicas_of, selector_of, template_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.explain.diagnosis.spreading import even_spread, written

_VOLUMES_APART = "are its volumes spread over the zones, or yet to be made? A pod cannot leave the zone of its volume."
"""A trial deploys everything anew. In a running cluster, the rollout of the fix would leave such a pod waiting."""


def spread(key: str) -> Callable[[Application, Workload], Fix | None]:
    """Return a fix function that spreads pods evenly. key: the topology key."""

    def make(application: Application, workload: Workload) -> Fix | None:
        spec = template_of(workload).spec
        there = [each for each in spec.topology_spread_constraints if each.topology_key == key]
        if (replicas_of(workload) or 0) < 2 or any(each.when_unsatisfiable == "DoNotSchedule" for each in there):
            return None
        constraint = _for_each_release(even_spread(key, selector_of(workload)), workload)
        others = [each for each in spec.topology_spread_constraints if each not in there]
        changed = attrs.evolve(spec, topology_spread_constraints=(*others, constraint))
        found = changed_template(application, workload, changed, {"topologySpreadConstraints": [written(constraint)]})
        has_disks = isinstance(workload, objects.StatefulSet) and workload.volume_claim_templates
        return attrs.evolve(found, question=_VOLUMES_APART) if has_disks and key == ZONE else found

    return make


def _for_each_release(
    constraint: objects.TopologySpreadConstraint, workload: Workload
) -> objects.TopologySpreadConstraint:
    """Make a constraint count only pods of the same release. Otherwise the departing old pods decide the places.

    Source: https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/#spread-constraint-definition
    """
    is_deployment = isinstance(workload, objects.Deployment) and not isinstance(workload, objects.Rollout)
    return attrs.evolve(constraint, match_label_keys=("pod-template-hash",)) if is_deployment else constraint


def spread_each_release(application: Application, workload: Workload) -> Fix | None:
    """Make the existing constraints of a Deployment count only the pods of the same release."""
    spec = template_of(workload).spec
    constraints = tuple(
        each if each.match_label_keys or each.label_selector is None else _for_each_release(each, workload)
        for each in spec.topology_spread_constraints
    )
    if constraints == spec.topology_spread_constraints:
        return None
    changed = attrs.evolve(spec, topology_spread_constraints=constraints)
    return changed_template(
        application, workload, changed, {"topologySpreadConstraints": list(map(written, constraints))}
    )


def share_workers(application: Application, workload: Workload) -> Fix | None:
    """Replace a required anti-affinity by an even spread, so that there can be more pods than workers."""
    spec, selector = template_of(workload).spec, selector_of(workload)
    apart = objects.PodAffinityTerm(topology_key=HOSTNAME, label_selector=selector)
    if spec.required_pod_anti_affinity != (apart,):  # else it keeps away from others, too
        return None
    constraint = _for_each_release(even_spread(HOSTNAME, selector), workload)
    others = tuple(each for each in spec.topology_spread_constraints if each.topology_key != HOSTNAME)
    changed = attrs.evolve(spec, required_pod_anti_affinity=(), topology_spread_constraints=(*others, constraint))
    affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": None}}
    shown = {"topologySpreadConstraints": [written(constraint)]}
    return attrs.evolve(changed_template(application, workload, changed, {"affinity": affinity, **shown}), shown=shown)


def leave_out_tainted(application: Application, workload: Workload) -> Fix | None:
    """Stop counting nodes as empty places if a taint keeps the pods out, as on cordoned and lost nodes.

    Source: https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/#spread-constraint-definition
    """
    spec = template_of(workload).spec
    constraints = tuple(
        attrs.evolve(each, node_taints_policy="Honor") if each.when_unsatisfiable == "DoNotSchedule" else each
        for each in spec.topology_spread_constraints
    )
    if constraints == spec.topology_spread_constraints:
        return None
    changed = attrs.evolve(spec, topology_spread_constraints=constraints)
    return changed_template(
        application, workload, changed, {"topologySpreadConstraints": list(map(written, constraints))}
    )
