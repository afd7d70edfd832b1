"""Fields that may not change when an existing object is applied again."""

from contextlib import nullcontext

import pytest
from support.kubernetes.clusters import deployment, small_system
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api import LabelSelector, Manifests
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.immutable_fields import is_selector_update_allowed
from clusterproof.models.kubernetes.manifests.updates import refuse_changed_fields

ONE, OTHER = LabelSelector(match_labels={"app": "a"}), LabelSelector(match_labels={"app": "b"})

POD = "{metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: a}]}}"
WORKLOAD = f"selector: {{matchLabels: {{app: a}}}}, template: {POD}"
JOB_POD = "{spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}"
CLAIM = "{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"

KINDS = {
    "ConfigMap": "v1",
    "CronJob": "batch/v1",
    "DaemonSet": "apps/v1",
    "Job": "batch/v1",
    "PersistentVolumeClaim": "v1",
    "Pod": "v1",
    "PodDisruptionBudget": "policy/v1",
    "PriorityClass": "scheduling.k8s.io/v1",
    "ReplicaSet": "apps/v1",
    "RoleBinding": "rbac.authorization.k8s.io/v1",
    "Secret": "v1",
    "Service": "v1",
    "StatefulSet": "apps/v1",
    "StorageClass": "storage.k8s.io/v1",
}


def update(kind: str, old: str, new: str, version: str = "1.35") -> None:
    """Apply an object twice; old, new: its content besides kind and name, as flow YAML."""
    head = f"apiVersion: {KINDS[kind]}\nkind: {kind}\nmetadata: {{name: a}}\n"
    applied = [load_document_texts([(file, head + text)]) for file, text in (("v1.yaml", old), ("v2.yaml", new))]
    refuse_changed_fields(applied, version)


@pytest.mark.parametrize(
    ("api_version", "new", "allowed"),
    [
        ("apps/v1", ONE, True),
        ("apps/v1", OTHER, False),
        ("apps/v1beta2", OTHER, False),
        ("apps/v1beta1", OTHER, True),
        ("extensions/v1beta1", OTHER, True),
    ],
)
def test_selectors_may_not_change(api_version: str, new: LabelSelector, allowed: bool) -> None:
    """The selector of a Deployment may not change, except in two old versions of the API."""
    assert is_selector_update_allowed(ONE, new, api_version) is allowed


def test_a_second_manifest_with_another_selector_is_refused() -> None:
    """Applying a Deployment again with another selector is refused with the line of the second selector."""
    other = deployment(image="web:2").replace("{app: web}", "{app: other}")

    with pytest.raises(ManifestError) as caught:
        small_system(deployment(), second=[other], properties=())

    assert str(caught.value) == (
        "web.yaml:6: spec.selector: may not be changed once the Deployment exists (web.yaml:6); write the same selector"
    )


@pytest.mark.parametrize(
    ("kind", "old", "new", "field"),
    [
        ("StatefulSet", f"spec: {{{WORKLOAD}}}", f"spec: {{{WORKLOAD}, serviceName: a}}", "spec.serviceName"),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}}}",
            f"spec: {{{WORKLOAD}, podManagementPolicy: Parallel}}",
            "spec.podManagementPolicy",
        ),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}, volumeClaimTemplates: [{CLAIM}]}}",
            f"spec: {{{WORKLOAD}, volumeClaimTemplates: [{CLAIM.replace('1Gi', '2Gi')}]}}",
            "spec.volumeClaimTemplates",
        ),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}}}",
            f"spec: {{{WORKLOAD}}}".replace("app: a", "app: b"),
            "spec.selector",
        ),
        ("DaemonSet", f"spec: {{{WORKLOAD}}}", f"spec: {{{WORKLOAD}}}".replace("app: a", "app: b"), "spec.selector"),
        ("ReplicaSet", f"spec: {{{WORKLOAD}}}", f"spec: {{{WORKLOAD}}}".replace("app: a", "app: b"), "spec.selector"),
        ("Service", "spec: {ports: [{port: 80}]}", "spec: {clusterIP: None, ports: [{port: 80}]}", "spec.clusterIP"),
        (
            "Service",
            "spec: {clusterIP: 10.96.0.20, ports: [{port: 80}]}",
            "spec: {clusterIP: 10.96.0.21, ports: [{port: 80}]}",
            "spec.clusterIP",
        ),
        (
            "Service",
            "spec: {type: LoadBalancer, ports: [{port: 80}]}",
            "spec: {type: LoadBalancer, loadBalancerClass: example.org/lb, ports: [{port: 80}]}",
            "spec.loadBalancerClass",
        ),
        ("ConfigMap", "immutable: true\ndata: {a: x}", "immutable: true\ndata: {a: z}", "data"),
        ("ConfigMap", "immutable: true\ndata: {a: x}", "data: {a: x}", "immutable"),
        ("Secret", "immutable: true\nstringData: {a: x}", "immutable: true\nstringData: {a: z}", "stringData"),
        ("Secret", "type: Opaque", "type: kubernetes.io/tls", "type"),
        ("PriorityClass", "value: 1", "value: 2", "value"),
        (
            "StorageClass",
            "provisioner: a",
            "provisioner: a\nvolumeBindingMode: WaitForFirstConsumer",
            "volumeBindingMode",
        ),
        (
            "RoleBinding",
            "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: a}",
            "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: b}",
            "roleRef",
        ),
    ],
)
def test_what_the_api_server_refuses_is_refused(kind: str, old: str, new: str, field: str) -> None:
    """A change of an immutable field is refused in one line with file, line and field."""
    with pytest.raises(ManifestError) as caught:
        update(kind, old, new)

    place, _, rest = str(caught.value).partition(": ")
    assert place.startswith("v2.yaml:")
    assert rest.startswith(f"{field}: may not be changed once the {kind} exists (v1.yaml:")
    assert rest.endswith(f"; write the same {field.rpartition('.')[2]}")


@pytest.mark.parametrize(
    ("kind", "old", "new", "field", "instead"),
    [
        (
            "Service",
            "spec: {clusterIP: None, ports: [{port: 80}]}",
            "spec: {type: NodePort, ports: [{port: 80}]}",
            "spec.type",
            "type ClusterIP, or another name",
        ),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}}}",
            f"spec: {{{WORKLOAD}, updateStrategy: {{type: OnDelete}}}}",
            "spec.updateStrategy.type",
            "rollingUpdate with partition 0 first, and the new type in a later release",
        ),
        (
            "PersistentVolumeClaim",
            "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}",
            "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2047Mi}}}",
            "spec.resources.requests",
            "at least as much storage",
        ),
    ],
)
def test_some_changes_are_refused_for_what_the_api_server_keeps(
    kind: str, old: str, new: str, field: str, instead: str
) -> None:
    """A change that conflicts with a value from the API server is refused with what to write instead."""
    with pytest.raises(ManifestError, match=f"{field}: may not be changed .*; write {instead}$"):
        update(kind, old, new)


@pytest.mark.parametrize(
    ("kind", "old", "new"),
    [
        ("Service", "spec: {ports: [{port: 80}]}", "spec: {type: NodePort, ports: [{port: 80}]}"),
        (
            "Service",
            "spec: {ipFamilies: [IPv4], ports: [{port: 80}]}",
            "spec: {ipFamilies: [IPv4, IPv6], ipFamilyPolicy: PreferDualStack, ports: [{port: 80}]}",
        ),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}, updateStrategy: {{rollingUpdate: {{partition: 0}}}}}}",
            f"spec: {{{WORKLOAD}, updateStrategy: {{type: OnDelete}}}}",
        ),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}}}",
            f"spec: {{{WORKLOAD}, updateStrategy: {{type: OnDelete, rollingUpdate: null}}}}",
        ),
        (
            "PersistentVolumeClaim",
            "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}",
            "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2048Mi}}}",
        ),
        (
            "StatefulSet",
            f"spec: {{{WORKLOAD}, volumeClaimTemplates: [{CLAIM}]}}",
            f"spec: {{replicas: 3, minReadySeconds: 1, {WORKLOAD}, podManagementPolicy: OrderedReady, "
            f"volumeClaimTemplates: [{{kind: PersistentVolumeClaim, apiVersion: v1, {CLAIM[1:]}]}}".replace(
                "1Gi", "1024Mi"
            ),
        ),
        ("Service", "spec: {clusterIP: None, ports: [{port: 80}]}", "spec: {ports: [{port: 81}]}"),
        ("Job", f"spec: {{template: {JOB_POD}}}", f"spec: {{parallelism: 3, template: {JOB_POD}}}"),
        (
            "Service",
            "spec: {clusterIP: 10.96.0.20, ports: [{port: 80}]}",
            "spec: {type: ExternalName, externalName: example.org}",
        ),
        ("ConfigMap", "data: {a: x}", "data: {a: z}"),
        ("ConfigMap", "data: {a: x}", "immutable: true\ndata: {a: z}"),
        ("Secret", "immutable: true\nstringData: {a: x}", "immutable: true\ndata: {a: eA==}"),
        (
            "PodDisruptionBudget",
            "spec: {minAvailable: 1, selector: {matchLabels: {app: a}}}",
            "spec: {minAvailable: 2, selector: {matchLabels: {app: b}}}",
        ),
    ],
)
def test_what_the_api_server_takes_is_taken(kind: str, old: str, new: str) -> None:
    """Mutable fields may change, and an explicit default counts as no change."""
    update(kind, old, new)


@pytest.mark.parametrize(
    ("kind", "old", "new", "field"),
    [
        ("Pod", "spec: {containers: [{name: a, image: a}]}", "spec: {containers: [{name: a, image: b}]}", "spec"),
        (
            "ReplicaSet",
            f"spec: {{{WORKLOAD}}}",
            f"spec: {{{WORKLOAD}}}".replace("image: a", "image: b"),
            "spec.template",
        ),
        ("Job", f"spec: {{template: {JOB_POD}}}", f"spec: {{completions: 2, template: {JOB_POD}}}", "spec.completions"),
        (
            "Job",
            f"spec: {{template: {JOB_POD}}}",
            f"spec: {{template: {JOB_POD.replace('image: a', 'image: a, args: [now]')}}}",
            "spec.template",
        ),
        (
            "CronJob",
            f"spec: {{schedule: '0 0 * * *', jobTemplate: {{spec: {{template: {JOB_POD}}}}}}}",
            f"spec: {{schedule: '0 1 * * *', jobTemplate: {{spec: {{template: {JOB_POD}}}}}}}",
            "spec.schedule",
        ),
    ],
)
def test_what_cannot_be_followed_is_refused(kind: str, old: str, new: str, field: str) -> None:
    """A change that the model does not support is refused, and not silently ignored."""
    with pytest.raises(ManifestError) as caught:
        update(kind, old, new)

    says = f"differs from the {kind} that exists (v1.yaml:4), and cannot be changed here; write what it was"
    assert str(caught.value) == f"v2.yaml:4: {field}: {says}"


@pytest.mark.parametrize(("expansion", "refused"), [("", True), ("allowVolumeExpansion: true", False)])
def test_a_claim_grows_only_if_its_class_allows_that(expansion: str, refused: bool) -> None:
    """A claim may grow only if its storage class allows this."""

    def files(size: str) -> Manifests:
        head = "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: slow}\nprovisioner: x\n"
        spec = f"{{storageClassName: slow, accessModes: [ReadWriteOnce], resources: {{requests: {{storage: {size}}}}}}}"
        claim = f"apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: data}}\nspec: {spec}\n"
        return load_document_texts([("data.yaml", f"{head}{expansion}\n---\n{claim}")])

    with pytest.raises(ManifestError, match="may not grow") if refused else nullcontext():
        refuse_changed_fields([files("1Gi"), files("2Gi")], "1.35")


def test_the_history_limit_became_mutable() -> None:
    """A StatefulSet's revisionHistoryLimit may be changed from Kubernetes 1.33 on."""
    old, new = f"spec: {{{WORKLOAD}}}", f"spec: {{revisionHistoryLimit: 2, {WORKLOAD}}}"

    update("StatefulSet", old, new, version="1.33")

    with pytest.raises(ManifestError, match="revisionHistoryLimit"):
        update("StatefulSet", old, new, version="1.32")


def test_another_object_of_the_name_is_another() -> None:
    """Two objects with the same name in different namespaces are not versions of each other."""
    texts = [
        f"apiVersion: v1\nkind: Secret\nmetadata: {{name: a, namespace: {namespace}}}\ntype: {kind}\n"
        for namespace, kind in (("one", "Opaque"), ("two", "kubernetes.io/tls"))
    ]

    refuse_changed_fields([load_document_texts([("a.yaml", text)]) for text in texts], 35)


@pytest.mark.parametrize(
    ("image", "policy", "same"),
    [
        ("web:1", "IfNotPresent", True),
        ("web:1", "Always", False),
        ("web", "Always", True),
        ("web:latest", "Always", True),
        ("web", "IfNotPresent", False),
        ("registry:5000/web", "Always", True),
        ("web@sha256:0123", "IfNotPresent", True),
    ],
)
def test_the_default_pull_policy_is_no_change(image: str, policy: str, same: bool) -> None:
    """Adding an image pull policy to a template starts a rollout, unless it is the default for the image."""
    first, second = (
        load_document_texts([("web.yaml", deployment(image=image, container=policy_text))]).deployments[0].template
        for policy_text in ("", f"imagePullPolicy: {policy}")
    )

    assert (first == second) is same
