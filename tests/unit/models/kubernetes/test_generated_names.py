"""The names that the model gives to pods and ReplicaSets never collide with other objects of the manifests."""

import pytest
from support.kubernetes.group_manifests import workload
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.models.kubernetes.topology import default_topology

POD = "{apiVersion: v1, kind: Pod, metadata: {name: web-a}, spec: {containers: [{name: a, image: a}]}}"


@pytest.mark.parametrize("name", ["web", "web-1"])
def test_every_pod_and_replica_set_has_one_owner(name):
    """A Deployment, a ReplicaSet and a bare pod with similar names each keep their own pods."""
    replica_set = workload(name).replace("Deployment", "ReplicaSet")
    manifests = load_document_texts([("all.yaml", "\n---\n".join((workload("web"), replica_set, POD)))])

    scope = build_scope([manifests], default_topology(), UserActions())
    pods = [*scope.bare_pods, *(p for each in scope.replica_sets.values() for p in each.pods)]

    assert [each.deployment for each in scope.replica_sets.values()] == [None, "web"]
    assert len(set(pods)) == len(pods) == 7
