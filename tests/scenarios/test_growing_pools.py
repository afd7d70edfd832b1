"""A shortage that a new node would end is a condition, and any other is a finding."""

import pytest
from support.harness.commands import Ran
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes import dumps
from support.kubernetes.builder import Object, apart, budget, node, thing
from support.kubernetes.full_nodes import asking, cell_of, checked, nodes

from clusterproof.models.kubernetes.api.topology import ZONE

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

KARPENTER, AKS = {"karpenter.sh/nodepool": "main"}, {"kubernetes.azure.com/agentpool": "main"}
NEIGHBOURS = [asking("web"), asking("mail")]
APART = asking("web", "100m", 2, pod=apart())
SHORTAGES = {"neighbours": NEIGHBOURS, "large pods": [asking("web", 2, 2)], "anti-affinity": [APART]}


def pool(labels: dict[str, str], count: int = 2) -> list[Object]:
    """Return workers with two cores."""
    return [node(f"main-{n}", labels, {"cpu": 2}) for n in range(count)]


def limited(cpu: int) -> Object:
    """Return the NodePool."""
    return thing("NodePool", "main", "karpenter.sh/v1", spec={"limits": {"cpu": cpu}})


def is_conditional(found: Ran) -> bool:
    """Return whether the run passes, and web needs a new node."""
    return found.code == 0 and "new-node" in cell_of(found)[1] and "REFUTED" not in found.screen


@pytest.mark.parametrize("event", ["--event=worker-lost", "--event=rollout"])
@pytest.mark.parametrize("name", all_if_full(SHORTAGES, always=["neighbours"]))
def test_a_pool_grows_up_to_its_maximum(name: str, event: str) -> None:
    """One further node ends each of these shortages."""
    assert is_conditional(checked([*SHORTAGES[name], limited(6)], pool(KARPENTER), event))
    assert checked([*SHORTAGES[name], limited(5)], pool(KARPENTER), event).code == 1


def test_strict_fails_only_if_a_node_is_needed() -> None:
    """A pool with a spare node has no condition."""
    assert checked([APART], pool(KARPENTER), "--strict").code == 3
    assert checked([APART], pool(KARPENTER, 3), "--strict").code == 0


def test_a_new_node_must_take_the_pod() -> None:
    """The pod may select another pool, or need a larger machine beside a DaemonSet."""
    workers = [*nodes(2, "fixed"), *pool(KARPENTER, 1)]
    agent = asking("agent", 1, kind="DaemonSet", pod={"nodeSelector": KARPENTER})

    assert is_conditional(checked([asking("web", 2, 3)], workers))
    assert checked([asking("web", 2, 2, "fixed")], workers).code == 1
    assert checked([asking("web", 2, 2), agent], workers, "--workload=web").code == 3


def test_a_local_volume_gets_no_new_node() -> None:
    """A further pod of a rollout can only use the nodes that its volume selects."""

    def found(key: str, *values: str) -> Ran:
        terms = [{"matchExpressions": [{"key": key, "operator": "In", "values": [*values]}]}]
        common, size = {"accessModes": ["ReadWriteMany"], "storageClassName": ""}, {"storage": "1Gi"}
        volume = {"capacity": size, "nfs": {"server": "nas", "path": "/"}}
        volume |= {"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}}
        objects = [
            thing("PersistentVolume", "data", "v1", spec=common | volume),
            thing("PersistentVolumeClaim", "data", "v1", spec=common | {"resources": {"requests": size}}),
            asking("web", pod={"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}),
        ]
        return checked([*objects, asking("mail")], pool(KARPENTER), "--event=rollout", "--workload=web")

    assert is_conditional(found("karpenter.sh/nodepool", "main"))
    assert found("kubernetes.io/hostname", "main-0", "main-1").code == 1


def test_a_provider_adds_a_node_only_for_a_drain() -> None:
    """The budget lets the second pod go only after the first has found a node."""
    objects = [asking("web", 1, 4), budget()]

    assert is_conditional(checked(objects, pool(AKS), "--event=upgrade"))
    assert checked(objects, pool({}), "--event=upgrade").code == 1
    assert checked(objects, pool(AKS)).code == 1


def test_another_flaw_is_still_found() -> None:
    """No node opens a closed budget."""
    assert checked([asking("web", 2, 3), budget(maxUnavailable=0)], pool(KARPENTER), "--event=upgrade").code == 1


def test_the_first_deployment_uses_up_the_maximum() -> None:
    """The third workload needs one node, and the loss of a worker another."""
    objects = [*NEIGHBOURS, asking("api")]

    assert is_conditional(checked(objects, pool(KARPENTER)))
    assert checked([*objects, limited(6)], pool(KARPENTER)).code != 0


def test_a_pending_pod_has_got_no_node() -> None:
    """The dump shows that the autoscaler does not help."""
    pods = [dumps.pod(f"web-{n}", on) for n, on in enumerate(["main-0", "main-1", ""])]
    pods = [dumps.changed(each, "spec", containers=[dumps.container("web", cpu="2")]) for each in pods]

    assert is_conditional(checked([asking("web", 2, 2), *pods[:2]], pool(KARPENTER)))
    assert checked([asking("web", 2, 3), *pods], pool(KARPENTER)).code == 1


def test_a_preempted_pod_needs_a_new_node_too() -> None:
    """The victim may be tied to a pool that does not grow."""
    urgent = asking("dns", pod={"priorityClassName": "system-cluster-critical"})

    assert is_conditional(checked([asking("web"), urgent], pool(KARPENTER)))
    assert checked([asking("web", pool="fixed"), urgent], [*nodes(1, "fixed"), *pool(KARPENTER, 1)]).code != 0


@pytest.mark.parametrize("name", ["neighbours", *only_if_full("anti-affinity")])
def test_explore_does_not_fail_on_the_condition(name: str) -> None:
    """That includes the scenarios in which several workers are lost."""
    assert is_conditional(checked(SHORTAGES[name], pool(KARPENTER), "--examples=20", command="explore"))
    assert checked(SHORTAGES[name], pool({}), "--examples=20", command="explore").code == 1


@pytest.mark.parametrize(("zones", "is_enough"), [("ab", True), ("abc", True), ("aabc", False)])
def test_the_last_node_goes_to_a_zone_that_is_left(zones: str, *, is_enough: bool) -> None:
    """A maximum that allows one further node covers the loss of any zone with one node."""
    workers = [node(f"main-{n}", {**KARPENTER, ZONE: zone}, {"cpu": 2}) for n, zone in enumerate(zones)]

    found = checked([asking("web", 2, len(zones)), limited(2 * len(zones) + 2)], workers, "--event=zone-lost")

    assert (found.code, is_conditional(found)) == (0 if is_enough else 1, is_enough)
