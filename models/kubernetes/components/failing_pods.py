"""Pods that never run: because of their spec, or for a reason that only a real cluster has shown to a drill.

For the latter, nobody knows whether a replacement would work. So the pod that replaces a failing one fails too.
"""

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.decisions.failing_starts import STARTUP_SECONDS, EarlyKill, early_kill
from clusterproof.models.kubernetes.decisions.ports import refused_probes
from clusterproof.models.kubernetes.state import Cluster, ContainerState, Pod, PodPhase
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope, config_maps_read


def crash_loop(scope: ClusterScope, spec: PodSpec) -> EarlyKill | None:
    """The probe that kills the containers of a pod after each start. They count as exited, so a cluster can rest.

    The default startup time is a guess, so it kills nothing.
    """
    if not scope.starts_may_fail or spec.restart_policy != "Always":
        return None
    return early_kill(spec, None if scope.startup_seconds == STARTUP_SECONDS else scope.startup_seconds)


def refusable_probes(scope: ClusterScope, namespace: str, spec: PodSpec) -> list[str]:
    """The startup and liveness probes whose port is closed with some version of a ConfigMap."""
    versions = ([v] for m in config_maps_read(spec, namespace) for v in scope.config_maps.get(m, ()))
    found = (probe for read in ([], *versions) for each in long_running(spec) for probe in refused_probes(each, read))
    return sorted(set(found))


def probes_on_closed_ports(c: Cluster, p: PodId, pod: Pod) -> list[str]:
    """The probes that would kill the containers of a pod if they started now."""
    spec = c.scope.template(p, pod.owner).spec
    if not c.scope.starts_may_fail or spec.restart_policy != "Always":
        return []
    if not refusable_probes(c.scope, c.scope.namespace(p, pod.owner), spec):  # so most pods read no ConfigMap here
        return []
    versions = [c.config_maps[m].version for m in c.scope.config_maps_of(p, pod.owner)]
    contents = c.scope.contents(p, pod.owner, versions) if all(versions) else ()
    return [probe for each in long_running(spec) for probe in refused_probes(each, contents)]


def is_killed_after_each_start(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether a probe comes too early for the containers of a pod, or asks a closed port."""
    return bool(crash_loop(c.scope, c.scope.template(p, pod.owner).spec) or probes_on_closed_ports(c, p, pod))


def never_starts(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether a new pod gets no container, for example because its image is gone."""
    if c.scope.starts_may_fail and c.scope.template(p, pod.owner).spec.forbidden_root:
        return True
    workload = c.scope.failing_workload_of.get(p)
    if workload is None:
        return False
    failing = c.failing[workload]
    is_new = failing.new_pods and (pod.owner is None or pod.owner != failing.spared)
    return pod.phase is PodPhase.PENDING and (is_new or _is_broken(c, p))


def stays_down(c: Cluster, p: PodId) -> bool:
    """Whether the containers of a pod do not run: it is broken, or too few other pods of its workload are down."""
    workload = c.scope.failing_workload_of.get(p)
    if workload is None or p in c.scope.existing_pods:
        return _is_broken(c, p)
    others = (q for q in c.scope.pods_of_workload(workload) if q != p)
    return sum(_is_down(c, q) for q in others) < c.failing[workload].pods


def _is_down(c: Cluster, p: PodId) -> bool:
    container, pod = c.containers.get(p), c.pods.get(p)
    has_exited = container is not None and container.state is ContainerState.EXITED
    return pod is not None and not pod.deleting and (has_exited or _is_broken(c, p))


def _is_broken(c: Cluster, p: PodId) -> bool:
    return p in c.scope.existing_pods and c.scope.existing_pods[p].pod.is_broken
