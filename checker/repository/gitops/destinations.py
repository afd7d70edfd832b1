"""The clusters to which Flux and Argo CD deploy. Each one that gets workloads is an environment of its own.

Sources: https://argo-cd.readthedocs.io/en/stable/operator-manual/declarative-setup/#applications and
https://fluxcd.io/flux/components/kustomize/kustomizations/#kubeconfig-remote-clusters
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from clusterproof.checker.repository.environments import rank
from clusterproof.checker.repository.own_workloads import has_own_workloads
from clusterproof.checker.repository.units import Rendered
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.manifests.resources import Resource

LOCAL = "in-cluster"
"""Argo CD's name for the cluster in which it runs."""


def destination_of(deployer: Resource, home: str) -> str:
    """The name or URL of the cluster that an object of Flux or Argo CD deploys to. home: that of the object itself."""
    if deployer.kind == "ApplicationSet":  # its Applications are created beside it
        return home
    spec = deployer.part("spec")
    of_argo = spec.text("destination", "server").rstrip("/") or spec.text("destination", "name")
    of_flux = spec.text("kubeConfig", "secretRef", "name") or spec.text("kubeConfig", "configMapRef", "name")
    cluster = of_argo or of_flux.removesuffix("-kubeconfig")
    is_local = cluster in ("", LOCAL) or "//kubernetes.default" in cluster
    return home or LOCAL if is_local else cluster


def name_of(destination: str) -> str:
    """What a report calls a destination.

    >>> name_of("https://admin:secret@eu.example.com:6443"), name_of("us")
    ('eu.example.com:6443', 'us')
    """
    return re.sub(r"^\w+://", "", destination).rpartition("@")[2]


def destinations_with_workloads(units: Iterable[Rendered]) -> list[str]:
    """The destinations that have something to check, production first."""
    found = grouped((each.destination, each) for each in units if each.destination)
    return sorted((each for each, own in found.items() if has_own_workloads(own)), key=rank)


def may_be_the_same(one: str, other: str) -> bool:
    """Whether two destinations may be one cluster, because Argo CD knows each cluster by a name and by a URL."""
    return one == other or LOCAL in (one, other) or ("://" in one) != ("://" in other)
