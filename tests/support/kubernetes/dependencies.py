"""Checks of workloads that need each other."""

from typing import Any

from support.kubernetes.clusters import manifests, topology

from clusterproof import System
from clusterproof.checker.k8s.cluster.facts.dependencies.checks import with_dependencies
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes.cluster import Scope, cluster_system
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.properties.catalogue import CATALOGUE


def inputs_of(*documents: str, switch: str = "on") -> Inputs:
    """Return the inputs of a check on one worker."""
    inputs = Inputs(applied=(manifests(*documents),), topology=topology(mapped=False))
    return with_dependencies(inputs, Request(settings={"dependencies": switch}))


def system_with_needs(*documents: str, switch: str = "on", named: str = "", **scope: Any) -> System[Cluster]:
    """Return a system without default faults, with the named property."""
    inputs, properties = inputs_of(*documents, switch=switch), CATALOGUE.get(named, ())
    return cluster_system(
        inputs.applied, inputs.topology, Scope(default_faults=False, **scope), properties=properties, remember=remember
    )[0]
