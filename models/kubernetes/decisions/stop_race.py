"""How long a deleted pod still listens, while proxies and load balancers have not dropped it yet.

Sources: https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#pod-termination-flow, and
pkg/kubelet/kuberuntime/kuberuntime_container.go (killContainer)
"""

from clusterproof.models.kubernetes.api import Container, PodSpec, Service

PROXIES = ("envoy", "haproxy", "nginx", "proxy")
"""Words in the name of a container that passes requests on to another one."""


def containers_on_the_path(service: Service, spec: PodSpec) -> list[Container]:
    """The containers that a request passes: those with the target port, and behind a proxy the application.

    Sidecars are left out, because they stop after the others.
    """
    asked = {port.target_port for port in service.ports}
    found = [each for each in spec.containers if any(asked & {p.container_port, p.name} for p in each.ports)]
    if all(map(_is_proxy, found)):
        others = [each for each in spec.containers if each not in found and not _is_proxy(each)]
        found += others[:1]
    return found or list(spec.containers[:1])


def _is_proxy(container: Container) -> bool:
    return any(word in container.name for word in PROXIES)


def pause_seconds(container: Container, spec: PodSpec) -> int:
    """How long the preStop hook of a container delays SIGTERM. One of unknown length may use the whole grace period."""
    if container.has_unknown_pre_stop:
        return spec.termination_grace_period_seconds
    return container.pre_stop_sleep_seconds or 0


def listening_seconds(service: Service, spec: PodSpec, keeps_listening: int) -> int:
    """How long a pod answers new connections of a Service after it has left the ready endpoints for its deletion.

    With publishNotReadyAddresses it leaves them only when it is gone.
    """
    if service.publish_not_ready_addresses:
        return 0
    pause = min((pause_seconds(each, spec) for each in containers_on_the_path(service, spec)), default=0)
    return min(pause + keeps_listening, spec.termination_grace_period_seconds)
