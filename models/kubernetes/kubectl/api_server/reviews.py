"""Access reviews: clients ask whether they may do something. Everything here may be read, and nothing may be changed.

Clients send them as JSON or as protobuf. Source: staging/src/k8s.io/api/authorization/v1/generated.proto,
staging/src/k8s.io/apimachinery/pkg/runtime/generated.proto (Unknown)
"""

import json
from collections.abc import Collection
from typing import Any

from clusterproof.models.kubernetes.api.rest.errors import bad_request
from clusterproof.models.kubernetes.kubectl.api_server.resources import VERBS, Resource

REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
PROTOBUF = b"k8s\x00"
"""The prefix of a protobuf message."""
RAW, SPEC, RESOURCE_ATTRIBUTES = 2, 2, 1
"""The numbers of the fields that lead to the attributes."""
ATTRIBUTES = {"verb": 2, "group": 3, "resource": 5}


def review(body: bytes, resources: Collection[Resource]) -> dict[str, Any]:
    """The answer to a SelfSubjectAccessReview. Raises StatusError."""
    try:
        verb, group, plural = _attributes(body)
    except ValueError, LookupError, TypeError, RecursionError:
        raise bad_request("the body is no SelfSubjectAccessReview") from None
    return {
        "kind": "SelfSubjectAccessReview",
        "apiVersion": "authorization.k8s.io/v1",
        "metadata": {},
        "spec": {},
        "status": {
            "allowed": verb in VERBS and any((each.group, each.plural) == (group, plural) for each in resources)
        },
    }


def _attributes(body: bytes) -> tuple[str, ...]:
    """The verb, group and plural that a client asks about."""
    if not body.startswith(PROTOBUF):
        asked = json.loads(body)["spec"].get("resourceAttributes", {})
        return tuple(str(asked.get(name, "")) for name in ATTRIBUTES)
    message = body.removeprefix(PROTOBUF)
    for number in (RAW, SPEC, RESOURCE_ATTRIBUTES):
        message = _field(message, number)
    return tuple(_field(message, number).decode() for number in ATTRIBUTES.values())


def _field(message: bytes, wanted: int) -> bytes:
    """A field of a message whose fields are all length-delimited; empty if it is missing."""
    at = 0
    while at < len(message):
        tag, at = _varint(message, at)
        size, at = _varint(message, at)
        if tag >> 3 == wanted:
            return message[at : at + size]
        at += size
    return b""


def _varint(message: bytes, at: int) -> tuple[int, int]:
    """A varint, and the position after it."""
    number = shift = 0
    while message[at] & 0x80:
        number |= (message[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
    return number | message[at] << shift, at + 1
