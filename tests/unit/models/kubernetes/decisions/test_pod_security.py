"""The rules of the levels of the Pod Security Standards.

Source: https://kubernetes.io/docs/concepts/security/pod-security-standards/
"""

from typing import Any

import pytest

from clusterproof.models.kubernetes.api.security import Level
from clusterproof.models.kubernetes.decisions.pod_security import evaluate_pod, is_forbidden

SAFE = {
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
    "runAsNonRoot": True,
    "seccompProfile": {"type": "RuntimeDefault"},
}


def forbidden(level: Level, version: int = 35, container: dict[str, Any] | None = None, **spec: Any) -> list[str]:
    """Return the first words of each rule that a pod breaks; its container is safe except for the given fields."""
    context = {**SAFE, **(container or {}).pop("securityContext", {})} if container else SAFE
    pod = {"containers": [{"name": "web", **(container or {}), "securityContext": context}], **spec}
    found = evaluate_pod(pod)
    return sorted({each.says.partition(" (")[0] for each in found if is_forbidden(each, level, version)})


def test_a_plain_pod_is_baseline_and_not_restricted() -> None:
    """A container without a securityContext passes the level baseline, and breaks four rules of restricted."""
    found = evaluate_pod({"containers": [{"name": "web"}]})

    assert not any(is_forbidden(each, "baseline", 35) for each in found)
    assert {each.says.partition(" ")[0] for each in found if is_forbidden(each, "restricted", 35)} == {
        "allowPrivilegeEscalation",
        "unrestricted",
        "runAsNonRoot",
        "seccompProfile",
    }
    assert forbidden("restricted") == []


@pytest.mark.parametrize(
    ("container", "spec", "says"),
    [
        ({}, {"hostNetwork": True}, "host namespaces"),
        ({}, {"volumes": [{"name": "logs", "hostPath": {"path": "/var/log"}}]}, "hostPath volumes"),
        ({"securityContext": {"privileged": True}}, {}, "privileged"),
        ({"securityContext": {"capabilities": {"add": ["NET_ADMIN"]}}}, {}, "non-default capabilities"),
        ({"ports": [{"containerPort": 80, "hostPort": 80}]}, {}, "hostPort"),
        ({"securityContext": {"seccompProfile": {"type": "Unconfined"}}}, {}, "seccompProfile"),
        ({}, {"securityContext": {"sysctls": [{"name": "kernel.msgmax", "value": "1"}]}}, "forbidden sysctls"),
        ({}, {"securityContext": {"seLinuxOptions": {"type": "spc_t"}}}, "seLinuxOptions"),
    ],
)
def test_baseline_forbids_known_escalations(container: dict[str, Any], spec: dict[str, Any], says: str) -> None:
    """The level baseline refuses every control in its table, and privileged refuses nothing."""
    assert says in forbidden("baseline", container=dict(container), **spec)
    assert forbidden("privileged", container=dict(container), **spec) == []


def test_restricted_limits_volumes() -> None:
    """The level restricted allows only the volume types in its table."""
    volumes = [{"name": "a", "nfs": {"server": "s", "path": "/"}}, {"name": "b"}, {"name": "c", "secret": {"x": "y"}}]

    assert forbidden("restricted", volumes=volumes) == ["restricted volume types"]
    assert forbidden("baseline", volumes=volumes) == []


@pytest.mark.parametrize(
    ("version", "container", "spec", "refused"),
    [
        (21, {"securityContext": {"capabilities": {}}}, {}, False),
        (22, {"securityContext": {"capabilities": {}}}, {}, True),
        (28, {}, {"securityContext": {"sysctls": [{"name": "net.ipv4.tcp_fin_timeout"}]}}, True),
        (29, {}, {"securityContext": {"sysctls": [{"name": "net.ipv4.tcp_fin_timeout"}]}}, False),
        (33, {"livenessProbe": {"httpGet": {"host": "10.0.0.1"}}}, {}, False),
        (34, {"livenessProbe": {"httpGet": {"host": "10.0.0.1"}}}, {}, True),
        (34, {"livenessProbe": {"httpGet": {"host": "127.0.0.1"}}}, {}, True),
        (34, {"livenessProbe": {"httpGet": {"host": ""}}}, {}, False),
        (34, {"securityContext": {"seLinuxOptions": {"type": "", "user": ""}}}, {}, False),
        (34, {}, {"volumes": [{"name": "a", "image": {"reference": "data:1"}}]}, False),
        (34, {}, {"securityContext": {"runAsNonRoot": False}}, True),
        (34, {"securityContext": {"runAsNonRoot": False}}, {"hostUsers": False}, True),
        (35, {"securityContext": {"runAsNonRoot": False}}, {"hostUsers": False}, False),
        (35, {"securityContext": {"procMount": "Unmasked"}}, {"hostUsers": False}, True),
        (36, {}, {"securityContext": {"sysctls": [{"name": "net.ipv4.tcp_notsent_lowat"}]}}, True),
        (37, {}, {"securityContext": {"sysctls": [{"name": "net.ipv4.tcp_notsent_lowat"}]}}, False),
        (37, {}, {"securityContext": {"sysctls": [{"name": "net.ipv4.tcp_slow_start_after_idle"}]}}, False),
    ],
)
def test_each_version_has_rules_of_its_own(
    version: int, container: dict[str, Any], spec: dict[str, Any], refused: bool
) -> None:
    """The rules depend on the version of the policy, which a namespace can set."""
    assert bool(forbidden("restricted", version, dict(container), **spec)) is refused
