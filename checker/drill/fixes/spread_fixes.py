"""Fixes of the spread of pods over workers and zones."""

from __future__ import annotations

from collections.abc import Callable, Iterable

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, pod_fix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.explain.catalogue import EACH_RELEASE, WITHOUT_TAINTED_NODES, Yaml, even_spread
from clusterproof.models.kubernetes.kubectl.api_objects.pod_specs import spread_constraint
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import label_selector
from clusterproof.models.kubernetes.setup.workloads import Workload, kind_of, replicas_of, selector_of, template_of

_VOLUMES_APART = "are its volumes spread over the zones, or yet to be made? A pod cannot leave the zone of its volume."
"""A trial deploys everything anew. In a running cluster, the rollout of the fix would leave such a pod waiting."""

_REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
_DEFAULTS = {"nodeAffinityPolicy": "Honor", "nodeTaintsPolicy": "Ignore"}


def spread(key: str) -> Callable[[Application, Workload], Fix | None]:
    """Return a fix function that spreads pods evenly. key: the topology key."""

    def make(_: Application, workload: Workload) -> Fix | None:
        if (replicas_of(workload) or 0) < 2 or any(each.topology_key == key for each in _hard(workload)):
            return None
        found = pod_fix(workload, _even(key, workload))
        has_disks = isinstance(workload, api.StatefulSet) and workload.volume_claim_templates
        return attrs.evolve(found, question=_VOLUMES_APART) if has_disks and key == ZONE else found

    return make


def spread_each_release(_: Application, workload: Workload) -> Fix | None:
    """Make the existing constraints of a Deployment count only the pods of the same release."""
    constraints = template_of(workload).spec.topology_spread_constraints
    lacking = (each for each in constraints if each.label_selector is not None and not each.match_label_keys)
    return _with_fields(workload, lacking, EACH_RELEASE) if kind_of(workload) == "Deployment" else None


def leave_out_tainted(_: Application, workload: Workload) -> Fix | None:
    """Stop counting nodes as empty places if a taint keeps the pods out, as on cordoned and lost nodes."""
    lacking = (each for each in _hard(workload) if each.node_taints_policy != "Honor")
    return _with_fields(workload, lacking, WITHOUT_TAINTED_NODES)


def share_workers(_: Application, workload: Workload) -> Fix | None:
    """Replace a required anti-affinity by an even spread, so that there can be more pods than workers."""
    apart = api.PodAffinityTerm(topology_key=HOSTNAME, label_selector=selector_of(workload))
    if template_of(workload).spec.required_pod_anti_affinity != (apart,):  # else it keeps away from others, too
        return None
    return pod_fix(workload, {"affinity": {"podAntiAffinity": {_REQUIRED: None}}, **_even(HOSTNAME, workload)})


def keep_apart(_: Application, workload: Workload) -> Fix | None:
    """Never put two members of a quorum on one worker, even while another worker is away."""
    spec = template_of(workload).spec
    if not isinstance(workload, api.StatefulSet) or workload.replicas < 2 or spec.required_pod_anti_affinity:
        return None
    term = {"topologyKey": HOSTNAME, "labelSelector": label_selector(workload.selector)}
    return pod_fix(workload, {"affinity": {"podAntiAffinity": {_REQUIRED: [term]}}})


def _even(key: str, workload: Workload) -> Yaml:
    return even_spread(key, selector_of(workload), is_deployment=kind_of(workload) == "Deployment")


def _hard(workload: Workload) -> list[api.TopologySpreadConstraint]:
    constraints = template_of(workload).spec.topology_spread_constraints
    return [each for each in constraints if each.when_unsatisfiable == "DoNotSchedule"]


def _with_fields(workload: Workload, constraints: Iterable[api.TopologySpreadConstraint], new: Yaml) -> Fix | None:
    """Add fields to some constraints. Each is written whole, so that the user can paste it."""
    written = [
        {name: value for name, value in spread_constraint(each).items() if value != _DEFAULTS.get(name)} | dict(new)
        for each in constraints
    ]
    return pod_fix(workload, {"topologySpreadConstraints": written}) if written else None
