"""Fixes are confirmed together in the whole cluster, and ranked by what users lose."""

from __future__ import annotations

import json

import pytest

from clusterproof.checker.cli import main

WORKLOAD = """
---
{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}, annotations: {{{annotations}}}}},
 spec: {{replicas: {replicas}, selector: {{matchLabels: {{app: {name}}}}},
  template: {{metadata: {{labels: {{app: {name}}}}},
  spec: {{containers: [{{name: c, image: {image}, resources: {{requests: {{cpu: {cpu}}}}},
   readinessProbe: {{tcpSocket: {{port: 80}}}}}}]}}}}}}}}
---
{{apiVersion: v1, kind: Service, metadata: {{name: {name}}},
 spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}}}
"""
INGRESS = """
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: example.org,
 http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
"""


def workload(name, *, replicas=1, cpu=0, image="nginx", annotations=""):
    return WORKLOAD.format(name=name, replicas=replicas, cpu=cpu, image=image, annotations=annotations)


@pytest.fixture
def drill(tmp_path, capsys):
    def run(text, *more):
        (tmp_path / "app.yaml").write_text(text)
        report = tmp_path / "drill.json"
        main(["drill", "-f", str(tmp_path / "app.yaml"), "--cores", "1", "--json", str(report), *more])
        return " ".join(capsys.readouterr().out.split()), json.loads(report.read_text())

    return run


def test_fixes_that_take_the_room_of_a_neighbour(drill) -> None:
    """Second pods that each fit, but together leave no room for a neighbour's replacement, become questions."""
    text = workload("a", cpu=1) + workload("b", cpu=1) + workload("db", cpu=1, image="redis")
    said, data = drill(text, "--workers", "3", "--zones", "1", "--set", "node_cpu=2", "--event", "worker-lost")

    assert "second-pod" not in [change["kind"] for change in data["changes"]]
    assert "With all changes together, db gets worse (worker lost)" in said


def test_no_outage_ends_while_the_database_is_down(drill) -> None:
    """A second pod ends no outage of an address whose Service needs a database that stays down."""
    text = workload("web", annotations="clusterproof/needs: db") + workload("db", image="redis") + INGRESS
    said, data = drill(text, "--event", "container-crash")
    [change] = data["changes"]

    assert "no outage of its own, but it still fails with db: container crashes" in said
    assert {effect["after"]["outcome"] for effect in change["effects"]} == {"down"}


def test_the_cause_behind_an_address_comes_first(drill) -> None:
    """One workload behind an address ranks above several with longer outages that no address needs."""
    others = "".join(workload(name, image="exporter") for name in "ab")
    said, _ = drill(
        others + workload("web") + INGRESS, "--event", "container-crash", "--set", "deployment/a.startup=5m"
    )

    assert "1. web has one pod." in said
    assert "The same cause affects a, b." in said


def test_a_probe_is_not_blamed_for_the_room_of_second_pods(drill) -> None:
    """Only the fixes that add pods become questions."""
    unprobed = workload("a", cpu=1).replace("readinessProbe", "ports: [{containerPort: 80}], livenessProbe")
    text = unprobed + workload("b", cpu=1) + workload("db", cpu=1, image="redis")
    more = "--workers", "3", "--zones", "1", "--set", "node_cpu=2", "--placements", "0"
    _, data = drill(text, *more, "--event", "worker-lost", "--event", "bad-release")

    assert "readiness-probe" in [change["kind"] for change in data["changes"]]
    assert "second-pod" in [question["kind"] for question in data["questions"]]


@pytest.mark.parametrize(("cpu", "is_cautioned"), [(1, True), (1.5, False)])
def test_pods_that_only_scores_keep_apart(drill, cpu, is_cautioned) -> None:
    """Where room is short, surviving a lost worker gets a caution, unless the pods cannot share a worker."""
    more = "--workers", "3", "--zones", "1", "--set", "node_cpu=2", "--event", "worker-lost"
    said, _ = drill(workload("web", replicas=2, cpu=cpu), *more)

    assert ("may push all pods of web onto one worker" in said) == is_cautioned
