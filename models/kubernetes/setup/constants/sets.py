"""StatefulSets and DaemonSets of a scope: their revisions, and their possible pods."""

from collections.abc import Iterable, Mapping, Sequence

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.daemonset import (
    add_or_update_daemon_pod_tolerations,
    node_should_run_daemon_pod,
    replace_daemon_set_pod_node_name_node_affinity,
)
from clusterproof.models.kubernetes.decisions.daemonset_update import allows_surge
from clusterproof.models.kubernetes.decisions.statefulset import claims_of_pod, identity_labels
from clusterproof.models.kubernetes.setup.constants.documents import versions_of
from clusterproof.models.kubernetes.setup.constants.existing_pods import ByWorkload, ordinals_by_pod
from clusterproof.models.kubernetes.setup.constants.pod_templates import admitted, pod_names, revisions_of
from clusterproof.models.kubernetes.state.names import (
    ControllerRevisionId,
    DaemonSetId,
    NodeId,
    Ordinal,
    PodId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.workload_scopes import (
    ControllerRevisionScope,
    DaemonSetScope,
    StatefulSetScope,
)

PODS_PER_ORDINAL = 2
"""The number of pod ids for each ordinal: one for the current pod, and one for a deleted pod that is referenced."""


def with_sets(
    scope: ClusterScope, applied: Sequence[api.Manifests], scaled: Mapping[tuple[str, str], int], existing: ByWorkload
) -> ClusterScope:
    """The scope with the StatefulSets and DaemonSets of manifests that are applied one after the other.

    scaled: the largest size that an autoscaler may choose, by kind and name.
    """
    stateful_sets: dict[StatefulSetId, StatefulSetScope] = {}
    daemon_sets: dict[DaemonSetId, DaemonSetScope] = {}
    revisions: dict[ControllerRevisionId, ControllerRevisionScope] = {}
    for name, versions in versions_of(each for m in applied for each in m.stateful_sets).items():
        s = StatefulSetId(name)
        sizes, rollouts = scope.user.stateful_set_scales.get(s, ()), scope.user.stateful_set_rollouts.get(s, 0)
        pods = _pods_of_ordinals(s, versions, (*sizes, scaled.get(("StatefulSet", s), 0)))
        for p, n in ordinals_by_pod(existing.get(f"StatefulSet/{s}", {}), versions[0].metadata.name, pods).items():
            later = (PodId(f"{q}#{PODS_PER_ORDINAL + 1}") if q == p else q for q in pods.get(Ordinal(n), ()))
            pods[Ordinal(n)] = (*sorted(later), p)
        ids, written = _revisions(f"StatefulSet/{s}", versions, rollouts)
        revisions |= {r: _stateful_revision(s, versions, template, pods) for r, template in written.items()}
        stateful_sets[s] = StatefulSetScope(manifests=tuple(versions), revisions=ids, pods=pods)
    for name, daemon_versions in versions_of(each for m in applied for each in m.daemon_sets).items():
        d = DaemonSetId(name)
        pods_of_node = _pods_of_nodes(d, daemon_versions, scope.nodes)
        for p, each in existing.get(f"DaemonSet/{d}", {}).items():
            pods_of_node[NodeId(each.status.node)] = (*pods_of_node.get(NodeId(each.status.node), ()), p)
        ids, written = _revisions(f"DaemonSet/{d}", daemon_versions, scope.user.daemon_set_rollouts.get(d, 0))
        revisions |= {r: _daemon_revision(d, daemon_versions, each, pods_of_node) for r, each in written.items()}
        daemon_sets[d] = DaemonSetScope(manifests=tuple(daemon_versions), revisions=ids, pods=pods_of_node)
    return attrs.evolve(scope, stateful_sets=stateful_sets, daemon_sets=daemon_sets, controller_revisions=revisions)


def _revisions(
    owner: str, versions: Sequence[api.StatefulSet | api.DaemonSet], rollouts: int
) -> tuple[tuple[ControllerRevisionId, ...], dict[ControllerRevisionId, api.PodTemplate]]:
    """The revision for each manifest and each rollout of a set, and the template of each revision."""
    templates, numbers = revisions_of((each.template for each in versions), rollouts)
    ids = [ControllerRevisionId(f"{owner}@{number + 1}") for number in range(len(templates))]
    return tuple(ids[number] for number in numbers), dict(zip(ids, templates, strict=True))


# ---------------------------------------------------------------- StatefulSets


def ordinals_of(versions: Iterable[api.StatefulSet], sizes: Iterable[int]) -> tuple[Ordinal, ...]:
    """All ordinals that a StatefulSet may have, for all its versions and sizes."""
    largest = max(sizes, default=0)
    found = {n for v in versions for n in range(v.start, v.start + max(v.replicas, largest))}
    return tuple(map(Ordinal, sorted(found)))


def _pods_of_ordinals(
    s: StatefulSetId, versions: Sequence[api.StatefulSet], sizes: Iterable[int]
) -> dict[Ordinal, tuple[PodId, ...]]:
    again = [""] + [f"#{number}" for number in range(2, PODS_PER_ORDINAL + 1)]
    return {n: tuple(PodId(f"{s}-{n}{suffix}") for suffix in again) for n in ordinals_of(versions, sizes)}


def _stateful_revision(
    s: StatefulSetId,
    versions: Sequence[api.StatefulSet],
    template: api.PodTemplate,
    pods: Mapping[Ordinal, tuple[PodId, ...]],
) -> ControllerRevisionScope:
    made: dict[PodId, api.PodTemplate] = {}
    for ordinal, pool in pods.items():
        name = f"{versions[0].metadata.name}-{ordinal}"
        claims = claims_of_pod(versions[0].volume_claim_templates, name)
        spec = attrs.evolve(template.spec, claims=(*template.spec.claims, *claims))
        labels = {**template.labels, **identity_labels(versions[0].metadata.name, ordinal)}
        made |= dict.fromkeys(pool, admitted(attrs.evolve(template, labels=labels, spec=spec)))
    return ControllerRevisionScope(
        kind="StatefulSet",
        owner=s,
        written=template,
        template=admitted(template),
        templates=made,
        namespace=versions[0].metadata.namespace,
        min_ready_seconds=versions[-1].min_ready_seconds,
    )


# ---------------------------------------------------------------- DaemonSets


def pods_per_node(daemon_set: api.DaemonSet) -> int:
    """How many names a DaemonSet has for its pods on one node: twice as many as there may be at a time."""
    return 4 if allows_surge(daemon_set.max_surge) else 2


def _daemon_template(template: api.PodTemplate) -> api.PodTemplate:
    return admitted(attrs.evolve(template, spec=add_or_update_daemon_pod_tolerations(template.spec)))


def _pods_of_nodes(
    d: DaemonSetId, versions: Sequence[api.DaemonSet], nodes: Mapping[NodeId, api.NodeSpec]
) -> dict[NodeId, tuple[PodId, ...]]:
    """The pods for each node on which some version may run."""
    specs = [_daemon_template(v.template).spec for v in versions]
    names = max(map(pods_per_node, versions))
    return {
        n: pod_names(f"{d}-{n}", names)
        for n, node in nodes.items()
        if any(node_should_run_daemon_pod(spec, node, node.taints)[0] for spec in specs)
    }


def _daemon_revision(
    d: DaemonSetId,
    versions: Sequence[api.DaemonSet],
    template: api.PodTemplate,
    pods: Mapping[NodeId, tuple[PodId, ...]],
) -> ControllerRevisionScope:
    tolerant = _daemon_template(template)
    made: dict[PodId, api.PodTemplate] = {}
    for n, pool in pods.items():
        pinned = replace_daemon_set_pod_node_name_node_affinity(tolerant.spec, n)
        made |= dict.fromkeys(pool, attrs.evolve(tolerant, spec=pinned))
    return ControllerRevisionScope(
        kind="DaemonSet",
        owner=d,
        written=template,
        template=tolerant,
        templates=made,
        namespace=versions[0].metadata.namespace,
        min_ready_seconds=versions[-1].min_ready_seconds,
    )
