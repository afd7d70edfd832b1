"""Deletes an object, or marks it as being deleted.

Source: staging/src/k8s.io/apiserver/pkg/registry/generic/registry/store.go (Delete), pkg/registry/rest/delete.go
"""

from datetime import datetime, timedelta

from clusterproof.models.kubernetes.api.rest import errors
from clusterproof.models.kubernetes.api.rest.values import Body, text_of, value_at
from clusterproof.models.kubernetes.decisions.deletion import (
    PropagationPolicy,
    deletion_finalizers_for_garbage_collection,
)
from clusterproof.models.operators.api_server.etcd import with_stored, without
from clusterproof.models.operators.api_server.exchange import Exchange, Handled
from clusterproof.models.operators.api_server.messages import Response
from clusterproof.models.operators.api_server.writes import is_finalized

_ANSWERED_WITH_THE_OBJECT = frozenset(
    {
        *("namespaces", "persistentvolumeclaims", "persistentvolumes", "pods", "podtemplates", "resourcequotas"),
        *("serviceaccounts", "services", "storageclasses.storage.k8s.io"),
    }
)
_IMMORTAL_NAMESPACES = ("default", "kube-public", "kube-system")


def delete(x: Exchange) -> Handled:
    """DELETE of one object."""
    kind, options = x.kind, _options(x)
    policy = _policy(options)
    if kind.resource == "namespaces" and x.name in _IMMORTAL_NAMESPACES:
        raise errors.forbidden(kind.resource, x.name, "this namespace may not be deleted")
    stored = x.existing()
    body = x.read(stored)
    metadata = body["metadata"]
    _check_preconditions(x, options, metadata)
    # A Job orphans its pods unless the request says otherwise. Source: pkg/registry/batch/job/strategy.go
    default = PropagationPolicy.ORPHAN if kind.resource == "jobs.batch" else PropagationPolicy.BACKGROUND
    finalizers = deletion_finalizers_for_garbage_collection(metadata.get("finalizers", ()), policy, default)
    marked = _marked(x, body, _grace_period(x, options, body), finalizers)
    version = metadata["resourceVersion"] if options.get("dryRun") else x.fresh.version
    if is_finalized(marked):
        objects = without(x.objects, stored.key)
        answer = marked if kind.resource == "pods" else body
        answer["metadata"]["resourceVersion"] = version
        if kind.resource not in _ANSWERED_WITH_THE_OBJECT:
            details = errors.details_of(kind.resource, x.name) | {"uid": metadata["uid"]}
            answer = {"apiVersion": "v1", "kind": "Status", "metadata": {}, "status": "Success", "details": details}
    else:
        if marked != body:
            marked["metadata"]["resourceVersion"] = version
        objects, answer = with_stored(x.objects, x.to_store(marked, stored.managers)), marked
    is_accepted = options.get("orphanDependents") is False and not is_finalized(marked)
    return x.objects if options.get("dryRun") else objects, Response(202 if is_accepted else 200, text_of(answer))


def _options(x: Exchange) -> Body:
    """The DeleteOptions, from the body or else from the query."""
    sent = x.sent()
    if isinstance(sent, dict):
        return sent
    options: Body = dict(x.request.query)
    if "orphanDependents" in options:
        options["orphanDependents"] = x.request.flag("orphanDependents")
    return options


def _policy(options: Body) -> PropagationPolicy | None:
    named, orphans = options.get("propagationPolicy"), options.get("orphanDependents")
    if named is None:
        return None if orphans is None else PropagationPolicy.ORPHAN if orphans else PropagationPolicy.BACKGROUND
    if orphans is not None or named not in [each.value for each in PropagationPolicy]:
        why = "must be Foreground, Background or Orphan, without orphanDependents"
        raise errors.invalid("DeleteOptions.meta.k8s.io", "", [errors.invalid_value("propagationPolicy", named, why)])
    return PropagationPolicy(named)


def _check_preconditions(x: Exchange, options: Body, metadata: Body) -> None:
    for name, title in (("uid", "UID"), ("resourceVersion", "ResourceVersion")):
        expected = value_at(options, f"preconditions.{name}")
        if expected not in (None, metadata[name]):
            why = (
                f"the {title} in the precondition ({expected}) does not match the {title} in record ({metadata[name]})"
            )
            raise errors.conflict(x.kind.qualified, x.name, why)


def _grace_period(x: Exchange, options: Body, body: Body) -> int:
    """The grace period, which is 0 except for a pod on a node.

    Source: pkg/registry/core/pod/strategy.go (CheckGracefulDelete)
    """
    if x.kind.resource != "pods" or "nodeName" not in body["spec"]:
        return 0
    asked, current = options.get("gracePeriodSeconds"), body["metadata"].get("deletionGracePeriodSeconds")
    if current is not None:
        return int(current if asked is None else min(current, int(asked)))
    if body["status"].get("phase") in ("Succeeded", "Failed"):
        return 0
    return int(body["spec"]["terminationGracePeriodSeconds"] if asked is None else asked)


def _marked(x: Exchange, body: Body, grace: int, finalizers: tuple[str, ...]) -> Body:
    metadata = dict(body["metadata"])
    if {*finalizers} != {*metadata.get("finalizers", ())}:
        metadata["finalizers"] = list(finalizers)
        if not finalizers:
            del metadata["finalizers"]
    if "deletionTimestamp" not in metadata:
        end = datetime.fromisoformat(x.fresh.now) + timedelta(seconds=grace)
        metadata["deletionTimestamp"] = end.strftime("%Y-%m-%dT%H:%M:%SZ") if grace else x.fresh.now
        if "generation" in metadata:
            metadata["generation"] += 1
    if x.kind.resource == "namespaces":
        return body | {"metadata": metadata, "status": body["status"] | {"phase": "Terminating"}}
    return body | {"metadata": metadata | {"deletionGracePeriodSeconds": grace}}
