"""Checks an object before it is stored. The readers of manifests have the rules for most built-in kinds.

Source: staging/src/k8s.io/apimachinery/pkg/api/validation/objectmeta.go, pkg/apis/*/validation
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache

from clusterproof.models.kubernetes.api import ObjectMeta
from clusterproof.models.kubernetes.api.rest.custom_validation import schema_causes
from clusterproof.models.kubernetes.api.rest.errors import Cause, forbidden_value, invalid_value, required_value
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of, value_at, without_fields
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.immutable_fields import IMMUTABLE_FIELDS
from clusterproof.models.kubernetes.manifests.kinds import READERS
from clusterproof.models.kubernetes.manifests.names import (
    DNS_LABEL,
    DNS_SUBDOMAIN,
    LABEL_KEY,
    LABEL_VALUE,
    PATH_SEGMENT,
    SERVICE_NAME,
)
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

_VERSION = "1.34"
_NAMES = {"Namespace": DNS_LABEL, "Service": SERVICE_NAME, "StatefulSet": DNS_LABEL} | dict.fromkeys(
    ("ClusterRole", "ClusterRoleBinding", "Event", "PodDisruptionBudget", "Role", "RoleBinding"), PATH_SEGMENT
)
_STANDARD_FINALIZERS = ("kubernetes", "orphan", "foregroundDeletion")
_ANY_FINALIZER = ("Lease", "PodDisruptionBudget")
"""The kinds whose finalizers need no domain."""
_SECRET_KEYS = {
    "kubernetes.io/dockercfg": (".dockercfg",),
    "kubernetes.io/dockerconfigjson": (".dockerconfigjson",),
    "kubernetes.io/ssh-auth": ("ssh-privatekey",),
    "kubernetes.io/tls": ("tls.crt", "tls.key"),
}
_IMMUTABLE_IN_JOB = ("selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex", "successPolicy")
_MUTABLE_IN_POD = ("activeDeadlineSeconds", "schedulingGates", "tolerations")
_MUTABLE_IN_SUSPENDED_JOB = ("affinity", "nodeSelector", "schedulingGates", "tolerations")


def causes_of(kind: Kind, new: Body, old: Body | None, subresource: str) -> list[Cause]:
    """The reasons why an object may not be stored; empty if it is valid."""
    causes = list(_metadata_causes(kind, new["metadata"]))
    if old is not None:
        causes += _metadata_update_causes(new["metadata"], old["metadata"])
    if kind.is_custom:
        return [*causes, *schema_causes(new, old, kind.schema)]
    if kind.kind not in _ANY_FINALIZER and (kind.kind, subresource) != ("CronJob", "status"):
        causes += _finalizer_causes(new["metadata"].get("finalizers", []))
    if causes or subresource == "status":
        return causes
    text = _content(new)
    causes += _reader_causes(kind.api_version, kind.kind, text) or _unsupported_values(new, kind.schema, "")
    causes += _RULES[kind.kind](new) if kind.kind in _RULES else ()
    if old is not None and not causes and (before := _content(old)) != text:
        for field in IMMUTABLE_FIELDS.get((kind.group, kind.kind), ()):
            if field.is_refused(_written(before), _written(text), _VERSION):
                causes.append(_immutable(kind, field.path, new))
        causes += _UPDATE_RULES[kind.kind](new, old) if kind.kind in _UPDATE_RULES else ()
    return causes


def _metadata_causes(kind: Kind, metadata: Body) -> Iterator[Cause]:
    syntax = DNS_SUBDOMAIN if kind.is_custom else _NAMES.get(kind.kind, DNS_SUBDOMAIN)
    if kind.group.endswith(".openshift.io"):  # OpenShift has its own API server, with names such as sso:alice
        syntax = PATH_SEGMENT
    if "name" not in metadata:
        yield required_value("metadata.name", "name or generateName is required")
    elif not syntax(metadata["name"]):
        yield invalid_value("metadata.name", metadata["name"], f"is not {syntax.advice}")
    labels, finalizers = metadata.get("labels", {}), metadata.get("finalizers", ())
    for field, texts, expected in (
        ("labels", labels, LABEL_KEY),
        ("labels", labels.values(), LABEL_VALUE),
        ("annotations", map(str.lower, metadata.get("annotations", ())), LABEL_KEY),
        ("finalizers", finalizers, LABEL_KEY),
    ):
        why = f"is not {expected.advice}"
        yield from (invalid_value(f"metadata.{field}", text, why) for text in texts if not expected(text))
    owners = metadata.get("ownerReferences", ())
    for name in ("apiVersion", "kind", "name", "uid"):
        if not all(owner[name] for owner in owners):
            yield invalid_value(f"metadata.ownerReferences.{name}", "", f"{name} must not be empty")
    if sum(owner.get("controller", False) for owner in owners) > 1:
        yield invalid_value("metadata.ownerReferences", owners, "Only one reference can have Controller set to true")


def _finalizer_causes(finalizers: list[str]) -> Iterator[Cause]:
    why = "name is neither a standard finalizer name nor is it fully qualified"
    for index, name in enumerate(finalizers):
        if "/" not in name and name not in _STANDARD_FINALIZERS:
            yield invalid_value(f"metadata.finalizers[{index}]", name, why)


def _metadata_update_causes(new: Body, old: Body) -> Iterator[Cause]:
    added = sorted({*new.get("finalizers", ())} - {*old.get("finalizers", ())})
    if added and "deletionTimestamp" in old:
        why = f"no new finalizers can be added if the object is being deleted, found new finalizers {text_of(added)}"
        yield forbidden_value("metadata.finalizers", why)
    for name in ("uid", "deletionTimestamp", "deletionGracePeriodSeconds"):
        if new.get(name) != old.get(name):
            yield invalid_value(f"metadata.{name}", new.get(name), "field is immutable")


def _content(body: Body) -> str:
    """An object as text without metadata and status, so that the result of reading it can be cached."""
    if body["kind"] == "Job":  # its selector has been generated by now
        body = body | {"spec": body["spec"] | {"manualSelector": True}}
    return text_of({**body, "metadata": {"name": body["metadata"]["name"]}, "status": None})


@lru_cache(maxsize=1024)
def _written(text: str) -> WrittenObject:
    top = Fields.of(parse_documents(text, "")[0], "", Document(""))
    version, kind = top.text("apiVersion", ""), top.text("kind", "")
    return WrittenObject(api_version=version, kind=kind, metadata=ObjectMeta(name=""), node=top.node, source=top.source)


@lru_cache(maxsize=1024)
def _reader_causes(api_version: str, kind: str, text: str) -> tuple[Cause, ...]:
    try:
        if reader := READERS.get((api_version, kind)):
            reader(Fields.of(_written(text).node, "", Document("")))
    except ManifestError as error:
        return (Cause(error.field, "Invalid", f"Invalid value: {error.message}"),)
    return ()


def _unsupported_values(value: Json, schema: Schema, path: str) -> Iterator[Cause]:
    if isinstance(value, list):
        for index, each in enumerate(value):
            yield from _unsupported_values(each, schema.items, f"{path}[{index}]")
    elif isinstance(value, dict):
        missing = (name for name in schema.rules.get("required", ()) if value.get(name) is None)
        yield from (
            required_value(f"{path}.{name}"[1:]) for name in missing if "omitempty" not in schema.fields[name].rules
        )
        for name in sorted(value.keys() & schema.fields.keys() - {"status"}):
            yield from _unsupported_values(value[name], schema.fields[name], f"{path}.{name}")
    elif value and value not in schema.rules.get("enum", [value]):
        yield Cause(path[1:], "NotSupported", f"Unsupported value: {text_of(value)}")


def _immutable(kind: Kind, path: str, new: Body) -> Cause:
    if kind.kind == "StatefulSet":
        mutable = (
            "'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', "
            "'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds'"
        )
        return forbidden_value("spec", f"updates to statefulset spec for fields other than {mutable} are forbidden")
    return invalid_value(path, value_at(new, path), "field is immutable")


def _secret_causes(secret: Body) -> Iterator[Cause]:
    needed = _SECRET_KEYS.get(secret["type"], ())
    return (required_value(f"data[{key}]") for key in needed if key not in secret.get("data", ()))


def _role_causes(role: Body) -> Iterator[Cause]:
    for index, rule in enumerate(role["rules"] or ()):
        needed = () if "nonResourceURLs" in rule else ("apiGroups", "resources")
        yield from (required_value(f"rules[{index}].{name}") for name in needed if name not in rule)


def _binding_causes(binding: Body) -> Iterator[Cause]:
    yield from (required_value(f"roleRef.{name}") for name in ("kind", "name") if not binding["roleRef"][name])
    for index, subject in enumerate(binding.get("subjects", ())):
        is_placed = binding["kind"] == "RoleBinding" or subject["kind"] != "ServiceAccount"
        needed = ("kind", "name") if is_placed else ("name", "namespace")
        yield from (required_value(f"subjects[{index}].{name}") for name in needed if not subject.get(name))


def _autoscaler_causes(autoscaler: Body) -> Iterator[Cause]:
    if autoscaler["spec"].get("minReplicas") == 0 and not has(_VERSION, "HPAScaleToZero"):
        yield invalid_value("spec.minReplicas", 0, "must be greater than or equal to 1")


def _ingress_causes(ingress: Body) -> Iterator[Cause]:
    for index, rule in enumerate(ingress["spec"].get("rules", ())):
        if "host" in rule and not DNS_SUBDOMAIN(rule["host"].removeprefix("*.")):
            yield invalid_value(f"spec.rules[{index}].host", rule["host"], f"is not {DNS_SUBDOMAIN.advice}")
    if ingress["spec"].keys().isdisjoint(("defaultBackend", "rules")):
        yield invalid_value("spec", None, "either `defaultBackend` or `rules` must be specified")


def _pod_update_causes(new: Body, old: Body) -> Iterator[Cause]:
    def fixed(spec: Body) -> Body:
        lists = {name: spec.get(name, ()) for name in ("containers", "initContainers")}
        return without_fields(spec, *_MUTABLE_IN_POD) | {
            name: [without_fields(each, "image") for each in containers] for name, containers in lists.items()
        }

    before, after = old["spec"], new["spec"]
    tolerations = [without_fields(each, "tolerationSeconds") for each in after.get("tolerations", ())]
    if any(without_fields(each, "tolerationSeconds") not in tolerations for each in before.get("tolerations", ())):
        yield forbidden_value(
            "spec.tolerations", "existing toleration can not be modified except its tolerationSeconds"
        )
    if fixed(before) != fixed(after):
        yield forbidden_value("spec", "pod updates may not change fields other than `spec.containers[*].image`")


def _job_update_causes(new: Body, old: Body) -> Iterator[Cause]:
    before, after = old["spec"], new["spec"]
    is_elastic = after["completionMode"] == "Indexed" and after.get("completions") == after["parallelism"]
    changed = [name for name in _IMMUTABLE_IN_JOB if before.get(name) != after.get(name)]
    if before.get("completions") != after.get("completions") and not is_elastic:
        changed.append("completions")
    templates = [spec["template"] for spec in (before, after)]
    if before["suspend"] and "startTime" not in old["status"]:
        templates = [without_fields(each["spec"], *_MUTABLE_IN_SUSPENDED_JOB) for each in templates]
    if templates[0] != templates[1]:
        changed.append("template")
    return (invalid_value(f"spec.{name}", after.get(name), "field is immutable") for name in changed)


def _claim_update_causes(new: Body, old: Body) -> Iterator[Cause]:
    if new["spec"]["resources"] != old["spec"]["resources"] and old["status"]["phase"] != "Bound":
        yield forbidden_value("spec", "spec is immutable after creation except resources.requests for bound claims")
    if old["spec"].get("storageClassName") not in (None, new["spec"].get("storageClassName")):
        yield forbidden_value("spec", "spec is immutable after creation")


_RULES = {
    "ClusterRole": _role_causes,
    "ClusterRoleBinding": _binding_causes,
    "RoleBinding": _binding_causes,
    "HorizontalPodAutoscaler": _autoscaler_causes,
    "Ingress": _ingress_causes,
    "Role": _role_causes,
    "Secret": _secret_causes,
}
_UPDATE_RULES = {"Job": _job_update_causes, "PersistentVolumeClaim": _claim_update_causes, "Pod": _pod_update_causes}
