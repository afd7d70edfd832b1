"""Looks for the names of deleted objects in all objects, whatever their kind. A match is only a question."""

import re
from collections.abc import Collection, Iterator

from clusterproof.checker.drill.plan.comparison import Change, Path
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import at
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.resources import Resource

_NO_REFERENCE = re.compile(r"(?i)label|selector|^(?:metadata\.(?!annotations)|status\.)")
"""The fields that repeat a name without needing its object."""


def mentions(change: Change, gone: Collection[Ref], staying: Collection[Ref]) -> Iterator[tuple[Ref, Ref, str, Source]]:
    """Each object that still has the name of one that is gone, with that one, the first such field, and its place."""
    new = change.new
    left = change.old.unread.keys() - new.unread.keys()
    unread = [ref for ref in change.unread if ref in left and ref not in staying]
    deleted = [*(ref for ref in gone if ref not in change.unpruned and ref.kind != "Namespace"), *unread]
    shared = {(ref.namespace, ref.name) for ref in (*staying, *new.unread)}
    read = (Resource(each.node, each.source.file) for each in new.manifests.written if not each.made_by)
    for each in (*read, *new.unread_objects) if deleted else ():
        user, value = Ref(each.kind, each.name, each.namespace or "default"), each.value()
        texts = [one for one in _texts(value, (), value) if not _NO_REFERENCE.search(".".join(one[0]))]
        for lost in deleted:
            has_namesake = (lost.namespace, lost.name) in shared
            candidates = (one for one in texts if lost.name in one[1] and at(one[2], "optional") is not True)
            found = (one[0] for one in candidates if _names(lost, user, *one, has_namesake=has_namesake))
            if path := next(found, None):
                yield user, lost, ".".join(path[: 1 if user.kind == "Secret" else None]), each.place(path)


def _texts(value: object, path: Path, around: object) -> Iterator[tuple[Path, str, object]]:
    """Each string, with its keys and the mapping that it is in."""
    if isinstance(value, dict):
        yield from (each for key in value for each in _texts(value[key], (*path, key), value))
    elif isinstance(value, list):
        yield from (each for item in value for each in _texts(item, path, around))
    elif isinstance(value, str):
        yield path, value, around


def _names(lost: Ref, user: Ref, path: Path, text: str, around: object, *, has_namesake: bool) -> bool:
    """Whether a text may mean an object. If another object has the same name, the field has to hint at the kind."""
    name, namespace = re.escape(lost.name), re.escape(lost.namespace)
    is_near = lost.namespace == (at(around, "namespace") or user.namespace)
    host = rf"(?<![\w.-]){name}\.{namespace}(?:\.svc|(?![\w.-]))" + is_near * rf"|://{name}(?![\w.-])|^{name}:\d+$"
    if lost.kind == "Service" and re.search(host, text):
        return True
    is_near |= lost.kind in CLUSTER_SCOPED or lost.kind.startswith("Cluster")
    if text != f"{lost.namespace}/{lost.name}" and not (is_near and text == lost.name):
        return False
    if path[-1] == "name" and len(path) > 1 and at(around, "kind"):
        return at(around, "kind") == lost.kind
    return not has_namesake or re.split(r"(?=[A-Z][a-z])", lost.kind)[-1].lower() in ".".join(path).lower()
