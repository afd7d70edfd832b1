"""What shows that a workload may run twice, that it needs a quorum, and which probes protect it."""

from __future__ import annotations

import pytest
import yaml
from support.kubernetes.notes import noted

from clusterproof.checker.drill.fixes.budget_fixes import one_at_a_time
from clusterproof.checker.drill.fixes.node_fixes import leave_at_all, leave_early
from clusterproof.checker.drill.fixes.probe_fixes import add_readiness_probe
from clusterproof.checker.drill.fixes.replica_fixes import second_pod
from clusterproof.checker.drill.fixes.rollout_fixes import start_first
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.drill.plan.second_pods import Twice, may_run_twice
from clusterproof.models.kubernetes.manifests.load import load_document_texts

SERVICE = """
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}"""
BUDGET = """
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web},
 spec: {selector: {matchLabels: {app: web}}, minAvailable: 1}}"""
AUTOSCALER = """
{apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: web},
 spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3}}"""
TCP = {"readinessProbe": {"tcpSocket": {"port": 80}}}
HTTP = {"readinessProbe": {"httpGet": {"port": 80}}}
PORT = {"ports": [{"containerPort": 80}]}


def documents(*containers, kind="Deployment", name="web", annotations=None, pod=None, others=(SERVICE,), **spec):
    named = [{"name": f"c{number}", **each} for number, each in enumerate(containers)]
    template = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": named, **(pod or {})}}
    workload = {
        "apiVersion": "apps/v1",
        "kind": kind,
        "metadata": {"name": name, "annotations": annotations or {}},
        "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": template, **spec},
    }
    return "\n---\n".join([yaml.safe_dump(workload), *others])


def manifests(*containers, **more):
    return load_document_texts([("web.yaml", documents(*containers, **more))])


def application(*containers, twice=(), **more):
    (found,) = applications(manifests(*containers, **more), twice=twice)
    return found, found.workloads[0]


@pytest.mark.parametrize(
    ("container", "more", "expected"),
    [
        ({"image": "redis:7-alpine"}, {}, Twice.HAS_DATA),
        ({"image": "docker.io/bitnami/postgresql:16"}, {}, Twice.HAS_DATA),
        ({"image": "clickhouse/clickhouse-server@sha256:1"}, {}, Twice.HAS_DATA),
        ({"image": "own:1", "ports": [{"containerPort": 5432}]}, {}, Twice.HAS_DATA),
        ({"image": "redis:7"}, {"twice": ["all"]}, Twice.HAS_DATA),
        ({"image": "oliver006/redis_exporter:v1"}, {}, Twice.UNKNOWN),
        ({"image": "registry:5000/shop/web:1"}, {}, Twice.UNKNOWN),
        ({"image": "gitlab-org/vault-demo/frontend:2"}, {}, Twice.UNKNOWN),
        ({"image": "own:1", "args": ["--leader-elect=false"]}, {}, Twice.UNKNOWN),
        ({"image": "own:1", "args": ["--leader-election-namespace=a"]}, {}, Twice.UNKNOWN),
        ({"image": "nginx:1"}, {"others": ()}, Twice.UNKNOWN),
        ({"image": "own-operator:1"}, {"strategy": {"rollingUpdate": {"maxUnavailable": 0}}}, Twice.UNKNOWN),
        ({"image": "own:1", "args": ["--leader-elect"]}, {"pod": {"hostNetwork": True}}, Twice.UNKNOWN),
        ({"image": "own:1", "args": ["--leader-elect"]}, {"others": ()}, Twice.YES),
        ({"image": "own:1", "env": [{"name": "ENABLE_LEADER_ELECTION", "value": "true"}]}, {}, Twice.YES),
        ({"image": "pgbouncer:1", "ports": [{"containerPort": 5432}]}, {}, Twice.YES),
        ({"image": "own:1"}, {"others": (SERVICE, AUTOSCALER)}, Twice.YES),
        ({"image": "own:1"}, {"strategy": {"rollingUpdate": {"maxUnavailable": 0}}}, Twice.YES),
        ({"image": "own:1"}, {"twice": ["all"]}, Twice.YES),
        ({"image": "redis:7"}, {"annotations": {"clusterproof/may-run-twice": "true"}}, Twice.YES),
        ({"image": "nginx:1"}, {"annotations": {"clusterproof/may-run-twice": "false"}}, Twice.FORBIDDEN),
        ({"image": "nginx:1"}, {"strategy": {"type": "Recreate"}}, Twice.STOPS_FIRST),
    ],
)
def test_evidence_for_a_second_pod(container, more, expected) -> None:
    """A second pod is a change with evidence for it, a question without evidence, and absent with evidence against."""
    found = application(container, **more)
    fix = second_pod(*found)

    assert may_run_twice(*found).answer is expected
    assert (fix and bool(fix.question)) == {Twice.YES: False, Twice.UNKNOWN: True}.get(expected)


def test_changes_that_can_do_harm_are_questions() -> None:
    """Ending Recreate, letting the only pod go, and evicting a pod with its data need the user's answer."""
    assert start_first(*application({"image": "own:1"}, replicas=2, strategy={"type": "Recreate"})).question
    assert one_at_a_time(*application({"image": "redis:7"}, others=(SERVICE, BUDGET))).question
    assert leave_early(*application({"image": "redis:7"})).question
    assert not leave_early(*application({"image": "own:1"})).question


def test_no_short_toleration_for_pods_that_tolerate_everything() -> None:
    """Their replacements would go to the lost workers, so the user is asked to name the taints."""
    found = application({"image": "own:1"}, pod={"tolerations": [{"operator": "Exists"}]})

    assert leave_early(*found) is None
    assert leave_at_all(*found).shown == {"tolerations": []}
    assert leave_at_all(*found).question


@pytest.mark.parametrize(
    ("image", "more", "needed", "is_noted"),
    [
        ("etcd:3", {}, 3, False),
        ("vault:1", {}, 1, False),
        ("vault:1", {"others": (SERVICE, BUDGET)}, 3, False),
        ("redis:7", {"others": (SERVICE, BUDGET)}, 1, True),
        ("elasticsearch:8", {"others": (SERVICE, BUDGET), "name": "logs-data"}, 1, True),
        ("own:1", {"annotations": {"clusterproof/quorum": "majority"}}, 3, False),
        ("own:1", {"annotations": {"clusterproof/quorum": "4"}}, 4, False),
        ("etcd:3", {"annotations": {"clusterproof/quorum": "none"}, "others": (SERVICE, BUDGET)}, 1, False),
    ],
)
def test_a_budget_alone_is_no_quorum(image, more, needed, is_noted) -> None:
    """A quorum needs a program that votes, or the annotation; a budget alone gets a note."""
    more = {"kind": "StatefulSet", "replicas": 5, "serviceName": "web", **more}
    found, workload = application({"image": image}, **more)

    assert (found.quorum(workload), bool(noted("quorum", documents({"image": image}, **more)))) == (needed, is_noted)


@pytest.mark.parametrize(
    ("sidecar", "counts"),
    [
        ({"image": "oauth2-proxy:7", **HTTP}, False),
        ({"image": "nginx:1", **TCP}, False),
        ({"image": "nginx:1", **HTTP}, True),
    ],
)
def test_probes_of_sidecars(sidecar, counts) -> None:
    """The probe of a sidecar counts only if it reaches the application, and none is proposed for a sidecar."""
    found, workload = application({"image": "own:1"}, {**sidecar, **PORT})

    assert any(each.readiness_probe for each in workload.template.spec.containers) == counts
    assert bool(noted("sidecar-probe", documents({"image": "own:1"}, {**sidecar, **PORT}))) != counts
    assert add_readiness_probe(found, workload) is None


def test_a_port_that_is_not_declared_is_a_question() -> None:
    """The drill takes it that the Service is right, says so, and asks before it probes that port."""
    container = {"image": "own:1", "ports": [{"containerPort": 8080}]}
    found, workload = application(container)
    note = noted("other-port", documents(container))

    assert [port.container_port for port in workload.template.spec.containers[0].ports] == [8080, 80]
    assert note.startswith("Question: ")
    assert "correct the targetPort" in note
    assert add_readiness_probe(found, workload).question == "does it listen on port 80?"


@pytest.mark.parametrize(("name", "drilled"), [("http-metrics", [80]), ("grpc", [80, 90])])
def test_a_named_port_that_no_container_has(name, drilled) -> None:
    """A port for metrics that leads nowhere is left out with a warning; any other one stays, and fails."""
    service = SERVICE.replace("{port: 80}", f"{{name: a, port: 80}}, {{name: b, port: 90, targetPort: {name}}}")
    found, _ = application({"image": "own:1", **PORT}, others=(service,))

    assert [port.port for port in found.manifests.services[0].ports] == drilled
    assert bool(noted("side-port", documents({"image": "own:1", **PORT}, others=(service,)))) == (drilled == [80])
