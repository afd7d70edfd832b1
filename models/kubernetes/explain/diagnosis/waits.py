"""Pods that wait for something that they need: a Service, a quorum, the API server or a lock."""

from collections.abc import Iterable, Iterator, Mapping

from attrs import evolve

from clusterproof.groups import reachable
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER, Effect, Need
from clusterproof.models.kubernetes.components import locks
from clusterproof.models.kubernetes.components.needs import unavailable
from clusterproof.models.kubernetes.decisions.probes import PROBE_KINDS
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.catalogue.starts import start_in_parallel
from clusterproof.models.kubernetes.explain.catalogue.target import Target, Targets, no_targets
from clusterproof.models.kubernetes.explain.catalogue.waits import do_without, list_unready_pods, release_lock_first
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.references import wrong_references
from clusterproof.models.kubernetes.explain.diagnosis.workloads import (
    about_pod,
    advice,
    pods_text,
    workload_of,
    workloads_with,
)
from clusterproof.models.kubernetes.state import Cluster, Container, ContainerState
from clusterproof.models.kubernetes.state.names import NeededId, PodId, WorkloadId
from clusterproof.system import Diagnosis

_SYMPTOMS: Mapping[Effect, str] = {
    "startup": "fails its startup probe",
    "liveness": "fails its liveness probe",
    "readiness": "fails its readiness probe",
    "init-waits": "waits in an init container",
    "init-fails": "fails in an init container",
    "exits": "exits on startup",
    "requests": "answers no requests",
}
_IN_ORDER = "With OrderedReady, the next pod is created only when this pod is ready."


def pods_without_locks(c: Cluster, targets: Targets = no_targets) -> Iterator[Diagnosis]:
    """A diagnosis for every standby that a controller waits for. Other standbys are as they should be."""
    reported: set[str | None] = set()
    for p, pod in c.pods.items():
        holder = locks.holder(c, p)
        if holder is None or holder not in c.pods or not locks.is_standby(c, p) or pod.owner in reported:
            continue
        target = _target_of(c, p, targets)
        waits = f"is not ready while {f'pod {holder}' if c.scope.has_trace else 'another pod'} holds the lock."
        if _holds_up_its_set(c, p):
            fixes = (start_in_parallel(target), release_lock_first(target)) if target else ()
            yield about_pod(c, p, codes.DEPENDENCY_CYCLE, f"{waits} {_IN_ORDER}", advice(*fixes))
        elif _is_rolling_out(c, p):
            happened = f"{waits} The rollout continues only when more pods are ready."
            fix = release_lock_first(target) if target else None
            yield about_pod(c, p, codes.DEPENDENCY_CYCLE, happened, advice(fix))
        reported.add(pod.owner)


def _is_rolling_out(c: Cluster, p: PodId) -> bool:
    """Whether the workload of a standby has two templates. An ordered StatefulSet does not even begin beside one."""
    own = [p, *c.scope.lock_rivals[p]]
    wanted = (each.template for s, each in c.stateful_sets.items() if p in c.scope.stateful_sets[s].all_pods)
    return len({*wanted, *(c.pods[each].owner for each in own if each in c.pods)}) > 1


def pods_without_dependencies(
    c: Cluster, pods: Iterable[PodId] | None = None, targets: Targets = no_targets
) -> Iterator[Diagnosis]:
    """A diagnosis for every workload that an unavailable dependency affects. pods: None for all pods."""
    reported: set[tuple[str | None, Need]] = set()
    for p in c.pods if pods is None else pods:
        for need in unmet_needs(c, p):
            if (c.pods[p].owner, need) not in reported:
                reported.add((c.pods[p].owner, need))
                cycle, fixes = _cycle(c, p, need, targets)
                happened = f"{_SYMPTOMS[need.effect]}, because it needs {_what(need)}.{cycle}"
                code = _code(c, p, need, is_cycle=bool(cycle))
                found = about_pod(c, p, code, happened, advice(*fixes) or _change(need))
                yield _with_its_grounds(found, c, need)


def _with_its_grounds(found: Diagnosis, c: Cluster, need: Need) -> Diagnosis:
    """Add the workloads that a need waits for, and the guess by which their Service may lead to a closed port."""
    needed = c.scope.needed.get(NeededId(need.target))
    if needed is None:
        return found
    closed = [*wrong_references(c, needed.service)] if needed.service else []
    involved = (*workloads_with(c, needed.pods), *(name for each in closed for name in each.involved))
    return evolve(found, guesses=tuple(guess for each in closed for guess in each.guesses), involved=involved)


def _code(c: Cluster, p: PodId, need: Need, *, is_cycle: bool) -> str | None:
    """The cause of an unmet need. Without a cycle, it is whatever keeps the other pods from answering."""
    if need.target == API_SERVER:
        return codes.NEEDS_API_SERVER
    if not is_cycle:
        return None
    needed = c.scope.needed[NeededId(need.target)]
    waits_for_peers = p in needed.pods and needed.least > 1 and _holds_up_its_set(c, p)
    return codes.ORDERED_START if waits_for_peers else codes.DEPENDENCY_CYCLE


def unmet_needs(c: Cluster, p: PodId) -> list[Need]:
    """The needs that hold up the containers of a pod now."""
    pod, container = c.pods.get(p), c.containers.get(p)
    if pod is None or container is None or pod.deleting:
        return []
    spec = c.scope.template(p, pod.owner).spec
    affecting = (need for need in spec.needs if need.effect != "lock" and _is_affected(container, need))
    return [need for need in affecting if need.target in unavailable(c, p, spec, need.effect, need.container)]


def _cycle(c: Cluster, p: PodId, need: Need, targets: Targets) -> tuple[str, list[Fix | None]]:
    """The sentences on how a need leads back to its pod, and the fixes to make together; none without a cycle."""
    needed = c.scope.needed.get(NeededId(need.target))
    if needed is None:
        return "", []
    words, fixes, target = "", list[Fix | None](), _target_of(c, p, targets)
    if p in needed.pods and need.effect in PROBE_KINDS:
        if needed.service:
            words += " That Service lists only ready pods."
            fixes.append(list_unready_pods(c.scope.services[needed.service]))
        if needed.least > 1 and _holds_up_its_set(c, p):
            words += f" {_IN_ORDER}"
            fixes.append(start_in_parallel(target) if target else None)
        return words, fixes
    awaited = {each: _awaited_pods(c, each) for each in c.pods}
    cycle = [each for each in sorted(reachable(awaited, p)) if p in reachable(awaited, each)]
    if waiting := [each for each in cycle if each in needed.pods]:
        words = f" That dependency is available only when {pods_text(c, waiting[:1])} is ready."
        if c.pods[cycle[0]].owner == c.pods[p].owner:  # one change breaks a cycle
            fixes.append(do_without(target, need) if target else None)
    return words, fixes


def _awaited_pods(c: Cluster, p: PodId) -> list[PodId]:
    needed = (c.scope.needed.get(NeededId(need.target)) for need in unmet_needs(c, p))
    return [other for each in needed if each for other in each.pods]


def _holds_up_its_set(c: Cluster, p: PodId) -> bool:
    """Whether an unready pod is of a StatefulSet that lacks pods, and creates them in order."""
    workload = workload_of(c.scope, p, c.pods[p].owner)
    if workload is None or not isinstance(manifest := workload.manifest, api.StatefulSet):
        return False
    existing = sum(each in c.pods for each in c.scope.pods_of_workload(WorkloadId(workload.name)))
    return manifest.pod_management_policy == "OrderedReady" and existing < manifest.replicas


def _target_of(c: Cluster, p: PodId, targets: Targets) -> Target | None:
    workload = workload_of(c.scope, p, c.pods[p].owner)
    return targets(workload.name) if workload else None


def _is_affected(container: Container, need: Need) -> bool:
    return container.state is not ContainerState.RUNNING or need.effect in (*container.silent, "requests")


def _what(need: Need) -> str:
    if need.target == API_SERVER:
        return "the API server"
    return need.target if need.target.startswith("Service/") else f"{need.pods} running pods"


def _change(need: Need) -> str:
    if need.effect == "requests":
        return "Make the application answer from a cache while the API server is unavailable."
    if need.effect == "liveness" or (need.target == API_SERVER and need.effect in PROBE_KINDS):
        return f"Make the {need.effect}Probe check only the container itself, and not {_what(need)}."
    return ""
