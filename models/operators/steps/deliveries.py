"""Tracks the calls of undescribed services that the operator still owes after a step of the user.

Nothing is known about such a service, but a call that a fault-free run sends to it should arrive at least once.
"""

import re
from collections.abc import Iterable

from clusterproof.models.operators.api_server import Request
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.world import ServiceCall, Sleep, World, without_times


def description_of(m: Model, request: Request | ServiceCall | Sleep) -> str:
    """A call of an undescribed service as a line with its name and a line with its arguments; empty for other calls."""
    if isinstance(request, ServiceCall) and not request.is_described:
        name = request.service.rpartition(".")[2]  # the client may be in another variable the next time
        return without_times(f"{name}\n{request.arguments}")
    if not isinstance(request, Request) or "://" not in request.path or request.method in ("GET", "HEAD", "OPTIONS"):
        return ""
    if not _is_undescribed(m, request):
        return ""
    return without_times(f"{request.method} {request.path}\n{request.query} {request.body}")


def reads_an_invention(m: Model, request: Request | ServiceCall | Sleep) -> bool:
    """Whether a call asks an undescribed service for an answer."""
    if isinstance(request, ServiceCall):
        return not (request.is_described or request.may_fail)
    return isinstance(request, Request) and request.method in ("GET", "HEAD") and _is_undescribed(m, request)


def _is_undescribed(m: Model, request: Request) -> bool:
    return any(each.name in m.runner.inventions.undescribed and each.serves(request.path) for each in m.services)


def first_match(patterns: Iterable[str], description: str) -> int | None:
    """The index of the pattern that a call counts for."""
    return next((at for at, each in enumerate(patterns) if re.fullmatch(each, description, re.DOTALL)), None)


def owed_after(m: Model, done: int) -> tuple[int, ...]:
    """The value of `World.owed` after a step that the user takes at rest."""
    return tuple(at for at, each in enumerate(m.expected_calls.get(done, ())) for _ in range(each.times))


def delivered(m: Model, w: World, request: Request | ServiceCall | Sleep) -> World:
    """The world after a call has arrived."""
    description = description_of(m, request) if w.owed or not m.has_called_anything else ""
    m.has_called_anything |= bool(description)
    expected = m.expected_calls[w.done] if description and w.owed else ()
    arrived = first_match((each.pattern for each in expected), description)
    if arrived is None or arrived not in w.owed:
        return w
    at = w.owed.index(arrived)
    return w._replace(owed=w.owed[:at] + w.owed[at + 1 :])
