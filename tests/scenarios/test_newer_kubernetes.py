"""Nodes of a release that is not modelled, and objects that only newer releases accept."""

from pathlib import Path

import pytest
from support.harness.commands import Ran, run_on
from support.kubernetes import dumps
from support.kubernetes.builder import (
    QUEUE,
    Object,
    app,
    as_text,
    autoscaler,
    budget,
    init,
    probe,
    read,
    requests,
    service,
    webhook,
    workload,
)
from support.kubernetes.full_nodes import checked, nodes

from clusterproof.checker.cli import main
from clusterproof.models.kubernetes.api.versions import NEWEST
from clusterproof.models.kubernetes.manifests.errors import ManifestError

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

NEXT = f"1.{NEWEST + 1}"
UPGRADE = "--event=upgrade"
TO_ZERO = autoscaler(0, 2, metrics=[QUEUE])


def workers(version: str = "1.37") -> list[Object]:
    return [dumps.changed(each, "status", nodeInfo={"kubeletVersion": f"v{version}.0"}) for each in nodes(2)]


def limits_of(found: Ran, name: str = "web") -> list[str]:
    [cell] = [each for each in found.data["cells"] if each["workload"] == f"Deployment/{name}"]
    return [each["text"] for each in cell["limits"]]


def test_newer_nodes_refute_a_flaw_and_its_trace_replays() -> None:
    """They are checked by the rules of the nearest release."""
    assert checked([workload(), budget(minAvailable=1)], workers(NEXT), UPGRADE, "--out=found").code == 1

    trace = str(min(Path("found").glob("*.json")))
    assert [main(["replay", trace]), main(["pin", trace, "pinned"])] == [0, 0]


def test_newer_nodes_limit_a_proof() -> None:
    """Only --strict fails, and a version that the user gives has no limit."""
    mended = [workload(), budget(maxUnavailable=1)]

    found = checked(mended, workers(NEXT), UPGRADE)

    assert found.code == 0
    assert [each["code"] for each in found.data["cells"][0]["limits"]] == ["unmodelled-version"]
    assert all(each in found.screen.partition("Caveats")[2] for each in (NEXT, f"1.{NEWEST}"))
    assert checked(mended, workers(NEXT), UPGRADE, "--strict").code == 3
    assert not limits_of(checked(mended, workers(NEXT), UPGRADE, f"--set=kubernetes_version=1.{NEWEST}"))


@pytest.mark.parametrize("option", [f"--set=kubernetes_version={NEXT}", "--cluster=kind.yaml"])
def test_a_newer_setting_or_image_counts_like_newer_nodes(option: str) -> None:
    """It is taken for the newest release, with the same limit."""
    kind = {"apiVersion": "kind.x-k8s.io/v1alpha4", "kind": "Cluster"}
    Path("kind.yaml").write_text(as_text(kind | {"nodes": [{"role": "control-plane", "image": f"node:v{NEXT}.0"}]}))

    ran = run_on(["prove", "--event=rollout", option], workload())

    assert (ran.code, [each["code"] for each in ran.cell()["limits"]]) == (0, ["unmodelled-version"])


def recreated(**fields: object) -> Object:
    """Return StatefulSet/web with the strategy Recreate."""
    return workload(kind="StatefulSet", replicas=2, updateStrategy={"type": "Recreate"}, **fields)


@pytest.mark.parametrize("policy", ["OrderedReady", "Parallel"])
def test_a_recreated_stateful_set_comes_back(policy: str) -> None:
    """Its rollout is checked like any other, and its strategy gets no warning."""
    ran = run_on("prove --event=rollout --set=kubernetes_version=1.38", recreated(podManagementPolicy=policy))

    assert (ran.code, ran.cell()["shown"], ran.diagnostics) == (0, "PROVED", [])


def test_a_recreated_stateful_set_is_down_during_its_rollout() -> None:
    """A drill names the strategy as the cause."""
    objects = recreated(container=probe("readiness", "true")), service()

    ran = run_on("drill --event=rollout --fail-on=outages --set=kubernetes_version=1.38", *objects)

    assert (ran.code, "has the strategy Recreate" in ran.screen) == (1, True)


@pytest.mark.parametrize("command", ["prove", "drill"])
@pytest.mark.parametrize(("version", "app", "code"), [("1.34", "web", 1), ("1.35", "web", 0), ("1.35", "wep", 1)])
def test_pods_get_the_zone_of_their_node(command: str, version: str, app: str, code: int) -> None:
    """A Service may select it from 1.35 on, but its other labels still have to match."""
    of_zone = service(selector={"app": app, "topology.kubernetes.io/zone": "a"})

    ran = run_on([command, "--event=rollout", f"--set=kubernetes_version={version}"], workload(), of_zone)

    assert (ran.code, "wrong-selector" in ran.screen) == (code, bool(code))


@pytest.mark.parametrize(("app", "code"), [("wep", 1), ("web", 0)])
def test_a_change_may_break_the_service_of_a_zone(app: str, code: int) -> None:
    """It had pods before, although no template has that label."""
    zone = {"topology.kubernetes.io/zone": "a"}
    Path("old.yaml").write_text(as_text(workload(), service("front", selector={"app": "web", **zone})))

    ran = run_on("prove --from=old.yaml", workload(replicas=3), service("front", selector={"app": app, **zone}))

    assert (ran.code, "wrong-selector" in ran.screen) == (code, bool(code))


@pytest.mark.parametrize("command", ["check", "explore"])
def test_newer_nodes_are_named_without_events(command: str, capsys: pytest.CaptureFixture[str]) -> None:
    """Older ones are still refused."""
    Path("app.yaml").write_text(as_text(workload()))
    words = [command, "-f", "app.yaml", "--nodes=nodes.yaml", "--cores=1"]
    words += ["--bound=states=200"] if command == "explore" else []

    Path("nodes.yaml").write_text(as_text(*workers(NEXT)))
    assert main(words) == 0
    assert f"Kubernetes {NEXT}" in " ".join(capsys.readouterr().out.split())

    Path("nodes.yaml").write_text(as_text(*workers("1.24")))
    assert main(words) == 2


@pytest.mark.parametrize(
    ("manifest", "before", "first"),
    [(TO_ZERO, "1.36", "1.37"), (service("3d"), "1.35", "1.36"), (recreated(), "1.37", "1.38")],
)
def test_an_object_is_accepted_from_its_release_on(manifest: Object, before: str, first: str) -> None:
    """Before that, the error names the release."""
    assert len(read(manifest, version=first).written) == 1
    with pytest.raises(ManifestError, match=f"Kubernetes {before} refuses.*kubernetes_version={first}"):
        read(manifest, version=before)


def test_no_minimum_needs_a_metric_from_outside_the_pods() -> None:
    """The API server refuses it with the default metric, which is the CPU."""
    with pytest.raises(ManifestError, match="without a metric of type External or Object"):
        read(autoscaler(0, 2), version="1.37")


@pytest.mark.parametrize("replicas", [0, 1, 2])
def test_a_workload_without_a_minimum_is_checked_with_one_pod(replicas: int) -> None:
    """Without any pod, a budget that blocks each drain would be proved."""
    scaled = [workload(replicas=replicas), TO_ZERO]

    assert checked([*scaled, budget(minAvailable=1)], workers(), UPGRADE).code == 1
    strict = ("--strict", "--accept=reset-replicas")
    assert checked([*scaled, budget(maxUnavailable=1)], workers(), UPGRADE, *strict).code == 0


def test_a_drill_gives_it_one_pod_too() -> None:
    """It does so without a Service."""

    def exit_code(**spec: int) -> int:
        Path("app.yaml").write_text(as_text(workload(), TO_ZERO, budget(**spec)))
        return main(["drill", "-f", "app.yaml", "--cores=1", "--set=kubernetes_version=1.37", UPGRADE])

    assert (exit_code(minAvailable=1), exit_code(maxUnavailable=1)) == (1, 0)


@pytest.mark.parametrize(
    "client",
    [[workload("shop", pod=init("until nc -z web 80; do sleep 1; done"))], [workload("shop"), webhook()]],
    ids=["a wait", "a webhook"],
)
def test_a_client_of_a_workload_without_a_minimum_has_a_limit(client: list[Object]) -> None:
    """Nothing says that the client brings the pods back."""
    crash = "--event=container-crash"

    def is_limited(minimum: int) -> bool:
        found = checked([app(), autoscaler(minimum, 2, metrics=[QUEUE]), *client], workers(), crash)
        return any("an autoscaler may" in each for each in limits_of(found, "shop"))

    assert is_limited(0)
    assert not is_limited(1)


def test_a_modelled_autoscaler_keeps_the_last_pod_and_says_so(capsys: pytest.CaptureFixture[str]) -> None:
    """The metric that takes it away is not modelled, so the availability of the Service has a limit."""
    cpu = {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}}
    Path("app.yaml").write_text(as_text(app("web", requests(cpu="100m")), autoscaler(0, 2, metrics=[QUEUE, cpu])))
    Path("idle.yaml").write_text(
        "manifests: [app.yaml]\n"
        "scope: {kubernetes_version: '1.37'}\n"
        "faults: {crash-container: 0, stop-control-plane: 0}\n"
        "actions: [{demand: deployment/web, cpu: [0, 100m]}]\n"
        "properties: [service-available]\n"
    )

    assert main(["check", "idle.yaml", "--cores=1"]) == 0
    assert "may scale it to zero" in " ".join(capsys.readouterr().out.split())
