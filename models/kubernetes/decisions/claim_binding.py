"""Which volumes a PersistentVolumeClaim may get. No other module decides whether a claim fits a volume.

Classes and volumes arrive in the order in which they are written. A claim is handled at any time after its own place,
because installers sort their objects and the controller retries. All of them arrive before a pod is scheduled.

Source: pkg/controller/volume/persistentvolume/{pv_controller,index}.go (syncUnboundClaim, findBestMatchForClaim),
k8s.io/component-helpers/storage/volume/pv_helpers.go and plugin/pkg/admission/storage/storageclass/setdefault
"""

from collections.abc import Mapping, Sequence
from enum import Enum, auto
from functools import cached_property

from attrs import Factory, evolve

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.inventory import EVERYWHERE
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.storage import PersistentVolume, PersistentVolumeClaim, StorageClass

NO_PROVISIONER = "kubernetes.io/no-provisioner"
NEW_VOLUME = ""
"""Stands among the names of volumes for one that the manifests lack: a provisioner or an administrator makes it."""


class Misfit(Enum):
    """Why a claim cannot get a volume."""

    RESERVED = auto()
    """The volume's claimRef names another claim."""
    NAMESPACE = auto()
    """Its claimRef has the name of the claim, but no namespace, or one in which no manifest has such a claim."""
    STALE_UID = auto()
    """Its claimRef has the uid of an earlier claim with the same name."""
    SIZE = auto()
    ACCESS_MODES = auto()
    VOLUME_MODE = auto()
    CLASS = auto()
    LABELS = auto()


class Premise(Enum):
    """What must be true of the cluster, so that a claim is bound as its `Binding` says."""

    NO_DEFAULT_CLASS = auto()
    """The claim names no class, and is assumed to get none."""
    DEFAULT_CLASS_FITS = auto()
    """The claim names no class, and the default class is assumed to be that of its volume."""
    CLASS_PROVISIONS = auto()
    """No PersistentVolume of the claim's class fits it, and that class is assumed to make a new one."""
    VOLUME_IS_SUPPLIED = auto()
    """An administrator is assumed to supply the volume that the claim names or selects."""


@frozen(kw_only=True)
class Binding:
    """The volumes of which a claim gets one, unless other claims take them first."""

    claim: PersistentVolumeClaim
    storage_class: StorageClass | None
    """Its class, if the manifests have it."""
    choices: Mapping[str, frozenset[str]] = Factory(dict)
    """The name of each volume, with those that the claim gets instead while they are free."""
    waits: bool = False
    """Whether the scheduler chooses, together with the node of its first pod."""
    premise: Premise | None = None


class Binder:
    """The PersistentVolume controller for the last version of each object."""

    def __init__(self, applied: Sequence[Manifests]) -> None:
        self._applied = applied
        self.volumes = {each.metadata.name: each for m in applied for each in m.persistent_volumes}
        self.classes = {each.metadata.name: each for m in applied for each in m.storage_classes}
        self.default_class = next((each for each in reversed(self.classes.values()) if each.is_default), None)

    @cached_property
    def claims(self) -> dict[tuple[str, str], PersistentVolumeClaim]:
        """The PersistentVolumeClaims by namespace and name."""
        return {_identity(each): each for m in self._applied for each in m.persistent_volume_claims}

    @cached_property
    def _by_owner(self) -> dict[tuple[str, str] | None, list[PersistentVolume]]:
        return grouped((each.claim, each) for each in self.volumes.values())

    @cached_property
    def named_volumes(self) -> dict[str, PersistentVolumeClaim]:
        """The volumes that claims name and fit, each with the first such claim."""
        naming = (each for each in reversed(self.claims.values()) if each.volume_name in self.volumes)
        return {each.volume_name: each for each in naming if self.bind(each).choices}

    def class_of(self, claim: PersistentVolumeClaim) -> StorageClass | None:
        """The class of a claim, if the manifests have it. No default is added later to a claim with a volumeName."""
        if claim.storage_class is not None:
            return self.classes.get(claim.storage_class)
        return None if claim.is_stored and claim.volume_name else self.default_class

    def class_name_of(self, claim: PersistentVolumeClaim) -> str | None:
        """The name of a claim's class: empty for no class, None for a default class that no manifest has."""
        if storage_class := self.class_of(claim):
            return storage_class.metadata.name
        return None if claim.gets_default_class else claim.storage_class or ""

    def bind(self, claim: PersistentVolumeClaim) -> Binding:
        """What a claim may get. A StatefulSet's template needs the name and the namespace of one replica's claim."""
        nothing = Binding(claim=claim, storage_class=self.class_of(claim))
        if claim.is_invented:
            return evolve(nothing, choices={NEW_VOLUME: frozenset()})
        found = self._named(nothing) if claim.volume_name else self._matched(nothing)
        if claim.is_static:
            return found
        if not found.choices and (claim.volume_name or has_selector(claim)):
            return self._with_unknown_help(found)
        if [*found.choices] == [NEW_VOLUME] and found.storage_class is None and self._has_spare_volume(claim):
            return evolve(found, premise=Premise.CLASS_PROVISIONS)
        is_open = self._has_unknown_class(claim) and not claim.gets_default_class
        is_free = any(self.volumes[name].claim is None for name in found.choices if name != NEW_VOLUME)
        return evolve(found, premise=Premise.NO_DEFAULT_CLASS) if is_open and is_free else found

    def misfits(self, claim: PersistentVolumeClaim, volume: PersistentVolume) -> list[Misfit]:
        """All reasons why a claim cannot get a volume."""
        if volume.claim not in (None, _identity(claim)) and (volume.is_stored or volume.claim in self.claims):
            return [Misfit.RESERVED]
        found = _misfits(claim, volume, self.class_name_of(claim))
        if claim.volume_name and self._precedes_default_class(claim):
            return found or _misfits(claim, volume, "")  # it must fit in either order, because it keeps its class
        return found

    def _has_spare_volume(self, claim: PersistentVolumeClaim) -> bool:
        """Whether the named class of a claim has a volume that is not meant for another claim of the manifests."""
        spare = (e for e in self.volumes.values() if e.claim not in self.claims or e.claim == _identity(claim))
        return bool(claim.storage_class) and any(each.storage_class == claim.storage_class for each in spare)

    def _precedes_default_class(self, claim: PersistentVolumeClaim) -> bool:
        is_admitted = claim.storage_class is not None or claim.is_stored
        return not is_admitted and self.default_class is not None and claim.arrival < self.default_class.arrival

    def _has_unknown_class(self, claim: PersistentVolumeClaim) -> bool:
        return claim.storage_class is None and self.default_class is None and not claim.is_stored

    def _named(self, nothing: Binding) -> Binding:
        """The binding of a claim with a volumeName."""
        claim, volume = nothing.claim, self.volumes.get(nothing.claim.volume_name)
        if volume is None or self.misfits(claim, volume):
            return nothing
        return evolve(nothing, choices={claim.volume_name: frozenset()})

    def _matched(self, nothing: Binding) -> Binding:
        """The binding of a claim for which the controller or the scheduler looks for the best volume."""
        claim, storage_class = nothing.claim, nothing.storage_class
        near = (*self._by_owner.get(_identity(claim), ()), *self._by_owner.get(None, ()))
        fitting = [each for each in near if not self.misfits(claim, each)]
        unnamed = [each for each in fitting if each.metadata.name not in self.named_volumes]
        reserved = [each for each in fitting if each.claim]
        provisions = self._provisions(claim, has_own_volume=bool(unnamed))
        # A class without a manifest that is assumed to provision is also assumed to wait.
        waits = storage_class.waits if storage_class else provisions
        if waits and not reserved and any(self._misleads_the_scheduler(claim, each) for each in near):
            return nothing
        if waits:
            sizes = {each.metadata.name: each.storage_bytes for each in reserved or unnamed}
            choices = {name: frozenset(e for e in sizes if sizes[e] < size) for name, size in sizes.items()}
            choices |= {NEW_VOLUME: frozenset(sizes)} if provisions and not reserved else {}
        else:
            since = max(claim.arrival, storage_class.arrival if storage_class and not claim.storage_class else 0)
            choices = _in_order_of_arrival(fitting, since)
            early = frozenset(each.metadata.name for each in fitting if each.arrival <= since)
            choices |= {NEW_VOLUME: early} if provisions else {}
        if self.default_class and self._precedes_default_class(claim):
            before = [e for e in near if e.arrival < self.default_class.arrival and not _misfits(claim, e, "")]
            for name, better in _in_order_of_arrival(before, claim.arrival).items():
                choices[name] = choices.get(name, better) & better
        own = {each.metadata.name for each in reserved}  # no other claim takes these
        choices = {name: better for name, better in choices.items() if own.isdisjoint(better)}
        return evolve(nothing, choices=choices, waits=waits and not reserved)

    def _misleads_the_scheduler(self, claim: PersistentVolumeClaim, volume: PersistentVolume) -> bool:
        """The scheduler takes a reserved volume of the class whatever its access modes, and waits for it in vain."""
        is_seen = volume.claim is not None and volume.storage_class == self.class_name_of(claim)
        return is_seen and self.misfits(claim, volume) == [Misfit.ACCESS_MODES]

    def _provisions(self, claim: PersistentVolumeClaim, *, has_own_volume: bool) -> bool:
        """Whether a claim gets a new volume if no other is free. Without a known provisioner, that is a guess."""
        storage_class = self.class_of(claim)
        if claim.is_static or claim.storage_class == "" or has_selector(claim):
            return False
        if storage_class and storage_class.provisioner == NO_PROVISIONER:
            return all(each.storage_class != storage_class.metadata.name for each in self.volumes.values())
        return bool(storage_class and storage_class.provisioner) or not has_own_volume

    def _with_unknown_help(self, nothing: Binding) -> Binding:
        """The binding of a claim that needs a certain volume, and fits none as far as the manifests show."""
        claim, inventory = nothing.claim, self._applied[0].status.inventory
        named = self.volumes.get(claim.volume_name)
        near = ([named] if named else []) if claim.volume_name else [*self.volumes.values()]
        if not near and inventory.exists("PersistentVolume", EVERYWHERE, claim.volume_name) is not False:
            return evolve(nothing, choices={NEW_VOLUME: frozenset()}, premise=Premise.VOLUME_IS_SUPPLIED)
        unknown = (each for each in near if each.storage_class not in ("", *self.classes))
        fitting = [each for each in unknown if self.misfits(claim, each) == [Misfit.CLASS]]
        if fitting and self._has_unknown_class(claim):
            choices = {each.metadata.name: frozenset[str]() for each in fitting}
            return evolve(nothing, choices=choices, premise=Premise.DEFAULT_CLASS_FITS)
        return nothing


def has_selector(claim: PersistentVolumeClaim) -> bool:
    """Whether it selects volumes by their labels. Provisioners refuse such a claim.

    Source: https://kubernetes.io/docs/concepts/storage/persistent-volumes/#selector
    """
    return claim.selector is not None and bool(claim.selector.match_labels or claim.selector.match_expressions)


def _identity(claim: PersistentVolumeClaim) -> tuple[str, str]:
    return claim.metadata.namespace, claim.metadata.name


def _misfits(claim: PersistentVolumeClaim, volume: PersistentVolume, class_name: str | None) -> list[Misfit]:
    """A reserved volume may have any class and labels. If the claim names it, too, nothing else is compared."""
    is_meant = volume.claim is not None and volume.claim[1] == claim.metadata.name
    is_compared = not (is_meant and claim.volume_name)
    # In a dump, the uid is that of the claim which has the volume, and such a claim has a volumeName.
    has_uid = volume.is_stored and bool(claim.volume_name or not claim.is_stored)
    is_selected = bool(claim.volume_name) or claim.selector is None or matches(claim.selector, volume.metadata.labels)
    holds = {
        Misfit.RESERVED: volume.claim is not None and not is_meant,
        Misfit.NAMESPACE: is_meant and volume.claim != _identity(claim),
        Misfit.STALE_UID: is_meant and volume.has_claim_uid and not has_uid,
        Misfit.SIZE: is_compared and volume.storage_bytes < claim.storage_bytes,
        Misfit.ACCESS_MODES: is_compared and not {*claim.access_modes} <= {*volume.access_modes},
        Misfit.VOLUME_MODE: is_compared and volume.is_block != claim.is_block,
        Misfit.CLASS: not is_meant and volume.storage_class != class_name,
        Misfit.LABELS: not is_meant and not is_selected,
    }
    return [each for each in Misfit if holds[each]]


def _in_order_of_arrival(fitting: Sequence[PersistentVolume], since: int) -> dict[str, frozenset[str]]:
    """For each volume, the better ones that have surely arrived when a claim can get it."""
    return {
        volume.metadata.name: frozenset(
            e.metadata.name for e in fitting if _is_better(e, volume) and e.arrival <= max(since, volume.arrival)
        )
        for volume in fitting
    }


def _is_better(one: PersistentVolume, other: PersistentVolume) -> bool:
    """The controller tries the fewest access modes first, and among equal modes a reserved volume or the smallest."""
    modes, others = {*one.access_modes}, {*other.access_modes}
    if modes != others:
        return len(modes) < len(others)
    return other.claim is None and (one.claim is not None or one.storage_bytes < other.storage_bytes)
