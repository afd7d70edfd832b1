"""The scheduler's index and the representative nodes change nothing: a simulated cluster does the same without them."""

import json
import random
from collections.abc import Iterator
from functools import partial
from typing import Any

import attrs
import pytest
from differential.shadowed_simulator import is_state_of
from support.harness.effort import seeds
from support.kubernetes import builder
from support.kubernetes import dependencies as needing
from support.kubernetes.clusters import CLAIMED, daemon_set, job, manifests, quota, stateful_set

from clusterproof.checker.k8s.simulator import proxy_representatives, scheduler_index
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.checker.search.replay.building import build_run
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.cluster import Scope
from clusterproof.models.kubernetes.components import kube_proxy
from clusterproof.models.kubernetes.components.endpoints import availability
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.state.user_actions import UserActions

APPS = ("a", "b", "c", "d")
LOCAL = """{apiVersion: v1, kind: Service, metadata: {name: agent},
  spec: {type: NodePort, externalTrafficPolicy: Local, selector: {app: agent}, ports: [{port: 80}]}}"""
WEBHOOK = """{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration,
  metadata: {name: guard},
  webhooks: [{name: guard.example.com, clientConfig: {service: {name: a, namespace: default, port: 80}},
  objectSelector: {matchLabels: {app: b}}, admissionReviewVersions: [v1], sideEffects: None,
  rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]}]}"""


def selector(chance: random.Random, own: str) -> dict[str, Any]:
    """Return a selector of the application itself or of others, in one of the ways to write it."""
    app = chance.choice((own, own, *APPS))
    expression = chance.choice((("In", [app]), ("In", [app, own]), ("NotIn", [app]), ("Exists", [])))
    by_expression = {"matchExpressions": [{"key": "app", "operator": expression[0], "values": expression[1]}]}
    return chance.choice(({"matchLabels": {"app": app}}, {"matchLabels": {"app": app}}, by_expression))


def pod_spec(chance: random.Random, app: str) -> dict[str, Any]:
    """Return a pod with some of everything that the scheduler looks at."""
    term = {"labelSelector": selector(chance, app), "topologyKey": chance.choice((HOSTNAME, ZONE))}
    when = chance.choice(("DoNotSchedule", "ScheduleAnyway"))
    kind = chance.choice(("podAffinity", "podAntiAffinity", "podAntiAffinity"))
    required, preferred = (f"{how}DuringSchedulingIgnoredDuringExecution" for how in ("required", "preferred"))
    zone = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["zone-0"]}]}
    features = [
        {"affinity": {kind: {required: [term]}}},
        {"affinity": {kind: {preferred: [{"weight": 50, "podAffinityTerm": term}]}}},
        {"affinity": {"nodeAffinity": {preferred: [{"weight": 5, "preference": zone}]}}},
        {"topologySpreadConstraints": [{**term, "maxSkew": 1, "whenUnsatisfiable": when}]},
        {"nodeSelector": {ZONE: "zone-1"}},
        {"tolerations": [{"operator": "Exists", "effect": "NoSchedule"}]},
        {"priorityClassName": "high", "priority": 10},
        {"priorityClassName": "higher", "priority": 20},
    ]
    requests = chance.choice(({}, {"cpu": "300m"}, {"cpu": "600m", "memory": "1Gi"}, {"cpu": "900m"}))
    ports = [{"containerPort": 80, **chance.choice(({}, {}, {}, {"hostPort": 80}))}]
    spec = {"containers": [{"name": "main", "image": "i:1", "ports": ports, "resources": {"requests": requests}}]}
    return spec | {name: value for each in chance.sample(features, 2) for name, value in each.items()}


def application(chance: random.Random, app: str) -> Iterator[str]:
    """Yield a Deployment with its Service and its budget."""
    labels, local = {"app": app}, {"internalTrafficPolicy": "Local"} if chance.random() < 0.2 else {}
    template = {"metadata": {"labels": labels}, "spec": pod_spec(chance, app)}
    for version, kind, spec in (
        (
            "apps/v1",
            "Deployment",
            {"replicas": chance.randint(1, 3), "selector": {"matchLabels": labels}, "template": template},
        ),
        ("v1", "Service", {"selector": labels, "ports": [{"port": 80}], **local}),
        ("policy/v1", "PodDisruptionBudget", {"selector": {"matchLabels": labels}, "maxUnavailable": 1}),
    ):
        yield json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": app}, "spec": spec})


def nodes(count: int) -> api.Topology:
    """Return small workers in two zones; the second one has a taint that only scores see."""
    bare, size = managed_topology(count), {"cpu": 1500, "memory": 4 * 2**30, "pods": 110}
    made = [
        attrs.evolve(node, labels={**node.labels, ZONE: f"zone-{number % 2}"}, allocatable=size)
        for number, node in enumerate(bare.nodes)
    ]
    made[1] = attrs.evolve(made[1], taints=(api.Taint(key="spot", effect="PreferNoSchedule"),))
    return attrs.evolve(bare, nodes=tuple(made), kubernetes_version="1.34")


def cluster(documents: list[str], workers: int = 4, **options: Any) -> SimulatedCluster:
    """Return an empty cluster that records its steps and watches its Services; the second apply is a rollout."""
    topology = nodes(workers)
    actions = UserActions(drains=tuple(node.name for node in topology.nodes), pods_per_replica=3)
    scope = Scope(scheduler="highest-score", startup_seconds=10, user_actions=actions)
    applied = [
        manifests(*documents),
        manifests(*(each.replace('"i:1', '"i:2') for each in documents if '"i:1' in each)),
    ]
    simulated = SimulatedCluster(applied, topology, scope, **options)
    for s in simulated.scope.services:
        simulated.watch(s, partial(availability, s=s))
    simulated.recording = True
    return simulated


def events(chance: random.Random, workers: list[str]) -> list[tuple[Any, ...]]:
    """Return a deployment, and what happens afterwards."""
    found: list[tuple[Any, ...]] = [("apply",), ("mark",)]
    for _ in range(6):
        n = chance.choice(workers)
        found += chance.choice(
            (
                [("apply",)],
                [("crash_node", n)],
                [("drain", n), ("uncordon", n)],
                [("reboot_node", n), ("start_node", n)],
                [("partition_node", n), ("apply",), ("mend_link", n)],
                [("reboot_node", n), ("stop_control_plane",), ("start_node", n), ("start_control_plane",)],
                [("undo",)],
            )
        )
    return found


def play(simulated: SimulatedCluster, script: list[tuple[Any, ...]]) -> Iterator[tuple[Any, ...]]:
    """Yield after each event the steps so far, what the Services did, and the rules of all nodes."""
    mark = simulated.mark()
    for name, *arguments in script:
        if name == "mark":
            mark = simulated.mark()
        elif name == "undo":
            simulated.undo(mark)
        else:
            simulated.do(name, *arguments)
        simulated.run(simulated.now + 400)
        steps = [taken for taken in simulated.history if taken.action is not kube_proxy.program_rules]
        yield steps, list(simulated.changes), simulated.frozen().proxies, _answered(simulated)


def _answered(simulated: SimulatedCluster) -> list[bool]:
    return [service.has_answered for service in simulated.state.services.values()]


def compare(seed: int) -> set[str]:
    """Play a random cluster with and without the indexes, and return the actions that were taken."""
    chance = random.Random(seed)
    documents = [each for app in APPS for each in application(chance, app)]
    documents += [daemon_set(), LOCAL, quota("pods: 12")] if seed % 4 == 1 else []
    background = []
    if seed % 3 == 0:
        other = cluster(list(application(chance, "a")))
        other.do("apply")
        other.run()
        background = other.fixed_pods()
    indexed, plain = (cluster(documents, background=background, indexed=each) for each in (True, False))
    indexed.seed = plain.seed = seed
    script, taken = events(chance, list(plain.scope.nodes)), set()
    for found, expected in zip(play(indexed, script), play(plain, script), strict=True):
        assert found == expected, f"the indexes change the run of seed {seed}"
        taken |= {step.action.name for step in found[0]}
    return taken


@pytest.mark.slow
def test_indexes_change_nothing() -> None:
    """Random clusters take the same steps, and have the same outages and rules, with and without the indexes."""
    taken = set().union(*map(compare, seeds(8, 3)))  # the named one has a preemption

    assert {"bind", "report_unschedulable", "nominate", "preempt", "evict", "partition_node"} <= taken


DEFECTS = {
    "a waiting pod never tries again": (scheduler_index.SchedulerIndex, "_try_again_after", lambda *_, **__: None),
    "the terms of other pods are lost": (scheduler_index, "_terms", lambda _: []),
    "all pods have one size": (scheduler_index, "_requests_key", lambda _: ""),
    "a node that is cut off has no rules of its own": (
        proxy_representatives,
        "_is_connected",
        lambda c, n: c.machines[n].up,
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("defect", DEFECTS)
def test_planted_defects_are_caught(defect: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The comparison notices a stale index and a missing representative."""
    monkeypatch.setattr(*DEFECTS[defect])

    with pytest.raises(AssertionError, match="the indexes change the run"):
        list(map(compare, range(8)))


@pytest.mark.slow
def test_a_run_is_an_execution_of_the_check() -> None:
    """With volumes, a quota, a webhook, a Job and sets, a check takes the same steps to the same state."""
    chance = random.Random(2)
    documents = [*application(chance, "a"), *application(chance, "b")]
    documents += [stateful_set(1, spec=CLAIMED), daemon_set(), job(), quota("pods: 20"), WEBHOOK]
    simulated = cluster(documents, workers=3)
    for event in (("apply",), ("apply",), ("drain",), ("uncordon",), ("crash_node", list(simulated.scope.nodes)[-1])):
        assert simulated.do(*event)
        simulated.run()
    compiled, path = simulated.path()
    rows = replay_steps(compiled, path.rows[0], path.steps)

    assert simulated.scope.claims
    assert simulated.scope.webhooks
    assert is_state_of(compiled, rows[-1], simulated.frozen())
    assert not [step for step in compiled.steps(rows[-1]).steps if step.instance.urgent]
    assert {"complete", "count_lost_pods", "taint_no_execute"} <= {
        step.action for step in build_run(*simulated.path(), is_replayed=False).steps
    }


@pytest.mark.slow
def test_a_run_with_needs_is_an_execution_of_the_check() -> None:
    """A probe that asks another Service, and an init container that waits for it, take the steps of a check."""
    waits = builder.init("until nc -z db 80; do sleep 1; done")
    inputs = needing.inputs_of(
        builder.app("web", builder.probe("liveness", "curl", "db"), pod=waits), builder.app("db")
    )
    simulated = SimulatedCluster(inputs.applied, inputs.topology, Scope(start="apply", startup_seconds=40))
    simulated.recording = True
    for event in (("apply",), ("crash_container", "db-a")):
        assert simulated.do(*event)
        simulated.run()
    compiled, path = simulated.path()

    assert is_state_of(compiled, replay_steps(compiled, path.rows[0], path.steps)[-1], simulated.frozen())
    assert {"go_away", "fail_probes", "kill_unhealthy_container"} <= {
        step.action for step in build_run(*simulated.path(), is_replayed=False).steps
    }
