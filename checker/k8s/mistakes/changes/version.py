"""One side of a comparison: its objects and units, and the parts of it that were not read."""

import os
import re
from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from attrs import Factory

from clusterproof.checker.k8s.cluster.appliers import Delivery, deliveries
from clusterproof.checker.k8s.mistakes.changes.deployers import GitOpsObject, deployers_in, lineage
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.units import BASE, Rendered, Skipped, Unit
from clusterproof.checker.request.programs import KUSTOMIZE
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.operators import makes_pods
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import plain
from clusterproof.models.kubernetes.manifests.resources import Resource, ref_to
from clusterproof.paths import relative_path

REVISION = "revision"
"""The kind of the omission for a whole version that cannot be read."""
UnitKey = tuple[str, str, str]
"""The kind, the name and the namespace of a unit, which are the same in all versions."""
_VERSION = re.compile(r"[?&](?:ref|version)=[^&]*|(?<![a-z])v?\d+(?:\.\d+)+(?:-(?:alpha|beta|rc)[.\d]*)?|[0-9a-f]{40}")
"""Matches the version in the URL of a remote base."""


class MissingUnit(NamedTuple):
    """A unit or a file that was not read."""

    kind: str
    name: str
    """The same in all versions."""
    namespace: str
    settings: str
    """All else that is known about what it would deploy."""


@frozen(kw_only=True, eq=False, slots=False)
class Version:
    """One side of a comparison."""

    manifests: Manifests
    folders: Mapping[str, Deployed] = Factory(dict)
    """The rendered folders, by the names that the user typed."""
    assumed_namespace: str = ""
    """The namespace of its objects, if they name none and the other version shows it."""

    @cached_property
    def objects(self) -> Mapping[Ref, Delivery]:
        """All objects that were read."""
        return {Ref.to(each.written): each for each in deliveries(self.manifests.written, self.folders.values())}

    @cached_property
    def units(self) -> Mapping[UnitKey, Rendered]:
        """All units. A check file may list one chart several times, so namesakes are kept apart."""
        found: dict[UnitKey, Rendered] = {}
        for each in (unit for folder in self.folders.values() for unit in (*folder.units, *folder.empty)):
            kind, name, namespace = self.key(each.unit)
            while (kind, name, namespace) in found:
                namespace += "+"
            found[kind, name, namespace] = each
        return found

    @cached_property
    def deployers(self) -> Mapping[Ref, GitOpsObject]:
        """The objects of Flux and Argo CD."""
        return deployers_in(self.units.values())

    @property
    def is_unreadable(self) -> bool:
        """Whether reading it has failed as a whole."""
        return any(each.kind == REVISION for each in self.manifests.omitted)

    @cached_property
    def is_cluster(self) -> bool:
        """Whether it was read from a cluster, which also has objects from elsewhere.

        Somebody may have pasted an object of a cluster into the files, so half of the objects have to be stored ones.
        """
        stored = [each.is_stored for each in self.manifests.written if not each.made_by]
        return any(stored) and 2 * sum(stored) >= len(stored)

    @cached_property
    def gaps(self) -> Mapping[MissingUnit, Omission]:
        """The units and files that were not read."""
        owned = ((each, unit) for unit in self.units.values() for each in unit.omitted if each.kind == unit.unit.kind)
        deployers = {(each.name, each.source): unit.declared_by for each, unit in owned}
        found: dict[MissingUnit, Omission] = {}
        for each in self.manifests.omitted:
            if each.kind == BASE:
                found[MissingUnit(BASE, _VERSION.sub("", each.name), "", each.name)] = each
            elif not is_one_object(each):
                deployer = deployers.get((each.name, each.source))
                settings = str(deployer and deployer.value("spec"))
                namespace = deployer.namespace if deployer else ""
                found[MissingUnit(each.kind, self._relative(each.name), namespace, settings)] = each
        return found

    def gaps_beside(self, other: Version) -> list[Omission]:
        """The units and files that were read only in the other version."""
        theirs = {key[:3] for key in other.gaps}
        return [each for key, each in self.gaps.items() if key[:3] not in theirs]

    def invalid_beside(self, other: Version) -> list[Omission]:
        """The objects and files that are invalid, or have unfilled variables, only in this version."""
        theirs = {(each.kind, other._relative(each.name)) for each in other.manifests.omitted}
        own = (each for each in self.manifests.omitted if each.is_placed)
        return [each for each in own if (each.kind, self._relative(each.name)) not in theirs]

    def may_hide(self, ref: Ref, other: Version) -> bool:
        """Whether an object of the other version may exist here, too, although it was not read."""
        unit = other.objects[ref].unit
        if (ref.kind, ref.namespace, ref.name) in self._unread or (ref.kind, "", ref.name) in self._unread:
            return True
        is_skipped = (ref.kind, ref.name, "") in self.skipped or (unit is not None and other.key(unit) in self.skipped)
        return is_skipped or any(_may_make(gap, ref, unit, other.gaps) for gap in self.gaps.keys() - other.gaps.keys())

    def hidden_among(self, other: Version) -> set[Ref]:
        """Like `may_hide`, for `other.unread`: those whose unit, or a unit above it, was not read here."""
        unknown = {*self.skipped, *(key for key, each in self.units.items() if each.errors)}
        unknown.update(key for key, each in self.units.items() if each.omitted and not each.resources)
        absent = other.unread.keys() - self.unread.keys()
        found = {ref for ref in absent if (ref.kind, ref.name, "") in self.skipped or self.is_unreadable}
        for key, unit in other.units.items() if absent else ():
            above = lineage(other.deployers, ref_to(unit.declared_by) if unit.declared_by else None)
            holders = [] if key in self.units else [other.key(each.holder.unit) for each in above if each.holder]
            if not unknown.isdisjoint((key, *holders)):
                found |= absent & {*map(ref_to, unit.resources)}
        return found

    @cached_property
    def unread(self) -> Mapping[Ref, object]:
        """The content of all else that is deployed: objects of Flux and Argo CD, and encrypted ones."""
        return {ref_to(each): plain(each.node) for each in self.unread_objects}

    @cached_property
    def unread_objects(self) -> Sequence[Resource]:
        """The objects in the files that are not among the manifests."""
        read = {(ref.kind, ref.name) for ref in self.objects}
        resources = (each for folder in self.folders.values() for unit in folder.units for each in unit.resources)
        return [each for each in resources if each.name and (each.kind, each.name) not in read]

    def may_make_objects(self, ref: Ref) -> bool:
        """Whether an operator may create pods, Services or Secrets for one of its objects."""
        written = self.objects[ref].written
        group, kind, *_ = written.key
        may_have_pods = makes_pods(group, kind, written.node, is_stored=False) is not False
        return may_have_pods or ("." in group and "Secret" in kind)

    def key(self, unit: Unit) -> UnitKey:
        """What identifies one of its units in the other version."""
        return unit.kind, self._relative(unit.name), unit.namespace

    @cached_property
    def skipped(self) -> Collection[UnitKey]:
        """The units and objects that were not read, although they may be deployed."""
        units = (item for each in self.folders.values() for item in each.skipped.items())
        return {self.key(unit) for unit, why in units if why not in (Skipped.UNUSED, Skipped.DESTINATION)}

    @cached_property
    def _unread(self) -> Collection[tuple[str, str, str]]:
        """The objects that are in the files but not among the manifests, such as invalid and encrypted ones."""
        encrypted = (each for folder in self.folders.values() for each in folder.resources if each.keys("sops"))
        found = {(each.kind, each.namespace, each.name) for each in encrypted}
        return found | {(each.kind, "", each.name) for each in self.manifests.omitted if is_one_object(each)}

    def _relative(self, name: str) -> str:
        """A name without the folder that the user typed, which may differ between the versions."""
        typed = ((name.removeprefix(KUSTOMIZE), each) for name, each in self.folders.items())
        tops = (os.path.normpath(os.path.dirname(name) if each.declaration else name) for name, each in typed)  # noqa: PTH120 (names stay text)
        inside = (top for top in tops if f"{name}{os.sep}".startswith(f"{top}{os.sep}"))
        return next((relative_path(name, top) for top in inside), name)


def _may_make(gap: MissingUnit, ref: Ref, unit: Unit | None, others: Collection[MissingUnit]) -> bool:
    """Whether a unit that was not read may have an object.

    One that only has other settings must show a sign of it, and so must a release in another namespace.
    """
    earlier = [each.settings for each in others if each[:2] == gap[:2]]
    repository = re.search(r"\.\w+[/:][^/]+/([\w-]+)", gap.name) if gap.kind == BASE else None  # host/owner/NAME
    is_named = (repository[1] if repository else gap.name) in ref.name
    is_named |= ref.name in gap.settings and not any(ref.name in each for each in earlier)
    is_near = gap.kind != "HelmRelease" or not gap.namespace or ref.namespace in ("default", gap.namespace)
    return (
        (not earlier and (is_near or ref.namespace in gap.settings))
        or is_named
        or (unit is not None and (unit.kind, unit.name, unit.namespace) == gap[:3])
    )


def is_one_object(omission: Omission) -> bool:
    """Whether an omission is one object, and no source of any number of them."""
    is_unit = omission.kind in ("Application", "ApplicationSet", "HelmRelease", "Kustomization")
    return omission.kind[:1].isupper() and not is_unit and omission.reason not in (Reason.FORBIDDEN, Reason.UNAVAILABLE)
