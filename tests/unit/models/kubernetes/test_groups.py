"""Which workloads can affect each other, and must be checked together."""

from itertools import product

import attrs
import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.kubernetes import builder
from support.kubernetes.clusters import limit_range, quota, webhook
from support.kubernetes.group_manifests import AWAY_FROM, autoscaler, budget, daemon_set, service, workload
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import Manifests
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.manifests import load_manifests
from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.setup.initial import groups
from clusterproof.models.kubernetes.setup.initial.groups import (
    KINDS,
    WITHOUT_EFFECT,
    independent_groups,
    restricted,
    restricted_actions,
)
from clusterproof.models.kubernetes.setup.initial.shares import max_full_nodes
from clusterproof.models.kubernetes.state.names import DeploymentId, NodeId
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.models.kubernetes.topology import default_topology

SPREAD = (
    "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, "
    "labelSelector: {matchLabels: {tier: any}}}]"
)
CONFIGURED = "envFrom: [{configMapRef: {name: settings}}]"
SETTINGS = "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: b}}"


def read(*documents: str) -> api.Manifests:
    """Return manifests made of these documents."""
    return load_document_texts((f"{number}.yaml", text) for number, text in enumerate(documents))


def groups_of(*documents: str, actions: UserActions | None = None) -> list[str]:
    """Return the groups, each as the names of its objects."""
    found = independent_groups([read(*documents)], default_topology(), actions or UserActions())
    return [" ".join(sorted(group.objects)) for group in found]


def test_what_has_nothing_to_do_with_each_other():
    """Each workload is a group with the objects that select it; other objects belong to the first group."""
    assert groups_of(
        workload("web"),
        service("web"),
        budget("web"),
        workload("db"),
        service("db"),
        daemon_set("log"),
        service("nobody"),
    ) == [
        "Deployment/web PodDisruptionBudget/web Service/nobody Service/web",
        "Deployment/db Service/db",
        "DaemonSet/log",
    ]


def test_a_budget_over_several():
    """Workloads with a common budget are checked together."""
    assert len(groups_of(workload("web"), workload("db"))) == 2
    assert len(groups_of(workload("web"), workload("db"), budget("both", "{tier: any}"))) == 1


def test_a_service_over_several():
    """Workloads with a common Service are checked separately, with one more group for the Service only."""
    documents = workload("web"), service("web"), workload("db"), service("both", "{tier: any}"), budget("db")
    found = independent_groups([read(*documents)], default_topology(), UserActions())

    assert [(" ".join(sorted(group.objects)), group.only_services) for group in found] == [
        ("Deployment/web Service/web", False),
        ("Deployment/db PodDisruptionBudget/db", False),
        ("Deployment/db Deployment/web PodDisruptionBudget/db Service/both", True),
    ]


@pytest.mark.parametrize(
    ("web", "db"),
    [
        ({"spec": AWAY_FROM.format("db")}, {}),
        ({}, {"spec": AWAY_FROM.format("web")}),
        ({"spec": AWAY_FROM.format("db").replace("podAntiAffinity", "podAffinity")}, {}),
        ({"spec": SPREAD}, {}),
        ({"container": "ports: [{containerPort: 80, hostPort: 80}]"},) * 2,
    ],
    ids=["anti-affinity", "anti-affinity of the other", "affinity", "spreading", "a port of the host"],
)
def test_whom_the_scheduler_looks_at(web, db):
    """Workloads whose pods attract or exclude each other are checked together."""
    assert len(groups_of(workload("web", **web), workload("db", **db))) == 1


def test_what_the_scheduler_looks_at_in_ones_own_pods():
    """Anti-affinity between the pods of one workload does not affect other workloads."""
    assert len(groups_of(workload("web", spec=AWAY_FROM.format("web")), workload("db"))) == 2


def test_labels_that_controllers_add():
    """Anti-affinity to a label that only the pods have, and not their template, still keeps other workloads away."""
    selector = "{matchExpressions: [{key: pod-template-hash, operator: Exists}]}"
    term = f"{{topologyKey: kubernetes.io/hostname, labelSelector: {selector}}}"
    spec = f"affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"
    documents = workload("web", spec=spec), workload("db")
    scope = build_scope([read(*documents)], default_topology(), UserActions())

    assert len(groups_of(*documents)) == 1
    assert "web-a" in scope.neighbours["db-a"]


def test_config_maps_belong_to_all_who_read_them():
    """Two workloads that read the same ConfigMap are checked separately, and each group contains it."""
    assert groups_of(workload("web", container=CONFIGURED), workload("db", container=CONFIGURED), SETTINGS) == [
        "ConfigMap/settings Deployment/web",
        "ConfigMap/settings Deployment/db",
    ]


@pytest.mark.parametrize(("cpu", "most"), [("600m", None), ("800m", 2), ("1000m", 2), ("1100m", 3), ("2100m", 0)])
def test_room(cpu, most):
    """If the pods of all workloads might not fit together, each gets a share of the node or of the cluster, or they
    are checked together.

    A node has 4 cores, and a Deployment with one replica has up to three pods.
    """
    manifests = read(workload("web", cpu=cpu), workload("db", cpu=cpu))
    found = independent_groups([manifests], default_topology(), UserActions())
    shares = {name: share.max_pods for group in found for name, share in group.shares.items()}

    assert len(found) == (1 if most == 0 else 2)
    assert shares == ({"Deployment/web": most, "Deployment/db": most} if most else {})


def test_room_of_pods_that_stay():
    """If no pod is ever replaced, a Deployment needs only the room for its replicas."""
    manifests = read(workload("web", cpu="1100m", replicas=2), workload("db", cpu="1100m"))

    found = independent_groups([manifests], default_topology(), UserActions(), pods_stay=True)
    assert {name: share.max_pods for group in found for name, share in group.shares.items()} == {
        "Deployment/web": 2,
        "Deployment/db": 1,
    }
    assert len(independent_groups([manifests], default_topology(), UserActions(), nodes_away=1)) == 1


@pytest.mark.parametrize(
    ("scope", "stay"),
    [
        (Scope(), True),
        (Scope(faults={"crash-node": FaultBudget()}), False),
        (Scope(faults={"crash-node": FaultBudget(budget=0)}), True),
        (Scope(actions={"restart": 1}), False),
    ],
    ids=["as shipped", "a node crashes", "no node crashes", "a rollout"],
)
def test_what_replaces_pods(scope, stay):
    """Pods are replaced if nodes can crash or the user acts, but not in an outage of the control plane or if containers
    exit.
    """
    assert scope.pods_stay() is stay


def test_drains_that_concern_everybody():
    """A drain that kubectl may refuse because of one pod affects all workloads."""
    drained = UserActions(drains=(NodeId("kind-worker"),))
    refusing = attrs.evolve(drained, ignore_daemonsets=False)
    stays = "tolerations: [{operator: Exists}]"

    assert len(groups_of(workload("web"), daemon_set("log"), actions=drained)) == 2
    assert len(groups_of(workload("web"), daemon_set("log"), actions=refusing)) == 1
    assert len(groups_of(workload("web"), workload("db", spec=stays))) == 2
    assert len(groups_of(workload("web"), workload("db", spec=stays), actions=drained)) == 2


def test_scores_are_felt_by_everybody():
    """With scores, all workloads are checked together, because each pod changes the scores of its node."""
    documents = read(workload("web"), workload("db"))

    assert len(independent_groups([documents], default_topology(), UserActions())) == 2
    (together,) = independent_groups([documents], default_topology(), UserActions(), "highest-score")
    assert sorted(together.objects) == ["Deployment/db", "Deployment/web"]


def test_what_an_autoscaler_scales():
    """An autoscaler belongs to the group of its workload, and so does the demand for it."""
    manifests = read(workload("web"), autoscaler("db"), workload("db"))
    found = independent_groups([manifests], default_topology(), UserActions())
    levels = {("Deployment", "web"): (100,), ("Deployment", "db"): (200,)}
    left = restricted_actions(UserActions(demands=levels), [restricted(manifests, found[1].objects)])

    assert [sorted(group.objects) for group in found] == [
        ["Deployment/web"],
        ["Deployment/db", "HorizontalPodAutoscaler/db"],
    ]
    assert left.demands == {("Deployment", "db"): (200,)}


def test_what_admission_looks_at():
    """A quota or webhook that can refuse objects affects all workloads."""
    documents = workload("web"), service("web"), workload("db")
    asks_about_pods, ignored = webhook(), webhook("failurePolicy: Ignore")
    scoped = quota("pods: 9", "scopes: [BestEffort]")

    assert [len(groups_of(*documents, each)) for each in (asks_about_pods, quota("pods: 9"))] == [1, 1]
    assert [len(groups_of(*documents, each)) for each in (ignored, scoped)] == [2, 2]
    assert len(groups_of(*documents, limit_range("type: Container, defaultRequest: {cpu: 2}"))) == 1
    assert len(groups_of(*documents, limit_range("type: Container, defaultRequest: {cpu: 50m}"))) == 2


def test_a_namespace_that_may_be_deleted():
    """Workloads in a namespace that may be deleted are checked together."""
    actions = UserActions(targets={"delete_namespace": ("default",)})

    assert len(groups_of(workload("web"), workload("db"), actions=actions)) == 1


def test_a_job_is_a_workload():
    """A Job is a group of its own, because its pods need room like others."""
    job = builder.as_text(builder.job("mail"))

    assert groups_of(workload("web"), job) == ["Deployment/web", "Job/mail"]


def test_objects_that_nobody_has_thought_of(monkeypatch):
    """If objects of an unknown kind exist, all workloads are checked together."""
    documents = workload("web"), workload("db"), service("db")
    known = {field: kind for field, kind in groups.KINDS.items() if kind != "Service"}

    assert len(groups_of(*documents)) == 2
    monkeypatch.setattr(groups, "KINDS", known)
    assert len(groups_of(*documents)) == 1


def test_what_is_left_of_manifests_and_actions():
    """A group contains only its own objects, and the user's actions on them."""
    manifests = read(workload("web"), service("web"), workload("db"), service("db"))
    left = restricted(manifests, {"Deployment/web", "Service/web"})
    actions = UserActions(scales={DeploymentId("web"): (2,), DeploymentId("db"): (3,)})

    assert left == attrs.evolve(manifests, deployments=manifests.deployments[:1], services=manifests.services[:1])
    assert restricted_actions(actions, [left]) == UserActions(scales={DeploymentId("web"): (2,)})


def test_a_folder_is_divided_like_a_file(tmp_path):
    """The record of a folder's units and the warning about a misspelt field do not keep workloads together."""
    (tmp_path / "all.yaml").write_text(workload("web", spec="nodeSelectors: {a: b}") + "---" + workload("db"))

    assert len(independent_groups([load_manifests([tmp_path])], default_topology(), UserActions())) == 2


def test_a_share_counts_the_pods_of_its_group():
    """A Job named like a Deployment has other pod names in its own group, and its share must count those."""
    pod = "{restartPolicy: Never, containers: [{name: a, image: a, resources: {requests: {cpu: 800m}}}]}"
    job = f"{{apiVersion: batch/v1, kind: Job, metadata: {{name: web}}, spec: {{template: {{spec: {pod}}}}}}}"
    manifests = read(workload("web", cpu="600m"), workload("db", cpu="10m"), job)

    *_, group = independent_groups([manifests], default_topology(), UserActions(), pods_stay=False)
    scope = build_scope([restricted(manifests, group.objects)], default_topology(), UserActions())

    assert group.shares["Job/web"].pods == set(scope.job_of)


def test_every_kind_is_classified():
    """A new field of the manifests has to be divided, to have no effect, or to be listed here as joining all."""
    joining = ["resource_quotas", "webhook_configurations", "custom_resources", "existing_pods"]

    assert sorted([*KINDS, *WITHOUT_EFFECT, *joining]) == sorted(attrs.fields_dict(Manifests))


@pytest.mark.parametrize(
    ("document", "reasons"),
    [
        ("{apiVersion: v1, kind: Secret, metadata: {name: key}}", ["", ""]),
        (budget("all", "{tier: any}"), ["PodDisruptionBudget/all selects them"]),
        (
            "{apiVersion: v1, kind: ResourceQuota, metadata: {name: few}, spec: {hard: {pods: 2}}}",
            ["ResourceQuota/few counts their pods"],
        ),
    ],
)
def test_a_group_names_what_joins_it(document, reasons):
    """A Secret joins no workloads, and an object that does is named."""
    found = independent_groups([read(workload("web"), workload("db"), document)], default_topology(), UserActions())

    assert [group.joined_by for group in found] == reasons


def amounts(least: int, most: int) -> st.SearchStrategy[dict[str, int]]:
    """Return a strategy for amounts of two resources."""
    return st.fixed_dictionaries({"cpu": st.integers(least, most), "memory": st.integers(least, most)})


@given(amounts(1, 4), st.lists(amounts(0, 4), max_size=4), st.lists(amounts(4, 7), min_size=1, max_size=3))
def test_no_placement_fills_more_nodes_than_computed(pod, others, sizes):
    """However the other pods are placed on unequal nodes, no more nodes refuse a pod than the formula says."""
    total = {name: sum(each[name] for each in (pod, *others)) for name in pod}
    for placement in product(range(len(sizes)), repeat=len(others)):
        full = 0
        for node, size in enumerate(sizes):
            here = [pod, *(each for each, where in zip(others, placement, strict=True) if where == node)]
            full += any(sum(each[name] for each in here) > size[name] for name in pod)
        assert full <= max_full_nodes(pod, total, sizes)


def workloads_together(*objects, one_way: bool = False) -> list[str]:
    """Return the names of the Deployments of each group, followed by the Services of its guards."""
    found = independent_groups([builder.read(*objects)], default_topology(), UserActions(), one_way=one_way)
    own = ((sorted(e.rpartition("/")[2] for e in g.objects if e.startswith("Deployment/")), g.guards) for g in found)
    return [" ".join([*names, *(f"<{each.service}" for each in guards)]) for names, guards in own]


def test_a_quota_joins_only_its_namespace():
    """Workloads of other namespaces stay apart, and their manifests lack the quota."""
    objects = builder.app("web"), builder.app("db"), builder.app("far", namespace="other"), builder.quota({"pods": 9})

    assert workloads_together(*objects) == ["db web", "far"]
    assert not restricted(builder.read(*objects), ["Deployment/other/far"]).resource_quotas
    assert restricted(builder.read(*objects), ["Deployment/web", "Deployment/db"]).resource_quotas


@pytest.mark.parametrize(
    ("resources", "label", "joined", "one_way"),
    [
        ("pods", "nobody", ["gate", "web", "db"], ["gate", "web", "db"]),
        ("pods", "db", ["db gate", "web"], ["gate", "web", "db <gate"]),
        ("replicasets", "db", ["db gate", "web"], ["gate", "web", "db <gate"]),
        ("pod-template-hash", "", ["db gate web"], ["gate", "web <gate", "db <gate"]),
    ],
)
def test_a_webhook_joins_only_what_it_guards(resources, label, joined, one_way):
    """Its selectors see what controllers create, with the labels that these add."""
    hook = builder.webhook("gate", resources, objectSelector={"matchLabels": {"app": label}})
    if not label:
        hook = builder.webhook("gate", objectSelector={"matchExpressions": [{"key": resources, "operator": "Exists"}]})
    objects = *map(builder.app, ("gate", "web", "db")), hook

    assert workloads_together(*objects) == joined
    assert workloads_together(*objects, one_way=True) == one_way


def test_a_webhook_without_pods_stays_with_its_clients():
    """It has no group of its own in which it could be proved."""
    objects = builder.app("web"), builder.app("db"), builder.service("gate"), builder.webhook("gate")

    assert workloads_together(*objects, one_way=True) == ["db web"]
