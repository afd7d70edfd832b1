"""A check on a Ray cluster says the same as on one machine, whatever happens to the cluster."""

import json
import re
import signal
import subprocess
import sys
from contextlib import chdir
from importlib.util import find_spec
from pathlib import Path

import pytest
from scenarios import ray_nodes
from support.harness.checkout import copy_package
from support.harness.effort import only_if_full, skip_unless_full
from support.kubernetes.group_manifests import AWAY_FROM, service, workload

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux" or not find_spec("ray"), reason="needs Linux and the extra `test-ray`"),
    pytest.mark.usefixtures("in_empty_folder"),
]

PROGRAM = """
import signal, sys
from clusterproof.checker.cli import main
from clusterproof.checker.reports.terminal import progress
from clusterproof.checker.search.ray import cluster

signal.signal(signal.SIGINT, signal.default_int_handler)
{}
sys.exit(main())
"""
IMPATIENT = "signal.signal(signal.SIGUSR1, lambda *_: setattr(cluster, 'SILENT_SECONDS', 1))"
"""After this signal, a check waits only a second for its cluster. Before it, Ray may take its time to start."""
COUNTING = "progress.ProgressLine.search = lambda _, now: print(now.states, 'states', file=sys.stderr, flush=True)"
"""The progress line of a cluster counts only its cells."""

OF_THE_RUN = re.compile(r'"(seconds|peak_mib)": [0-9.]+')
ONE_SEARCH = "--fault=crash-container=1"
"""Each group has one search for a named fault. With events, the number of tasks depends on their speed."""
ENDLESS = ["--fault=crash-container=9", "--fault=reboot-node=9", "--fault=stop-control-plane=9"]


@pytest.fixture(scope="module")
def nodes():
    """A cluster that no test damages."""
    with ray_nodes.started() as started:
        yield started


@pytest.fixture(scope="module")
def groups(tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    """The arguments for three independent workloads, of which the first one cannot run all of its pods."""
    apps = [
        workload("cannot", replicas=3, spec=AWAY_FROM.format("cannot")),
        workload("w1", replicas=2),
        workload("w2", replicas=3),
    ]
    folder = tmp_path_factory.mktemp("groups")
    (folder / "k8s.yaml").write_text("---\n".join([*apps, service("w1")]))
    return ["-f", str(folder / "k8s.yaml"), "--workers=2"]


@pytest.fixture(scope="module")
def local(nodes, groups, tmp_path_factory: pytest.TempPathFactory) -> tuple[dict, dict[str, str]]:
    """The result and the traces of a check of these workloads on one machine."""
    with chdir(tmp_path_factory.mktemp("local")):
        result, traces = ended(start(nodes, *groups, ONE_SEARCH, "--out=out"))[0], written_traces()
    assert traces
    return result, traces


def start(nodes, *words: str, before: str = "", what: str = "check") -> subprocess.Popen:
    """Start a check or a drill. before: a line of Python that runs first."""
    command = [sys.executable, "-c", PROGRAM.format(before), what, *words, "--json=-"]
    return subprocess.Popen(command, env=nodes.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def ended(check: subprocess.Popen) -> tuple[dict, str]:
    """Return the result of a check without times and memory, and its standard error."""
    try:
        output, errors = check.communicate(timeout=240)
    finally:
        check.kill()
    return json.loads(OF_THE_RUN.sub(r'"\1": 0', output or "{}")) | {"exit_code": check.returncode}, errors


def written_traces() -> dict[str, str]:
    """Return the traces that `--out=out` has written."""
    return {path.name: OF_THE_RUN.sub("", path.read_text()) for path in Path("out").glob("*.json")}


def test_groups(nodes, groups, local):
    """Independent workloads have the same verdicts, counts and trace files.

    The tests of lost nodes use the two other kinds of address.
    """
    there, said = ended(start(nodes, *groups, ONE_SEARCH, "--out=out", "--ray=auto"))

    assert "3 tasks ran on the cluster" in said, said
    assert (there, written_traces()) == local


def test_events(nodes):
    """Groups with several searches have the table of one machine."""
    words = ["-f", "k8s.yaml", "--event=container-crash", "--event=control-plane-away"]
    Path("k8s.yaml").write_text("---\n".join(workload(f"w{n}") for n in range(3)))

    there, said = ended(start(nodes, *words, "--ray=auto"))

    assert re.search("[456] tasks ran on the cluster", said), said  # a slow task leaves its second search to another
    assert there["cells"] == ended(start(nodes, *words))[0]["cells"]


def test_a_drill(nodes, groups):
    """A drill has the same answers when its simulations run on the cluster."""
    words = [*groups, "--event=worker-lost", "--placements=1"]

    there, said = ended(start(nodes, *words, "--ray=auto", what="drill"))

    assert "tasks ran on the cluster" in said, said
    assert there == ended(start(nodes, *words, what="drill"))[0]


def test_stop_at_first(nodes):
    """After a search has found the first refutation, the same searches count as on one machine."""
    words = ["-f", "k8s.yaml", "--fault=crash-container=2", "--stop-at-first"]  # no simulation finds the outage
    Path("k8s.yaml").write_text("---\n".join([*(workload(f"w{n}", replicas=2) for n in (1, 2, 3)), service("w1")]))

    there, said = ended(start(nodes, *words, "--ray=auto"))

    assert (there["exit_code"], "ran on the cluster" in said) == (1, True), said
    assert there == ended(start(nodes, *words))[0]


def test_nothing_to_send(nodes, groups):
    """A check that a simulation ends before any search says that it ran here."""
    result, said = ended(start(nodes, *groups, ONE_SEARCH, "--stop-at-first", "--ray=auto"))

    assert result["exit_code"] == 1
    assert "this machine did the check, because there was nothing to send" in said


def test_ctrl_c(nodes):
    """The progress of the nodes arrives, and after Ctrl-C they return what they have found."""
    Path("k8s.yaml").write_text(workload("web", replicas=3))  # a refutation would end the search by itself
    check = start(nodes, "-f", "k8s.yaml", "--workers=2", *ENDLESS, "--ray=auto", before=COUNTING)
    assert any(re.match(r"[1-9]\d* states", line) for line in check.stderr)  # a slow node has none at first
    check.send_signal(signal.SIGINT)
    result, said = ended(check)

    assert result["states"] > 0
    assert any("interrupted" in one["reason"] for one in result["properties"])
    assert "ran on the cluster" in said


def test_time_limit(nodes, groups):
    """The time limit ends the searches on the nodes."""
    for seconds in (6, 25, 100):  # on a busy machine, a short limit ends before Ray has started a search
        result, said = ended(start(nodes, *groups, *ENDLESS, "--ray=auto", f"--bound=seconds={seconds}"))
        if "ran on the cluster" in said:
            break

    assert any(f"the bound of {seconds} seconds" in one["reason"] for one in result["properties"])
    assert "ran on the cluster" in said


@skip_unless_full()  # Ray itself repeats the task, and test_the_cluster_is_lost kills workers in every run
def test_a_worker_dies(groups, local):
    """If one of two workers is killed during a search, the other one repeats it."""
    with ray_nodes.started() as nodes:
        check = start(nodes, *groups, ONE_SEARCH, "--out=out", "--ray", nodes.client_address)
        nodes.when_busy(kill=("busy",))
        there, said = ended(check)

    assert (there, written_traces()) == local
    assert "3 tasks ran on the cluster" in said


@pytest.mark.parametrize("lost", [("head", "busy", "other"), *only_if_full(("busy", "other"))])
def test_the_cluster_is_lost(groups, local, lost):
    """Without any worker, or without the head, the check says so and does the rest itself."""
    with ray_nodes.started() as nodes:
        check = start(nodes, *groups, ONE_SEARCH, "--out=out", "--ray", nodes.address, before=IMPATIENT)
        nodes.when_busy(kill=lost)
        check.send_signal(signal.SIGUSR1)
        there, said = ended(check)

    assert (there, written_traces()) == local
    assert "this machine searches what is left" in said


def test_another_version(nodes, tmp_path):
    """A cluster whose clusterproof differs in one line is refused."""
    package = copy_package(tmp_path / "other")  # not in the working directory, which Ray gives to its workers
    with (package / "models/kubernetes/cluster.py").open("a") as source:
        source.write("CHANGED = True\n")
    result, said = ended(
        start(nodes, "hello-server", "--ray=auto", before=f"sys.path.insert(0, {str(package.parent)!r})")
    )

    assert result == {"exit_code": 2}
    assert "a node does not have this version of clusterproof" in said


def test_nobody_listens(nodes):
    """An address without a cluster is refused in one line."""
    address = f"ray://{ray_nodes.HOST}:{ray_nodes.free_port()}"
    result, said = ended(start(nodes, "hello-server", "--ray", address))

    assert result == {"exit_code": 2}
    assert re.fullmatch(f"clusterproof: --ray {address}: Connection refused; name a running cluster .*\n", said)
