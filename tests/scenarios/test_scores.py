"""Scheduling by scores: some properties fail with any feasible node, but hold
with the node that has the highest score.
"""

from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.kubernetes.clusters import deployment, service

from clusterproof.checker.cli import main

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ON_HOST = "topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}"
APART = (
    "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: "
    f"[{{weight: 100, podAffinityTerm: {{{ON_HOST}}}}}]}}}}"
)
SPREAD = f"topologySpreadConstraints: [{{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, {ON_HOST}}}]"
TOGETHER = APART.replace("podAntiAffinity", "podAffinity")
KIND = """\
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
- {role: control-plane, extraPortMappings: [{containerPort: 30000, hostPort: 30000}]}
- {role: worker}
- {role: worker}
"""
CHECK = """\
manifests: web.yaml
cluster: kind.yaml
faults: {stop-control-plane: 0, crash-container: 0, crash-node: 1}
properties: [entry-point-reachable]
scope: {scheduler: %s}
"""
DRAINED = "actions: [{drain: kind-worker}]\n"


def check(scheduler: str, spec: str, further: str = "", *options: str) -> Ran:
    """Check two replicas with this spec, behind a Service."""
    Path("web.yaml").write_text("\n---\n".join((deployment(2, spec=spec), service())))
    Path("kind.yaml").write_text(KIND)
    Path("check.yaml").write_text(CHECK % scheduler + further)
    return run_command("check", "check.yaml", "-v", "--json", "run.json", *options)


@pytest.mark.parametrize("spec", [APART, SPREAD, ""], ids=["preferred anti-affinity", "ScheduleAnyway", "as it comes"])
def test_scores_keep_replicas_apart(spec: str) -> None:
    """With scores, a Service survives the crash of one node, because preferences or constraints keep its replicas
    apart.
    """
    ran = check("highest-score", spec)
    text = ran.screen

    assert (ran.code, [one["verdict"] for one in ran.data["properties"]]) == (0, ["PROVED"])
    assert (ran.data["exhaustive"], ran.data["states"]) == (True, 289)
    assert "scheduler highest-score: a node with the highest score" in text
    assert "nodes of unlimited size without other pods" in text
    assert "the scheduler may choose any node on which a pod fits" not in text


def test_any_feasible_node_may_be_the_same() -> None:
    """Without scores, both replicas may be on the same node, and may be lost with it."""
    ran = check("any-feasible-node", APART)

    assert (ran.code, [one["verdict"] for one in ran.data["properties"]]) == (1, ["REFUTED"])
    assert "The scheduler prefers to spread these pods over several nodes, but the manifests do not" in ran.screen


def test_replicas_that_prefer_company() -> None:
    """Two replicas that prefer the same node are lost together with it, even with scores."""
    ran = check("highest-score", TOGETHER)

    assert ran.code == 1
    assert "web-a, web-b run on kind-worker" in ran.screen


@pytest.mark.parametrize("scheduler", ["highest-score", "any-feasible-node"])
def test_scores_do_not_help_where_one_node_is_left(scheduler: str) -> None:
    """If a drain leaves only one node, both replicas may be lost with it, with and without scores."""
    ran = check(scheduler, APART, DRAINED, "--try-fixes=off")
    (found,) = ran.data["properties"]

    assert (ran.code, found["verdict"]) == (1, "REFUTED")
    assert "crash-node" in ran.out


def test_scores_that_are_not_known(capsys: pytest.CaptureFixture[str]) -> None:
    """A cluster whose scores are unknown is refused in one line with --scheduler highest-score, but not by default."""
    check("highest-score", APART)

    why = "of more than 100 nodes only a part is scored, and there are 101"

    assert main(["check", "check.yaml", "--set", "workers=100"]) == 2
    assert capsys.readouterr().err == f"clusterproof: check.yaml:5: scope.scheduler: {why}; write any-feasible-node\n"
