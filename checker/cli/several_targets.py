"""Runs `explore` on several targets, one after the other, with one exit code and one file of `--junit`."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from pathlib import Path

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.cli.command_line import complain
from clusterproof.checker.cli.paths import name_of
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


def run_each(runs: Sequence[argparse.Namespace], search: Callable[[argparse.Namespace], Report]) -> int:
    """Report on each target, and return the exit code. A target that cannot be searched does not stop the others."""
    _check_options(runs)
    reports = [_without_answer(name_of(each), "the command ended before it") for each in runs]
    codes: dict[str, int] = {}
    junit, is_saved = runs[0].junit, True
    for number, options in enumerate(runs):
        print(f"== {printable(name_of(options))}", flush=True)
        reports[number], codes[name_of(options)] = _delivered(_with_own_folder(options, number + 1), search)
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


def _check_options(runs: Sequence[argparse.Namespace]) -> None:
    """Raise UsageError for a result that has room for only one target, or that would replace a target."""
    files = destinations_of(runs[0])
    if others := files.keys() - {"junit"}:
        raise UsageError(f"--{min(others)} takes the result of one target; use --junit, or run the command for each")
    if runs[0].baseline:
        raise UsageError("--baseline has the findings of one target; run the command for each")
    if STANDARD_OUTPUT in files.values():
        raise UsageError("--junit -: with several targets, write the name of a file")
    for each in runs:
        check_destinations(each, Request(target=each.target, manifests=tuple(each.filename)))


def _with_own_folder(options: argparse.Namespace, number: int) -> argparse.Namespace:
    """The options for one target. It has its own time limit, and its own folder for traces and pictures."""
    file = options.target.rpartition(":")[0] if is_python(options.target) else options.target or "manifests"
    out = options.out and str(Path(options.out, f"{number}-{Path(file.removesuffix('.py')).name}"))
    return argparse.Namespace(**vars(options) | {"out": out, "junit": None, "began": work_clock.now()})


def _delivered(options: argparse.Namespace, search: Callable[[argparse.Namespace], Report]) -> tuple[Report, int]:
    try:
        report = attrs.evolve(search(options), target=name_of(options))
    except BrokenPipeError:
        raise
    except Exception as error:  # noqa: BLE001  (users see any error in one line)
        text, code = message_and_code(error)
        complain(text, code, place_of(error))
        why = "it could not be searched; see the log"  # an error may quote anything
        report = _without_answer(name_of(options), why)
        is_written(lambda: write_for_github(report))
        return report, code
    return report, deliver(report, options)


def _without_answer(target: str, why: str) -> Report:
    answer = Answer(name="explore", state="no answer", text=why)
    return Report(command="explore", target=target, result=None, answers=[answer], text=why)
