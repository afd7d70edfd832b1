"""Inputs that are too large are refused before the system is built, with the
name of the object that exceeds the limit.
"""

# ruff: noqa: E501  (messages are one line)

import pytest
from support.kubernetes import builder
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api import NodeSpec, Topology
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.manifests.limits import MAX_OBJECTS, MAX_PODS, pool_size
from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.testing import UsageError, system_from

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: REPLICAS
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
"""
SERVICE = (
    "apiVersion: v1\nkind: Service\nmetadata: {name: NAME}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n---\n"
)


def deployment(name: str, replicas: int) -> str:
    """Return the text of a Deployment."""
    return DEPLOYMENT.replace("NAME", name).replace("REPLICAS", str(replicas))


def scope_of(*texts: str, nodes: int = 2, actions: UserActions | None = None) -> object:
    """Build the scope of manifests, each text applied after the other."""
    applied = [load_document_texts([("web.yaml", text)]) for text in texts]
    specs = tuple(NodeSpec(name=f"n{number}", role="worker") for number in range(nodes))
    return build_scope(applied, Topology(name="k", nodes=specs), actions or UserActions())


def refused(*texts: str, nodes: int = 2, actions: UserActions | None = None) -> str:
    """Return the message with which manifests are refused."""
    with pytest.raises(ManifestError) as caught:
        scope_of(*texts, nodes=nodes, actions=actions)
    return str(caught.value)


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
def test_many_replicas_are_read_but_not_checked(kind: str) -> None:
    """The error comes when the system is built, and has the line of the field."""
    text = deployment("a", 2**31 - 1).replace("Deployment", kind)

    assert load_document_texts([("web.yaml", text)]).written
    assert refused(text).startswith("web.yaml:5: spec.replicas: is 2147483647, and at most 250 can be checked; try")


def test_pools_of_all_owners_are_counted_together() -> None:
    """The ids for pods of all owners are counted together, and the first owner beyond the limit is named.

    Two versions of one Deployment share their ids.
    """
    assert pool_size(200) + pool_size(100) == MAX_PODS
    scope_of(deployment("a", 200) + deployment("b", 100))
    scope_of(deployment("a", 200), deployment("a", 210))

    says = "web.yaml:9: spec: with it there are 602 pods, counting those that replace others, and 600 at most can be checked"
    assert refused(deployment("a", 200) + deployment("b", 101)).startswith(says)


def test_what_the_user_may_scale_to_counts() -> None:
    """The number of replicas to which the user may scale also counts for the limit."""
    actions = UserActions(scales={"a": (2, 250)})

    assert "there are 700 pods" in refused(deployment("a", 1) + deployment("b", 100), actions=actions)


@pytest.mark.slow
def test_objects_are_counted() -> None:
    """If there are too many objects, the first one beyond the limit is named."""
    services = "".join(SERVICE.replace("NAME", f"s{number}") for number in range(MAX_OBJECTS + 1))

    assert refused(services).startswith(f"web.yaml:{5 * MAX_OBJECTS + 1}: document: there are 501 objects to check")


def test_rules_of_the_proxies_are_counted() -> None:
    """The product of nodes, Services and pods is also limited, because of the rules of the proxies."""
    services = "".join(SERVICE.replace("NAME", f"s{number}") for number in range(6))

    says = "spec.selector: with it kube-proxy has 120,000 rules (nodes x Services x pods), and 100,000 at most can be checked"
    assert says in refused(deployment("a", 200) + services, nodes=50)


@pytest.mark.slow
def test_a_large_minimum_of_keda_is_blamed() -> None:
    """The error names the field of the ScaledObject, and does not keep another workload from being checked."""
    manifests = [builder.workload(), builder.scaled_object(minReplicaCount=300), builder.workload("db")]

    with pytest.raises(UsageError, match=r"manifests\[1\]:\d+: spec.minReplicaCount: is 300, and at most 250"):
        system_from(manifests=manifests)
    system_from(manifests=manifests, group=["Deployment/db"])
