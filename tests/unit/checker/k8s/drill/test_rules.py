"""The rules that need no simulation: each warns of its risk, and of nothing like it."""

from typing import Any

import pytest
from support.kubernetes.builder import (
    apart,
    app,
    as_text,
    autoscaler,
    bare_pod,
    claim,
    env,
    ingress,
    mounts,
    node,
    ports,
    postgres,
    prefers,
    requests,
    spread,
    webhook,
    with_metadata,
    workload,
)
from support.kubernetes.drills import drill_cells
from support.kubernetes.notes import noted

BY_CPU = [
    {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 70}}}
]
CPU, HUB = requests(cpu="100m"), ingress("hub", "hub.example.com")
CRITICAL = {"priorityClassName": "system-cluster-critical"}


def limits(**amounts: str) -> Any:
    """Return a workload with these limits."""
    return workload("web", {"resources": {"limits": {key.replace("_", "-"): each for key, each in amounts.items()}}})


def scratch(requested: str, medium: str = "") -> Any:
    """Return a workload with a large emptyDir."""
    pod = {"volumes": [{"name": "work", "emptyDir": {"sizeLimit": "40Gi", "medium": medium}}]}
    return workload("web", requests(**{"ephemeral-storage": requested}), pod=pod)


def guard(resources: str, *exempt: str, **fields: object) -> list[Any]:
    """Return a webhook with its workload. exempt: the namespaces that it leaves out."""
    rule = {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": exempt}
    selector = {"namespaceSelector": {"matchExpressions": [rule]}} if exempt else {}
    return [app(), webhook(resources=resources, **selector, **fields)]


CHECKED = {"matchLabels": {"checked": "yes"}}
CASES: dict[str, dict[str, tuple[list[Any], str]]] = {
    "idle-spread": {
        "required": ([workload(replicas=2, pod=apart("wbe"))], "podAntiAffinity"),
        "preferred": ([workload(replicas=2, pod=prefers("wbe", "podAntiAffinity"))], "podAntiAffinity"),
        "spread": ([workload(replicas=2, pod=spread("wbe"))], "topologySpreadConstraints"),
        "required for its own pods": ([workload(replicas=2, pod=apart())], ""),
        "others for its own pods": ([workload(replicas=2, pod=prefers("web", "podAntiAffinity") | spread())], ""),
    },
    "missing-backend": {
        "a port that an operator may add": ([postgres(2), ingress("db-rw", "db.example.com")], "Does its operator add"),
    },
    "idle-autoscaler": {
        "without a request": ([workload("web", requests(memory="1Gi")), autoscaler(metrics=BY_CPU)], "web"),
        "with one": ([workload("web", CPU), autoscaler(metrics=BY_CPU)], ""),
    },
    "reset-replicas": {
        "replicas": ([workload("web", CPU, replicas=1), autoscaler(3)], "sets web back to replicas: 1"),
        "none": ([workload("web", CPU), autoscaler(3)], ""),
    },
    "preempting-scale-up": {
        "a priority": ([app("web", CPU, pod=CRITICAL), autoscaler(), app("db")], "lower priority: db."),
        "none": ([app("web", CPU), autoscaler(), app("db")], ""),
    },
    "host-port": {
        "for clients": ([bare_pod("web", ports(80, hostPort=80))], "The host ports of web"),
        "of an agent": ([bare_pod("web", ports(9100, hostPort=9100))], ""),
    },
    "missing-claim": {
        "missing": ([bare_pod(**mounts("files"))], "PersistentVolumeClaim/files exists"),
        "there": ([bare_pod(**mounts("files")), claim("files")], ""),
    },
    "tiny-limit": {
        "0 evicts for the disk": ([limits(ephemeral_storage="0")], "web"),
        "bytes of memory": ([limits(memory="512")], "web"),
        "0 is no limit for memory": ([limits(memory="0")], ""),
        "enough": ([limits(memory="8Mi")], ""),
    },
    "large-empty-dir": {
        "no request": ([scratch("0")], "No disk fills up"),
        "a request": ([scratch("40Gi")], ""),
        "in memory": ([scratch("0", "Memory")], ""),
    },
    "wide-selector": {
        "another program": ([app("web", ports(80)), bare_pod("agent", app="web")], "declare no port"),
        "the same program": ([app("web", ports(80)), bare_pod("other", {"image": "web:2"}, app="web")], ""),
    },
    "registry-cycle": {
        "its own image": ([app("hub", {"image": "hub.example.com/registry:2"}), HUB], "may never start again"),
        "another image": ([app("hub"), app("web", {"image": "hub.example.com/web:1"}), HUB], ""),
        "its database": (
            [app("hub", env(DB_HOST="db")), app("db", {"image": "hub.default.svc/db:1"})],
            "web.yaml:5: db needs its image from the registry hub, which needs db",
        ),
    },
    "vital-webhook": {
        "everything": (guard("*"), "nobody can write nodes, kube-node-lease/leases and 2 more, so"),
        "nodes are in no namespace": (guard("*", namespaceSelector=CHECKED), "nobody can write nodes, so"),
        "ConfigMaps": (guard("configmaps"), "nobody can write kube-system/configmaps, so"),
        "it is ignored": (guard("*", failurePolicy="Ignore"), ""),
        "only labelled objects": (guard("*", objectSelector=CHECKED), ""),
        "the bindings of its own pods": (guard("pods/binding", "kube-system"), "cannot be scheduled"),
        "the bindings of kube-system": (guard("pods/binding", "default"), "network plugin"),
        "the pods of kube-system": (guard("pods", "default"), "network plugin"),
        "other pods": (guard("pods", "default", "kube-system"), ""),
        "exec": (guard("pods/exec", "other"), ""),
    },
}
"""By rule: the objects, and words of the note; no words if there must be none."""


@pytest.mark.parametrize(("rule", "case"), [(rule, case) for rule, cases in CASES.items() for case in cases])
def test_rule(rule: str, case: str) -> None:
    """A rule finds its case, and nothing in a similar one."""
    objects, words = CASES[rule][case]

    found = noted(rule, *objects)

    assert words in found if words else not found


@pytest.mark.parametrize(("keys", "warned"), [(["pool", "gpu"], True), (["pool", "CriticalAddonsOnly"], False)])
def test_dns_needs_a_node_that_it_tolerates(keys: list[str], warned: bool) -> None:
    """One node for add-ons is enough."""
    nodes = (node(key.lower(), taints=[{"key": key, "effect": "NoSchedule"}]) for key in keys)

    assert ("DNS" in noted("tainted-nodes", app(), nodes=as_text(*nodes))) == warned


def test_an_idle_namesake_gets_its_namespace() -> None:
    """The screen does not say of one name that it has one replica and that it has none."""
    idle = with_metadata(workload("web", replicas=0), namespace="dev")

    assert "dev/web (0 replicas)" in drill_cells("container-crash", app("web"), idle).said
