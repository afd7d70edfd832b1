"""Addresses in a drill: their rows, their findings, the preStop pause, and the settings for delays."""

import shutil
from typing import Any

import pytest
import yaml
from support.kubernetes.builder import app, ingress, pause, service, thing, with_metadata, workload
from support.kubernetes.drills import drill

ADDRESS, CRASH = "shop.example.com", "container-crash"
GATE = {"elbv2.k8s.aws/pod-readiness-gate-inject": "enabled"}
NAMESPACE = thing("Namespace", "default")
NGINX = ingress(ingressClassName="nginx")
PAUSED = app("web", pause(25))


def alb(backend: str = "web", host: str = ADDRESS) -> Any:
    """Return an Ingress whose load balancer sends requests straight to the pods."""
    return ingress(backend, host, marks={"alb.ingress.kubernetes.io/target-type": "ip"}, ingressClassName="alb")


@pytest.mark.slow
def test_an_address_is_down_with_its_proxy() -> None:
    """The address leads the report, and the one finding is that of the proxy's Service."""
    edge = app("edge", {"image": "registry.k8s.io/ingress-nginx/controller:v1"}, service={"type": "LoadBalancer"})

    found = drill(CRASH, app("web", replicas=2), NGINX, edge)

    assert [found.cell(ADDRESS)[key] for key in ("outcome", "fails_with")] == ["down", ["Service/edge"]]
    assert [each["object"] for each in found.data["findings"]] == ["Service/edge"]
    assert found.titles[0] == "error[single-replica]: edge has 1 replica"
    assert f"affects {ADDRESS}" in found.said


@pytest.mark.slow
@pytest.mark.parametrize("accept", ["container-crash<=10s", "web: any<=10s", f"{ADDRESS}: any<=10s"])
def test_an_accepted_outage_of_a_service_covers_its_address(accept: str) -> None:
    """The load balancer makes the same outage longer, and that is no second finding."""
    found = drill(CRASH, app(), alb(), NAMESPACE, options=f"--accept '{accept}'")

    assert [found.cell(ADDRESS)[key] for key in ("seconds", "same_as", "accepted")] == [25, "Service/web", True]
    assert found.code == 0


@pytest.mark.slow
def test_a_baseline_without_addresses_still_passes() -> None:
    """The findings with an Ingress are those without it."""
    earlier = drill(CRASH, app())

    found = drill(CRASH, app(), NGINX, options="--baseline=b", files={"b": earlier.files["drill.json"]})

    assert (earlier.code, found.code) == (1, 0)


@pytest.mark.slow
def test_an_address_has_its_own_finding_where_its_service_answers() -> None:
    """A rollout outruns the load balancer, and the label for readiness gates is tried and proposed."""
    found = drill("rollout", PAUSED, alb(), NAMESPACE)

    [fix] = found.data["changes"]
    assert ([each["object"] for each in found.data["findings"]], found.cell()["outcome"]) == ([ADDRESS], "ok")
    assert (fix["kind"], fix["patches"][0]["kind"]) == ("readiness-gate", "Namespace")
    assert [(each["service"], each["after"]["outcome"]) for each in fix["effects"]] == [(ADDRESS, "ok")]


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kustomize"), reason="needs kustomize on the PATH")
def test_the_label_for_gates_is_written_as_a_patch() -> None:
    """The component has the label, and the name of the Namespace keeps what looks like a prefix."""
    files = {"k8s/kustomization.yaml": "{resources: [all.yaml], namePrefix: de}"}

    found = drill("rollout", PAUSED, alb(), NAMESPACE, file="k8s/all.yaml", files=files, options="--write-fixes=fixes")

    [patch] = (text for name, text in found.files.items() if "readiness-gate" in name)
    assert yaml.safe_load(patch)["metadata"] == {"name": "default", "labels": GATE}


@pytest.mark.slow
def test_an_unknown_readiness_gate_fails_no_build() -> None:
    """Without the Namespace, the gap is a guess with a warning."""
    found = drill("rollout", PAUSED, alb())

    assert (found.cell(ADDRESS)["outcome"], found.code) == ("some", 0)
    assert "unless the pods have a readiness gate" in found.said


@pytest.mark.slow
def test_equal_applications_keep_their_own_addresses() -> None:
    """Fixes are searched once for equal applications, but another proxy makes another application."""
    api = app("api", pause(25)), alb("api", "api.example.com")
    blog = app("blog", pause(25)), ingress("blog", "blog.example.com", ingressClassName="nginx")

    changes = drill("rollout", PAUSED, alb(), *api, *blog, NAMESPACE).data["changes"]

    effects = [(each["workload"], each["effects"][0]["service"]) for each in changes]
    assert effects == [("Deployment/web", ADDRESS), ("Deployment/api", "api.example.com")]


@pytest.mark.slow
def test_services_share_the_requests_of_an_address() -> None:
    """One container crashes at a time, so only some requests fail."""
    cell = drill(CRASH, app(), NGINX, app("next"), ingress("next", ingressClassName="nginx")).cell(ADDRESS)

    assert (cell["outcome"], cell["partly_seconds"]) == ("some", 10)


@pytest.mark.slow
def test_an_address_never_answers_if_its_service_selects_nothing() -> None:
    """A wrong selector is one finding, and the address is named with it."""
    found = drill(CRASH, workload(), service("web", {"app": "wbe"}), NGINX)

    assert f"affects {ADDRESS}" in found.said
    assert "error[wrong-selector]: Service/web selects no pod" in found.said
    assert ADDRESS not in [each["object"] for each in found.data["findings"]]


@pytest.mark.slow
def test_the_stop_race_is_told_once_and_gets_no_column() -> None:
    """Failures of a few seconds are in the JSON and in one sentence, and fail no build."""
    found = drill("rollout", app("web", replicas=2), NGINX)

    assert ([found.cell(name)["partly_seconds"] for name in (ADDRESS, "web")], found.code) == ([5, 2], 0)
    assert "Simulated 1 event: no outage." in found.said
    assert "web has no preStop pause (pod stops: some errors for up to 5s" in found.said
    assert "ingress or gateway pods" in found.said


@pytest.mark.slow
@pytest.mark.parametrize(
    ("container", "version", "hook"),
    [
        ({}, "1.34", {"sleep": {"seconds": 35}}),
        ({}, "1.29", {"exec": {"command": ["sleep", "35"]}}),
        ({"lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", "sleep 5; quit"]}}}}, "1.34", None),
    ],
)
def test_the_pause_fits_the_load_balancer_and_the_version(container: Any, version: str, hook: Any) -> None:
    """The grace period grows with the pause, and a command that does more than sleep is not replaced."""
    objects = app("web", container), alb(), with_metadata(NAMESPACE, labels=GATE)

    [missing] = drill("rollout", *objects, options=f"--set kubernetes_version={version}").data["missing_pauses"]

    pods = [each["spec"]["template"]["spec"] for each in missing["patches"]]
    found = [(pod["terminationGracePeriodSeconds"], pod["containers"][0]["lifecycle"]["preStop"]) for pod in pods]
    assert found == ([(65, hook)] if hook else [])
    assert "35s" in missing["what_to_do"]


@pytest.mark.parametrize(("setting", "seconds"), [("ingress-nginx.delay=1m", 60), ("keeps_listening=4s", 1)])
def test_users_can_set_the_times(setting: str, seconds: int) -> None:
    """The cell follows a setting."""
    assert drill("rollout", app(), NGINX, options=f"--set {setting}").cell(ADDRESS)["partly_seconds"] == seconds


@pytest.mark.slow
def test_delays_change_no_outage_of_a_service() -> None:
    """Without delays only the blips are gone."""
    late, at_once = (drill("upgrade", app(), NGINX, options=f"--set delays={each}").cell() for each in ("on", "off"))

    assert (late["seconds"], late) == (10, at_once)


def test_a_misspelt_time_is_refused() -> None:
    """The error names the setting that was meant."""
    found = drill("rollout", app(), options="--set nginx.delay=3s")

    assert (found.code, "ingress-nginx.delay" in found.err) == (2, True)
