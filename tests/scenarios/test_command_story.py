"""`clusterproof story`: four steps from apply to running, and the experiment with the control plane."""

from pathlib import Path

import pytest
from support.harness.commands import run_command

AROUND_IT = """\
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 3
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: few}
spec: {hard: {pods: "5"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard}
webhooks:
- name: guard.example.com
  clientConfig: {service: {name: guard, namespace: default}}
  rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  failurePolicy: Ignore
  admissionReviewVersions: [v1]
  sideEffects: None
"""

REFUSED = "The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?"


def told(*words: str) -> str:
    """Return what the story command prints."""
    ran = run_command("story", *words)
    assert ran.code == 0
    return ran.out


def test_four_steps_from_apply_to_running() -> None:
    """The run without faults has its four steps in order, and ends with three ready pods."""
    text = told()
    steps = [
        "1  kubectl applies",
        "POST /apis/apps/v1/namespaces/default/deployments 201",
        "POST /apis/policy/v1/namespaces/default/poddisruptionbudgets 201",
        "POST /api/v1/namespaces/default/services 201",
        "2  the scheduler picks a node",
        "scheduler.bind(hello-server-a)",
        "3  the kubelet of that node notices",
        "4  it asks the container runtime",
        "start_container(hello-server-a)",
        "GET /api/v1/namespaces/default/pods?limit=500 200",
        "hello-server-a   1/1     Running   0",
        "sequenceDiagram",
    ]
    places = [text.find(step) for step in steps]

    assert -1 not in places
    assert places == sorted(places)
    assert text.count("1/1     Running   0") == 3


@pytest.mark.slow
def test_the_control_plane_stops_and_the_containers_run_on() -> None:
    """While the control plane is down, kubectl is refused but the port answers; afterwards the same pods exist."""
    text = told("--fault", "stop-control-plane")
    _, _, outage = text.partition("The fault: stop-control-plane")
    during, _, after = outage.partition("It recovers")

    assert during.count(REFUSED) == 2
    assert "3 of 3 containers keep running:" in during
    assert "200 OK, from one of hello-server-a, hello-server-b, hello-server-c" in during
    assert REFUSED not in after
    assert after.count("1/1     Running   0") == 3
    assert after.count("1/1     Running   1") == 4
    assert "the same pods as before, and none was restarted" in after


@pytest.mark.slow
def test_a_lost_worker_takes_the_port_with_it() -> None:
    """A lost worker is marked as unreachable, its pods are replaced, and its mapped port no longer answers."""
    text = told("--fault", "crash-node=1")

    assert "no answer: multinode-nodeport-worker, where the port leads, is down" in text
    assert "node-lifecycle.mark_unreachable(multinode-nodeport-worker)" in text
    assert "Nothing repairs it." in text


@pytest.mark.slow
def test_a_pod_that_fits_nowhere_is_told() -> None:
    """The story of a pod that stays Pending names the filter that refuses each node."""
    text = told("anti-affinity")

    assert "hello-server-c   0/1     Pending   0          <none>" in text
    assert "kind-worker2: node(s) didn't match pod anti-affinity rules" in text


@pytest.mark.slow
def test_the_story_is_written_too(tmp_path: Path) -> None:
    """With --out, the story is written as a Markdown file with a diagram, and as a graph."""
    told("--out", str(tmp_path))

    assert "```mermaid\nsequenceDiagram" in (tmp_path / "story.md").read_text()
    assert "bind(" in (tmp_path / "story.dot").read_text()
    picture = (tmp_path / "story.svg").read_text()
    assert all(f">{lane}<" in picture for lane in ("kube-apiserver", "etcd", "container runtime"))


def test_manifests_of_the_user_have_a_story(tmp_path: Path) -> None:
    """The story of a bare pod in its own namespace shows how it is applied, bound and started."""
    (tmp_path / "pod.yaml").write_text(
        "apiVersion: v1\nkind: Pod\nmetadata: {name: job, namespace: ci}\nspec: {containers: [{name: a, image: b}]}\n"
    )
    text = told("-f", str(tmp_path / "pod.yaml"))

    assert "POST /api/v1/namespaces/ci/pods 201" in text
    assert "$ kubectl get pods -n ci" in text
    assert "job    1/1     Running" in text


def test_init_containers_are_part_of_the_story(tmp_path: Path) -> None:
    """The story and its diagram show that init containers run before the containers."""
    spec = "{initContainers: [{name: first, image: i}], containers: [{name: web, image: i}]}"
    (tmp_path / "pod.yaml").write_text(f"{{apiVersion: v1, kind: Pod, metadata: {{name: web}}, spec: {spec}}}")
    text = told("-f", str(tmp_path / "pod.yaml"))

    assert "kubelet[kind-worker].finish_init_container(web)" in text
    assert "an init container of web is done, start what comes next" in text.replace("<br/>", " ")


@pytest.mark.slow
def test_autoscalers_quotas_and_webhooks_are_applied_by_their_paths(tmp_path: Path) -> None:
    """The story names the API path of each object that kubectl posts, whatever its kind."""
    (tmp_path / "all.yaml").write_text(_application("web") + AROUND_IT)
    text = told("-f", str(tmp_path / "all.yaml"))

    for path in (
        "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
        "/api/v1/namespaces/default/resourcequotas",
        "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
    ):
        assert f"POST {path} 201" in text


@pytest.mark.slow
def test_an_autoscaler_follows_the_load(tmp_path: Path) -> None:
    """The story shows the pods that an autoscaler adds for more CPU, and takes away minutes after the load has gone."""
    (tmp_path / "all.yaml").write_text(_application("web").replace("replicas: 2", "replicas: 1") + AROUND_IT)
    begin, more, less = told("-f", str(tmp_path / "all.yaml")).split("Deployment/web needs ")

    assert ".spec.replicas 1 -> 2" in begin
    assert "more CPU: 32m instead of 16m" in more
    assert ".spec.replicas 2 -> 3" in more
    assert ".spec.replicas 3 -> 2" in less


def _application(name: str) -> str:
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers: [{{name: web, image: i, resources: {{requests: {{cpu: 10m}}}}}}]
"""
