"""The limits for what a preset makes up although the manifests ask for something else."""

from collections.abc import Collection, Iterator

from clusterproof.checker.k8s.cluster.facts.storage import CLAIM, claims_of
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import pod_requirements
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.limits import Limit
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.topology import CONTROL_PLANE_LABELS
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, template_of, workloads_of

GIVE_NODES = "To check your own nodes, add --nodes FILE."
GIVE_WORKERS = "To check your own number of worker nodes, add --workers N."


def limits_of_labels(manifests: api.Manifests, topology: api.Topology, shunned: Collection[str]) -> Iterator[Limit]:
    """The rules of pods that mean less on assumed nodes. shunned: the labels that were taken out of all rules."""
    index = WorkloadIndex(each for each in workloads_of(manifests) if replicas_of(each) != 0)
    present = {key for node in topology.nodes for key in node.labels}
    for workload in index.workloads:
        spec, assumed = template_of(workload).spec, list[str]()
        for key, _ in pod_requirements(spec):
            if key in CONTROL_PLANE_LABELS:
                assumed.append(f"run on worker nodes, although it requires a node with the label {key}")
            elif key in shunned:
                assumed.append(f"run on any worker node, although it requires a node with the label {key}")
        for term in spec.required_pod_anti_affinity:
            if term.topology_key not in present and index.matched_by(workload, term):
                assumed.append(
                    f"run on nodes without the label {term.topology_key}, where its anti-affinity has no effect"
                )
        yield from (
            Limit(ModelLimitKind.UNMODELLED_PROGRAM, full_name(workload), e, advice=GIVE_NODES) for e in assumed
        )


def unread_claims(manifests: api.Manifests, missing: Collection[Ref]) -> list[Ref]:
    """Those of the missing claims that have a manifest with an error."""
    errors = [each for each in manifests.errors if each.kind == CLAIM]
    return [c for c in missing if any(e.name == c.name and e.namespace in ("", c.namespace) for e in errors)]


def limits_of_claims(manifests: api.Manifests, shared: Collection[Ref], unread: Collection[Ref]) -> Iterator[Limit]:
    """The workloads that mount a claim of which the model knows nothing. shared: those that no manifest has."""
    for workload in (each for each in workloads_of(manifests) if replicas_of(each) != 0):
        for claim in claims_of(workload):
            if claim in unread:
                detail = f"{claim}, which could not be read"
                yield Limit(
                    ModelLimitKind.UNMODELLED_INPUT,
                    full_name(workload),
                    detail,
                    advice="Correct the manifest of that claim.",
                )
            elif claim in shared:
                assumed = f"be able to mount {claim} on any number of nodes"
                advice = "To check its real access mode, add the manifest of that claim."
                yield Limit(ModelLimitKind.UNMODELLED_PROGRAM, full_name(workload), assumed, advice=advice)
