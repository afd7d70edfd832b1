"""Services: they stay available, the entry point answers, and endpoints become correct.

Source: https://kubernetes.io/docs/concepts/services-networking/service/, KEP-1669, KEP-1672
"""

from clusterproof import Claims, StepInfo, always, always_eventually, claim, eventually_always, step
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components.endpoints import entry_ports, is_answered, live_endpoints, port_targets
from clusterproof.models.kubernetes.components.faults import SLOW_REPAIRS
from clusterproof.models.kubernetes.components.wanted_pods import is_wanted
from clusterproof.models.kubernetes.decisions.service_ports import Target
from clusterproof.models.kubernetes.setup.initial.settled_services import is_settled
from clusterproof.models.kubernetes.state import Cluster, ContainerState, EndpointCondition
from clusterproof.models.kubernetes.state.names import EntryServiceId, PodId, ServiceId

REPAIRS = tuple(each.name for each in SLOW_REPAIRS)


def _answers(c: Cluster, s: ServiceId) -> Claims:
    """The claim that connections to a Service are answered, if the Service should have pods."""
    if is_wanted(c, s):
        pods = c.scope.pods_of_service[s]
        says = "connections to the Service are answered"
        yield claim(is_answered(c, s), says, lambda: [p for p in pods if p in c.pods])


@step(name="service-available")
@ignores_names
def service_answers_while_time_passes(before: Cluster, after: Cluster, by: StepInfo, s: ServiceId) -> Claims:
    """Once a Service has answered, it keeps answering from every node; this holds while one pod answers.

    Changes within one instant take no time, so they are no outage. Repairs take time.
    """
    del after
    time_passes = by.component == "clock" or (by.component in REPAIRS and is_settled(before, s))
    if time_passes and before.services[s].has_answered:
        yield from _answers(before, s)


@always_eventually(name="service-available")
@ignores_names
def service_answers_again(c: Cluster, s: ServiceId) -> Claims:
    """A Service answers in the end: from every node, by a pod that listens on its port."""
    yield from _answers(c, s)


@always(name="service-available")
@ignores_names
def service_answers_in_every_state(c: Cluster, s: ServiceId) -> Claims:
    """Without a clock, a Service that has answered answers in every state, because any state may last."""
    if not c.scope.timed and c.services[s].has_answered:
        yield from _answers(c, s)


@always
@ignores_names
def entry_point_reachable(c: Cluster, s: EntryServiceId) -> Claims:
    """Once a Service has answered on a port that kind maps to the host, it answers there in every state."""
    if not c.services[s].has_been_reachable:
        return
    for n, port in entry_ports(c, s):
        up = c.machines[n].up
        yield claim(up, "the node behind the host's port is up", n)
        yield claim(port is not None, "the host's port has the protocol of the Service", n)
        if up and port is not None:
            programmed = list(c.proxies[n].rules[s])
            live = bool(live_endpoints(c, n, s, port))
            yield claim(live, "a pod behind the Service answers", n, *programmed)


@always
def no_request_to_dead_endpoint(c: Cluster, s: EntryServiceId) -> Claims:
    """The node behind the host's port sends requests only to pods that answer; Kubernetes does not promise this."""
    for n, port in entry_ports(c, s):
        if c.machines[n].up and port is not None:
            live = live_endpoints(c, n, s, port)
            asked = [p for p in c.proxies[n].rules[s] if port_targets(c, p, s)[port] is not Target.ABSENT]
            dead = [p for p in asked if p not in live]
            yield claim(not dead, "every pod that gets connections answers", n, *dead)


def _is_alive(c: Cluster, p: PodId) -> bool:
    pod = c.pods.get(p)
    container = c.containers.get(p)
    if pod is None or pod.deleting or container is None:
        return False
    answers = "readiness" not in container.silent
    return container.state is ContainerState.RUNNING and container.ready and answers


def _is_ready_endpoint(p: PodId, c: Cluster, s: ServiceId) -> bool:
    endpoint = c.services[s].endpoints.get(p)
    return endpoint is not None and endpoint.condition is EndpointCondition.READY


def _is_stale(p: PodId, c: Cluster, s: ServiceId) -> bool:
    return _is_ready_endpoint(p, c, s) and not _is_alive(c, p)


def _is_missing(p: PodId, c: Cluster, s: ServiceId) -> bool:
    return _is_alive(c, p) and not _is_ready_endpoint(p, c, s)


@eventually_always
@ignores_names
def endpoints_eventually_right(c: Cluster, s: ServiceId) -> Claims:
    """After the last fault, the endpoints of a Service are exactly its pods that run and are ready."""
    service = c.services[s]
    if not service.exists:
        return
    pods = c.scope.pods_of_service[s]
    stale = service.endpoints.count(_is_stale, c, s, among=pods)
    says = "every ready endpoint is a pod that runs and is ready"
    yield claim(not stale, says, lambda: service.endpoints.matching(_is_stale, c, s, among=pods))
    missing = c.pods.count(_is_missing, c, s, among=pods)
    says = "every pod that runs and is ready is an endpoint"
    yield claim(not missing, says, lambda: c.pods.matching(_is_missing, c, s, among=pods))
    refusing = [p for p in pods if p in service.endpoints and Target.REFUSES in port_targets(c, p, s)]
    yield claim(not refusing, "every endpoint listens on the port of the Service", *refusing)
