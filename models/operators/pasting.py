"""Follows the advice of a message in trial runs, so that one message names all that a scenario lacks."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Mapping
from typing import Any

_MAX_TRIALS = 24
_ARGUMENT = re.compile(r"\b(crds|existing|files|outside|ignore|without)=(?=[\[{])")
_VARIABLE = re.compile(r'os\.environ\["([^"]+)"\] = "([^"]*)"')
_WRITE = "\n  write "

Additions = dict[str, Any]
"""Entries for the arguments of `operator_system`, by argument."""


def with_later_advice(message: str, stop_with: Callable[[Additions], str]) -> str:
    """A message with one line for each argument that needs more. stop_with: the message after some additions, or ""."""
    additions: Additions = {}
    followed, outer, stop = list[str](), dict(os.environ), message
    try:
        while len(followed) < _MAX_TRIALS and (advice := stop.partition(_WRITE)[2]) not in followed:
            if not _follow(advice, additions):
                break
            followed.append(advice)
            stop = stop_with(additions)
    finally:
        variables = {name: os.environ.pop(name) for name in [*os.environ] if name not in outer}
    if not followed or (len(followed) == 1 and not stop):
        return message
    lines = [f"os.environ.update({json.dumps(variables)}) before operator_system"] * bool(variables)
    lines += [f"{name}={json.dumps(value)}" for name, value in additions.items()]
    left = "\n  the next obstacle is then: " + stop.replace("\n", "\n  ")
    return message.partition(_WRITE)[0] + _WRITE + "\n  and ".join(lines) + left * bool(stop)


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
