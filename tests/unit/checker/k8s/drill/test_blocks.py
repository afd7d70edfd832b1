"""A NetworkPolicy changes cells only if its block is certain. Otherwise it raises a question."""

import pytest
from support.kubernetes.builder import app, env

from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.request.request import DrillChoice, Request

INGRESS = """{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web},
  spec: {ingressClassName: traefik, defaultBackend: {service: {name: web, port: {number: 80}}}}}"""
PROXY = app("traefik", namespace="edge", service={"type": "LoadBalancer"})
WEB = app("web", service={"ports": [{"port": 80, "targetPort": 8080}]})
NAMESPACE = "namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}"
POD = "podSelector: {matchLabels: {app: %s}}"
HASH = "podSelector: {matchLabels: {pod-template-hash: abc}}"
TO_DB, TO_DNS = f"{{to: [{{{POD % 'db'}}}]}}", "{ports: [{port: 53, protocol: UDP}]}"


def policy(spec: str, api: str = "networking.k8s.io/v1") -> str:
    """Return NetworkPolicy/rules; the fields of its spec are flow YAML."""
    return f"{{apiVersion: {api}, kind: NetworkPolicy, metadata: {{name: rules}}, spec: {{{spec}}}}}"


def planned(*documents: str) -> DrillPlan:
    """Return the plan for one event, without random placements."""
    texts, choice = {"all.yaml": "\n---\n".join(documents)}, DrillChoice(events=("rollout",), placements=0)
    return planned_drill(Request(manifests=("all.yaml",), texts=texts, drill=choice))


def verdict(rule: str, *documents: str) -> str:
    """Return the severity of a rule's note, or `open`. Exactly a certain note makes something never answer."""
    plan = planned(*documents)
    found = [each.severity.value for each in RULES[rule].notes(plan.facts)]
    assert bool(plan.cluster.dead) == ("mistake" in found or "error" in found)
    return found[0] if found else "open"


@pytest.mark.parametrize(
    ("spec", "with_proxy", "without_proxy"),
    [
        ("podSelector: {}", "error", "error"),
        ("policyTypes: [Egress]", "open", "open"),
        (POD % "db", "open", "open"),
        ("ingress: [{}]", "open", "open"),
        ("ingress: [{ports: [{port: 80}]}]", "error", "error"),
        ("ingress: [{ports: [{port: 8080}]}]", "open", "open"),
        ("ingress: [{ports: [{port: 8080, protocol: UDP}]}]", "error", "error"),
        ("ingress: [{ports: [{port: 15008}]}]", "question", "question"),
        ("ingress: [{from: [{podSelector: {}}]}]", "error", "question"),
        ("ingress: [{from: [{namespaceSelector: {}}]}]", "open", "open"),
        ("ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]", "question", "question"),
        (f"ingress: [{{from: [{{namespaceSelector: {{}}, {POD % 'other'}}}]}}]", "error", "question"),
        (f"ingress: [{{from: [{{{NAMESPACE % 'edge'}}}]}}]", "open", "question"),
        (f"ingress: [{{from: [{{{NAMESPACE % 'other'}}}]}}]", "error", "question"),
        ("ingress: [{from: [{namespaceSelector: {matchLabels: {unknown: label}}}]}]", "question", "question"),
        ("podSelector: {matchExpressions: [{key: pod-template-hash, operator: DoesNotExist}]}", "open", "open"),
        (f"ingress: [{{from: [{{{NAMESPACE % 'edge'}, {HASH}}}]}}]", "question", "question"),
    ],
)
def test_the_way_from_the_proxy(spec: str, with_proxy: str, without_proxy: str) -> None:
    """A proxy that is not in the manifests is certainly blocked only if every possible one is."""
    assert verdict("blocked-address", WEB, INGRESS, policy(spec), PROXY) == with_proxy
    assert verdict("blocked-address", WEB, INGRESS, policy(spec)) == without_proxy


@pytest.mark.parametrize(
    ("ports", "field"),
    [
        ("nonsense", ""),
        ("[{port: '80'}]", "[0].port"),
        ("[{port: 0}]", "[0].port"),
        ("[{port: 9, endPort: 8}]", "[0].endPort"),
        ("[{port: http, endPort: 8}]", "[0].endPort"),
    ],
)
def test_an_invalid_policy_is_refused(ports: str, field: str) -> None:
    """It is named with its field, like any object that the API server refuses, and blocks nothing."""
    plan = planned(WEB, INGRESS, policy(f"ingress: [{{ports: {ports}}}]"))
    (refused,) = plan.facts.manifests.omitted

    assert (refused.name, refused.reason.name, bool(plan.cluster.dead)) == ("rules", "REFUSED", False)
    assert f"spec.ingress[0].ports{field}: " in refused.detail


def test_a_policy_of_a_plugin_may_allow_more() -> None:
    """Calico's policies are not read, so no block is certain beside one."""
    documents = WEB, INGRESS, policy("podSelector: {}"), policy("", "projectcalico.org/v3")

    assert verdict("blocked-address", *documents) == "question"


@pytest.mark.parametrize(
    ("egress", "declared", "guessed"),
    [
        (f"{TO_DB}, {TO_DNS}", "open", "open"),
        (f"{TO_DB}, {{to: [{{{NAMESPACE % 'kube-system'}}}]}}", "open", "open"),
        (f"{TO_DB}, {{ports: [{{port: 53}}]}}", "question", "question"),
        (TO_DNS, "mistake", "question"),
        (f"{{to: [{{{POD % 'db'}}}], ports: [{{port: 80}}]}}", "mistake", "question"),
        (TO_DB, "mistake", "question"),
    ],
)
def test_the_way_to_a_dependency_and_to_dns(egress: str, declared: str, guessed: str) -> None:
    """A blocked dependency that is only guessed is a question."""
    others = app("db"), policy(f"{POD % 'web'}, policyTypes: [Egress], egress: [{egress}]")

    assert verdict("blocked-dependency", app("web", needs="db"), *others) == declared
    assert verdict("blocked-dependency", app("web", env(DB_URL="http://db")), *others) == guessed
