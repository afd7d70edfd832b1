"""The facts that the drill invents for one input: the access mode of a missing claim, and the labels of assumed nodes.

A drill gives each of them its most harmless value, so that no finding depends on one. `with_feared` then tries
the likely value, and what gets worse becomes a question.
"""

from collections.abc import Collection

from clusterproof.checker.k8s.cluster.facts.storage import claims_of
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import asked_keys
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.storage import PersistentVolumeClaim
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.setup.constants.storage import claims_given
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of, workloads_of
from clusterproof.models.kubernetes.state.names import ClaimId

LABEL = "label"


@frozen(kw_only=True)
class Invented:
    """The invented facts of a cluster."""

    claims: Collection[Ref] = ()
    """The claims that pods use and no manifest has."""
    labels: frozenset[str] = frozenset()
    """The keys of the invented node labels that differ between the workers."""

    def of(self, workload: Workload) -> list[Ref]:
        """The claims and labels among them that a workload uses."""
        labels = sorted(self.labels & asked_keys(template_of(workload).spec))
        return [*(each for each in claims_of(workload) if each in self.claims), *(Ref(LABEL, key) for key in labels)]

    @property
    def shared_claims(self) -> tuple[PersistentVolumeClaim, ...]:
        """Manifests for the claims, which let any number of nodes mount them."""
        return tuple(
            PersistentVolumeClaim(
                metadata=api.ObjectMeta(name=each.name, namespace=each.namespace),
                access_modes=("ReadWriteMany",),
                is_invented=True,
                source=api.Source(file="", line=0),
            )
            for each in self.claims
        )


def missing_claims(manifests: api.Manifests) -> list[Ref]:
    """The claims that pods use, and that neither a manifest nor a StatefulSet creates."""
    used = {ClaimId(c.qualified_name): c for each in workloads_of(manifests) for c in claims_of(each)}
    given = claims_given([manifests], used)
    return [claim for name, claim in used.items() if name not in given]


def invented_facts(manifests: api.Manifests, given: api.Topology, labelled: api.Topology) -> Invented:
    """The facts that were invented for some manifests. labelled: the given nodes, with the labels that pods ask for."""
    pairs = {pair for node in labelled.nodes for pair in node.labels.items()}
    pairs -= {pair for node in given.nodes for pair in node.labels.items()}
    keys = [key for key, _ in pairs if key not in (HOSTNAME, ZONE)]
    can_share = given.default_storage != ("local disk",)
    return Invented(
        claims=missing_claims(manifests) if can_share else (), labels=frozenset(k for k in keys if keys.count(k) > 1)
    )
