"""What the check assumes or cannot judge counts against a workload only where it matters."""

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import on_nodes, service, workload

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ROLE, SYSTEM = "node-role.kubernetes.io/control-plane", "kubernetes.io/os"


@pytest.mark.parametrize(("path", "word"), [("$(NAME)", "PROVED, but"), ("logs", "PROVED")])
def test_only_a_variable_in_a_sub_path_leaves_a_doubt(path, word):
    """A subPathExpr without a variable is a plain subPath."""
    mount = {"name": "data", "mountPath": "/data", "subPathExpr": path}
    web = workload(container={"volumeMounts": [mount]}, pod={"volumes": [{"name": "data", "emptyDir": {}}]})

    assert [each["shown"] for each in run_on("check --event container-crash", web).data["cells"]] == [word]


@pytest.mark.parametrize("command", ["check --event container-crash", "drill --event rollout"])
@pytest.mark.parametrize(
    ("wanted", "avoiding", "code"),
    [
        ({ROLE: ""}, on_nodes({ROLE: []}, "DoesNotExist"), 0),
        ({SYSTEM: "windows"}, on_nodes({SYSTEM: ["windows"]}, "NotIn"), 0),
        ({SYSTEM: "linux"}, on_nodes({SYSTEM: []}, "DoesNotExist"), 1),
    ],
)
def test_a_pod_may_avoid_a_label_that_was_assumed_for_another(command, wanted, avoiding, code):
    """Only a label that every real node has keeps a pod off all assumed workers."""
    objects = workload("agent", pod={"nodeSelector": wanted}), workload(pod=avoiding, replicas=2), service()

    assert run_on(command, *objects).code == code
