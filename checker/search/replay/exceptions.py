"""Makes a trace of the run after which a function of the specification raises an exception, such as a failed assert."""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress

import attrs

from clusterproof.advice import advice_for
from clusterproof.checker.results.reasons import Raised, Reasons
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.trace import ERROR_KIND, Trace, Why
from clusterproof.checker.search.replay.building import build_run
from clusterproof.checker.search.replay.replay import ReplayError, step_text, steps_named, steps_written
from clusterproof.checker.search.replay.violation import judged_at_the_end
from clusterproof.checker.search.shared.answers import located
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.walks.smaller_numbers import with_smaller_numbers
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.branches import ByLabel, UpTo
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance, text_of
from clusterproof.runtime.records import everything_in
from clusterproof.runtime.single_steps import evaluate_branches, steps_labelled
from clusterproof.runtime.source_lines import last_user_frame, line_of, statement_at
from clusterproof.state_class import View

RAISED_BY = "raised_by"
"""The key in `Trace.run` for the step or the property that raises the exception."""

MAX_SHRINKING_STEPS = 20_000


def with_error_traces(
    compiled: Compiled, results: Iterable[PropertyResult], *, shrinks: bool = False
) -> tuple[PropertyResult, ...]:
    """The results, where the first one with each exception has its trace. Clusters and operators get none.

    shrinks: whether to remove needless steps, as from a random run.
    """
    reasons: dict[tuple[str, str], Reasons] = {}
    made = []
    for result in results:
        raised = next((each for each in result.reasons if isinstance(each, Raised)), None)
        if raised is None or compiled.system.narration.summarizes:
            made.append(result)
            continue
        key, traces = (raised.who, raised.line), result.traces
        if key not in reasons:
            with suppress(ReplayError, SpecError, UserCodeError):  # the reason still names the steps
                run = RaisingRun(compiled, raised.who)
                path = run.find(steps_named(compiled, raised.steps))
                path = run.with_small_numbers(run.shrunk(path)) if shrinks else path
                traces += (run.trace(path),)
                reasons[key] = (located(run.error_after(path), path.steps),)
        made.append(attrs.evolve(result, traces=traces).explained(*reasons.setdefault(key, result.reasons)))
    return tuple(made)


class RaisingRun:
    """Takes steps until any action raises an exception, or the property with the name `who`."""

    def __init__(self, compiled: Compiled, who: str) -> None:
        self._compiled = compiled
        self._steps: list[StepName] = []
        """The step that raises the exception, if `who` names one."""
        with suppress(ReplayError):
            self._steps = steps_written(compiled, [who])
        named = (each for each in compiled.system.properties if each.name == who)
        self._properties: list[PropertyInstance] = [one for each in named for one in compiled.property_instances(each)]

    def find(self, steps: Sequence[StepName]) -> Path:
        """The path along these steps from some initial state. Raises ReplayError if none leads to an exception."""
        for start in self._compiled.initial_rows():
            if (path := self._follow(start, steps, skips=False)) is not None:
                return path
        raise ReplayError("these steps lead to no exception")

    def shrunk(self, path: Path) -> Path:
        """A path with fewer steps to an exception in the same line."""
        line, left = self.error_after(path).line, MAX_SHRINKING_STEPS
        length = len(path.steps) // 2
        while length:
            before = len(path.steps)
            for start in range(before - length, -1, -max(length // 4, 1)):
                left -= len(path.steps)
                if left < 0:
                    return path
                shorter = self._follow(path.rows[0], path.steps[:start] + path.steps[start + length :], skips=True)
                if shorter is not None and self.error_after(shorter).line == line:
                    path = shorter
            length = length * 3 // 4 if len(path.steps) == before else len(path.steps) // 2
        return path

    def with_small_numbers(self, path: Path) -> Path:
        """A path with smaller numbers to an exception in the same line."""
        line, left = self.error_after(path).line, MAX_SHRINKING_STEPS

        def raising(steps: Sequence[StepName]) -> Path | None:
            nonlocal left
            left -= len(steps)
            found = self._follow(path.rows[0], steps, skips=False)
            return found if found is not None and self.error_after(found).line == line else None

        return with_smaller_numbers(self._compiled, path, raising, lambda: left > 0)

    def error_after(self, path: Path) -> UserCodeError:
        """The exception at the end of a path. Raises ReplayError if there is none."""
        try:
            self._try_next_steps(path)
            for instance, label in self._steps:
                if (max_runs := self._compiled.max_runs) and not label:  # a check has tried more than a sample
                    evaluate_branches(self._compiled, path.rows[-1], instance, UpTo(max_runs))
        except UserCodeError as error:
            return error
        raise ReplayError("the steps are possible, but nothing raises an exception after them")

    def trace(self, path: Path, waits: tuple[int, ...] = ()) -> Trace:
        """The trace of a path, which is named by the line of its exception. Raises ReplayError."""
        trace = build_run(self._compiled, path, waits)
        error = self.error_after(path)
        when = f"after step {len(trace.steps)}" if trace.steps else "at the start"
        label = ", ".join(self._compiled.evaluator.recorder.labels)
        who = step_text(error.who.removesuffix(f" -> {label}"), label)
        says = f"{who} raised {error.said}"
        cause = error.__cause__ or error
        advice = "" if isinstance(cause, AssertionError) else advice_for(cause)
        happened = f"{when}, {says}", *self._evidence(cause)
        why = Why(says="", happened=happened, change=(advice,) if advice else ())
        run = {**trace.run, RAISED_BY: error.who}
        return attrs.evolve(trace, kind=ERROR_KIND, property_name=error.line or error.who, says=says, why=why, run=run)

    def _evidence(self, cause: BaseException) -> Iterator[str]:
        """The statement that has just failed, its variables, and what its step had assigned. No state shows these."""
        if (place := last_user_frame(cause)) is None:
            return
        frame, line = place
        statement = statement_at(frame.f_code, line)
        yield f"{line_of(cause)}: {statement}"
        endings = tuple(f"_{word}" for word in re.findall(r"\w+", statement))  # a procedure's variables have a prefix
        if variables := _values(
            (name, value) for name, value in frame.f_locals.items() if f"_{name}".endswith(endings)
        ):
            yield f"with {variables}"
        slots, writes = self._compiled.schema.slots, self._compiled.evaluator.recorder.writes
        if assigned := _values((slots[slot].path, value) for slot, value in writes.items()):
            yield f"the step had assigned {assigned}"

    def _follow(self, start: str, steps: Sequence[StepName], *, skips: bool) -> Path | None:
        """The path up to the first exception; None without one. skips: whether to go on after an impossible step."""
        path = Path(steps=(), rows=(start,))
        try:
            self._try_next_steps(path)
            for name in steps:
                if possible := steps_labelled(self._compiled, path.rows[-1], *name):
                    path = path.then(name, possible[0].row)
                    self._try_next_steps(path)
                elif not skips:
                    break
        except UserCodeError:
            return path
        return None

    def _try_next_steps(self, path: Path) -> None:
        compiled = self._compiled
        for each in self._properties:
            judged_at_the_end(compiled, compiled.judge, each, path)
        if not compiled.steps(path.rows[-1]).beyond:
            for instance, label in self._steps:
                if label:  # it may have a number that is in no sample
                    evaluate_branches(compiled, path.rows[-1], instance, ByLabel(label))


def _values(named: Iterable[tuple[str, object]]) -> str:
    """Some values as text, without code, and without parts of the state, which cannot be read after their step."""
    texts = []
    for name, value in named:
        if not any(isinstance(part, (View, Iterator)) or callable(part) for part in everything_in(value)):
            texts.append(f"{name} = {text_of(value)}")
    return ", ".join(texts)
