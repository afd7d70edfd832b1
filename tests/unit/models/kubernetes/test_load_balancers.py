"""For how long requests fail while proxies and load balancers learn of changes."""

from itertools import pairwise
from math import inf

import attrs
import pytest
from support.kubernetes.clusters import (
    WORKER,
    WORKER2,
    deployment,
    ingress,
    load_balancer,
    manifests,
    namespace,
    service,
    small_system,
    topology,
)

from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.models.kubernetes.api.traffic import EXCLUDE_NODE, INJECT_GATE, Traffic
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.components.addresses import address_availability
from clusterproof.models.kubernetes.components.endpoints import Availability, availability
from clusterproof.models.kubernetes.decisions.stop_race import listening_seconds
from clusterproof.models.kubernetes.manifests.backends import read_backends
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId, ServiceId
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.runtime.compiled import Compiled

PROBE = "readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}"
APART = (
    "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
    "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
)
ALB = service(), ingress("alb", "alb.ingress.kubernetes.io/target-type: ip")
GATED = *ALB, namespace(f"{INJECT_GATE}: enabled")
NGINX = service(), ingress()
LOCAL = (load_balancer(policy="Local"),)
WEB = ServiceId("web")
ROLLOUT, EVICTION, CRASH, LOSS = "rollout", "delete_pod", "crash_container", "crash_node"


def web(replicas: int = 1, pause: int = 0, spec: str = "") -> str:
    """Return Deployment/web with a readiness probe; its pods are ready after 10 seconds."""
    hook = f", lifecycle: {{preStop: {{sleep: {{seconds: {pause}}}}}}}" if pause else ""
    return deployment(replicas, container=PROBE + hook, spec=spec)


def deployed(*documents: str, keeps_listening: int = 0, excluded: tuple[str, ...] = ()) -> SimulatedCluster:
    """Return a quiet cluster of three workers with delays."""
    applied, nodes = manifests(*documents), topology(3, mapped=False)
    labelled = [
        attrs.evolve(n, labels={**n.labels, EXCLUDE_NODE: ""}) if n.name in excluded or n.role != "worker" else n
        for n in nodes.nodes
    ]
    scope = Scope(
        traffic=Traffic(backends=read_backends(applied), keeps_listening=keeps_listening),
        user_actions=UserActions(rollouts={DeploymentId("web"): 1}, drains=(WORKER, WORKER2)),
    )
    cluster = SimulatedCluster([applied], attrs.evolve(nodes, nodes=tuple(labelled)), scope)
    assert cluster.do("apply")
    cluster.run()
    return cluster


def of_address(c: Cluster) -> Availability:
    """Return what happens to requests for the only address, or for Service/web if there is none."""
    return next((address_availability(c, a) for a in c.scope.traffic.addresses), None) or availability(c, WEB)


def failures(cluster: SimulatedCluster, action: str, *arguments: object) -> tuple[float, float]:
    """Return for how many seconds in all an action makes all requests fail, and for how many only some."""
    assert of_address(cluster.state) is Availability.ANSWERED
    cluster.watch("address", of_address)
    if action == LOSS and not arguments:
        arguments = (next(iter(cluster.state.pods.values())).node,)
    assert cluster.do(action, *arguments)
    cluster.run()
    changes = [*((each.time, each.value) for each in cluster.changes), (inf, None)]
    spans = [(value, end - start) for (start, value), (end, _) in pairwise(changes)]
    down, some = (
        sum(s for v, s in spans if v is each) for each in (Availability.NONE_ANSWERED, Availability.SOME_FAIL)
    )
    return down, some


@pytest.mark.parametrize(
    ("documents", "action", "down", "some"),
    [
        pytest.param((web(), service()), ROLLOUT, 0, 2, id="kube-proxy drops a pod 2s after it has stopped"),
        pytest.param((web(pause=2), service()), ROLLOUT, 0, 0, id="a pause as long as the delay is enough"),
        pytest.param((web(pause=2), *NGINX), ROLLOUT, 0, 3, id="a shorter one leaves the rest"),
        pytest.param((web(2, pause=9), service()), CRASH, 0, 2, id="no pause helps after a crash"),
        pytest.param((web(pause=15), service()), EVICTION, 0, 0, id="kube-proxy falls back to a terminating pod"),
        pytest.param((web(pause=15), *NGINX), EVICTION, 10, 0, id="ingress-nginx does not"),
        pytest.param((web(2, spec=APART), *NGINX), LOSS, 0, 50, id="a proxy waits for the node controller"),
        pytest.param((web(2, spec=APART), *GATED), LOSS, 0, 30, id="a health check notices earlier"),
        pytest.param((web(pause=25), *ALB, namespace()), ROLLOUT, 15, 0, id="a rollout outruns the registration"),
        pytest.param((web(pause=25), *GATED), ROLLOUT, 0, 0, id="a readiness gate holds it back"),
        pytest.param((web(), *GATED), ROLLOUT, 0, 20, id="but does nothing against the stop race"),
        pytest.param((web(pause=25), *ALB), ROLLOUT, 0, 15, id="an unknown gate is neither ok nor an outage"),
        pytest.param((web(2), *GATED), CRASH, 0, 10, id="a restarted container answers at its old address"),
        pytest.param((web(spec=APART), *LOCAL), ROLLOUT, 0, 20, id="Local waits for the health check of the node"),
        pytest.param((web(spec=f"nodeName: {WORKER}"), *LOCAL), ROLLOUT, 0, 2, id="unless the node has another pod"),
        pytest.param((web(pause=20), *LOCAL), EVICTION, 0, 0, id="Local falls back to a terminating pod"),
    ],
)
def test_requests_fail_for_as_long_as_a_sender_is_wrong(
    documents: tuple[str, ...], action: str, down: int, some: int
) -> None:
    """The seconds with failures follow from the sender's times and the pod's pause."""
    assert failures(deployed(*documents), action) == (down, some)


def test_an_application_that_keeps_listening_needs_no_pause() -> None:
    """The time after SIGTERM counts like a pause."""
    assert failures(deployed(web(), *NGINX, keeps_listening=4), ROLLOUT) == (0, 1)


def test_a_load_balancer_sends_to_a_lost_node_unless_it_was_drained() -> None:
    """With the policy Cluster every node gets requests, even one without a pod."""
    documents = web(spec=f"nodeName: {WORKER}"), load_balancer()
    drained = deployed(*documents)
    assert drained.do("drain", WORKER2)
    drained.run()

    assert failures(deployed(*documents), LOSS, WORKER2) == (0, 30)
    assert failures(deployed(*documents, excluded=(WORKER2,)), LOSS, WORKER2) == (0, 0)
    assert failures(drained, LOSS, WORKER2) == (0, 0)


@pytest.mark.parametrize(("policy", "answer"), [("Local", "NONE_ANSWERED"), ("Cluster", "ANSWERED")])
def test_pods_on_excluded_nodes_are_out_of_reach_with_the_policy_local(policy: str, answer: str) -> None:
    """The Service answers inside the cluster, and its load balancer has no healthy node."""
    cluster = deployed(web(spec=f"nodeName: {WORKER}"), load_balancer(policy=policy), excluded=(WORKER,))

    assert (availability(cluster.state, WEB), of_address(cluster.state).name) == (Availability.ANSWERED, answer)


HOOK = "lifecycle: {preStop: {exec: {command: [sleep, '20']}}}"


@pytest.mark.parametrize(
    ("containers", "seconds"),
    [
        (f"{{name: logs, image: a}}, {{name: app, image: a, ports: [{{containerPort: 80}}], {HOOK}}}", 20),
        (f"{{name: logs, image: a, {HOOK}}}, {{name: app, image: a, ports: [{{containerPort: 80}}]}}", 0),
        (f"{{name: app, image: a}}, {{name: nginx, image: a, ports: [{{containerPort: 80}}], {HOOK}}}", 0),
        ("{name: app, image: a, lifecycle: {preStop: {exec: {command: [/drain]}}}}", 30),
    ],
)
def test_every_container_on_the_path_needs_the_pause(containers: str, seconds: int) -> None:
    """A pod listens until the first container stops that a request passes; an unknown hook may take long."""
    pod = f"{{apiVersion: v1, kind: Pod, metadata: {{name: web}}, spec: {{containers: [{containers}]}}}}"
    read = manifests(pod, service())

    assert listening_seconds(read.services[0], read.pods[0].spec, 0) == seconds


def test_without_delays_a_system_has_no_state_or_step_for_them() -> None:
    """Proofs stay as small as they were, and old traces replay."""
    compiled = Compiled(small_system(web(), *GATED, properties=(), start="apply"))

    assert [slot.path for slot in compiled.schema.slots if "target_groups" in slot.path] == []
    assert {each.component for each in compiled.instances}.isdisjoint({"target-controller", "load-balancer"})


@pytest.mark.slow
def test_a_simulation_with_delays_is_an_execution_of_the_check() -> None:
    """A check takes the same steps to the same targets, through a rollout, a crash and a lost node."""
    cluster = deployed(web(2, pause=3), load_balancer(policy="Local"), *GATED[1:])
    cluster.recording = True
    for action in (ROLLOUT, CRASH, LOSS):
        failures(cluster, action)
    compiled, path = cluster.path()

    last = replay_steps(compiled, path.rows[0], path.steps)[-1]

    own, value_at = compiled.schema.row(cluster.frozen()), compiled.schema.value_at
    differing = {s.path for s in compiled.schema.slots if value_at(own, s.number) != value_at(last, s.number)}
    assert {path.rpartition(".")[2] for path in differing} <= {"uid", "resource_version", "revision"}
    assert not [step for step in compiled.steps(last).steps if step.instance.urgent]
