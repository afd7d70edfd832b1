"""Creates, updates, patches and applies objects.

Source: staging/src/k8s.io/apiserver/pkg/endpoints/handlers, pkg/registry/generic/registry/store.go, pkg/registry/rest
"""

from attrs import evolve

from clusterproof.models.kubernetes.api.rest import errors
from clusterproof.models.kubernetes.api.rest.custom_validation import schema_causes
from clusterproof.models.kubernetes.api.rest.decoding import DecodingError, add_custom_defaults, decoded
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, StatusError
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, copy_field, text_of, value_at
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.operators.api_server import admission, patches
from clusterproof.models.operators.api_server.etcd import bodies, with_stored, without
from clusterproof.models.operators.api_server.exchange import Exchange, Handled
from clusterproof.models.operators.api_server.field_managers import Manager, Owners, Write, owners_text, read_owners
from clusterproof.models.operators.api_server.field_sets import FieldPath
from clusterproof.models.operators.api_server.messages import (
    JSON_PATCH,
    MERGE_PATCH,
    STRATEGIC_MERGE_PATCH,
    Response,
    Stored,
)
from clusterproof.models.operators.api_server.services import allocate
from clusterproof.models.operators.api_server.strategies import ignored_fields, prepare_new, prepared_update
from clusterproof.models.operators.api_server.validation import causes_of

_CREATED_BY_UPDATE = frozenset(
    {"ClusterRole", "ClusterRoleBinding", "Endpoints", "Event", "Lease", "LimitRange", "Role", "RoleBinding", "Service"}
)
_UPDATED_ONLY_WITH_VERSION = frozenset({"Lease", "PodDisruptionBudget", "RuntimeClass"})
_MODIFIED = "the object has been modified; please apply your changes to the latest version and try again"
_MAX_PREFIX_LENGTH = 58
_FIRST_OWNER = Manager("before-first-apply", "Update", "")


def create(x: Exchange) -> Handled:
    """POST."""
    new = _decode_object(x, x.sent())
    return _create(x, new, _owners_after(x, {}, _empty(x), new))


def update(x: Exchange) -> Handled:
    """PUT."""
    new, stored = _decode_object(x, x.sent()), x.found()
    uid, actual = new["metadata"].get("uid"), "" if stored is None else stored.body()["metadata"]["uid"]
    if stored is None and (x.kind.is_custom or x.kind.kind not in _CREATED_BY_UPDATE):
        raise errors.not_found(x.kind.resource, x.name)
    if uid not in (None, actual):
        why = f"Precondition failed: UID in precondition: {uid}, UID in object meta: {actual}"
        raise errors.conflict(x.kind.resource, x.name, why)
    if stored is None:
        return _create(x, new, _owners_after(x, {}, _empty(x), new))
    return replace(x, stored, new)


def patch(x: Exchange) -> Handled:
    """PATCH, except for server-side apply."""
    check_patch_type(x)
    stored = x.existing()
    return replace(x, stored, _decode_object(x, patched(x, x.read(stored), x.kind.schema)))


def check_patch_type(x: Exchange) -> None:
    """Raise StatusError for a kind of patch that the resource does not accept."""
    accepted = (JSON_PATCH, MERGE_PATCH, *(() if x.kind.is_custom else (STRATEGIC_MERGE_PATCH,)))
    if x.request.content_type not in accepted:
        message = (
            f"the body of the request was in an unknown format - accepted media types include: {', '.join(accepted)}"
        )
        raise StatusError(415, "UnsupportedMediaType", message)
    if x.request.parameter("force"):
        cause = errors.forbidden_value("force", "may not be specified for non-apply patch")
        raise errors.invalid("PatchOptions.meta.k8s.io", "", [cause])


def patched(x: Exchange, old: Body, schema: Schema) -> Json:
    """An object after the patch of the request. Raises StatusError."""
    sent = x.sent()
    if x.request.content_type == JSON_PATCH:
        return patches.json_patched(old, sent)
    if not isinstance(sent, dict):
        raise errors.bad_request(
            "error decoding patch: json: cannot unmarshal into Go value of type map[string]interface {}"
        )
    if x.request.content_type == MERGE_PATCH:
        return merged(old, sent, keys={})
    return patches.strategically_patched(old, sent, schema)


def apply(x: Exchange) -> Handled:
    """Server-side apply."""
    if not x.request.parameter("fieldManager"):
        cause = errors.required_value("fieldManager", "is required for apply patch")
        raise errors.invalid("PatchOptions.meta.k8s.io", "", [cause])
    stored, given = x.existing() if x.subresource and x.kind.resource != "services" else x.found(), x.sent()
    if (value_at(given, "apiVersion"), value_at(given, "kind")) != (x.kind.api_version, x.kind.kind):
        raise errors.bad_request(
            f"invalid object type: {value_at(given, 'apiVersion')}, Kind={value_at(given, 'kind')}"
        )
    live, owners = (_empty(x), {}) if stored is None else (x.read(stored), read_owners(stored.managers))
    owners = owners or _write(x, "Update")._replace(manager=_FIRST_OWNER).updated({}, _empty(x), live)
    merged, owners = _write(x, "Apply").applied(owners, live, given, force=x.request.flag("force"))
    new = _decode_object(x, merged)
    if stored is not None:
        return _replace(x, stored, new, owners)
    if "uid" in new["metadata"]:
        why = "uid mismatch: the provided object specified a UID, and no existing object was found"
        raise errors.conflict(x.kind.resource, x.name, why)
    return _create(x, new, owners)


def _write(x: Exchange, operation: str) -> Write:
    manager = Manager(x.request.parameter("fieldManager") or x.request.agent, operation, x.subresource)
    ignored = [tuple(f"f:{name}" for name in path.split(".")) for path in ignored_fields(x.kind, x.subresource)]
    return Write(manager, x.kind.schema, tuple(ignored))


def _owners_after(x: Exchange, owners: Owners, old: Body, new: Body) -> Owners:
    """The owners after a write. A value of the wrong type clears all owners, even in a part that is ignored."""
    if x.kind.is_custom and any(each.reason == "TypeInvalid" for each in schema_causes(new, None, x.kind.schema)):
        return {}
    return _write(x, "Update").updated(owners, old, new)


def _empty(x: Exchange) -> Body:
    empty: Body = {"metadata": {}} if x.kind.is_custom else decoded({}, x.kind.schema, [])
    return empty


def _decode_object(x: Exchange, value: Json) -> Body:
    """The object that a request asks for, decoded and with its defaults."""
    kind, unknown = x.kind, list[str]()
    if not isinstance(value, dict):
        raise errors.bad_request("the body of the request is not an object")
    for name, expected in (("apiVersion", kind.api_version), ("kind", kind.kind)):
        given = value.get(name) or ("" if kind.is_custom else expected)
        if given and name == "kind" and given != expected and kind.is_custom:
            cause = errors.invalid_value("kind", given, f"must be {expected}")
            raise errors.invalid(kind.qualified, value_at(value, "metadata.name") or "", [cause])
        if given != expected:
            raise errors.bad_request(f"the {name} in the data ({given}) does not match the expected one ({expected})")
    try:
        new = x.completed(value | {"apiVersion": kind.api_version, "kind": kind.kind}, unknown)
    except DecodingError as error:
        raise _undecodable(x, str(error)) from None
    if unknown and x.request.parameter("fieldValidation") == "Strict":
        raise _undecodable(x, "strict decoding error: " + ", ".join(f'unknown field "{each}"' for each in unknown))
    _check_metadata(x, new["metadata"])
    return new


def _undecodable(x: Exchange, why: str) -> StatusError:
    kind = x.kind
    if x.request.content_type.endswith("patch+yaml"):
        return StatusError(500, "", f"failed to create typed patch object: {why}")
    if x.request.method == "PATCH":
        return errors.invalid("", "", [errors.invalid_value("patch", "", why)])
    return errors.bad_request(f'{kind.kind} in version "{kind.version}" cannot be handled as a {kind.kind}: {why}')


def _check_metadata(x: Exchange, metadata: Body) -> None:
    if "managedFields" in metadata:
        raise NotModelledError("writing metadata.managedFields is not modelled")
    if x.name and metadata.get("name") != x.name:
        name = metadata.get("name", "")
        raise errors.bad_request(f"the name of the object ({name}) does not match the name on the URL ({x.name})")
    if not x.kind.namespaced:
        metadata.pop("namespace", None)
    elif metadata.setdefault("namespace", x.namespace) != x.namespace:
        raise errors.bad_request(
            "the namespace of the provided object does not match the namespace sent on the request"
        )
    if owners := metadata.get("ownerReferences"):
        metadata["ownerReferences"] = list({text_of(each): each for each in owners}.values())


def _create(x: Exchange, new: Body, owners: Owners) -> Handled:
    if x.subresource:
        raise NotModelledError("a write to the status of a missing Service creates it, which is not modelled")
    metadata = new["metadata"]
    admission.admit_new(x.objects, x.kind, new)
    for name in ("deletionTimestamp", "deletionGracePeriodSeconds", "selfLink"):
        metadata.pop(name, None)
    metadata.update(uid=x.fresh.uid, creationTimestamp=x.fresh.now)
    if "generateName" in metadata and "name" not in metadata:
        metadata["name"] = metadata["generateName"][:_MAX_PREFIX_LENGTH] + x.fresh.suffix
        if "labels" in metadata:  # Go copies the object here, so a Job no longer shares them with its template
            metadata["labels"] = dict(metadata["labels"])
    x = evolve(x, name=metadata.get("name", ""))
    prepare_new(x.kind, new)
    _validate(x, new, None)
    if "resourceVersion" in metadata and x.request.method == "POST" and not x.request.parameter("dryRun"):
        raise StatusError(500, "", "resourceVersion should not be set on objects to be created")
    if (taken := x.found()) is not None:
        raise errors.already_exists(x.kind.resource, x.name, is_deleted="deletionTimestamp" in taken.body()["metadata"])
    return _store(x, new, owners_text(owners), 201)


def replace(x: Exchange, stored: Stored, new: Body, tracked: FieldPath | None = None) -> Handled:
    """Store a new version of an object, whose changed fields now belong to the sender of the request.

    The sender becomes an owner only if some field already has one. tracked: if given, only this field counts.
    """
    owners = read_owners(stored.managers)
    is_tracked = any(owners.values()) if tracked is None else any(tracked in each for each in owners.values())
    return _replace(x, stored, new, _owners_after(x, owners, x.read(stored), new) if is_tracked else owners)


def _replace(x: Exchange, stored: Stored, new: Body, owners: Owners) -> Handled:
    kind, old = x.kind, x.read(stored)
    metadata, before = new["metadata"], old["metadata"]
    if "resourceVersion" not in metadata and (kind.is_custom or kind.kind in _UPDATED_ONLY_WITH_VERSION):
        cause = errors.invalid_value("metadata.resourceVersion", 0, "must be specified for an update")
        raise errors.invalid(kind.resource, x.name, [cause])
    if metadata.setdefault("resourceVersion", before["resourceVersion"]) != before["resourceVersion"]:
        raise errors.conflict(kind.resource, x.name, _MODIFIED)
    for name in ("generation", "creationTimestamp", *(["deletionTimestamp"] if "deletionTimestamp" in before else [])):
        copy_field(before, metadata, name)
    for name in before.keys() & {"uid", "deletionGracePeriodSeconds"}:
        metadata.setdefault(name, before[name])
    admission.admit_update(kind, new, old)
    new = prepared_update(kind, new, old, x.subresource)
    _validate(x, new, old)
    if kind.resource == "persistentvolumeclaims":
        admission.check_claim_resize(x.objects, new, old)
    if is_finalized(new):
        return without(x.objects, stored.key), Response(200, text_of(new))
    managers = owners_text(owners)
    if x.to_store(new, managers) == stored:
        return x.objects, Response(200, text_of(old))
    return _store(x, new, managers, 200)


def is_finalized(body: Body) -> bool:
    """Whether an object is being deleted and waits for nothing more. Source: ShouldDeleteDuringUpdate"""
    metadata = body["metadata"]
    waits = metadata.get("finalizers") or metadata.get("deletionGracePeriodSeconds")
    is_namespace = (body["apiVersion"], body["kind"]) == ("v1", "Namespace")
    return "deletionTimestamp" in metadata and not waits and not (is_namespace and body["spec"].get("finalizers"))


def _validate(x: Exchange, new: Body, old: Body | None) -> None:
    if x.kind.resource == "services":
        others = without(x.objects, ("services", x.namespace, x.name))
        allocate(new, bodies(others, "services"))
    if causes := causes_of(x.kind, new, old, x.subresource):
        raise errors.invalid(x.kind.qualified, x.name, causes)


def _store(x: Exchange, new: Body, managers: str, code: int) -> Handled:
    if not x.request.parameter("dryRun"):
        new["metadata"]["resourceVersion"] = x.fresh.version
    if x.kind.is_custom:
        add_custom_defaults(new, x.kind.schema)  # as at each read; the status may have been dropped
    return with_stored(x.objects, x.to_store(new, managers)), Response(code, text_of(new))
