"""`clusterproof check` on clusters: what it prints and writes, and how the scope changes the result.

The scopes are small; other scenarios prove the complete example.
"""

from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import run_command

from clusterproof.checker.cli import main

pytestmark = pytest.mark.usefixtures("in_empty_folder")

SMALL = ("--fault", "crash-container=1", "--slicing", "off")
NO_FAULTS = ("--fault", "stop-control-plane=0", "--fault", "crash-container=0", "--slicing", "off")

CHECK = ("check", "--try-fixes=off", "--json=run.json")
EXAMPLE = (*CHECK, "hello-server")


def printed(capsys: pytest.CaptureFixture[str]) -> str:
    """Return the report without its line breaks."""
    return " ".join(capsys.readouterr().out.split())


def verdicts(data: dict[str, Any], name: str) -> set[str]:
    """Return the verdicts on a property, for all objects."""
    return {one["verdict"] for one in data["properties"] if one["name"] == name}


@pytest.mark.slow
def test_the_report_says_what_was_checked(capsys: pytest.CaptureFixture[str]) -> None:
    """With --verbose the report names the cluster, the workloads, the faults and the assumptions."""
    code = main(["check", "hello-server", *SMALL, "--verbose"])
    text = capsys.readouterr().out

    assert code == 0
    for expected in (
        "PASSED: 1 workload, under crash-container.\n",
        "1 control-plane node and 2 workers",
        "Deployment/hello-server (3 replicas)",
        "crash-container once\n",
        "the check begins when all pods run, from each placement",
        "PROVED          replicas-converge",
        "not checked     drain-is-not-blocked",
        "this scope, complete up to reductions",
        "assumed       - The cluster is assumed to have nodes of unlimited size",
        "- the scheduler may choose any node",
        "exit code 0: passed",
    ):
        assert expected in text


@pytest.mark.slow
def test_the_mapped_worker_is_a_single_point_of_failure(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Losing one worker refutes entry-point-reachable in one step, and the trace replays."""
    words = (*NO_FAULTS, "--fault", "crash-node=1", "--property", "entry-point-reachable", "--bound", "depth=1")
    ran = run_command(*EXAMPLE, *words, "--out", str(tmp_path))

    assert (ran.code, verdicts(ran.data, "entry-point-reachable")) == (1, {"REFUTED"})
    assert "mapped only to multinode-nodeport-worker, which is down" in ran.screen
    (trace,) = tmp_path.glob("entry*.json")
    assert main(["replay", str(trace)]) == 0
    assert " 1 step, 1 fault" in capsys.readouterr().out


@pytest.mark.slow
def test_a_bound_makes_it_undetermined() -> None:
    """A check that stops at a bound on states is UNDETERMINED, names the bound, and ends with exit code 3."""
    words = ("--fault", "crash-node=1", "--property", "replicas-converge", "--bound", "states=100", "--slicing", "off")
    ran = run_command(*EXAMPLE, *words)

    assert (ran.code, verdicts(ran.data, "replicas-converge"), ran.data["exhaustive"]) == (3, {"UNDETERMINED"}, False)
    assert "the bound of 100 states" in ran.data["properties"][0]["reason"]


@pytest.mark.slow
def test_a_bound_covers_the_search_for_initial_states() -> None:
    """If a bound is reached before all initial states are known, nothing is proved, and the report says why."""
    ran = run_command(*EXAMPLE, *NO_FAULTS, "--property", "node-capacity", "--bound", "states=50")
    text = ran.screen

    assert (ran.code, verdicts(ran.data, "node-capacity")) == (3, {"UNDETERMINED"})
    assert "the bound of 50 states, reached during the search for the initial states" in text


@pytest.mark.slow
def test_a_property_that_was_asked_for_and_cannot_be_checked_is_vacuous() -> None:
    """A property that is selected by name but needs an action outside of the
    scope is UNDETERMINED, and not left out.
    """
    ran = run_command(*EXAMPLE, *NO_FAULTS, "--property", "drain-terminates")

    assert (ran.code, verdicts(ran.data, "drain-terminates")) == (3, {"UNDETERMINED"})
    assert all("needs drain" in one["reason"] for one in ran.data["properties"])


@pytest.mark.slow
def test_a_check_file_puts_user_actions_into_the_scope(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A check file can add scaling and draining to the scope, and the report prints them."""
    (tmp_path / "check.yaml").write_text(
        "target: hello-server\n"
        "faults: {stop-control-plane: 0, crash-container: 0}\n"
        "actions:\n"
        "- {scale: deployment/hello-server, replicas: 2..4}\n"
        "- {drain: multinode-nodeport-worker}\n"
        "properties: [no-double-binding]\n"
        "bounds: {states: 3000}\n"
    )
    code = main(["check", str(tmp_path / "check.yaml"), "--slicing", "off"])
    text = printed(capsys)

    assert code == 3
    assert "scale once (hello-server to 2, 3, 4), drain once (multinode-nodeport-worker with" in text


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "code"), [("ServiceAccount", 0), ("Widget", 3)])
def test_what_is_not_modelled_is_a_warning(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], kind: str, code: int
) -> None:
    """An object that is not modelled fails --strict, unless its kind is known to change no verdict."""
    version = "example.com/v1" if code else "v1"
    (tmp_path / "all.yaml").write_text(
        "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  containers: [{name: a, image: b}]\n"
        f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: key}}\n"
    )
    words = ["check", str(tmp_path), *NO_FAULTS, "--property", "node-capacity", "--set=node_cpu=4", "-v"]
    plain = main(words)
    strict = main([*words, "--strict"])

    assert (plain, strict) == (0, code)
    assert kind in printed(capsys)


def test_manifests_with_nothing_to_check_are_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Manifests without any workload are refused as a usage error, because they would prove nothing."""
    file = tmp_path / "secret.yaml"
    file.write_text("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: key}\n")

    assert main(["check", "-f", str(file)]) == 2
    assert "nothing that can be checked" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize("name", ["config-map-trap", "config_map_trap", "anti-affinity"])
def test_the_other_examples_can_be_checked(name: str) -> None:
    """Each built-in cluster can be named with dashes or underscores."""
    words = (name, *NO_FAULTS, "--property", "node-capacity", "--bound", "states=2000")

    assert run_command(*CHECK, *words).code in (0, 3)


@pytest.mark.slow
def test_some_placements_prove_nothing() -> None:
    """With sampled placements nothing is PROVED, but violations are still REFUTED."""
    ran = run_command(*EXAMPLE, "--start", "sampled", *NO_FAULTS, "--property", "node-capacity")

    assert ran.code == 3
    assert verdicts(ran.data, "node-capacity") == {"UNDETERMINED"}
    assert "placements, which are not all" in ran.data["properties"][0]["reason"]

    ran = run_command(
        *EXAMPLE, "--start", "sampled", *NO_FAULTS, "--fault", "crash-node=1", "--property", "entry-point-reachable"
    )

    assert (ran.code, verdicts(ran.data, "entry-point-reachable")) == (1, {"REFUTED"})


LARGE = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1", resources: {requests: {cpu: 6, memory: 9Gi}}}]}
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("size", "shown", "verdict"),
    [
        ((), "assumed to have nodes of unlimited size", "PROVED"),
        (("--set", "node_cpu=4", "--set", "node_memory=8Gi"), "2 workers of 4 cores and 8 GiB; faults", "REFUTED"),
        (
            ("--set", "node_cpu=6500m", "--set", "node_memory=16Gi"),
            "2 workers of 6.5 cores and 16 GiB; faults",
            "PROVED",
        ),
    ],
)
def test_the_size_of_the_nodes_is_shown_and_may_be_set(
    size: tuple[str, ...], shown: str, verdict: str, tmp_path: Path
) -> None:
    """The report shows the size of the nodes, which are large enough for all pods unless somebody says how large."""
    (tmp_path / "web.yaml").write_text(LARGE)
    ran = run_command(
        *CHECK, "-f", str(tmp_path / "web.yaml"), *NO_FAULTS, "--property", "replicas-converge", "-v", *size
    )

    assert verdicts(ran.data, "replicas-converge") == {verdict}
    assert shown in ran.out


def test_a_node_size_that_is_no_quantity_is_refused(capsys: pytest.CaptureFixture[str]) -> None:
    """A node size that is not a Kubernetes quantity is refused in one line that says what to write."""
    assert main(["check", "hello-server", "--set", "node_memory=8 GB"]) == 2
    assert capsys.readouterr().err.startswith("clusterproof: --set node_memory=8 GB: '8 GB' is not a quantity; write")
