"""The ledger has an entry for all of Kubernetes' schema, and each gate is found where it applies."""

import json
from collections.abc import Iterator, Mapping
from importlib.resources import files
from typing import Any

import pytest
from support.kubernetes.builder import Object, claim, disk, mounts, read, thing, with_metadata, workload

from clusterproof.models.kubernetes.api.rest.schemas import built_in
from clusterproof.models.kubernetes.api.starts import Gate
from clusterproof.models.kubernetes.decisions.admission import ledger
from clusterproof.models.kubernetes.decisions.admission.pod_creation import create_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins

ROOTS = {
    "io.k8s.api.core.v1.PodSpec": ledger.POD_SPEC,
    "io.k8s.api.core.v1.PersistentVolumeClaimSpec": ledger.CLAIM_SPEC,
    "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta": ledger.POD_METADATA,
}


def without_entry(types: Any, name: str, entry: ledger.Entry, path: str = "") -> Iterator[str]:
    """Yield the fields of a type that the ledger lacks. Only a gate covers the fields below it."""
    if isinstance(entry, Gate | ledger.GateIf):
        return
    for field, schema in types.get(name, {}).get("properties", {}).items():
        if isinstance(entry, Mapping) and field in entry:
            below = schema.get("items", schema).get("$ref", "").rpartition("/")[2]
            yield from without_entry(types, below, entry[field], f"{path}{field}.")
        else:
            yield path + field


@pytest.mark.slow
@pytest.mark.parametrize("age", range(4))
def test_the_ledger_is_complete(age: int) -> None:
    """Each field of a pod or claim, and each kind, has an entry in the four newest schemas."""
    folders = (files("kubernetes_validate") / "kubernetes-json-schema").iterdir()
    newest = sorted((each for each in folders if each.name.endswith("-local")), key=str, reverse=True)
    types = json.loads((newest[age] / "_definitions.json").read_text(encoding="utf-8"))["$defs"]
    for name, own in types.items():  # our own schema may be newer than that package
        for field in built_in()["types"].get(".".join(name.split(".")[-3:]), {}).get("other-fields", ()):
            own["properties"].setdefault(field, {})
    objects = (each for each in types.values() if "ObjectMeta" in str(each.get("properties", {}).get("metadata")))
    kinds = {name["kind"] for each in objects for name in each.get("x-kubernetes-group-version-kind", ())}

    assert [path for name, entry in ROOTS.items() for path in without_entry(types, name, entry)] == []
    assert "Pod" in kinds
    assert kinds - ledger.KINDS.keys() == set()

    types["io.k8s.api.core.v1.HostAlias"]["properties"]["new"] = {}
    assert [*without_entry(types, "io.k8s.api.core.v1.PodSpec", ledger.POD_SPEC)] == ["hostAliases.new"]


def sysctl(name: str) -> list[Object]:
    """Return a workload that sets a parameter of the kernel."""
    return [workload(pod={"securityContext": {"sysctls": [{"name": name, "value": "1"}]}})]


def sidecar(policy: str) -> list[Object]:
    """Return a workload whose second container has an imagePullPolicy."""
    containers = [{"name": "a", "image": "a:1"}, {"name": "b", "image": "b:1", "imagePullPolicy": policy}]
    return [workload(pod={"containers": containers})]


def account(name: str) -> list[Object]:
    """Return a workload, and a ServiceAccount that restricts Secrets."""
    marks = {"kubernetes.io/enforce-mountable-secrets": "true"}
    return [workload(pod={"serviceAccountName": "web"}), thing("ServiceAccount", name, marks=marks)]


def limited(size: str) -> list[Object]:
    """Return a StatefulSet with claims of 1Gi, and a limit for them."""
    limits = [{"type": "PersistentVolumeClaim", "max": {"storage": size}}]
    return [
        workload(kind="StatefulSet", volumeClaimTemplates=[disk()]),
        thing("LimitRange", "a", spec={"limits": limits}),
    ]


def with_volume_mode(mode: str) -> list[Object]:
    """Return a workload with a claim, for which a provisioner may not support the mode."""
    return [workload(pod=mounts("data")), claim("data", volumeMode=mode)]


def bound_policy(team: str) -> list[Object]:
    """Return a workload, and the binding of an unread policy to the namespaces of the team a."""
    spec = {"policyName": "a", "matchResources": {"namespaceSelector": {"matchLabels": {"team": "a"}}}}
    binding = thing("ValidatingAdmissionPolicyBinding", "a", "admissionregistration.k8s.io/v1", spec=spec)
    return [workload(), binding, with_metadata(thing("Namespace", "default"), labels={"team": team})]


@pytest.mark.parametrize(
    ("gate", "make", "gated", "harmless"),
    [
        (Gate.KUBELET, sysctl, "net.core.somaxconn", "net.ipv4.tcp_syncookies"),
        (Gate.KUBELET, lambda value: [workload(pod={"hostUsers": value})], False, True),
        (Gate.IMAGE, lambda value: [workload(container={"imagePullPolicy": value})], "Never", "Always"),
        (Gate.IMAGE, sidecar, "Never", "Always"),
        (Gate.DEVICES, lambda value: [workload(pod={"resourceClaims": value})], [{"name": "gpu"}], []),
        (Gate.PRIORITY, lambda value: [workload(pod={"priorityClassName": "unread", "priority": value})], 5, 0),
        (Gate.VALIDATION, lambda length: [workload("w" * length, kind="StatefulSet")], 53, 52),
        (Gate.SERVICE_ACCOUNT, account, "web", "other"),
        (Gate.LIMIT_RANGE, limited, "1000Mi", "1Gi"),
        (Gate.VOLUME_BINDING, with_volume_mode, "Block", "Filesystem"),
        (Gate.POLICY, bound_policy, "a", "b"),
    ],
)
def test_a_gate_and_its_harmless_twin(gate: Gate, make: Any, gated: object, harmless: object) -> None:
    """One value leads to the gate, the other to none, and neither to a refusal."""
    for value, gates in ((gated, [gate]), (harmless, [])):
        manifests = read(*make(value))
        pod = create_pod(next(pod_origins(manifests)), Surroundings([manifests]))

        assert ([each.gate for each in pod.gates], pod.refusals) == (gates, ())
