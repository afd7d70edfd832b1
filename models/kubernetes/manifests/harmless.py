"""Decides which of the fields and kinds that the model ignores cannot change a verdict. All others might."""

import re

from clusterproof.models.kubernetes.api.other import OtherObject
from clusterproof.models.kubernetes.api.rest.kinds import served_kinds
from clusterproof.models.kubernetes.decisions.admission import ledger
from clusterproof.models.kubernetes.decisions.admission.object_gates import MOUNTABLE_SECRETS

_LEDGERS = (
    (r".*\.metadata\.", ledger.POD_METADATA),
    (r"(Pod|.*\.template)\.spec\.", ledger.POD_SPEC),
    (r"(PersistentVolume(Claim)?|.*\.volumeClaimTemplates)\.spec\.", ledger.CLAIM_SPEC),
)
_AFTER_THE_START = {"evictionResponders", "host", "lifecycle", "restartPolicy", "terminationGracePeriodSeconds"}
"""The ledger is only about starts. These fields decide whom a probe asks, or how a container ends."""
_OUTSIDE_PODS = re.compile(
    r"ConfigMap\.binaryData|StatefulSet\.spec\.volumeClaimTemplates\.status|"
    r"Service\.spec\.(ports\.appProtocol|external(IPs|Name)|ipFamil\w+|loadBalancer(IP|SourceRanges))"
)
_CUSTOM_GROUPS = (
    ".cert-manager.io",
    ".external-secrets.io",
    ".gateway.networking.k8s.io",
    ".grafana.integreatly.org",
    ".monitoring.coreos.com",
    ".toolkit.fluxcd.io",
    ".traefik.containo.us",
    ".traefik.io",
)
"""Their kinds without pods only describe certificates, Secrets, routes, monitoring or sources."""
_CUSTOM_KINDS = (
    ("argoproj.io", "AppProject"),
    ("bitnami.com", "SealedSecret"),
    ("keda.sh", "ScaledObject"),
    ("keda.sh", "TriggerAuthentication"),
    ("route.openshift.io", "Route"),
)


def is_harmless_field(kind: str, path: str, value: object) -> bool:
    """Whether an ignored field of some kind of object cannot change a verdict with this value."""
    full = re.sub(r"\[.*?]", "", f"{kind}.{path}")
    for above, entries in _LEDGERS:
        if match := re.match(above, full):
            names = full[match.end() :].split(".")
            for name in reversed(names):
                value = {name: value}
            is_known = names[0] in entries and _AFTER_THE_START.isdisjoint(names)
            return is_known and not ledger.gates_of_fields(value, entries)
    return bool(_OUTSIDE_PODS.fullmatch(full))


def is_harmless_object(other: OtherObject) -> bool:
    """Whether an ignored object without pods cannot change a verdict. A policy or a custom autoscaler can."""
    if (other.api_version, other.kind) == ("v1", "ServiceAccount"):
        return MOUNTABLE_SECRETS not in other.metadata.annotations
    if (other.api_version, other.kind) in served_kinds():
        return isinstance(ledger.KINDS.get(other.kind), ledger.NoGate)
    group = other.api_version.rpartition("/")[0]
    return (group, other.kind) in _CUSTOM_KINDS or f".{group}".endswith(_CUSTOM_GROUPS)
