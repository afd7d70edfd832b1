"""The errors that the API server answers with, and the one for requests that it cannot answer.

Source: staging/src/k8s.io/apimachinery/pkg/api/errors/errors.go
"""

from collections.abc import Iterable
from typing import NamedTuple

from clusterproof.models.kubernetes.api.rest.values import Body, text_of


class NotModelledError(Exception):
    """The answer of a real API server to this request is not known."""


class StatusError(Exception):
    """The API server refuses a request."""

    def __init__(self, code: int, reason: str, message: str, details: Body | None = None) -> None:
        super().__init__(message)
        given = {"message": message, "reason": reason, "details": details, "code": code}
        self.code = code
        self.status: Body = {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure"}
        self.status |= {name: value for name, value in given.items() if value}


class Cause(NamedTuple):
    """Why one field is invalid."""

    field: str
    reason: str
    """Invalid, Required, Forbidden, Duplicate, NotSupported or TypeInvalid."""
    message: str
    value: object = None
    why: str = ""
    """The message about an invalid value without that value."""


def details_of(resource: str, name: str) -> Body:
    """The details of a Status about an object. resource: a plural or a kind, followed by its group."""
    kind, _, group = resource.partition(".")
    return {field: value for field, value in (("name", name), ("group", group), ("kind", kind)) if value}


def bad_request(message: str) -> StatusError:
    """400."""
    return StatusError(400, "BadRequest", message)


def unauthorized() -> StatusError:
    """401."""
    return StatusError(401, "Unauthorized", "Unauthorized")


def forbidden(resource: str, name: str, why: str) -> StatusError:
    """403."""
    return StatusError(403, "Forbidden", f'{resource} "{name}" is forbidden: {why}', details_of(resource, name))


def not_found(resource: str, name: str) -> StatusError:
    """404 for an object."""
    return StatusError(404, "NotFound", f'{resource} "{name}" not found', details_of(resource, name))


def no_such_path() -> StatusError:
    """404 for a resource."""
    return StatusError(404, "NotFound", "the server could not find the requested resource")


def method_not_allowed() -> StatusError:
    """405."""
    return StatusError(405, "MethodNotAllowed", "the server does not allow this method on the requested resource")


def already_exists(resource: str, name: str, *, is_deleted: bool) -> StatusError:
    """409 for a name that is taken."""
    message = "object is being deleted: " * is_deleted + f'{resource} "{name}" already exists'
    return StatusError(409, "AlreadyExists", message, details_of(resource, name))


def conflict(resource: str, name: str, why: str) -> StatusError:
    """409 for an object that is not the expected one."""
    message = f'Operation cannot be fulfilled on {resource} "{name}": {why}'
    return StatusError(409, "Conflict", message, details_of(resource, name))


def invalid(kind: str, name: str, causes: Iterable[Cause]) -> StatusError:
    """422. kind: followed by its group."""
    found = [{"field": each.field, "reason": f"FieldValue{each.reason}", "message": each.message} for each in causes]
    listed = ", ".join(f"{each['field']}: {each['message']}" for each in found)
    message = f'{kind} "{name}" is invalid: ' + (listed if len(found) == 1 else f"[{listed}]")
    return StatusError(422, "Invalid", message, details_of(kind, name) | {"causes": found})


def invalid_value(field: str, value: object, why: str) -> Cause:
    """The cause for a value that is not allowed."""
    return Cause(field, "Invalid", f"Invalid value: {text_of(value)}: {why}", value, why)


def required_value(field: str, why: str = "") -> Cause:
    """The cause for a missing field."""
    return Cause(field, "Required", f"Required value: {why}" if why else "Required value")


def forbidden_value(field: str, why: str) -> Cause:
    """The cause for a field that may not be set or changed."""
    return Cause(field, "Forbidden", f"Forbidden: {why}")
