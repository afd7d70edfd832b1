"""A new event whose fault declares no effects gets a right verdict, or none."""

import json
import subprocess
import sys

import pytest
from support.kubernetes.builder import app, as_text, job, node, quota, requests, webhook, workload

from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.testing.building import source_of
from clusterproof.models.kubernetes.check_scope import EFFECTS
from clusterproof.models.kubernetes.components.effects import Effects, Reach
from clusterproof.testing import system_from

WITH_A_FLOOD = '''
import attrs

from clusterproof import require
from clusterproof.models.kubernetes.components import faults
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId


@faults.faults.fault(writes=("machines", "containers", "proxies.rules", "nodes", "pods"))
def flood_zone(c: Cluster, n: NodeId) -> None:
    """All workers in the zone of a worker fail and do not come back."""
    require(n not in c.scope.control_planes)
    for other in c.scope.nodes:
        if other not in c.scope.control_planes and c.scope.zone_of[other] == c.scope.zone_of[n]:
            faults.lose_power(c, other)
            faults.lose_forever(c, other)


faults.FAULTS += (faults.Fault(flood_zone),)

from clusterproof.checker.k8s.events.catalogue import BY_NAME, CHECKED_EVENTS

CHECKED_EVENTS["flood"] = attrs.evolve(BY_NAME["zone-lost"], name="flood", starts=("flood-zone",))

from clusterproof.checker.cli import main

raise SystemExit(main())
'''
"""The command with a further fault. It needs its own process, because the tables of faults are made on import."""
LARGE = [workload(name, requests(cpu=3)) for name in ("api", "web")]
CASES = {
    "no room in the other zone": (LARGE, "ab", "", "REFUTED"),
    "room in the other zone": ([workload()], "ab", "", "PROVED"),
    "no excuse for two lost workers": ([workload()], "aa", "", "REFUTED"),
    "no excuse from a named fault": ([workload()], "aa", "--fault crash-node=1", "UNDETERMINED"),
    "assumed nodes": (LARGE, "", "", "UNDETERMINED"),
}
"""The objects, the zone of each described worker, further options, and the verdict of all cells."""


@pytest.mark.slow
@pytest.mark.parametrize(("objects", "zones", "options", "verdict"), CASES.values(), ids=CASES)
def test_a_planted_event_gets_no_false_proof(tmp_path, objects, zones, options, verdict):
    """A flood is decided only on described nodes, and without the arguments about single workers."""
    size = {"cpu": "4", "memory": "16Gi", "pods": "110"}
    nodes = [node(f"node-{i}", {"topology.kubernetes.io/zone": zone}, size) for i, zone in enumerate(zones)]
    (tmp_path / "planted.py").write_text(WITH_A_FLOOD)
    (tmp_path / "app.yaml").write_text(as_text(*objects))
    if nodes:
        (tmp_path / "nodes.yaml").write_text(as_text(*nodes))
        options += " --nodes nodes.yaml"
    words = f"planted.py check -f app.yaml --event flood --cores 1 --try-fixes off --json out.json {options}"

    ended = subprocess.run([sys.executable, *words.split()], cwd=tmp_path, check=False)

    assert {each["verdict"] for each in json.loads((tmp_path / "out.json").read_text())["cells"]} == {verdict}
    assert (ended.returncode == 0) == (verdict == "PROVED")


@pytest.mark.parametrize("is_known", [True, False])
def test_the_plan_declines_unknown_effects(monkeypatch, is_known):
    """Without declared effects, no group is idle or rests on a guarantee, and no quota is left out."""
    if not is_known:
        monkeypatch.setitem(EFFECTS, "crash-container", Effects())
    objects = [app("gate"), workload(), job("once"), webhook("gate"), quota({"pods": "1000"})]
    source = source_of(system_from(manifests=objects, events="container-crash"))
    groups = source.subject(source.preparation()).plan.groups

    assert len(groups) == (3 if is_known else 1)
    assert any(each.guards for each in groups) == is_known
    assert any(each.is_idle for each in groups) == is_known
    assert any(each.constants.quotas for each in groups) != is_known


def test_the_events_of_all_have_known_effects():
    """One unknown event would make every check with `--event all` a search of the whole cluster."""
    assert all(EFFECTS[start].is_known for each in CHECKED_EVENTS.values() for start in each.starts)


def test_a_struck_worker_needs_an_absence():
    """The arguments differ by whether the worker returns, so a fault has to say that."""
    with pytest.raises(ValueError, match="Absence"):
        Effects(Reach.ONE_WORKER)
