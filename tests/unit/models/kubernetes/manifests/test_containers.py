"""Containers: resources, ports, environment, probes and hooks."""

import pytest
from support.harness.notices import texts

from clusterproof.models.kubernetes.api import (
    ConfigMapKeyRef,
    ContainerPort,
    Probe,
)


@pytest.fixture
def container_of(load, deployment):
    """Load a Deployment with these lines in its container, and return the container."""
    return lambda lines: load(deployment(container=lines)).deployments[0].template.spec.containers[0]


def test_requests_default_to_limits(container_of):
    """A resource with a limit but no request requests its limit.

    Source: pkg/apis/core/v1/defaults.go, SetDefaults_Pod
    """
    container = container_of("resources: {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 0.25}}")

    assert container.limits == {"cpu": 1000, "memory": 2**30}
    assert container.requests == {"cpu": 250, "memory": 2**30}


def test_quantities_may_be_numbers(container_of):
    """A quantity without quotes is read as it was written."""
    assert container_of("resources: {requests: {cpu: 0.1, memory: 1e3}}").requests == {"cpu": 100, "memory": 1000}


def test_a_container_is_read(container_of):
    """Ports, environment and hooks of a container are read, and of two variables with the same name the last one
    counts.
    """
    container = container_of(
        """
        ports:
        - {containerPort: 80, name: http}
        - {containerPort: 53, protocol: UDP, hostPort: 5353, hostIP: 127.0.0.1}
        env:
        - {name: A, value: "1"}
        - {name: A, value: "2"}
        - {name: B}
        - name: PORT
          valueFrom: {configMapKeyRef: {name: settings, key: port, optional: true}}
        - {name: C, value: x}
        - {name: C, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        envFrom:
        - configMapRef: {name: all}
        - secretRef: {name: secret}
        lifecycle: {preStop: {sleep: {seconds: 10}}}
        """
    )

    assert container.ports == (
        ContainerPort(container_port=80, name="http"),
        ContainerPort(container_port=53, protocol="UDP", host_port=5353, host_ip="127.0.0.1"),
    )
    assert container.environment == {"A": "2", "B": ""}
    assert container.config_map_key_refs == (
        ConfigMapKeyRef(variable="PORT", config_map="settings", key="port", optional=True),
    )
    assert container.config_map_env_from == ("all",)
    assert container.pre_stop_sleep_seconds == 10


@pytest.mark.parametrize(
    ("command", "seconds"),
    [
        ('["sleep", "15"]', 15),
        ('["/bin/sleep", "15"]', 15),
        ('["sh", "-c", "sleep 15"]', 15),
        ('["/bin/sh", "-c", " sleep 15s "]', 15),
        ('["sh", "-c", "nginx -s quit; sleep 15"]', None),
        ('["sleep", "infinity"]', None),
    ],
)
def test_hooks_that_sleep_are_recognised(load, deployment, command, seconds):
    """A preStop command that only sleeps is read as a sleep, and any other is listed as not modelled."""
    manifests = load(deployment(container=f"lifecycle: {{preStop: {{exec: {{command: {command}}}}}}}"))

    assert manifests.deployments[0].template.spec.containers[0].pre_stop_sleep_seconds == seconds
    assert len(manifests.not_modelled) == (0 if seconds else 1)


def test_probes_have_the_documented_defaults(container_of):
    """Probes have the documented defaults: period 10, timeout 1, success 1, failure 3; a 0 counts as missing.

    Source: pkg/apis/core/v1/defaults.go, SetDefaults_Probe and SetDefaults_HTTPGetAction
    """
    container = container_of(
        """
        readinessProbe: {httpGet: {port: 80}, periodSeconds: 0}
        livenessProbe: {tcpSocket: {port: http}, failureThreshold: 7, initialDelaySeconds: 4}
        startupProbe: {exec: {command: [true]}}
        """.replace("true", "'true'")
    )

    assert container.readiness_probe == Probe(handler="httpGet", port=80, path="/", period_seconds=10)
    assert container.liveness_probe == Probe(
        handler="tcpSocket", port="http", failure_threshold=7, initial_delay_seconds=4
    )
    assert container.startup_probe == Probe(
        handler="exec", timeout_seconds=1, success_threshold=1, failure_threshold=3, period_seconds=10
    )


def test_grpc_probes_are_read(container_of):
    """A grpc probe is read with its port number and its optional service."""
    assert container_of("readinessProbe: {grpc: {port: 50051}}").readiness_probe == Probe(handler="grpc", port=50051)
    assert container_of("readinessProbe: {grpc: {port: 1, service: db}}").readiness_probe.path == "db"


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ("ports: [{containerPort: 65536}]", "ports[0].containerPort: is 65536; write a number between 1 and 65535"),
        ("ports: [{containerPort: '80'}]", "write it without quotes"),
        ("ports: [{name: http}]", "ports[0].containerPort: is missing"),
        ("ports: [{containerPort: 80, name: HTTP}]", '"HTTP" is not a port name'),
        ("ports: [{containerPort: 80, name: a}, {containerPort: 81, name: a}]", '"a" is given twice'),
        ("ports: [{containerPort: 80, protocol: tcp}]", "did you mean TCP?"),
        ("ports: {containerPort: 80}", "ports: must be a list (lines starting with -), not a mapping"),
        ("ports: [80]", "ports[0]: must be a mapping, not a number"),
        ("resources: {requests: {cpu: 1x}}", 'requests.cpu: "1x" has the unknown suffix x; write one of'),
        ("resources: {requests: {cpu: lots}}", 'requests.cpu: "lots" is not a quantity; write for example 500m'),
        ("resources: {requests: {memory: -1}}", '"-1" is negative; write 0 or more'),
        ("resources: {requests: {cpu: 2}, limits: {cpu: 1}}", "the cpu request exceeds its limit"),
        ("resources: {requests: {cpu: [1]}}", "must be a quantity, not a list"),
        ("env: [{name: PORT, value: 8080}]", "value: must be a string, not a number; write it in quotes"),
        ("env: [{name: A, value: b, valueFrom: {fieldRef: {}}}]", "valueFrom: may not be given together with value"),
        ("env: [{name: A, valueFrom: {}}]", "valueFrom: needs one of configMapKeyRef"),
        ("env: [{name: A, valueFrom: {secretKeyref: {}}}]", "did you mean secretKeyRef?"),
        (
            "env: [{name: A, valueFrom: {fieldRef: {a: b}, secretKeyRef: {}}}]",
            "may not be given together with fieldRef",
        ),
        ("env: [{value: b}]", "env[0].name: is missing"),
        ("env: [{name: A, valueFrom: {configMapKeyRef: {name: b}}}]", "configMapKeyRef.key: is missing"),
        ("envFrom: [{configMapRef: {}}]", "configMapRef.name: is missing"),
        ("readinessProbe: {}", "web.yaml:17: spec.template.spec.containers[0].readinessProbe: needs one of exec"),
        ("readinessProbe: {httpGet: {port: 80}, exec: {}}", "may not be given together with exec"),
        ("readinessProbe: {httpget: {port: 80}}", "did you mean httpGet?"),
        ("readinessProbe: {httpGet: {path: /}}", "httpGet.port: is missing"),
        ("readinessProbe: {httpGet: {port: 0}}", "httpGet.port: is 0; write a port between 1 and 65535"),
        ("readinessProbe: {httpGet: {port: '80'}}", '"80" is not a port; write the number without quotes'),
        ("readinessProbe: {httpGet: {port: A_B}}", '"A_B" is not a port; write a number or a name'),
        ("readinessProbe: {grpc: {}}", "grpc.port: is missing"),
        ("readinessProbe: {httpGet: {port: 80}, periodSeconds: -1}", "periodSeconds: is -1"),
        ("livenessProbe: {httpGet: {port: 80}, successThreshold: 2}", "successThreshold: must be 1 in a livenessProbe"),
    ],
)
def test_mistakes_in_a_container_are_refused(refusal, deployment, lines, message):
    """A container that the API server would refuse is refused with what to write instead."""
    assert message in refusal(deployment(container=lines))


@pytest.mark.parametrize(
    ("lines", "says"),
    [
        ("command: [sleep, 3600]", "containers[0].command[1]: must be a string, not a number; write it in quotes"),
        ("args: [--debug, true]", "containers[0].args[1]: must be a string, not a boolean"),
    ],
)
def test_strings_stay_strings(refusal, deployment, lines, says):
    """A number is refused in fields that need a text, even in those that the model does not use."""
    assert says in refusal(deployment(container=lines))


def test_a_sleep_action_fits_into_the_grace_period(refusal, load, deployment):
    """A preStop sleep that is longer than the grace period is refused, as by the API server.

    Source: pkg/apis/core/validation/validation.go, validateSleepAction
    """
    hook = "lifecycle: {preStop: {sleep: {seconds: 31}}}"

    assert "preStop.sleep.seconds: is 31, longer than terminationGracePeriodSeconds (30)" in refusal(
        deployment(container=hook)
    )
    assert load(deployment(container=hook, pod="terminationGracePeriodSeconds: 31")).warnings == ()


def test_a_command_that_outlasts_the_grace_period_is_warned_of(load, deployment):
    """A warning says if SIGKILL will interrupt a preStop command that sleeps longer than the grace period."""
    hook = 'lifecycle: {preStop: {exec: {command: [sleep, "60"]}}}'
    (warning,) = load(deployment(container=hook)).warnings

    assert "sleeps 60 s, which outlasts terminationGracePeriodSeconds (30): SIGKILL cuts it off." in warning
    assert load(deployment(container=hook, pod="terminationGracePeriodSeconds: 90")).warnings == ()


def test_a_command_may_go_on_after_its_sleep(load, deployment):
    """A preStop command such as `sleep 15; nginx -s quit` is assumed to last as long as its sleep."""
    hook = 'lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 15; nginx -s quit"]}}}'
    read = load(deployment(container=hook))

    assert read.deployments[0].template.spec.containers[0].pre_stop_sleep_seconds == 15
    assert "is assumed to end after 15 s, after its sleep" in texts(read.not_modelled)[0]
