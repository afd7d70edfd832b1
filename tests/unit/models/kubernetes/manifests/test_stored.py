"""The output of `kubectl get -o yaml` is read like the original manifests."""

import json

import pytest
from support.kubernetes import builder

from clusterproof.models.kubernetes.manifests import load_manifests

CONTAINERS = {"containers": [{"name": "web", "image": "web:1"}]}
SERVER = {
    "uid": "7a",
    "resourceVersion": "8",
    "generation": 2,
    "creationTimestamp": "2025-01-01T00:00:00Z",
    "managedFields": [{"manager": "kubectl"}],
}


def stored(kind, name, spec, *, owner="", labels=None, api_version="apps/v1", **more):
    """Return an object with the fields that the API server adds; owner: kind and name of its controller."""
    owner_kind, _, owner_name = owner.partition("/")
    references = [{"kind": owner_kind, "name": owner_name, "controller": True, "uid": "1"}] if owner else []
    written = builder.thing(kind, name, api_version, spec=spec, **more)
    return builder.with_metadata(written, labels=labels or {}, ownerReferences=references, **SERVER)


def workload(kind, name, **more):
    """Return a workload with two pods."""
    spec = builder.workload(name, builder.NO_PROBE, pod=CONTAINERS, replicas=2)["spec"]
    return stored(kind, name, spec, status={"replicas": 2}, **more)


def pod(name, owner="", **more):
    """Return a pod that runs on a node."""
    return stored("Pod", name, {**CONTAINERS, "nodeName": "a"}, owner=owner, api_version="v1", **more)


@pytest.fixture
def dump(tmp_path):
    """Load the output of kubectl for some objects."""

    def load(*items):
        path = tmp_path / "dump.json"
        path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
        return load_manifests([path])

    return load


def test_what_controllers_made_is_no_workload(dump):
    """Of a Deployment, its ReplicaSet and its pods, only the Deployment is loaded, without a warning."""
    read = dump(
        pod("web-5f-x", "ReplicaSet/web-5f", labels={"pod-template-hash": "5f"}),
        workload("ReplicaSet", "web-5f", owner="Deployment/web", labels={"pod-template-hash": "5f"}),
        workload("Deployment", "web"),
        stored("ConfigMap", "kube-root-ca.crt", {}, api_version="v1"),
    )

    assert [d.metadata.name for d in read.deployments] == ["web"]
    assert (read.replica_sets, read.pods, read.config_maps) == ((), (), ())
    assert (read.not_modelled, read.warnings) == ((), ())


def test_pods_without_their_replica_set_are_known_by_their_hash(dump):
    """Pods without their ReplicaSet are assigned to their Deployment by their hash, as in `kubectl get
    deployments,pods`.
    """
    read = dump(workload("Deployment", "web"), pod("web-5f-x", "ReplicaSet/web-5f", labels={"pod-template-hash": "5f"}))

    assert (read.pods, read.warnings) == ((), ())


def test_a_missing_workload_is_told(dump):
    """Pods without their workload are refused with what to add."""
    (warning,) = dump(pod("db-0", "StatefulSet/db"), pod("db-1", "StatefulSet/db")).warnings

    assert warning.endswith(
        "dump.json:1: Pod/db-0 and 1 more left out, for StatefulSet/db makes it and is not in the files."
    )


def test_workloads_of_operators_count(dump):
    """A StatefulSet of a custom resource is loaded as a workload, and a bare pod without the node that it had."""
    read = dump(workload("StatefulSet", "prometheus", owner="Prometheus/main"), pod("tool"))

    assert [s.metadata.name for s in read.stateful_sets] == ["prometheus"]
    assert [(p.metadata.name, p.spec.node_name) for p in read.pods] == [("tool", None)]


def test_what_is_over_is_left_out(dump):
    """Completed Jobs and failed pods are left out, and a running Job has a selector."""
    spec = {
        "selector": {"matchLabels": {"controller-uid": "7a"}},
        "template": {"spec": {**CONTAINERS, "restartPolicy": "Never"}},
    }
    job = {"api_version": "batch/v1"}
    read = dump(
        stored("Job", "old", spec, status={"completionTime": "2025-01-01T00:00:00Z"}, **job),
        stored("Job", "new", spec, status={"active": 1}, **job),
        pod("evicted", status={"phase": "Failed"}),
    )

    assert ([j.metadata.name for j in read.jobs], read.pods) == (["new"], ())


def test_defaults_of_the_server_make_no_notes(dump):
    """Defaults that the API server fills in are not reported as ignored fields."""
    spec = {
        "allocateLoadBalancerNodePorts": True,
        "clusterIP": "10.96.0.7",
        "clusterIPs": ["10.96.0.7"],
        "ipFamilies": ["IPv4"],
        "ipFamilyPolicy": "SingleStack",
        "ports": [{"port": 80}],
        "sessionAffinity": "None",
        "type": "LoadBalancer",
    }
    assert dump(stored("Service", "web", spec, api_version="v1", status={"loadBalancer": {}})).not_modelled == ()


def test_the_root_certificate_exists_in_every_namespace(load, deployment):
    """The ConfigMap kube-root-ca.crt is assumed to exist in every namespace."""
    volumes = (
        "volumes: [{name: ca, projected: {sources: [{configMap: {name: kube-root-ca.crt}}, {configMap: {name: a}}]}}]"
    )
    (read,) = load(deployment(pod=volumes)).deployments

    assert read.template.spec.config_map_volumes == ("a",)
