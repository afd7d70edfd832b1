"""In which clusters a proof lets pods stop last."""

import attrs
import pytest
from support.kubernetes.clusters import (
    USED,
    WORKER,
    changed,
    claim,
    config_map,
    deployment,
    disruption_budget,
    pod,
    quota,
    replica_set,
    service,
    stateful_set,
    webhook,
)
from support.kubernetes.terminating_pods import DRAIN, DRAIN_AND_ROLLOUT, LISTED, PRE_STOP, cluster, obstacles
from support.kubernetes.variety import PROBE

from clusterproof import Claims, Component, always, evolve
from clusterproof import claim as claims
from clusterproof.models.kubernetes.api import Taint
from clusterproof.models.kubernetes.components import kubelet, replicaset_controller
from clusterproof.models.kubernetes.late_termination import PROPERTIES
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus, ContainerState
from clusterproof.properties.catalogue import CATALOGUE, OPT_IN
from clusterproof.properties.services import service_answers_again
from clusterproof.properties.shares import keeps_to_its_share

OTHER = deployment().replace("name: web}", "name: other}", 1)


@pytest.mark.slow
def test_an_everyday_cluster():
    """Probes, a preStop hook, a Service and a budget are no obstacles in a drain and a rollout."""
    web = deployment(container=f"{PROBE}, {PRE_STOP}, livenessProbe: {{tcpSocket: {{port: 80}}}}")

    assert obstacles(cluster(web, service(), disruption_budget(), **DRAIN_AND_ROLLOUT)) == []


def test_listed_properties_exist():
    """Every listed function is that of exactly one built-in property."""
    found = [(prop.kind, prop.function.__name__) for prop in (*LISTED, keeps_to_its_share({}))]

    assert sorted(found) == sorted((kind, name) for kind, names in PROPERTIES.items() for name in names)


@pytest.mark.slow
def test_default_properties():
    """No default property of a Deployment with a Service, a budget and a ConfigMap is an obstacle."""
    defaults = [name for name in CATALOGUE if name not in OPT_IN]
    system = cluster(deployment(), service(), disruption_budget(), config_map(a="1"), properties=defaults, **DRAIN)
    inside = [prop for prop in system.properties if set(prop.needs) <= {"drain"}]

    assert obstacles(attrs.evolve(system, properties=inside)) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("documents", "options", "why"),
    [
        ([deployment()], {"faults": {"crash-node": 1}}, "fault.crash_node may notice it"),
        ([deployment()], {"actions": {"delete-pod": 1}}, "user.delete_pod may notice it"),
        ([deployment()], {"start": "apply"}, "kubectl.apply_document may notice it"),
        ([stateful_set(1)], {}, "statefulset-controller."),
        ([deployment()], {"properties": [*LISTED, "fresh-uids"]}, "fresh-uids may notice it"),
        ([pod()], {}, "a pod belongs to no Deployment"),
        ([replica_set()], {}, "a pod belongs to no Deployment"),
        ([deployment(strategy="{type: Recreate}")], {}, "a Deployment waits until its old pods are gone"),
        ([deployment()], {"pods": 1}, "the place of a pod depends on other pods"),
        ([deployment()], {"scheduler": "highest-score"}, "the place of a pod depends on other pods"),
        ([deployment(spec=USED), claim()], {}, "volume-controllers."),
        ([deployment(spec=f"nodeName: {WORKER}")], {}, "a pod names its node"),
        ([deployment(), quota("pods: 5")], {}, "resourcequota-controller."),
        ([deployment(), service(), webhook(operations="DELETE")], {}, "a webhook may refuse requests"),
        ([deployment()], DRAIN | {"force": False}, "a pod may keep a drain from beginning"),
        ([deployment(), OTHER, disruption_budget()], {}, "a PodDisruptionBudget selects pods of several workloads"),
    ],
)
def test_obstacles_in_a_check(documents, options, why):
    """Whatever may look at terminating pods is an obstacle, and is named."""
    (found,) = obstacles(cluster(*documents, **options))

    assert found.startswith(why)


@pytest.mark.slow
def test_a_taint_that_evicts():
    """A NoExecute taint is an obstacle, because its evictions count terminating pods."""
    system = cluster(deployment())
    first = system.initial_states[0]
    tainted = attrs.evolve(first.scope.nodes[WORKER], taints=(Taint(key="spot", effect="NoExecute"),))
    scope = attrs.evolve(first.scope, nodes={**first.scope.nodes, WORKER: tainted})

    assert obstacles(attrs.evolve(system, initial=evolve(first, scope=scope))) == ["a node has a NoExecute taint"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("collection", "changes"),
    [
        ("machines", {"link": False}),
        ("static_pods", {"running": False}),
        ("nodes", {"ready": ConditionStatus.UNKNOWN}),
        ("nodes", {"unreachable_no_execute": True}),
        ("deployments", {"deleting": True}),
        ("containers", {"state": ContainerState.EXITED}),
        ("services", {"has_answered": False}),
    ],
)
def test_other_initial_states(collection, changes):
    """One initial state in which something is broken is an obstacle."""
    system = cluster(deployment(), service())
    first = system.initial_states[0]
    broken = changed(first, collection, next(iter(getattr(first, collection))), **changes)

    assert obstacles(attrs.evolve(system, initial=[first, broken])) == ["the cluster is not healthy at the beginning"]


@always
def node_capacity(c: Cluster) -> Claims:
    """Every pod has a container."""
    yield claims(len(c.pods) == len(c.containers), "every pod has a container")


own = Component("own")


@own.action
def tidy(c: Cluster) -> None:
    """Nothing happens."""


@pytest.mark.slow
def test_what_users_change_in_a_system():
    """Components, properties and budgets that a program adds are obstacles, even under a built-in name."""
    system = cluster(deployment(), service())

    def after(**changes):
        return obstacles(attrs.evolve(system, **changes))

    assert after(components=[*system.components, own]) == ["own.tidy may notice it"]
    assert after(properties=[node_capacity]) == ["node-capacity may notice it"]
    stricter = always(name="service-available")(service_answers_again.function)
    assert after(properties=[stricter]) == ["service-available may notice it"]
    assert after(budgets={**system.budgets, replicaset_controller.create_pod: 1}) == [
        "replicaset-controller.create_pod may notice it"
    ]
    assert after(budgets={**system.budgets, kubelet.finish_deletion: 0}) == ["kubelet.finish_deletion is left out"]
