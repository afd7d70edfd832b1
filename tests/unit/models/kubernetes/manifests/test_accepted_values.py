"""Odd values that the API server accepts are read with the meaning that they have in Kubernetes."""

import pytest
from support.kubernetes.texts import load_document_texts

from clusterproof.checker.k8s.cluster.facts.argo_rollouts import ROLLOUTS
from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.decisions.cron_schedule import parse_schedule
from clusterproof.models.kubernetes.manifests.fields import INT32_MAX

SPREAD = "{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}"


@pytest.mark.parametrize(
    ("part", "odd", "plain"),
    [
        ("spec", "replicas: 2.0", "replicas: 2"),
        ("spec", "volumeClaimTemplates: null", "paused: null"),
        ("spec", "strategy: {rollingUpdate: {maxSurge: 05%}}", "strategy: {rollingUpdate: {maxSurge: 5%}}"),
        ("pod", "nodeSelector: {disk: null}", "nodeSelector: {}"),
        ("pod", "terminationGracePeriodSeconds: -5", "terminationGracePeriodSeconds: 1"),
        ("pod", "terminationGracePeriodSeconds: 9000000000", f"terminationGracePeriodSeconds: {INT32_MAX}"),
        ("pod", "volumes: [{name: scratch}]", "volumes: [{name: scratch, emptyDir: {}}]"),
        ("container", "livenessProbe: {exec: null, grpc: {port: 80}}", "livenessProbe: {grpc: {port: 80}}"),
        ("container", "lifecycle: {preStop: {sleep: {}}}", "lifecycle: {preStop: {sleep: {seconds: 0}}}"),
        ("container", "resources: {limits: {memory: '1Gi ', cpu: m}}", "resources: {limits: {memory: 1Gi, cpu: 0}}"),
        ("container", "resources: {limits: {kubernetes.io/x: 500m}}", "resources: {limits: {kubernetes.io/x: 1}}"),
    ],
)
def test_an_odd_value_means_a_plain_one(load, deployment, part, odd, plain):
    """The object is the same as with the value that the API server stores, and there is no warning."""
    manifests = load(deployment(**{part: odd}))

    assert (manifests.deployments, manifests.warnings) == (load(deployment(**{part: plain})).deployments, ())


@pytest.mark.parametrize(
    ("part", "lines", "place", "hint"),
    [
        ("spec", "replica: 3", "6: Deployment/web spec.replica", "; did you mean replicas?"),
        ("spec", "zzz: 3", "6: Deployment/web spec.zzz", "has added it."),
        ("spec", '"a\\nb": 3', '6: Deployment/web spec["a\\nb"]', "has added it."),
        (
            "pod",
            "readinessProbe: {}",
            "template.spec.readinessProbe",
            "at spec.template.spec.containers[0].readinessProbe.",
        ),
        ("pod", "affinity: {podAntiAfinity: {}}", "affinity.podAntiAfinity", "; did you mean podAntiAffinity?"),
        ("container", "resources: {limit: {cpu: 1}}", "containers[0].resources.limit", "; did you mean limits?"),
    ],
)
def test_an_unknown_field_is_dropped_with_a_warning(load, deployment, part, lines, place, hint):
    """The object is read without the field, and the warning has its place and the field that is probably meant."""
    manifests = load(deployment(**{part: lines}))

    [warning] = manifests.warnings
    assert f"{place} is " in warning
    assert warning.endswith(hint)
    assert manifests.deployments == load(deployment()).deployments


@pytest.mark.parametrize(
    ("part", "lines", "matters"),
    [
        ("container", "readynessProbe: {}", True),
        ("pod", "readinessProbe: {}", True),
        ("container", "replicas: 2", True),
        ("container", "workingDri: /", True),
        ("spec", "zzz: 3", False),
    ],
)
def test_unknown_fields_that_kubernetes_would_know_are_told_apart(load, deployment, part, lines, matters):
    """Such a field is misspelt, or is at the wrong depth."""
    manifests = load(deployment(**{part: lines}))

    assert len(manifests.warnings) == 1
    assert [each.flaw for each in manifests.remarks] == [Flaw.MISSPELT_FIELD if matters else Flaw.UNKNOWN_FIELD]


def test_a_budget_with_a_plain_selector_selects_every_pod(load):
    """Labels right under the selector are unknown fields, so the selector is empty; the warning says where they go."""
    manifests = load("apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: a}\nspec: {selector: {a: b}}")

    assert manifests.pod_disruption_budgets[0].selector.match_labels == {}
    assert manifests.warnings[0].endswith("write it under matchLabels.")


@pytest.mark.parametrize(
    ("part", "lines", "warning"),
    [
        ("container", "restartPolicy: Sometimes", "is ignored, and some versions of Kubernetes refuse it"),
        ("pod", "nodeName: a\nschedulingGates: [{name: wait}]", "nodeName makes Kubernetes refuse every pod"),
        ("pod", f"topologySpreadConstraints: [{SPREAD.replace('zone', 'a b')}]", "which no node can have as a label"),
    ],
)
def test_a_value_that_does_harm_later_is_a_warning(load, deployment, part, lines, warning):
    """The API server stores the workload, so it is read."""
    [found] = load(deployment(**{part: lines})).warnings

    assert warning in found


@pytest.mark.parametrize(
    ("part", "lines", "message"),
    [
        ("container", "ports: [{containerPort: 1, hostPort: 8}, {containerPort: 2, hostPort: 8}]", '"8/TCP" is given'),
        ("container", "resources: {requests: {memroy: 1Gi}}", "not a resource of containers; did you mean memory?"),
        ("container", "resources: {requests: {example.com/gpu: 1}}", "write the same amount under limits"),
        ("container", "envFrom: [{configmapRef: {name: a}}]", "no such field here; did you mean configMapRef?"),
        ("pod", "volumes: [{name: a, emptyDir: {}, secret: {}}]", "may not be given together with emptyDir"),
        ("pod", f"topologySpreadConstraints: [{SPREAD}, {SPREAD}]", '"zone with DoNotSchedule" is given twice'),
        ("pod", f"topologySpreadConstraints: [{SPREAD[:-1]}, matchLabelKeys: [a]}}]", "needs a labelSelector"),
    ],
)
def test_invalid_values_that_the_model_reads_are_refused(refusal, deployment, part, lines, message):
    """An answer about an object that cannot be deployed would be of no use."""
    assert message in refusal(deployment(**{part: lines}))


@pytest.mark.parametrize(
    "text",
    [
        "apiVersion: backstage.io/v1alpha1\nkind: Component\nmetadata: {name: A b, tags: [x], labels: {a: 1, b: [2]}}",
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: 7, namespace: '${NS}', labels: []}",
        "apiVersion: policy/v1beta1\nkind: PodSecurityPolicy\nmetadata: {name: a}",
        "apiVersion: v1\nkind: ImageStream\nmetadata: {generateName: a-}",
        "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: a}\nspec: {template: {}}",
    ],
)
def test_other_kinds_need_only_a_name(text):
    """An object that is not modelled is listed, whatever else it says."""
    assert len(load_document_texts([("other.yaml", text)], custom=ROLLOUTS).others) == 1


def test_a_modelled_kind_in_a_group_that_cannot_exist_is_refused(refusal, deployment):
    """Custom groups have a dot, so the workload would otherwise be left out for a typing error."""
    assert refusal(deployment().replace("apps/v1", "app/v1")).endswith("no app/v1; write apiVersion: apps/v1")


def test_a_generated_name_begins_with_its_prefix(load, deployment):
    """The API server appends five characters."""
    text = deployment().replace("name: web\nspec", "generateName: web-\nspec")

    assert load(text).deployments[0].metadata.name == "web-xxxxx"


def test_a_daemon_set_that_waits_for_deletions_ignores_its_rolling_update(load, deployment):
    """Unlike a StatefulSet, it may keep the field."""
    text = deployment(spec="updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: -1}}")

    assert load(text.replace("Deployment", "DaemonSet")).daemon_sets[0].strategy == "OnDelete"


@pytest.mark.parametrize(("duration", "seconds"), [("1.5h", 5400), ("1m30.9s", 90), ("90ms", 1), ("-5m", 1), ("0", 1)])
def test_every_takes_any_duration_of_go(duration, seconds):
    """The time is cut to whole seconds, and is at least one."""
    assert parse_schedule(f"@every {duration}").every_seconds == seconds
