"""Finds the functions that a test has added to a cluster."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from types import FunctionType
from typing import Any

from clusterproof import System
from clusterproof.processes.states import processes_in
from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.runtime.rewriting import closure_of
from clusterproof.runtime.user_code import user_functions


def own_roots(system: System[Any]) -> list[Callable[..., Any]]:
    """The user's actions, properties and processes."""
    roots = [*system.functions, *(each.program.source.function for each in processes_in(system.components))]
    return [each for each in roots if not is_built_in(each)]


@lru_cache(maxsize=1024)
def functions_of(root: Callable[..., Any]) -> tuple[FunctionType, ...]:
    """One of these, and the functions of the user that it may call."""
    wrapped = closure_of(root).values() if isinstance(root, FunctionType) else ()  # as `about` holds a property
    return tuple(user_functions([root, *(each for each in wrapped if isinstance(each, FunctionType))]))
