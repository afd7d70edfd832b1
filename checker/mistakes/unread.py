"""What may be deployed beside the objects that were read. It may supply whatever seems to be missing."""

from collections.abc import Sequence

from clusterproof.checker.inputs.clusters.facts.other_owners import other_owners
from clusterproof.checker.inputs.repository.deployed import Deployed
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.refs import Ref


@frozen(kw_only=True)
class Unread:
    """The parts of an input whose objects or pods are unknown."""

    omitted: Sequence[Omission] = ()
    """The objects and sources that were left out."""
    unknown_kinds: Sequence[str] = ()
    """The kinds of objects that may make pods."""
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
    dumped = {Ref.to(each) for each in manifests.written if each.is_stored}
    for field in dict.fromkeys(each.other_pods for each in manifests.made.values()):
        if field and field.owner not in dumped:
            name = f"{field.owner.name} ({field.path})"
            omitted.append(Omission(kind=field.owner.kind, name=name, reason=Reason.OPERATOR, source=field.source))
    return Unread(omitted=omitted, unknown_kinds=[*dict.fromkeys(unknown)], folders=folders)
