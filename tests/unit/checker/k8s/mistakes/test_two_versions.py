"""The mistakes that only a change shows: Services that no longer answer, and what else is lost."""

from typing import Any

import pytest
from support.kubernetes.builder import (
    Object,
    claim,
    ingress,
    job,
    mounts,
    postgres,
    read,
    scaled_object,
    service,
    thing,
    with_metadata,
    workload,
)

from clusterproof.checker.k8s.drill.rules.changes import lost_pods
from clusterproof.checker.k8s.mistakes.changes.comparison import compare
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, Rule, rules_in
from clusterproof.checker.k8s.mistakes.rules import losses, lost_services
from clusterproof.checker.k8s.mistakes.unread import unread_in
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

PORTS = {"ports": [{"name": "http", "containerPort": 80}, {"name": "metrics", "containerPort": 90}]}
MESH = {"sidecar.istio.io/inject": "true"}
WEB, MESHED = workload("web", PORTS), workload("web", PORTS, labels=MESH)
FARM = thing("Farm", "farm", "example.com/v1")
PAUSED = with_metadata(scaled_object(), annotations={"autoscaling.keda.sh/paused-replicas": "0"})
FAILS, WARNS = "fails wrong-selector", "warns wrong-selector"


def front(*targets: str | int, **selector: str) -> Object:
    """Return a Service for web that is not named after it."""
    ports = [{"name": f"p{n}", "port": 80 + n, "targetPort": each} for n, each in enumerate(targets or [80])]
    return service("front", selector or {"app": "web"}, ports=ports)


def found(before: list[Object], after: list[Object]) -> str:
    """Return the effects and codes of the mistakes after a change."""
    old, new, topology = Version(manifests=read(*before)), Version(manifests=read(*after)), managed_topology()
    change = compare(old, new, topology.kubernetes_version, lambda: old)
    facts = ManifestFacts(manifests=change.after, coverage=unread_in(change.after, []), change=change)
    rules: list[Rule[Any]] = [*rules_in(lost_services, losses), lost_pods]
    return ", ".join(f"{'fails' if e.is_failure else 'warns'} {e.rule}" for rule in rules for e in rule.notes(facts))


AFTER: dict[str, tuple[list[Object], str]] = {
    "nothing changes": ([WEB, front()], ""),
    "a misspelt value": ([WEB, front(app="wbe")], FAILS),
    "a misspelt value beside an operator": ([WEB, front(app="wbe"), FARM], FAILS),
    "a misspelt key beside an operator": ([WEB, front(ap="web"), FARM], FAILS),
    "the name of an operator's object": ([WEB, front(app="farm-api"), FARM], WARNS),
    "the label of an operator": ([WEB, front(crop="rye"), FARM], WARNS),
    "the same label without one": ([WEB, front(crop="rye")], FAILS),
    "the label of a leader": ([WEB, front(app="web", role="primary")], ""),
    "the leader of nothing": ([WEB, front(app="wbe", role="primary")], FAILS),
    "a removed workload": ([front()], FAILS),
    "both removed": ([workload("cart")], ""),
    "renamed with other labels": ([workload("shop"), front()], FAILS),
    "renamed with the same labels": ([workload("shop", selector={"app": "web"}), front()], ""),
    "scaled to zero": ([workload(replicas=0), front()], "warns lost-pods"),
    "a StatefulSet without replicas": ([workload(kind="StatefulSet", replicas=0), front()], "warns lost-pods"),
    "paused at zero": ([WEB, PAUSED, front()], "warns lost-pods"),
    "idle until there is demand": ([WEB, scaled_object(), front(app="wbe")], FAILS),
    "switched to a stopped workload": ([WEB, workload("green", replicas=0), front(app="green")], FAILS),
    "switched to a running workload": ([WEB, workload("green"), front(app="green")], ""),
    "replaced by an unknown kind": ([FARM, front()], WARNS),
    "replaced by a known operator": ([postgres(1), front()], WARNS),
    "a namespace that only the workload names": ([with_metadata(WEB, namespace="shop"), front()], WARNS),
    "replaced by a Job with its labels": ([job(app="web"), front()], WARNS),
    "a misspelt value beside a Job": ([WEB, job(), front(app="wbe")], FAILS),
    "an ExternalName": ([service("front", type="ExternalName", externalName="example.com")], ""),
    "no selector": ([WEB, thing("Service", "front", spec={"ports": [{"port": 80}]})], WARNS),
    "a misspelt port beside an operator": ([WEB, front("htpp"), FARM], "fails never-answers"),
    "only the metrics answer": ([WEB, front("htpp", "metrics")], "fails never-answers"),
    "one of two ports answers": ([WEB, front("http", "grpc")], ""),
    "the port of a sidecar": ([MESHED, front("proxy")], "warns never-answers"),
    "an undeclared number": ([WEB, front(81)], "warns never-answers"),
    "the name of the same port": ([WEB, front("http")], ""),
}


@pytest.mark.parametrize("name", AFTER)
def test_a_service_that_answered(name: str) -> None:
    """It fails if it cannot answer now, warns if something may take over, and is reported once."""
    after, expected = AFTER[name]

    assert found([WEB, front()], after) == expected


def test_a_service_that_did_not_answer_fails_nothing() -> None:
    """The change is not to blame."""
    assert found([WEB, front(app="a")], [WEB, front(app="b")]) == ""
    assert found([workload(replicas=0), front()], [front()]) == ""


def test_an_old_sidecar_excuses_no_removed_port() -> None:
    """A new one may have taken the port over."""
    after = [workload(labels=MESH), front("http")]

    assert found([MESHED, front("http")], after) == "fails never-answers"
    assert found([WEB, front("http")], after) == "warns never-answers"


def with_settings(value: str) -> list[Object]:
    """Return a workload and the ConfigMap of its variables."""
    return [workload("web", {"envFrom": [{"configMapRef": {"name": "c"}}]}), thing("ConfigMap", "c", data={"A": value})]


@pytest.mark.parametrize(
    ("code", "before", "after"),
    [
        ("fails lost-data", [workload(pod=mounts("a")), claim("a")], [workload(pod=mounts("b")), claim("b")]),
        ("warns lost-host", [WEB, service(), ingress()], [WEB, service()]),
        ("warns no-restart", with_settings("a"), with_settings("b")),
    ],
)
def test_a_loss_is_found(code: str, before: list[Object], after: list[Object]) -> None:
    """The new version alone is sound."""
    assert (found(before, after), found(after, after)) == (code, "")
