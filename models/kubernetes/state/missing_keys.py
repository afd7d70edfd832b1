"""Missing keys of ConfigMaps and Secrets that prevent the containers of a pod from starting."""

from collections.abc import Iterable

from clusterproof.models.kubernetes.api.other import KeyRef
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.state.names import OwnerId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def missing_keys(scope: ClusterScope, pod: PodId, owner: OwnerId | None, versions: Iterable[int]) -> list[KeyRef]:
    """The missing keys that a pod needs, given the `versions` of its ConfigMaps, which must all exist.

    An object that is in no manifest is assumed to have every key.
    """
    required = scope.template(pod, owner).spec.required_keys
    if not required:
        return []
    namespace = scope.namespace(pod, owner)
    known: dict[tuple[str, str], frozenset[str]] = {("Secret", name): keys for name, keys in scope.secrets.items()}
    for m, contents in zip(scope.config_maps_of(pod, owner), scope.contents(pod, owner, versions), strict=True):
        if contents.source.file:
            known["ConfigMap", m] = contents.binary_keys | contents.data.keys()
    return [
        reference
        for reference in required
        if (keys := known.get((reference.kind, qualified(namespace, reference.name)))) is not None
        and reference.key not in keys
    ]
