"""The scripts for releases, changes, autoscalers and faults of workloads."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import zip_longest

import attrs

from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.events.script import EventStep, Phrase, Script, Site
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.components import admission, faults, kubectl, kubectl_sets
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of, template_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId

AUTOSCALER_SECONDS = 15
"""The period of an autoscaler: --horizontal-pod-autoscaler-sync-period."""
REGISTRY_SECONDS = 600
"""The time for which the registry stays away after the last crash."""

CRASH = EventStep(action=faults.crash_container, tells=Phrase("a container of {0} crashes"))
_RELEASE = EventStep(action=kubectl.apply, tells=Phrase("a new release is rolled out"))
_PRUNED = Phrase("the old workload is deleted")


def release(site: Site) -> Script:
    """Hooks are deleted, the new manifests are applied, and autoscalers restore the replicas that these reset.

    Argo CD, which also runs the hooks of Helm, waits until the pods of a hook are gone. Helm itself does not, so a long
    preStop pause may shorten the outage there. Source: argoproj/gitops-engine, pkg/sync (getDeleteOptions)
    """
    old = [p for each in site.workloads if recreated_by(each) for p in site.pods.get(full_name(each), ())]
    apply = attrs.evolve(_RELEASE, when=lambda c: not any(p in c.pods for p in old))
    deleted = [deletion_of(each) for each in site.workloads if recreated_by(each)]
    restored = [_scaled(each, each.replicas) for each in site.deployments if released_replicas(site, each) is not None]
    restored[:1] = [attrs.evolve(each, after_seconds=AUTOSCALER_SECONDS) for each in restored[:1]]
    return *deleted, apply, *restored


def deletion_of(workload: Workload) -> EventStep:
    """The step that deletes a Deployment, StatefulSet or DaemonSet."""
    name, tells = name_of(workload), Phrase("the release deletes the workload to create it anew")
    if isinstance(workload, api.Deployment):
        return EventStep(action=kubectl.delete_deployment, arguments=(name, PropagationPolicy.BACKGROUND), tells=tells)
    is_stateful = isinstance(workload, api.StatefulSet)
    action = kubectl_sets.delete_stateful_set if is_stateful else kubectl_sets.delete_daemon_set
    return EventStep(action=action, arguments=(name,), tells=tells)


def released_replicas(site: Site, workload: Workload) -> int | None:
    """The replicas in the manifest of an autoscaled Deployment, if they are fewer than its autoscaler keeps."""
    scaler = site.scalers.get(full_name(workload))
    if scaler is None or not isinstance(workload, api.Deployment) or isinstance(workload, api.Rollout):
        return None
    return scaler.reset_to if scaler.reset_to and scaler.reset_to < workload.replicas else None


def shrinking(site: Site) -> list[api.Deployment]:
    """The Deployments from which an autoscaler may remove pods."""
    return [
        each
        for each in site.deployments
        if (s := site.scalers.get(full_name(each))) and s.max_replicas > s.min_replicas and not s.keeps_pods
    ]


def scale_down(site: Site) -> Script:
    """Add a pod to each Deployment, and remove one when all is quiet. That leaves the fewest pods to answer."""
    more = [_scaled(each, each.replicas + 1) for each in shrinking(site)]
    fewer = [_scaled(each, each.replicas, Phrase("its autoscaler removes a pod")) for each in shrinking(site)]
    return *more, *_when_quiet(fewer)


def sizes(site: Site) -> Mapping[DeploymentId, tuple[int, ...]]:
    """The sizes to which the scripts scale Deployments."""
    reset = (each for each in site.deployments if released_replicas(site, each) is not None)
    found: dict[str, tuple[int, ...]] = {name_of(each): (each.replicas,) for each in reset}
    found |= {name_of(each): (each.replicas, each.replicas + 1) for each in shrinking(site)}
    return {DeploymentId(name): each for name, each in found.items()}


def _scaled(deployment: api.Deployment, replicas: int, tells: Phrase | None = None) -> EventStep:
    return EventStep(action=kubectl.scale, arguments=(name_of(deployment), replicas), tells=tells, is_optional=True)


def _when_quiet(steps: list[EventStep]) -> list[EventStep]:
    return [*(attrs.evolve(each, when_quiet=True) for each in steps[:1]), *steps[1:]]


def pulls_always(workload: Workload) -> bool:
    """Whether a container that has crashed needs the registry to start again."""
    spec = template_of(workload).spec
    sidecars = (each for each in spec.init_containers if each.restart_policy == "Always")
    return any(each.pulls_always for each in (*spec.containers, *sidecars))


def has_moving_tag(workload: Workload) -> bool:
    """Whether a bad release also reaches the new pods of the old template."""
    spec = template_of(workload).spec
    return any(each.has_moving_tag and each.pulls_always for each in (*spec.containers, *spec.init_containers))


def without_registry(site: Site) -> Script:
    """The containers of one pod of each workload crash, then those of the next, as soon as all is quiet.

    So a workload with two pods stays up if they start again. The last pods of all workloads crash together.
    """
    crashes = [[_crash(each, p) for p in site.pods.get(full_name(each), ())] for each in site.workloads]
    rounds = reversed([[step for step in each if step] for each in zip_longest(*crashes)])
    return (
        EventStep(action=faults.stop_registry, tells=Phrase("the registry stops answering")),
        *(step for each in rounds for step in _when_quiet(each)),
        EventStep(action=faults.start_registry, after_seconds=REGISTRY_SECONDS, tells=Phrase("the registry is back")),
    )


def _crash(workload: Workload, p: PodId) -> EventStep:
    only_sidecars = pulls_always(workload) and not any(c.pulls_always for c in template_of(workload).spec.containers)
    choice = faults.SIDECARS if only_sidecars else faults.APPLICATION
    return attrs.evolve(CRASH.on(p), choice=choice, is_optional=True)


def restart_of_all(site: Site) -> Iterator[EventStep]:
    """The workers lose their power, so that no old pod helps a new one to start. A pod without a controller stays."""
    workers = site.struck(workers_of(site.nodes))
    yield from (EventStep(action=faults.reboot_node, arguments=(n,), is_optional=True) for n in workers)
    lost = EventStep(action=kubectl.delete_pod, tells=Phrase("its pod is lost", "its {n} pods are lost"))
    pods = [p for each in site.workloads if not isinstance(each, api.Pod) for p in site.pods.get(full_name(each), ())]
    yield from (attrs.evolve(lost, arguments=(p,), is_optional=True) for p in pods)
    # A webhook can refuse a deletion, but no loss. The loss comes last, because it also strikes other workloads.
    yield EventStep(
        action=faults.lose_all_pods,
        only_if=partial(_webhook_keeps_any, pods),
        is_optional=True,
        tells=Phrase("all pods are lost"),
    )
    yield from (EventStep(action=faults.start_node, arguments=(n,), is_optional=True) for n in workers)


def _webhook_keeps_any(pods: Sequence[PodId], c: Cluster) -> bool:
    return any(p in c.pods and not c.pods[p].deleting and admission.refusing_deletion(c, p) for p in pods)


def apply_change(site: Site) -> list[Script]:
    """Each wave deletes and applies its workloads at one instant. Without any, the Services alone have changed."""
    if site.transition is None:
        return []
    workloads, script = {full_name(each): each for each in site.workloads}, list[EventStep]()
    apply = EventStep(action=kubectl.apply, tells=Phrase("the change is applied"))
    for wave in site.transition.waves:
        steps = [attrs.evolve(deletion_of(workloads[name]), tells=_PRUNED) for name in wave.deleted]
        steps += [apply] if wave.applied else []
        if wave.waits_for:
            are_ready = partial(_are_ready, [workloads[name] for name in wave.waits_for])
            steps[0] = attrs.evolve(steps[0], when_quiet=True, when=are_ready)
        script += steps
    return [tuple(script) or (attrs.evolve(apply, is_optional=True),)]


def _are_ready(workloads: Sequence[Workload], c: Cluster) -> bool:
    return all(c.pods[p].ready for each in workloads for p in pods_of(c.scope, each) if p in c.pods)
