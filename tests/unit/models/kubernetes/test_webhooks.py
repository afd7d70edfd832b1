"""Admission webhooks: which objects they block while they do not answer.

Source: https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/
"""

from functools import cache
from typing import Any

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    OTHERS_ONLY,
    WEB,
    WORKER,
    after,
    changed,
    deployment,
    is_enabled,
    pod,
    replica_set,
    running_cluster,
    service,
    small_system,
    webhook,
    without,
)

from clusterproof import Map, SetOf, Timer
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import (
    faults,
    kubectl,
    kubelet,
    replicaset_controller,
    taint_eviction,
    webhooks,
)
from clusterproof.models.kubernetes.decisions.webhooks import NAME_LABEL
from clusterproof.models.kubernetes.explain.diagnosis.admission import refused_pods
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, ReplicaSetId

WEB_1, A, SOLO = ReplicaSetId("web-1"), PodId("web-a"), ReplicaSetId("solo")
ELSEWHERE = webhook().replace("namespace: default", "namespace: elsewhere")
ADDRESS = webhook().replace("service: {namespace: default, name: web, port: 80}", "url: 'https://a.example.com'")


@cache
def calm(further: str = "", **options: str) -> Cluster:
    """Return a running webhook that answers."""
    return running_cluster(deployment(), service(), webhook(further, **options), replica_set())


def silent(c: Cluster) -> Cluster:
    """Return the cluster with the only pod of the webhook deleted."""
    return without(without(c, "containers", A), "pods", A)


# ---------------------------------------------------------------- who is let in


@pytest.mark.slow
def test_while_it_answers_everybody_is_let_in() -> None:
    """While the webhook answers, every object is admitted."""
    (each,) = calm().scope.webhooks

    assert webhooks.answers(calm(), each)
    assert webhooks.refusals(calm(), "CREATE", "Pod", "default", {}) == []


@pytest.mark.slow
def test_its_own_pods_wait_for_it_for_ever() -> None:
    """If the webhook has no pod left, its own new pods are refused forever, with the API server's message."""
    c = silent(calm())

    assert not is_enabled(c, replicaset_controller.create_pod, WEB_1)
    (line,) = refused_pods(c)
    assert line == (
        'ReplicaSet/web-1 cannot create a pod: failed calling webhook "policy.example.com": '
        'no endpoints available for service "web"'
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    "further",
    [
        OTHERS_ONLY,
        f"namespaceSelector: {{matchExpressions: [{{key: {NAME_LABEL}, operator: NotIn, values: [default]}}]}}",
        "namespaceSelector: {matchLabels: {policy: 'on'}}",
    ],
)
def test_selectors_leave_its_own_pods_alone(further: str) -> None:
    """A webhook can exclude its own pods by their labels, or by a name or label of their namespace."""
    assert is_enabled(silent(calm(further)), replicaset_controller.create_pod, WEB_1)


@pytest.mark.slow
def test_others_wait_for_it() -> None:
    """While the webhook does not answer, pods of other workloads are refused."""
    c = without(silent(calm(OTHERS_ONLY)), "pods", PodId("solo-a"))

    assert not is_enabled(c, replicaset_controller.create_pod, SOLO)


@pytest.mark.slow
@pytest.mark.parametrize(
    "document",
    [webhook("failurePolicy: Ignore"), webhook("matchConditions: [{name: x, expression: 'true'}]"), ELSEWHERE, ADDRESS],
)
def test_a_webhook_that_cannot_refuse_costs_nothing(document: str) -> None:
    """A webhook that cannot refuse anything adds no fields to the state, and is named in an assumption."""
    system = small_system(deployment(), service(), document)
    (c,) = system.initial_states

    assert (c.scope.webhooks, dict(c.webhook_configurations)) == ((), {})
    assert sum("policy.example.com" in line for line in system.assumptions) == 1
    assert is_enabled(silent(c), replicaset_controller.create_pod, WEB_1)


@pytest.mark.parametrize("cut", ["rules", "link", "machine"])
def test_who_cannot_be_reached_does_not_answer(cut: str) -> None:
    """The webhook answers only if the rules of the control-plane node lead to it and its machine can be reached."""
    c = calm()
    if cut == "rules":
        none = Map({s: SetOf(rules.universe) for s, rules in c.proxies[CONTROL_PLANE].rules.items()})
        c = changed(c, "proxies", CONTROL_PLANE, rules=none)
    elif cut == "link":
        c = changed(c, "machines", WORKER, link=False)
    else:
        c = changed(c, "machines", CONTROL_PLANE, up=False)

    assert not webhooks.answers(c, c.scope.webhooks[0])


# ---------------------------------------------------------------- what it is asked about


@pytest.mark.slow
def test_deletions_may_be_refused_too() -> None:
    """A webhook for deletions blocks those of the user, and the final one of the kubelet."""
    c = changed(calm(operations="DELETE"), "containers", A, ready=False)
    assert not is_enabled(c, kubectl.delete_pod, A)
    assert is_enabled(calm(operations="DELETE"), kubectl.delete_pod, A)

    leaving = without(changed(c, "pods", A, deleting=True), "containers", A)
    assert not is_enabled(leaving, kubelet.finish_deletion, WORKER, A)


@pytest.mark.slow
def test_a_refused_taint_eviction_is_repeated_only_after_a_change() -> None:
    """The controller forgets the refusal when the taints change or it restarts, but not when the webhook is back."""
    tainted = changed(calm(operations="DELETE"), "nodes", WORKER, unreachable_no_execute=True)
    due = changed(changed(tainted, "machines", WORKER, link=False), "pods", A, eviction=Timer(0))

    refused = after(due, taint_eviction.delete, A)
    back = changed(refused, "machines", WORKER, link=True)

    assert (refused.pods[A].deleting, refused.pods[A].given_up) == (False, 1)
    assert not any(is_enabled(back, each, A) for each in taint_eviction.controller.actions)
    untainted = changed(back, "nodes", WORKER, unreachable_no_execute=False)
    assert not after(untainted, taint_eviction.cancel, A).pods[A].given_up
    assert not after(back, faults.stop_control_plane).pods[A].given_up


def test_workloads_may_be_refused_when_they_are_created() -> None:
    """If a webhook for ReplicaSets does not answer, a rollout waits."""
    options: dict[str, Any] = {"rollouts": 1, "actions": {"rollout": 1}}
    asked = webhook(resources="replicasets", further="objectSelector: {matchLabels: {app: web}}")
    c = running_cluster(deployment(), service(), asked, **options)
    c = changed(c, "containers", A, ready=False)

    assert webhooks.refusals(c, "CREATE", "ReplicaSet", "default", {"app": "web"}) != []
    assert webhooks.refusals(c, "CREATE", "ReplicaSet", "default", {"app": "db"}) == []
    assert webhooks.refusals(c, "CREATE", "Pod", "default", {"app": "web"}) == []


# ---------------------------------------------------------------- apply, and what comes of it


@pytest.mark.slow
def test_who_deploys_waits_until_it_answers() -> None:
    """With start: deployed, the webhook is created last; with start: apply, in the order of the manifests."""
    documents = webhook(), deployment(), service()
    deployed = running_cluster(*documents)
    assert [each.kind for each in deployed.scope.documents] == ["Deployment", "Service", "WebhookConfiguration"]
    assert deployed.deployments[WEB].ready_replicas == 1

    (start,) = small_system(*documents, start="apply").initial_states
    assert start.scope.documents[0].kind == "WebhookConfiguration"
    assert after(start, kubectl.apply_document).kubectl.applied == 1


PROPERTIES = ["replicas-converge", "webhooks-answer"]


def verdicts(*documents: str, **options: Any) -> dict[str, Verdict | None]:
    """Return the verdict of each property."""
    found = check_system(small_system(*documents, properties=PROPERTIES, **options), sliced=False).properties
    return {each.name: each.verdict for each in found}


@pytest.mark.slow
def test_the_trap_is_found() -> None:
    """A webhook that checks its own pods never returns after they are gone, and one that excludes them does."""
    lost: dict[str, Any] = {"workers": 2, "faults": {"crash-node": 1}}
    trapped = verdicts(deployment(), service(), webhook(), **lost)
    spared = verdicts(deployment(), service(), webhook(OTHERS_ONLY), **lost)

    assert trapped == dict.fromkeys(PROPERTIES, Verdict.REFUTED)
    assert spared == dict.fromkeys(PROPERTIES, Verdict.PROVED)


@pytest.mark.slow
def test_the_trap_is_found_when_everything_is_applied_at_once() -> None:
    """If everything is applied at once, the webhook may be created before its own pod, which is then refused."""
    found = verdicts(deployment(), service(), webhook(), start="apply")

    assert found == dict.fromkeys(PROPERTIES, Verdict.REFUTED)


def test_bare_pods_are_asked_about() -> None:
    """If the webhook refuses a bare pod, `kubectl apply` waits before it sends the next document."""
    (start,) = small_system(webhook(), pod(), service(), start="apply").initial_states
    c = after(start, kubectl.apply_document)

    assert not is_enabled(c, kubectl.apply_document)
