"""What shows that a workload may run twice, that it needs a quorum, and which probes protect it."""

from typing import Any

import pytest
from support.kubernetes.builder import (
    NO_PROBE,
    READY,
    RECREATE,
    autoscaler,
    budget,
    ports,
    read,
    said,
    service,
    workload,
)
from support.kubernetes.fix_cases import HOST_PATH
from support.kubernetes.notes import noted

from clusterproof.checker.k8s.cluster.facts.applications import Application, applications
from clusterproof.checker.k8s.cluster.facts.second_pods import Twice, may_run_twice
from clusterproof.checker.k8s.drill.fixes.rules import RULES_BY_NAME
from clusterproof.models.kubernetes.setup.workloads import full_name

SERVICE, BUDGET = service(), budget(minAvailable=1)
HTTP = {"readinessProbe": {"httpGet": {"port": 80}}}
SURGE = {"strategy": {"rollingUpdate": {"maxUnavailable": 0}}}
ELECTS = {"args": ["--leader-elect"]}


def objects(image: str, container: Any = None, *, name: str = "web", others: Any = (SERVICE,), **fields: Any) -> Any:
    """Return a workload without a probe, and by default its Service."""
    return workload(name, {"image": image, **NO_PROBE, **(container or {})}, selector={"app": "web"}, **fields), *others


def application(*given: Any, twice: Any = (), **fields: Any) -> Application:
    """Return the application of `objects`."""
    (found,) = applications(read(*objects(*given, **fields)), twice=twice)
    return found


def fix(kind: str, one: Application) -> Any:
    """Return the fix of some kind for the only workload; None if it does not suit."""
    return RULES_BY_NAME[kind].fix_for(one, full_name(one.workloads[0]))


@pytest.mark.parametrize(
    ("image", "container", "more", "expected"),
    [
        ("redis:7-alpine", {}, {}, Twice.HAS_DATA),
        ("docker.io/bitnami/postgresql:16", {}, {}, Twice.HAS_DATA),
        ("clickhouse/clickhouse-server@sha256:1", {}, {}, Twice.HAS_DATA),
        ("own:1", ports(5432), {}, Twice.HAS_DATA),
        ("redis:7", {}, {"twice": ["all"]}, Twice.HAS_DATA),
        ("oliver006/redis_exporter:v1", {}, {}, Twice.UNKNOWN),
        ("registry:5000/shop/web:1", {}, {}, Twice.UNKNOWN),
        ("gitlab-org/vault-demo/frontend:2", {}, {}, Twice.UNKNOWN),
        ("own:1", ELECTS, {}, Twice.UNKNOWN),
        ("pgbouncer:1", ports(5432), {}, Twice.UNKNOWN),
        ("own:1", {}, {"others": (SERVICE, autoscaler())}, Twice.UNKNOWN),
        ("own:1", {}, SURGE, Twice.UNKNOWN),
        ("nginx:1", {}, {"pod": HOST_PATH, "twice": ["all"]}, Twice.UNKNOWN),
        ("own:1", {}, {"twice": ["all"]}, Twice.YES),
        ("redis:7", {}, {"marks": said(may_run_twice="true")}, Twice.YES),
        ("nginx:1", {}, {"marks": said(may_run_twice="false")}, Twice.FORBIDDEN),
        ("nginx:1", {}, {"strategy": RECREATE}, Twice.UNWANTED),
    ],
)
def test_evidence_for_a_second_pod(image: str, container: Any, more: Any, expected: Twice) -> None:
    """A second pod is a fix if the user allows it, absent with evidence against it, and otherwise a question."""
    one = application(image, container, **more)

    found = fix("second-pod", one)

    assert may_run_twice(one, one.workloads[0]).answer is expected
    assert (found and bool(found.caution)) == {Twice.YES: False, Twice.UNKNOWN: True}.get(expected)


def test_fixes_that_can_do_harm_are_questions() -> None:
    """Ending Recreate, letting the only pod go, and evicting a pod with its data need the user's answer."""
    assert fix("rolling-update", application("own:1", replicas=2, strategy=RECREATE)).caution
    assert fix("budget", application("redis:7", others=(SERVICE, BUDGET))).caution
    assert fix("leave-lost-nodes-early", application("redis:7")).caution
    assert not fix("leave-lost-nodes-early", application("own:1")).caution


def test_no_short_toleration_for_pods_that_tolerate_everything() -> None:
    """Their replacements would go to the lost workers, so the user is asked to name the taints."""
    one = application("own:1", pod={"tolerations": [{"operator": "Exists"}]})

    assert fix("leave-lost-nodes-early", one) is None
    assert fix("leave-lost-nodes", one).shown == {"tolerations": []}
    assert fix("leave-lost-nodes", one).caution


@pytest.mark.parametrize(
    ("image", "more", "needed", "is_noted"),
    [
        ("etcd:3", {}, 3, False),
        ("vault:1", {}, 1, False),
        ("vault:1", {"others": (SERVICE, BUDGET)}, 3, False),
        ("redis:7", {"others": (SERVICE, BUDGET)}, 1, True),
        ("elasticsearch:8", {"others": (SERVICE, BUDGET), "name": "logs-data"}, 1, True),
        ("own:1", {"marks": said(quorum="majority")}, 3, False),
        ("own:1", {"marks": said(quorum="4")}, 4, False),
        ("etcd:3", {"marks": said(quorum="none"), "others": (SERVICE, BUDGET)}, 1, False),
    ],
)
def test_a_budget_alone_is_no_quorum(image: str, more: Any, needed: int, is_noted: bool) -> None:
    """A quorum needs a program that votes, or the annotation; a budget alone gets a note."""
    more = {"kind": "StatefulSet", "replicas": 5, "serviceName": "web", **more}

    one = application(image, **more)

    assert (one.quorum(one.workloads[0]), bool(noted("quorum", *objects(image, **more)))) == (needed, is_noted)


@pytest.mark.parametrize(
    ("image", "probe", "counts"), [("oauth2-proxy:7", HTTP, False), ("nginx:1", READY, False), ("nginx:1", HTTP, True)]
)
def test_probes_of_sidecars(image: str, probe: Any, counts: bool) -> None:
    """The probe of a sidecar counts only if it reaches the application, and none is proposed for a sidecar."""
    pod = {"containers": [{"name": "a", "image": "own:1"}, {"name": "b", "image": image, **probe, **ports(80)}]}

    one = application("own:1", pod=pod)

    assert any(each.readiness_probe for each in one.workloads[0].template.spec.containers) == counts
    assert bool(noted("sidecar-probe", *objects("own:1", pod=pod))) != counts
    assert fix("readiness-probe", one) is None


def test_a_port_that_is_not_declared_is_a_question() -> None:
    """The drill takes it that the Service is right, says so, and asks before it probes that port."""
    note = noted("other-port", *objects("own:1", ports(8080)))

    assert note.startswith("Question: ")
    assert "correct the targetPort" in note
    assert fix("readiness-probe", application("own:1", ports(8080))).condition == "the pods listen on port 80"


@pytest.mark.parametrize(
    ("words", "is_asked"),
    [
        ("-p 80", False),
        ("--port=80 -v", False),
        ("--listen :80", False),
        ("--bind=0.0.0.0:80", False),
        ("-p 8080", True),
        ("--upstream=db:80", True),
        ("--bind 127.0.0.1:80", True),
        ("--db-port 80 --percent 80", True),
    ],
)
def test_a_port_in_the_arguments_is_no_question(words: str, is_asked: bool) -> None:
    """The arguments can confirm the port of the Service, but not with another host or any equal number."""
    assert bool(fix("readiness-probe", application("own:1", {"args": words.split()})).caution) == is_asked


@pytest.mark.parametrize(("name", "drilled"), [("http-metrics", [80]), ("grpc", [80, 90])])
def test_a_named_port_that_no_container_has(name: str, drilled: list[int]) -> None:
    """A port for metrics that leads nowhere is left out with a warning; any other one stays, and fails."""
    others = [service(ports=[{"name": "a", "port": 80}, {"name": "b", "port": 90, "targetPort": name}])]

    one = application("own:1", ports(80), others=others)

    assert [port.port for port in one.manifests.services[0].ports] == drilled
    assert bool(noted("side-port", *objects("own:1", ports(80), others=others))) == (drilled == [80])
