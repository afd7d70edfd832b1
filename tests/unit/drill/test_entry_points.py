"""Addresses in a drill: their rows, their findings, the preStop pause, and the settings for delays."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import attrs
import pytest
import yaml
from support.kubernetes.clusters import deployment, ingress, load_balancer, namespace, service

from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.report.json_report import json_report
from clusterproof.checker.drill.report.kustomize import Kustomization, component_files
from clusterproof.checker.drill.report.screen import Screen
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import DrillChoice, Request
from clusterproof.checker.reports.answers import findings
from clusterproof.checker.reports.baseline import with_known
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.models.kubernetes.api.traffic import INJECT_GATE

ADDRESS = "www.example.org"
PROBE = "readinessProbe: {tcpSocket: {port: 80}}"
PAUSE = f"{PROBE}, lifecycle: {{preStop: {{sleep: {{seconds: 25}}}}}}"
ALB = service(), ingress("alb", "alb.ingress.kubernetes.io/target-type: ip")
NGINX = service(), ingress()
CONTROLLER = tuple(
    each.replace("web", "edge")
    for each in (deployment(image="registry.k8s.io/ingress-nginx/controller:v1", container=PROBE), load_balancer())
)
CRASH = "container-crash"


def drilled(event: str, *documents: str, accept: str = "", settings: dict[str, str] | None = None) -> DrillResult:
    """Return the drill of one event, without random placements."""
    request = Request(
        manifests=("all.yaml",),
        texts={"all.yaml": "\n---\n".join(documents)},
        drill=DrillChoice(events=(event,), placements=0),
        settings=settings or {},
        accept=(accept,) if accept else (),
    )
    return planned_drill(request).run(Runner(cores=1))


def cell(result: DrillResult, name: str = ADDRESS) -> dict[str, Any]:
    """Return the only cell of a row, as the JSON has it."""
    data = json_report(result)
    (found,) = next(row for row in (*data["entry_points"], *data["services"]) if row["name"] == name)["events"].values()
    return dict(found)


def screen(result: DrillResult) -> str:
    """Return the report as one line."""
    return " ".join(Screen(result=result, terminal=Terminal()).text().split())


def test_an_address_is_down_with_its_proxy() -> None:
    """The address leads the report, and the one finding is that of the proxy's Service."""
    result = drilled(CRASH, deployment(2, container=PROBE), *NGINX, *CONTROLLER)

    assert [cell(result)[key] for key in ("outcome", "fails_with")] == ["down", ["Service/edge"]]
    assert result.outages == [("Service/edge", CRASH)]
    assert screen(result).startswith("When a container crashes, both addresses can stop answering for up to 10s.")
    assert "edge has one pod. When a container crashes, it is down for 10s. That takes down www" in screen(result)


@pytest.mark.parametrize("accept", ["container-crash<=10s", "web: any<=10s", f"{ADDRESS}: any<=10s"])
def test_an_accepted_outage_of_a_service_covers_its_address(accept: str) -> None:
    """The load balancer makes the same outage longer, and that is no second finding."""
    result = drilled(CRASH, deployment(container=PROBE), *ALB, namespace(), accept=accept)

    assert [cell(result)[key] for key in ("seconds", "same_as", "accepted")] == [25, "Service/web", True]
    assert result.exit_code == 0


def test_a_baseline_without_addresses_still_passes() -> None:
    """The findings with an Ingress are those without it."""
    pods = deployment(container=PROBE)
    earlier = {each.key: each for each in findings(drilled(CRASH, pods, service()).answers)}

    assert earlier
    assert findings(with_known(drilled(CRASH, pods, *NGINX).answers, earlier)) == []


def test_an_address_has_its_own_finding_where_its_service_answers() -> None:
    """A rollout outruns the load balancer, and the label for readiness gates is tried and proposed."""
    result = drilled("rollout", deployment(container=PAUSE), *ALB, namespace())

    (change,) = json_report(result)["changes"]
    assert (result.outages, cell(result, "Service/web")["outcome"]) == ([(ADDRESS, "rollout")], "ok")
    assert (change["kind"], change["patches"][0]["kind"]) == ("readiness-gate", "Namespace")
    assert [(each["service"], each["after"]["outcome"]) for each in change["effects"]] == [(ADDRESS, "ok")]


def test_an_unknown_readiness_gate_fails_no_build() -> None:
    """Without the Namespace, the gap is a guess with a warning."""
    result = drilled("rollout", deployment(container=PAUSE), *ALB)

    assert (cell(result)["outcome"], result.exit_code) == ("some", 0)
    assert "unless the pods have a readiness gate" in screen(result)


def test_equal_applications_keep_their_own_addresses() -> None:
    """Fixes are searched once for equal applications, but another sender makes another application."""
    web = deployment(container=PAUSE), *ALB

    def renamed(name: str, documents: tuple[str, ...]) -> list[str]:
        return [each.replace("web", name).replace("www", name).replace(", nodePort: 30000", "") for each in documents]

    result = drilled("rollout", *web, *renamed("api", web), *renamed("blog", (web[0], *NGINX)), namespace())

    effects = [(each["workload"], each["effects"][0]["service"]) for each in json_report(result)["changes"]]
    assert effects == [("Deployment/web", ADDRESS), ("Deployment/api", "api.example.org")]


def test_services_share_the_requests_of_an_address() -> None:
    """One container crashes at a time, so only some requests fail."""
    other = [each.replace("web", "next") for each in (deployment(container=PROBE), load_balancer(), ingress())]

    result = drilled(CRASH, deployment(container=PROBE), *NGINX, *other)

    assert [cell(result)[key] for key in ("outcome", "partly_seconds")] == ["some", 10]


def test_an_address_never_answers_if_its_service_selects_nothing() -> None:
    """A wrong selector is one finding, and the address is named with it."""
    result = drilled(CRASH, deployment(), service().replace("app: web", "app: wbe"), ingress())

    assert screen(result).startswith(f"{ADDRESS}, web never answer.")
    assert "1. web never answers: it selects no pod" in screen(result)
    assert ADDRESS not in dict(result.outages)


def test_the_stop_race_is_told_once_and_gets_no_column() -> None:
    """Failures of a few seconds are in the JSON and in one sentence, and fail no build."""
    result = drilled("rollout", deployment(2, container=PROBE), *NGINX)

    assert [cell(result, name)["partly_seconds"] for name in (ADDRESS, "Service/web")] == [5, 2]
    assert result.exit_code == 0
    assert screen(result).startswith(f"No outage: {ADDRESS} and 1 Service keep answering. Drilled 1 of 1 workload.")
    assert "A few requests fail, for at most 5s, when a rollout is restarted." in screen(result)
    assert "For web: a preStop pause ends the errors (up to 5s)" in screen(result)
    assert "the ingress controller or gateway" in screen(result)


@pytest.mark.parametrize(
    ("container", "version", "pod"),
    [
        (PROBE, "1.34", {"terminationGracePeriodSeconds": 65, "preStop": {"sleep": {"seconds": 35}}}),
        (PROBE, "1.29", {"terminationGracePeriodSeconds": 65, "preStop": {"exec": {"command": ["sleep", "35"]}}}),
        (f"{PROBE}, lifecycle: {{preStop: {{exec: {{command: [sh, -c, 'sleep 5; quit']}}}}}}", "1.34", None),
    ],
)
def test_the_pause_fits_the_sender_and_the_version(container: str, version: str, pod: dict[str, Any] | None) -> None:
    """The grace period grows with the pause, and a command that does more than sleep is not replaced."""
    gated = namespace("elbv2.k8s.aws/pod-readiness-gate-inject: enabled")
    result = drilled("rollout", deployment(container=container), *ALB, gated, settings={"kubernetes_version": version})

    (pause,) = result.pauses
    specs = [dict(each["spec"]["template"]["spec"]) for each in pause.patches]
    assert [spec.pop("containers")[0]["lifecycle"] | spec for spec in specs] == ([pod] if pod else [])
    assert "35s" in pause.what_to_do


@pytest.mark.parametrize(
    ("settings", "seconds"), [({"ingress-nginx.delay": "1m"}, 60), ({"keeps_listening": "4s"}, 1)], ids=str
)
def test_users_can_set_the_times(settings: dict[str, str], seconds: int) -> None:
    """The cell follows a setting."""
    assert cell(drilled("rollout", deployment(container=PROBE), *NGINX, settings=settings))["partly_seconds"] == seconds


def test_without_delays_only_the_blips_are_gone() -> None:
    """Delays change no outage of a Service."""
    documents = deployment(container=PROBE), *NGINX
    (late,), (at_once,) = (drilled("upgrade", *documents, settings={"delays": each}).rows for each in ("on", "off"))

    assert late.outcomes["upgrade"].seconds == 10
    assert attrs.evolve(late.outcomes["upgrade"], origin=None) == attrs.evolve(at_once.outcomes["upgrade"], origin=None)


def test_a_misspelt_time_is_refused() -> None:
    """The error names the setting that was meant."""
    with pytest.raises(UsageError, match=r"ingress-nginx\.delay"):
        drilled("rollout", deployment(), settings={"nginx.delay": "3s"})


def test_the_label_for_gates_is_written_as_a_patch() -> None:
    """The component has the label, and the name of the Namespace keeps what looks like a prefix."""
    (one,) = drilled("rollout", deployment(container=PAUSE), *ALB, namespace()).drilled

    patch, _ = component_files(one.fixes, Path("fixes"), Kustomization(prefix="de")).values()

    assert yaml.safe_load(patch)["metadata"] == {"name": "default", "labels": {INJECT_GATE: "enabled"}}
