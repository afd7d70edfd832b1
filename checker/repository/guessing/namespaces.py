"""Chooses the namespaces of units that name none. One is made up only for a unit that collides with another unit."""

import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from enum import IntEnum
from typing import NamedTuple

from attrs import Factory

from clusterproof.checker.repository.namespace_ties import (
    Group,
    are_tied,
    collide,
    contradict,
    reserved_claim,
    restricted_namespace,
)
from clusterproof.checker.repository.units import CHART, GuessedNamespace, Rendered
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import LabelSelector
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves

DEFAULT = "default"
_HOST = re.compile(r"\.([a-z0-9-]{1,63})\.svc\b")


class _Sign(IntEnum):
    """What shows that objects are in a namespace. Of two groups that collide, only one with a better sign stays."""

    NONE = 0
    TIE = 1
    VOLUME = 2
    WRITTEN = 3


class _Place(NamedTuple):
    namespace: str
    sign: _Sign


def lacks_namespace(unit: Rendered) -> bool:
    """Whether a unit is a chart, or has only objects without a namespace."""
    return bool(unit.resources) and (unit.unit.kind == CHART or not any(each.namespace for each in unit.resources))


def guessed_namespaces(units: Sequence[Rendered], undecided: Collection[Rendered]) -> dict[Rendered, GuessedNamespace]:
    """The namespace for each of the undecided units, which were rendered without one."""
    chooser, loose = _Chooser(), dict[Rendered, Group]()
    for unit in units if undecided and units[1:] else ():
        objects = grouped((e.namespace or DEFAULT, e) for e in unit.resources if e.kind not in CLUSTER_SCOPED)
        if unit in undecided:
            loose[unit] = Group(objects.pop(DEFAULT, []))
        chooser.places |= {Group(own): _Place(name, _Sign.WRITTEN) for name, own in objects.items()}
    chooser.place(loose, [each for unit in units for each in unit.resources])
    found = dict.fromkeys(undecided, GuessedNamespace())
    written = (e for unit in units if unit not in loose or unit.unit.kind != CHART for e in unit.resources)
    restricted = {*map(restricted_namespace, written)}
    for unit, group in loose.items():
        if unit.unit.kind == CHART and chooser.must_leave(group, restricted):
            found[unit] = GuessedNamespace(_release(unit), is_made_up=True)
        elif (namespace := chooser.places[group].namespace) != DEFAULT:
            found[unit] = GuessedNamespace(namespace)
    in_default = {unit: group for unit, group in loose.items() if unit.unit.kind != CHART and not found[unit].name}
    return found | _parted(in_default, chooser.places)


def _parted(groups: Mapping[Rendered, Group], everything: Collection[Group]) -> dict[Rendered, GuessedNamespace]:
    """A namespace for each application that contradicts another one, if only the default joins the two.

    A folder without pods may be an old copy, and one that is tied to another has to stay with it. These still clash.
    """
    staying = {unit: group for unit, group in groups.items() if group.pods and unit.unit.path}
    paths = {unit: unit.unit.path for unit in staying if unit.unit.path}
    found: dict[Rendered, GuessedNamespace] = {}
    for unit, group in reversed([*staying.items()]):
        clashes = any(contradict(group, each) for each in staying.values() if each is not group)
        if clashes and not any(are_tied(group, each) for each in everything if each is not group):
            del staying[unit]
            words = re.findall("[a-z0-9]+", os.path.relpath(paths[unit], os.path.commonpath([*paths.values()])).lower())
            found[unit] = GuessedNamespace("-".join(words)[-63:].strip("-") or "apart", is_made_up=True)
    return found


@define
class _Chooser:
    """Places groups by the best signs first."""

    places: dict[Group, _Place] = Factory(dict)
    has_shared_rules: bool = False
    """Whether a loose group without pods has a quota or a policy, which is then meant for the other loose ones."""

    def place(self, loose: Mapping[Rendered, Group], everything: Sequence[Resource]) -> None:
        """Find a place for each loose group."""
        self.has_shared_rules = any(LabelSelector() in each.selectors and not each.pods for each in loose.values())
        volumes = [each for each in everything if each.kind == "PersistentVolume"]
        for unit, group in loose.items():
            if namespace := self._reserved(group, unit.resources) or self._reserved(group, volumes):
                self.places[group] = _Place(namespace, _Sign.VOLUME)
        self._follow_ties(loose.values())
        shown = {self.places[each].namespace for each in loose.values() if each in self.places}
        charts = {each: _release(u) for u, each in loose.items() if u.unit.kind == CHART and each not in self.places}
        mentioned = {name for each in everything for name in _namespaces_in(each)} if charts else set[str]()
        for group, release in charts.items():
            if release in mentioned:
                self.places[group] = _Place(release, _Sign.TIE)
            elif len(shown) == 1 and self._has_room(min(shown), group):
                self.places[group] = _Place(min(shown), _Sign.NONE)
        self._follow_ties(loose.values())
        rest = [each for each in loose.values() if each not in self.places]
        self.places |= {each: _Place(DEFAULT, _Sign.WRITTEN) for each in rest if each not in charts}
        for group in (each for each in rest if each in charts):
            is_tied = any(are_tied(group, each) for each in (*rest, *self._groups_in(DEFAULT)))
            self.places[group] = _Place(DEFAULT, _Sign.TIE if is_tied else _Sign.NONE)

    def must_leave(self, group: Group, restricted: Collection[str]) -> bool:
        """Whether a group collides with another that has as good a sign for their namespace.

        restricted: the namespaces that may refuse pods. Many clusters lock `default`, so that nothing is put there.
        """
        namespace, sign = self.places[group]
        if sign is _Sign.NONE and group.pods and namespace in restricted:
            return True
        others = (each for each in self._groups_in(namespace) if each is not group)
        return any(self.places[each].sign >= sign and collide(group, each) for each in others)

    def _reserved(self, group: Group, volumes: Iterable[Resource]) -> str:
        """A namespace in which volumes wait for the claims of a group; empty if there is none."""
        found: set[str] = set()
        for namespace, claim in map(reserved_claim, volumes):
            if claim and group.has_claim(claim) and not any(e.has_claim(claim) for e in self._groups_in(namespace)):
                found.add(namespace)
        return min(found, default="")

    def _follow_ties(self, loose: Collection[Group]) -> None:
        """Place the groups that are tied to one named namespace, also through each other."""
        count = 0
        while count < len(self.places):
            count = len(self.places)
            for group in (each for each in loose if each not in self.places):
                tied = {place.namespace for each, place in self.places.items() if are_tied(group, each)}
                if len(tied) == 1 and DEFAULT not in tied and self._has_room(min(tied), group):
                    self.places[group] = _Place(min(tied), _Sign.TIE)

    def _has_room(self, namespace: str, group: Group) -> bool:
        """A weak sign must neither put pods under a quota or a policy nor free them, because that decides verdicts."""
        others = self._groups_in(namespace)
        is_restricted = self.has_shared_rules or (group.pods and any(LabelSelector() in e.selectors for e in others))
        return not (is_restricted or any(collide(group, each) for each in others))

    def _groups_in(self, namespace: str) -> list[Group]:
        return [group for group, place in self.places.items() if place.namespace == namespace]


def _release(chart: Rendered) -> str:
    return chart.releases[0].name[1]


def _namespaces_in(resource: Resource) -> Iterator[str]:
    """The namespaces that an object defines, selects or calls."""
    if resource.kind == "Namespace":
        yield resource.name
    for path, node, _ in leaves(resource.node) if resource.kind != "CustomResourceDefinition" else ():
        if not {"namespace", "namespaces", "namespaceSelector"}.isdisjoint(path):
            yield node.text
        yield from _HOST.findall(node.text)
