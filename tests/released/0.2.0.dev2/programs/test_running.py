"""The functions of docs/api.md that run checks, and the examples, in 0.2.0.dev2."""

import importlib
import json

import pytest
from lock import refuted, system

from clusterproof import Bounds, System
from clusterproof.checker.check import check_system
from clusterproof.checker.cli import main
from clusterproof.checker.explore import explore_system
from clusterproof.checker.render.mermaid import trace_markdown
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.testing import PropertyFailed, check, explore, replay, system_from
from clusterproof.linearizability import Specified, answered, called, is_linearizable, register
from clusterproof.models.kubernetes.topology import default_topology, load_topology


def test_check_system():
    result = check_system(refuted, properties=["only-ann"], bounds=Bounds(states=1000), engine="reference", reductions=False)
    (one,) = result.properties
    assert isinstance(result, CheckResult) and isinstance(one, PropertyResult) and isinstance(one.traces[0], Trace)
    assert (result.verdict, result.exit_code(), one.name, one.verdict) == (Verdict.REFUTED, 1, "only-ann", Verdict.REFUTED)
    assert "mermaid" in trace_markdown(one.traces[0]) and json.dumps(result.to_json())


def test_check():
    assert check(system, reductions=False, orders="all", allow_undetermined=True).verdict is Verdict.PROVED
    with pytest.raises(PropertyFailed):
        check(refuted)


def test_explore():
    options = {"profile": "ci", "seed": 1, "bounds": Bounds(seconds=20), "properties": ["only-ann"]}
    found = explore_system(refuted, **options, workers=1, database=None, stop_at_first=True, examples=20, steps=20, show=0)
    assert found.verdict is Verdict.REFUTED
    explore(system, profile="ci", seed=1, bounds=Bounds(seconds=0.5))


def test_replay():
    assert replay(system, ["client[ann].acquire() -> result=1"], start=0)[-1].holder == "ann"


def test_system_from():
    assert isinstance(system_from(manifests=["../manifests/single.yaml"], beside=__file__, reductions=False), System)


def test_main():
    assert main(["list"]) == 0


def test_linearizability():
    assert isinstance(register(), Specified) and is_linearizable(answered(called((), "ann", "read"), "ann"), register())


def test_topology(tmp_path):
    (tmp_path / "kind.yaml").write_text("{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, nodes: [{role: control-plane}]}")
    assert load_topology(tmp_path / "kind.yaml") and default_topology()


@pytest.mark.parametrize(
    ("name", "arguments"),
    {
        "two_phase_commit": {"n": 2}, "philosophers": {"n": 2}, "paxos": {"ballots": 1}, "raft": {"terms": 1, "entries": 1},
        "snapshot": {"coins": 1}, "mini_cluster": {"n": 2},
    }.items(),
)  # fmt: skip
def test_example(name, arguments):
    assert isinstance(importlib.import_module(f"clusterproof.models.{name}").system(**arguments), System)
