"""The reasons why a call is not possible in a state, for `Machine.why_not`."""

import traceback
from pathlib import Path
from typing import Literal

from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.recorder import PoolExhausted
from clusterproof.runtime.source_lines import shown_line, statement_at

Cause = Literal["require", "component", "budget", "pool", "last", "constraint"]

_LANGUAGE = (Path(__file__).parent, Path(__file__).with_name("runtime"))


@frozen(kw_only=True)
class Refusal:
    """One reason why a call is not possible, as `Machine.why_not` returns it."""

    cause: Cause
    """The kind of reason.

    - "require": a `require` is false, or a `choose` has no options.
    - "component": the component does not run.
    - "last": other steps must happen first, or no timer is running.
    - "budget", "pool", "constraint": a bound of the check, which says nothing about the real system.
    """
    says: str
    """The reason as a sentence."""
    place: str = ""
    """For "require": the file and line, such as "lock.py:23"."""
    source: str = ""
    """The source code of this line."""

    def __str__(self) -> str:
        return f"{self.place}: {self.source or self.says}" if self.place else self.says


def refusals_of(compiled: Compiled, row: str, instance: Instance) -> list[Refusal]:
    """What ends the runs of an action early: its budget, or a `require`."""
    assert instance.action is not None
    if instance.budget_slot >= 0 and compiled.schema.value_at(row, instance.budget_slot) == 0:
        return [Refusal(cause="budget", says=f"{instance.action} has happened as often as `budgets` allows")]
    stops = compiled.evaluator.stops = []
    try:
        compiled.evaluator.run_action(instance.action, instance.arguments, row, str(instance))
    finally:
        compiled.evaluator.stops = None
    return list(dict.fromkeys(map(_refusal_of, stops)))


def _refusal_of(stop: BaseException) -> Refusal:
    """The refusal for the exception that ended a run of an action."""
    if isinstance(stop, PoolExhausted):
        return Refusal(cause="pool", says=f"{stop.pool} has no free id")
    lines = [(frame.f_code, line) for frame, line in traceback.walk_tb(stop.__traceback__)]
    last = next((each for each in reversed(lines) if Path(each[0].co_filename).parent not in _LANGUAGE), lines[-1])
    return Refusal(cause="require", says="a requirement is false", place=shown_line(*last), source=statement_at(*last))
