"""Webhooks that refuse taints, deletions and ReplicaSets, and failures at the maximum of an autoscaler."""

from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import (
    Object,
    apart,
    app,
    as_text,
    autoscaler,
    budget,
    node,
    quota,
    requests,
    webhook,
    workload,
)

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

WEB, GATE, KEPT = "Deployment/web", "Deployment/gate", "webhook-blocks-eviction"
ONLY_WEB = {"objectSelector": {"matchLabels": {"app": "web"}}}
NOT_HERE = {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": ["default"]}
ELSEWHERE = {"namespaceSelector": {"matchExpressions": [NOT_HERE]}}


def gate_on(resource: str, *operations: str, scope: str = "*", **fields: object) -> Object:
    """Return a webhook with one rule, which the workload gate answers."""
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": [*operations], "resources": [resource]}
    return webhook("gate", rules=[rule | {"scope": scope}], **fields)


def leaving_after(seconds: int) -> Object:
    """Return the fields of a pod that tolerates a lost node for some time."""
    taint = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}
    return {"tolerations": [taint | {"tolerationSeconds": seconds}]}


def without_label(key: str) -> Object:
    """Return the fields of a webhook that spares objects with a label."""
    return {"objectSelector": {"matchExpressions": [{"key": key, "operator": "DoesNotExist"}]}}


DELETIONS, TAINTS = gate_on("pods", "CREATE", "DELETE", **ONLY_WEB), gate_on("*", "UPDATE", **ELSEWHERE)
ONE, TWO = app("gate"), app("gate", replicas=2, pod=apart("gate"))
LOSSES = {
    "deletions": ([ONE, workload(), DELETIONS], {WEB}),
    "deletions without a wait": ([ONE, workload(pod=leaving_after(0)), DELETIONS], {WEB}),
    "deletions after its return": ([app("gate", pod=leaving_after(30)), workload(), DELETIONS], set()),
    "deletions, two pods apart": ([TWO, workload(), DELETIONS], set()),
    "only creations": ([ONE, workload(), gate_on("pods", "CREATE", **ONLY_WEB)], set()),
    "taints, in an excluded namespace": ([ONE, workload(), TAINTS], {WEB, GATE}),
    "taints, by a rule for nodes": ([ONE, workload(), gate_on("nodes", "UPDATE")], {WEB, GATE}),
    "taints, without a label": ([ONE, workload(), gate_on("*", "UPDATE", **without_label("skip"))], {WEB, GATE}),
    "taints, two pods apart": ([TWO, workload(), TAINTS], set()),
    "no taints, by the scope": ([ONE, workload(), gate_on("*", "UPDATE", scope="Namespaced")], set()),
    "no taints, by the policy": ([ONE, workload(), gate_on("*", "UPDATE", failurePolicy="Ignore")], set()),
}
"""The objects, and the workloads that do not recover from the loss of a worker."""


def codes_of(ran) -> set[str]:
    """Return the codes of the errors."""
    return {each["code"] for each in ran.data["diagnostics"] if each["level"] == "error"}


@pytest.mark.parametrize(
    "name",
    all_if_full(
        LOSSES,
        always=["deletions", "deletions, two pods apart", "taints, by a rule for nodes", "no taints, by the scope"],
    ),
)
def test_a_lost_webhook_may_keep_pods_on_its_node(name: str) -> None:
    """Exactly the workloads whose taint or deletion it refuses are refuted, and the others are proved."""
    objects, refuted = LOSSES[name]
    workers = 3 if TWO in objects else 2

    ran = run_on(["check", "--event=worker-lost", f"--workers={workers}", "--try-fixes=off"], *objects)

    verdicts = {row: cell["verdict"] for (row, _), cell in ran.cells.items()}
    assert verdicts == {row: "REFUTED" if row in refuted else "PROVED" for row in (WEB, GATE)}
    assert codes_of(ran) == ({KEPT} if refuted else set())


ROLE = "node-role.kubernetes.io/control-plane"
ON_CONTROL_PLANE = app("gate", pod={"nodeSelector": {ROLE: ""}})


def on_either(*keys: str) -> str:
    """Return the workload gate, which needs a node with one of some labels."""
    terms = [{"matchExpressions": [{"key": each, "operator": "Exists"}]} for each in keys]
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}
    return app("gate", pod={"affinity": {"nodeAffinity": required}})


@pytest.mark.parametrize(
    "hook", [pytest.param(DELETIONS, id="deletions"), *only_if_full(pytest.param(TAINTS, id="taints"))]
)
def test_a_webhook_on_the_control_plane_keeps_no_pod(hook: Object) -> None:
    """Assumed workers only stand in for its nodes, so a check has a caveat, and a drill has no such error."""
    checked = run_on("check --event=worker-lost --workers=2 --try-fixes=off", ON_CONTROL_PLANE, workload(), hook)
    drilled = run_on("drill --event=worker-lost --workers=2", ON_CONTROL_PLANE, app(), hook)

    assert (checked.code, checked.cell()["shown"], KEPT in drilled.out) == (0, "PROVED, but", False)
    assert all("because its pods require a control-plane node" in each.said for each in (checked, drilled))


@pytest.mark.parametrize(
    ("keys", "codes"), [([ROLE], set()), ([ROLE, "pool"], {KEPT}), *only_if_full((["pool"], {KEPT}))]
)
def test_a_webhook_that_may_be_on_a_worker_still_keeps_pods(keys: list[str], codes: set[str]) -> None:
    """Real workers may have any other label."""
    ran = run_on("check --event=worker-lost --workers=2 --try-fixes=off", on_either(*keys), workload(), TAINTS)

    assert codes_of(ran) == codes


def test_a_webhook_on_the_control_plane_still_blocks_its_own_rollout() -> None:
    """That does not depend on its node."""
    gate = app("gate", pod={"nodeSelector": {ROLE: ""}}, strategy={"type": "Recreate"})

    assert codes_of(run_on("check --event=rollout --try-fixes=off", gate, gate_on("pods", "CREATE"))) == {"pod-refused"}


def test_a_service_in_another_namespace_is_not_called_missing() -> None:
    """With `-n`, the caveat says that it was left out."""
    objects = app(namespace="shop"), gate_on("pods", "CREATE", **ONLY_WEB)

    assert "is outside the namespace shop" in run_on("check --event=rollout -n shop", app("gate"), *objects).said
    assert "no manifest defines its Service" in run_on("check --event=rollout", *objects).said


@pytest.mark.parametrize(
    ("resource", "label", "shown"),
    [
        ("nodes", "pool", "PROVED, but"),
        ("*", "kubernetes.io/os", "PROVED, but"),
        ("*", "app.kubernetes.io/name", "PROVED"),
    ],
)
def test_a_selector_that_may_match_nodes_limits_the_proof(resource: str, label: str, shown: str) -> None:
    """The model does not ask such a webhook about taints, so only one that is meant for other objects goes unnamed."""
    hook = gate_on(resource, "UPDATE", objectSelector={"matchLabels": {label: "linux"}})

    assert run_on("check --event=worker-lost --workers=2", ONE, workload(), hook).cell()["shown"] == shown


def test_a_label_that_spares_the_nodes_stays_on_them() -> None:
    """A group is searched on nodes without the labels that its pods do not read, but its webhook reads this one."""
    objects = ONE, workload(), gate_on("*", "UPDATE", **without_label("skip"))

    spared, guarded = (
        run_on("check --event=worker-lost", *objects, nodes=[node(each, labels) for each in "ab"])
        for labels in ({"skip": "yes"}, {})
    )

    assert (spared.code, codes_of(guarded)) == (0, {KEPT})


EVERYTHING = gate_on("*", "*", objectSelector={"matchExpressions": [NOT_HERE | {"key": "app", "values": ["gate"]}]})
TWICE = TAINTS | {"webhooks": [*TAINTS["webhooks"], TAINTS["webhooks"][0] | {"name": "other.example.com"}]}


@pytest.mark.parametrize(
    "hook",
    [
        *only_if_full(pytest.param(DELETIONS, id="deletions"), pytest.param(TAINTS, id="taints")),
        pytest.param(EVERYTHING, id="both"),
        *only_if_full(pytest.param(TWICE, id="twice")),
    ],
)
def test_narrower_rules_are_proved(hook: Object) -> None:
    """The fix changes the webhook, and passes its trial."""
    ran = run_on(["check", "--event=worker-lost", "--workers=2", "--try-fixes=on"], ONE, workload(), hook)

    fixes = [(each["effect"], [edit["kind"] for edit in each["edits"]]) for each in ran.data["fixes"]]
    assert fixes == [("proved", ["ValidatingWebhookConfiguration"])]


@pytest.mark.parametrize(
    "hook",
    [
        pytest.param(gate_on("pods", "DELETE", **ONLY_WEB), id="DELETE"),
        *only_if_full(
            pytest.param(gate_on("nodes", "UPDATE"), id="nodes"),
            pytest.param(gate_on("nodes/*", "UPDATE"), id="nodes/*"),
        ),
    ],
)
def test_no_fix_takes_away_the_purpose_of_a_rule(hook: Object) -> None:
    """A rule that exists for the refused request gets no patch."""
    ran = run_on(["check", "--event=worker-lost", "--workers=2", "--try-fixes=on"], ONE, workload(), hook)

    assert (codes_of(ran), ran.data["fixes"]) == ({KEPT}, [])


@pytest.mark.parametrize(
    "hook", [pytest.param(DELETIONS, id="deletions"), *only_if_full(pytest.param(TAINTS, id="taints"))]
)
def test_the_drill_names_the_same_cause(hook: Object) -> None:
    """The only pod of web stays on the lost node in a simulation, too."""
    ran = run_on(["drill", "--event=worker-lost", "--workers=2"], ONE, app(), hook)

    assert f"error[{KEPT}]: a webhook keeps the pods of web on a lost node" in ran.out


def test_a_terminating_pod_admits_no_successor() -> None:
    """A preStop hook does not save a webhook that guards its own only pod from a drain."""
    slow = app("gate", {"lifecycle": {"preStop": {"sleep": {"seconds": 5}}}})
    command = ["check", "--event=drain", "--try-fixes=off"]

    assert codes_of(run_on(command, slow, gate_on("pods", "CREATE"))) == {"pod-refused"}
    assert run_on(command, slow, gate_on("pods", "CREATE", **ELSEWHERE)).code == 0


@pytest.mark.parametrize("budgets", [[], [budget(maxUnavailable=1)]], ids=["no budget", "a charged budget"])
def test_a_webhook_on_deletions_stops_no_eviction(budgets: list[Object]) -> None:
    """While the webhook is down, a drain still stops the only pod of a Service, and spares one of two with a budget."""
    command = ["check", "--event=drain", "--property=service-available", "--try-fixes=off", "--workers=2"]
    down = app("gate", replicas=0), gate_on("pods", "DELETE", **ONLY_WEB)

    def verdict(*objects: Object) -> str:
        results = run_on(command, *objects, *down).data["properties"]
        return next(each["verdict"] for each in results if each["object"] == "Service/web")

    assert verdict(app(), *budgets) == "REFUTED"
    assert verdict(app(replicas=2, pod=apart()), budget(maxUnavailable=1)) == "PROVED"


RECREATED = app("gate", strategy={"type": "Recreate"})


@pytest.mark.parametrize(
    ("flawed", "mended"),
    [
        ([RECREATED, gate_on("replicasets", "CREATE")], [ONE, gate_on("replicasets", "CREATE")]),
        ([ONE, quota({"count/replicasets.apps": 1})], [ONE, quota({"count/replicasets.apps": 2})]),
    ],
    ids=["webhook", "quota"],
)
def test_a_refused_replica_set_has_a_cause(flawed: list[Object], mended: list[Object]) -> None:
    """The error has a code that can be accepted."""
    command = ["check", "--event=rollout", "--try-fixes=off"]

    assert codes_of(run_on(command, *flawed)) == {"pod-refused"}
    assert run_on(command, *mended).code == 0


@pytest.fixture
def on_three_nodes(in_empty_folder: None) -> list[str]:
    """Return a command that checks on the user's nodes."""
    size = {"cpu": "4", "memory": "16Gi", "pods": "110"}
    Path("nodes.yaml").write_text(as_text(*(node(f"n{number}", size=size) for number in range(3))))
    return ["check", "--nodes=nodes.yaml"]


SURGING = workload(
    "web", requests(cpu="100m"), replicas=2, strategy={"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}
)
ONE_ON_EACH_NODE = workload("web", requests(cpu="100m"), replicas=2, pod=apart()), autoscaler(2, 3)


@pytest.mark.parametrize(("pods", "code"), [(3, 1), (4, 0)])
def test_no_node_lifts_a_quota(on_three_nodes: list[str], pods: int, code: int) -> None:
    """A rollout that a quota blocks at the autoscaler's maximum fails on the user's nodes, too."""
    ran = run_on(
        [*on_three_nodes, "--event=rollout", "--try-fixes=off"], SURGING, autoscaler(2, 3), quota({"pods": pods})
    )

    assert ran.code == code
    assert all("autoscaler's maximum" in each["title"] for each in ran.data["diagnostics"] if each["level"] == "error")


def label_the_nodes(labels: Object) -> None:
    """Give the user's nodes some labels."""
    size = {"cpu": "4", "memory": "16Gi", "pods": "110"}
    Path("nodes.yaml").write_text(as_text(*(node(f"n{number}", labels, size) for number in range(3))))


@pytest.mark.parametrize("event", ["rollout", "worker-lost"])
@pytest.mark.parametrize(("largest", "code"), [(3, 1), (2, 0), (4, 0)], ids=["fills them", "leaves one", "never runs"])
def test_a_hang_at_the_maximum_refutes_if_that_size_runs(
    on_three_nodes: list[str], event: str, largest: int, code: int
) -> None:
    """Nothing adds a node to these."""
    web, _ = ONE_ON_EACH_NODE

    assert run_on([*on_three_nodes, f"--event={event}", "--try-fixes=off"], web, autoscaler(2, largest)).code == code


@pytest.mark.parametrize(("event", "code"), [("drain", 0), ("rollout", 1)])
def test_a_provider_adds_a_node_only_for_a_drain(on_three_nodes: list[str], event: str, code: int) -> None:
    """So a rollout at the maximum still hangs on GKE."""
    label_the_nodes({"cloud.google.com/gke-nodepool": "main"})

    assert run_on([*on_three_nodes, f"--event={event}", "--try-fixes=off"], *ONE_ON_EACH_NODE).code == code


def test_a_further_node_may_help_a_pending_pod(on_three_nodes: list[str]) -> None:
    """With Karpenter, that failure stays a caveat, and the answer about a lost worker names it."""
    label_the_nodes({"karpenter.sh/nodepool": "main"})
    ran = run_on([*on_three_nodes, "--event=worker-lost", "--try-fixes=off"], *ONE_ON_EACH_NODE)

    assert (ran.code, [each["code"] for each in ran.cells[WEB, "worker-lost"]["limits"]]) == (0, ["largest-size"])
    assert "but not at an autoscaler's maximum" in " ".join(ran.out.split())


def test_an_update_is_tried_at_the_asked_size(on_three_nodes: list[str]) -> None:
    """With an old pod on every node, the fix needs another strategy."""
    ran = run_on([*on_three_nodes, "--event=worker-lost", "--set=autoscaled=max", "--try-fixes=on"], *ONE_ON_EACH_NODE)

    (fix,) = ran.data["fixes"]
    assert fix["effect"] == "proved"
    assert any("strategy" in each["patch"]["spec"] for each in fix["edits"])
