"""Finds out whether a failing task only waits for an object that the scenario lacks, and says what to write."""

from __future__ import annotations

import json
from collections.abc import Sequence
from itertools import takewhile

from clusterproof.models.operators.api_server import Key, Request, Response
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.requests import request_title
from clusterproof.models.operators.steps.workloads import BECOME_READY
from clusterproof.models.operators.world import Sleep, Task


def what_is_awaited(m: Model, moves: Sequence[Move], task: Task) -> str:
    """Why the last try of a task failed, with advice; empty unless its last request found something missing.

    moves: those of the reference run.
    """
    own = [each for each in moves if each.task and (each.task.key, each.task.timer) == (task.key, task.timer)]
    end = max((at for at, each in enumerate(own) if each.ended and each.ended.error), default=-1)
    calls = [*takewhile(lambda each: each.call, reversed(own[: end + 1]))]
    for move in calls:
        assert move.call is not None
        request = move.call.request
        if isinstance(request, Sleep) or (move.exchanges and _is_about(m, move.exchanges[0].request, task.key)):
            continue
        if not (move.exchanges and move.reply):
            return ""
        polls = any(each.call and isinstance(each.call.request, Sleep) for each in calls)
        is_patient = polls or not (calls[0].ended and calls[0].ended.mishaps)
        reason = _lack(m, moves, move.exchanges[0].request, move.reply, is_patient=is_patient)
        return reason and f"{move.call.place or 'the operator'} {reason}"
    return ""


def _is_about(m: Model, request: Request, key: Key) -> bool:
    target = m.target(request)
    return target.kind is not None and (target.kind.resource, target.namespace, target.name) == key


def _lack(m: Model, moves: Sequence[Move], request: Request, reply: Response, *, is_patient: bool) -> str:
    """is_patient: whether the operator asks for a retry or polls, and does not stumble over what it has read."""
    target, body = m.target(request), reply.body()
    kind, name, namespace = target.kind, target.name, target.namespace
    ever = {each.key for w in (m.start, *(move.world for move in moves)) for each in w.objects}
    if kind is None:
        return f"needs {request.path}, for which the cluster has no CRD\n  write it into crds="
    if target.verb == "create" and reply.code == 404:
        kind, name, namespace = m.server.kind("Namespace", "v1"), namespace, ""
    elif request.method != "GET" and (reply.code != 404 or any(key[0] == kind.resource for key in ever)):
        return ""  # probably it fails to write a child of its own
    namesakes = [key for key in ever if key[0] == kind.resource and name in ("", key[2]) and namespace in ("", key[1])]
    if (reply.code == 404 or body.get("items") == []) and not namesakes:
        metadata = {"name": name or "a"} | ({"namespace": namespace} if namespace else {})
        manifest = json.dumps({"apiVersion": kind.api_version, "kind": kind.kind, "metadata": metadata})
        title = m.title((kind.resource, namespace, name)) if name else f"a {kind.kind}"
        advice = f"existing=[{manifest}], with the fields that it reads"
        return f"waits for {title}, which the scenario never creates\n  write {advice}"
    is_driven = kind.resource in BECOME_READY or (kind.is_custom and m.operator.watches(kind.resource))
    if reply.code == 200 and is_patient and not is_driven:
        title = m.title((kind.resource, namespace, name)) if name else f"{kind.kind}/NAME"
        advice = f'edit("{title}", status={{...}}) into user=, in place of its controller'
        return f"waits for a change after `{request_title(m, request)}` that nobody makes\n  write {advice}"
    return ""
