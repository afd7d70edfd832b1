"""Pod specs: the fields that the scheduler and the kubelet use."""

import pytest
from support.harness.notices import texts
from support.kubernetes.builder import read, with_metadata, workload

from clusterproof.models.kubernetes.api import (
    LabelSelector,
    NodeSelectorTerm,
    PodAffinityTerm,
    PodSpec,
    PreferredSchedulingTerm,
    Requirement,
    Taint,
    Toleration,
    TopologySpreadConstraint,
    WeightedPodAffinityTerm,
)
from clusterproof.models.kubernetes.decisions.tolerations import tolerates_taint
from clusterproof.models.kubernetes.manifests import ManifestError


@pytest.fixture
def pod_of(load, deployment):
    """Load a Deployment with these lines in its pod spec, and return the pod spec."""
    return lambda lines: load(deployment(pod=lines)).deployments[0].template.spec


def test_a_pod_has_the_documented_defaults(pod_of):
    """A pod has the documented restart policy and grace period, and everything else is empty.

    Source: SetDefaults_PodSpec
    """
    spec = pod_of("")

    assert spec == PodSpec(containers=spec.containers, restart_policy="Always", termination_grace_period_seconds=30)


def test_scheduling_constraints_are_read(pod_of):
    """Affinity, tolerations, spread constraints and the other inputs of the scheduler's filters are read."""
    spec = pod_of(
        """
        nodeSelector: {disk: ssd}
        nodeName: n1
        hostNetwork: true
        priorityClassName: system-node-critical
        overhead: {cpu: 10m}
        terminationGracePeriodSeconds: 0
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
              - matchExpressions: [{key: cores, operator: Gt, values: ["3"]}]
                matchFields: [{key: metadata.name, operator: In, values: [n1]}]
          podAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: zone, labelSelector: {}, namespaceSelector: {}, matchLabelKeys: [pod-template-hash]}
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
              namespaces: [a]
        tolerations:
        - {key: a, value: b, effect: NoSchedule}
        - {operator: Exists, effect: NoExecute, tolerationSeconds: -1}
        topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, minDomains: 2, nodeTaintsPolicy: Honor}
        """
    )

    assert (spec.node_selector, spec.node_name, spec.host_network) == ({"disk": "ssd"}, "n1", True)
    assert (spec.priority, spec.overhead, spec.termination_grace_period_seconds) == (2000001000, {"cpu": 10}, 0)
    assert spec.required_node_affinity == (
        NodeSelectorTerm(
            match_expressions=(Requirement(key="cores", operator="Gt", values=("3",)),),
            match_fields=(Requirement(key="metadata.name", operator="In", values=("n1",)),),
        ),
    )
    assert spec.required_pod_affinity == (
        PodAffinityTerm(
            topology_key="zone",
            label_selector=LabelSelector(),
            namespace_selector=LabelSelector(),
            match_label_keys=("pod-template-hash",),
        ),
    )
    assert spec.required_pod_anti_affinity == (
        PodAffinityTerm(
            topology_key="kubernetes.io/hostname",
            label_selector=LabelSelector(match_expressions=(Requirement(key="app", operator="In", values=("web",)),)),
            namespaces=("a",),
        ),
    )
    assert spec.tolerations == (
        Toleration(key="a", value="b", effect="NoSchedule"),
        Toleration(operator="Exists", effect="NoExecute", toleration_seconds=-1),
    )
    assert spec.topology_spread_constraints == (
        TopologySpreadConstraint(max_skew=1, topology_key="zone", min_domains=2, node_taints_policy="Honor"),
    )


def test_config_maps_of_volumes_are_read(pod_of):
    """The ConfigMaps of volumes are read, plain and projected, each once, without optional ones."""
    spec = pod_of(
        """
        volumes:
        - {name: a, configMap: {name: one}}
        - {name: b, projected: {sources: [{configMap: {name: two}}, {configMap: {name: one}}, {secret: {name: s}}]}}
        - {name: c, configMap: {name: three, optional: true}}
        - {name: d, emptyDir: {}}
        """
    )

    assert spec.config_map_volumes == ("one", "two")


def test_sidecars_and_init_containers_are_read(pod_of):
    """An init container with restartPolicy Always is read as a sidecar, and may have probes."""
    spec = pod_of(
        """
        initContainers:
        - {name: migrate, image: m}
        - {name: proxy, image: p, restartPolicy: Always, readinessProbe: {tcpSocket: {port: 1}}}
        """
    )

    assert [(each.name, each.restart_policy) for each in spec.init_containers] == [
        ("migrate", None),
        ("proxy", "Always"),
    ]


TERMS = "requiredDuringSchedulingIgnoredDuringExecution"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
FIELD = "{nodeSelectorTerms: [{matchFields: [{key: name, operator: In, values: [a]}]}]}"
ANYWAY = "{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, topologyKey: a, minDomains: 1}"


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ("restartPolicy: Never", 'restartPolicy: is "Never"; write Always'),
        ("hostNetwork: yes please", "hostNetwork: must be true or false"),
        (
            "hostNetwork: true\ninitContainers: [{name: i, image: i, ports: [{containerPort: 1, hostPort: 2}]}]",
            "initContainers[0].ports: hostPort 2 must equal containerPort with hostNetwork",
        ),
        ("nodeSelector: {a: true}", "must be a string, not a boolean; write it in quotes"),
        ("initContainers: [{name: i, image: i, livenessProbe: {exec: {}}}]", "only sidecars may have one"),
        ("initContainers: [{name: web, image: i}]", '"web" is given twice'),
        ("volumes: [{configMap: {name: a}}]", "volumes[0].name: is missing"),
        ("tolerations: [{value: x}]", "an empty key tolerates every taint only with operator Exists"),
        ("tolerations: [{key: a, operator: Exists, value: x}]", "operator Exists takes no value"),
        (
            "tolerations: [{key: a, operator: Exists, tolerationSeconds: 3}]",
            "tolerationSeconds needs effect: NoExecute",
        ),
        ("tolerations: [{key: a, effect: NoExec}]", "did you mean NoExecute?"),
        ("topologySpreadConstraints: [{topologyKey: a, maxSkew: 1}]", "whenUnsatisfiable: is missing"),
        ("topologySpreadConstraints: [{whenUnsatisfiable: ScheduleAnyway, topologyKey: a}]", "maxSkew: is missing"),
        (f"topologySpreadConstraints: [{ANYWAY}]", "minDomains: needs whenUnsatisfiable: DoNotSchedule"),
        (f"affinity: {{podAntiAffinity: {{{TERMS}: [{{}}]}}}}", "topologyKey: is missing"),
        (f"affinity: {{nodeAffinity: {{{TERMS}: {{}}}}}}", "nodeSelectorTerms: needs at least one term"),
        (
            f"affinity: {{nodeAffinity: {{{TERMS}: {{nodeSelectorTerms: [{{matchExpressions: [{{key: a}}]}}]}}}}}}",
            "operator: is missing; write one of In, NotIn, Exists, DoesNotExist, Gt, Lt",
        ),
        (f"affinity: {{nodeAffinity: {{{TERMS}: {FIELD}}}}}", "only metadata.name with one value is supported"),
        (f"affinity: {{podAntiAffinity: {{{PREFERRED}: [{{weight: 1}}]}}}}", "topologyKey: is missing"),
        (f"affinity: {{podAffinity: {{{PREFERRED}: [{{topologyKey: a}}]}}}}", "weight: is missing; write a number"),
        (
            f"affinity: {{nodeAffinity: {{{PREFERRED}: [{{weight: 101}}]}}}}",
            "weight: is 101; write a number between 1 and 100",
        ),
        (
            f"affinity: {{nodeAffinity: {{{PREFERRED}: [{{weight: 0}}]}}}}",
            "weight: is 0; write a number between 1 and 100",
        ),
    ],
)
def test_mistakes_in_a_pod_are_refused(refusal, deployment, lines, message):
    """A pod template that the API server would refuse is refused with what to write instead."""
    assert message in refusal(deployment(pod=lines))


@pytest.mark.parametrize("value", ["x", "2.5", ""])
def test_gt_without_an_integer_matches_no_node(load, deployment, value):
    """The API server stores the expression, and the scheduler cannot parse it."""
    expression = f"{{key: a, operator: Gt, values: ['{value}']}}"
    lines = f"affinity: {{nodeAffinity: {{{TERMS}: {{nodeSelectorTerms: [{{matchExpressions: [{expression}]}}]}}}}}}"

    assert load(deployment(pod=lines)).warnings[0].endswith("so this term matches no node; write an integer.")


def test_unknown_priority_classes_are_noted(load, deployment):
    """A pod with an unknown priority class has its own priority or 0, and the class is listed as an assumption."""
    manifests = load(deployment(pod="priorityClassName: high\npriority: 7"))

    assert manifests.deployments[0].template.spec.priority == 7
    assert "PriorityClass/high is not in the manifests" in texts(manifests.not_modelled)[0]


def test_preferences_are_read(pod_of):
    """Preferred terms of all three affinities are read with their weights."""
    spec = pod_of(
        """
        affinity:
          nodeAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 1, preference: {matchExpressions: [{key: disk, operator: In, values: [ssd]}]}}
            - {weight: 100, preference: {matchFields: [{key: metadata.name, operator: NotIn, values: [n1]}]}}
          podAffinity:
            requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]
            preferredDuringSchedulingIgnoredDuringExecution: [{weight: 2, podAffinityTerm: {topologyKey: zone}}]
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 3
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app: web}}
                mismatchLabelKeys: [pod-template-hash]
        """
    )

    ssd = Requirement(key="disk", operator="In", values=("ssd",))
    not_n1 = Requirement(key="metadata.name", operator="NotIn", values=("n1",))
    assert spec.required_node_affinity is None
    assert spec.preferred_node_affinity == (
        PreferredSchedulingTerm(weight=1, preference=NodeSelectorTerm(match_expressions=(ssd,))),
        PreferredSchedulingTerm(weight=100, preference=NodeSelectorTerm(match_fields=(not_n1,))),
    )
    assert spec.required_pod_affinity == (PodAffinityTerm(topology_key="zone"),)
    assert spec.preferred_pod_affinity == (
        WeightedPodAffinityTerm(weight=2, pod_affinity_term=PodAffinityTerm(topology_key="zone")),
    )
    web = PodAffinityTerm(
        topology_key="kubernetes.io/hostname",
        label_selector=LabelSelector(match_labels={"app": "web"}),
        mismatch_label_keys=("pod-template-hash",),
    )
    assert spec.preferred_pod_anti_affinity == (WeightedPodAffinityTerm(weight=3, pod_affinity_term=web),)


def test_a_bare_pod_may_choose_its_restart_policy(load):
    """A bare pod may have restartPolicy Never."""
    (pod,) = load(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: once, namespace: jobs}
        spec: {restartPolicy: Never, containers: [{name: a, image: b}]}
        """
    ).pods

    assert (pod.metadata.namespace, pod.spec.restart_policy) == ("jobs", "Never")


def test_ports_on_the_host_network_are_host_ports(load, deployment):
    """On the host network, the ports of a pod are also host ports.

    Source: pkg/apis/core/v1/defaults.go, defaultHostNetworkPorts
    """
    ports = "ports: [{containerPort: 80}]"
    taken = [
        load(deployment(pod=f"hostNetwork: {word}", container=ports)).deployments[0].template.spec.containers[0].ports
        for word in ("true", "false")
    ]

    assert [[port.host_port for port in each] for each in taken] == [[80], [0]]


def test_restart_policies_of_single_containers_are_noted(load, deployment):
    """Restart policies of single containers are listed as not modelled."""
    manifests = load(deployment(container="restartPolicy: Never"))

    assert manifests.deployments[0].template.spec.containers[0].restart_policy is None
    assert "containers[0].restartPolicy is not modelled" in texts(manifests.not_modelled)[0]


@pytest.mark.parametrize(
    "field", ["activeDeadlineSeconds: 5", "ephemeralContainers: [{name: debug, image: debug}]", "os: {name: Linux}"]
)
def test_a_certain_refusal_is_no_assumption(pod_of, field: str) -> None:
    """Every API server refuses a Deployment with one of these fields, so no proof may assume that its pods start."""
    with pytest.raises(ManifestError, match=field.partition(":")[0]):
        pod_of(field)


def test_only_a_stored_toleration_may_compare_numbers():
    """A manifest is refused with the name of the feature gate, and a dump shows that the gate is on."""
    web = workload(pod={"tolerations": [{"key": "level", "operator": "Gt", "value": "5"}]})
    with pytest.raises(ManifestError, match="TaintTolerationComparisonOperators"):
        read(web)

    (toleration,) = read(with_metadata(web, uid="1")).deployments[0].template.spec.tolerations
    taints = (Taint(key="level", value=each, effect="NoSchedule") for each in ("10", "5", "06", "high"))
    assert [each.value for each in taints if tolerates_taint(toleration, each)] == ["10"]
