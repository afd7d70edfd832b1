# pyright: basic, reportAttributeAccessIssue=false, reportArgumentType=false
"""Runs kopf's own processing of one event, with the handlers that the operator has registered.

Only kopf's watching, its sleeping and the times in its progress records are replaced. This uses private names of
kopf, so only some of its versions are accepted.
"""

import asyncio
import copy
import inspect
import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext
from functools import partial
from typing import Any

import kopf
from attrs import field
from kopf._cogs.clients import api
from kopf._cogs.structs import bodies, patches
from kopf._core.actions import application, execution, lifecycles, loggers, progression, throttlers
from kopf._core.engines import activities, daemons, indexing, posting
from kopf._core.intents import causes, handlers
from kopf._core.reactor import inventory, processing

from clusterproof.data_classes import define
from clusterproof.models.operators.api_server import ApiServer, Kind, Objects, Request, Response, Stored
from clusterproof.models.operators.running.daemons import Daemon
from clusterproof.models.operators.running.kopf_daemons import daemon_for, keep_memo, new_stopper
from clusterproof.models.operators.running.kopf_stand_ins import Context, TimelessProgress
from clusterproof.models.operators.running.operator import Queue, error_text
from clusterproof.models.operators.running.rerun import Runner
from clusterproof.models.operators.running.sandbox import replaced, run_to_completion
from clusterproof.models.operators.world import NO_OBJECT, DelayedTask, RunInput, RunResult, Suspension, Task
from clusterproof.notices import Notice

_STARTUP = Task(NO_OBJECT, "startup")

_SKIPS_EVENTS = "consistency_time" not in inspect.signature(processing.process_resource_event).parameters
"""Older versions handle only the newest waiting event of an object. Newer ones wait for the event of their patch."""


@define(eq=False)
class _Handling:
    """The effects of one task inside kopf."""

    errors: list[str] = field(factory=list)
    mishaps: list[str] = field(factory=list)
    """The exceptions of handlers, other than those that ask for a retry."""
    results: list[str] = field(factory=list)
    """The ids of the handlers other than on.create that have returned something."""
    delays: list[float] = field(factory=list)
    timers: list[Any] = field(factory=list)
    patched: str = ""
    """The object after kopf's last patch."""
    handlers: dict[str, Any] = field(factory=dict)
    """The handlers that have run, by id."""


@define(eq=False)
class KopfHandlers:
    """An operator on kopf."""

    runner: Runner
    registry: Any
    settings: Any = field(factory=kopf.OperatorSettings)
    memo: Any = field(factory=kopf.Memo)
    memos: dict[str, Any] = field(factory=dict)
    """The memo of each object by uid, if it differs from the operator's memo."""
    indexers: Any = field(factory=indexing.OperatorIndexers)
    reruns_startup: bool = False
    """Whether each new process runs the startup handlers as a task. Otherwise they count as part of the import."""
    tasks: dict[str, Callable[[], object]] = field(factory=dict)
    """The work of the background tasks and threads that the operator starts with, by name."""
    startup_error: BaseException | None = None
    """The last exception of a startup handler, which kopf answers with a retry."""
    _resources: dict[str, Any] = field(factory=dict)
    _by_resource: dict[str, list[Any]] = field(factory=dict)
    _lifecycle: Any = field(factory=kopf.get_default_lifecycle)

    def __attrs_post_init__(self) -> None:
        self.indexers.ensure(self.registry._indexing.get_all_handlers())

    def find_resources(self) -> None:
        """Match the handlers with the kinds that the API server has now."""
        server = self.runner.server
        served = {_resource(kind, server): kind for kind in server.kinds}
        self._resources.clear()
        for handler in self._handlers():
            for resource in sorted(handler.selector.select(served), key=repr):
                self._resources.setdefault(served[resource].resource, resource)
        self._by_resource = {
            name: [each for each in self._handlers() if each.selector.check(resource)]
            for name, resource in self._resources.items()
        }

    def _handlers(self) -> list[Any]:
        parts = self.registry._indexing, self.registry._watching, self.registry._spawning, self.registry._changing
        return [each for part in parts for each in part.get_all_handlers()]

    @property
    def roots(self) -> list[object]:
        """The objects from which all of the operator's variables can be reached."""
        functions = [each.fn for each in (*self._handlers(), *self.registry._activities.get_all_handlers())]
        return [self.memo, self.memos, self.indexers, *functions]

    @property
    def named_resources(self) -> set[tuple[str, str]]:
        """The groups and names with which the handlers select resources."""
        return {*map(_selected_name, self._handlers())}

    @property
    def unmatched_resources(self) -> set[tuple[str, str]]:
        """Those of them that the cluster lacks."""
        return {*map(_selected_name, self._unserved())}

    def _unserved(self) -> list[Any]:
        return [each for each in self._handlers() if not each.selector.select(self._resources.values())]

    @property
    def is_serial(self) -> bool:
        """Whether the settings allow only one handler at a time."""
        return bool((self.settings.batching if _SKIPS_EVENTS else self.settings.queueing).worker_limit == 1)

    @property
    def handler_ids(self) -> dict[str, set[str]]:
        """The reasons for which each handler is called, by its id. The id is also its key in the status."""
        reasons: dict[str, set[str]] = {}
        for each in self._handlers():
            reasons.setdefault(each.id, set()).add(getattr(getattr(each, "reason", None), "value", "other"))
        return reasons

    @property
    def assumptions(self) -> Sequence[str | Notice]:
        """The ways in which the model simplifies kopf."""
        kinds = {each.kind for each in self._resources.values()}
        unserved = [each.id for each in self._unserved()]
        patience = "its batch window" if _SKIPS_EVENTS else "5 seconds"
        hears = f"kopf hears of every change to {', '.join(sorted(kinds))}, and of its own patches within {patience}"
        lines: list[str | Notice] = [
            *[hears] * bool(kinds),
            "kopf retries a handler without touching the object first",
            "unless a handler has retries=, kopf retries only when everybody else has finished",
            "kopf gets the reply when it adds its finalizer; otherwise it calls no handler until the next change",
            "what handlers other than on.create return into the status is not compared",
        ]
        if self.tasks or any(isinstance(each, handlers.DaemonHandler) for each in self._handlers()):
            lines.append("a daemon or a background task sees changes to its object and to variables after each sleep")
            lines.append("a daemon reaches its next sleep before the handlers of a deletion run")
            lines.append("a daemon starts once its object has kopf's finalizer; otherwise kopf might never stop it")
        if unserved:
            names = ", ".join(dict.fromkeys(unserved))
            lines.append(Notice(f"never called, because their kinds have no CRD here: {names}"))
        return [*lines, *["admission handlers are not called"] * bool(self.registry._webhooks.get_all_handlers())]

    # ---------------------------------------------------------------- the queue
    def watches(self, resource: str) -> bool:
        """Whether the operator has handlers for a resource."""
        return resource in self._resources

    def at_start(self, objects: Objects) -> Queue:
        """A new process starts up, indexes all objects, and then handles each."""
        listed = [Task(each.key, "listed", self._text(each)) for each in objects if self.watches(each.resource)]
        indexed = [each for each in listed if self.registry._indexing.has_handlers(self._resources[each.key[0]])]
        first = [*[_STARTUP] * self.reruns_startup, *(each._replace(reason="index") for each in indexed)]
        return (*first, *listed)

    def background(self) -> tuple[DelayedTask, ...]:
        """The background tasks of a new process."""
        return tuple(DelayedTask(Task(NO_OBJECT, "daemon", timer=name)) for name in sorted(self.tasks))

    def after_event(self, queue: Queue, old: Stored | None, new: Stored | None, known: Objects) -> Queue:  # noqa: ARG002
        """Queue an event. kopf has a queue for each object."""
        is_other = old and new and old.body()["metadata"]["uid"] != new.body()["metadata"]["uid"]
        tasks = [Task(old.key, "DELETED", self._text(old))] if old and (is_other or not new) else []
        tasks += [Task(new.key, "MODIFIED" if old and not is_other else "ADDED", self._text(new))] if new else []
        last = next((each for each in reversed(queue) if each.key == tasks[0].key), None)
        if _SKIPS_EVENTS and last and last.reason != "DELETED" and tasks[0].reason == "MODIFIED":
            return tuple(each._replace(body=tasks[0].body) if each is last else each for each in queue)
        return tuple(sorted((*queue, *tasks), key=lambda task: (task.reason not in ("startup", "index"), task.key)))

    def _text(self, stored: Stored) -> str:
        """An object in the version that the handlers ask for."""
        resource = self._resources[stored.resource]
        api_version = f"{resource.group}/{resource.version}".lstrip("/")
        return (
            stored.text
            if f'"{api_version}"' in stored.text
            else json.dumps(stored.body() | {"apiVersion": api_version})
        )

    # ---------------------------------------------------------------- running
    def start_up(self, settings: Any) -> None:
        """Run the startup and login handlers, inside a sandbox."""
        posting.settings_var.set(settings)
        arguments = {"registry": self.registry, "indices": self.indexers.indices, "memo": self.memo}
        startup = causes.Activity.STARTUP
        real_execute = execution.execute_handler_once

        async def execute(**others: Any) -> Any:
            outcome = await real_execute(**others)
            self.startup_error = outcome.exception or self.startup_error
            return outcome

        async def log_in() -> None:
            """Login handlers often configure the operator's client, too. The model needs no credentials from them."""
            cause = causes.ActivityCause(
                logger=activities.logger,
                activity=causes.Activity.AUTHENTICATION,
                settings=settings,
                indices=self.indexers.indices,
                memo=self.memo,
            )
            logins = [each for each in self.registry._activities.get_handlers(cause.activity) if not each._fallback]
            state = progression.State.from_scratch().with_handlers(logins)
            await execution.execute_handlers_once(
                lifecycle=lifecycles.all_at_once, settings=settings, handlers=logins, cause=cause, state=state
            )

        with replaced([(execution, "execute_handler_once", execute)]):
            run_to_completion(
                activities.run_activity(
                    lifecycle=lifecycles.all_at_once, settings=settings, activity=startup, **arguments
                )
            )
        run_to_completion(log_in())

    def run(self, start: RunInput) -> RunResult:
        """Do a task, inside a sandbox."""
        try:
            return self._run(start)
        except SystemExit as raised:
            error = f"the process ends with {error_text(raised, self.runner.program)}"
            return RunResult(error, mishaps=(error,), exits=True)

    def _run(self, start: RunInput) -> RunResult:
        task, handling = start.task, _Handling()
        if task.reason == "startup":
            try:
                self.start_up(kopf.OperatorSettings())
            except activities.ActivityError as error:
                return RunResult(error=error_text(error.__cause__ or error, self.runner.program))
            return RunResult()
        if task.key == NO_OBJECT:
            return self._run_in_the_background(task)
        body = json.loads(task.body)
        uid = body["metadata"]["uid"]
        memo = self.memos.get(uid) or copy.copy(self.memo)
        entries = memo if isinstance(memo, dict) else {}
        constant = {name: copy.deepcopy(entries[name]) for name in self.runner.memory.ignored_names & {*entries}}
        with self._replaced(start, handling):
            work = self._run_timer if task.timer else self._process_event
            ended = run_to_completion(work(start, body, memo, handling))
        entries.update(constant)
        keep_memo(self.memos, uid, self.memo if task.reason == "DELETED" else memo, self.memo)
        is_bookkeeping = not (handling.handlers or any(map(_has_a_callback, self._by_resource[task.key[0]])))
        return ended._replace(mishaps=tuple(handling.mishaps), is_bookkeeping=is_bookkeeping)

    def _run_in_the_background(self, task: Task) -> RunResult:
        """Run a background task. Nothing starts it again after it has returned or failed."""
        ended = (DelayedTask(task._replace(suspended=Suspension()), once=True),)
        self.runner.run_as_daemon(Daemon())
        try:
            result = self.tasks[task.timer]()
            if inspect.iscoroutine(result):
                run_to_completion(result)
        except Exception as raised:  # noqa: BLE001
            error = f"{task.timer} ends with {error_text(raised, self.runner.program)}"
            return RunResult(error, ended, (error,))
        return RunResult(delayed=ended)

    def _replaced(self, start: RunInput, handling: _Handling) -> AbstractContextManager[None]:
        """Replace the parts of kopf that would talk to a network, sleep, or start tasks."""
        real_apply, real_execute = application.apply, execution.execute_handler_once
        real_invoke = execution.invoke_handler

        async def apply(*, delays: Sequence[float], **others: Any) -> Any:
            handling.delays += delays
            return await real_apply(delays=[], **others)

        async def invoke(*, handler: Any, **others: Any) -> Any:
            try:
                return await real_invoke(handler=handler, **others)
            except kopf.TemporaryError, execution.HandlerChildrenRetry:
                raise
            except Exception as raised:  # kopf ignores those of on.event, so its outcome does not show them
                handling.mishaps.append(f"{handler.id} raises {error_text(raised, self.runner.program)}")
                self.runner.inventions.note_error(handling.mishaps[-1])
                raise

        async def execute(*, handler: Any, **others: Any) -> Any:
            handling.handlers[handler.id] = handler
            outcome = await real_execute(handler=handler, **others)
            if outcome.exception and not isinstance(outcome.exception, execution.HandlerChildrenRetry):
                verb = "gives up after" if outcome.final else "raises"
                handling.errors.append(f"{handler.id} {verb} {error_text(outcome.exception, self.runner.program)}")
            if outcome.result is not None and "create" not in self.handler_ids.get(handler.id, ("create",)):
                handling.results.append(handler.id)
            return outcome

        def send(request: Request) -> Response:
            reply = self.runner.send(request, results=tuple(handling.results))
            handling.patched = reply.text if reply.code == 200 else handling.patched
            return reply

        async def spawn(*, handlers: Sequence[Any], **_others: Any) -> list[float]:
            handling.timers += handlers
            return []

        async def stop(**others: Any) -> list[float]:
            is_deletion = "reason" not in others
            return [1.0] * (is_deletion and bool(start.daemons))  # kopf keeps its finalizer until they have ended

        persistence = self.settings.persistence
        progress = TimelessProgress(
            persistence.progress_storage, handling.handlers, is_due=start.task.reason == "retry"
        )
        replacements = [
            (application, "apply", apply),
            (execution, "execute_handler_once", execute),
            (execution, "invoke_handler", invoke),
            (daemons, "spawn_daemons", spawn),
            (daemons, "stop_daemons", stop),
            (posting, "enqueue", lambda **_: None),  # Events are dropped
            (throttlers, "throttled", lambda **_: nullcontext(enter_result=True)),
            (api, "request", partial(inspect.unwrap(api.request), context=Context(send))),
            (persistence, "progress_storage", progress),
        ]
        return replaced(replacements)

    async def _process_event(self, start: RunInput, body: Any, memo: Any, handling: _Handling) -> RunResult:
        task, resource = start.task, self._resources[start.task.key[0]]
        posting.settings_var.set(self.settings)
        resumes, remaining = self.runner.memory.unpickled(start.kopf_state) if start.kopf_state else (False, ())
        memories = inventory.ResourceMemories()
        memory = await memories.recall(body, noticed_by_listing=resumes or task.reason == "listed")
        memory.memo = memo
        if remaining:
            memory.remaining_patch = patches.Patch(fns=remaining)
        event: Any = {
            "type": {"listed": None, "index": None, "retry": "MODIFIED"}.get(task.reason, task.reason),
            "object": body,
        }
        shared: dict[str, Any] = {
            "indexers": self.indexers,
            "registry": self.registry,
            "settings": self.settings,
            "resource": resource,
        }
        if task.reason == "index":
            seen = {"body": bodies.Body(body), "memo": memo, "memory": memory.indexing_memory}
            await indexing.index_resource(**shared, **seen, raw_event=event, logger=activities.logger)
            return RunResult()
        if not _SKIPS_EVENTS:
            shared["stream_pressure"] = pressure = asyncio.Event()
            pressure.set()  # ends kopf's wait for its own patch at once, as the next event would
            shared["consistency_time"] = asyncio.get_running_loop().time() + 5 if task.outdated else None
        try:
            version = await processing.process_resource_event(
                lifecycle=lifecycles.all_at_once if task.reason == "retry" else self._lifecycle,
                memories=memories,
                memobase=self.memo,
                raw_event=event,
                event_queue=asyncio.Queue(),
                **shared,
            )
        except Exception as raised:  # noqa: BLE001  (kopf logs it, and waits for the next event)
            version = None
            handling.errors.append(f"kopf drops the event after {error_text(raised, self.runner.program)}")
        may_resume = bool(handling.delays) or any(
            getattr(each, "initial", False) for each in self._by_resource[task.key[0]]
        )
        resumes = may_resume and memory.noticed_by_listing and not memory.fully_handled_once
        remaining = getattr(memory, "remaining_patch", None)  # since 1.44, kopf repeats its changes of finalizers
        kopf_state = resumes, tuple(getattr(remaining, "fns", ()))
        error = "; ".join(handling.errors)
        can_give_up = any(each.retries for each in self._by_resource[task.key[0]])
        delayed = (
            [DelayedTask(Task(task.key, "retry", task.body), error, waits_for_idle=not can_give_up)]
            if handling.delays
            else []
        )
        delayed += _spawned(start, handling, self.settings.persistence.finalizer)
        if task.reason == "DELETED":
            return RunResult(error)
        kept = self.runner.memory.pickled(kopf_state) if any(kopf_state) else b""
        return RunResult(error, tuple(delayed), kopf_state=kept, version=version or "")

    async def _run_timer(self, start: RunInput, raw_body: Any, memo: Any, handling: _Handling) -> RunResult:
        """One round of the loop in kopf's `daemons._timer` or `daemons._daemon`."""
        task, settings, resource = start.task, self.settings, self._resources[start.task.key[0]]
        timers = self.registry._spawning.get_all_handlers()
        handler = next(each for each in timers if each.id == task.timer and each.selector.check(resource))
        posting.settings_var.set(settings)
        posting.event_queue_loop_var.set(asyncio.get_running_loop())
        posting.event_queue_var.set(asyncio.Queue())
        body = bodies.Body(raw_body)
        patch, logger = patches.Patch(body=body), loggers.LocalObjectLogger(body=body, settings=settings)
        seen = {"resource": resource, "logger": logger, "body": body, "patch": patch}
        cause = causes.DaemonCause(indices=self.indexers.indices, memo=memo, stopper=new_stopper(), **seen)
        state = progression.State.from_scratch().with_handlers([handler])
        if task.reason == "daemon":
            self.runner.run_as_daemon(daemon_for(handler, cause, self.memos, self.memo))
        try:
            outcomes = await execution.execute_handlers_once(
                lifecycle=lifecycles.all_at_once, settings=settings, handlers=[handler], cause=cause, state=state
            )
        except asyncio.CancelledError:
            return RunResult(delayed=(DelayedTask(task, once=True),))
        progression.deliver_results(outcomes=outcomes, patch=patch)
        try:
            await application.patch_and_check(settings=settings, **seen)
        except Exception as raised:  # noqa: BLE001
            handling.errors.append(f"the patch of {handler.id} raises {error_text(raised, self.runner.program)}")
        error = "; ".join(handling.errors)
        is_final = outcomes[handler.id].final or cause.stopper.is_set()
        return RunResult(
            error, (DelayedTask(task, "" if is_final else error, once=is_final and task.reason == "daemon"),)
        )


def handler_names(registry: Any) -> list[str]:
    """The ids of all handlers."""
    return [each.id for part in vars(registry).values() for each in part.get_all_handlers()]


def leave_out(registry: Any, ids: Sequence[str]) -> Any:
    """A copy of a registry without some handlers."""
    copied = copy.copy(registry)
    for name, part in vars(registry).items():
        setattr(copied, name, type(part)())
        for handler in part.get_all_handlers():
            if handler.id not in ids:
                getattr(copied, name).append(handler)
    return copied


def _spawned(start: RunInput, handling: _Handling, finalizer: str) -> Iterator[DelayedTask]:
    """The timers and daemons of an object after an event. A daemon that kopf no longer wants runs until it stops."""
    key, body, spawned = start.task.key, start.task.body, handling.timers
    for each in spawned:
        if isinstance(each, handlers.DaemonHandler):
            daemon = DelayedTask(Task(key, "daemon", body, each.id), is_prompt=not each.initial_delay)
            yield from [daemon] * (finalizer in body + handling.patched)
        else:
            waits = bool(each.idle or each.initial_delay)
            yield DelayedTask(Task(key, "timer", body, each.id), waits_for_idle=waits, once=each.interval is None)
    for name in sorted({*start.daemons} - {each.id for each in spawned}):
        yield DelayedTask(Task(key, "daemon", body, name, is_stopping=True))


def _selected_name(handler: Any) -> tuple[str, str]:
    selector = handler.selector
    return selector.group or "", str(selector.plural or selector.any_name or selector.kind or "")


def _resource(kind: Kind, server: ApiServer) -> Any:
    entry = kind.discovery[0]
    return kopf.Resource(
        kind.group,
        kind.version,
        kind.plural,
        kind=kind.kind,
        singular=entry.get("singularName") or kind.kind.lower(),
        shortcuts=frozenset(entry.get("shortNames") or ()),
        categories=frozenset(entry.get("categories") or ()),
        subresources=kind.subresources,
        namespaced=kind.namespaced,
        preferred=next(each for each in server.kinds if each.resource == kind.resource) is kind,
    )


def _has_a_callback(handler: Any) -> bool:
    """Whether the operator's code decides if a handler runs, which may depend on its variables."""
    patterns = (*(handler.labels or {}).values(), *(handler.annotations or {}).values())
    return any(map(callable, (handler.when, handler.value, *patterns)))
