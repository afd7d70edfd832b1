"""The dependencies of a drill, between the Services and workloads that get a row."""

from collections.abc import Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies, find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import needs_of
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import Need
from clusterproof.models.kubernetes.setup.workloads import full_name


def drilled_dependencies(
    manifests: api.Manifests, request: Request, applications: Sequence[Application]
) -> Dependencies:
    """The dependencies of the drilled workloads. Raises UsageError for a wrong declaration.

    A Service without a row, such as the headless one of a StatefulSet, is replaced by another one for the same pods.
    """
    found = find_dependencies(manifests, request)
    workloads = {full_name(each) for application in applications for each in application.workloads}
    rows = {service_name(each) for application in applications for each in application.manifests.services}
    instead = {
        service: row
        for services in found.services_of.values()
        for row in [each for each in services if each in rows][:1]
        for service in services
        if service not in rows
    }
    edges = [attrs.evolve(each, service=instead.get(each.service, each.service)) for each in found.edges]
    edges += _requests_for_probes(edges, found.services_of, applications)
    surest_first = sorted(edges, key=lambda each: not each.is_certain)
    best = {(each.workload, each.service, each.purpose): each for each in reversed(surest_first)}
    return attrs.evolve(found, edges=tuple(each for each in reversed(best.values()) if each.workload in workloads))


def _requests_for_probes(
    edges: Sequence[Dependency], services_of: Mapping[str, Sequence[str]], applications: Sequence[Application]
) -> list[Dependency]:
    """Turn the needs of probes into needs of requests, if the probed Service has outages that are not simulated.

    A probe certainly fails during a failover. That it also fails with the dependencies of the Service is a guess.
    """
    leaders = {service_name(s) for one in applications for s in one.manifests.services if one.failover(s) is not None}
    callers = {name for each in edges if each.purpose is Purpose.REQUESTS for name in services_of[each.workload]}
    return [
        attrs.evolve(each, purpose=Purpose.REQUESTS, is_certain=each.is_certain and each.service in leaders)
        for each in edges
        if each.purpose in (Purpose.READINESS, Purpose.LIVENESS)
        if each.service in leaders or each.service in callers
    ]


def simulated_needs(
    manifests: api.Manifests, dependencies: Dependencies, applications: Sequence[Application]
) -> Mapping[str, tuple[Need, ...]]:
    """The needs that the simulation models for each workload: those of its probes and its start."""
    quorums: dict[str, int] = {}
    for application in applications:
        for workload in application.manifests.stateful_sets:
            if (pods := application.quorum(workload)) > 1:
                name = full_name(workload)
                quorums |= dict.fromkeys((name, *dependencies.services_of[name]), pods)
    return needs_of(manifests, dependencies, quorums)
