"""Fixes of the number of pods."""

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain.catalogue.fix import (
    Fix,
    field_patch,
    head_of,
    head_of_maker,
    object_fix,
    spec_fix,
)
from clusterproof.models.kubernetes.explain.catalogue.resources import raised_quotas
from clusterproof.models.kubernetes.explain.catalogue.target import Target, Twice


def more_pods(target: Target) -> Fix | None:
    """Run enough pods, and raise full ResourceQuotas for them. Unless it is allowed, a second pod has a condition."""
    workload, twice = target.workload, target.twice
    if not isinstance(workload, api.Deployment | api.StatefulSet) or not 0 < workload.replicas < target.pods_needed:
        return None
    if twice.is_against or target.has_open_count:
        return None
    found, what_to_do = _scaled(target)
    if quotas := raised_quotas(target, added=target.pods_needed - workload.replicas):
        found = attrs.evolve(found, patches=(*found.patches, *quotas))
        what_to_do += f" Raise ResourceQuota/{quotas[0]['metadata']['name']} to allow them."
    condition = "two pods can safely run side by side"
    if isinstance(workload, api.StatefulSet) and workload.volume_claim_templates:
        condition = "the pods copy their data to each other"
    condition = condition if workload.replicas == 1 and twice.answer is Twice.UNKNOWN else ""
    return found.saying(what_to_do, condition)


def _scaled(target: Target) -> tuple[Fix, str]:
    """The patch and its words. It is for the autoscaler, if there is one."""
    scaler, count = target.scaler, target.pods_needed
    pods = "two pods" if count == 2 else f"{count} pods"
    if scaler is None:
        return spec_fix(target, {"replicas": count}), f"Run {pods}."
    head = head_of(scaler.api_version, scaler.kind, scaler.name, target.workload.metadata.namespace)
    spec = {scaler.field: count} | (
        {} if scaler.may_grow and count <= max(scaler.max_replicas, 2) else {scaler.field.replace("min", "max"): count}
    )
    return object_fix({**head, "spec": spec}), f"Set {scaler.field} of the autoscaler so that it keeps at least {pods}."


def more_instances(target: Target) -> Fix | None:
    """Ask the operator for enough pods to lose one, if the table of kinds says that more pods are safe."""
    maker, workload = target.maker, target.workload
    if maker is None or target.twice.answer is Twice.FORBIDDEN or target.has_open_count:
        return None
    if not isinstance(workload, api.Deployment | api.StatefulSet) or workload.replicas >= maker.safe_replicas:
        return None
    found = object_fix(field_patch(head_of_maker(maker), maker.replicas_field, maker.safe_replicas))
    prices = (
        f"{each} selects all instances, so its requests may then reach a replica." for each in target.past_the_leader
    )
    what_to_do = f"Let the operator run more instances: set {maker.replicas_field} to {maker.safe_replicas}."
    return found.saying(what_to_do, price=" ".join(prices))
