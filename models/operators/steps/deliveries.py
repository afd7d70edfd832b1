"""Tracks the calls of undescribed services that the operator still owes after a step of the user.

Nothing is known about such a service, but a call that a fault-free run sends to it should arrive at least once.
"""

from __future__ import annotations

from urllib.parse import urlsplit

from clusterproof.models.operators.api_server import Request
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.world import ServiceCall, Sleep, World


def descriptions_of(m: Model, request: Request | ServiceCall | Sleep) -> tuple[str, ...]:
    """Texts that identify a call of an undescribed service, the most exact one first; none for other calls."""
    if isinstance(request, ServiceCall) and not request.is_described:
        return f"{request.service} {request.arguments}", request.service
    if not isinstance(request, Request) or "://" not in request.path or request.method in ("GET", "HEAD", "OPTIONS"):
        return ()
    if not any(each.name in m.runner.inventions.undescribed and each.serves(request.path) for each in m.services):
        return ()
    title = f"{request.method} {request.path}"
    return f"{title} {request.query} {request.body}", title, f"{request.method} {urlsplit(request.path).netloc}"


def delivered(m: Model, w: World, request: Request | ServiceCall | Sleep) -> World:
    """The world after a call has arrived."""
    arrived = w.owed and w.owed.intersection(descriptions_of(m, request))
    return w._replace(owed=w.owed - arrived) if arrived else w
