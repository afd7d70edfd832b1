"""The clusters to which Flux and Argo CD deploy. Each one that gets workloads is an environment of its own.

Sources: https://argo-cd.readthedocs.io/en/stable/operator-manual/declarative-setup/#applications and
https://fluxcd.io/flux/components/kustomize/kustomizations/#kubeconfig-remote-clusters
"""

import re
from collections.abc import Iterable, Mapping

from clusterproof.checker.repository.environments import rank
from clusterproof.checker.repository.own_workloads import has_own_workloads
from clusterproof.checker.repository.units import Rendered
from clusterproof.checker.repository.variants import WORKLOADS
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.resources import Resource, ref_to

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


def clusters_of(units: Iterable[Rendered], known: Mapping[str, str]) -> dict[str, str]:
    """The cluster of each destination that has something to check, production first; none without workloads.

    known: the result for another version, by the `marks_of` its units. A destination may have been respelled since.
    """
    found = grouped((each.destination, each) for each in units if each.destination)
    busy = sorted((each for each, own in found.items() if has_own_workloads(own)), key=rank)
    clusters = {each: each for each in busy}
    names, urls = ([e for e in busy if e != LOCAL and ("://" in e) is is_url] for is_url in (False, True))
    # To part one cluster would hide the flaws that span its two spellings.
    if len(names) == len(urls) == 1 and _workloads(found[names[0]]).isdisjoint(_workloads(found[urls[0]])):
        clusters[urls[0]] = names[0]
    # A cluster without workloads may still get invalid objects.
    whole = (each for each, own in found.items() if busy and not any(unit.omitted for unit in own))
    clusters |= {each: each for each in whole if not any(may_be_the_same(each, other) for other in busy)}
    marks = {each: [mark for unit in found[each] for mark in marks_of(unit) if mark in known] for each in clusters}
    return {each: known[marks[each][0]] if marks[each] else cluster for each, cluster in clusters.items()}


def marks_of(unit: Rendered) -> tuple[str, str]:
    """What tells the cluster of a unit in another version: its destination, or else its own name."""
    return unit.destination, f"{unit.unit.kind} {unit.unit.namespace}/{unit.unit.name}"


def _workloads(units: Iterable[Rendered]) -> set[Ref]:
    return {ref_to(each) for unit in units for each in unit.resources if each.kind in WORKLOADS}


def may_be_the_same(one: str, other: str) -> bool:
    """Whether two destinations may be one cluster, because Argo CD knows each cluster by a name and by a URL."""
    return one == other or LOCAL in (one, other) or ("://" in one) != ("://" in other)
