"""The assumptions of a verdict, which also list parts of a manifest that the model ignores."""

import pytest
from support.kubernetes import builder
from support.kubernetes.clusters import config_map, deployment, disruption_budget, job, pod, small_system


def assumptions(*documents, second=()):
    """Return the assumptions that are printed with a verdict about these manifests."""
    return "\n".join(small_system(*documents, second=second, properties=()).assumptions)


@pytest.mark.slow
def test_a_budget_that_changes_later_is_named():
    """If a later manifest changes a budget, an assumption says that the model uses only one version."""
    first, later = disruption_budget("maxUnavailable: 1"), disruption_budget("maxUnavailable: 0")

    assert "PodDisruptionBudget/web changes in a later manifest" in assumptions(deployment(1), first, second=[later])
    assert "changes in a later manifest" not in assumptions(deployment(1), first, second=[first])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "says"),
    [
        ("initContainers: [{name: i, image: i}]", "init containers take no time"),
        (
            "initContainers: [{name: i, image: i, restartPolicy: Always}]",
            "all sidecars exit and restart together",
        ),
    ],
)
def test_what_has_no_effect_is_named(spec, says):
    """Fields that the model simplifies are listed with their object and place."""
    assert says in assumptions(deployment(1, spec=spec))
    assert says not in assumptions(deployment(1))


@pytest.mark.parametrize(
    ("kind", "says"), [("ClusterIP", "while a pod on any one node answers"), ("NodePort", "is ignored")]
)
def test_local_traffic(kind, says):
    """What a check makes of internalTrafficPolicy Local is an assumption."""
    spec = f"{{type: {kind}, internalTrafficPolicy: Local, selector: {{app: web}}, ports: [{{port: 80}}]}}"

    assert says in assumptions(deployment(1), f"{{apiVersion: v1, kind: Service, metadata: {{name: s}}, spec: {spec}}}")


@pytest.mark.slow
def test_what_scores_rest_on_is_named():
    """The first assumption says whether scores decide, and for which size of nodes they were computed."""
    by_score = small_system(deployment(1), scheduler="highest-score", properties=()).assumptions

    assert "the scheduler may choose any node on which a pod fits" in assumptions(deployment(1))
    assert by_score[0] == (
        "the scheduler chooses a node with the highest score (default profile, images on every node, nodes of 4 cores "
        "and 8 GiB without other pods)"
    )
    assert not any("the scheduler may choose any node on which a pod fits" in line for line in by_score)


HOSTS = "topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "said"),
    [
        (f"affinity: {{podAntiAffinity: {{{PREFERRED}: [{{weight: 1, podAffinityTerm: {{{HOSTS}}}}}]}}}}", True),
        (f"affinity: {{podAffinity: {{{PREFERRED}: [{{weight: 1, podAffinityTerm: {{{HOSTS}}}}}]}}}}", True),
        (f"affinity: {{nodeAffinity: {{{PREFERRED}: [{{weight: 1, preference: {{}}}}]}}}}", True),
        (f"topologySpreadConstraints: [{{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, {HOSTS}}}]", True),
        (f"topologySpreadConstraints: [{{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, {HOSTS}}}]", False),
        ("nodeSelector: {}", False),
    ],
)
def test_preferences_without_effect_are_named(spec, said):
    """Without scores, an assumption says that preferences have no effect, and which option changes this."""
    line = "are ignored. To apply them, add --set scheduler=highest-score."
    by_score = small_system(deployment(1, spec=spec), scheduler="highest-score", properties=()).assumptions

    assert (line in assumptions(deployment(1, spec=spec))) is said
    assert line not in "\n".join(by_score)


LIVENESS = "livenessProbe: {httpGet: {path: /, port: 80}}"
FROM_SETTINGS = "env: [{name: PORT, valueFrom: {configMapKeyRef: {name: settings, key: PORT}}}]"


@pytest.mark.parametrize(
    ("container", "first", "later", "said"),
    [
        (f"{LIVENESS}, env: [{{name: PORT, value: '81'}}]", "80", "80", True),
        (f"{LIVENESS}, {FROM_SETTINGS}", "80", "81", True),
        (f"{LIVENESS}, {FROM_SETTINGS}", "80", "80", False),
        (LIVENESS, "80", "81", False),
    ],
)
def test_a_liveness_probe_where_nothing_listens_is_named(container, first, later, said):
    """An assumption names a liveness probe on a port where nothing listens, which lets the pod of a Job run on."""
    lines = assumptions(
        builder.as_yaml(builder.job("pi", builder.flow(container))),
        config_map(PORT=first),
        second=[config_map(PORT=later)],
    )

    assert ("The livenessProbe of Job/pi (web.yaml:2) is assumed to succeed" in lines) is said


@pytest.mark.parametrize(
    ("container", "said"),
    [
        ("ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 81}}", True),
        ("ports: [{containerPort: 81}], readinessProbe: {tcpSocket: {port: 81}}", False),
        ("readinessProbe: {tcpSocket: {port: 81}}", False),
    ],
    ids=["another port is declared", "the port is declared", "none is declared"],
)
def test_a_probe_on_an_undeclared_port_is_named(container, said):
    """An assumption names the port of a probe that no container declares, because it may be a mistake."""
    lines = assumptions(deployment(1, container=container))

    assert ("is assumed to listen on port 81, which its probes use" in lines) is said


@pytest.mark.slow
def test_what_is_not_known_of_jobs_is_named():
    """Assumptions say when Jobs start, how long they take, and how they fail."""
    policy = "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]}"

    assert "fails only through a fault" in assumptions(job())
    assert "start when the check begins" in assumptions(pod("restartPolicy: Never"))
    assert "start when the check begins" not in assumptions(pod())
    assert "any exit code that podFailurePolicy mentions" in assumptions(job(policy))
