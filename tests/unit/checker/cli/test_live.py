"""`--live` with a replacement of kubectl; tests/observed/test_live_cluster.py uses a real API server."""

import json
import os
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import (
    as_text,
    budget,
    cron_job,
    default_class,
    env,
    ingress,
    job,
    read,
    scaled_object,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.dumps import changed, node, pod, tls

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.cluster.inputs import read_files
from clusterproof.checker.k8s.reading.live import CERTIFICATES, masked_dump, read_cluster
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.manifests.live_objects import reduced

SCRIPT = """\
#!/bin/sh
printf '%s\\n' "$*" >> calls
case "$*" in
  *"context broken"*budgets*) echo "Unable to connect to the server: EOF" >&2; exit 1 ;;
  *"context guest"*statefulsets*) echo "Error from server (Forbidden)" >&2; exit 1 ;;
  *"context guest"*"pods -A"*) echo "Error from server (Forbidden)" >&2; exit 1 ;;
  *"context guest"*budgets*-A*|*"context guest"*nodepools*) echo "Error from server (Forbidden)" >&2; exit 1 ;;
  *"context strange"*) echo "Please log in" ;;
  *"context expired"*) echo "error: You must be logged in" >&2; exit 1 ;;
  *"context plugin"*api-versions) echo "Enter the code ABC to sign in" >&2; echo v1 ;;
  *api-versions) printf '%s\\n' argoproj.io/v1alpha1 argoproj.io/v1beta1 karpenter.sh/v1 v1 ;;
  *budgets*-A*) cat budgets ;;
  *nodepools*) cat nodepools ;;
  *"get pods -A"*) cat pods ;;
  *"get deployments"*) cat deployments ;;
  *"get nodes"*) echo '{"items": [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1"},
    "status": {"allocatable": {"cpu": "1"}}}]}' ;;
  *"get secrets"*) cat secrets ;;
  *configmaps*) echo "shop settings LEVEL / logo.png" ;;
  *) echo '{"items": []}' ;;
esac
"""


@pytest.fixture(autouse=True)
def kubectl(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Put the replacement first on the PATH."""
    (here / "kubectl").write_text(SCRIPT)
    for name in ("deployments", "pods", "budgets", "nodepools"):
        (here / name).write_text("{}")
    secret = tls("web", "example.com", 0)[1]
    (here / "secrets").write_text(f"shop web {secret['data']['tls.crt']}")
    (here / "kubectl").chmod(0o755)
    monkeypatch.setenv("PATH", f"{here}{os.pathsep}{os.environ['PATH']}")


def test_a_cluster_is_only_read(here: Path) -> None:
    """After the first, every call is a `kubectl get` in the context, and of Secrets it prints only certificates."""
    cluster = read_cluster("--live --context test", "", with_nodes=True)

    first, *calls = (here / "calls").read_text().splitlines()
    assert first == "--context test api-versions"
    assert all(call.startswith("--context test get ") and "--raw" not in call for call in calls)
    assert "--context test get Rollout.argoproj.io -A -o json" in calls
    assert not any("--request-timeout" in call for call in calls)  # it switches off the in-cluster configuration
    assert [CERTIFICATES in call for call in calls if "secret" in call.lower()] == [True]
    assert '"data": {"LEVEL": ""}, "binaryData": {"logo.png": ""}' in cluster


@pytest.mark.parametrize(("context", "said"), [("strange", ""), ("expired", "error: You must be logged in\n")])
def test_a_cluster_that_does_not_answer_is_an_error(capfd, context: str, said: str) -> None:
    """The first call decides that, and the user sees the reason of kubectl."""
    with pytest.raises(UsageError, match="gets no answer"):
        read_cluster(f"--live --context {context}", "", with_nodes=False)

    assert capfd.readouterr().err == said


def test_the_prompt_of_a_login_is_shown(capfd) -> None:
    """A plugin prints it during the first call."""
    read_cluster("--live --context plugin", "", with_nodes=False)

    assert capfd.readouterr().err == "Enter the code ABC to sign in\n"


def test_a_kind_that_cannot_be_listed_is_an_omission() -> None:
    """It is not taken to have no objects."""
    (omission,) = read(read_cluster("--live --context broken", "", with_nodes=False)).omitted

    assert (omission.kind, "Unable to connect" in omission.detail) == ("PodDisruptionBudget", True)


@pytest.mark.slow
@pytest.mark.parametrize(("context", "code"), [("test", 0), ("broken", 3)])
def test_a_saved_dump_knows_what_was_not_listed(here: Path, context: str, code: int) -> None:
    """A drain gets the same exit code from it, it has no Secret, and a later dump may replace it."""
    live = ["drill", "--live", f"--context={context}", "--drain=n1", "--save-dump=dump.json"]

    assert [main(live), main(live), main(["drill", "-f", "dump.json", "--drain=n1"])] == [code] * 3
    assert "Secret" not in (here / "dump.json").read_text()


@pytest.mark.slow
def test_a_dump_replaces_no_manifest(here: Path) -> None:
    """The run is refused."""
    (here / "web.yaml").write_text("apiVersion: v1")

    assert main(["drill", "--live", "--drain=n1", "--save-dump=web.yaml"]) == 2
    assert (here / "web.yaml").read_text() == "apiVersion: v1"


def deploy(here: Path, deployment: dict) -> None:
    """Put a Deployment into the cluster."""
    (here / "deployments").write_text(json.dumps({"items": [with_metadata(deployment, uid="1", namespace="default")]}))


@pytest.mark.slow
@pytest.mark.parametrize("options", ["--context=test", "--context=broken", "--context=guest", "-n=default"])
@pytest.mark.parametrize("question", ["--drain=n1", "--event=rollout"])
def test_a_saved_dump_answers_as_the_cluster_does(command, here: Path, options: str, question: str) -> None:
    """The exit code, the gaps, and the drain with its command are the same."""
    deploy(here, workload(replicas=2))

    def answer(*words: str) -> tuple[object, ...]:
        ran = command("drill", question, "--strict", "--cores=1", "--json=-", *words)
        data = json.loads(ran.out.replace("dump.json", "--live"))
        return ran.code, data.get("drain"), data.get("coverage"), data.get("incomplete")

    assert answer("--live", options, "--save-dump=dump.json") == answer("-f=dump.json")


def run_elsewhere(here: Path, *pods: dict) -> list[dict]:
    """Put pods into another namespace, and return them."""
    items = [changed(each, uid=each["metadata"]["name"], namespace="other") for each in pods]
    (here / "pods").write_text(json.dumps({"items": items}))
    return items


def test_pods_of_other_namespaces_keep_what_moves_them(here: Path) -> None:
    """They keep their workload and the labels that some rule selects, and nothing is reported as missing."""
    term = {"topologyKey": "zone", "labelSelector": {"matchExpressions": [{"key": "tier", "operator": "Exists"}]}}
    affinity = {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    run_elsewhere(
        here,
        changed(pod("api-a", "n1"), "spec", affinity=affinity),
        changed(pod("db-0", "", owner="StatefulSet"), labels={"tier": "data", "customer": "hunter2"}),
        changed(pod("etcd-n1", "n1", owner="Node"), annotations={"kubernetes.io/config.mirror": "hunter2"}),
        changed(pod("old-a", ""), "status", phase="Failed"),
    )

    dump = read_cluster("--live", "default", with_nodes=True)

    found = read(dump)
    assert [(each.workload, each.node, each.labels, each.is_mirror) for each in found.status.pods] == [
        (("Deployment", "other", "api"), "n1", {"pod-template-hash": "r1"}, False),
        (("StatefulSet", "other", "db"), "", {"tier": "data"}, False),
        (("Node", "other", "etcd"), "n1", {}, True),
    ]
    assert (found.omitted, found.warnings, "hunter2" in dump) == ((), (), False)


@pytest.mark.parametrize(
    ("context", "namespace", "lacks_pods"),
    [("test", "", False), ("test", "shop", False), ("guest", "", True), ("guest", "shop", True)],
)
def test_a_dump_knows_whether_it_lacks_pods(context: str, namespace: str, lacks_pods: bool) -> None:
    """An earlier release kept no owners in other namespaces, so its dump of one namespace always does."""
    dump = read_cluster(f"--live --context {context}", namespace, with_nodes=False)
    earlier = dump.replace('"has_pods_outside": true, ', "")

    assert read(dump).status.inventory.lacks_pods == lacks_pods
    assert read(earlier).status.inventory.lacks_pods == (lacks_pods or bool(namespace))


def test_no_pod_is_both_live_and_in_the_file_of_nodes(here: Path) -> None:
    """The file may be older, so it loses all pods of the workloads that the cluster shows."""
    pods = run_elsewhere(here, pod("api-a", "n1"), pod("api-b", "n1"), pod("db-a", "n1"))
    run_elsewhere(here, pod("api-a", "n1"), pod("api-c", "n1"))
    texts = {"--live": read_cluster("--live", "default", with_nodes=False), "nodes": as_text(node("n1"), *pods)}

    inputs = read_files(Request(manifests=("--live",), nodes="nodes", texts=texts))

    assert [each.name for each in inputs.applied[0].status.pods] == ["api-a", "api-c", "db-a"]


@pytest.mark.slow
def test_a_drain_leaves_pods_of_other_namespaces_alone(command, here: Path) -> None:
    """Their owners change nothing, and neither does a Pending one."""
    deploy(here, workload(replicas=2))

    def answer(*pods: dict) -> dict:
        run_elsewhere(here, *pods)
        return json.loads(command("drill", "--live", "-n=default", "--drain=n1", "--cores=1", "--json=-").out)["drain"]

    owned = answer(pod("api-a", "n1"), pod("api-b", ""))

    assert [each["name"] for each in owned["pods"]] == ["api-a"]
    assert owned == answer(changed(pod("api-a", "n1"), ownerReferences=[]))


def test_a_dump_knows_the_dates_of_certificates() -> None:
    """It needs no Secret for that."""
    dump = read_cluster("--live", "", with_nodes=False)
    (expected,) = read(tls("web", "example.com", 0)[1]).status.certificates.values()

    assert read(dump).status.certificates["shop", "web"].end_time == expected.end_time
    assert "tls.crt" not in dump


def test_an_inventory_of_another_version_is_refused(command, here: Path) -> None:
    """Its gaps would go unnoticed."""
    (here / "dump.json").write_text(read_cluster("--live", "", with_nodes=True).replace("proof/v1", "proof/v2"))
    ran = command("drill", "-f=dump.json")

    assert (ran.code, "upgrade clusterproof" in ran.err) == (2, True)


@pytest.mark.slow
def test_only_the_owner_reads_dumps_and_traces(command, here: Path) -> None:
    """No file has the password, and exactly those with its mask have mode 0600, also if they replace a public one."""
    deploy(here, workload(container=env(PASSWORD="hunter2")))
    (here / "out").mkdir()
    (here / "out/dump.json").write_text(read_cluster("--live", "", with_nodes=True))
    common = "--live", "--cores=1", "--out=out"

    command("drill", *common, "--event=worker-lost", "--save-dump=out/dump.json")
    only = "--property=replicas-converge", "--fault=crash-node=1", "--try-fixes=off"
    command("check", *common, *only, "--json=out/check.json", "--html=out/check.html")

    files = [*(here / "out").iterdir()]
    masked = [each for each in files if b"masked1" in each.read_bytes()]
    assert not any(b"hunter2" in each.read_bytes() for each in files)
    assert 3 <= len(masked) < len(files)
    assert "replayed: " in command("replay", "out/worker-lost-1.itf.json").out
    assert masked == [each for each in files if each.stat().st_mode & 0o777 == 0o600]


def with_header(value: str) -> dict:
    """Return a Deployment whose probe sends a header."""
    headers = [{"name": "Authorization", "value": value}]
    return workload(container={"readinessProbe": {"httpGet": {"port": 80, "httpHeaders": headers}}})


def with_passwords(password: str = "hunter2", host: str = "localhost") -> dict:
    """Return a Deployment with a password in a variable, an argument and the header of a probe."""
    headers = [{"name": "Authorization", "value": password}]
    probe = {"readinessProbe": {"httpGet": {"port": 80, "httpHeaders": headers}}}
    settings = env(URL=f"redis://:{password}@{host}:6379") | {"args": ["--password", password]}
    return workload(replicas=2, container=probe | settings)


def save(here: Path, name: str, deployment: dict) -> str:
    """Save the dump of a cluster with a Deployment, and return its text."""
    deploy(here, deployment)
    main(["drill", "--live", "--drain=n1", f"--save-dump={name}"])
    return (here / name).read_text()


@pytest.mark.slow
def test_a_saved_dump_has_no_hash_of_a_password(here: Path) -> None:
    """Two clusters that differ only in a password have the same objects in their dumps."""
    one, other = (save(here, "dump.json", with_passwords(each)).splitlines()[1] for each in ("hunter2", "another"))

    assert one == other
    assert "redis://:masked" in one


@pytest.mark.slow
@pytest.mark.parametrize("new", ["new.yaml", "new.json"])
@pytest.mark.parametrize("host", ["localhost", "web"])
def test_a_mask_is_no_change(command, here: Path, new: str, host: str) -> None:
    """That holds against manifests and against a dump with other numbers, but a new host beside the mask is one."""
    save(here, "old.json", with_passwords())
    dump = save(here, "new.json", with_passwords(host=host))
    (here / "new.json").write_text(dump.replace("masked", "masked1"))
    (here / "new.yaml").write_text(as_text(with_passwords(host=host)))

    ran = command("drill", f"-f={new}", "--from=old.json", "--event=change", "--cores=1")

    assert (ran.code, "differs from" in ran.out) == (0, host == "localhost"), ran.out
    assert "any new value behind a mask in Deployment/web" in " ".join(ran.out.split())


def test_texts_that_nothing_reads_are_masked() -> None:
    """What is read beside them stays."""
    marks = {"nginx.ingress.kubernetes.io/server-snippet": "hunter2", "kubernetes.io/ingress.class": "nginx"}
    objects = [
        with_header("hunter2"),
        ingress(marks=marks),
        cron_job(job(container={"command": ["dump", "-phunter2"]}), "0 * * * *"),
        job("idle", {"command": ["sleep", "infinity"]}),
        default_class("disk.csi.azure.com", skuName="Premium_ZRS", key="hunter2") | {"mountOptions": ["hunter2"]},
        scaled_object(triggers=[{"metadata": {"host": "amqp://me:hunter2@queue"}}]),
        service(selector={"url": "web"}),
        thing("ServiceAccount", "strict", marks={"kubernetes.io/enforce-mountable-secrets": "true"}),
    ]

    text = masked_dump(json.dumps({"items": [*map(reduced, objects)]}))

    assert "hunter2" not in text
    assert all(each in text for each in ('"nginx"', "infinity", "mountable", '"url": "web"'))
    assert read(text).storage_classes[0].volume_kind == "regional"


@pytest.mark.slow
@pytest.mark.parametrize(("value", "is_same"), [("old", True), ("new", False)])
def test_a_change_of_a_free_text_is_noticed(command, here: Path, value: str, is_same: bool) -> None:
    """The same text is no change."""
    deploy(here, with_header("old"))
    (here / "new.yaml").write_text(as_text(with_header(value)))

    ran = command("drill", "-f=new.yaml", "--from=live", "--event=change", "--cores=1")

    assert (ran.code, "differs from the cluster" in ran.out) == (0, is_same), ran.out


@pytest.mark.slow
def test_budgets_of_other_namespaces_hold_a_drain(here: Path) -> None:
    """A user who may not list them only gets a note."""
    deploy(here, workload(replicas=0))
    run_elsewhere(here, pod("db-a", "n1"))
    closed = with_metadata(budget("db", minAvailable=1), uid="1", namespace="other")
    (here / "budgets").write_text(json.dumps({"items": [closed]}))

    admin, guest = (run_on(f"check --live --context={each} -n default --event=upgrade") for each in ("test", "guest"))

    assert (admin.code, [each["code"] for each in admin.data["broken_now"]]) == (1, ["budget-blocks-now"])
    assert "budgets" not in admin.data.get("blind_spots", ())
    assert (guest.code, "budgets" in guest.data["blind_spots"]) == (0, True)


def test_node_pools_are_listed_if_possible(here: Path) -> None:
    """They keep their limits and conditions, and a refusal is no gap."""
    status = {"conditions": [{"type": "Ready", "status": "False"}]}
    pool = with_metadata(
        thing("NodePool", "main", "karpenter.sh/v1", spec={"limits": {"cpu": "8"}}, status=status), uid="1"
    )
    (here / "nodepools").write_text(json.dumps({"items": [pool]}))

    admin, guest = (read_cluster(f"--live --context {each}", "", with_nodes=True) for each in ("test", "guest"))

    assert read(admin).status.unready_node_pools == {"main"}
    assert '"limits": {"cpu": "8"}' in admin
    assert "NodePool" not in guest
