"""The objects for which a controller outside the model makes pods."""

from collections.abc import Collection, Iterator

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.operators import UnreadField, makes_pods
from clusterproof.models.kubernetes.api.other import OtherObject
from clusterproof.models.kubernetes.api.refs import Ref


def other_owners(
    manifests: Manifests, declared: Collection[tuple[str, str]] = ()
) -> Iterator[tuple[OtherObject, bool]]:
    """Each object whose pods the manifests may lack, and whether it is known to have some.

    declared: the group and the kind of what the user has described with `--kinds`.
    """
    written = {each.key: each for each in manifests.written}
    makers = {(by.kind, by.metadata.namespace, by.metadata.name) for by in manifests.made.values()}
    for each in manifests.others:
        group = each.api_version.rpartition("/")[0]
        identity = each.kind, each.metadata.namespace, each.metadata.name
        own = written.get((group, *identity))
        content, is_stored = (own.node, own.is_stored) if own else (None, False)
        has_pods = (group, each.kind) in declared or makes_pods(group, each.kind, content, is_stored=is_stored)
        if identity not in makers and has_pods is not False:
            yield each, bool(has_pods)


def fields_with_other_pods(manifests: Manifests) -> list[UnreadField]:
    """The fields with which the objects of known operators ask for pods that the manifests lack."""
    dumped = {Ref.to(each) for each in manifests.written if each.is_stored}
    fields = dict.fromkeys(each.other_pods for each in manifests.made.values())
    return [each for each in fields if each and each.owner not in dumped]
