"""Actions of the user in a check file, for Deployments, StatefulSets, DaemonSets and nodes."""

from pathlib import Path

import pytest

from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.k8s.cluster.inputs import read_inputs
from clusterproof.checker.k8s.cluster.scope.cluster_scope import cluster_scope
from clusterproof.checker.k8s.cluster.scope.user_actions import action_objects, user_actions
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import ActionChoice, FaultChoice, Request
from clusterproof.models.kubernetes.check_scope import USER_ACTIONS
from clusterproof.models.kubernetes.components.user_commands import NAMESPACE, SCALED, STEPS
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.runtime.compiled import Compiled

KNOWN = {
    "Deployment": ["web"],
    "StatefulSet": ["db", "web"],
    "DaemonSet": ["kube-system/agent"],
    "node": ["n1"],
    "worker": ["n1"],
    "control-plane node": ["c1"],
}


def choice(action: str, object_name: str, **options: object) -> ActionChoice:
    """Return one item of `actions:`."""
    return ActionChoice(action=action, object_name=object_name, place="check.yaml:1: actions[0]", **options)  # type: ignore[arg-type]


def test_each_kind_has_actions_of_its_own() -> None:
    """The same verb for another kind of object is a separate action of the model, with its own budget."""
    found = user_actions(
        [
            choice("scale", "sts/db", sizes=(1, 3)),
            choice("scale", "deploy/web", sizes=(2,)),
            choice("rollout", "statefulset/db"),
            choice("rollout", "daemonset/kube-system/agent", budget=2),
            choice("rollout_undo", "ds/kube-system/agent"),
            choice("delete", "statefulset/web"),
            choice("delete", "deployment/web"),
            choice("delete", "pod/db-0"),
        ],
        KNOWN,
        ignore_daemonsets=True,
    )

    assert found["actions"] == {
        "scale-stateful-set": 1,
        "scale": 1,
        "rollout-stateful-set": 1,
        "rollout-daemon-set": 2,
        "rollout-undo-daemon-set": 1,
        "delete-stateful-set": 1,
        "delete-deployment": 1,
        "delete-pod": 1,
    }
    actions = found["user_actions"]
    assert (actions.scales, actions.stateful_set_scales) == ({"web": (2,)}, {"db": (1, 3)})
    assert (actions.stateful_set_rollouts, actions.daemon_set_rollouts) == ({"db": 1}, {"kube-system/agent": 2})
    assert actions.targets == {
        "rollout_undo_daemon_set": ("kube-system/agent",),
        "delete_stateful_set": ("web",),
        "delete_deployment": ("web",),
        "delete_pod": ("db-0",),
    }


def test_a_deployment_is_deleted_and_rolled_back_as_it_is_written() -> None:
    """The revisions for a rollback and the ways to delete are combined; without a choice, deletion is in the
    background.
    """
    choices = [
        choice("rollout_undo", "deploy/web", to_revision=1),
        choice("rollout_undo", "deploy/web", to_revision=2),
        choice("delete", "deploy/web"),
        choice("delete", "deployment/web", cascade="orphan"),
        choice("delete", "sts/db", cascade="background"),
    ]
    found = user_actions(choices, KNOWN, ignore_daemonsets=True)
    actions = found["user_actions"]

    assert found["actions"] == {"rollout-undo-to-revision": 2, "delete-deployment": 2, "delete-stateful-set": 1}
    assert actions.undo_revisions == {"web": (1, 2)}
    assert actions.cascades == {"web": (PropagationPolicy.BACKGROUND, PropagationPolicy.ORPHAN)}
    assert action_objects("rollout-undo-to-revision", actions) == "web to revision 1, 2"
    assert action_objects("delete-deployment", actions) == "web with --cascade=background or orphan"


def test_the_demand_for_a_workload_and_the_end_of_a_namespace() -> None:
    """The levels of a demand are combined, and only a named namespace may be deleted."""
    known = {**KNOWN, SCALED: ["deployment/web"], NAMESPACE: ["shop"]}
    choices = [
        choice("demand", "deploy/web", sizes=(100, 500)),
        choice("demand", "deployment/web", sizes=(500, 900)),
        choice("delete_namespace", "shop"),
    ]
    found = user_actions(choices, known, ignore_daemonsets=True)
    actions = found["user_actions"]

    assert found["actions"] == {"change-demand": 2, "delete-namespace": 1}
    assert actions.demands == {("Deployment", "web"): (100, 500, 900)}
    assert actions.targets == {"delete_namespace": ("shop",)}
    assert action_objects("change-demand", actions) == "Deployment/web to 100m, 500m, 900m"
    for wrong in (choice("demand", "sts/db", sizes=(1,)), choice("delete_namespace", "default")):
        with pytest.raises(UsageError, match="there is no "):
            user_actions([wrong], known, ignore_daemonsets=True)


def test_nodes_that_are_given_up() -> None:
    """Each named worker may be given up; if one action does not require a check of the node, none is required."""
    choices = [
        choice("delete_node", "n1", only_if_down=True),
        choice("taint_out_of_service", "n1", only_if_down=True),
        choice("taint_out_of_service", "n1"),
        choice("untaint_out_of_service", "n1"),
    ]
    found = user_actions(choices, KNOWN, ignore_daemonsets=True)
    actions = found["user_actions"]

    assert found["actions"] == {"delete-node": 1, "taint-out-of-service": 2, "untaint-out-of-service": 1}
    assert actions.only_if_down == {("delete_node", "n1")}
    assert action_objects("delete-node", actions) == "n1 once it is down"
    assert action_objects("taint-out-of-service", actions) == "n1"


def test_any_node_will_do_where_none_is_named() -> None:
    """`cordon:` without a node allows every node, even if another action names one."""
    choices = [choice("cordon", ""), choice("cordon", "n1"), choice("uncordon", "n1")]
    found = user_actions(choices, KNOWN, ignore_daemonsets=True)

    assert found["user_actions"].targets == {"uncordon": ("n1",)}
    assert action_objects("cordon", found["user_actions"]) == "any"


def test_every_action_of_the_user_has_a_command() -> None:
    """Every user action of the model can be written in a check file."""
    assert {name: step.action for name, step in STEPS.items()} == USER_ACTIONS


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        (
            choice("scale", "daemonset/kube-system/agent"),
            "is not a Deployment or StatefulSet; write for example deployment/NAME",
        ),
        (
            choice("rollout", "db"),
            "'db' is not a Deployment, StatefulSet or DaemonSet; write for example deployment/NAME",
        ),
        (choice("rollout", "statefulset/dd"), "there is no StatefulSet 'dd'"),
        (choice("rollout_undo", "daemonset/shop/agent"), "there is no DaemonSet 'shop/agent'"),
        (choice("drain", "n2"), "there is no node 'n2'"),
        (
            choice("rollout_undo", "sts/db", to_revision=1),
            "to_revision works only for Deployments, and sts/db is not one; remove",
        ),
        (
            choice("delete", "sts/db", cascade="orphan"),
            "cascade: orphan works only for Deployments, and sts/db is not one; remove",
        ),
        (choice("delete_node", "n2"), "there is no worker 'n2'"),
        (
            choice("delete", "deploy/web", cascade="all"),
            "cascade: 'all' is unknown; write background, foreground, orphan",
        ),
        (choice("replace_member", "n1"), "there is no control-plane node 'n1'"),
    ],
)
def test_what_is_not_there_is_refused(wrong: ActionChoice, message: str) -> None:
    """An object that does not exist, or has a kind that the action does not support, is refused."""
    with pytest.raises(UsageError) as caught:
        user_actions([wrong], KNOWN, ignore_daemonsets=True)

    assert str(caught.value).startswith("check.yaml:1: actions[0]: ")
    assert message in str(caught.value)


def test_the_report_names_the_objects_of_each_action() -> None:
    """The report names the objects of each action, and the flags of a drain."""
    choices = [
        choice("scale", "sts/db", sizes=(1, 3)),
        choice("rollout", "ds/kube-system/agent"),
        choice("drain", "n1"),
    ]
    actions = user_actions(choices, KNOWN, ignore_daemonsets=False)["user_actions"]

    assert action_objects("scale-stateful-set", actions) == "db to 1, 3"
    assert action_objects("rollout-daemon-set", actions) == "kube-system/agent"
    assert action_objects("drain", actions) == "n1 with --delete-emptydir-data --force without --ignore-daemonsets"
    assert action_objects("delete-daemon-set", actions) == "any"


@pytest.mark.parametrize(
    ("faults", "actions", "pods"),
    [
        ({}, [choice("drain", "kind-worker")], 2),
        ({}, [choice("drain", "kind-worker"), choice("cordon", "kind-worker2")], 2),
        ({}, [choice("drain", "kind-worker"), choice("drain", "kind-worker2")], 3),
        ({"crash-node": FaultChoice()}, [choice("drain", "kind-worker")], 3),
    ],
)
def test_pods_that_are_replaced_twice(
    tmp_path: Path, faults: dict[str, FaultChoice], actions: list[ActionChoice], pods: int
) -> None:
    """A check has names for pods that a drain replaces, and then another drain or a lost worker."""
    file = tmp_path / "pod.yaml"
    file.write_text("{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: web}]}}")
    request = Request(manifests=(str(file),), faults=faults, actions=tuple(actions))

    assert cluster_scope(request, read_inputs(request)).user_actions.pods_per_replica == pods


@pytest.mark.parametrize("cascade", ["orphan", "foreground"])
def test_one_of_two_deployments_may_be_deleted_in_another_way(tmp_path: Path, cascade: str) -> None:
    """A cascade for one Deployment leaves the controllers working for the ReplicaSets of the other one."""
    deployment = (
        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME}, spec: {selector: {matchLabels: {app: NAME}}, "
        "template: {metadata: {labels: {app: NAME}}, spec: {containers: [{name: main, image: main}]}}}}\n"
    )
    file = tmp_path / "two.yaml"
    file.write_text("---\n".join(deployment.replace("NAME", name) for name in ("web", "api")))
    actions = (choice("delete", "deploy/api", cascade=cascade),)
    system = resolve(Request(manifests=(str(file),), actions=actions, settings={"start": "apply"})).system

    created = [str(each) for each in Compiled(system).instances if "replicaset-controller.create_pod" in str(each)]
    assert [name for name in ("web", "api") if any(name in each for each in created)] == ["web", "api"]
