"""The answer about capacity comes first, and survives a bound or Ctrl-C."""

import pytest
from support.harness.commands import run_command
from support.kubernetes import builder
from support.kubernetes.checked_dumps import checked, verdicts_of
from support.kubernetes.dumps import drill
from support.kubernetes.tight_clusters import in_pool, operated, priority_class, running, worker, workers

from clusterproof.checker.interrupts import dropped_when
from clusterproof.checker.k8s.recovery import planning
from clusterproof.checker.k8s.recovery.room import witnesses
from clusterproof.checker.results.capacity import Fit
from clusterproof.deadlines import Overdue

pytestmark = pytest.mark.slow

LOST = "--event=worker-lost"
FOUR = [one for number in range(4) for one in running(f"app{number}", 400, f"n{1 + number % 2}")]


def losses(found, event="worker-lost"):
    """Return the JSON of each node or zone."""
    return {one["name"]: one for each in found.data["capacity"] if each["event"] == event for one in each["losses"]}


def raising(error):
    """Return a function that only raises an error."""

    def raises(*_):
        raise error

    return raises


@pytest.mark.parametrize(("size", "fit", "left", "code"), [(1000, Fit.NO, -600, 1), (1600, Fit.EVERY_ORDER, 0, 0)])
def test_each_node_gets_its_answer(tmp_path, monkeypatch, size, fit, left, code):
    """The JSON has the result and the CPU that is left or missing, and a long check prints it before the report."""
    monkeypatch.setattr("clusterproof.checker.reports.terminal.progress.CAPACITY_SECONDS", -1)
    found = checked(tmp_path, [*workers(size, size), *FOUR], LOST)

    assert found.code == code
    assert [(each["fit"], each["left"]["cpu"]) for each in losses(found).values()] == [(fit.value, left)] * 2
    assert found.err.startswith("clusterproof: ")


@pytest.mark.parametrize(
    ("size", "said"), [(1000, ["Without n3 there is no capacity for 1 pod of large (Insufficient cpu)."]), (1200, [])]
)
def test_the_drill_warns_by_the_same_count(tmp_path, size, said):
    """A new packing would put both small pods on one node, and so would miss that the large one is stranded."""
    pods = [*running("a", 400, "n1"), *running("b", 400, "n2"), *running("large", 700, "n3")]
    objects = [*workers(size, size, size), *pods]

    assert drill(tmp_path, objects, LOST).said("no-capacity") == said
    assert losses(checked(tmp_path, objects, LOST))["n3"]["without_room"] == ["Deployment/large"] * len(said)


def test_one_shortage_has_one_trace(tmp_path):
    """It refutes each workload that it can strand, and its code accepts them all."""
    objects = [*workers(1000, 1000), *FOUR]

    found = checked(tmp_path, objects, LOST, f"--out={tmp_path / 'out'}")

    assert set(verdicts_of(found).values()) == {"REFUTED"}
    assert sum(bool(each["trace"]) for each in found.data["properties"]) == 1
    assert [run_command("replay", str(each)).code for each in tmp_path.glob("out/*.json")] == [0]
    assert checked(tmp_path, objects, LOST, "--accept=unschedulable").code == 0


@pytest.mark.parametrize(("size", "code"), [(600, 1), (400, 0)])
def test_the_pods_of_an_operator_need_room(tmp_path, size, code):
    """Their shortage fails the run, unless the user asks about one workload."""
    objects = [*workers(1000, 1000), *running("web", 100, "n1"), *operated("broker", size, "n1", "n2")]

    assert checked(tmp_path, objects, LOST).code == code
    assert checked(tmp_path, objects, LOST, "--workload=web").code == 0


def test_preemption_moves_the_shortage(tmp_path):
    """The victim is the pod without room."""
    web = running("web", 600, "n1", pod={"priorityClassName": "high"})
    objects = [*workers(1000, 1000), priority_class("high", 100), *web, *running("batch", 600, "n2")]

    assert losses(checked(tmp_path, objects, LOST))["n1"]["without_room"] == ["Deployment/batch"]


def test_room_in_another_pool_does_not_count(tmp_path):
    """The missing CPU is that of the nodes which the pod may take."""
    nodes = [*workers(1000, 1000, pool="a"), worker("n3", 9000, pool="b")]

    loss = losses(checked(tmp_path, [*nodes, *running("web", 600, "n1", "n2", pod=in_pool("a"))], LOST))["n1"]

    assert (loss["pool"], loss["left"]["cpu"], loss["is_proved_by_sum"]) == ("a", -200, True)


def test_a_stateful_set_waits_for_its_node(tmp_path):
    """Its pod is named, and fails no run."""
    found = checked(tmp_path, [*workers(1000, 1000), *running("db", 600, "n1", "n2", kind="StatefulSet")], LOST)

    assert (found.code, losses(found)["n1"]["waiting"]) == (0, ["StatefulSet/db"])


@pytest.mark.parametrize(("budgets", "code"), [([builder.budget(maxUnavailable=1)], 1), ([], 0)])
def test_a_drain_fails_only_if_the_shortage_blocks_it(tmp_path, budgets, code):
    """Without a budget, the pods come back with the uncordon."""
    objects = [*workers(1000, 1000), *running("web", 300, "n1", "n1"), *running("api", 900, "n2"), *budgets]

    found = checked(tmp_path, objects, "--event=upgrade")

    assert (found.code, losses(found, "upgrade")["n1"]["fit"]) == (code, Fit.NO.value)


@pytest.mark.parametrize(("labels", "code"), [({}, 1), ({"karpenter.sh/nodepool": "apps"}, 0)])
def test_a_zone_is_counted(tmp_path, labels, code):
    """Its shortage fails only the question about zones, and a pool that can grow ends it."""
    nodes = [*workers(1600, 1600), worker("n3", 1000, "b")]
    objects = [*(builder.with_metadata(each, labels=each["metadata"]["labels"] | labels) for each in nodes), *FOUR]

    of_nodes, of_zones = checked(tmp_path, objects, LOST), checked(tmp_path, objects, "--event=zone-lost")

    assert (of_nodes.code, of_zones.code) == (0, code)
    assert losses(of_nodes, "zone-lost")["zone-a"]["fit"] == Fit.NO.value


@pytest.mark.parametrize("error", [Overdue, KeyboardInterrupt])
@pytest.mark.parametrize(("size", "code"), [(1000, 1), (1600, 3)])
def test_the_answer_survives_an_unfinished_plan(tmp_path, monkeypatch, error, size, code):
    """A sum fails the run, and enough room passes nothing."""
    monkeypatch.setattr(planning, "planned_group", raising(error))

    for options in ([], ["--part=2/2"], ["-v", f"--html={tmp_path / 'report.html'}"]):
        (tmp_path / "result.json").unlink(missing_ok=True)  # an interrupted run would keep it
        found = checked(tmp_path, [*workers(size, size), *FOUR], LOST, *options)

        assert (found.code, [*losses(found)]) == (code, ["n1", "n2"])


def test_a_sum_needs_no_trace(tmp_path, monkeypatch):
    """The finding has the code of a shortage."""
    monkeypatch.setattr(witnesses, "simulation_of", raising(Overdue))
    objects = [*workers(1000, 1000), *running("web", 100, "n1"), *operated("broker", 600, "n1", "n2")]

    found = checked(tmp_path, objects, LOST)

    assert (found.code, [each["codes"] for each in found.data["findings"]]) == (1, [["unschedulable"]])


def test_overdue_work_is_dropped_wherever_it_is():
    """A loop that never looks at the clock ends, too."""
    with pytest.raises(Overdue), dropped_when(lambda: True):
        any(each < 0 for each in range(10**9))
