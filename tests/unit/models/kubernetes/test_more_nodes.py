"""The nodes that a trial adds."""

from clusterproof.models.kubernetes.api import NodeSpec, Taint, Topology
from clusterproof.models.kubernetes.api.topology import HOSTNAME, OtherPod
from clusterproof.models.kubernetes.explain.catalogue.fix import MoreNodes
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import add_nodes, with_copies
from clusterproof.models.kubernetes.explain.diagnosis.combining import combined


def test_a_copy_is_open_and_empty() -> None:
    """It has its own name, the real size and the taints of its pool, and of the other pods only those of DaemonSets."""
    own = Taint(key="gpu", effect="NoSchedule")
    old = NodeSpec(
        name="new-node-1",
        labels={HOSTNAME: "new-node-1", "pool": "gpu"},
        taints=(own, Taint(key="node.kubernetes.io/not-ready", effect="NoSchedule")),
        unschedulable=True,
        allocatable={"cpu": 900, "pods": 8},
        other_pods=(
            OtherPod(workload="DaemonSet/agent", requests={"cpu": 100}),
            OtherPod(workload="Deployment/web", requests={"cpu": 1000}),
        ),
    )

    _, *copies = with_copies(Topology(name="", nodes=(old,)), old, 2).nodes

    assert copies == [
        NodeSpec(name=name, labels={HOSTNAME: name, "pool": "gpu"}, taints=(own,), allocatable={"cpu": 1900, "pods": 9})
        for name in ("new-node-2", "new-node-3")
    ]


def test_the_needs_of_later_counterexamples_add_up() -> None:
    """Counterexamples on the same nodes need the largest of their numbers, and later ones come on top of that."""
    first = combined([], [add_nodes(MoreNodes(like="a", number=number)) for number in (1, 2)])
    second = combined(first, [add_nodes(MoreNodes(like=name)) for name in ("a", "b")])

    assert first == ["Add 2 nodes like a."]
    assert second == ["Add 3 nodes like a.", "Add 1 node like b."]
