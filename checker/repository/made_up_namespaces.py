"""Keeps a made-up namespace from deciding an answer.

Such a namespace cuts the ties between a unit and the other units. A tie that pods need to start is restored, so that
its absence refutes nothing. A cut tie may also hide a flaw, so each one limits the proofs of its workload.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import reduce
from itertools import permutations
from operator import getitem

from attrs import evolve

from clusterproof.checker.repository.namespace_ties import (
    AFFINITY,
    FOR_ALL_PODS,
    Group,
    contradict,
    label_selector,
    reserved_claim,
    restricted_namespace,
)
from clusterproof.checker.repository.units import CHART, Rendered
from clusterproof.checker.repository.variants import WORKLOADS
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves, ref_to, with_lines_of, with_text

ADVICE = "Set the `namespace` of each source in clusterproof.yaml."
_CONSTRAINTS = ("HorizontalPodAutoscaler", "NetworkPolicy", "PodDisruptionBudget", "ScaledObject", *FOR_ALL_PODS)


def restore_ties(units: Sequence[Rendered]) -> list[Limit]:
    """Change the objects that a made-up namespace would keep from starting, and return the limits of the proofs."""
    limits: list[Limit] = []
    for apart in (each for each in units if each.made_up_namespace):
        limits += _restore_volumes(apart, units)
        for other in (each for each in units if each is not apart):
            limits += (*_lost_levels(apart, other), *_lost_clashes(apart, other))
            for one, beside in ((apart, other), (other, apart)):
                limits += (
                    *_restore_affinities(one, beside),
                    *_lost_constraints(one, beside),
                    *_lost_waits(one, beside),
                )
    for one, beside in permutations((each for each in units if each.guessed_namespace), 2):
        if one.likely_namespace != beside.likely_namespace:  # neither names a namespace, so only a guess parts them
            limits += _lost_constraints(one, beside)
    return [*dict.fromkeys(limits)]


def _restore_volumes(chart: Rendered, units: Sequence[Rendered]) -> Iterator[Limit]:
    """Give a chart the volumes that are reserved for its claims in a namespace that has no such claim."""
    objects, own = [each for unit in units for each in unit.resources], Group(chart.resources)

    def is_waiting(namespace: str, claim: str) -> bool:
        others = (each for each in objects if ref_to(each).namespace == namespace and each not in own.objects)
        return bool(claim) and own.has_claim(claim) and not Group([*others]).has_claim(claim)

    volumes = [(unit, each) for unit in units for each in unit.resources if is_waiting(*reserved_claim(each))]
    waiting = grouped((reserved_claim(volume)[0], (unit, volume)) for unit, volume in volumes)
    # A chart has one real namespace, so volumes in a second one stay out of its reach.
    for unit, volume in waiting[min(waiting)] if waiting and chart.made_up_namespace not in waiting else ():
        node = with_text(volume.node, ("spec", "claimRef", "namespace"), chart.made_up_namespace)
        unit.resources[unit.resources.index(volume)] = evolve(volume, node=node)
        assumed = f"be in the namespace {min(waiting)}, for which PersistentVolume/{volume.name} is reserved"
        yield from (limit_of(each, assumed) for each in workloads_of_unit(chart))


def _restore_affinities(unit: Rendered, beside: Rendered) -> Iterator[Limit]:
    """Let the pods of a unit find those of another unit that they have to run with."""
    own, other = Group(unit.resources), Group(beside.resources)
    for workload in workloads_of_unit(unit):
        selectors = enumerate(label_selector(each.part("labelSelector")) for each in workload.items(*AFFINITY))
        cut = [number for number, each in selectors if other.has_pods_for(each) and not own.has_pods_for(each)]
        if cut:
            unit.resources[unit.resources.index(workload)] = _with_any_namespace(workload, cut)
            yield limit_of(workload, f"find the pods of {beside.unit.name} with its pod affinity")


def _with_any_namespace(workload: Resource, terms: Iterable[int]) -> Resource:
    value = workload.value()
    for term in (reduce(getitem, AFFINITY, value)[each] for each in terms):
        if isinstance(term, dict):
            term["namespaceSelector"] = {}
    return with_value(workload, value)


def with_value(resource: Resource, value: object) -> Resource:
    """An object with other contents, and with its lines."""
    node = Resource.of_value(value, resource.source).node
    return evolve(resource, node=with_lines_of(node, resource.node, resource.node.line))


def _lost_constraints(unit: Rendered, beside: Rendered) -> Iterator[Limit]:
    """The workloads to which a budget, a quota or the like of another unit would apply in one namespace."""
    constraints = [each for each in beside.resources if each.kind in _CONSTRAINTS]
    if constraints and not Group(unit.resources).names.isdisjoint(Group(beside.resources).names):
        return  # they cannot share a namespace
    for constraint in constraints:
        for workload in workloads_of_unit(unit):
            rule, pods = Group([constraint]), Group([workload])
            is_apart = ref_to(constraint).namespace != ref_to(workload).namespace
            if is_apart and (rule.needs(pods) or any(map(pods.has_pods_for, rule.selectors))):
                yield limit_of(workload, f"be in another namespace than {constraint.kind}/{constraint.name}")


def _lost_waits(unit: Rendered, beside: Rendered) -> Iterator[Limit]:
    """The workloads whose init containers name a Service of another unit, which may close a cycle."""
    own = {each.name for each in unit.resources if each.kind == "Service"}
    services = [each for each in beside.resources if each.kind == "Service" and each.name not in own]
    for workload in workloads_of_unit(unit) if services else ():
        fields = leaves(workload.part("spec", "template", "spec", "initContainers").node)
        texts = (node.text for path, node, _ in fields if not {"args", "command", "value"}.isdisjoint(path))
        words = {word for each in texts for word in re.findall(r"[\w-]+", each)}
        for service in (each for each in services if each.name in words):
            yield limit_of(workload, f"get an answer from Service/{service.name} when it starts")


def _lost_clashes(unit: Rendered, beside: Rendered) -> Iterator[Limit]:
    """The workloads whose objects another unit would overwrite in one namespace. Helm would refuse to do that."""
    if CHART in (unit.unit.kind, beside.unit.kind):
        return
    loose = Group([each for each in beside.resources if each.kind not in CLUSTER_SCOPED and not each.namespace])
    for other in contradict(Group(unit.resources), loose)[:1]:
        assumed = f"be in another namespace than {beside.unit.name}, which has its own {other.kind}/{other.name}"
        yield from (limit_of(each, assumed) for each in workloads_of_unit(unit))


def _lost_levels(chart: Rendered, beside: Rendered) -> Iterator[Limit]:
    """The workloads that Pod Security may refuse in a Namespace of another unit."""
    for name in (restricted_namespace(each) for each in beside.resources if each.kind == "Namespace"):
        if name not in ("", chart.made_up_namespace):
            yield from (limit_of(each, "be admitted by Pod Security") for each in workloads_of_unit(chart))


def workloads_of_unit(unit: Rendered) -> list[Resource]:
    """Its Deployments and the like."""
    return [each for each in unit.resources if each.kind in WORKLOADS]


def limit_of(workload: Resource, assumed: str) -> Limit:
    """The limit for an assumption about the namespace of a workload."""
    return Limit(ModelLimitKind.UNMODELLED_PROGRAM, str(ref_to(workload)), assumed, advice=ADVICE)
