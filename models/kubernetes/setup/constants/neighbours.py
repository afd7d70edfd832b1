"""Finds the pods that the scheduler must consider when it places a pod. Skipping the others saves time."""

from collections import Counter
from collections.abc import Mapping, Sequence

from clusterproof.models.kubernetes.api import Labels, NodeSpec, PodSpec, PodTemplate
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.decisions.scheduler import depends_on_pods, static_feasible
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.models.kubernetes.state.scope import SchedulerChoice


def neighbours_of(
    possible_pods: Sequence[tuple[PodId, str, PodTemplate]],
    nodes: Sequence[NodeSpec],
    scheduler: SchedulerChoice,
    namespaces: Mapping[str, Labels],
    *,
    everyone: bool = False,
) -> dict[PodId, tuple[PodId, ...]]:
    """The pods that may influence each pod's filters or scores. This is all pods, or the pod has no entry.

    possible_pods: each pod with every template that it may have.
    namespaces: the labels of each namespace.
    everyone: whether to skip the analysis, which is slow in a large cluster, and give all pods for every pod.
    """
    pods = tuple(dict.fromkeys(p for p, _, _ in possible_pods))
    if everyone or any(_avoids_by_revision(template.spec) for _, _, template in possible_pods):
        return dict.fromkeys(pods, pods)
    placed = {
        id(t): PlacedPod(
            namespace=namespace, namespace_labels=namespaces.get(namespace, {}), labels=t.labels, spec=t.spec
        )
        for _, namespace, t in possible_pods
    }
    counts = Counter(id(template) for _, _, template in possible_pods)
    population = [(placed[key], count) for key, count in counts.items()]
    looks = {
        key: (scheduler == "highest-score" and has_a_choice(pod, nodes)) or depends_on_pods(pod, nodes, population)
        for key, pod in placed.items()
    }
    return {p: pods for p, _, template in possible_pods if looks[id(template)]}


def _avoids_by_revision(spec: PodSpec) -> bool:
    """Whether a pod keeps others away by a label such as pod-template-hash, which their templates lack."""
    selectors = filter(None, (term.label_selector for term in spec.required_pod_anti_affinity))
    keys = {key for each in selectors for key in (*each.match_labels, *(one.key for one in each.match_expressions))}
    return not keys.isdisjoint(REVISION_LABELS.values())


def has_a_choice(pod: PlacedPod, nodes: Sequence[NodeSpec]) -> bool:
    """Whether several nodes could ever be feasible for a pod, so that scores matter."""
    return sum(static_feasible(pod.spec, node) is None for node in nodes) > 1
