"""Objects that only the validation by the schema tells apart. A real API server judges them, too."""

from support.kubernetes.builder import Object, claim, flow, ingress, thing, webhook, workload

RBAC = "rbac.authorization.k8s.io/v1"
INVALID, UNKNOWN, REMOVED = "fails invalid-field", "fails unknown-field", "fails removed-api"


def secret(**data: object) -> Object:
    """Return a Secret."""
    return thing("Secret", "login", data=data)


def _pod(fields: str) -> Object:
    return workload(pod=flow(fields))


def _security(fields: str) -> Object:
    return _pod(f"securityContext: {{{fields}}}")


def _binding(kind: str, subject: str = "") -> Object:
    subjects = [{"kind": "ServiceAccount", "name": "web", **flow(subject)}]
    return thing(kind, "system:web", RBAC, roleRef={"kind": "ClusterRole", "name": "view"}, subjects=subjects)


def _backend(fields: str) -> Object:
    return ingress(defaultBackend=flow(fields))


_ROLE = thing("Role", "web", RBAC)
_CLASS = thing("StorageClass", "disks", "storage.k8s.io/v1", provisioner="ebs.csi.aws.com")
_BACKEND = _backend("service: {name: web, port: {number: 80}}")
_VOLUME = "capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}"
_PROFILE = _security("seccompProfile: {type: RuntimeDefault}")

PAIRS: dict[str, tuple[str, Object, Object]] = {
    "a quoted number": (INVALID, _security("runAsUser: '1'"), _security("runAsUser: 1.0")),
    "no base64": (INVALID, secret(word="a b"), secret(word="YQ==")),
    "a boolean annotation": (INVALID, ingress(marks={"a": True}), ingress(marks={"a": "true"})),
    "a required field": (INVALID, webhook(sideEffects=None), webhook()),
    "an optional field that is needed": (
        INVALID,
        _pod("volumes: [{name: a, secret: {secretName: ''}}]"),
        _pod("volumes: [{name: a, secret: {secretName: a}}]"),
    ),
    "a rule of a kind": (INVALID, _binding("ClusterRoleBinding"), _binding("ClusterRoleBinding", "namespace: a")),
    "a name": (INVALID, thing("ServiceAccount", "Web"), thing("ServiceAccount", "web")),
    "a misspelt value": (INVALID, _security("seccompProfile: {type: runtime/default}"), _PROFILE),
    "a misplaced value": (
        INVALID,
        _security("supplementalGroupsPolicy: OnRootMismatch"),
        _security("fsGroupChangePolicy: OnRootMismatch"),
    ),
    "a value of an earlier API": (INVALID, webhook(sideEffects="Unknown"), webhook(sideEffects="NoneOnDryRun")),
    "a value of another kind": (INVALID, _CLASS | {"reclaimPolicy": "Recycle"}, _CLASS | {"reclaimPolicy": "Retain"}),
    "another value": ("warns invalid-field", _security("seccompProfile: {type: Learned}"), _PROFILE),
    "a misspelt field": (UNKNOWN, _security("fsgroup: 1"), _security("fsGroup: 1")),
    "a misplaced field": (UNKNOWN, _pod("fsGroup: 1"), _security("fsGroup: 1")),
    "a field of another kind": (UNKNOWN, workload(updateStrategy={}), workload(strategy={})),
    "a field of an earlier API": (UNKNOWN, _backend("serviceName: web"), _BACKEND),
    "another field": ("warns unknown-field", _pod("hostnamePolicy: a"), _pod("hostname: a")),
    "a removed version": (REMOVED, _ROLE | {"apiVersion": f"{RBAC}beta1"}, _ROLE),
    "another group": (REMOVED, _ROLE | {"apiVersion": "v1"}, _ROLE),
    "a misspelt kind": (INVALID, _ROLE | {"kind": "Roles"}, _ROLE),
}
"""The effect and the code of the mistake, the flawed object, and the mended one."""

TOLERATED = (
    _binding("RoleBinding"),
    _pod("zzz: null, imagePullSecrets: [null, {name: ''}], dnsPolicy: ''"),
    _security("sysctls: [{name: kernel.msgmax}]"),
    workload(kind="StatefulSet"),
    thing("Secret", "tls", type="kubernetes.io/tls", stringData={"tls.crt": "", "tls.key": ""}),
    claim("data", dataSource={}),
    thing("PersistentVolume", "data", spec=flow(_VOLUME + ", persistentVolumeReclaimPolicy: Recycle")),
    thing("IPAddress", "2001:db8::1", "networking.k8s.io/v1", spec=flow("parentRef: {resource: services, name: a}")),
)
