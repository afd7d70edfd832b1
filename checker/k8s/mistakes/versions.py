"""Combines the objects of two versions of the manifests."""

from collections.abc import Collection
from typing import Any

import attrs

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import Ref


def with_objects(manifests: Manifests, other: Manifests, refs: Collection[Ref]) -> Manifests:
    """The manifests in which some objects are as in other manifests. Those that the others lack are removed."""
    if not refs:
        return manifests
    fields: dict[str, Any] = {"made": {**other.made, **manifests.made}}
    fields["remarks"] = (
        *manifests.remarks,
        *(e for e in other.remarks if Ref(e.about[0], e.about[2], e.about[1]) in refs),
    )
    for name in attrs.fields_dict(Manifests).keys() - fields.keys():
        own, theirs = getattr(manifests, name), getattr(other, name)
        if isinstance(own, tuple) and all(hasattr(each, "metadata") for each in (*own[:1], *theirs[:1])):
            kept = [each for each in own if Ref.to(each) not in refs]
            fields[name] = (*kept, *(each for each in theirs if Ref.to(each) in refs))
    return attrs.evolve(manifests, **fields)


def once_applied(earlier: Manifests, later: Manifests) -> Manifests:
    """What the cluster has after a further `kubectl apply`, whose files may hold only some of the objects."""
    return with_objects(earlier, later, {*map(Ref.to, later.written)})
