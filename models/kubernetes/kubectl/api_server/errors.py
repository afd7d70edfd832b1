"""Errors of the API server, as Status objects.

Source: staging/src/k8s.io/apimachinery/pkg/api/errors/errors.go
"""

from __future__ import annotations

from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.fields import given


class ApiError(Exception):
    """A failed request, with the Status object to send."""

    def __init__(self, code: int, reason: str, message: str, **details: str) -> None:
        super().__init__(message)
        self.code = code
        self.status: dict[str, Any] = {
            "kind": "Status",
            "apiVersion": "v1",
            "metadata": {},
            "status": "Failure",
            "message": message,
            **given(reason=reason, details=details),
            "code": code,
        }


def bad_request(message: str) -> ApiError:
    """The options of a request make no sense."""
    return ApiError(400, "BadRequest", message)


def unauthorized() -> ApiError:
    """The request has no valid token."""
    return ApiError(401, "Unauthorized", "Unauthorized")


def no_such_path() -> ApiError:
    """The server does not serve the kind, or anything else at this path."""
    return ApiError(404, "NotFound", "the server could not find the requested resource")


def not_found(plural: str, group: str, name: str) -> ApiError:
    """There is no object with this name."""
    qualified = f"{plural}.{group}" if group else plural
    return ApiError(404, "NotFound", f'{qualified} "{name}" not found', name=name, group=group, kind=plural)


def read_only() -> ApiError:
    """The request would change something."""
    return ApiError(405, "MethodNotAllowed", "the server does not allow this method on the requested resource")
