"""Gives an invented value the type that the API server wants, because the text in its place is only a guess."""

import json
from collections.abc import Iterator
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Request
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.running.anything import INVENTED_TEXT
from clusterproof.models.operators.steps.requests import send_request
from clusterproof.models.operators.world import Call, World

_OTHER_VALUES: tuple[object, ...] = (
    1,
    True,
    {INVENTED_TEXT: INVENTED_TEXT},
    [INVENTED_TEXT],
    [],
    "2030-01-01T00:00:00Z",
)


def with_accepted_fields(m: Model, w: World, asked: Call) -> Call:
    """The call with other values for its invented ones, if only these make the API server refuse it."""
    request = asked.request
    if not (m.runner.inventions.undescribed and isinstance(request, Request)) or "://" in request.path:
        return asked
    if f'"{INVENTED_TEXT}"' not in request.body or not (refusal := _refusal(m, w, request)):
        return asked
    try:
        body = json.loads(request.body)
    except ValueError:  # it is YAML
        return asked
    for holder, key in [*_invented_places(body)]:
        if not refusal:
            break
        outcomes: list[tuple[str, object]] = [(refusal, INVENTED_TEXT)]
        for value in _OTHER_VALUES:
            holder[key] = value
            outcomes.append((_refusal(m, w, request._replace(body=json.dumps(body))), value))
        refusal, holder[key] = min(outcomes, key=lambda each: (each[0].count(str(key)), bool(each[0])))
    return asked if refusal else asked._replace(request=request._replace(body=json.dumps(body)))


def _refusal(m: Model, w: World, request: Request) -> str:
    """The message with which the API server refuses the content of a request; empty if it does not."""
    try:
        response = send_request(m, w, request)[1]
    except SpecError:  # the call itself reports it
        return ""
    return str(response.body().get("message")) if response.code in (400, 422) else ""


def _invented_places(value: Any) -> Iterator[tuple[Any, Any]]:
    entries = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, each in entries:
        yield from [(value, key)] if each == INVENTED_TEXT else _invented_places(each)
