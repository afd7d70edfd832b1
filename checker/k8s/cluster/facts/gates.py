"""Finds the gates that new pods have to pass: those of each pod, and those that count the pods of several workloads."""

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.record import Fact, FactKind
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.starts import Gate, Unjudged
from clusterproof.models.kubernetes.api.status import ClusterStatus
from clusterproof.models.kubernetes.decisions.admission.ledger import gate_of_object
from clusterproof.models.kubernetes.decisions.admission.pod_creation import NewPod, PodOrigin, create_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.claim_binding import NEW_VOLUME
from clusterproof.models.kubernetes.decisions.scheduling.node_volume_limits import Volumes, can_attach
from clusterproof.models.kubernetes.manifests.limits import MAX_PODS, pool_size
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.setup.constants.dropped_quotas import keys_at_risk
from clusterproof.models.kubernetes.setup.workloads import replicas_of, workloads_of
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.wording import listed

OF_PROGRAMS = (Gate.SCHEDULER, Gate.READINESS)
"""`FactKind.PROGRAM` has these, with the name of the program."""

Pods = Sequence[tuple[PodOrigin, Sequence[NewPod]]]
"""Each version of each workload, with the pods that it may have at once."""


def gates_in(applied: Sequence[api.Manifests]) -> Iterator[Fact]:
    """A fact for each workload and gate. Those that count come first, because they are the likeliest to be shut."""
    around = Surroundings(applied)
    pods = [each for manifests in applied for each in _pods(manifests, around)]
    yield from _quotas(applied, pods)
    for status in (each.status for each in applied if each.status.volume_limits):
        volumes = [(origin, {v for pod in own for v in _csi_volumes(pod, around)}) for origin, own in pods]
        yield from _volume_limits(status, volumes)
    for origin, own in pods:
        found = dict.fromkeys(each for pod in own for each in pod.gates if each.gate not in OF_PROGRAMS)
        for gate, causes in grouped((each.gate, each.cause) for each in found).items():
            yield _fact(FactKind.GATE, origin, Unjudged(gate, listed(causes)))


def _fact(kind: FactKind, origin: PodOrigin, gate: Unjudged) -> Fact:
    is_minor, keeps_old_pods = gate.gate is Gate.MOUNT, gate.gate is Gate.FINALIZER
    return Fact(kind, origin.owner, str(gate), origin.source, is_minor=is_minor, keeps_old_pods=keeps_old_pods)


def _pods(manifests: api.Manifests, around: Surroundings) -> Iterator[tuple[PodOrigin, list[NewPod]]]:
    sizes = {Ref.to(each): replicas_of(each) for each in workloads_of(manifests)}
    for origin in pod_origins(manifests):
        replicas = min(sizes.get(origin.owner) or 1, MAX_PODS)
        if origin.owner.kind == "StatefulSet":
            ordinals = range(origin.ordinal, origin.ordinal + replicas)
            yield origin, [create_pod(attrs.evolve(origin, ordinal=each), around) for each in ordinals]
        else:
            yield origin, [create_pod(origin, around)] * pool_size(replicas)


def _quotas(applied: Sequence[api.Manifests], pods: Pods) -> Iterator[Fact]:
    """The limits of quotas that no simulation enforces, and that the manifests may exceed."""
    by_namespace = grouped((origin.owner.namespace, (origin, own)) for origin, own in pods)
    for quota in (each for manifests in applied for each in manifests.resource_quotas):
        near = by_namespace.get(quota.metadata.namespace, ())
        named = [(PodId(f"{origin.owner}-{n}"), origin, pod) for origin, own in near for n, pod in enumerate(own)]
        at_risk = {
            p for _, some in keys_at_risk(quota, applied, grouped((p, e.spec) for p, _, e in named)) for p in some
        }
        for origin in {origin.owner: origin for p, origin, _ in named if p in at_risk}.values():
            yield _fact(FactKind.UNENFORCED_QUOTA, origin, gate_of_object(Ref.to(quota)))


def _csi_volumes(pod: NewPod, around: Surroundings) -> Iterator[tuple[str, str]]:
    """The driver and the name of each volume that a pod may get. An unbound claim stands for its volume."""
    for claim in pod.claims:
        binding = around.binder.bind(claim)
        drivers = {around.binder.volumes[name].driver for name in binding.choices if name != NEW_VOLUME}
        if NEW_VOLUME in binding.choices and binding.storage_class:
            drivers.add(binding.storage_class.provisioner)
        yield from ((each, claim.volume_name or str(Ref.to(claim))) for each in drivers)


def _volume_limits(status: ClusterStatus, volumes: Sequence[tuple[PodOrigin, Volumes]]) -> Iterator[Fact]:
    """A driver is a gate if its volumes can fill one node. If they can fill all but one, no yes stands."""
    for driver, nodes in grouped((driver, node) for node, driver in status.volume_limits).items():
        wanted = {each for _, own in volumes for each in own if each[0] == driver}
        full = [node for node in nodes if not can_attach(node, wanted, set(), status)]
        if not full:
            continue
        attached = (each for node in nodes for each in status.attachments.get(node, ()) if each[0] == driver)
        room = sum(sorted(status.volume_limits[node, driver] for node in nodes)[:-1])
        is_tight = len(wanted.union(attached)) > room
        for origin, own in volumes:
            if not wanted.isdisjoint(own):
                fact = _fact(FactKind.GATE, origin, gate_of_object(Ref("CSINode", full[0])))
                yield attrs.evolve(fact, is_declared=is_tight)
