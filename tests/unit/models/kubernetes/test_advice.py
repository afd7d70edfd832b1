"""Advice works: who changes the manifests exactly as an explanation says gets no finding any more."""

from typing import Any

import pytest
from attrs import field, frozen
from support.kubernetes.clusters import (
    CPU,
    USED,
    WORKER,
    autoscaler,
    claim,
    cron_job,
    daemon_set,
    deployment,
    disruption_budget,
    job,
    pod,
    quota,
    service,
    small_system,
    webhook,
)

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow

PROPERTIES = ("service-available", "replicas-converge", "drain-terminates")


@frozen
class Advice:
    """manifests: as a team has them. text: the proposed fix, or its parts. changed: the manifests with it.

    setting: the cluster, the faults and the properties to check; applied_again: whether somebody may apply them twice.
    """

    manifests: tuple[str, ...]
    text: str | tuple[str, ...]
    changed: tuple[str, ...]
    setting: dict[str, Any] = field(factory=dict)


LOST = {"faults": {"crash-node": 1}}
CRASH = {"faults": {"crash-container": 1}}
ROLLOUT = {"rollouts": 1, "actions": {"rollout": 1}, "workers": 1}
DRAIN = {"drains": [WORKER], "actions": {"drain": 1}}

PROBE = "readinessProbe: {tcpSocket: {port: 80}}"
ADD_PROBE = f"{PROBE}}}]."
TWICE, TWO_PODS = "only if two pods can safely run side by side.", ("Run two pods.", "The patch is spec.replicas: 2")
ROLLING = "The patch is spec.strategy.rollingUpdate: {maxSurge: %d, maxUnavailable: %d}."
START_FIRST = (
    "Start the new pod first: set maxSurge to 1 and maxUnavailable to 0. "
    "Make this change only if old and new pods can safely run side by side."
)
STOP_FIRST = "Stop an old pod before a new pod starts: set maxSurge to 0 and maxUnavailable to 1. " + ROLLING % (0, 1)
NAME_TAINTS = "with the tolerations that the pods need. The pods can then no", "spec.template.spec.tolerations: []."

SPREAD = (
    "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, "
    "labelSelector: {matchLabels: {app: web}}, nodeTaintsPolicy: Honor, matchLabelKeys: [pod-template-hash]}]"
)
COUNTS_ALL_NODES = SPREAD.replace(", nodeTaintsPolicy: Honor", "")
MANY_PLACES = SPREAD.replace("maxSkew: 1", "maxSkew: 1, minDomains: 4")
APART = (
    "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
    "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
)

RECREATE = "{type: Recreate}"
IN_PLACE = "{rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}"
NOT_HERE = "{key: kubernetes.io/metadata.name, operator: NotIn, values: [default]}"
PORT = "ports: [{containerPort: 8080}]"
PROXY = "containers: [{name: main, image: m}, {name: proxy, image: p, ports: [{containerPort: 15090}]}]"

ADVICE = {
    "one pod that crashes": Advice(
        (deployment(1), service()),
        (TWICE, *TWO_PODS),
        (deployment(2), service()),
        CRASH,
    ),
    "two pods that crash": Advice(
        (deployment(2), service()),
        "Run 3 pods. The patch is spec.replicas: 3.",
        (deployment(3), service()),
        {"faults": {"crash-container": 2}, "workers": 1},
    ),
    "a Pod without a Deployment": Advice(
        (pod(), service()),
        "Replace this pod with a Deployment. Give it two replicas only if",
        (deployment(2), service()),
        CRASH,
    ),
    "a rollout without a probe": Advice(
        (deployment(1, strategy="{}"), service()),
        ("only if the pods listen on port 80.", ADD_PROBE),
        (deployment(1, strategy="{}", container=PROBE), service()),
        ROLLOUT,
    ),
    "a rollout that stops the old pod first": Advice(
        (deployment(2, strategy=RECREATE, container=PROBE), service()),
        f"{START_FIRST} The patch is spec.strategy: "
        "{type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}.",
        (deployment(2, strategy="{type: RollingUpdate}", container=PROBE), service()),
        ROLLOUT,
    ),
    "a rollout that never starts a pod too many": Advice(
        (deployment(1, strategy=IN_PLACE, container=PROBE), service()),
        f"{START_FIRST} {ROLLING % (1, 0)}",
        (deployment(1, strategy="{rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}", container=PROBE), service()),
        ROLLOUT,
    ),
    "a volume that the new pod cannot have": Advice(
        (claim(), deployment(strategy="{}", spec=USED, container=PROBE)),
        "then use the strategy Recreate without rollingUpdate. The API server may reject a direct switch, "
        "and only Recreate waits for the old pod. web will be down during each rollout, and will stay "
        "down if a rollout fails. The patch is spec.strategy.rollingUpdate: {maxSurge: 0, maxUnavailable: 1} in the "
        "first step, and then spec.strategy: {type: Recreate, rollingUpdate: null}.",
        (claim(), deployment(strategy=RECREATE, spec=USED, container=PROBE)),
        {**ROLLOUT, "workers": 2},
    ),
    "a drain that takes the only pod": Advice(
        (deployment(1, container=PROBE), service()),
        (*TWO_PODS, "for PodDisruptionBudget/web is spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}."),
        (deployment(2, container=PROBE), service(), disruption_budget("maxUnavailable: 1")),
        DRAIN,
    ),
    "a budget that keeps all pods": Advice(
        (deployment(2, container=PROBE), service(), disruption_budget("minAvailable: 2")),
        "The patch is spec: {minAvailable: null, maxUnavailable: 1}.",
        (deployment(2, container=PROBE), service(), disruption_budget("maxUnavailable: 1")),
        DRAIN,
    ),
    "a quota for fewer pods": Advice(
        (quota("pods: 1"), deployment(2)),
        "Set pods to 2 or more in spec.hard",
        (quota("pods: 2"), deployment(2)),
    ),
    "a quota without room for a rollout": Advice(
        (quota("pods: 2"), deployment(2, container=PROBE), service()),
        f"Alternatively, s{STOP_FIRST[1:]}",
        (quota("pods: 2"), deployment(2, strategy=IN_PLACE, container=PROBE), service()),
        ROLLOUT,
    ),
    "a quota of something that is not requested": Advice(
        (quota("requests.cpu: 1"), deployment()),
        "Add the missing requests or limits to the containers, or set defaults with a LimitRange.",
        (quota("requests.cpu: 1"), deployment(container=CPU)),
    ),
    "a webhook that refuses its own pods": Advice(
        (webhook(), deployment(), service()),
        ("Exclude the webhook's own namespace", NOT_HERE),
        (webhook(f"namespaceSelector: {{matchExpressions: [{NOT_HERE}]}}"), deployment(), service()),
        {**LOST, "properties": ["replicas-converge"]},
    ),
    "a rollout of pods that keep apart": Advice(
        (deployment(2, container=PROBE, spec=APART), service()),
        STOP_FIRST,
        (deployment(2, strategy=IN_PLACE, container=PROBE, spec=APART), service()),
        {**ROLLOUT, "workers": 2},
    ),
    "a port of the host": Advice(
        (deployment(2, container="ports: [{containerPort: 80, hostPort: 80}]"),),
        "Add nodes, or remove spec.template.spec.containers[].ports[].hostPort if",
        (deployment(2, container="ports: [{containerPort: 80}]"),),
        {"workers": 1},
    ),
    "a label that no node has": Advice(
        (deployment(spec="nodeSelector: {pool: web}"),),
        "Remove spec.template.spec.nodeSelector, or label a node with pool=web",
        (deployment(),),
    ),
    "a wrong selector": Advice(
        (deployment(), service().replace("app: web", "app: wep")),
        "Set spec.selector to {app: web}",
        (deployment(), service()),
    ),
    "a wrong port": Advice(
        (deployment(container=PORT), service().replace("port: 80,", "port: 80, targetPort: http,")),
        "Set the targetPort of port 80 to 8080.",
        (deployment(container=PORT), service().replace("port: 80,", "port: 80, targetPort: 8080,")),
    ),
    "a Deployment that stays paused": Advice((deployment(more="paused: true"),), "Remove spec.paused", (deployment(),)),
    "two budgets": Advice(
        (deployment(2, container=PROBE), disruption_budget(), disruption_budget().replace("name: web", "name: second")),
        "Delete PodDisruptionBudget/second. Keep PodDisruptionBudget/web,",
        (deployment(2, container=PROBE), disruption_budget()),
        DRAIN,
    ),
    "a Job with a proxy": Advice(
        (job(pod=f"restartPolicy: Never, {PROXY}"),),
        "Make proxy a sidecar, which is an init container with restartPolicy: Always.",
        (job(pod="restartPolicy: Never, initContainers: [{name: proxy, image: p, restartPolicy: Always}]"),),
        {"properties": ["jobs-finish"]},
    ),
    "a probe of a port without a number": Advice(
        (deployment(container=PROBE.replace("80", "http")), service()),
        "Point the readinessProbe at the port on which the container listens",
        (deployment(container=PROBE), service()),
    ),
    "a probe of another port than that in PORT": Advice(
        (deployment(container=f"env: [{{name: PORT, value: '8080'}}], {PROBE}"),),
        "Point the readinessProbe at port 8080",
        (deployment(container=f"env: [{{name: PORT, value: '8080'}}], {PROBE}".replace("port: 80", "port: 8080")),),
    ),
    "a deadline that is too short": Advice(
        (deployment(more="progressDeadlineSeconds: 20", container=PROBE),),
        "Set spec.progressDeadlineSeconds to twice the time that a pod needs to become ready.",
        (deployment(more="progressDeadlineSeconds: 60", container=PROBE),),
        {**ROLLOUT, "startup_seconds": 30, "properties": ["rollouts-meet-their-deadline"]},
    ),
    "a manifest that undoes what the autoscaler did": Advice(
        (deployment(container=CPU), autoscaler(2)),
        "Remove spec.replicas with kubectl apply edit-last-applied deployment/web, and then from this file.",
        (deployment(container=CPU).replace("  replicas: 1\n", ""), autoscaler(2)),
        {"applied_again": True, "actions": {"apply": 1}, "properties": ["apply-keeps-min-replicas"]},
    ),
    "a pod that stays on a lost worker": Advice(
        (deployment(spec="tolerations: [{operator: Exists}]"),),
        NAME_TAINTS,
        (deployment(spec="tolerations: [{key: dedicated, operator: Exists}]"),),
        LOST,
    ),
    "the rollout of a DaemonSet with a lost worker": Advice(
        (daemon_set(),),
        "Set spec.updateStrategy.rollingUpdate.maxUnavailable to 2 or more. "
        "Once the nodes are back, each rollout stops that many pods at once. "
        "Alternatively, run kubectl delete node kind-worker, but only when the machine is permanently off.",
        (daemon_set(spec="updateStrategy: {rollingUpdate: {maxUnavailable: 2}}"),),
        {**LOST, "rollouts": 1, "actions": {"rollout-daemon-set": 1}},
    ),
    "new pods on a lost worker": Advice(
        (deployment(spec="tolerations: [{operator: Exists, effect: NoSchedule}]"),),
        NAME_TAINTS,
        (deployment(spec="tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]"),),
        LOST,
    ),
    "a worker that reboots": Advice(
        (deployment(1), service()),
        (TWICE, *TWO_PODS, SPREAD),
        (deployment(2, spec=SPREAD), service()),
        {"faults": {"reboot-node": 1}, "properties": ["service-available"]},
    ),
    "a CronJob for a label that no node has": Advice(
        (cron_job(pod="restartPolicy: Never, nodeSelector: {pool: web}"),),
        "Remove spec.jobTemplate.spec.template.spec.nodeSelector, or label a node with pool=web",
        (cron_job(),),
        {"properties": ["jobs-finish"]},
    ),
    "one pod on a lost worker": Advice(
        (deployment(1), service()),
        (TWICE, *TWO_PODS, SPREAD),
        (deployment(2, spec=SPREAD), service()),
        LOST,
    ),
    "all pods on a lost worker": Advice(
        (deployment(2), service()),
        ("Spread the pods over the nodes.", f"The patch is spec.template.spec.{SPREAD}."),
        (deployment(2, spec=SPREAD), service()),
        LOST,
    ),
    "a spread that counts the control plane": Advice(
        (deployment(3, spec=COUNTS_ALL_NODES),),
        "Add nodeTaintsPolicy: Honor",
        (deployment(3, spec=SPREAD),),
    ),
    "a spread over more workers than there are": Advice(
        (deployment(3, spec=MANY_PLACES),),
        "Remove minDomains from spec.template.spec.topologySpreadConstraints, or add nodes.",
        (deployment(3, spec=SPREAD),),
    ),
    "more pods that keep apart than workers": Advice(
        (deployment(3, spec=APART),),
        ("Replace the required podAntiAffinity with a topology spread constraint", SPREAD),
        (deployment(3, spec=SPREAD),),
    ),
}


def checked(
    manifests: tuple[str, ...], setting: dict[str, Any], *, stop_at_first: bool = False
) -> tuple[set[str], set[str]]:
    """Return the refuted properties, and all proposed changes without their place."""
    asked = {"workers": 2, "properties": PROPERTIES, "startup_seconds": 10, **setting}
    if asked.pop("applied_again", False):
        asked["second"] = manifests
    properties = check_system(small_system(*manifests, **asked), stop_at_first=stop_at_first).properties
    reasons = [trace.why for one in properties for trace in one.traces if trace.why]
    changes = {line.partition(": ")[2].partition(": ")[2] for why in reasons for line in why.change}
    assert stop_at_first or all(one.verdict is not Verdict.UNDETERMINED for one in properties)
    return {one.name for one in properties if one.verdict is Verdict.REFUTED}, changes


@pytest.mark.parametrize("case", ADVICE.values(), ids=ADVICE)
def test_who_follows_the_advice_has_no_finding(case: Advice) -> None:
    """A finding proposes this change, and with it all that was checked is proved."""
    refuted, changes = checked(case.manifests, case.setting, stop_at_first=True)

    assert refuted
    parts = [case.text] if isinstance(case.text, str) else case.text
    assert any(all(part in each for part in parts) for each in changes)
    assert checked(case.changed, case.setting) == (set(), set())
