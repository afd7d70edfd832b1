"""Runs `explore` on several targets, one after the other, with one exit code and one file of `--junit`."""

from collections.abc import Callable, Sequence
from pathlib import Path

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.cli.command_line import complain
from clusterproof.checker.cli.invocation import Invocation
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.files.destinations import (
    STANDARD_OUTPUT,
    check_destinations,
    deliver,
    deliver_suites,
    destinations_of,
)
from clusterproof.checker.reports.files.github import write_for_github
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.terminal.output import NOT_WRITTEN, is_written
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.targets import is_python
from clusterproof.checker.running.errors import message_and_code, place_of
from clusterproof.wording import series

REFUTED = 1
"""This exit code comes before all others, because a counterexample is an answer."""


def run_each(runs: Sequence[Invocation], search: Callable[[Invocation], Report]) -> int:
    """Report on each target, and return the exit code. A target that cannot be searched does not stop the others."""
    _check_options(runs)
    reports = [_without_answer(each.inputs.name, "the command ended before it") for each in runs]
    codes: dict[str, int] = {}
    junit, is_saved = runs[0].outputs.files.get("junit"), True
    for number, call in enumerate(runs):
        print(f"== {printable(call.inputs.name)}", flush=True)
        reports[number], codes[call.inputs.name] = _delivered(_with_own_folder(call, number + 1), search)
        if junit:  # after each target, so that a run that is killed leaves the answers that it has
            is_saved = deliver_suites(reports, junit)
        print()
        if reports[number].is_interrupted:
            break
    code = REFUTED if REFUTED in codes.values() else max(codes.values()) or (0 if is_saved else NOT_WRITTEN)
    failed = [target for target, each in codes.items() if each]
    outcome = f"{series(failed)} did not pass" if failed else "no counterexample was found"
    print(printable(f"exit code {code}: of {len(runs)} targets, {outcome}"))
    return code


def _check_options(runs: Sequence[Invocation]) -> None:
    """Raise UsageError for a result that has room for only one target, or that would replace a target."""
    files = destinations_of(runs[0].outputs)
    if others := files.keys() - {"junit"}:
        raise UsageError(f"--{min(others)} takes the result of one target; use --junit, or run the command for each")
    if runs[0].outputs.baseline:
        raise UsageError("--baseline has the findings of one target; run the command for each")
    if STANDARD_OUTPUT in files.values():
        raise UsageError("--junit -: with several targets, write the name of a file")
    for each in runs:
        check_destinations(each.outputs, Request(target=each.inputs.target, manifests=tuple(each.inputs.filename)))


def _with_own_folder(call: Invocation, number: int) -> Invocation:
    """Each target has its own time limit, and its own folder for traces and pictures. All share the file of --junit."""
    target = call.inputs.target
    file = target.rpartition(":")[0] if is_python(target) else target or "manifests"
    outputs = call.outputs.inside(f"{number}-{Path(file.removesuffix('.py')).name}")
    return attrs.evolve(call, outputs=attrs.evolve(outputs, files={}), began=work_clock.now())


def _delivered(call: Invocation, search: Callable[[Invocation], Report]) -> tuple[Report, int]:
    try:
        report = attrs.evolve(search(call), target=call.inputs.name)
    except BrokenPipeError:
        raise
    except Exception as error:  # noqa: BLE001  (users see any error in one line)
        text, code = message_and_code(error)
        complain(text, code, place_of(error))
        why = "it could not be searched; see the log"  # an error may quote anything
        report = _without_answer(call.inputs.name, why)
        is_written(lambda: write_for_github(report))
        return report, code
    return report, deliver(report, call.outputs)


def _without_answer(target: str, why: str) -> Report:
    answer = Answer(name="explore", state="no answer", text=why)
    return Report(command="explore", target=target, result=None, answers=[answer], text=why)
