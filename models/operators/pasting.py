"""Follows the advice of a message in trial runs, so that one message names all that a scenario lacks."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Mapping
from typing import Any

_MAX_TRIALS = 8
_ARGUMENT = re.compile(r"\b(crds|existing|files|outside|ignore|without)=(?=[\[{])")
_VARIABLE = re.compile(r'os\.environ\["([^"]+)"\] = "([^"]*)"')
_WRITE = "\n  write "

Additions = dict[str, Any]
"""Entries for the arguments of `operator_system`, by argument."""


def with_later_advice(message: str, stop_with: Callable[[Additions], str]) -> str:
    """A message with the advice of the stops that follow it. stop_with: the message after some additions, or ""."""
    additions: Additions = {}
    advice, outer, stop = list[str](), dict(os.environ), message
    try:
        while len(advice) < _MAX_TRIALS and (line := stop.partition(_WRITE)[2]) and line not in advice:
            is_followed = _follow(line, additions)
            advice.append(line)
            stop = stop_with(additions) if is_followed else ""
    finally:
        for name in {*os.environ} - {*outer}:
            del os.environ[name]
    return message + "".join(f"\n  and then {each}" for each in advice[1:])


def _follow(advice: str, additions: Additions) -> bool:
    """Take the first proposal of some advice, and say whether there is one that needs no thought."""
    if variables := _VARIABLE.findall(advice):
        os.environ.update({name: value for name, value in variables if name not in os.environ})
        return True
    found = _ARGUMENT.search(advice)
    if found is None or "a local file" in advice:
        return False
    try:
        value = json.JSONDecoder().raw_decode(advice, found.end())[0]
    except ValueError:
        return False
    additions[found[1]] = joined(additions.get(found[1]), value)
    return True


def joined(given: Any, added: Any) -> Any:
    """An argument with more entries."""
    if isinstance(added, Mapping):
        return {**(given or {}), **added}
    return [*(given if isinstance(given, list | tuple) else [given] * bool(given)), *added]
