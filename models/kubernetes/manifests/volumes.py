"""The volumes of a pod.

Source: pkg/apis/core/v1/defaults.go (SetDefaults_Volume), pkg/apis/core/validation/validation.go (ValidateVolumes)
"""

from __future__ import annotations

from collections.abc import Collection

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.rules import at_most_one_of, refuse_repeats

ROOT_CERTIFICATE = "kube-root-ca.crt"
"""A ConfigMap that a controller creates in each namespace. Source: pkg/controller/certificates/rootcacertpublisher"""

VOLUME_SOURCES = (
    "awsElasticBlockStore",
    "azureDisk",
    "azureFile",
    "cephfs",
    "cinder",
    "csi",
    "downwardAPI",
    "emptyDir",
    "ephemeral",
    "fc",
    "flexVolume",
    "flocker",
    "gcePersistentDisk",
    "gitRepo",
    "glusterfs",
    "hostPath",
    "image",
    "iscsi",
    "nfs",
    "photonPersistentDisk",
    "portworxVolume",
    "quobyte",
    "rbd",
    "scaleIO",
    "secret",
    "storageos",
    "vsphereVolume",
)
"""The sources that are not modelled."""

# Versions that do not know image volumes drop them before they count the sources.
_EXCLUSIVE = ("configMap", "persistentVolumeClaim", "projected", *(each for each in VOLUME_SOURCES if each != "image"))


@frozen
class Volumes:
    """The ConfigMaps and claims that must exist before the pod's containers start, and the kinds of local data."""

    config_maps: tuple[str, ...]
    claims: tuple[str, ...]
    has_empty_dir: bool
    has_host_path: bool


def volumes_of(spec: Fields, made_claims: Collection[str]) -> list[Fields]:
    """The volumes that no volumeClaimTemplate replaces. Source: stateful_set_utils.go (updateStorage)"""
    return [volume for volume in spec.items("volumes") if volume.text("name", "") not in made_claims]


def read_volumes(spec: Fields, made_claims: Collection[str]) -> Volumes:
    """The ConfigMaps, claims and emptyDirs among the volumes. A volume without a source is an emptyDir."""
    volumes = volumes_of(spec, made_claims)
    refuse_repeats(((each, each.required_text("name", "write the volume's name")) for each in volumes), "name")
    config_maps: list[str] = []
    claims: list[str] = []
    has_empty_dir = False
    for volume in volumes:
        has_empty_dir |= at_most_one_of(volume, _EXCLUSIVE) in ("emptyDir", None) and not volume.has("image")
        config_maps += _read_config_map_source(volume)
        projected = volume.fields_or_empty("projected")
        for source in projected.items("sources"):
            config_maps += _read_config_map_source(source)
            source.close(("clusterTrustBundle", "downwardAPI", "podCertificate", "secret", "serviceAccountToken"))
        projected.close(("defaultMode", "defaultUser"))
        claim = volume.fields("persistentVolumeClaim")
        if claim is not None:
            claims.append(claim.required_text("claimName", "write the name of the PersistentVolumeClaim"))
            claim.ignore("readOnly")
            claim.close()
        volume.close(VOLUME_SOURCES)
    has_host_path = any(volume.has("hostPath") for volume in volumes)
    return Volumes(tuple(dict.fromkeys(config_maps)), tuple(dict.fromkeys(claims)), has_empty_dir, has_host_path)


def _read_config_map_source(volume: Fields) -> list[str]:
    fields = volume.fields("configMap")
    if fields is None:
        return []
    name = fields.required_text("name", "write the ConfigMap's name")
    optional = fields.boolean("optional", default=False)
    fields.close(("defaultMode", "defaultUser", "items"))
    return [] if optional or name == ROOT_CERTIFICATE else [name]
