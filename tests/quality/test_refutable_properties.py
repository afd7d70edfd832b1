"""A check that cannot fail is worth nothing: some manifests refute each default property, unless it is a law."""

import json
import re
from pathlib import Path

import pytest
from attrs import Factory, frozen
from planted import DEFECTS
from support.harness.checkout import Checkout
from support.kubernetes.builder import (
    Object,
    apart,
    app,
    as_text,
    autoscaler,
    bare_pod,
    budget,
    cron_job,
    job,
    node,
    ports,
    probe,
    quota,
    requests,
    service,
    thing,
    webhook,
    with_metadata,
    workload,
)

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.check_scope import DEFAULT_FAULTS
from clusterproof.models.kubernetes.explain.limits import LAWS
from clusterproof.properties.catalogue import CATALOGUE, OPT_IN
from clusterproof.testing import system_from


@frozen
class Case:
    """Manifests, and the other keys of their check file. By default there is one worker, and no fault."""

    objects: list[Object | str]
    faults: Object = Factory(dict)
    actions: list[Object] = Factory(list)
    scope: Object = Factory(lambda: {"workers": 1})
    files: dict[str, Object] = Factory(dict)
    """The content of `nodes`, of `cluster`, or of a later `apply`."""

    def check_file(self, folder: Path, name: str) -> Path:
        """Write the files that check one property."""
        faults = dict.fromkeys(DEFAULT_FAULTS, 0) | self.faults
        keys = {"faults": faults, "actions": self.actions, "scope": self.scope, "properties": [name]}
        for key, content in {"manifests": as_text(*self.objects), **self.files}.items():
            (folder / f"{key}.yaml").write_text(as_text(content))
            entry = {key: f"{key}.yaml"}
            keys |= {"actions": [*self.actions, entry]} if key == "apply" else entry
        (folder / "check.yaml").write_text(json.dumps(keys))
        return folder / "check.yaml"


CRASH, LOSS = {"crash-container": 1}, {"crash-node": 1}
ROLLOUT, DRAIN = [{"rollout": "deployment/web"}], [{"drain": "kind-worker"}]
HOURLY = "0 * * * *"
KIND_WITH_PORT = {
    "apiVersion": "kind.x-k8s.io/v1alpha4",
    "kind": "Cluster",
    "nodes": [{"role": "control-plane", "extraPortMappings": [{"containerPort": 30000, "hostPort": 30000}]}],
}
TWO_PERCENT = {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 2}}
POD_DELETIONS = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["DELETE"], "resources": ["pods"]}
TAINT = {"key": "maintenance", "effect": "NoExecute"}

REFUTED_BY = {
    "running-workloads-survive-control-plane-loss": Case(
        [workload("web", probe("liveness", "kubectl", "get", "pods"))], {"stop-control-plane": 1}
    ),
    "service-available": Case([app()], CRASH),
    "entry-point-reachable": Case(
        [workload(), service(type="NodePort", ports=[{"port": 80, "nodePort": 30000}])],
        CRASH,
        scope={},
        files={"cluster": KIND_WITH_PORT},
    ),
    "endpoints-eventually-right": Case([app("web", ports(8080))]),
    "replicas-converge": Case([workload(pod=apart())], actions=ROLLOUT),
    "rollouts-meet-their-deadline": Case([workload(pod=apart(), progressDeadlineSeconds=60)], actions=ROLLOUT),
    "rollout-status-ends": Case([workload(progressDeadlineSeconds=60)], LOSS),
    "drain-is-not-blocked": Case([workload(), budget(minAvailable=1)], actions=DRAIN),
    "webhooks-answer": Case([app(), webhook()], actions=DRAIN),
    # Only an autoscaler that never runs again leaves a workload outside its limits.
    "autoscaler-keeps-its-limits": Case(
        [workload(), autoscaler(1, 1)],
        {"stop-control-plane": {"budget": 1, "heals": False}},
        [{"scale": "deployment/web", "replicas": 2}],
    ),
    # Utilization is rounded down: one pod has 3% and asks for two, and two have 1% and ask for one.
    "autoscaler-settles": Case(
        [workload("web", requests(cpu=1)), autoscaler(1, 2, metrics=[{"type": "Resource", "resource": TWO_PERCENT}])],
        actions=[{"demand": "deployment/web", "cpu": ["30m"]}],
    ),
    "apply-keeps-min-replicas": Case([workload(replicas=1), autoscaler(2, 2)], files={"apply": workload(replicas=1)}),
    "namespace-deletion": Case(
        [thing("Namespace", "shop"), with_metadata(workload(), namespace="shop")], LOSS, [{"delete_namespace": "shop"}]
    ),
    "deployment-deletion": Case([workload()], LOSS, [{"delete": "deployment/web", "cascade": "foreground"}]),
    "at-most-one-pod-per-ordinal": Case(
        [workload(kind="StatefulSet", pod={"terminationGracePeriodSeconds": 0})],
        {"partition-node": 1},
        scope={"workers": 2},
    ),
    "lost-pods-are-replaced": Case(
        [workload(kind="StatefulSet")], LOSS, [{"delete_node": "kind-worker", "only_if_down": True}]
    ),
    "store-outlives-lost-disks": Case([workload()], {"lose-disk": 1}),
    "jobs-finish": Case([quota({"pods": 0}), job()]),
    "cron-jobs-run": Case([quota({"pods": 0}), cron_job(job(), HOURLY, concurrencyPolicy="Forbid")]),
    "cron-jobs-do-not-overlap": Case(
        [quota({"pods": 0}), cron_job(job(), HOURLY)],
        files={"apply": cron_job(job(), HOURLY, concurrencyPolicy="Forbid")},
    ),
    # A webhook without pods refuses the deletion of the victim.
    "preemption-makes-room": Case(
        [workload("web", requests(cpu=1)), service("policy"), webhook("policy", rules=[POD_DELETIONS])],
        scope={"workers": 1, "node_cpu": 1},
        files={"apply": workload("dns", requests(cpu=1), pod={"priorityClassName": "system-cluster-critical"})},
    ),
    # A pod that bypasses the scheduler starts before one that is already bound.
    "node-capacity": Case(
        [workload("web", requests(cpu=1)), workload("agent", requests(cpu=1), pod={"nodeName": "kind-worker"})],
        scope={"workers": 1, "node_cpu": 1, "start": "apply"},
    ),
}

UPDATE = [{"rollout": "statefulset/web"}]
PARALLEL = workload(kind="StatefulSet", replicas=2, podManagementPolicy="Parallel")
IN_PAIRS = workload(kind="StatefulSet", replicas=2, updateStrategy={"rollingUpdate": {"maxUnavailable": 2}})
RECENT = {"workers": 1, "kubernetes_version": "1.37"}
LAWFUL = {
    "an unavailable pod is updated first": ("ordinals-in-order", Case([PARALLEL], CRASH, UPDATE, RECENT)),
    "two pods are updated at once": ("ordinals-in-order", Case([IN_PAIRS], {}, UPDATE, RECENT)),
    "an update does not wait for a surplus pod": (
        "ordinals-in-order",
        Case([PARALLEL], actions=[*UPDATE, {"scale": "statefulset/web", "replicas": 1}]),
    ),
    "a node returns with a pod that no longer counts": (
        "quotas-are-kept",
        Case([workload(), quota({"pods": 1})], {"partition-node": 1}, scope={"workers": 2}),
    ),
    "a pod tolerates a taint of its node for a minute": (
        "no-mass-eviction-after-outage",
        Case(
            [bare_pod(tolerations=[TAINT | {"operator": "Exists", "tolerationSeconds": 60}])],
            scope={"start": "apply"},
            files={"nodes": node("worker", taints=[TAINT])},
        ),
    ),
}


@pytest.mark.parametrize("name", REFUTED_BY)
def test_manifests_refute_the_property(tmp_path: Path, name: str) -> None:
    """The property has a counterexample in the model as it is."""
    system = system_from(str(REFUTED_BY[name].check_file(tmp_path, name)))
    found = check_system(system, audit=False).properties

    assert (name, Verdict.REFUTED) in {(each.name, each.verdict) for each in found}


@pytest.mark.slow
@pytest.mark.parametrize(("name", "case"), LAWFUL.values(), ids=LAWFUL)
def test_intended_behaviour_breaks_no_law(tmp_path: Path, name: str, case: Case) -> None:
    """The laws have the exceptions that Kubernetes makes on purpose."""
    found = check_system(system_from(str(case.check_file(tmp_path, name))), audit=False).properties

    assert {each.verdict for each in found if each.name == name and each.verdict} == {Verdict.PROVED}


@pytest.mark.slow
@pytest.mark.parametrize(("pods", "verdict"), [(2, Verdict.REFUTED), (1, Verdict.PROVED)])
def test_an_ordered_update_deletes_max_unavailable_pods(tmp_path: Path, pods: int, verdict: Verdict) -> None:
    """OrderedReady does not keep an update from taking both pods of a Service at once."""
    web = app(kind="StatefulSet", replicas=2, updateStrategy={"rollingUpdate": {"maxUnavailable": pods}})
    file = Case([web], {}, UPDATE, RECENT).check_file(tmp_path, "service-available")

    assert check_system(system_from(str(file)), audit=False).exit_code() == verdict.exit_code


def test_each_default_property_is_refuted_or_a_law() -> None:
    """Every default property is in exactly one of the two lists."""
    assert sorted([*REFUTED_BY, *LAWS]) == sorted(CATALOGUE.keys() - OPT_IN)


def test_each_law_has_a_planted_defect() -> None:
    """Some defect of the model refutes each part of each law."""
    refuted = {name for defect in DEFECTS for name in defect.red}

    assert {part.function.__name__ for name in LAWS for part in CATALOGUE[name]} <= refuted


def test_the_manual_names_the_laws(checkout: Checkout) -> None:
    """The manual lists exactly the laws."""
    manual = (checkout.root / "docs/explanation/what-a-proof-covers.md").read_text(encoding="utf-8")
    section = manual.partition("## Laws\n")[2].partition("\n## ")[0]

    assert set(re.findall(r"`([a-z-]+)`", section)) == LAWS
