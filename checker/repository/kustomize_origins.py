"""Finds the file from which kustomize made an object, and the overlays that change its fields."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from attrs import evolve, field

from clusterproof.checker.repository.kustomizations import Kustomization
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.setters import FieldPath
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, Node
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves, with_lines_of, with_text

ORIGIN = ("metadata", "annotations", "config.kubernetes.io/origin")
MAX_CHAINS = 10_000
"""A limit is needed, because kustomizations that are included twice have exponentially many chains."""

Chain = tuple[Kustomization, ...]
"""The kustomizations through which a file is included, from its own to the top one."""


@define
class Origins:
    """Finds the source lines of the objects of one build."""

    workspace: Workspace
    top: Kustomization
    made: Mapping[Path, list[Resource]]
    """The objects of the files that exist only in the copy."""
    moved: Mapping[Path, Path]
    """The original of each file that has another place in the copy."""
    _chains: dict[Path, list[Chain]] = field(init=False, factory=dict)
    _patches: dict[Kustomization, list[tuple[Resource, Resource]]] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        pending: list[Chain] = [(self.top,)]
        for _ in range(MAX_CHAINS):
            if not pending:
                break
            chain = pending.pop(0)
            for file in (*chain[0].manifests, *(each for each in self.made if each.parent == chain[0].folder)):
                self._chains.setdefault(file, []).append(chain)
            pending += ((each, *chain) for each in chain[0].below.values() if each not in chain)

    def all_placed(self, nodes: Sequence[Node], inputs: str) -> list[Resource]:
        """The objects that kustomize printed. inputs: the checksum of the files that it got.

        The result is reused for equal files with equal names. The checksum lacks the lines of the kustomizations, which
        are therefore in the key, and those of generated objects, which are therefore placed each time.
        """
        if self.made:
            return [*map(self._placed, nodes)]
        for file in self._chains:
            with suppress(ManifestError):
                self.workspace.resources(file)  # each workspace has to learn the values of the Secrets
        tree = [(each.folder, each.files, each.written, each.parts) for each in self.top.tree()]
        key = "placed", inputs, self.workspace.given_path, self.workspace.folder, Path.cwd(), repr(tree)
        placed = self.workspace.settings.memo.once(key, lambda: [*map(self._placed, nodes)])
        return [evolve(each) for each in placed]  # objects are told apart by their identity

    def _placed(self, node: Node) -> Resource:
        """An object that kustomize printed, with the lines of its file."""
        built = Resource(with_text(node, ORIGIN, None), self.top.written.file)
        origin = next(iter(Resource(node, "").embedded(*ORIGIN)), Resource.empty(""))
        named = Path(os.path.normpath(self.top.folder / (origin.text("path") or origin.text("configuredIn"))))
        file = named if named in self.made else self.moved.get(named) or named.resolve()
        found = None if origin.text("repo") else self._original(built, file)
        if found is None:  # it is generated, or remote
            generated = origin.text("configuredIn") and not origin.text("repo") and file.is_file()
            return Resource(with_lines_of(built.node, None, 1), self.workspace.shown(file) if generated else built.file)
        original, chain = found
        setters = {**original.setters, **dict(self._setters(built, original.name, chain))}
        return evolve(original, node=with_lines_of(built.node, original.node, original.node.line), setters=setters)

    def _original(self, built: Resource, file: Path) -> tuple[Resource, Chain] | None:
        """The object of a file that the prefixes, suffixes and namespaces of some chain turn into the built one."""
        written: list[Resource] = []
        with suppress(ManifestError):
            written = (self.made.get(file) or self.workspace.resources(file)) if file in self._chains else []

        def likeness(pair: tuple[Resource, Chain]) -> tuple[bool, bool, bool, int]:
            name, namespace = pair[0].name, pair[0].namespace
            for each in pair[1]:
                name, namespace = _renamed(each, name), each.written.text("namespace") or namespace
            return name == built.name, pair[0].name in built.name, namespace == built.namespace, len(pair[0].name)

        pairs = [(each, chain) for each in written if each.kind == built.kind for chain in self._chains[file]]
        return max(pairs, key=likeness, default=None)

    def _setters(self, built: Resource, name: str, chain: Chain) -> Iterator[tuple[FieldPath, Source]]:
        """The fields that the kustomizations set, in the order in which kustomize applies them."""
        names = {name}
        for kustomization in chain:
            for each in (*(one for one in kustomization.below.values() if one.is_component), kustomization):
                for target, patch in self._patches_of(each):
                    if _selects(target, built, names):
                        yield from _patched_fields(patch)
                names.add(name := _renamed(each, name))
                for entry in each.entries("replicas"):
                    if entry.text("name") in names:
                        yield ("spec", "replicas"), entry.place(("count",))

    def _patches_of(self, kustomization: Kustomization) -> list[tuple[Resource, Resource]]:
        """Its patches, each with a target."""
        if kustomization not in self._patches:
            self._patches[kustomization] = found = []
            for key in ("patchesStrategicMerge", "patches", "patchesJson6902"):
                for entry in kustomization.entries(key):
                    for patch in kustomization.documents_in(entry, self.workspace):
                        own = Resource.of_value({"kind": patch.kind, "name": patch.name}, patch.source)
                        found.append((entry.part("target") if entry.keys("target") else own, patch))
        return self._patches[kustomization]


def _renamed(kustomization: Kustomization, name: str) -> str:
    return kustomization.written.text("namePrefix") + name + kustomization.written.text("nameSuffix")


def _selects(target: Resource, built: Resource, names: set[str]) -> bool:
    """Whether a target selects an object that had these names. Only `key=value` selectors are supported."""
    wanted = target.text("name")
    starts = wanted.removeprefix("^").removesuffix("$").split("|")  # users' expressions may take any time
    if wanted and not any(_matches(each.strip("()"), name) for each in starts for name in names):
        return False
    for selector, metadata in (("labelSelector", "labels"), ("annotationSelector", "annotations")):
        for key, value in re.findall(r"([\w./-]+)\s*==?\s*([\w.-]+)", target.text(selector)):
            if built.text("metadata", metadata, key) != value:
                return False
    return target.kind in ("", built.kind) or built.kind in target.kind.strip("()").split("|")


def _matches(pattern: str, name: str) -> bool:
    start, star, end = pattern.partition(".*")
    return name.startswith(start) and name.endswith(end.rpartition(".*")[2]) if star else name == pattern


def _patched_fields(patch: Resource) -> Iterator[tuple[FieldPath, Source]]:
    """The fields that a strategic merge patch or a JSON patch sets."""
    if not isinstance(patch.node, ListNode):
        found = ((path, line) for path, _, line in leaves(patch.node) if path[:1] == ("spec",) and path[-1] != "name")
        yield from ((path, Source(patch.file, line)) for path, line in found)
    for operation in patch.items():
        parts = (each.replace("~1", "/") for each in operation.text("path").split("/")[1:])
        start = tuple(each for each in parts if not (each.isdigit() or each == "-"))
        for path, _, line in leaves(operation.part("value").node, start):
            yield path, Source(patch.file, line)
