"""Follows the advice of a message in trial runs, so that one message names all that a scenario lacks."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from attrs import evolve

from clusterproof.models.operators.scenario import Scenario

_MAX_TRIALS, _MAX_REPLAYS = 24, 1_000
_ARGUMENT = re.compile(r"\b(crds|existing|files|outside|ignore|without)=(?=[\[{])")
_VARIABLE = re.compile(r'os\.environ\["([^"]+)"\] = "([^"]*)"')
_WRITE = "\n  write "

Additions = dict[str, Any]
"""Entries for the arguments of `operator_system`, by argument."""


class Stop(NamedTuple):
    """The outcome of a trial run."""

    message: str
    """What stands between the scenario and a verdict; empty if nothing does."""
    replays: int


def with_later_advice(message: str, scenario: Scenario, stop_of: Callable[[Scenario], Stop]) -> str:
    """A message with one line for each argument that needs more."""
    if not scenario.is_imported_anew:
        return message
    additions: Additions = {}
    followed, outer, stop, replays = list[str](), dict(os.environ), message, 0
    try:
        while len(followed) < _MAX_TRIALS and replays < _MAX_REPLAYS:
            advice = stop.partition(_WRITE)[2]
            if advice in followed or not _follow(advice, additions):
                break
            followed.append(advice)
            changes = {name: _joined(getattr(scenario, name), each) for name, each in additions.items()}
            stop, more = stop_of(evolve(scenario, **changes))
            replays += more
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
    additions[found[1]] = _joined(additions.get(found[1]), value)
    return True


def _joined(given: Any, added: Any) -> Any:
    """An argument with more entries."""
    if isinstance(added, Mapping):
        return {**(given or {}), **added}
    names = [(each["kind"], each["metadata"]) for each in added if isinstance(each, dict)]
    before = given if isinstance(given, list | tuple) else [given] * bool(given)
    return [*(e for e in before if not (isinstance(e, dict) and (e.get("kind"), e.get("metadata")) in names)), *added]
