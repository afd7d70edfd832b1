"""The ConfigMaps of a scope: the versions in the manifests, and the ConfigMaps that pods only reference."""

from collections.abc import Sequence

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.constants.selected_pods import PossiblePod
from clusterproof.models.kubernetes.state.names import ConfigMapId
from clusterproof.models.kubernetes.state.scope import config_maps_read


def build_config_maps(
    applied: Sequence[api.Manifests], possible_pods: Sequence[PossiblePod]
) -> dict[ConfigMapId, tuple[api.ConfigMap, ...]]:
    """The versions of each ConfigMap. One without a manifest is assumed to exist, with every key."""
    found: dict[ConfigMapId, list[api.ConfigMap]] = {}
    for manifests in applied:
        for config_map in manifests.config_maps:
            versions = found.setdefault(ConfigMapId(name_of(config_map)), [])
            if not versions or versions[-1].data != config_map.data:
                versions.append(config_map)
    for template, namespace in {id(t): (t, namespace) for _, namespace, t in possible_pods}.values():
        for m in config_maps_read(template.spec, namespace):
            found.setdefault(m, [api.ConfigMap(metadata=api.ObjectMeta(name=m), source=api.Source(file="", line=0))])
    return {m: tuple(versions) for m, versions in found.items()}
