"""A run has exactly the disruptions that the user names, and loses no refutation by taking the path of events."""

import shlex
from functools import partial
from pathlib import Path

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.kubernetes import builder
from support.kubernetes.builder import apart, bare_pod, budget, node, requests, service, spread, workload
from support.kubernetes.tight_clusters import pods_of

from clusterproof import Component, always, claim, evolve, require, weak
from clusterproof.checker.explore.exploration import Exploration
from clusterproof.testing import Cluster, NodeId, PropertyFailed, UsageError, check, explore, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

WEB = workload(replicas=2), service()
ALONE = workload(replicas=1), service()
APART = workload(replicas=2, pod=apart()), service()
DB = workload("db", kind="StatefulSet", replicas=1, serviceName="db")
QUIET = "--fault crash-container=0 --fault stop-control-plane=0"
SIZE = {"cpu": "4", "memory": "8Gi", "pods": "110"}


def refuted(ran):
    """Return the names of the refuted properties."""
    return {one["name"] for one in ran.data["properties"] if one["verdict"] == "REFUTED"}


def first_line(ran):
    """Return the answer of a report."""
    return ran.out.splitlines()[0]


def with_check_file(text, *objects, words=""):
    """Check some objects with further keys of a check file."""
    Path("app.yaml").write_text(builder.as_text(*objects))
    Path("check.yaml").write_text(f"manifests: app.yaml\n{text}\n")
    return run_command("prove", "check.yaml", "--try-fixes=off", "--cores=1", "--json=out.json", *words.split())


# ---------------------------------------------------------------- the meaning


@pytest.mark.parametrize(
    ("words", "objects", "expected"),
    [
        ("--fault fail-probe=1", WEB, set()),
        ("--fault fail-probe=1", ALONE, {"service-available"}),
        ("--fault fail-probe=1 --fault crash-container=1", WEB, {"service-available"}),
        ("--fault crash-container=1", WEB, set()),
        ("--fault crash-container=2", WEB, {"service-available"}),
        ("--fault reboot-node=1", WEB, {"service-available"}),
        ("--fault reboot-node=1", APART, set()),
        ("--property service-available", WEB, {"service-available"}),
        ("--property service-available --event container-crash", WEB, set()),
    ],
)
def test_a_run_has_exactly_the_named_disruptions(words, objects, expected):
    """Named faults happen together and as often as their budgets say, and a named property meets the five events."""
    ran = run_on(f"prove {words}", *objects)

    assert (ran.code, refuted(ran)) == (bool(expected), expected)


@pytest.mark.parametrize(
    ("words", "column", "line"),
    [
        ("--fault reboot-node=1", "reboot-node", "under reboot-node."),
        (
            "--fault stop-control-plane=1 --fault crash-container=1",
            "crash-container+stop-control-plane",
            "under crash-container and stop-control-plane.",
        ),
        (QUIET, "undisturbed", "without any disruption."),
    ],
)
def test_the_report_names_the_disruptions_and_the_services(words, column, line):
    """The first line and the column name what has happened, and no event that has not."""
    ran = run_on(f"prove {words}", *APART)

    assert ran.shown == {("Deployment/web", column): "PROVED"}
    assert first_line(ran) == f"PASSED: 1 workload, {line}"
    assert "Services stay up" in ran.screen
    assert "one event" not in ran.screen


def test_a_pass_of_events_says_that_services_were_not_proved_and_how_to_combine_events():
    """The commands under -v run, and have the fault beside each event."""
    ran = run_on("prove --event container-crash", *WEB)
    commands = [each for each in run_on("prove --event container-crash -v", *WEB).out.splitlines() if "--fault" in each]
    (words,) = [shlex.split(each.partition("clusterproof ")[2]) for each in commands if "stop-control-plane" in each]

    assert "Services stay up" not in ran.screen
    assert "Not checked: downtime. Assumptions: -v" in ran.screen
    assert len(commands) == 2
    assert first_line(run_command(*words)).endswith("under container-crash with an outage of the control plane.")


def test_a_named_fault_costs_what_its_event_costs():
    """The reductions of the event apply, so a few hundred states suffice."""
    ran = run_on("prove --fault reboot-node=1 --bound states=2000", *APART)

    assert (ran.code, ran.data["engine"]) == (0, "termination")


def test_a_single_zero_is_refused_with_advice():
    """Its author expects the other fault, which would not happen."""
    ran = run_on("prove --fault stop-control-plane=0", *ALONE)

    assert ran.code == 2
    assert "give crash-container the budget 1 to check it, or 0 to leave it out" in ran.err
    with pytest.raises(UsageError, match="give stop-control-plane the budget 1"):
        check(system_from(manifests=[*ALONE], faults={"crash-container": 0, "crash-node": 1}))


def test_an_undisturbed_pod_without_a_controller_is_checked():
    """It need not come back, but it has other properties."""
    ran = run_on(f"prove {QUIET}", bare_pod())

    assert (ran.code, ran.shown) == (0, {("Pod/web", "undisturbed"): "PROVED"})


def test_from_takes_named_faults():
    """An old finding is known, a new one fails, and the rollout of a new template is checked alone."""
    Path("apart.yaml").write_text(builder.as_text(*APART))
    Path("web.yaml").write_text(builder.as_text(*WEB))
    newer = workload(container={"image": "web:2"}, replicas=2), service()

    old, new = (run_on(f"prove --fault crash-node=1 --from {name}", *newer) for name in ("web.yaml", "apart.yaml"))

    assert (old.code, new.code) == (0, 1)
    assert old.shown["Deployment/web", "rollout"] == "PROVED"
    assert new.shown["Deployment/web", "crash-node"] == "REFUTED"


def test_explore_ends_in_time_although_the_walks_are_never_prepared(monkeypatch):
    """With many pods and nodes, that preparation may take longer than the whole search has."""

    def prepare_forever(_):
        while True:
            pass

    monkeypatch.setattr(Exploration, "prepare_walks", prepare_forever)

    ran = run_on("explore --fault crash-container=1 --bound seconds=4 --examples 2 --seed 0 --database none", *WEB)

    assert "The time limit ended the random walks for web early" in ran.screen


def test_a_cluster_has_no_checkpoints():
    """They would only turn the reductions off."""
    ran = run_on("prove --checkpoint saved", *WEB)

    assert ran.code == 2
    assert "a cluster has no checkpoints" in ran.err
    assert not Path("saved/check.json").exists()


# ---------------------------------------------------------------- own code


def observer():
    """Return a component that never acts on a healthy cluster, and names both workers of kind."""
    component = Component("observer", fair=weak)

    @component.action
    def uncordon(c: Cluster) -> None:
        require(c.nodes[NodeId("kind-worker")].unschedulable or c.nodes[NodeId("kind-worker2")].unschedulable)
        c.nodes[NodeId("kind-worker")].unschedulable = False

    return component


@pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")
@pytest.mark.parametrize(
    ("faults", "column"),
    [
        ({}, "crash-container+stop-control-plane"),
        ({"kill-process": 1}, "crash-container+kill-process+stop-control-plane"),
        ({"crash-container": 0}, "stop-control-plane"),
        ({"crash-container": 0, "stop-control-plane": 0}, "undisturbed"),
    ],
)
def test_own_components_keep_the_outage_and_the_crash(faults, column):
    """Only the budget 0 spares them, and the nodes are those of kind, even if a pod names the second worker."""
    pinned = workload(replicas=1, pod={"nodeName": "kind-worker2"})

    result = check(system_from(manifests=[pinned], components=[observer()], faults=faults, properties=["recovery"]))

    assert [each.event for each in result.cells] == [column]


def test_an_own_property_meets_the_five_events():
    """Only a drain cordons a node."""

    @always
    def never_cordoned(c: Cluster, n: NodeId):
        yield claim(not c.nodes[n].unschedulable, "the node takes pods")

    with pytest.raises(PropertyFailed, match="REFUTED never-cordoned"):
        check(system_from(manifests=[*ALONE], properties=[never_cordoned]))


# ---------------------------------------------------------------- no refutation is lost


@pytest.mark.parametrize(
    "faults",
    ["{crash-node: 1}", "{reboot-node: {budget: 1, heals: false}}", "{crash-zone: 1}\nscope: {zones: 2}"],
)
def test_a_node_that_never_returns_is_no_excuse(faults):
    """The pod of a StatefulSet is never replaced, and that of a Deployment is."""
    stuck, moved = (with_check_file(f"faults: {faults}", each) for each in (DB, workload(replicas=1)))

    assert "replicas-converge" in refuted(stuck)
    assert moved.code == 0


def test_the_loss_of_the_only_node_is_refuted():
    """No workload may wait for it."""
    ran = run_on("prove --fault crash-node=1 --property replicas-converge", *ALONE, nodes=[node("only", size=SIZE)])

    assert refuted(ran) == {"replicas-converge"}


@pytest.mark.parametrize(("cpu", "expected"), [("3", {"node-capacity"}), ("1", set())])
def test_a_node_name_may_overfill_a_node(cpu, expected):
    """The kubelet admits such a pod without the scheduler, which has given its room to another."""
    named = workload("agent", requests(cpu=cpu), replicas=1, pod={"nodeName": "worker-1"})
    words = "prove --fault lose-all-pods=1 --workers 2 --set node_cpu=4 --bound states=20000"

    assert (
        refuted(run_on(words, workload(container=requests(cpu="2"), replicas=1), named)) & {"node-capacity"} == expected
    )


@pytest.mark.parametrize(("port", "expected"), [("81", {"endpoints-eventually-right"}), ("80", set())])
def test_a_wrong_port_is_found_behind_a_service_that_answers(port, expected):
    """The pods of another workload listen on the right port."""
    container = builder.env(PORT=port) | {"readinessProbe": {"tcpSocket": {"port": int(port)}}}
    both = [
        workload(name, each, replicas=2, labels={"tier": "any"}) for name, each in (("web", {}), ("odd", container))
    ]

    assert refuted(run_on("prove --fault crash-container=1", *both, service("both", {"tier": "any"}))) == expected


@pytest.mark.parametrize("count", [4, 11, 120])
def test_the_nodes_of_a_dump_are_used_at_any_size(count):
    """Only one node has the label that the pod needs, for commands and for tests."""
    nodes = [node(f"node-{n}", {"pool": "batch" if n else "front"}, SIZE) for n in range(count)]
    objects = [workload(replicas=1, pod={"nodeSelector": {"pool": "front"}}), *nodes]

    assert run_on("prove --fault crash-node=1 --property replicas-converge", *objects).code == 1
    with pytest.raises(PropertyFailed, match="REFUTED replicas-converge"):
        check(system_from(manifests=objects, faults={"crash-node": 1}, properties=["replicas-converge"]))


@pytest.mark.parametrize(("needed", "expected"), [(1, {"drain-is-not-blocked"}), (0, set())])
def test_a_drain_begins_where_the_dump_shows_the_pods(needed, expected):
    """No deployment would put a pod on the node that was cordoned for the drain."""
    nodes = [node(f"node-{n}", size=SIZE, unschedulable=n == 0) for n in range(3)]
    web = workload(replicas=1)

    ran = run_on("prove --drain node-0", web, budget(minAvailable=needed), nodes=[*nodes, *pods_of(web, "node-0")])

    assert (ran.code, refuted(ran)) == (bool(expected), expected)


@pytest.mark.parametrize("words", ["--fault crash-node=1", "--event worker-lost --property service-available"])
@pytest.mark.parametrize(("homes", "code"), [(("node-10", "node-10"), 1), (("node-9", "node-10"), 0)])
def test_a_service_is_proved_from_the_placement_of_the_dump(words, homes, code):
    """A spread holds only when a pod is bound, and the group keeps the nodes of its pods among many equal ones."""
    nodes = [node(f"node-{n}", size=SIZE) for n in range(11)]
    web = workload(replicas=2, pod=spread())

    assert run_on(f"prove {words}", web, service(), nodes=[*nodes, *pods_of(web, *homes)]).code == code


@pytest.mark.parametrize(
    "words",
    [
        "--event drain",
        "--set upgrades=1",
        *only_if_full("--event container-crash --set upgrades=1"),
        "--event rollout --set upgrades=1",
    ],
)
@pytest.mark.parametrize(("healthy", "shown"), [(1, "PROVED, but"), (0, "PROVED")])
def test_all_groups_share_the_uncordon(words, healthy, shown):
    """A pod that needs its node again is no plain proof while another workload may block the drain."""
    tied = workload("tied", replicas=1, pod={"nodeSelector": {"kubernetes.io/hostname": "node-0"}})
    nodes = [node(f"node-{n}", size=SIZE) for n in range(3)]

    ran = run_on(
        f"prove {words} --workload tied", tied, workload(replicas=1), budget(minAvailable=healthy), nodes=nodes
    )

    assert ran.cell("tied")["shown"] == shown


# ---------------------------------------------------------------- nothing to check


@pytest.mark.parametrize("name", ["preemption-makes-room", "node-capacity"])
@pytest.mark.parametrize("command", ["prove", "explore --examples 2 --seed 0 --database none"])
def test_a_property_about_full_nodes_needs_their_size(command, name):
    """Assumed nodes are never full, so the answer names the option."""
    ran = run_on(f"{command} --fault crash-container=1 --property recovery --property {name}", *WEB)

    assert ran.code == 3
    assert f"{name} has nothing to check" in ran.screen
    assert "--nodes FILE" in ran.screen.partition("Not checked:")[0]


def test_a_named_property_without_an_object_is_undetermined():
    """The proof of another property does not stand for it."""
    ran = run_on("prove --event container-crash --property recovery --property jobs-finish", *WEB)

    assert ran.code == 3
    assert "UNDETERMINED for jobs-finish" in ran.screen


@pytest.mark.parametrize("search", [check, partial(explore, seed=0, examples=2)])
def test_a_changed_system_needs_an_object_for_a_named_property(search):
    """It has no plan, and gets the same answer."""
    both = ["replicas-converge", "jobs-finish"]
    system = evolve(system_from(manifests=[*ALONE], faults={"crash-container": 1}, properties=both))

    with pytest.raises(PropertyFailed, match="jobs-finish: UNDETERMINED: vacuous"):
        search(system, properties=both)
    search(system, properties=both[:1])


@pytest.mark.parametrize("fault", ["stop-registry", "break-images"])
def test_a_fault_of_the_registry_needs_a_start(fault):
    """Alone it meets no image pull, and the advised event gives it one."""
    alone, with_event = (run_on(f"prove --fault {fault}=1 {more}", *ALONE) for more in ("", "--event container-crash"))

    assert (alone.code, with_event.code) == (3, 0)
    assert "--event container-crash" in alone.screen


def test_a_cluster_in_python_says_where_its_workers_are_set():
    """Its caveats advise --workers, so the refusal of that option says what to write."""
    Path("app.yaml").write_text(builder.as_text(*WEB))
    Path("fixed.py").write_text("from clusterproof.testing import *\nsystem = system_from(manifests='app.yaml')\n")

    ran = run_command("prove", "fixed.py:system", "--workers=2")

    assert ran.code == 2
    assert "give system_from settings={'workers': '2'" in ran.err
