"""An update is said to be refused exactly if a real API server refuses `kubectl apply` for it."""

import json
import re
from typing import Any

import pytest
import yaml
from observed.control_plane import ControlPlane
from support.harness.effort import skip_unless_full
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.manifests.immutable_fields import IMMUTABLE_FIELDS
from clusterproof.models.kubernetes.manifests.updates import refused_updates

pytestmark = pytest.mark.slow

NAMESPACE = "updates"
POD = "metadata: {labels: {a: b, c: d}}, spec: {containers: [{name: c, image: 'i:1'}]}"
WORKLOAD = f"apiVersion: apps/v1, spec: {{selector: {{matchLabels: {{a: b}}}}, template: {{{POD}}}}}"
SELECTORS = ["spec.selector.matchLabels.c: d", "spec.template.metadata.labels.e: f"]
CLAIM = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}"
RBAC = "apiVersion: rbac.authorization.k8s.io/v1, roleRef: {kind: ClusterRole, name: a}"
ROLES = ["roleRef.name: b", "roleRef.apiGroup: rbac.authorization.k8s.io", "subjects: [{kind: User, name: u}]"]
JOB = "template: {spec: {restartPolicy: Never, containers: [{name: c, image: 'i:1'}]}}"
SOURCE = "{kind: PersistentVolumeClaim, name: a}"
VOLUME = "kind: PersistentVolume, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, %s}"
TERMS = "{nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}"
SECRET = "{name: a, namespace: a}"
VERSION = "served: true, schema: {openAPIV3Schema: {type: object}}"
UPDATES = {
    f"kind: Deployment, {WORKLOAD}": [*SELECTORS, "spec.strategy.type: Recreate"],
    f"kind: DaemonSet, {WORKLOAD}": SELECTORS,
    f"kind: ReplicaSet, {WORKLOAD}": SELECTORS,
    f"kind: StatefulSet, {WORKLOAD}": [
        *SELECTORS,
        "spec.serviceName: s",
        "spec.podManagementPolicy: Parallel",
        "spec.podManagementPolicy: OrderedReady",
        "spec.updateStrategy.type: OnDelete",
        "spec.revisionHistoryLimit: 3",
        "spec.minReadySeconds: 3",
        "spec.persistentVolumeClaimRetentionPolicy.whenDeleted: Delete",
    ],
    f"kind: StatefulSet, {WORKLOAD[:-1]}, volumeClaimTemplates: [{{metadata: {{name: v}}, spec: {{{CLAIM}}}}}]}}": [
        "spec.volumeClaimTemplates.0.spec.resources.requests.storage: 3Gi",
        "spec.volumeClaimTemplates.0.spec.resources.requests.storage: 2048Mi",
        "spec.volumeClaimTemplates.0.spec.volumeMode: Filesystem",
        "spec.volumeClaimTemplates.0.metadata.labels.a: b",
        "spec.volumeClaimTemplates.0.metadata.labels.a: ''",
        "spec.volumeClaimTemplates.0.spec.volumeName: ''",
        "spec.volumeClaimTemplates.0.spec.storageClassName: ''",
        "spec.serviceName: ''",
    ],
    f"kind: StatefulSet, {WORKLOAD[:-1]}, serviceName: s, updateStrategy: {{type: RollingUpdate}}}}": [
        "spec.updateStrategy.type: OnDelete",
        "spec.serviceName: DROP",
    ],
    f"kind: StatefulSet, {WORKLOAD[:-1]}, updateStrategy: {{rollingUpdate: {{partition: 1}}}}}}": [
        "spec.updateStrategy: {type: OnDelete}"
    ],
    f"kind: Job, apiVersion: batch/v1, spec: {{completions: 1, {JOB}}}": [
        "spec.completions: DROP",
        "spec.parallelism: 2",
    ],
    f"kind: Job, apiVersion: batch/v1, spec: {{completions: 1, parallelism: 1, {JOB}}}": [
        "spec.completions: DROP",
        f"spec: {{{JOB}}}",
    ],
    f"kind: Job, apiVersion: batch/v1, spec: {{suspend: true, {JOB}}}": [
        "spec.template.spec.containers.0.image: 'i:2'",
        "spec.template.spec.containers.0.args: [a]",
        "spec.template.spec.nodeSelector.a: b",
        "spec.template.spec.tolerations: [{operator: Exists}]",
        f"spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution: {TERMS}",
        "spec.template.metadata.labels.a: b",
        "spec.suspend: false",
    ],
    f"kind: Job, apiVersion: batch/v1, spec: {{{JOB}}}": [
        "spec.template.spec.containers.0.image: 'i:2'",
        "spec.template.spec.containers.0.args: [a]",
        "spec.template.spec.dnsPolicy: ClusterFirst",
        "spec.template.metadata.labels.a: b",
        "spec.completions: 2",
        "spec.parallelism: 2",
        "spec.backoffLimit: 2",
        "spec.managedBy: example.com/queue",
    ],
    f"kind: Job, apiVersion: batch/v1, spec: {{completionMode: Indexed, completions: 1, parallelism: 2, {JOB}}}": [
        "spec.completions: 2",
        "spec.completions: 3",
        "spec.completionMode: NonIndexed",
    ],
    f"kind: CronJob, apiVersion: batch/v1, spec: {{schedule: '@daily', jobTemplate: {{spec: {{{JOB}}}}}}}": [
        "spec.schedule: '@hourly'",
        "spec.jobTemplate.spec.template.spec.containers.0.image: 'i:2'",
    ],
    "kind: Service, spec: {ports: [{port: 80}]}": [
        "spec.clusterIP: None",
        "spec.clusterIP: ''",
        "spec.type: ''",
        "spec.type: NodePort",
        "spec.selector.a: b",
        "spec.ports.0.port: 81",
    ],
    "kind: Service, spec: {clusterIP: None, ports: [{port: 80}]}": [
        "spec: {type: NodePort, ports: [{port: 80}]}",
        "spec.clusterIP: DROP",
        "spec.clusterIP: ''",
    ],
    "kind: Service, spec: {type: LoadBalancer, loadBalancerClass: a.io/b, ports: [{port: 80}]}": [
        "spec.loadBalancerClass: DROP",
        "spec: {ports: [{port: 80}]}",
    ],
    "kind: Service, spec: {type: LoadBalancer, ports: [{port: 80}]}": ["spec.loadBalancerClass: example.com/a"],
    "kind: ConfigMap, data: {a: b}": ["data.a: c", "immutable: true"],
    "kind: ConfigMap, immutable: true, data: {a: b}": [
        "data.a: c",
        "data.b: ''",
        "immutable: false",
        "immutable: DROP",
        "metadata.labels.a: b",
    ],
    "kind: Secret, stringData: {a: b}": ["stringData.a: c", "type: example.com/a", "type: Opaque", "type: ''"],
    "kind: Secret, immutable: true, stringData: {a: b}": ["stringData.a: c", "data.a: Yg=="],
    f"kind: PersistentVolumeClaim, spec: {{storageClassName: grows, {CLAIM}}}": [
        "spec.resources.requests.storage: 3Gi",
        "spec.resources.requests.storage: 1Gi",
        "spec.accessModes: [ReadWriteMany]",
        "spec.storageClassName: fixed",
        "spec.volumeMode: Block",
        "spec.storageClassName: DROP",
        "spec.volumeName: a",
        "spec.volumeName: ''",
        "spec.resources.limits.storage: 9Gi",
        f"spec.dataSource: {SOURCE}",
        f"spec.dataSourceRef: {SOURCE}",
        "spec.volumeAttributesClassName: a",
    ],
    f"kind: PersistentVolumeClaim, spec: {{volumeName: a, {CLAIM}}}": [
        "spec.storageClassName: fixed",
        "spec.volumeName: b",
        "spec.volumeName: DROP",
    ],
    f"kind: PersistentVolumeClaim, spec: {{storageClassName: '', {CLAIM}}}": [
        "spec.storageClassName: fixed",
        "spec.storageClassName: DROP",
    ],
    f"kind: PersistentVolumeClaim, spec: {{dataSource: {SOURCE}, {CLAIM}}}": [
        "spec.dataSource.name: b",
        "spec.dataSource: DROP",
        f"spec.dataSourceRef: {SOURCE}",
        f"spec: {{dataSourceRef: {SOURCE}, {CLAIM}}}",
    ],
    f"kind: PersistentVolumeClaim, spec: {{dataSourceRef: {SOURCE}, {CLAIM}}}": [
        "spec.dataSourceRef.name: b",
        "spec.dataSourceRef: DROP",
    ],
    VOLUME % "csi: {driver: a.io, volumeHandle: a}": [
        "spec.csi.readOnly: false",
        "spec.csi.readOnly: true",
        "spec.csi.fsType: ''",
        "spec.csi.volumeAttributes.a: ''",
        f"spec.csi.controllerExpandSecretRef: {SECRET}",
        f"spec.csi.nodeStageSecretRef: {SECRET}",
    ],
    VOLUME % f"csi: {{driver: a.io, volumeHandle: a, controllerExpandSecretRef: {SECRET}}}": [
        "spec.csi.controllerExpandSecretRef.name: b",
        "spec.csi.controllerExpandSecretRef: DROP",
    ],
    "kind: ResourceQuota, spec: {hard: {pods: 1}, scopes: [BestEffort, Terminating]}": [
        "spec.scopes: [Terminating, BestEffort]",
        "spec.scopes: DROP",
    ],
    "kind: CustomResourceDefinition, apiVersion: apiextensions.k8s.io/v1, metadata: {name: NAME.updates.example.com}, "
    "spec: {group: updates.example.com, scope: Namespaced, names: {plural: NAME, kind: KNAME}, "
    f"versions: [{{name: v1, storage: true, {VERSION}}}, {{name: v2, storage: false, {VERSION}}}]}}": [
        "spec.scope: Cluster",
        "spec.names.kind: Other",
        "spec.versions.1.name: v3",
        "spec.versions.0.name: v3",
        f"spec.versions: [{{name: v1, storage: false, {VERSION}}}, {{name: v2, storage: true, {VERSION}}}]",
    ],
    f"kind: PersistentVolumeClaim, spec: {{storageClassName: fixed, {CLAIM}}}": [
        "spec.resources.requests.storage: 3Gi"
    ],
    VOLUME % "hostPath: {path: /a}": [
        "spec.hostPath.type: ''",
        "spec.hostPath.path: /b",
        "spec.capacity.storage: 2Gi",
    ],
    "kind: ResourceQuota, spec: {hard: {pods: 1}}": ["spec.scopes: [BestEffort]", "spec.hard.pods: 2"],
    "kind: PodDisruptionBudget, apiVersion: policy/v1, spec: {maxUnavailable: 1}": ["spec.selector.matchLabels.a: b"],
    f"kind: RoleBinding, {RBAC}": ROLES,
    f"kind: ClusterRoleBinding, {RBAC}": ROLES,
    "kind: EndpointSlice, apiVersion: discovery.k8s.io/v1, addressType: IPv4, endpoints: []": ["addressType: IPv6"],
    "kind: IngressClass, apiVersion: networking.k8s.io/v1, spec: {controller: a.io/b}": ["spec.controller: a.io/c"],
    "kind: RuntimeClass, apiVersion: node.k8s.io/v1, handler: a": ["handler: b"],
    "kind: PriorityClass, apiVersion: scheduling.k8s.io/v1, value: 1": ["value: 2", "preemptionPolicy: Never"],
    "kind: CSIDriver, apiVersion: storage.k8s.io/v1, spec: {}": [
        "spec.volumeLifecycleModes: [Ephemeral]",
        "spec.volumeLifecycleModes: [Persistent]",
        "spec.attachRequired: false",
        "spec.attachRequired: true",
        "spec.podInfoOnMount: true",
    ],
    "kind: StorageClass, apiVersion: storage.k8s.io/v1, provisioner: a.io/b": [
        "provisioner: a.io/c",
        "parameters.a: b",
        "parameters.a: ''",
        "mountOptions: [a]",
        "reclaimPolicy: Retain",
        "volumeBindingMode: WaitForFirstConsumer",
        "allowVolumeExpansion: true",
    ],
}
"""An object, and fields to set in it, each in an update of its own. DROP removes the field."""
CLASS = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "a.io/b"}
CLASSES = [
    {**CLASS, "metadata": {"name": "fixed"}},
    {**CLASS, "metadata": {"name": "grows"}, "allowVolumeExpansion": True},
]


def pair(name: str, text: str, edit: str) -> tuple[Any, Any]:
    """Return an object before and after an edit."""
    whole = f"{{metadata: {{name: {name}, namespace: {NAMESPACE}}}, {text.replace('NAME', name)}}}"
    old, new = ({"apiVersion": "v1", **yaml.safe_load(whole)} for _ in range(2))
    ((path, value),) = yaml.safe_load(edit).items()
    *parents, last = path.split(".")
    place = new
    for each in parents:
        place = place[int(each)] if each.isdecimal() else place.setdefault(each, {})
    place[last] = value
    if value == "DROP":
        del place[last]
    return old, new


def as_list(objects: list[Any]) -> str:
    """Return objects as one document."""
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": [*CLASSES, *objects]})


def test_the_same_updates_are_refused(api_server: ControlPlane) -> None:
    """The answers agree for every edit, from the manifests and from what the server has stored."""
    edits = {f"u{n}": each for n, each in enumerate((text, e) for text, edits in UPDATES.items() for e in edits)}
    old, new = map(list, zip(*(pair(name, *each) for name, each in edits.items()), strict=True))
    api_server.kubectl("create", "namespace", NAMESPACE)
    api_server.kubectl("apply", "--validate=false", "-f", "-", text=as_list(old))
    for each in (each for each in old if each["kind"] == "PersistentVolumeClaim"):  # only a bound claim may grow
        bound = json.dumps({"status": {"phase": "Bound", "capacity": {"storage": "2Gi"}}})
        api_server.kubectl(
            "-n", NAMESPACE, "patch", "pvc", each["metadata"]["name"], "--subresource=status", "-p", bound
        )
    stored = api_server.kubectl("get", "-o", "json", "-f", "-", text=as_list(old)).stdout
    applied = api_server.kubectl(
        "apply", "--validate=false", "-o", "name", "-f", "-", text=as_list(new), check=False
    ).stdout.split()
    api_server.kubectl("delete", "--wait=false", "-f", "-", text=as_list(old))
    refused = {edits[name] for name in edits.keys() - {re.split("[./]", each.partition("/")[2])[0] for each in applied}}
    version = json.loads(api_server.kubectl("version", "-o", "json").stdout)["serverVersion"]
    after = load_document_texts([("new", as_list(new))])

    def predicted(text: str) -> set[tuple[str, str]]:
        found = refused_updates(load_document_texts([("old", text)]), after, f"1.{version['minor']}")
        return {edits[each.new.metadata.name.partition(".")[0]] for each in found}

    assert not [*(predicted(as_list(old)) ^ refused)]
    # A dump is read without its EndpointSlices, does not say which fields a manifest wrote, and may omit empty values.
    unknown = {e for e in refused if any(each in "".join(e) for each in ("EndpointSlice", "OnDelete", "DROP"))}
    unknown |= {e for e in refused if e[1] == "spec.csi.volumeAttributes.a: ''"}
    assert not [*(predicted(stored) - refused), *(refused - unknown - predicted(stored))]
    assert {kind for _, kind in IMMUTABLE_FIELDS} <= {each["kind"] for each in old}


@pytest.mark.parametrize(
    ("name", "old", "new", "is_refused"),
    [
        ("default", "{}", "{type: Recreate}", True),
        ("typed", "{type: RollingUpdate}", "{type: Recreate}", True),
        ("none", "{}", "{type: Recreate, rollingUpdate: null}", True),
        ("half", "{rollingUpdate: {maxSurge: 1}}", "{type: Recreate}", False),
        ("whole", "{rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}", "{type: Recreate}", False),
    ],
)
@skip_unless_full()  # it tests only the server
def test_recreate_applied_on_the_server(
    api_server: ControlPlane, name: str, old: str, new: str, is_refused: bool
) -> None:
    """Server-side apply removes the settings of a rolling update only if a manifest has written some."""
    head = f"kind: Deployment, metadata: {{name: recreate-{name}}}, {WORKLOAD[:-1]}"
    texts = [json.dumps(yaml.safe_load(f"{{{head}, strategy: {each}}}}}")) for each in ("{}", old, new)]
    done = [api_server.kubectl("apply", "--server-side", "-f", "-", text=each, check=False) for each in texts]
    api_server.kubectl("delete", "--wait=false", "-f", "-", text=texts[0])

    assert [each.returncode for each in done] == [0, 0, int(is_refused)]
