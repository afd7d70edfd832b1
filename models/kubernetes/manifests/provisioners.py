"""Looks up the kind of a volume in provisioners.yaml."""

from collections.abc import Mapping
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import NotRequired, TypedDict

import yaml

from clusterproof.models.kubernetes.api.storage import VolumeKind


class _Provisioner(TypedDict):
    names: list[str]
    kind: VolumeKind
    parameters: NotRequired[dict[str, dict[str, VolumeKind | None]]]
    classes: NotRequired[dict[str, VolumeKind]]


@cache
def _provisioners() -> list[_Provisioner]:
    return list(yaml.safe_load(Path(__file__).with_suffix(".yaml").read_text(encoding="utf-8")))


def parameters_read() -> set[str]:
    """The parameters of StorageClasses that may decide the kind, in lower case."""
    return {key for each in _provisioners() for key in each.get("parameters", {})}


def kind_made_by(provisioner: str, parameters: Mapping[str, str]) -> VolumeKind | None:
    """The kind of the volumes that a provisioner or CSI driver makes; None if it is unknown.

    >>> kind_made_by("disk.csi.azure.com", {}), kind_made_by("disk.csi.azure.com", {"skuName": "Premium_ZRS"})
    ('zonal', 'regional')
    """
    entry = next((each for each in _provisioners() if any(name in provisioner for name in each["names"])), None)
    if entry is None:
        return None
    for key, value in parameters.items():
        for pattern, kind in entry.get("parameters", {}).get(key.lower(), {}).items():
            if fnmatchcase(value.lower(), pattern):
                return kind
    return entry["kind"]


def is_listed(provisioner: str) -> bool:
    """Whether the table has the whole name of a provisioner. A part of the name only suggests the kind.

    >>> is_listed("ebs.csi.aws.com"), is_listed("example.com/hostpath-over-nfs")
    (True, False)
    """
    return any(provisioner in each["names"] for each in _provisioners())


def kind_of_usual_class(name: str) -> VolumeKind | None:
    """The kind of a StorageClass that a platform installs under this name; None for any other name."""
    for each in _provisioners():
        if kind := each.get("classes", {}).get(name):
            return kind
    return None
