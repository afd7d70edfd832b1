"""Finds out whether a running action may still use an object under one of its local names."""

import dis
import gc
from collections.abc import Iterator
from functools import lru_cache
from types import CodeType, FunctionType, ModuleType
from typing import Any

from clusterproof.runtime.source_lines import user_frames
from clusterproof.state_class import View


def name_of(wanted: object, *, besides_target: bool = False) -> str:
    """The name of a live variable in the user's running functions that holds an object; "" if there is none.

    The closure variables of the action count as constants, as globals do.
    besides_target: ignore the variable that the running operator, such as `-=`, assigns to.
    """
    frames, seen = list(user_frames()), set[int]()
    for frame in frames:
        constants = frame.f_code.co_freevars if frame is frames[-1] else ()
        if besides_target and frame is frames[0]:
            if (target := _target(frame.f_code, frame.f_lasti)) is None:
                return ""
            constants += (target,)
        for name, value in frame.f_locals.items():
            used = name not in constants and name in _used_after(frame.f_code, frame.f_lasti)
            if used and any(part is wanted for part in _reachable(value, seen)):
                return name
    return ""


@lru_cache(maxsize=4096)
def _target(code: CodeType, offset: int) -> str | None:
    """The variable that gets the result of an instruction; None for a field or an entry."""
    following = next(each for each in dis.get_instructions(code) if each.offset > offset)
    return following.argrepr.partition(",")[0] if following.opname.startswith(("STORE_FAST", "STORE_DEREF")) else None


@lru_cache(maxsize=4096)
def _used_after(code: CodeType, offset: int) -> frozenset[str]:
    """The variables that may be used after an instruction: later, in a loop around it, or by an inner function."""
    instructions = list(dis.get_instructions(code))
    jumps = [each for each in instructions if each.opcode in dis.hasjump and each.argval <= each.offset]
    for jump in reversed(jumps):
        if jump.offset >= offset:
            offset = min(offset, jump.argval)
    loaded = [each.argval for each in instructions if each.offset >= offset and "LOAD_FAST" in each.opname]
    names = [name for each in loaded for name in (each if isinstance(each, tuple) else (each,))]
    return frozenset((*names, *code.co_cellvars, *code.co_freevars))


def _reachable(value: Any, seen: set[int]) -> Iterator[Any]:
    """An object and all that it holds, without the state and without globals."""
    pending = [value]
    while pending:
        one = pending.pop()
        if id(one) in seen or issubclass(type(one), (View, type, ModuleType)):
            continue
        seen.add(id(one))
        yield one
        if type(one) is FunctionType:
            pending += (one.__closure__, one.__defaults__, one.__kwdefaults__)
        else:
            pending += gc.get_referents(one)
