"""Finds out whether a failing task only misses something that the scenario lacks, and says what to write."""

import json
import re
from collections.abc import Collection, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from clusterproof.models.operators.advice import as_stop, framed, stop
from clusterproof.models.operators.api_server import Key, Request, Stored
from clusterproof.models.operators.definitions import missing_object
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.comparable_state import body_of, compared_part
from clusterproof.models.operators.oracle.expected_calls import undescribed_calls
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.oracle.inputs import WITH_DATA, advice_for_input, keys_read_near
from clusterproof.models.operators.running.anything import INVENTED_TEXT
from clusterproof.models.operators.steps.deliveries import reads_an_invention
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.requests import changes, request_title
from clusterproof.models.operators.steps.workloads import BECOME_READY
from clusterproof.models.operators.world import PODS, DelayedTask, Sleep, Task, World, is_being_deleted, is_deletion


def lacks_of_the_container(m: Model, moves: Sequence[Move]) -> Iterator[tuple[Key, str]]:
    """The errors that name a missing file, variable or library, each with the object of its task and with advice."""
    for move in moves:
        exits = bool(move.ended and move.ended.exits)
        for error in (move.ended.error, *move.ended.mishaps) if move.ended else ():
            advice = m.runner.advice_for(error) if exits else m.runner.container.advice_for(error, is_fatal=False)
            if move.task and advice:
                yield move.task.key, stop(error, advice)


def makes_something(run: FaultFreeRun) -> bool:
    """Whether the operator changes an object other than that of its task, or a service that has a state.

    What its startup handlers make says nothing about the user's objects.
    """
    return any(
        before.outside != move.world.outside
        or any(key != move.task.key for key, _, _ in changes(before.objects, move.world.objects))
        for before, move in run.steps()
        if move.task and move.task.reason != "startup"
    )


def ends_in_errors(m: Model, run: FaultFreeRun) -> Iterator[str]:
    """The reason if the operator makes nothing after an error or from an empty input, so a proof would say nothing."""
    if makes_something(run):
        return
    if not (m.expected_calls or _deletes(run)):
        yield from _empty_inputs(m, run.moves)
        yield from _missing_inputs(m, run)
    retries = any(each.error for rest in run.rests.values() for each in rest.delayed)
    for at, move in enumerate(() if retries or run.is_endless else run.moves):
        if move.task and move.ended and move.ended.mishaps and move.task.key in (e.key for e in m.script if e.kind):
            if reason := _awaited_object(m, run.moves[: at + 1], move.task):
                yield framed(f"{move.ended.mishaps[0]}, and it makes nothing: ", reason)
            elif "gives up" in move.ended.error:
                advice = m.runner.advice_for(move.ended.error) or "a scenario that it accepts"
                yield stop(f"only an error branch would be checked: {move.ended.error}", advice)


def hidden_work(m: Model, run: FaultFreeRun) -> str:
    """The reason why the state does not show all of the operator's work; empty if it does."""
    if run.failure or run.is_endless:
        return ""
    if m.is_kopf and m.ignored and _is_all_ignored(m, run):
        reason = "all that the operator changes is in ignore=, so a proof would say nothing"
        return f"{reason}\n  write may_stay= for what is only meant to outlast a deletion or an edit"
    is_written = any(undescribed_calls(run))
    if makes_something(run) and not is_written:
        return next(_expired_work(m, run), "")
    retried = [each.error for rest in run.rests.values() for each in rest.delayed if each.error]
    if retried and not is_written:
        return f"the operator makes nothing, because {retried[0]}; mend that first"
    is_idle = not (is_written or _changes_its_object(m, run))
    if is_idle and m.is_kopf:
        errors = [each for move in run.moves if move.ended for each in (*move.ended.mishaps, *move.ended.warnings)]
        cause = f": {errors[0]}" if errors else "\n  write steps and objects that give it work"
        return f"the operator changes nothing in the fault-free run, so a proof would say nothing{cause}"
    only_reads = not (is_idle or is_written)
    return _unseen([each for each in m.runner.inventions.undescribed if not (only_reads and "://" in each)])


def work_hidden_so_far(m: Model) -> str:
    """The same for calls of "anything" that only a failing task makes, or a run with a fault."""
    return _unseen(m.runner.inventions.undescribed) * m.has_called_anything


def _unseen(names: Collection[str]) -> str:
    reason = f'the check cannot see what the operator leaves behind "anything": {", ".join(names)}'
    return f"{reason}\n  write a class that keeps its state, or a function if its effect does not matter" * bool(names)


def _is_all_ignored(m: Model, run: FaultFreeRun) -> bool:
    written = (each for each in _writes(run) if not (each.old and is_being_deleted(each.old)))
    is_shown = any(compared_part(m, each.old) != compared_part(m, each.new) for each in written)
    changes_a_service = any(before.outside != move.world.outside for before, move in run.steps() if move.task)
    return not (is_shown or changes_a_service) and (makes_something(run) or _changes_its_object(m, run))


def misled_loop(m: Model, run: FaultFreeRun) -> Iterator[str]:
    """The reason if the operator never rests while it reads an invented answer, which its work would really change."""
    late = run.moves[len(run.moves) // 2 :] if run.is_endless else []
    for call in (move.call for move in late if move.call and reads_an_invention(m, move.call.request)):
        reason = f"the operator never rests, but it may wait for another answer than the invented one at {call.place}"
        yield f"{reason}\n  write a stand-in that answers as the real one does"


def _expired_work(m: Model, run: FaultFreeRun) -> Iterator[str]:
    """The reason if a deadline ends the user's object or all that was made for it, so that no rest shows that work."""
    at_rest = {each.key for rest in run.rests.values() for each in rest.objects}
    written = [*_writes(run)]
    made = {each.key for each in written if each.old is None and not each.before.clock_jumps}
    for w, task, key, old, new in written if made - at_rest else ():
        if is_deletion(old, new) and w.clock_jumps and (key in w.applied or made.isdisjoint(at_rest)):
            advice = f'without=["{task.timer}"], or ' * bool(task.timer) + "an object that does not expire"
            yield stop(f"{m.title(key)} expires before the operator rests, so its work is never compared", advice)


def _changes_its_object(m: Model, run: FaultFreeRun) -> bool:
    """Whether a task writes more than a finalizer and kopf's records."""

    def content(stored: Stored) -> object:
        body = body_of(m, stored)
        return body | {"status": body.get("status") or {}, "metadata": body["metadata"] | {"finalizers": None}}

    return _deletes(run) or any(e.old and e.new and content(e.old) != content(e.new) for e in _writes(run))


class _Write(NamedTuple):
    """A change that a task has made to an object."""

    before: World
    task: Task
    key: Key
    old: Stored | None
    new: Stored | None


def _writes(run: FaultFreeRun) -> Iterator[_Write]:
    for before, move in run.steps():
        if move.task:
            yield from (_Write(before, move.task, *each) for each in changes(before.objects, move.world.objects))


def _deletes(run: FaultFreeRun) -> bool:
    exchanges = (each for move in run.moves if move.task for each in move.exchanges)
    return any(each.request.method == "DELETE" and each.response and each.response.code < 300 for each in exchanges)


def _empty_inputs(m: Model, moves: Sequence[Move]) -> Iterator[str]:
    """Advice for each object of `existing` that has only a name, although the operator reads it."""
    requests = [each.request for move in moves if move.call for each in move.exchanges if each.request.method == "GET"]
    for stored in m.start.objects:
        is_empty = {*stored.body()} <= {"apiVersion", "kind", "metadata", "type"}
        has_content = m.kind_of(stored.key).is_custom or stored.resource in WITH_DATA
        if is_empty and has_content and any(_is_about(m, each, stored.key) for each in requests):
            yield f"the operator reads {m.title(stored.key)}, which is empty\n  write the fields that it needs into it"


def _missing_inputs(m: Model, run: FaultFreeRun) -> Iterator[str]:
    """Advice for each list that is always empty, and for each exception in a warning that the scenario may cause."""
    for move in run.moves:
        is_list = move.call and move.exchanges and move.reply and move.reply.body().get("items") == []
        if is_list and move.call and (reason := _lack(m, run.moves, move, is_patient=False, verb="looks")):
            yield framed(f"the operator changes no other object, and {move.call.place} ", reason)
        for warning in move.ended.warnings if move.ended else ():
            if advice := m.runner.container.advice_for(warning, is_fatal=False):
                yield stop(f"the operator makes nothing, and warns of {warning}", advice)


def what_is_lacking(m: Model, moves: Sequence[Move], stuck: DelayedTask) -> str:
    """Why a task of the reference run fails forever, with advice; empty if the operator is at fault."""
    error, inventions = stuck.error, m.runner.inventions
    if reason := _missing_key(m, moves, error):
        return reason
    if reason := _awaited_object(m, moves, stuck.task):
        return framed("", reason, f" ({error})" * bool(error))
    if reason := error and next(_empty_inputs(m, moves), ""):
        return reason
    if advice := m.runner.container.advice_for(error, is_fatal=True):
        return stop(error, advice)
    if inventions.may_have_caused(error) and _may_have_an_answer(m, moves, error):
        return as_stop(inventions.failure(error))
    return stop(error, advice) if (advice := m.runner.guess_at(error)) else ""


def _may_have_an_answer(m: Model, moves: Sequence[Move], error: str) -> bool:
    """Whether the operator may have got an invented answer by now. Programs and URLs also answer at its start."""
    names = m.runner.inventions.undescribed
    calls_outside = any(each.call and not (each.exchanges or isinstance(each.call.request, Sleep)) for each in moves)
    return bool(names) and (calls_outside or INVENTED_TEXT in error.lower() or any(":" in each for each in names))


def _missing_key(m: Model, moves: Sequence[Move], error: str) -> str:
    """Advice if an error names a key just after the operator has read a Secret or a ConfigMap of `existing`."""
    found = re.search(r"KeyError: '([\w.-]+)'", error)
    reads = [each.request for move in moves if move.call for each in move.exchanges if each.request.agent != "kopf"]
    if not (found and reads and reads[-1].method == "GET"):
        return ""
    for stored in m.start.objects:
        keys = [*stored.body().get("data", ())]
        if stored.resource in WITH_DATA and _is_about(m, reads[-1], stored.key) and found[1] not in keys:
            advice = advice_for_input(m.kind_of(stored.key), stored.namespace, stored.name, [*keys, found[1]])
            return stop(f"{error}, after the operator has read {m.title(stored.key)}", advice)
    return ""


def _awaited_object(m: Model, moves: Sequence[Move], task: Task) -> str:
    """What the last request of a task's last failure has found missing."""
    own = [each for each in moves if each.task and (each.task.key, each.task.timer) == (task.key, task.timer)]
    end = max(
        (at for at, each in enumerate(own) if each.ended and (each.ended.error or each.ended.mishaps)), default=-1
    )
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
        reason = _lack(m, moves, move, is_patient=is_patient)
        return reason and framed(f"{move.call.place or 'the operator'} ", reason)
    return ""


def _is_about(m: Model, request: Request, key: Key) -> bool:
    target = m.target(request)
    return target.kind is not None and (target.kind.resource, target.namespace, target.name) == key


def _lack(m: Model, moves: Sequence[Move], move: Move, *, is_patient: bool, verb: str = "waits") -> str:
    """is_patient: whether the operator asks for a retry or polls, and does not stumble over what it has read."""
    assert move.call is not None
    assert move.reply is not None
    request, reply, place = move.exchanges[0].request, move.reply, move.call.place
    target, body = m.target(request), reply.body()
    kind, name, namespace = target.kind, target.name, target.namespace
    ever = {each.key for w in (m.start, *(move.world for move in moves)) for each in w.objects}
    ever |= {each.key for each in m.script if each.verb == "apply"}
    if kind is None or (kind.is_custom and reply.code == 404 and name and kind.namespaced != bool(namespace)):
        advice = "it into crds=" if kind else missing_object(request.path)
        return stop(f"needs {request.path}, for which the cluster has no fitting CRD", advice)
    if target.verb == "create" and reply.code == 404:
        kind, name, namespace = m.server.kind("Namespace", "v1"), namespace, ""
    elif request.method != "GET" and (reply.code != 404 or any(key[0] == kind.resource for key in ever)):
        return ""  # probably it fails to write a child of its own
    namesakes = [key for key in ever if key[0] == kind.resource and name in ("", key[2]) and namespace in ("", key[1])]
    if (reply.code == 404 or body.get("items") == []) and not namesakes:
        title = m.title((kind.resource, namespace, name)) if name else f"a {kind.kind}"
        advice = advice_for_input(kind, namespace, name, keys_read_near(m, place), request.parameter("labelSelector"))
        return stop(f"{verb} for {title}, which the scenario never creates", advice)
    if kind.resource == PODS and is_patient and body.get("spec", {}).get("restartPolicy", "Always") != "Always":
        title = m.title((PODS, namespace, name))
        advice = f'edit("{title}", status={{"phase": "Succeeded"}}) into user='
        if any(each.verb == "edit" and each.targets((PODS, namespace, name)) for each in m.script):
            return f"waits for {title}, and still fails after the user has ended that pod"
        return stop(f"waits for {title}, which runs forever in the model", advice)
    is_driven = kind.resource in BECOME_READY or (kind.is_custom and m.operator.watches(kind.resource))
    if reply.code == 200 and is_patient and not is_driven:
        title = m.title((kind.resource, namespace, name)) if name else f"{kind.kind}/NAME"
        keys = json.dumps(dict.fromkeys(keys_read_near(m, place) or ["key"], "1"))
        change = f"{WITH_DATA[kind.resource]}={keys}" if kind.resource in WITH_DATA else "status={...}"
        advice = f'edit("{title}", {change}) into user=, in place of its controller'
        return stop(f"waits for a change after `{request_title(m, request)}` that nobody makes", advice)
    return ""
