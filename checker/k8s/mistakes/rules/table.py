"""The table of the rules that need only one version of the manifests."""

from collections.abc import Sequence

from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, Rule, rules_in
from clusterproof.checker.k8s.mistakes.rules import (
    admission,
    certificates,
    cold_starts,
    cordons,
    deletions,
    order,
    policies,
    ports,
    reading,
    releases,
    resources,
    selectors,
    validation,
)

OF_ONE_VERSION: Sequence[Rule[ManifestFacts]] = rules_in(
    certificates,
    selectors,
    policies,
    validation,
    reading,
    resources,
    releases,
    ports,
    cold_starts,
    order,
    deletions,
    admission,
    cordons,
)
