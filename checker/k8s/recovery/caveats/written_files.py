"""The caveats about the files that pods write. In the model, a pod starts whatever its volumes hold."""

from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.assumed_storage import claims_used, storage_of
from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.recovery.caveats.simplifications import Cover, Simplification
from clusterproof.checker.k8s.recovery.plan import WorkloadGroup
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.limits import Limit
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import ANNOTATION
from clusterproof.models.kubernetes.api.operators import MAY_RUN_TWICE
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.storage import allows_several_nodes
from clusterproof.models.kubernetes.decisions.percent import max_unavailable
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports
from clusterproof.models.kubernetes.explain.catalogue.target import Twice
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    replicas_of,
    template_of,
    with_pod_spec,
    workloads_of,
)
from clusterproof.wording import series

_PIN = "A nodeSelector keeps the pods with their data, but they are then down while that node is away."
_DECLARE = (
    f'If it locks them, annotate it with {ANNOTATION}: "lock: readiness". '
    f'If two pods are safe, annotate it with {MAY_RUN_TWICE}: "true".'
)


def records_of_files(whole: WholeCluster, group: WorkloadGroup) -> Iterator[Simplification]:
    """The records for data that may stay behind on a node, and for files that two pods of a rollout use at once."""
    for workload in workloads_of(group.inputs.applied[0]):
        spec, name = template_of(workload).spec, full_name(workload)
        if isinstance(workload, api.DaemonSet | api.Pod) or not replicas_of(workload):  # these have no pod that moves
            continue
        if not (spec.written_host_folders or spec.written_claims):
            continue
        folders = _host_folders(workload, group.inputs)
        replacing = tuple(e for e in group.questions if not e.effects.keeps_pods and e.workload in ("", name))
        if replacing and folders and _can_move(workload, group.inputs):
            limit = Limit(LimitKind.HOST_FOLDER, name, series(folders), advice=_PIN)
            yield Simplification(cover=Cover.NOTHING, limit=limit, rows=(*group.needing([name]),), questions=replacing)
        rollouts = tuple(each for each in replacing if each.workload == name)
        if rollouts and (shared := _of_two_pods(whole, group.inputs, workload, folders)):
            yield Simplification(cover=Cover.NOTHING, limit=shared, rows=(name,), questions=rollouts)


def _host_folders(workload: Workload, inputs: Inputs) -> list[str]:
    """The folders of its node to which it writes data, directly or through a claim."""
    manifests, folders = inputs.applied[0], [*template_of(workload).spec.written_host_folders]
    if given := {str(Ref.to(each)): each.host_folder for each in manifests.persistent_volumes if each.host_folder}:
        volumes = storage_of(_with_written_claims(workload), manifests, inputs.topology).volumes
        folders += (folder for name, folder in given.items() if name in volumes)
    return [*dict.fromkeys(folders)]


def _with_written_claims(workload: Workload) -> Workload:
    """The workload without the claims that it only reads."""
    spec = template_of(workload).spec
    if isinstance(workload, api.StatefulSet):
        templates = (each for each in workload.volume_claim_templates if each.metadata.name in spec.written_claims)
        workload = attrs.evolve(workload, volume_claim_templates=tuple(templates))
    return with_pod_spec(workload, claims=tuple(each for each in spec.claims if each in spec.written_claims))


def _can_move(workload: Workload, inputs: Inputs) -> bool:
    """Whether neither its own rules nor a volume keep a pod on one node."""
    spec = template_of(workload).spec
    nodes = {
        each.name for each in inputs.topology.nodes if spec.node_name in (None, each.name) and may_run_on(spec, each)
    }
    storage = storage_of(workload, inputs.applied[0], inputs.topology)
    for claim in storage.claims.values():
        possible = (storage.volumes[each] for each in claim.volumes)
        if claim.volumes and all(each.reach == "node" or len(nodes.intersection(each.nodes)) < 2 for each in possible):
            return False
    return len(nodes) > 1


def _of_two_pods(whole: WholeCluster, inputs: Inputs, workload: Workload, folders: list[str]) -> Limit | None:
    """The limit for a single pod that stops only once its successor is ready, although both write the same files.

    A search refutes the rollout if the successor cannot mount the claim, and the limit then plays no part.
    """
    if not isinstance(workload, api.Deployment) or workload.replicas != 1 or workload.strategy == "Recreate":
        return None
    if max_unavailable(workload.strategy, 1, workload.max_surge, workload.max_unavailable):
        return None
    claims = claims_used(_with_written_claims(workload), inputs.applied[0])
    places = [f"the claim {each.metadata.name}" for each in claims if not allows_several_nodes(each.access_modes)]
    if not (places or _repels_its_successor(workload)):
        places = [f"the hostPath {each}" for each in folders]
    name = full_name(workload)
    if not places or ((target := whole.targets(name)) and target.twice.answer is Twice.YES):
        return None
    remedy = "A plain canary with maxSurge: 0" if isinstance(workload, api.Rollout) else "The strategy Recreate"
    advice = f"A lock may hang the rollout. {remedy} stops the old pod first, but each rollout is then an outage."
    return Limit(LimitKind.SAME_FILES, name, series(places), advice=advice, annotation_advice=_DECLARE)


def _repels_its_successor(workload: api.Deployment) -> bool:
    """Whether the new pod is certain to get another node, and so another folder."""
    spec, labels = workload.template.spec, workload.template.labels
    own = (each for each in spec.required_pod_anti_affinity if not (each.match_label_keys or each.namespaces))
    return any(host_ports(spec)) or any(e.label_selector and matches(e.label_selector, labels) for e in own)
