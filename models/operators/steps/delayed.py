"""Keeps the retries, timers and daemons of an object, and whether their next run can have an effect."""

import json

from clusterproof.models.operators.api_server import Key
from clusterproof.models.operators.world import DelayedTask, RunResult, Task, without_times


def running_daemons(delayed: tuple[DelayedTask, ...], key: Key) -> tuple[str, ...]:
    """The daemons of an object that have begun and not ended."""
    return tuple(each.task.timer for each in delayed if each.task.key == key and each.task.suspended.point)


def updated(
    before: tuple[DelayedTask, ...], task: Task, ended: RunResult, *, is_noop: bool, deadline: int
) -> tuple[DelayedTask, ...]:
    """Replace the delayed tasks of an object by those that a run asks for. A timer replaces only itself."""
    old = {(each.task.reason, each.task.timer): each for each in before if each.task.key == task.key}
    new = dict(old) if task.timer else {}
    for asked in ended.delayed:
        slot = asked.task.reason, asked.task.timer
        was = old.get(slot)
        is_same_body = was is not None and without_times(was.task.body) == without_times(asked.task.body)
        if asked.task.reason == "daemon" and was is not None:
            is_quiet = is_noop and without_times(was.task.body) == without_times(task.body)
            new[slot] = _after_round(was, asked, is_quiet, deadline) if task.timer else _with_object(was, asked.task)
        elif task.timer:
            if was is not None:
                noop = is_noop and is_same_body
                new[slot] = was._replace(error=asked.error, noop=noop, deadline=deadline * noop)
                if was.once and not asked.error and _essence(was.task.body) == _essence(asked.task.body):
                    new[slot] = was._replace(error="", noop=True, deadline=0)
        elif asked.task == task:
            new[slot] = asked._replace(noop=is_noop, deadline=deadline)
        else:
            is_unchanged = is_same_body or (was and was.once and _essence(was.task.body) == _essence(asked.task.body))
            new[slot] = was._replace(task=asked.task) if was and is_unchanged else asked
    return tuple(sorted([*(each for each in before if each.task.key != task.key), *new.values()]))


def _after_round(was: DelayedTask, asked: DelayedTask, is_quiet: bool, deadline: int) -> DelayedTask:
    task = was.task._replace(suspended=asked.task.suspended)
    if asked.once or not is_quiet:
        return DelayedTask(task, asked.error, noop=asked.once, once=asked.once)
    passed = was.quiet_points | {was.task.suspended.point}
    deadline = min(filter(None, (was.deadline, deadline)), default=0)
    noop = task.suspended.point in passed
    return DelayedTask(
        task, asked.error or was.error * bool(was.quiet_points), noop=noop, deadline=deadline, quiet_points=passed
    )


def _with_object(was: DelayedTask, asked: Task) -> DelayedTask:
    """A daemon after an event for its object."""
    task = asked._replace(suspended=was.task.suspended)
    is_same = (without_times(was.task.body), was.task.is_stopping) == (without_times(task.body), task.is_stopping)
    return was._replace(task=task) if is_same or was.once else DelayedTask(task)


def _essence(text: str) -> object:
    """The part of an object in which kopf looks for changes, without the annotations."""
    body = json.loads(text)
    return body | {"metadata": body["metadata"].get("labels"), "status": None}
