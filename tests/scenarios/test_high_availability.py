"""Three control-plane nodes: losing one changes nothing for users, losing two
stops writes, and workloads keep running.
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.clusters import deployment, small_system
from support.systems.builtin import check, verdicts

from clusterproof import Claims, Property, StepInfo, System, claim, reachable, step
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes import builtin
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.manifests import load_manifests
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId
from clusterproof.models.kubernetes.topology import load_topology
from clusterproof.properties.catalogue import CATALOGUE

pytestmark = pytest.mark.slow

ENTRY, CONVERGE, NO_WRITE = "entry-point-reachable", "replicas-converge", "no-write-while-control-plane-down"
SURVIVE = "running-workloads-survive-control-plane-loss"
ONLY_PROVED = {Verdict.PROVED}


@step
def somebody_answers(before: Cluster, after: Cluster, by: StepInfo) -> Claims:
    """Some API server always answers."""
    yield claim(apiserver.is_serving(after), "some apiserver answers")


@reachable
def a_write_succeeds_with_a_node_down(c: Cluster, d: DeploymentId) -> Claims:
    """A Deployment was scaled while a control-plane node is down."""
    down = not all(c.machines[n].up for n in c.scope.control_planes)
    yield claim(down and c.deployments[d].replicas == 2, "scaled with a control-plane node down", d)


def three_control_planes(tmp_path: Path) -> Path:
    """Return a kind configuration like that of the example, with three control-plane nodes."""
    written = (builtin.path("hello-server") / "cluster.yaml").read_text(encoding="utf-8")
    path = tmp_path / "cluster.yaml"
    path.write_text(written.replace("- role: control-plane\n", "- role: control-plane\n" * 3), encoding="utf-8")
    return path


def test_losing_one_changes_nothing_for_users(tmp_path: Path) -> None:
    """If one of three control-plane nodes stops, the entry point answers, replicas converge, and some API server
    answers.
    """
    promised = (ENTRY, CONVERGE, SURVIVE, NO_WRITE)
    parts = [*(part for name in promised for part in CATALOGUE[name]), somebody_answers]
    scope = Scope(faults={"stop-control-plane": FaultBudget(budget=1)}, default_faults=False)
    topology = load_topology(three_control_planes(tmp_path))
    applied = [load_manifests([builtin.path("hello-server") / "manifests.yaml"])]
    result = check(cluster_system(applied, topology, scope, properties=parts, remember=remember)[0])

    assert verdicts(result) == dict.fromkeys((*promised, somebody_answers.name), ONLY_PROVED)
    assert result.exhaustive


def test_a_write_succeeds_while_one_is_down() -> None:
    """A Deployment can be scaled, and gets its pods, while one of three control-plane nodes is down for good."""
    gone = FaultBudget(budget=1, heals=False)
    system = small_system(
        deployment(),
        control_planes=3,
        faults={"stop-control-plane": gone},
        scales=(2,),
        actions={"scale": 1},
        properties=(CONVERGE, a_write_succeeds_with_a_node_down),
    )

    assert verdicts(check(system)) == dict.fromkeys((CONVERGE, a_write_succeeds_with_a_node_down.name), ONLY_PROVED)


def losing_two(properties: Sequence[str | Property[Any]]) -> System[Cluster]:
    """Return a Deployment on such a cluster, where two control-plane nodes may be stopped and started again."""
    return small_system(deployment(), control_planes=3, faults={"stop-control-plane": 2}, properties=properties)


def test_losing_two_stops_writes_and_no_workload() -> None:
    """If two of three control-plane nodes stop, nothing is written, containers keep running, and later replicas
    converge.
    """
    promised = (CONVERGE, SURVIVE, NO_WRITE)

    assert verdicts(check(losing_two(promised))) == dict.fromkeys(promised, ONLY_PROVED)


def test_with_two_lost_nobody_answers() -> None:
    """The shortest trace to a cluster without an answering API server consists of two stopped nodes."""
    (trace,) = check(losing_two([somebody_answers])).traces

    assert [s.action for s in trace.steps] == ["stop-control-plane"] * 2
