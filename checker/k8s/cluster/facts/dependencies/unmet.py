"""Finds what a check assumes although the manifests contradict it: connections, needed Services and certificates."""

import time
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property

import attrs
from attrs import field

from clusterproof.checker.k8s.cluster.facts.dependencies.blocks import Doubt, blocks_in
from clusterproof.checker.k8s.cluster.facts.dependencies.checks import merged_manifests
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import finds_unready_peers
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.search.shared.memo import remember
from clusterproof.data_classes import define
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.components.endpoints import is_answered
from clusterproof.models.kubernetes.components.wanted_pods import is_wanted
from clusterproof.models.kubernetes.explain.limits import ObjectLimit, unmet_need
from clusterproof.models.kubernetes.manifests.certificates import is_among_hosts, served_secrets
from clusterproof.models.kubernetes.setup.initial.groups import Group, independent_groups, names_in, restricted
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ServiceId
from clusterproof.models.kubernetes.state.user_actions import UserActions

MAX_STEPS = 20_000
"""A needed Service whose deployment takes more steps is not known to answer."""


def after_each_apply(whole: Inputs, dependencies: Dependencies, scope: Scope) -> list[AppliedCluster]:
    """The cluster after each `kubectl apply`; none if it has no needs. The scope's faults and users do not matter."""
    if not (dependencies.edges or scope.traffic):
        return []
    counts = range(1, len(whole.applied) + 1)
    return [AppliedCluster(whole.applied[:count], whole.topology, scope, dependencies) for count in counts]


@define(slots=False, eq=False)
class AppliedCluster:
    """The cluster after some manifests were applied."""

    applied: Sequence[api.Manifests]
    topology: api.Topology
    scope: Scope
    dependencies: Dependencies
    _deployed: dict[frozenset[str], Sequence[Cluster]] = field(init=False, factory=dict)

    def unmet(self, objects: Collection[str]) -> Iterator[ObjectLimit]:
        """The unmet needs of some objects and of all addresses."""
        yield from (each for each in self._blocked if each.about.kind == ADDRESS or str(each.about) in objects)
        yield from self._expired()
        for need in self._needs:
            if finds_unready_peers(need, self._manifests, self.dependencies):
                continue  # they need only its addresses, and none of its ports
            if need.workload in objects and self._is_down(need.service, set()):
                detail = f"its dependency on {need.service} ({need.why}), which may never answer"
                yield unmet_need(Ref.named(need.workload), detail, pods_stay_ready=need.purpose is Purpose.REQUESTS)

    @cached_property
    def _manifests(self) -> api.Manifests:
        return merged_manifests(self.applied)

    @cached_property
    def _needs(self) -> list[Dependency]:
        """The model itself calls webhooks and the API server."""
        names = names_in(self.applied) - {API_SERVER}
        edges = (each for each in self.dependencies.edges if each.origin is not Origin.WEBHOOK)
        return [each for each in edges if {each.workload, each.service} <= names]

    @cached_property
    def _backends(self) -> list[Backend]:
        names = names_in(self.applied)
        backends = self.scope.traffic.backends if self.scope.traffic else ()
        return [each for each in backends if f"Service/{each.service}" in names]

    @cached_property
    def _blocked(self) -> list[ObjectLimit]:
        found = []
        for block in blocks_in(self._manifests, self._backends, self._needs):
            if block.doubt is Doubt.NONE:
                detail = f"{Ref.to(block.policy)}, which blocks the connection to {block.server}"
                found.append(unmet_need(block.client, detail, pods_stay_ready=block.purpose is Purpose.REQUESTS))
        return found

    def _expired(self) -> Iterator[ObjectLimit]:
        """The addresses whose hosts have only expired certificates."""
        ends = {key: each.end_time for one in self.applied for key, each in one.status.certificates.items()}
        expired = {Ref("Secret", name, namespace) for (namespace, name), end in ends.items() if end < time.time()}
        served = [(host, Ref("Secret", name, space)) for host, space, name in served_secrets(self._manifests.written)]
        for backend in self._backends:
            secrets = [secret for host, secret in served if is_among_hosts(backend.address, [host])]
            if secrets and expired.issuperset(secrets):
                yield unmet_need(Ref(ADDRESS, backend.address), f"the expired certificate in {secrets[0]}")

    @cached_property
    def _failing(self) -> set[str]:
        """The workloads that fail although they work in the model."""
        return {str(each.about) for each in self._blocked}

    def _is_down(self, service: str, seen: set[str]) -> bool:
        """Whether a Service, or one that its workloads need, fails without any fault."""
        if service in seen:
            return False
        seen.add(service)
        workloads = {name for name, services in self.dependencies.services_of.items() if service in services}
        if workloads & self._failing:
            return True
        s = ServiceId(Ref.named(service).qualified_name)
        if not any(is_answered(c, s) or not (workloads or is_wanted(c, s)) for c in self._states_with(service)):
            return True
        return any(self._is_down(each.service, seen) for each in self._needs if each.workload in workloads)

    @cached_property
    def _groups(self) -> Sequence[Group]:
        return independent_groups(self.applied, self.topology, UserActions(), for_proofs=False, one_way=True)

    def _states_with(self, service: str) -> Sequence[Cluster]:
        """One deployed state of the group of a Service; none if the deployment does not end."""
        objects = next(each.objects for each in self._groups if service in each.objects)
        if objects not in self._deployed:
            calm = attrs.evolve(self.scope, faults={}, actions={}, user_actions=UserActions(), traffic=None)
            _, found = cluster_system(
                [restricted(each, objects) for each in self.applied],
                self.topology,
                attrs.evolve(calm, start="deployed", deployed=len(self.applied)),
                first_only=True,
                keep_going=lambda steps: steps < MAX_STEPS,
                remember=remember,
            )
            assert found is not None
            self._deployed[objects] = found.states
        return self._deployed[objects]
