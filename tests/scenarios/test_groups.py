"""Large manifests: workloads that cannot affect each other are checked separately, with one common result."""

import json
from collections import Counter
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.kubernetes.group_manifests import AWAY_FROM, service, workload

from clusterproof.checker.cli import main
from clusterproof.checker.request import request
from clusterproof.checker.search.shared import parallel

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

QUIET = ("--fault", "stop-control-plane=0", "--fault", "crash-container=0", "--set", "workers=2")
CANNOT = workload("cannot", replicas=3, spec=AWAY_FROM.format("cannot"))


CHECK = ("check", "--try-fixes=off", "--json=run.json")
SMALL_SEARCH = ("--bound=states=1000", "--cores=1")
"""It is enough for one workload, but not for six together."""


def write(*documents: str) -> None:
    """Write manifests into k8s.yaml."""
    Path("k8s.yaml").write_text("---\n".join(documents))


def convergence(ran: Ran) -> Counter[str]:
    """Count the verdicts of `replicas-converge`."""
    return Counter(one["verdict"] for one in ran.data["properties"] if one["name"] == "replicas-converge")


def test_more_placements_than_can_be_listed() -> None:
    """Twenty workloads, which have a million placements together, are proved separately."""
    write(*(document for n in range(20) for document in (workload(f"w{n}"), service(f"w{n}"))))
    ran = run_command(*CHECK, "-f", "k8s.yaml", "--fault", "crash-container=1", "--bound", "seconds=600")

    verdicts = Counter((one["name"], one["verdict"]) for one in ran.data["properties"])

    assert (ran.code, ran.data["exhaustive"]) == (1, True)
    assert {name for name, verdict in verdicts if verdict != "PROVED"} == {"service-available"}  # each has one pod
    assert verdicts["replicas-converge", "PROVED"] == 20
    assert ran.data["states"] < 2_000


def test_one_that_is_refuted(capsys: pytest.CaptureFixture[str]) -> None:
    """A violation in one group is REFUTED, and its trace names the group and replays there."""
    write(workload("web"), CANNOT)
    ran = run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "replicas-converge", "--out", "traces")
    words = {(one["object"], one["verdict"]) for one in ran.data["properties"]}
    trace = Path("traces/replicas-converge-Deployment-cannot.json")
    request = json.loads(trace.read_text())["#meta"]["run"]["request"]

    assert (ran.code, words) == (1, {("Deployment/web", "PROVED"), ("Deployment/cannot", "REFUTED")})
    assert request["group"] == ["Deployment/cannot"]
    assert main(["replay", str(trace)]) == 0
    capsys.readouterr()


def test_a_built_in_cluster(capsys: pytest.CaptureFixture[str]) -> None:
    """The traces of the groups of a built-in cluster replay."""
    code = run_command(
        *CHECK, "shop", "--fault", "crash-container=1", "--property", "service-available", "--out", "traces"
    ).code

    assert (code, [main(["replay", str(path)]) for path in Path("traces").glob("*.json")]) == (1, [0, 0])
    capsys.readouterr()


def test_a_group_that_is_gone(capsys: pytest.CaptureFixture[str]) -> None:
    """A trace of objects that are no longer in the manifests is refused in one line."""
    write(workload("web"), CANNOT)
    run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "replicas-converge", "--out", "traces")
    write(workload("web"))

    assert main(["replay", "traces/replicas-converge-Deployment-cannot.json"]) == 2
    assert "the manifests have changed: Deployment/cannot is gone" in capsys.readouterr().err


def test_stopping_at_the_first() -> None:
    """With --stop-at-first, groups after the first refutation are not checked, and their reason says so."""
    write(CANNOT, workload("web"))
    ran = run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "replicas-converge", "--stop-at-first")
    words = {one["object"]: (one["verdict"], one["reason"]) for one in ran.data["properties"]}

    assert ran.code == 1
    assert words["Deployment/cannot"][0] == "REFUTED"
    assert words["Deployment/web"] == ("UNDETERMINED", "stopped at the first refutation")


def test_a_refutation_shortens_only_its_own_group(monkeypatch: pytest.MonkeyPatch) -> None:
    """Without any time after a refutation, the next group is still proved."""
    monkeypatch.setattr(request, "MORE_SECONDS", 0.0)
    write(CANNOT, workload("web", replicas=4))  # the larger group is searched later
    data = run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "replicas-converge", "--cores", "1").data

    assert sorted((one["object"], one["verdict"]) for one in data["properties"]) == [
        ("Deployment/cannot", "REFUTED"),
        ("Deployment/web", "PROVED"),
    ]


def test_a_limit_for_the_memory_of_all_processes(monkeypatch: pytest.MonkeyPatch) -> None:
    """Groups for which a share of the memory is not enough are checked again with all of it."""
    write(workload("web"), CANNOT)
    monkeypatch.setattr(parallel, "MIN_BYTES", 1)
    monkeypatch.setattr(parallel, "resident_bytes", lambda: (4 << 30) - 1000)
    ran = run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "replicas-converge", "--bound", "memory=4GiB")

    assert ran.code == 1
    assert [(one["object"], one["verdict"]) for one in ran.data["properties"]] == [
        ("Deployment/web", "PROVED"),
        ("Deployment/cannot", "REFUTED"),
    ]


def test_properties_by_name() -> None:
    """A property that is selected by name is UNDETERMINED only if it makes no claim about any group."""
    write(workload("web"), service("web"), workload("db"))
    ran = run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "endpoints-eventually-right")
    more = run_command(*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "drain-terminates")

    assert (ran.code, [one["object"] for one in ran.data["properties"]]) == (0, ["Service/web"])
    assert (more.code, {one["verdict"] for one in more.data["properties"]}) == (3, {"UNDETERMINED"})


@pytest.mark.parametrize(("action", "verdict"), [("cordon: worker-1", "PROVED"), ("delete: pod/web-a", "UNDETERMINED")])
def test_room_that_somebody_else_may_take(action: str, verdict: str) -> None:
    """Node capacity is not proved if a separately checked workload may need more room than its share.

    A node has 4 cores, which is room for two pods of each workload. A deleted pod stays there while it terminates,
    beside two others.
    """
    write(workload("web", replicas=2, cpu="900m"), workload("db", cpu="900m"))
    Path("check.yaml").write_text(f"target: ''\nmanifests: k8s.yaml\nactions: [{{{action}}}]\n")
    data = run_command(*CHECK, "check.yaml", *QUIET, "--set=node_cpu=4", "--property", "node-capacity").data

    assert {one["verdict"] for one in data["properties"]} == {verdict}
    if verdict == "UNDETERMINED":
        assert "a workload may take another one's resources on a node" in data["properties"][0]["reason"]


def test_workloads_that_fit_only_on_several_nodes() -> None:
    """Six pods of 700m are proved separately on two nodes of four cores, because the last one always finds room."""
    write(*(workload(f"w{n}", cpu="700m") for n in range(6)))
    ran = run_command(*CHECK, "-f", "k8s.yaml", *SMALL_SEARCH)

    assert (ran.code, convergence(ran)) == (0, {"PROVED": 6})


def test_workloads_that_fit_only_one_by_one() -> None:
    """Each of six pods of 1500m fits on a node of four cores, but on two such nodes any of them may stay Pending."""
    write(*(workload(f"w{n}", cpu="1500m") for n in range(6)))
    ran = run_command(*CHECK, "-f", "k8s.yaml", *SMALL_SEARCH, "--set=node_cpu=4", "--workers=2")

    assert (ran.code, convergence(ran)) == (1, {"REFUTED": 6})


def test_what_compares_all_objects_is_asked_of_all() -> None:
    """A property that compares an object with all others is not checked in separate groups."""
    write(workload("web"), workload("db"))
    words = (*CHECK, "-f", "k8s.yaml", *QUIET, "--property", "replicas-converge", "-v")
    together, apart = run_command(*words, "--property", "fresh-uids"), run_command(*words)

    assert "are checked together, because the property fresh-uids can see all of them" in together.screen
    assert ("checked together" in apart.screen, len(apart.data["explorations"])) == (False, 2)
