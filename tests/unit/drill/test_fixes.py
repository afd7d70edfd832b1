"""Each kind of change, with a manifest that it helps, and one for which it is not proposed."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

import attrs
import pytest
import yaml
from support.kubernetes.drills import drilled

from clusterproof.checker.drill.fixes.rules import FIX_RULES, RULES_BY_NAME, applied
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.drill.plan.shape import shape_of
from clusterproof.checker.drill.report.story import action_text, diagnosis_of
from clusterproof.models.kubernetes.api import Topology
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.setup.workloads import full_name

PROBE = "readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 5}"
LATE_PROBE = "readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 180}"
APART = (
    "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
    "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}, "
)
TOGETHER = (
    "affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: "
    "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}}]}}, "
)
SPREAD = (
    "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, "
    "labelSelector: {matchLabels: {app: web}}}], "
)
LEAVES_EARLY = (
    "tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}], "
)
ONE_WORKER = "nodeSelector: {kubernetes.io/hostname: worker-1}, "
SSD = ("disk", "ssd")
HOST_PATH = "volumes: [{name: data, hostPath: {path: /data}}], "
TOLERANT = "tolerations: [{operator: Exists}], "
RECREATE = "strategy: {type: Recreate}"
ALL_AT_ONCE = "strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}}"

DATA = (
    "volumeClaimTemplates: [{metadata: {name: data}, "
    "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]"
)

WORKLOAD = """\
apiVersion: apps/v1
kind: {kind}
metadata: {{name: web}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: web}}}}
  {more}
  template:
    metadata: {{labels: {{app: web}}}}
    spec: {{{spec}containers: [{{name: web, image: {image}, ports: [{{containerPort: 80}}], {probe}}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}
"""
BUDGET = """\
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{name: web}}
spec: {{selector: {{matchLabels: {{app: web}}}}, {}}}
"""

OWN_WEBHOOK = """\
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: policy}
webhooks:
- name: pods.policy.example.com
  clientConfig: {service: {name: web, namespace: default, port: 80}}
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]
  namespaceSelector: {matchExpressions: [{key: unchecked, operator: DoesNotExist}]}
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
"""
FULL_QUOTA = "\n---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {pods: 1}}}"
SECOND_BUDGET = BUDGET.format("maxUnavailable: 1").replace("name: web", "name: second")


def web(
    replicas: int = 2,
    *,
    kind: str = "Deployment",
    probe: str = PROBE,
    spec: str = "",
    more: str = "",
    image: str = "web",
    budget: str = "",
) -> str:
    """Return the manifests of a workload with a Service, and with a budget if one is given."""
    made = WORKLOAD.format(kind=kind, replicas=replicas, probe=probe, spec=spec, more=more, image=image)
    return made + (BUDGET.format(budget) if budget else "")


def on_nodes(*expressions: dict[str, Any]) -> str:
    """Return the affinity of pods that need nodes with some labels."""
    terms = {"nodeSelectorTerms": [{"matchExpressions": list(expressions)}]}
    affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}
    return f"affinity: {json.dumps(affinity)}, "


def in_zones(workers: int) -> Topology:
    """Return a managed cluster; four workers or more are in two zones."""
    topology = managed_topology(workers)
    if workers < 4:
        return topology
    nodes = (
        attrs.evolve(node, labels={**node.labels, ZONE: f"zone-{number % 2}"})
        for number, node in enumerate(topology.nodes)
    )
    return attrs.evolve(topology, nodes=tuple(nodes))


def fixes_for(text: str, events: tuple[str, ...], workers: int | Topology) -> dict[str, ProposedFix]:
    """Return the changes that are proposed for some events, by their kind."""
    [application] = applications(load_document_texts([("web.yaml", text)], None), twice=["all"])
    topology = in_zones(workers) if isinstance(workers, int) else workers
    found = drilled(application, topology, events)
    return {each.rule: each for each in (*found.questions, *found.fixes)}


QUORUM = web(4, kind="StatefulSet", more="podManagementPolicy: Parallel", image="etcd", budget="minAvailable: 3")

HELPED = {
    "own-webhook": (web(1, more=RECREATE) + OWN_WEBHOOK, ("rollout",), 2),
    "readiness-probe": (web(probe=""), ("bad-release",), 2),
    "rolling-update": (web(more=RECREATE), ("rollout",), 2),
    "rolling-update-with-probe": (web(more=RECREATE, probe=""), ("bad-release",), 2),
    "quota": (web(1) + FULL_QUOTA, ("rollout", "worker-lost"), 2),
    "no-surge": (web(spec=APART), ("rollout",), 2),
    "share-workers": (web(3, spec=APART), ("rollout",), 2),
    "nodes-that-count": (web(4, spec=SPREAD, budget="maxUnavailable: 1"), ("upgrade",), 2),
    "one-budget": (web(budget="maxUnavailable: 1") + SECOND_BUDGET, ("upgrade",), 3),
    "budget": (web(budget="minAvailable: 2"), ("upgrade",), 3),
    "second-pod": (web(1), ("container-crash",), 2),
    "spread": (web(spec=TOGETHER), ("worker-reboot",), 3),
    "spread-over-zones": (web(spec=TOGETHER), ("zone-lost",), 4),
    "spread-each-release": (web(spec=TOGETHER + SPREAD), ("worker-lost",), 2),
    "anti-affinity": (QUORUM, ("worker-lost-after-upgrade",), 4),
    "more-nodes": (web(spec=ONE_WORKER), ("worker-lost",), 3),
    "earlier-probe": (web(1, probe=LATE_PROBE, image="redis"), ("container-crash",), 2),
    "leave-lost-nodes": (web(1, image="redis", spec=TOLERANT), ("worker-lost",), 2),
    "leave-lost-nodes-early": (web(1, image="redis"), ("worker-lost",), 2),
}
NOT_HELPED = {
    "own-webhook": (web() + OWN_WEBHOOK.replace("Fail", "Ignore"), ("rollout",), 2),
    "readiness-probe": (web(), ("rollout",), 2),
    "rolling-update": (web(1, more=RECREATE, image="postgres:17"), ("rollout",), 2),
    "rolling-update-with-probe": (web(more=RECREATE), ("rollout",), 2),
    "quota": (web(1) + FULL_QUOTA.replace("1}", "2}"), ("rollout", "worker-lost"), 2),
    "no-surge": (web(1, more=ALL_AT_ONCE), ("rollout",), 2),
    "share-workers": (web(spec=APART), ("rollout",), 2),
    "nodes-that-count": (web(4, spec=SPREAD.replace("maxSkew", "nodeTaintsPolicy: Honor, maxSkew")), ("upgrade",), 2),
    "one-budget": (web(budget="maxUnavailable: 1"), ("upgrade",), 3),
    "budget": (web(1, image="redis"), ("upgrade",), 2),
    "second-pod": (web(1, kind="StatefulSet"), ("container-crash",), 2),
    "spread": (web(1, image="redis"), ("worker-lost",), 3),
    "spread-over-zones": (web(1, image="redis"), ("zone-lost",), 4),
    "spread-each-release": (web(), ("worker-lost",), 3),
    "anti-affinity": (web(spec=TOGETHER), ("worker-lost",), 3),
    "more-nodes": (web(spec=ONE_WORKER + HOST_PATH), ("worker-lost",), 3),
    "earlier-probe": (web(1, image="redis"), ("container-crash",), 2),
    "leave-lost-nodes": (web(1, image="redis"), ("worker-lost",), 2),
    "leave-lost-nodes-early": (web(1, image="redis", spec=LEAVES_EARLY), ("worker-lost",), 2),
}

VERSIONS = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web-{0}}}
spec:
  selector: {{matchLabels: {{app: web, version: {0}}}}}
  template:
    metadata: {{labels: {{app: web, version: {0}}}}}
    spec: {{containers: [{{name: web, image: web, ports: [{{containerPort: 80}}]}}]}}
---
"""
"""One of several Deployments behind the same Service."""


@pytest.mark.skipif(not shutil.which("kustomize"), reason="needs kustomize")
@pytest.mark.parametrize("name", HELPED)
def test_kustomize_makes_what_was_tried(name: str, tmp_path: Path) -> None:
    """The real kustomize turns the manifests and the patches of a fix into the application that was drilled."""
    text = HELPED[name][0]
    [application] = applications(load_document_texts([("web.yaml", text)], None))
    fix, tried = applied(application, RULES_BY_NAME[name], full_name(application.workloads[0]))
    patches = [{"patch": json.dumps(each)} for each in fix.patches]
    (tmp_path / "web.yaml").write_text("\n---\n".join([text, *map(json.dumps, fix.resources)]))
    (tmp_path / "kustomization.yaml").write_text(json.dumps({"resources": ["web.yaml"], "patches": patches}))

    built = subprocess.check_output(["kustomize", "build", tmp_path], text=True)

    assert shape_of(*applications(load_document_texts([("web.yaml", built)], None))) == shape_of(tried)


def test_every_kind_of_change_is_tried() -> None:
    """Each kind has a manifest that it helps and one that it does not; some have tests or scenarios of their own."""
    elsewhere = ("readiness-gate", "more-instances", "no-hook", "parallel-start", "pull-policy", "memory-request")

    assert list(HELPED) == list(NOT_HELPED) == [each.name for each in FIX_RULES if each.name not in elsewhere]


@pytest.mark.parametrize("name", HELPED)
def test_change_is_proposed_where_it_helps(name: str) -> None:
    """A change that ends or clearly shortens an outage is proposed, with its effect."""
    found = fixes_for(*HELPED[name])

    assert name in found
    assert all(effect.after.badness < effect.before.badness for effect in found[name].effects)


@pytest.mark.parametrize("name", NOT_HELPED)
def test_change_is_not_proposed_where_it_does_not_help(name: str) -> None:
    """A change that does not help, or that does not suit the workload, is not proposed."""
    assert name not in fixes_for(*NOT_HELPED[name])


def test_all_workloads_of_a_service_are_changed() -> None:
    """If three workloads share a Service, all of them get the change, because one probe would protect only a third of
    the requests.
    """
    service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}"
    text = "".join(map(VERSIONS.format, ("v1", "v2", "v3"))) + service
    [application] = applications(load_document_texts([("web.yaml", text)], None))
    found = drilled(application, managed_topology(2), ("bad-release",))

    assert [(each.rule, each.workload) for each in found.fixes] == [
        ("readiness-probe", f"Deployment/web-{version}") for version in ("v1", "v2", "v3")
    ]


def test_pods_of_one_worker_keep_their_other_rules() -> None:
    """A required node affinity loses only the expressions that name a worker."""
    here, ssd = ({"key": key, "operator": "In", "values": [value]} for key, value in ((HOSTNAME, "worker-1"), SSD))
    topology = in_zones(3)
    nodes = tuple(attrs.evolve(node, labels={**node.labels, **dict([SSD])}) for node in topology.nodes)
    found = fixes_for(web(spec=on_nodes(here, ssd)), ("worker-lost",), attrs.evolve(topology, nodes=nodes))

    assert found["more-nodes"].shown == yaml.safe_load(f"{{{on_nodes(ssd)}}}")


def test_a_change_removes_only_the_rule_that_pins_pods() -> None:
    """Whoever pastes the change for pods that need one worker keeps the workers that they prefer."""
    here = {"key": "kubernetes.io/hostname", "operator": "In", "values": ["worker-1"]}
    found = fixes_for(web(spec=on_nodes(here)), ("worker-lost",), 3)

    required = {"requiredDuringSchedulingIgnoredDuringExecution": None}
    assert found["more-nodes"].shown == {"affinity": {"nodeAffinity": required}}


def test_pods_that_ask_for_a_rare_label() -> None:
    """Pods that only one worker accepts, because of its label, run on others that get the label."""
    topology = in_zones(3)
    first, *others = topology.nodes
    nodes = (attrs.evolve(first, labels={**first.labels, "gpu": "yes"}), *others)
    found = fixes_for(web(spec="nodeSelector: {gpu: 'yes'}, "), ("worker-lost",), attrs.evolve(topology, nodes=nodes))

    assert found["more-nodes"].what_to_do == "give more workers the label gpu=yes"
    assert not found["more-nodes"].patches


def test_what_never_ends_is_changed_first() -> None:
    """A budget that blocks a drain forever is changed before a second pod is added."""
    found = fixes_for(web(1, budget="minAvailable: 80%"), ("upgrade",), 3)

    assert list(found) == ["budget", "second-pod"]
    assert "needed: 1" in action_text(found["budget"].effects[0].before)


@pytest.mark.parametrize(
    ("budget", "what_to_do"),
    [
        ("minAvailable: 2", "let one pod go at a time, with maxUnavailable instead of minAvailable"),
        ("maxUnavailable: 0", "let one pod go at a time"),
    ],
)
def test_a_budget_that_lets_no_pod_go_is_no_quorum(budget: str, what_to_do: str) -> None:
    """A budget for all pods of a StatefulSet blocks drains, and does not mean that one pod cannot answer alone."""
    found = fixes_for(web(kind="StatefulSet", budget=budget), ("container-crash", "upgrade"), 3)

    assert [(name, each.what_to_do) for name, each in found.items()] == [("budget", what_to_do)]
    assert [effect.event for effect in found["budget"].effects] == ["upgrade"]


JOB = """
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}
"""


@pytest.mark.parametrize("budget", ["", "minAvailable: 2", "maxUnavailable: 1"])
def test_a_budget_leaves_out_the_pods_of_jobs(budget: str) -> None:
    """A budget with maxUnavailable that selects the finished pod of a Job would allow no eviction at all."""
    [application] = applications(load_document_texts([("web.yaml", web(budget=budget) + JOB)], None))

    _, tried = applied(application, RULES_BY_NAME["budget"], "Deployment/web")

    [new] = tried.manifests.pod_disruption_budgets
    assert (new.min_available, new.max_unavailable) == (None, 1)
    assert [(each.key, each.operator) for each in new.selector.match_expressions] == [("job-name", "DoesNotExist")]


def test_no_probe_for_udp() -> None:
    """No TCP probe is proposed for a UDP port, because it would never succeed."""
    text = web(probe="").replace("containerPort: 80", "containerPort: 80, protocol: UDP")
    text = text.replace("port: 80}]}", "port: 80, protocol: UDP}]}")

    assert "readiness-probe" not in fixes_for(text, ("bad-release",), 2)


def test_data_that_a_reboot_would_cost() -> None:
    """The advice to leave a lost node early warns that a store in an emptyDir loses its data in a reboot."""
    text = web(1, image="redis").replace(
        "spec: {containers", "spec: {volumes: [{name: data, emptyDir: {}}], containers"
    )

    assert "cost the data" in fixes_for(text, ("worker-lost",), 2)["leave-lost-nodes-early"].question


def test_keda_gets_the_second_pod() -> None:
    """A second pod for a workload that KEDA scales is a change of its ScaledObject."""
    scaled = (
        "\n---\n{apiVersion: keda.sh/v1, kind: ScaledObject, metadata: {name: s}, spec: {scaleTargetRef: {name: web}}}"
    )

    [patch] = fixes_for(web(1) + scaled, ("container-crash",), 2)["second-pod"].patches

    assert (patch["kind"], patch["spec"]) == ("ScaledObject", {"minReplicaCount": 2})


def test_pods_that_share_a_disk() -> None:
    """If only one node can use a volume, it is said that the second pod never starts."""
    volume = "volumes: [{name: v, persistentVolumeClaim: {claimName: files}}], "
    [application] = applications(load_document_texts([("web.yaml", web(2, spec=volume))], None))
    [row] = drilled(application, in_zones(2), ("rollout",)).rows

    assert row.broken is None
    assert row.lacks is not None
    assert "Multi-Attach error" in diagnosis_of(row.lacks).happened[0]


def test_the_cause_of_a_recreated_deployment() -> None:
    """If a Deployment with the strategy Recreate cannot surge, the cause is that all pods stop at once."""
    port = web(2, more=RECREATE).replace("containerPort: 80", "containerPort: 80, hostPort: 80")

    assert fixes_for(port, ("rollout",), 2)["no-surge"].cause == "A rollout stops all pods at once"


def test_a_second_pod_makes_another_budget_unnecessary() -> None:
    """If a budget keeps the only pod from being drained, a second pod is proposed, and not another budget, too."""
    found = fixes_for(web(1, budget="minAvailable: 1"), ("upgrade",), 2)

    assert [*found] == ["second-pod"]
    assert found["second-pod"].cause == "One pod, which a PodDisruptionBudget does not let go"


def test_a_daemon_set_that_stops_everywhere() -> None:
    """A DaemonSet whose rollout stops all pods at once gets a rollout that goes from node to node."""
    everywhere = "updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}"
    text = web(kind="DaemonSet", more=everywhere).replace("  replicas: 2\n", "")
    found = fixes_for(text, ("bad-release", "rollout"), 3)

    assert [(name, each.what_to_do) for name, each in found.items()] == [
        ("no-surge", "replace the pod of one node at a time")
    ]
    assert {effect.event for effect in found["no-surge"].effects} == {"bad-release", "rollout"}


def test_a_full_quota() -> None:
    """If a quota of CPU has no room for a new pod, the drill says how many it has room for, and mends only rollouts."""
    text = web().replace("image: web,", "image: web, resources: {requests: {cpu: 500m}},")
    quota = "\n---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {requests.cpu: 1}}}"

    effects = fixes_for(text + quota, ("bad-release", "rollout"), 2)["no-surge"].effects

    assert [effect.event for effect in effects] == ["rollout"]
    assert action_text(effects[0].before).endswith("used: requests.cpu=1000m, limited: requests.cpu=1000m")


def test_a_second_pod_in_a_full_quota() -> None:
    """A quota for one pod gets room for two, and for a third one during rollouts."""
    found = fixes_for(web(1) + FULL_QUOTA, ("rollout", "worker-lost"), 2)

    assert [patch["spec"] for patch in found["second-pod"].patches] == [{"replicas": 2}, {"hard": {"pods": 3}}]
    assert found["second-pod"].what_to_do.endswith("and raise ResourceQuota/team for it")


def test_a_quota_that_refuses_pods() -> None:
    """A quota for fewer pods than there are replicas gets room for all, and for one more during rollouts."""
    found = fixes_for(web(3) + FULL_QUOTA, ("rollout", "worker-lost"), 2)

    assert [patch["spec"] for patch in found["quota"].patches] == [{"hard": {"pods": 4}}]


def test_pods_that_stay_missing() -> None:
    """If pods answer but one stays missing after a worker is lost, a change that finds it a place is proposed."""
    found = fixes_for(web(3, spec=SPREAD), ("worker-lost",), 3)

    assert [(name, [effect.before.lacks_pods for effect in each.effects]) for name, each in found.items()] == [
        ("nodes-that-count", [True])
    ]


def test_pods_that_tolerate_everything() -> None:
    """Pods that tolerate every taint stay on a lost worker for good, until they name their taints."""
    found = fixes_for(web(1, image="redis", spec=TOLERANT), ("worker-lost",), 2)
    [effect] = found["leave-lost-nodes"].effects

    assert action_text(effect.before) == "delete its pods on the lost worker, which tolerate that permanently"
    assert effect.after.seconds == 360
    assert "leave-lost-nodes" in fixes_for(web(spec=TOLERANT), ("worker-lost",), 2)  # one of two pods stays missing


@pytest.mark.parametrize(
    ("more", "action"),
    [
        ("", "delete the Node (many clouds do that for you)"),
        (DATA, "bring a worker of that zone back, because its data is there"),
    ],
)
def test_pods_of_a_stateful_set_that_tolerate_everything(more: str, action: str) -> None:
    """Deleting such a pod on a lost worker does not replace it: that takes another Node, or one near its data."""
    text = web(1, kind="StatefulSet", spec=TOLERANT, more=more)
    [application] = applications(load_document_texts([("web.yaml", text)], None))
    [row] = drilled(application, in_zones(4), ("zone-lost",)).rows

    assert action_text(row.outcomes["zone-lost"]) == action


@pytest.mark.parametrize("spec", ["", "tolerations: [{key: arch, operator: Exists}], "])
def test_new_tolerations_do_not_replace_the_others(spec: str) -> None:
    """The report shows only the new tolerations, so it says to keep the others if there are some."""
    fix = fixes_for(web(1, image="redis", spec=spec), ("worker-lost",), 2)["leave-lost-nodes-early"]

    assert ("in front of the other tolerations" in fix.what_to_do) == bool(spec)
