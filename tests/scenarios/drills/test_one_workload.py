"""`clusterproof drill` on one workload: its outages, what ends them, and the options of the command."""

from typing import Any

import pytest
import yaml
from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    app,
    bare_pod,
    budget,
    default_class,
    disk,
    mounts,
    ports,
    service,
    webhook,
    workload,
)
from support.kubernetes.drills import Drill, drill, drill_cells, workers

from clusterproof.checker.cli import main
from clusterproof.models.kubernetes.explain.catalogue.rollouts import WHY_TWO_STEPS

CRASH = "container-crash"
WITH_DISK = disk(), app("web", pod=mounts("data"))


def outages(found: Drill) -> dict[str, int | None]:
    """Return how long the Service is down, by event; None if it stays down."""
    shown = {name: found.cell("web", name) for name in found.data["shown_events"]}
    return {name: cell["seconds"] for name, cell in shown.items() if cell["outcome"] in ("down", "never")}


@pytest.mark.slow
def test_one_pod() -> None:
    """A Service with one pod is down whenever this pod is, for as long as its replacement takes."""
    assert outages(drill_cells("", app(), options="--placements=3")) == {
        CRASH: 10,
        "upgrade": 10,
        "worker-reboot": 130,
        "worker-lost": 360,
        "zone-lost": 370,
        "worker-lost-after-upgrade": 360,
    }


@pytest.mark.slow
def test_outages_after_one_another_are_two() -> None:
    """A worker that is lost after an upgrade causes an outage as long as one that is lost at any other time."""
    late = {"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 90}}

    found = drill_cells("worker-lost worker-lost-after-upgrade", app("web", late))

    assert outages(found) == {"worker-lost": 440, "worker-lost-after-upgrade": 440}
    last = found.cell("web", "worker-lost")["story"][-1]["text"]
    assert last == "a readiness probe succeeds for the first time, web answers again"


@pytest.mark.slow
def test_no_readiness_probe() -> None:
    """Without a readiness probe, a rollout replaces all pods before a new one listens, and a bad release stays."""
    found = drill_cells("rollout bad-release", app("web", NO_PROBE, replicas=3))

    assert outages(found) == {"bad-release": None, "rollout": 10}


@pytest.mark.slow
def test_volume_of_one_node() -> None:
    """A rollout with a local disk ends only if the old pod is stopped first, because the new one needs its disk."""
    found = drill("rollout bad-release", *WITH_DISK, default_class())

    [question] = found.data["questions"]
    assert found.cell("web", "rollout")["outcome"] == "unfinished"
    assert question["what_to_do"] == f"Stop the old pod first: {question['steps']}. {WHY_TWO_STEPS}"
    assert found.data["changes"] == []


PINNED = app("web", pod={"nodeSelector": {HOSTNAME: "worker-1"}})
ORDERED, PARALLEL = (app("web", kind="StatefulSet", podManagementPolicy=each) for each in ("OrderedReady", "Parallel"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("event", "count", "objects", "action"),
    [
        ("worker-lost", 4, WITH_DISK, "delete the Node"),
        ("zone-lost", 4, WITH_DISK, "bring the nodes back"),
        ("worker-lost", 1, [PINNED], "bring the node back"),
        ("worker-lost", 2, [PINNED], "bring the node back"),
        ("bad-release", 1, [ORDERED], "roll back and delete its broken pods"),
        ("bad-release", 1, [PARALLEL], "roll back"),
        ("upgrade", 2, [bare_pod()], "create the pod again"),
        ("worker-lost", 2, [app(), webhook()], "delete the webhook configurations"),
    ],
)
def test_what_ends_a_permanent_outage(event: str, count: int, objects: Any, action: str) -> None:
    """The cell and the headline say what the user has to do."""
    found = drill_cells(event, *objects, options=f"--workers={count}")

    cell = found.cell(*found.rows)
    assert (found.code, cell["outcome"], cell["action"].partition(" (")[0]) == (1, "never", action)
    assert f"down until you {action.replace('delete the Node', 'power off and delete the Node')}" in found.said


@pytest.mark.slow
@pytest.mark.parametrize(("options", "never"), [("--startup=60s", True), ("--startup=20s", False), ("", False)])
def test_probe_that_kills_a_slow_start(options: str, never: bool) -> None:
    """A container that needs longer than its liveness probe waits never starts."""
    found = drill_cells("worker-lost", app("web", {"livenessProbe": {"tcpSocket": {"port": 80}}}), options=options)

    assert ("kills the container after 20 seconds" in (found.rows["web"]["broken"] or "")) == never
    assert found.cell()["outcome"] == ("never" if never else "down")


def test_startup_is_what_the_user_says() -> None:
    """An outage lasts until the new container listens, after the time that --startup says."""
    assert drill_cells(CRASH, app(), options="--startup 40s").outage() == ("down", 40)


@pytest.mark.slow
def test_a_local_traffic_policy_keeps_no_request_from_a_lost_worker() -> None:
    """With externalTrafficPolicy Local, requests from the cluster still reach a lost worker until it is noticed."""
    web = app("web", replicas=2, service={"type": "LoadBalancer", "externalTrafficPolicy": "Local"})

    cell = drill_cells("worker-lost", web).cell()

    assert (cell["outcome"], cell["partly_seconds"]) == ("some", 50)


# ---------------------------------------------------------------- mistakes in the manifests


@pytest.mark.slow
@pytest.mark.parametrize(("name", "code"), [("web", 1), ("other", 0)])
def test_a_service_with_a_wrong_selector_never_answers(name: str, code: int) -> None:
    """A Service that misses the Deployment of its name is an outage; another one may lead to pods made elsewhere."""
    found = drill(CRASH, workload(replicas=2), service(name, {"app": "wep"}))

    assert found.code == code
    assert ("Service/web selects no pod" in found.said) is (code == 1)
    assert ("Services without pods" in found.said) is (code == 0)


def test_a_service_of_the_leader_is_not_wrong() -> None:
    """A label that an application gives to its leader is in no manifest, so its Service is not an outage."""
    found = drill_cells(CRASH, workload(replicas=2), service("web", {"app": "web", "role": "master"}))

    assert [row["broken"] for row in found.rows.values()] == [None]


@pytest.mark.slow
def test_a_budget_that_selects_nothing_is_a_mistake() -> None:
    """A PodDisruptionBudget with a wrong label is named, because it protects no pod."""
    said = drill(CRASH, app("web", replicas=2), budget("web", {"app": "wep"})).said

    assert "no outage, 1 warning" in said
    assert "warning[idle-budget]: PodDisruptionBudget/web protects no pod" in said


@pytest.mark.slow
def test_a_probe_on_an_undeclared_port_is_a_question() -> None:
    """The answer names a port that the probes ask and no container declares, because it may be a mistake."""
    web = app("web", ports(80) | {"readinessProbe": {"tcpSocket": {"port": 81}}}, replicas=2)

    assert "question[undeclared-port]: Does web listen on port 81?" in drill(CRASH, web).said


@pytest.mark.slow
def test_a_broken_service_is_named_first() -> None:
    """A Service whose named port no container has is reported first, as one that never answers."""
    found = drill("worker-lost", app("web", service={"ports": [{"port": 80, "targetPort": "admin"}]}))

    assert (found.code, found.titles[0]) == (1, "error[never-answers]: web never answers")


# ---------------------------------------------------------------- options


@pytest.mark.slow
@pytest.mark.parametrize(
    ("accepted", "code"),
    [
        ("", 1),
        ("any<=7m", 0),
        ("worker-lost<=6m", 1),
        ("worker-lost<=6m any<=2m10", 0),
        ("web:any<=1h", 0),
        ("shop:any<=1h", 1),
    ],
)
def test_exit_code_says_whether_an_outage_is_accepted(accepted: str, code: int) -> None:
    """The exit code is 1 if an outage lasts longer than the user accepts, and 0 otherwise."""
    options = " ".join([workers(2), *(f"--accept={each}" for each in accepted.split())])

    assert drill_cells("worker-lost worker-reboot", app(), options=options).code == code


@pytest.mark.slow
def test_an_accepted_finding_names_something_that_exists() -> None:
    """A name that no Service or workload has is a warning, because it may be a typing error."""
    said = drill(CRASH, app(), options="--accept wep:any<=1h --accept web:any<=1h").said

    assert "Accepted findings name wep, and there is no such Service or workload" in said


@pytest.mark.slow
def test_fixes_are_written_for_kustomize() -> None:
    """The written component contains each fix as a patch, and nothing else."""
    found = drill(f"bad-release {CRASH}", app("web", ports(80) | NO_PROBE), options="--twice web --write-fixes fixes")

    files = {name[6:]: yaml.safe_load(text) for name, text in found.files.items() if name.startswith("fixes/")}
    component = files.pop("kustomization.yaml")
    assert ("components: [fixes]" in found.err, component["kind"]) == (True, "Component")
    assert (len(files), sorted(files)) == (2, sorted(each["path"] for each in component["patches"]))
    assert {(patch["kind"], patch["metadata"]["name"]) for patch in files.values()} == {("Deployment", "web")}
    assert {"replicas": 2} in [patch["spec"] for patch in files.values()]


@pytest.mark.slow
def test_no_component_without_fixes() -> None:
    """If the only fix is a label of nodes, no component is written, because kustomize refuses an empty one."""
    nodes = [{"role": "control-plane"}, {"role": "worker", "labels": {"gpu": "a"}}, {"role": "worker"}]
    files = {"kind.yaml": yaml.safe_dump({"kind": "Cluster", "apiVersion": "kind.x-k8s.io/v1alpha4", "nodes": nodes})}
    web = app("web", replicas=2, pod={"nodeSelector": {"gpu": "a"}})

    found = drill("worker-lost", web, options="--cluster kind.yaml --write-fixes fixes", files=files)

    assert not any(name.startswith("fixes") for name in found.files)
    assert ("so nothing is written" in found.err, "Skipped 1 change that may" in found.err) == (True, True)


def test_fixes_in_use_are_kept() -> None:
    """An existing component is not overwritten, because the manifests may already use it."""
    found = drill("", app(), options="--write-fixes .", files={"kustomization.yaml": "kind: Component"})

    assert (found.code, "kustomization.yaml exists" in found.err) == (2, True)


@pytest.mark.parametrize("name", ["kustomization.yml", "Kustomization"])
def test_no_component_beside_a_kustomization_of_another_name(name: str) -> None:
    """Nothing is written into the user's folder, because kustomize refuses a folder with two kustomizations."""
    found = drill(CRASH, app(), options="--twice web --write-fixes .", files={name: "resources: [all.yaml]"})

    assert (found.code, found.files.keys()) == (2, {name, "all.yaml", "nodes"})


@pytest.mark.slow
def test_a_component_below_a_kustomization_of_another_name() -> None:
    """Only the folder of the component must be free of kustomizations."""
    files = {"kustomization.yml": "resources: [all.yaml]"}

    found = drill(CRASH, app(), options="--twice web --write-fixes fixes", files=files)

    assert (found.code, "fixes/kustomization.yaml" in found.files) == (1, True)


@pytest.mark.parametrize(
    ("options", "says"),
    [
        ("--startup 0", "an application needs some time to start"),
        ("--startup soon", "'soon' is not a duration"),
        ("--event worker-los", "worker-lost"),
        ("--accept worker-lost", "write for example worker-lost<=60s"),
        ("--accept worker-los<=1m", "worker-lost"),
        ("--once Deployment/wep", "Deployment/web"),
    ],
)
def test_wrong_words_get_a_line(options: str, says: str) -> None:
    """Wrong options are refused with exit code 2 and one line that says what to write."""
    found = drill("", app(), options=options)

    assert (found.code, says in found.err) == (2, True)


def test_only_a_cluster_can_be_drilled(capsys: pytest.CaptureFixture[str]) -> None:
    """Another specification is refused."""
    assert main(["drill", "philosophers"]) == 2
    assert "only a cluster can be drilled" in capsys.readouterr().err
