"""Says of each field of a pod or claim, and of each built-in kind, whether it can keep a pod from starting.

A test walks Kubernetes' schema, and fails for a field or a kind without an entry.
"""

from collections.abc import Callable, Iterator, Mapping
from enum import Enum, auto

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.starts import Gate, Unjudged
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.decisions.pod_security import SYSCTLS_SINCE


class NoGate(Enum):
    """Why a field or a kind needs no gate."""

    MODELLED = auto()
    """The model decides whether it stops a start. Its other effects may be left out, as for hostPID."""
    HARMLESS = auto()
    """It stops no start, if images can be pulled and their programs work as they are configured."""


@frozen
class GateIf:
    """A gate for some values of a field. The others are harmless."""

    gate: Gate
    applies: Callable[[object], bool]


type Entry = NoGate | Gate | GateIf | Mapping[str, Entry]
"""A gate covers all that is below its field. A list has the entry of its items."""


def _fields(*, modelled: str = "", harmless: str = "", **others: Entry) -> dict[str, Entry]:
    return _each(modelled, NoGate.MODELLED) | _each(harmless, NoGate.HARMLESS) | others


def _each(names: str, entry: Entry) -> dict[str, Entry]:
    return dict.fromkeys(names.split(), entry)


def _unless(gate: Gate, *harmless: object) -> GateIf:
    return GateIf(gate, lambda value: value not in harmless)


# ---------------------------------------------------------------- scheduling

_REQUIREMENT = _fields(modelled="key operator values")
_SELECTOR = _fields(modelled="matchLabels", matchExpressions=_REQUIREMENT)
_NODE_TERM = _each("matchExpressions matchFields", _REQUIREMENT)
_NODE_AFFINITY = _fields(
    preferredDuringSchedulingIgnoredDuringExecution=_fields(modelled="weight", preference=_NODE_TERM),
    requiredDuringSchedulingIgnoredDuringExecution=_fields(nodeSelectorTerms=_NODE_TERM),
)
_POD_TERM = _fields(
    modelled="matchLabelKeys mismatchLabelKeys namespaces topologyKey",
    labelSelector=_SELECTOR,
    namespaceSelector=_SELECTOR,
)
_POD_AFFINITY = _fields(
    preferredDuringSchedulingIgnoredDuringExecution=_fields(modelled="weight", podAffinityTerm=_POD_TERM),
    requiredDuringSchedulingIgnoredDuringExecution=_POD_TERM,
)
_SPREAD = _fields(
    modelled="matchLabelKeys maxSkew minDomains nodeAffinityPolicy nodeTaintsPolicy topologyKey whenUnsatisfiable",
    labelSelector=_SELECTOR,
)
RESOURCES = _fields(modelled="limits requests", claims=Gate.DEVICES)

# ---------------------------------------------------------------- security, where "modelled" mostly means Pod Security

_SECURITY = _fields(
    modelled="runAsNonRoot runAsUser",
    harmless="runAsGroup",
    appArmorProfile=_unless(Gate.KUBELET, {"type": "Unconfined"}),
    seccompProfile=_fields(modelled="type", localhostProfile=Gate.CONTAINER, oci=Gate.CONTAINER),
    seLinuxOptions=_fields(modelled="role type user", harmless="level"),
    windowsOptions=_fields(
        harmless="runAsUserName",
        gmsaCredentialSpec=Gate.CONTAINER,
        gmsaCredentialSpecName=Gate.CONTAINER,
        hostProcess=GateIf(Gate.KUBELET, bool),
    ),
)
_CONTAINER_SECURITY = _SECURITY | _fields(
    modelled="allowPrivilegeEscalation privileged",
    harmless="readOnlyRootFilesystem",
    capabilities=_fields(modelled="add drop"),
    cgroupOptions=Gate.KUBELET,
    procMount=_unless(Gate.CONTAINER, "Default"),
)
_POD_SECURITY = _SECURITY | _fields(
    harmless="fsGroup fsGroupChangePolicy seLinuxChangePolicy supplementalGroups",
    supplementalGroupsPolicy=_unless(Gate.KUBELET, "Merge"),
    sysctls=_fields(harmless="value", name=_unless(Gate.KUBELET, *SYSCTLS_SINCE)),
)

# ---------------------------------------------------------------- containers

_REFERENCE = _fields(modelled="name optional")
_KEY = _fields(modelled="key name optional")
_DOWNWARD = _fields(
    fieldRef=_fields(harmless="apiVersion fieldPath"),
    resourceFieldRef=_fields(harmless="containerName divisor resource"),
)
VALUE_FROM = _DOWNWARD | _fields(configMapKeyRef=_KEY, secretKeyRef=_KEY, fileKeyRef=Gate.CONTAINER)
_HANDLER = _fields(
    exec=_fields(harmless="command"),
    httpGet=_fields(modelled="port", harmless="host path protocol scheme", httpHeaders=_fields(harmless="name value")),
    tcpSocket=_fields(modelled="port", harmless="host"),
)
HOOK = _HANDLER | _fields(sleep=_fields(harmless="seconds"))
PROBE = _HANDLER | _fields(
    modelled="failureThreshold initialDelaySeconds periodSeconds successThreshold timeoutSeconds",
    harmless="terminationGracePeriodSeconds",
    grpc=_fields(modelled="port", harmless="mode service"),
)
CONTAINER = _fields(
    modelled="name",
    harmless="args command image stdin stdinOnce terminationMessagePath terminationMessagePolicy tty workingDir",
    env=_fields(harmless="name value", valueFrom=VALUE_FROM),
    envFrom=_fields(harmless="prefix", configMapRef=_REFERENCE, secretRef=_REFERENCE),
    hostCgroupNamespace=Gate.KUBELET,
    imagePullPolicy=_unless(Gate.IMAGE, "Always", "IfNotPresent"),
    lifecycle=_fields(harmless="stopSignal", postStart=HOOK, preStop=HOOK),
    livenessProbe=PROBE,
    ports=_fields(modelled="containerPort hostIP hostPort name protocol"),
    readinessProbe=PROBE,
    resizePolicy=_fields(harmless="resourceName restartPolicy"),
    resources=RESOURCES,
    restartPolicy=_unless(Gate.LIFETIME, "Always"),
    restartPolicyRules=Gate.LIFETIME,
    securityContext=_CONTAINER_SECURITY,
    startupProbe=PROBE,
    volumeDevices=Gate.MOUNT,
    volumeMounts=_fields(
        modelled="name",
        harmless="mountPath readOnly subPath",
        bindMountOptions=Gate.MOUNT,
        mountPropagation=_unless(Gate.MOUNT, "None"),
        recursiveReadOnly=_unless(Gate.MOUNT, "Disabled", "IfPossible"),
        subPathExpr=GateIf(Gate.CONTAINER, lambda value: "$(" in str(value)),  # only a variable can be missing
    ),
)

# ---------------------------------------------------------------- volumes

_FILE = _fields(harmless="mode path user")
_FILE_DEFAULTS = _fields(harmless="defaultMode defaultUser")
_FILES_OF_KEYS = _fields(items=_FILE | _fields(modelled="key"))
_DOWNWARD_FILES = _fields(items=_FILE | _DOWNWARD)
PROJECTION = _fields(
    clusterTrustBundle=Gate.MOUNT,
    configMap=_REFERENCE | _FILES_OF_KEYS,
    downwardAPI=_DOWNWARD_FILES,
    podCertificate=Gate.MOUNT,
    secret=_REFERENCE | _FILES_OF_KEYS,
    serviceAccountToken=_fields(harmless="audience expirationSeconds path user"),
)
_INLINE_STORAGE = """
    awsElasticBlockStore azureDisk azureFile cephfs cinder csi fc flexVolume flocker gcePersistentDisk gitRepo glusterfs
    image iscsi nfs photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume
"""
VOLUME = _each(_INLINE_STORAGE, Gate.MOUNT) | _fields(
    modelled="name",
    configMap=_FILE_DEFAULTS | _FILES_OF_KEYS | _REFERENCE,
    downwardAPI=_FILE_DEFAULTS | _DOWNWARD_FILES,
    emptyDir=_fields(harmless="mode sizeLimit", medium=_unless(Gate.MOUNT, "Memory")),
    ephemeral=Gate.EPHEMERAL_VOLUME,
    hostPath=_fields(harmless="path", type=_unless(Gate.MOUNT, "DirectoryOrCreate")),
    persistentVolumeClaim=_fields(modelled="claimName", harmless="readOnly"),
    projected=_FILE_DEFAULTS | _fields(sources=PROJECTION),
    secret=_FILE_DEFAULTS | _FILES_OF_KEYS | _fields(modelled="optional secretName"),
)
CLAIM_SPEC = _fields(
    modelled="accessModes storageClassName volumeName",
    dataSource=Gate.VOLUME_BINDING,
    dataSourceRef=Gate.VOLUME_BINDING,
    resources=_fields(modelled="requests", harmless="limits"),
    selector=_SELECTOR,
    volumeAttributesClassName=Gate.VOLUME_BINDING,
    volumeMode=_unless(Gate.VOLUME_BINDING, "Filesystem"),
)

# ---------------------------------------------------------------- pods

POD_METADATA = _fields(
    modelled="annotations labels name namespace",
    harmless="""creationTimestamp deletionGracePeriodSeconds deletionTimestamp generateName generation resourceVersion
        selfLink uid""",
    finalizers=Gate.FINALIZER,
    managedFields=_fields(harmless="apiVersion fieldsType fieldsV1 manager operation subresource time"),
    ownerReferences=_fields(harmless="apiVersion blockOwnerDeletion controller kind name uid"),
)
POD_SPEC = _fields(
    modelled="""hostIPC hostNetwork hostPID nodeName nodeSelector overhead preemptionPolicy priority priorityClassName
        restartPolicy serviceAccount serviceAccountName terminationGracePeriodSeconds""",
    harmless="""automountServiceAccountToken dnsPolicy enableServiceLinks hostname hostnameOverride
        shareProcessNamespace subdomain""",
    activeDeadlineSeconds=Gate.LIFETIME,
    affinity=_fields(nodeAffinity=_NODE_AFFINITY, podAffinity=_POD_AFFINITY, podAntiAffinity=_POD_AFFINITY),
    containers=CONTAINER,
    dnsConfig=_fields(harmless="nameservers searches", options=_fields(harmless="name value")),
    ephemeralContainers=Gate.VALIDATION,
    evictionResponders=_fields(harmless="name priority"),
    hostAliases=_fields(harmless="hostnames ip"),
    hostUsers=GateIf(Gate.KUBELET, lambda value: not value),
    imagePullSecrets=_fields(harmless="name"),
    initContainers=CONTAINER,
    os=_fields(name=_unless(Gate.KUBELET, "linux")),
    podNetwork=_unless(Gate.KUBELET, "Default"),
    readinessGates=Gate.READINESS,
    resourceClaims=Gate.DEVICES,
    resources=RESOURCES,
    runtimeClassName=Gate.RUNTIME,
    schedulerName=_unless(Gate.SCHEDULER, "default-scheduler"),
    schedulingGates=_fields(modelled="name"),
    schedulingGroup=Gate.POD_GROUP,
    securityContext=_POD_SECURITY,
    setHostnameAsFQDN=GateIf(Gate.CONTAINER, bool),
    tolerations=_fields(modelled="effect key operator tolerationSeconds value"),
    topologySpreadConstraints=_SPREAD,
    volumes=VOLUME,
    workloadRef=Gate.POD_GROUP,
)

# ---------------------------------------------------------------- kinds

KINDS = {
    **_fields(
        modelled="""ConfigMap CronJob DaemonSet Deployment HorizontalPodAutoscaler Ingress Job
            MutatingWebhookConfiguration Namespace NetworkPolicy Node PersistentVolume PersistentVolumeClaim Pod
            PodDisruptionBudget PriorityClass ReplicaSet RuntimeClass Secret Service StatefulSet StorageClass
            ValidatingWebhookConfiguration""",
        harmless="""APIService AuthorizationConditionsReview Binding CSIDriver CertificateSigningRequest ClusterRole
            ClusterRoleBinding ComponentStatus ControllerRevision CustomResourceDefinition EndpointSlice Endpoints
            Event Eviction EvictionRequest FlowSchema IPAddress IngressClass Lease LeaseCandidate
            LocalSubjectAccessReview PodTemplate PriorityLevelConfiguration ResourcePoolStatusRequest Role
            RoleBinding Scale SelfSubjectAccessReview SelfSubjectReview SelfSubjectRulesReview ServiceCIDR
            StorageVersion StorageVersionMigration SubjectAccessReview TokenRequest TokenReview""",
    ),
    # These matter only to pods with a field that has the same gate.
    **_each("DeviceClass DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice", Gate.DEVICES),
    **_each("CompositePodGroup PodGroup Workload", Gate.POD_GROUP),
    **_each("ClusterTrustBundle PodCertificateRequest", Gate.MOUNT),
    "VolumeAttributesClass": Gate.VOLUME_BINDING,
    # These are gates for the pods that they may stop in a way that is not modelled.
    **_each("MutatingAdmissionPolicy MutatingAdmissionPolicyBinding", Gate.POLICY),
    **_each("ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding", Gate.POLICY),
    **_each("CSINode VolumeAttachment", Gate.VOLUME_LIMIT),
    "CSIStorageCapacity": Gate.VOLUME_BINDING,
    "LimitRange": Gate.LIMIT_RANGE,
    "ReplicationController": Gate.CAPACITY,
    "ResourceQuota": Gate.QUOTA,
    "ServiceAccount": Gate.SERVICE_ACCOUNT,
}


def gates_of_fields(written: object, fields: Mapping[str, Entry]) -> tuple[Unjudged, ...]:
    """The gates of the fields that a part of a manifest sets, each with its path."""
    return tuple(dict.fromkeys(_gates_below(written, fields, "")))


def _gates_below(written: object, fields: Mapping[str, Entry], path: str) -> Iterator[Unjudged]:
    for name, entry in fields.items():
        if isinstance(entry, NoGate) or (value := at(written, name)) in (None, ""):
            continue
        if isinstance(entry, Gate):
            yield Unjudged(entry, path + name)
        elif not isinstance(entry, GateIf):
            for item in items_of(value) or [value]:
                yield from _gates_below(item, entry, f"{path}{name}.")
        elif entry.applies(value):
            yield Unjudged(entry.gate, path + name)


def gate_of_object(cause: Ref) -> Unjudged:
    """The gate for a pod that an object may stop."""
    gate = KINDS[cause.kind]
    assert isinstance(gate, Gate), f"the ledger says that no {cause.kind} is a gate"
    return Unjudged(gate, str(cause))
