"""The operator's steps: it begins a task, and makes one call after the other."""

import json
import zlib

from clusterproof.errors import SpecError
from clusterproof.models.kubernetes.api.rest.errors import StatusError
from clusterproof.models.operators.advice import as_stop, stop
from clusterproof.models.operators.api_server import Key, Request, Response
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.running.outside import service_for
from clusterproof.models.operators.running.programs import PROGRAM
from clusterproof.models.operators.running.rerun import Progress
from clusterproof.models.operators.steps.delayed import running_daemons, updated
from clusterproof.models.operators.steps.deliveries import delivered
from clusterproof.models.operators.steps.environment import MAX_CLOCK_JUMPS, is_at_rest, is_environment_idle, is_idle
from clusterproof.models.operators.steps.faults import start_process
from clusterproof.models.operators.steps.invented_fields import with_accepted_fields
from clusterproof.models.operators.steps.losses import with_losses
from clusterproof.models.operators.steps.move import Exchange, Lost, Move
from clusterproof.models.operators.steps.requests import mark_changed, read, request_title, send_request
from clusterproof.models.operators.world import (
    NO_OBJECT,
    SEEDS,
    TICKS,
    Call,
    CannotFollowError,
    Run,
    RunInput,
    RunResult,
    ServiceCall,
    Sleep,
    Task,
    World,
    find_object,
)

MAX_QUEUED = 60


def _failure(code: int, reason: str, message: str) -> Response:
    return Response(code, json.dumps(StatusError(code, reason, message).status))


TIMEOUT = _failure(504, "Timeout", "Timeout: request did not complete within requested timeout")
REFUSALS: dict[Lost, Response] = {
    403: _failure(403, "Forbidden", "an admission policy denied the request"),
    422: _failure(422, "Invalid", "an admission policy denied the request"),
}
_EXCLUSIVE = ("startup", "index")
_OVERLAP_MESSAGE = "reconciles that overlap change global variables; to assume that none overlap, write workers=1"


# ---------------------------------------------------------------- beginning


def startable(m: Model, w: World) -> list[Task]:
    """The tasks that a free worker can take."""
    return _unblocked(m, w) if _has_a_free_worker(m, w) else []


def _has_a_free_worker(m: Model, w: World) -> bool:
    return sum(each.old_cache is None for each in w.runs) < m.workers


def _unblocked(m: Model, w: World) -> list[Task]:
    running = [each.start.task for each in w.runs if each.old_cache is None]
    if any(each.reason in _EXCLUSIVE for each in running):
        return []
    if w.queue and w.queue[0].reason in _EXCLUSIVE:
        return [] if running else [w.queue[0]]
    unbegun = {each.task.key for each in w.delayed if each.is_prompt and each.task not in running}
    heads = {task.key: task for task in reversed(w.queue) if task.key not in unbegun}
    due = [each.task for each in w.delayed if not each.noop and (not each.waits_for_idle or is_idle(m, w))]
    due = [task for task in due if task.reason != "retry" or task.key not in heads]  # an event ends kopf's sleep
    if w.delayed and not (heads or due or w.runs) and is_at_rest(m, w):
        due = [each.task for each in w.delayed if each.error]  # it has no effect, but a trace should show it
    tasks = dict.fromkeys([*sorted(heads.values()), *due])
    return [task for task in tasks if not any(_must_wait(task, other) for other in running)]


def _must_wait(task: Task, running: Task) -> bool:
    """kopf runs timers beside an object's handlers. After a deletion it starts none, but does not wait for one either.

    Source: process_resource_causes
    """
    if task.key != running.key:
        return False
    if task.timer and running.timer:
        return task.timer == running.timer
    if task.timer:
        return running.reason == "DELETED" or any("deletionTimestamp" in each.body for each in (task, running))
    is_beside_a_daemon = running.reason == "daemon" and "deletionTimestamp" in task.body
    return not running.timer or task.reason == "DELETED" or is_beside_a_daemon


def begin(m: Model, w: World, task: Task) -> Move:
    """A worker takes a task."""
    if len(w.queue) > MAX_QUEUED:
        raise CannotFollowError(f"more than {MAX_QUEUED} events wait for the operator\n  write fewer steps")
    is_writing = any(next_call(m, each).writes_globals for each in w.runs if each.old_cache is None)
    if task in w.queue:
        at = w.queue.index(task)
        delayed = tuple(each._replace(noop=False, deadline=0) if each.task == task else each for each in w.delayed)
        w = w._replace(queue=w.queue[:at] + w.queue[at + 1 :], delayed=delayed)
    seed = w.seed_offset + SEEDS * (zlib.crc32(f"{task.key}{task.timer}{w.salt}".encode()) >> 4)
    kopf_state = b"" if task.timer else dict(w.kopf_state).get(task.key, b"")
    owner = find_object(w.cache if m.lag else w.objects, task.key)
    text = task.body or (owner.text if owner else "")
    daemons = () if task.timer else running_daemons(w.delayed, task.key)
    run = Run(RunInput(task, w.memory, kopf_state, seed, w.clock + w.tick, daemons), m.uid_in(text) if text else "")
    if m.is_kopf and m.reduces_orders and not task.timer and task.reason != "retry":
        run = run._replace(disturbed=True)  # an event does not come again, so nothing asks whether it was a no-op
    w, ended = _until_next_call(m, w._replace(runs=(*w.runs, run)), len(w.runs))
    if is_writing and not (ended and ended.is_bookkeeping):
        raise CannotFollowError(_OVERLAP_MESSAGE)
    return Move(task_title(m, task), w, "operator", task=task, ended=ended)


def task_title(m: Model, task: Task) -> str:
    """A task in a few words."""
    if task.reason == "startup":
        return "startup"
    return " ".join(filter(None, [task.reason.lower(), task.timer, "" if task.key == NO_OBJECT else m.title(task.key)]))


def after_silent_tasks(m: Model, w: World) -> World:
    """Run kopf's tasks that make no call at once, even if no worker is free. Nothing can observe when they run."""
    merges = m.reduces_orders and not m.writes_globals
    while m.is_kopf and w.queue:
        tasks = (each for each in _unblocked(m, w) if each in w.queue and (merges or each.reason == "index"))
        after = next(filter(None, (_after_silent_task(m, w, each) for each in tasks)), None)
        if after is None:
            break
        w = after
    return w


def _after_silent_task(m: Model, w: World, task: Task) -> World | None:
    """The world after a task; None if that has an effect. Without a free worker, only kopf's own code may run."""
    is_free = _has_a_free_worker(m, w)
    try:
        move = begin(m, w, task)
    except SpecError, CannotFollowError:
        if is_free:
            raise
        return None
    if move.ended is None or move.ended.error or move.ended.mishaps or not (is_free or move.ended.is_bookkeeping):
        return None
    return move.world if task.reason == "index" or move.world.memory == w.memory else None


# ---------------------------------------------------------------- calls


def call(m: Model, w: World, at: int, lost: Lost = "") -> list[Move]:
    """The run with this index in `runs` makes its next call."""
    run = w.runs[at]
    asked = with_accepted_fields(m, w, next_call(m, run))
    request = asked.request
    if any(_holders(m, w, at, lock.name) >= lock.capacity for lock in asked.locks.taken):
        return []
    if isinstance(request, Sleep):
        if lost or not is_environment_idle(m, w):
            return []
    elif lost and not _may_be_lost(m, asked, lost):
        return []
    try:
        after, answer = _answer(m, w, at, asked) if lost in ("", "reply") else (w, None)
    except SpecError as error:
        known = as_stop(error)
        advice = known.advice or ("" if "\n" in known else asked.advice)
        raise SpecError(stop(f"{asked.place or 'kopf'}: {known.problem}", advice)) from None
    is_api = isinstance(request, Request) and "://" not in request.path
    exchanges = (Exchange(request, answer, is_cached(m, asked)),) if isinstance(request, Request) and is_api else ()
    if is_api and after.objects is not w.objects:
        after = _with_results(with_losses(m, w, after, run, asked), run.start.task.key, asked.results)
    after = after if answer is None else delivered(m, after, request)
    reply = REFUSALS.get(lost, TIMEOUT) if lost or answer is None else answer
    after, ended = _until_next_call(m, _with_reply(after, at, reply, is_lost=bool(lost)), at)
    actor = "operator" if run.old_cache is None else "old leader"
    label = call_title(m, asked)
    return [Move(label, after, actor, "", exchanges, run.start.task, asked, answer, lost, ended)]  # type: ignore[arg-type]


def next_call(m: Model, run: Run) -> Call:
    """The call at which a run has stopped."""
    return m.runner.progress(run.start, run.replies).calls[-1]


def _holders(m: Model, w: World, at: int, lock: str) -> int:
    """The number of other runs in the same process that hold a lock. A run takes a lock with its first call in it."""
    is_old = w.runs[at].old_cache is not None
    others = (each for number, each in enumerate(w.runs) if number != at and (each.old_cache is not None) == is_old)
    return sum(held.name == lock for each in others for held in next_call(m, each).locks.kept)


def _with_results(w: World, key: Key, names: tuple[str, ...]) -> World:
    """Record which fields of the statuses hold the results of handlers, after a write."""

    def is_stored(result: tuple[Key, str]) -> bool:
        stored = find_object(w.objects, result[0])
        return stored is not None and result[1] in (stored.body().get("status") or ())

    results = w.results.union((key, name) for name in names)
    return w._replace(results=frozenset(filter(is_stored, results))) if results else w


def _may_be_lost(m: Model, asked: Call, lost: Lost) -> bool:
    request = asked.request
    if lost in REFUSALS:  # kopf takes a 422 for a conflict, which would refute every operator with a finalizer
        return (
            isinstance(request, Request)
            and request.method != "GET"
            and "://" not in request.path
            and request.agent != "kopf"
        )
    if isinstance(request, Request):
        return not (is_cached(m, asked) or (lost == "reply" and _never_loses_reply(request)))
    return isinstance(request, ServiceCall) and request.may_fail


def _never_loses_reply(request: Request) -> bool:
    """Whether lose-reply skips a request. Losing the reply to a read is the same as losing the request.

    If kopf 1.45 gets no reply when it adds its finalizer, it repeats the patch, gets 422, and skips the handlers for
    the next event. That would refute every operator with a finalizer, so the verdict names it as an assumption.
    """
    adds_finalizer = '"add"' in request.body and '"/metadata/finalizers' in request.body
    return request.method == "GET" or (request.agent == "kopf" and adds_finalizer)


def call_title(m: Model, asked: Call) -> str:
    """A call in a few words."""
    request = asked.request
    if isinstance(request, Sleep):
        return "sleep"
    if isinstance(request, Request):
        return request_title(m, request)
    is_program = request.service.startswith(PROGRAM)
    return request.service.removeprefix(PROGRAM) + f".{request.method}" * (
        not is_program and request.method != "__call__"
    )


def is_cached(m: Model, asked: Call) -> bool:
    """Whether a cache answers a call."""
    request = asked.request
    if not m.lag or asked.live or not isinstance(request, Request) or request.method != "GET" or "://" in request.path:
        return False
    target = m.target(request)
    return target.kind is not None and not target.subresource and m.operator.watches(target.kind.resource)


def _answer(m: Model, w: World, at: int, asked: Call) -> tuple[World, Response]:
    run, request = w.runs[at], asked.request
    if isinstance(request, Sleep) or (isinstance(request, ServiceCall) and not request.is_described):
        return w, Response(200, "")
    if isinstance(request, ServiceCall) or "://" in request.path:
        after, reply = _answer_outside(m, w, request)
    elif is_cached(m, asked):
        return w, read(m, w.cache if run.old_cache is None else run.old_cache, request)
    else:
        after, reply = send_request(m, w, request)
    return (w if after is w else _advance_seed_and_clock(after, run.start, asked)), reply


def _answer_outside(m: Model, w: World, request: Request | ServiceCall) -> tuple[World, Response]:
    service = service_for(m.services, request)
    at = m.services.index(service)
    fields, reply = service.answer(w.outside[at], request, w.salt)
    if fields == w.outside[at]:
        return w, reply
    return mark_changed(w._replace(outside=(*w.outside[:at], fields, *w.outside[at + 1 :]))), reply


def _advance_seed_and_clock(w: World, start: RunInput, used: Call | RunResult) -> World:
    """Advance the seed and the clock after a run has stored something, so that later runs get other values."""
    if used.used_random and w.seed_offset == start.seed % SEEDS:
        w = w._replace(seed_offset=(w.seed_offset + 1) % SEEDS)
    if used.read_clock and w.clock + w.tick == start.now:
        w = w._replace(tick=(w.tick + 1) % TICKS)
    return w


def _with_reply(w: World, at: int, reply: Response, *, is_lost: bool = False) -> World:
    run = w.runs[at]
    run = run._replace(replies=(*run.replies, reply), disturbed=run.disturbed or is_lost)
    return w._replace(runs=(*w.runs[:at], run, *w.runs[at + 1 :]))


def _until_next_call(m: Model, w: World, at: int) -> tuple[World, RunResult | None]:
    """Advance a run to its next call. If it returns instead, it ends in this step."""
    ahead = w

    def guess(asked: Call) -> Response | None:
        nonlocal ahead
        if isinstance(asked.request, Sleep):
            return None
        try:
            after, reply = _answer(m, ahead, at, with_accepted_fields(m, ahead, asked))
        except SpecError, CannotFollowError:
            return None
        ahead = _with_reply(after, at, reply)
        return reply

    run = w.runs[at]
    result = m.runner.progress(run.start, run.replies, guess if m.reduces_orders else None)
    probed = (result.ended or result.calls[-1]).locks.probed
    if probed and len(w.runs) > 1:
        raise CannotFollowError(
            "reconciles that overlap test whether a lock is free; to assume that none overlap, write workers=1"
        )
    return (w, None) if result.ended is None else (_finish_run(m, w, at, result, result.ended), result.ended)


# ---------------------------------------------------------------- ending


def _finish_run(m: Model, w: World, at: int, result: Progress, ended: RunResult) -> World:
    run = w.runs[at]
    start, task = run.start, run.start.task
    w = w._replace(runs=w.runs[:at] + w.runs[at + 1 :])
    m.variations.require_deterministic(start, run.replies, result, reduces=m.reduces_orders)
    if run.old_cache is not None:
        return w
    if ended.exits:
        return start_process(m, w)
    if ended.memory != start.memory:
        if w.memory != start.memory or any(each.old_cache is None for each in w.runs):
            raise CannotFollowError(_OVERLAP_MESSAGE)
        w = _advance_seed_and_clock(w._replace(memory=ended.memory), start, ended)
    timeless = m.runner.memory.without_times
    keeps_memory = ended.memory == start.memory or timeless(ended.memory) == timeless(start.memory)
    w = w if keeps_memory else mark_changed(w)
    if task.reason == "startup" and ended.error:  # kopf exits, and is started again
        return w._replace(memory=b"", queue=(task, *w.queue))
    if task.reason in _EXCLUSIVE:
        return w
    is_noop = not run.disturbed and keeps_memory
    may_wait = is_noop and ended.delayed and ended.read_clock and w.clock_jumps <= MAX_CLOCK_JUMPS
    deadline = m.variations.deadline(start, run.replies, result) if may_wait else 0
    w = w._replace(delayed=updated(w.delayed, task, ended, is_noop=is_noop, deadline=deadline))
    if task.is_stopping and ended.delayed[0].once:  # the deletion of its object waits for that
        w = mark_changed(w)
    if m.is_kopf and not task.timer:
        kopf_state = {**dict(w.kopf_state), task.key: ended.kopf_state}
        w = w._replace(kopf_state=tuple(sorted(each for each in kopf_state.items() if each[1])))
        w = w._replace(queue=_after_patch(m, w.queue, task, ended.version)) if ended.version else w
    return w


def _after_patch(m: Model, queue: tuple[Task, ...], task: Task, version: str) -> tuple[Task, ...]:
    """After a patch, kopf calls no handlers for changes until the event of that patch has arrived."""
    own = [at for at, each in enumerate(queue) if each.key == task.key]
    is_last = [m.version_in(queue[at].body) == version or queue[at].reason == "DELETED" for at in own]
    older = own[: is_last.index(True)] if any(is_last) and m.version_in(task.body) != version else []
    return tuple(each._replace(outdated=True) if at in older else each for at, each in enumerate(queue))


def canonical(m: Model, w: World) -> World:
    """The canonical form of a world, which is the same for worlds that behave alike."""
    w = after_silent_tasks(m, w)
    if m.is_kopf and any(each.error and not each.noop for each in w.delayed):  # the next try reports the error again
        w = w._replace(
            delayed=tuple(each if each.noop or each.quiet_points else each._replace(error="") for each in w.delayed)
        )
    elif not m.is_kopf:
        w = _with_retries_in_the_queue(w)
    if len(w.runs) > 1:
        w = w._replace(runs=tuple(sorted(w.runs, key=lambda each: (each.old_cache is not None, each.start))))
    return w


def _with_retries_in_the_queue(w: World) -> World:
    """Move due retries into the queue, since both may begin at any moment.

    A run whose task is queued again is marked as disturbed, because it cannot be the last one.
    """
    if not all(each.noop for each in w.delayed):
        running = [each.start.task for each in w.runs if each.old_cache is None]
        due = [each.task for each in w.delayed if not each.noop and each.task not in running]
        w = w._replace(queue=tuple(sorted({*w.queue, *due})), delayed=tuple(each for each in w.delayed if each.noop))
    if any(not each.disturbed and each.start.task in w.queue for each in w.runs):
        w = w._replace(
            runs=tuple(each._replace(disturbed=each.disturbed or each.start.task in w.queue) for each in w.runs)
        )
    return w
