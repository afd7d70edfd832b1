"""What each pod waits for at the end of a run that never recovers, and why old pods stay."""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence

import attrs

from clusterproof.checker.results.outage import Moment, PodCell, PodStatus
from clusterproof.checker.search.outages.involved import quota_holders
from clusterproof.checker.search.outages.snapshots import Snapshot, status_of
from clusterproof.models.kubernetes.components import (
    apiserver,
    daemonset_controller,
    deployment_controller,
    statefulset_controller,
)
from clusterproof.models.kubernetes.decisions.percent import max_unavailable
from clusterproof.models.kubernetes.explain.diagnosis.admission import refusals
from clusterproof.models.kubernetes.explain.diagnosis.diagnose import workloads_held_up
from clusterproof.models.kubernetes.explain.diagnosis.drains import drains_blocked
from clusterproof.models.kubernetes.explain.diagnosis.waits import pods_without_dependencies
from clusterproof.models.kubernetes.explain.diagnosis.workloads import workload_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, PodId, StatefulSetId, pod_name
from clusterproof.wording import limited

MAX_CAUSES = 3
_POD = re.compile(r"(?<![\w/.-])(?:Pod/)?([\w/#-]+)")
_ON_DELETE = "OnDelete replaces it only when somebody deletes it"


def refused_lanes(now: Snapshot, watched: Collection[PodId]) -> dict[str, str]:
    """By each refusal of a watched pod, the name of a lane for that pod, which does not exist."""
    lanes = {}
    for line, p, owner in refusals(now.state):
        if p in watched and (workload := workload_of(now.state.scope, p, owner)):
            lanes[_with_lane_names(line, now)] = f"new pod of {workload.name.rpartition('/')[2]}"
    return lanes


def for_ever(
    moment: Moment, lanes: Sequence[str], endless: Sequence[Snapshot], watched: Collection[PodId] = ()
) -> Moment:
    """The last moment, with each cause beside its pod.

    endless: the last snapshot, or those of the loop. watched: the pods whose refusals are explained in the lanes.
    """
    causes: dict[str | None, list[str]] = {}
    for now in endless:
        refused = {text: lane for text, lane in refused_lanes(now, watched).items() if lane in lanes}
        for name, text in (*_causes(now), *_holders(now, watched)):
            known = causes.setdefault(name or refused.get(text), [])
            if text not in known:
                known.append(text)
    texts = {name: "; ".join(limited(each, MAX_CAUSES)) for name, each in causes.items()}
    pods = []
    first: dict[str, str] = {}
    for name, cell in zip(lanes, moment.pods, strict=True):
        cause = texts.get(name, "")
        if cause and first.setdefault(cause, name) != name:
            cause = f"the same as for {first[cause]}"
        pods.append(attrs.evolve(cell, cause=cause))
    return attrs.evolve(moment, pods=tuple(pods), cause=texts.get(None, ""), is_for_ever=True)


def causes_in(c: Cluster) -> list[tuple[str, str]]:
    """The causes in a state that does not recover, each with the name of its pod; empty if it is about none."""
    names = {p: pod_name(p) for p in c.pods}
    cells = {name: PodCell(status=status_of(c, p)) for p, name in names.items()}
    now = Snapshot(step=None, seconds=0, state=c, names=names, pods=cells, is_down=True)
    return [*dict.fromkeys((name or "", text) for name, text in _causes(now))]


def _with_lane_names(sentence: str, now: Snapshot) -> str:
    return _POD.sub(lambda word: now.names.get(PodId(word[1]), word[0]), sentence).rstrip(".")


def _holders(now: Snapshot, watched: Collection[PodId]) -> Iterator[tuple[str, str]]:
    return ((now.names[p], f"it holds a part of ResourceQuota/{q}") for p, q in quota_holders(now.state, watched))


def _causes(now: Snapshot) -> Iterator[tuple[str | None, str]]:
    """Each cause with the lane of its pod; None if it is about no single pod."""
    c = now.state
    needs = (each for p in now.names for each in pods_without_dependencies(c, [p]))  # else one pod stands for all
    for diagnosis in (*workloads_held_up(c), *drains_blocked(c), *needs):
        pods = {p: name for p, name in now.names.items() if p in diagnosis.about}
        for sentence in diagnosis.happened:
            text = _with_lane_names(sentence, now)
            yield from ((name, text) for name in (pods.values() if diagnosis.about else [None]))
    for p, name in now.names.items():
        if apiserver.is_serving(c) and now.pods[name].status is PodStatus.READY and (rule := _why_it_stays(c, p)):
            yield name, f"the old version stays: {rule}"


def _why_it_stays(c: Cluster, p: PodId) -> str:
    """The rule that keeps a rollout from deleting a ready pod; empty if the pod is up to date, or no rule does."""
    owner = c.pods[p].owner
    for d in c.deployments:
        if p in c.scope.pods_of_deployment[d] and owner != deployment_controller.new_replica_set_of(c, d):
            return _rule_of_deployment(c, d)
    for name, daemon_set in c.daemon_sets.items():
        if p in c.scope.daemon_sets[name].all_pods and owner != daemon_set.template:
            return _rule_of_daemon_set(c, name, p)
    for s, stateful_set in c.stateful_sets.items():
        if p in c.scope.stateful_sets[s].all_pods and owner != stateful_set.template:
            return _rule_of_stateful_set(c, s)
    return ""


def _available(c: Cluster, pods: Iterable[PodId]) -> list[PodId]:
    """The pods that a controller counts as ready."""
    return [p for p in pods if p in c.pods and c.pods[p].ready and not c.pods[p].deleting]


def _rule_of_deployment(c: Cluster, d: DeploymentId) -> str:
    spec, replicas = deployment_controller.manifest_of(c, d), c.deployments[d].replicas
    if spec.paused:
        return "the Deployment is paused"
    spare = max_unavailable(spec.strategy, replicas, spec.max_surge, spec.max_unavailable)
    if spec.strategy != "RollingUpdate" or len(_available(c, c.scope.pods_of_deployment[d])) > replicas - spare:
        return ""
    return f"maxUnavailable: {spec.max_unavailable} lets {spare} of {replicas} go before a new pod is ready"


def _rule_of_daemon_set(c: Cluster, name: DaemonSetId, p: PodId) -> str:
    spec, of_nodes = daemonset_controller.manifest_of(c, name), c.scope.daemon_sets[name].pods.values()
    if spec.strategy == "OnDelete":
        return _ON_DELETE
    if str(spec.max_surge) in ("0", "0%"):
        if all(_available(c, pods) for pods in of_nodes):
            return ""
        return f"with maxUnavailable: {spec.max_unavailable}, it waits until the other pods are ready"
    if any(p in pods and {*_available(c, pods)} - {p} for pods in of_nodes):
        return ""
    return f"with maxSurge: {spec.max_surge}, it goes only when a new pod is ready on its node"


def _rule_of_stateful_set(c: Cluster, s: StatefulSetId) -> str:
    spec = statefulset_controller.manifest_of(c, s)
    if spec.strategy == "OnDelete":
        return _ON_DELETE
    if spec.strategy == "Recreate":
        return ""
    rule = "a StatefulSet replaces the next pod only when the others are ready"
    if spec.partition:
        return f"{rule}, and none below partition: {spec.partition}"
    return rule if len(_available(c, c.scope.stateful_sets[s].all_pods)) < c.stateful_sets[s].replicas else ""
