"""Runs a daemon or a background task as periodic work: each round goes from one of its sleeps to the next.

A function cannot be copied while it runs. So its earlier rounds are replayed, and then it goes on with the present
global variables and time. The state holds only the point that it has reached. A loop comes back to such a point.
"""

import asyncio
import dis
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache
from itertools import pairwise
from types import CodeType, FrameType
from typing import Any, NamedTuple

from clusterproof.data_classes import frozen
from clusterproof.models.operators.advice import either, leaving_out, proposal, stop
from clusterproof.models.operators.api_server import Response
from clusterproof.models.operators.running.loading import place_of
from clusterproof.models.operators.running.memory import Memory
from clusterproof.models.operators.world import CannotFollowError, RunInput, Suspension, Task

MAX_ROUNDS = 20
"""The number of different points on the way to one."""

_NEVER_GO_ON = ("JUMP_FORWARD", "JUMP_BACKWARD", "JUMP_BACKWARD_NO_INTERRUPT", "RAISE_VARARGS", "RERAISE")


class Round(NamedTuple):
    """A finished round, with the point at which it ended."""

    start: RunInput
    replies: tuple[Response, ...]
    point: bytes
    variables: Mapping[str, bytes]


@frozen
class Daemon:
    """What the framework does around the sleeps of a daemon."""

    is_given: Callable[[object], bool] = lambda _value: False
    """Whether the framework keeps a value up to date, so that it is no state of the daemon."""
    before_sleep: Callable[[], object] = lambda: None
    """Returns what the framework remembers for the daemon. It may raise CancelledError to end the daemon."""
    after_sleep: Callable[[Task], None] = lambda _task: None


def can_suspend(frames: Sequence[FrameType]) -> bool:
    """Whether the variables of these frames say how the code goes on. An iterator or another task would not show."""
    try:
        is_alone = len(asyncio.all_tasks()) == 1
    except RuntimeError:  # a function that runs in a thread
        is_alone = True
    return is_alone and not any(_is_in_a_for_loop(each.f_code, each.f_lasti) for each in frames)


def live_variables(frames: Sequence[FrameType]) -> Iterator[tuple[int, str, object]]:
    """The depth, name and value of each local variable that the code may still read."""
    for depth, frame in enumerate(frames):
        live = _live_names(frame.f_code, frame.f_lasti)
        yield from ((depth, name, value) for name, value in frame.f_locals.items() if name in live)


def suspension_at(
    frames: Sequence[FrameType], daemon: Daemon, memory: Memory, start: RunInput, replies: tuple[Response, ...]
) -> Suspension:
    """The point at the end of a round. Raises CannotFollowError."""
    task, variables = start.task, dict[str, bytes]()
    for depth, name, value in live_variables(frames):
        try:
            kept = None if name in memory.ignored_names else (value, memory.place_of(value))
            variables[f"{name} {depth}"] = memory.pickled(kept, daemon.is_given)
        except CannotFollowError:
            raise _cannot_follow(frames, task, f"keeps {name}, which cannot be copied", name) from None
    positions = [(each.f_code.co_qualname, each.f_lasti) for each in frames]
    point, rounds = repr((positions, variables, daemon.before_sleep())).encode(), task.suspended.rounds
    for count, earlier in enumerate(rounds, 1):
        if earlier.point == point:
            return Suspension(point, rounds[:count])
    if len(rounds) == MAX_ROUNDS:
        slot = max(variables, key=lambda slot: len({each.variables.get(slot) for each in rounds}), default="")
        name = slot.partition(" ")[0]
        raise _cannot_follow(frames, task, f"changes {name or 'its patch'} in every round", name)
    return Suspension(point, (*rounds, Round(start, replies, point, variables)))


def _cannot_follow(frames: Sequence[FrameType], task: Task, what: str, variable: str = "") -> CannotFollowError:
    ignore = variable and proposal("ignore", [variable], " if that does not matter")
    return CannotFollowError(
        stop(f"{place_of(frames[0])}: {task.timer} {what}", either(ignore, leaving_out(task.timer)))
    )


@cache
def _is_in_a_for_loop(code: CodeType, offset: int) -> bool:
    instructions = [*dis.get_instructions(code)]
    loops = [(each.offset, each.argval) for each in instructions if each.opname == "FOR_ITER"]
    before = [each.opname for each in instructions if each.offset < offset]
    return any(first < offset < end for first, end in loops) or before.count("GET_AITER") > before.count(
        "END_ASYNC_FOR"
    )


@cache
def _live_names(code: CodeType, offset: int) -> frozenset[str]:
    """The local variables that some path from an instruction reads before it assigns them, and those of closures."""
    bytecode: Any = dis.Bytecode(code)
    instructions = {each.offset: each for each in bytecode}
    following = dict(pairwise(instructions))

    def successors(at: int) -> Iterator[int]:
        one = instructions[at]
        if at in following and one.opname not in _NEVER_GO_ON and not one.opname.startswith("RETURN_"):
            yield following[at]
        if one.opcode in dis.hasjump:
            yield one.argval
        yield from (each.target for each in bytecode.exception_entries if each.start <= at < each.end)

    def is_live(name: str) -> bool:
        pending = [max(at for at in instructions if at <= offset)]
        seen = {*pending}
        for at in pending:
            one = instructions[at]
            if "LOAD_FAST" in one.opname and name in (one.argval if isinstance(one.argval, tuple) else [one.argval]):
                return True
            if not (one.opname == "STORE_FAST" and one.argval == name):
                pending += [each for each in dict.fromkeys(successors(at)) if each not in seen]
                seen.update(pending)
        return False

    return frozenset((*filter(is_live, code.co_varnames), *code.co_cellvars, *code.co_freevars))
