"""The subresources that are not the object itself: the scale of a workload; the log, binding and eviction of a pod.

Source: ScaleREST in pkg/registry/apps/*/storage, pkg/registry/core/pod/storage
"""

from attrs import evolve

from clusterproof.models.kubernetes.api.rest import errors
from clusterproof.models.kubernetes.api.rest.decoding import DecodingError, decoded
from clusterproof.models.kubernetes.api.rest.schemas import built_in_schema
from clusterproof.models.kubernetes.api.rest.selection import selector_text
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of, value_at
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.operators.api_server.deletion import delete
from clusterproof.models.operators.api_server.etcd import find_all, with_stored
from clusterproof.models.operators.api_server.exchange import Exchange, Handled
from clusterproof.models.operators.api_server.messages import Response
from clusterproof.models.operators.api_server.writes import check_patch_type, patched, replace

SCHEDULER = "kube-scheduler"

_METADATA = ("name", "namespace", "uid", "resourceVersion", "creationTimestamp")
_PATHS = {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}
_SCALE = "autoscaling.v1.Scale"
_CREATED = Response(
    201, text_of({"apiVersion": "v1", "kind": "Status", "metadata": {}, "status": "Success", "code": 201})
)


def get_scale(x: Exchange) -> Handled:
    """GET of the scale."""
    return x.objects, Response(200, text_of(_scale_of(x, x.read(x.existing()))))


def set_scale(x: Exchange) -> Handled:
    """PUT or PATCH of the scale."""
    stored, schema = x.existing(), built_in_schema(_SCALE)
    old = x.read(stored)
    if x.request.method == "PATCH":
        check_patch_type(x)
    try:
        scale = decoded(patched(x, _scale_of(x, old), schema) if x.request.method == "PATCH" else x.sent(), schema, [])
    except DecodingError as error:
        raise errors.bad_request(str(error)) from None
    change: Json = scale["spec"].get("replicas", 0)
    names = _path(x, "specReplicasPath").split(".")
    for name in reversed(names):
        change = {name: change}
    version = scale["metadata"].get("resourceVersion", old["metadata"]["resourceVersion"])
    new = merged(old, change | {"metadata": {"resourceVersion": version}}, keys={})
    objects, response = replace(x, stored, new, tuple(f"f:{name}" for name in names))
    return objects, Response(200, text_of(_scale_of(x, response.body())))


def _path(x: Exchange, name: str) -> str:
    path: str = (value_at(x.kind.definition, "subresources.scale") or _PATHS).get(name, "")
    return path.removeprefix(".")


def _scale_of(x: Exchange, body: Body) -> Body:
    selector = (
        value_at(body, _path(x, "labelSelectorPath")) if x.kind.is_custom else selector_text(body["spec"]["selector"])
    )
    scale = {
        "apiVersion": "autoscaling/v1",
        "kind": "Scale",
        "metadata": {name: body["metadata"].get(name) for name in _METADATA},
        "spec": {"replicas": value_at(body, _path(x, "specReplicasPath"))},
        "status": {"replicas": value_at(body, _path(x, "statusReplicasPath")), "selector": selector},
    }
    if scale["spec"] == {"replicas": None} and x.request.method == "GET":
        message = f"Internal error occurred: the spec replicas field .{_path(x, 'specReplicasPath')} does not exist"
        raise errors.StatusError(500, "InternalError", message)
    found: Body = decoded(scale, built_in_schema(_SCALE), [])
    return found


def get_log(x: Exchange) -> Handled:
    """GET of the log of a pod, which has written nothing."""
    x.existing()
    return x.objects, Response(200, "")


def bind(x: Exchange) -> Handled:
    """POST of a Binding. The condition PodScheduled is left to the write of the status that follows."""
    if x.request.agent != SCHEDULER:
        raise errors.NotModelledError("a scheduler of your own is not modelled")
    stored = x.existing()
    pod = stored.body()
    pod["spec"]["nodeName"], pod["metadata"]["resourceVersion"] = value_at(x.sent(), "target.name"), x.fresh.version
    return with_stored(x.objects, x.to_store(pod, stored.managers)), _CREATED


def evict(x: Exchange) -> Handled:
    """POST of an Eviction."""
    if find_all(x.objects, "poddisruptionbudgets.policy", x.namespace):
        raise errors.NotModelledError("an eviction in a namespace with a PodDisruptionBudget is not modelled")
    options = text_of(value_at(x.sent(), "deleteOptions") or {})
    objects, _ = delete(evolve(x, request=x.request._replace(body=options), subresource=""))
    return objects, _CREATED
