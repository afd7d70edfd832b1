"""Why the claim of a pod gets no volume, and the changes after which it gets one."""

from collections.abc import Iterator

from attrs import evolve

from clusterproof.models.kubernetes.api.refs import Ref, qualified
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.components import volumes
from clusterproof.models.kubernetes.decisions.claim_binding import Misfit, has_selector
from clusterproof.models.kubernetes.explain.diagnosis.workloads import alternative, change, workload_of
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantity
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ClaimId, PodId
from clusterproof.models.kubernetes.state.storage_scope import Unbindable
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Diagnosis
from clusterproof.wording import series, some_of

_MADE_ANEW = "A claim cannot be edited, so delete it first if it is Pending in your cluster."
_REFUSES_SELECTORS = "The provisioner is assumed to refuse a claim with a selector, as the usual ones do."
_NOT_SUPPLIED = (
    'Nobody is assumed to supply a PersistentVolume for storageClassName: "" outside these manifests. '
    "If your cluster has one, add its manifest with -f FILE."
)


def with_unbindable_claims(found: Diagnosis, c: Cluster, p: PodId) -> Diagnosis:
    """The diagnosis of a pod without a node, with the reason for each claim that stays Pending."""
    happened, guesses = [*found.happened], [*found.guesses]
    for name in _pending(c, p):
        scope = c.scope.claims[name]
        if scope.unbindable is None:
            rivals = (f"PersistentVolumeClaim/{each}" for each in c.claims if c.claims[each].volume in scope.volumes)
            happened.append(f"The volumes that fit PersistentVolumeClaim/{name} went to {some_of([*rivals])}.")
            continue
        claim = scope.unbindable.claim
        happened.append(f"PersistentVolumeClaim/{name} stays Pending: {_why(scope.unbindable)}.")
        if claim.storage_class == "" and not (claim.volume_name and scope.unbindable.meant):
            guesses.append(_NOT_SUPPLIED)
        elif has_selector(claim) and not claim.volume_name:
            guesses.append(_REFUSES_SELECTORS)
    return evolve(found, happened=tuple(happened), guesses=tuple(dict.fromkeys(guesses)))


def changes_for_claims(c: Cluster, p: PodId) -> Iterator[str]:
    """The changes for the claims of a pod that stay Pending."""
    workload = workload_of(c.scope, p, c.pods[p].owner)
    for name in _pending(c, p):
        if unbindable := c.scope.claims[name].unbindable:
            yield from _changes(evolve(unbindable, meant=None) if _is_contested(c, unbindable) else unbindable)
        elif workload:
            yield workload.change(
                "Give each claim a PersistentVolume of its own, and reserve that with claimRef: "
                "{namespace: NAMESPACE, name: CLAIM}. A volumeName does not keep other claims away."
            )


def _is_contested(c: Cluster, unbindable: Unbindable) -> bool:
    """Whether the nearest volume is also that of another claim, as with replicas. No edit gives it to both."""
    others = (each.unbindable for each in c.scope.claims.values() if each.unbindable is not unbindable)
    return not unbindable.claim.volume_name and any(each and each.meant is unbindable.meant for each in others)


def _pending(c: Cluster, p: PodId) -> list[ClaimId]:
    """The claims for which no PersistentVolume is left."""
    unbound = (each for each in c.scope.claims_of(p, c.pods[p].owner) if c.claims[each].volume is None)
    without = (each for each in unbound if not volumes.free_volumes(c, each))
    return [each for each in without if c.scope.claims[each].volumes or c.scope.claims[each].unbindable]


def _why(unbindable: Unbindable) -> str:
    claim, volume = unbindable.claim, unbindable.meant
    if volume:
        return f"{Ref.to(volume)} {series([_words(each, unbindable, volume)[0] for each in unbindable.misfits])}"
    if claim.volume_name:
        return f"PersistentVolume/{claim.volume_name} does not exist"
    return "no free PersistentVolume fits it"


def _changes(unbindable: Unbindable) -> Iterator[str]:
    claim, volume = unbindable.claim, unbindable.meant
    if volume and Misfit.RESERVED in unbindable.misfits:
        text = "Name another PersistentVolume in volumeName, because this one may hold the data of another claim."
        yield change(claim.source, str(Ref.to(claim)), text, _MADE_ANEW)
        return
    if volume is None:
        yield change(claim.source, str(Ref.to(claim)), _without_a_volume(unbindable))
        return
    edits = {each: _words(each, unbindable, volume)[1] for each in unbindable.misfits}
    of_volume = [edits.pop(each) for each in (Misfit.NAMESPACE, Misfit.STALE_UID) if each in edits]
    if of_volume:
        text = f"In the claimRef of {Ref.to(volume)}, {series(of_volume)}. The claim then gets the data in that volume."
        namespace = volume.claim[0] if volume.claim and Misfit.NAMESPACE in unbindable.misfits else ""
        other = f"If you deploy the claim in {namespace}, add -n {namespace} instead." if namespace else ""
        yield change(volume.source, str(Ref.to(volume)), text, other)
    if edits:
        text = f"To use {Ref.to(volume)} and its data, {series([*edits.values()])} in the claim."
        other = "" if claim.volume_name else alternative(SuggestedChange(_without_a_volume(unbindable)))
        yield change(claim.source, str(Ref.to(claim)), text, _MADE_ANEW, other)


def _without_a_volume(unbindable: Unbindable) -> str:
    """Charts write an empty class by mistake when they quote a value that is not set."""
    claim = unbindable.claim
    if claim.volume_name:
        return f"Add PersistentVolume/{claim.volume_name}, or correct the volumeName."
    if has_selector(claim):
        return "Add a PersistentVolume that fits the claim and its selector."
    if claim.storage_class == "":
        return (
            'Remove storageClassName: "" from the PersistentVolumeClaim, name a class, or add a matching '
            "PersistentVolume. An empty name turns off the default StorageClass."
        )
    return "Add a matching PersistentVolume, or use a StorageClass that provisions such volumes."


def _words(misfit: Misfit, unbindable: Unbindable, volume: PersistentVolume) -> tuple[str, str]:
    """What is true of the volume, and the edit that mends it."""
    size, modes = quantity("memory", volume.storage_bytes), f"[{', '.join(volume.access_modes)}]"
    mode, labels = "Block" if volume.is_block else "Filesystem", yaml_line(dict(volume.metadata.labels))
    namespace, owner = volume.claim or ("", "")
    where = f"to the namespace {namespace}" if namespace else "without a namespace"
    words = {
        Misfit.RESERVED: (f"is reserved for {qualified(namespace or 'default', owner)}", ""),
        Misfit.NAMESPACE: (f"has a claimRef {where}", f"set namespace: {unbindable.claim.metadata.namespace}"),
        Misfit.STALE_UID: ("has a claimRef with the uid of an earlier claim", "remove uid"),
        Misfit.SIZE: (f"has only {size}", f"request at most {size}"),
        Misfit.ACCESS_MODES: (f"has only the access modes {modes}", f"set accessModes: {modes}"),
        Misfit.VOLUME_MODE: (f"has the volumeMode {mode}", f"set volumeMode: {mode}"),
        Misfit.CLASS: (_other_class(unbindable, volume), f'set storageClassName: "{volume.storage_class}"'),
        Misfit.LABELS: (f"has the labels {labels}, which the claim does not select", "correct the selector"),
    }
    return words[misfit]


def _other_class(unbindable: Unbindable, volume: PersistentVolume) -> str:
    has = f"has the class {volume.storage_class}" if volume.storage_class else "has no class"
    if unbindable.class_name == volume.storage_class:
        return f"{has}, which the claim gets only if it arrives after that default StorageClass"
    if unbindable.class_name == "":
        return f"{has}, while the claim has none"
    wanted = "gets the default class" if unbindable.claim.storage_class is None else "has the class"
    return f"{has}, while the claim {wanted} {unbindable.class_name or ''}".rstrip()
