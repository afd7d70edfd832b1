"""The guesses on which a diagnosis rests, each with the option or the field that states the fact.

A diagnosis has a guess only if its cause would not exist without it, and if the user has not stated the fact.
"""

import shlex
from collections.abc import Iterable

from attrs import evolve

from clusterproof.models.kubernetes.api import Container
from clusterproof.models.kubernetes.api.storage import DEFAULT_CLASS_NAME, VolumeKind
from clusterproof.models.kubernetes.components import volumes
from clusterproof.models.kubernetes.decisions.ports import PORT_VARIABLE, listening_port, listens_on
from clusterproof.models.kubernetes.decisions.scheduling.volume_binding import IN_USE
from clusterproof.models.kubernetes.explain.diagnosis.workloads import workload_of, workloads_with
from clusterproof.models.kubernetes.setup.workloads import may_repel_its_successor
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ClaimId, PodId
from clusterproof.models.kubernetes.state.storage_scope import ClaimScope, StorageGuess
from clusterproof.system import Diagnosis
from clusterproof.wording import capitalized, series, some_of

NOT_EXEMPT = (
    "The API server is assumed to enforce Pod Security in this namespace. If it exempts the namespace, as Talos does "
    "with kube-system, the label pod-security.kubernetes.io/enforce has no effect; remove it from the Namespace."
)
_DEFAULT_CLASS = (
    "The claims without a class are assumed to get a default StorageClass, because the PersistentVolumes without a "
    'class are too few. If a claim is meant for one of those volumes, give it storageClassName: "".'
)
_BOUND = StorageGuess.NO_DEFAULT_CLASS, StorageGuess.NO_OTHER_VOLUME


def with_disks_in_use(found: Diagnosis, c: Cluster, p: PodId) -> Diagnosis:
    """The diagnosis of a bound pod that waits for the disks that other nodes have."""
    pod = c.pods[p]
    held = [each for each in c.scope.claims_of(p, pod.owner) if c.claims[each].attached not in (None, pod.node)]
    guesses = [_about_a_disk(c, p, each) for each in held]
    return _with_claims(found, c, held, guesses if all(guesses) else ())  # one stated disk is enough for the wait


def _about_a_disk(c: Cluster, p: PodId, name: ClaimId) -> str:
    claim, held = c.scope.claims[name], c.claims[name]
    assert held.attached is not None
    assert held.volume is not None
    if driver := c.scope.volumes[held.volume].unknown_driver:
        stated_as = driver if claim.class_name == DEFAULT_CLASS_NAME else claim.class_name  # it may have no class
        return f"{held.volume} is assumed to be a disk, because its CSI driver is unknown. {_if_shared(stated_as)}"
    if claim.guess is StorageGuess.NO_DEFAULT_CLASS:
        return _about_a_binding(claim)
    if claim.guess in (None, StorageGuess.NO_OTHER_VOLUME):  # another volume of the same class would be a disk, too
        return ""
    guess, spec = _assumed_to_make(claim, "network disks"), c.scope.template(p, c.pods[p].owner).spec
    if not c.machines[held.attached].up or may_repel_its_successor(spec):  # the pod could not follow a local disk
        return f"{guess} {_if_shared(claim.class_name)}"
    usual = ", as in k3s, kind and minikube" if claim.class_name == DEFAULT_CLASS_NAME else ""
    return (
        f"{guess} If they are local{usual}, add {_option(claim.class_name, 'local')}. {_on_a_local_disk(c, p, claim)}"
    )


def _if_shared(name: str) -> str:
    return (
        f"If all nodes can mount such a volume, add {_option(name, 'shared')}. "
        "Two pods may then use the same files at once."
    )


def _on_a_local_disk(c: Cluster, p: PodId, claim: ClaimScope) -> str:
    """The check passes on a local disk, but the model cannot see what two pods do to the same files."""
    workload = workload_of(c.scope, p, c.pods[p].owner)
    if workload and workload.replicas == 1 and workloads_with(c, claim.pods) == (workload.name,):
        return "The rollout may still hang, because the old and the new pod then use the same files at once."
    return "The pods then share one node, and use the same files at once."


def with_places_of_volumes(found: Diagnosis, c: Cluster, p: PodId) -> Diagnosis:
    """The diagnosis of a pod that some nodes refuse because of its volumes."""
    pod = c.pods[p]
    usable = zip(c.scope.claims_of(p, pod.owner), volumes.usable_nodes(c, p, pod), strict=True)
    confining = {name: each.reason for name, each in usable if not each.nodes.issuperset(c.scope.nodes)}
    guesses = (_about_a_place(c, name) for name, reason in confining.items() if reason != IN_USE)
    return _with_claims(found, c, confining, guesses)


def _about_a_place(c: Cluster, name: ClaimId) -> str:
    claim, volume = c.scope.claims[name], c.claims[name].volume
    if claim.guess in _BOUND:
        return _about_a_binding(claim)
    if claim.guess is None or volume is None or (reach := c.scope.volumes[volume].reach) == "cluster":
        return ""  # only the allowedTopologies of its class confine it
    guess = _assumed_to_make(claim, "local disks" if reach == "node" else "disks that stay in one zone")
    if (home := c.claims[name].home) and volumes.is_used_on(c, name, home):  # a disk could not leave that pod
        return f"{guess} {_if_shared(claim.class_name)}"
    return f"{guess} If every node can attach them, add {_option(claim.class_name, 'network')}."


def _about_a_binding(claim: ClaimScope) -> str:
    """It leaves out the name of the claim, so that all claims which compete for some volumes share one sentence."""
    gets = f"{some_of(claim.volumes)}, and no other volume" if claim.volumes else "only volumes of the manifests"
    only = f"are assumed to get {gets}."
    if claim.guess is StorageGuess.NO_DEFAULT_CLASS:
        return (
            f"The claims without a class {only} If the cluster has a default StorageClass, "
            f"give the kind of its disks, as in {_option(claim.class_name, 'local')}."
        )
    return (
        f"The claims of {_class_of(claim)} {only} If the cluster has others, add their manifests. "
        "If that class provisions volumes, add its manifest, or reserve each PersistentVolume with claimRef."
    )


def _assumed_to_make(claim: ClaimScope, disks: str) -> str:
    why = ", because of its name" if claim.guess is StorageGuess.KIND_BY_NAME else ""
    return f"{capitalized(_class_of(claim))} is assumed to make {disks}{why}."


def _class_of(claim: ClaimScope) -> str:
    is_default = claim.class_name == DEFAULT_CLASS_NAME
    return "the default StorageClass" if is_default else f"the StorageClass {claim.class_name}"


def _option(name: str, kind: VolumeKind) -> str:
    return f"--set {shlex.quote(f'storage_classes={name}={kind}')}"


def _with_claims(found: Diagnosis, c: Cluster, claims: Iterable[ClaimId], guesses: Iterable[str]) -> Diagnosis:
    """The diagnosis with the guesses about some claims, and with the objects that decide about their volumes."""
    involved, guesses = [*found.involved], [*filter(None, guesses)]
    for name in claims:
        claim = c.scope.claims[name]
        if claim.has_assumed_class and (guesses or claim.unbindable):
            guesses.append(_DEFAULT_CLASS)
        guesses += _about_late_volumes(c, name)
        involved += (f"PersistentVolumeClaim/{name}", f"StorageClass/{claim.class_name}")
        involved += (each for each in claim.volumes if c.scope.volumes[each].given)
        if claim.unbindable and claim.unbindable.meant:
            involved.append(f"PersistentVolume/{claim.unbindable.meant.metadata.name}")
        involved += workloads_with(c, claim.pods)
    return evolve(found, guesses=tuple(dict.fromkeys(guesses)), involved=tuple(involved))


def _about_late_volumes(c: Cluster, name: ClaimId) -> list[str]:
    """The guess for a claim that has got a new volume, although one of the manifests is free."""
    volume, free = c.claims[name].volume, [v for v in volumes.free_volumes(c, name) if c.scope.volumes[v].given]
    if c.scope.claims[name].waits or volume is None or c.scope.volumes[volume].given or not free:
        return []
    late = f"PersistentVolumeClaim/{name} is assumed to get a new volume before {some_of(free)} can arrive."
    return [f"{late} Write the volume before the claim, or name it in volumeName."]


def with_port_variable(found: Diagnosis, c: Cluster, p: PodId, asked: Iterable[tuple[Container, int]]) -> Diagnosis:
    """The diagnosis of a pod in which some ports are closed. asked: each of them, with its container."""
    maps = [each for each in c.scope.config_maps_of(p, c.pods[p].owner) if each in c.scope.config_maps]
    contents = [c.scope.config_maps[each][-1] for each in maps]
    for container, port in asked:
        own = listening_port(container, contents)
        if own is None or listens_on(container, port, own):
            continue
        missing = sorted({own, port} - {each.container_port for each in container.ports})
        guess = (
            f"The container {container.name} is assumed to obey its variable {PORT_VARIABLE}, which is {own}. "
            f"If it listens on {port}, declare containerPort {series(map(str, missing))}."
        )
        sources = (f"ConfigMap/{m}" for m, each in zip(maps, contents, strict=True) if PORT_VARIABLE in each.data)
        imported = () if PORT_VARIABLE in container.environment else sources
        return evolve(found, guesses=(guess,), involved=(*found.involved, *imported))
    return found
