"""Traces of earlier releases begin in the cluster that was assumed then."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.clusters import deployment, service

from clusterproof.checker.inputs.clusters import subjects as clusters
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.models.kubernetes import cluster
from clusterproof.models.kubernetes.setup.initial import equal_pods

LOST = ("--fault", "crash-node=1", "--fault", "crash-container=0", "--fault", "stop-control-plane=0")


@pytest.mark.slow
@pytest.mark.parametrize(
    "manifests",
    [
        deployment(5) + "\n---\n" + service(),
        deployment(2, spec="nodeSelector: {disk: fast}") + "\n---\n" + service(),
    ],
    ids=["five equal pods", "a label that no assumed node had"],
)
def test_a_trace_from_before_replays(
    here: Path, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch, manifests: str
) -> None:
    """A trace replays although its placement has another number now, or its pods would find a node."""
    (here / "web.yaml").write_text(manifests)
    with monkeypatch.context() as earlier:
        earlier.setattr(equal_pods, "MIN_POOL_SIZE", 1_000)
        earlier.setattr(clusters, "with_assumed_nodes", lambda inputs, _: inputs)
        earlier.setattr(cluster, "counted_as_reachable", lambda c: c)
        command(
            "check", "-f", "web.yaml", *LOST, "--property", "service-available", "--try-fixes=off", "--out", "traces"
        )
    (path,) = Path("traces").glob("*.json")
    trace = json.loads(path.read_text())
    del trace["#meta"]["run"]["request"]["older"]
    path.write_text(json.dumps(trace))

    assert command("replay", str(path)).code == 0


def test_a_request_says_how_old_it_is() -> None:
    """A saved request without this information is older than one with it."""
    data = json.loads(json.dumps(Request(target="hello-server").to_json()))

    assert not Request.from_json(data).older
    del data["older"]
    assert Request.from_json(data).older
