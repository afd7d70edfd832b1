"""What may be deployed beside the objects that were read. It may supply whatever seems to be missing."""

from collections.abc import Sequence

from clusterproof.checker.k8s.cluster.facts.other_owners import fields_with_other_pods, other_owners
from clusterproof.checker.k8s.cluster.facts.reach import UnknownPart, unknown_parts
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission, Reason


@frozen(kw_only=True)
class Unread:
    """The parts of an input whose objects or pods are unknown."""

    omitted: Sequence[Omission] = ()
    """The objects and sources that were left out."""
    unknown_kinds: Sequence[str] = ()
    """The kinds of objects that may make pods."""
    parts: Sequence[UnknownPart] = ()
    """All of these, each with its reach."""
    folders: Sequence[Deployed] = ()
    """The contents of the folders that the user named."""


def unread_in(manifests: Manifests, folders: Sequence[Deployed]) -> Unread:
    """The unknown parts of some manifests, which come from these folders."""
    omitted, unknown = [*manifests.omitted], list[str]()
    for each, has_pods in other_owners(manifests):
        if has_pods:
            name = each.metadata.name
            omitted.append(Omission(kind=each.kind, name=name, reason=Reason.OPERATOR, source=each.source))
        else:
            unknown.append(each.kind)
    for field in fields_with_other_pods(manifests):
        name = f"{field.owner.name} ({field.path})"
        omitted.append(Omission(kind=field.owner.kind, name=name, reason=Reason.OPERATOR, source=field.source))
    kinds = [*dict.fromkeys(unknown)]
    return Unread(omitted=omitted, unknown_kinds=kinds, parts=unknown_parts(manifests), folders=folders)
