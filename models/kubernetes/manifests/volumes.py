"""The volumes of a pod.

Source: pkg/apis/core/v1/defaults.go (SetDefaults_Volume), pkg/apis/core/validation/validation.go (ValidateVolumes)
"""

from collections.abc import Collection

from attrs import evolve

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.api.written import at, items_of, plain
from clusterproof.models.kubernetes.decisions.admission import ledger
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.host_folders import data_folder
from clusterproof.models.kubernetes.manifests.rules import at_most_one_of, refuse_repeats

ROOT_CERTIFICATE = "kube-root-ca.crt"
"""A ConfigMap that a controller creates in each namespace. Source: pkg/controller/certificates/rootcacertpublisher"""

# Versions that do not know image volumes drop them before they count the sources.
_EXCLUSIVE = sorted(ledger.VOLUME.keys() - {"name", "image"})


def volumes_of(spec: Fields, made_claims: Collection[str]) -> list[Fields]:
    """The volumes that no volumeClaimTemplate replaces. Source: stateful_set_utils.go (updateStorage)"""
    return [volume for volume in spec.items("volumes") if volume.text("name", "") not in made_claims]


def with_volumes(read: PodSpec, spec: Fields, made_claims: Collection[str]) -> PodSpec:
    """The spec with the ConfigMaps, claims and local data among its volumes. One without a source is an emptyDir."""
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
            source.close()
        projected.close()
        claim = volume.fields("persistentVolumeClaim")
        if claim is not None:
            claims.append(claim.required_text("claimName", "write the name of the PersistentVolumeClaim"))
            claim.ignore("readOnly")
            claim.close()
        volume.close()
    return evolve(
        _with_writes(read, spec, volumes, made_claims) if volumes or made_claims else read,
        config_map_volumes=tuple(dict.fromkeys(config_maps)),
        claims=tuple(dict.fromkeys(claims)),
        has_empty_dir=has_empty_dir,
        has_host_path=any(volume.has("hostPath") for volume in volumes),
    )


def _with_writes(read: PodSpec, spec: Fields, volumes: list[Fields], made_claims: Collection[str]) -> PodSpec:
    """The spec with the claims and the folders of its node that some container mounts without readOnly."""
    pod = plain(spec.node)
    containers = (each for key in ("initContainers", "containers") for each in items_of(at(pod, key)))
    mounts = (e for each in containers for key in ("volumeMounts", "volumeDevices") for e in items_of(at(each, key)))
    names = [at(each, "name") for each in mounts if at(each, "readOnly") is not True]
    written = [plain(each.node) for each in volumes if each.text("name", "") in names]
    sources = (at(each, "persistentVolumeClaim") for each in written)
    claims = (str(at(each, "claimName")) for each in sources if each and at(each, "readOnly") is not True)
    return evolve(
        read,
        written_host_folders=tuple(filter(None, (data_folder(at(each, "hostPath")) for each in written))),
        written_claims=(*claims, *(each for each in made_claims if each in names)),
    )


def _read_config_map_source(volume: Fields) -> list[str]:
    fields = volume.fields("configMap")
    if fields is None:
        return []
    name = fields.required_text("name", "write the ConfigMap's name")
    optional = fields.boolean("optional", default=False)
    fields.close()
    return [] if optional or name == ROOT_CERTIFICATE else [name]
