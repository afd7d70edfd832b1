"""Describes a move as a line and arrows of a trace, and a world as objects with fields."""

import ast
import json
import textwrap
from collections.abc import Iterator, Sequence
from http import HTTPStatus
from typing import Any

from clusterproof.models.operators.api_server import Request, Response, Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.comparable_state import body_of, fields_of
from clusterproof.models.operators.oracle.patterns import shown
from clusterproof.models.operators.running.outside import RAISED
from clusterproof.models.operators.running.programs import PROGRAM
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.reconciling import REFUSALS, TIMEOUT, startable
from clusterproof.models.operators.steps.requests import changes, read, request_title
from clusterproof.models.operators.world import (
    NO_OBJECT,
    Call,
    RunResult,
    ServiceCall,
    Sleep,
    Task,
    World,
    find_object,
    is_being_deleted,
)
from clusterproof.narrated_steps import Arrow
from clusterproof.system import ChangedField
from clusterproof.wording import limited

SERVER = "API server"
MAX_CHANGES = 4
MAX_STALE_FIELDS = 2

_KOPF_TASKS = {
    "ADDED": "kopf sees the new {}",
    "MODIFIED": "kopf sees a change to {}",
    "DELETED": "kopf sees that {} is gone",
    "listed": "kopf finds {} at its start",
    "index": "kopf indexes {}",
    "retry": "kopf retries {}",
}


def line_of(m: Model, before: World, move: Move) -> str:
    """The line of a move in a trace."""
    if move.task is None:
        return move.line + _cache_update_text(m, before, move)
    line = _begin_line(m, before, move.task) if move.call is None else _call_line(m, before, move, move.call)
    if move.actor == "old leader":
        line = f"old leader: {line}"
    elif m.workers > 1 and move.call is not None and len(before.runs) > 1:
        line = f"for {move.task.timer or m.title(move.task.key)}: {line}"
    ending = _end_text(m, move.ended) if move.ended else ""
    return (
        line
        + (ending.removesuffix(f" at {move.call.place}") if move.call else ending)
        + _cache_update_text(m, before, move)
    )


def _cache_update_text(m: Model, before: World, move: Move) -> str:
    """A cache that would fall too far behind sees an event in the same step."""
    if not move.exchanges:
        return ""
    return "".join(f"; the cache learns of {m.title(key)}" for key, _, _ in changes(before.cache, move.world.cache))


def _begin_line(m: Model, w: World, task: Task) -> str:
    if task.reason == "startup":
        return "kopf runs the startup handlers"
    if task.reason == "daemon":
        does = "is told to stop" if task.is_stopping else "wakes up" if task.suspended.point else "starts"
        return (
            f"the task {task.timer} {does}"
            if task.key == NO_OBJECT
            else f"the daemon {task.timer} of {m.title(task.key)} {does}"
        )
    title = m.title(task.key)
    if task.reason == "reconcile":
        return f"reconcile {title}"
    if task.reason == "timer":
        return f"the timer {task.timer} fires for {title}"
    is_deleting = task.reason == "MODIFIED" and "deletionTimestamp" in json.loads(task.body)["metadata"]
    line = f"kopf sees that {title} is being deleted" if is_deleting else _KOPF_TASKS[task.reason].format(title)
    if not _is_outdated(m, w, task):
        return line
    present = find_object(w.objects, task.key)
    really = _what_is_stale(m, Stored(*task.key, task.body), present) if present else "it is really gone"
    return f"{line} (outdated: {really})"


def _is_outdated(m: Model, w: World, task: Task) -> bool:
    """Whether kopf's event shows an object that has changed since."""
    if task.reason not in _KOPF_TASKS or task.reason == "DELETED":
        return False
    present = find_object(w.objects, task.key)
    return present is None or m.version_in(present.text) != m.version_in(task.body)


def _call_line(m: Model, w: World, move: Move, call: Call) -> str:
    place = call.place or "kopf"
    if isinstance(call.request, Sleep):
        return f"{place}: sleeps"
    asked = _request_text(m, move, call)
    if move.lost == "request":
        return f"{place}: {asked} -> the request is lost"
    outcome = _outcome(m, w, move, call)
    return f"{place}: {asked} -> {outcome}{', but the reply is lost' if move.lost == 'reply' else ''}"


def _request_text(m: Model, move: Move, call: Call) -> str:
    if isinstance(call.request, ServiceCall) and call.request.service.startswith(PROGRAM):
        words = ast.literal_eval(call.request.arguments)[1].get("args", [move.label])
        return textwrap.shorten(" ".join(words), 60, placeholder=" ...")
    if isinstance(call.request, ServiceCall) and not call.request.is_described:
        return f"{move.label}(...)"
    if isinstance(call.request, ServiceCall):
        arguments = call.request.arguments.removeprefix("((").removesuffix("),{},)").rstrip(",")
        return f"{move.label}({arguments if len(arguments) <= 40 and '{' not in arguments else '...'})"
    if isinstance(call.request, Request) and move.label.endswith("*") and move.reply and move.reply.code == 201:
        return f"{move.label.rpartition('/')[0]}/{move.reply.body()['metadata']['name']}"
    return request_title(m, call.request) if isinstance(call.request, Request) else move.label


def _outcome(m: Model, w: World, move: Move, call: Call) -> str:
    reply = move.reply or REFUSALS.get(move.lost, TIMEOUT)
    if isinstance(call.request, ServiceCall):
        return f"raises {reply.text}" if reply.code == RAISED else reply.text[:40] or "ok"
    if not move.exchanges:
        return f"{reply.code} {HTTPStatus(reply.code).phrase}" if reply.code in [*HTTPStatus] else str(reply.code)
    request, _, cached = move.exchanges[0]
    outcome = _api_outcome(reply)
    if not cached:
        return outcome
    live = read(m, w.objects, request)
    if live == reply:
        return f"{outcome} (cache)"
    if _api_outcome(live) != outcome:
        return f"{outcome} (stale cache; really {_api_outcome(live)})"
    return f"{outcome} (stale cache: {next(_stale_objects(m, request, reply, live), 'an earlier list')})"


def _stale_objects(m: Model, request: Request, *replies: Response) -> Iterator[str]:
    """What differs between the replies of the cache and of the API server. The objects of a list are named."""
    target = m.target(request)
    resource, is_list = target.kind.resource if target.kind else "", target.verb == "list"

    def stored(body: Any) -> Stored:
        return Stored(resource, body["metadata"].get("namespace", ""), body["metadata"]["name"], json.dumps(body))

    seen, real = (tuple(map(stored, each.body()["items"] if is_list else [each.body()])) for each in replies)
    for key, old, new in changes(seen, real):
        really = _what_is_stale(m, old, new) if old and new else "is really gone" if old else "is missing"
        yield f"{m.title(key)} {really}" if is_list else really


def _what_is_stale(m: Model, seen: Stored, real: Stored) -> str:
    """The fields that the operator has read, with their true values. Those of the spec come first."""
    if m.uid_in(seen.text) != m.uid_in(real.text):
        return f"an earlier object of this name{', which was being deleted' if is_being_deleted(seen) else ''}"
    old, new = (dict(_leaves(body_of(m, each), "")) for each in (seen, real))
    paths = sorted((at for at in old | new if old.get(at) != new.get(at)), key=lambda at: not at.startswith(".spec"))
    fields = [f"{at} is {old.get(at, 'unset')}, really {new.get(at, 'unset')}" for at in paths]
    if seen.resource == "secrets":
        fields = [f"{at} has changed" for at in paths]
    return "; ".join(limited(fields, MAX_STALE_FIELDS, "more fields")) or "an earlier resourceVersion"


def is_routine(m: Model, before: World, move: Move) -> bool:
    """Whether a move only leads up to a write: the start of a task, a read that is not stale, or news for the cache.

    If another task may come in between, the moment of a read matters.
    """
    if move.actor == "cache":
        return True
    if move.task is None or move.lost or move.ended or len(move.world.runs) > 1 or startable(m, move.world):
        return False
    if move.call is None:
        return not _is_outdated(m, before, move.task)
    return any(
        each.request.method == "GET" and each.response == read(m, before.objects, each.request)
        for each in move.exchanges
    )


def _api_outcome(reply: Response) -> str:
    body = reply.body()
    if reply.code in (400, 403, 422):
        return f"{reply.code} {body.get('reason', '')}: {body.get('message', '')[:200]}"
    if reply.code >= 400:
        return f"{reply.code} {body.get('reason', '')}"
    if isinstance(body.get("items"), list):
        return f"{len(body['items'])} found"
    return "created" if reply.code == 201 else "ok"


def _end_text(m: Model, ended: RunResult) -> str:
    if ended.error:
        return f"; {ended.error}" if m.is_kopf else f"; raises {ended.error}"
    return "" if m.is_kopf else "; returns" + " and asks to be called again" * bool(ended.delayed)


def arrows_of(m: Model, before: World, move: Move) -> list[Arrow]:
    """The messages of a move, for the sequence diagram."""
    if move.actor == "cache":
        return [Arrow(SERVER, "cache", move.label)]
    if move.call is None or isinstance(move.call.request, Sleep):
        text = move.label if move.actor != "workloads" else f"{move.label} is ready"
        return [Arrow(move.actor, SERVER, text)] if move.exchanges else []
    request = move.call.request
    if move.exchanges:
        to = "cache" if move.exchanges[0].cached else SERVER
    elif isinstance(request, ServiceCall):
        to = request.service
    else:
        to = next((each.title for each in m.services if each.serves(request.path)), "outside")
    outgoing = Arrow(move.actor, to, _request_text(m, move, move.call), lost=move.lost == "request")
    if outgoing.lost:
        return [outgoing]
    return [
        outgoing,
        Arrow(to, move.actor, _outcome(m, before, move, move.call).removesuffix(" (cache)"), move.lost == "reply"),
    ]


def objects_shown(m: Model, w: World) -> dict[str, dict[str, str]]:
    """The objects and services, each with its fields."""
    things = {m.title(each.key): body_of(m, each) for each in w.objects}
    for body in things.values():
        for name in ("apiVersion", "kind"):
            del body[name]
        for name in ("name", "namespace"):
            body["metadata"].pop(name, None)
    things |= {service.title: fields_of(written) for service, written in zip(m.services, w.outside, strict=True)}
    return {title: {path: m.masked(text) for path, text in _leaves(body, "")} for title, body in things.items()}


def _leaves(value: Any, path: str) -> Iterator[tuple[str, str]]:
    if isinstance(value, dict):
        for key, each in value.items():
            yield from _leaves(each, f"{path}.{key}")
    elif isinstance(value, list) and any(isinstance(each, dict) for each in value):
        for number, each in enumerate(value):
            yield from _leaves(each, f"{path}[{number}]")
    elif value != []:
        yield path, shown(value).strip('"')


def worth_showing(fields: Sequence[ChangedField]) -> Sequence[ChangedField]:
    """The changed fields to show. New objects are left out, because the line of the step names them."""
    kept = [each for each in fields if each[1] or each[2] is not None]
    if len(kept) <= MAX_CHANGES:
        return kept
    return [*kept[: MAX_CHANGES - 1], ChangedField(f"and {len(kept) - MAX_CHANGES + 1} more fields", "", "", "")]
