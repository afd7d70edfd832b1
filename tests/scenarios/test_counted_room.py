"""What the commands make of described nodes and dumps. tests/differential/test_room.py tests the arguments."""

from pathlib import Path

import pytest
from support.harness.commands import Ran, run_on
from support.kubernetes import dumps
from support.kubernetes.builder import (
    Object,
    apart,
    app,
    as_text,
    autoscaler,
    budget,
    init,
    postgres,
    requests,
    webhook,
    with_metadata,
    workload,
)
from support.kubernetes.full_nodes import asking, cell_of, checked, nodes

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery.room import whole_cluster
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.checker.request.errors import UsageError
from clusterproof.models.kubernetes.manifests.limits import MAX_NODES
from clusterproof.testing import system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

pytest_plugins = ["pytester"]

CRASH = "--event=container-crash"


def running(name: str, cpu: str, on: str) -> Object:
    """Return the pod of a Deployment, as a dump has it."""
    return dumps.changed(dumps.pod(f"{name}-1", on), "spec", containers=[dumps.container(name, cpu=cpu)])


def test_all_nodes_of_a_dump_are_used() -> None:
    """More nodes than one model may have are checked, and a setting gives the assumed ones back."""
    workers = [*nodes(MAX_NODES + 5, cpu=1), *nodes(1, "large", cpu=4)]

    assert run_on("check --event=worker-lost", asking("web", 2), *workers).code == 1
    assert run_on("check --event=worker-lost", asking("web", 1), *workers).code == 0
    assert run_on("check --event=worker-lost --set=dumped_nodes=off", asking("web", 2), *workers).code == 0


def test_an_unknown_version_keeps_its_nodes() -> None:
    """Assumed nodes would hide the shortage."""
    workers = [dumps.changed(each, "status", nodeInfo={"kubeletVersion": "v1.99.0"}) for each in nodes(2)]

    assert run_on("check --event=worker-lost", asking("web"), asking("mail"), *workers).code == 1
    assert (
        run_on("check --event=worker-lost", asking("web"), *workers).data["cells"][0]["limits"][0]["code"]
        == "unmodelled-version"
    )


def test_a_pod_on_another_node_still_needs_a_place() -> None:
    """The user may describe fewer nodes than the dump has."""
    other = with_metadata(running("api", "2", "gone"), namespace="other")

    assert checked([asking("web")], [*nodes(2), other]).code == 1
    assert checked([asking("web")], [*nodes(3), other]).code == 0


def test_strict_searches_the_other_placements(monkeypatch) -> None:
    """Only the search of the whole cluster sees that the neighbours keep to one node, and no allowance stops it."""
    together = {"affinity": {"podAffinity": apart("api")["affinity"]["podAntiAffinity"]}}
    pods = [running("web", "1500m", "node-1"), running("api", "600m", "node-2"), running("mail", "600m", "node-2")]

    def found(rule: dict, *words: str) -> Ran:
        objects = [asking("web", "1500m"), asking("api", "600m"), asking("mail", "600m", pod=rule), *pods]
        return checked(objects, nodes(3), "--workload=web", *words)

    assert cell_of(found(together)) == ("PROVED, but", ["one-placement"])
    assert cell_of(found(together, "--strict")) == ("PROVED", [])
    assert (found({}).code, found({}, "--strict").code) == (0, 3)
    own_states = max(each["states"] for each in found(together).data["explorations"])
    monkeypatch.setattr(large_searches, "MAX_STATES", 2 * own_states)
    Path("check.yaml").write_text("large_searches: simulate")
    assert cell_of(found(together, "--strict", str(Path("check.yaml").resolve()))) == ("PROVED", [])


def test_a_first_deployment_is_a_limit_or_a_finding() -> None:
    """The large pod finds no gap if it comes last, which is a finding if the manifests have this order."""
    small, large = [asking("api", 1), asking("mail", 1)], asking("web", 2)

    assert cell_of(checked([large, *small], nodes(2), CRASH)) == ("PROVED, but", ["first-deployment"])
    assert cell_of(checked([*small, large], nodes(2), CRASH)) == ("REFUTED", [])
    assert cell_of(checked([*small, large], nodes(3), CRASH)) == ("PROVED", [])


def test_what_nothing_settles_is_undetermined(monkeypatch: pytest.MonkeyPatch) -> None:
    """The advice is to give a dump, unless the cluster is small enough to be searched whole."""
    together = {"affinity": {"podAffinity": apart("api")["affinity"]["podAntiAffinity"]}}
    objects = [asking("web", "1500m"), asking("api", "600m"), asking("mail", "600m", pod=together)]
    assert cell_of(checked(objects, nodes(3), "--workload=web")) == ("PROVED", [])
    monkeypatch.setattr(whole_cluster, "MAX_PODS", 2)

    found = checked(objects, nodes(3), "--workload=web")

    assert (found.code, cell_of(found)[0]) == (3, "UNDETERMINED")
    assert "capacity for web, and no simulation found a shortage. To start from where" in found.screen


def test_the_largest_size_is_counted() -> None:
    """The group alone has room for three pods, but not beside its neighbour."""
    objects = [asking("web", 1), autoscaler(1, 3), asking("api", 2)]

    assert cell_of(checked(objects, nodes(3)))[0] == "PROVED, but"
    assert cell_of(checked(objects, nodes(3), "--set=autoscaled=max"))[0] == "REFUTED"
    assert cell_of(checked(objects, nodes(5)))[0] == "PROVED"


def test_a_shortage_replays_and_can_be_pinned(pytester: pytest.Pytester) -> None:
    """The pinned test fails until the cluster has another node."""
    objects = [asking("web", 1, 2), budget(maxUnavailable=1), asking("api", 2, 2)]
    assert checked(objects, nodes(3), "--event=upgrade", "--out=traces").code == 1
    trace = min(Path("traces").glob("*.json"))
    assert "placement" in trace.read_text()

    assert main(["replay", str(trace)]) == 0
    assert main(["pin", str(trace), "pinned"]) == 0
    failed = pytester.runpytest_inprocess("pinned")
    failed.assert_outcomes(failed=1)
    failed.stdout.fnmatch_lines(["*Insufficient cpu*"])
    Path("nodes.yaml").write_text(as_text(*nodes(4)))
    pytester.runpytest_inprocess("pinned").assert_outcomes(passed=1)


def test_a_change_of_a_neighbour_is_noticed() -> None:
    """`--from` searches a workload again whose own manifest is the same."""
    Path("old.yaml").write_text(as_text(asking("web"), asking("api")))

    assert cell_of(checked([asking("web"), asking("api", 1)], nodes(3), "--from=old.yaml"))[0] == "unchanged"
    assert cell_of(checked([asking("web"), asking("api", 2, 2)], nodes(3), "--from=old.yaml"))[0] == "REFUTED"


@pytest.mark.parametrize("most", [whole_cluster.MAX_PODS, 1], ids=["small", "large"])
def test_explore_finds_a_shortage(most: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """A small cluster is played whole, and a large one gets the simulated shortages of a check."""
    monkeypatch.setattr(whole_cluster, "MAX_PODS", most)

    codes = [checked([asking("web"), asking("api")], nodes(n), "--examples=1", command="explore") for n in (2, 3)]

    assert [each.code for each in codes] == [1, 0]


def test_a_wrong_placement_says_what_to_write(capsys: pytest.CaptureFixture[str]) -> None:
    """Users meet the setting in pinned tests, and in a check it would let one placement pass for all."""
    Path("app.yaml").write_text(as_text(asking("web"), *nodes(2)))

    for disruption in ("--event=upgrade", "--fault=crash-container=1"):
        assert main(["check", "-f", "app.yaml", disruption, "--set=placement=dump"]) == 2
        assert "only a trace names one; leave it out" in capsys.readouterr().err
    with pytest.raises(UsageError, match="'web' names no node; write dump, usual, or a workload with its nodes"):
        system_from(
            manifests="app.yaml", group=["Deployment/web"], faults={"crash-container": 1}, settings={"placement": "web"}
        )


def test_a_group_alone_keeps_the_sizes_of_the_nodes() -> None:
    """A small new pod may wait for the disk on the other node, but a large one fits only beside the old pod."""
    pods = {"pod": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}}
    claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data"}}
    claim["spec"] = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    workers = [*nodes(1, "large", cpu=4), *nodes(1, "small", cpu=1)]

    found = [checked([asking("web", cpu, **pods), claim], workers, "--event=rollout") for cpu in ("1", "2")]

    assert [each.code for each in found] == [1, 0]


def test_a_lowered_request_neither_proves_nor_refutes() -> None:
    """The successor of api may take the only gap of web, which the running pod of api would not fit."""
    workers = [*nodes(1, "large", cpu=4), *nodes(1, "small", cpu=1)]
    pods = [running("web", "800m", "large-1"), running("api", "2", "large-1")]
    pods[1]["spec"]["containers"][0]["name"] = asking("api")["spec"]["template"]["spec"]["containers"][0]["name"]

    found = [checked([asking("web", "800m"), asking("api", cpu)], [*workers, *pods]) for cpu in ("2", "600m")]

    assert [cell_of(each)[0] for each in found] == ["PROVED, but", "UNDETERMINED"]


def test_a_pinned_pod_needs_the_drain_of_others_to_end() -> None:
    """A selector makes web wait for the uncordon on empty nodes, and nobody knows the budget of the other pod."""
    workers = [*nodes(1, "a"), *nodes(2, "b"), running("other", "100m", "a-1")]

    found = [checked([asking("web", "100m", pool=pool)], workers, "--event=upgrade") for pool in ("a", "b")]

    assert [cell_of(each) for each in found] == [("PROVED, but", ["drain-of-others"]), ("PROVED", [])]


def test_a_selection_keeps_the_webhook_that_holds_a_drain() -> None:
    """The pod of web needs the uncordon, and the budget of api waits for a webhook that a selector may keep down."""
    hook = webhook("gate", objectSelector={"matchLabels": {"app": "api"}})
    others = [asking("web", "1500m"), asking("mail", "1500m"), workload("api", replicas=2), budget("api"), hook]
    gates = app("gate", pod={"nodeSelector": {"pool": "a"}}), app("gate")
    workers = [*nodes(1, "a"), *nodes(1, "b")]

    held, free = (checked([*others, each], workers, "--event=upgrade", "--workload=web") for each in gates)

    assert cell_of(held)[0] == "UNDETERMINED"
    assert "Deployment/api" in held.data["cells"][0]["reason"]
    assert cell_of(free) == ("PROVED, but", ["first-deployment"])


def test_a_client_needs_the_drain_that_its_server_needs() -> None:
    """The pod of web waits for db, which may find room only after a drain that the budget of api may block."""
    web = workload("web", pod=init("until nc -z db 80; do sleep 1; done"))
    others = [web, app("db", requests(cpu="600m")), asking("mail", "1500m", pool="b"), workload("api")]
    budgets = budget("api", minAvailable=1), budget("api")
    workers = [*nodes(1, "a"), *nodes(1, "b")]

    found = [checked([*others, each], workers, "--event=upgrade", "--workload=web") for each in budgets]

    assert [cell_of(each) for each in found] == [("UNDETERMINED", []), ("PROVED", [])]


def test_a_rollout_of_another_namespace_limits_the_room() -> None:
    """The pods of an Argo Rollout that -n leaves out take room, too."""
    rollout = with_metadata(asking("api"), namespace="other") | {
        "apiVersion": "argoproj.io/v1alpha1",
        "kind": "Rollout",
    }

    found = [checked([asking("web"), *others], nodes(2), "-n", "shop") for others in ([rollout], [])]

    assert [cell_of(each, "shop/web")[0] for each in found] == ["PROVED, but", "PROVED"]


def test_an_operators_object_of_another_namespace_limits_the_room() -> None:
    """The pods of a database that -n leaves out take room, and a ConfigMap does not."""
    others = postgres(2), {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "db"}}

    found = [checked([asking("web"), with_metadata(e, namespace="other")], nodes(2), "-n", "shop") for e in others]

    assert [cell_of(each, "shop/web")[0] for each in found] == ["PROVED, but", "PROVED"]
