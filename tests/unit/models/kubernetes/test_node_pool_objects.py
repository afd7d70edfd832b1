"""The labels that a new node of Karpenter may have."""

import pytest
from support.kubernetes.builder import read, thing

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.setup.node_pool_objects import NodeTemplate


@pytest.mark.parametrize(
    ("label", "is_known"),
    [
        ("topology.kubernetes.io/zone", True),
        ("karpenter.k8s.aws/instance-family", True),
        ("eks.amazonaws.com/instance-family", True),
        ("eks.amazonaws.com/nodegroup", False),
        ("kubernetes.azure.com/agentpool", False),
        ("node-role.kubernetes.io/infra", False),
        ("team", False),
    ],
)
def test_a_node_has_a_known_label_or_one_of_its_pool(label, is_known):
    """A NodePool may name any label."""

    def may_suit(**labels):
        template = {"metadata": {"labels": labels}, "spec": {"expireAfter": "Never"}}
        (pool,) = read(thing("NodePool", "all", "karpenter.sh/v1", spec={"template": template})).written
        return NodeTemplate.of(pool).may_suit(PodSpec(node_selector={label: "a"}))

    assert (may_suit(), may_suit(**{label: "a"})) == (is_known, True)
