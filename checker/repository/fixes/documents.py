"""The objects of a cluster as they are written, so that a fix can be tried by reading them again with its patches."""

from collections import ChainMap
from collections.abc import Iterable, Mapping

import attrs
from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests, Source
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.explain.catalogue.fix import Yaml
from clusterproof.models.kubernetes.manifests.kinds import Readers
from clusterproof.models.kubernetes.manifests.load import load_resources
from clusterproof.models.kubernetes.manifests.operator_kinds.table import Table
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.manifests.resources import Resource, value_of

Key = tuple[str, str, str, str]
"""The group, kind, namespace and name of an object. An object in no namespace counts as one in `default`."""


@frozen(eq=False)
class Documents:
    """The objects that a fix may patch."""

    by_key: Mapping[Key, Resource | None] = Factory(dict)
    """None stands for an object that a patch has deleted."""
    kinds: Table = Factory(dict)
    """The custom kinds whose operators make workloads."""
    custom: Readers = Factory(dict)
    """The readers for custom kinds."""

    @classmethod
    def of(cls, manifests: Manifests, kinds: Table, custom: Readers) -> Documents:
        """The objects of the user's files. Settings stay out, because tasks take the documents to other machines."""
        own = (each for each in manifests.written if not each.made_by and each.kind not in ("ConfigMap", "Secret"))
        return cls({_key(*each.key): Resource(each.node, each.source.file) for each in own}, kinds, custom)

    @classmethod
    def all_of(cls, manifests: Manifests, kinds: Table, custom: Readers) -> Documents:
        """Every object, for a check that reads all of them again."""
        own = (each for each in manifests.written if not each.made_by)
        return cls({_key(*each.key): Resource(each.node, each.source.file) for each in own}, kinds, custom)

    def value(self, head: Yaml) -> Yaml:
        """The plain value of the object that a patch is for; empty if there is none."""
        found = self.by_key.get(key_of(head))
        return value_of(found.node) if found else {}

    def patched(self, patches: Iterable[Yaml], source: Source) -> Documents:
        """The documents after some strategic merge patches. source: the place of an object that is new."""
        changed: dict[Key, Resource | None] = {}
        both = ChainMap(changed, self.by_key)  # type: ignore[arg-type]  # nothing writes to the second one
        for patch in patches:
            key = key_of(patch)
            old = both.get(key)
            new = merged(old and value_of(old.node), patch)
            changed[key] = None if "$patch" in patch else Resource.of_value(new, old.source if old else source)
        return attrs.evolve(self, by_key=both)

    def read(self, keys: Iterable[Key]) -> Manifests:
        """Some objects, with what their operators make. Raises ManifestError if the API server would refuse one."""
        wanted = dict.fromkeys(keys)
        related = {kind for key in wanted if key[:2] in self.kinds for kind, _ in self.kinds[key[:2]].related.values()}
        if related:
            wanted |= dict.fromkeys(key for key in self.by_key if f"{key[1]}.{key[0]}" in related)
        return load_resources(filter(None, map(self.by_key.get, wanted)), self.custom, self.kinds)


def key_of(patch: Yaml) -> Key:
    """The object that a patch is for."""
    metadata = patch["metadata"]
    return _key(patch["apiVersion"].rpartition("/")[0], patch["kind"], metadata.get("namespace", ""), metadata["name"])


def changed_fields(patch: Yaml) -> Yaml:
    """A patch without the fields that name its object. They are no change, even if the file has no namespace."""
    fields = {key: value for key, value in patch.items() if key not in ("apiVersion", "kind", "metadata")}
    metadata = {key: value for key, value in patch["metadata"].items() if key not in ("name", "namespace")}
    return {**fields, "metadata": metadata} if metadata else fields


def object_of(patch: Yaml, written: Iterable[WrittenObject]) -> WrittenObject | None:
    """The first of some objects that a patch is for."""
    wanted = key_of(patch)
    return next((each for each in written if _key(*each.key) == wanted), None)


def _key(group: str, kind: str, namespace: str, name: str) -> Key:
    return group, kind, namespace or "default", name
