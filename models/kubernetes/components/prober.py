"""The kubelet's prober: which probes it runs, and the effects of their results.

A probe with the same result as before changes nothing and is no step; its timer runs only while a relevant result is
awaited. The fault fail-probe silences an application; after a restart it answers again. Source:
pkg/kubelet/prober/{worker,prober_manager}.go

An application stops answering right after a probe, so a failure is noticed as late as possible. A probe on a closed
port kills only under `restartPolicy: Always`. Left out: a probe's own `terminationGracePeriodSeconds`. With a port name
that the pod lacks, a readiness probe never succeeds, and a liveness probe never fails.
"""

from collections.abc import Sequence

from clusterproof import Timer
from clusterproof.models.kubernetes.api import PodSpec, Probe
from clusterproof.models.kubernetes.components.initialization import is_sidecar, long_running
from clusterproof.models.kubernetes.decisions import probes as decisions
from clusterproof.models.kubernetes.decisions.pod_actions import RuntimeContainer, compute_pod_actions
from clusterproof.models.kubernetes.decisions.ports import listening_port, probe_port, succeeds
from clusterproof.models.kubernetes.decisions.probes import ProbedContainer, ProbeKind
from clusterproof.models.kubernetes.state import Cluster, Container, ContainerState, Pod
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def probes_of(spec: PodSpec, kind: ProbeKind) -> list[Probe]:
    """The probes of one kind in all containers of a pod. The startup probes of sidecars were finished before."""
    containers = spec.containers if kind == "startup" else long_running(spec)
    probes: list[Probe | None] = [getattr(container, f"{kind}_probe") for container in containers]
    return [probe for probe in probes if probe is not None]


def await_sidecars(container: Container, spec: PodSpec, scope: ClusterScope) -> None:
    """Sidecars have been restarted: the pod is ready when their startup and readiness probes have succeeded."""
    sidecars = [each for each in spec.init_containers if is_sidecar(each)]
    startup = [each.startup_probe for each in sidecars if each.startup_probe is not None]
    readiness = [each.readiness_probe for each in sidecars if each.readiness_probe is not None]
    startup_seconds = scope.startup_seconds_of(spec)
    seconds = max(decisions.first_success_seconds(probes, startup_seconds) for probes in (startup, readiness))
    _await(container, max(seconds, container.probe.seconds or 0))


def passes_readiness(c: Cluster, p: PodId, pod: Pod, configuration: Sequence[int]) -> bool:
    """Whether the readiness probes of a container with this configuration succeed: it listens on their port."""
    if not c.scope.template(p, pod.owner).spec.listens:
        return False
    contents = c.scope.contents(p, pod.owner, configuration)
    return all(
        container.readiness_probe is None
        or succeeds(container, container.readiness_probe, listening_port(container, contents))
        for container in long_running(c.scope.template(p, pod.owner).spec)
    )


def passes_startup(spec: PodSpec) -> bool:
    """Whether the startup probes of a pod will succeed: its containers have the ports, and listen."""
    return spec.listens and all(
        container.startup_probe is None
        or container.startup_probe.port is None
        or probe_port(container, container.startup_probe) is not None
        for container in spec.containers
    )


def begin(container: Container, spec: PodSpec, scope: ClusterScope) -> None:
    """Containers have started: their startup probes begin, or else the other probes."""
    startup = probes_of(spec, "startup")
    if startup:
        container.started = container.ready = False
        _await(container, decisions.first_success_seconds(startup, scope.startup_seconds_of(spec)))
    else:
        count_as_started(container, spec, scope)


def count_as_started(container: Container, spec: PodSpec, scope: ClusterScope) -> None:
    """From now on the liveness and readiness probes of containers run. Without a readiness probe they are ready.

    The part of their delays that passed during the startup probe is not repeated.
    """
    readiness = probes_of(spec, "readiness")
    passed = decisions.first_success_seconds(probes_of(spec, "startup"), scope.startup_seconds_of(spec))
    container.started = True
    without_sidecars = any(map(is_sidecar, spec.init_containers)) and container.sidecars_exited
    container.ready = not readiness and not without_sidecars
    _await(container, max(_first_readiness_seconds(spec, scope.startup_seconds_of(spec)) - passed, 0))
    delay = max((probe.initial_delay_seconds for probe in probes_of(spec, "liveness")), default=0) - passed
    container.delay = Timer(delay) if scope.may_miss_probes and delay > 0 else Timer()


def _first_readiness_seconds(spec: PodSpec, startup_seconds: int) -> int:
    """How long after the start of a pod's containers all are ready. Sidecars with a startup probe already listen."""
    seconds = [0]
    for container in long_running(spec):
        if container.readiness_probe is not None:
            listens = is_sidecar(container) and container.startup_probe is not None
            seconds.append(
                decisions.first_success_seconds([container.readiness_probe], 0 if listens else startup_seconds)
            )
    return max(seconds)


def _await(container: Container, seconds: int) -> None:
    container.probe = Timer(seconds) if seconds else Timer()


def is_result_due(container: Container) -> bool:
    """Whether the startup or readiness probe has had enough time for a result."""
    return not container.probe.armed or container.probe.due()


def is_probing(container: Container, kind: ProbeKind) -> bool:
    """Whether a probe of this kind runs for these containers."""
    seen = ProbedContainer(
        running=container.state is ContainerState.RUNNING,
        started=container.started,
        on_hold=container.killing and kind != "readiness",
    )
    return decisions.do_probe(kind, seen, pod_deleting=container.heard).asks


def stop_answering(container: Container, spec: PodSpec, kind: ProbeKind, *, refused: bool = False) -> None:
    """The containers stop answering a probe. It fails after enough consecutive attempts, which hang unless refused."""
    probes = probes_of(spec, kind)
    container.silent = tuple(sorted({*container.silent, kind}))
    if kind == "liveness":
        delayed = container.delay.armed and not container.delay.due()
        container.liveness = Timer(decisions.first_failure_seconds(probes, delayed=delayed, refused=refused))
    elif kind == "startup":
        container.probe = Timer(decisions.first_failure_seconds(probes, delayed=True, refused=refused))
    elif container.ready:
        container.probe = Timer(decisions.first_failure_seconds(probes, refused=refused))


def answer_again(container: Container, spec: PodSpec, kind: ProbeKind) -> None:
    """The containers answer a probe again. It succeeds after enough attempts, and not before its initial delay."""
    container.silent = tuple(each for each in container.silent if each != kind)
    if kind == "liveness":
        container.liveness = Timer()
    elif kind == "readiness" and container.ready:
        container.probe = Timer()
    elif kind == "startup" or is_result_due(container):
        container.probe = Timer(max(map(decisions.seconds_until_success, probes_of(spec, kind))))


def forget(c: Cluster, n: NodeId) -> None:
    """The kubelet of a machine stops, and its prober loses its counts."""
    for p in dict.fromkeys(p for pods in c.scope.probes.values() for p in pods):
        pod, container = c.pods.get(p), c.containers.get(p)
        if pod is None or container is None or container.node != n or container.heard:
            continue
        if container.killing:
            container.killing = False
            container.stopping = Timer()
        for kind in container.silent:
            stop_answering(container, c.scope.template(p, pod.owner).spec, kind)


def is_unhealthy(container: Container) -> bool:
    """Whether a liveness or startup probe has failed often enough."""
    failed = "liveness" in container.silent and container.liveness.due()
    return failed or ("startup" in container.silent and container.probe.due())


def must_be_killed(container: Container, spec: PodSpec) -> bool:
    """Whether a sync of the pod kills its containers because of a probe. Source: computePodActions"""
    seen = RuntimeContainer(state=container.state.value, started=container.started, unhealthy=is_unhealthy(container))
    return bool(compute_pod_actions(spec.restart_policy, [seen], sandbox_usable=True).containers_to_kill)
