"""A drain moves the pods away from the node behind the port on the host."""

from collections.abc import Callable
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import app, as_text, budget

from clusterproof.checker.render.itf import read_trace

KIND = {
    "kind": "Cluster",
    "apiVersion": "kind.x-k8s.io/v1alpha4",
    "nodes": [
        {"role": "control-plane"},
        {"role": "worker", "extraPortMappings": [{"containerPort": 30001, "hostPort": 8001}]},
        {"role": "worker"},
    ],
}


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
def test_the_policy_is_named_instead_of_the_routes(snapshot: Callable[[str, str], None]) -> None:
    """With Local the routes are current and useless, and with Cluster they are late for an instant."""
    Path("kind.yaml").write_text(as_text(KIND), encoding="utf-8")
    lines = []
    for policy in ("Local", "Cluster"):
        port = {"type": "NodePort", "externalTrafficPolicy": policy, "ports": [{"port": 80, "nodePort": 30001}]}
        options = f"--cluster kind.yaml --event drain --property entry-point-reachable --out {policy}"
        ran = run_on(f"check {options}", app(replicas=2, service=port), budget())
        assert (ran.code, ran.cell()["shown"]) == (1, "REFUTED")
        for trace in map(read_trace, sorted(Path(policy).glob("*.json"))):
            moments = trace.outage.moments[1:] if trace.outage else ()
            lines += (policy, *trace.why.codes, *trace.why.happened, *trace.why.change)
            lines += (*(f"{each.text} ({each.why})" for each in moments), "")

    snapshot("cause-local-traffic.txt", "\n".join(lines))
