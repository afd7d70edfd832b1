"""`clusterproof drill` as its users run it."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from clusterproof.checker.cli import main

PROBE = "readinessProbe: {tcpSocket: {port: 8080}}"

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec: {{containers: [{{name: web, image: web, ports: [{{containerPort: 8080}}], {probe}}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec: {{selector: {{app: web}}, ports: [{{port: 80, targetPort: 8080}}]}}
"""

VOLUME = """\
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: web, readinessProbe: {tcpSocket: {port: 8080}}}]
      volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
"""
"""A Deployment whose pods need a disk that only one node at a time can attach."""


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Run in an empty folder."""
    monkeypatch.chdir(tmp_path)
    return tmp_path


def write(replicas: int = 1, probe: str = PROBE) -> None:
    """Write web.yaml: a Deployment with a Service."""
    Path("web.yaml").write_text(WEB.format(replicas=replicas, probe=probe))


def answers(*words: str) -> dict[str, Any]:
    """Return the JSON of a drill of web.yaml."""
    main(["drill", "-f", "web.yaml", *words, "--json", "out.json"])
    found: dict[str, Any] = json.loads(Path("out.json").read_text())
    return found


def outages(found: dict[str, Any]) -> dict[str, int | None]:
    """Return how long the only Service is down, by event; None if it stays down."""
    [service] = found["services"]
    shown = {name: service["events"][name] for name in found["shown_events"]}
    return {name: event["seconds"] for name, event in shown.items() if event["outcome"] in ("down", "never")}


def test_one_pod() -> None:
    """A Service with one pod is down whenever this pod is, for as long as its replacement takes."""
    write()

    assert outages(answers()) == {
        "container-crash": 10,
        "upgrade": 10,
        "worker-reboot": 130,
        "worker-lost": 360,
        "zone-lost": 370,
        "worker-lost-after-upgrade": 360,
    }


def test_outages_after_one_another_are_two() -> None:
    """A worker that is lost after an upgrade causes an outage as long as one that is lost at any other time."""
    write(probe="readinessProbe: {tcpSocket: {port: 8080}, initialDelaySeconds: 90}")
    events = ["--event", "worker-lost", "--event", "worker-lost-after-upgrade"]

    found = answers(*events)

    assert outages(found) == {"worker-lost": 440, "worker-lost-after-upgrade": 440}
    last = found["services"][0]["events"]["worker-lost"]["story"][-1]["text"]
    assert last == "a readiness probe succeeds for the first time, web answers again"


def test_no_readiness_probe() -> None:
    """Without a readiness probe, a rollout replaces all pods before a new one listens, and a bad release stays."""
    write(replicas=3, probe="")

    assert outages(answers("--event", "rollout", "--event", "bad-release")) == {"bad-release": None, "rollout": 10}


def test_volume_of_one_node() -> None:
    """A rollout with a local disk ends only if the old pod is stopped first, because the new one needs its disk."""
    Path("web.yaml").write_text(VOLUME)

    found = answers("--event", "rollout", "--event", "bad-release")
    [service], [question] = found["services"], found["questions"]

    assert service["events"]["rollout"]["outcome"] == "unfinished"
    assert (question["what_to_do"], found["changes"]) == ("stop the old pod first", [])


@pytest.mark.parametrize(
    ("event", "until"),
    [("worker-lost", "delete the Node"), ("zone-lost", "bring a worker of that zone back")],
)
def test_volume_of_a_lost_worker(event: str, until: str) -> None:
    """A pod with a local disk returns only when its lost worker's Node is deleted, or when its lost zone is back."""
    Path("web.yaml").write_text(VOLUME)

    [service] = answers("--event", event)["services"]

    assert service["events"][event]["outcome"] == "never"
    assert service["events"][event]["action"].startswith(until)


@pytest.mark.parametrize(
    ("workers", "until"),
    [("1", "bring a worker back"), ("2", "bring the worker back, because its pods fit on no other")],
)
def test_pods_that_fit_only_on_the_lost_worker(workers: str, until: str) -> None:
    """If no other worker can run the pods, the advice is to bring the lost worker back."""
    write()
    pinned = "spec: {nodeSelector: {kubernetes.io/hostname: worker-1}, containers"
    Path("web.yaml").write_text(Path("web.yaml").read_text().replace("spec: {containers", pinned))

    [service] = answers("--event", "worker-lost", "--workers", workers)["services"]

    assert service["events"]["worker-lost"]["action"] == until


@pytest.mark.parametrize("policy", ["OrderedReady", "Parallel"])
def test_bad_release_of_a_stateful_set(policy: str) -> None:
    """With OrderedReady, a broken pod must be deleted after its release is rolled back."""
    write()
    kind = f"kind: StatefulSet\nmetadata: {{name: web}}\nspec:\n  podManagementPolicy: {policy}"
    text = Path("web.yaml").read_text().replace("kind: Deployment\nmetadata: {name: web}\nspec:", kind)
    Path("web.yaml").write_text(text)

    [service] = answers("--event", "bad-release")["services"]
    broken = " and delete its broken pods" if policy == "OrderedReady" else ""

    assert service["events"]["bad-release"]["action"] == f"roll the release back{broken}"


def test_nothing_replaces_a_bare_pod() -> None:
    """After a drain, a pod without a workload is gone until somebody creates it again."""
    pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: web}]}"
    Path("web.yaml").write_text(pod)

    [service] = answers("--event", "upgrade")["services"]

    assert service["events"]["upgrade"]["action"].startswith("create the pod again")


@pytest.mark.parametrize(
    ("startup", "never"), [(["--startup", "60s"], True), (["--startup", "20s"], False), ([], False)]
)
def test_probe_that_kills_a_slow_start(startup: list[str], never: bool) -> None:
    """A container that needs longer than its liveness probe waits never starts."""
    write(probe=f"{PROBE}, livenessProbe: {{tcpSocket: {{port: 8080}}}}")

    [service] = answers("--event", "worker-lost", *startup)["services"]

    assert bool(service["broken"]) == never
    assert not never or "kills the container after 20 seconds" in service["broken"]
    assert service["events"]["worker-lost"]["outcome"] == ("never" if never else "down")


def test_startup_is_what_the_user_says() -> None:
    """An outage lasts until the new container listens, after the time that --startup says."""
    write()

    assert outages(answers("--event", "container-crash", "--startup", "40s")) == {"container-crash": 40}


def test_changes_are_written_for_kustomize(capsys: pytest.CaptureFixture[str]) -> None:
    """The written component contains each change as a patch, and nothing else."""
    write(probe="")
    main(["drill", "-f", "web.yaml", "--twice", "web", "--write-fixes", "fixes"])

    component = yaml.safe_load(Path("fixes/kustomization.yaml").read_text())
    patches = [yaml.safe_load(Path("fixes", patch["path"]).read_text()) for patch in component["patches"]]

    assert "components: [fixes]" in capsys.readouterr().err
    assert component["kind"] == "Component"
    assert sorted(path.name for path in Path("fixes").iterdir()) == sorted(
        ["kustomization.yaml", *(patch["path"] for patch in component["patches"])]
    )
    assert {(patch["kind"], patch["metadata"]["name"]) for patch in patches} == {("Deployment", "web")}
    assert {"replicas": 2} in [patch["spec"] for patch in patches]


@pytest.mark.parametrize(
    ("accepted", "code"),
    [
        ([], 1),
        (["any<=7m"], 0),
        (["worker-lost<=6m"], 1),
        (["worker-lost<=6m", "any<=2m10"], 0),
        (["web:any<=1h"], 0),
        (["shop:any<=1h"], 1),
    ],
)
def test_exit_code_says_whether_an_outage_is_accepted(accepted: list[str], code: int) -> None:
    """The exit code is 1 if an outage lasts longer than the user accepts, and 0 otherwise."""
    write()
    events = ["--event", "worker-lost", "--event", "worker-reboot"]

    assert main(["drill", "-f", "web.yaml", *events, *(f"--accept={text}" for text in accepted)]) == code


def test_an_accepted_finding_names_something_that_exists(capsys: pytest.CaptureFixture[str]) -> None:
    """A name that no Service or workload has is a warning, because it may be a typing error."""
    write()
    main(["drill", "-f", "web.yaml", "--event", "worker-lost", "--accept", "wep:any<=1h", "--accept", "web:any<=1h"])
    said = " ".join(capsys.readouterr().out.split())

    assert "Warning: Accepted findings name wep, and there is no such Service or workload." in said
    assert "name web," not in said


def test_a_local_traffic_policy_keeps_no_request_from_a_lost_worker() -> None:
    """With externalTrafficPolicy Local, requests from the cluster still reach a lost worker until it is noticed."""
    write(2)
    text = Path("web.yaml").read_text()
    Path("web.yaml").write_text(
        text.replace("spec: {selector: {app", "spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app")
    )

    outcome = answers("--event", "worker-lost")["services"][0]["events"]["worker-lost"]
    assert (outcome["outcome"], outcome["partly_seconds"]) == ("some", 50)


@pytest.mark.parametrize(("name", "code"), [("web", 1), ("other", 0)])
def test_a_service_with_a_wrong_selector_never_answers(
    name: str, code: int, capsys: pytest.CaptureFixture[str]
) -> None:
    """A Service that misses the Deployment of its name is an outage; another one may lead to pods made elsewhere."""
    write(2)
    text = Path("web.yaml").read_text().replace("spec: {selector: {app: web}", "spec: {selector: {app: wep}")
    Path("web.yaml").write_text(
        text.replace("kind: Service\nmetadata: {name: web}", f"kind: Service\nmetadata: {{name: {name}}}")
    )

    assert main(["drill", "-f", "web.yaml", "--event", "container-crash"]) == code
    said = " ".join(capsys.readouterr().out.split())
    assert ("web never answers: it selects no pod" in said) is (code == 1)
    assert ("Services without pods" in said) is (code == 0)


def test_a_service_of_the_leader_is_not_wrong() -> None:
    """A label that an application gives to its leader is in no manifest, so its Service is not an outage."""
    write(2)
    text = (
        Path("web.yaml").read_text().replace("spec: {selector: {app: web}", "spec: {selector: {app: web, role: master}")
    )
    Path("web.yaml").write_text(text)

    assert [each["broken"] for each in answers("--event", "container-crash")["services"]] == [None]


def test_a_webhook_that_refuses_its_own_pods(capsys: pytest.CaptureFixture[str]) -> None:
    """If the only pod behind a webhook for pods is lost, no new one can be created."""
    write()
    Path("hook.yaml").write_text(
        "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: web}, "
        "webhooks: [{name: web.example.com, sideEffects: None, admissionReviewVersions: [v1], "
        "clientConfig: {service: {name: web, namespace: default, port: 80}}, "
        "rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}"
    )

    assert main(["drill", "-f", "web.yaml", "-f", "hook.yaml", "--event", "worker-lost"]) == 1
    said = " ".join(capsys.readouterr().out.split())
    assert "web is down until you delete its webhook configuration" in said


def test_a_budget_that_selects_nothing_is_a_mistake(capsys: pytest.CaptureFixture[str]) -> None:
    """A PodDisruptionBudget with a wrong label is named, because it protects no pod."""
    write(2)
    Path("budget.yaml").write_text(
        "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, "
        "spec: {maxUnavailable: 1, selector: {matchLabels: {app: wep}}}}"
    )
    main(["drill", "-f", "web.yaml", "-f", "budget.yaml", "--event", "container-crash"])
    said = " ".join(capsys.readouterr().out.split())

    assert "No outage in what was drilled: 1 Service keeps answering." in said
    assert "Mistake: budget.yaml:1: PodDisruptionBudget/web protects no pod" in said


def test_a_probe_on_an_undeclared_port_is_a_question(capsys: pytest.CaptureFixture[str]) -> None:
    """The answer names a port that the probes ask and no container declares, because it may be a mistake."""
    write(2, "readinessProbe: {tcpSocket: {port: 8081}}")
    main(["drill", "-f", "web.yaml", "--event", "container-crash"])
    said = " ".join(capsys.readouterr().out.split())

    assert "Question: web.yaml:1: Does web listen on port 8081?" in said


def test_no_component_without_changes(capsys: pytest.CaptureFixture[str]) -> None:
    """If the only change is a label of nodes, no component is written, because kustomize refuses an empty one."""
    write(replicas=2)
    manifest = Path("web.yaml")
    manifest.write_text(
        manifest.read_text().replace("spec: {containers:", "spec: {nodeSelector: {gpu: a}, containers:")
    )
    nodes = [{"role": "control-plane"}, {"role": "worker", "labels": {"gpu": "a"}}, {"role": "worker"}]
    kind = {"kind": "Cluster", "apiVersion": "kind.x-k8s.io/v1alpha4", "nodes": nodes}
    Path("kind.yaml").write_text(yaml.safe_dump(kind))
    main(["drill", "-f", "web.yaml", "--cluster", "kind.yaml", "--event", "worker-lost", "--write-fixes", "fixes"])
    said = capsys.readouterr().err

    assert not Path("fixes").exists()
    assert "There are no changes, so" in said
    assert "1 question is open" in said


def test_fixes_in_use_are_kept(capsys: pytest.CaptureFixture[str]) -> None:
    """An existing component is not overwritten, because the manifests may already use its changes."""
    write()
    Path("fixes").mkdir()
    Path("fixes/kustomization.yaml").write_text("kind: Component")

    assert main(["drill", "-f", "web.yaml", "--write-fixes", "fixes"]) == 2
    assert "fixes/kustomization.yaml exists" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("words", "says"),
    [
        (["--startup", "0"], "an application needs some time to start"),
        (["--startup", "soon"], "'soon' is not a duration"),
        (["--event", "worker-los"], "worker-lost"),
        (["--accept", "worker-lost"], "write for example worker-lost<=60s"),
        (["--accept", "worker-los<=1m"], "worker-lost"),
        (["--once", "Deployment/wep"], "Deployment/web"),
        (["philosophers"], "only a cluster can be drilled"),
    ],
)
def test_wrong_words_get_a_line(words: list[str], says: str, capsys: pytest.CaptureFixture[str]) -> None:
    """Wrong options are refused with exit code 2 and one line that says what to write."""
    write()
    given = words if words == ["philosophers"] else ["-f", "web.yaml", *words]

    assert main(["drill", *given]) == 2
    assert says in capsys.readouterr().err


def test_broken_service_is_named_first(capsys: pytest.CaptureFixture[str]) -> None:
    """A Service whose named port no container has is reported first, as one that never answers."""
    write()
    Path("web.yaml").write_text(Path("web.yaml").read_text().replace("targetPort: 8080", "targetPort: admin"))

    assert main(["drill", "-f", "web.yaml", "--event", "worker-lost"]) == 1
    assert capsys.readouterr().out.startswith("web never answers.")
