"""Messages that say what to write in a scenario. They are texts that also carry their proposals as data."""

import json
from typing import Any

ENVIRONMENT = "environment"
"""In place of an argument, this stands for `os.environ`."""


class Proposal(str):  # noqa: SLOT000  (a text with slots can have no fields)
    """Entries for an argument of `operator_system`, which need no thought, so a trial run can take them."""

    argument: str
    entries: Any


class Alternatives(str):  # noqa: SLOT000
    """Several things to write, of which one is enough."""

    options: tuple[str, ...]


class Stop(str):  # noqa: SLOT000
    """What stands between a scenario and a verdict, and what to write."""

    problem: str
    advice: str
    cause: str
    """The part of the problem that stays the same if a stand-in does not help."""


def proposal(argument: str, entries: Any, remark: str = "") -> Proposal:
    """The text that adds entries to an argument, followed by a remark."""
    if argument == ENVIRONMENT:
        assignments = (f"os.environ[{json.dumps(name)}] = {json.dumps(value)}" for name, value in entries.items())
        made = Proposal(f"{'; '.join(assignments)} before operator_system{remark}")
    else:
        made = Proposal(f"{argument}={json.dumps(entries)}{remark}")
    made.argument, made.entries = argument, entries
    return made


def stand_in_advice(*names: str) -> Proposal:
    """The argument that replaces functions, programs or services."""
    return proposal("outside", dict.fromkeys(names, "anything"))


def leaving_out(task: str) -> str:
    """The argument that leaves out a timer, daemon or task; empty without one."""
    return task and proposal("without", [task])


def either(*options: str) -> Alternatives:
    """The options that are not empty, the best first."""
    given = tuple(each for option in options for each in options_of(option) if each)
    made = Alternatives(", or ".join(given))
    made.options = given
    return made


def options_of(advice: str) -> tuple[str, ...]:
    """The alternatives in some advice."""
    return advice.options if isinstance(advice, Alternatives) else (advice,)


def stop(problem: str, advice: str, *, cause: str = "") -> Stop:
    """A message, with its advice on a line of its own."""
    made = Stop(problem + f"\n  write {advice}" * bool(advice))
    made.problem, made.advice, made.cause = problem, advice, cause or problem
    return made


def as_stop(message: str | BaseException) -> Stop:
    """A message, or that of an exception. A plain text has no proposals."""
    given = message.args[0] if isinstance(message, BaseException) and len(message.args) == 1 else message
    return given if isinstance(given, Stop) else stop(str(message), "")


def framed(before: str, message: str, after: str = "") -> Stop:
    """A message with more words around its problem."""
    inner = as_stop(message)
    return stop(f"{before}{inner.problem}{after}", inner.advice)
