"""Inputs of users: manifests of a namespace, and the nodes of a cluster."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from clusterproof.checker.k8s.cluster.inputs import read_inputs
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import ActionChoice, Request

SPREAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "nginx:1.27"}]
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        labelSelector: {matchLabels: {app: web}}
"""

QUICK = ("--fault", "stop-control-plane=0", "--fault", "crash-container=0", "--property", "replicas-converge")
LOST = (*QUICK, "--fault", "crash-node=1")


@pytest.fixture
def spread(here):
    """Write a Deployment that spreads over nodes, and return its file."""
    (here / "web.yaml").write_text(SPREAD)
    return "web.yaml"


def managed(**settings: str) -> dict[str, str]:
    """Return the settings of a managed cluster."""
    return {"control_plane": "managed", **settings}


def test_workers_and_zones_need_no_file(spread):
    """Six workers in three zones give a managed cluster whose workers are distributed over the zones in turn."""
    topology = read_inputs(Request(manifests=(spread,), settings=managed(workers="6", zones="3"))).topology

    assert topology.is_managed
    assert [node.name for node in topology.nodes] == [f"worker-{number}" for number in range(1, 7)]
    assert [node.labels["topology.kubernetes.io/zone"] for node in topology.nodes] == [
        f"zone-{number}" for number in (1, 2, 3, 1, 2, 3)
    ]


@pytest.mark.slow
def test_spread_constraints_do_not_count_a_managed_control_plane(command, spread):
    """A managed control plane is not a topology domain, so three pods with a skew of 1 fit on two workers."""
    assert command("check", "-f", spread, "--workers", "2", *QUICK).code == 0
    assert command("check", "-f", spread, "--workers", "2", "--set", "control_plane=kind", *QUICK).code == 1


@pytest.mark.slow
def test_workers_that_nobody_describes_have_the_wanted_labels(command, here, spread):
    """Without a description of the nodes, the workers have the labels that pods ask for, and the report says so."""
    (here / "web.yaml").write_text(SPREAD.replace("containers:", "nodeSelector: {pool: web}\n      containers:"))
    ran = command("check", "-f", spread, "--workers", "2", "-v", *QUICK)

    assert ran.code == 0
    assert "the node labels that pods need" in ran.screen


APART = """\
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
"""


@pytest.mark.slow
def test_enough_workers_for_pods_that_keep_apart(command, here):
    """There is a worker for each pod that keeps apart, also with a check file, and traces keep their number."""
    text = SPREAD.partition("      topologySpreadConstraints")[0] + APART
    (here / "web.yaml").write_text(text)
    (here / "web.clusterproof.yaml").write_text("manifests: web.yaml\n")
    wrong = text.replace("name: web, image", "name: web, readinessProbe: {tcpSocket: {port: nowhere}}, image")
    (here / "wrong.yaml").write_text(wrong)

    assert command("check", "-f", "web.yaml", *QUICK).code == 0
    assert command("check", "-f", "web.yaml", "--workers", "2", *QUICK).code == 1
    assert command("check", "web.clusterproof.yaml", *QUICK).code == 0
    assert command("check", "-f", "wrong.yaml", *QUICK, "--out", "traces").code == 1
    (trace,) = (here / "traces").glob("*.json")
    assert command("replay", str(trace)).code == 0


@pytest.mark.slow
def test_pods_that_need_more_workers(command, here, spread):
    """If more workers would help, and nobody has said how many there are, the proof says how many it needs."""
    (here / "apart.yaml").write_text(SPREAD.partition("      topologySpreadConstraints")[0] + APART)
    more = "was checked on 4 worker nodes, and does not recover on 3"

    assert more in command("check", "-f", "apart.yaml", *LOST).screen
    assert command("check", "-f", "apart.yaml", "--workers", "3", *LOST).code == 1
    assert more not in command("check", "-f", spread, *QUICK).screen


@pytest.mark.slow
def test_a_python_target_that_needs_more_workers(command, here):
    """A cluster from `system_from` is refuted, and gets no next step with --workers, which it cannot take."""
    (here / "apart.yaml").write_text(SPREAD.partition("      topologySpreadConstraints")[0] + APART)
    (here / "apart.py").write_text(
        "from clusterproof.testing import system_from\n"
        'system = system_from(manifests=["apart.yaml"], properties=["replicas-converge"], faults={"crash-node": 1},'
        ' settings={"workers": 3})\n'
    )

    ran = command("check", "apart.py:system")

    assert (ran.code, ran.err) == (1, "")
    assert "--workers" not in ran.out


@pytest.mark.slow
def test_a_managed_control_plane_can_be_stopped(command, spread):
    """The fault stop-control-plane also works for a managed control plane, and the workloads keep running."""
    words = ("--workers", "2", "--fault", "stop-control-plane=1", "--property", "replicas-converge")
    ran = command("check", "-f", spread, *words, "--strict", "-v")

    assert ran.code == 0
    assert "stop-control-plane once" in " ".join(ran.out.split())


@pytest.mark.slow
def test_cordoned_nodes_of_a_list_take_no_pods(command, spread, here):
    """No pod is placed on a node that the list of kubectl shows as cordoned."""
    nodes = [
        {"kind": "Node", "metadata": {"name": name}, "spec": {"unschedulable": cordoned}}
        for name, cordoned in (("a", False), ("b", True), ("c", True))
    ]
    (here / "nodes.json").write_text(json.dumps({"kind": "List", "items": nodes}))
    ran = command("check", "-f", spread, "--nodes", "nodes.json", *QUICK, "-v", "--json=out.json")

    assert (ran.code, ran.diagnostics) == (1, [("error", "missing-replicas")])
    assert "Pending" in ran.out
    assert "runs on b" not in ran.out


def test_a_parameter_needs_its_object_in_only_one_apply(here, spread):
    """A parameter changes its object in the manifests that have it, and the others need not repeat that object."""
    (here / "api.yaml").write_text(SPREAD.replace("name: web}", "name: api}", 1))
    settings = {"deployment/web.replicas": "7", "deployment/api.replicas": "8"}
    second = ActionChoice(action="apply", object_name="api.yaml")
    applied = read_inputs(Request(manifests=(spread,), actions=(second,), settings=settings)).applied

    assert [[each.replicas for each in manifests.deployments] for manifests in applied] == [[7], [8]]


def test_a_namespace_selects_its_objects_and_those_without_one(here):
    """-n selects the objects of a namespace, and those without a namespace are put into it."""
    other = SPREAD.replace("name: web}", "name: other, namespace: back}", 1)
    own = SPREAD.replace("name: web}", "name: own, namespace: shop}", 1)
    (here / "all.yaml").write_text(f"{SPREAD}---\n{other}---\n{own}")
    (manifests,) = read_inputs(Request(manifests=("all.yaml",), namespace="shop")).applied

    assert [(d.metadata.namespace, d.metadata.name) for d in manifests.deployments] == [
        ("shop", "web"),
        ("shop", "own"),
    ]


@pytest.mark.slow
def test_standard_input_holds_manifests():
    """`-f -` reads manifests from standard input."""
    code = "import sys; from clusterproof.checker.cli import main; sys.exit(main(sys.argv[1:]))"
    words = [sys.executable, "-c", code, "check", "-f", "-", "--workers", "2", *QUICK]

    assert subprocess.run(words, input=SPREAD.encode(), capture_output=True, check=False).returncode == 0


@pytest.mark.parametrize(
    ("request_", "says"),
    [
        (
            {"settings": managed(workers="0")},
            "--set workers=0: invalid number of workers '0'; use 1 to 5000",
        ),
        ({"settings": managed(workers="2", zones="9")}, "--zones 9: the cluster has 2 workers; write at most 2"),
        ({"settings": {"control_plane": "aws"}}, "control_plane"),
        ({"namespace": "empty"}, "web.yaml: nothing in namespace empty that can be checked"),
    ],
)
def test_mistakes_are_one_line(spread, request_, says):
    """Impossible inputs are refused in one line that says what to write."""
    Path(spread).write_text(SPREAD.replace("name: web}", "name: web, namespace: default}", 1))
    with pytest.raises(UsageError) as caught:
        read_inputs(Request(manifests=(spread,), **request_))

    assert says in str(caught.value)


def test_a_chart_is_recognised(command, here):
    """If a folder contains only templates, the message says how to render them."""
    (here / "chart").mkdir()
    (here / "chart" / "web.yaml").write_text(SPREAD.replace("name: web}", "name: {{ .Release.Name }}}", 1))
    ran = command("check", "-f", "chart")

    assert ran.code == 2
    assert ran.err.endswith("chart/web.yaml:1: file: a template; render it, for example with helm template\n")


def test_nothing_is_downloaded(command):
    """A URL is refused with the command that downloads it."""
    ran = command("check", "-f", "https://example.org/web.yaml")

    assert (ran.code, ran.err.partition("; ")[2]) == (
        2,
        "write curl -L https://example.org/web.yaml | clusterproof ... -f -\n",
    )


def test_two_descriptions_of_the_nodes_are_refused(command, spread):
    """A kind configuration and a list of nodes cannot be used together."""
    ran = command("check", "-f", spread, "--nodes", "a.yaml", "--cluster", "b.yaml")

    assert (ran.code, ran.err) == (2, "clusterproof: --nodes and --cluster both describe the nodes; leave one out\n")
