"""Finds the waits of workloads for each other that lie on no cycle, so that one side can be proved before the other."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from clusterproof.checker.inputs.clusters.facts.dependencies.blocks import blocks_in
from clusterproof.checker.inputs.clusters.facts.dependencies.checks import merged_manifests, quorums_in
from clusterproof.checker.inputs.clusters.facts.dependencies.cycles import Cycles
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import Dependency
from clusterproof.checker.inputs.clusters.facts.dependencies.discovery import Dependencies
from clusterproof.checker.inputs.clusters.facts.dependencies.modelled import effect_of
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.one_way_needs import Wait
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    template_of,
    with_each_workload,
    with_pod_spec,
)
from clusterproof.models.kubernetes.state.names import ServiceId


def waits_in(
    applied: Sequence[api.Manifests], dependencies: Dependencies, cycles: Cycles
) -> Iterator[tuple[Wait, Dependency]]:
    """The certain needs of probes and of start-up for the Services of other workloads."""
    manifests, own = merged_manifests(applied), dependencies.services_of
    served = {service for services in own.values() for service in services}
    edges = [e for e in cycles.others(dependencies).edges if e.service in served and e.service not in own[e.workload]]
    edges = [each for each in edges if effect_of(each)]
    blocked = {each.dependency for each in blocks_in(manifests, (), edges)} if edges else set()
    quorums = quorums_in(manifests, dependencies)
    for each in edges:
        effect = effect_of(each)
        assert effect is not None
        wait = Wait(
            workload=each.workload,
            service=ServiceId(Ref.named(each.service).qualified_name),
            effect=effect,
            pods=quorums.get(each.service, 1),
            is_exact=each.is_exact and each not in blocked,
        )
        yield wait, each


def without_waits(manifests: api.Manifests, waits: Collection[Wait]) -> api.Manifests:
    """The manifests without these needs in their pod templates."""
    removed = {(each.workload, f"Service/{each.service}", each.effect) for each in waits}

    def changed(workload: Workload) -> Workload:
        name, needs = full_name(workload), template_of(workload).spec.needs
        return with_pod_spec(workload, needs=tuple(e for e in needs if (name, e.target, e.effect) not in removed))

    return with_each_workload(manifests, changed)
