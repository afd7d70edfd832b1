"""The kustomization that Flux or Argo CD builds for a folder.

Both edit the folder's own kustomization. So their prefix replaces its prefix, and its `replicas` beat their patches.

Sources: fluxcd/pkg, kustomize/kustomize_generator.go; argoproj/argo-cd, util/kustomize/kustomize.go
"""

from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from clusterproof.checker.repository.kustomizations import Kustomization, Kustomizations, kustomization_in
from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node
from clusterproof.models.kubernetes.manifests.resources import Resource

_BY_NAME = ("images", "replicas")
"""The lists in which an entry replaces the one with the same name. Other lists grow."""


def overlay(
    kustomizations: Kustomizations, folder: Path, edits: Mapping[str, Resource], listing: Callable[[], Iterable[str]]
) -> Kustomization:
    """A folder's kustomization with edits, which exists only in memory. Raises ManifestError.

    edits: the user's settings, by their field in a kustomization.
    listing: gives the resources of a folder without a kustomization.
    """
    settings = _mapping({name: each.node for name, each in edits.items() if each.value()}, edits["components"])
    if file := kustomization_in(folder):
        own = kustomizations.written(file)
    else:
        own = Resource.of_value({"resources": [*listing()]}, settings.source)
    nodes = {name: own.part(name).node for name in own.keys()}  # noqa: SIM118  (no dict)
    nodes |= {name: _edited(name, own.part(name), settings.part(name)) for name in settings.keys()}  # noqa: SIM118
    found = Kustomization(folder, _mapping(nodes, own), parts=(own, settings))
    kustomizations.follow(found)
    return found


def components_in(folder: Path, spec: Resource) -> Resource:
    """The `components` of the settings of Flux or Argo CD, without the missing ones that they allow."""
    may_miss = spec.value("ignoreMissingComponents") is True
    kept = [each.text() for each in spec.items("components") if not may_miss or (folder / each.text()).exists()]
    return Resource.of_value(kept, spec.place(("components",)))


def _mapping(nodes: Mapping[str, Node], at: Resource) -> Resource:
    entries = {name: Entry(node.line, node) for name, node in nodes.items()}
    return Resource(MapNode(entries, at.node.line, size=0, height=0), at.file)


def _edited(name: str, own: Resource, edit: Resource) -> Node:
    if own.keys() and edit.keys():
        return Resource.of_value({**own.value(), **edit.value()}, own.source).node
    if not isinstance(edit.node, ListNode):
        return edit.node
    items = [*own.items(), *edit.items()]
    if name in _BY_NAME:
        named: dict[str, Resource] = {}
        for each in items:
            earlier = named.get(each.text("name"))
            named[each.text("name")] = _edited_image(earlier, each) if earlier and name == "images" else each
        items = [*named.values()]
    return ListNode(tuple(each.node for each in items), edit.node.line, size=0, height=0)


def _edited_image(own: Resource, edit: Resource) -> Resource:
    """A new tag replaces both tag and digest. An empty field of the edit removes that of the kustomization."""
    fields: dict[str, Any] = {key: own.text(key) for key in own.keys()}  # noqa: SIM118  (no dict)
    fields |= {"newTag": "", "digest": ""} if edit.text("newTag") or edit.text("digest") else {}
    fields |= {key: edit.text(key) for key in edit.keys()}  # noqa: SIM118  (no dict)
    return Resource.of_value({key: each for key, each in fields.items() if each}, own.source)
