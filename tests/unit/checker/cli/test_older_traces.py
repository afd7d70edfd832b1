"""Traces of earlier releases begin in the cluster that was assumed then."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import apart, app, as_text, autoscaler, probe, requests, scaled_object, webhook
from support.kubernetes.clusters import deployment, service

from clusterproof.checker.k8s.cluster import subjects
from clusterproof.checker.k8s.cluster import whole as clusters
from clusterproof.checker.render.itf_reading import TraceFileError
from clusterproof.checker.request.release import NEWEST, Release
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes import model
from clusterproof.models.kubernetes.components import admission
from clusterproof.models.kubernetes.setup.initial import equal_pods
from clusterproof.testing import PropertyFailed, assert_fixed, replay, system_from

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
        earlier.setattr(clusters, "with_check_preset", lambda inputs, _: inputs)
        earlier.setattr(subjects, "SIMULATED_AS_IN_0_6", None)
        earlier.setattr(model, "counted_as_reachable", lambda c: c)
        command(
            "check", "-f", "web.yaml", *LOST, "--property", "service-available", "--try-fixes=off", "--out", "traces"
        )
    (path,) = Path("traces").glob("*.json")
    trace = json.loads(path.read_text())
    del trace["#meta"]["run"]["request"]["release"]
    path.write_text(json.dumps(trace))

    assert command("replay", str(path)).code == 0


CALLS_API = probe("readiness", "kubectl", "get", "pods")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("manifests", "correction"),
    [
        (as_text(app("web", CALLS_API)), "facts.dependencies.checks.with_always_followed_needs"),
        (as_text(app("web", requests(cpu=3)), autoscaler(2, 2)), "presets.with_autoscaled_replicas"),
        (as_text(app(), scaled_object(minReplicaCount=2)), "whole.with_minimum_of_keda"),
    ],
    ids=["a probe that calls the API server", "no room for minReplicas", "below the minimum of KEDA"],
)
def test_a_trace_of_0_3_replays(
    here: Path, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch, manifests: str, correction: str
) -> None:
    """A trace replays without what later releases read from the manifests, unless it is of such a release."""
    (here / "web.yaml").write_text(manifests)
    faults = ("--fault=crash-node=0", "--fault=stop-control-plane=0", "--workers=1")
    with monkeypatch.context() as earlier:
        earlier.setattr(f"clusterproof.checker.k8s.cluster.{correction}", lambda given, *_: given)
        earlier.setattr(subjects, "SIMULATED_AS_IN_0_6", None)
        command("check", "-f", "web.yaml", *faults, "--property=service-available", "--try-fixes=off", "--out=traces")
    path = min(Path("traces").glob("*.json"))
    assert command("replay", str(path)).code == 2
    trace = json.loads(path.read_text())
    trace["#meta"]["run"]["request"] |= {"release": None, "older": False}
    path.write_text(json.dumps(trace))

    assert command("replay", str(path)).code == 0


@pytest.mark.slow
def test_a_pinned_test_of_0_3_fails_until_it_is_fixed() -> None:
    """The test does not pass merely because a probe now fails before time can pass."""
    steps = [
        "fault.partition_node(kind-worker)",
        "clock.advance() -> +50s",
        "node-lifecycle.mark_unreachable(kind-worker)",
        "node-lifecycle.mark_pod_not_ready(web-a)",
        "endpointslice-controller.sync(web)",
        "kube-proxy[kind-control-plane].program_rules(web)",
        "link-repair.mend_link(kind-worker)",
    ]
    flawed, mended = (
        system_from(manifests=each, faults={"partition-node": 1}, settings={"workers": 2})
        for each in (app("web", CALLS_API), app("web", CALLS_API, replicas=2, pod=apart()))
    )

    with pytest.raises(PropertyFailed, match="pin its trace instead"):
        assert_fixed(flawed, steps, property_name="service-available", object_name="Service/web")
    assert_fixed(mended, steps, property_name="service-available", object_name="Service/web")
    assert len(replay(flawed, steps)) == len(steps) + 1


@pytest.mark.slow
def test_a_trace_of_0_9_may_end_with_a_refused_eviction(
    here: Path, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """A webhook refuses the deletion of its own lost pod, which was no step then."""
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["DELETE"], "resources": ["pods"]}
    (here / "web.yaml").write_text(as_text(app(), webhook(rules=[rule])))
    with monkeypatch.context() as earlier:
        earlier.setattr(admission, "refuses_deletion", lambda *_: False)
        command("check", "-f", "web.yaml", "--event=worker-lost", "--try-fixes=off", "--out=traces")
    (path,) = Path("traces").glob("*.json")
    assert command("replay", str(path)).code == 2
    trace = json.loads(path.read_text())
    trace["#meta"]["run"]["request"]["release"] = Release.V0_9.name
    path.write_text(json.dumps(trace))

    assert command("replay", str(path)).code == 0


OF_0_4 = {"older": False, "as_in_0_3": False, "simulated": True}
OF_0_5 = OF_0_4 | {"as_in_0_4": False}


@pytest.mark.parametrize(
    ("keys", "release"),
    [
        ({}, Release.V0_1),
        ({"older": False}, Release.V0_3),
        (OF_0_4, Release.V0_4),
        (OF_0_5, Release.V0_5_FILES),
        (OF_0_5 | {"settings": {"model": "0.5"}}, Release.V0_5),
        (OF_0_5 | {"older": True, "as_in_0_3": True, "as_in_0_4": True, "simulated": False}, Release.V0_1),
        ({"release": NEWEST.name, "settings": {"model": "0.5"}}, Release.V0_5),
        ({"release": NEWEST.name, "settings": {"model": "0.6"}}, Release.V0_6),
    ],
)
def test_a_request_says_how_old_it_is(keys: dict[str, Any], release: Release) -> None:
    """The keys of each release give one ordered value, which stays the same when the request is saved again."""
    data = json.loads(json.dumps(Request(target="hello-server").to_json()))
    del data["release"]

    request = Request.from_json(data | keys)

    assert request.release is release
    assert Request.from_json(json.loads(json.dumps(request.to_json()))).release is release


def test_a_trace_of_a_later_release_is_refused() -> None:
    """Its steps may need a cluster that this release cannot build."""
    data = json.loads(json.dumps(Request(target="hello-server").to_json()))

    with pytest.raises(TraceFileError, match="upgrade clusterproof"):
        Request.from_json(data | {"release": "V9_9"})
