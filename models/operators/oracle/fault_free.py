"""Runs without faults, in which the user waits for the operator. They define the expected end of every run."""

import ast
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from attrs import field

from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue, stop_if_overdue
from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Key, Request, Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.running.outside import literal, service_for
from clusterproof.models.operators.steps import environment, faults, reconciling
from clusterproof.models.operators.steps.deliveries import description_of
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.requests import send_request
from clusterproof.models.operators.world import CannotFollowError, Sleep, Task, World

MAX_TASKS = 120
"""A run counts as endless if the operator begins more than this many tasks for one step of the user."""

_WRITTEN_METADATA = ("name", "namespace", "labels", "annotations")


class Plan(NamedTuple):
    """The schedule of one fault-free run."""

    batched: frozenset[int] = frozenset()
    """The step counts after which the user goes on at once, so that the operator sees several steps as one."""
    awaits_objects: bool = False
    """Whether such a user still waits for the object of an edit or a deletion. Otherwise that step is left out."""
    skipped: frozenset[int] = frozenset()
    """The indexes of the steps that are left out."""
    backwards: bool = False
    """The operator takes the last waiting object first."""
    is_slow: bool = False
    """Workloads become ready before the operator's next call, and not after its task."""
    restarts: bool = False
    """The operator is restarted each time it comes to rest."""
    retries: bool = False
    """The first call of an undescribed service in each handler is lost, to show the calls of a retry."""
    absent: frozenset[Key] = frozenset()
    """The existing objects that are left out at the start."""
    order: tuple[int, ...] = ()
    """The indexes of the steps in the order in which the user takes them; empty for the order of the scenario."""


@define(eq=False)
class FaultFreeRun:
    """One fault-free run, computed on demand."""

    model: Model
    plan: Plan
    world: World
    rests: dict[int, World] = field(factory=dict)
    """The world at rest, by the number of steps that the user has taken."""
    moves: list[Move] = field(factory=list)
    is_endless: bool = False
    failure: SpecError | CannotFollowError | None = None
    """What the run met that the model cannot follow."""
    had_choice: bool = False
    """Several objects were waiting for the operator at once."""
    missing: list[int] = field(factory=list)
    """The indexes of the user's steps whose object did not exist."""
    _first: World = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._first = self.world

    def steps(self) -> Iterator[tuple[World, Move]]:
        """Each move so far, with the world before it."""
        return zip((self._first, *(each.world for each in self.moves)), self.moves, strict=False)

    def mishaps(self) -> list[str]:
        """The exceptions that the operator has raised or logged so far, each once."""
        return [*dict.fromkeys(each for move in self.moves if move.ended for each in move.ended.mishaps)]

    def rest_after(self, done: int) -> World | None:
        """The world at rest after this many steps of the user; None if the run does not come to rest."""
        try:
            while done not in self.rests and self.world.done <= done and not (self.is_endless or self.failure):
                if self.world.done in self.rests or self.world.done in self.plan.batched:
                    self._user_acts()
                else:
                    self._settle()
        except (SpecError, CannotFollowError) as error:
            self.failure = error
        except Overdue:  # a later search begins the run again, so that it does not depend on when this one stopped
            self.world, self.rests, self.moves, self.missing = self._first, {}, [], []
            raise
        return self.rests.get(done)

    def loop_length(self) -> int:
        """The number of tasks in a fair loop of this run, which serves every waiting task; 0 if there is none."""
        last: dict[World, int] = {}
        for at, move in enumerate(self.moves):
            loop = self.moves[last.setdefault(move.world, at) + 1 : at + 1]
            begun = [each.task for each in loop if each.task and not each.call]
            waiting = {
                (task.key, task.timer) for each in loop for task in reconciling.startable(self.model, each.world)
            }
            if begun and waiting <= {(task.key, task.timer) for task in begun}:
                return len(begun)
        return 0

    def _user_acts(self) -> None:
        m = self.model
        at = self.plan.order[self.world.done] if self.plan.order else self.world.done
        if at not in self.plan.skipped and (self.plan.awaits_objects or m.script[at].verb == "apply"):
            # Between tasks, because a race with a running task must not count as an expected end.
            self._run_to_rest(or_until=lambda w: not w.runs and environment.is_possible(w, m.script[at]))
        w = self.world
        moves = [] if at in self.plan.skipped else environment.user_sends(m, w, m.script[at])
        if not moves:
            self.missing += [at] * (at not in self.plan.skipped)
            self.world = w._replace(done=w.done + 1)
        elif self.plan.batched & {w.done, w.done + 1}:
            self.world = moves[0].world._replace(queue=_coalesced(moves[0].world.queue))
        else:
            self._take(moves[0])

    def _settle(self) -> None:
        self._run_to_rest()
        if self.plan.restarts and not self.is_endless:
            self._take(faults.crash(self.model, self.world)[0])
            self._run_to_rest()
        if not self.is_endless:
            self.rests[self.world.done] = self.world

    def _run_to_rest(self, or_until: Callable[[World], bool] = lambda _: False) -> None:
        begun = 0
        while not (or_until(self.world) or environment.is_at_rest(self.model, self.world)):
            stop_if_overdue()
            move = next(self._enabled_moves(begun))
            begun += move.task is not None and move.call is None
            self._take(move)
            if begun > MAX_TASKS:
                self.is_endless = True
                return

    def _enabled_moves(self, begun: int) -> Iterator[Move]:
        """The moves, the preferred one first. The waiting tasks take turns."""
        m, w = self.model, self.world
        for event in w.events:
            yield from environment.update_cache(m, w, event.key[0])
        if self.plan.is_slow:
            yield from environment.workloads_become_ready(m, w)
        if w.runs and self.plan.retries and self._is_first_undescribed_call():
            yield from reconciling.call(m, w, 0, "request")
        if w.runs:
            yield from reconciling.call(m, w, 0)
        yield from environment.garbage_is_collected(m, w)
        yield from environment.workloads_become_ready(m, w)
        if tasks := reconciling.startable(m, w):
            self.had_choice |= len({each.key for each in tasks}) > 1
            turn = begun % len(tasks) if begun > MAX_TASKS // 4 else 0
            yield reconciling.begin(m, w, tasks[-1 - turn if self.plan.backwards else turn])
        yield from environment.time_passes(m, w)
        raise CannotFollowError("nothing can happen")

    def _is_first_undescribed_call(self) -> bool:
        """Whether the running code is about to call an undescribed service, and is no retry after a lost call."""
        m, w, run = self.model, self.world, self.world.runs[0]
        calls = m.runner.progress(run.start, run.replies).calls
        own = (each for each in self.moves if each.task and each.task.key == run.start.task.key)
        lost = {each.call.place for each in own if each.lost and each.call and each.world.done == w.done}
        return bool(description_of(m, calls[-1].request)) and not any(each.place in lost for each in calls)

    def _take(self, move: Move) -> None:
        self.world = reconciling.canonical(self.model, move.world._replace(losses=()))
        self.moves.append(move._replace(world=self.world))


def rest_with(m: Model, w: World, objects: Sequence[Stored]) -> World | None:
    """The world at rest after the user has created some objects again; None if there is none."""
    for stored in objects:
        body = stored.body()
        body["metadata"] = {name: each for name, each in body["metadata"].items() if name in _WRITTEN_METADATA}
        w = send_request(m, w, Request.of("POST", m.kind_of(stored.key).path(stored.namespace), body))[0]
    return FaultFreeRun(m, Plan(), w).rest_after(w.done)


def _coalesced(queue: tuple[Task, ...]) -> tuple[Task, ...]:
    """Merge the events in kopf's queue, as if each object had got its last content at once."""
    kept: list[Task] = []
    for task in queue:
        if task.reason == "MODIFIED" and kept and kept[-1].key == task.key and kept[-1].reason != "DELETED":
            kept[-1] = kept[-1]._replace(body=task.body)
        elif task.reason == "DELETED" and kept and kept[-1].key == task.key and kept[-1].reason == "ADDED":
            kept.pop()
        else:
            kept.append(task)
    return tuple(kept)


def with_other_ids(m: Model, w: World, salt: int, moves: Sequence[Move]) -> World:
    """An initial world with other generated ids. The id counters of services start at other values."""
    fields = [ast.literal_eval(each) for each in w.outside]
    for place, (number, name) in enumerate(dict.fromkeys(_id_counters(m, moves)), 1):
        fields[number][name] += 1000 * salt * place
    return w._replace(salt=salt, outside=tuple(map(literal, fields)))


def _id_counters(m: Model, moves: Sequence[Move]) -> Iterator[tuple[int, str]]:
    """The counters whose value appears in other fields of their service. Other numbers are data, and must match."""
    for before, move in pairwise(moves):
        if move.call is None or isinstance(move.call.request, Sleep) or before.world.outside == move.world.outside:
            continue
        service = service_for(m.services, move.call.request)
        number = m.services.index(service)
        old, new = (ast.literal_eval(each.world.outside[number]) for each in (before, move))
        for name, value in ast.literal_eval(m.start.outside[number]).items():
            if type(value) is int and type(old.get(name)) is int and new.get(name) == old[name] + 1:
                answers = (
                    service.answer(literal(old | {name: old[name] + by}), move.call.request, 0) for by in (0, 1000)
                )
                one, other = (ast.literal_eval(fields) | {name: 0} for fields, _ in answers)
                if one != other:
                    yield number, name
